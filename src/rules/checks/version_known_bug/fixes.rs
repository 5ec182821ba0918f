//! Chooses the release to install, so that all findings of a report name the same one.

use super::Running;
use crate::{
    catalog::{Defect, Need, Release, format_release},
    facts::Facts,
    rules::queries::defect_needs::is_used,
    sort::StableSort,
};

/// The defects that an upgrade of this cluster should fix.
pub(super) struct Fixes<'f> {
    /// The defects of any release whose preconditions the cluster meets, the worst first.
    relevant: Vec<&'f Defect>,
    running: &'f [Running],
    distribution: Option<&'static str>,
}

/// Formats the minor version of a release, as in `3.5`.
pub(super) fn series([major, minor, _]: Release) -> String {
    format!("{major}.{minor}")
}

impl<'f> Fixes<'f> {
    /// `shown` are the defects that have struck, whether or not their preconditions were seen.
    pub(super) fn new(
        facts: &'f Facts,
        running: &'f [Running],
        shown: impl IntoIterator<Item = &'f Defect>,
    ) -> Self {
        // Many defects share a need, and each answer takes a search of all logs.
        let mut answers: Vec<(&Need, bool)> = Vec::new();
        let mut is_met = |need: &'f Need| {
            let known = answers.iter().find(|(asked, _)| *asked == need).map(|(_, answer)| *answer);
            known.unwrap_or_else(|| {
                let answer = is_used(facts, need);
                answers.push((need, answer));
                answer
            })
        };
        let can_strike = |defect: &&'f Defect| defect.needs.iter().all(&mut is_met);
        let mut relevant: Vec<&Defect> =
            facts.defects.all.iter().filter(can_strike).chain(shown).collect();
        relevant.stable_sort_by_key(|defect| defect.harms);
        let distribution = facts.platform.as_ref().and_then(|known| known.value.distribution());
        Self { relevant, running, distribution }
    }

    /// Returns the defects of a release that can affect this cluster, the worst first.
    pub(super) fn defects_of(&self, release: Release) -> Vec<&'f Defect> {
        self.relevant.iter().copied().filter(|defect| defect.affects(release)).collect()
    }

    /// Returns the first release with all fixes of its series that is no downgrade for any member.
    /// The release that fixes one defect may bring another.
    pub(super) fn target(&self, from: Release) -> Release {
        let running = self.running.iter().map(|(release, ..)| *release);
        let newest = running.filter(|own| series(*own) == series(from)).fold(from, Ord::max);
        let next = |own: &Release| {
            self.defects_of(*own).into_iter().filter_map(|defect| defect.fixed_in(*own)).max()
        };
        std::iter::successors(Some(newest), next).last().unwrap_or(newest)
    }

    /// Returns a defect's remedy with its target. If the affected release is unknown, it has one
    /// target for each series.
    pub(super) fn cure(&self, defect: &Defect, affected: Option<Release>) -> String {
        let all = || defect.fixed().iter().copied();
        let nearest = affected.and_then(|own| all().filter(|fixed| *fixed > own).min());
        let targets: Vec<String> = all()
            .filter(|fixed| nearest.is_none_or(|nearest| nearest == *fixed))
            .map(|fixed| format_release(self.target(fixed)))
            .collect();
        let targets = targets.join(" or ");
        let fixed = match self.distribution {
            Some(name) => format!("a release of {name} with etcd {targets}"),
            None => targets,
        };
        defect.cure.replace("{fixed}", &fixed)
    }
}
