//! The end of a fault that is logged again and again. The pauses between its lines show when the
//! next one was due, so the fault need not stay active for a fixed time.

use jiff::SignedDuration;

use crate::{
    facts::{Facts, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
    state::{
        limits::{CURRENT_FAULT_WINDOW, MANY_EPISODES},
        witness::{STARTS, Witness},
    },
};

/// Retries that back off at most double their pause, as the kubelet's and gRPC's do.
const MISSED_PAUSES: i32 = 3;

/// After a short restart, a client connects within its first three attempts: gRPC waits 1 s, and
/// then 1.6 times as long.
const MIN_QUIET_RUN: SignedDuration = SignedDuration::from_secs(5);

/// Two rounds of etcd's prober (`statusMonitoringInterval` in rafthttp, 2.2 to 3.7).
const MIN_STEADY_LINK: SignedDuration = SignedDuration::from_mins(1);

/// Whether a message kept coming until its member was restarted, and is overdue in the present run.
/// Silence alone proves nothing, because a client may have given up.
pub fn has_ended_with_run(facts: &Facts, log: &MemberLog, last: &Mark) -> bool {
    let is_overdue = || {
        log.member.filter(|at| facts.serves(*at))?;
        let seen =
            log.log.sightings().find(|it| it.last.quote.citation() == last.quote.citation())?;
        let witness = Witness::of(facts, log)?;
        witness.latest(STARTS).filter(|(_, start)| last.is_before(start))?;
        let wait = time_until_overdue(seen, MANY_EPISODES)?.max(MIN_QUIET_RUN);
        Some(quiet_after(facts, witness.published()?.mark)? >= wait)
    };
    is_overdue() == Some(true)
}

/// Whether the next loss of a link that was lost several times is overdue.
pub fn has_link_settled(facts: &Facts, lost: &Sighting) -> bool {
    let times = quiet_after(facts, &lost.last).zip(time_until_overdue(lost, 2));
    times.is_some_and(|(quiet, wait)| quiet >= wait.max(MIN_STEADY_LINK))
}

/// Returns the time from a line to the collection of its log.
fn quiet_after(facts: &Facts, line: &Mark) -> Option<SignedDuration> {
    facts.log_read_at.get(line.quote.citation().path())?.difference(&line.when?)
}

/// Returns the silence after which a message is overdue, if it came at `fewest` times or more.
fn time_until_overdue(seen: &Sighting, fewest: usize) -> Option<SignedDuration> {
    let times: Vec<When> = seen.activity.slices().iter().map(|slice| slice.last.when).collect();
    let pauses = times.iter().zip(times.iter().skip(1)).filter_map(|(a, b)| b.difference(a));
    // One long pause lies between two faults. With several, the fault comes in bursts.
    let (mut pauses, long): (Vec<SignedDuration>, Vec<SignedDuration>) =
        pauses.partition(|it| *it <= CURRENT_FAULT_WINDOW);
    if long.len() > 1 {
        pauses.extend(long);
    }
    let longest = pauses.iter().max().filter(|_| pauses.len() + 1 >= fewest)?;
    Some(longest.saturating_mul(MISSED_PAUSES))
}
