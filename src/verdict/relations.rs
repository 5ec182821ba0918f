//! The relations between rules, without those that the evidence rules out.

use crate::{
    diagnosis::{Code, Finding, Impact, Kinship, State},
    facts::Facts,
    rules::{RuleRelations, Trait, has_trait},
    state::present::is_stopped_on_request,
    text::Untrusted,
};

/// The relations between the findings about one cluster.
pub(super) struct Relations<'f>(pub(super) &'f Facts);

impl Kinship for Relations<'_> {
    fn explains(&self, code: Code) -> &'static [Code] {
        RuleRelations.explains(code)
    }

    fn says_why(&self, code: Code) -> bool {
        RuleRelations.says_why(code)
    }

    fn concerns_all(&self, code: Code) -> bool {
        RuleRelations.concerns_all(code)
    }

    /// Neither slowness nor a refused client explains the absence of members that somebody stopped.
    fn rules_out(&self, cause: &Finding, symptom: &Finding) -> bool {
        let facts = self.0;
        let is_stopped = |key: &Untrusted| {
            (0..facts.members.len())
                .any(|at| facts.key(at) == *key && is_stopped_on_request(facts, at))
        };
        let are_absent = symptom.code.is_absence()
            && symptom.state == State::Active
            && !symptom.members.is_empty();
        let is_of_a_client = cause.members.is_empty() && cause.impact == Impact::None;
        are_absent
            && (is_of_a_client || has_trait(cause.code, Trait::Slowness))
            && symptom.members.iter().all(is_stopped)
    }
}
