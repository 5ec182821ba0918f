//! Classifies a member's WAL fsyncs, for example as generally slow, or fast with rare long stalls.

use crate::{
    catalog::{MessageId, msg},
    diagnosis::Tail,
    facts::{Facts, MemberIndex, MemberLog, SampledMetrics, StallTime, Window},
    parse::{
        host::kernel::Resource,
        metrics::{
            Metric,
            histogram::{Bounds, Histogram},
        },
    },
    rules::thresholds::{
        FAST_PEER_FSYNC_MEDIAN_SECS, MAX_IGNORED_SLOW_FSYNCS, MAX_PAUSED_FSYNC_SHARE,
        MIN_DISK_WAIT_SHARE, MIN_FSYNCS_FOR_MEDIAN, MIN_FSYNCS_FOR_P90, MIN_SLOW_FSYNC_SHARE,
        OUTLIER_FSYNC_MEDIAN_SECS, SLOW_FSYNC_MEDIAN_OF_FEW_SECS, SLOW_FSYNC_MEDIAN_SECS,
        SLOW_FSYNC_P90_SECS, SLOW_FSYNC_P99_SECS, SLOW_FSYNC_SECS,
    },
};

/// The message that etcd 3.0 and later log for an fsync of more than a second. etcd 2.x does not
/// log it.
pub(in crate::rules) const SLOW_FSYNC_MESSAGE: MessageId = msg::WAL_SLOW_FSYNC;

/// A measurement of one member's WAL fsyncs, with its classification.
pub(in crate::rules) struct Syncs {
    pub(in crate::rules) histogram: Histogram,
    pub(in crate::rules) window: Window,
    pub(in crate::rules) p99: Bounds,
    /// The median, if it is slow.
    pub(in crate::rules) slow_median: Option<Bounds>,
    /// The p90, if it is slow and neither the p99 nor the median is.
    pub(in crate::rules) slow_p90: Option<Bounds>,
    /// The highest median of the other members, if this member is slow only by comparison.
    pub(in crate::rules) highest_peer_median: Option<f64>,
    /// The mean, if it is slow and there are no buckets.
    pub(in crate::rules) slow_mean: Option<f64>,
    pub(in crate::rules) kind: Kind,
}

impl Syncs {
    /// Returns the slow median, unless the p99 is beyond its limit and rests on enough fsyncs.
    pub(in crate::rules) fn stated_median(&self) -> Option<Bounds> {
        let are_few = self.histogram.count() < Tail::MIN_SAMPLES_FOR_P99;
        self.slow_median.filter(|_| are_few || self.p99.gt < SLOW_FSYNC_P99_SECS)
    }
}

/// The classification of a member's fsyncs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::rules) enum Kind {
    /// Many fsyncs are slow.
    Slow,
    /// Nearly all fsyncs are fast, but a few take half a second or more.
    Stalls,
    /// Slow only because the process waited for CPU: the host hardly waited for the disk.
    Starved,
    /// The fsyncs are within the thresholds.
    Fine,
}

/// Whether half of at least a few dozen fsyncs were slow, as on a newly started process with a very
/// slow disk.
fn has_slow_median(histogram: &Histogram) -> bool {
    histogram.count() >= MIN_FSYNCS_FOR_MEDIAN
        && histogram
            .quantile_bounds(0.5)
            .is_some_and(|median| median.gt >= SLOW_FSYNC_MEDIAN_OF_FEW_SECS)
}

/// Whether no fsync took between 128 and 512 ms.
fn has_gap(histogram: &Histogram) -> bool {
    histogram
        .within(0.128)
        .zip(histogram.within(0.512))
        .is_some_and(|((fast, _), (below, _))| fast == below)
}

/// Classifies the fsyncs between the samples if available, or else those since the start.
pub(in crate::rules) fn newest(facts: &Facts, measured: &SampledMetrics) -> Option<Syncs> {
    let recent = measured.recent_syncs().map(|recent| (recent, Window::BetweenSamples));
    let since_start = || {
        measured
            .histogram(Metric::WalFsync, Window::SinceStart)
            .filter(|h| h.count() >= 100 || has_slow_median(h))
    };
    let (histogram, window) = recent.or_else(|| since_start().map(|h| (h, Window::SinceStart)))?;
    classify(facts, measured, histogram, window)
}

