//! The answers from etcd's own files.

mod backup;
mod database;
mod members;

use serde::Serialize;

pub use backup::{BackupAnswer, BackupRow};
pub use database::{DatabaseRow, PrefixRow, RewrittenKeyRow, SpaceRow};
pub use members::{ComparisonRow, DataDirRow, RecoveryRow};

/// The results of reading backups, databases and data directories.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Files {
    /// The backups, the one with the highest revision first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backups: Vec<BackupRow>,
    /// The answers to `--snapshot` and `--backup-dir`, those about intact backups last.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backup_answers: Vec<BackupAnswer>,
    /// The contents of each sound database. The finding `db.contents` is about the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub databases: Vec<DatabaseRow>,
    /// The data directories, in the order of their members' names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<DataDirRow>,
    /// The advice on starting or recovering the cluster, if the files suffice for one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery: Option<RecoveryRow>,
    /// Whether the members' data agree, if two databases can be compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comparison: Option<ComparisonRow>,
}
