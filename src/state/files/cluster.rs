//! The members as their files show them: role, progress and condition.

use std::collections::BTreeSet;

use super::{
    comparison::Comparison,
    members::{Condition, Fault, condition},
};
use crate::{
    facts::{DataDir, Facts, Membership, RaftLog, best_informed},
    sort::StableSort,
    storage::figures::Id,
    text::Untrusted,
};

/// The part that a data directory has in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Its member votes.
    Voter,
    /// Its member is a learner.
    Learner,
    /// Its member is not in the newest membership.
    Removed,
    /// Another directory of the same member has got at least as far.
    Copy,
    /// Its member or the membership is unknown.
    Unknown,
}

/// A data directory and what it holds.
#[derive(Clone, Debug)]
pub struct MemberFiles<'f> {
    /// The files.
    pub dir: &'f DataDir,
    /// The name of its member, or else its folder.
    pub name: Untrusted,
    /// The id of its member.
    pub id: Option<Id>,
    /// Its part in the cluster.
    pub role: Role,
    /// The state of the files.
    pub condition: Condition<'f>,
    /// Its raft log.
    pub log: RaftLog<'f>,
}

impl MemberFiles<'_> {
    /// Whether etcd can be started with the files.
    pub fn is_sound(&self) -> bool {
        self.condition == Condition::Sound
    }

    /// Whether the directory is that of a present member.
    pub fn is_member(&self) -> bool {
        matches!(self.role, Role::Voter | Role::Learner)
    }

    /// Returns the index up to which a recovery from this member keeps the data. A sound member is
    /// started first, and applies what it knows to be committed. Of another, only the database
    /// counts, since a restore ignores the WAL.
    pub fn keeps(&self) -> Option<u64> {
        match self.condition {
            Condition::Sound => Some(self.dir.committed()),
            Condition::Damaged(Fault::DataDiffers, _) => None,
            _ => self.dir.consistent_index().filter(|index| *index > 0),
        }
    }
}

/// The data directories in the evidence.
#[derive(Clone, Debug)]
pub struct StoredCluster<'f> {
    /// The directories, in the order of their names.
    pub members: Vec<MemberFiles<'f>>,
    /// The newest committed membership.
    pub membership: Option<Membership<'f>>,
    /// The comparison of their databases, if there are two that can be compared.
    pub comparison: Option<Comparison<'f>>,
}

impl<'f> StoredCluster<'f> {
    /// Judges all data directories.
    pub fn of(facts: &'f Facts) -> Self {
        let membership = best_informed(&facts.data_dirs).map(|(_, membership)| membership);
        let judge = |dir| judge(facts, dir, membership.as_ref());
        let mut members: Vec<MemberFiles<'f>> = facts.data_dirs.iter().map(judge).collect();
        // The name of an input must not decide the order.
        members.stable_sort_by_cached_key(|it| {
            it.dir.member.map_or(it.dir.folder.clone(), |at| facts.key(at))
        });
        mark_copies(&mut members);
        let comparison = Comparison::of(&members);
        let odd = comparison.iter().flat_map(|it| &it.odd);
        for dir in odd {
            let is_it = |it: &&mut MemberFiles<'_>| std::ptr::eq(it.dir, *dir);
            if let Some((member, database)) =
                members.iter_mut().find(is_it).zip(dir.sound_database())
            {
                member.condition = Condition::Damaged(Fault::DataDiffers, &database.quote);
            }
        }
        Self { members, membership, comparison }
    }
}

/// Returns the name of a data directory's member, or else its folder.
pub fn name_of(facts: &Facts, dir: &DataDir) -> Untrusted {
    let folder = Some(&dir.folder).filter(|folder| !folder.is_empty());
    let folder = || Some(facts.input_names.folder(folder?.raw()));
    dir.member.map(|at| facts.key(at)).or_else(folder).unwrap_or_else(|| ".".into())
}

fn judge<'f>(
    facts: &'f Facts,
    dir: &'f DataDir,
    membership: Option<&Membership<'_>>,
) -> MemberFiles<'f> {
    let known_id = dir.member.and_then(|at| facts.member(at)?.id).map(Id);
    let id = dir.id().or(known_id);
    // A member list is newer than the files of a stopped member.
    let is_unlisted = facts.listed
        && (dir.member.is_some_and(|at| facts.is_non_member(at))
            || known_id.is_some_and(|known| Some(known) != id));
    let role = match id.zip(membership) {
        _ if is_unlisted => Role::Removed,
        Some((id, all)) if all.voters.contains(&id) => Role::Voter,
        Some((id, all)) if all.learners.contains(&id) => Role::Learner,
        Some(_) => Role::Removed,
        None => Role::Unknown,
    };
    let (name, condition) = (name_of(facts, dir), condition(facts, dir));
    MemberFiles { dir, name, id, role, condition, log: dir.log() }
}

/// Leaves each member one directory: the one that has got furthest, and among equals a damaged one.
/// A sound copy does not make the member's own files sound.
fn mark_copies(members: &mut [MemberFiles<'_>]) {
    let mut order: Vec<&mut MemberFiles<'_>> = members.iter_mut().collect();
    order.stable_sort_by_key(|it| {
        std::cmp::Reverse((it.dir.committed(), it.log.last(), !it.is_sound()))
    });
    let mut seen = BTreeSet::new();
    for member in order.into_iter().filter(|member| member.is_member()) {
        if !seen.insert(member.id) {
            member.role = Role::Copy;
        }
    }
}
