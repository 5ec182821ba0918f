//! The clusters of evidence that mixes several.

use serde::Serialize;

use super::finding::{Evidence, Step};
use crate::text::Untrusted;

/// Unrelated clusters in one input. Their diagnosis has no step that changes anything.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SeparateClusters {
    /// The sentence that names them.
    pub says: String,
    /// The clusters, those with an alarm first.
    pub clusters: Vec<SeparateClusterRow>,
}

/// One of these clusters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SeparateClusterRow {
    /// The cluster ID in hex, unless only the settings of a member show the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The names of its known members, or their IDs.
    pub members: Vec<Untrusted>,
    /// The step that collects this cluster alone.
    pub collect: Step,
    /// A line that shows the cluster.
    pub evidence: Evidence,
}
