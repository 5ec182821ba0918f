//! Reasons for a cut that the member's own host shows: its routes, its connection tracking, or an
//! address filter of etcd's unit.

use std::net::IpAddr;

use crate::{
    facts::{address_of, host_of},
    rules::checks::prelude::*,
};

/// The errors of `connect` for a blackhole, missing or prohibited route (ip-route(8)) and for a
/// security policy, each with its sentence.
const LOCAL_ERRORS: [(&str, &str); 4] = [
    ("connect: invalid argument", "unrouted"),
    ("connect: network is unreachable", "unrouted"),
    ("connect: permission denied", "forbidden"),
    ("connect: operation not permitted", "forbidden"),
];

/// Adds what the host of a finding's only member shows.
pub(super) fn add_reason(facts: &Facts, unreached: &[Complaint<'_>], draft: &mut FindingBuilder) {
    let mut urls = facts.members.iter().flat_map(|member| &member.peers);
    if urls.any(|url| host_of(address_of(url.raw())).parse::<IpAddr>().is_err()) {
        draft.value("has-names", "");
    }
    let is_cut = draft.has_variant("active") || draft.has_variant("outgoing");
    let (&[at], true) = (draft.members.as_slice(), is_cut) else { return };
    let local_error = unreached.iter().filter(|it| it.log.member == Some(at)).find_map(|it| {
        // IPv6 has the same errors for a remote firewall, and for a link-local address.
        let line = Some(it.last.quote.excerpt().raw()).filter(|it| !it.contains("dial tcp ["))?;
        let (_, variant) = LOCAL_ERRORS.into_iter().find(|(error, _)| line.contains(error))?;
        Some((variant, line_of(facts, it.log, it.last)))
    });
    if let Some((variant, line)) = local_error {
        draft.reword(variant).show_first([line]);
    } else if let Some(line) = full_table(facts, at) {
        draft.reword("untracked").show_first([line]);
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
