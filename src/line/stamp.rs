//! Dates of log lines: what stood there, and how much of a point in time that is.

use std::cmp::Ordering;

use jiff::civil::{Date, DateTime, Time, datetime};
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};

use crate::line::month::{ACROSS_NEW_YEAR, HALF_A_YEAR};

/// A leap year that stands in for the missing one, so that 29 February can be held.
const ANY_YEAR: i16 = 2000;
/// The beginning of its March.
const MARCH: Clock = Clock { seconds: 951_868_800, nanos: 0 };

/// The length of that year, in seconds.
const YEAR: i64 = 366 * 86_400;

/// From here on a [`Clock`] counts.
const EPOCH: DateTime = datetime(1970, 1, 1, 0, 0, 0, 0);

/// What a clock showed, as the time since the beginning of 1970 by that clock. A long log has millions of dates: these are compared
/// without a calendar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Clock {
    seconds: i64,
    /// From 0 to 999,999,999, also before 1970.
    nanos: i32,
}

impl Clock {
    fn of(civil: DateTime) -> Self {
        let day = DateTime::from_parts(civil.date(), Time::midnight()).duration_since(EPOCH).as_secs();
        let (hour, minute, second) = (i64::from(civil.hour()), i64::from(civil.minute()), i64::from(civil.second()));
        Self { seconds: day + (hour * 60 + minute) * 60 + second, nanos: civil.subsec_nanosecond() }
    }

    fn civil(self) -> DateTime {
        EPOCH.saturating_add(self.since(Self { seconds: 0, nanos: 0 }))
    }

    /// The same date in the year before, if it is in the second half of [`ANY_YEAR`].
    fn before_new_year(self) -> Self {
        if self.civil().month() > 6 { Self { seconds: self.seconds - YEAR, ..self } } else { self }
    }

    #[inline]
    fn since(self, other: Self) -> SignedDuration {
        SignedDuration::new(self.seconds - other.seconds, self.nanos - other.nanos)
    }
}

/// What is known of a point in time. Nothing is added to what was read: no year, no zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct When {
    clock: Clock,
    has_year: bool,
    offset: Option<Offset>,
}

impl When {
    /// An ISO date that stands alone, as in a table of commands.
    pub fn read(text: &str) -> Option<Self> {
        super::date::iso(text).map(|(stamp, _)| stamp.when())
    }

    /// The civil time, when the year was written.
    pub fn civil(&self) -> Option<DateTime> {
        self.has_year.then(|| self.clock.civil())
    }

    /// The year, when it was written.
    pub fn year(&self) -> Option<i16> {
        self.civil().map(DateTime::year)
    }

    /// Returns the year, if the line had one, and the date and time. Without a year, the year of the date is a placeholder.
    pub(super) fn year_and_date_time(&self) -> (Option<i16>, DateTime) {
        let date_time = self.clock.civil();
        (self.has_year.then(|| date_time.year()), date_time)
    }

    /// Month and day as numbers.
    pub fn month_day(&self) -> (i8, i8) {
        let date = self.clock.civil().date();
        (date.month(), date.day())
    }

    /// The time of day.
    pub fn time(&self) -> Time {
        self.clock.civil().time()
    }

    /// The distance from UTC, when it was written.
    pub fn offset(&self) -> Option<Offset> {
        self.offset
    }

    /// The instant; only when year and zone were written.
    pub fn instant(&self) -> Option<Timestamp> {
        Offset::UTC.to_timestamp(self.in_utc()?.civil()).ok()
    }

    /// Which of two is the earlier, when they can be compared: two instants, two civil times with a year and without a zone, or two
    /// without a year. Two of the last kind which are half a year or more apart may be on both sides of a New Year: there is an
    /// answer only if they are within a week across it.
    pub fn order_within(&self, other: &Self) -> Option<Ordering> {
        let (a, b) = self.comparable(other)?;
        Some(a.cmp(&b))
    }

    /// Whether this is later than `other`, though that may have lost its fraction of a second: some lines of a log have whole seconds.
    pub fn is_surely_after(&self, other: &Self) -> bool {
        let is_cut = other.clock.nanos == 0;
        let is_close = self.difference(other).is_some_and(|gap| gap < SignedDuration::from_secs(1));
        self.order_within(other) == Some(Ordering::Greater) && !(is_cut && is_close)
    }

    /// How much later this is than `other`, under the same conditions as [`When::order_within`]. Without a year, there is no answer
    /// across the end of February: it may have 28 days or 29.
    pub fn difference(&self, other: &Self) -> Option<SignedDuration> {
        self.measurable(other).map(|(a, b)| a.since(b))
    }

    /// The same of two dates of one text, of which one may lack the year: in a journal of 3.4 raft's lines tell it, and the others do not.
    pub fn difference_in_text(&self, other: &Self) -> Option<SignedDuration> {
        let undated = |when: &Self| {
            let (month, day) = when.month_day();
            Self::new(None, month, day, when.time(), None).filter(|_| when.offset.is_none())
        };
        self.difference(other).or_else(|| undated(self)?.difference(&undated(other)?))
    }

