//! Hashes of the members' key spaces. Etcdctl's plain forms print them without the revision they
//! were taken at, up to 3.5.

use std::collections::BTreeMap;

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, KeyspaceHash, MemberIndex},
};

/// A hash whose revision appears in neither the answer nor the command.
#[derive(Clone, Debug)]
pub struct BareHash {
    /// The member that returned the hash.
    pub member: MemberIndex,
    /// CRC-32 over the keys.
    pub hash: u32,
    /// The line.
    pub quote: Quote,
}

/// A member whose hash differs from the one that all others agree on.
#[derive(Clone, Debug)]
pub struct HashOutlier<'a> {
    /// The member.
    pub member: MemberIndex,
    /// The hashes of all members, in query order.
    pub hashes: Vec<&'a BareHash>,
    /// Whether a concurrent write is ruled out: the members queried before and after agree, or this
    /// member differed twice.
    pub is_sure: bool,
}

impl Facts {
    /// Returns groups of hashes with the same revision and compact revision, newest first.
    ///
    /// If revisions are inexact and vary because of writes, a hash only counts if its member
    /// returned it twice. A group in which one member returned two different hashes is dropped.
    /// After a cluster id mismatch, hashes are only compared within each cluster.
    pub fn comparable_hashes(&self) -> Vec<Vec<&KeyspaceHash>> {
        if self.hashes.is_empty() {
            return Vec::new();
        }
        let is_split = self.sightings(msg::PEER_CLUSTER_ID_MISMATCH).next().is_some();
        let mut groups = BTreeMap::<_, Vec<&KeyspaceHash>>::new();
        for hash in &self.hashes {
            let cluster = hash.cluster.filter(|_| is_split);
            groups
                .entry((hash.revision, hash.is_exact, hash.compact_revision, cluster))
                .or_default()
                .push(hash);
        }
        let mut vague = self.hashes.iter().filter(|hash| !hash.is_exact).map(|hash| hash.revision);
        let first = vague.next();
        let is_written = vague.any(|revision| Some(revision) != first);
        let is_unsteady = |group: &[&KeyspaceHash]| {
            group.iter().any(|a| group.iter().any(|b| a.member == b.member && a.hash != b.hash))
        };
        let counts = |group: &[&KeyspaceHash], hash: &KeyspaceHash| {
            hash.is_exact
                || !is_written
                || group.iter().filter(|same| same.member == hash.member).count() > 1
        };
        let groups = groups.into_values().rev().filter(|group| !is_unsteady(group));
        groups
            .map(|group| group.iter().copied().filter(|hash| counts(&group, hash)).collect())
            .collect()
    }

    /// Two members whose key spaces differ at one revision and one compact revision.
    pub fn differing_hashes(&self) -> Option<(&KeyspaceHash, &KeyspaceHash)> {
        let differ = |a: &KeyspaceHash, b: &KeyspaceHash| a.member != b.member && a.hash != b.hash;
        self.comparable_hashes().into_iter().find_map(|group| {
            group
                .iter()
                .copied()
                .find_map(|a| group.iter().copied().find(|b| differ(a, b)).map(|b| (a, b)))
        })
    }

    /// Returns the one member whose hash differs in the last round of answers. If all hashes
    /// differ, writes happened in between.
    pub fn hash_outlier(&self) -> Option<HashOutlier<'_>> {
        let mut rounds: Vec<Vec<&BareHash>> = Vec::new();
        for hash in &self.bare_hashes {
            let path = |hash: &BareHash| hash.quote.citation().path().to_owned();
            // A member queried for the second time starts a new round.
            match rounds.last_mut().filter(|round| {
                round.iter().all(|h| h.member != hash.member && path(h) == path(hash))
            }) {
                Some(round) => round.push(hash),
                None => rounds.push(vec![hash]),
            }
        }
        let outliers: Vec<Option<usize>> =
            rounds.iter().map(|round| outlier_index(round)).collect();
        let at = (*outliers.last()?)?;
        let hashes = rounds.last()?.clone();
        let member = hashes.get(at)?.member;
        let member_of = |(round, at): (&Vec<&BareHash>, &Option<usize>)| {
            round.get((*at)?).map(|hash| hash.member)
        };
        let times =
            rounds.iter().zip(&outliers).filter(|row| member_of(*row) == Some(member)).count();
        let is_between = at > 0 && at + 1 < hashes.len();
        Some(HashOutlier { member, hashes, is_sure: is_between || times > 1 })
    }
}

/// Returns the index of the only hash that differs from the rest, given three or more.
fn outlier_index(round: &[&BareHash]) -> Option<usize> {
    let same = |hash: &BareHash| round.iter().filter(|other| other.hash == hash.hash).count();
    let outlier = round.iter().position(|hash| same(hash) == 1)?;
    let agree = round.iter().filter(|hash| same(hash) == round.len() - 1).count();
    (round.len() > 2 && agree == round.len() - 1).then_some(outlier)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn facts(hashes: &[(MemberIndex, u32)]) -> Facts {
        let source = Source::new("hashkv.txt");
        let bare = |(number, (member, hash)): (u64, &(MemberIndex, u32))| BareHash {
            member: *member,
            hash: *hash,
            quote: source.line(number, "http://10.0.0.1:2379, 1").quote(),
        };
        Facts { bare_hashes: (1..).zip(hashes).map(bare).collect(), ..Facts::default() }
    }

    fn dissent(hashes: &[(MemberIndex, u32)]) -> Option<(MemberIndex, bool)> {
        facts(hashes).hash_outlier().map(|dissent| (dissent.member, dissent.is_sure))
    }

    #[test]
    fn a_write_in_between_explains_the_first_or_the_last_and_no_other() {
        assert_eq!(dissent(&[(0, 7), (1, 8), (2, 8)]), Some((0, false)));
        assert_eq!(dissent(&[(0, 8), (1, 7), (2, 8)]), Some((1, true)));
        assert_eq!(dissent(&[(0, 7), (1, 8), (2, 8), (0, 5), (1, 6), (2, 6)]), Some((0, true)));
        for none in [
            &[(0, 7), (1, 8), (2, 9)][..],
            &[(0, 7), (1, 7), (2, 7)],
            &[(0, 7), (1, 8)],
            &[(0, 7), (1, 8), (2, 8), (0, 6), (1, 6), (2, 6)],
        ] {
            assert_eq!(dissent(none), None, "{none:?}");
        }
    }
}