/// Returns the fsyncs before the first sample if they were slow and those between the samples are
/// normal: the disk has recovered.
pub(in crate::rules) fn slow_before(facts: &Facts, measured: &SampledMetrics) -> Option<Syncs> {
    let is_fine = newest(facts, measured)
        .is_some_and(|syncs| syncs.window == Window::BetweenSamples && syncs.kind == Kind::Fine);
    let before =
        measured.before(Metric::WalFsync).filter(|before| is_fine && before.count() >= 100)?;
    classify(facts, measured, before, Window::SinceStart).filter(|syncs| syncs.kind == Kind::Slow)
}

fn classify(
    facts: &Facts,
    measured: &SampledMetrics,
    histogram: Histogram,
    window: Window,
) -> Option<Syncs> {
    let p99 = histogram.quantile_bounds(0.99)?;
    let median = histogram.quantile_bounds(0.5)?;
    // A small recent sample is not a spike if the many fsyncs since the start are slow too.
    let is_steady = || {
        let whole = measured
            .histogram(Metric::WalFsync, Window::SinceStart)
            .filter(|whole| whole.count() >= MIN_FSYNCS_FOR_P90);
        whole
            .and_then(|whole| whole.quantile_bounds(0.5))
            .is_some_and(|median| median.gt >= SLOW_FSYNC_MEDIAN_SECS)
    };
    let median_threshold = if histogram.count() < MIN_FSYNCS_FOR_P90 && !is_steady() {
        SLOW_FSYNC_MEDIAN_OF_FEW_SECS
    } else {
        SLOW_FSYNC_MEDIAN_SECS
    };
    let highest_peer_median = highest_fast_peer_median(facts, measured)
        .filter(|_| median.gt >= OUTLIER_FSYNC_MEDIAN_SECS && median.gt < median_threshold);
    let slow_median = Some(median)
        .filter(|median| median.gt >= median_threshold || highest_peer_median.is_some());
    let slow_p90 = histogram.quantile_bounds(0.9).filter(|p90| {
        histogram.count() >= MIN_FSYNCS_FOR_P90
            && p90.gt >= SLOW_FSYNC_P90_SECS
            && p99.gt < SLOW_FSYNC_P99_SECS
            && slow_median.is_none()
    });
    let slow_mean = histogram
        .mean()
        .filter(|mean| histogram.buckets().is_empty() && *mean >= SLOW_FSYNC_MEDIAN_SECS);
    // Half a second is in the bucket from 256 to 512 ms, so only a bucket that begins above it is
    // certainly slower.
    let kind = if slow_mean.is_some() {
        Kind::Slow
    } else if p99.gt < SLOW_FSYNC_P99_SECS && slow_median.is_none() && slow_p90.is_none() {
        // The buckets that were cut off or not provided could hold anything.
        if p99.le.is_infinite() {
            return None;
        }
        Kind::Fine
    } else if p99.gt >= SLOW_FSYNC_P99_SECS
        && slow_median.is_none()
        && histogram.share_over(SLOW_FSYNC_SECS).is_none_or(|share| {
            share < MIN_SLOW_FSYNC_SHARE || share < MAX_PAUSED_FSYNC_SHARE && has_gap(&histogram)
        })
        && !has_slow_lines(facts, measured.member)
    {
        Kind::Stalls
    } else if window == Window::BetweenSamples && waited_for_cpu(facts, measured).is_some() {
        Kind::Starved
    } else {
        Kind::Slow
    };
    Some(Syncs {
        histogram,
        window,
        p99,
        slow_median,
        slow_p90,
        highest_peer_median,
        slow_mean,
        kind,
    })
}

