//! The relations between rules, without those that the evidence rules out.

use jiff::SignedDuration;

use crate::{
    diagnosis::{Code, Finding, Impact, Kinship, State},
    facts::Facts,
    rules::{RuleRelations, Trait, has_trait},
    state::{
        present::is_stopped_on_request,
        witness::{Run, Witness},
    },
    text::Untrusted,
};

/// A shorter run may be one turn of a loop: the kubelet restarts a pod after three failed probes,
/// ten seconds apart by default.
const MIN_GOOD_RUN: SignedDuration = SignedDuration::from_secs(30);

/// The relations between the findings about one cluster.
pub(super) struct Relations<'f>(pub(super) &'f Facts);

impl Relations<'_> {
    /// Whether the members of a past fault had started and served well before an absence began.
    fn was_cured_before(&self, cause: &Finding, absence: &Finding) -> bool {
        let facts = self.0;
        let [ended, began, last] =
            [&cause.last_seen, &absence.first_seen, &absence.last_seen].map(|it| it.as_ref()?.at);
        let is_between = |run: &Run| -> Option<bool> {
            let served = run.served?.instant()?;
            let stopped = run.stopped.and_then(|it| it.instant()).filter(|it| Some(*it) <= last);
            Some(ended? < served && began.or(stopped)?.duration_since(served) >= MIN_GOOD_RUN)
        };
        let has_served = |key: &Untrusted| {
            let at = facts.members.iter().position(|it| it.key == *key);
            let witness = at.and_then(|at| Witness::of_member(facts, at));
            witness.is_some_and(|it| it.runs().iter().any(|run| is_between(run) == Some(true)))
        };
        cause.state == State::Recovered
            && !cause.members.is_empty()
            && cause.members.iter().all(has_served)
    }

    /// Whether a fault of an unnamed member was seen only on other hosts than those without a
    /// process. A fault that ends etcd shows on its own host.
    fn is_seen_elsewhere(&self, cause: &Finding, absence: &Finding) -> bool {
        let lacks_process = |key: &Untrusted| {
            self.0.members.iter().any(|it| it.key == *key && it.not_running.is_some())
        };
        let quoted = cause.evidence.iter().filter_map(|line| line.member.as_ref());
        let witnesses: Vec<&Untrusted> = quoted.chain(&cause.seen_by).collect();
        let is_unnamed = cause.members.is_empty() && !self.concerns_all(cause.code);
        is_unnamed
            && !witnesses.is_empty()
            && absence.members.iter().all(|key| lacks_process(key) && !witnesses.contains(&key))
    }
}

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
    /// A cured fault explains no later absence.
    fn rules_out(&self, cause: &Finding, symptom: &Finding) -> bool {
        if symptom.code.is_absence() && self.was_cured_before(cause, symptom) {
            return true;
        }
        let facts = self.0;
        let is_stopped = |key: &Untrusted| {
            (0..facts.members.len())
                .any(|at| facts.key(at) == *key && is_stopped_on_request(facts, at))
        };
        let are_absent = symptom.code.is_absence()
            && symptom.state == State::Active
            && !symptom.members.is_empty();
        let is_of_a_client = cause.members.is_empty() && cause.impact == Impact::None;
        let stops_nobody = is_of_a_client || has_trait(cause.code, Trait::Slowness);
        let is_by_request = stops_nobody && symptom.members.iter().all(is_stopped);
        are_absent && (is_by_request || self.is_seen_elsewhere(cause, symptom))
    }
}
