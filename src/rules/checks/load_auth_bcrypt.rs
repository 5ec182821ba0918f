//! `load.auth-bcrypt`: checks of passwords take the processor's time, and requests wait for them.

use jiff::SignedDuration;

use super::prelude::*;
use crate::parse::logbook::pace::Beat;

/// What one check takes: bcrypt at etcd's default cost of 10 is 50 to 100 ms on a server (`--bcrypt-cost`, 3.3 to 3.7; fixed before); with room
/// for slow and for busy machines.
const CHECK_MS: std::ops::RangeInclusive<u128> = 40..=400;
const MOST_SECONDS: f64 = 0.2;

/// A login and the slow batch that held it are said within this time: the check is the last thing in the batch.
const TOGETHER: SignedDuration = SignedDuration::from_millis(5);

/// Slow batches with a login in them that are no chance, and logins between two samples that are no person's.
const FEWEST: u64 = 3;
const MANY: f64 = 100.0;

/// Somebody logged in.
const LOGIN: &[MessageId] = &[msg::AUTH_AUTHORIZED];

/// Up to 3.0 the check is a part of applying, on each member; later only the member that was asked checks.
const SLOW: &[MessageId] = &[msg::APPLY_ENTRIES_TOO_LONG, msg::APPLY_TOO_LONG];

/// The leader did not get to run.
const LATE: &[MessageId] = &[msg::HEARTBEAT_LATE];

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let measured = || facts.measured.iter().find_map(|measured| by_metrics(facts, measured));
    Ruling::of_logs(facts, by_log(facts).or_else(measured).or_else(|| by_requests(facts)))
}

fn seen<'a>(log: &'a MemberLog, ids: &'static [MessageId]) -> impl Iterator<Item = &'a Sighting> {
    log.log.sightings().filter(move |s| ids.contains(&s.message.id))
}

/// Slow batches that end when a login is told, and are as long as a check takes.
fn by_log(facts: &Facts) -> Option<Draft> {
    let (mut together, mut slow, mut shown) = (0_u64, 0_u64, Vec::new());
    let mut is_active = false;
    for log in &facts.logs {
        let beats = |ids| seen(log, ids).flat_map(|s| s.pace.recent().copied()).collect::<Vec<Beat>>();
        let (logins, batches) = (beats(LOGIN), beats(SLOW));
        let held = batches.iter().filter(|batch| is_check(batch) && logins.iter().any(|login| is_together(login, batch))).count();
        let lines = |ids| seen(log, ids).map(|s| s.count).sum::<u64>();
        let (told, late) = (lines(LOGIN), lines(SLOW));
        // Where members write into one log, they apply the same login in the same moment: then their lines are counted.
        let is_each = held > 0 && held == batches.len() && told >= late;
        together += if is_each { late } else { held as u64 };
        slow += if is_each { late } else { batches.len() as u64 };
        if held > 0 {
            let is_either = |s: &&Sighting| LOGIN.contains(&s.message.id) || SLOW.contains(&s.message.id);
            shown.extend(log.log.sightings().filter(is_either).map(|s| (log, s)));
            is_active |= seen(log, LOGIN).any(|s| !is_long_over(log, &s.last));
        }
    }
    let (_, first) = shown.first().filter(|_| together >= FEWEST && together * 2 >= slow)?;
    let mut draft = Draft::of("logged", shown.iter().take(8).map(|(log, s)| line_of(facts, log, &s.last)))?;
    draft.harms(Harm::Slow).over(!is_active).counted(together).value("all", slow);
    draft.seen(moment(&first.first), moment(&first.last));
    Some(draft)
}

/// Every request of which a log says that it took long was a login, and the leader's heartbeats were late within this time. To apply a login is little work:
/// what it waits for is the processor, which the checks of passwords before it take. Of more than two requests not all are kept to look at.
fn by_requests(facts: &Facts) -> Option<Draft> {
    const REQUEST: &str = "authenticate:<name:";
    const MEANWHILE: SignedDuration = SignedDuration::from_mins(1);
    facts.logs.iter().find_map(|log| {
        let slow: Vec<&Sighting> = seen(log, SLOW).collect();
        let late = seen(log, LATE).next()?;
        let marks = || slow.iter().flat_map(|s| [&s.first, &s.last]);
        let is_login = |mark: &Mark| mark.quote.excerpt().raw().contains(REQUEST);
        let is_meanwhile = |mark: &Mark| late.last.since(mark).is_some_and(|gap| gap.abs() <= MEANWHILE);
        let are_seen = slow.iter().all(|s| s.count <= 2) && marks().all(is_login) && marks().any(is_meanwhile);
        let first = marks().next().filter(|_| are_seen)?;
        let mut draft = Draft::new("requests", line_of(facts, log, first));
        draft.show([line_of(facts, log, &late.last)]).guess(true).harms(Harm::Slow).over(is_long_over(log, &late.last));
        draft.counted(slow.iter().map(|s| s.count).sum()).seen(moment(first), moment(&late.last));
        Some(draft)
    })
}

fn is_check(batch: &Beat) -> bool {
    batch.long.is_some_and(|long| CHECK_MS.contains(&long.as_millis()))
}

fn is_together(login: &Beat, batch: &Beat) -> bool {
    login.when.difference(&batch.when).is_some_and(|gap| gap.abs() <= TOGETHER)
}

/// Between two samples there were so many logins that they account for what the process took of the processor.
fn by_metrics(facts: &Facts, measured: &Measured) -> Option<Draft> {
    let (first, last) = (measured.samples.first().filter(|_| measured.samples.len() > 1)?, measured.last()?);
    let start = |s: &Exposition| s.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
    let is_login = |sample: &&Sample| sample.label("grpc_method").is_some_and(|method| *method == "Authenticate");
    let logins = |s: &Exposition| s.labelled(Metric::GrpcHandled).iter().filter(is_login).map(Sample::value).sum::<f64>();
    let (cpu, quote) = last.gauge(Metric::CpuSeconds)?;
    let taken = cpu - first.gauge(Metric::CpuSeconds)?.0;
    let count = logins(last) - logins(first);
    if start(first) != start(last) || count < MANY || taken <= 0.0 || taken > count * MOST_SECONDS {
        return None;
    }
    let rows = last.labelled(Metric::GrpcHandled).iter().filter(is_login);
    let mut draft = Draft::of("measured", rows.map(|row| told_of(facts, measured.member, row.quote())))?;
    let is_slow = facts.logs.iter().any(|log| seen(log, SLOW).next().is_some());
    draft.show([Evidence::of(quote.clone())]).harms(if is_slow { Harm::Slow } else { Harm::None });
    draft.value("count", count).value("taken", format!("{taken:.1}"));
    Some(draft)
}
