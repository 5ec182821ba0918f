//! `recovery.rebuild`: too few members have sound files for a quorum.

use super::prelude::*;
use crate::state::files::{
    cluster::{Role, StoredCluster},
    recovery::{Advice, Recovery},
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    if facts.data_dirs.is_empty() {
        return RuleResult::NotApplicable;
    }
    let cluster = StoredCluster::of(facts);
    let Some(recovery) = Recovery::of(facts, &cluster) else { return RuleResult::Unknown(None) };
    let variant = match (recovery.advice, recovery.is_conditional) {
        (Advice::RecoverFromOne, false) => "member",
        (Advice::RecoverFromOne, true) => "member-if-lost",
        (Advice::RestoreDatabase, false) => "database",
        (Advice::RestoreDatabase, true) => "database-if-lost",
        (Advice::NoSource, false) => "backup",
        (Advice::NoSource, true) => "backup-if-lost",
        _ => return RuleResult::Pass,
    };
    let Some(mut draft) = stored_members::finding(variant, facts, &cluster, &recovery) else {
        return RuleResult::Unknown(None);
    };
    let sound_voters = recovery.sound.iter().filter(|it| it.role == Role::Voter).count();
    draft.value("sound-voters", sound_voters);
    if let Some((source, keeps)) = recovery.sources.first().zip(recovery.recovery_keeps()) {
        draft.value("source", source.name.escaped());
        draft.value("keeps", keeps).number("kept_index", keeps);
        let members = cluster.members.iter().filter(|it| it.is_member());
        let ends = members.flat_map(|it| &it.dir.wal).filter_map(|it| it.figures.wal.as_ref());
        let behind_damage = ends.filter_map(|it| it.value.last_behind_damage);
        let logs = recovery.sound.iter().chain(&recovery.damaged).map(|it| it.log.last());
        let last = logs.chain(behind_damage).max().map_or(0, |(_, index)| index);
        let last = last.max(recovery.committed);
        draft.values.extend((last > keeps).then(|| ("last", last.to_string())));
    }
    // Members without files in the evidence may run and serve.
    if !recovery.is_conditional {
        draft.confirmed_if(true).harms(Harm::All);
    }
    draft.for_members([stored_members::indexes(&recovery.damaged), recovery.absent].concat());
    RuleResult::Fail(vec![draft])
}
