//! Lets a note about etcd's own files be the verdict when nothing else is wrong or known.

use super::VerdictBuilder;
use crate::{
    diagnosis::{Confidence, Impact},
    rules::{Trait, has_trait},
};

impl VerdictBuilder<'_> {
    /// Makes the first answer about the files the verdict, and returns whether there is one. A
    /// cause, unexplained trouble and a cluster that is seen to be healthy all come first. So does
    /// anything that was not read, since exit code 0 tells a backup job that all is well.
    pub(super) fn answer_by_files(&mut self, is_troubled: bool) -> bool {
        let (case, ranked) = (self.case, &self.ranked);
        let is_unproved_health = self.is_healthy() && ranked.confidence == Confidence::Low;
        let is_open = (ranked.primary.is_none() || is_unproved_health) && !is_troubled;
        let is_all_read = !case.is_truncated && case.facts.files.iter().all(|file| file.is_read());
        let answer =
            ranked.findings.iter().find(|finding| has_trait(finding.code, Trait::AnAnswer));
        let Some(answer) = answer.filter(|_| is_open && is_all_read) else { return false };
        let (code, confidence) = (answer.code, answer.confidence);
        (self.ranked.primary, self.ranked.confidence) = (Some(code), confidence);
        (self.ranked.because, self.ranked.impact) = (vec![code], Impact::Unknown);
        true
    }
}
