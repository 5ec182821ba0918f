//! The quorum, and the impact on clients while members are missing.

use crate::{
    diagnosis::Impact,
    facts::{Facts, MemberIndex},
};

/// Returns the number of votes that a write needs: a majority of the voters.
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// Whether no member can supply a copy of the data: too many are reported lost, and none responds.
pub fn has_no_copy_source(facts: &Facts) -> bool {
    facts.is_quorum_loss_reported && !facts.is_served()
}

/// Returns the impact on clients when these members do not serve.
///
/// It is degraded while a quorum is healthy, an outage if no quorum can remain, and unknown if the
/// other members or their state are unknown.
pub fn impact_without(facts: &Facts, missing: &[MemberIndex]) -> Impact {
    let Some(voters) = facts.voters() else { return Impact::Unknown };
    // A recreated member has a second entry with the same host and a new ID.
    let is_missing = |at: &MemberIndex| {
        missing.iter().any(|gone| gone == at || facts.key(*gone) == facts.key(*at))
    };
    // An affected member that is healthy still serves, for example on connections opened before its
    // certificate expired.
    let serves = |at: &MemberIndex| facts.healthy_answer(*at).is_some();
    let healthy = facts.expected().filter(serves).count();
    // A learner has no vote: without it the cluster is what it was.
    let is_learner = |at: &MemberIndex| {
        facts.member(*at).is_some_and(|m| m.learner.as_ref().is_some_and(|learner| learner.value))
    };
    let gone =
        facts.expected().filter(|at| is_missing(at) && !is_learner(at) && !serves(at)).count();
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
