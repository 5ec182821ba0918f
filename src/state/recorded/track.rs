//! The measurements of one member from all sources, on the cluster's common clock.

use crate::{
    facts::{Facts, MemberIndex, Series},
    parse::series::Step,
    recording::{Interval, Signal, Trigger, format::Origin},
    sort::StableSort,
    text::Untrusted,
};

/// The quiet time before an episode with which it is compared.
const BASELINE_MS: i64 = 300_000;

/// Times and amounts come from the evidence. Bounding them keeps sums and products from overflowing.
const MAX_AMOUNT: i64 = 1 << 42;

/// A period of time, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    /// The beginning.
    pub from_ms: i64,
    /// The end.
    pub to_ms: i64,
}

impl Span {
    /// Returns the time of a step, as its source has it.
    pub fn of(step: &Step) -> Self {
        let bounded = |time: i64| time.clamp(0, MAX_AMOUNT);
        Self { from_ms: bounded(step.interval.from_ms), to_ms: bounded(step.interval.to_ms()) }
    }

    /// Returns the length in milliseconds.
    pub fn length_ms(self) -> i64 {
        self.to_ms.saturating_sub(self.from_ms)
    }

    /// Whether two spans have some time in common.
    pub fn overlaps(self, other: Self) -> bool {
        self.from_ms < other.to_ms && other.from_ms < self.to_ms
    }

    /// Returns the number of milliseconds that two spans have in common.
    pub fn shared_ms(self, other: Self) -> i64 {
        self.to_ms.min(other.to_ms).saturating_sub(self.from_ms.max(other.from_ms)).max(0)
    }

    /// Returns the time from the earlier beginning to the later end.
    #[must_use]
    pub fn joined(self, other: Self) -> Self {
        Self { from_ms: self.from_ms.min(other.from_ms), to_ms: self.to_ms.max(other.to_ms) }
    }

    /// Returns the span with more time before and after it.
    #[must_use]
    pub fn widened(self, before_ms: i64, after_ms: i64) -> Self {
        Self {
            from_ms: self.from_ms.saturating_sub(before_ms),
            to_ms: self.to_ms.saturating_add(after_ms),
        }
    }
}

/// A step with its corrected time and its series.
#[derive(Clone, Copy, Debug)]
pub struct TimedStep<'f> {
    /// The time on the cluster's common clock.
    pub span: Span,
    /// The measurements.
    pub step: &'f Step,
    /// The series that has the step.
    pub series: &'f Series,
}

impl TimedStep<'_> {
    /// Returns the increase of a counter or the value of a gauge, or zero if it was not measured.
    pub fn amount(&self, signal: Signal) -> i64 {
        amount(&self.step.interval, signal)
    }

    /// Whether the step has a trigger.
    pub fn has(&self, trigger: Trigger) -> bool {
        self.step.interval.triggers.has(trigger)
    }
}

/// Returns the value of a signal, bounded, or zero if it was not measured.
pub fn amount(interval: &Interval, signal: Signal) -> i64 {
    interval.amount(signal).clamp(0, MAX_AMOUNT)
}

/// The measurements of one etcd.
#[derive(Debug)]
pub struct Track<'f> {
    /// The member, if it is known.
    pub member: Option<MemberIndex>,
    /// The member's key, or else its host.
    pub name: Untrusted,
    /// The steps, oldest first. Where the recorder and Prometheus overlap, the recorder's are kept.
    pub steps: Vec<TimedStep<'f>>,
}

impl<'f> Track<'f> {
    /// Returns the tracks of all members whose etcd was measured.
    pub fn all(facts: &'f Facts) -> Vec<Self> {
        let mut series: Vec<&Series> = facts.series.iter().filter(|one| is_of_etcd(one)).collect();
        series.stable_sort_by_key(|one| (one.origin, one.step_ms));
        let offsets = if series.is_empty() { Default::default() } else { facts.clock_offsets() };
        let mut tracks: Vec<Self> = Vec::new();
        for one in series {
            let name = one.member.map_or_else(|| one.host.clone(), |at| facts.key(at));
            // Prometheus stamps the samples of all members with its own clock.
            let offset_us = one.member.filter(|_| one.origin == Origin::Watch);
            let ahead_ms = offset_us.and_then(|at| offsets.get(&at)).map_or(0, |us| us / 1000);
            if !tracks.iter().any(|track| track.name == name) {
                tracks.push(Self { member: one.member, name: name.clone(), steps: Vec::new() });
            }
            if let Some(track) = tracks.iter_mut().find(|track| track.name == name) {
                track.fill_gaps(one, ahead_ms);
            }
        }
        tracks.stable_sort_by(|a, b| a.name.cmp(&b.name));
        tracks
    }

