//! Decides whether a single log line describes the past or the end of the evidence.

use jiff::SignedDuration;

use super::{
    episodes::Kind,
    history::{Course, History},
    limits::{
        CURRENT_FAULT_WINDOW, MANY_NOTICEABLE_REQUESTS, MANY_SLOW_REQUESTS, MIN_LOG_SPAN,
        QUIET_TIME, RECONNECT_TIME, SLOW_ANSWER, START_GRACE,
    },
    witness::Witness,
};
use crate::{
    facts::{Facts, Failure, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, bursts::SLOW_REQUESTS, pace::Occurrence},
    },
};

/// Whether a line written at `when` is over: it belongs to a start or an orderly stop, or the
/// cluster has served for [`QUIET_TIME`] since. Alarms and damaged data do not end this way.
pub fn is_past(facts: &Facts, log: &MemberLog, when: Option<When>) -> bool {
    let Some(when) = when else { return false };
    let is_past_for = |witness: &Witness<'_>, when: &When, grace| {
        witness.was_restarting(when, grace)
            || witness.time_since(facts, when).is_some_and(|quiet| quiet >= QUIET_TIME)
                && witness.has_served_since(facts, when)
    };
    if let Some(witness) = Witness::of(facts, log) {
        return is_past_for(&witness, &when, START_GRACE);
    }
    // A client's line often lacks year and zone, so it is read by the clock of etcd's own log.
    Witness::all(facts).iter().any(|witness| {
        let when = witness.last_line().and_then(|last| when.completed_like(last.when.as_ref()?));
        when.is_some_and(|when| is_past_for(witness, &when, RECONNECT_TIME))
    })
}

/// Returns the errors of clients, without logged ones that are past or that the same client has
/// stopped getting: it retries within [`RECONNECT_TIME`], and then failed in another way.
pub fn current_failures(facts: &Facts) -> Vec<Failure<'_>> {
    let all = facts.failures();
    let is_replaced = |log: &MemberLog, last: &Mark| {
        let others = all.iter().filter_map(|other| other.log);
        let mut later = others.filter(|(other, _)| std::ptr::eq(*other, log));
        later.any(|(_, mark)| mark.since(last).is_some_and(|gap| gap > RECONNECT_TIME))
    };
    let is_over =
        |(log, last): (&MemberLog, &Mark)| is_past(facts, log, last.when) || is_replaced(log, last);
    all.iter().filter(|failure| !failure.log.is_some_and(is_over)).cloned().collect()
}

/// Whether the slow requests in a member's logs do no harm at the end: it has served since they
/// began, their stalls are over, and the last minutes have only scattered ones of under a second.
pub fn are_slow_requests_past(facts: &Facts, log: &MemberLog) -> bool {
    let Some(witness) = Witness::of(facts, log) else { return false };
    let stalls = History::of_log(facts, log, Kind::RequestStall);
    let is_recent = |slow: &&Occurrence| {
        witness.time_since(facts, &slow.when).is_none_or(|age| age < QUIET_TIME)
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

/// Whether the last sign is within [`CURRENT_FAULT_WINDOW`] of the end of the logs and of the
/// collection, as far as timestamps show.
pub fn is_fresh(facts: &Facts, log: &MemberLog, last: &Mark) -> bool {
    !is_silent_for(facts, log, last, CURRENT_FAULT_WINDOW)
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
