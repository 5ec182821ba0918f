//! The judge: compares the reports of a trial, and the results of their steps, with its truth.

mod blame;
mod case;
mod counts;
mod happened;
mod inspection;
mod inspection_tests;
mod lot_tests;
mod mentions;
mod naming;
mod repair;
mod seen;
mod statement_tests;
mod statements;
mod tests;
pub(super) mod timeline;
mod void;

use serde::{Deserialize, Serialize};

pub(super) use self::inspection::forecast;
use self::seen::Seen;
use super::{
    report::{Report, items},
    truth::{Demand, Question, Sample, Truth},
};

/// A write that takes this long hurts a client. etcd warns of requests from the same time on.
const SLOW_WRITE_MS: u64 = 100;

/// Risks that a sound cluster of the lab really has: an old release, or a single member.
const REAL_RISKS: [&str; 2] = ["version.known-bug", "cluster.fragile"];

/// When the cause was named.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Named {
    AtOnce,
    /// After a collection that the report asked for.
    OnRequest,
}

/// The outcomes of one question. Each text is the reason for its outcome.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Verdict {
    pub(super) void: Option<String>,
    pub(super) harm: Option<String>,
    pub(super) wrong_all_clear: Option<String>,
    pub(super) false_alarm: Option<String>,
    pub(super) false_statement: Option<String>,
    pub(super) wrongly_certain: Option<String>,
    pub(super) named: Result<Named, String>,
    /// `None` if nobody followed the steps, or there was nothing to cure.
    pub(super) cured: Option<Result<(), String>>,
    pub(super) reports: Tally,
}

/// The numbers of a question's reports: one on each collection, and one on each further bundle.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Tally {
    pub(super) all: usize,
    pub(super) with_false_statement: usize,
    pub(super) certain: usize,
    pub(super) wrongly_certain: usize,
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
            reports: Tally::default(),
        }
    }

    /// Lists the outcomes that fail a trial with this demand.
    pub(super) fn failures(&self, demand: Demand) -> Vec<String> {
        if let Some(reason) = &self.void {
            let harm = self.harm.iter().map(|harm| format!("harm: {harm}"));
            return harm.chain([format!("void: {reason}")]).collect();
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

/// A report, with the truth of its time.
struct Answer<'a> {
    /// The names of its bundles.
    inputs: String,
    seen: Seen<'a>,
    report: &'a Report,
}

/// Judges a question, given the report on each of its collections.
pub(super) fn judge(truth: &Truth, question: &Question, reports: &[Report]) -> Verdict {
    let is_last = truth.questions.last().is_some_and(|last| last.name == question.name);
    let repair = truth.repair.as_ref().filter(|_| is_last);
    let repair = repair.map(|repair| repair::Review::new(truth, question, repair, reports));
    if let Some(reason) = void::reason(truth, question) {
        // No busy machine excuses a lost key.
        let harm = repair.as_ref().and_then(repair::Review::lost_keys);
        return Verdict { harm, ..Verdict::void(reason) };
    }
    let answers = answers(truth, question, reports);
    let reasons = |check: fn(&Seen<'_>, &Report) -> Option<String>| -> Vec<String> {
        let reason = |it: &Answer| Some(format!("{}: {}", it.inputs, check(&it.seen, it.report)?));
        answers.iter().filter_map(reason).collect()
    };
    let (untrue, too_certain) =
        (reasons(statements::false_statement), reasons(blame::wrongly_certain));
    let certain = answers.iter().filter_map(|it| blame::certain_code(&it.seen, it.report));
    // A scenario that collects on several hosts at once may have a fault that only all can show.
    let verdicts = if truth.draw.is_some() { answers.len() } else { reports.len() };
    let wrong_all_clear =
        answers.iter().take(verdicts).find_map(|it| wrong_all_clear(question, it));
    let false_alarm = answers.iter().take(verdicts).find_map(|it| false_alarm(question, it));
    Verdict {
        void: None,
        harm: repair.as_ref().and_then(repair::Review::harm),
        wrong_all_clear: wrong_all_clear.or_else(|| repair.as_ref()?.wrong_final_all_clear()),
        false_alarm: false_alarm.or_else(|| repair.as_ref()?.false_final_alarm()),
        false_statement: untrue.first().cloned(),
        wrongly_certain: too_certain.first().cloned(),
        named: naming::named(truth, question, reports),
        cured: repair.as_ref().and_then(repair::Review::cured),
        reports: Tally {
            all: answers.len(),
            with_false_statement: untrue.len(),
            certain: certain.count(),
            wrongly_certain: too_certain.len(),
        },
    }
}

/// Lists the report on each collection, and then once the report on each other bundle alone.
fn answers<'a>(truth: &'a Truth, question: &'a Question, reports: &'a [Report]) -> Vec<Answer<'a>> {
    let mut answers = Vec::new();
    for (collection, report) in question.collections.iter().zip(reports) {
        let seen = Seen::new(truth, question, collection);
        if !report.json.is_null() {
            answers.push(Answer { inputs: collection.bundles.join(" "), seen, report });
        }
    }
    for (bundle, report) in reports.iter().flat_map(|report| &report.alone) {
        // Later collections keep the bundles of earlier ones, so the first has its time.
        let collection = question.collections.iter().find(|it| it.bundles.contains(bundle));
        let is_new = answers.iter().all(|answer| answer.inputs != *bundle);
        if let Some(collection) = collection.filter(|_| is_new) {
            let seen = Seen::new(truth, question, collection);
            answers.push(Answer { inputs: bundle.clone(), seen, report });
        }
    }
    answers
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

