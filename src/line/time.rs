//! Finds the time anywhere in a line, so that lines of several files can be ordered. Time zones are
//! ignored.

use std::cmp::Ordering;

use super::{
    date,
    date_prefix::starts_like,
    month::{ACROSS_NEW_YEAR, HALF_A_YEAR},
    stamp::{Stamp, When},
};
use crate::bundle::Line;

const SECONDS_PER_DAY: i64 = 24 * 3600;
/// Leap days are ignored: one day more or less does not change whether a fault is long over.
const SECONDS_PER_YEAR: i64 = 365 * SECONDS_PER_DAY;

/// The time of a line. A line without a time, such as the output of a command, counts as
/// [`Self::NOW`].
///
/// Dates without a year are compared in pairs, so the order is not transitive over more than half a
/// year: take a minimum or a maximum, but do not sort.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LineTime {
    year: Option<i16>,
    /// Microseconds within the year, with 32 days to a month.
    micros_in_year: u64,
    /// Identifies the text that contains the line.
    text_id: u32,
    /// The line number, negated in a text that has its newest line first.
    position: i64,
}

/// Reads the times of one text, and tracks whether they rise or fall from line to line.
#[derive(Debug, Default)]
pub(crate) struct TimeReader {
    /// The last time that was read, and the number of its line.
    previous: Option<(LineTime, u64)>,
    /// Steps forward in time minus steps backward.
    direction: i64,
}

impl TimeReader {
    /// Returns the time of a line, if it has one.
    pub(crate) fn read(&mut self, line: Line<'_>) -> Option<LineTime> {
        let mut time = LineTime::find(line.text())?;
        match self.previous {
            Some((previous, number)) => {
                time.text_id = previous.text_id;
                let step = time.second_of_year() - previous.second_of_year();
                // A longer step may cross a New Year in either direction.
                if step.abs() < HALF_A_YEAR {
                    self.direction += step.signum() * line.number().cmp(&number) as i64;
                }
            }
            // Identify the text by its content, because file names must not change a diagnosis.
            None => time.text_id = crc32fast::hash(line.text().as_bytes()),
        }
        let number = i64::try_from(line.number()).unwrap_or(i64::MAX);
        time.position = if self.direction < 0 { -number } else { number };
        self.previous = Some((time, line.number()));
        Some(time)
    }
}

impl Ord for LineTime {
    fn cmp(&self, other: &Self) -> Ordering {
        let years = if self.is_now() || other.is_now() { 0 } else { self.years_after(*other) };
        years.cmp(&0).then(self.micros_in_year.cmp(&other.micros_in_year))
    }
}

impl PartialOrd for LineTime {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for LineTime {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for LineTime {}

impl LineTime {
    /// Later than the time of any line.
    pub(crate) const NOW: Self =
        Self { year: None, micros_in_year: u64::MAX, text_id: 0, position: 0 };

    fn is_now(self) -> bool {
        self.micros_in_year == Self::NOW.micros_in_year
    }

    /// Returns the seconds from `earlier` to this time, or 0 if that is negative or either time is
    /// [`Self::NOW`].
    pub(crate) fn seconds_since(self, earlier: Self) -> u64 {
        if self.is_now() || earlier.is_now() {
            return 0;
        }
        u64::try_from(
            self.years_after(earlier) * SECONDS_PER_YEAR + self.second_of_year()
                - earlier.second_of_year(),
        )
        .unwrap_or_default()
    }

    /// Returns this year minus the year of `other`.
    ///
    /// If a year is missing, the two dates are taken to be as close as possible, unless their order
    /// in the same text contradicts that.
    fn years_after(self, other: Self) -> i64 {
        if let Some((year, other_year)) = self.year.zip(other.year) {
            return i64::from(year) - i64::from(other_year);
        }
        let apart = self.second_of_year() - other.second_of_year();
        let is_in_text_order =
            self.text_id == other.text_id && (self.position > other.position) == (apart > 0);
        let is_same_year = apart.abs() < HALF_A_YEAR
            || is_in_text_order && SECONDS_PER_YEAR - apart.abs() > ACROSS_NEW_YEAR;
        if is_same_year { 0 } else { -apart.signum() }
    }

    fn second_of_year(self) -> i64 {
        const DAYS_BEFORE_MONTH: [i64; 13] =
            [0, 0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334];
        let seconds = (self.micros_in_year / 1_000_000).cast_signed();
        let (days, rest) = (seconds / SECONDS_PER_DAY, seconds % SECONDS_PER_DAY);
        let before = usize::try_from(days / 32)
            .ok()
            .and_then(|month| DAYS_BEFORE_MONTH.get(month))
            .copied()
            .unwrap_or_default();
        (before + days % 32) * SECONDS_PER_DAY + rest
    }

    /// Finds the first date and time in a line: `2026-08-28T09:36:01.5`, `Aug 28 09:36:01`,
    /// `E0828 09:36:01`.
    pub(crate) fn find(line: &str) -> Option<Self> {
        // Most lines start with their date, but in a JSON record other fields may come first.
        const SEARCH_LEN: usize = 400;
        let bytes = line.as_bytes();
        let colons = memchr::memchr_iter(b':', bytes.get(..SEARCH_LEN).unwrap_or(bytes));
        let is_time =
            |start: &usize| bytes.get(*start..).is_some_and(|rest| starts_like(rest, "00:00:00"));
        let when = colons
            .filter_map(|colon| colon.checked_sub(2))
            .filter(is_time)
            .find_map(|start| parse_date_around(line, start))?;
        Some(Self::of(when))
    }

