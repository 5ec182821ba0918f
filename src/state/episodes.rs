//! Finds episodes in the members' logs: stalls, restarts, lost peers and changes of the leader, each with its
//! times.

use std::{cell::LazyCell, time::Duration};

use jiff::SignedDuration;

use super::{
    limits::{
        MAX_STALL, MIN_RECURRENCES, PLANNED_ELECTION_TIME, SEVERE_STALL, START_GRACE, STOP_GRACE,
    },
    witness::{Run, STARTS, Witness, first_from, in_order, is_at_least},
};
use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{
            Mark,
            bursts::{MAX_GAP, SLOW_REQUESTS},
        },
    },
    sort::StableSort,
    text::Untrusted,
};

/// etcd's `ReqTimeout` with the default election timeout.
pub(super) const REQUEST_TIMEOUT: SignedDuration = SignedDuration::from_secs(7);

/// The kinds of episodes, causes before their consequences.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A member that served ended without a stop signal, and was started again.
    Crash,
    /// A member that served was stopped by a signal, and started again.
    Restart,
    /// A member stalled, as shown by lines of any kind.
    Stall,
    /// WAL fsyncs took a second or more.
    DiskStall,
    /// A member lost its connection to one peer, but not because a log shows a start or a stop.
    PeerLoss,
    /// The leadership was transferred, but not because the leader stopped.
    LeaderMove,
    /// A leader was elected, but not because of a start, a stop or a transfer.
    Election,
    /// Requests took a second or more, or timed out.
    RequestStall,
}

impl Kind {
    /// Whether the member ran, but was held up.
    pub fn is_stall(self) -> bool {
        matches!(self, Self::Stall | Self::DiskStall | Self::RequestStall)
    }

    /// Returns the name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Crash => "crash",
            Self::Restart => "restart",
            Self::Stall => "stall",
            Self::DiskStall => "disk-stall",
            Self::PeerLoss => "peer-loss",
            Self::LeaderMove => "leader-move",
            Self::Election => "election",
            Self::RequestStall => "request-stall",
        }
    }
}

/// Bad observations of one kind and member that follow each other closely.
#[derive(Clone, Debug)]
pub struct Episode<'f> {
    /// The beginning.
    pub from: When,
    /// The time of the last observation.
    pub until: When,
    /// The duration of the slowest operation.
    pub longest: Option<Duration>,
    /// Whether requests failed, or the member's process ended.
    pub has_failures: bool,
    /// The longest time in which one request after the other timed out.
    timeouts_for: SignedDuration,
    /// The id of the peer whose connection was lost.
    peer: Option<&'f Untrusted>,
    /// The log that shows the episode.
    pub log: &'f MemberLog,
    /// The line of the slowest operation, or else the latest line of this kind.
    pub mark: &'f Mark,
}

impl<'f> Episode<'f> {
    pub(super) fn at(when: When, (log, mark): (&'f MemberLog, &'f Mark)) -> Self {
        Self {
            from: when,
            until: when,
            longest: None,
            has_failures: false,
            timeouts_for: SignedDuration::ZERO,
            peer: None,
            log,
            mark,
        }
    }

    /// Returns the member whose connection was lost.
    pub fn lost_member(&self, facts: &Facts) -> Option<MemberIndex> {
        facts.member_of_id(self.peer?.raw())
    }

    /// Returns how long the episode lasted.
    pub fn length(&self) -> SignedDuration {
        self.until.difference(&self.from).unwrap_or_default()
    }

    /// Returns how long requests were held up. A request waits only until its timeout, so if
    /// timeouts fill most of the episode, the stall is as long as the episode.
    pub fn stall(&self) -> Option<Duration> {
        // The first request to time out had waited as long as the others.
        let blocked = self.timeouts_for.saturating_add(REQUEST_TIMEOUT);
        let is_continuous =
            self.timeouts_for.is_positive() && blocked.saturating_mul(2) >= self.length();
        self.longest.max(is_continuous.then(|| self.length().unsigned_abs()))
    }

    /// Whether clients got errors, as opposed to late answers.
    pub fn is_severe(&self) -> bool {
        self.has_failures || self.longest.is_some_and(|took| took >= SEVERE_STALL)
    }

