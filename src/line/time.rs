//! When a line was written, as far as lines of several files can be put into one order by it.

use std::cmp::Ordering;

use crate::{
    bundle::Line,
    line::month::{ACROSS_NEW_YEAR, HALF_A_YEAR, month},
};

const A_DAY: i64 = 24 * 3600;
/// Leap days are ignored: one day more or less does not change whether a fault is long over.
const A_YEAR: i64 = 365 * A_DAY;

/// The time of a line. A line without one comes after all others, as the answer of a command does.
///
/// Dates without a year are compared in pairs, so the order is not transitive over more than half a year: take a minimum or a maximum, but do not sort.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Moment {
    year: Option<u64>,
    /// Microseconds within the year, with 32 days to a month.
    within_year: u64,
    /// Tells the texts apart.
    text: u32,
    /// The number of the line, negative in a text that has its newest line first.
    position: i64,
}

/// Reads the times of one text, and notes whether they rise or fall from line to line.
#[derive(Debug, Default)]
pub(crate) struct Timeline {
    /// The last time that was read, and the number of its line.
    previous: Option<(Moment, u64)>,
    /// Steps forward in time minus steps backward.
    direction: i64,
}

impl Timeline {
    /// The time of a line, if it shows one.
    pub(crate) fn read(&mut self, line: Line<'_>) -> Option<Moment> {
        let mut moment = Moment::of(line.text())?;
        match self.previous {
            Some((previous, number)) => {
                moment.text = previous.text;
                let step = moment.second_of_year() - previous.second_of_year();
                // A longer step may cross a New Year in either direction.
                if step.abs() < HALF_A_YEAR {
                    self.direction += step.signum() * line.number().cmp(&number) as i64;
                }
            }
            // The content names the text, because the names of files must not change a diagnosis.
            None => moment.text = crc32fast::hash(line.text().as_bytes()),
        }
        let number = i64::try_from(line.number()).unwrap_or(i64::MAX);
        moment.position = if self.direction < 0 { -number } else { number };
        self.previous = Some((moment, line.number()));
        Some(moment)
    }
}

impl Ord for Moment {
    fn cmp(&self, other: &Self) -> Ordering {
        let years = if self.is_now() || other.is_now() { 0 } else { self.years_after(*other) };
        years.cmp(&0).then(self.within_year.cmp(&other.within_year))
    }
}

impl PartialOrd for Moment {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Moment {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Moment {}

impl Moment {
    /// After every time that a line shows.
    pub(crate) const NOW: Self = Self { year: None, within_year: u64::MAX, text: 0, position: 0 };

    fn is_now(self) -> bool {
        self.within_year == Self::NOW.within_year
    }

    /// How many seconds lie between an earlier time and this one; none where one of them is not known.
    pub(crate) fn seconds_since(self, earlier: Self) -> u64 {
        if self.is_now() || earlier.is_now() {
            return 0;
        }
        u64::try_from(self.years_after(earlier) * A_YEAR + self.second_of_year() - earlier.second_of_year()).unwrap_or_default()
    }

    /// This year minus the other's. If a year is missing, the closer reading of the two dates is taken, unless the order of their text speaks against it.
    fn years_after(self, other: Self) -> i64 {
        if let Some((own, others)) = self.year.zip(other.year) {
            return own.cast_signed() - others.cast_signed();
        }
        let apart = self.second_of_year() - other.second_of_year();
        let is_in_text_order = self.text == other.text && (self.position > other.position) == (apart > 0);
        let is_one_year = apart.abs() < HALF_A_YEAR || is_in_text_order && A_YEAR - apart.abs() > ACROSS_NEW_YEAR;
        if is_one_year { 0 } else { -apart.signum() }
    }

    fn second_of_year(self) -> i64 {
        // Days before the first of each month.
        const DAYS: [i64; 13] = [0, 0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334];
        let seconds = (self.within_year / 1_000_000).cast_signed();
        let (days, rest) = (seconds / A_DAY, seconds % A_DAY);
        let before = usize::try_from(days / 32).ok().and_then(|month| DAYS.get(month)).copied().unwrap_or_default();
        (before + days % 32) * A_DAY + rest
    }

