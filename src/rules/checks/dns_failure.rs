//! `dns.failure`: a name that etcd needs cannot be looked up, or gives a wrong address.

mod advertised;
mod wrong_address;

use std::{collections::BTreeSet, net::IpAddr};

use super::prelude::*;
use crate::{
    facts::{Failure, address_of, host_of},
    parse::tool_output::RunState,
};

/// Messages of a start that fails or waits because a name does not resolve.
const NAMES: &[MessageId] =
    &[msg::START_HOST_UNRESOLVED, msg::START_HOST_GAVE_UP, msg::START_SRV_FAILED];

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let members = || 0..facts.members.len();
    let mut drafts =
        Vec::from_iter(members().find_map(|to| wrong_address::of_peer_name(facts, to)));
    let mut question = None;
    for result in members().filter_map(|at| wrong_address::of_own_name(facts, at)) {
        match result {
            RuleResult::Fail(found) => drafts.extend(found),
            open => question = Some(open),
        }
    }
    match by_failed_lookups(facts) {
        RuleResult::Fail(failed) => RuleResult::Fail(failed.into_iter().chain(drafts).collect()),
        other if drafts.is_empty() => match advertised::of_client_urls(facts) {
            Some(draft) => RuleResult::Fail(vec![draft]),
            None => question.unwrap_or(other),
        },
        _ => RuleResult::Fail(drafts),
    }
}

fn by_failed_lookups(facts: &Facts) -> RuleResult {
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::NameUnresolved]);
    // etcd looks up SRV records both with and without TLS, and a cluster has only one kind.
    let is_found = facts.sightings(msg::START_SRV_FOUND).next().is_some();
    let names = NAMES.iter().filter(|id| !is_found || **id != msg::START_SRV_FAILED);
    complaints.extend(names.flat_map(|id| peer_complaints::with_message(facts, *id)));
    // A host that was mended is no longer to blame beside one that was not.
    if complaints.iter().any(|it| it.peer.is_some() && !it.has_ended(facts)) {
        complaints.retain(|it| !it.has_ended(facts));
    }
    let Some(first) = complaints.first() else {
        return RuleResult::from_logs(facts, by_clients(facts));
    };
    // The fix belongs on the host that does the lookup.
    let named: BTreeSet<Party> = complaints.iter().filter_map(|a| a.reporter.clone()).collect();
    let cures = peer_complaints::recoveries(facts, &complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, &complaints, &named, cures);
    // The quoted lines may be truncated before the name.
    let errors = facts
        .logs
        .iter()
        .flat_map(|log| log.log.sightings())
        .filter_map(|seen| seen.error.as_ref());
    let mut texts = complaints.iter().map(|complaint| complaint.last.quote.excerpt()).chain(errors);
    draft.values.extend(
        texts
            .find_map(|text| clients::unresolved_name(text.raw()))
            .filter(|name| fails_for_all(&complaints, name))
            .map(|name| ("host-name", name.to_owned())),
    );
    if has_ip_addresses(facts) {
        draft.value("addressed", "");
    }
    lookups::reword_if_ambiguous(&mut draft);
    lookups::reword_if_reverse(&mut draft);
    RuleResult::Fail(vec![draft])
}

/// Whether every member whose errors have a name has this one among them.
fn fails_for_all(complaints: &[Complaint<'_>], name: &str) -> bool {
    let failed: BTreeSet<(Option<&Party>, &str)> = complaints
        .iter()
        .filter_map(|it| {
            Some((it.reporter.as_ref(), clients::unresolved_name(it.last.quote.excerpt().raw())?))
        })
        .collect();
    failed.iter().all(|(reporter, _)| failed.contains(&(*reporter, name)))
}

/// Whether the list of members has addresses and not only the names that cannot be looked up.
fn has_ip_addresses(facts: &Facts) -> bool {
    let urls = facts.members.iter().flat_map(|member| member.peers.iter().chain(&member.endpoints));
    urls.map(|url| host_of(address_of(url.raw())))
        .any(|host| host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok())
}

/// Reports clients that cannot resolve etcd's name, if there is no evidence from etcd itself. In
/// Kubernetes a name disappears with its pod, so an etcd fault or a stopped container is the real
/// cause.
fn by_clients(facts: &Facts) -> Option<FindingBuilder> {
    let is_of_etcd = |s: &Sighting| {
        matches!(s.message.class, Class::Start | Class::Serving | Class::Fault) || s.message.fatal
    };
    let has_etcd_lines = facts.logs.iter().flat_map(|log| log.log.sightings()).any(is_of_etcd);
    let mut failures = current_failures(facts);
    failures.retain(|failure| {
        failure.reason == Some(Reason::NameUnresolved) && client_failures::is_present(failure)
    });
    if failures.is_empty() || are_names_of_stopped_members(facts, &failures) {
        return None;
    }
    if has_etcd_lines
        || facts.containers().any(|(_, container)| container.run == RunState::Down)
        || facts.all_healthy().is_some()
    {
        return None;
    }
    let mut draft = client_failures::draft(facts, &[Reason::NameUnresolved])?;
    let name = draft.lines().find_map(clients::unresolved_name).map(str::to_owned);
    draft.values.extend(name.map(|name| ("host-name", name)));
    draft.uncertain_if(true);
    Some(draft)
}

/// Whether the names do not exist and a reachable member has no leader. Docker also drops the name
/// of a stopped container, so stopped members explain both.
fn are_names_of_stopped_members(facts: &Facts, failures: &[Failure<'_>]) -> bool {
    let has_no_leader =
        facts.statuses.iter().any(|(_, status)| status.value.has_leader == Some(false));
    has_no_leader && failures.iter().all(|failure| failure.words.raw().contains("no such host"))
}
