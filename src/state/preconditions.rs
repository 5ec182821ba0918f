//! The preconditions of steps that stop, remove or replace a member.
//!
//! Each has three answers. If one does not hold, another procedure applies. If one is unknown, its
//! check comes first and the procedure waits.

use std::collections::BTreeSet;

use super::{
    impact::{has_no_copy_source, quorum},
    members,
};
use crate::facts::{Facts, Health, Member, MemberIndex};

/// The answer of the evidence to a precondition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The precondition holds.
    Yes,
    /// The evidence contradicts it.
    No,
    /// The evidence shows neither.
    Unknown,
}

impl Answer {
    /// Evidence against a precondition outweighs evidence for it: a wrong "yes" can destroy data.
    fn from_evidence(is_shown: bool, is_contradicted: bool) -> Self {
        match (is_shown, is_contradicted) {
            (_, true) => Self::No,
            (true, false) => Self::Yes,
            (false, false) => Self::Unknown,
        }
    }
}

/// The preconditions of a step for some members of a cluster.
#[derive(Clone, Copy, Debug)]
pub struct Preconditions<'f> {
    /// The facts from the evidence.
    pub facts: &'f Facts,
    /// The members to act on.
    pub members: &'f [MemberIndex],
}

impl Preconditions<'_> {
    /// Whether the other members have a quorum without the member to act on. Several members are
    /// repaired one at a time, so the answer is "no" only if no single one can be spared.
    pub fn others_have_quorum(&self) -> Answer {
        let facts = self.facts;
        let is_healthy_other =
            |at: &MemberIndex| !self.is_chosen(*at) && facts.healthy_answer(*at).is_some();
        let healthy = facts.expected().filter(is_healthy_other).count();
        let is_left = |at: &&MemberIndex| {
            !(self.members.len() == 1 && self.is_chosen(**at) || is_stopped(facts, **at))
        };
        let voters = known_voters(facts);
        let are_too_few =
            voters.len() > 1 && voters.iter().filter(is_left).count() < quorum(voters.len());
        Answer::from_evidence(
            facts.voters().is_some_and(|voters| healthy >= quorum(voters)),
            are_too_few || has_no_copy_source(facts) || self.has_other_copy() == Answer::No,
        )
    }

    /// Whether a majority of several voters answered healthy, the members to act on included.
    pub fn is_quorum_shown(&self) -> bool {
        let facts = self.facts;
        let healthy = facts.expected().filter(|at| facts.healthy_answer(*at).is_some()).count();
        facts.voters().is_some_and(|voters| voters > 1 && healthy >= quorum(voters))
    }

    /// Whether the cluster has another member, so that the member to act on is not the only copy of
    /// the data.
    pub fn has_other_copy(&self) -> Answer {
        let facts = self.facts;
        let rows =
            (0..facts.members.len()).filter(|at| !facts.is_non_member(*at) || self.is_chosen(*at));
        let keys: BTreeSet<_> = rows.map(|at| facts.key(at)).collect();
        let is_alone =
            facts.voters() == Some(1) && !facts.is_membership_inferred && keys.len() == 1;
        let serves_elsewhere = || {
            !self.members.is_empty()
                && facts
                    .expected()
                    .any(|at| !self.is_chosen(at) && facts.healthy_answer(at).is_some())
        };
        Answer::from_evidence(known_voters(facts).len() > 1 || serves_elsewhere(), is_alone)
    }

    /// Whether the member to act on is in the member list that the other members have.
    pub fn is_listed(&self) -> Answer {
        let facts = self.facts;
        let has_id = |at: &MemberIndex| facts.id_among_others(*at).is_some();
        let mut chosen = self.members.iter().filter_map(|at| facts.member(*at));
        Answer::from_evidence(
            facts.listed && !self.members.is_empty() && self.members.iter().all(has_id),
            chosen.any(|member| facts.is_removed(member)),
        )
    }

    /// Whether etcd's own evidence shows the platform that runs it. The evidence can only be silent
    /// about that, so the answer is never "no".
    pub fn is_platform_known(&self) -> Answer {
        Answer::from_evidence(self.facts.platform.is_some(), false)
    }

    /// Whether this is one of the members to act on. A recreated member can have a second entry
    /// with the same key.
    pub fn is_chosen(&self, at: MemberIndex) -> bool {
        self.members.iter().any(|chosen| self.facts.key(*chosen) == self.facts.key(at))
    }
}

/// Returns all voters, or nothing if the membership is uncertain. Learners are left out: a restore
/// makes every member a voter.
pub fn known_voters(facts: &Facts) -> Vec<MemberIndex> {
    // The flags of a cluster's first member name that member alone, also after others have joined.
    let has_strangers = !facts.listed
        && facts
            .members
            .iter()
            .any(|member| !member.expected && member.possible_matches.is_empty());
    if facts.is_membership_inferred && !has_settings_of_all_asked(facts) || has_strangers {
        return Vec::new();
    }
    members::voters(facts).collect()
}

/// Whether three or more members were asked, and the name and peer URL of each are known. When no
/// member can start, nobody prints a member list, but `collect` asks all members that the settings
/// name, and the bundle of each host has the rest.
fn has_settings_of_all_asked(facts: &Facts) -> bool {
    let is_known = |member: &Member| member.name.is_some() && !member.peers.is_empty();
    facts.expected().count() >= 3
        && facts.expected().all(|at| facts.member(at).is_some_and(is_known))
}

/// Whether the member's host shows it stopped, or it was unreachable.
pub fn is_down(facts: &Facts, at: MemberIndex) -> bool {
    facts.member(at).is_some_and(|member| member.not_running.is_some())
        || facts.answers_of(at).any(|answer| answer.health == Health::Unreachable)
}

/// Whether a member cannot vote: it is down, it never started, or it was asked and gave no sign of
/// life.
fn is_stopped(facts: &Facts, at: MemberIndex) -> bool {
    let mut answers = facts.answers_of(at).peekable();
    let is_silent = answers.peek().is_some() && !answers.any(|answer| answer.is_answer());
    let is_unstarted =
        facts.member(at).and_then(|member| member.started.as_ref()).is_some_and(|it| !it.value);
    facts.healthy_answer(at).is_none()
        && (is_down(facts, at) || (is_silent || is_unstarted) && !facts.is_running(at))
}
