//! Finds the members that run a new cluster in the place of one that had data.

use super::{
    content::{Content, DataCopy},
    founding::{EarlierLife, Founding},
};
use crate::{
    facts::{Facts, MemberIndex},
    state::{impact::quorum, limits::FOUNDING_SPREAD},
};

/// Members that began anew, although the cluster had data before.
#[derive(Clone, Debug)]
pub struct Refounded<'f> {
    /// The members.
    pub members: Vec<MemberIndex>,
    /// The starts at which they began, as far as their logs are in the evidence.
    pub foundings: Vec<Founding<'f>>,
    /// The signs of earlier data on their hosts, each with its member.
    pub earlier_life: Vec<(MemberIndex, EarlierLife<'f>)>,
}

impl<'f> Refounded<'f> {
    /// Returns the members whose own hosts show earlier data, or else an empty quorum beside a
    /// member that has data. In both cases all members with the same new data belong to them.
    pub(super) fn of(facts: &'f Facts, all: &[DataCopy<'f>]) -> Option<Self> {
        let has_earlier_life = |copy: &&DataCopy<'f>| {
            copy.founding.is_some_and(|founding| !founding.earlier_life(facts).is_empty())
                && !has_rejoined(facts, copy, all)
        };
        let mut founders: Vec<&DataCopy<'f>> = all.iter().filter(has_earlier_life).collect();
        if founders.is_empty() {
            founders = empty_quorum(facts, all)?;
        }
        let is_among_them = |copy: &&DataCopy<'f>| {
            founders.iter().any(|it| it.member == copy.member || shares_data(facts, copy, it))
        };
        let members: Vec<&DataCopy<'f>> = all.iter().filter(is_among_them).collect();
        let foundings: Vec<Founding<'f>> = members.iter().filter_map(|it| it.founding).collect();
        let signs = |founding: &Founding<'f>| {
            let member = founding.member;
            founding.earlier_life(facts).into_iter().map(move |sign| (member, sign))
        };
        Some(Self {
            members: members.iter().map(|copy| copy.member).collect(),
            earlier_life: foundings.iter().flat_map(signs).collect(),
            foundings,
        })
    }
}

/// Whether two members run in one cluster, and neither lacks writes of the other.
fn shares_data(facts: &Facts, one: &DataCopy<'_>, other: &DataCopy<'_>) -> bool {
    let are_live =
        [one, other].iter().all(|it| it.content == Content::Live && it.revision.is_some());
    let is_one_cluster = one.cluster.is_some() && other.cluster.is_some();
    are_live
        && one.is_empty() == other.is_empty()
        && (is_one_cluster || one.is_empty() && one.is_member)
        && !one.relation(other, facts).lacks_writes()
        && !other.relation(one, facts).lacks_writes()
}

/// Whether a member that started empty has the data of one whose files are older than that start.
fn has_rejoined(facts: &Facts, copy: &DataCopy<'_>, all: &[DataCopy<'_>]) -> bool {
    let start = copy.founding.and_then(|founding| founding.time());
    let is_older = |other: &DataCopy<'_>| {
        let place = facts.data_place(other.member);
        let created = place.and_then(|place| place.created.as_ref()).map(|known| known.value);
        let lead = created.zip(start).map(|(created, start)| start.duration_since(created));
        lead.is_some_and(|lead| lead > FOUNDING_SPREAD)
    };
    copy.has_writes() && all.iter().any(|other| is_older(other) && shares_data(facts, copy, other))
}

/// Returns the empty members, if they are a quorum and another member has data that they lack.
fn empty_quorum<'c, 'f>(facts: &Facts, all: &'c [DataCopy<'f>]) -> Option<Vec<&'c DataCopy<'f>>> {
    let is_voter = |copy: &&DataCopy<'f>| facts.member(copy.member).is_some_and(|it| it.expected);
    let empty: Vec<_> = all.iter().filter(is_voter).filter(|copy| copy.is_empty()).collect();
    let is_lacking = |holder: &DataCopy<'f>| {
        holder.has_writes() && empty.iter().any(|it| holder.relation(it, facts).lacks_writes())
    };
    let is_quorum = empty.len() >= quorum(facts.voters()?);
    (is_quorum && all.iter().filter(is_voter).any(is_lacking)).then_some(empty)
}
