//! Gives a report one advice when the members' files have been judged.

use crate::{
    diagnosis::{Code, Finding, Kinship, State},
    rules::{RuleRelations, Trait, has_trait},
};

/// The findings whose steps follow from the files of all members.
const ADVICE: [Code; 3] = [Code::RECOVERY_REPLACE, Code::RECOVERY_REBUILD, Code::RECOVERY_CONFLICT];

/// Gives the steps from the files to the causes that explain them. Those causes know one member's
/// log, and would advise starting a member whose files are damaged.
pub(super) fn follow_files(findings: &mut Vec<Finding>) {
    let is_active = |finding: &Finding| finding.state == State::Active;
    // etcd's own refusal of its files outweighs a check that found nothing wrong with them.
    if findings.iter().any(|it| is_active(it) && has_trait(it.code, Trait::OfFiles)) {
        findings.retain(|finding| finding.code != Code::RECOVERY_START);
    }
    start_together(findings);
    let advice = findings.iter().find(|it| is_active(it) && ADVICE.contains(&it.code));
    let Some((code, steps)) = advice.map(|it| (it.code, it.steps.clone())) else { return };
    let explains = |it: &Finding| RuleRelations.explains(it.code).contains(&code);
    for finding in findings.iter_mut().filter(|it| is_active(it) && explains(it)) {
        (finding.steps, finding.steps_if_confirmed) = (steps.clone(), None);
    }
}

/// Gives a lost quorum the steps that start all members with sound files, if several are missing
/// and all of them have such files. Its own steps start one, and wait for a quorum.
fn start_together(findings: &mut [Finding]) {
    let is = |finding: &Finding, code| finding.code == code && finding.state == State::Active;
    let start = findings.iter().find(|it| is(it, Code::RECOVERY_START));
    let Some((sound, steps)) = start.map(|it| (it.members.clone(), it.steps.clone())) else {
        return;
    };
    for lost in findings.iter_mut().filter(|it| is(it, Code::QUORUM_LOST)) {
        if lost.members.len() > 1 && lost.members.iter().all(|member| sound.contains(member)) {
            (lost.steps, lost.steps_if_confirmed) = (steps.clone(), None);
        }
    }
}