    /// Whether two are at most so many nanoseconds apart; false where that cannot be told.
    #[inline]
    pub(crate) fn is_within(&self, nanos: i64, other: &Self) -> bool {
        self.measurable(other).is_some_and(|(a, b)| {
            let seconds = (a.seconds - b.seconds).saturating_mul(1_000_000_000);
            seconds.saturating_add((a.nanos - b.nanos).into()).saturating_abs() <= nanos
        })
    }

    /// What both clocks showed, if it can be told how far these are apart.
    #[inline]
    fn measurable(&self, other: &Self) -> Option<(Clock, Clock)> {
        self.comparable(other).filter(|(a, b)| self.has_year || (*a < MARCH) == (*b < MARCH))
    }

    /// What both clocks showed, if these can be compared.
    #[inline]
    fn comparable(&self, other: &Self) -> Option<(Clock, Clock)> {
        if let (Some(a), Some(b)) = (self.in_utc(), other.in_utc()) {
            return Some((a, b));
        }
        let is_alike = self.has_year == other.has_year && self.offset.is_none() && other.offset.is_none();
        let apart = (self.clock.seconds - other.clock.seconds).abs();
        if self.has_year || apart < HALF_A_YEAR {
            return is_alike.then_some((self.clock, other.clock));
        }
        (is_alike && YEAR - apart <= ACROSS_NEW_YEAR).then(|| (self.clock.before_new_year(), other.clock.before_new_year()))
    }

    /// What a clock in UTC showed.
    #[inline]
    fn in_utc(&self) -> Option<Clock> {
        let offset = self.offset.filter(|_| self.has_year)?;
        Some(Clock { seconds: self.clock.seconds - i64::from(offset.seconds()), ..self.clock })
    }

    /// A time of day on a day whose year may not be known.
    pub(crate) fn new(year: Option<i16>, month: i8, day: i8, time: Time, offset: Option<Offset>) -> Option<Self> {
        let date = Date::new(year.unwrap_or(ANY_YEAR), month, day).ok()?;
        Some(Self { clock: Clock::of(DateTime::from_parts(date, time)), has_year: year.is_some(), offset })
    }

    /// The beginning of its minute or its hour, by the seconds that these have.
    pub(crate) fn begin_of(&self, seconds: i64) -> Self {
        Self { clock: Clock { seconds: self.clock.seconds - self.clock.seconds.rem_euclid(seconds), nanos: 0 }, ..*self }
    }

    /// So much later than a beginning. `nanos` are less than a second.
    #[inline]
    pub(crate) fn after(&self, seconds: u16, nanos: i32) -> Self {
        Self { clock: Clock { seconds: self.clock.seconds + i64::from(seconds), nanos }, ..*self }
    }

    /// An instant, as an epoch gives it.
    pub(crate) fn from_instant(instant: Timestamp) -> Self {
        Self { clock: Clock::of(Offset::UTC.to_datetime(instant)), has_year: true, offset: Some(Offset::UTC) }
    }

    /// Notes the zone of who wrote it, where the date names none and has a year.
    pub(crate) fn place_in(&mut self, zone: Offset) {
        self.offset = self.offset.or(Some(zone).filter(|_| self.has_year));
    }

    /// A key that orders all dates, for lists that need an order: those that say more come first, then by time. Whether one date is
    /// later than another is a question for [`When::order_within`], which is no total order.
    pub fn sort_key(&self) -> (u8, DateTime) {
        let civil = self.in_utc().unwrap_or(self.clock).civil();
        (2 - self.knowledge().min(2), civil)
    }

    /// [`When::sort_key`] for the dates of one list. If those without a year cross a New Year, December comes before January.
    pub fn sort_key_among(all: &mut dyn Iterator<Item = Self>) -> impl Fn(Self) -> (u8, DateTime) + Copy + use<> {
        let seconds: Vec<i64> = all.filter(|when| !when.has_year).map(|when| when.clock.seconds).collect();
        let ends = seconds.iter().min().zip(seconds.iter().max());
        let crosses = ends.is_some_and(|(first, last)| YEAR - (last - first) <= ACROSS_NEW_YEAR);
        move |when| {
            let clock = if crosses && !when.has_year { when.clock.before_new_year() } else { when.clock };
            Self { clock, ..when }.sort_key()
        }
    }

    /// How much is known: 2 an instant, 1 a civil time with its year, 0 less.
    pub(crate) fn knowledge(&self) -> u8 {
        match (self.has_year, self.offset) {
            (true, Some(_)) => 2,
            (true, None) => 1,
            _ => 0,
        }
    }
}

/// A date with the words it was read from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp<'a> {
    as_read: &'a str,
    when: When,
}

impl<'a> Stamp<'a> {
    pub(crate) fn new(as_read: &'a str, when: When) -> Self {
        Self { as_read, when }
    }

    /// The words as they stood there. They come from the bundle: escape them before they are printed.
    pub fn as_read(&self) -> &'a str {
        self.as_read
    }

    /// What is known, free of the line it was read from.
    pub fn when(&self) -> When {
        self.when
    }

    /// The instant; only when year and zone were written.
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
        for text in ["2021-03-01 10:15:02.123456", "2021/03/01 10:15:02", "Mar  1 10:15:02", "3月 01 10:15:02"] {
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
