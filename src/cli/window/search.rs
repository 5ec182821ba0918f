//! Finds the times in the evidence that typed times can mean.

use jiff::{
    SignedDuration, Timestamp, ToSpan,
    civil::{Date, Time},
    tz::{Offset, TimeZone},
};

use super::typed::TypedTime;
use crate::diagnosis::axis::{ClockNoteKind, TimeAxis, Window};

/// The time on each side of `--around`. People remember a time to about five minutes.
const AROUND: SignedDuration = SignedDuration::from_mins(5);

/// The number of days or years that are tried, from the end. One wrong date can add centuries.
const MAX_TRIED: usize = 400;

const DAY: SignedDuration = SignedDuration::from_hours(24);

/// The longest window from one time of day to an earlier one: a night. A longer one is a mistake.
const MAX_OVER_MIDNIGHT: SignedDuration = SignedDuration::from_hours(16);

/// The typed times.
#[derive(Debug)]
pub(super) enum Question {
    Around(TypedTime),
    Since(TypedTime),
    Until(TypedTime),
    Between(TypedTime, TypedTime),
}

impl Question {
    pub(super) fn times(&self) -> [&TypedTime; 2] {
        match self {
            Self::Around(time) | Self::Since(time) | Self::Until(time) => [time, time],
            Self::Between(since, until) => [since, until],
        }
    }
}

/// One meaning of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Meaning {
    /// The beginning of the first typed time.
    pub(super) at: Timestamp,
    /// The time that must touch the evidence.
    pub(super) window: Window,
}

/// A search on one axis.
pub(super) struct Search<'a> {
    pub(super) question: &'a Question,
    pub(super) axis: &'a TimeAxis,
}

