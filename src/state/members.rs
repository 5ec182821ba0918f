//! The state of each member at the end of the evidence.

use crate::facts::{Facts, HealthAnswer, MemberIndex};

/// Whether a member takes part in serving clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberState {
    /// It answered a request that needs a quorum.
    Serves,
    /// Its process does not run.
    Missing,
    /// Neither is shown. A timeout can be the fault of the client or its network.
    Unknown,
}

impl MemberState {
    /// Returns the state of a member.
    pub fn of(facts: &Facts, at: MemberIndex) -> Self {
        let Some(member) = facts.member(at) else { return Self::Unknown };
        if facts.serves(at) {
            return Self::Serves;
        }
        let runs = member.runs.is_some() || facts.answers_of(at).any(HealthAnswer::is_answer);
        let refuses =
            |answer: &HealthAnswer| answer.is_refused() && answer.refused_loopback_port().is_none();
        let is_down = || {
            member.not_running.is_some()
                || member.started.as_ref().is_some_and(|started| !started.value)
                || facts.answers_of(at).any(refuses)
                || facts.last_stop(at).is_some_and(|(_, stop)| stop.message.fatal)
        };
        if facts.halted(at).is_some() || !runs && is_down() { Self::Missing } else { Self::Unknown }
    }
}

/// Whether a member is a learner, which has no vote.
pub fn is_learner(facts: &Facts, at: MemberIndex) -> bool {
    facts.member(at).and_then(|member| member.learner.as_ref()).is_some_and(|known| known.value)
}

/// Yields the voting members, or nothing if the membership is unknown.
pub fn voters(facts: &Facts) -> impl Iterator<Item = MemberIndex> {
    facts.expected().filter(|at| !is_learner(facts, *at))
}
