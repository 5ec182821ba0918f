//! Links that carry small packets and lose large ones, as they do when MTUs differ.

use super::{
    peer_complaints::Party,
    peer_traffic::{self, BadLink},
};
use crate::{
    facts::{Facts, MemberIndex, Probe, Reach},
    rules::finding_builder::member_evidence,
};

/// Returns the links on which a collection's requests or the members' own connections show this.
pub(in crate::rules) fn losing_links(facts: &Facts) -> Vec<BadLink> {
    let pairs = facts.expected().flat_map(|by| facts.expected().map(move |to| (by, to)));
    let mut links: Vec<BadLink> = pairs.filter_map(|(by, to)| by_requests(facts, by, to)).collect();
    // A single member may have paused between the requests, or be slow to produce a long answer.
    let first = links.first().map(|link| link.to.clone());
    let is_one_member = links.iter().all(|link| Some(&link.to) == first.as_ref());
    let traffic = peer_traffic::all(facts);
    let stalled = traffic.iter().filter(|it| it.stalls_on_large_packets());
    let stalled: Vec<BadLink> =
        stalled.filter_map(|it| it.link(facts, |socket| socket.timeouts)).collect();
    if is_one_member && stalled.is_empty() {
        return Vec::new();
    }
    links.extend(stalled);
    links
}

/// Reports a member whose long answers all timed out, between short ones that arrived.
fn by_requests(facts: &Facts, by: MemberIndex, to: MemberIndex) -> Option<BadLink> {
    let asked: Vec<&Probe> =
        facts.probes_of(to).filter(|probe| by != to && probe.asked_by == Some(by)).collect();
    let long = || asked.iter().filter(|probe| probe.has_long_answer());
    let has_arrived = |probe: &&Probe| probe.reach == Reach::Answered;
    let are_lost = long().count() > 1 && long().all(|probe| probe.reach == Reach::Hung);
    let runs = asked.first().is_some_and(has_arrived) && asked.last().is_some_and(has_arrived);
    let line = member_evidence(facts, to, &long().next()?.quote);
    (are_lost && runs).then_some(BadLink { by, to: Party::Member(to), line })
}
