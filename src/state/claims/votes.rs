//! Counts the voters that a write can rely on.

use super::{denies_health, passes_checks};
use crate::{
    diagnosis::{Claim, Code, Confidence, Finding, Impact, Margin, State, Subject},
    facts::{Facts, MemberIndex},
    state::{impact::quorum, members::voters},
};

/// The voters of a cluster, by what is known of them.
#[derive(Debug)]
pub struct Votes {
    /// All voters; empty if the membership is unknown.
    pub voters: Vec<MemberIndex>,
    /// The number of votes that a write needs; 0 if the membership is unknown.
    pub quorum: usize,
    /// The number of voters that passed a health check; `None` if none was asked.
    pub healthy: Option<usize>,
    /// The voters that passed none, but whose peers receive their messages.
    pub still_voting: Vec<MemberIndex>,
}

impl Votes {
    /// Counts the votes at the end of the evidence.
    pub fn of(facts: &Facts) -> Self {
        let voters: Vec<MemberIndex> = voters(facts).collect();
        let was_asked = voters.iter().any(|at| facts.answers_of(*at).next().is_some());
        let (healthy, others): (Vec<MemberIndex>, _) =
            voters.iter().partition(|at| passes_checks(facts, **at));
        let votes = |at: &MemberIndex| was_asked && (facts.serves(*at) || takes_part(facts, *at));
        Self {
            quorum: if voters.is_empty() { 0 } else { quorum(voters.len()) },
            healthy: was_asked.then_some(healthy.len()),
            still_voting: others.into_iter().filter(votes).collect(),
            voters,
        }
    }

    /// Returns the margin, if every voter's state is known and writes have a quorum. A voter that
    /// nobody asked may serve as well.
    pub(super) fn margin(&self, facts: &Facts, findings: &[Finding]) -> Option<Claim<Margin>> {
        // A member that passes one check and fails another may confirm no write.
        if self.voters.iter().any(|at| facts.serves(*at) && denies_health(facts, *at)) {
            return None;
        }
        let answer = |at: &MemberIndex| facts.answers_of(*at).next().map(|answer| &answer.quote);
        let shown = |at: &MemberIndex| answer(at).or(facts.member(*at)?.not_running.as_ref());
        let quotes: Vec<_> = self.voters.iter().map(shown).collect::<Option<_>>()?;
        let spare = (self.healthy? + self.still_voting.len()).checked_sub(self.quorum)?;
        let votes =
            |at: &&MemberIndex| passes_checks(facts, **at) || self.still_voting.contains(*at);
        let keys = self.voters.iter().filter(votes).map(|at| facts.key(*at));
        let slow = keys
            .filter(|key| findings.iter().any(|it| slows_members(it) && it.members.contains(key)));
        let margin = Margin {
            voters: self.voters.len() as u64,
            spare: spare as u64,
            slow: slow.collect(),
            counts_on: self.still_voting.iter().map(|at| facts.key(*at)).collect(),
        };
        Claim::shown_by(Subject::Cluster, margin, quotes).filter(|_| self.voters.len() > 1)
    }
}

/// Whether a member that answers no client still votes, as at its limit of open files.
fn takes_part(facts: &Facts, at: MemberIndex) -> bool {
    let runs = facts.member(at).is_some_and(|it| it.runs.is_some()) && facts.halted(at).is_none();
    // A member without a leader still sends vote requests, but confirms no write.
    runs && facts.takes_part(at) && facts.leaderless().all(|(of, _)| of != Some(at))
}

/// Whether a finding shows that its members are held up at present.
fn slows_members(finding: &Finding) -> bool {
    const SLOWING: [Code; 3] =
        [Code::DISK_SLOW_FSYNC, Code::DISK_SLOW_COMMIT, Code::CPU_STARVATION];
    let is_felt = finding.state == State::Active && finding.impact == Impact::Degraded;
    SLOWING.contains(&finding.code) && is_felt && finding.confidence > Confidence::Low
}
