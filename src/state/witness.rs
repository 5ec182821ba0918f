//! The logs of one member, with the times at which it started, served and stopped.

use std::cell::OnceCell;

use jiff::SignedDuration;

use super::limits::{START_GRACE, STOP_GRACE};
use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting, bursts::SLOW_REQUESTS},
    },
    sort::StableSort,
};

/// The messages logged once per start: by zap, and by older releases.
pub const STARTS: &[MessageId] = &[msg::START_SERVER, msg::START_VERSION];

/// Messages that a starting member logs only after a quorum has accepted its first write.
pub const PUBLISHED: &[MessageId] = &[msg::SERVING_PUBLISHED, msg::SERVING_READY];

/// Messages that only a running server logs, besides those of raft, a start and a stop.
const OF_SERVERS: &[MessageId] = &[
    msg::INDEX_COMPACTED,
    msg::DB_COMPACTION_FINISHED,
    msg::HEALTH_OK,
    msg::SNAPSHOT_TRIGGERED,
    msg::WAL_SLOW_FSYNC,
    msg::READINDEX_TIMEOUT,
];

/// One member's own account of its state: all its logs, or one log whose member is unknown.
#[derive(Clone, Debug)]
pub struct Witness<'f> {
    /// The member, if it is known.
    pub member: Option<MemberIndex>,
    logs: Vec<&'f MemberLog>,
    /// The runs, computed on first use.
    runs: OnceCell<Vec<Run>>,
}

/// One run of a member's process.
#[derive(Clone, Copy, Debug)]
pub struct Run {
    /// The time of the orderly stop before the start, or else of the start.
    pub down_since: When,
    /// The time of the start.
    pub started: When,
    /// The time at which the member published itself, which needs a quorum.
    pub served: Option<When>,
    /// The time at which an orderly stop began.
    pub stopped: Option<When>,
}

