//! Decides whether applications fail at the end: by their own errors, and by the members' counters.

use std::{collections::BTreeSet, ops::RangeInclusive};

use super::limits::{CURRENT_FAULT_WINDOW, STOP_GRACE};
use crate::{
    facts::{Facts, MemberIndex, MemberLog, SampledMetrics},
    parse::{
        application_errors::ApplicationError,
        logbook::activity::Activity,
        metrics::{Metric, Sample},
    },
    text::Untrusted,
};

/// Fewer failures than this are a mistyped command or a single retry. Our own value.
const MIN_FAILURES: u8 = 3;

/// The longest pause between the attempts of a client that keeps failing: a job of every minute,
/// with its timeout.
const MAX_PAUSE_SECS: i64 = 90;

/// The share of failed requests at which etcd's mixin raises a critical alert
/// (`etcdHighNumberOfFailedGRPCRequests`).
const HIGH_FAILURE_SHARE: f64 = 0.05;

/// A busy member refuses a smaller share in ordinary races, as with a lease that has just expired.
/// Our own value.
const NOTICEABLE_FAILURE_SHARE: f64 = 0.001;

/// Maximum number of counters of failures that are examined for one member.
const MAX_COUNTERS: usize = 128;

/// The requests of applications. Streams are left out, because they end with an error whenever
/// their client leaves; so are the requests for the state of members, which `collect` sends.
const METHODS: &[&str] =
    &["Range", "Put", "DeleteRange", "Txn", "LeaseGrant", "Authenticate", "Proclaim"];

/// The codes with which etcd refuses a request for what it is, so that no retry helps (`rpctypes`).
const REFUSAL_CODES: &[&str] =
    &["InvalidArgument", "PermissionDenied", "FailedPrecondition", "NotFound", "Unimplemented"];

/// Answers that working clients get: a health check by a user other than root, and a login while
/// authentication is off.
const ROUTINE: &[(&str, &str)] =
    &[("Range", "PermissionDenied"), ("Authenticate", "FailedPrecondition")];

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

/// Whether a member refused no request of an application between two samples.
pub fn refuses_none(measured: &SampledMetrics) -> bool {
    let is_failure = |counter: &Sample| {
        counter.label("grpc_code").is_some_and(|code| code.raw() != "OK")
            && counter.label("grpc_method").is_some_and(|method| METHODS.contains(&method.raw()))
    };
    measured.rise(Metric::GrpcHandled, &is_failure) == Some(0.0)
}

/// The requests of one method that a member answered with one code of failure.
pub struct FailedRequests<'f> {
    /// The member.
    pub member: Option<MemberIndex>,
    /// The gRPC method.
    pub method: &'f Untrusted,
    /// The gRPC code.
    pub code: &'f Untrusted,
    /// The counter in the last sample.
    pub counter: &'f Sample,
    /// Whether they went on between the samples. If not, they are refusals of the last minutes.
    pub is_rising: bool,
}

/// Yields the failures that are more than the noise of a busy cluster.
pub fn failed_requests(facts: &Facts) -> impl Iterator<Item = FailedRequests<'_>> {
    facts.measured.iter().flat_map(move |measured| {
        let all = measured.last().into_iter().flat_map(|last| last.labelled(Metric::GrpcHandled));
        all.filter(|counter| counter.value() >= f64::from(MIN_FAILURES))
            .filter(|counter| counter.label("grpc_code").is_some_and(|code| code.raw() != "OK"))
            .take(MAX_COUNTERS)
            .filter_map(move |counter| weigh(facts, measured, counter))
    })
}

fn weigh<'f>(
    facts: &Facts,
    measured: &SampledMetrics,
    counter: &'f Sample,
) -> Option<FailedRequests<'f>> {
    let (method, code) = (counter.label("grpc_method")?, counter.label("grpc_code")?);
    if !METHODS.contains(&method.raw()) || ROUTINE.contains(&(method.raw(), code.raw())) {
        return None;
    }
    let of_method = |other: &Sample| other.label("grpc_method") == Some(method);
    let is_same = |other: &Sample| of_method(other) && other.label("grpc_code") == Some(code);
    let rise = measured.rise(Metric::GrpcHandled, &is_same)?;
    let is_rising = rise > 0.0;
    let is_repeated = rise >= f64::from(MIN_FAILURES);
    let is_high = |part: f64, all: Option<f64>| all.is_some_and(|n| part >= n * HIGH_FAILURE_SHARE);
    let total = measured.since_start(Metric::GrpcHandled, &of_method);
    // A working client gets this code whenever its token expires, and then logs in again.
    let is_lasting =
        is_rising && code.raw() != "Unauthenticated" && is_high(counter.value(), total);
    let is_recent = if REFUSAL_CODES.contains(&code.raw()) {
        let is_noticeable = total.is_none_or(|n| counter.value() >= n * NOTICEABLE_FAILURE_SHARE);
        let uptime = uptime_secs(facts, measured).filter(|_| is_noticeable);
        let asked = measured.rise(Metric::GrpcHandled, &of_method);
        let goes_on = is_repeated && asked.is_none_or(|n| rise >= n * NOTICEABLE_FAILURE_SHARE);
        goes_on || uptime.is_some_and(|secs| secs < CURRENT_FAULT_WINDOW.as_secs_f64())
    } else {
        is_repeated && is_high(rise, measured.rise(Metric::GrpcHandled, &of_method))
    };
    let member = measured.member;
    (is_lasting || is_recent).then_some(FailedRequests { member, method, code, counter, is_rising })
}

/// Returns for how long a member's process had run when the evidence was collected.
pub fn uptime_secs(facts: &Facts, measured: &SampledMetrics) -> Option<f64> {
    let collected = facts.collected.as_ref()?.0.instant()?.as_duration().as_secs_f64();
    Some(collected - measured.gauge(Metric::ProcessStartTime)?)
}
