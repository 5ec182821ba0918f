//! Builds the report's member table from the facts.

use crate::{
    catalog::msg,
    diagnosis::{Claims, Finding, MemberRow, PartState, Subject},
    facts::{Facts, Health, Member, MemberIndex},
    parse::metrics::Metric,
    state::claims::passes_checks,
};

/// Returns a row for each member. Omits a removed member without role, health or version, unless a
/// finding names it.
pub(super) fn members(facts: &Facts, findings: &[Finding], claims: &Claims) -> Vec<MemberRow> {
    let is_shown =
        |row: &MemberRow| row.role.is_some() || row.health.is_some() || row.version.is_some();
    let is_named =
        |row: &MemberRow| findings.iter().any(|finding| finding.members.contains(&row.key));
    // A restore replaces all IDs without logging a removal.
    let is_complete = facts.listed && facts.is_all_healthy();
    let is_former = |it: &Member| {
        let is_bare_id = it.id.is_some() && it.name.is_none() && it.host.is_none();
        let has_state = claims.state_of(&Subject::Member(it.key.clone())).is_some();
        is_complete && !it.expected && is_bare_id && !has_state
    };
    // An entry of a refused `--initial-cluster` is no member if the list lacks it.
    let is_refused = facts.listed && facts.sightings(msg::START_MEMBER_COUNT).next().is_some();
    let is_bare_entry = |it: &Member| {
        let is_unidentified =
            it.id.is_none() && it.host.is_none() && it.possible_matches.is_empty();
        let has_state = claims.state_of(&Subject::Member(it.key.clone())).is_some();
        is_refused && !it.expected && is_unidentified && !has_state
    };
    let rows = facts.members.iter().enumerate().map(|(at, member)| {
        (
            row(facts, at, member, claims),
            facts.is_removed(member) || is_former(member) || is_bare_entry(member),
        )
    });
    rows.filter(|(row, is_removed)| !is_removed || is_shown(row) || is_named(row))
        .map(|(row, _)| row)
        .collect()
}

fn row(facts: &Facts, at: MemberIndex, member: &Member, claims: &Claims) -> MemberRow {
    // A member's raft index never decreases, so the highest is the newest status.
    let statuses =
        facts.statuses.iter().filter(|(of, _)| *of == at).map(|(_, status)| &status.value);
    let status = statuses
        .max_by_key(|status| (status.index, status.term, status.db_size.map(|size| size.bytes)));
    let is = |known: &Option<crate::facts::Known<bool>>| known.as_ref().map(|k| k.value);
    let role = match (is(&member.started), is(&member.learner), is(&member.leader)) {
        (Some(false), ..) => Some("unstarted"),
        (_, Some(true), _) => Some("learner"),
        (.., Some(true)) => Some("leader"),
        (.., Some(false)) => Some("follower"),
        _ => None,
    };
    let worst = facts.answers_of(at).map(|a| a.health).max();
    let served = if passes_checks(facts, at) { Health::Healthy } else { Health::Unhealthy };
    let health = facts.serves(at).then_some(served).or(worst).map(|health| match health {
        Health::Healthy => "healthy",
        Health::Unhealthy => "unhealthy",
        Health::Unreachable => "unreachable",
    });
    let state = claims.state_of(&Subject::Member(member.key.clone()));
    let state = state.filter(|state| *state != PartState::Serves).map(PartState::as_str);
    let gauge = |metric| {
        facts
            .measured
            .iter()
            .find(|m| m.member == Some(at))
            .and_then(|m| m.gauge(metric))
            .map(|bytes| bytes as u64)
    };
    let size =
        |metric, from_status: Option<u64>| gauge(metric).or(from_status).filter(|bytes| *bytes > 0);
    MemberRow {
        key: member.key.clone(),
        name: member.name.clone(),
        id: member.id.map(|id| format!("{id:x}")),
        host: member.host.clone(),
        addresses: member.peers.clone(),
        endpoints: member.endpoints.clone(),
        maybe: member.possible_matches.iter().map(|other| facts.key(*other)).collect(),
        version: member.version.clone(),
        role,
        health,
        state,
        db_bytes: size(Metric::DbTotalSize, status.and_then(|s| s.db_size).map(|size| size.bytes)),
        db_in_use_bytes: size(
            Metric::DbInUse,
            status.and_then(|s| s.in_use).map(|size| size.bytes),
        ),
        db_quota_bytes: size(
            Metric::QuotaBackendBytes,
            status.and_then(|s| s.quota).map(|size| size.bytes),
        ),
        term: status.and_then(|s| s.term),
        index: status.and_then(|s| s.index),
        applied_index: status.and_then(|s| s.applied),
    }
}
