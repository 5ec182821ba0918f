//! Signs that applications fail although the members pass their health checks.

use super::unexplained::{Trouble, trouble_at};
use crate::{
    catalog::application_errors::OTHER,
    facts::{Facts, MemberIndex, SampledMetrics},
    parse::metrics::{Exposition, Metric, Sample},
    platform::shell_quote,
    rules::queries::tool_output,
    state::{
        applications::{failing, recovered},
        failed_requests::failed_requests,
    },
    words::Words,
};

/// A member stands out with this many times the figure of each other member. Our own value.
const OUTLIER_FACTOR: f64 = 5.0;

/// More open files than a member needs for itself and three API servers, each of which has about
/// 150 connections.
const MANY_OPEN_FILES: f64 = 600.0;

/// etcd accepts a connection at once, so a queue of this length is no coincidence. Our own value.
const MANY_WAITING_CONNECTIONS: u64 = 16;

/// Fewer failures of the v2 API between two samples are a single retry. Our own value.
const MIN_V2_FAILURES: f64 = 3.0;

/// Maximum number of counters of the v2 API that are examined for one member.
const MAX_V2_COUNTERS: usize = 64;

/// The v2 API answers with these for an existing directory, a missing key and a failed comparison.
const ROUTINE_V2_CODES: &[&str] = &["403", "404", "412"];

/// The capacity of a watch stream's queue (`chanBufLen` in mvcc/watchable_store.go, 3.5).
const FULL_WATCH_QUEUE: f64 = 128.0;

/// Reports a service that keeps logging errors about etcd, and asks for its lines.
pub(super) fn failing_service(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (host, error) = failing(facts).min_by_key(|(_, error)| error.text == OTHER)?;
    let values = [
        ("unit", error.unit.escaped().to_string()),
        ("host", host.escaped().to_string()),
        ("error", error.text.to_owned()),
    ];
    let texts = &words.trouble;
    let sentence = if error.text == OTHER { texts.service_unknown } else { texts.service };
    let ask = shell_quote(error.unit.raw())
        .map(|unit| (host.clone(), format!("journalctl --no-pager -n 50 -u {unit}")));
    let member = facts.only_member_on(host);
    Some(Trouble { ask, ..trouble_at(facts, sentence, &error.last.quote, member, values) })
}

/// Reports requests that a member fails. Two samples can fall between the attempts of a client, so
/// earlier failures count until the hosts are seen on which that client may run.
pub(super) fn failing_requests(facts: &Facts, words: &Words) -> Option<Trouble> {
    let may_run_elsewhere =
        recovered(facts).next().is_none() && facts.expected().any(|at| is_unseen(facts, Some(at)));
    let failed = failed_requests(facts)
        .filter(|failed| failed.is_rising || may_run_elsewhere || is_unseen(facts, failed.member))
        .min_by_key(|failed| !failed.is_rising)
        .filter(|_| facts.is_served())?;
    let values = [
        ("method", failed.method.escaped().to_string()),
        ("code", failed.code.escaped().to_string()),
        ("n", format!("{:.0}", failed.counter.value())),
    ];
    let sentence = if failed.is_rising { words.trouble.fails } else { words.trouble.refused };
    Some(trouble_at(facts, sentence, failed.counter.quote(), failed.member, values))
}

/// Reports requests of the v2 API that a member keeps failing.
pub(super) fn failing_v2_requests(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.measured.iter().find_map(|measured| {
        let counters = measured.last()?.labelled(Metric::HttpFailed);
        counters.iter().take(MAX_V2_COUNTERS).find_map(|counter| {
            let code = counter.label("code").filter(|it| !ROUTINE_V2_CODES.contains(&it.raw()))?;
            let is_same = |other: &Sample| other.labels().eq(counter.labels());
            measured.rise(Metric::HttpFailed, &is_same).filter(|rise| *rise >= MIN_V2_FAILURES)?;
            let values = [
                ("method", counter.label("method")?.escaped().to_string()),
                ("code", code.escaped().to_string()),
                ("n", format!("{:.0}", counter.value())),
            ];
            Some(trouble_at(facts, words.trouble.fails, counter.quote(), measured.member, values))
        })
    })
}

