//! How a member's syncs of the write-ahead log are: slow as such, or fast but for rare and long stalls.

use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, Measured, MemberAt, MemberLog, Waited, Window},
    parse::{
        host::kernel::Resource,
        metrics::{
            Metric,
            histogram::{Bounds, Histogram},
        },
    },
};

/// The line that etcd 3.0 and later write for one sync of more than a second. 2.x writes none.
pub(in crate::rules) const SLOW_LINE: MessageId = msg::WAL_SLOW_FSYNC;

/// p99 above which the etcd mixin warns, in seconds (`etcdHighFsyncDurations`, contrib/mixin of 3.4 to 3.7: 0.5). The FAQ's advice of
/// 10 ms is a wish for new disks: many healthy clusters live above it.
pub(in crate::rules) const SLOW_P99: f64 = 0.5;

/// Above this, in seconds, one sync is slow whatever the disk: the histogram's bucket below the mixin's threshold.
pub(in crate::rules) const SLOW_ONE: f64 = 0.256;

/// Share of slow syncs below which the tail does not tell a slow disk from a process that does not get to run: a throttled process
/// stalls rarely and long, a throttled disk is slow at every sync.
const SLOW_SHARE: f64 = 0.05;

/// A median above this, in seconds, is slow whatever the tail: every other sync takes three times as long as etcd's FAQ wishes for the slowest one in
/// a hundred (10 ms), and longer than on the slowest disk that its guide to hardware allows (50 sequential writes a second).
pub(in crate::rules) const SLOW_MEDIAN: f64 = 0.032;

/// The same of few syncs, as of a process that was started minutes ago on a busy host.
const SLOW_MEDIAN_OF_FEW: f64 = 0.064;

/// Beside members whose median is no higher than the second, one above the first has another disk than they have, or shares it.
const ODD_MEDIAN: f64 = 0.016;
const PEERS_MEDIAN: f64 = 0.004;

/// One in ten syncs above this, in seconds, is slow too, where the tail does not reach half a second: no healthy member, however busy its host, and
/// none that was starved of CPU came near that share.
const SLOW_TENTH: f64 = 0.128;

/// Of fewer syncs a tenth, or every other one a little late, is a few bad seconds of the host.
const MANY_SYNCS: u64 = 500;

/// The newest measurement of one member's syncs.
pub(in crate::rules) struct Syncs {
    pub(in crate::rules) histogram: Histogram,
    pub(in crate::rules) window: Window,
    pub(in crate::rules) tail: Bounds,
    /// The median, where it is slow.
    pub(in crate::rules) slow_median: Option<Bounds>,
    /// What one in ten takes more than, where that is slow and neither the tail nor the median is.
    pub(in crate::rules) slow_tenth: Option<Bounds>,
    /// What the median of the other members is at most, where this one is slow by comparison alone.
    pub(in crate::rules) peers: Option<f64>,
    /// The average, where no bucket tells more, and it is slow.
    pub(in crate::rules) slow_mean: Option<f64>,
    pub(in crate::rules) kind: Kind,
}

/// What a measurement says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::rules) enum Kind {
    /// Many syncs are slow.
    Slow,
    /// Nearly all are fast, and a few take half a second and more.
    Stalls,
    /// Slow by etcd's clock, which goes on while the process waits for a processor: the host hardly waited for a disk.
    Starved,
    /// In bounds.
    Fine,
}

/// Syncs from which on a median says something, though a tail does not yet.
const FEWEST_FOR_MEDIAN: u64 = 30;

/// Whether every other one of some dozens was slow: a process that was started minutes ago, on a disk that takes few syncs a second.
fn has_slow_half(histogram: &Histogram) -> bool {
    histogram.count() >= FEWEST_FOR_MEDIAN && histogram.quantile_bounds(0.5).is_some_and(|median| median.gt >= SLOW_MEDIAN_OF_FEW)
}

/// A disk that is slow is so in all degrees. Where nothing lies between fast and half a second, the process was away for moments: such
/// a share of slow syncs, and no more, is then no sign of the disk.
const GAP_SHARE: f64 = 0.15;

/// Whether no sync took between 128 and 512 ms.
fn has_gap(histogram: &Histogram) -> bool {
    histogram.within(0.128).zip(histogram.within(0.512)).is_some_and(|((fast, _), (below, _))| fast == below)
}

/// The present where it was measured, else the whole time since the start.
pub(in crate::rules) fn of(facts: &Facts, measured: &Measured) -> Option<Syncs> {
    let recent = measured.recent_syncs().map(|recent| (recent, Window::BetweenSamples));
    let whole = || measured.histogram(Metric::WalFsync, Window::SinceStart).filter(|h| h.count() >= 100 || has_slow_half(h));
    let (histogram, window) = recent.or_else(|| whole().map(|h| (h, Window::SinceStart)))?;
    judged(facts, measured, histogram, window)
}

/// Syncs that were slow before the first sample, where those between the samples are in bounds: the disk was slow, and is not any more.
pub(in crate::rules) fn slow_before(facts: &Facts, measured: &Measured) -> Option<Syncs> {
    let is_fine = of(facts, measured).is_some_and(|syncs| syncs.window == Window::BetweenSamples && syncs.kind == Kind::Fine);
    let before = measured.before(Metric::WalFsync).filter(|before| is_fine && before.count() >= 100)?;
    judged(facts, measured, before, Window::SinceStart).filter(|syncs| syncs.kind == Kind::Slow)
}

