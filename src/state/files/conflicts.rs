//! Finds data directories that cannot belong to one running cluster.

use super::{
    cluster::{MemberFiles, Role, StoredCluster},
    members::has_unbroken_wal,
};
use crate::{facts::Facts, sort::StableSort, state::impact::quorum};

/// The reason why no member can be chosen from the files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conflict {
    /// The directories have different cluster ids.
    Clusters,
    /// Two members have committed different entries at this index, and perhaps before it.
    Histories(u64),
    /// Members that one directory calls removed still are a quorum in their own files.
    Memberships,
    /// A majority lacks this index, which another member has committed.
    Ages(u64),
    /// The data differs, and no majority agrees.
    Data,
}

/// Returns the first conflict, and the directories that show it.
pub fn find<'c, 'f>(
    facts: &Facts,
    cluster: &'c StoredCluster<'f>,
) -> Option<(Conflict, Vec<&'c MemberFiles<'f>>)> {
    let members = &cluster.members;
    let pairs = || {
        let later = |at: usize| members.iter().skip(at + 1);
        members.iter().enumerate().flat_map(move |(at, one)| later(at).map(move |it| (one, it)))
    };
    let clusters = pairs().find(|(one, other)| {
        one.dir.cluster().zip(other.dir.cluster()).is_some_and(|(one, other)| one != other)
    });
    if let Some((one, other)) = clusters {
        return Some((Conflict::Clusters, vec![one, other]));
    }
    // Behind a break in the WAL, its entries may have been replaced.
    let unbroken = pairs().filter(|(a, b)| [a, b].iter().all(|it| has_unbroken_wal(facts, it.dir)));
    let histories = unbroken.filter_map(|(a, b)| Some((first_different_entry(a, b)?, a, b)));
    if let Some((index, one, other)) = histories.min_by_key(|(index, ..)| *index) {
        return Some((Conflict::Histories(index), vec![one, other]));
    }
    second_quorum(cluster).or_else(|| outdated_majority(cluster)).or_else(|| {
        let comparison = cluster.comparison.as_ref()?;
        let differing = members.iter().filter(|it| comparison.has_compared(it.dir)).collect();
        (comparison.difference.is_some() && comparison.odd.is_empty())
            .then_some((Conflict::Data, differing))
    })
}

/// Compares the entries that both have committed. Raft overwrites those above the commit.
fn first_different_entry(one: &MemberFiles<'_>, other: &MemberFiles<'_>) -> Option<u64> {
    let start = one.log.start().max(other.log.start());
    let end = one.log.hard_state.commit.min(other.log.hard_state.commit);
    let mut shared = one.log.digests.iter().filter(|(index, _)| start < **index && **index <= end);
    let differs = |index, digest| other.log.digests.get(index).is_some_and(|own| own != digest);
    shared.find(|(index, digest)| differs(*index, *digest)).map(|(index, _)| *index)
}

/// Finds the members that `--force-new-cluster` has dropped. A real removal needs a majority, so it
/// leaves no majority that does not know of it.
fn second_quorum<'c, 'f>(
    cluster: &'c StoredCluster<'f>,
) -> Option<(Conflict, Vec<&'c MemberFiles<'f>>)> {
    let removed = || cluster.members.iter().filter(|it| it.role == Role::Removed);
    let voters = |member: &MemberFiles<'_>| {
        member.dir.raft_membership(member.log.last().1).map(|it| it.voters)
    };
    let kept = cluster.members.iter().find(|it| it.role == Role::Voter)?;
    removed().find_map(|member| {
        let own = voters(member)?;
        let votes = |it: &&MemberFiles<'_>| it.id.is_some_and(|id| own.contains(&id));
        let mut alike: Vec<_> =
            removed().filter(votes).filter(|it| voters(it).as_ref() == Some(&own)).collect();
        alike.stable_sort_by_key(|it| it.id);
        alike.dedup_by_key(|it| it.id);
        let is_quorum = alike.len() >= quorum(own.len());
        is_quorum.then(|| (Conflict::Memberships, [vec![kept], alike].concat()))
    })
}

/// A committed entry is on a majority. If a majority lacks it, the files are of different times,
/// and those members would elect a leader without it.
fn outdated_majority<'c, 'f>(
    cluster: &'c StoredCluster<'f>,
) -> Option<(Conflict, Vec<&'c MemberFiles<'f>>)> {
    let members = || cluster.members.iter().filter(|it| it.is_member());
    let ahead = members().max_by_key(|it| it.dir.committed())?;
    let committed = ahead.dir.committed();
    let lacks = |it: &&MemberFiles<'_>| {
        it.role == Role::Voter && it.is_sound() && it.log.last().1 < committed
    };
    let behind: Vec<_> = members().filter(lacks).collect();
    let is_quorum = behind.len() >= quorum(cluster.membership.as_ref()?.voters.len());
    is_quorum.then(|| (Conflict::Ages(committed), [vec![ahead], behind].concat()))
}
