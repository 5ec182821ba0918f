//! Renders the manual page of a diagnosis for `explain` with evidence. It has the steps of the report,
//! and also the changes that the report leaves out for a cause that is not proved.

use super::{Evidence, commands, judge};
use crate::{
    diagnosis::{Impact, State},
    rules::{
        PageAnalysis, PageEvidence, Rule,
        procedures::{Procedure, Subject},
    },
    words::Words,
};

/// Returns the manual page of a rule, filled in for the members of its finding.
pub fn manual(rule: &Rule, evidence: &Evidence, words: &Words) -> String {
    if let Some(page) = super::mixed::page(rule.code.as_str(), &evidence.facts, words) {
        return page;
    }
    let (diagnosis, facts) = (judge(evidence, words), &evidence.facts);
    let in_state = |state: State| {
        diagnosis.findings.iter().find(|it| it.state == state && it.code == rule.code)
    };
    let finding = in_state(State::Active);
    let members = finding.map(|finding| finding.members.as_slice()).unwrap_or_default();
    let members: Vec<usize> =
        (0..facts.members.len()).filter(|at| members.contains(&facts.key(*at))).collect();
    let read = PageEvidence {
        facts,
        members: &members,
        is_outage: finding.is_some_and(|finding| finding.impact == Impact::Outage),
    };
    let steps = finding.map(|finding| finding.repair_steps().to_vec()).unwrap_or_else(|| {
        let mut steps = rule.steps_for(read, words);
        commands::prepare_steps(&mut steps, &mut [], facts, read.is_outage, None, words);
        steps
    });
    let prepare = |command: &mut String, is_set_up: bool| {
        commands::prepare_command(command, is_set_up, facts, read.is_outage);
    };
    let finding = finding.or_else(|| in_state(State::Recovered));
    let analysis = PageAnalysis { finding, steps: &steps, prepare: &prepare };
    let page = rule.manual_of(read, analysis, words);
    // Procedures for the whole cluster are among the steps already.
    let is_referred_to = |procedure: &&Procedure| {
        let mut referred_to =
            steps.iter().filter_map(|step| Procedure::referred_to_by(step.command.as_deref()?));
        procedure.subject != Subject::Cluster
            && referred_to.any(|other| other.name == procedure.name)
    };
    let procedure = rule.procedure().filter(is_referred_to);
    let below = procedure.and_then(|procedure| {
        super::procedure(procedure, Some(evidence), Default::default(), words).ok()
    });
    below.map_or_else(|| page.clone(), |below| format!("{page}\n{below}"))
}