    /// Converts a parsed date.
    pub(crate) fn of(when: When) -> Self {
        let (year, date_time) = when.year_and_date_time();
        let number = |part: i8| u64::from(part.unsigned_abs());
        let hours = (number(date_time.month()) * 32 + number(date_time.day())) * 24
            + number(date_time.hour());
        let seconds = hours * 3600 + number(date_time.minute()) * 60 + number(date_time.second());
        let micros_in_year =
            seconds * 1_000_000 + u64::from(date_time.subsec_nanosecond().unsigned_abs() / 1000);
        Self { year, micros_in_year, text_id: 0, position: 0 }
    }
}

/// Parses the date whose time of day starts at byte `time_start` of `line`.
fn parse_date_around(line: &str, time_start: usize) -> Option<When> {
    let parse = |start: usize, parser: fn(&str) -> Option<(Stamp<'_>, &str)>| {
        Some(parser(line.get(start..)?)?.0.when())
    };
    let iso = || parse(time_start.checked_sub("2026-08-28T".len())?, date::iso);
    let klog = || {
        let level = time_start.checked_sub("E0828 ".len())?;
        line.as_bytes().get(level).filter(|letter| letter.is_ascii_alphabetic())?;
        parse(level + 1, date::klog)
    };
    let syslog = || {
        let before_day =
            line.get(..time_start)?.trim_ascii_end().trim_end_matches(|c: char| c.is_ascii_digit());
        let month_end = before_day.trim_ascii_end().len();
        let word_start = line
            .bytes()
            .take(month_end)
            .rposition(|byte| byte == b' ')
            .map_or(0, |space| space + 1);
        // An English name may directly follow other text, as in `<30>Aug 28`.
        parse(word_start, date::syslog).or_else(|| parse(month_end.checked_sub(3)?, date::syslog))
    };
    iso().or_else(klog).or_else(syslog)
}

#[test]
fn times_in_different_formats_can_be_ordered() {
    let all = [
        "E0827 23:59:59.1 1 x",
        "x 2026-08-28T09:36:01Z y",
        "Aug 28 09:36:01.25 db etcd",
        "2026/08/28 09:36:02 etcd: x",
        "Sep  1 00:00:00 x",
        "11月 22 16:18:43 x",
        "déc. 01 00:00:00 x",
    ];
    let times: Vec<_> = all.iter().map(|line| LineTime::find(line).unwrap()).collect();
    assert!(times.is_sorted() && times.windows(2).all(|two| two[0] < two[1]), "{times:?}");
    assert!(LineTime::find("at 09:36:01 it was").is_none() && LineTime::NOW > times[4]);
}

#[test]
fn seconds_are_counted_across_the_end_of_a_month() {
    let at = |line| LineTime::find(line).unwrap();
    assert_eq!(at("Dec 01 00:00:30 h x").seconds_since(at("Nov 30 23:59:30 h x")), 60);
    assert_eq!(at("E0828 09:00:00.5 1 x").seconds_since(at("E0827 09:00:00.5 1 x")), 86_400);
    assert_eq!(
        at("Dec 01 00:00:30 h x").seconds_since(LineTime::NOW)
            + LineTime::NOW.seconds_since(at("Dec 01 00:00:30 h x")),
        0
    );
}

#[test]
fn new_year_is_crossed_with_and_without_years() {
    let at = |line| LineTime::find(line).unwrap();
    for december in ["2025-12-31 23:59:30 x", "Dec 31 23:59:30 h x", "E1231 23:59:30.0 1 x"] {
        for january in ["2026-01-01T00:00:30Z x", "Jan  1 00:00:30 h x"] {
            assert!(at(december) < at(january), "{december} / {january}");
            assert_eq!(
                [at(january).seconds_since(at(december)), at(december).seconds_since(at(january))],
                [60, 0]
            );
        }
    }
    assert!(at("2025-08-28 09:00:00 x") < at("2026-08-27 09:00:00 x"));
}

#[test]
fn the_order_of_a_text_decides_between_dates_without_a_year_that_are_months_apart() {
    let source = crate::bundle::Source::new("etcd.log");
    let read = |dates: &[&str]| {
        let mut timeline = TimeReader::default();
        let read = |(date, number)| {
            timeline.read(source.line(number, &format!("{date} 10:00:00 h x"))).unwrap()
        };
        dates.iter().zip(1..).map(read).collect::<Vec<_>>()
    };
    for mut dates in
        [["Jan 15", "Jan 16", "Dec 19", "Dec 20"], ["Nov 19", "Nov 20", "Jan 10", "Jan 11"]]
    {
        assert!(read(&dates).windows(2).all(|two| two[0] < two[1]), "{dates:?}");
        dates.reverse();
        assert!(read(&dates).windows(2).all(|two| two[0] > two[1]), "{dates:?}");
    }
}

#[test]
fn impossible_dates_are_skipped_and_a_comma_starts_a_fraction() {
    let at = |line| LineTime::find(line).unwrap();
    assert!(
        LineTime::find("0000-00-00 00:00:00 x").is_none()
            && LineTime::find("Aug 28 99:99:99 x").is_none()
    );
    assert_eq!(at("a1399 10:00:00 <30>Aug 28 09:36:01 x"), at("Aug 28 09:36:01 x"));
    assert!(at("2026-08-28 09:36:01,100 x") < at("2026-08-28 09:36:01,200 x"));
}
