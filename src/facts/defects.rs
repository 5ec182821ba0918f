//! Known etcd bugs, the lines they print, and the releases in use.

use std::borrow::Cow;

use super::{Facts, MemberIndex};
use crate::{
    bundle::Quote,
    catalog::{Defect, Release, msg, release},
};

/// Lines that a defect prints.
#[derive(Clone, Debug)]
pub struct DefectLine {
    /// The index of the bug in [`Defects::all`].
    pub defect: usize,
    /// Whether only this bug prints these lines.
    pub is_unique: bool,
    /// Whether the line is a panic that indicates no other cause on any release.
    pub is_unique_panic: bool,
    /// Whether the lines are the user's description of the bug rather than program output.
    pub is_from_prose: bool,
    /// The first matching lines.
    pub quotes: Vec<Quote>,
    /// The position of the last matching line.
    pub last_line: u64,
}

/// The known bugs and the evidence for them.
#[derive(Clone, Debug, Default)]
pub struct Defects {
    /// All known bugs.
    pub all: Cow<'static, [Defect]>,
    /// The lines that match a known bug.
    pub lines: Vec<DefectLine>,
    /// The etcd releases mentioned anywhere, including in prose.
    pub releases: Vec<Release>,
}

impl Facts {
    /// Returns the members (learners or voters) that are still listed but not healthy after another
    /// member ran `--force-new-cluster`, each with its row in the member list.
    pub fn left_by_force(&self, learners: bool) -> Vec<(MemberIndex, &Quote)> {
        let Some((log, forced)) = self.sightings(msg::MEMBER_FORCED_RESTART).last() else {
            return Vec::new();
        };
        // Members added later belong to the new cluster.
        let is_grown = self
            .live_sightings(msg::MEMBER_ADDED)
            .any(|(_, added)| forced.last.is_before(&added.last));
        let list = self.lists.last().filter(|_| !is_grown);
        let left = |at: MemberIndex| {
            let member = self.member(at)?;
            let is_left = log.member != Some(at)
                && member.learner.as_ref().is_some_and(|known| known.value) == learners
                && self.healthy_answer(at).is_none();
            Some((at, list?.row_of(member.id?)?)).filter(|_| is_left)
        };
        self.expected().filter_map(left).collect()
    }

    /// Returns the release and member of each log in the file that contains `line`, as of its
    /// latest start.
    pub fn releases_at(&self, line: &Quote) -> Vec<(Release, Option<MemberIndex>)> {
        let is_same_file = |path: &str| path == line.citation().path();
        let logs = self.logs.iter().filter(|log| {
            log.log.first.as_ref().is_some_and(|mark| is_same_file(mark.quote.citation().path()))
        });
        logs.filter_map(|log| Some((release(log.log.start.version.as_ref()?.raw())?, log.member)))
            .collect()
    }

    /// Returns the member that wrote the file containing `line`, if there is exactly one.
    pub fn writer_of(&self, line: &Quote) -> Option<MemberIndex> {
        let is_same_file = |path: &str| path == line.citation().path();
        let logs = self.logs.iter().filter(|log| {
            log.log.first.as_ref().is_some_and(|mark| is_same_file(mark.quote.citation().path()))
        });
        let mut members = logs.filter_map(|log| log.member);
        let first = members.next()?;
        members.all(|other| other == first).then_some(first)
    }
}
