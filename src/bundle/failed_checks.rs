//! The commands whose failure is their answer, such as a health check of an unhealthy member.

use super::manifest::{Row, RowState};

/// The length of the shortest list with a member in it: etcdctl prints `[]` or `null` without one.
const MIN_LIST_BYTES: u64 = 6;

/// Failures that are answers: a part of the row's path, a part of its reason, and the minimum size
/// of its output in bytes.
pub(crate) const FAILED_CHECKS: &[(&str, &str, u64)] = &[
    ("etcdctl/endpoint-health", " is unhealthy: ", 0),
    // Old versions print the healthy members to standard error too, and the reason is its first line.
    ("etcdctl/endpoint-health", " is healthy: ", 0),
    // etcdctl 2 exits with 5 for a cluster that is degraded or unavailable.
    ("etcdctl/cluster-health", "ended with 5", 1),
    // Some members answered, and the error names one that did not.
    ("etcdctl/endpoint-status", "Failed to get the status of endpoint", MIN_LIST_BYTES),
    ("etcdctl/endpoint-hashkv", "(context deadline exceeded)", MIN_LIST_BYTES),
    // An unhealthy member answers with HTTP 503, on which GNU wget and BusyBox's wget fail.
    ("http/health", "ended with 8", 1),
    ("http/health", " 503 ", 0),
    // The output says that chronyd is not running.
    ("host/chronyc", "ended with 1", 1),
    ("host/data-dir", "Input/output error", 0),
    ("host/df", "Input/output error", 0),
];

/// Parts of reasons which show that the collector was refused, so the member was not checked.
pub(crate) const REFUSALS: &[&str] =
    &["user name", "user not found", "authentication", "permission denied", "auth token"];

impl Row {
    /// Whether evidence is missing: the row was not obtained, and its failure is no answer either.
    pub fn is_missing(&self) -> bool {
        !self.is_obtained() && !self.is_failed_check()
    }

    /// Whether journalctl exited with 1, for another reason than permissions or an absent journal.
    pub(crate) fn is_journal_error(&self) -> bool {
        self.state == Some(RowState::Failed)
            && self.exit_code == Some(1)
            && self.argv.first().is_some_and(|program| program == "journalctl")
    }

    fn is_failed_check(&self) -> bool {
        let (why, bytes) = (self.why.as_deref().unwrap_or_default(), self.bytes.unwrap_or(0));
        self.state == Some(RowState::Failed)
            && !REFUSALS.iter().any(|words| why.contains(words))
            && FAILED_CHECKS.iter().any(|(path, reason, min_bytes)| {
                self.path.contains(path) && why.contains(reason) && bytes >= *min_bytes
            })
    }
}
