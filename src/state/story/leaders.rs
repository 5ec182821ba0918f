//! Finds the elections, and the times in which a member had no leader.
//!
//! A member logs `elected leader` whenever it learns of one, also after its own start or a lost
//! connection. So that line alone does not date an election.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    Detail, Happening, Who,
    account::Account,
    runs::Runs,
    spans::{Spans, moved},
    trace::Trace,
};
use crate::{
    catalog::{MessageId, msg},
    diagnosis::{Importance, StoryKind},
    facts::Facts,
    sort::StableSort,
    state::limits::{SEVERE_STALL, START_GRACE},
};

pub(super) const NAMES_LEADER: &[MessageId] =
    &[msg::RAFT_BECAME_LEADER, msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED];

const WITHOUT_LEADER: &[MessageId] = &[
    msg::RAFT_LEADER_LOST,
    msg::RAFT_QUORUM_INACTIVE,
    msg::RAFT_ELECTION_STARTED,
    msg::RAFT_NO_LEADER_PROPOSAL,
    msg::RAFT_NO_LEADER_READ,
    msg::HEALTH_NO_LEADER,
];

/// An election with one split vote takes up to twice the default election timeout.
const ONE_ELECTION: SignedDuration = SignedDuration::from_secs(2);

/// A member without a leader campaigns at least this often: twice the longest election timeout
/// that etcd accepts (`maxElectionMs`).
const MAX_SILENCE: SignedDuration = SignedDuration::from_secs(100);

/// Whether the lines are told as an election, or as a time without a leader.
pub(super) fn tells(trace: &Trace<'_>) -> bool {
    NAMES_LEADER.contains(&trace.message.id) || WITHOUT_LEADER.contains(&trace.message.id)
}

/// A member's line that names the leader of a term.
struct Notice<'a> {
    account: &'a Account<'a>,
    trace: &'a Trace<'a>,
    /// Whether the member was in touch with the cluster just before, so that the leader is new.
    is_prompt: bool,
}

