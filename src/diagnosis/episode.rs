//! Faults that came and went, with their times.

use serde::Serialize;

use super::finding::{Evidence, Step};
use crate::text::Untrusted;

/// The episodes of one kind of fault on one or more members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct EpisodeRow {
    /// `crash`, `restart`, `stall`, `disk-stall`, `peer-loss`, `leader-move`, `election` or
    /// `request-stall`.
    pub kind: &'static str,
    /// `over`, `active` or `recurring`.
    pub state: &'static str,
    /// The keys of the members; empty for the whole cluster, or if they are unknown.
    pub members: Vec<Untrusted>,
    /// The episodes in one sentence.
    pub says: String,
    /// The number of episodes from `first` to `last`.
    pub count: u64,
    /// The time between two episodes in microseconds, if they are regular.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub period_us: Option<u64>,
    /// The duration of the slowest operation, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub longest_us: Option<u64>,
    /// The beginning of the first episode, if year and zone are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first: Option<String>,
    /// The end of the last episode, if year and zone are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last: Option<String>,
    /// The lines of the worst and of the last episode.
    pub evidence: Vec<Evidence>,
    /// Whether clients got errors, as opposed to late answers.
    #[serde(skip)]
    pub is_severe: bool,
    /// The step that the times of the episodes suggest.
    #[serde(skip)]
    pub step: Option<Step>,
}
