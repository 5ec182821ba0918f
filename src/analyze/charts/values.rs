//! Computes the quantities of the charts from the signals of one interval.

use crate::{
    diagnosis::{Condition, Quantity},
    recording::{Interval, Signal},
};

/// The bounds of a disk histogram that recordings keep, in milliseconds.
const BOUNDS_MS: [i64; 6] = [8, 32, 128, 512, 1024, 4096];

/// A single operation above this bound is drawn. A sound disk exceeds the lower ones now and then.
const STALL_MS: i64 = 128;

/// The signals of a disk histogram.
struct Histogram {
    count: Signal,
    sum_ms: Signal,
    /// The operations above each of [`BOUNDS_MS`].
    over: [Signal; 6],
}

const FSYNCS: Histogram = Histogram {
    count: Signal::Fsyncs,
    sum_ms: Signal::FsyncMs,
    over: [
        Signal::FsyncsOver8Ms,
        Signal::FsyncsOver32Ms,
        Signal::FsyncsOver128Ms,
        Signal::FsyncsOver512Ms,
        Signal::FsyncsOver1024Ms,
        Signal::FsyncsOver4096Ms,
    ],
};

const COMMITS: Histogram = Histogram {
    count: Signal::Commits,
    sum_ms: Signal::CommitMs,
    over: [
        Signal::CommitsOver8Ms,
        Signal::CommitsOver32Ms,
        Signal::CommitsOver128Ms,
        Signal::CommitsOver512Ms,
        Signal::CommitsOver1024Ms,
        Signal::CommitsOver4096Ms,
    ],
};

impl Histogram {
    /// Returns the highest bound that a stall or the 99th percentile exceeded.
    fn exceeded_ms(&self, interval: &Interval) -> Option<i64> {
        let scattered = (interval.amount(self.count) / 100).max(1);
        let is_exceeded = |(bound, over): &(i64, Signal)| {
            interval.amount(*over) > if *bound >= STALL_MS { 0 } else { scattered }
        };
        BOUNDS_MS.into_iter().zip(self.over).rfind(is_exceeded).map(|(bound, _)| bound)
    }

    /// Returns the seconds that the slow operations took at least. The mean alone would hide one
    /// stall among thousands of fast operations.
    fn seconds(&self, interval: &Interval) -> Option<f64> {
        let count = interval.get(self.count).filter(|count| *count > 0)?;
        let mean_ms = interval.amount(self.sum_ms) as f64 / count as f64;
        Some(mean_ms.max(self.exceeded_ms(interval).unwrap_or_default() as f64) / 1000.0)
    }
}

/// Returns the highest bound that fsyncs or commits exceeded.
pub(super) fn slowest_disk_bound_ms(interval: &Interval) -> Option<i64> {
    FSYNCS.exceeded_ms(interval).max(COMMITS.exceeded_ms(interval))
}

/// Whether the interval has the signal of a quantity. It has no value all the same if there was no
/// operation to time.
pub(super) fn is_measured(quantity: Quantity, interval: &Interval) -> bool {
    let signal = match quantity {
        Quantity::Fsync => Signal::Fsyncs,
        Quantity::Commit => Signal::Commits,
        Quantity::RoundTrip => Signal::RoundTrips,
        Quantity::DbSize => Signal::DbKib,
        Quantity::Cpu => Signal::CpuBusyMs,
        Quantity::DiskBusy => Signal::DiskBusyMs,
        Quantity::DiskWrites => Signal::DiskKibWritten,
    };
    interval.get(signal).is_some()
}

pub(super) fn value(quantity: Quantity, interval: &Interval) -> Option<f64> {
    let get = |signal| interval.get(signal).map(|value| value.max(0) as f64);
    let divisor = |signal| get(signal).filter(|value| *value > 0.0);
    let percent = |part: f64, whole: f64| (100.0 * part / whole).min(100.0);
    let length_ms = interval.length_ms() as f64;
    Some(match quantity {
        Quantity::Fsync => FSYNCS.seconds(interval)?,
        Quantity::Commit => COMMITS.seconds(interval)?,
        Quantity::RoundTrip => get(Signal::RoundTripMicros)? / divisor(Signal::RoundTrips)? / 1e6,
        Quantity::DbSize => get(Signal::DbKib)? * 1024.0,
        Quantity::Cpu => percent(
            get(Signal::CpuBusyMs)? + get(Signal::CpuStealMs).unwrap_or_default(),
            divisor(Signal::CpuTotalMs)?,
        ),
        Quantity::DiskBusy => percent(get(Signal::DiskBusyMs)?, length_ms),
        Quantity::DiskWrites => get(Signal::DiskKibWritten)? * 1024.0 * 1000.0 / length_ms,
    })
}

pub(super) fn condition(interval: &Interval) -> Option<Condition> {
    let signals = [Signal::Up, Signal::HasLeader, Signal::IsLeader];
    match signals.map(|signal| interval.get(signal)) {
        [Some(0), _, _] => Some(Condition::NoAnswer),
        [_, Some(0), _] => Some(Condition::NoLeader),
        [_, _, Some(1)] => Some(Condition::Leader),
        [_, _, Some(0)] => Some(Condition::Follower),
        _ => None,
    }
}
