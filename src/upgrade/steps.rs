//! The steps of an upgrade and of a downgrade, in the order of etcd's guides.

use super::{Check, Hop, Release};
use crate::diagnosis::Readiness;

/// The edition of etcd's documentation that the steps were compared with. It has the guides of all
/// earlier releases.
const EDITION: (u64, u64) = (3, 7);

/// Returns the URL of etcd's guide for the `upgrade` to a release, or the `downgrade` from it.
pub(super) fn guide(direction: &str, release: Release) -> String {
    let (major, minor) = EDITION.max(release.series());
    format!(
        "https://etcd.io/docs/v{major}.{minor}/{direction}s/{direction}_{}_{}/",
        release.major, release.minor
    )
}

impl Check<'_> {
    pub(super) fn steps_up(&self, hop: &Hop) -> Vec<&'static str> {
        let words = self.words;
        let mut steps = vec![words.step_backup];
        steps.extend(
            (self.to.patch.is_none() && hop.first_patch_reading_old_wal > 0)
                .then_some(words.step_release),
        );
        steps.extend(hop.changes_auth.then_some(words.step_auth_wait));
        steps.extend([words.step_members, words.step_check]);
        steps.extend(hop.changes_auth.then_some(words.step_auth_again));
        steps.extend(words.step_back.get(hop.rollback_index).copied());
        steps.push(words.step_guide);
        steps
    }

    /// Returns the steps from a release to the previous minor release.
    pub(super) fn steps_down(&self, from: Release) -> Vec<&'static str> {
        let words = self.words;
        let ([by_etcdctl, by_flag], [flags_of_3_5, flags_of_3_6]) =
            (words.step_down, words.step_down_flags);
        // While a member runs the older release, the cluster version is the older one, and etcd
        // refuses `downgrade enable`.
        let is_mixed = self
            .members
            .iter()
            .any(|(_, release)| release.is_some_and(|release| release.series() < from.series()));
        let mut steps = vec![words.step_backup];
        let may_have_auth = from.series() == (3, 5) && self.auth().state != Readiness::Ready;
        steps.extend(may_have_auth.then_some(words.step_down_auth));
        if from.series() < (3, 6) {
            steps.push(by_flag);
        } else if !is_mixed {
            steps.extend([by_etcdctl, words.step_down_wait]);
        }
        // 3.7 has no flag that 3.6 lacks.
        match from.series() {
            (3, 5) => steps.push(flags_of_3_5),
            (3, 6) => steps.push(flags_of_3_6),
            _ => {}
        }
        steps.extend([words.step_members, words.step_check]);
        steps.extend(may_have_auth.then_some(words.step_down_auth_again));
        steps.push(words.step_guide);
        steps
    }
}
