//! The contents of one database.

use serde::Serialize;

use crate::text::Untrusted;

/// A database, and what fills it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DatabaseRow {
    /// The path by which its figures are cited.
    pub path: Untrusted,
    /// The paths of further databases of the same cluster with the same contents.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub equal_paths: Vec<Untrusted>,
    /// `file`, `api-server-metrics` or `object-counts`.
    pub source: &'static str,
    /// Whether the figures are estimates.
    pub is_estimate: bool,
    /// Its size.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<u64>,
    /// `live-keys`, `old-revisions`, `free-pages` or `leases`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filled_by: Option<&'static str>,
    /// The prefix that has more than half of that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefix: Option<Untrusted>,
    /// The resource of Kubernetes that has more than half of that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource: Option<Untrusted>,
    /// The program that wrote most of it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writer: Option<Untrusted>,
    /// Its bytes by their cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub space: Option<SpaceRow>,
    /// The largest prefixes, largest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub prefixes: Vec<PrefixRow>,
    /// The keys with the most bytes in old revisions, largest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub rewritten_keys: Vec<RewrittenKeyRow>,
}

/// The bytes of a database by their cause. Each part includes the unused room that it causes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SpaceRow {
    /// The live keys.
    pub live_bytes: u64,
    /// The old revisions.
    pub old_bytes: u64,
    /// The free pages.
    pub free_bytes: u64,
    /// The leases.
    pub lease_bytes: u64,
    /// Page headers, branch pages and the other buckets.
    pub other_bytes: u64,
    /// The unused room inside pages that the first four include.
    pub unused_bytes: u64,
    /// The number of leases.
    pub leases: u64,
}

/// The keys of one prefix, or the objects of one resource. A row with neither is all other keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct PrefixRow {
    /// The prefix.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefix: Option<Untrusted>,
    /// The resource of Kubernetes, or a group of resources.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource: Option<Untrusted>,
    /// The number of live keys.
    pub live_keys: u64,
    /// The size of their newest records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub live_bytes: Option<u64>,
    /// The number of old records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old_revisions: Option<u64>,
    /// The size of the old records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old_bytes: Option<u64>,
    /// The program that wrote most of the live or the old records, whichever are larger.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writer: Option<Untrusted>,
}

/// A key with many old revisions. Its name is not known.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RewrittenKeyRow {
    /// The revision of its newest record.
    pub revision: i64,
    /// The revision at which it was created, unless it is deleted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub create_revision: Option<i64>,
    /// Its prefix.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefix: Option<Untrusted>,
    /// The number of its old records.
    pub old_revisions: u64,
    /// The size of its old records.
    pub old_bytes: u64,
    /// The program that wrote its newest record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writer: Option<Untrusted>,
}
