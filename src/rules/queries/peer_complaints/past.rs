//! Complaints that say nothing about a present fault: those of maintenance and of earlier episodes.

use jiff::SignedDuration;

use super::{Complaint, Party, recovery::link_recovery};
use crate::{
    catalog::msg,
    facts::{Facts, Member},
    parse::logbook::Mark,
    state::{
        present::follows_stop,
        witness::{Run, Witness, is_at_least},
    },
};

/// Whether the complaints began when one of the two members was stopped, or are about a member that
/// has been removed. A container loses its name and its address when it stops.
pub(super) fn is_of_maintenance(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    let Some(Party::Member(target)) = complaint.target else { return false };
    let unlisted = facts.member(target).filter(|member| !member.expected);
    let id = unlisted.and_then(|member| member.id).filter(|_| complaint.peer.is_some());
    let mut ends = complaint.log.member.into_iter().chain([target]);
    id.is_some_and(|id| complaint.log.log.membership.removal_of(id).is_some())
        || ends.any(|at| follows_stop(facts, at, complaint.first))
}

/// Whether a member that is down has served in a later run without the complaint. No healthy answer
/// can end the complaint then, and it would pass for the reason why the process is missing.
pub(super) fn is_of_earlier_run(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    let member = complaint.log.member.and_then(|at| facts.member(at));
    member.is_some_and(|member| member.not_running.is_some()) && has_later_run(facts, complaint)
}

/// Whether a serving member complained about a peer that has left the cluster since, and so will
/// never give a sign of health. A restore logs no removal: there, a later run must be free of the
/// complaint, since a member that still dials the peer disagrees with the list.
pub(super) fn is_of_former_peer(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    let id = match (&complaint.peer, &complaint.target) {
        (Some(peer), _) => u64::from_str_radix(peer.raw(), 16).ok(),
        (None, Some(Party::Member(at))) => {
            facts.member(*at).filter(|it| !has_successor(facts, it)).and_then(|it| it.id)
        }
        _ => None,
    };
    let Some(id) = id.filter(|id| facts.is_former_id(*id)) else { return false };
    let is_removed =
        complaint.peer.is_some() && complaint.log.log.membership.removal_of(id).is_some();
    complaint.log.member.is_some_and(|at| facts.serves(at) && !facts.is_non_member(at))
        && !complaint.has_ended(facts)
        && (is_removed || has_later_run(facts, complaint))
}

/// Whether a listed member is on the host of this one, so that an address can mean either.
fn has_successor(facts: &Facts, member: &Member) -> bool {
    let urls = member.peers.iter().chain(&member.endpoints);
    urls.flat_map(|url| facts.members_at(url.raw())).any(|other| other.expected)
}

/// Whether the complaining member was started after its last complaint, and served.
fn has_later_run(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    let is_later = |run: &Run| {
        let last = complaint.until.when.filter(|_| run.served.is_some());
        last.is_some_and(|last| is_at_least(&run.started, &last, SignedDuration::from_micros(1)))
    };
    Witness::of(facts, complaint.log).is_some_and(|own| own.runs().iter().any(is_later))
}

/// Drops the complaints about links that were back before another one failed for good.
pub(super) fn without_earlier_episodes<'a>(
    facts: &Facts,
    mut all: Vec<Complaint<'a>>,
) -> Vec<Complaint<'a>> {
    let open = all.iter().filter(|it| it.peer.is_some() && !it.has_ended(facts));
    let began = open.map(last_loss).reduce(|a, b| if b.is_before(a) { b } else { a });
    if let Some(began) = began {
        all.retain(|it| !link_recovery(facts, it).is_some_and(|back| back.is_before(began)));
    }
    all
}

/// Returns the line with which a complaint's link was last lost, or else its first line.
fn last_loss<'a>(complaint: &Complaint<'a>) -> &'a Mark {
    let mut losses = complaint.log.log.sightings_of(msg::PEER_INACTIVE);
    losses.find(|s| s.peer == complaint.peer).map_or(complaint.first, |s| &s.last)
}
