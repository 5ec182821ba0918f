//! Finds the times in which members could not reach a peer, and puts each on the lost member.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    Detail, Happening, Who,
    account::Account,
    happening::joined,
    leaders,
    runs::Runs,
    spans::{Spans, moved},
    trace::Trace,
};
use crate::{
    catalog::{messages::Class, msg},
    diagnosis::StoryKind,
    facts::Facts,
    parse::logbook::bursts::MAX_GAP,
    sort::StableSort,
    state::limits::{QUIET_TIME, START_GRACE, STOP_GRACE},
};

/// Complaints about an unreachable peer are at most this far apart: twice the interval of etcd's
/// prober (`statusMonitoringInterval`).
const MAX_SILENCE: SignedDuration = SignedDuration::from_secs(60);

/// Members notice a closed connection within this time of each other: the default heartbeat interval.
const SAME_MOMENT: SignedDuration = SignedDuration::from_millis(100);

/// Whether the lines are told as the loss or the return of a peer.
pub(super) fn tells(trace: &Trace<'_>) -> bool {
    matches!(trace.message.class, Class::PeerDown | Class::PeerUp)
}

/// Returns the losses and returns. `known` are the elections and the changes of members.
pub(super) fn happenings(
    members: &[(Account<'_>, Runs)],
    known: &[Happening],
    facts: &Facts,
) -> Vec<Happening> {
    let mut losses = Vec::new();
    for (account, runs) in members {
        let mut by_peer: BTreeMap<u64, Vec<&Trace<'_>>> = BTreeMap::new();
        for trace in account.traces.iter().filter(|trace| tells(trace)) {
            trace.peer_id().into_iter().for_each(|id| by_peer.entry(id).or_default().push(trace));
        }
        for (id, traces) in by_peer {
            losses.extend(of_link(account, runs, &Who::of_id(id, facts), &traces));
        }
    }
    // A removed member loses all its peers.
    let removals = Spans::by_member(known, |it| it.kind == StoryKind::MemberRemoved);
    losses.retain(|loss: &Happening| {
        let own = loss.seen_by.first().and_then(|witness| removals.get(witness));
        own.is_none_or(|own| !own.are_near(loss.from, STOP_GRACE))
    });
    let mut losses = joined(losses, SAME_MOMENT, u64::max);
    let are_mirrored: Vec<bool> = losses.iter().map(|it| is_mirrored(it, &losses)).collect();
    let mut are_mirrored = are_mirrored.into_iter();
    losses.retain(|_| are_mirrored.next() == Some(false));
    let ends = members.iter().flat_map(|(account, _)| &account.traces);
    let ends: BTreeMap<_, _> = ends
        .filter(|trace| trace.message.class == Class::PeerUp)
        .map(|trace| ((trace.first_line.line(), trace.first_line.path()), trace))
        .collect();
    let mut returns = Vec::new();
    for loss in &mut losses {
        // One peer may have it back while another still complains.
        match loss.lines.last().and_then(|line| ends.get(&(line.line(), line.path()))) {
            Some(end) => returns.push(Happening {
                seen_by: loss.seen_by.clone(),
                ..Happening::at(StoryKind::PeerBack, loss.who.clone(), end.first, end.first_line)
            }),
            None => loss.longest = None,
        }
    }
    let told = Spans::by_member(&losses, |it| it.length() > STOP_GRACE);
    let mut elections: Vec<&Happening> =
        known.iter().filter(|it| it.kind == StoryKind::Election).collect();
    elections.stable_sort_by_key(|it| it.from);
    let unaware =
        members.iter().flat_map(|(account, runs)| deposed_unaware(account, runs, &elections));
    losses.extend(
        unaware.filter(|it| told.get(&it.who).is_none_or(|own| !own.touch(it.from, it.until))),
    );
    losses.extend(returns);
    losses
}

/// Returns the times from the election of a leader's successor until the leader noticed. A frozen
/// process keeps its connections, so this may be all that shows it.
fn deposed_unaware(account: &Account<'_>, runs: &Runs, elections: &[&Happening]) -> Vec<Happening> {
    let (mut all, mut victory) = (Vec::new(), None::<&Trace<'_>>);
    for trace in account.traces.iter().filter(|it| leaders::tells(it)) {
        let is_next = |won: &mut &Trace<'_>| {
            trace.term != won.term || !leaders::NAMES_LEADER.contains(&trace.message.id)
        };
        if let Some(won) = victory.take_if(is_next)
            && let Some(next) = elections.get(elections.partition_point(|it| it.from <= won.last))
            && is_missed(next, won, trace)
            && next.who != account.who
            && !runs.changes.touch(won.last, trace.first)
        {
            let mut loss = Happening::at(
                StoryKind::PeerLoss,
                account.who.clone(),
                next.from,
                next.lines.first().unwrap_or(trace.first_line),
            );
            std::iter::once(&next.who).chain(&next.seen_by).for_each(|who| loss.add_witness(who));
            all.push(trace.end(loss));
        }
        if trace.message.id == msg::RAFT_BECAME_LEADER {
            victory = Some(trace);
        }
    }
    all
}

/// Whether an election ended the term that was `won`, well before the old leader `noticed`. Clocks
/// differ by up to a second before etcd reports it, and dates may be in whole seconds.
fn is_missed(election: &Happening, won: &Trace<'_>, noticed: &Trace<'_>) -> bool {
    let delay = noticed.first.duration_since(election.from);

    matches!(election.detail, Detail::Term(term) if Some(term) > won.term && Some(term) <= noticed.term)
        && delay >= STOP_GRACE
        && delay <= QUIET_TIME
}

/// Returns the times in which one member had lost one peer.
fn of_link(
    account: &Account<'_>,
    runs: &Runs,
    peer: &Who,
    traces: &[&Trace<'_>],
) -> Vec<Happening> {
    let (mut all, mut open) = (Vec::new(), None::<Happening>);
    // etcd logs each change between active and inactive, so silence does not end an inactive time.
    let mut is_inactive = false;
    let mut up_at = Timestamp::MIN;
    for trace in traces {
        all.extend(open.take_if(|it| {
            !is_inactive && trace.first.duration_since(it.until) > MAX_SILENCE
                || runs.changes.touch(it.until, trace.first)
        }));
        is_inactive &= open.is_some();
        let id = trace.message.id;
        if trace.message.class == Class::PeerUp {
            all.extend(open.take().map(|loss| trace.end(loss)));
            up_at = trace.first;
            continue;
        }
        is_inactive |= id == msg::PEER_INACTIVE;
        if let Some(loss) = &mut open {
            trace.prolong(loss);
        } else if !is_stale(trace, up_at) && !runs.stopping.contain(trace.first) {
            let loss = Happening { count: 1, ..trace.happening(StoryKind::PeerLoss, peer) };
            open.insert(loss).add_witness(&account.who);
        }
    }
    all.extend(open);
    // A starting member has not reached its peers yet.
    all.retain(|loss| !runs.starting.contain(loss.from) || loss.length() > START_GRACE);
    all
}

/// Whether a complaint is about the time before the peer came back at `up_at`: an old stream that
/// is closed, or a probe that was under way.
fn is_stale(trace: &Trace<'_>, up_at: Timestamp) -> bool {
    let age = trace.last.duration_since(up_at);
    match trace.message.id {
        msg::PEER_INACTIVE => false,
        msg::PEER_STREAM_LOST => age <= STOP_GRACE,
        _ => age <= MAX_GAP,
    }
}

/// Whether only members that were cut off themselves saw a loss: more peers had lost each of them.
/// `losses` are sorted by member and time.
fn is_mirrored(loss: &Happening, losses: &[Happening]) -> bool {
    let (from, until) = (moved(loss.from, MAX_GAP), moved(loss.until, -MAX_GAP));
    let was_cut_off = |witness: &Who| {
        let begun = losses.partition_point(|it| (&it.who, it.from) <= (witness, from));
        let earlier = losses.iter().take(begun).rev();
        let mut own = earlier.take_while(|it| it.who == *witness && it.until >= until);
        // A member that comes back first closes its dead connections.
        let is_return = |own: &Happening| {
            loss.length() <= SAME_MOMENT && own.length() > STOP_GRACE && loss.longest.is_some()
        };
        own.any(|it| {
            (it.seen_by.len() > loss.seen_by.len() || is_return(it))
                && it.seen_by.contains(&loss.who)
        })
    };
    !loss.seen_by.is_empty() && loss.seen_by.iter().all(was_cut_off)
}
