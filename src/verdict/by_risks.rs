//! Adds the risks once the present is judged, so that none of them hides a fault or a question.

use super::{Change, VerdictBuilder};
use crate::{
    diagnosis::{Finding, Impact},
    rules::risks::{SECONDS_LEFT, is_superseded},
    sort::StableSort,
};

impl VerdictBuilder<'_> {
    /// Adds the findings of risks. The nearest warning is the verdict if nothing is wrong now, and
    /// otherwise a further cause.
    pub(super) fn add_risks(&mut self) {
        let mut risks = std::mem::take(&mut self.risks);
        risks.retain(|risk| !is_superseded(risk, &self.ranked.findings));
        risks
            .stable_sort_by_key(|risk| risk.numbers.get(SECONDS_LEFT).copied().unwrap_or(i64::MAX));
        let (warnings, notes): (Vec<_>, Vec<_>) = risks.into_iter().partition(Finding::is_cause);
        let is_sound = self.is_healthy() && self.ranked.impact <= Impact::Unknown;
        let is_free = is_sound || self.ranked.primary.is_none() && !self.is_troubled;
        if let Some(first) = warnings.first().filter(|_| is_free) {
            self.conclude(Change::Named(first.code, first.confidence));
            if self.ranked.impact == Impact::None {
                self.undecided.retain(|gap| !gap.code.is_healthy());
            }
        }
        self.conclude(Change::PutBack { findings: warnings, notes });
    }
}
