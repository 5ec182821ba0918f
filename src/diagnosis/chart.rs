//! Measurements over time, reduced to the points that a chart can show.

use std::collections::BTreeMap;

use super::history::TimeSpan;
use crate::text::Untrusted;

/// The data of the charts over time.
#[derive(Clone, Debug, PartialEq)]
pub struct Charts {
    /// The whole recorded time.
    pub whole: ChartView,
    /// The minutes around the worst episode, if it is too short to be seen in the whole time, with
    /// the index of its pattern in the history.
    pub close: Option<(usize, ChartView)>,
    /// The smallest quota of a database, in bytes.
    pub quota_bytes: Option<u64>,
    /// The number of members and hosts that are left out because there are too many.
    pub omitted: usize,
}

/// The measurements of all members over one range of time.
#[derive(Clone, Debug, PartialEq)]
pub struct ChartView {
    /// The range.
    pub range: MsRange,
    /// The time that one point stands for, unless the samples are further apart.
    pub bucket_ms: i64,
    /// The members, in the same order in every view.
    pub members: Vec<MemberChart>,
    /// The times in which no member's etcd was recorded.
    pub etcd_gaps: Vec<MsRange>,
    /// The times in which nothing at all was recorded.
    pub gaps: Vec<MsRange>,
}

/// A range of time, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MsRange {
    /// The beginning.
    pub from: i64,
    /// The end.
    pub to: i64,
}

impl From<TimeSpan> for MsRange {
    fn from(span: TimeSpan) -> Self {
        Self { from: span.from.as_millisecond(), to: span.to.as_millisecond() }
    }
}

impl MsRange {
    /// Returns the length in milliseconds, at least one.
    pub fn length(self) -> i64 {
        self.to.saturating_sub(self.from).max(1)
    }

    /// Returns the part that is also in `other`. A single moment counts as a part.
    pub fn within(self, other: Self) -> Option<Self> {
        let (from, to) = (self.from.max(other.from), self.to.min(other.to));
        (from <= to).then_some(Self { from, to })
    }
}

/// The measurements of one member, or of a host without a known member.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MemberChart {
    /// The key of the member, or else the host.
    pub key: Untrusted,
    /// The points of each measured quantity.
    pub lines: BTreeMap<Quantity, Vec<ChartPoint>>,
    /// The times in each condition. Empty if only the host was measured.
    pub conditions: BTreeMap<Condition, Vec<MsRange>>,
}

/// The highest value within a short time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ChartPoint {
    /// The time.
    pub range: MsRange,
    /// The value, in the unit of its quantity.
    pub value: f64,
    /// Whether the measurements continue from the previous point, so that a line may join the two.
    pub is_joined: bool,
}

/// The quantity that a chart shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Quantity {
    /// The seconds that slow WAL fsyncs took at least.
    Fsync,
    /// The same for backend commits.
    Commit,
    /// The mean round trip to the peers, in seconds.
    RoundTrip,
    /// The size of the database file, in bytes.
    DbSize,
    /// The share of the host's CPU time that was used or stolen, in percent.
    Cpu,
    /// The share of the time in which the disk had requests, in percent.
    DiskBusy,
    /// The writes to the disk, in bytes a second.
    DiskWrites,
}

impl Quantity {
    /// All quantities, in the order of the charts.
    pub const ALL: [Self; 7] = [
        Self::Fsync,
        Self::Commit,
        Self::RoundTrip,
        Self::DbSize,
        Self::Cpu,
        Self::DiskBusy,
        Self::DiskWrites,
    ];

    /// Whether the quantity is measured on the host and not by etcd.
    pub fn is_of_host(self) -> bool {
        matches!(self, Self::Cpu | Self::DiskBusy | Self::DiskWrites)
    }
}

/// The condition of a member at some time. A later one is drawn over an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Condition {
    /// It knew a leader and was not the leader itself.
    Follower,
    /// It was the leader.
    Leader,
    /// There are no samples.
    NotRecorded,
    /// It did not answer the request for its metrics.
    NoAnswer,
    /// It knew no leader.
    NoLeader,
}
