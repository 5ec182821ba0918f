//! The real place of each member's data, and the other data of etcd on its host.

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    facts::{Facts, Known, MemberIndex},
    parse::host::listing::Listing,
    text::Untrusted,
};

/// The place of a member's data. A field is empty if the evidence does not show it.
#[derive(Clone, Debug, Default)]
pub struct DataPlace {
    /// The data directory as etcd names it.
    pub named: Option<Known<Untrusted>>,
    /// The data directory as a path on the host, which differs from etcd's flag in a container.
    pub on_host: Option<Known<Untrusted>>,
    /// Evidence that the data directory is on no volume, and so ends with its container.
    pub in_container_layer: Option<Quote>,
    /// Whether etcd is shown not to use the host's folder at the path that it names, and no volume
    /// is known. In a container, the data may then be in its own layer.
    pub is_hidden: bool,
    /// Whether the host has a second etcd.
    pub has_other_etcd: bool,
    /// Evidence that the data directory is in memory, and so ends with the next boot.
    pub on_tmpfs: Option<Quote>,
    /// A mount at or above the data directory that is configured but not mounted.
    pub missing_mount: Option<Known<MissingMount>>,
    /// The birth time of the folder `member`. A copy is born when it is made.
    pub created: Option<Known<Timestamp>>,
    /// The last write to a WAL file in the folder `member`.
    pub wal_written: Option<Known<Timestamp>>,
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

    /// Returns the path of a member's data directory on its host, for commands that run there.
    /// Without evidence of the place, that is the path which etcd names. Returns `None` if the host
    /// has no such path, or the settings have changed since etcd last started.
    pub fn host_data_dir_of(&self, at: MemberIndex) -> Option<Untrusted> {
        let Some(place) = self.data_place(at) else { return self.data_dir_of(at) };
        let started_with = self.flag_of(at, "data-dir").filter(|path| path.raw().starts_with('/'));
        let has_changed = started_with.zip(place.named.as_ref()).is_some_and(|(old, new)| {
            old.raw().trim_end_matches('/') != new.value.raw().trim_end_matches('/')
        });
        place.on_host.as_ref().filter(|_| !has_changed).map(|known| known.value.clone())
    }

    /// Yields the listings of a member's host, except those of a folder that another etcd there
    /// names as its own.
    pub fn listings_of(&self, at: MemberIndex) -> impl Iterator<Item = &Listing> {
        let is_here = move |host: &Option<Untrusted>| {
            let member = self.member(at).filter(|_| host.is_some());
            member.is_some_and(|member| *host == member.host || *host == member.name)
        };
        let names = move |of: MemberIndex, listing: &Listing| {
            let named = self.flag_of(of, "data-dir").map(|dir| dir.raw().trim_end_matches('/'));
            named.is_some() && named == listing.data_dir()
        };
        let is_of_other = move |listing: &Listing| {
            let mut members = self.members.iter().enumerate();
            !names(at, listing) && members.any(|(of, it)| is_here(&it.host) && names(of, listing))
        };
        let of_host = self.listings.iter().filter(move |(host, _)| is_here(host));
        of_host.map(|(_, listing)| listing).filter(move |listing| !is_of_other(listing))
    }
}
