//! `load.auth-bcrypt`: password checks use up the CPU and delay requests.

use jiff::SignedDuration;

use super::prelude::*;
use crate::parse::logbook::pace::Occurrence;

/// The duration of one password check, with a margin for slow or busy hosts. bcrypt at etcd's
/// default cost of 10 takes 50 to 100 ms on a server (`--bcrypt-cost`, 3.3 to 3.7; fixed before).
const CHECK_MS: std::ops::RangeInclusive<u128> = 40..=400;
const MAX_CPU_SECS_PER_LOGIN: f64 = 0.2;

/// A login and the slow batch that contains it are logged within this time, because the check ends
/// the batch.
const MAX_LOGIN_TO_BATCH_GAP: SignedDuration = SignedDuration::from_millis(5);

/// Minimum number of slow batches with a login, and of logins between two samples, to rule out
/// chance and human users.
const MIN_SLOW_BATCHES: u64 = 3;
const MIN_LOGINS: f64 = 100.0;

/// Messages of a successful login.
const LOGIN: &[MessageId] = &[msg::AUTH_AUTHORIZED];

/// Messages of a slow apply. Up to 3.0 every member checks the password while applying; later only
/// the receiving member does.
const SLOW: &[MessageId] = &[msg::APPLY_ENTRIES_TOO_LONG, msg::APPLY_TOO_LONG];

/// Messages of a stalled leader.
const LATE: &[MessageId] = &[msg::HEARTBEAT_LATE];

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let measured = || facts.measured.iter().find_map(|measured| by_metrics(facts, measured));
    RuleResult::from_logs(facts, by_log(facts).or_else(measured).or_else(|| by_requests(facts)))
}

fn sightings_of<'a>(
    log: &'a MemberLog,
    ids: &'static [MessageId],
) -> impl Iterator<Item = &'a Sighting> {
    log.log.sightings().filter(move |s| ids.contains(&s.message.id))
}

/// Reports slow batches that end with a login and last as long as a password check.
fn by_log(facts: &Facts) -> Option<FindingBuilder> {
    let (mut together, mut slow, mut shown) = (0_u64, 0_u64, Vec::new());
    let mut is_active = false;
    for log in &facts.logs {
        let beats = |ids| {
            sightings_of(log, ids)
                .flat_map(|s| s.pace.recent().copied())
                .collect::<Vec<Occurrence>>()
        };
        let (logins, batches) = (beats(LOGIN), beats(SLOW));
        let held = batches
            .iter()
            .filter(|batch| is_check(batch) && logins.iter().any(|login| is_together(login, batch)))
            .count();
        let lines = |ids| sightings_of(log, ids).map(|s| s.count).sum::<u64>();
        let (login_lines, late) = (lines(LOGIN), lines(SLOW));
        // Members that share a log apply the same login at the same moment, so count lines instead.
        let is_each = held > 0 && held == batches.len() && login_lines >= late;
        together += if is_each { late } else { held as u64 };
        slow += if is_each { late } else { batches.len() as u64 };
        if held > 0 {
            let is_either =
                |s: &&Sighting| LOGIN.contains(&s.message.id) || SLOW.contains(&s.message.id);
            shown.extend(log.log.sightings().filter(is_either).map(|s| (log, s)));
            is_active |= sightings_of(log, LOGIN).any(|s| !is_long_over(log, &s.last));
        }
    }
    let (_, first) =
        shown.first().filter(|_| together >= MIN_SLOW_BATCHES && together * 2 >= slow)?;
    let mut draft = FindingBuilder::from_lines(
        "logged",
        shown.iter().take(8).map(|(log, s)| line_of(facts, log, &s.last)),
    )?;
    draft.harms(Harm::Slow).recovered_if(!is_active).counted(together);
    draft.time_range(moment(&first.first), moment(&first.last));
    Some(draft)
}

/// Reports a log whose slow requests are all logins, with late heartbeats at the same time.
/// Applying a login is cheap, so it waited for CPU used by password checks. Only two lines per
/// message are kept, so longer series cannot be checked.
fn by_requests(facts: &Facts) -> Option<FindingBuilder> {
    const REQUEST: &str = "authenticate:<name:";
    const MEANWHILE: SignedDuration = SignedDuration::from_mins(1);
    facts.logs.iter().find_map(|log| {
        let slow: Vec<&Sighting> = sightings_of(log, SLOW).collect();
        let late = sightings_of(log, LATE).next()?;
        let marks = || slow.iter().flat_map(|s| [&s.first, &s.last]);
        let is_login = |mark: &Mark| mark.quote.excerpt().raw().contains(REQUEST);
        let is_meanwhile =
            |mark: &Mark| late.last.since(mark).is_some_and(|gap| gap.abs() <= MEANWHILE);
        let are_seen =
            slow.iter().all(|s| s.count <= 2) && marks().all(is_login) && marks().any(is_meanwhile);
        let first = marks().next().filter(|_| are_seen)?;
        let mut draft = FindingBuilder::new("requests", line_of(facts, log, first));
        draft
            .show([line_of(facts, log, &late.last)])
            .uncertain_if(true)
            .harms(Harm::Slow)
            .recovered_if(is_long_over(log, &late.last));
        draft
            .counted(slow.iter().map(|s| s.count).sum())
            .state_count(counts::of_lines(facts, log.member, Counted::Logins, slow.iter().copied()))
            .time_range(moment(first), moment(&late.last));
        Some(draft)
    })
}

fn is_check(batch: &Occurrence) -> bool {
    batch.longest.is_some_and(|long| CHECK_MS.contains(&long.as_millis()))
}

fn is_together(login: &Occurrence, batch: &Occurrence) -> bool {
    login.when.difference(&batch.when).is_some_and(|gap| gap.abs() <= MAX_LOGIN_TO_BATCH_GAP)
}

/// Reports enough logins between two samples to explain the CPU time of the process.
fn by_metrics(facts: &Facts, measured: &SampledMetrics) -> Option<FindingBuilder> {
    let (first, last) =
        (measured.samples.first().filter(|_| measured.samples.len() > 1)?, measured.last()?);
    let start = |s: &Exposition| s.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
    let is_login = |sample: &&Sample| {
        sample.label("grpc_method").is_some_and(|method| *method == "Authenticate")
    };
    let logins = |s: &Exposition| {
        s.labelled(Metric::GrpcHandled).iter().filter(is_login).map(Sample::value).sum::<f64>()
    };
    let (cpu, quote) = last.gauge(Metric::CpuSeconds)?;
    let taken = cpu - first.gauge(Metric::CpuSeconds)?.0;
    let count = logins(last) - logins(first);
    if start(first) != start(last)
        || count < MIN_LOGINS
        || taken <= 0.0
        || taken > count * MAX_CPU_SECS_PER_LOGIN
    {
        return None;
    }
    let rows = last.labelled(Metric::GrpcHandled).iter().filter(is_login);
    let samples = rows.clone().map(|row| row.quote());
    let count = counts::of_counter(facts, measured.member, Counted::Logins, count as u64, samples);
    let mut draft = FindingBuilder::from_lines(
        "measured",
        rows.map(|row| member_evidence(facts, measured.member, row.quote())),
    )?;
    let is_slow = facts.logs.iter().any(|log| sightings_of(log, SLOW).next().is_some());
    draft.show([Evidence::of(quote.clone())]).harms(if is_slow { Harm::Slow } else { Harm::None });
    draft.state_count(count).value("taken", format!("{taken:.1}"));
    Some(draft)
}