/// Returns the host's CPU and disk wait times between two samples, if they show that CPU starvation
/// made the fsyncs slow.
pub(in crate::rules) fn waited_for_cpu(
    facts: &Facts,
    measured: &SampledMetrics,
) -> Option<[StallTime; 2]> {
    let recent = measured.difference(Metric::WalFsync)?;
    let took = recent.sum()?;
    let machine = facts.machine_of(measured.member?)?;
    if are_all_slow(&recent) || are_all_others_slow(facts, measured) {
        return None;
    }
    let [cpu, disk] = [machine.stall_time(Resource::Cpu)?, machine.stall_time(Resource::Io)?];
    // Readings that cover less than the time between the samples would understate the waits.
    (cpu.time.as_secs_f64() >= took && disk.time.as_secs_f64() < took * MIN_DISK_WAIT_SHARE)
        .then_some([cpu, disk])
}

/// Whether not one of many fsyncs was fast. The wait for a CPU varies and spares some of them,
/// while slow storage delays each.
fn are_all_slow(histogram: &Histogram) -> bool {
    histogram
        .within(SLOW_FSYNC_MEDIAN_SECS)
        .is_some_and(|(fast, all)| fast == 0 && all >= MIN_FSYNCS_FOR_MEDIAN)
}

/// Whether the fsyncs of all other members are slow too, and nothing is known of their hosts. One
/// host's lack of CPU does not explain that, and shared storage does.
fn are_all_others_slow(facts: &Facts, measured: &SampledMetrics) -> bool {
    let is_slow = |at: MemberIndex| {
        let other = facts.measured.iter().find(|other| other.member == Some(at));
        let median = other.and_then(|other| other.recent_syncs()?.quantile_bounds(0.5));
        facts.machine_of(at).is_none()
            && median.is_some_and(|median| median.gt >= SLOW_FSYNC_MEDIAN_OF_FEW_SECS)
    };
    let mut others = facts.expected().filter(|at| Some(*at) != measured.member).peekable();
    others.peek().is_some() && others.all(is_slow)
}

/// Returns the highest fsync median of the other members, if all of them are fast.
fn highest_fast_peer_median(facts: &Facts, measured: &SampledMetrics) -> Option<f64> {
    let others = facts
        .measured
        .iter()
        .filter(|other| other.member.is_some() && other.member != measured.member);
    let median = |other: &SampledMetrics| {
        let whole =
            other.histogram(Metric::WalFsync, Window::SinceStart).filter(|h| h.count() >= 100)?;
        whole.quantile_bounds(0.5).map(|median| median.le)
    };
    let medians: Vec<f64> = others.filter_map(median).collect();
    medians
        .into_iter()
        .reduce(f64::max)
        .filter(|highest| measured.member.is_some() && *highest <= FAST_PEER_FSYNC_MEDIAN_SECS)
}

/// Returns a member's metrics and the classification of its fsyncs.
pub(in crate::rules) fn of_member(
    facts: &Facts,
    member: Option<MemberIndex>,
) -> Option<(&SampledMetrics, Syncs)> {
    let measured = facts
        .measured
        .iter()
        .find(|m| m.member == member && (member.is_some() || facts.measured.len() == 1))?;
    Some((measured, newest(facts, measured)?))
}

/// Whether the member logs too many fsyncs over one second for chance. A process that pauses often
/// is sometimes paused during an fsync, but a stalling disk logs about as many slow fsyncs as late
/// heartbeats.
pub(in crate::rules) fn has_slow_lines(facts: &Facts, member: Option<MemberIndex>) -> bool {
    let of_member = |log: &MemberLog| member.is_some() && log.member == member;
    let count: u64 = facts
        .sightings(SLOW_FSYNC_MESSAGE)
        .filter(|(log, _)| of_member(log))
        .map(|(_, s)| s.count)
        .sum();
    let late_heartbeats = facts
        .sightings(msg::HEARTBEAT_LATE)
        .filter(|(log, _)| of_member(log))
        .map(|(_, s)| s.pace.occurrences)
        .max();
    count > MAX_IGNORED_SLOW_FSYNCS
        && count.saturating_mul(2) >= late_heartbeats.unwrap_or_default()
}
