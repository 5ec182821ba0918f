//! Compactions that a client requests, which no setting of etcd holds back.

use crate::{
    facts::{Facts, SampledMetrics},
    rules::finding_builder::FindingBuilder,
    state::failed_requests::{successes, uptime_secs},
};

/// Fewer compactions may be an operator's repair. Our own value.
const MIN_COMPACTIONS: f64 = 2.0;

/// Half the default of the API server's `--etcd-compaction-interval`.
const SHORT_INTERVAL_SECS: f64 = 150.0;

/// Gives the page `compactions` if a client compacts more often than Kubernetes does.
pub(super) fn blame_compacting_client(facts: &Facts, draft: &mut FindingBuilder) {
    let frequent = |measured: &SampledMetrics| {
        let count = successes(measured, "Compact");
        let is_frequent = uptime_secs(facts, measured)? < count * SHORT_INTERVAL_SECS;
        (count >= MIN_COMPACTIONS && is_frequent).then_some(count)
    };
    if let Some(count) = facts.measured.iter().filter_map(frequent).reduce(f64::max) {
        draft.value("compactions", format!("{count:.0}"));
    }
}
