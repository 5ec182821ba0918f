//! Detects missing files in listings of data directories.

use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex},
    parse::host::listing::{Contents, Listing},
    platform::Kind,
    text::Untrusted,
};

/// The number of WAL files that a purge keeps by default (`--max-wals`, 5 since 2.0).
const DEFAULT_MAX_WALS: usize = 5;

impl Facts {
    /// Returns a listing of the host with purged WAL files but no snapshot; etcd only purges files
    /// that a snapshot covers. Fewer files than a purge keeps mean that they were deleted by hand
    /// instead.
    pub fn lacks_snapshots(&self, host: &Untrusted) -> Option<&Quote> {
        let of_host = self
            .listings
            .iter()
            .filter(|(of, _)| of.as_ref() == Some(host))
            .map(|(_, listing)| listing);
        let without =
            of_host.filter(|listing| listing.snap_folder.is_some() && !listing.has_snap());
        without
            .filter(|listing| listing.wals() >= self.max_wals.unwrap_or(DEFAULT_MAX_WALS))
            .filter_map(Listing::first_wal)
            .find(|(index, _)| *index > 0)
            .map(|(_, quote)| quote)
    }

    /// Returns the listing that shows a member's data directory as missing or empty.
    ///
    /// The path in the flags of a container need not exist on its host, so there only a listing
    /// through `/proc/PID/root`, or of the folder that the collection found behind the container's
    /// mounts, counts. Otherwise a static pod is taken to mount the host's folder of the same name.
    pub fn lacks_data_dir(&self, at: MemberIndex) -> Option<&Quote> {
        let host = self.member(at)?.host.as_ref().filter(|host| !self.has_wal(host))?;
        // Up to 3.4, etcd logs its data directory but not its flags. A member that runs may have
        // other mounts than the collector, so only its flags tie the listing to its process.
        let is_stopped = self.member(at)?.runs.is_none();
        let has_flag = self.flag_of(at, "data-dir").is_some();
        let data_dir = self.data_dir_of(at).filter(|_| has_flag || is_stopped)?;
        let data_dir = data_dir.raw().trim_end_matches('/');
        let kind = self.platform.as_ref().map(|known| known.value.kind);
        let behind_mounts = self.data_place(at).and_then(|_| self.host_data_dir_of(at));
        let behind_mounts = behind_mounts.filter(|path| path.raw() != data_dir);
        let of_host = self.bare_listings.iter().filter(|(of, _)| of.as_ref() == Some(host));
        of_host.filter_map(|(_, listing)| listing.folder_without_data()).find_map(
            |(folder, quote, contents)| {
                if has_flag && behind_mounts.as_ref() == Some(folder) {
                    return Some(quote);
                }
                let is_own = match folder.raw().trim_end_matches('/').strip_suffix(data_dir)? {
                    "" => matches!(
                        (kind, contents),
                        (Some(Kind::Service(_)), _)
                            | (Some(Kind::StaticPod(_)), Contents::NoMember)
                    ),
                    root => root.starts_with("/proc/") && contents == Contents::NoMember,
                };
                (is_own && data_dir.starts_with('/')).then_some(quote)
            },
        )
    }

    /// Whether a host's data directory has a WAL. If so, etcd resumes the cluster recorded in it.
    pub fn has_wal(&self, host: &Untrusted) -> bool {
        self.listings.iter().any(|(of, listing)| of.as_ref() == Some(host) && listing.wals() > 0)
    }

    /// Returns a listing of the host whose first WAL file is missing, although no snapshot covers
    /// it and too few files remain for a purge.
    pub fn lacks_first_wal(&self, host: &Untrusted) -> Option<&Quote> {
        let of_host = self
            .listings
            .iter()
            .filter(|(of, _)| of.as_ref() == Some(host))
            .map(|(_, listing)| listing);
        let is_whole = |listing: &&Listing| listing.snap_folder.is_some() && !listing.has_snap();
        let is_few =
            |listing: &&Listing| listing.wals() < self.max_wals.unwrap_or(DEFAULT_MAX_WALS);
        of_host
            .filter(is_whole)
            .filter(is_few)
            .filter_map(Listing::first_wal)
            .find(|(index, _)| *index > 0)
            .map(|(_, quote)| quote)
    }

    /// Returns a listing of the host with a gap in the sequence of WAL files.
    pub fn lacks_wal(&self, host: &Untrusted) -> Option<&Quote> {
        self.listings
            .iter()
            .filter(|(of, _)| of.as_ref() == Some(host))
            .find_map(|(_, listing)| listing.first_wal_after_gap())
    }

    /// Returns the average entry size in bytes, estimated from a listing of WAL files, if it is
    /// large.
    pub fn large_entries(&self) -> Option<(u64, &Quote)> {
        /// The size at which etcd starts a new WAL file (`SegmentSizeBytes`, since 2.2).
        const WAL_SEGMENT_BYTES: u64 = 64_000_000;
        /// The threshold for a large entry. A typical Kubernetes object has a few kilobytes.
        const LARGE_ENTRY_BYTES: u64 = 32_000;
        let entries = self.listings.iter().filter_map(|(_, listing)| listing.entries_per_wal());
        entries
            .map(|(entries, quote)| (WAL_SEGMENT_BYTES / entries.max(1), quote))
            .find(|(size, _)| *size >= LARGE_ENTRY_BYTES)
    }

    /// Returns a listing of the host whose WAL directory was emptied.
    pub fn has_emptied_wal(&self, host: &Untrusted) -> Option<&Quote> {
        self.listings
            .iter()
            .filter(|(of, _)| of.as_ref() == Some(host))
            .find_map(|(_, listing)| listing.emptied_wal())
    }

    /// Returns a listing in which every snapshot is marked broken and the WAL no longer starts at
    /// the first entry. The listing is from `host` or from an unknown host.
    pub fn has_only_broken_snapshots(&self, host: Option<&Untrusted>) -> Option<&Quote> {
        let matches_host =
            |of: &Option<Untrusted>| of.is_none() || host.is_none() || of.as_ref() == host;
        let listings =
            self.listings.iter().filter(|(of, _)| matches_host(of)).map(|(_, listing)| listing);
        let purged = |listing: &&Listing| listing.first_wal().is_none_or(|(index, _)| index > 0);
        listings.filter(purged).find_map(Listing::all_snaps_broken)
    }
}
