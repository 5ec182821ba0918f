//! The date of a log line, which may lack the year or the time zone.

use std::cmp::Ordering;

use jiff::civil::{Date, DateTime, Time, datetime};
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};

use crate::line::month::{ACROSS_NEW_YEAR, HALF_A_YEAR};

/// The placeholder for a missing year. It is a leap year, so that 29 February is valid.
const PLACEHOLDER_YEAR: i16 = 2000;
/// The start of 1 March in [`PLACEHOLDER_YEAR`].
const MARCH: Clock = Clock { seconds: 951_868_800, nanos: 0 };

/// The length of [`PLACEHOLDER_YEAR`] in seconds.
const YEAR: i64 = 366 * 86_400;

/// The zero of [`Clock`].
const EPOCH: DateTime = datetime(1970, 1, 1, 0, 0, 0, 0);

/// A local date and time, stored as the time since the start of 1970.
///
/// A long log has millions of dates, and this form is compared without calendar arithmetic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Clock {
    seconds: i64,
    /// From 0 to 999,999,999, also before 1970.
    nanos: i32,
}

impl Clock {
    fn from_civil(civil: DateTime) -> Self {
        let day =
            DateTime::from_parts(civil.date(), Time::midnight()).duration_since(EPOCH).as_secs();
        let (hour, minute, second) =
            (i64::from(civil.hour()), i64::from(civil.minute()), i64::from(civil.second()));
        Self { seconds: day + (hour * 60 + minute) * 60 + second, nanos: civil.subsec_nanosecond() }
    }

    fn civil(self) -> DateTime {
        // A timestamp converts several times faster, but lacks the calendar's first and last day.
        match Timestamp::new(self.seconds, self.nanos) {
            Ok(at) => Offset::UTC.to_datetime(at),
            Err(_) => EPOCH.saturating_add(self.since(Self { seconds: 0, nanos: 0 })),
        }
    }

    /// Moves a date in the second half of [`PLACEHOLDER_YEAR`] to the year before.
    fn before_new_year(self) -> Self {
        if self.civil().month() > 6 { Self { seconds: self.seconds - YEAR, ..self } } else { self }
    }

    #[inline]
    fn since(self, other: Self) -> SignedDuration {
        SignedDuration::new(self.seconds - other.seconds, self.nanos - other.nanos)
    }
}

/// A date and time as a line printed it. A missing year or time zone is never guessed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct When {
    clock: Clock,
    has_year: bool,
    offset: Option<Offset>,
}

impl When {
    /// Parses an ISO date on its own, such as a cell in a table of commands.
    pub fn read(text: &str) -> Option<Self> {
        super::date::iso(text).map(|(stamp, _)| stamp.when())
    }

    /// Returns the local date and time, if the year is known.
    pub fn civil(&self) -> Option<DateTime> {
        self.has_year.then(|| self.clock.civil())
    }

    /// Returns the year, if it is known.
    pub fn year(&self) -> Option<i16> {
        self.civil().map(DateTime::year)
    }

    /// Returns the year, if the line had one, and the date and time. Without a year, the year of
    /// the date is a placeholder.
    pub(super) fn year_and_date_time(&self) -> (Option<i16>, DateTime) {
        let date_time = self.clock.civil();
        (self.has_year.then(|| date_time.year()), date_time)
    }

    /// Returns the month and the day.
    pub fn month_day(&self) -> (i8, i8) {
        let date = self.clock.civil().date();
        (date.month(), date.day())
    }

    /// Returns the time of day.
    pub fn time(&self) -> Time {
        self.clock.civil().time()
    }

    /// Returns the offset from UTC, if it is known.
    pub fn offset(&self) -> Option<Offset> {
        self.offset
    }

    /// Returns the instant, if both year and time zone are known.
    pub fn instant(&self) -> Option<Timestamp> {
        self.instant_in(self.offset?)
    }

    /// Returns the instant, if the year is known. A date without a zone is taken to be in `zone`.
    #[inline]
    pub fn instant_in(&self, zone: Offset) -> Option<Timestamp> {
        let seconds = self.clock.seconds - i64::from(self.offset.unwrap_or(zone).seconds());
        self.has_year.then(|| Timestamp::new(seconds, self.clock.nanos).ok())?
    }

