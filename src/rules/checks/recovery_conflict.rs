//! `recovery.conflict`: the data directories contradict each other, so none can be chosen.

use super::prelude::*;
use crate::state::files::{
    cluster::StoredCluster,
    conflicts::Conflict,
    recovery::{Advice, Recovery},
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    if facts.data_dirs.len() < 2 {
        return RuleResult::NotApplicable;
    }
    let cluster = StoredCluster::of(facts);
    let Some(recovery) = Recovery::of(facts, &cluster) else { return RuleResult::Unknown(None) };
    let Advice::Conflict(conflict) = recovery.advice else { return RuleResult::Pass };
    let (variant, index) = match conflict {
        Conflict::Clusters => ("clusters", None),
        Conflict::Histories(index) => ("histories", Some(index)),
        Conflict::Memberships => ("memberships", None),
        Conflict::Ages(index) => ("ages", Some(index)),
        Conflict::Data => ("data", None),
    };
    let Some(mut draft) = stored_members::finding(variant, facts, &cluster, &recovery) else {
        return RuleResult::Unknown(None);
    };
    let (one, rest) = recovery.conflicting.split_at(recovery.conflicting.len().min(1));
    stored_members::name(&mut draft, "one", one);
    stored_members::name(&mut draft, "rest", rest);
    // Two clusters can have members of the same name.
    let folders: Vec<Untrusted> = recovery
        .conflicting
        .iter()
        .map(|member| facts.input_names.folder(member.dir.folder.raw()))
        .collect();
    draft.value("folders", list(&folders));
    draft.values.extend(index.map(|index| ("index", index.to_string())));
    // Directories of two clusters or of two times may have been sent together by mistake.
    if matches!(conflict, Conflict::Histories(_) | Conflict::Data) {
        draft.harms(Harm::Data);
    }
    draft.confirmed_if(true).for_members(stored_members::indexes(&recovery.conflicting));
    RuleResult::Fail(vec![draft])
}
