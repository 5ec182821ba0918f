//! The impact of a fault on a known client of etcd.

use serde::Serialize;

use super::finding::Evidence;
use crate::text::Untrusted;

/// One effect on one client, such as an API server that cannot start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientRow {
    /// `kube-apiserver` or `patroni`.
    pub program: &'static str,
    /// The host on which the client runs, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<Untrusted>,
    /// The name of the effect, such as `patroni-demoted`.
    pub effect: &'static str,
    /// `active`, `over`, or `unknown` if the client's log ends too early to tell.
    pub state: &'static str,
    /// The effect in one or two sentences.
    pub says: String,
    /// The number of times that it happened.
    pub count: u64,
    /// The time at which it last began, if year and zone are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    /// The time at which the client recovered, if year and zone are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// The lines that show it, the clearest first.
    pub evidence: Vec<Evidence>,
    /// A sentence for the headline: the client, and when etcd did not serve it.
    #[serde(skip)]
    pub summary: String,
}

impl ClientRow {
    /// Whether the client still fails at the end of the evidence.
    pub fn is_active(&self) -> bool {
        self.state == "active"
    }
}
