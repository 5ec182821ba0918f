//! Problems that no rule explains. Any of them prevents a healthy verdict.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    applications, clients, episodes, last_log_line::unexplained_exit,
    lasting_warnings::lasting_warning, logged::logged_problem, members, metrics,
};
use crate::{
    bundle::Quote,
    catalog::messages::Reason,
    diagnosis::Code,
    facts::{Facts, Health, HealthAnswer, Known, MemberIndex, MemberLog},
    parse::{
        etcdctl::{AlarmKind, Status},
        logbook::Mark,
        tool_output::{RunState, Usage},
    },
    rules::{
        queries::{leader_changes, peer_complaints::ends_in_failed_election, tool_output},
        thresholds::{
            APPLY_BACKLOG_ENTRIES, BUSY_ETCD_CPU_PERCENT, MANY_LEADER_LOSSES,
            MANY_UNAPPLIED_ENTRIES, MIN_HEALTH_CHECKS, SLOW_HEALTH_CHECK, SLOW_HEALTH_CHECK_MEDIAN,
            SNAPSHOT_CATCH_UP_ENTRIES, VERY_SLOW_HEALTH_CHECK,
        },
    },
    state::{age::is_collected_soon, present::awaits_first_probe, serving},
    text::Untrusted,
    words::{Values, Words, fill},
};

/// An unexplained problem, described in a sentence.
pub(super) struct Trouble {
    pub(super) why: String,
    /// The line that the sentence cites.
    pub(super) shown: Option<Quote>,
    /// The causes to check first.
    pub(super) suspects: &'static [Code],
    /// The member that has the problem.
    pub(super) member: Option<MemberIndex>,
    /// A host and a command that tell more than etcd's log and metrics.
    pub(super) ask: Option<(Untrusted, String)>,
}

impl Trouble {
    pub(super) fn new(why: String, shown: Option<Quote>) -> Self {
        Self { why, shown, suspects: &[], member: None, ask: None }
    }
}

/// A function that looks for one kind of problem.
type Check = fn(&Facts, &Words) -> Option<Trouble>;

/// The checks, most serious first. The flag marks those that rest on more than a single log line,
/// which no known harmless line can excuse.
const CHECKS: &[(Check, bool)] = &[
    (dropped_evidence, true),
    (differing_hashes, true),
    (alarm, true),
    (contradictory_statuses, true),
    (members::inconsistent_lists, true),
    (members::without_leader, true),
    (unhealthy_answer, true),
    (not_ready, true),
    (high_cpu_usage, true),
    (failed_request, true),
    (metrics::slow_commit_or_round_trip, true),
    (metrics::unreachable_peer, true),
    (metrics::frequent_elections, true),
    (metrics::late_heartbeats, false),
    (failed_perf_check, true),
    (leaderless, true),
    (episodes::current_episode, true),
    (clients::failing_client, true),
    (unexplained_exit, false),
    (logged_problem, false),
    (failed_election, false),
    (members::stopped_member, true),
    (mostly_slow_answers, true),
    (slow_answer, false),
    (apply_backlog, true),
    (platform_objection, false),
    (restart_loop, true),
    (user_reported_fault, false),
    (applications::failing_service, true),
    (applications::failing_requests, true),
    (applications::failing_v2_requests, true),
    (applications::stalled_watchers, true),
    (applications::waiting_connections, true),
    (lasting_warning, true),
    (applications::unseen_without_v2, true),
    (applications::unseen_outlier, true),
];

/// Returns the first problem, such as contradictory responses, differing data, metrics beyond the
/// mixin's thresholds, or logged errors without a later recovery.
pub(super) fn first_trouble(facts: &Facts, words: &Words) -> Option<Trouble> {
    CHECKS.iter().find_map(|(check, _)| check(facts, words))
}

/// Whether there is a problem that rests on more than a single log line.
pub(super) fn has_strong_trouble(facts: &Facts, words: &Words) -> bool {
    CHECKS.iter().any(|(check, is_strong)| *is_strong && check(facts, words).is_some())
}

