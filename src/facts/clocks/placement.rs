//! Puts the dates of one log on the axis.

use jiff::{
    SignedDuration, Timestamp,
    civil::{Date, DateTime, Time, date},
    tz::Offset,
};

use crate::parse::log::When;

/// The year of evidence that names none. Neither it nor its neighbours are leap years.
pub(super) const PLACEHOLDER_YEAR: i16 = 2002;

/// The first and the last of some times.
pub(super) type Span = (Timestamp, Timestamp);

/// Returns the span of some times.
pub(super) fn span_of(times: impl IntoIterator<Item = Timestamp>) -> Option<Span> {
    times.into_iter().map(|at| (at, at)).reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))
}

/// The year, zone and clock offset that the dates of one log need.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Placement {
    /// The zone of dates that have a year but no zone.
    pub(super) zone: Offset,
    /// The zone of dates without a year. The host's syslog writes them, while a program in a
    /// container may use another zone.
    pub(super) syslog_zone: Offset,
    /// The last day of the twelve months in which dates without a year lie.
    pub(super) last_day: Date,
    /// The error of the writer's clock.
    pub(super) skew: Option<Skew>,
}

/// The measured error of a clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Skew {
    /// The error, positive if the clock is ahead.
    pub(super) ahead_us: i64,
    /// The written times at which the clock was still right.
    pub(super) right_during: Option<Span>,
}

impl Default for Placement {
    fn default() -> Self {
        let last_day = date(PLACEHOLDER_YEAR, 12, 31);
        Self { zone: Offset::UTC, syslog_zone: Offset::UTC, last_day, skew: None }
    }
}

impl Placement {
    /// Returns the place of a date on the axis.
    #[inline]
    pub fn place(&self, when: When) -> Timestamp {
        self.corrected(self.uncorrected(when))
    }

    /// Returns the place of a time in milliseconds since 1970.
    pub fn place_ms(&self, ms: i64) -> Timestamp {
        self.corrected(Timestamp::from_millisecond(ms).unwrap_or(Timestamp::MAX))
    }

    /// Returns the microseconds by which the clock was ahead at a date, if it is corrected.
    pub fn offset_us(&self, when: When) -> Option<i64> {
        self.ahead_us(self.uncorrected(when))
    }

    pub(super) fn in_zone(self, zone: Offset) -> Self {
        Self { zone, syslog_zone: zone, ..self }
    }

    #[inline]
    pub(super) fn uncorrected(&self, when: When) -> Timestamp {
        when.instant_in(self.zone).unwrap_or_else(|| {
            let zone = when.offset().unwrap_or(self.syslog_zone);
            zone.to_timestamp(self.with_year(when)).unwrap_or(Timestamp::MAX)
        })
    }

    /// Returns the written date and time, with the assumed year if it has none.
    pub(super) fn with_year(&self, when: When) -> DateTime {
        when.civil().unwrap_or_else(|| {
            let written = when.without_year();
            let (month, day) = (written.month(), written.day());
            let is_before_new_year = (month, day) > (self.last_day.month(), self.last_day.day());
            let year = self.last_day.year() - i16::from(is_before_new_year);
            // A 29 February that the year lacks still comes between the 28th and March.
            Date::new(year, month, day)
                .map(|date| date.to_datetime(written.time()))
                .or_else(|_| Date::new(year, 2, 28).map(|date| date.to_datetime(Time::MAX)))
                .unwrap_or(written)
        })
    }

    #[inline]
    fn ahead_us(&self, at: Timestamp) -> Option<i64> {
        let skew = self.skew?;
        let was_right = skew.right_during.is_some_and(|(from, to)| from <= at && at <= to);
        (!was_right).then_some(skew.ahead_us)
    }

    #[inline]
    fn corrected(&self, at: Timestamp) -> Timestamp {
        let ahead = self.ahead_us(at).map(SignedDuration::from_micros);
        ahead.and_then(|ahead| at.checked_sub(ahead).ok()).unwrap_or(at)
    }
}
