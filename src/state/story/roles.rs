//! Finds the times in which a member led, followed or was stopped. A role holds from the line that
//! shows it until any sign that it may have ended, and never before that line.

use std::collections::BTreeSet;

use jiff::{SignedDuration, Timestamp};

use super::{
    Detail, Happening, Who,
    account::Account,
    leaders::{self, NAMES_LEADER},
    runs::Runs,
    spans::{Spans, moved},
    tracks::Tracks,
};
use crate::{
    catalog::msg,
    diagnosis::{Condition, LogState, MsRange, PartState, StoryKind},
    facts::Facts,
    sort::StableSort,
};

/// The finest slices of a log. Within a wider one the order of the lines is lost.
const ONE_SLICE: SignedDuration = SignedDuration::from_secs(1);

/// Raft of 3.1 may take the wrong member for the leader, until its election timeout: 2 s by default.
const MAX_MISTAKE: SignedDuration = SignedDuration::from_secs(3);

/// The state of a member from some line on.
enum Turn {
    /// It knows this leader, in this term.
    Led(Who, Option<u64>),
    Ended,
    Started,
    Unknown,
}

/// The logs of one member.
pub(super) struct Log<'a> {
    pub(super) account: &'a Account<'a>,
    pub(super) runs: &'a Runs,
    /// The times of all lines.
    pub(super) lines: &'a Spans,
    /// The end of all members' logs, and the member's state after it.
    pub(super) at_end: Option<(Timestamp, PartState)>,
}

/// Returns the time and the term of each election.
pub(super) fn elections(all: &[Happening]) -> Vec<(Timestamp, u64)> {
    let term = |it: &Happening| match it.detail {
        Detail::Term(term) => Some((it.from, term)),
        _ => None,
    };
    all.iter().filter_map(term).collect()
}

impl Log<'_> {
    /// Adds the member's roles, and that of its leader if the leader's own log is missing.
    pub(super) fn add_roles(
        &self,
        tracks: &mut Tracks,
        elections: &[(Timestamp, u64)],
        facts: &Facts,
    ) {
        let (who, turns) = (&self.account.who, self.turns(facts));
        let unsure = MsRange::joined([self.blurred(), tracks.track(who).gaps.clone()].concat());
        for (at, (from, turn)) in turns.iter().enumerate() {
            let mut until = self.end_of(*from, turn, turns.get(at + 1)).max(*from);
            match turn {
                Turn::Led(leader, term) => {
                    // A paused or cut-off member learns of a new term only later.
                    let later =
                        elections.iter().skip(elections.partition_point(|it| it.0 <= *from));
                    let mut meanwhile = later.take_while(|it| it.0 < until);
                    until = meanwhile.find(|it| Some(it.1) > *term).map_or(until, |it| it.0);
                    let ranges = MsRange::between(*from, until).between_holes(&unsure);
                    if until.duration_since(*from) > MAX_MISTAKE
                        && tracks.track(leader).logged.is_none()
                    {
                        tracks
                            .track(leader)
                            .roles
                            .entry(Condition::Leader)
                            .or_default()
                            .extend(&ranges);
                    }
                    let role = if leader == who { Condition::Leader } else { Condition::Follower };
                    tracks.track(who).roles.entry(role).or_default().extend(ranges);
                }
                Turn::Ended => {
                    let stopped = tracks.track(who).states.entry(LogState::Stopped).or_default();
                    stopped.push(MsRange::between(*from, until));
                }
                Turn::Started | Turn::Unknown => {}
            }
        }
    }

    /// Returns the last moment at which a turn is known to hold.
    fn end_of(&self, from: Timestamp, turn: &Turn, next: Option<&(Timestamp, Turn)>) -> Timestamp {
        let last_line = |before: Timestamp| {
            let last = self.lines.within(from, before).last();
            last.map_or(from, |(first, last)| if *last <= before { *last } else { *first })
        };
        match (turn, next, self.at_end) {
            (Turn::Ended, Some((at, Turn::Started)), _) => *at,
            (Turn::Ended, None, Some((end, PartState::Stopped | PartState::Refusing))) => end,
            (Turn::Ended, ..) => from,
            // No line shows when the process ended.
            (_, Some((at, Turn::Started)), _) => last_line(moved(*at, -ONE_SLICE)),
            (_, Some((at, _)), _) => *at,
            (_, None, Some((end, PartState::Serves))) => end,
            (_, None, _) => last_line(Timestamp::MAX),
        }
    }

    fn turns(&self, facts: &Facts) -> Vec<(Timestamp, Turn)> {
        let (account, mut turns) = (self.account, Vec::new());
        let wins = account.traces.iter().filter(|it| it.message.id == msg::RAFT_BECAME_LEADER);
        let own_ids: BTreeSet<u64> = wins.filter_map(|it| it.named()).collect();
        let of_raft = account.traces.iter().filter(|it| leaders::tells(it));
        for trace in of_raft.filter(|it| !self.runs.stopping.contain(it.last)) {
            let turn = match trace.named().filter(|_| NAMES_LEADER.contains(&trace.message.id)) {
                Some(id) if own_ids.contains(&id) => Turn::Led(account.who.clone(), trace.term),
                Some(id) => Turn::Led(Who::of_id(id, facts), trace.term),
                None => Turn::Unknown,
            };
            turns.push((trace.last, turn));
        }
        for event in &self.runs.happenings {
            match event.kind {
                StoryKind::Start => turns.push((event.from, Turn::Started)),
                StoryKind::FailedStart => {
                    turns.extend([(event.from, Turn::Started), (event.until, Turn::Ended)]);
                }
                _ if event.detail == Detail::EndNotLogged => {}
                // Several runs, of which the last may still go on.
                _ if event.count > 1 => turns.push((event.until, Turn::Unknown)),
                _ => turns.push((event.until, Turn::Ended)),
            }
        }
        turns.stable_sort_by_key(|(at, _)| *at);
        turns
    }

    /// Returns the times in which the role changed more often than the slices show.
    fn blurred(&self) -> Vec<MsRange> {
        let of_raft = self.account.traces.iter().filter(|it| leaders::tells(it));
        let of_runs = self.runs.happenings.iter().map(|it| (it.from, it.until));
        (of_raft.map(|it| (it.first, it.last)).chain(of_runs))
            .filter(|(first, last)| last.duration_since(*first) > ONE_SLICE)
            .map(|(first, last)| MsRange::between(first, last))
            .collect()
    }
}
