//! The files of members, and what follows from them.

use serde::Serialize;

use crate::text::Untrusted;

/// The data directory of one member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DataDirRow {
    /// The member's name, or else the folder.
    pub member: Untrusted,
    /// The folder, as cited.
    pub folder: Untrusted,
    /// The member's id, in hex.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The id of its cluster, in hex.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// `voter`, `learner`, `removed`, or `copy` for a second directory of a member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<&'static str>,
    /// `sound`, the name of a fault, or the reason why the files were not judged.
    pub condition: &'static str,
    /// Whether the condition is a fault.
    pub is_damaged: bool,
    /// The member's term.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub term: Option<u64>,
    /// The term of its last sound entry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_term: Option<u64>,
    /// The index of that entry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_index: Option<u64>,
    /// The commit in its last hard state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commit: Option<u64>,
    /// The last index that its database has applied, up to which a restore of it keeps the data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub consistent_index: Option<u64>,
    /// The revision of its database.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<i64>,
}

/// The advice on which members to start, or from which one to recover.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RecoveryRow {
    /// `start-them`, `start-the-sound-ones`, `recover-from-one`, `restore-from-the-db` or
    /// `do-not-choose`.
    pub advice: &'static str,
    /// The members to recover from. Any one of them will do.
    pub from: Vec<Untrusted>,
    /// The members that must not be started.
    pub damaged: Vec<Untrusted>,
    /// The sound voters that have got furthest: by last term, then by last index.
    pub best: Vec<Untrusted>,
    /// The voters without files in the evidence.
    pub absent: Vec<Untrusted>,
    /// Whether the advice holds only if the absent members are lost for good.
    pub is_conditional: bool,
    /// The index up to which a start keeps the data at least, if the members can be started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_keeps: Option<u64>,
    /// The index up to which a recovery from one member keeps the data at best.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery_keeps: Option<u64>,
}

/// The comparison of the members' databases.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ComparisonRow {
    /// `agree` or `differ`.
    pub verdict: &'static str,
    /// The members that were compared.
    pub members: Vec<Untrusted>,
    /// The members that differ from a majority.
    pub odd: Vec<Untrusted>,
    /// The first revision that may differ.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<i64>,
    /// The end of the range that holds the first difference, if that is more than one revision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub up_to_revision: Option<i64>,
}
