//! Turns steps and questions towards the evidence that is missing: the next collection brings the
//! logs of other hosts, and nothing asks for what the evidence has.

mod collection;
mod held;
mod one_cluster;
mod questions;
mod steps;
mod two_faults;
mod unread;

use collection::Site;
use held::Held;
pub(super) use one_cluster::collection_of_one;
pub(super) use unread::ask_for_readable_input;

use super::Evidence;
use crate::{
    diagnosis::{Code, EpisodeRow, Finding, Gap, State},
    facts::{Facts, MemberIndex},
    rules::{Trait, has_trait},
    text::Untrusted,
    words::Words,
};

/// The evidence at hand, and the means to get more.
pub(super) struct NextSteps<'e> {
    facts: &'e Facts,
    /// `None` for texts that somebody picked by hand: their logs and samples may be excerpts.
    held: Option<Held<'e>>,
    site: Option<Site<'e>>,
    is_outage: bool,
    words: &'e Words,
}

/// Adds the step that the times of stalls suggest to the findings of slowness on the same members.
/// It comes first once the fault is over, since nothing can be measured then.
pub(super) fn add_step_of_episodes(findings: &mut [Finding], episodes: &[EpisodeRow]) {
    for finding in findings.iter_mut().filter(|it| has_trait(it.code, Trait::Slowness)) {
        let is_own = |row: &&EpisodeRow| {
            row.members.is_empty() || row.members.iter().any(|key| finding.members.contains(key))
        };
        if let Some(step) = episodes.iter().filter(is_own).find_map(|row| row.step.clone()) {
            let at = if finding.state == State::Recovered { 0 } else { finding.steps.len() };
            finding.steps.insert(at, step);
        }
    }
}

impl<'e> NextSteps<'e> {
    pub(super) fn new(evidence: &'e Evidence, is_outage: bool, words: &'e Words) -> Self {
        let facts = &evidence.facts;
        let is_collected = !evidence.layout.is_hand_picked() || !facts.collections.is_empty();
        let held = is_collected.then_some(Held { facts });
        Self { facts, held, site: Site::of(facts, words), is_outage, words }
    }

    /// Revises the steps of all findings, and all questions.
    pub(super) fn revise(&self, primary: Option<Code>, findings: &mut [Finding], gaps: &mut [Gap]) {
        findings.iter_mut().for_each(|finding| self.use_bundle(finding));
        self.add_collection_for_other_faults(primary, findings);
        self.add_collections(findings);
        self.put_quorum_first(findings);
        findings.iter_mut().for_each(|finding| self.name_others_in_checks(finding));
        self.mark_shared_edits(primary, findings);
        for gap in gaps {
            self.revise_question(gap);
            self.ask_for_root(gap);
        }
    }

    /// Returns the members that have these keys or hosts.
    fn members_named(&self, names: &[Untrusted]) -> Vec<MemberIndex> {
        let members = &self.facts.members;
        let of_key = |name: &Untrusted| members.iter().position(|member| member.key == *name);
        names
            .iter()
            .filter_map(|name| of_key(name).or_else(|| self.facts.member_on(name)))
            .collect()
    }

    /// Returns those of `members` on whose hosts nothing was collected.
    fn uncollected(&self, members: impl IntoIterator<Item = MemberIndex>) -> Vec<MemberIndex> {
        let is_missing = |at: &MemberIndex| !self.held.is_some_and(|held| held.has_host_of(*at));
        members.into_iter().filter(is_missing).collect()
    }
}
