//! Measurements and logs over time, reduced to the points that a chart can show.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{
    axis::Window,
    history::TimeSpan,
    log_chart::{LineCounts, LogChart},
};
use crate::text::Untrusted;

/// The data of the charts over time.
#[derive(Clone, Debug, PartialEq)]
pub struct Charts {
    /// The whole recorded time, or without etcd's series that of the logs.
    pub whole: ChartView,
    /// The time of the other evidence too, if that is much longer.
    pub wider: Option<ChartView>,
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
    /// The time before the first line of any member's etcd.
    pub before_logs: Option<MsRange>,
    /// The time that one bar of log lines stands for.
    pub bar_ms: i64,
    /// The lines in which clients report that they failed at etcd.
    pub client_errors: LineCounts,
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
        Self::between(span.from, span.to)
    }
}

impl From<MsRange> for Window {
    fn from(range: MsRange) -> Self {
        let last_us = range.to.saturating_mul(1000).saturating_add(999);
        Self {
            since: Timestamp::from_millisecond(range.from).unwrap_or(Timestamp::MIN),
            until: Timestamp::from_microsecond(last_us).unwrap_or(Timestamp::MAX),
        }
    }
}

impl MsRange {
    pub(crate) fn between(from: Timestamp, to: Timestamp) -> Self {
        Self { from: from.as_millisecond(), to: to.as_millisecond() }
    }

    /// Returns the shortest round time, such as 15 s or 6 h, that is at least `min_ms` long.
    pub(crate) fn round_length(min_ms: i64) -> i64 {
        const DAY_MS: i64 = 86_400_000;
        let seconds = [1, 2, 5, 10, 15, 30].map(|n| n * 1000);
        let hours = [1, 2, 3, 6, 12, 24].map(|n| n * 3_600_000);
        let mut all = seconds.into_iter().chain(seconds.map(|ms| ms * 60)).chain(hours);
        all.find(|ms| *ms >= min_ms).unwrap_or((min_ms / DAY_MS + 1).saturating_mul(DAY_MS))
    }

    pub(crate) fn enclosing(self, other: Self) -> Self {
        Self { from: self.from.min(other.from), to: self.to.max(other.to) }
    }

    pub(crate) fn widened(self, margin_ms: i64) -> Self {
        Self { from: self.from.saturating_sub(margin_ms), to: self.to.saturating_add(margin_ms) }
    }

    /// Sorts ranges, and joins those that overlap.
    pub(crate) fn joined(mut ranges: Vec<Self>) -> Vec<Self> {
        ranges.sort_unstable();
        ranges.dedup_by(|next, kept| {
            let overlaps = next.from <= kept.to;
            if overlaps {
                *kept = kept.enclosing(*next);
            }
            overlaps
        });
        ranges
    }

    /// Returns the parts of the ranges that are in none of the holes.
    pub(crate) fn without(ranges: &[Self], holes: &[Self]) -> Vec<Self> {
        let holes = Self::joined(holes.to_vec());
        Self::joined(ranges.to_vec()).into_iter().flat_map(|it| it.between_holes(&holes)).collect()
    }

    /// Like [`Self::without`], for one range and holes that are [`Self::joined`].
    pub(crate) fn between_holes(self, holes: &[Self]) -> Vec<Self> {
        let (Self { mut from, to }, mut parts) = (self, Vec::new());
        let first = holes.partition_point(|hole| hole.to <= from);
        for hole in holes.iter().skip(first).take_while(|hole| hole.from < to) {
            parts.push(Self { from, to: hole.from });
            from = hole.to;
        }
        parts.push(Self { from, to });
        parts.retain(|part| part.from < part.to);
        parts
    }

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
    /// The key of the member, or else the host. Empty for a log that names neither.
    pub key: Untrusted,
    /// The points of each measured quantity.
    pub lines: BTreeMap<Quantity, Vec<ChartPoint>>,
    /// The times in each condition. Empty if only the host was measured.
    pub conditions: BTreeMap<Condition, Vec<MsRange>>,
    /// The states and complaints that logs show.
    pub log: LogChart,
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
    /// There are no samples and no log.
    NotRecorded,
    /// It did not answer the request for its metrics.
    NoAnswer,
    /// It knew no leader.
    NoLeader,
}
