//! The states of members by the logs alone, for a past moment at which nobody asked them.

use jiff::SignedDuration;

use crate::{
    bundle::Quote,
    catalog::{MessageId, messages::Reason, msg},
    diagnosis::{Claim, Margin, PartState, StateAtEnd, Subject},
    facts::{Facts, LostLink, MemberIndex},
    parse::logbook::Mark,
    state::{
        impact::{is_quorum_lost, quorum},
        limits::STOP_GRACE,
        members::voters,
        witness::{STARTS, Witness},
    },
};

/// The messages of a member that knows no leader.
const WITHOUT_LEADER: &[MessageId] = &[msg::RAFT_LEADER_LOST, msg::RAFT_ELECTION_STARTED];

/// The messages of a member that has found a leader.
const WITH_LEADER: &[MessageId] =
    &[msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED, msg::RAFT_BECAME_LEADER];

/// Both ends of a cut link notice it within this time: rafthttp's read timeout of 5 s, and a
/// difference between their clocks.
const TIME_TO_NOTICE: SignedDuration = SignedDuration::from_secs(7);

/// The members at the end of their logs.
pub struct LoggedStates<'f> {
    facts: &'f Facts,
    witnesses: Vec<Witness<'f>>,
    down_links: Vec<LostLink>,
}

impl<'f> LoggedStates<'f> {
    /// Reads the states. The log of a member that `is_covered` denies says nothing of its state.
    pub fn of(facts: &'f Facts, is_covered: impl Fn(MemberIndex) -> bool) -> Self {
        let mut witnesses = Witness::all(facts);
        witnesses.retain(|witness| witness.member.is_some_and(&is_covered));
        let mut down_links = facts.lost_links();
        down_links.retain(|link| link.up_again.is_none() && facts.last_stop(link.from).is_none());
        Self { facts, witnesses, down_links }
    }

    /// Returns the state of a member that does not serve.
    pub fn state(&self, at: MemberIndex) -> Option<Claim<StateAtEnd>> {
        let (state, mark) = self.fault(at)?;
        Claim::shown_by(Subject::Member(self.facts.key(at)), StateAtEnd { state }, [&mark.quote])
    }

    /// Returns the leader that a member follows or is, with the line of the election. A killed
    /// member logs nothing, so one that its peers have lost has no role.
    pub fn leader_of(&self, at: MemberIndex) -> Option<(MemberIndex, &'f Quote)> {
        let witness = self.witness(at).filter(|_| !self.is_missing(at))?;
        let elections = witness.logs().flat_map(|log| log.log.raft.elections());
        let (_, election) = elections.max_by_key(|(term, _)| *term)?;
        let leader = self.facts.member_of_id(election.leader.raw())?;
        (has_found_leader(witness) && !self.is_missing(leader))
            .then_some((leader, &election.mark.quote))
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

    /// Whether a member belongs to the cluster, as far as that is known.
    pub fn is_member(&self, at: MemberIndex) -> bool {
        self.facts.member(at).is_some_and(|member| {
            member.expected || self.facts.voters().is_none() && !self.facts.is_removed(member)
        })
    }

    /// Returns the line that shows a member's process gone: its stop, or a closed port while its
    /// own log is silent.
    pub fn end_of(&self, at: MemberIndex) -> Option<&Mark> {
        self.stop(at).or_else(|| self.witness(at).and_then(|_| self.refusal(at)))
    }

    /// Returns the last election of a member that finds no leader, although a quorum has one.
    pub fn isolation_of(&self, at: MemberIndex) -> Option<&Mark> {
        self.vain_election(at).filter(|_| self.is_led())
    }

    /// Returns the voters that keep the cluster from a quorum for longer than an election takes:
    /// those that are gone, if they are enough, and otherwise also those without a leader.
    pub fn without_quorum(&self) -> Option<Vec<(MemberIndex, &Mark)>> {
        let size = self.facts.voters().filter(|_| !self.facts.is_membership_inferred)?;
        let are_elections_vain = voters(self.facts).any(|at| self.vain_election(at).is_some());
        let gone = |at| self.end_of(at).or_else(|| self.silence(at).filter(|_| are_elections_vain));
        [false, true].into_iter().find_map(|counts_leaderless| {
            let leaderless = |at| self.vain_election(at).filter(|_| counts_leaderless);
            let missing =
                voters(self.facts).filter_map(|at| Some((at, gone(at).or(leaderless(at))?)));
            Some(missing.collect::<Vec<_>>()).filter(|all| is_quorum_lost(size, all.len()))
        })
    }

    /// Whether a quorum has a leader, or has lacked one only for as long as an election takes.
    pub fn refutes_outage(&self) -> bool {
        let takes_part = |at: &MemberIndex| {
            let absence = self.end_of(*at).or(self.silence(*at)).or(self.vain_election(*at));
            absence.is_none() && self.witness(*at).is_some_and(has_found_leader)
        };
        let votes = voters(self.facts).filter(takes_part).count();
        self.facts.voters().is_some_and(|size| votes >= quorum(size))
    }

    /// Whether a quorum has followed another leader since the last one stepped down for lack of it.
    pub fn has_replaced_leader(&self) -> bool {
        let resignations = self.facts.sightings(msg::RAFT_QUORUM_INACTIVE);
        let Some(left) = Mark::latest(resignations.map(|(_, seen)| &seen.last)) else {
            return false;
        };
        // The others can elect a successor before the old leader notices that it is alone.
        let follows_successor = |at: &MemberIndex| {
            let found = self.witness(*at).and_then(|witness| witness.latest(WITH_LEADER));
            self.leader_of(*at).is_some()
                && found.is_some_and(|(_, found)| found.since(left) >= Some(-STOP_GRACE))
        };
        let followers = voters(self.facts).filter(follows_successor).count();
        self.facts.voters().is_some_and(|size| followers >= quorum(size))
    }

    fn is_led(&self) -> bool {
        let led = voters(self.facts).filter(|at| self.leader_of(*at).is_some());
        self.facts.voters().is_some_and(|size| led.count() >= quorum(size))
    }

    fn witness(&self, at: MemberIndex) -> Option<&Witness<'f>> {
        self.witnesses.iter().find(|witness| witness.member == Some(at))
    }

