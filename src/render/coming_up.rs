//! Selects the risks that a report lists under "Coming up".

use super::{answer::Answer, instant::in_sentence};
use crate::diagnosis::ComingUp;

impl<'a> Answer<'a> {
    /// Returns the risks, nearest first, except the one that is the headline.
    pub(super) fn coming_up(&self) -> Vec<&'a ComingUp> {
        let named = self.finding().filter(|_| self.has_cause());
        let is_headline = |row: &ComingUp| named.is_some_and(|finding| finding.says == row.says);
        self.diagnosis.coming_up.iter().filter(|row| !is_headline(row)).collect()
    }

    /// Whether a finding's sentence stands under "Coming up".
    pub(super) fn is_coming_up(&self, says: &str) -> bool {
        self.diagnosis.coming_up.iter().any(|row| row.says == says)
    }

    /// Returns the sentence of a risk, followed by its step.
    pub(super) fn risk_with_step(&self, row: &ComingUp) -> String {
        let sentences = [&row.says].into_iter().chain(row.step.as_ref().map(|step| &step.step));
        sentences.map(|says| in_sentence(says)).collect::<Vec<_>>().join(self.words.list[2])
    }
}
