//! Decides whether a cluster still has the data that an earlier bundle showed.
//!
//! IDs and counts of keys prove nothing. An emptied cluster gets its old IDs again from the same
//! flags, and an API server refills it until even its revision is higher than before. So "yes"
//! needs a revision that is high enough, and a witness that the history is unbroken.

mod restore;
mod witness;

pub use restore::Restore;
pub use witness::Witness;

use jiff::Timestamp;

use super::copies::{Content, Copies, DataCopy, Founding, Relation};
use crate::{
    catalog::msg,
    facts::{Facts, MemberIndex},
    parse::metrics::Metric,
    sort::StableSort,
};

/// The relation of the present data to that of an earlier bundle. Members are those of the later
/// bundle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Continuity {
    /// The history is unbroken, as a member shows.
    Kept(MemberIndex, Witness),
    /// The earlier bundle showed a cluster that began anew at this time, and a member now has older
    /// data.
    CameBack(MemberIndex, Timestamp),
    /// A backup was restored that has every revision of the earlier bundle.
    RestoredWhole(Restore),
    /// A backup was restored that ends before the revision of the earlier bundle.
    RestoredOlder(Restore),
    /// A backup was restored that cannot be compared with the earlier bundle.
    RestoredUnknown(Restore),
    /// These members had begun anew in the earlier bundle, and still run on that data.
    StillEmptied(Vec<MemberIndex>),
    /// The cluster had no key in the earlier bundle, and nothing shows whether it ever had any.
    EmptyBefore,
    /// A member founded a cluster at this time, after the earlier bundle.
    Founded(MemberIndex, Timestamp),
    /// The cluster serves at a lower revision.
    Behind,
    /// These members are at a lower revision or in another cluster, but may not be the cluster.
    Split(Vec<MemberIndex>),
    /// Only this member's data was kept, and it was not shown to be up to date.
    RecoveredFromLagging(MemberIndex),
    /// The cluster ID is new, or the raft index or term is lower, and nothing shows why.
    NewHistory,
    /// The numbers fit, but those of a refilled cluster would too.
    NoWitness,
    /// The earlier bundle does not show how far the data went.
    NoReference,
    /// No member tells its revision now.
    NoAnswer,
}

/// The decision, with the revisions that it compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    /// The result.
    pub continuity: Continuity,
    /// The highest revision of the cluster's data in the earlier bundle.
    pub old_revision: Option<i64>,
    /// The highest revision that a running member has now.
    pub revision: Option<i64>,
}

/// Compares the data in `new` with that in `old`, which ended at `since`.
pub fn decide(old: &Facts, new: &Facts, since: Timestamp) -> Decision {
    let (before, now) = (Copies::of(old), Copies::of(new));
    let emptied = emptied(old, &before);
    let mut live = each_copy(new, &now);
    live.retain(|copy| copy.content == Content::Live && copy.revision.is_some() && copy.is_member);
    live.retain(|copy| !is_learner(new, copy.member));
    live.stable_sort_by_key(|copy| std::cmp::Reverse(copy.revision_number()));
    let holders = holders(old, &before, &emptied);
    let had_data = emptied.iter().any(|copy| before.has_begun_anew(copy.member));
    let pair = Pair { old, new, since, holders, emptied, had_data, live };
    Decision {
        continuity: pair.continuity(),
        old_revision: pair.old_revision(),
        revision: pair.revision(),
    }
}

fn each_copy<'c, 'f>(facts: &Facts, copies: &'c Copies<'f>) -> Vec<&'c DataCopy<'f>> {
    let own = |at| copies.of_member(at).filter(|copy| copy.member == at);
    (0..facts.members.len()).filter_map(own).collect()
}

fn is_learner(facts: &Facts, at: MemberIndex) -> bool {
    facts.member(at).and_then(|member| member.learner.as_ref()).is_some_and(|known| known.value)
}

/// Returns the copies of a cluster that began anew, or that has no key at all.
fn emptied<'c, 'f>(facts: &Facts, copies: &'c Copies<'f>) -> Vec<&'c DataCopy<'f>> {
    let mut all = each_copy(facts, copies);
    let has_no_writes = all.iter().all(|copy| !copy.has_writes());
    let is_empty = |copy: &DataCopy<'_>| copy.is_empty() && copy.holds_nothing(facts);
    all.retain(|copy| copies.has_begun_anew(copy.member) || has_no_writes && is_empty(copy));
    all
}