/// Reports watchers that are behind in both samples, while their queue of events does not shrink.
pub(super) fn stalled_watchers(facts: &Facts, words: &Words) -> Option<Trouble> {
    let is_stalled = |sample: &Exposition| {
        sample.gauge(Metric::SlowWatchers).is_some_and(|(n, _)| n > 0.0)
            && sample.gauge(Metric::PendingEvents).is_some_and(|(n, _)| n >= FULL_WATCH_QUEUE)
            // On a member without watchers, both gauges are left over from watches that have ended.
            && sample.gauge(Metric::Watchers).is_none_or(|(n, _)| n.abs() > 0.0)
    };
    facts.measured.iter().filter(|it| it.samples.iter().all(is_stalled)).find_map(|measured| {
        measured.rise(Metric::PendingEvents, &|_| true)?;
        let (events, quote) = measured.last()?.gauge(Metric::PendingEvents)?;
        let values = [("n", format!("{events:.0}"))];
        Some(trouble_at(facts, words.trouble.stalled_watchers, quote, measured.member, values))
    })
}

/// Reports connections that etcd does not accept.
pub(super) fn waiting_connections(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (shown, listener) = facts.listeners().find(|(_, listener)| {
        listener.waiting >= MANY_WAITING_CONNECTIONS
            && listener.process.as_ref().is_some_and(|process| process.raw() == "etcd")
    })?;
    let (member, n) = (tool_output::member_of(facts, shown), listener.waiting.to_string());
    Some(trouble_at(facts, words.trouble.unaccepted, &shown.quote, member, [("n", n)]))
}

/// Reports a member with far more open files than its peers, until its host has been seen.
pub(super) fn unseen_outlier(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.measured.iter().filter(|own| is_unseen(facts, own.member)).find_map(|own| {
        // Clients that all prefer one endpoint are common, and they use their connections.
        let watchers = own.gauge(Metric::Watchers).unwrap_or_default();
        let (files, quote) = own.last()?.gauge(Metric::OpenFiles)?;
        let others = facts.measured.iter().filter(|other| other.member != own.member);
        let usual = others.clone().map(requests).fold(0.0, f64::max);
        let many_files = MANY_OPEN_FILES + 2.0 * watchers + (requests(own) - 2.0 * usual).max(0.0);
        let others = others.filter_map(|other| other.gauge(Metric::OpenFiles)).reduce(f64::max)?;
        let values = [("n", format!("{files:.0}")), ("others", format!("{others:.0}"))];
        (files >= many_files && files >= others * OUTLIER_FACTOR)
            .then(|| trouble_at(facts, words.trouble.many_files, quote, own.member, values))
    })
}

/// Reports a member that lacks the v2 API which another serves, until its host has been seen. During
/// an upgrade, the versions differ in their defaults.
pub(super) fn unseen_without_v2(facts: &Facts, words: &Words) -> Option<Trouble> {
    let version = |at: MemberIndex| facts.member(at).and_then(|member| member.version.as_ref());
    let lacking = facts.serves_v2.iter().filter(|(_, serves)| !serves.value);
    lacking.filter(|(at, _)| is_unseen(facts, Some(**at))).find_map(|(at, answer)| {
        let mut others = facts.serves_v2.iter();
        let (other, _) = others.find(|(other, it)| it.value && version(**other) == version(*at))?;
        let values = [("other", facts.key(*other).escaped().to_string())];
        Some(trouble_at(facts, words.trouble.lacks_old_api, &answer.quote, Some(*at), values))
    })
}

/// Returns the number of requests that a member answered between two samples.
fn requests(measured: &SampledMetrics) -> f64 {
    measured.rise(Metric::GrpcHandled, &|_| true).unwrap_or_default()
}

/// Whether a collection found all members healthy, and saw this one only over the network.
fn is_unseen(facts: &Facts, member: Option<MemberIndex>) -> bool {
    let is_seen = |at: MemberIndex| {
        facts.instance(at).is_some() || facts.logs.iter().any(|log| log.member == Some(at))
    };
    !facts.collections.is_empty() && facts.is_all_healthy() && member.is_some_and(|at| !is_seen(at))
}
