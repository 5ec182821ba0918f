//! `recovery.start`: a note that the files of stopped members are sound, and enough for a quorum.

use super::prelude::*;
use crate::state::files::{
    cluster::StoredCluster,
    recovery::{Advice, Recovery},
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    if facts.data_dirs.is_empty() {
        return RuleResult::NotApplicable;
    }
    let cluster = StoredCluster::of(facts);
    let Some(recovery) = Recovery::of(facts, &cluster) else {
        return RuleResult::Unknown(
            (!facts.is_served() && !has_all_files(facts, &cluster)).then(|| question(&cluster)),
        );
    };
    if recovery.advice != Advice::Start {
        return RuleResult::Pass;
    }
    let variant = if recovery.is_serving { "serving" } else { "start" };
    let draft = stored_members::finding(variant, facts, &cluster, &recovery);
    let draft = draft.filter(|draft| draft.values.contains_key("to-start")).map(|mut draft| {
        let is_whole = recovery.absent.is_empty() && !draft.values.contains_key("unjudged");
        draft.confirmed_if(is_whole).for_members(stored_members::indexes(&recovery.sound));
        draft
    });
    RuleResult::from_findings(draft, true)
}

/// Whether all files were judged but those of running members, which `collect` does not read.
fn has_all_files(facts: &Facts, cluster: &StoredCluster<'_>) -> bool {
    let has_files = |at| facts.data_dirs.iter().any(|dir| dir.member == Some(at));
    facts.expected().any(|at| facts.is_running(at))
        && facts.expected().all(|at| facts.is_running(at) || has_files(at))
        && cluster.members.iter().all(|it| it.is_sound() || it.condition.is_damaged())
}

/// Returns the question for the files that an advice needs.
fn question(cluster: &StoredCluster<'_>) -> OpenQuestion {
    let members = cluster.members.iter();
    let unjudged = members.filter(|it| !it.is_sound() && !it.condition.is_damaged());
    let names: Vec<Untrusted> = unjudged.map(|it| it.name.clone()).collect();
    let variant = if names.is_empty() { "too-few" } else { "unjudged" };
    OpenQuestion::new(variant, Values::from([("unjudged", list(&names))]), Vec::new())
}