/// Returns the copies of the data that must be kept, the furthest first. A raft log counts even if
/// its database is damaged, and so does the data directory of a member that could not be asked.
fn holders<'c, 'f>(
    facts: &Facts,
    copies: &'c Copies<'f>,
    emptied: &[&DataCopy<'f>],
) -> Vec<&'c DataCopy<'f>> {
    let mut all = each_copy(facts, copies);
    let is_seen = |it: &DataCopy<'_>| it.index.is_some() || facts.data_place(it.member).is_some();
    all.retain(|copy| copy.has_writes() || is_seen(copy) && !copy.holds_nothing(facts));
    all.retain(|copy| emptied.iter().all(|other| other.member != copy.member));
    all.stable_sort_by_key(|copy| std::cmp::Reverse((copy.revision_number(), copy.index)));
    let Some(best) = all.first().copied() else { return all };
    all.retain(|copy| !matches!(best.relation(copy, facts), Relation::Lacks | Relation::Foreign));
    all
}

fn gauge(facts: &Facts, at: MemberIndex, metric: Metric) -> Option<f64> {
    facts.measured.iter().find(|measured| measured.member == Some(at))?.gauge(metric)
}

/// The data in two bundles.
struct Pair<'c, 'f> {
    old: &'f Facts,
    new: &'f Facts,
    /// The end of the earlier bundle.
    since: Timestamp,
    /// The earlier copies of the data that must be kept, the furthest first.
    holders: Vec<&'c DataCopy<'f>>,
    /// The earlier copies that had begun anew.
    emptied: Vec<&'c DataCopy<'f>>,
    /// Whether the earlier bundle shows that there was data before that beginning.
    had_data: bool,
    /// The copies of the voters that run now, the highest revision first.
    live: Vec<&'c DataCopy<'f>>,
}

impl<'c, 'f> Pair<'c, 'f> {
    fn continuity(&self) -> Continuity {
        let Some(best) = self.live.first() else { return Continuity::NoAnswer };
        let still_emptied = self.still_emptied();
        if !still_emptied.is_empty() {
            return if self.had_data {
                Continuity::StillEmptied(still_emptied)
            } else {
                Continuity::EmptyBefore
            };
        }
        let proof = self.kept().or_else(|| self.came_back());
        if let Some(restore) = self.restore(best).filter(|_| !self.has_run_throughout()) {
            return self.after_restore(restore);
        }
        if let Some((member, time)) = self.founding().filter(|_| proof.is_none()) {
            return Continuity::Founded(member, time);
        }
        let behind = self.behind(best);
        if behind.len() == self.live.len() && self.new.serves(best.member) {
            return Continuity::Behind;
        }
        if !behind.is_empty() {
            return Continuity::Split(behind);
        }
        if self.holders.is_empty() || self.old_revision().is_none() && best.holds_nothing(self.new)
        {
            return self.came_back().unwrap_or(Continuity::NoReference);
        }
        if let Some(member) = self.same_hash() {
            return Continuity::Kept(member, Witness::Hash);
        }
        match self.survivor() {
            Some(member) if !self.was_up_to_date(member) => {
                Continuity::RecoveredFromLagging(member)
            }
            // A recovery drops entries without writes, and the terms of the lost members.
            Some(_) if !self.has_other_id(best) => proof.unwrap_or(Continuity::NoWitness),
            _ if self.has_new_history(best) || self.has_lower_term() => Continuity::NewHistory,
            _ => proof.unwrap_or(Continuity::NoWitness),
        }
    }

    /// Returns the highest revision in the earlier bundle. Its metrics were read after its status.
    fn old_revision(&self) -> Option<i64> {
        let written = self.holders.iter().filter(|copy| copy.has_writes());
        let measured = |copy: &DataCopy<'_>| gauge(self.old, copy.member, Metric::Revision);
        let of =
            |copy: &&DataCopy<'_>| copy.revision_number().max(measured(copy).map(|n| n as i64));
        written.filter_map(of).max()
    }

    fn revision(&self) -> Option<i64> {
        self.live.first()?.revision_number()
    }

    /// Returns the running copy of an earlier one's member. A replaced member has another ID.
    fn successor(&self, earlier: &DataCopy<'_>) -> Option<&'c DataCopy<'f>> {
        let before = self.old.member(earlier.member)?;
        let is_same = |copy: &&DataCopy<'_>| {
            self.new.member(copy.member).is_some_and(|now| match before.id.zip(now.id) {
                Some((old_id, id)) => old_id == id,
                None => before.key == now.key,
            })
        };
        self.live.iter().copied().find(is_same)
    }

    fn still_emptied(&self) -> Vec<MemberIndex> {
        let pairs = self.emptied.iter().filter_map(|old| Some((*old, self.successor(old)?)));
        let unchanged =
            pairs.filter(|(old, now)| now.holds_nothing(self.new) || self.has_same_store(old, now));
        unchanged.map(|(_, now)| now.member).collect()
    }

    /// Returns a founding after the earlier bundle, unless a later start may have found the old
    /// data again.
    fn founding(&self) -> Option<(MemberIndex, Timestamp)> {
        let is_in_use = |founding: &Founding<'_>| {
            let mut restarts = self.new.sightings(msg::MEMBER_RESTARTING);
            let has_restarted = restarts.any(|(log, seen)| {
                log.member == Some(founding.member) && founding.start.is_before(&seen.last)
            });
            let has_new_files = witness::created(self.new, founding.member) > Some(self.since);
            !has_restarted || has_new_files || self.revision() < self.old_revision()
        };
        let foundings = self.live.iter().filter_map(|copy| copy.founding).filter(is_in_use);
        let dated = foundings.filter_map(|founding| Some((founding.member, founding.time()?)));
        dated.filter(|(_, time)| *time > self.since).min_by_key(|(_, time)| *time)
    }

    /// Returns the members that lack revisions of the earlier bundle, or are in another cluster.
    fn behind(&self, best: &DataCopy<'_>) -> Vec<MemberIndex> {
        let old_revision = self.old_revision();
        let is_behind = |copy: &&&DataCopy<'_>| {
            let is_foreign = best.cluster.zip(copy.cluster).is_some_and(|(a, b)| a != b);
            is_foreign || copy.revision_number() < old_revision
        };
        self.live.iter().filter(is_behind).map(|copy| copy.member).collect()
    }

    fn has_other_id(&self, best: &DataCopy<'_>) -> bool {
        let old_id = self.holders.iter().find_map(|copy| copy.cluster);
        old_id.zip(best.cluster).is_some_and(|(old_id, id)| old_id != id)
    }

    /// Whether the raft log is another one than in the earlier bundle.
    fn has_new_history(&self, best: &DataCopy<'_>) -> bool {
        let old_index = self.holders.iter().filter_map(|copy| copy.index).max();
        let index = self.live.iter().filter_map(|copy| copy.index).max();
        self.has_other_id(best) || index.is_some() && index < old_index
    }

    /// Whether the term is below one that had a leader. A candidate raises its own term in vain.
    fn has_lower_term(&self) -> bool {
        let term = |facts: &Facts, copies: &[&DataCopy<'_>]| {
            let own = facts.statuses.iter().filter(|(at, status)| {
                status.value.has_leader == Some(true) && copies.iter().any(|it| it.member == *at)
            });
            own.filter_map(|(_, status)| status.value.term).max()
        };
        let now = term(self.new, &self.live);
        now.is_some() && now < term(self.old, &self.holders)
    }

    /// Returns the member from which the cluster was rebuilt: it was started with
    /// `--force-new-cluster`, or is the only one of several that has kept its ID.
    fn survivor(&self) -> Option<MemberIndex> {
        let forced = self.new.sightings(msg::MEMBER_FORCED_RESTART);
        let mut forced = forced.filter(|(_, seen)| witness::time_of(&seen.last) > Some(self.since));
        let ids = |facts: &Facts| -> Vec<u64> {
            facts.expected().filter_map(|at| facts.member(at)?.id).collect()
        };
        let (before, mut kept) = (ids(self.old), ids(self.new));
        kept.retain(|id| before.contains(id));
        forced.find_map(|(log, _)| log.member).or_else(|| match kept[..] {
            [id] if before.len() > 1 => self.new.member_by_any_id(id),
            _ => None,
        })
    }

    /// Whether a member had all the data in the earlier bundle.
    fn was_up_to_date(&self, member: MemberIndex) -> bool {
        let is_it =
            |old: &&&DataCopy<'_>| self.successor(old).is_some_and(|it| it.member == member);
        let Some(own) = self.holders.iter().find(is_it) else { return false };
        self.holders.iter().all(|other| {
            let has_as_much = match other.revision {
                Some(_) if own.revision.is_some() && other.content == Content::Live => {
                    own.revision_number() >= other.revision_number()
                }
                _ => own.index >= other.index,
            };
            has_as_much || other.relation(own, self.old) == Relation::Covers
        })
    }
}
