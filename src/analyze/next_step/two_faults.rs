//! Relates the steps for several faults to each other.

use std::collections::BTreeSet;

use super::{
    NextSteps,
    steps::{gives_up_data, is_collection},
};
use crate::{
    diagnosis::{Code, Finding, State, Step},
    facts::MemberIndex,
    platform::{Output, pipelines},
    rules::{self, Nature, Rule, Trait, has_trait},
    state::preconditions::is_down,
    words::{Values, append, fill},
};

/// Causes beside damaged files after which a member needs the data of the others.
const WITHOUT_DATA: [Code; 3] = [Code::DATA_LOST, Code::MEMBER_MISMATCH, Code::MEMBER_REMOVED];

fn needs_copy(finding: &Finding) -> bool {
    has_trait(finding.code, Trait::OfFiles) || WITHOUT_DATA.contains(&finding.code)
}

/// Whether a finding is about a present fault of certain members.
fn is_of_members(finding: &Finding) -> bool {
    let nature = Rule::of(finding.code).map(|rule| rule.nature);
    finding.state == State::Active
        && !finding.members.is_empty()
        && matches!(nature, Some(Nature::Why | Nature::That))
}

/// Returns the first step that a finding has for its members' hosts.
fn first_repair(finding: &Finding) -> Option<Step> {
    finding.steps.iter().find(|step| !step.hosts.is_empty() && !is_collection(step)).cloned()
}

/// Whether a step changes a file. A second run may hit another line, or add one again.
fn is_edit(step: &Step) -> bool {
    !step.edits.is_empty() || step.command.as_deref().is_some_and(|it| it.contains("sed -i"))
}

impl NextSteps<'_> {
    /// Without a quorum, a member with damaged data waits for those that are down for another
    /// reason. Its own steps would rebuild the cluster without them.
    pub(super) fn put_quorum_first(&self, findings: &mut [Finding]) {
        let is_damage = |it: &Finding| self.is_outage && is_of_members(it) && needs_copy(it);
        let members_of = |it: &Finding| self.members_named(&it.members);
        let damaged: BTreeSet<MemberIndex> =
            findings.iter().filter(|it| is_damage(it)).flat_map(members_of).collect();
        let can_return = damaged.len() * 2 < self.facts.expected().count();
        let Some(&first) = damaged.first().filter(|_| can_return) else { return };
        let is_other = |it: &Finding| {
            let is_spared = |at: &MemberIndex| !damaged.contains(at) && self.is_absent(*at);
            let is_cause = it.explained_by.is_none() && !has_trait(it.code, Trait::ARisk);
            is_of_members(it) && is_cause && members_of(it).iter().all(is_spared)
        };
        let others: BTreeSet<MemberIndex> =
            findings.iter().filter(|it| is_other(it)).flat_map(members_of).collect();
        let cures: Vec<Step> =
            findings.iter().filter(|it| is_other(it)).filter_map(first_repair).collect();
        let Some(last) = findings.iter_mut().rfind(|it| is_other(it)) else { return };
        let again = self.site.as_ref().and_then(|site| site.after_quorum(first));
        let titles = &self.words.titles;
        last.steps.extend(again.map(|next| self.step_of(next).titled(titles.collect_again)));
        let values = self.hosts_as_value(&Vec::from_iter(others));
        let step = Step::new(fill(self.words.next.other_fault_first, &values), None);
        let step = Step { is_warning: true, ..step.titled(fill(titles.other_first, &values)) };
        for finding in findings.iter_mut().filter(|it| is_damage(it)) {
            let has_cures = !cures.is_empty() && cures.iter().all(|it| finding.steps.contains(it));
            if let Some(at) = finding.steps.iter().position(gives_up_data).filter(|_| !has_cures) {
                finding.steps.insert(at, step.clone());
            }
        }
    }

    /// Says at each health check which members are down without being part of the repair.
    pub(super) fn name_others_in_checks(&self, finding: &mut Finding) {
        let mut own = self.members_named(&finding.members);
        if !is_of_members(finding)
            || !own.iter().any(|at| self.facts.expected().any(|it| it == *at))
        {
            return;
        }
        let repairs = finding.steps.iter().filter(|step| !is_collection(step));
        own.extend(repairs.flat_map(|step| self.members_named(&step.hosts)));
        let is_other = |at: &MemberIndex| !own.contains(at) && self.is_absent(*at);
        let others: Vec<MemberIndex> = self.facts.expected().filter(is_other).collect();
        if others.is_empty() {
            return;
        }
        let note = fill(self.words.next.also_down, &self.hosts_as_value(&others));
        for step in &mut finding.steps {
            let parts = pipelines(step.command.as_deref().unwrap_or_default());
            if parts.iter().any(|part| part.output() == Some(Output::Health)) {
                append(&mut step.step, &format!(" {note}"));
            }
        }
    }

    /// Marks the edits of further causes that the primary cause has too. They stay, because each
    /// list must work alone.
    pub(super) fn mark_shared_edits(&self, primary: Option<Code>, findings: &mut [Finding]) {
        let Some(first) = findings.iter().find(|it| Some(it.code) == primary) else { return };
        let (code, steps) = (first.code, first.steps.clone());
        let note = fill(self.words.next.shared_edit, &Values::from([("code", code.to_string())]));
        // A report prints equal lists only once.
        let is_further = |it: &Finding| it.is_cause() && it.code != code && it.steps != steps;
        for step in findings.iter_mut().filter(|it| is_further(it)).flat_map(|it| &mut it.steps) {
            if is_edit(step) && steps.contains(step) {
                append(&mut step.step, &format!(" {note}"));
            }
        }
    }

    /// Whether a member is stopped, or was asked and gave no sign of life.
    fn is_absent(&self, at: MemberIndex) -> bool {
        let mut answers = self.facts.answers_of(at).peekable();
        let is_silent = answers.peek().is_some() && !answers.any(|answer| answer.is_answer());
        (is_silent || is_down(self.facts, at)) && !self.facts.is_running(at)
    }

    fn hosts_as_value(&self, members: &[MemberIndex]) -> Values {
        Values::from([("hosts", rules::hosts_of(self.facts, members, self.words).1)])
    }
}
