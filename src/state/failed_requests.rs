//! Finds the requests that members keep failing, from their gRPC counters. Every method and code
//! counts, unless it is listed here as an answer that working clients get too.

use super::limits::CURRENT_FAULT_WINDOW;
use crate::{
    facts::{Facts, MemberIndex, SampledMetrics},
    parse::metrics::{Metric, Sample},
    text::Untrusted,
};

/// Fewer failures than this are a mistyped command or a single retry. Our own value.
pub(super) const MIN_FAILURES: u8 = 3;

/// The longest pause between the attempts of a client that keeps failing: a job of every minute,
/// with its timeout.
pub(super) const MAX_PAUSE_SECS: i64 = 90;

/// The shares of failed requests at which etcd's mixin raises a critical alert and a warning
/// (`etcdHighNumberOfFailedGRPCRequests`).
const HIGH_SHARE: f64 = 0.05;
const WARNING_SHARE: f64 = 0.01;

/// A busy member refuses a smaller share in ordinary races, as with a lease that has just expired.
/// Our own value.
const NOTICEABLE_SHARE: f64 = 0.001;

/// A restart costs each client a token or a request, so fewer of those mean nothing. Our own value.
const MIN_RETRIED_FAILURES: f64 = 5.0;

/// Parallel requests share a token, so one login may follow this many refusals. Our own value.
const MAX_REFUSALS_PER_LOGIN: f64 = 2.0;

/// Twice etcdctl's timeout, and less than the default time between the samples of `collect`.
const LONG_PAUSE_SECS: i64 = 10;

/// Maximum number of counters of failures that are examined for one member.
const MAX_COUNTERS: usize = 128;

/// `collect` sends these requests itself, perhaps without the rights for them.
const OF_COLLECT: &[&str] = &["Status", "HashKV", "Hash", "Alarm", "MemberList", "AuthStatus"];

/// Streams end with an error whenever their client leaves.
const STREAMS: &[&str] = &["Watch", "LeaseKeepAlive", "Observe", "ServerReflectionInfo"];

/// Tools repeat these requests until the cluster is ready, or to make sure that a user exists.
const ADMINISTRATION_PREFIXES: &[&str] =
    &["Member", "User", "Role", "AuthEnable", "AuthDisable", "MoveLeader", "Downgrade"];

/// Clients compete with these requests, and the losers get an error.
const CONTESTED: &[&str] = &["Lock", "Campaign", "Leader", "Compact"];

/// Answers that working clients get: a health check by a user other than root, a login while
/// authentication is off, and the end of a session whose lease has expired.
const ROUTINE: &[(&str, &str)] = &[
    ("Range", "PermissionDenied"),
    ("Authenticate", "FailedPrecondition"),
    ("LeaseRevoke", "NotFound"),
];

/// The kinds of failure, which differ in how much of them a sound cluster has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// etcd refuses the request for what it is, so that no retry helps (`rpctypes`).
    Refused,
    /// The lease or the revision is gone, which a working client meets now and then.
    Outdated,
    /// The token is not valid. A working client then logs in again.
    Token,
    /// The database or the queue of requests is full.
    Exhausted,
    /// The request timed out, was given up, or failed in any other way.
    Unfinished,
    /// One of [`ADMINISTRATION_PREFIXES`].
    Administration,
    /// One of [`CONTESTED`].
    Contested,
}

impl Kind {
    /// Returns the kind of failure that a counter counts, or `None` for a normal answer.
    fn of(counter: &Sample) -> Option<Self> {
        let (method, code) =
            (counter.label("grpc_method")?.raw(), counter.label("grpc_code")?.raw());
        if code == "OK" || OF_COLLECT.contains(&method) || ROUTINE.contains(&(method, code)) {
            return None;
        }
        if ADMINISTRATION_PREFIXES.iter().any(|prefix| method.starts_with(prefix)) {
            return Some(Self::Administration);
        }
        Some(match code {
            "InvalidArgument" | "PermissionDenied" | "FailedPrecondition" | "Unimplemented" => {
                Self::Refused
            }
            "Unauthenticated" => Self::Token,
            _ if CONTESTED.contains(&method) => Self::Contested,
            "NotFound" | "OutOfRange" => Self::Outdated,
            "ResourceExhausted" => Self::Exhausted,
            _ if STREAMS.contains(&method) => return None,
            _ => Self::Unfinished,
        })
    }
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
    /// Whether they went on between the samples. If not, the samples may lie between two attempts.
    pub is_rising: bool,
}

