//! Weighs the evidence that a cluster is healthy, for the verdicts `healthy` and
//! `healthy.transient`.

mod applications;
mod clients;
mod episodes;
mod grounds;
mod last_log_line;
mod lasting_warnings;
mod logged;
mod members;
mod metrics;
mod missing;
mod unexplained;
mod unsettled;
mod without_certificates;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    diagnosis::{Confidence, EpisodeRow, Gap, Impact, Wellbeing},
    facts::{Facts, HealthAnswer, MemberIndex, MemberLog, SampledMetrics, Window},
    parse::{
        logbook::{Mark, Sighting},
        metrics::{Exposition, Metric, histogram::Histogram},
        tool_output::{Container, RunState},
    },
    rules::thresholds::{MAX_HEALTHY_FSYNC_MEDIAN_SECS, POOR_FSYNC_P99_SECS},
    state::{
        impact::{impact_without, quorum},
        members::is_learner,
        serving,
    },
    words::Words,
};

pub use clients::client_rows;
pub use episodes::episode_rows;
pub(super) use logged::is_brief_spike;
pub use logged::{are_all_brief_spikes, complaints};

/// Assesses the cluster's health apart from findings. Any question in `open`, which the rules left
/// undecided, prevents a healthy verdict.
pub fn assess(facts: &Facts, open: &[Gap], episodes: &[EpisodeRow], words: &Words) -> Wellbeing {
    let (all_healthy, proof) = (facts.all_healthy(), proof(facts));
    let expected = facts.expected().count();
    let certificates_gap = without_certificates::missing_certificates_gap(facts, words);
    let trouble = unexplained::first_trouble(facts, words).filter(|_| certificates_gap.is_none());
    let is_troubled = trouble.is_some() || !open.is_empty();
    let is_contradicted = unexplained::has_strong_trouble(facts, words)
        || has_only_healthy_minority(facts)
        || is_health_output_truncated(facts)
        || !facts.unread_metrics.is_empty();
    let is_doubted = is_troubled || is_health_output_truncated(facts) || certificates_gap.is_some();
    let has_bad_metrics = has_incomplete_metrics(facts) || has_slow_fsyncs(facts);
    // The members' own answers are better evidence, and have their own scale below.
    let service = serving::at_end(facts).filter(|_| {
        !is_doubted && !has_bad_metrics && !facts.is_all_healthy() && facts.errors.is_empty()
    });
    let mut wellbeing = Wellbeing {
        is_troubled,
        is_contradicted,
        is_told: trouble.is_some(),
        suspects: trouble.as_ref().map_or(&[], |trouble| trouble.suspects),
        is_serving: service.is_some(),
        has_past_episode: episodes.iter().any(|row| row.is_severe)
            || !crate::state::clients::events(facts).is_empty(),
        grounds: service.iter().flat_map(|seen| grounds::of_service(facts, seen, words)).collect(),
        ..Wellbeing::default()
    };
    wellbeing.grounds.extend(grounds::all(facts, words));
    // A process and its metrics alone do not show that clients get through.
    let is_tested = facts.has_answers() || facts.has_logs();
    // While there is any problem, the absence of impact is not known either.
    wellbeing.all_known = expected > 0
        && is_tested
        && !is_troubled
        && facts.expected().all(|at| {
            facts.answers_of(at).next().is_some()
                || facts.member(at).is_some_and(|m| {
                    m.runs.is_some() || m.not_running.is_some() || is_learner(facts, at)
                })
        });
    let unhealthy: Vec<_> = facts
        .expected()
        .filter(|at| facts.answers_of(*at).next().is_some() && facts.healthy_answer(*at).is_none())
        .collect();
    wellbeing.is_answered = facts.is_served();
    wellbeing.is_slowed = proof == Proof::Slow;
    wellbeing.is_short = !wellbeing.suspects.is_empty() && all_healthy.is_some()
        || !unhealthy.is_empty() && impact_without(facts, &unhealthy) == Impact::Degraded;
    wellbeing.healthy = if wellbeing.is_serving {
        // The verdict raises this once the heuristics have had their say.
        Some(Confidence::Low)
    } else if facts.understood == 0 || is_doubted {
        None
    } else if all_healthy.is_some() {
        // Two healthy endpoints can be two of five members, which is not a quorum.
        let has_too_few_members = facts.is_membership_inferred && expected < 3;
        Some(if has_too_few_members {
            Confidence::Low
        } else if proof == Proof::Complete {
            Confidence::High
        } else if facts.has_logs() || !grounds::empty_searches(facts, words).is_empty() {
            Confidence::Medium
        } else {
            // A slow cluster, or one that loses its leader every minute, still passes health
            // checks. Only a log shows that.
            Confidence::Low
        })
    } else {
        // Require harmless lines or a recovered fault. A mostly unrecognized text proves nothing.
        let looks_healthy = facts.understood * 2 >= facts.lines
            && facts.errors.is_empty()
            && has_evidence(facts)
            && !ends_during_startup(facts)
            && !has_only_healthy_minority(facts)
            && !has_bad_metrics;
        looks_healthy.then_some(Confidence::Low)
    };
    // A running process proves nothing about clients unless a response was seen.
    wellbeing.all_known &= wellbeing.healthy.is_some();
    let doubt = unsettled::first_doubt(facts, words).filter(|_| {
        wellbeing.is_serving
            || wellbeing.healthy > Some(Confidence::Low)
            || !facts.misdirected.is_empty()
    });
    wellbeing.is_shaken = doubt.is_some();
    let not_seen = || wellbeing.is_serving.then(|| missing::not_seen(facts, words));
    wellbeing.gap = (certificates_gap.or(doubt).or_else(not_seen))
        .or_else(|| missing::gap(facts, words, wellbeing.healthy, trouble));
    wellbeing
}

