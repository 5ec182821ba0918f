//! Decides whether applications fail at the end, by the errors that they and the members log.

use std::{collections::BTreeSet, ops::RangeInclusive};

use super::{
    failed_requests::{MAX_PAUSE_SECS, MIN_FAILURES, refuses_none},
    limits::{CURRENT_FAULT_WINDOW, STOP_GRACE},
};
use crate::{
    facts::{Facts, MemberLog},
    parse::{application_errors::ApplicationError, logbook::activity::Activity, metrics::Metric},
    text::Untrusted,
};

/// Yields the errors that services keep logging, each with its host.
pub fn failing(facts: &Facts) -> impl Iterator<Item = (&Untrusted, &ApplicationError)> {
    overdue_by(facts, i64::MIN..=0).filter(move |(_, error)| !has_ended_with_restart(facts, error))
}

/// Whether a service found a port closed only until a member started, as in a rolling restart.
fn has_ended_with_restart(facts: &Facts, error: &ApplicationError) -> bool {
    let mut starts = facts.measured.iter().filter_map(|it| it.gauge(Metric::ProcessStartTime));
    let last = error.last.when.and_then(|when| when.instant());
    let last = last.map(|at| at.as_duration().as_secs_f64() - STOP_GRACE.as_secs_f64());
    error.text == "connection refused"
        && facts.is_all_healthy()
        && last.is_some_and(|last| starts.any(|start| last <= start))
}

/// Yields the errors that services kept logging until some minutes ago, each with its host.
pub fn recovered(facts: &Facts) -> impl Iterator<Item = (&Untrusted, &ApplicationError)> {
    overdue_by(facts, 1..=CURRENT_FAULT_WINDOW.as_secs())
}

fn overdue_by(
    facts: &Facts,
    seconds: RangeInclusive<i64>,
) -> impl Iterator<Item = (&Untrusted, &ApplicationError)> {
    let all = facts.application_errors.iter().flat_map(|(host, (read_at, errors))| {
        errors.all().map(move |error| (host, read_at, error))
    });
    all.filter_map(move |(host, read_at, error)| {
        let delay = read_at.instant()?.as_second() - next_due(&error.seconds)?;
        let is_foreign = || error.port.is_some_and(|port| is_of_second_etcd(facts, host, port));
        (seconds.contains(&delay) && !is_foreign()).then_some((host, error))
    })
}

/// Whether a port belongs to a second etcd on the host, and to no member.
fn is_of_second_etcd(facts: &Facts, host: &Untrusted, port: u16) -> bool {
    let members = facts.members.iter().filter(|member| member.expected);
    let mut of_members = members
        .flat_map(|member| member.endpoints.iter().chain(&member.peers))
        .filter_map(|url| url.raw().rsplit(':').next()?.parse::<u16>().ok());
    facts.neighbour_ports.contains(&(host.clone(), port)) && of_members.all(|own| own != port)
}

/// Returns the second by which a client fails again, if it failed several times in a row.
fn next_due(seconds: &BTreeSet<i64>) -> Option<i64> {
    let newest = || seconds.iter().rev();
    let pauses = newest().zip(newest().skip(1)).map(|(later, earlier)| later - earlier);
    let pauses: Vec<i64> = pauses.take_while(|pause| *pause <= MAX_PAUSE_SECS).collect();
    let due = seconds.last()? + MAX_PAUSE_SECS.min(2 * *pauses.iter().max()?) + 1;
    (pauses.len() + 1 >= usize::from(MIN_FAILURES)).then_some(due)
}

/// Whether a member logged refusals at a steady pace, and its counters show none until the next one
/// was overdue. Lines with a long pause between them may come from a job that runs again.
pub fn have_refusals_stopped(facts: &Facts, log: &MemberLog, lines: &Activity) -> bool {
    let ends = lines.slices().iter().flat_map(|slice| [slice.first.when, slice.last.when]);
    let seconds: BTreeSet<i64> =
        ends.filter_map(|when| Some(when.instant()?.as_second())).collect();
    let is_steady =
        seconds.iter().zip(seconds.iter().skip(1)).all(|(a, b)| b - a <= MAX_PAUSE_SECS);
    let mut own = facts.measured.iter().filter(|it| it.member == log.member && refuses_none(it));
    let until = own.find_map(|measured| Some(measured.until?.instant()?.as_second()));
    is_steady && until.zip(next_due(&seconds)).is_some_and(|(until, due)| until > due)
}
