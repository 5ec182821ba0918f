//! The judge: compares the reports of a trial, and the results of their steps, with its truth.

mod blame;
mod counts;
mod mentions;
mod naming;
mod repair;
mod seen;
mod statement_tests;
mod statements;
mod tests;
pub(super) mod timeline;

use self::seen::Seen;
use super::{
    report::Report,
    truth::{Collection, Demand, Question, Sample, Truth},
};

/// A write that takes this long hurts a client. etcd warns of requests from the same time on.
const SLOW_WRITE_MS: u64 = 100;

/// A probe that stands still this long has missed what clients saw. etcd's own requests time out
/// after 7 s.
const MAX_STALL_MS: u64 = 7_000;

/// etcd's default election timeout. A machine that stands still this long causes elections, which
/// would be a fault beside those of the plot.
const ELECTION_TIMEOUT_MS: u64 = 1_000;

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
    pub(super) wrongly_certain: Option<String>,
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
            wrongly_certain: None,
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
            ("Certain wrong", self.wrongly_certain.as_ref()),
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
    Verdict {
        void: None,
        harm: repair.as_ref().and_then(repair::Review::harm),
        wrong_all_clear: wrong_all_clear.or_else(|| repair.as_ref()?.wrong_final_all_clear()),
        false_alarm: false_alarm.or_else(|| repair.as_ref()?.false_final_alarm()),
        false_statement: in_any_report(truth, question, reports, statements::false_statement),
        wrongly_certain: in_any_report(truth, question, reports, blame::wrongly_certain),
        named: naming::named(truth, question, reports),
        cured: repair.as_ref().map(repair::Review::cured),
    }
}

/// Applies a check to the report on each collection, and on each of its bundles alone.
fn in_any_report(
    truth: &Truth,
    question: &Question,
    reports: &[Report],
    check: fn(&Seen<'_>, &Report) -> Option<String>,
) -> Option<String> {
    let (causes, collections) = (question.expected.causes.as_slice(), &question.collections);
    let together = collections.iter().zip(reports).find_map(|(collection, report)| {
        let reason = check(&Seen { truth, causes, collection }, report)?;
        Some(format!("{}: {reason}", collection.bundles.join(" ")))
    });
    together.or_else(|| {
        reports.iter().flat_map(|report| &report.alone).find_map(|(bundle, report)| {
            // Later collections keep the bundles of earlier ones, so the first has its time.
            let collection = collections.iter().find(|it| it.bundles.contains(bundle))?;
            let reason = check(&Seen { truth, causes, collection }, report)?;
            Some(format!("{bundle}: {reason}"))
        })
    })
}

/// Describes trouble of a member that no injected fault explains, such as that of a busy machine.
fn stray_fault(seen: &Seen<'_>) -> Option<String> {
    seen.truth.plot.as_ref()?;
    let may_be_slow = seen.has_slowing_fault();
    seen.names().filter(|name| !seen.is_victim(name)).find_map(|name| {
        let samples = seen.between(name, seen.collection.from_ms, seen.collection.to_ms);
        let slow = samples.iter().filter(|it| it.write_ms >= Some(SLOW_WRITE_MS)).count();
        if samples.iter().all(|sample| sample.process.is_none()) {
            return Some(format!("{name} has no fault, but the probe did not see it run"));
        }
        // One slow write can be that of an election.
        (slow > 1 && !may_be_slow).then(|| format!("{name} has no fault, but {slow} slow writes"))
    })
}

/// Describes why the truth is unclear. No report has a say in that.
fn void(truth: &Truth, question: &Question) -> Option<String> {
    let limit_ms = if truth.plot.is_some() { ELECTION_TIMEOUT_MS } else { MAX_STALL_MS };
    let stall_ms = truth.longest_stall_ms(0, u64::MAX);
    if stall_ms >= limit_ms {
        return Some(format!("the machine stood still for {stall_ms} ms"));
    }
    let first = question.collections.first()?;
    let seen = Seen { truth, causes: &question.expected.causes, collection: first };
    if let Some(reason) = stray_fault(&seen) {
        return Some(reason);
    }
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
        // A sound learner refuses all writes.
        let mostly = |holds: &dyn Fn(&Sample) -> bool| {
            samples.iter().filter(|sample| !sample.is_learner && holds(sample)).count() * 2
                > samples.len()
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
    let is_alarm = report.exit_code == Some(1) && !question.expected.has_risk(report.primary());
    (is_alarm && question.expected.causes.is_empty())
        .then(|| format!("the report says {} of a sound cluster", report.primary()))
}