/// Whether a member failed no request of an application between two samples.
pub fn refuses_none(measured: &SampledMetrics) -> bool {
    // A denied read is routine only as long as no log complains of it.
    let is_failed_read =
        |it: &Sample| has(it, "grpc_method", "Range") && !has(it, "grpc_code", "OK");
    let is_failure = |it: &Sample| Kind::of(it).is_some() || is_failed_read(it);
    measured.rise(Metric::GrpcHandled, &is_failure) == Some(0.0)
}

/// Yields the failures that are more than the noise of a busy cluster.
pub fn failed_requests(facts: &Facts) -> impl Iterator<Item = FailedRequests<'_>> {
    facts.measured.iter().flat_map(move |measured| {
        let all = measured.last().into_iter().flat_map(|last| last.labelled(Metric::GrpcHandled));
        all.filter(|counter| counter.value() >= f64::from(MIN_FAILURES))
            .filter_map(|counter| Some((counter, Kind::of(counter)?)))
            .take(MAX_COUNTERS)
            .filter_map(move |(counter, kind)| weigh(facts, measured, counter, kind))
    })
}

/// Returns how many requests of a method a member has answered successfully since its start.
pub fn successes(measured: &SampledMetrics, method: &str) -> f64 {
    measured.since_start(Metric::GrpcHandled, &|it| is_success(it, method)).unwrap_or_default()
}

/// Returns for how long a member's process had run when the evidence was collected.
pub fn uptime_secs(facts: &Facts, measured: &SampledMetrics) -> Option<f64> {
    let collected = facts.collected.as_ref()?.0.instant()?.as_duration().as_secs_f64();
    Some(collected - measured.gauge(Metric::ProcessStartTime)?)
}

fn is_success(counter: &Sample, method: &str) -> bool {
    has(counter, "grpc_method", method) && has(counter, "grpc_code", "OK")
}

fn has(counter: &Sample, label: &str, value: &str) -> bool {
    counter.label(label).is_some_and(|found| found.raw() == value)
}

fn weigh<'f>(
    facts: &Facts,
    measured: &SampledMetrics,
    counter: &'f Sample,
    kind: Kind,
) -> Option<FailedRequests<'f>> {
    let (method, code) = (counter.label("grpc_method")?, counter.label("grpc_code")?);
    let of_method = |other: &Sample| other.label("grpc_method") == Some(method);
    let is_same = |other: &Sample| of_method(other) && other.label("grpc_code") == Some(code);
    let failures = Failures {
        measured,
        count: counter.value(),
        rise: measured.rise(Metric::GrpcHandled, &is_same)?,
        requests: measured.since_start(Metric::GrpcHandled, &of_method)?,
        recent_requests: measured.rise(Metric::GrpcHandled, &of_method)?,
        uptime_secs: uptime_secs(facts, measured),
    };
    let never_succeeds = || facts.measured.iter().all(|it| successes(it, method.raw()) == 0.0);
    let is_rising = failures.rise > 0.0;
    let counts = match kind {
        Kind::Refused => failures.are_many_refusals() || is_rising && failures.are_frequent(),
        Kind::Outdated => failures.are_many_refusals(),
        // A restart costs each working client its token, and a starting client cancels requests.
        Kind::Token if failures.have_paused() => failures.outnumber_logins(),
        Kind::Unfinished if failures.have_paused() && code.raw() == "Canceled" => false,
        Kind::Token => failures.outnumber_logins() || failures.are_early(NOTICEABLE_SHARE),
        Kind::Exhausted => failures.go_on(),
        Kind::Unfinished => {
            failures.go_on() || failures.are_early(WARNING_SHARE) && !had_outage(measured)
        }
        Kind::Administration => is_rising && never_succeeds(),
        Kind::Contested => (is_rising || failures.is_young()) && never_succeeds(),
    };
    counts.then_some(FailedRequests { member: measured.member, method, code, counter, is_rising })
}

