//! Decides the reason for a verdict's confidence, and the evidence that an all-clear covers.

use std::collections::BTreeSet;

use crate::{
    diagnosis::{Basis, Code, Confidence, Covered, Diagnosis, Finding, HeadlineKind, Lack, Status},
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::Mark,
    text::Untrusted,
};

/// Returns the reason for the confidence of a diagnosis that is otherwise complete.
pub(super) fn basis(diagnosis: &Diagnosis) -> Basis {
    match diagnosis.verdict.primary {
        None => of_open_verdict(diagnosis),
        Some(code) if code.is_healthy() => of_health(diagnosis),
        Some(code) => of_cause(diagnosis, code),
    }
}

fn of_open_verdict(diagnosis: &Diagnosis) -> Basis {
    let verdict = &diagnosis.verdict;
    match diagnosis.undecided.first() {
        // Without any sign of etcd there is no cluster whose health could be in doubt.
        _ if verdict.headline_kind == HeadlineKind::NoEvidence => Basis::Headline,
        _ if verdict.headline_kind.is_about_unread_input() => Basis::UnreadInput,
        Some(gap) if gap.why == verdict.headline => Basis::Headline,
        Some(_) => Basis::Question,
        None => Basis::TooLittle,
    }
}

fn of_health(diagnosis: &Diagnosis) -> Basis {
    let verdict = &diagnosis.verdict;
    match verdict.status {
        Status::Healthy if verdict.confidence == Confidence::High => Basis::CompleteHealth,
        Status::Healthy if verdict.is_slowed => Basis::SlowedHealth,
        Status::Healthy => Basis::PartialHealth,
        _ if diagnosis.coverage.unread.iter().any(|row| row.is_lost) => Basis::UnreadFiles,
        _ if diagnosis.undecided.is_empty() => Basis::TooLittle,
        _ => Basis::Question,
    }
}

fn of_cause(diagnosis: &Diagnosis, code: Code) -> Basis {
    match diagnosis.findings.iter().find(|finding| finding.code == code) {
        None => Basis::TooLittle,
        Some(cause) if cause.evidence.iter().all(|shown| shown.is_alike) => Basis::SimilarReports,
        Some(cause) => Basis::Lines { kinds: kinds(cause), lacks: lack(diagnosis, cause) },
    }
}

/// Returns the distinct kinds of a finding's lines.
fn kinds(finding: &Finding) -> Vec<&'static str> {
    let mut seen = BTreeSet::new();
    finding.evidence.iter().filter_map(|shown| shown.kind).filter(|it| seen.insert(*it)).collect()
}

/// Returns the main kind of evidence that is absent. It matters neither for a certain cause, nor
/// for etcd's own files.
fn lack(diagnosis: &Diagnosis, cause: &Finding) -> Option<Lack> {
    let Diagnosis { verdict, coverage, members, files, .. } = diagnosis;
    let was_asked = members.iter().any(|row| row.health.is_some());
    match (coverage.has_log, coverage.has_metrics || was_asked) {
        _ if files.is_some() || verdict.confidence == Confidence::High => None,
        // Lines that were shortened or retyped do not count as a log, but may well be etcd's.
        (false, _) if kinds(cause).iter().any(|kind| matches!(*kind, "log" | "text")) => None,
        (false, _) => Some(Lack::Log),
        (true, false) => Some(Lack::Answers),
        (true, true) => None,
    }
}

/// Returns the evidence that an all-clear covers, and nothing for any other verdict.
pub(super) fn covers(status: Status, facts: &Facts) -> Vec<Covered> {
    if !matches!(status, Status::Healthy | Status::NoProblemFound) {
        return Vec::new();
    }
    let covered = |kind: &'static str, sources: Vec<Option<MemberIndex>>| {
        let keys: BTreeSet<Untrusted> = sources.iter().flatten().map(|at| facts.key(*at)).collect();
        let members = Vec::from_iter(keys);
        (!sources.is_empty()).then_some(Covered { kind, members, from: None, to: None })
    };
    let healthy = (0..facts.members.len()).filter(|at| facts.healthy_answer(*at).is_some());
    let is_read = |log: &&MemberLog| log.is_of_etcd() && !log.is_prose && log.log.understood > 0;
    let logs = || facts.logs.iter().filter(is_read).filter(|log| log.log.first.is_some());
    let ends = || logs().flat_map(|log| log.log.first.iter().chain(&log.log.last));
    let dated = || ends().filter(|mark| mark.when.is_some());
    let from = dated().reduce(|a, b| if b.is_before(a) { b } else { a }).and_then(time);
    let to = Mark::latest(dated()).and_then(time);
    let of_logs = covered("log", logs().map(|log| log.member).collect());
    let all = [
        covered("health", healthy.map(Some).collect()),
        covered("metrics", facts.measured.iter().map(|measured| measured.member).collect()),
        of_logs.map(|logs| Covered { from, to, ..logs }),
    ];
    all.into_iter().flatten().collect()
}

fn time(mark: &Mark) -> Option<Untrusted> {
    let instant = mark.when?.instant().map(|at| Untrusted::from(at.to_string()));
    instant.or_else(|| mark.as_read.clone())
}
