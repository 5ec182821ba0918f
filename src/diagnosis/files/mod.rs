//! The answers from etcd's own files.

mod backup;

use serde::Serialize;

pub use backup::BackupRow;

/// What etcd's own files show.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Files {
    /// The backups, the one with the highest revision first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backups: Vec<BackupRow>,
}
