//! Network faults of members whose hosts were not collected: the ports that a collection reached,
//! and the links that the members' metrics count.

use jiff::SignedDuration;

use crate::{
    facts::{Port, Reach, address_of, host_of},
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
    // With the evidence of its own host, other rules explain a port on which nothing accepts.
    let has_log = facts.logs.iter().any(|log| log.member == Some(at));
    let is_filtered = client.reach == Reach::Unreached && awaits_clients(facts, at);
    let is_left_to_others = has_log && !is_filtered;
    if !reaches_another || is_left_to_others || facts.healthy_answer(at).is_some() {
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

/// Whether a member listens for clients at the host of its peer URL, with no connection waiting. A
/// wrong address or a full queue would leave requests unanswered too.
fn awaits_clients(facts: &Facts, at: MemberIndex) -> bool {
    let urls = facts.member(at).and_then(|it| it.endpoints.first().zip(it.peers.first()));
    let Some((client, peer)) = urls else { return false };
    let (client, peer) = (address_of(client.raw()), address_of(peer.raw()));
    let own = facts.listeners().filter(|(shown, listener)| {
        tool_output::member_of(facts, shown) == Some(at)
            && client.ends_with(&format!(":{}", listener.port))
    });
    host_of(client) == host_of(peer) && own.map(|(_, listener)| listener.waiting).max() == Some(0)
}

/// Reports members that answer clients throughout a collection, while their peer port refuses both
/// that collection and its member.
pub(super) fn by_refusing_peer_port(facts: &Facts) -> Option<FindingBuilder> {
    let complaints = peer_complaints::with_reason(facts, &[Reason::Refused]);
    let refused = facts.probes.iter().filter(|probe| {
        let client = facts.reach_of(probe.member, Port::Client);
        (probe.port, probe.reach) == (Port::Peer, Reach::Refused)
            && client.is_some_and(|client| client.reach == Reach::Answered)
            && !listens_elsewhere(facts, probe.member)
    });
    let links = refused.filter_map(|probe| {
        let (by, to) = (probe.asked_by?, Party::Member(probe.member));
        let logged = complaints.iter().find(|it| {
            it.log.member == Some(by) && it.target.as_ref() == Some(&to) && !it.has_ended(facts)
        });
        let line = logged.map(|it| line_of(facts, it.log, it.last))?;
        Some(peer_traffic::BadLink { by, to, line })
    });
    let mut draft = peer_traffic::draft(facts, "peers-refused", &links.collect::<Vec<_>>())?;
    let are_serving = draft.members.iter().all(|at| facts.serves(*at));
    draft.harms(if are_serving { Harm::Slow } else { Harm::Missing }).at_most(Severity::Warning);
    Some(draft)
}

/// Reports a member whose own kernel shows that the peer port is closed to the others. It still
/// hears its leader, so its log has no error.
pub(super) fn by_unanswered_streams(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let (_, port) = address_of(facts.member(at)?.peers.first()?.raw()).rsplit_once(':')?;
    let traffic = peer_traffic::all(facts);
    let closed = traffic.iter().filter(|it| it.by == at && it.is_closed_inwards(port));
    let links: Vec<_> = closed.filter_map(|it| it.link(facts, |socket| socket.timeouts)).collect();
    let mut draft = peer_traffic::draft(facts, "one-way", &links)?;
    let are_serving = draft.members.iter().all(|at| facts.serves(*at));
    draft.harms(if are_serving { Harm::Slow } else { Harm::Missing }).at_most(Severity::Warning);
    Some(draft)
}

/// Whether a member is known to listen neither at its peer URL nor on all addresses of that port.
fn listens_elsewhere(facts: &Facts, at: MemberIndex) -> bool {
    let of_flags = facts.flags_of(Some(at)).and_then(|it| it.value.value("listen-peer-urls"));
    let Some((urls, member)) = of_flags.zip(facts.member(at)) else { return false };
    !urls.raw().split(',').map(address_of).any(|address| {
        let wanted = address.trim_start_matches("0.0.0.0").trim_start_matches("[::]");
        member.peers.iter().all(|url| address_of(url.raw()).ends_with(wanted))
    })
}

/// Reports a member without a leader that a peer URL or its leader does not reach. Logs show a
/// silent cut only after the prober's next dial, up to a minute later.
pub(super) fn by_leaderless_member(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let (_, leaderless) = facts.leaderless().find(|(of, _)| *of == Some(at))?;
    facts.member(at).filter(|member| member.expected && !facts.serves(at))?;
    let unreached = |to: MemberIndex| {
        facts.reach_of(to, Port::Peer).filter(|probe| probe.reach == Reach::Unreached)
    };
    let others = || facts.expected().filter(move |other| *other != at);
    let from_it: Vec<_> =
        others().filter_map(unreached).filter(|probe| probe.asked_by == Some(at)).collect();
    let is_alone = !from_it.is_empty() && from_it.len() == others().count();
    let to_it = unreached(at).filter(|probe| probe.asked_by.is_some_and(|by| facts.serves(by)));
    let cut = to_it.or(from_it.first().copied().filter(|_| is_alone));
    let (mut draft, other) = if let Some(probe) = cut {
        let line = member_evidence(facts, probe.member, &probe.quote);
        let mut draft = FindingBuilder::new("active", line);
        // The hosts of the others may be down instead.
        draft.uncertain_if(!others().any(|other| facts.is_running(other)));
        (draft, others().next()?)
    } else {
        let (leader, quote) = others().find_map(|of| Some((of, unheard_leader(facts, at, of)?)))?;
        let mut draft = FindingBuilder::new("unlinked", member_evidence(facts, at, quote));
        draft.value("ends", list(&[at.min(leader), at.max(leader)].map(|end| facts.key(end))));
        (draft, leader)
    };
    let address = facts.member(other)?.peers.first()?;
    draft
        .show([member_evidence(facts, at, leaderless)])
        .for_members([at])
        .harms(Harm::Missing)
        .at_most(Severity::Warning)
        .value("peer", Untrusted::from(host_of(address_of(address.raw()))).escaped());
    Some(draft)
}

/// Returns the counter by which a member received nothing from a serving leader that kept sending.
/// `etcd_network_active_peers` does not show this: it stays 1 while packets are dropped.
fn unheard_leader(facts: &Facts, at: MemberIndex, leader: MemberIndex) -> Option<&Quote> {
    let metrics = |of| facts.measured.iter().find(|measured| measured.member == Some(of));
    let names = |row: &Sample, label: &str, of: MemberIndex| {
        row.label(label).and_then(|id| facts.member_of_id(id.raw())) == Some(of)
    };
    let (own, leaders) = (metrics(at)?, metrics(leader)?);
    let sent = leaders.rise(Metric::PeerSentBytes, &|row| names(row, "To", at))?;
    let received = own.rise(Metric::PeerReceivedBytes, &|row| names(row, "From", leader))?;
    let leads = facts.serves(leader) && leaders.gauge(Metric::IsLeader)? > 0.0;
    // An error in a log is more specific, and other rules report it.
    let is_logged = facts.lost_links().iter().any(|link| {
        link.up_again.is_none()
            && [link.from, link.to].contains(&at)
            && link.reasons.iter().any(|reason| *reason != Reason::SilentTimeout)
    });
    let mut rows = own.last()?.labelled(Metric::PeerReceivedBytes).iter();
    let row = rows.find(|row| names(row, "From", leader))?;
    (leads && sent > 0.0 && received == 0.0 && !is_logged).then(|| row.quote())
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

/// The prober reports a failing link every five seconds (`statusErrorInterval`, 3.1 to 3.7).
const MISSED_REPORT: SignedDuration = SignedDuration::from_secs(6);

/// Returns the answer that a collection got over the link of a complaint, if the complaints had
/// stopped and both members serve. etcd logs no recovery of streams that outlived the cut.
pub(super) fn later_answer(facts: &Facts, complaint: &Complaint<'_>) -> Option<Evidence> {
    let Some(Party::Member(to)) = complaint.target else { return None };
    let by = complaint.log.member.filter(|by| facts.serves(*by) && facts.serves(to))?;
    let read_at = facts.log_read_at.get(complaint.last.quote.citation().path())?;
    read_at.difference(&complaint.last.when?).filter(|quiet| *quiet >= MISSED_REPORT)?;
    let asked = facts.probes_of(to).filter(|it| (it.port, it.asked_by) == (Port::Peer, Some(by)));
    let probe = asked.last().filter(|probe| probe.reach == Reach::Answered)?;
    Some(member_evidence(facts, to, &probe.quote).note("a later sign of health"))
}
