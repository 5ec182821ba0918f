//! The real place of each member's data, and the other data of etcd on its host.

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    facts::{Facts, Known, MemberIndex},
    text::Untrusted,
};

/// The place of a member's data. A field is empty if the evidence does not show it.
#[derive(Clone, Debug, Default)]
pub struct DataPlace {
    /// The data directory as a path on the host, which differs from etcd's flag in a container.
    pub on_host: Option<Known<Untrusted>>,
    /// Evidence that the data directory is on no volume, and so ends with its container.
    pub in_container_layer: Option<Quote>,
    /// Evidence that the data directory is in memory, and so ends with the next boot.
    pub on_tmpfs: Option<Quote>,
    /// A mount at or above the data directory that is configured but not mounted.
    pub missing_mount: Option<Known<MissingMount>>,
    /// The birth time of the folder `member`. A copy is born when it is made.
    pub created: Option<Known<Timestamp>>,
    /// Data on the host that no etcd uses, the most recently written first.
    pub other_copies: Vec<OtherCopy>,
}

/// A mount that is configured but not mounted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissingMount {
    /// The folder at which it belongs.
    pub mount_point: Untrusted,
    /// The mount unit that defines it, unless fstab does.
    pub unit: Option<Untrusted>,
}

/// Data of etcd that the member does not use. It may be the member's old data.
#[derive(Clone, Debug)]
pub struct OtherCopy {
    /// The folder that holds `member`, or the renamed folder itself.
    pub path: Untrusted,
    /// Whether `path` is a folder `member` under another name.
    pub is_renamed: bool,
    /// The last write to its database or its WAL.
    pub written: Option<Timestamp>,
    /// The size of its database.
    pub database_bytes: Option<u64>,
    /// The line.
    pub quote: Quote,
}

impl Facts {
    /// Returns the place of a member's data, if the evidence from its host shows anything of it.
    pub fn data_place(&self, at: MemberIndex) -> Option<&DataPlace> {
        self.data_places.get(&at)
    }
}