/// Reports dropped evidence, which could contain anything.
fn dropped_evidence(facts: &Facts, words: &Words) -> Option<Trouble> {
    let why = || fill(words.trouble.dropped, &Values::from([("n", facts.dropped.to_string())]));
    (facts.dropped > 0).then(|| Trouble::new(why(), None))
}

/// Reports alarms other than NOSPACE.
fn alarm(facts: &Facts, words: &Words) -> Option<Trouble> {
    let alarm = facts.alarms.iter().find(|alarm| alarm.kind != AlarmKind::NoSpace)?;
    let kind = match &alarm.kind {
        AlarmKind::Corrupt => "CORRUPT".to_owned(),
        AlarmKind::NoSpace => "NOSPACE".to_owned(),
        AlarmKind::Other(name) => name.escaped().to_string(),
    };
    Some(trouble_at(facts, words.trouble.alarm, &alarm.quote, None, [("kind", kind)]))
}

/// Reports responses of one `endpoint status` that cannot all come from one healthy cluster.
fn contradictory_statuses(facts: &Facts, words: &Words) -> Option<Trouble> {
    // If a member was queried twice, the later response counts.
    let mut statuses_by_file: BTreeMap<&str, BTreeMap<MemberIndex, &Known<Status>>> =
        BTreeMap::new();
    for (at, status) in &facts.statuses {
        statuses_by_file.entry(status.quote.citation().path()).or_default().insert(*at, status);
    }
    for same in statuses_by_file.values().map(|same| same.values().copied().collect::<Vec<_>>()) {
        let distinct = |ids: &dyn Fn(&Status) -> Option<u64>| {
            same.iter().filter_map(|s| ids(&s.value)).collect::<BTreeSet<u64>>().len()
        };
        let clusters = distinct(&|s| s.cluster_id);
        let leaders = distinct(&|s| s.member_id.filter(|_| s.is_leader == Some(true)));
        let index = || same.iter().filter_map(|s| s.value.index);
        let gap = index().max().unwrap_or_default() - index().min().unwrap_or_default();
        let sentence = if clusters > 1 {
            words.trouble.clusters
        } else if leaders > 1 {
            words.trouble.leaders
        } else if gap > SNAPSHOT_CATCH_UP_ENTRIES {
            words.trouble.behind
        } else {
            continue;
        };
        return Some(trouble_at(
            facts,
            sentence,
            &same.first()?.quote,
            None,
            [("n", gap.to_string())],
        ));
    }
    None
}

/// Reports a member that repeatedly loses its leader.
fn leaderless(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (log, mark, count) = leader_changes::losses(facts)
        .filter(|(_, _, count)| *count >= MANY_LEADER_LOSSES)
        .or_else(|| leaderless_again(facts))?;
    Some(trouble_at(
        facts,
        words.trouble.leaderless,
        &mark.quote,
        log.member,
        [("count", count.to_string())],
    ))
}

/// Returns a member that was leaderless more than once, most recently just before the collection. A
/// recurring fault is not over.
fn leaderless_again(facts: &Facts) -> Option<(&MemberLog, &Mark, u64)> {
    let times = facts.times_without_leader();
    let last = times.iter().rfind(|time| is_collected_soon(facts, time.until))?;
    let count = times.iter().filter(|time| std::ptr::eq(time.log, last.log)).count() as u64;
    (count > 1).then_some((last.log, last.until, count))
}

/// Whether a client found no member, but all were healthy in a later command in the same file. The
/// user then corrected the address or certificate.
fn was_retried_successfully(facts: &Facts, text: &Untrusted, quote: &Quote) -> bool {
    const NO_MEMBER_FOUND_ERRORS: &[&str] =
        &["cluster is unavailable or misconfigured", "failed to list members"];
    let at = quote.citation();
    let is_below = |answer: &&HealthAnswer| {
        let own = answer.quote.citation();
        own.path() == at.path() && own.line() > at.line()
    };
    NO_MEMBER_FOUND_ERRORS.iter().any(|words| text.raw().contains(words))
        && facts.all_healthy().is_some_and(|answers| answers.iter().all(is_below))
}

