//! Decides whether a single log line describes the past or the end of the evidence.

use jiff::SignedDuration;

use super::{
    episodes::Kind,
    history::{Course, History},
    limits::{
        CURRENT_FAULT_WINDOW, MANY_EPISODES, MANY_NOTICEABLE_REQUESTS, MANY_SLOW_REQUESTS,
        MAX_HOURS_BEHIND_UTC, MAX_REGULAR_MILD_PERIOD, MIN_LOG_SPAN, QUIET_TIME, RECONNECT_TIME,
        SLOW_ANSWER, START_GRACE,
    },
    present::has_ended_with_run,
    witness::{Witness, is_of_server},
};
use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, Failure, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, bursts::SLOW_REQUESTS, pace::Occurrence, raft::LogEnd},
    },
};

/// Whether a line is over: it belongs to a start or an orderly stop, or the cluster has served for a
/// while since. Alarms and damaged data do not end this way.
pub fn is_past(facts: &Facts, log: &MemberLog, line: &Mark) -> bool {
    // A member that serves accepts connections, so a client that is still refused soon says so.
    let is_refusal =
        !is_of_server(log) && line.quote.excerpt().raw().contains("connection refused");
    let quiet = if is_refusal { RECONNECT_TIME } else { QUIET_TIME };
    let is_of_start = || {
        let published = Witness::of(facts, log).and_then(|witness| witness.published());
        published.is_some_and(|sign| line.is_before(sign.mark))
    };
    match line.when {
        _ if has_connected_since(log, line) || has_ended_with_run(facts, log, line) => true,
        Some(when) => has_passed(facts, log, &when, quiet),
        // A line without a date is no newer than the end of its log.
        None => {
            is_of_start()
                || is_time_past(facts, log, log.log.last.as_ref().and_then(|end| end.when))
        }
    }
}

/// Whether k3s or RKE2 got an answer from etcd after a line of its own log.
fn has_connected_since(log: &MemberLog, line: &Mark) -> bool {
    let mut answers = log.log.sightings_of(msg::DATASTORE_OK);
    !is_of_server(log) && answers.any(|seen| line.is_before(&seen.last))
}

/// Like [`is_past`], for a line of which only the date is known.
pub fn is_time_past(facts: &Facts, log: &MemberLog, when: Option<When>) -> bool {
    when.is_some_and(|when| has_passed(facts, log, &when, QUIET_TIME))
}

/// Whether a log has many unknown warnings at short distances, and the next one is not overdue.
pub fn do_unknown_lines_recur(facts: &Facts, log: &MemberLog) -> bool {
    let distance_and_quiet = || {
        let [first, last] = log.log.unknown_dates();
        let (first, last, witness) = (first?, last?, Witness::of(facts, log)?);
        let gaps = i32::try_from(log.log.unknown_count.checked_sub(1)?).ok()?;
        let quiet = witness.time_since(facts, &first)?.min(witness.time_since(facts, &last)?);
        Some((last.difference(&first)?.abs().checked_div(gaps)?, quiet))
    };
    log.log.unknown_count >= MANY_EPISODES as u64
        && distance_and_quiet().is_some_and(|(distance, quiet)| {
            distance <= MAX_REGULAR_MILD_PERIOD
                && quiet < distance.saturating_mul(2)
                && quiet >= QUIET_TIME
        })
}

fn has_passed(facts: &Facts, log: &MemberLog, when: &When, quiet: SignedDuration) -> bool {
    let (witnesses, grace) = match Witness::of(facts, log) {
        Some(witness) => (vec![witness], START_GRACE),
        None => (Witness::all(facts), RECONNECT_TIME),
    };
    witnesses.iter().any(|witness| {
        // Clients and libraries often log without year or zone, so etcd's own clock stands in.
        let Some((last, end)) = witness.last_line().and_then(|last| Some((last, last.when?)))
        else {
            return false;
        };
        // The logs of one file or one platform share a clock. Another may be in any zone.
        let path = log.log.last.as_ref().map(|own| own.quote.citation().path());
        let is_same_clock = when.offset().is_some() == end.offset().is_some()
            || path == Some(last.quote.citation().path())
            || !facts.platform_reports().is_empty();
        let quiet = if is_same_clock { quiet } else { quiet.saturating_add(MAX_HOURS_BEHIND_UTC) };
        when.completed_like(&end).is_some_and(|when| {
            witness.was_restarting(&when, grace)
                || witness.time_since(facts, &when).is_some_and(|since| since >= quiet)
                    && witness.has_served_since(facts, &when)
        })
    })
}

/// Returns the errors of clients, without logged ones that are past or that the same client has
/// stopped getting: it retries within [`RECONNECT_TIME`], and then failed in another way.
pub fn current_failures(facts: &Facts) -> Vec<Failure<'_>> {
    const OF_CLIENTS: &[MessageId] = &[msg::CLIENT_RETRY_FAILED, msg::GRPC_RECONNECT];
    let is_replaced = |log: &MemberLog, last: &Mark| {
        let mut errors = log.log.sightings().filter(|seen| OF_CLIENTS.contains(&seen.message.id));
        errors.any(|seen| seen.last.since(last).is_some_and(|gap| gap > RECONNECT_TIME))
    };
    let mut failures = facts.failures();
    failures.retain(|failure| {
        !failure.log.is_some_and(|(log, last)| is_past(facts, log, last) || is_replaced(log, last))
    });
    failures
}