    /// Compares two dates of the same kind: two instants, two with a year but no zone, or two
    /// without a year.
    ///
    /// Dates without a year that are half a year or more apart may be on different sides of New
    /// Year. They are compared only if they are within a week of each other across it.
    pub fn order_within(&self, other: &Self) -> Option<Ordering> {
        let (a, b) = self.comparable(other)?;
        Some(a.cmp(&b))
    }

    /// Whether the time lies between two whole seconds.
    pub(crate) fn has_fraction(&self) -> bool {
        self.clock.nanos != 0
    }

    /// Whether this is later than `other`, even if `other` was truncated to whole seconds, as some
    /// lines of a log are.
    pub fn is_surely_after(&self, other: &Self) -> bool {
        let is_truncated = other.clock.nanos == 0;
        let is_close = self.difference(other).is_some_and(|gap| gap < SignedDuration::from_secs(1));
        self.order_within(other) == Some(Ordering::Greater) && !(is_truncated && is_close)
    }

    /// Returns the time from `other` to this date, under the conditions of [`When::order_within`].
    ///
    /// Without a year, returns `None` across the end of February, which may have 28 or 29 days.
    #[inline]
    pub fn difference(&self, other: &Self) -> Option<SignedDuration> {
        self.measurable(other).map(|(a, b)| a.since(b))
    }

    /// Like [`When::difference`], for two dates of one text of which only one may have a year.
    ///
    /// In a journal of etcd 3.4, raft's lines have the year and the others do not.
    #[inline]
    pub fn difference_in_text(&self, other: &Self) -> Option<SignedDuration> {
        self.difference(other).or_else(|| self.difference_without_year(other))
    }

    #[cold]
    fn difference_without_year(&self, other: &Self) -> Option<SignedDuration> {
        let undated = |when: &Self| match (when.offset, when.has_year) {
            (Some(_), _) => None,
            (None, false) => Some(*when),
            (None, true) => {
                let civil = when.clock.civil();
                Self::new(None, civil.month(), civil.day(), civil.time(), None)
            }
        };
        undated(self)?.difference(&undated(other)?)
    }

    /// Whether two dates are at most `nanos` nanoseconds apart. False if their difference is
    /// unknown.
    #[inline]
    pub(crate) fn is_within(&self, nanos: i64, other: &Self) -> bool {
        self.measurable(other).is_some_and(|(a, b)| {
            let seconds = (a.seconds - b.seconds).saturating_mul(1_000_000_000);
            seconds.saturating_add((a.nanos - b.nanos).into()).saturating_abs() <= nanos
        })
    }

    /// Returns both clocks, if their difference is known.
    #[inline]
    fn measurable(&self, other: &Self) -> Option<(Clock, Clock)> {
        self.comparable(other).filter(|(a, b)| self.has_year || (*a < MARCH) == (*b < MARCH))
    }

    /// Returns both clocks, if their order is known.
    #[inline]
    fn comparable(&self, other: &Self) -> Option<(Clock, Clock)> {
        if let (Some(a), Some(b)) = (self.in_utc(), other.in_utc()) {
            return Some((a, b));
        }
        let is_same_kind =
            self.has_year == other.has_year && self.offset.is_none() && other.offset.is_none();
        let apart = (self.clock.seconds - other.clock.seconds).abs();
        if self.has_year || apart < HALF_A_YEAR {
            return is_same_kind.then_some((self.clock, other.clock));
        }
        (is_same_kind && YEAR - apart <= ACROSS_NEW_YEAR)
            .then(|| (self.clock.before_new_year(), other.clock.before_new_year()))
    }

    /// Returns the clock in UTC, if both year and time zone are known.
    #[inline]
    fn in_utc(&self) -> Option<Clock> {
        let offset = self.offset.filter(|_| self.has_year)?;
        Some(Clock { seconds: self.clock.seconds - i64::from(offset.seconds()), ..self.clock })
    }