/// Reports an etcdctl request that failed because of the cluster.
fn failed_request(facts: &Facts, words: &Words) -> Option<Trouble> {
    const CLUSTER_ERRORS: &[&str] = &[
        "may be unhealthy",
        "request timed out",
        "no leader",
        "leader changed",
        "too many requests",
        "unavailable",
        "corrupt",
    ];
    // A new member is refused, or cannot become a voter yet.
    const MEMBERSHIP_CHANGE_ERRORS: &[&str] =
        &["etcdserver: unhealthy cluster", "not enough started members", "learner"];
    let contains_any =
        |text: &Untrusted, words: &[&str]| words.iter().any(|words| text.raw().contains(words));
    let errors = facts.errors.iter().map(|error| (&error.text, &error.quote));
    // kubeadm retries until a new member has caught up, and its client warns each time.
    let is_promotion_retry =
        |text: &Untrusted| contains_any(text, &["learner member which is in sync with leader"]);
    let warnings = facts
        .warnings
        .iter()
        .map(|warning| (&warning.error, &warning.quote))
        .filter(|(text, _)| !is_promotion_retry(text));
    let are_all_healthy = facts.all_healthy().is_some();
    // The command uses the etcd 2 API, which is no longer served.
    let is_v2_api_absent = || {
        facts.is_served()
            && errors.clone().any(|(text, _)| contains_any(text, &["unexpected status code 404"]))
    };
    let is_v2_api_error = |text: &Untrusted| {
        contains_any(text, &["failed to list members"]) && (are_all_healthy || is_v2_api_absent())
    };
    let (text, quote) = errors
        .clone()
        .find(|(text, quote)| {
            contains_any(text, CLUSTER_ERRORS)
                && !is_v2_api_error(text)
                && !was_retried_successfully(facts, text, quote)
        })
        .or_else(|| {
            errors
                .chain(warnings)
                .find(|(text, _)| !are_all_healthy && contains_any(text, MEMBERSHIP_CHANGE_ERRORS))
        })?;
    Some(trouble_at(
        facts,
        words.trouble.error,
        quote,
        None,
        [("error", text.escaped().to_string())],
    ))
}

/// Reports a fault that the user describes in prose although all queries succeeded.
fn user_reported_fault(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (means, quote) = facts.unconfirmed_fault.as_ref()?;
    Some(trouble_at(facts, words.trouble.quoted, quote, None, [("means", words.translate(means))]))
}

