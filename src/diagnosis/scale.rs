//! The scales that classify findings. Each enum is ordered from lowest to highest.

use serde::Serialize;

/// The importance of a finding on its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// A note; never the primary cause.
    Info,
    /// Needs attention.
    Warning,
    /// Needs action.
    Critical,
}

/// Whether a fault is still present.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// A later sign of normal operation, which the fault would have prevented, shows that it has
    /// ended.
    Recovered,
    /// The fault is still present at the end of the evidence.
    Active,
}

/// The certainty of a conclusion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Confidence {
    /// The conclusion fits the evidence, but so would others.
    Low,
    /// One kind of evidence supports the conclusion.
    Medium,
    /// Two independent kinds of evidence agree.
    High,
}

/// The effect on the cluster's clients at the end of the evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Impact {
    /// The cluster has its full fault tolerance.
    None,
    /// The evidence shows neither the state of the members nor whether clients are served.
    Unknown,
    /// Writes succeed, but a voter is missing, or requests fail or are slow.
    Degraded,
    /// No write can succeed.
    Outage,
    /// Serving members disagree, or acknowledged writes are lost.
    DataRisk,
}

/// The risk that a step poses to the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Risk {
    /// The step only reads.
    None,
    /// Changes something, or slows the cluster down.
    Careful,
    /// Can lose data or the cluster.
    Dangerous,
}

/// The strength of a reason for a healthy verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Weight {
    /// Consistent with health, but no proof: an excerpt can show that something happened, never
    /// that it did not.
    Support,
    /// Strong enough to base the verdict on.
    Proof,
}

/// The first word of a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Status {
    /// Every voter answered healthy at the end, and no fault is active.
    Healthy,
    /// Logs or the platform show that the cluster serves at the end, and no fault is active.
    NoProblemFound,
    /// The newest backup can be restored. Nothing is said about the cluster.
    Restorable,
    /// A backup cannot be restored as it is.
    BadBackup,
    /// The files of stopped members are sound, and the members can be started.
    FilesSound,
    /// There is too little evidence, or trouble without a known cause.
    Unknown,
    /// The cause can wait.
    NotUrgent,
    /// The cause is not proved, and its impact is unknown.
    Possible,
    /// There is a cause that is not known to affect clients.
    Problem,
    /// Writes succeed, but a voter is missing, or requests fail or are slow.
    Degraded,
    /// No write can succeed.
    Outage,
    /// Serving members disagree, or acknowledged writes are lost.
    DataRisk,
}
