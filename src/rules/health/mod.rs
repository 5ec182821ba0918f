//! Weighs the evidence that a cluster is healthy, for the verdicts `healthy` and
//! `healthy.transient`.

mod last_log_line;
mod members;
mod metrics;
mod unexplained;
mod unsettled;
mod without_certificates;

use std::{cmp::Reverse, collections::BTreeMap};

use jiff::SignedDuration;

use super::fill::question;
use crate::{
    catalog::{MessageId, messages::Class, msg},
    diagnosis::{Code, Confidence, Evidence, Gap, Ground, Impact, Weight, Wellbeing, Within},
    facts::{
        Facts, HealthAnswer, LogEvent, Member, MemberIndex, MemberLog, SampledMetrics, Window,
    },
    parse::{
        logbook::{Mark, Sighting},
        metrics::{Exposition, Metric, histogram::Histogram},
        tool_output::{Container, RunState},
    },
    rules::thresholds::{MAX_HEALTHY_FSYNC_MEDIAN_SECS, RECOMMENDED_FSYNC_SECS},
    state::impact::{impact_without, quorum},
    words::{Values, Words, fill},
};

use unexplained::Trouble;
pub(super) use unexplained::is_brief_spike;
pub use unexplained::{are_all_brief_spikes, complaints};

/// Assesses the cluster's health apart from findings. Any question in `open`, which the rules left
/// undecided, prevents a healthy verdict.
pub fn assess(facts: &Facts, open: &[Gap], words: &Words) -> Wellbeing {
    let (all_healthy, proof) = (facts.all_healthy(), proof(facts));
    let expected = facts.expected().count();
    let certificates_gap = without_certificates::missing_certificates_gap(facts, words);
    let trouble = unexplained::first_trouble(facts, words).filter(|_| certificates_gap.is_none());
    let is_troubled = trouble.is_some() || !open.is_empty();
    let is_contradicted = unexplained::has_strong_trouble(facts, words)
        || has_only_healthy_minority(facts)
        || is_health_output_truncated(facts)
        || !facts.unread_metrics.is_empty();
    let has_named_trouble = trouble.is_some();
    let mut wellbeing = Wellbeing {
        is_troubled,
        is_contradicted,
        is_told: has_named_trouble,
        grounds: grounds(facts, words),
        ..Wellbeing::default()
    };
    // While there is any problem, the absence of impact is not known either.
    wellbeing.all_known = expected > 0
        && !is_troubled
        && facts.expected().all(|at| {
            facts.answers_of(at).next().is_some()
                || facts
                    .member(at)
                    .is_some_and(|m| m.runs.is_some() || m.not_running.is_some() || is_learner(m))
        });
    let is_serving_alone =
        facts.health.is_empty() && !is_troubled && is_single_voter_serving(facts);
    wellbeing.all_known |= is_serving_alone;
    let unhealthy: Vec<_> = facts
        .expected()
        .filter(|at| facts.answers_of(*at).next().is_some() && facts.healthy_answer(*at).is_none())
        .collect();
    wellbeing.is_answered = facts.is_served() || is_serving_alone;
    wellbeing.is_slowed = proof == Proof::Slow;
    wellbeing.is_short =
        !unhealthy.is_empty() && impact_without(facts, &unhealthy) == Impact::Degraded;
    wellbeing.healthy = if facts.understood == 0
        || is_troubled
        || is_health_output_truncated(facts)
        || certificates_gap.is_some()
    {
        None
    } else if is_serving_alone {
        Some(Confidence::Medium)
    } else if all_healthy.is_some() {
        // Two healthy endpoints can be two of five members, which is not a quorum.
        let has_too_few_members = facts.is_membership_inferred && expected < 3;
        Some(if has_too_few_members {
            Confidence::Low
        } else if proof == Proof::Complete {
            Confidence::High
        } else if facts.has_logs() || !empty_searches(facts, words).is_empty() {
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
            && !has_incomplete_metrics(facts)
            && !has_slow_fsync_median(facts);
        looks_healthy.then_some(Confidence::Low)
    };
    // A running process proves nothing about clients unless a response was seen.
    wellbeing.all_known &= wellbeing.healthy.is_some();
    let doubt = unsettled::first_doubt(facts, words)
        .filter(|_| wellbeing.healthy > Some(Confidence::Low) || !facts.misdirected.is_empty());
    wellbeing.is_shaken = doubt.is_some();
    wellbeing.gap =
        certificates_gap.or(doubt).or_else(|| gap(facts, words, wellbeing.healthy, trouble));
    wellbeing
}

/// Whether the only voter kept compacting until the end of its log. A compaction is committed like
/// any write, so it proves that writes work.
fn is_single_voter_serving(facts: &Facts) -> bool {
    const MIN_COMPACTION_SPAN: SignedDuration = SignedDuration::from_mins(30);
    const MAX_LAST_COMPACTION_AGE: SignedDuration = SignedDuration::from_mins(10);
    let keeps_compacting = |(log, sighting): (&MemberLog, &Sighting)| {
        let end = log.log.last.as_ref().and_then(|last| last.since(&sighting.last));
        sighting.last.since(&sighting.first).is_some_and(|long| long >= MIN_COMPACTION_SPAN)
            && end.is_some_and(|end| end <= MAX_LAST_COMPACTION_AGE)
    };
    let is_listed = facts.membership.is_some() && !facts.is_membership_inferred;
    is_listed
        && facts.voters() == Some(1)
        && facts.sightings(msg::DB_COMPACTION_FINISHED).any(keeps_compacting)
}

/// Whether the member is a learner, which neither votes nor serves clients.
fn is_learner(member: &Member) -> bool {
    member.learner.as_ref().is_some_and(|learner| learner.value)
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

/// Whether some members responded as healthy, but fewer than a quorum.
fn has_only_healthy_minority(facts: &Facts) -> bool {
    let healthy = facts.expected().filter(|at| facts.healthy_answer(*at).is_some()).count();
    healthy > 0 && facts.voters().is_some_and(|voters| healthy < quorum(voters))
}

/// Whether metrics were truncated or are in an unreadable format.
fn has_incomplete_metrics(facts: &Facts) -> bool {
    let is_cut = |measured: &SampledMetrics| {
        measured.histogram(Metric::WalFsync, Window::SinceStart).is_some_and(|h| h.is_truncated())
    };
    !facts.unread_metrics.is_empty() || facts.measured.iter().any(is_cut)
}

fn has_slow_fsync_median(facts: &Facts) -> bool {
    let median = |measured: &SampledMetrics| {
        measured.histogram(Metric::WalFsync, Window::SinceStart)?.quantile_bounds(0.5)
    };
    // With few buckets, only the upper bound of the median is known.
    facts.measured.iter().filter_map(median).any(|median| {
        median.gt >= MAX_HEALTHY_FSYNC_MEDIAN_SECS
            || median.le.is_finite() && median.le > MAX_HEALTHY_FSYNC_MEDIAN_SECS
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

fn grounds(facts: &Facts, words: &Words) -> Vec<Ground> {
    let mut out = Vec::new();
    let expected = facts.expected().count();
    let healthy: Vec<_> =
        facts.expected().filter_map(|at| Some((at, facts.healthy_answer(at)?))).collect();
    if !healthy.is_empty() {
        let values = Values::from([("n", healthy.len().to_string()), ("of", expected.to_string())]);
        let evidence = healthy
            .iter()
            .map(|(at, a)| Evidence::of(a.quote.clone()).member(Some(facts.key(*at))))
            .collect();
        let sentence = if healthy.len() == expected && expected > 1 {
            words.ground_all_members
        } else {
            words.ground_members
        };
        out.push(Ground {
            says: fill(sentence, &values),
            weight: Weight::Proof,
            evidence,
            is_excuse: false,
        });
    }
    out.extend(fsync_grounds(facts, words));
    if let Some(quote) = &facts.no_alarms {
        out.push(Ground {
            says: words.ground_no_alarm.into(),
            weight: Weight::Proof,
            evidence: vec![Evidence::of(quote.clone())],
            is_excuse: false,
        });
    }
    out.extend(harmless_line_grounds(facts, words));
    out.extend(empty_searches(facts, words));
    out
}

/// The maximum number of kinds of harmless lines that are reported, most frequent first.
const MAX_HARMLESS_KINDS: usize = 6;

/// Lists alarming lines that are harmless. Users often send logs because of them.
fn harmless_line_grounds(facts: &Facts, words: &Words) -> Vec<Ground> {
    let mut kinds: BTreeMap<MessageId, (u64, &'static str, Evidence)> = BTreeMap::new();
    for log in facts.logs.iter().filter(|log| !log.is_prose) {
        for sighting in log.log.sightings().filter(|s| s.message.class == Class::Harmless) {
            let line = || {
                Evidence::of(sighting.last.quote.clone()).member(log.member.map(|at| facts.key(at)))
            };
            let (count, ..) = kinds.entry(sighting.message.id).or_insert_with(|| {
                (
                    0,
                    words.message(sighting.message.id.as_str()).unwrap_or(sighting.message.means),
                    line(),
                )
            });
            *count += sighting.count;
        }
    }
    let mut kinds: Vec<_> = kinds.into_values().collect();
    kinds.sort_by_key(|(count, ..)| Reverse(*count));
    let harmless_grounds =
        kinds.into_iter().take(MAX_HARMLESS_KINDS).map(|(count, means, line)| {
            let sentence =
                if count == 1 { words.ground_harmless_line } else { words.ground_harmless };
            let values = Values::from([("count", count.to_string()), ("means", means.to_owned())]);
            Ground {
                says: fill(sentence, &values),
                weight: Weight::Support,
                evidence: vec![line],
                is_excuse: false,
            }
        });
    harmless_grounds.collect()
}

/// Lists the share of fsyncs within etcd's recommendation, for each window that is fast enough to
/// indicate health.
fn fsync_grounds(facts: &Facts, words: &Words) -> Vec<Ground> {
    let mut out = Vec::new();
    for measured in &facts.measured {
        for (window, sentence) in [
            (Window::SinceStart, words.ground_fsync),
            (Window::BetweenSamples, words.ground_fsync_recent),
        ] {
            let Some(histogram) = measured.histogram(Metric::WalFsync, window) else { continue };
            let (Some((n, of)), Some(p99)) =
                (histogram.within(RECOMMENDED_FSYNC_SECS), histogram.quantile_bounds(0.99))
            else {
                continue;
            };
            let quote = measured
                .last()
                .and_then(|sample| sample.bucket_quote(Metric::WalFsync, RECOMMENDED_FSYNC_SECS));
            // A slow median is no sign of health, even if it is not a finding.
            let is_fast = histogram
                .quantile_bounds(0.5)
                .is_some_and(|median| median.le <= RECOMMENDED_FSYNC_SECS);
            let (Some(quote), true) = (quote, p99.le <= 0.5 && is_fast && of > 0) else { continue };
            let member = measured.member.map(|at| facts.key(at));
            let mut values = Values::from([
                ("n", n.to_string()),
                ("of", of.to_string()),
                (
                    "share",
                    words.translate(&format!(
                        "{} %",
                        Within { le: RECOMMENDED_FSYNC_SECS, n, of }.percent()
                    )),
                ),
                ("p99", format!("≤ {} ms", p99.le * 1e3)),
            ]);
            values.extend(member.as_ref().map(|key| ("member", key.escaped().to_string())));
            let evidence = vec![Evidence::of(quote).member(member)];
            out.push(Ground {
                says: fill(sentence, &values),
                weight: Weight::Support,
                evidence,
                is_excuse: false,
            });
        }
    }
    out
}

/// Lists journal searches that printed nothing. Each supports health only for its filter, host and
/// time.
fn empty_searches(facts: &Facts, words: &Words) -> Vec<Ground> {
    let is_journal_search = |command: &str| {
        command.contains("journalctl") && command.contains("grep") && !command.contains("grep -v")
    };
    let without_output = facts
        .typed_commands
        .iter()
        .filter(|echo| echo.output_lines == 0 && is_journal_search(echo.command.raw()));
    without_output
        .map(|echo| {
            let mut values = Values::from([("command", echo.command.escaped().to_string())]);
            values.extend(echo.host.as_ref().map(|host| ("host", host.escaped().to_string())));
            let evidence = Evidence::of(echo.quote.clone()).member(echo.host.clone());
            Ground {
                says: fill(words.ground_silence, &values),
                weight: Weight::Support,
                evidence: vec![evidence],
                is_excuse: false,
            }
        })
        .collect()
}

fn gap(
    facts: &Facts,
    words: &Words,
    healthy: Option<Confidence>,
    trouble: Option<Trouble>,
) -> Option<Gap> {
    let new_gap = |why: String, missing: Vec<&'static str>, ask: String| {
        Some(Gap {
            code: Code::HEALTHY,
            why,
            missing,
            ask,
            of: Vec::new(),
            shown: None,
            is_possible_cause: false,
        })
    };
    let health = || vec![words.kinds.health];
    if let Some(Trouble { why, shown }) = trouble {
        // If all members are already shown healthy, do not ask for that again.
        let (missing, ask) = match facts.all_healthy() {
            Some(_) => (
                vec![words.kinds.log, words.kinds.metrics_twice],
                question(facts, None, ASK_METRICS_AND_LOG, words),
            ),
            None => match ask_unhealthy_member_log(facts, words) {
                Some(ask) => (vec![words.kinds.log], ask),
                None => (health(), ask_health(facts, words)),
            },
        };
        return Some(Gap {
            code: Code::HEALTHY,
            why,
            missing,
            ask,
            of: Vec::new(),
            shown,
            is_possible_cause: false,
        });
    }
    match healthy {
        Some(Confidence::High) => None,
        Some(_) if facts.is_all_healthy() => {
            let mut missing = Vec::new();
            let has_log = |at: &MemberIndex| {
                facts.logs.iter().any(|log| log.member == Some(*at) && log.log.lines > 1)
            };
            let without_log = facts.expected().find(|at| !has_log(at));
            if without_log.is_some() {
                missing.push(words.kinds.log);
            }
            if facts.measured.iter().all(|m| m.samples.len() < 2) {
                missing.push(words.kinds.metrics_twice);
            }
            let values = Values::from([("missing", missing.join(words.answer.list[0]))]);
            if missing.is_empty() {
                None
            } else {
                new_gap(
                    fill(words.gap_evidence, &values),
                    missing,
                    ask_log(facts, without_log, words),
                )
            }
        }
        Some(_) | None => {
            let mut missing = health();
            if !facts.has_logs() {
                missing.push(words.kinds.log);
            }
            if facts.measured.iter().all(|m| m.samples.len() < 2) {
                missing.push(words.kinds.metrics_twice);
            }
            let healthy = facts.expected().filter(|at| facts.healthy_answer(*at).is_some()).count();
            let values = Values::from([
                ("missing", missing.join(words.marks.clause)),
                ("n", healthy.to_string()),
                ("of", facts.voters().unwrap_or_default().to_string()),
            ]);
            let sentence = if healthy > 0 { words.gap_some_members } else { words.gap_members };
            new_gap(fill(sentence, &values), missing, ask_health(facts, words))
        }
    }
}

/// A health check that can be pasted as is: etcdctl 3.3 needs the variable for v3 commands, and the
/// shell ignores the hint for etcd 2. Running both would mislead, because the v2 command reports
/// "may be unhealthy" on a healthy v3 cluster.
const ASK_HEALTH: &str = "ETCDCTL_API=3 etcdctl endpoint health --cluster; ETCDCTL_API=3 etcdctl endpoint status --cluster -w json \
    # etcd 2: etcdctl cluster-health";

/// Returns the health check command, adapted to the release or the Kubernetes distribution.
fn ask_health(facts: &Facts, words: &Words) -> String {
    let is_kubernetes = facts.platform.as_ref().is_some_and(|known| known.value.is_kubernetes());
    if is_kubernetes || facts.members.iter().any(|member| member.version.is_some()) {
        return question(facts, None, "{endpoint-health}; {endpoint-status-json}", words);
    }
    ASK_HEALTH.into()
}

/// The commands for two metrics samples and the log of that period.
const ASK_METRICS_AND_LOG: &str = "{metrics}; sleep 15; {metrics}; {last-logs}";

/// Asks for the log of an unhealthy member if all members were already queried, since another query
/// would add nothing.
fn ask_unhealthy_member_log(facts: &Facts, words: &Words) -> Option<String> {
    let is_asked = |at| facts.answers_of(at).next().is_some();
    let unhealthy =
        facts.expected().find(|at| is_asked(*at) && facts.healthy_answer(*at).is_none())?;
    let ask = || {
        question(facts, Some(unhealthy), "{last-logs}; ps -C etcd -o pid,stat,lstart,args", words)
    };
    facts.expected().all(is_asked).then(ask)
}

/// Asks for the log around the last fault, or else for the end of the missing log.
fn ask_log(facts: &Facts, without_log: Option<MemberIndex>, words: &Words) -> String {
    let fault = |h: &LogEvent| h.message.class == Class::Fault;
    let when = facts
        .timeline_events()
        .iter()
        .rev()
        .find(|h| fault(h))
        .and_then(|h| h.mark.as_read.clone());
    match when {
        Some(when) => format!(
            "{} | grep -nE -B50 -A50 '^{}'",
            question(facts, None, "{full-logs}", words),
            when.escaped()
        ),
        None => question(facts, without_log, "{last-logs}", words),
    }
}
