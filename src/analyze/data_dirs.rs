//! Builds the rows about the members' files.

use crate::{
    diagnosis::{ComparisonRow, DataDirRow, Files, RecoveryRow},
    facts::{DataDir, Facts},
    state::files::{
        cluster::{MemberFiles, Role, StoredCluster, name_of},
        comparison::Comparison,
        recovery::{Advice, Recovery},
    },
    text::Untrusted,
};

/// Returns the answers about data directories.
pub(super) fn answers(facts: &Facts) -> Files {
    let cluster = StoredCluster::of(facts);
    Files {
        members: cluster.members.iter().map(member_row).collect(),
        recovery: Recovery::of(facts, &cluster).map(|it| recovery_row(facts, &it)),
        comparison: cluster.comparison.as_ref().map(|it| comparison_row(facts, it)),
        ..Files::default()
    }
}

fn member_row(member: &MemberFiles<'_>) -> DataDirRow {
    let (dir, state) = (member.dir, member.log.hard_state);
    let (last_term, last_index) = member.log.last();
    let of_log = |number: u64| (state.term > 0 || last_index > 0).then_some(number);
    DataDirRow {
        member: member.name.clone(),
        folder: dir.folder.clone(),
        id: member.id.map(String::from),
        cluster: dir.cluster().map(String::from),
        role: match member.role {
            Role::Voter => Some("voter"),
            Role::Learner => Some("learner"),
            // A directory without an id may be that of a member that never managed to join.
            Role::Removed => member.id.and(Some("removed")),
            Role::Copy => Some("copy"),
            Role::Unknown => None,
        },
        condition: member.condition.name(),
        is_damaged: member.condition.is_damaged(),
        term: of_log(state.term),
        last_term: of_log(last_term),
        last_index: of_log(last_index),
        commit: of_log(state.commit),
        consistent_index: dir.consistent_index(),
        revision: dir.sound_database().map(|database| database.value.revision),
    }
}

fn recovery_row(facts: &Facts, recovery: &Recovery<'_, '_>) -> RecoveryRow {
    let names = |members: &[&MemberFiles<'_>]| -> Vec<Untrusted> {
        members.iter().map(|member| member.name.clone()).collect()
    };
    let starts = matches!(recovery.advice, Advice::Start | Advice::StartSound);
    RecoveryRow {
        advice: recovery.advice.name(),
        from: if recovery.rebuilds() { names(&recovery.sources) } else { Vec::new() },
        damaged: names(&recovery.damaged),
        best: names(&recovery.best),
        absent: recovery.absent.iter().map(|at| facts.key(*at)).collect(),
        is_conditional: recovery.is_conditional,
        start_keeps: starts.then_some(recovery.committed),
        recovery_keeps: recovery.recovery_keeps().filter(|_| !recovery.is_serving),
    }
}

fn comparison_row(facts: &Facts, comparison: &Comparison<'_>) -> ComparisonRow {
    let names = |dirs: &[&DataDir]| dirs.iter().map(|dir| name_of(facts, dir)).collect();
    let difference = comparison.difference;
    ComparisonRow {
        verdict: if difference.is_some() { "differ" } else { "agree" },
        members: names(&comparison.compared),
        odd: names(&comparison.odd),
        revision: difference.map(|(first, _)| first),
        up_to_revision: difference.filter(|(first, last)| last > first).map(|(_, last)| last),
    }
}
