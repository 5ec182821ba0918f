//! Makes findings of the patterns whose cause is known, and a question of one whose cause is not.

use super::{Described, lines::moment};
use crate::{
    diagnosis::{Code, Finding, Gap, Outcome, Severity},
    facts::Facts,
    platform::WATCH,
    recording::format::Origin,
    rules::{
        Rule,
        fill::question,
        finding_builder::{FindingBuilder, Harm, RuleResult},
    },
    state::{
        history::Course,
        present::was_stopped_after,
        recorded::{Pattern, cause::Cause},
    },
    words::Words,
};

/// Returns the diagnosis of a cause. Why a member restarted is only in its log.
pub fn code_of(cause: Cause) -> Option<Code> {
    match cause {
        Cause::DiskStall => Some(Code::DISK_SLOW_FSYNC),
        Cause::Pause | Cause::CpuShortage => Some(Code::CPU_STARVATION),
        Cause::NetworkLoss => Some(Code::NET_PARTITION),
        Cause::LargeLists => Some(Code::LOAD_EXPENSIVE_REQUESTS),
        Cause::Defragmentation => Some(Code::DB_DEFRAG_STALL),
        _ => None,
    }
}

/// Returns the finding of each harmful pattern with a known cause.
pub fn findings(all: &[Described<'_>], facts: &Facts, words: &Words) -> Vec<Finding> {
    let harmful = all.iter().filter(|described| described.pattern.harmful_count() > 0);
    let outcomes = harmful.filter_map(|described| {
        let rule = Rule::of(code_of(described.pattern.cause)?)?;
        Some(RuleResult::Fail(vec![draft(described, facts)?]).into_outcome(rule, facts, words))
    });
    let failed = |outcome| if let Outcome::Fail(found) = outcome { found } else { Vec::new() };
    outcomes.flat_map(failed).collect()
}

fn draft(described: &Described<'_>, facts: &Facts) -> Option<FindingBuilder> {
    let Described { pattern, keys, members, .. } = described;
    let (first, last) = (pattern.episodes.first()?.span, pattern.last()?);
    let mut draft = FindingBuilder::from_lines("recorded", described.evidence.iter().cloned())?;
    let is_uncertain = pattern.episodes.iter().all(|episode| episode.is_uncertain);
    draft
        .for_members(members.iter().copied())
        .value("episodes", &described.says)
        .time_range(Some(moment(first.from_ms)), Some(moment(last.to_ms)))
        .counted(pattern.episodes.len() as u64)
        .recovered_if(!is_current(pattern) || is_of_ended_run(described, facts))
        .harms(Harm::Slow)
        .confirmed_if(!is_uncertain && described.company.other_program().is_some())
        .uncertain_if(is_uncertain);
    let known: Vec<_> = members.iter().map(|at| facts.key(*at)).collect();
    draft.other_hosts = keys.iter().filter(|key| !known.contains(key)).cloned().collect();
    if pattern.course != Course::Recurring {
        draft.at_most(Severity::Warning);
    }
    if let Some(period) = &pattern.period {
        draft.number("period_us", period.ms.saturating_mul(1000));
    }
    if let Some(ms) = pattern.episodes.iter().filter_map(|episode| episode.stall_ms).max() {
        draft.number("longest_us", ms.saturating_mul(1000));
    }
    if let Some(name) = described.company.other_program() {
        draft.value("suspect", name.escaped());
    }
    let condition = match pattern.cause {
        Cause::Pause if pattern.worst()?.is_process_stopped => Some("process-stopped"),
        Cause::Pause => Some("paused"),
        Cause::CpuShortage if pattern.worst()?.is_throttled => Some("throttled"),
        Cause::CpuShortage if pattern.worst()?.is_stolen => Some("steal"),
        Cause::NetworkLoss => Some("flapping"),
        Cause::DiskStall if keys.len() > 1 && facts.voters().is_none_or(|n| n == keys.len()) => {
            Some("shared")
        }
        _ => None,
    };
    draft.values.extend(condition.map(|name| (name, String::new())));
    Some(draft)
}

/// Whether a single episode, after which the measurements were too short to end it, belongs to
/// processes that went on and were stopped later.
fn is_of_ended_run(described: &Described<'_>, facts: &Facts) -> bool {
    let Described { pattern, members, .. } = described;
    let end = pattern.last().and_then(|last| moment(last.to_ms).at);
    pattern.course == Course::Active
        && !members.is_empty()
        && end.is_some_and(|end| members.iter().all(|at| was_stopped_after(facts, *at, end)))
}

fn is_current(pattern: &Pattern) -> bool {
    match pattern.course {
        Course::Over => false,
        Course::Active => pattern.episodes.last().is_some_and(|last| last.is_harmful),
        Course::Recurring => pattern.is_harmful(),
    }
}

/// Returns the question that a current pattern without a known cause raises, and the possible causes.
pub fn unexplained(
    all: &[Described<'_>],
    facts: &Facts,
    words: &Words,
) -> Option<(Gap, &'static [Code])> {
    // A single restart or election just before the end is judged by the members' answers.
    let is_open = |described: &&Described<'_>| {
        let pattern = described.pattern;
        let is_planned_work = matches!(pattern.cause, Cause::Restart | Cause::Election)
            && pattern.course != Course::Recurring;
        code_of(pattern.cause).is_none() && is_current(pattern) && !is_planned_work
    };
    let described = all.iter().find(is_open)?;
    let suspects: &[Code] = match described.pattern.cause {
        Cause::NoAnswer | Cause::PeerLoss => &[Code::CPU_STARVATION, Code::NET_PARTITION],
        Cause::Election | Cause::RequestStall => &[Code::DISK_SLOW_FSYNC, Code::CPU_STARVATION],
        _ => &[],
    };
    let is_watched = |at| {
        facts
            .series
            .iter()
            .any(|series| series.member == Some(at) && series.origin == Origin::Watch)
    };
    let is_all_watched = facts.voters().is_some() && facts.expected().all(is_watched);
    let (missing, ask, how) = if is_all_watched {
        let ask = question(facts, described.members.first().copied(), "{host-logs}", words);
        (words.recorded.host_logs, ask, words.recorded.read_captures)
    } else {
        (words.kinds.during_fault, WATCH.to_owned(), words.recorded.watch_all)
    };
    let gap = Gap {
        code: Code::HEALTHY,
        why: described.says.clone(),
        missing: vec![missing],
        ask,
        hosts: Vec::new(),
        how: Some(how.to_owned()),
        of: described.keys.clone(),
        shown: None,
        is_possible_cause: false,
    };
    Some((gap, suspects))
}
