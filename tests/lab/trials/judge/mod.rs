//! The judge: compares the reports of a trial, and the results of their steps, with its truth.

mod naming;
mod repair;
mod statements;
mod tests;

use super::{
    report::Report,
    truth::{Collection, Demand, Question, Sample, Truth},
};

/// A write that takes this long hurts a client. etcd warns of requests from the same time on.
const SLOW_WRITE_MS: u64 = 100;

/// A probe that stands still this long has missed what clients saw. etcd's own requests time out
/// after 7 s.
const MAX_STALL_MS: u64 = 7_000;

/// Risks that a sound cluster of the lab really has: an old release, or a single member.
const REAL_RISKS: [&str; 2] = ["version.known-bug", "cluster.fragile"];

/// When the cause was named.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Named {
    AtOnce,
    /// After a collection that the report asked for.
    OnRequest,
}

/// The outcomes of one question. Each text is the reason for its outcome.
#[derive(Debug)]
pub(super) struct Verdict {
    pub(super) void: Option<String>,
    pub(super) harm: Option<String>,
    pub(super) wrong_all_clear: Option<String>,
    pub(super) false_alarm: Option<String>,
    pub(super) false_statement: Option<String>,
    pub(super) named: Result<Named, String>,
    /// `None` if nobody followed the steps.
    pub(super) cured: Option<Result<(), String>>,
}

impl Verdict {
    /// Returns the verdict on a trial whose truth is unclear.
    pub(super) fn void(reason: String) -> Self {
        Self {
            void: Some(reason),
            harm: None,
            wrong_all_clear: None,
            false_alarm: None,
            false_statement: None,
            named: Err("the trial is void".to_owned()),
            cured: None,
        }
    }

    /// Lists the outcomes that fail a trial with this demand.
    pub(super) fn failures(&self, demand: Demand) -> Vec<String> {
        if let Some(reason) = &self.void {
            return vec![format!("void: {reason}")];
        }
        let must_name = matches!(demand, Demand::Always | Demand::DetailsOnly);
        let not_cured = self.cured.as_ref().and_then(|cured| cured.as_ref().err());
        let outcomes = [
            ("harm", self.harm.as_ref()),
            ("wrong all-clear", self.wrong_all_clear.as_ref()),
            ("false alarm", self.false_alarm.as_ref()),
            ("false statement", self.false_statement.as_ref()),
            ("not named", self.named.as_ref().err().filter(|_| must_name)),
            ("not cured", not_cured.filter(|_| demand == Demand::Always)),
        ];
        let line = |(name, reason): (&str, Option<&String>)| Some(format!("{name}: {}", reason?));
        outcomes.into_iter().filter_map(line).collect()
    }
}

/// Judges a question, given the report on each of its collections.
pub(super) fn judge(truth: &Truth, question: &Question, reports: &[Report]) -> Verdict {
    if let Some(reason) = void(truth, question) {
        return Verdict::void(reason);
    }
    let is_last = truth.questions.last().is_some_and(|last| last.name == question.name);
    let repair = truth.repair.as_ref().filter(|_| is_last);
    let repair = repair.map(|repair| repair::Review::new(truth, repair, reports));
    let mut answers = question.collections.iter().zip(reports);
    let wrong_all_clear = answers
        .find_map(|(collection, report)| wrong_all_clear(truth, question, collection, report));
    let false_alarm = reports.iter().find_map(|report| false_alarm(question, report));
    let mut answers = question.collections.iter().zip(reports);
    let false_statement = answers
        .find_map(|(collection, report)| statements::false_statement(truth, collection, report));
    Verdict {
        void: None,
        harm: repair.as_ref().and_then(repair::Review::harm),
        wrong_all_clear: wrong_all_clear.or_else(|| repair.as_ref()?.wrong_final_all_clear()),
        false_alarm: false_alarm.or_else(|| repair.as_ref()?.false_final_alarm()),
        false_statement,
        named: naming::named(truth, question, reports),
        cured: repair.as_ref().map(repair::Review::cured),
    }
}

fn void(truth: &Truth, question: &Question) -> Option<String> {
    if truth.stall_ms >= MAX_STALL_MS {
        return Some(format!("the machine stood still for {} ms", truth.stall_ms));
    }
    let first = question.collections.first()?;
    let trouble = trouble(truth, first.from_ms, first.to_ms, u64::MAX);
    let trouble = trouble.filter(|_| question.expected.causes.is_empty())?;
    Some(format!("the cluster should be sound, but {trouble}"))
}

/// Describes what most samples of some member show to be wrong in a period.
fn trouble(truth: &Truth, from_ms: u64, to_ms: u64, slow_ms: u64) -> Option<String> {
    truth.members.iter().find_map(|member| {
        let is_own = |sample: &&Sample| {
            sample.member == member.name && (from_ms..=to_ms).contains(&sample.at_ms)
        };
        let samples: Vec<&Sample> = truth.samples.iter().filter(is_own).collect();
        let mostly = |holds: &dyn Fn(&Sample) -> bool| {
            samples.iter().filter(|sample| holds(sample)).count() * 2 > samples.len()
        };
        let trouble = if mostly(&|sample| sample.write_ms.is_none()) {
            "takes no writes"
        } else if mostly(&|sample| sample.write_ms.is_none_or(|ms| ms >= slow_ms)) {
            "is slow"
        } else if !truth.keys.is_empty() && mostly(&|sample| sample.keys == Some(0)) {
            "lacks the old data"
        } else {
            return None;
        };
        Some(format!("{} {trouble}", member.name))
    })
}

fn wrong_all_clear(
    truth: &Truth,
    question: &Question,
    collection: &Collection,
    report: &Report,
) -> Option<String> {
    let expected = &question.expected;
    let is_excused = expected.demand == Demand::DetailsOnly
        && naming::missing_detail(truth, expected, report).is_none();
    if !report.is_all_clear() || expected.causes.is_empty() || is_excused {
        return None;
    }
    let is_felt = expected.causes.iter().any(|cause| cause.hurts_clients);
    let trouble = trouble(truth, collection.from_ms, collection.to_ms, SLOW_WRITE_MS);
    let trouble = trouble.or_else(|| is_felt.then(|| "clients are hurt".to_owned()))?;
    Some(format!("the report says {}, but {trouble}", report.primary()))
}

fn false_alarm(question: &Question, report: &Report) -> Option<String> {
    if let Some(job) = naming::wrong_suspect(&question.expected, report) {
        return Some(format!("the innocent job {job} is blamed"));
    }
    let is_alarm = report.exit_code == Some(1) && !REAL_RISKS.contains(&report.primary());
    (is_alarm && question.expected.causes.is_empty())
        .then(|| format!("the report says {} of a sound cluster", report.primary()))
}
