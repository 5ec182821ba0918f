//! Gives precedence to the happenings on which the verdict rests.

use std::collections::BTreeSet;

use super::group::Sort;
use crate::{
    diagnosis::{Diagnosis, Importance, StoryKind},
    state::story::Happening,
};

/// The lines that a report quotes for its cause and its episodes, as number and path.
pub(super) struct Quoted<'d>(BTreeSet<(u64, &'d str)>);

impl<'d> Quoted<'d> {
    pub(super) fn of(diagnosis: &'d Diagnosis) -> Self {
        let verdict = &diagnosis.verdict;
        let cause = verdict.primary.filter(|code| !code.is_healthy());
        let findings = diagnosis.findings.iter().filter(|finding| Some(finding.code) == cause);
        let lines = findings.flat_map(|finding| &finding.evidence);
        let lines = lines.chain(verdict.episodes.iter().flat_map(|row| &row.evidence));
        Self(lines.map(|it| it.quote.citation()).map(|it| (it.line(), it.path())).collect())
    }

    pub(super) fn has(&self, it: &Happening) -> bool {
        it.lines.iter().any(|line| self.0.contains(&(line.line(), line.path())))
    }

    /// Counts a quoted warning as trouble, and with it those of its sort.
    pub(super) fn raise(&self, all: &mut [Happening]) {
        let is_minor = |it: &Happening| match it.kind {
            StoryKind::PeerLoss => false,
            StoryKind::SlowRequests | StoryKind::LateHeartbeat => {
                it.importance <= Importance::Minor
            }
            _ => it.importance == Importance::Minor,
        };
        let mut sorts: BTreeSet<Sort> =
            all.iter().filter(|it| is_minor(it) && self.has(it)).map(Sort::of).collect();
        // Mild stalls stay apart from severe ones.
        let troubles = all.iter().filter(|it| it.importance >= Importance::Trouble);
        let told: BTreeSet<StoryKind> = troubles.map(|it| it.kind).collect();
        sorts.retain(|sort| !told.contains(&sort.kind));
        for it in all.iter_mut().filter(|it| is_minor(it) && sorts.contains(&Sort::of(it))) {
            it.importance = Importance::Trouble;
        }
    }
}