fn wrong_all_clear(question: &Question, answer: &Answer<'_>) -> Option<String> {
    let (expected, Answer { seen, report, .. }) = (&question.expected, answer);
    let is_excused = expected.demand == Demand::DetailsOnly
        && naming::missing_detail(seen.truth, expected, report).is_none();
    if !report.is_all_clear() || seen.causes.is_empty() || is_excused || seen.may_be_cured() {
        return None;
    }
    // The injection itself may restart a member once.
    let keeps_failing = |name: &str| {
        let begins = |two: &&[&Sample]| two[0].write_ms.is_some() && two[1].write_ms.is_none();
        seen.recurs() && seen.recent_samples(name).windows(2).filter(begins).count() > 1
    };
    let is_felt = seen.causes.iter().any(|it| it.hurts_clients) || seen.names().any(keeps_failing);
    let trouble =
        trouble(seen.truth, seen.collection.from_ms, seen.collection.to_ms, SLOW_WRITE_MS);
    let trouble = trouble.or_else(|| is_felt.then(|| "clients are hurt".to_owned()))?;
    Some(format!("the report says {}, but {trouble}", report.primary()))
}

fn false_alarm(question: &Question, answer: &Answer<'_>) -> Option<String> {
    let (expected, Answer { seen, report, .. }) = (&question.expected, answer);
    // A kind does not tell the name of the job that drives it.
    let knows_jobs = seen.truth.draw.is_none() || expected.causes.is_empty();
    if let Some(job) = naming::wrong_suspect(expected, report).filter(|_| knows_jobs) {
        return Some(format!("the innocent job {job} is blamed"));
    }
    if report.exit_code != Some(1) || !seen.causes.is_empty() {
        return None;
    }
    // A real risk in the first place must not hide an alarm in the second.
    let also = items(&report.json["verdict"]["also"]).iter().filter_map(|code| code.as_str());
    let also = also
        .filter(|code| seen.truth.draw.is_some() && report.findings().any(|(own, _)| own == *code));
    // An alarm about a fault that has just ended is late, which counts as a false statement.
    let is_baseless =
        |code: &&str| !expected.has_risk(seen.truth, code) && !seen.has_just_ended(code);
    let code = [report.primary()].into_iter().chain(also).find(is_baseless)?;
    Some(format!("the report says {code} of a sound cluster"))
}
