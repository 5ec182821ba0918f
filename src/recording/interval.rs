//! Samples, and what happened between two of them.

use super::{Signal, SignalKind, Trigger, Triggers};

/// The value that stands for a signal that was not measured.
const UNKNOWN: i64 = i64::MIN;

/// The start time of a process is computed from the boot time, which moves when the clock is set.
const START_TIME_TOLERANCE_SECS: u64 = 2;

/// The values of the signals at one time. Counters hold their totals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The time, in milliseconds since 1970.
    pub at_ms: i64,
    values: [i64; Signal::COUNT],
}

impl Sample {
    /// Creates a sample in which nothing is known yet.
    pub fn new(at_ms: i64) -> Self {
        Self { at_ms, values: [UNKNOWN; Signal::COUNT] }
    }

    /// Returns the value of a signal, if it was measured.
    pub fn get(&self, signal: Signal) -> Option<i64> {
        self.values.get(signal as usize).copied().filter(|value| *value != UNKNOWN)
    }

    /// Sets the value of a signal; `None` makes it unknown.
    pub fn set(&mut self, signal: Signal, value: impl Into<Option<i64>>) {
        if let Some(place) = self.values.get_mut(signal as usize) {
            *place = value.into().unwrap_or(UNKNOWN);
        }
    }
}

/// The measurements between two samples. Counters hold their increase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interval {
    /// The beginning, in milliseconds since 1970.
    pub from_ms: i64,
    /// The bad values in the interval.
    pub triggers: Triggers,
    end: Sample,
}

impl Interval {
    /// Creates an interval from the increases and current values at its end.
    pub fn new(from_ms: i64, end: Sample) -> Self {
        let mut interval = Self { from_ms, triggers: Triggers::default(), end };
        interval.triggers = Triggers::met_by(&interval);
        interval
    }

    /// Returns the end, in milliseconds since 1970.
    pub fn to_ms(&self) -> i64 {
        self.end.at_ms
    }

    /// Returns the length in milliseconds, at least one.
    pub fn length_ms(&self) -> i64 {
        self.to_ms().saturating_sub(self.from_ms).max(1)
    }

    /// Returns the increase of a counter or the value of a gauge, if it was measured.
    pub fn get(&self, signal: Signal) -> Option<i64> {
        self.end.get(signal)
    }

    /// Like [`Self::get`], with zero for a signal that was not measured.
    pub fn amount(&self, signal: Signal) -> i64 {
        self.get(signal).unwrap_or_default()
    }

    /// Whether fsyncs or commits have their total duration, but no buckets.
    pub fn has_only_sums(&self) -> bool {
        [(Signal::FsyncMs, Signal::FsyncsOver128Ms), (Signal::CommitMs, Signal::CommitsOver128Ms)]
            .into_iter()
            .any(|(sum, bucket)| self.get(sum).is_some() && self.get(bucket).is_none())
    }

    /// Extends the interval by the one that follows it. Triggers are kept and not evaluated again,
    /// because values that were harmless in each part stay harmless.
    pub fn extend(&mut self, next: &Self) {
        for &signal in Signal::ALL {
            let value = match (self.get(signal), next.get(signal), signal.kind()) {
                (Some(own), Some(more), SignalKind::Counter | SignalKind::HostCounter) => {
                    Some(own.saturating_add(more))
                }
                (own, later, SignalKind::Peak) => own.max(later),
                (own, later, _) => later.or(own),
            };
            self.end.set(signal, value);
        }
        self.end.at_ms = next.to_ms();
        self.triggers = self.triggers.union(next.triggers);
    }
}

/// Turns consecutive samples into intervals.
///
/// It remembers the last known value of each signal, so a slow fsync is still counted if the
/// requests for metrics failed while it lasted.
#[derive(Clone, Debug)]
pub struct Differences {
    max_distance_ms: i64,
    known: Option<Sample>,
    /// The time and size of etcd's memory about a minute ago.
    earlier_memory: Option<(i64, i64)>,
}

impl Differences {
    /// Starts a series. Samples that are more than `max_distance_ms` apart have a gap between them.
    pub fn new(max_distance_ms: i64) -> Self {
        Self { max_distance_ms, known: None, earlier_memory: None }
    }

    /// Returns the interval that ends with a sample, or `None` at the beginning, after a gap, and
    /// after the clock was set back.
    pub fn next(&mut self, sample: &Sample) -> Option<Interval> {
        // A recorder that was paused with its host has not missed anything.
        let delay = sample.get(Signal::WakeDelayMs).unwrap_or_default().max(0);
        let allowed = 1..=self.max_distance_ms.saturating_add(delay);
        let known = self.known.as_mut();
        let Some(known) =
            known.filter(|known| allowed.contains(&sample.at_ms.saturating_sub(known.at_ms)))
        else {
            (self.known, self.earlier_memory) = (Some(sample.clone()), None);
            return None;
        };
        let has_restarted = has_restarted(known, sample);
        let mut end = sample.clone();
        for &signal in Signal::ALL {
            let Some(value) = sample.get(signal) else { continue };
            let increase =
                || known.get(signal).and_then(|last| value.checked_sub(last)).filter(|n| *n >= 0);
            match signal.kind() {
                // A new process replays its log, which is no activity of the cluster.
                SignalKind::Counter if has_restarted => end.set(signal, None),
                SignalKind::Counter | SignalKind::HostCounter => end.set(signal, increase()),
                SignalKind::Gauge | SignalKind::Peak => {}
            }
            known.set(signal, value);
        }
        let mut interval = Interval::new(std::mem::replace(&mut known.at_ms, sample.at_ms), end);
        if has_restarted {
            interval.triggers.insert(Trigger::Restart);
            self.earlier_memory = None;
        }
        if self.has_memory_grown(sample) {
            interval.triggers.insert(Trigger::MemoryGrowth);
        }
        Some(interval)
    }

    /// Whether etcd's memory grew by a quarter within a minute. A small etcd does that with every
    /// garbage collection, so the growth must also be large.
    fn has_memory_grown(&mut self, sample: &Sample) -> bool {
        const WINDOW_MS: i64 = 60_000;
        const MIN_GROWTH_MIB: i64 = 128;
        let Some(memory) = sample.get(Signal::MemoryMib) else { return false };
        let (since, before) = *self.earlier_memory.get_or_insert((sample.at_ms, memory));
        let has_grown = memory.saturating_sub(before) >= (before / 4).max(MIN_GROWTH_MIB);
        if has_grown || sample.at_ms.saturating_sub(since) >= WINDOW_MS {
            self.earlier_memory = Some((sample.at_ms, memory));
        }
        has_grown
    }
}

/// Whether the samples are of different processes: a counter fell, or the start time changed to a
/// recent one. A start time that changes but stays old only shows that the clock was set.
fn has_restarted(known: &Sample, sample: &Sample) -> bool {
    let both = |signal| known.get(signal).zip(sample.get(signal));
    let has_fallen = |signal| both(signal).is_some_and(|(before, now)| now < before);
    let started_since = both(Signal::StartedAt).is_some_and(|(before, now)| {
        let uptime_secs = (sample.at_ms / 1000).saturating_sub(now);
        before.abs_diff(now) > START_TIME_TOLERANCE_SECS && uptime_secs < 120
    });
    started_since
        || [Signal::Fsyncs, Signal::Commits, Signal::EtcdCpuMs].into_iter().any(has_fallen)
}
