//! Builds the checklist of an inspection. Findings and open questions overrule measured values, so
//! the checklist never contradicts the report.

mod measured;
mod required;

use super::{Evidence, remarks, sources};
use crate::{
    diagnosis::{
        CertificateRow, Check, CheckResult, Checklist, Code, Diagnosis, Finding, Outcome, Severity,
        State, Status,
    },
    rules::{RULES, Rule, Trait},
    state::{
        inspection::{backups, certificates},
        witness::is_of_server,
    },
    words::Words,
};

/// The groups of rules, with the families of their codes.
const GROUPS: [(&str, &[&str]); 6] = [
    ("members", &["member", "quorum", "leader", "cluster", "version"]),
    ("storage", &["disk", "wal", "snap", "db", "data"]),
    ("network", &["net", "dns", "tls"]),
    ("host", &["cpu", "mem", "fd", "config", "clock"]),
    ("clients", &["client", "load"]),
    ("recovery", &["backup", "recovery"]),
];

struct Inspection<'a> {
    evidence: &'a Evidence,
    diagnosis: &'a Diagnosis,
    words: &'a Words,
}

/// Returns the checklist for a diagnosis that was made from this evidence.
pub fn checklist(evidence: &Evidence, diagnosis: &Diagnosis, words: &Words) -> Checklist {
    let unmixed = evidence.unmixed();
    let evidence = unmixed.as_ref().unwrap_or(evidence);
    let inspection = Inspection { evidence, diagnosis, words };
    let mut checks = inspection.measured();
    let covered: Vec<Code> = checks.iter().flat_map(|check| check.codes.clone()).collect();
    // These describe files and judge nothing.
    let is_check =
        |rule: &&Rule| !rule.has_trait(Trait::AnAnswer) && rule.code != Code::DB_CONTENTS;
    for (group, _) in GROUPS {
        let rules = RULES.iter().filter(is_check).filter(|rule| !covered.contains(&rule.code));
        let rules = rules.filter(|rule| group_of(rule.code) == Some(group));
        checks.extend(rules.filter_map(|rule| inspection.of_rule(rule, group)));
    }
    for check in checks.iter_mut().filter(|it| unmixed.is_some() && it.state.is_none()) {
        (check.result, check.value) = (CheckResult::NotChecked, None);
        check.missing = Some(words.mixed.missing.to_owned());
    }
    let certificates = certificates::all(&evidence.facts).into_iter().map(|it| CertificateRow {
        role: it.role,
        host: it.host,
        subject: it.subject,
        seconds_left: it.seconds_left,
    });
    Checklist {
        unix_time: evidence.facts.latest_instant().map(|at| at.as_second()),
        checks,
        certificates: certificates.collect(),
        backup_age_seconds: backups::newest(&evidence.facts).map(|last| last.age_seconds),
        intact_backup_age_seconds: backups::newest_intact(&evidence.facts).map(|it| it.age_seconds),
        unredacted: remarks::of_unredacted(&evidence.facts, words).map(|remark| remark.says),
    }
}

fn group_of(code: Code) -> Option<&'static str> {
    let (family, _) = code.as_str().split_once('.')?;
    GROUPS.iter().find(|(_, families)| families.contains(&family)).map(|(group, _)| *group)
}

fn text_of<'a>(table: &[(&str, &'a str)], name: &'a str) -> &'a str {
    table.iter().find(|(key, _)| *key == name).map_or(name, |(_, text)| *text)
}

fn unchecked(id: &'static str, group: &'static str, title: &str, codes: &[Code]) -> Check {
    Check {
        id,
        group,
        title: title.to_owned(),
        result: CheckResult::NotChecked,
        severity: None,
        state: None,
        value: None,
        limit: None,
        says: None,
        missing: None,
        codes: codes.to_vec(),
    }
}

fn fail(check: &mut Check, severity: Severity, state: State) {
    (check.result, check.missing) = (CheckResult::Failed, None);
    (check.severity, check.state) = (Some(severity), Some(state));
}