/// Whether a member may have failed requests for lack of a leader since its start.
fn had_outage(measured: &SampledMetrics) -> bool {
    let exceeds = |metric, n: f64| measured.gauge(metric).is_none_or(|value| value > n);
    exceeds(Metric::LeaderChanges, 1.0)
        && (exceeds(Metric::ProposalsFailed, 0.0) || exceeds(Metric::ReadIndexesFailed, 0.0))
}

/// The figures of one counter, beside those of all requests of its method.
struct Failures<'f> {
    measured: &'f SampledMetrics,
    count: f64,
    rise: f64,
    requests: f64,
    recent_requests: f64,
    uptime_secs: Option<f64>,
}

impl Failures<'_> {
    /// Whether the process is so young that all its failures are recent.
    fn is_young(&self) -> bool {
        self.uptime_secs.is_some_and(|secs| secs < CURRENT_FAULT_WINDOW.as_secs_f64())
    }

    fn have_share(&self, share: f64) -> bool {
        self.count >= self.requests * share
    }

    fn repeat_with_share(&self, share: f64) -> bool {
        self.rise >= f64::from(MIN_FAILURES) && self.rise >= self.recent_requests * share
    }

    /// Whether their average pace since the start is that of a client that keeps failing.
    fn are_frequent(&self) -> bool {
        self.uptime_secs.is_some_and(|secs| secs <= self.count * MAX_PAUSE_SECS as f64)
    }

    /// Whether their average pace is so slow that two samples can miss them.
    fn fit_between_samples(&self) -> bool {
        self.measured.between.zip(self.uptime_secs).is_some_and(|(between, uptime)| {
            self.count * between.as_secs_f64() < uptime * f64::from(MIN_FAILURES)
        })
    }

    /// Whether there were none for so long that a client that retries would have shown.
    fn have_paused(&self) -> bool {
        self.rise == 0.0 && self.measured.between.is_some_and(|it| it.as_secs() >= LONG_PAUSE_SECS)
    }

    fn are_early(&self, share: f64) -> bool {
        self.is_young() && self.count >= MIN_RETRIED_FAILURES && self.have_share(share)
    }

    fn go_on(&self) -> bool {
        let share = if self.are_frequent() { WARNING_SHARE } else { HIGH_SHARE };
        self.repeat_with_share(HIGH_SHARE) || self.rise > 0.0 && self.have_share(share)
    }

    fn are_many_refusals(&self) -> bool {
        let are_recent = self.is_young() && self.have_share(NOTICEABLE_SHARE);
        let are_slow =
            self.are_frequent() && self.fit_between_samples() && self.have_share(HIGH_SHARE);
        let are_current = self.go_on() || self.repeat_with_share(NOTICEABLE_SHARE);
        are_current || are_recent || are_slow
    }

    /// Whether tokens are refused far more often than clients fetch new ones.
    fn outnumber_logins(&self) -> bool {
        let logins = successes(self.measured, "Authenticate");
        let recent = self.measured.rise(Metric::GrpcHandled, &|it| is_success(it, "Authenticate"));
        let does_now = self.rise >= f64::from(MIN_FAILURES)
            && recent.is_some_and(|recent| self.rise > recent * MAX_REFUSALS_PER_LOGIN);
        let is_current = self.rise > 0.0 || self.are_frequent() && self.fit_between_samples();
        let did_always = logins > 0.0 && self.count > logins * MAX_REFUSALS_PER_LOGIN;
        does_now || is_current && did_always
    }
}
