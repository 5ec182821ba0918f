//! Decides whether complaints are over: their links came back, or the members were healthy later.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::{Complaint, Party};
use crate::{
    catalog::{
        messages::{Class, Reason},
        msg,
    },
    diagnosis::Evidence,
    facts::{Facts, Health, MemberIndex, sign_of_link},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
    rules::finding_builder::{line_of, member_evidence},
    state::present::link_after_refusals,
};

/// Returns the later line in the same log that shows the link working again. A rejected peer is
/// known only by its address.
pub(super) fn link_recovery<'a>(facts: &Facts, complaint: &Complaint<'a>) -> Option<&'a Mark> {
    let refused = match &complaint.target {
        None if complaint.message.id == msg::PEER_TLS_REJECTED => {
            return link_after_refusals(facts, complaint.log, complaint.last);
        }
        Some(Party::Member(at)) if complaint.peer.is_none() => {
            facts.member(*at).and_then(|member| member.id)
        }
        _ => None,
    };
    let is_it = |s: &&Sighting| {
        s.peer.is_some() && s.peer == complaint.peer || refused.is_some() && s.peer_id() == refused
    };
    let of_peer = complaint.log.log.sightings().filter(is_it);
    of_peer.filter_map(|s| sign_of_link(complaint.log, s, complaint.until)).next()
}

/// A failing link is logged again within this time, since the prober and the streams retry every
/// few seconds.
const MAX_LINK_ERROR_INTERVAL: SignedDuration = SignedDuration::from_mins(1);

/// Minimum number of rejections to rule out chance. A peer retries several times a second.
const MIN_REFUSALS: u64 = 10;

/// Three of the prober's five-second reports of an unreachable peer (`statusErrorInterval`,
/// rafthttp/probing_status.go, 3.1 to 3.7). After this much silence, the peer was reached.
const MAX_PROBER_SILENCE: SignedDuration = SignedDuration::from_secs(15);

/// Whether the complaints continue to the end of the evidence although the named member is serving.
/// A healthy response then proves no recovery (`docs/contracts.md`): the link may work in one
/// direction.
fn continue_while_serving(
    facts: &Facts,
    complaints: &[Complaint<'_>],
    named: &BTreeSet<Party>,
) -> bool {
    let collected = facts.collected.as_ref().map(|(when, _)| *when);
    let read_at =
        |a: &Complaint<'_>| facts.log_read_at.get(a.until.quote.citation().path()).copied();
    let is_present = |a: &Complaint<'_>| {
        let shows_again = if a.message.id == msg::PEER_UNREACHABLE {
            MAX_PROBER_SILENCE
        } else {
            MAX_LINK_ERROR_INTERVAL
        };
        let ends = [a.log.log.last.as_ref().and_then(|end| end.when), read_at(a).or(collected)];
        a.until.when.is_some_and(|last| {
            ends.into_iter()
                .flatten()
                .all(|end| end.difference(&last).is_none_or(|since| since <= shows_again))
        })
    };
    let serves_since_before = |last: &Mark| {
        named.iter().any(|party| {
            let logs = facts
                .logs
                .iter()
                .filter(|log| matches!(party, Party::Member(at) if log.member == Some(*at)));
            let serving = logs
                .flat_map(|log| log.log.sightings())
                .filter(|s| s.message.class == Class::Serving);
            Mark::latest(serving.map(|s| &s.last)).is_some_and(|up| up.is_before(last))
        })
    };
    // If its streams stayed up, it was serving despite the failed dials.
    let is_linked = |a: &Complaint<'_>| {
        let of_peer = |class| {
            a.log.log.sightings().filter(move |s| {
                s.message.class == class
                    && s.peer == a.peer
                    && s.message.id != msg::PEER_UNREACHABLE
            })
        };
        let ups = || of_peer(Class::PeerUp).filter_map(|s| s.last.when);
        let key = When::sort_key_among(&mut ups());
        let up = ups().max_by_key(|when| key(*when));
        let is_since = |up: When| {
            a.last
                .when
                .and_then(|last| last.difference(&up))
                .is_some_and(|since| since >= MAX_PROBER_SILENCE)
        };
        let is_lost = |up: When| {
            of_peer(Class::PeerDown)
                .filter_map(|s| s.last.when)
                .any(|down| down.difference(&up).is_none_or(|since| since.is_positive()))
        };
        a.message.id == msg::PEER_UNREACHABLE && up.is_some_and(|up| is_since(up) && !is_lost(up))
    };
    // The rejecting side knows the peer only by its address.
    let is_of_peer = |a: &Complaint<'_>| a.peer.is_some() || a.message.id == msg::PEER_TLS_REJECTED;
    let goes_on =
        |a: &Complaint<'_>| is_of_peer(a) && link_recovery(facts, a).is_none() && is_present(a);
    // A member that peers still reject has not recovered, even if it answers clients.
    let is_refused =
        |a: &Complaint<'_>| a.message.id == msg::PEER_TLS_REJECTED && a.count >= MIN_REFUSALS;
    // etcd logs each link that comes back. A member that began to serve without such a line works
    // only through the connections that its peers open.
    let serves_without_link = |a: &Complaint<'_>| {
        let mut ready = a.log.log.sightings_of(msg::SERVING_READY);
        a.reporter.as_ref().is_some_and(|reporter| named.contains(reporter))
            && ready.any(|s| a.last.is_before(&s.last))
    };
    // Only a running peer answers a TLS handshake with plain HTTP, and this one did so until the
    // log was read.
    let answers_plainly = |a: &Complaint<'_>| {
        let mut of_peer = a.log.log.sightings().filter(|s| s.peer.is_some() && s.peer == a.peer);
        read_at(a).is_some() && of_peer.any(|s| s.reasons.contains_key(&Reason::Plaintext))
    };
    complaints.iter().filter(|a| goes_on(a)).any(|a| {
        answers_plainly(a)
            || serves_since_before(a.until)
            || is_linked(a)
            || is_refused(a)
            || serves_without_link(a)
    })
}

/// Returns the evidence of recovery if all complaints are over: the named members were healthy
/// later, or every link came back.
pub(in crate::rules) fn recoveries(
    facts: &Facts,
    complaints: &[Complaint<'_>],
    named: &BTreeSet<Party>,
) -> Option<Vec<Evidence>> {
    let answered: Option<Vec<Evidence>> = named
        .iter()
        .map(|party| match party {
            Party::Other(_) => None,
            Party::Member(at) => healthy_since(facts, *at, complaints),
        })
        .collect();
    if let Some(answered) =
        answered.filter(|a| !a.is_empty() && !continue_while_serving(facts, complaints, named))
    {
        return Some(answered);
    }
    complaints
        .iter()
        .map(|a| {
            Some(line_of(facts, a.log, link_recovery(facts, a)?).note("a later sign of health"))
        })
        .collect()
}

fn healthy_since(facts: &Facts, at: MemberIndex, complaints: &[Complaint<'_>]) -> Option<Evidence> {
    if facts.answers_of(at).any(|answer| answer.health != Health::Healthy) {
        return None;
    }
    let is_late = |answer: &&crate::facts::HealthAnswer| {
        complaints.iter().all(|a| match (answer.when, a.until.when) {
            (Some(answer), Some(last)) => {
                answer.order_within(&last) != Some(std::cmp::Ordering::Less)
            }
            _ => true,
        })
    };
    let answer = facts.answers_of(at).find(is_late)?;
    Some(member_evidence(facts, at, &answer.quote))
}