/// Whether health output is cut off in the middle of a line, so that the state of later members is
/// unknown.
fn is_health_output_truncated(facts: &Facts) -> bool {
    let is_url_truncated = |answer: &HealthAnswer| {
        answer
            .quote
            .excerpt()
            .raw()
            .split_once(" got healthy result from ")
            .map(|(_, url)| !url.contains("://"))
    };
    facts.health.iter().any(|answer| is_url_truncated(answer) == Some(true))
        || facts.sightings(msg::CLIENT_RETRY_FAILED).any(is_truncated_warning(facts))
}

/// Returns a test for a client warning that is cut off after the last health response, so that its
/// error is unknown.
fn is_truncated_warning(facts: &Facts) -> impl Fn((&MemberLog, &Sighting)) -> bool {
    |(_, sighting)| {
        let warning = &sighting.last.quote;
        let (at, is_whole) = (warning.citation(), warning.excerpt().raw().contains("\"error\":"));
        let mut same_file_answers = facts
            .health
            .iter()
            .map(|answer| answer.quote.citation())
            .filter(|answer| answer.path() == at.path())
            .peekable();
        !is_whole
            && same_file_answers.peek().is_some()
            && same_file_answers.all(|answer| answer.line() < at.line())
    }
}

/// Whether some members responded as healthy, but fewer than a quorum. A member that was not asked
/// counts if its metrics show a leader.
fn has_only_healthy_minority(facts: &Facts) -> bool {
    let healthy = facts.expected().filter(|at| facts.healthy_answer(*at).is_some()).count();
    let serving = healthy + facts.expected().filter(|at| follows_unasked(facts, *at)).count();
    healthy > 0 && facts.voters().is_some_and(|voters| serving < quorum(voters))
}

/// Whether a member's health was not asked for, and its metrics show a leader.
fn follows_unasked(facts: &Facts, at: usize) -> bool {
    let mut own = facts.measured.iter().filter(|measured| measured.member == Some(at));
    facts.answers_of(at).next().is_none()
        && own.any(|measured| measured.gauge(Metric::HasLeader).is_some_and(|leader| leader > 0.0))
}

/// Whether metrics were truncated or are in an unreadable format.
fn has_incomplete_metrics(facts: &Facts) -> bool {
    let is_cut = |measured: &SampledMetrics| {
        measured.histogram(Metric::WalFsync, Window::SinceStart).is_some_and(|h| h.is_truncated())
    };
    !facts.unread_metrics.is_empty() || facts.measured.iter().any(is_cut)
}

/// Whether the fsyncs since the start are too slow to count as a sign of health.
fn has_slow_fsyncs(facts: &Facts) -> bool {
    let is_slow = |syncs: Histogram| {
        // With few buckets, only the upper bound of the median is known.
        let is_slow_median = syncs.quantile_bounds(0.5).is_some_and(|median| {
            median.gt >= MAX_HEALTHY_FSYNC_MEDIAN_SECS
                || median.le.is_finite() && median.le > MAX_HEALTHY_FSYNC_MEDIAN_SECS
        });
        is_slow_median
            || syncs.quantile_bounds(0.99).is_some_and(|p99| p99.gt >= POOR_FSYNC_P99_SECS)
    };
    let mut all = facts.measured.iter();
    all.any(|measured| {
        measured.histogram(Metric::WalFsync, Window::SinceStart).is_some_and(is_slow)
    })
}

