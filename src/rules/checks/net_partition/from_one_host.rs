//! Network faults of members whose hosts were not collected: the ports that a collection reached,
//! and the links that the members' metrics count.

use std::collections::BTreeSet;

use crate::{
    facts::{Port, Reach, address_of, host_of},
    parse::etcdctl::hex_id,
    rules::checks::prelude::*,
};

/// Reports a member that answers at its peer URL but not at its client URL. If no other member's
/// client URL answers either, the network keeps members from these ports on purpose.
pub(super) fn by_client_port(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let peer = facts.reach_of(at, Port::Peer).filter(|probe| probe.reach == Reach::Answered)?;
    let client = facts.reach_of(at, Port::Client).filter(|probe| probe.asked_by != Some(at))?;
    let variant = match client.reach {
        Reach::Unreached => "clients",
        Reach::Refused => "clients-refused",
        _ => return None,
    };
    let reaches_another = facts.probes.iter().any(|probe| {
        (probe.port, probe.reach, probe.asked_by)
            == (Port::Client, Reach::Answered, client.asked_by)
            && Some(probe.member) != client.asked_by
    });
    // Its own host would show what it listens on.
    let has_log = facts.logs.iter().any(|log| log.member == Some(at));
    if !reaches_another || has_log || facts.healthy_answer(at).is_some() {
        return None;
    }
    let mut draft = FindingBuilder::new(variant, member_evidence(facts, at, &client.quote));
    let (_, port) = address_of(facts.member(at)?.endpoints.first()?.raw()).rsplit_once(':')?;
    draft
        .show([member_evidence(facts, at, &peer.quote).note("the answer of its peer URL")])
        .for_members([at])
        .harms(Harm::Slow)
        .at_most(Severity::Warning)
        .value("port", port.parse::<u16>().ok()?);
    Some(draft)
}

/// Reports two running members whose metrics both show no link between them.
pub(super) fn by_metrics(facts: &Facts) -> Option<FindingBuilder> {
    let has_no_log = |at: &MemberIndex| facts.logs.iter().all(|log| log.member != Some(*at));
    let unseen: Vec<MemberIndex> = facts.expected().filter(has_no_log).collect();
    let pairs = unseen.iter().flat_map(|one| unseen.iter().map(move |other| (*one, *other)));
    let cut: Vec<_> = pairs
        .filter(|(one, other)| one < other)
        .filter_map(|(a, b)| Some([(a, lost_link(facts, a, b)?), (b, lost_link(facts, b, a)?)]))
        .collect();
    let lines = cut.iter().flatten().map(|(at, quote)| member_evidence(facts, *at, quote));
    let mut draft = FindingBuilder::from_lines("unlinked", lines)?;
    let ends = cut.first()?.map(|(at, _)| at);
    let all: BTreeSet<MemberIndex> = cut.iter().flatten().map(|(at, _)| *at).collect();
    let failing: Vec<MemberIndex> = all.into_iter().filter(|at| !facts.serves(*at)).collect();
    let [first, second] = ends;
    let (named, other) = if failing.contains(&second) { (second, first) } else { (first, second) };
    let address = facts.member(other)?.peers.first()?;
    draft
        .value("ends", list(&ends.map(|at| facts.key(at))))
        .value("peer", Untrusted::from(host_of(address_of(address.raw()))).escaped())
        .at_most(Severity::Warning);
    if failing.is_empty() {
        draft.for_members([named]).harms(Harm::None);
    } else {
        draft.for_members(failing).harms(Harm::Missing);
    }
    Some(draft)
}

/// Returns the metric by which `from` has no link to `to`. The gauge stays 0 after a single failed
/// request, so nothing may have been sent between the samples either: an open stream always sends.
fn lost_link(facts: &Facts, from: MemberIndex, to: MemberIndex) -> Option<&Quote> {
    let id = facts.member(to)?.id?;
    let names = |row: &Sample, label| row.label(label).and_then(|of| hex_id(of.raw())) == Some(id);
    let measured = facts.measured.iter().find(|measured| measured.member == Some(from))?;
    let sent = measured.rise(Metric::PeerSentBytes, &|row| names(row, "To"))?;
    let mut rows = measured.last()?.labelled(Metric::ActivePeers).iter();
    let row = rows.find(|row| names(row, "Remote"))?;
    (row.value() == 0.0 && sent == 0.0).then(|| row.quote())
}

/// Adds the requests to the peer URLs of the finding's members that got no packet back.
pub(super) fn add_requests(facts: &Facts, draft: &mut FindingBuilder) {
    if draft.is_over() {
        return;
    }
    let probes = draft.members.iter().filter_map(|at| facts.reach_of(*at, Port::Peer));
    let unreached = probes.filter(|probe| probe.reach == Reach::Unreached);
    let lines: Vec<Evidence> =
        unreached.map(|probe| member_evidence(facts, probe.member, &probe.quote)).collect();
    draft.show(lines);
}
