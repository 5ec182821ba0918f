//! Compares the two lists of members in a data directory. Up to etcd 3.5 the v2 store counts, which
//! follows raft; from 3.6 the database does.

use std::collections::BTreeSet;

use super::Check;
use crate::{
    diagnosis::{Evidence, Readiness, Requirement},
    facts::DataDir,
    state::files::cluster::name_of,
    storage::figures::Id,
};

impl Check<'_> {
    /// Returns nothing if no data directory has both lists.
    pub(super) fn member_lists(&self) -> Option<Requirement> {
        let dirs = self.facts.data_dirs.iter();
        let compared: Vec<_> = dirs.filter_map(|dir| Some((dir, differences(dir)?))).collect();
        let join = |names: BTreeSet<String>| Vec::from_iter(names).join(self.separator);
        let name = |dir: &DataDir| name_of(self.facts, dir).escaped().to_string();
        let differing = || compared.iter().filter(|(_, ids)| !ids.is_empty());
        let Some((first, _)) = differing().next() else {
            let members = [("members", join(compared.iter().map(|it| name(it.0)).collect()))];
            let sentence = self.words.member_lists_fine;
            let requirement = self.requirement("v2-data", Readiness::Ready, sentence, &members);
            return (!compared.is_empty()).then_some(requirement);
        };
        let listed = |dir: &DataDir, id: Id| {
            let name = dir.listed_member(id, 0).name.unwrap_or_else(|| id.into());
            crate::text::escape(&name).to_string()
        };
        let wrong = differing().flat_map(|(dir, ids)| ids.iter().map(|id| listed(dir, *id)));
        let members = differing().map(|(dir, _)| name(dir));
        let values = [("members", join(members.collect())), ("wrong", join(wrong.collect()))];
        let sentence = self.words.member_lists_differ;
        let lines = first.sound_database().map(|database| Evidence::of(database.quote.clone()));
        Some(Requirement {
            evidence: lines.into_iter().collect(),
            ..self.requirement("v2-data", Readiness::NotYet, sentence, &values)
        })
    }
}

/// Returns the members that only one list has, or that are learners in only one. Both lists are
/// taken at the last entry that the database has applied.
fn differences(dir: &DataDir) -> Option<BTreeSet<Id>> {
    let raft = dir.raft_membership(dir.consistent_index()?)?;
    let of_raft: BTreeSet<(Id, bool)> =
        raft.all().map(|id| (id, raft.learners.contains(&id))).collect();
    let members = &dir.database.as_ref()?.figures.members;
    let of_database = members.iter().map(|it| (it.value.id, it.value.is_learner)).collect();
    Some(of_raft.symmetric_difference(&of_database).map(|(id, _)| *id).collect())
}
