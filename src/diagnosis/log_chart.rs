//! The part of the charts over time that comes from logs.

use std::collections::BTreeMap;

use super::chart::{ChartPoint, MsRange};

/// The logs of one member over one range of time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogChart {
    /// The times in each state. The member's role is among the conditions of its chart.
    pub states: BTreeMap<LogState, Vec<MsRange>>,
    /// The lines of each kind, if there are any.
    pub complaints: BTreeMap<Complaint, LineCounts>,
}

/// A state or an event that only logs show. A later one is drawn over an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum LogState {
    /// There is a log, but it does not show the member's role.
    RoleUnknown,
    /// etcd did not run.
    Stopped,
    /// Some peer could not reach the member.
    Unreachable,
    /// etcd started.
    Started,
    /// etcd crashed, was killed or failed to start.
    Crashed,
}

/// A kind of line that is counted over time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Complaint {
    /// A slow request.
    SlowRequest,
    /// A slow WAL fsync.
    SlowFsync,
    /// Any other warning or error that is not known to be harmless.
    Error,
}

/// The lines of one kind over time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LineCounts {
    /// The number of lines in each bar, by the bar's beginning in milliseconds. Lines whose times
    /// were not kept apart are spread evenly.
    pub bars: BTreeMap<i64, f64>,
    /// The longest durations in the lines, in seconds.
    pub longest: Vec<ChartPoint>,
    /// Whether spread lines reach beyond the range, so that the total is an estimate.
    pub is_estimate: bool,
}

impl LineCounts {
    /// Returns the number of lines.
    pub fn total(&self) -> u64 {
        self.bars.values().sum::<f64>().round() as u64
    }
}
