//! The results of measurements over time: episodes, their period, and the programs active in them.

use jiff::Timestamp;
use serde::{Serialize, Serializer};

use super::{code::Code, finding::Evidence};
use crate::text::Untrusted;

/// The past, as far as recordings, Prometheus, sar and the runs of jobs show it.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct History {
    /// The extent of the measurements and their gaps, in a few sentences.
    pub says: String,
    /// The series, by member and source.
    pub sources: Vec<SeriesRow>,
    /// The episodes by cause and member, current ones first.
    pub patterns: Vec<PatternRow>,
}

/// A period of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct TimeSpan {
    /// The beginning.
    #[serde(serialize_with = "as_text")]
    pub from: Timestamp,
    /// The end.
    #[serde(serialize_with = "as_text")]
    pub to: Timestamp,
}

fn as_text<S: Serializer>(time: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(time)
}

/// The measurements of one member from one source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SeriesRow {
    /// The key of the member, or else the host.
    pub member: Untrusted,
    /// `watch`, `prometheus` or `sar`.
    pub origin: &'static str,
    /// The time from the first sample to the last.
    #[serde(flatten)]
    pub span: TimeSpan,
    /// The time between two samples, in microseconds.
    pub step_us: u64,
    /// The times in between of which nothing is known, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub gaps: Vec<SeriesGap>,
}

/// A time without samples.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SeriesGap {
    /// The time.
    #[serde(flatten)]
    pub span: TimeSpan,
    /// `stopped`, `killed`, `rebooted`, `disk-full`, `deleted` or `no-samples`.
    pub why: &'static str,
}

/// The episodes that have the same cause on the same members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PatternRow {
    /// `disk-stall`, `cpu-shortage`, `pause`, `network-loss`, `large-lists`, `defragmentation`,
    /// `restart`, or without a known cause `no-answer`, `peer-loss`, `election` or `request-stall`.
    pub kind: &'static str,
    /// The kind in a few words, as a label for charts.
    #[serde(skip)]
    pub label: String,
    /// The diagnosis, if the cause is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<Code>,
    /// `over`, `active` or `recurring`.
    pub state: &'static str,
    /// The keys of the members.
    pub members: Vec<Untrusted>,
    /// The episodes in words: their kind, their frequency, and the program or job active in them.
    pub says: String,
    /// Which signal moved first, if the samples show an order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_first: Option<String>,
    /// The number of episodes.
    pub count: u64,
    /// The time between two episodes in microseconds, if they are regular.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub period_us: Option<u64>,
    /// The program or job that was active during the episodes and hardly between them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub suspect: Option<SuspectRow>,
    /// The times of the episodes, oldest first. Of very many, the newest are listed.
    pub episodes: Vec<TimeSpan>,
    /// The lines of the worst episode, and of the suspect.
    pub evidence: Vec<Evidence>,
}

/// A program or job that was active during episodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SuspectRow {
    /// The unit, pod or program.
    pub name: Untrusted,
    /// The number of episodes in which it was active.
    pub episodes: u64,
    /// Whether these are too few to rule out a coincidence.
    pub may_be_coincidence: bool,
}