fn judged(facts: &Facts, measured: &Measured, histogram: Histogram, window: Window) -> Option<Syncs> {
    let tail = histogram.quantile_bounds(0.99)?;
    let median = histogram.quantile_bounds(0.5)?;
    // Few between two samples are of many since the start: what these show as well is no bad moment.
    let is_steady = || {
        let whole = measured.histogram(Metric::WalFsync, Window::SinceStart).filter(|whole| whole.count() >= MANY_SYNCS);
        whole.and_then(|whole| whole.quantile_bounds(0.5)).is_some_and(|median| median.gt >= SLOW_MEDIAN)
    };
    let slow = if histogram.count() < MANY_SYNCS && !is_steady() { SLOW_MEDIAN_OF_FEW } else { SLOW_MEDIAN };
    let peers = peers(facts, measured).filter(|_| median.gt >= ODD_MEDIAN && median.gt < slow);
    let slow_median = Some(median).filter(|median| median.gt >= slow || peers.is_some());
    let slow_tenth = histogram
        .quantile_bounds(0.9)
        .filter(|tenth| histogram.count() >= MANY_SYNCS && tenth.gt >= SLOW_TENTH && tail.gt < SLOW_P99 && slow_median.is_none());
    let slow_mean = histogram.mean().filter(|mean| histogram.buckets().is_empty() && *mean >= SLOW_MEDIAN);
    // Half a second lies within the bucket from 256 to 512 ms; only a bucket that begins above it is surely slower.
    let kind = if slow_mean.is_some() {
        Kind::Slow
    } else if tail.gt < SLOW_P99 && slow_median.is_none() && slow_tenth.is_none() {
        // What was cut off, or never sent, could be anything.
        if tail.le.is_infinite() {
            return None;
        }
        Kind::Fine
    } else if tail.gt >= SLOW_P99
        && slow_median.is_none()
        && histogram.share_over(SLOW_ONE).is_none_or(|share| share < SLOW_SHARE || share < GAP_SHARE && has_gap(&histogram))
        && !has_slow_lines(facts, measured.member)
    {
        Kind::Stalls
    } else if window == Window::BetweenSamples && waited_for_cpu(facts, measured).is_some() {
        Kind::Starved
    } else {
        Kind::Slow
    };
    Some(Syncs { histogram, window, tail, slow_median, slow_tenth, peers, slow_mean, kind })
}

/// The share of the syncs' time below which the disk cannot be what took it. One thread syncs the log, one time after the other, so a slow disk keeps
/// somebody waiting for all of that time. Part of it the kernel does not count: XFS waits for its own log without calling that waiting for a disk.
const OF_DISK: f64 = 0.25;

/// How long the host waited for a processor and for a disk between two samples, where that tells that syncs were slow for want of a processor.
pub(in crate::rules) fn waited_for_cpu(facts: &Facts, measured: &Measured) -> Option<[Waited; 2]> {
    let took = measured.difference(Metric::WalFsync)?.sum()?;
    let machine = facts.machine_of(measured.member?)?;
    let [cpu, disk] = [machine.waited(Resource::Cpu)?, machine.waited(Resource::Io)?];
    // Readings of a shorter time than that between the samples would show too little.
    (cpu.time.as_secs_f64() >= took && disk.time.as_secs_f64() < took * OF_DISK).then_some([cpu, disk])
}

/// The highest median of the other members, where all of them are fast.
fn peers(facts: &Facts, measured: &Measured) -> Option<f64> {
    let others = facts.measured.iter().filter(|other| other.member.is_some() && other.member != measured.member);
    let median = |other: &Measured| {
        let whole = other.histogram(Metric::WalFsync, Window::SinceStart).filter(|h| h.count() >= 100)?;
        whole.quantile_bounds(0.5).map(|median| median.le)
    };
    let medians: Vec<f64> = others.filter_map(median).collect();
    medians.into_iter().reduce(f64::max).filter(|highest| measured.member.is_some() && *highest <= PEERS_MEDIAN)
}

/// What is measured of a member, and the measurement itself.
pub(in crate::rules) fn of_member(facts: &Facts, member: Option<MemberAt>) -> Option<(&Measured, Syncs)> {
    let measured = facts.measured.iter().find(|m| m.member == member && (member.is_some() || facts.measured.len() == 1))?;
    Some((measured, of(facts, measured)?))
}

/// Slow syncs that a log may hold without meaning: a backup, a scrub, a moved VM, or a process that was stopped in a sync.
pub(in crate::rules) const WEATHER: u64 = 2;

/// Whether its log tells of syncs of more than a second, so often that they are no chance: a process that is stopped again and again is
/// now and then stopped in a sync. A disk that stalls is slow in a sync at least as often as the leader is late for it.
pub(in crate::rules) fn has_slow_lines(facts: &Facts, member: Option<MemberAt>) -> bool {
    let of_member = |log: &MemberLog| member.is_some() && log.member == member;
    let count: u64 = facts.sightings(SLOW_LINE).filter(|(log, _)| of_member(log)).map(|(_, s)| s.count).sum();
    let moments = facts.sightings(msg::HEARTBEAT_LATE).filter(|(log, _)| of_member(log)).map(|(_, s)| s.pace.moments).max();
    count > WEATHER && count.saturating_mul(2) >= moments.unwrap_or_default()
}
