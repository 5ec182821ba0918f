//! The state of one backup.

use serde::Serialize;

use crate::text::Untrusted;

/// A backup, and whether it can be restored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct BackupRow {
    /// The path by which it is cited.
    pub path: Untrusted,
    /// `restorable`, `restorable-after-unpacking`, `no-hash`, `damaged`, `not-a-snapshot` or
    /// `not-read`.
    pub verdict: &'static str,
    /// Its length, unpacked.
    pub bytes: u64,
    /// The compression or archive around it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub packed: Option<Untrusted>,
    /// The revision at which a restored cluster starts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<i64>,
    /// The revision of its newest record, which `snapshot status` prints.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_record_revision: Option<i64>,
    /// The live keys: `totalKey` of `snapshot status` from etcd 3.6.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keys: Option<u64>,
    /// The entries of all buckets: `totalKey` up to etcd 3.5.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub entries: Option<u64>,
    /// The `hash` of `snapshot status`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hash: Option<u32>,
    /// The minor release of the cluster that wrote it, such as `3.5`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub release: Option<String>,
    /// The time of the newest write that a Kubernetes object records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub newest_write: Option<String>,
    /// The names of that cluster's members, or their ids if they have none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<Untrusted>,
    /// The alarms that it stores.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub alarms: Vec<Untrusted>,
    /// The ids of its damaged pages.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub damaged_pages: Vec<u64>,
}

/// The answer to one `--snapshot` or `--backup-dir` of a collection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BackupAnswer {
    /// `intact`, `no-hash`, `other-cluster`, `damaged`, `not-a-snapshot`, `none` or `not-checked`.
    pub result: &'static str,
    /// The file or folder on the host. The answer about hosts that were reached by ssh has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<Untrusted>,
    /// The host that has the file or folder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<Untrusted>,
    /// The age of the file, or of a folder's newest backup, when it was collected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub age_seconds: Option<i64>,
    /// The answer as a sentence.
    pub says: String,
}