/// Whether the slow requests in a member's logs do no harm at the end: it has served since they
/// began, their stalls are over, and the last minutes have only scattered ones of under a second.
pub fn are_slow_requests_past(facts: &Facts, log: &MemberLog) -> bool {
    let Some(witness) = Witness::of(facts, log) else { return false };
    let stalls = History::of_log(facts, log, Kind::RequestStall);
    // The end is looked up once, relative to the last line.
    let last = witness.last_line().and_then(|last| last.when);
    let end = last.and_then(|last| Some((last, witness.time_since(facts, &last)?)));
    let age =
        |when: &When| end.and_then(|(last, rest)| last.difference_in_text(when)?.checked_add(rest));
    let is_recent = |slow: &&Occurrence| {
        age(&slow.when).is_none_or(|age| age < QUIET_TIME)
            && !witness.was_restarting(&slow.when, START_GRACE)
    };
    let are_scattered = witness.sightings(SLOW_REQUESTS).all(|(_, seen)| {
        let recent: Vec<&Occurrence> = seen.pace.recent().filter(is_recent).collect();
        let noticeable = recent.iter().filter(|slow| slow.longest >= Some(SLOW_ANSWER)).count();
        recent.len() < MANY_SLOW_REQUESTS && noticeable < MANY_NOTICEABLE_REQUESTS
    });
    let first = witness.sightings(SLOW_REQUESTS).find_map(|(_, seen)| seen.first.when);
    // A few requests in a log of seconds are not scattered.
    let is_long =
        |began: When| witness.time_since(facts, &began).is_some_and(|span| span >= MIN_LOG_SPAN);
    are_scattered
        && witness.logs().filter_map(|log| log.log.first.as_ref()?.when).any(is_long)
        && stalls.is_none_or(|stalls| stalls.course == Course::Over)
        && first.is_some_and(|first| witness.has_served_since(facts, &first))
}

/// Whether the member's logs continue for more than [`CURRENT_FAULT_WINDOW`] after the last sign.
pub fn is_long_over(log: &MemberLog, last: &Mark) -> bool {
    goes_on_for(log, last, CURRENT_FAULT_WINDOW)
}

/// Whether a member has been replaced or restored since the first and last lines of a fault. A
/// backup is unpacked while the member still crashes, so its folder can be older than the last one.
pub fn has_other_data_since(facts: &Facts, log: &MemberLog, [first, last]: [&Mark; 2]) -> bool {
    // A restore writes entries of term 1, and the first leader has term 2.
    let is_new = |start: &LogEnd| start.term.is_some_and(|term| term <= 1);
    let start = log.log.raft.newest_end().filter(|start| last.is_before(&start.mark));
    let created = log.member.and_then(|at| facts.data_place(at)?.created.as_ref());
    let began = first.when.and_then(|when| when.instant());
    start.is_some_and(is_new)
        || created.zip(began).is_some_and(|(it, began)| it.value > began)
        || is_of_predecessor(facts, log, last)
}

/// Whether the IDs in a log were all removed, the last of them after a line, and its member answers
/// under a new one. The host itself need not have been collected again.
fn is_of_predecessor(facts: &Facts, log: &MemberLog, last: &Mark) -> bool {
    let ids = || log.log.ids.iter().filter_map(|id| u64::from_str_radix(id.raw(), 16).ok());
    let is_removed_since = |id: u64| {
        let mut removals = facts.logs.iter().filter_map(|it| it.log.membership.removal_of(id));
        removals.any(|removal| last.is_before(removal))
    };
    let own = facts.statuses.iter().filter(|(at, _)| Some(*at) == log.member);
    let mut answered = own.filter_map(|(_, status)| status.value.member_id);
    ids().any(is_removed_since)
        && ids().all(|id| facts.logs_removal_of(id))
        && answered.any(|id| !facts.logs_removal_of(id))
}

/// Whether the last sign is within [`CURRENT_FAULT_WINDOW`] of the end of the logs and of the
/// collection, as far as timestamps show, and no restart has ended its message.
pub fn is_fresh(facts: &Facts, log: &MemberLog, last: &Mark) -> bool {
    !is_silent_for(facts, log, last, CURRENT_FAULT_WINDOW) && !has_ended_with_run(facts, log, last)
}

/// Whether the member's logs or the collection end more than `span` after the last sign.
pub fn is_silent_for(facts: &Facts, log: &MemberLog, last: &Mark, span: SignedDuration) -> bool {
    goes_on_for(log, last, span) || age(last, collected(facts)).is_some_and(|age| age > span)
}

/// Whether the collection is known to have followed within [`CURRENT_FAULT_WINDOW`].
pub fn is_collected_soon(facts: &Facts, last: &Mark) -> bool {
    age(last, collected(facts)).is_some_and(|age| age <= CURRENT_FAULT_WINDOW)
}

/// Returns how long before `end` a line was written.
fn age(last: &Mark, end: Option<When>) -> Option<SignedDuration> {
    end?.difference(&last.when?)
}

fn goes_on_for(log: &MemberLog, last: &Mark, span: SignedDuration) -> bool {
    let in_same_file = || {
        let end = log
            .log
            .last
            .as_ref()
            .filter(|end| end.quote.citation().path() == last.quote.citation().path())?;
        end.when?.difference_in_text(&last.when?)
    };
    age(last, log.until).or_else(in_same_file).is_some_and(|age| age > span)
}

fn collected(facts: &Facts) -> Option<When> {
    facts.collected.as_ref().map(|(when, _)| *when)
}