    /// The first time in a line: `2026-08-28T09:36:01.5`, `Aug 28 09:36:01`, `E0828 09:36:01`.
    fn of(line: &str) -> Option<Self> {
        // Most lines begin with it; in a record it may stand further behind.
        const FURTHEST: usize = 400;
        let bytes = line.as_bytes();
        let colons = bytes.iter().take(FURTHEST).enumerate().filter(|(_, byte)| **byte == b':').map(|(at, _)| at);
        colons.filter_map(|at| at.checked_sub(2)).find_map(|at| {
            let (hour, minute, second) = (number(bytes, at, 2)?, number(bytes, at + 3, 2)?, number(bytes, at + 6, 2)?);
            (bytes.get(at + 5) == Some(&b':')).then_some(())?;
            let (year, (month, day)) = date_before(bytes, at)?;
            let fraction = if bytes.get(at + 8) == Some(&b'.') { micros(bytes.get(at + 9..)?) } else { 0 };
            let within_year = (((month * 32 + day) * 24 + hour) * 3600 + minute * 60 + second) * 1_000_000 + fraction;
            Some(Self { year, within_year, text: 0, position: 0 })
        })
    }
}

fn number(bytes: &[u8], at: usize, length: usize) -> Option<u64> {
    bytes.get(at..at + length)?.iter().try_fold(0, |sum, byte| byte.is_ascii_digit().then(|| sum * 10 + u64::from(byte - b'0')))
}

fn micros(bytes: &[u8]) -> u64 {
    let digits = bytes.iter().take(6).take_while(|byte| byte.is_ascii_digit());
    digits.zip([100_000, 10_000, 1000, 100, 10, 1]).map(|(digit, value)| u64::from(digit - b'0') * value).sum()
}

/// The year, if any, and the month and day that stand right before a time.
fn date_before(bytes: &[u8], at: usize) -> Option<(Option<u64>, (u64, u64))> {
    let end = at.checked_sub(1).filter(|end| matches!(bytes.get(*end), Some(b' ' | b'T' | b't')))?;
    // `2026-08-28` and `2026/08/28`
    let is_dash = |at: usize| matches!(bytes.get(at), Some(b'-' | b'/'));
    if let Some(from) = end.checked_sub(10).filter(|from| is_dash(from + 4) && is_dash(from + 7)) {
        return Some((Some(number(bytes, from, 4)?), number(bytes, from + 5, 2).zip(number(bytes, from + 8, 2))?));
    }
    // `E0828`
    let letter = end.checked_sub(5).filter(|from| bytes.get(*from).is_some_and(u8::is_ascii_alphabetic));
    if let Some(date) = letter.and_then(|from| number(bytes, from + 1, 2).zip(number(bytes, from + 3, 2))) {
        return Some((None, date));
    }
    // `Aug 28`, `Aug  8`
    let digits = bytes.get(..end)?.iter().rev().take_while(|byte| byte.is_ascii_digit()).count();
    let day = number(bytes, end - digits, digits).filter(|_| matches!(digits, 1 | 2))?;
    let blanks = bytes.get(..end - digits)?.iter().rev().take_while(|byte| **byte == b' ').count();
    let before = bytes.get(..end - digits - blanks)?;
    let word = before.rsplit(|byte| *byte == b' ').next();
    // An English name may stand right behind a sign.
    let mut names = [word, before.last_chunk::<3>().map(<[u8; 3]>::as_slice)].into_iter().flatten();
    names.find_map(|name| month(str::from_utf8(name).ok()?)).and_then(|month| Some((None, (u64::try_from(month).ok()?, day))))
}

#[test]
fn times_of_all_forms_are_in_one_order() {
    let all = [
        "E0827 23:59:59.1 1 x",
        "x 2026-08-28T09:36:01Z y",
        "Aug 28 09:36:01.25 db etcd",
        "2026/08/28 09:36:02 etcd: x",
        "Sep  1 00:00:00 x",
        "11月 22 16:18:43 x",
        "déc. 01 00:00:00 x",
    ];
    let times: Vec<_> = all.iter().map(|line| Moment::of(line).unwrap()).collect();
    assert!(times.is_sorted() && times.windows(2).all(|two| two[0] < two[1]), "{times:?}");
    assert!(Moment::of("at 09:36:01 it was").is_none() && Moment::NOW > times[4]);
}

#[test]
fn between_two_times_lie_as_many_seconds_over_the_end_of_a_month() {
    let at = |line| Moment::of(line).unwrap();
    assert_eq!(at("Dec 01 00:00:30 h x").seconds_since(at("Nov 30 23:59:30 h x")), 60);
    assert_eq!(at("E0828 09:00:00.5 1 x").seconds_since(at("E0827 09:00:00.5 1 x")), 86_400);
    assert_eq!(at("Dec 01 00:00:30 h x").seconds_since(Moment::NOW) + Moment::NOW.seconds_since(at("Dec 01 00:00:30 h x")), 0);
}

#[test]
fn new_year_is_crossed_with_and_without_years() {
    let at = |line| Moment::of(line).unwrap();
    for december in ["2025-12-31 23:59:30 x", "Dec 31 23:59:30 h x", "E1231 23:59:30.0 1 x"] {
        for january in ["2026-01-01T00:00:30Z x", "Jan  1 00:00:30 h x"] {
            assert!(at(december) < at(january), "{december} / {january}");
            assert_eq!([at(january).seconds_since(at(december)), at(december).seconds_since(at(january))], [60, 0]);
        }
    }
    assert!(at("2025-08-28 09:00:00 x") < at("2026-08-27 09:00:00 x"));
}

#[test]
fn the_order_of_a_text_decides_between_dates_without_a_year_that_are_months_apart() {
    let source = crate::bundle::Source::new("etcd.log");
    let read = |dates: &[&str]| {
        let mut timeline = Timeline::default();
        let read = |(date, number)| timeline.read(source.line(number, &format!("{date} 10:00:00 h x"))).unwrap();
        dates.iter().zip(1..).map(read).collect::<Vec<_>>()
    };
    for mut dates in [["Jan 15", "Jan 16", "Dec 19", "Dec 20"], ["Nov 19", "Nov 20", "Jan 10", "Jan 11"]] {
        assert!(read(&dates).windows(2).all(|two| two[0] < two[1]), "{dates:?}");
        dates.reverse();
        assert!(read(&dates).windows(2).all(|two| two[0] > two[1]), "{dates:?}");
    }
}
