//! The one axis of time on which all evidence is placed, and the assumptions that this takes.
//!
//! A time on the axis is a [`Timestamp`], corrected for a measured clock offset. If no line has a
//! zone, it is the written time taken as UTC; if none has a year, its year is a placeholder. Only
//! `render::axis` prints such times, so that neither is shown as known.

use jiff::{Timestamp, civil::DateTime, tz::Offset};

use crate::text::Untrusted;

/// The meaning of the times on the axis.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimeAxis {
    /// The zone in which times are shown, or `None` if the evidence names none.
    pub zone: Option<Offset>,
    /// Whether the year is known.
    pub has_year: bool,
    /// The assumptions and corrections, in the order in which they are told.
    pub notes: Vec<ClockNote>,
}

impl TimeAxis {
    /// Returns the date and time at which `at` is shown.
    pub fn civil(&self, at: Timestamp) -> DateTime {
        self.zone.unwrap_or(Offset::UTC).to_datetime(at)
    }

    /// Whether the times on the axis are real instants.
    pub fn is_absolute(&self) -> bool {
        self.has_year && self.zone.is_some()
    }
}

/// An assumption or a correction that applies to some logs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClockNote {
    /// The assumption or correction.
    pub kind: ClockNoteKind,
    /// The members, or else hosts or paths, of these logs.
    pub sources: Vec<Untrusted>,
}

/// The kinds of [`ClockNote`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClockNoteKind {
    /// A typed time is taken as this one, because it fits the evidence in only one zone or clock.
    TypedAs(Timestamp),
    /// etcd measured that the clock is ahead by so many microseconds, or behind if negative. The
    /// times are corrected.
    Corrected(i64),
    /// The clocks differ by so many microseconds, and it is not known which is right.
    Differ(u64),
    /// No log has a zone, so all are taken to have the same.
    SameZoneAssumed,
    /// No log has a zone, but the same events are logged so many seconds later here. The times
    /// are moved.
    Shifted(i32),
    /// Lines without a zone are taken to be in this one.
    ZoneAssumed(Offset, ZoneBasis),
    /// The lines are written in this zone. It is told only if another one is shown.
    WrittenIn(Offset),
    /// Lines without a year are taken to end in this one.
    YearAssumed(i16),
    /// Lines without a year cross the end of February, which is taken to have 28 days.
    NoLeapDayAssumed,
}

/// The reason to assume a zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ZoneBasis {
    /// Another log has the same elections.
    Elections,
    /// The host's settings or its other lines have this zone.
    Host,
    /// The rest of the evidence fits this zone best.
    OtherEvidence,
}

/// A stretch of the axis. Both ends belong to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Window {
    /// The first moment.
    pub since: Timestamp,
    /// The last moment.
    pub until: Timestamp,
}

impl Window {
    /// The whole axis.
    pub const ALL: Self = Self { since: Timestamp::MIN, until: Timestamp::MAX };

    /// Returns the shortest window with all these times.
    pub fn enclosing(times: impl IntoIterator<Item = Timestamp>) -> Option<Self> {
        let moments = times.into_iter().map(|at| Self { since: at, until: at });
        moments.reduce(|a, b| Self { since: a.since.min(b.since), until: a.until.max(b.until) })
    }

    /// Whether a time lies in the window.
    #[inline]
    pub fn contains(&self, at: Timestamp) -> bool {
        self.since <= at && at <= self.until
    }

    /// Whether any of the time from `from` to `until` lies in the window.
    pub fn overlaps(&self, from: Timestamp, until: Timestamp) -> bool {
        self.since <= until && from <= self.until
    }
}
