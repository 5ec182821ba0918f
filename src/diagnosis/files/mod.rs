//! The answers from etcd's own files.

mod backup;
mod database;

use serde::Serialize;

pub use backup::BackupRow;
pub use database::{DatabaseRow, PrefixRow, RewrittenKeyRow, SpaceRow};

/// What etcd's own files show.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Files {
    /// The backups, the one with the highest revision first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub backups: Vec<BackupRow>,
    /// What fills each sound database. The finding `db.contents` is about the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub databases: Vec<DatabaseRow>,
}
