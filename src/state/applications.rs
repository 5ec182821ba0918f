//! Decides whether applications fail at the end: by their own errors, and by the members' counters.

use super::limits::CURRENT_FAULT_WINDOW;
use crate::{
    facts::{Facts, MemberIndex, SampledMetrics},
    parse::{
        application_errors::ApplicationError,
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
    facts.application_errors.iter().flat_map(|(host, (read_at, errors))| {
        let end = read_at.instant().map(|at| at.as_second());
        let current = errors.all().filter(move |error| end.is_some_and(|end| goes_on(error, end)));
        current.map(move |error| (host, error))
    })
}

/// Whether an error came several times in a row, and the next one is not overdue.
fn goes_on(error: &ApplicationError, end: i64) -> bool {
    let newest = || error.seconds.iter().rev();
    let pauses = newest().zip(newest().skip(1)).map(|(later, earlier)| later - earlier);
    let pauses: Vec<i64> = pauses.take_while(|pause| *pause <= MAX_PAUSE_SECS).collect();
    let due = newest().next().zip(pauses.iter().max()).map(|(last, pause)| last + 2 * pause + 1);
    pauses.len() + 1 >= usize::from(MIN_FAILURES) && due.is_some_and(|due| end <= due)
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
    let is_lasting = is_rising
        && is_high(counter.value(), measured.since_start(Metric::GrpcHandled, &of_method));
    let is_recent = if REFUSAL_CODES.contains(&code.raw()) {
        let uptime = uptime_secs(facts, measured);
        is_repeated || uptime.is_some_and(|secs| secs < CURRENT_FAULT_WINDOW.as_secs_f64())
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