    /// A member that is cut off loses all its peers, so only the view of a sound one counts.
    fn is_missing(&self, at: MemberIndex) -> bool {
        let is_lost = |link: &LostLink| link.to == at && self.fault(link.from).is_none();
        self.fault(at).is_some()
            || self.silence(at).is_some()
            || self.down_links.iter().any(is_lost)
    }

    fn fault(&self, at: MemberIndex) -> Option<(PartState, &Mark)> {
        let stop = self.stop(at).map(|mark| (PartState::Stopped, mark));
        stop.or_else(|| Some((PartState::Refusing, self.refusal(at)?)))
            .or_else(|| Some((PartState::NoLeader, self.loss_of_leader(at)?)))
    }

    /// A log that does not reach the moment may lack a later start, so a peer must agree.
    fn stop(&self, at: MemberIndex) -> Option<&Mark> {
        let (_, stop) = self.facts.last_stop(at)?;
        let is_current = self.witness(at).is_some() || self.down_links.iter().any(|it| it.to == at);
        is_current.then_some(&stop.last)
    }

    /// Returns a peer's line about a closed port, unless the member has logged anything since.
    fn refusal(&self, at: MemberIndex) -> Option<&Mark> {
        let last = self.witness(at).and_then(Witness::last_line);
        let mut links = self.down_links.iter().filter(|link| link.to == at);
        let link = links.find(|link| {
            link.reasons.contains(&Reason::Refused)
                && last.is_none_or(|last| last.is_before(&link.last))
        })?;
        Some(&link.last)
    }

    /// Returns the line with which a peer lost a member that has logged nothing since. One that
    /// runs logs the lost link too.
    pub fn silence(&self, at: MemberIndex) -> Option<&Mark> {
        let (last, id) = (self.witness(at)?.last_line()?, self.facts.member(at)?.id);
        let link = self.down_links.iter().find(|link| {
            let has_noticed = self.down_links.iter().any(|it| it.from == at && it.to == link.from);
            link.to == at && !has_noticed
        })?;
        let mut losses = self.witness(link.from)?.sightings(&[msg::PEER_INACTIVE]);
        let (_, loss) = losses.find(|(_, seen)| seen.peer_id() == id)?;
        // A peer without a leader may be the one that is cut off.
        let mut ends = self.witnesses.iter().filter_map(Witness::last_line);
        let is_sure = self.loss_of_leader(link.from).is_none()
            || ends.any(|end| end.since(&loss.last) >= Some(TIME_TO_NOTICE));
        (is_sure && last.since(&loss.last)? < STOP_GRACE).then_some(&loss.last)
    }

    fn loss_of_leader(&self, at: MemberIndex) -> Option<&'f Mark> {
        let witness = self.witness(at)?;
        let (_, lost) = witness.latest(WITHOUT_LEADER)?;
        let found = witness.latest(WITH_LEADER);
        found.is_none_or(|(_, found)| found.is_before(lost)).then_some(lost)
    }

    /// Returns the last of several elections in a row that found no leader.
    fn vain_election(&self, at: MemberIndex) -> Option<&Mark> {
        let mut times = self.witness(at)?.logs().flat_map(|log| log.log.elections.leaderless());
        self.loss_of_leader(at).filter(|_| times.any(|time| time.until.is_none()))
    }
}

/// Whether a member has known a leader since its last start.
fn has_found_leader(witness: &Witness<'_>) -> bool {
    witness.latest(WITH_LEADER).is_some_and(|(_, found)| {
        witness.latest(STARTS).is_none_or(|(_, start)| start.is_before(found))
    })
}