    /// Creates a date, or returns `None` if the day does not exist.
    pub(crate) fn new(
        year: Option<i16>,
        month: i8,
        day: i8,
        time: Time,
        offset: Option<Offset>,
    ) -> Option<Self> {
        let date = Date::new(year.unwrap_or(PLACEHOLDER_YEAR), month, day).ok()?;
        Some(Self {
            clock: Clock::from_civil(DateTime::from_parts(date, time)),
            has_year: year.is_some(),
            offset,
        })
    }

    /// Rounds down to a multiple of `seconds`, such as the start of the minute or the hour.
    pub(crate) fn round_down(&self, seconds: i64) -> Self {
        Self {
            clock: Clock {
                seconds: self.clock.seconds - self.clock.seconds.rem_euclid(seconds),
                nanos: 0,
            },
            ..*self
        }
    }

    /// Adds `seconds` and `nanos` to a date without a fraction. `nanos` must be less than a second.
    #[inline]
    pub(crate) fn after(&self, seconds: u16, nanos: i32) -> Self {
        Self { clock: Clock { seconds: self.clock.seconds + i64::from(seconds), nanos }, ..*self }
    }

    /// Returns the date that lies `span` earlier. No operation takes more than a day, so a longer
    /// span counts as one.
    pub(crate) fn earlier_by(&self, span: std::time::Duration) -> Self {
        let seconds = i64::try_from(span.as_secs()).unwrap_or(i64::MAX).min(86_400);
        let nanos = self.clock.nanos - i32::try_from(span.subsec_nanos()).unwrap_or_default();
        let clock = Clock {
            seconds: self.clock.seconds - seconds - i64::from(nanos < 0),
            nanos: nanos.rem_euclid(1_000_000_000),
        };
        Self { clock, ..*self }
    }

    /// Returns the date with the year and zone of `other` where it lacks them, and without those
    /// that `other` lacks. This assumes that both were written by the same clock, at most half a
    /// year apart.
    pub fn completed_like(&self, other: &Self) -> Option<Self> {
        if self.difference(other).is_some() {
            return Some(*self);
        }
        let ((month, day), (other_month, _)) = (self.month_day(), other.month_day());
        let year = other.year().map(|year| {
            let nearest =
                year + i16::from(other_month - month > 6) - i16::from(month - other_month > 6);
            self.year().unwrap_or(nearest)
        });
        Self::new(year, month, day, self.time(), other.offset)
    }

    /// Returns the local date and time. Its year means nothing if the line had none.
    pub fn without_year(&self) -> DateTime {
        self.clock.civil()
    }

    /// Creates a date in UTC from an instant.
    pub(crate) fn from_instant(instant: Timestamp) -> Self {
        Self {
            clock: Clock::from_civil(Offset::UTC.to_datetime(instant)),
            has_year: true,
            offset: Some(Offset::UTC),
        }
    }

    /// Sets the time zone, if the date has a year but no zone.
    pub(crate) fn place_in(&mut self, zone: Offset) {
        self.offset = self.offset.or(Some(zone).filter(|_| self.has_year));
    }

    /// Returns a key that orders all dates: the most complete ones first, then by time.
    ///
    /// To find out which of two dates is later, use [`When::order_within`], which is not a total
    /// order.
    pub fn sort_key(&self) -> (u8, DateTime) {
        let civil = self.in_utc().unwrap_or(self.clock).civil();
        (2 - self.completeness().min(2), civil)
    }

    /// Returns seconds and nanoseconds that order dates of one kind without calendar arithmetic.
    /// Dates of different kinds are further apart than any two of one kind.
    #[inline]
    pub(crate) fn ordinal(&self) -> (i64, i32) {
        const BETWEEN_KINDS: i64 = 1 << 44;
        let shift = match (self.has_year, self.offset) {
            (true, Some(offset)) => -i64::from(offset.seconds()),
            (true, None) => BETWEEN_KINDS,
            (false, _) => 2 * BETWEEN_KINDS,
        };
        (self.clock.seconds + shift, self.clock.nanos)
    }