impl Search<'_> {
    /// Returns the meanings within the first of `spans` that has any, oldest first. A time without
    /// a zone is tried in all `zones`.
    pub(super) fn within(&self, spans: &[Window], zones: &[TimeZone]) -> Vec<Meaning> {
        let mut found = spans.iter().map(|span| {
            let mut all = self.near(*span, zones);
            all.retain(|meaning| meaning.window.overlaps(span.since, span.until));
            all
        });
        found.find(|all| !all.is_empty()).unwrap_or_default()
    }

    /// Returns the meaning of a `--since` before the evidence or an `--until` after it, if no other
    /// meaning is nearer.
    pub(super) fn enclosing(&self, span: Window, zones: &[TimeZone]) -> Option<Meaning> {
        let distance =
            |it: &Meaning| span.since.duration_since(it.at).max(it.at.duration_since(span.until));
        self.near(span, zones).into_iter().min_by_key(distance).filter(|it| match self.question {
            Question::Since(_) => it.at <= span.since,
            Question::Until(_) => it.at >= span.until,
            _ => false,
        })
    }

    /// Returns the meanings on the days of a span and next to them, oldest first.
    pub(super) fn near(&self, span: Window, zones: &[TimeZone]) -> Vec<Meaning> {
        let [first, last] = self.question.times();
        // One zone serves both ends: `02:10 to 02:20 UTC`.
        let zones = self.zones_of(first).or(self.zones_of(last)).unwrap_or(zones);
        let mut all: Vec<Meaning> =
            zones.iter().flat_map(|zone| self.in_zone(span, zone)).collect();
        all.sort_unstable();
        all.dedup();
        all
    }

    /// Returns the clocks of the logs as zones. A pasted date is in one of them.
    pub(super) fn zones_of_logs(&self) -> Vec<TimeZone> {
        let written = self.axis.notes.iter().filter_map(|note| match note.kind {
            ClockNoteKind::WrittenIn(zone) | ClockNoteKind::ZoneAssumed(zone, _) => Some(zone),
            ClockNoteKind::Shifted(seconds) => Offset::from_seconds(seconds).ok(),
            _ => None,
        });
        written.map(TimeZone::fixed).collect()
    }

    /// Returns the meanings by the clock that is corrected, whose times a report quotes as written.
    pub(super) fn by_wrong_clock(&self, span: Window, zones: &[TimeZone]) -> Vec<Meaning> {
        let ahead = self.axis.notes.iter().find_map(|note| match note.kind {
            ClockNoteKind::Corrected(us) => Some(SignedDuration::from_micros(us)),
            _ => None,
        });
        let Some(ahead) = ahead else { return Vec::new() };
        let corrected = |it: Meaning| Meaning {
            at: later(it.at, -ahead),
            window: moved(it.window, -ahead, -ahead),
        };
        self.within(&[moved(span, ahead, ahead)], zones).into_iter().map(corrected).collect()
    }

    fn zones_of<'t>(&self, time: &'t TypedTime) -> Option<&'t [TimeZone]> {
        self.axis.zone.and(time.zone.as_ref()).map(|zone| zone.meanings.as_slice())
    }

    fn in_zone(&self, span: Window, zone: &TimeZone) -> Vec<Meaning> {
        let plain = |window: Window| Meaning { at: window.since, window };
        match self.question {
            Question::Around(time) if time.clock.is_some() => {
                let around = |Window { since: at, .. }| Meaning {
                    at,
                    window: Window { since: later(at, -AROUND), until: later(at, AROUND) },
                };
                self.periods(time, span, zone).into_iter().map(around).collect()
            }
            Question::Around(time) | Question::Since(time) | Question::Until(time) => {
                self.periods(time, span, zone).into_iter().map(plain).collect()
            }
            Question::Between(since, until) => {
                self.between(since, until, span, zone).into_iter().map(plain).collect()
            }
        }
    }

    /// Pairs each meaning of the more complete end with the nearest of the other end.
    fn between(
        &self,
        since: &TypedTime,
        until: &TypedTime,
        span: Window,
        zone: &TimeZone,
    ) -> Vec<Window> {
        let end_zone = match self.zones_of(until) {
            Some([own]) => own,
            _ => zone,
        };
        let completeness = |time: &TypedTime| (time.day.is_some(), time.year.is_some());
        let pair = |start: Window, end: Window| {
            let window = Window { since: start.since, until: end.until };
            is_in_order([since, until], window).then_some(window)
        };
        if completeness(since) >= completeness(until) {
            let with_end = |start: Window| {
                self.periods(until, start, end_zone)
                    .into_iter()
                    .filter_map(|end| pair(start, end))
                    .min()
            };
            self.periods(since, span, zone).into_iter().filter_map(with_end).collect()
        } else {
            let with_start = |end: Window| {
                self.periods(since, end, zone)
                    .into_iter()
                    .filter_map(|start| pair(start, end))
                    .max()
            };
            self.periods(until, span, end_zone).into_iter().filter_map(with_start).collect()
        }
    }

    /// Returns the days, minutes or seconds in and next to a span for which a time can stand.
    fn periods(&self, time: &TypedTime, span: Window, zone: &TimeZone) -> Vec<Window> {
        let wide = moved(span, -DAY, DAY);
        let [first, last] = [wide.since, wide.until].map(|at| zone.to_datetime(at).date());
        let days: Vec<Date> = match (time.day, time.year.filter(|_| self.axis.has_year)) {
            (Some((month, day)), Some(year)) => Date::new(year, month, day).into_iter().collect(),
            (Some((month, day)), None) => {
                let years = (first.year() - 1..=last.year() + 1).rev().take(MAX_TRIED);
                years.filter_map(|year| Date::new(year, month, day).ok()).collect()
            }
            (None, _) => last
                .series((-1_i64).days())
                .take_while(|day| *day >= first)
                .take(MAX_TRIED)
                .collect(),
        };
        let mut periods = Vec::new();
        for day in days {
            let start = day.to_datetime(time.clock.map_or(Time::MIN, |(clock, _)| clock));
            let length = time.clock.map_or(DAY, |(_, unit)| unit);
            let end = start.saturating_add(length - SignedDuration::from_nanos(1));
            // An hour occurs twice when summer time ends.
            let both = |at| {
                let at = zone.to_ambiguous_timestamp(at);
                [at.earlier().ok(), at.later().ok()]
            };
            let ends = both(start).into_iter().zip(both(end));
            periods.extend(ends.filter_map(|(a, b)| Some(Window { since: a?, until: b? })));
        }
        periods.dedup();
        periods
    }
}

/// Whether a window runs forward, without passing most of a day or year to make swapped ends fit.
fn is_in_order([since, until]: [&TypedTime; 2], window: Window) -> bool {
    let length = window.until.duration_since(window.since);
    let is_clock_earlier = since.clock.zip(until.clock).is_some_and(|(a, b)| b.0 < a.0);
    let is_swapped = match since.day.zip(until.day) {
        None => is_clock_earlier && length > MAX_OVER_MIDNIGHT,
        Some(_) if since.year.is_some() && until.year.is_some() => false,
        Some((a, b)) => b <= a && length.as_secs() > crate::line::month::HALF_A_YEAR,
    };
    !length.is_negative() && !is_swapped
}

fn later(at: Timestamp, by: SignedDuration) -> Timestamp {
    at.checked_add(by).unwrap_or(at)
}

fn moved(window: Window, start_by: SignedDuration, end_by: SignedDuration) -> Window {
    Window { since: later(window.since, start_by), until: later(window.until, end_by) }
}
