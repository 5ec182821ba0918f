//! `db.quota-near`: the database is close to its quota; at the quota the cluster takes no more
//! writes.

use std::collections::BTreeSet;

use super::prelude::*;
use crate::parse::etcdctl::AlarmKind;

/// Share of the quota that triggers a warning. The mixin (`etcdDatabaseQuotaLowSpace`, 3.5 to 3.7)
/// alerts at 95% as critical; a bundle is examined only once, so this warns earlier.
const WARNING_SHARE: f64 = 0.85;
const CRITICAL_SHARE: f64 = 0.95;

/// The share that triggers a warning if nothing compacts the data of Kubernetes. Such a database
/// only grows, and has less time left than it has had.
const UNCOMPACTED_SHARE: f64 = 0.5;

/// The share of its quota that a database uses, with the evidence.
struct QuotaUsage {
    member: Option<MemberIndex>,
    share: f64,
    quota: f64,
    quotes: Vec<Quote>,
}

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut seen: Vec<QuotaUsage> = by_metrics(facts).chain(by_status(facts)).collect();
    let logged = by_logs(facts, &seen);
    seen.extend(logged);
    let is_known = !seen.is_empty();
    // Once the alarm is raised, the quota is exceeded rather than near.
    let is_reached = facts.alarms.iter().any(|alarm| alarm.kind == AlarmKind::NoSpace);
    let is_uncompacted = facts.api_servers_without_compaction().next().is_some()
        || facts.holds_kubernetes()
            && facts.was_never_compacted()
            && !facts.has_compacting_api_server();
    let least = if is_uncompacted { UNCOMPACTED_SHARE } else { WARNING_SHARE };
    seen.retain(|s| s.share >= least && !is_reached);
    let max_share = seen.iter().map(|s| s.share).fold(0.0, f64::max);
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
        answering::add_responding_members(facts, draft);
    }
    RuleResult::from_findings(draft, is_known)
}

fn by_metrics(facts: &Facts) -> impl Iterator<Item = QuotaUsage> {
    facts.measured.iter().filter_map(|measured| {
        let (total, shows_total) = measured.last()?.gauge(Metric::DbTotalSize)?;
        let (quota, shows_quota) =
            measured.last()?.gauge(Metric::QuotaBackendBytes).filter(|(quota, _)| *quota > 0.0)?;
        let quotes = vec![shows_total.clone(), shows_quota.clone()];
        Some(QuotaUsage { member: measured.member, share: total / quota, quota, quotes })
    })
}

/// Returns the usage from statuses. Up to 3.5 a status has no quota, so the flags supply it.
fn by_status(facts: &Facts) -> impl Iterator<Item = QuotaUsage> {
    facts.statuses.iter().filter_map(|(at, status)| {
        let size = status.value.db_size?.bytes as f64;
        let reported_quota = status.value.quota.map(|quota| quota.bytes).filter(|bytes| *bytes > 0);
        let quota = reported_quota.or_else(|| quotas::by_flags(facts, *at))? as f64;
        Some(QuotaUsage {
            member: Some(*at),
            share: size / quota,
            quota,
            quotes: vec![status.quote.clone()],
        })
    })
}

/// Returns the usage at the last compaction of each member that is not among the `known`.
fn by_logs(facts: &Facts, known: &[QuotaUsage]) -> Vec<QuotaUsage> {
    let is_known = |member: Option<MemberIndex>| {
        known.iter().any(|it| it.member == member || it.member.is_none() || member.is_none())
    };
    let members: BTreeSet<Option<MemberIndex>> = facts.logs.iter().map(|log| log.member).collect();
    let usage = |member: Option<MemberIndex>| {
        let (size, compaction) = facts.size_at_compaction(member)?;
        let mut quotes = vec![compaction.quote.clone()];
        let quota = match facts.logged_quota(member) {
            Some((bytes, line)) => {
                quotes.push(line.quote.clone());
                bytes
            }
            None => quotas::by_flags(facts, member?)? as f64,
        };
        // Writes that were refused since show that the quota is exceeded rather than near.
        let is_reached = [msg::QUOTA_EXCEEDED, msg::QUOTA_REQUEST_REFUSED]
            .into_iter()
            .flat_map(|id| facts.sightings(id))
            .any(|(_, seen)| compaction.is_before(&seen.last));
        let share = size / quota;
        (share < 1.0 && !is_reached).then_some(QuotaUsage { member, share, quota, quotes })
    };
    members.into_iter().filter(|member| !is_known(*member)).filter_map(usage).collect()
}
