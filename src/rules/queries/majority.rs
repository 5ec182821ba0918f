//! What clients get while members are missing: the same arithmetic for every rule.

use crate::{
    diagnosis::Impact,
    facts::{Facts, MemberAt},
};

/// Members that can vote on a write: a majority of the voters.
pub(in crate::rules) fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// Whether nobody can give a member a copy of the data: somebody tells that too many are gone, and none answers.
pub(in crate::rules) fn is_beyond_copies(facts: &Facts) -> bool {
    facts.is_headless && !facts.is_served()
}

/// What clients get when these members do not serve.
///
/// degraded while a majority answers healthy, outage when no majority can be left, unknown where the evidence does not say who else there
/// is or how the others are.
pub(in crate::rules) fn impact_without(facts: &Facts, missing: &[MemberAt]) -> Impact {
    let Some(voters) = facts.voters() else { return Impact::Unknown };
    // A member that was made anew has a second row, with its host and another id.
    let is_missing = |at: &MemberAt| missing.iter().any(|gone| gone == at || facts.key(*gone) == facts.key(*at));
    // Who is named and answers well serves still, as with a certificate that ran out while its connections are open.
    let serves = |at: &MemberAt| facts.healthy_answer(*at).is_some();
    let healthy = facts.expected().filter(serves).count();
    // A learner has no vote: without it the cluster is what it was.
    let is_learner = |at: &MemberAt| facts.member(*at).is_some_and(|m| m.learner.as_ref().is_some_and(|learner| learner.value));
    let gone = facts.expected().filter(|at| is_missing(at) && !is_learner(at) && !serves(at)).count();
    if healthy >= quorum(voters) && !missing.is_empty() && missing.iter().all(is_learner) {
        return Impact::None;
    }
    if voters - gone.min(voters) < quorum(voters) {
        Impact::Outage
    } else if healthy >= quorum(voters) || facts.has_committed() {
        Impact::Degraded
    } else {
        Impact::Unknown
    }
}
