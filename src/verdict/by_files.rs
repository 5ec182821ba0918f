//! Lets a finding about etcd's own files be the verdict when nothing else is wrong or known.

use super::{Change, VerdictBuilder};
use crate::{
    diagnosis::{Code, Confidence, Impact},
    rules::{Trait, can_wait, has_trait},
};

/// Whether a code is about a backup that was given. Its fault does not affect the running cluster.
pub(crate) fn is_backup_fault(code: Code) -> bool {
    matches!(code, Code::BACKUP_UNUSABLE | Code::BACKUP_NO_HASH)
}

impl VerdictBuilder<'_> {
    /// Adds the faults of backups once the cluster is judged, so that they hide no urgent cause.
    pub(super) fn add_backup_faults(&mut self) {
        let faults = std::mem::take(&mut self.backup_faults);
        if faults.is_empty() {
            return;
        }
        let facts = self.case.facts;
        if self.ranked.primary.is_none_or(|code| code.is_healthy() || can_wait(code, facts)) {
            return self.revise(|findings| findings.extend(faults));
        }
        self.conclude(Change::PutBack { findings: faults, notes: Vec::new() });
    }

    /// Makes the first answer about the files the verdict. A cause, unexplained trouble and a
    /// cluster that is seen to be healthy all come first. So does anything that was not read, since
    /// exit code 0 tells a backup job that all is well.
    pub(super) fn answer_by_files(&mut self) {
        let (case, ranked) = (self.case, &self.ranked);
        let is_unproved_health = self.is_healthy() && ranked.confidence == Confidence::Low;
        let is_open = (ranked.primary.is_none() || is_unproved_health) && !self.is_troubled;
        let is_all_read = !case.is_truncated && case.facts.files.iter().all(|file| file.is_read());
        let answer =
            ranked.findings.iter().find(|finding| has_trait(finding.code, Trait::AnAnswer));
        let Some(answer) = answer.filter(|_| is_open && is_all_read) else { return };
        self.conclude(Change::Named(answer.code, answer.confidence));
        self.conclude(Change::Impact(Impact::Unknown));
        self.undecided.retain(|gap| !gap.code.is_healthy());
    }
}
