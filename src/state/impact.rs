//! The quorum, and the impact on clients while members are missing.

use super::members::{MemberState, is_learner, voters};
use crate::{
    catalog::messages::Reason,
    diagnosis::Impact,
    facts::{Facts, Failure, HealthAnswer, Member, MemberIndex},
};

/// Returns the number of votes that a write needs: a majority of the voters.
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// Whether no member can supply a copy of the data: too many are reported lost, and none responds.
pub fn has_no_copy_source(facts: &Facts) -> bool {
    facts.is_quorum_loss_reported && !facts.is_served()
}

/// Whether too few voters are left for a quorum.
pub fn is_quorum_lost(voters: usize, missing: usize) -> bool {
    voters.saturating_sub(missing) < quorum(voters)
}

/// Returns the impact on clients when these members do not serve, besides those that are known to
/// be missing.
///
/// It is degraded while the cluster is shown to serve, an outage if it cannot, and unknown if the
/// number or the state of the other members is unknown.
pub fn impact_without(facts: &Facts, named: &[MemberIndex]) -> Impact {
    // A recreated member has a second entry with the same host and a new ID.
    let is_named =
        |at: MemberIndex| named.iter().any(|one| *one == at || facts.key(*one) == facts.key(at));
    // A named member that is healthy still serves, for example on connections opened before its
    // certificate expired.
    let states: Vec<(MemberIndex, MemberState)> =
        voters(facts).map(|at| (at, MemberState::of(facts, at))).collect();
    let serving = states.iter().filter(|(_, state)| *state == MemberState::Serves).count();
    // A member that serves has a quorum, so the others cannot all be as missing as they seem.
    let is_gone = |(at, state): &&(MemberIndex, MemberState)| match state {
        MemberState::Serves => false,
        MemberState::Missing => serving == 0 || is_named(*at),
        MemberState::Unknown => is_named(*at),
    };
    let (size, gone) = (states.len(), states.iter().filter(is_gone).count());
    let has_quorum = serving >= quorum(size);
    if has_quorum && !named.is_empty() && named.iter().all(|at| is_learner(facts, *at)) {
        return Impact::None;
    }
    // One dead member of an unknown number is no outage.
    let is_counted = is_size_known(facts) || gone > 1 && serving == 0;
    // The API servers are etcd's clients, and stop when they reach no member.
    let are_clients_down = size <= 1 && facts.are_api_servers_down == Some(true);
    let is_unserved = || {
        serving == 0
            && !facts.is_served()
            && (are_clients_down
                || do_all_fail(facts, &is_named)
                || has_leaderless_member(facts, &is_named))
    };
    if is_counted && is_quorum_lost(size, gone) || is_unserved() && !may_serve_without_asker(facts)
    {
        Impact::Outage
    } else if size > 0 && (has_quorum || facts.has_committed()) {
        Impact::Degraded
    } else {
        Impact::Unknown
    }
}

/// Whether the evidence names all voters. The first member of a cluster keeps an initial cluster of
/// one, however many have joined since.
fn is_size_known(facts: &Facts) -> bool {
    let is_unlisted_peer =
        |member: &Member| !member.expected && member.id.is_some() && !facts.is_removed(member);
    match facts.voters() {
        None => false,
        Some(1) if !facts.listed => !facts.members.iter().any(is_unlisted_peer),
        Some(_) => !facts.is_membership_inferred,
    }
}

/// Whether a majority runs and only rejects the asking host's certificate, so that it may be serving.
pub fn may_serve_without_asker(facts: &Facts) -> bool {
    let may_serve = |at: &MemberIndex| {
        facts.rejects_asker(*at)
            && MemberState::of(facts, *at) != MemberState::Missing
            && facts.leaderless().all(|(member, _)| member != Some(*at))
    };
    voters(facts).filter(may_serve).count() >= quorum(voters(facts).count())
}

/// Whether several voters were asked and all failed, for another reason than the asker's own
/// certificate, login or host.
fn do_all_fail(facts: &Facts, is_named: &dyn Fn(MemberIndex) -> bool) -> bool {
    let was_asked = |at: MemberIndex| facts.answers_of(at).next().is_some();
    let is_own_fault =
        |failure: &Failure<'_>| failure.reason.is_some_and(Reason::is_of_credentials);
    // The host of the member at fault may be cut off, and then fails to reach all the others.
    let is_from_named = |answer: &HealthAnswer| answer.asked_by.is_some_and(is_named);
    let is_misdirected = |answer: &HealthAnswer| answer.refused_loopback_port().is_some();
    voters(facts).count() > 1
        && voters(facts).all(was_asked)
        && !facts.health.iter().all(is_from_named)
        && !facts.health.iter().any(is_misdirected)
        && !facts.answered_failures().iter().any(is_own_fault)
}

/// Whether a member has no leader, which fails its clients. That is expected of a member that is
/// itself at fault, and says nothing about the rest.
fn has_leaderless_member(facts: &Facts, is_named: &dyn Fn(MemberIndex) -> bool) -> bool {
    facts.leaderless().any(|(member, _)| {
        member.is_some_and(|at| !is_named(at) && !is_learner(facts, at) && !facts.is_non_member(at))
    })
}
