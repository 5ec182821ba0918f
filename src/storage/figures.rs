//! The figures of one of etcd's files: all that is kept of it, as lines of JSON.
//!
//! `collect` packs these lines in place of the file, and `analyze` reads the file into the same
//! lines, so the site and the desk get one answer. They hold no value, and of a key only its prefix.
//! Stored bundles contain them: fields may be added, but never removed or given another meaning.

use serde::{Deserialize, Serialize};

/// The version in [`Header::format`].
pub const FORMAT: u32 = 1;

/// The bytes with which the figures of every file begin.
pub const BEGINNING: &str = "{\"figure\":\"etcd-file\"";

/// The ending that `collect` adds to the name of a file for its figures.
pub const SUFFIX: &str = ".figures";

/// One line of figures.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "figure", rename_all = "kebab-case")]
pub enum Figure {
    /// The first line.
    EtcdFile(Header),
    /// A part of the file that is damaged.
    Damage(Damage),
    /// The size of a database and the state that it holds.
    Database(Database),
    /// The use of a database's pages.
    Space(Space),
    /// The keys of one prefix.
    Prefix(Prefix),
    /// One of the keys with the most old revisions.
    RewrittenKey(RewrittenKey),
    /// A member in a database's bucket, or in the v2 store of a raft snapshot.
    Member(Member),
    /// A stored alarm.
    Alarm(Alarm),
    /// Digests of a database's records.
    RecordDigests(RecordDigests),
    /// The content of one file of the WAL.
    Wal(Wal),
    /// A change of the membership in the WAL.
    MemberChange(MemberChange),
    /// Digests of some entries of the WAL.
    EntryDigests(EntryDigests),
    /// A raft snapshot: a `.snap` file, or its record in the WAL.
    RaftSnapshot(RaftSnapshot),
    /// The times of the snapshots in the folder in which this one is the newest.
    BackupTimes(BackupTimes),
    /// The last line. Figures without it were cut.
    End,
    /// A line of a later release.
    #[serde(other)]
    Unknown,
}

/// The kind and size of the file that the figures describe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// The version of the figures.
    pub format: u32,
    /// The kind of file.
    pub kind: FileKind,
    /// The length of the file, unpacked.
    pub bytes: u64,
    /// The compression or archive around the file, such as `gzip` or `zip`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packed: Option<String>,
    /// The reason why the file was not read, or not to its end. It says nothing about damage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unread: Option<Unread>,
}

/// The times of the snapshots in a folder, in seconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupTimes {
    /// When the folder was listed.
    pub listed_unix: i64,
    /// When the snapshots were written, the newest first.
    pub modified_unix: Vec<i64>,
}

/// The kinds of etcd's files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FileKind {
    /// A bbolt database: a member's `db`, or a saved snapshot.
    Database,
    /// A file of the write-ahead log.
    Wal,
    /// A `.snap` file.
    RaftSnapshot,
    /// An empty file that has the name of a database.
    Empty,
    /// A text that has the name of a database, such as the error of a backup job.
    Text,
    /// Other data that has the name of a database.
    Other,
}

/// The reasons why a file that may be sound was not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unread {
    /// A big-endian machine wrote it.
    ByteOrder,
    /// Its page size is not supported.
    PageSize,
    /// It is encrypted, or compressed in a way that is not supported.
    Wrapping,
    /// There was no room for the spool file, or a limit was reached.
    NoRoom,
    /// The collection's time was over.
    Deadline,
    /// It changed while it was read.
    Changed,
    /// The system reported an error.
    ReadError,
}

/// Damage at one place of a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Damage {
    /// The kind of damage.
    pub kind: DamageKind,
    /// The offset of the damaged page or record, or of the end of a file that was cut.
    pub byte: u64,
    /// The id of the damaged page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<u64>,
}

/// The kinds of damage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DamageKind {
    /// The file is shorter than its meta page says, or ends inside its SHA-256.
    Cut,
    /// A meta page is invalid, and the other one is sound. bbolt opens such a file.
    OneMetaPage,
    /// Both meta pages are invalid.
    BothMetaPages,
    /// A page of the tree has the wrong id, type, bounds or order, or is reached twice.
    Page,
    /// The stored list of free pages contradicts the tree.
    FreeList,
    /// A record of the database cannot be decoded, or names another revision than its own.
    Record,
    /// A record of the WAL or a `.snap` file fails its checksum or cannot be decoded.
    Checksum,
    /// The WAL has zeros or a torn record, and sound records follow.
    Hole,
    /// An entry of the WAL does not follow the one before it.
    IndexGap,
}