impl<'f> Witness<'f> {
    /// Returns the logs that etcd servers wrote, grouped by member.
    pub fn all(facts: &'f Facts) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for log in facts.logs.iter().filter(|log| is_of_server(log)) {
            match all.iter_mut().find(|known| log.member.is_some() && known.member == log.member) {
                Some(known) => known.logs.push(log),
                None => {
                    all.push(Self { member: log.member, logs: vec![log], runs: OnceCell::new() })
                }
            }
        }
        all
    }

    /// Returns the account that a log belongs to, or `None` if no etcd server wrote it.
    pub fn of(facts: &'f Facts, log: &'f MemberLog) -> Option<Self> {
        let is_own = |other: &&MemberLog| {
            std::ptr::eq(*other, log) || log.member.is_some() && other.member == log.member
        };
        let logs = facts.logs.iter().filter(is_own).filter(|log| is_of_server(log));
        is_of_server(log).then(|| Self {
            member: log.member,
            logs: logs.collect(),
            runs: OnceCell::new(),
        })
    }

    /// Returns the account of a member, if the evidence has its log.
    pub fn of_member(facts: &'f Facts, at: MemberIndex) -> Option<Self> {
        facts.logs.iter().filter(|log| log.member == Some(at)).find_map(|log| Self::of(facts, log))
    }

    /// Returns the member's logs.
    pub fn logs(&self) -> impl Iterator<Item = &'f MemberLog> {
        self.logs.iter().copied()
    }

    /// Yields the sightings of some messages, each with its log.
    pub fn sightings(
        &self,
        ids: &[MessageId],
    ) -> impl Iterator<Item = (&'f MemberLog, &'f Sighting)> {
        self.logs().flat_map(move |log| log.log.sightings_among(ids).map(move |seen| (log, seen)))
    }

    /// Returns the latest line with one of the messages.
    pub fn latest(&self, ids: &[MessageId]) -> Option<(&'f MemberLog, &'f Mark)> {
        let lines = self.sightings(ids).map(|(log, seen)| (log, &seen.last));
        lines.reduce(|a, b| if a.1.is_before(b.1) { b } else { a })
    }

    /// Returns the member's latest dated line.
    pub fn last_line(&self) -> Option<&'f Mark> {
        Mark::latest(self.logs().filter_map(|log| log.log.last.as_ref()))
    }

    /// Returns the recent times of a message, oldest first.
    pub fn times(&self, id: MessageId) -> Vec<When> {
        let seen = self.logs().flat_map(|log| log.log.sightings_of(id));
        let seen = seen.flat_map(|seen| seen.pace.recent());
        in_order(seen.map(|occurrence| occurrence.when).collect())
    }

    /// Returns the times of orderly stops. A program that embeds etcd gets the signal itself, and
    /// etcd only logs that it is closed.
    fn stops(&self) -> Vec<When> {
        in_order(
            [msg::STOP_SIGNAL, msg::STOP_CLOSING].iter().flat_map(|id| self.times(*id)).collect(),
        )
    }

    /// Returns the recent runs of the member's process, oldest first.
    pub fn runs(&self) -> &[Run] {
        self.runs.get_or_init(|| self.find_runs())
    }

    fn find_runs(&self) -> Vec<Run> {
        let starts = STARTS.iter().map(|id| self.times(*id)).find(|times| !times.is_empty());
        let starts = starts.unwrap_or_default();
        let served = in_order(PUBLISHED.iter().flat_map(|id| self.times(*id)).collect());
        let stops = self.stops();
        let first_between = |times: &[When], from: Option<&When>, until: Option<&When>| {
            let first =
                from.map_or(times.first(), |from| first_from(times, from, SignedDuration::ZERO));
            first.copied().filter(|when| {
                until.is_none_or(|until| is_at_least(until, when, SignedDuration::ZERO))
            })
        };
        let run = |(at, started): (usize, &When)| {
            let (previous, next) =
                (at.checked_sub(1).and_then(|at| starts.get(at)), starts.get(at + 1));
            Run {
                down_since: first_between(&stops, previous, Some(started)).unwrap_or(*started),
                started: *started,
                served: first_between(&served, Some(started), next),
                stopped: first_between(&stops, Some(started), next),
            }
        };
        starts.iter().enumerate().map(run).collect()
    }

    /// Whether a time lies in an orderly stop or in a start, after which the member served. `grace`
    /// is how long after that the start still lasts, at least [`START_GRACE`].
    pub fn was_restarting(&self, when: &When, grace: SignedDuration) -> bool {
        let runs = self.runs();
        let begun = runs.partition_point(|run| is_at_least(when, &run.down_since, -STOP_GRACE));
        // The grace of one start can reach into the next.
        runs.iter().take(begun).rev().take(2).any(|run| {
            run.served.is_some_and(|served| is_at_least(&served, when, -grace.max(START_GRACE)))
        })
    }
}

/// Returns the first of the sorted `times` that is at least `span` after `from`.
pub fn first_from<'t>(times: &'t [When], from: &When, span: SignedDuration) -> Option<&'t When> {
    times.get(times.partition_point(|when| !is_at_least(when, from, span)))
}

/// Whether `later` is known to be at least `span` after `earlier`.
pub fn is_at_least(later: &When, earlier: &When, span: SignedDuration) -> bool {
    later.difference_in_text(earlier).is_some_and(|gap| gap >= span)
}

/// Sorts dates, also across New Year.
pub fn in_order(mut times: Vec<When>) -> Vec<When> {
    let key = When::sort_key_among(&mut times.iter().copied());
    times.stable_sort_by_key(|when| key(*when));
    times
}

/// Whether a log has lines that only an etcd server writes. Clients log etcd's errors too.
pub fn is_of_server(log: &MemberLog) -> bool {
    let is_of_server = |seen: &Sighting| {
        let id = seen.message.id;
        matches!(seen.message.class, Class::Serving | Class::Stop | Class::PeerUp | Class::PeerDown)
            || [STARTS, OF_SERVERS, SLOW_REQUESTS].iter().any(|ids| ids.contains(&id))
            || id.as_str().starts_with("raft-")
    };
    !log.is_prose && log.log.first.is_some() && log.log.sightings().any(is_of_server)
}
