//! Which members hold the cluster's data, and what is lost with each member's copy.
//!
//! History, revisions and the age of files decide. A majority proves nothing: two hosts that boot
//! without their data disks form a healthy cluster with the old IDs, and outvote the only member
//! that still has the keys.

mod content;
mod founding;
mod refounded;

pub use content::{Content, DataCopy, Relation};
pub use founding::{EarlierLife, Founding, SNAPSHOT_RECEIVED, cluster_state, database_found};
pub use refounded::Refounded;

use super::{age::is_fresh, impact::quorum};
use crate::{
    catalog::msg,
    facts::{Facts, MemberIndex},
    sort::StableSort,
};

/// The data that is lost if a member's copy is removed, replaced or overwritten. A folder that is
/// only renamed is lost too: nobody looks there again once the cluster is healthy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stake {
    /// The copy holds no data, or another member is shown to have all of it.
    Nothing,
    /// The copy has writes that these members lack. They may be unwanted.
    OwnWrites(Vec<MemberIndex>),
    /// The copy is all that may be left: these members began anew, and no other has its data.
    OnlyCopy(Vec<MemberIndex>),
    /// The evidence does not show whether another member has its data.
    Unknown,
}

/// The copies of the data that the members have.
#[derive(Clone, Debug)]
pub struct Copies<'f> {
    facts: &'f Facts,
    /// One copy for each member, in the order of their keys.
    all: Vec<DataCopy<'f>>,
    /// The members that began anew although the cluster had data before.
    pub refounded: Option<Refounded<'f>>,
}

impl<'f> Copies<'f> {
    /// Judges the copies of all members.
    pub fn of(facts: &'f Facts) -> Self {
        let all = content::copies(facts);
        Self { facts, refounded: Refounded::of(facts, &all), all }
    }

    /// Returns a member's copy.
    pub fn of_member(&self, at: MemberIndex) -> Option<&DataCopy<'f>> {
        let key = self.facts.key(at);
        self.all.iter().find(|copy| self.facts.key(copy.member) == key)
    }

    /// Whether a member began anew although the cluster had data before.
    pub fn has_begun_anew(&self, at: MemberIndex) -> bool {
        let members = self.refounded.iter().flat_map(|it| &it.members);
        members.into_iter().any(|member| self.facts.key(*member) == self.facts.key(at))
    }

    /// Returns the copies that are shown to have data of the cluster, the highest revision first.
    pub fn holders(&self) -> Vec<&DataCopy<'f>> {
        let is_holder = |copy: &&DataCopy<'f>| {
            copy.has_writes() && copy.is_usable() && !self.has_begun_anew(copy.member)
        };
        let mut holders: Vec<_> = self.all.iter().filter(is_holder).collect();
        holders.stable_sort_by_key(|copy| std::cmp::Reverse(copy.revision_number()));
        holders
    }

    /// Whether the members that began anew are enough for a quorum, and so are the cluster now.
    pub fn is_cluster_new(&self) -> bool {
        let anew = self.refounded.as_ref().zip(self.facts.voters());
        anew.is_some_and(|(anew, voters)| anew.members.len() >= quorum(voters))
    }

    /// Returns the only member of a newly founded cluster, if members of another one keep calling
    /// it. They have it in their member list, so the real cluster is theirs.
    pub fn split_off(&self) -> Option<MemberIndex> {
        let facts = self.facts;
        let only = facts.expected().next().filter(|_| facts.voters() == Some(1))?;
        let start = self.of_member(only)?.founding?.start;
        let mut calls = facts.sightings(msg::PEER_CLUSTER_ID_MISMATCH);
        let is_called = calls.any(|(log, seen)| {
            log.member == Some(only)
                && start.is_before(&seen.last)
                && is_fresh(facts, log, &seen.last)
        });
        is_called.then_some(only)
    }

    /// Returns what is lost with a member's copy.
    pub fn stake(&self, at: MemberIndex) -> Stake {
        let Some(own) = self.of_member(at) else { return Stake::Unknown };
        if own.holds_nothing(self.facts) {
            return Stake::Nothing;
        }
        let with = |is_wanted: &dyn Fn(Relation) -> bool| -> Vec<MemberIndex> {
            let wanted = self.others(own).filter(|other| is_wanted(self.relation(own, other)));
            wanted.map(|other| other.member).collect()
        };
        if !with(&|relation| relation == Relation::Covers).is_empty() {
            return Stake::Nothing;
        }
        if let Some(anew) = &self.refounded
            && self.is_cluster_new()
            && !self.has_begun_anew(at)
        {
            return Stake::OnlyCopy(anew.members.clone());
        }
        match with(&Relation::lacks_writes) {
            lacking if lacking.is_empty() => Stake::Unknown,
            lacking => Stake::OwnWrites(lacking),
        }
    }

    /// Returns the copies with data that is lost if only this member's copy is kept.
    pub fn not_covered_by(&self, at: MemberIndex) -> Vec<&DataCopy<'f>> {
        let Some(kept) = self.of_member(at) else { return Vec::new() };
        let has_more = |other: &&DataCopy<'f>| {
            let is_ahead =
                kept.revision.is_some() && other.revision_number() > kept.revision_number();
            other.has_writes() && (is_ahead || self.relation(other, kept).lacks_writes())
        };
        self.others(kept).filter(has_more).collect()
    }

    /// Whether this member is shown to have all data of every other member that has any.
    pub fn covers_all(&self, at: MemberIndex) -> bool {
        let Some(kept) = self.of_member(at) else { return false };
        let is_covered = |other: &DataCopy<'f>| {
            other.holds_nothing(self.facts) || self.relation(other, kept) == Relation::Covers
        };
        self.facts.voters().is_some() && self.others(kept).all(is_covered)
    }

    /// Yields the usable copies of the other members of the cluster.
    fn others<'c>(&'c self, own: &'c DataCopy<'f>) -> impl Iterator<Item = &'c DataCopy<'f>> {
        self.all
            .iter()
            .filter(move |other| other.member != own.member && other.is_member && other.is_usable())
    }

    /// Like [`DataCopy::relation`], but a member that began anew has none of the earlier data,
    /// however high its revision has grown since.
    fn relation(&self, own: &DataCopy<'f>, other: &DataCopy<'f>) -> Relation {
        match (self.has_begun_anew(own.member), self.has_begun_anew(other.member)) {
            (false, true) if own.revision.is_some() => Relation::Lacks,
            (false, true) => Relation::Unknown,
            _ => own.relation(other, self.facts),
        }
    }
}
