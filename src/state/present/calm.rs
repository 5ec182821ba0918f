//! The end of slowness and of elections. A slow or unstable cluster passes health checks too, so the
//! sign of health is a stretch of time: a log without the fault, and two samples of the metrics.

use std::time::Duration;

use jiff::SignedDuration;

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    facts::{Facts, Health, MemberLog, SampledMetrics},
    parse::{
        logbook::{Mark, Sighting, bursts::SLOW_REQUESTS},
        metrics::Metric,
    },
    state::{
        history::{Course, History},
        limits::{CURRENT_FAULT_WINDOW, QUIET_AFTER_LONG_EPISODE},
        witness::{Witness, in_order, is_at_least},
    },
};

/// etcd logs a request as slow from this duration on (`DefaultWarningApplyDuration`, 3.2 to 3.7).
const MAX_FAST_ANSWER: Duration = Duration::from_millis(100);

/// Returns a fast answer which shows that the slowness in a member's log ended after `last`.
pub fn speed_after<'f>(facts: &'f Facts, log: &MemberLog, last: &Mark) -> Option<&'f Quote> {
    let messages = [SLOW_REQUESTS, &[msg::HEARTBEAT_LATE]].concat();
    samples_after(facts, log, last, &messages)?;
    // The load or the leadership may have moved to another member.
    let is_late = |measured: &SampledMetrics| {
        measured.rise(Metric::HeartbeatSendFailures, &|_| true).is_some_and(|rise| rise > 0.0)
    };
    let mut healthy = facts.health.iter().filter(|answer| answer.health == Health::Healthy);
    let are_fast = healthy.all(|answer| answer.took.is_none_or(|took| took < MAX_FAST_ANSWER));
    let at = log.member.filter(|_| are_fast && !facts.measured.iter().any(is_late))?;
    let passes_all = facts.answers_of(at).all(|answer| answer.health == Health::Healthy);
    let timed = facts.answers_of(at).find(|answer| answer.took.is_some())?;
    passes_all.then_some(&timed.quote)
}

/// Returns the counter which shows that a member has kept its leader since the change in `last`.
pub fn steady_leader_after<'f>(
    facts: &'f Facts,
    log: &MemberLog,
    last: &Mark,
) -> Option<&'f Quote> {
    let messages = [msg::RAFT_LEADER_LOST, msg::RAFT_LEADER_CHANGED];
    let measured = samples_after(facts, log, last, &messages)?;
    let (before, _) = measured.samples.first()?.gauge(Metric::LeaderChanges)?;
    let (now, quote) = measured.last()?.gauge(Metric::LeaderChanges)?;
    (now == before && facts.serves(log.member?)).then_some(quote)
}

/// Returns the metrics of a log's member, if they were sampled after the messages had stopped, and
/// the next one is overdue.
fn samples_after<'f>(
    facts: &'f Facts,
    log: &MemberLog,
    last: &Mark,
    messages: &[MessageId],
) -> Option<&'f SampledMetrics> {
    let at = log.member?;
    let measured = facts.measured.iter().find(|measured| measured.member == Some(at))?;
    let witness = Witness::of(facts, log)?;
    let times = messages.iter().flat_map(|id| witness.times(*id));
    let times = in_order(times.chain([last.when?]).collect());
    let latest = times.last()?;
    let pauses = times.iter().zip(times.iter().skip(1)).filter_map(|(a, b)| b.difference(a));
    let longest = pauses.filter(|pause| *pause <= CURRENT_FAULT_WINDOW).max();
    let overdue = longest.unwrap_or(SignedDuration::ZERO).saturating_mul(2);
    // A log says nothing about the time after it was read.
    let read_at = facts.log_read_at.get(last.quote.citation().path())?;
    let is_quiet = is_at_least(read_at, latest, overdue)
        && is_at_least(&measured.until?, latest, QUIET_AFTER_LONG_EPISODE.max(measured.between?));
    let recurs = || History::all(facts).iter().any(|it| it.course == Course::Recurring);
    (is_quiet && !recurs()).then_some(measured)
}

/// Whether a log was read without a message for twice as long as all its lines took.
pub fn is_overdue(facts: &Facts, log: &MemberLog, seen: &Sighting) -> bool {
    let read_at = facts.log_read_at.get(seen.last.quote.citation().path()).copied();
    let quiet = read_at.or(log.until).and_then(|end| end.difference(&seen.last.when?));
    quiet.zip(seen.last.since(&seen.first)).is_some_and(|(quiet, lasted)| {
        quiet >= lasted.saturating_mul(2).max(QUIET_AFTER_LONG_EPISODE)
    })
}