pub(super) fn happenings(members: &[(Account<'_>, Runs)], facts: &Facts) -> Vec<Happening> {
    let mut all = Vec::new();
    let mut terms: BTreeMap<(u64, u64), Vec<Notice<'_>>> = BTreeMap::new();
    for (account, runs) in members {
        let leaderless = without_leader(account, runs);
        let absent = Spans::of(&leaderless, |it| it.length() > ONE_ELECTION);
        let returns = account.times(&[msg::PEER_ACTIVE]);
        let mut led_term = None;
        for trace in account.traces_of(NAMES_LEADER) {
            // A leader that was cut off hears of its successor only when it is back.
            let is_deposed = trace.message.id == msg::RAFT_LEADER_CHANGED && led_term.is_some();
            if trace.message.id == msg::RAFT_BECAME_LEADER || trace.term != led_term {
                led_term = trace.term.filter(|_| trace.message.id == msg::RAFT_BECAME_LEADER);
            }
            let is_prompt = !is_deposed
                && !runs.starting.contain(trace.first)
                && !absent.contain(trace.first)
                && !returns.touch(moved(trace.first, -ONE_ELECTION), trace.first);
            match trace.term.zip(trace.named()) {
                Some(term) => {
                    terms.entry(term).or_default().push(Notice { account, trace, is_prompt });
                }
                None if trace.message.id == msg::RAFT_BECAME_LEADER => {
                    all.push(account.happening(StoryKind::Election, trace));
                }
                None => {}
            }
        }
        all.extend(leaderless.into_iter().filter(|it| !is_ordinary(it, runs)));
    }
    let transfers = transfers(members, facts);
    let raft_lines: BTreeMap<&Who, Spans> = members
        .iter()
        .map(|(it, _)| (&it.who, it.times(&[NAMES_LEADER, WITHOUT_LEADER].concat())))
        .collect();
    for ((term, id), mut notices) in terms {
        notices.stable_sort_by_key(|notice| notice.trace.first);
        let leader = Who::of_id(id, facts);
        if !raft_lines.get(&leader).is_some_and(|own| is_refuted(&notices, &leader, own)) {
            all.extend(of_term(term, &leader, &notices, transfers.get(&leader)));
        }
    }
    all
}

/// Whether a supposed leader logged elections at that time, but not this victory. Raft of 3.1 takes
/// any member that answers with a higher term for the leader.
fn is_refuted(notices: &[Notice<'_>], leader: &Who, own_lines: &Spans) -> bool {
    let is_own = |it: &Notice<'_>| {
        it.account.who == *leader || it.trace.message.id == msg::RAFT_BECAME_LEADER
    };
    !notices.iter().any(is_own)
        && notices.first().is_some_and(|it| own_lines.are_near(it.trace.first, START_GRACE))
}

/// Returns the times at which each member was handed the leadership.
fn transfers(members: &[(Account<'_>, Runs)], facts: &Facts) -> BTreeMap<Who, Spans> {
    let mut times: BTreeMap<Who, Vec<_>> = BTreeMap::new();
    for (account, _) in members {
        for trace in account.traces_of(&[msg::RAFT_TRANSFER_TAKEN, msg::RAFT_TRANSFER_FINISHED]) {
            let successor = match (trace.message.id, trace.named()) {
                (msg::RAFT_TRANSFER_TAKEN, _) => account.who.clone(),
                (msg::RAFT_TRANSFER_FINISHED, Some(id)) => Who::of_id(id, facts),
                _ => continue,
            };
            times.entry(successor).or_default().push((trace.first, trace.last));
        }
    }
    times.into_iter().map(|(who, times)| (who, times.into_iter().collect())).collect()
}

/// Returns the election of a term. A restored cluster counts its terms anew, so there may be more.
fn of_term(
    term: u64,
    leader: &Who,
    notices: &[Notice<'_>],
    transfers: Option<&Spans>,
) -> Vec<Happening> {
    // Raft of 3.4 logs whole seconds.
    const ONE_TRANSFER: SignedDuration = SignedDuration::from_secs(1);
    let Some(first) = notices.first() else { return Vec::new() };
    let mut dating: Vec<&Notice<'_>> =
        notices.iter().filter(|it| it.trace.message.id == msg::RAFT_BECAME_LEADER).collect();
    dating.dedup_by(|next, kept| next.trace.first.duration_since(kept.trace.first) <= ONE_ELECTION);
    if dating.is_empty() {
        let mut earliest = around(notices, first.trace.first);
        if !earliest.any(|it| it.is_prompt || it.account.who == *leader) {
            let (who, trace) = (first.account.who.clone(), first.trace);
            let found = Happening::at(StoryKind::LeaderFound, who, trace.first, trace.first_line);
            return vec![found.with(Detail::Leader(leader.clone()))];
        }
        dating.push(first);
    }
    let election = |notice: &Notice<'_>| {
        let at = notice.trace.first;
        let is_moved = transfers.is_some_and(|it| it.are_near(at, ONE_TRANSFER));
        let kind = if is_moved { StoryKind::LeaderMove } else { StoryKind::Election };
        let mut election = Happening::at(kind, leader.clone(), at, notice.trace.first_line);
        around(notices, at).for_each(|other| election.add_witness(&other.account.who));
        election.with(Detail::Term(term))
    };
    dating.into_iter().map(election).collect()
}

/// Yields the sorted notices that are within [`ONE_ELECTION`] of a time.
fn around<'n, 'a>(
    notices: &'n [Notice<'a>],
    at: Timestamp,
) -> impl Iterator<Item = &'n Notice<'a>> {
    let first = notices.partition_point(|it| it.trace.first < moved(at, -ONE_ELECTION));
    notices.iter().skip(first).take_while(move |it| it.trace.first <= moved(at, ONE_ELECTION))
}

/// Returns the times from the first sign that a member has no leader to the line that names one, or
/// else to the last sign.
fn without_leader(account: &Account<'_>, runs: &Runs) -> Vec<Happening> {
    let (mut all, mut open) = (Vec::new(), None::<Happening>);
    for trace in account.traces.iter().filter(|trace| tells(trace)) {
        all.extend(open.take_if(|it| {
            trace.first.duration_since(it.until) > MAX_SILENCE
                || runs.changes.touch(it.until, trace.first)
        }));
        if NAMES_LEADER.contains(&trace.message.id) {
            all.extend(open.take().map(|time| trace.end(time)));
        } else if let Some(time) = &mut open {
            trace.prolong(time);
        } else if !runs.stopping.contain(trace.first) {
            open = Some(Happening { count: 1, ..account.happening(StoryKind::NoLeader, trace) });
        }
    }
    all.extend(open);
    for brief in all.iter_mut().filter(|it| it.length().unsigned_abs() < SEVERE_STALL) {
        brief.importance = Importance::Minor;
    }
    all
}

/// Whether a time without a leader is as short as that of every election or start.
fn is_ordinary(time: &Happening, runs: &Runs) -> bool {
    let usual = if runs.starting.contain(time.from) { START_GRACE } else { ONE_ELECTION / 2 };
    time.longest.is_some() && time.length() <= usual
}
