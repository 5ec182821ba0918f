//! The evidence that a healthy verdict lacks, and the command that brings it.

use super::unexplained::Trouble;
use crate::{
    catalog::messages::Class,
    diagnosis::{Code, Confidence, Gap},
    facts::{Facts, LogEvent, MemberIndex},
    rules::fill::question,
    state::witness::Witness,
    words::{Values, Words, fill},
};

/// Returns what the evidence does not show of a cluster that serves according to its logs or its
/// platform.
pub(super) fn not_seen(facts: &Facts, words: &Words) -> Gap {
    let logs = Witness::all(facts).len();
    let mut missing = vec![words.kinds.health];
    if logs == 0 {
        missing.push(words.kinds.any_log);
    } else if facts.voters().is_none_or(|voters| logs < voters) {
        missing.push(words.kinds.other_logs);
    }
    if facts.measured.is_empty() {
        missing.push(words.kinds.metrics);
    }
    let values = Values::from([("missing", missing.join(words.marks.clause))]);
    Gap {
        code: Code::HEALTHY,
        why: fill(words.gap_not_seen, &values),
        missing,
        ask: ask_health(facts, words),
        of: Vec::new(),
        shown: None,
        is_possible_cause: false,
    }
}

/// Returns the unexplained trouble as a question, or else the evidence that would make a healthy
/// verdict more certain.
pub(super) fn gap(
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
    if let Some(Trouble { why, shown, .. }) = trouble {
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
            let are_some = healthy > 0 && facts.voters().is_some_and(|voters| healthy < voters);
            let sentence = if are_some { words.gap_some_members } else { words.gap_members };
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