    /// Whether two episodes are at most `gap` apart.
    pub fn is_near(&self, other: &Self, gap: SignedDuration) -> bool {
        is_at_least(&self.until, &other.from, -gap) && is_at_least(&other.until, &self.from, -gap)
    }
}

/// Sorts episodes, and joins those that are at most `gap` apart.
pub fn joined(mut episodes: Vec<Episode<'_>>, gap: SignedDuration) -> Vec<Episode<'_>> {
    let key = When::sort_key_among(&mut episodes.iter().map(|episode| episode.from));
    episodes.stable_sort_by_cached_key(|episode| key(episode.from));
    let mut out: Vec<Episode<'_>> = Vec::new();
    for episode in episodes {
        let Some(last) = out.last_mut().filter(|last| last.is_near(&episode, gap)) else {
            out.push(episode);
            continue;
        };
        if is_at_least(&episode.until, &last.until, SignedDuration::ZERO) {
            last.until = episode.until;
        }
        last.peer = last.peer.filter(|peer| Some(*peer) == episode.peer);
        last.has_failures |= episode.has_failures;
        last.timeouts_for = last.timeouts_for.max(episode.timeouts_for);
        if episode.longest > last.longest {
            (last.longest, last.log, last.mark) = (episode.longest, episode.log, episode.mark);
        }
    }
    out
}

impl<'f> Witness<'f> {
    /// Returns the member's episodes of one kind, oldest first. `all` are the accounts of all
    /// members, since an election can be caused by any of them.
    pub fn episodes(&self, kind: Kind, all: &[Witness<'f>]) -> Vec<Episode<'f>> {
        match kind {
            Kind::Crash => self.restarts(true),
            Kind::Restart => self.restarts(false),
            Kind::Stall => self.stalls(),
            Kind::PeerLoss => self.peer_losses(all),
            Kind::DiskStall => joined(self.bursts(&[msg::WAL_SLOW_FSYNC]), MAX_GAP),
            Kind::LeaderMove => self.moves(all),
            Kind::Election => self.elections(all),
            Kind::RequestStall => self.request_stalls(),
        }
    }

    fn bursts(&self, ids: &[MessageId]) -> Vec<Episode<'f>> {
        let bursts = self.sightings(ids).flat_map(|(log, seen)| {
            let has_failures = seen.message.id == msg::READINDEX_TIMEOUT;
            seen.bursts.iter().map(move |burst| Episode {
                from: burst.from,
                until: burst.until,
                longest: burst.longest,
                has_failures,
                timeouts_for: burst
                    .until
                    .difference(&burst.from)
                    .filter(|_| has_failures)
                    .unwrap_or_default(),
                log,
                peer: None,
                mark: &burst.mark,
            })
        });
        bursts.collect()
    }

    /// Requests that wait for a member to start belong to that start.
    fn request_stalls(&self) -> Vec<Episode<'f>> {
        let mut bursts = self.bursts(SLOW_REQUESTS);
        bursts.extend(self.bursts(&[msg::READINDEX_TIMEOUT]));
        let mut stalls = joined(bursts, MAX_GAP);
        stalls.retain(|stall| {
            stall.longest.is_none_or(|took| took <= MAX_STALL)
                && !(self.was_restarting(&stall.from, START_GRACE)
                    && self.was_restarting(&stall.until, START_GRACE))
        });
        stalls
    }

    /// Returns the starts after a crash, or else those after an orderly stop. Attempts to start that
    /// never served are one outage, and no episodes of their own.
    fn restarts(&self, is_crash: bool) -> Vec<Episode<'f>> {
        let is_one_etcd = self.logs().all(MemberLog::shows_runs_of_one_etcd);
        let Some(line) = self.latest(STARTS).filter(|_| is_one_etcd) else {
            return Vec::new();
        };
        let runs = self.runs();
        let pairs = runs.iter().zip(runs.iter().skip(1));
        let ended =
            pairs.filter(|(run, _)| run.served.is_some() && run.stopped.is_none() == is_crash);
        let episode = |when| Episode { has_failures: is_crash, ..Episode::at(when, line) };
        let ended: Vec<_> = ended.collect();
        // Failed starts before a series of crashes are another fault. Without such a series they
        // count, so that a member that keeps exiting is never taken for sound.
        let seen = self.sightings(&[msg::START_LISTENER_FAILED]);
        let times = seen.flat_map(|(_, seen)| [seen.first.when, seen.last.when]);
        let failures = in_order(times.flatten().collect());
        let failed = ended.iter().take_while(|(run, _)| fails_at_once(run, &failures)).count();
        let skipped = if ended.len() >= failed + MIN_RECURRENCES { failed } else { 0 };
        ended.into_iter().skip(skipped).map(|(_, next)| episode(next.started)).collect()
    }

    /// Returns the losses of the peer that was lost most often.
    fn peer_losses(&self, all: &[Witness<'f>]) -> Vec<Episode<'f>> {
        let restarts = LazyCell::new(|| {
            times_of(all, &[msg::STOP_SIGNAL, msg::START_SERVER, msg::START_VERSION])
        });
        let by_peer = self.sightings(&[msg::PEER_INACTIVE]).map(|(log, seen)| {
            let times = seen.pace.recent().map(|loss| loss.when);
            let losses = times.filter(|when| !is_near_any(when, &restarts));
            let loss =
                |when| Episode { peer: seen.peer.as_ref(), ..Episode::at(when, (log, &seen.last)) };
            joined(losses.map(loss).collect(), MAX_GAP)
        });
        by_peer.max_by_key(Vec::len).unwrap_or_default()
    }

    /// Returns the transfers that this member took part in.
    fn moves(&self, all: &[Witness<'f>]) -> Vec<Episode<'f>> {
        let restarts = LazyCell::new(|| times_of(all, &[msg::STOP_SIGNAL, msg::PEER_INACTIVE]));
        let moves = [msg::RAFT_TRANSFER_STARTED, msg::RAFT_TRANSFER_TAKEN].map(|id| {
            let line = self.latest(&[id]);
            let times = self.times(id).into_iter().filter(|when| !is_near_any(when, &restarts));
            times.filter_map(|when| Some(Episode::at(when, line?))).collect::<Vec<_>>()
        });
        joined(moves.concat(), SignedDuration::ZERO)
    }

    fn elections(&self, all: &[Witness<'f>]) -> Vec<Episode<'f>> {
        const REASONS: &[MessageId] = &[
            msg::START_SERVER,
            msg::START_VERSION,
            msg::SERVING_PUBLISHED,
            msg::STOP_SIGNAL,
            msg::PEER_INACTIVE,
            msg::RAFT_TRANSFER_STARTED,
            msg::RAFT_TRANSFER_TAKEN,
        ];
        let reasons = LazyCell::new(|| times_of(all, REASONS));
        let elections = self.logs().flat_map(|log| {
            let marks = log.log.raft.elections().map(|(_, election)| &election.mark);
            marks.filter_map(move |mark| Some(Episode::at(mark.when?, (log, mark))))
        });
        let unplanned = elections.filter(|election| !is_near_any(&election.from, &reasons));
        joined(unplanned.collect(), SignedDuration::ZERO)
    }
}

/// Whether one of the sorted `failures` ended a run as it began to serve. etcd loads the key for its
/// clients only after it has published itself.
fn fails_at_once(run: &Run, failures: &[When]) -> bool {
    let failure = first_from(failures, &run.started, SignedDuration::ZERO);
    run.served.zip(failure).is_some_and(|(served, at)| is_at_least(&served, at, -STOP_GRACE))
}

/// Returns the times of some messages in all members' logs, oldest first.
fn times_of(all: &[Witness<'_>], ids: &[MessageId]) -> Vec<When> {
    let seen = all.iter().flat_map(|witness| witness.sightings(ids));
    in_order(seen.flat_map(|(_, seen)| seen.pace.recent()).map(|one| one.when).collect())
}

/// Whether any of the sorted `others` is within [`PLANNED_ELECTION_TIME`] of `when`.
fn is_near_any(when: &When, others: &[When]) -> bool {
    first_from(others, when, -PLANNED_ELECTION_TIME)
        .is_some_and(|other| is_at_least(when, other, -PLANNED_ELECTION_TIME))
}
