//! Adds the risks once the present is judged, so that none of them hides a fault or a question.

use super::VerdictBuilder;
use crate::{
    diagnosis::{Finding, Gap, Impact},
    rules::risks::{SECONDS_LEFT, is_superseded},
};

impl VerdictBuilder<'_> {
    /// Adds the findings of risks. The nearest warning is the verdict if nothing is wrong now, and
    /// otherwise a further cause.
    pub(super) fn add_risks(
        &mut self,
        mut risks: Vec<Finding>,
        undecided: &mut Vec<Gap>,
        is_troubled: bool,
    ) {
        risks.retain(|risk| !is_superseded(risk, &self.ranked.findings));
        risks.sort_by_key(|risk| risk.numbers.get(SECONDS_LEFT).copied().unwrap_or(i64::MAX));
        let (warnings, notes): (Vec<_>, Vec<_>) = risks.into_iter().partition(Finding::is_cause);
        let is_sound = self.is_healthy() && self.ranked.impact <= Impact::Unknown;
        let ranked = &mut self.ranked;
        let is_free = is_sound || ranked.primary.is_none() && !is_troubled;
        if let Some(first) = warnings.first().filter(|_| is_free) {
            (ranked.primary, ranked.confidence) = (Some(first.code), first.confidence);
            ranked.because = vec![first.code];
            if ranked.impact == Impact::None {
                undecided.retain(|gap| !gap.code.is_healthy());
            }
        }
        if ranked.primary.is_some_and(|code| !code.is_healthy()) {
            for code in warnings.iter().map(|warning| warning.code) {
                let is_new = ranked.primary != Some(code) && !ranked.also.contains(&code);
                ranked.also.extend(is_new.then_some(code));
            }
        }
        let causes = ranked.findings.iter().take_while(|finding| finding.is_cause()).count();
        ranked.findings.splice(causes..causes, warnings);
        ranked.findings.extend(notes);
    }
}
