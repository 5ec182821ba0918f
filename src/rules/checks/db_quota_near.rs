//! `db.quota-near`: the database is close to its quota; at the quota the cluster takes no more
//! writes.

use super::prelude::*;
use crate::{
    parse::etcdctl::AlarmKind,
    state::inspection::{
        capacity::{self, QUOTA_WARNING_SHARE},
        growth,
    },
};

/// The share at which the mixin alerts (`etcdDatabaseQuotaLowSpace`, 3.5 to 3.7).
const CRITICAL_SHARE: f64 = 0.95;

/// The share that triggers a warning if nothing compacts the data of Kubernetes. Such a database
/// only grows, and has less time left than it has had.
const UNCOMPACTED_SHARE: f64 = 0.5;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut seen = capacity::databases(facts);
    let is_known = !seen.is_empty();
    // Once the alarm is raised, the quota is exceeded rather than near.
    let is_reached = facts.alarms.iter().any(|alarm| alarm.kind == AlarmKind::NoSpace);
    let is_uncompacted = facts.api_servers_without_compaction().next().is_some()
        || facts.holds_kubernetes()
            && facts.was_never_compacted()
            && !facts.has_compacting_api_server();
    let least = if is_uncompacted { UNCOMPACTED_SHARE } else { QUOTA_WARNING_SHARE };
    seen.retain(|s| s.share() >= least && !is_reached);
    let max_share = seen.iter().map(|s| s.share()).fold(0.0, f64::max);
    let shown = seen
        .iter()
        .flat_map(|s| s.quotes.iter().map(|quote| member_evidence(facts, s.member, quote)));
    let mut draft = FindingBuilder::from_lines("active", shown.take(9));
    if let Some(draft) = &mut draft {
        draft.for_members(seen.iter().filter_map(|s| s.member)).harms(Harm::None).value("near", "");
        draft.at_most(if max_share >= CRITICAL_SHARE {
            Severity::Critical
        } else {
            Severity::Warning
        });
        draft.value("share", format!("{:.0} %", (max_share * 100.0).floor()));
        draft.number("percent_of_quota", (max_share * 100.0).floor() as i64);
        quotas::mark_if_maximal(
            draft,
            seen.iter().map(|s| s.quota as u64).max().unwrap_or_default(),
        );
        quotas::compare(facts, &draft.members.clone(), draft);
        resources::explain_size(facts, draft);
        if is_uncompacted && !draft.values.contains_key("compaction-off") {
            draft.value("never-compacted", "");
        }
        let forecasts = growth::databases(facts);
        if let Some(first) = forecasts.iter().find(|it| seen.iter().any(|s| s.member == it.member))
        {
            forecasts::describe(facts, first, draft.reword("dated"));
        }
        answering::add_responding_members(facts, draft);
    }
    RuleResult::from_findings(draft, is_known)
}
