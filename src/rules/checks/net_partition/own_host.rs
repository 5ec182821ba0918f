//! Reasons for a cut that the member's own host shows: its routes, its connection tracking, or an
//! address filter of etcd's unit.

use crate::rules::checks::prelude::*;

/// The errors of `connect` for a blackhole route and for a missing one (ip-route(8)).
const ROUTE_ERRORS: [&str; 2] = ["connect: invalid argument", "connect: network is unreachable"];

/// Adds what the host of a finding's only member shows.
pub(super) fn add_reason(facts: &Facts, unreached: &[Complaint<'_>], draft: &mut FindingBuilder) {
    let is_cut = draft.has_variant("active") || draft.has_variant("outgoing");
    let (&[at], true) = (draft.members.as_slice(), is_cut) else { return };
    let is_of_route = |it: &&Complaint<'_>| {
        let line = it.last.quote.excerpt().raw();
        // A link-local address without an interface is an invalid argument too.
        ROUTE_ERRORS.iter().any(|error| line.contains(error)) && !line.contains("[fe80:")
    };
    if let Some(found) = unreached.iter().filter(|it| it.log.member == Some(at)).find(is_of_route) {
        draft.value("unrouted", "").show([line_of(facts, found.log, found.last)]);
    } else if let Some(line) = full_table(facts, at) {
        draft.value("untracked", "").show_first([line]);
    } else if let Some(unit) = facts.instance(at).and_then(|it| it.unit.as_ref())
        && let Some(filter) = unit.directive("IPAddressDeny").filter(|it| !it.value.is_empty())
    {
        draft
            .show([member_evidence(facts, at, &filter.quote)])
            .value("filtered-in", filter.place.escaped())
            .value("edit-path", filter.place.path.escaped());
    }
}

/// Returns the kernel's recent line about a full connection tracking table.
fn full_table(facts: &Facts, at: MemberIndex) -> Option<Evidence> {
    facts.sightings(msg::CONNTRACK_FULL).find_map(|(log, seen)| {
        let member = log.member.or_else(|| facts.member_on(log.writer.host.as_ref()?));
        (member == Some(at) && is_fresh(facts, log, &seen.last))
            .then(|| line_of(facts, log, &seen.last))
    })
}
