//! Finds the members whose limits for one request are below etcd's defaults.

use crate::{
    facts::Facts,
    rules::finding_builder::{FindingBuilder, member_evidence},
};

/// Each limit's flag, its default (`embed/config.go`, 3.3 to 3.7), the page's variant for a lower
/// value, and the variant that such a value explains.
const LIMITS: [(&str, u64, &str, &str); 2] = [
    ("max-request-bytes", 1_572_864, "low-bytes", "active"),
    ("max-txn-ops", 128, "low-operations", "operations"),
];

/// Turns a finding of large requests towards a lowered limit. Counters alone fit either limit.
pub(super) fn blame_lowered_limit(facts: &Facts, draft: &mut FindingBuilder) {
    for (flag, default, variant, explained) in LIMITS {
        let lowered = facts.expected().filter_map(|at| {
            let setting = facts.running_setting(at, flag).set()?;
            let limit: u64 = setting.value.raw().parse().ok()?;
            (1..default).contains(&limit).then_some((at, limit, setting.quote))
        });
        let mut lowered: Vec<_> = lowered.collect();
        let Some(lowest) = lowered.iter().map(|(_, limit, _)| *limit).min() else { continue };
        lowered.retain(|(_, limit, _)| *limit == lowest);
        if draft.has_variant(explained) || draft.has_variant("counted") {
            draft
                .reword(variant)
                .value("limit", lowest)
                .for_members(lowered.iter().map(|(at, ..)| *at))
                .show(lowered.iter().map(|(at, _, quote)| member_evidence(facts, *at, quote)));
        }
    }
}