/// Messages that etcd logs before it reads its data.
const EARLY_START_MESSAGES: &[MessageId] =
    &[msg::IDENTITY_NAME, msg::IDENTITY_DATA_DIR, msg::START_INITIALIZED];

/// Whether a member's log ends during startup, so that the outcome is unknown. A single line, such
/// as a version, does not count.
fn ends_during_startup(facts: &Facts) -> bool {
    let latest = |log: &MemberLog, predicate: &dyn Fn(&Sighting) -> bool| {
        Mark::latest(log.log.sightings().filter(|s| predicate(s)).map(|s| &s.last)).cloned()
    };
    let shows_activity = |s: &Sighting| {
        matches!(s.message.class, Class::Serving | Class::PeerUp | Class::Stop)
            || s.message.id.as_str().starts_with("raft-")
    };
    facts.logs.iter().filter(|log| log.log.lines > 1).any(|log| {
        let Some(last_start) = latest(log, &|s| {
            s.message.class == Class::Start || EARLY_START_MESSAGES.contains(&s.message.id)
        }) else {
            return false;
        };
        // A rotated log continues in the next file.
        let own = facts.logs.iter().filter(|other| {
            std::ptr::eq(*other, log) || log.member.is_some() && other.member == log.member
        });
        !own.filter_map(|own| latest(own, &shows_activity))
            .any(|lives| last_start.is_before(&lives))
    })
}

/// Whether any evidence is specific to etcd. Many programs write Go logs, zap JSON and `process_…`
/// metrics.
fn has_evidence(facts: &Facts) -> bool {
    let is_known = facts
        .logs
        .iter()
        .any(|log| log.log.first.is_some() && log.log.sightings().next().is_some());
    let is_measured = facts
        .measured
        .iter()
        .any(|measured| measured.samples.iter().any(Exposition::has_etcd_metrics));
    is_known
        || is_measured
        || !facts.health.is_empty()
        || !facts.statuses.is_empty()
        || has_recovered_container(facts)
}

/// Whether etcd's container exited and has been ready since, without a failing probe. Readiness
/// alone proves nothing.
fn has_recovered_container(facts: &Facts) -> bool {
    let is_healthy_container = |container: &Container| {
        container.run == RunState::Running
            && container.ready == Some(true)
            && container.probe.is_none()
    };
    facts.containers().any(|(_, container)| container.ended.is_some())
        && facts.containers().all(|(_, container)| is_healthy_container(container))
}

/// The evidence of health beyond the members' healthy responses.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Proof {
    /// Logs of all members, normal recent metrics, no alarm and one leader.
    Complete,
    /// Like `Complete`, but some WAL fsyncs were slow.
    Slow,
    /// Some of that evidence is missing.
    Partial,
}

fn proof(facts: &Facts) -> Proof {
    let is_fast =
        |syncs: &Histogram| syncs.quantile_bounds(0.99).is_some_and(|tail| tail.le <= 0.5);
    let in_bounds = |at: MemberIndex| {
        let own = facts.measured.iter().find(|m| m.member == Some(at))?;
        let recent = own.difference(Metric::WalFsync)?;
        // With few writes between the samples, the fsyncs since the start count too.
        let is_enough = || own.histogram(Metric::WalFsync, Window::BetweenSamples).is_some();
        let is_fast_since_start =
            || own.histogram(Metric::WalFsync, Window::SinceStart).is_some_and(|all| is_fast(&all));
        Some((recent.count() == 0 || is_fast(&recent)) && (is_enough() || is_fast_since_start()))
    };
    let measured: Option<Vec<bool>> = facts.expected().map(in_bounds).collect();
    // `etcd --version` prints a line that logs have too.
    let is_log = |log: &MemberLog| log.log.understood > 0 && log.log.first.is_some();
    let logs = facts
        .expected()
        .all(|at| facts.logs.iter().any(|log| log.member == Some(at) && is_log(log)));
    let leaders = facts
        .expected()
        .filter(|at| facts.member(*at).and_then(|m| m.leader.as_ref()).is_some_and(|l| l.value))
        .count();
    match measured {
        Some(in_bounds) if logs && leaders == 1 && facts.alarms.is_empty() => {
            if in_bounds.iter().all(|is_in_bounds| *is_in_bounds) {
                Proof::Complete
            } else {
                Proof::Slow
            }
        }
        _ => Proof::Partial,
    }
}
