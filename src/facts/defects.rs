//! Published defects of etcd, the lines that they print, and the releases that are there.

use std::sync::Arc;

use jiff::SignedDuration;

use super::{Facts, MemberAt};
use crate::{
    bundle::Quote,
    catalog::{Defect, Release, msg, release},
};

/// Lines that a defect prints.
#[derive(Clone, Debug)]
pub struct DefectLine {
    /// Its place in [`Defects::all`].
    pub defect: usize,
    /// Nothing else prints them.
    pub is_its_own: bool,
    /// It is a panic, and shows no other cause on any release.
    pub is_unlike_others: bool,
    /// Nobody printed them: a person tells what the defect does.
    pub is_told: bool,
    /// The first of them.
    pub quotes: Vec<Quote>,
}

/// Published defects, and what the evidence has of them.
#[derive(Clone, Debug, Default)]
pub struct Defects {
    /// All that are known.
    pub all: Arc<[Defect]>,
    /// Lines that they print.
    pub lines: Vec<DefectLine>,
    /// Releases of etcd that are named anywhere, if only in a sentence.
    pub releases: Vec<Release>,
}

/// How long a start reads again how members were added before it.
const READING: SignedDuration = SignedDuration::from_secs(30);

impl Facts {
    /// Members that are still listed, and do not answer, after `--force-new-cluster` made another one the whole cluster: learners, or those that vote. Each
    /// with its row.
    pub fn left_by_force(&self, learners: bool) -> Vec<(MemberAt, &Quote)> {
        let Some((log, forced)) = self.sightings(msg::MEMBER_FORCED_RESTART).last() else { return Vec::new() };
        // Who was added later belongs to the new cluster.
        let is_grown =
            self.sightings(msg::MEMBER_ADDED).filter_map(|(_, seen)| seen.last.since(&forced.last)).any(|gap| gap > READING);
        let list = self.lists.last().filter(|_| !is_grown);
        let left = |at: MemberAt| {
            let member = self.member(at)?;
            let is_left = log.member != Some(at)
                && member.learner.as_ref().is_some_and(|known| known.value) == learners
                && self.healthy_answer(at).is_none();
            Some((at, list?.row_of(member.id?)?)).filter(|_| is_left)
        };
        self.expected().filter_map(left).collect()
    }

    /// The releases that wrote the text of a line, by its newest start, each with the member.
    pub fn releases_at(&self, line: &Quote) -> Vec<(Release, Option<MemberAt>)> {
        let is_its = |path: &str| path == line.citation().path();
        let logs = self.logs.iter().filter(|log| log.log.first.as_ref().is_some_and(|mark| is_its(mark.quote.citation().path())));
        logs.filter_map(|log| Some((release(log.log.start.version.as_ref()?.raw())?, log.member))).collect()
    }

    /// Whose text a line is in, where only one member wrote it.
    pub fn writer_of(&self, line: &Quote) -> Option<MemberAt> {
        let is_its = |path: &str| path == line.citation().path();
        let logs = self.logs.iter().filter(|log| log.log.first.as_ref().is_some_and(|mark| is_its(mark.quote.citation().path())));
        let mut members = logs.filter_map(|log| log.member);
        let first = members.next()?;
        members.all(|other| other == first).then_some(first)
    }
}
