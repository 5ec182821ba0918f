//! The passes up to the first ranking: they gather the findings of the rules, and weigh the evidence
//! of health.

use super::{Change, VerdictBuilder, is_backup_fault, relations::Relations};
use crate::{
    diagnosis::{ClientRow, Code, Finding, Impact, Kinship, Outcome, Severity, State, rank},
    rules::{RULES, RuleRelations, can_wait, health, risks::is_of_future},
    state::applications,
};

impl VerdictBuilder<'_> {
    /// Runs all rules, and keeps the risks aside.
    pub(super) fn apply_rules(&mut self) {
        for rule in RULES {
            match rule.apply(self.case.facts, self.words) {
                Outcome::Pass => {
                    self.counts.pass += 1;
                    self.denied.push(rule.code);
                }
                Outcome::NotApplicable => self.counts.not_applicable += 1,
                Outcome::Unknown(gap) => {
                    self.counts.unknown += 1;
                    self.open.extend(gap);
                }
                Outcome::Fail(found) => {
                    self.counts.fail += 1;
                    self.unranked.extend(found);
                }
            }
        }
        self.risks = self.unranked.extract_if(.., |f| is_of_future(f)).collect();
    }

    /// Lowers warnings to notes while a member has no leader, so that the verdict is about the
    /// outage. Applies only to warnings that affect no client and explain no other finding.
    pub(super) fn yield_to_outage(&mut self) {
        if !self.open.iter().any(|gap| gap.code == Code::QUORUM_LOST && !gap.of.is_empty()) {
            return;
        }
        let active: Vec<Code> =
            self.unranked.iter().filter(|f| f.state == State::Active).map(|f| f.code).collect();
        let is_reason =
            |f: &Finding| RuleRelations.explains(f.code).iter().any(|code| active.contains(code));
        let is_harmless = |f: &Finding| {
            f.state == State::Active && f.impact == Impact::None && f.severity == Severity::Warning
        };
        for finding in self.unranked.iter_mut().filter(|f| is_harmless(f) && !is_reason(f)) {
            finding.severity = Severity::Info;
        }
    }

    /// Lowers the findings that can wait to notes while requests fail.
    pub(super) fn yield_to_failing_clients(&mut self) {
        let case = self.case;
        if self.has_failing_client() || case.observed.affects_clients(case.knowledge) {
            for finding in self.unranked.iter_mut().filter(|f| can_wait(f.code, case.facts)) {
                finding.severity = Severity::Info;
            }
        }
    }

    pub(super) fn has_failing_client(&self) -> bool {
        self.clients.iter().any(ClientRow::is_active)
            || applications::failing(self.case.facts).next().is_some()
    }

    pub(super) fn weigh_health(&mut self) {
        self.episodes = health::episode_rows(self.case.facts, self.words);
        self.wellbeing = health::assess(self.case.facts, &self.open, &self.episodes, self.words);
    }

    /// Ranks the findings about the cluster, and keeps the faults of backups aside.
    pub(super) fn rank(&mut self) {
        let mut findings = std::mem::take(&mut self.unranked);
        self.backup_faults = findings.extract_if(.., |f| is_backup_fault(f.code)).collect();
        self.was_serving = self.wellbeing.is_serving;
        let ranked = rank(findings, &self.wellbeing, &Relations(self.case.facts));
        self.conclude(Change::Ranking(ranked));
    }
}