/// The state of the SHA-256 that `snapshot save` appends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SnapshotHash {
    /// The file has none.
    #[default]
    Missing,
    /// It matches the data.
    Right,
    /// It does not match the data.
    Wrong,
}

/// The size of a database and the state that it holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Database {
    /// The number of pages times their size: `totalSize` of `snapshot status`.
    pub size_bytes: u64,
    /// The size of a page.
    pub page_bytes: u64,
    /// The state of the appended SHA-256.
    pub sha256: SnapshotHash,
    /// The bytes that follow an intact SHA-256. etcd refuses such a file, so `sha256` is wrong.
    pub bytes_behind_hash: u64,
    /// Whether it has etcd's bucket `key`. Other programs use bbolt too.
    pub is_etcd: bool,
    /// The revision at which etcd would start, which allows for the compaction marks.
    pub revision: i64,
    /// The revision of the newest record: `revision` of `snapshot status`.
    pub last_record_revision: i64,
    /// The CRC-32C over all buckets: `hash` of `snapshot status`. Absent if pages are damaged.
    pub status_hash: Option<u32>,
    /// The entries of all buckets: `totalKey` of the tools up to 3.5.
    pub entries: u64,
    /// The live keys: `totalKey` of the tools from 3.6.
    pub live_keys: u64,
    /// The revision of the last compaction that was begun.
    pub scheduled_compaction: Option<i64>,
    /// The revision of the last compaction that was finished.
    pub finished_compaction: Option<i64>,
    /// The index of the last raft entry that was applied.
    pub consistent_index: Option<u64>,
    /// The term of that entry, from etcd 3.5.
    pub term: Option<u64>,
    /// The cluster version, such as `3.5.0`.
    pub cluster_version: Option<String>,
    /// The storage version, from etcd 3.6.
    pub storage_version: Option<String>,
    /// The ids of raft's voters, from etcd 3.5.
    pub voters: Vec<Id>,
    /// The ids of raft's learners, from etcd 3.5.
    pub learners: Vec<Id>,
    /// The ids of removed members.
    pub removed: Vec<Id>,
    /// Whether authentication is on.
    pub has_auth: bool,
    /// The live keys whose values an API server has encrypted.
    pub encrypted_keys: u64,
    /// The newest time in the `managedFields` of any object, in Unix seconds.
    pub newest_write_unix: Option<i64>,
}

/// The use of a database's pages. The byte counts add up to [`Database::size_bytes`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Space {
    /// The newest records of keys that exist.
    pub live_bytes: u64,
    /// Older records and deletions, which a compaction removes.
    pub old_bytes: u64,
    /// The pages that the tree does not reach, which a defragmentation removes. If the tree is
    /// damaged, these may hold data and count as `other_bytes`.
    pub free_bytes: u64,
    /// The records of leases.
    pub lease_bytes: u64,
    /// Room without data inside the tree's pages.
    pub unused_bytes: u64,
    /// The part of `unused_bytes` that lies in the pages of leases.
    pub unused_in_leases_bytes: u64,
    /// Page headers, branch pages and the other buckets.
    pub other_bytes: u64,
    /// The number of old records.
    pub old_revisions: u64,
    /// The number of leases.
    pub leases: u64,
    /// The number of live keys that have a lease.
    pub leased_keys: u64,
    /// The longest TTL of a lease, in seconds.
    pub longest_ttl_seconds: u64,
    /// Whether live and old figures are estimates, because too many keys had to be remembered or
    /// because pages are damaged.
    pub is_estimate: bool,
}

/// The keys of one prefix. The largest prefixes have a line each, largest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Prefix {
    /// The first part of the keys; for Kubernetes the resource, such as `/registry/events`. Absent
    /// for the sum of all other keys, and for keys of one part, whose prefix would be the key.
    pub prefix: Option<String>,
    /// The number of live keys.
    pub live_keys: u64,
    /// The size of their newest records.
    pub live_bytes: u64,
    /// The number of old records.
    pub old_revisions: u64,
    /// The size of the old records.
    pub old_bytes: u64,
    /// The manager that wrote most bytes of the live records, by `managedFields`.
    pub live_writer: Option<String>,
    /// The manager that wrote most bytes of the old records.
    pub old_writer: Option<String>,
}

