//! The evidence that a healthy verdict lacks, and the command that brings it.

use super::unexplained::Trouble;
use crate::{
    catalog::messages::Class,
    diagnosis::{Code, Confidence, Gap},
    facts::{Facts, LogEvent, MemberIndex, clocks::Clocks},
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
        hosts: Vec::new(),
        how: None,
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
    let new_gap = |why: String, missing: Vec<&'static str>, ask: String, of: &[MemberIndex]| Gap {
        code: Code::HEALTHY,
        why,
        missing,
        ask,
        hosts: Vec::new(),
        how: None,
        of: of.iter().map(|at| facts.key(*at)).collect(),
        shown: None,
        is_possible_cause: false,
    };
    let health = || vec![words.kinds.health];
    if let Some(Trouble { why, shown, member, ask, .. }) = trouble {
        if let Some((host, ask)) = ask {
            let values = Values::from([("hosts", host.escaped().to_string())]);
            let how = Some(fill(words.next.ask_on_host, &values));
            let gap = new_gap(why, vec![words.trouble.service_log], ask, member.as_slice());
            return Some(Gap { shown, how, hosts: vec![host], ..gap });
        }
        // If all members are already shown healthy, do not ask for that again.
        let gap = if facts.all_healthy().is_some() {
            let missing = vec![words.kinds.log, words.kinds.metrics_twice];
            let ask = question(facts, member, ASK_METRICS_AND_LOG, words);
            new_gap(why, missing, ask, member.as_slice())
        } else if let Some(at) = unhealthy_member(facts) {
            let ask = question(facts, Some(at), ASK_LOG_AND_PROCESS, words);
            new_gap(why, vec![words.kinds.log], ask, &[at])
        } else {
            new_gap(why, health(), ask_health(facts, words), &[])
        };
        return Some(Gap { shown, ..gap });
    }
    match healthy {
        Some(Confidence::High) => None,
        Some(_) if facts.is_all_healthy() => {
            let mut missing = Vec::new();
            let has_log = |at: &MemberIndex| {
                facts.logs.iter().any(|log| log.member == Some(*at) && log.log.lines > 1)
            };
            let without_log: Vec<MemberIndex> =
                facts.expected().filter(|at| !has_log(at)).collect();
            if !without_log.is_empty() {
                missing.push(words.kinds.log);
            }
            if facts.measured.iter().all(|m| m.samples.len() < 2) {
                missing.push(words.kinds.metrics_twice);
            }
            let values = Values::from([("missing", missing.join(words.answer.list[0]))]);
            let ask = match without_log.first() {
                Some(at) => ask_log(facts, *at, words),
                None => question(facts, None, ASK_METRICS, words),
            };
            let why = fill(words.gap_evidence, &values);
            (!missing.is_empty()).then(|| new_gap(why, missing, ask, &without_log))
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
            Some(new_gap(fill(sentence, &values), missing, ask_health(facts, words), &[]))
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

/// The commands for two metrics samples.
const ASK_METRICS: &str = "{metrics}; sleep 15; {metrics}";

/// The commands for the log and the process of a member.
const ASK_LOG_AND_PROCESS: &str = "{last-logs}; ps -C etcd -o pid,stat,lstart,args";

/// Returns an unhealthy member if all members were already queried, so that another query would add
/// nothing.
fn unhealthy_member(facts: &Facts) -> Option<MemberIndex> {
    let is_asked = |at| facts.answers_of(at).next().is_some();
    let unhealthy = facts.expected().find(|at| facts.healthy_answer(*at).is_none());
    unhealthy.filter(|_| facts.expected().all(is_asked))
}

/// Asks for the log around the last fault, or else for the end of the missing log.
fn ask_log(facts: &Facts, without_log: MemberIndex, words: &Words) -> String {
    let fault = |h: &LogEvent| h.message.class == Class::Fault;
    let when = facts
        .timeline_events(&Clocks::of(facts))
        .iter()
        .rev()
        .find(|h| fault(h))
        .and_then(|h| h.mark.as_read.clone());
    match when {
        Some(when) => format!(
            "{} | grep -nE -B50 -A50 '^{}'",
            question(facts, Some(without_log), "{full-logs}", words),
            when.escaped()
        ),
        None => question(facts, Some(without_log), "{last-logs}", words),
    }
}
