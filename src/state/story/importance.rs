//! Decides how much each happening matters, by its kind and by the happenings around it.

use std::collections::BTreeMap;

use super::{
    Detail, Happening, Who,
    spans::{Spans, moved},
};
use crate::{
    catalog::msg,
    diagnosis::{Importance, StoryKind},
    parse::logbook::bursts::{MAX_GAP, MIN_STALL},
    state::limits::{
        CURRENT_FAULT_WINDOW, FOUNDING_SPREAD, MANY_SLOW_REQUESTS, MIN_API_SERVER_FAILURES,
        PLANNED_ELECTION_TIME, QUIET_TIME, SEVERE_STALL, SLOW_ANSWER, STOP_GRACE,
    },
};

pub(super) fn of_kind(kind: StoryKind) -> Importance {
    use StoryKind as K;
    match kind {
        K::OutOfMemory | K::Crash | K::FailedStart | K::Alarm | K::NoLeader => Importance::Failure,
        K::DiskStall | K::RequestStall | K::PeerLoss | K::Fault | K::Measured => {
            Importance::Trouble
        }
        K::Reboot | K::FailedRequests | K::ClientErrors | K::ClientChange => Importance::Trouble,
        K::Stop | K::Start | K::Restart | K::MemberAdded | K::MemberRemoved => Importance::Change,
        K::Election | K::LeaderMove | K::Snapshot | K::AlarmCleared => Importance::Change,
        K::Defragmentation => Importance::Change,
        K::LateHeartbeat | K::SlowRequests | K::Warning | K::LeaderFound => Importance::Minor,
        K::Job | K::Backup | K::PeerBack | K::Setting | K::Compaction => Importance::Routine,
    }
}

pub(super) fn weigh(all: &mut [Happening]) {
    use StoryKind as K;
    let absences = Spans::by_member(all, |it| {
        matches!(it.kind, K::Stop | K::OutOfMemory | K::MemberAdded | K::MemberRemoved)
            || it.kind == K::Crash && it.detail != Detail::EndNotLogged
            || it.kind == K::FailedStart
    });
    let foundings = Spans::by_member(all, |it| it.detail == Detail::NoData);
    let outages = Spans::of(all, |it| it.kind == K::NoLeader && it.importance > Importance::Minor);
    let changes = Spans::of(all, |it| matches!(it.kind, K::MemberAdded | K::MemberRemoved));
    let failures = Spans::of(all, |it| it.kind == K::FailedRequests && !is_scattered(it));
    let severe = Spans::of(all, |it| {
        it.kind == K::DiskStall || it.kind == K::RequestStall && it.longest >= Some(SEVERE_STALL)
    });
    for it in all.iter_mut() {
        let is_near_severe =
            || severe.touch(moved(it.from, -QUIET_TIME), moved(it.until, QUIET_TIME));
        it.importance = match it.kind {
            K::PeerLoss if is_expected(it, &absences, &foundings) => Importance::Minor,
            K::NoLeader if outages.are_near(it.from, QUIET_TIME) => Importance::Failure,
            K::Fault if is_of_member_change(it, &changes) => Importance::Routine,
            K::FailedRequests if failures.are_near(it.from, QUIET_TIME) => Importance::Trouble,
            K::RequestStall if !is_near_severe() => Importance::Minor,
            K::FailedRequests | K::ClientErrors if is_scattered(it) && !is_near_severe() => {
                Importance::Minor
            }
            K::LateHeartbeat | K::Defragmentation if it.longest >= Some(MIN_STALL) => {
                Importance::Trouble
            }
            _ => it.importance,
        };
    }
    let troubles = all.iter().filter(|it| it.importance >= Importance::Trouble);
    let onsets: Spans = troubles.map(|it| (it.from, it.from)).collect();
    for job in all.iter_mut().filter(|it| it.kind == K::Job && onsets.are_near(it.from, MAX_GAP)) {
        job.importance = job.importance.max(Importance::Minor);
    }
    let troubles = Spans::of(all, |it| it.importance >= Importance::Trouble);
    for it in all
        .iter_mut()
        .filter(|it| is_slight(it) && !troubles.are_near(it.from, CURRENT_FAULT_WINDOW))
    {
        it.importance = Importance::Routine;
    }
}

/// Whether delays are as short and as few as those of sound clusters.
fn is_slight(it: &Happening) -> bool {
    matches!(it.kind, StoryKind::SlowRequests | StoryKind::LateHeartbeat)
        && it.longest < Some(SLOW_ANSWER)
        && it.count < MANY_SLOW_REQUESTS as u64
}

/// Whether members briefly disagree on their peers, because one was just added or removed.
fn is_of_member_change(it: &Happening, changes: &Spans) -> bool {
    matches!(it.detail, Detail::Message(msg::PEER_ID_MISMATCH | msg::PEER_REMOVED_REJECTED))
        && it.length() <= STOP_GRACE
        && changes.are_near(it.from, QUIET_TIME)
}

fn is_scattered(failures: &Happening) -> bool {
    failures.count < MIN_API_SERVER_FAILURES && failures.length() < MAX_GAP
}

/// Whether the lost member's own lines explain a loss: it had ended, or had not started yet.
fn is_expected(
    loss: &Happening,
    absences: &BTreeMap<Who, Spans>,
    foundings: &BTreeMap<Who, Spans>,
) -> bool {
    let (since, until) = (moved(loss.from, -PLANNED_ELECTION_TIME), moved(loss.from, STOP_GRACE));
    let is_founding = |own: &Spans| own.are_near(loss.until, MAX_GAP);
    absences.get(&loss.who).is_some_and(|own| own.touch(since, until))
        || loss.length() <= FOUNDING_SPREAD && foundings.get(&loss.who).is_some_and(is_founding)
}
