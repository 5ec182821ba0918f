//! The changes between two bundles of one cluster.

use serde::Serialize;

use super::code::Code;
use crate::text::Untrusted;

/// The changes since an earlier bundle.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Changes {
    /// The end of the earlier bundle's evidence, RFC 3339 UTC.
    pub since: String,
    /// The time between the two bundles.
    pub seconds: i64,
    /// Whether the fault of the earlier bundle is gone.
    pub fault: FaultAnswer,
    /// Whether the cluster still has the data of the earlier bundle.
    pub data: DataAnswer,
    /// The changes; empty if nothing changed in what could be compared.
    pub changed: Vec<Change>,
    /// The topics that the evidence of one bundle or both lacks.
    pub not_compared: Vec<String>,
}

/// The answer to a question about a repair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reply {
    /// The evidence shows that it is so.
    Yes,
    /// The evidence shows that it is not so.
    No,
    /// The evidence shows neither.
    #[default]
    Unknown,
}

/// Whether the fault of an earlier bundle is gone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct FaultAnswer {
    /// The answer.
    pub answer: Reply,
    /// The name of the reason.
    pub reason: &'static str,
    /// The question and its answer in words.
    pub says: String,
    /// The causes that the earlier bundle showed.
    pub codes: Vec<Code>,
}

/// Whether a cluster still has the data of an earlier bundle.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DataAnswer {
    /// The answer.
    pub answer: Reply,
    /// The name of the reason.
    pub reason: &'static str,
    /// The question and its answer in words.
    pub says: String,
    /// The highest revision of that data in the earlier bundle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old_revision: Option<i64>,
    /// The highest revision of a running member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<i64>,
    /// The revision of the backup that was restored since.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup_revision: Option<i64>,
}

impl DataAnswer {
    /// The reason for data that comes from a backup.
    pub(crate) const RESTORED: &str = "restored";

    /// Whether a backup was restored since the earlier bundle.
    pub(crate) fn is_restore(&self) -> bool {
        self.reason == Self::RESTORED
    }
}

/// One change, on one or more members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Change {
    /// The kind of change.
    pub kind: ChangeKind,
    /// The keys of the members concerned.
    pub members: Vec<Untrusted>,
    /// The code of a finding that came or went.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<Code>,
    /// The change in words.
    pub says: String,
}

/// The kinds of changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeKind {
    /// A member joined.
    MemberAdded,
    /// A member left.
    MemberRemoved,
    /// A member has the same name and a new id.
    MemberReplaced,
    /// A learner became a voter.
    MemberPromoted,
    /// Another version of etcd runs.
    Version,
    /// A flag was added, removed or given another value.
    Flag,
    /// A restart that no other change explains.
    Restart,
    /// Elections that no other change explains.
    Leader,
    /// The database was rewritten.
    Defragmentation,
    /// The database file grew.
    Growth,
    /// A certificate has another end date.
    Certificate,
    /// A finding is new.
    FindingCame,
    /// A finding is gone.
    FindingWent,
}
