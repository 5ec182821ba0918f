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
    /// The changes; empty if nothing changed in what could be compared.
    pub changed: Vec<Change>,
    /// The topics that the evidence of one bundle or both lacks.
    pub not_compared: Vec<String>,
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