/// Builds a problem from a sentence, filling in the line's location, its member and further values.
pub(super) fn trouble_at<const N: usize>(
    facts: &Facts,
    sentence: &str,
    quote: &Quote,
    member: Option<MemberIndex>,
    more: [(&'static str, String); N],
) -> Trouble {
    let mut values = Values::from(more);
    values.insert("place", quote.place());
    values.extend(member.map(|at| ("member", facts.key(at).escaped().to_string())));
    Trouble { member, ..Trouble::new(fill(sentence, &values), Some(quote.clone())) }
}

fn differing_hashes(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (a, b) = facts.differing_hashes()?;
    let [one, other] = [a, b].map(|hash| facts.key(hash.member).escaped().to_string());
    let values = [("a", one), ("b", other), ("revision", a.revision.to_string())];
    Some(trouble_at(facts, words.trouble.differing, &a.quote, None, values))
}

fn unhealthy_answer(facts: &Facts, words: &Words) -> Option<Trouble> {
    let is_learner =
        |at| facts.member(at).and_then(|m| m.learner.as_ref()).is_some_and(|l| l.value);
    // A host that can only be a learner that has not started yet.
    let is_learner_host = |at| {
        facts.member(at).is_some_and(|m| {
            !m.possible_matches.is_empty()
                && m.possible_matches.iter().all(|other| is_learner(*other))
        })
    };
    let is_voter = |at| !is_learner(at) && !is_learner_host(at);
    // Ignore the collector's attempts with wrong certificates if another attempt succeeded.
    let is_collector_error = |answer: &HealthAnswer| {
        let reason = answer.reason();
        // A TLS port closes a plain HTTP request without a response.
        let is_empty_reply = answer
            .error
            .as_ref()
            .is_some_and(|error| error.raw().contains("Empty reply from server"));
        let is_client_side = is_empty_reply
            || matches!(
                reason,
                Some(
                    Reason::CertAuthority
                        | Reason::CertRefused
                        | Reason::CertEcho
                        | Reason::Plaintext
                        | Reason::AuthRefused
                )
            );
        is_client_side
            && !facts.collections.is_empty()
            && facts.healthy_answer(answer.member).is_some()
    };
    let is_bad = |answer: &&HealthAnswer| {
        answer.health != Health::Healthy && is_voter(answer.member) && !is_collector_error(answer)
    };
    let bad = facts.health.iter().filter(is_bad).min_by_key(|bad| has_passed_since(facts, bad))?;
    let is_of_metrics = bad.quote.citation().path().ends_with(".prom.stderr");
    let sentence = if is_of_metrics {
        words.trouble.bad_metrics_answer
    } else if has_passed_since(facts, bad) {
        words.trouble.earlier_bad_answer
    } else {
        words.trouble.bad_answer
    };
    Some(trouble_at(facts, sentence, &bad.quote, Some(bad.member), []))
}

/// Twice etcdctl's default `--command-timeout`. Checks that began closer together may overlap.
const MIN_SECS_BETWEEN_CHECKS: i64 = 10;

/// Whether a member passed a check well after this failure. That gives no all-clear: the fault may
/// come and go, or lie on the way from the first host.
fn has_passed_since(facts: &Facts, bad: &HealthAnswer) -> bool {
    let passed = facts.answers_of(bad.member).filter(|it| it.health == Health::Healthy);
    let mut gaps = passed.filter_map(|good| good.when?.difference(&bad.when?));
    gaps.any(|gap| gap.as_secs() >= MIN_SECS_BETWEEN_CHECKS)
}

/// Reports a slow healthy response, if at least half of all responses were slow.
fn mostly_slow_answers(facts: &Facts, words: &Words) -> Option<Trouble> {
    let took = || {
        facts
            .health
            .iter()
            .filter(|answer| answer.health == Health::Healthy)
            .filter_map(|answer| answer.took)
    };
    let slow = took().filter(|took| *took >= SLOW_HEALTH_CHECK_MEDIAN).count();
    (slow > 1 && slow * 2 >= took().count()).then(|| slow_answer(facts, words)).flatten()
}

/// Reports a healthy response that took a second or more. For a member queried often, it is only a
/// spike if at least half of its responses were fast.
fn slow_answer(facts: &Facts, words: &Words) -> Option<Trouble> {
    let is_good =
        |answer: &&HealthAnswer| answer.health == Health::Healthy && answer.took.is_some();
    let is_slow = |answer: &&HealthAnswer| answer.took >= Some(VERY_SLOW_HEALTH_CHECK);
    let is_spike = |at: MemberIndex| {
        let all = || facts.answers_of(at).filter(is_good);
        all().count() >= MIN_HEALTH_CHECKS && all().filter(is_slow).count() * 2 <= all().count()
    };
    let slow = facts
        .health
        .iter()
        .filter(is_good)
        .filter(is_slow)
        .filter(|answer| !is_spike(answer.member));
    let slowest = slow.max_by_key(|answer| answer.took)?;
    let took = format!("{:.1} s", slowest.took.unwrap_or_default().as_secs_f64());
    Some(trouble_at(
        facts,
        words.trouble.slow_answer,
        &slowest.quote,
        Some(slowest.member),
        [("took", took)],
    ))
}

/// Reports a member that is far behind in applying, or slightly behind and slow to respond.
fn apply_backlog(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.statuses.iter().find_map(|(at, status)| {
        let unapplied_entries = status
            .value
            .index?
            .checked_sub(status.value.applied?)
            .filter(|behind| *behind >= MANY_UNAPPLIED_ENTRIES)?;
        let Some(took) = facts
            .healthy_answer(*at)
            .and_then(|answer| answer.took)
            .filter(|took| *took >= SLOW_HEALTH_CHECK)
        else {
            return (unapplied_entries > APPLY_BACKLOG_ENTRIES).then(|| {
                trouble_at(
                    facts,
                    words.trouble.backlog,
                    &status.quote,
                    Some(*at),
                    [("n", unapplied_entries.to_string())],
                )
            });
        };
        let values =
            [("n", unapplied_entries.to_string()), ("took", format!("{} ms", took.as_millis()))];
        Some(trouble_at(facts, words.trouble.applies_late, &status.quote, Some(*at), values))
    })
}

/// Reports a member whose log ends in a failed election, with no later sign of health.
fn failed_election(facts: &Facts, words: &Words) -> Option<Trouble> {
    let is_from_healthy_member = |log: &MemberLog| {
        log.member.is_some_and(|at| facts.healthy_answer(at).is_some())
            || facts.all_healthy().is_some()
    };
    let log = facts
        .logs
        .iter()
        .find(|log| ends_in_failed_election(log) && !is_from_healthy_member(log))?;
    Some(trouble_at(facts, words.trouble.in_vain, &log.log.last.as_ref()?.quote, log.member, []))
}

/// Reports a running container whose readiness probe fails.
fn not_ready(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (shown, _) = facts.containers().find(|(shown, container)| {
        let is_starting = |at: MemberIndex| awaits_first_probe(facts, at, container.restarts);
        container.run == RunState::Running
            && container.ready == Some(false)
            && !tool_output::member_of(facts, shown).is_some_and(is_starting)
    })?;
    let sentence = words.trouble.not_ready;
    Some(match &shown.host {
        Some(host) => trouble_at(
            facts,
            sentence,
            &shown.quote,
            None,
            [("member", host.escaped().to_string())],
        ),
        None => trouble_at(facts, sentence, &shown.quote, None, []),
    })
}

/// Reports a platform that finds etcd failing, unless all members responded as healthy.
fn platform_objection(facts: &Facts, words: &Words) -> Option<Trouble> {
    let report = serving::objection(facts).filter(|_| facts.all_healthy().is_none())?;
    Some(trouble_at(facts, words.trouble.platform, &report.quote, report.member, []))
}

/// Reports a container that keeps being restarted, unless all members responded as healthy.
fn restart_loop(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (count, quote) = serving::restart_loop(facts).filter(|_| facts.all_healthy().is_none())?;
    Some(trouble_at(facts, words.trouble.restarts, quote, None, [("count", count.to_string())]))
}

/// Reports an etcd that keeps several CPUs busy, unless all members responded as healthy.
fn high_cpu_usage(facts: &Facts, words: &Words) -> Option<Trouble> {
    let is_busy = |usage: &Usage| usage.cpu.is_some_and(|cpu| cpu >= BUSY_ETCD_CPU_PERCENT);
    let (shown, usage) = facts
        .usages()
        .find(|(_, usage)| is_busy(usage))
        .filter(|_| facts.all_healthy().is_none())?;
    let mut values =
        Values::from([("n", format!("{:.0}", usage.cpu? / 100.0)), ("place", shown.quote.place())]);
    values.extend(shown.host.as_ref().map(|host| ("member", host.escaped().to_string())));
    Some(Trouble::new(fill(words.trouble.busy, &values), Some(shown.quote.clone())))
}

/// Reports a failure of `etcdctl check perf`.
fn failed_perf_check(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (shown, check) = facts.perf_failures().next()?;
    Some(trouble_at(
        facts,
        words.trouble.checked,
        &shown.quote,
        None,
        [("what", check.failed.escaped().to_string())],
    ))
}
