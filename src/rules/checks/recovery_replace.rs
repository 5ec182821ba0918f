//! `recovery.replace`: the files of some members are damaged, and the others are a quorum.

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
    let Some(recovery) = Recovery::of(facts, &cluster) else { return RuleResult::Unknown(None) };
    if recovery.advice != Advice::StartSound {
        return RuleResult::Pass;
    }
    let mut draft = stored_members::finding("start", facts, &cluster, &recovery);
    if let Some(draft) = &mut draft {
        if recovery.is_serving || !draft.values.contains_key("to-start") {
            draft.reword("running");
        }
        draft.confirmed_if(true).harms(Harm::Missing);
        draft.for_members(stored_members::indexes(&recovery.damaged));
    }
    RuleResult::from_findings(draft, true)
}
