//! The result of checking whether a cluster can be upgraded to the next minor release.

use serde::Serialize;

use super::finding::Evidence;

/// Whether an upgrade, or one of its requirements, is ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Readiness {
    /// The evidence covers every possible obstacle and shows none.
    Ready,
    /// The evidence does not rule out something that can make the upgrade fail.
    CannotTell,
    /// Something has to be done first.
    NotYet,
}

/// One requirement of an upgrade.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Requirement {
    /// The requirement's name, such as `version`, `health`, `flags`, `learners`, `v2-data` or
    /// `space`.
    pub name: &'static str,
    /// Whether the requirement is met.
    pub state: Readiness,
    /// The result of the check, as a sentence.
    pub says: String,
    /// The command that meets the requirement or collects the missing evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The lines that support the result.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<Evidence>,
}

/// The check of an upgrade to a minor release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Upgrade {
    /// The target release, such as `3.6`.
    pub to: String,
    /// The overall result.
    pub answer: Readiness,
    /// Whether members already run a later release, which makes this a downgrade.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub downgrade: bool,
    /// The result as a sentence.
    pub headline: String,
    /// The requirements that were checked, unmet ones first.
    pub requirements: Vec<Requirement>,
    /// The steps to take, in order, once all requirements are met. For a downgrade, the steps to
    /// the nearest reachable release.
    pub steps: Vec<String>,
}