/// One of the keys with the most bytes in old revisions, largest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RewrittenKey {
    /// The revision of its newest record, which stands for its name.
    pub revision: i64,
    /// The revision at which it was created, or 0 if it is deleted. Unlike the newest revision, it
    /// still identifies the key after further writes and a compaction.
    pub create_revision: i64,
    /// Its prefix.
    pub prefix: Option<String>,
    /// The number of its old records.
    pub old_revisions: u64,
    /// The size of its old records.
    pub old_bytes: u64,
    /// The manager that wrote its newest record.
    pub writer: Option<String>,
}

/// The id of a member or a cluster. It is written in hex, as etcd prints it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct Id(pub u64);

impl From<Id> for String {
    fn from(id: Id) -> Self {
        format!("{:x}", id.0)
    }
}

impl TryFrom<String> for Id {
    type Error = std::num::ParseIntError;

    fn try_from(hex: String) -> Result<Self, Self::Error> {
        u64::from_str_radix(&hex, 16).map(Self)
    }
}

/// A member as a file lists it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Member {
    /// Its id.
    pub id: Id,
    /// Its name. A member that never started has none.
    pub name: Option<String>,
    /// Its peer URLs.
    pub peer_urls: Vec<String>,
    /// Its client URLs.
    pub client_urls: Vec<String>,
    /// Whether the file calls it a learner.
    pub is_learner: bool,
}

/// An alarm that a database stores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    /// The member that raised it.
    pub member: Id,
    /// `NOSPACE`, `CORRUPT`, or the number of another kind.
    pub alarm: String,
}

/// Digests of a database's records, by blocks of revisions. `digests.rs` builds and compares them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecordDigests {
    /// The first revision of the first block.
    pub first_revision: i64,
    /// The number of revisions in each block.
    pub block_revisions: u64,
    /// The revision of the database's newest record.
    pub last_revision: i64,
    /// The digests of the blocks, in hex. That of a block without records is empty.
    pub blocks: Vec<String>,
}

/// The content of one file of the WAL.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Wal {
    /// Its last hard state.
    pub hard_state: Option<HardState>,
    /// Its entries after later ones have replaced earlier ones, in order.
    pub runs: Vec<EntryRun>,
    /// The member that wrote it.
    pub member: Option<Id>,
    /// That member's cluster.
    pub cluster: Option<Id>,
    /// The running checksum at its start, which is the last one of the file before it.
    pub first_crc: u32,
    /// The running checksum after its last sound record.
    pub last_crc: u32,
    /// The offset behind its last sound record.
    pub sound_bytes: u64,
    /// Whether a half-written record follows, and nothing behind that.
    pub is_torn: bool,
    /// The term and index of the last sound entry behind damage.
    pub last_behind_damage: Option<(u64, u64)>,
}

/// Consecutive entries of one term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryRun {
    /// Their term.
    pub term: u64,
    /// The index of the first.
    pub first: u64,
    /// The index of the last.
    pub last: u64,
}

/// Raft's stored state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HardState {
    /// The member's term.
    pub term: u64,
    /// The highest index that it knew to be committed.
    pub commit: u64,
}

/// A change of the membership in the WAL.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberChange {
    /// The index of its entry.
    pub index: u64,
    /// The change.
    pub action: MemberAction,
    /// The member that it concerns.
    pub member: Member,
}

/// The changes of the membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum MemberAction {
    /// A voter is added, or a learner promoted.
    Add,
    /// A member is removed.
    Remove,
    /// A member's peer URLs change.
    Update,
    /// A learner is added.
    AddLearner,
}

/// Digests of some entries of the WAL, for telling two histories apart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EntryDigests {
    /// The index and the digest of each entry.
    pub entries: Vec<(u64, u32)>,
}

/// A raft snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RaftSnapshot {
    /// The index of the last entry in it.
    pub index: u64,
    /// The term of that entry.
    pub term: u64,
    /// The ids of the voters. The WAL has them from etcd 3.5.
    pub voters: Vec<Id>,
    /// The ids of the learners.
    pub learners: Vec<Id>,
    /// The cluster version in the v2 store of a `.snap` file.
    pub cluster_version: Option<String>,
}

/// Returns figures as text, a line each, followed by [`Figure::End`].
pub fn to_text(figures: &[Figure]) -> String {
    let lines = figures.iter().chain([&Figure::End]);
    lines.filter_map(|figure| serde_json::to_string(figure).ok()).map(|line| line + "\n").collect()
}