/// Whether a finding can fail a check. `cluster.fragile` is about the settings or the members.
fn concerns(finding: &Finding, check_id: &str) -> bool {
    finding.code != Code::CLUSTER_FRAGILE
        || finding.hazard().is_some() == (check_id == Code::CONFIG_INVALID.as_str())
}

fn state_named(name: &str) -> State {
    if matches!(name, "over" | "recovered") { State::Recovered } else { State::Active }
}

impl Inspection<'_> {
    /// Returns `None` if the rule does not apply to this cluster.
    fn of_rule(&self, rule: &Rule, group: &'static str) -> Option<Check> {
        let (facts, words) = (&self.evidence.facts, self.words);
        let id = rule.code.as_str();
        let mut check = unchecked(id, group, text_of(words.checklist.rules, id), &[rule.code]);
        check.codes.extend((rule.code == Code::CONFIG_INVALID).then_some(Code::CLUSTER_FRAGILE));
        let outcome = rule.apply(facts, words);
        // Most rules pass on any log, but an excerpt does not show that a fault is absent.
        let status = self.diagnosis.verdict.status;
        let is_complete = matches!(status, Status::Healthy | Status::NoProblemFound)
            || facts.has_answers() && facts.logs.iter().any(is_of_server)
            || group == "recovery";
        let (present, absent) = sources::present_and_missing(rule, self.evidence);
        if outcome == Outcome::Pass && is_complete && !present.is_empty() {
            let missing = required::missing(rule.code, self.evidence).into_iter();
            let names: Vec<_> = missing.map(|it| text_of(words.checklist.required, it)).collect();
            if names.is_empty() {
                check.result = CheckResult::Passed;
            } else {
                check.missing = Some(names.join(words.marks.item));
            }
        } else if absent.is_empty() || outcome == Outcome::Pass && !present.is_empty() {
            check.missing = Some(words.checklist.more_evidence.to_owned());
        } else {
            let names: Vec<_> = absent.iter().map(|kind| text_of(words.why.kinds, kind)).collect();
            check.missing = Some(names.join(words.marks.item));
        }
        self.apply_findings(&mut check);
        (outcome != Outcome::NotApplicable || check.result == CheckResult::Failed).then_some(check)
    }

    /// Fails a check by the worst finding or recorded fault with one of its codes. An open question
    /// keeps it from passing.
    fn apply_findings(&self, check: &mut Check) {
        let diagnosis = self.diagnosis;
        let found = diagnosis.findings.iter().filter(|it| concerns(it, check.id));
        let found = found.map(|it| (it.code, it.state, it.severity, &it.says));
        let patterns = diagnosis.history.iter().flat_map(|history| &history.patterns);
        let recorded = patterns
            .filter_map(|it| Some((it.code?, state_named(it.state), Severity::Info, &it.says)));
        let worst =
            found.chain(recorded).filter(|(code, ..)| check.codes.contains(code)).min_by_key(
                |(_, state, severity, _)| std::cmp::Reverse((*state == State::Active, *severity)),
            );
        let is_open = diagnosis.undecided.iter().any(|gap| check.codes.contains(&gap.code));
        if let Some((_, state, severity, says)) = worst {
            // A past fault does not excuse a value that is beyond the limit now.
            if state == State::Active || check.result != CheckResult::Failed {
                fail(check, severity, state);
            }
            check.says = Some(says.clone());
        } else if is_open && check.result == CheckResult::Passed {
            check.result = CheckResult::NotChecked;
            check.missing = Some(self.words.checklist.open_question.to_owned());
        }
    }
}

#[test]
fn every_rule_has_a_group_and_a_title_in_every_language() {
    let measured = |code: &Code| measured::CHECKS.iter().any(|(_, codes)| codes.contains(code));
    let codes = RULES.iter().filter(|rule| !rule.has_trait(Trait::AnAnswer)).map(|rule| rule.code);
    for code in codes.filter(|code| !measured(code) && *code != Code::DB_CONTENTS) {
        assert!(group_of(code).is_some(), "GROUPS lacks the family of {code}");
        for (language, words) in crate::words::LANGUAGES {
            let title = text_of(words.checklist.rules, code.as_str());
            assert_ne!(title, code.as_str(), "[checklist] of {language}.txt has no title for it");
        }
    }
}
