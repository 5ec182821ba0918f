//! The states of members by the logs alone, for a past moment at which nobody asked them.

use crate::{
    bundle::Quote,
    catalog::{MessageId, messages::Reason, msg},
    diagnosis::{Claim, Margin, PartState, StateAtEnd, Subject},
    facts::{Facts, LostLink, MemberIndex},
    state::{
        impact::quorum,
        members::voters,
        witness::{STARTS, Witness},
    },
};

/// The messages of a member that knows no leader.
const WITHOUT_LEADER: &[MessageId] = &[msg::RAFT_LEADER_LOST, msg::RAFT_ELECTION_STARTED];

/// The messages of a member that has found a leader.
const WITH_LEADER: &[MessageId] =
    &[msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED, msg::RAFT_BECAME_LEADER];

/// The members at the end of their logs.
pub struct LoggedStates<'f> {
    facts: &'f Facts,
    witnesses: Vec<Witness<'f>>,
    down_links: Vec<LostLink>,
}

impl<'f> LoggedStates<'f> {
    /// Reads the states. The log of a member that `is_covered` denies shows only whether it stopped.
    pub fn of(facts: &'f Facts, is_covered: impl Fn(MemberIndex) -> bool) -> Self {
        let mut witnesses = Witness::all(facts);
        witnesses.retain(|witness| witness.member.is_some_and(&is_covered));
        let mut down_links = facts.lost_links();
        down_links.retain(|link| link.up_again.is_none() && facts.last_stop(link.from).is_none());
        Self { facts, witnesses, down_links }
    }

    /// Returns the state of a member that does not serve.
    pub fn state(&self, at: MemberIndex) -> Option<Claim<StateAtEnd>> {
        let (state, quote) = self.fault(at)?;
        Claim::shown_by(Subject::Member(self.facts.key(at)), StateAtEnd { state }, [quote])
    }

    /// Returns the leader that a member follows or is, with the line of the election. A killed
    /// member logs nothing, so one that its peers have lost has no role.
    pub fn leader_of(&self, at: MemberIndex) -> Option<(MemberIndex, &'f Quote)> {
        let witness = self.witness(at).filter(|_| !self.is_missing(at))?;
        let elections = witness.logs().flat_map(|log| log.log.raft.elections());
        let (_, election) = elections.max_by_key(|(term, _)| *term)?;
        let (_, found) = witness.latest(WITH_LEADER)?;
        let is_of_this_run = witness.latest(STARTS).is_none_or(|(_, start)| start.is_before(found));
        let leader = self.facts.member_of_id(election.leader.raw())?;
        (is_of_this_run && !self.is_missing(leader)).then_some((leader, &election.mark.quote))
    }

    /// Returns the margin of a cluster in which some voters are missing, and all others are a
    /// quorum with one leader.
    pub fn reduced_margin(&self) -> Option<Claim<Margin>> {
        let all: Vec<MemberIndex> = voters(self.facts).collect();
        let present = all.iter().filter(|at| !self.is_missing(**at));
        let leaders: Vec<_> = present.map(|at| self.leader_of(*at)).collect::<Option<_>>()?;
        let (leader, _) = leaders.first()?;
        let is_reduced = leaders.len() < all.len() && leaders.iter().all(|(it, _)| it == leader);
        let spare = leaders.len().checked_sub(quorum(all.len())).filter(|_| is_reduced)?;
        let margin = Margin {
            voters: all.len() as u64,
            spare: spare as u64,
            counts_on: Vec::new(),
            slow: Vec::new(),
        };
        Claim::shown_by(Subject::Cluster, margin, leaders.iter().map(|(_, quote)| *quote))
    }

    fn witness(&self, at: MemberIndex) -> Option<&Witness<'f>> {
        self.witnesses.iter().find(|witness| witness.member == Some(at))
    }

    /// A member that is cut off loses all its peers, so only the view of a sound one counts.
    fn is_missing(&self, at: MemberIndex) -> bool {
        let is_lost = |link: &LostLink| link.to == at && self.fault(link.from).is_none();
        self.fault(at).is_some() || self.down_links.iter().any(is_lost)
    }

    fn fault(&self, at: MemberIndex) -> Option<(PartState, &Quote)> {
        let stop = self.facts.last_stop(at).map(|(_, stop)| (PartState::Stopped, &stop.last.quote));
        stop.or_else(|| Some((PartState::Refusing, self.refusal(at)?)))
            .or_else(|| Some((PartState::NoLeader, self.loss_of_leader(at)?)))
    }

    /// Returns a peer's line about a closed port, unless the member has logged anything since.
    fn refusal(&self, at: MemberIndex) -> Option<&Quote> {
        let last = self.witness(at).and_then(Witness::last_line);
        let mut links = self.down_links.iter().filter(|link| link.to == at);
        let link = links.find(|link| {
            link.reasons.contains(&Reason::Refused)
                && last.is_none_or(|last| last.is_before(&link.last))
        })?;
        Some(&link.last.quote)
    }

    fn loss_of_leader(&self, at: MemberIndex) -> Option<&'f Quote> {
        let witness = self.witness(at)?;
        let (_, lost) = witness.latest(WITHOUT_LEADER)?;
        let found = witness.latest(WITH_LEADER);
        found.is_none_or(|(_, found)| found.is_before(lost)).then_some(&lost.quote)
    }
}