    /// Returns a key in the order of [`When::sort_key`], for one list. If its dates without a year
    /// cross New Year, December sorts before January.
    pub fn sort_key_among(
        all: &mut dyn Iterator<Item = Self>,
    ) -> impl Fn(Self) -> (i64, i32) + Copy + use<> {
        let seconds: Vec<i64> =
            all.filter(|when| !when.has_year).map(|when| when.clock.seconds).collect();
        let ends = seconds.iter().min().zip(seconds.iter().max());
        let crosses = ends.is_some_and(|(first, last)| YEAR - (last - first) <= ACROSS_NEW_YEAR);
        move |when| {
            let clock =
                if crosses && !when.has_year { when.clock.before_new_year() } else { when.clock };
            Self { clock, ..when }.ordinal()
        }
    }

    /// Returns 2 if the date has a year and a time zone, 1 if it has only a year, and 0 otherwise.
    pub(crate) fn completeness(&self) -> u8 {
        match (self.has_year, self.offset) {
            (true, Some(_)) => 2,
            (true, None) => 1,
            _ => 0,
        }
    }
}

/// A date and the text that it was parsed from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp<'a> {
    as_read: &'a str,
    when: When,
}

impl<'a> Stamp<'a> {
    pub(crate) fn new(as_read: &'a str, when: When) -> Self {
        Self { as_read, when }
    }

    /// Returns the original text. It comes from the evidence, so escape it before printing.
    pub fn as_read(&self) -> &'a str {
        self.as_read
    }

    /// Returns the date, which does not borrow from the line.
    pub fn when(&self) -> When {
        self.when
    }

    /// Returns the instant, if both year and time zone are known.
    pub fn instant(&self) -> Option<Timestamp> {
        self.when.instant()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::line::date;

    fn at(text: &str) -> When {
        date::iso(text).or_else(|| date::syslog(text)).unwrap().0.when()
    }

    #[test]
    fn an_instant_is_never_invented() {
        for text in [
            "2021-03-01 10:15:02.123456",
            "2021/03/01 10:15:02",
            "Mar  1 10:15:02",
            "3月 01 10:15:02",
        ] {
            assert_eq!(at(text).instant(), None, "{text}");
        }
        assert_eq!(at("Mar  1 10:15:02").year(), None);
        assert_eq!(at("Feb 29 10:15:02").month_day(), (2, 29));
    }

    #[test]
    fn only_stamps_of_the_same_kind_are_ordered() {
        use Ordering::{Greater, Less};
        for (a, b, order) in [
            ("2021-03-01T10:00:00+0100", "2021-03-01T09:30:00Z", Some(Less)),
            ("2021-03-01 10:00:01", "2021/03/01 10:00:00", Some(Greater)),
            ("Mar  1 10:00:00", "Mar  1 10:00:01", Some(Less)),
            ("Mar  1 10:00:00", "2021-03-01 10:00:01", None),
            ("2021-03-01 10:00:00", "2021-03-01T10:00:00Z", None),
            ("Dec 31 23:59:59", "Jan  1 00:00:01", Some(Less)),
            ("Jan  3 00:00:00", "Dec 29 00:00:00", Some(Greater)),
            ("Jan 15 00:00:00", "Dec 20 00:00:00", None),
        ] {
            assert_eq!(at(a).order_within(&at(b)), order, "{a} / {b}");
        }
    }

    #[test]
    fn a_difference_across_the_end_of_february_needs_the_year() {
        let seconds = |a: &str, b: &str| at(a).difference(&at(b)).map(|d| d.as_secs());
        assert_eq!(seconds("Mar  1 00:00:01", "Feb 28 23:59:59"), None);
        assert_eq!(seconds("2021-03-01 00:00:01", "2021-02-28 23:59:59"), Some(2));
        assert_eq!(seconds("Jan  1 00:00:01", "Dec 31 23:59:59"), Some(2));
        assert_eq!(seconds("Sep  1 00:00:01", "Aug 31 23:59:59"), Some(2));
        assert_eq!(seconds("Aug 31 23:59:59", "Sep  1 00:00:01"), Some(-2));
    }
}