    fn fill_gaps(&mut self, series: &'f Series, ahead_ms: i64) {
        let timed =
            |step| TimedStep { span: Span::of(step).widened(ahead_ms, -ahead_ms), step, series };
        let all = series.steps.iter().map(timed);
        let new: Vec<_> = all.filter(|timed| self.between(timed.span).is_empty()).collect();
        self.steps.extend(new);
        self.steps.stable_sort_by_key(|timed| timed.span);
    }

    /// Returns the steps that overlap a span.
    pub fn between(&self, span: Span) -> &[TimedStep<'f>] {
        let first = self.steps.partition_point(|timed| timed.span.to_ms <= span.from_ms);
        let end = self.steps.partition_point(|timed| timed.span.from_ms < span.to_ms);
        self.steps.get(first..end).unwrap_or_default()
    }

    /// Whether a time was measured.
    pub fn covers(&self, at_ms: i64) -> bool {
        !self.between(Span { from_ms: at_ms, to_ms: at_ms.saturating_add(1) }).is_empty()
    }

    /// Returns how many milliseconds of a span were measured.
    pub fn measured_ms(&self, span: Span) -> i64 {
        self.between(span).iter().map(|timed| timed.span.shared_ms(span)).sum()
    }

    /// Returns the mean duration of an operation in a typical quiet step, in the unit of `total`.
    pub fn usual_mean(&self, total: Signal, count: Signal) -> Option<i64> {
        let quiet = self.steps.iter().filter(|timed| timed.step.interval.triggers.is_empty());
        let measured = quiet.filter(|timed| timed.step.interval.get(total).is_some());
        super::median(
            measured.filter_map(|timed| timed.amount(total).checked_div(timed.amount(count))),
        )
    }

    /// Returns the quiet steps of the five minutes before a span, or else of those after it.
    pub fn quiet_steps(&self, span: Span) -> Vec<&TimedStep<'f>> {
        let quiet = |from_ms, to_ms| -> Vec<_> {
            let steps = self.between(Span { from_ms, to_ms }).iter();
            let is_quiet = |timed: &&TimedStep<'_>| {
                timed.step.interval.triggers.is_empty() && !timed.span.overlaps(span)
            };
            steps.filter(is_quiet).collect()
        };
        let before = quiet(span.from_ms - BASELINE_MS, span.from_ms);
        if before.len() >= 3 {
            return before;
        }
        quiet(span.from_ms - BASELINE_MS, span.to_ms + BASELINE_MS)
    }
}

/// Whether a series has measured etcd. A request that never succeeded shows nothing about it.
pub fn is_of_etcd(series: &Series) -> bool {
    const OF_ETCD: [Signal; 5] = [
        Signal::Fsyncs,
        Signal::FsyncsOver128Ms,
        Signal::CommitsOver128Ms,
        Signal::HasLeader,
        Signal::LeaderChanges,
    ];
    let is_measured = |step: &Step| OF_ETCD.iter().any(|one| step.interval.get(*one).is_some());
    series.steps.iter().any(is_measured)
}

/// Returns the usual increase of a counter in a second: the median over time of quiet steps.
pub fn usual_rate(quiet: &[&TimedStep<'_>], signal: Signal) -> Option<i64> {
    let known = quiet.iter().filter(|timed| timed.step.interval.get(signal).is_some());
    let length = |timed: &TimedStep<'_>| timed.span.length_ms().max(1);
    let mut rates: Vec<(i64, i64)> =
        known.map(|timed| (timed.amount(signal) * 1000 / length(timed), length(timed))).collect();
    rates.sort_unstable();
    let mut remaining_ms = rates.iter().map(|(_, ms)| ms).sum::<i64>() / 2;
    let middle = rates.into_iter().find(|(_, ms)| {
        remaining_ms -= ms;
        remaining_ms <= 0
    });
    middle.map(|(rate, _)| rate)
}
