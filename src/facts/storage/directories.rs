//! What listings of data directories lack.

use crate::{bundle::Quote, facts::Facts, parse::host::listing::Listing, text::Untrusted};

/// Write-ahead logs that a purge leaves, at least, where no command line tells: `--max-wals`, 5 by default since 2.0.
const PURGE_LEAVES: usize = 5;

impl Facts {
    /// A listing of a host's data directory in which the older write-ahead logs were purged, and without any snapshot: etcd purges them only
    /// when a snapshot holds what they said. Fewer logs than a purge leaves mean that somebody took them away.
    pub fn lacks_snapshots(&self, host: &Untrusted) -> Option<&Quote> {
        let of_host = self.listings.iter().filter(|(of, _)| of.as_ref() == Some(host)).map(|(_, listing)| listing);
        let without = of_host.filter(|listing| listing.snap_folder.is_some() && !listing.has_snap());
        without
            .filter(|listing| listing.wals() >= self.max_wals.unwrap_or(PURGE_LEAVES))
            .filter_map(Listing::first_wal)
            .find(|(index, _)| *index > 0)
            .map(|(_, quote)| quote)
    }

    /// Whether a host's data directory has a write-ahead log: then etcd goes on with the cluster of which that is.
    pub fn has_wal(&self, host: &Untrusted) -> bool {
        self.listings.iter().any(|(of, listing)| of.as_ref() == Some(host) && listing.wals() > 0)
    }

    /// A listing of a host's data directory whose first write-ahead log is not there: no snapshot holds what it said, and there are too few others for a
    /// purge to have taken it.
    pub fn lacks_first_wal(&self, host: &Untrusted) -> Option<&Quote> {
        let of_host = self.listings.iter().filter(|(of, _)| of.as_ref() == Some(host)).map(|(_, listing)| listing);
        let is_whole = |listing: &&Listing| listing.snap_folder.is_some() && !listing.has_snap();
        let is_few = |listing: &&Listing| listing.wals() < self.max_wals.unwrap_or(PURGE_LEAVES);
        of_host
            .filter(is_whole)
            .filter(is_few)
            .filter_map(Listing::first_wal)
            .find(|(index, _)| *index > 0)
            .map(|(_, quote)| quote)
    }

    /// A listing of a host's data directory in which a file within the sequence of write-ahead logs is not there.
    pub fn lacks_wal(&self, host: &Untrusted) -> Option<&Quote> {
        self.listings.iter().filter(|(of, _)| of.as_ref() == Some(host)).find_map(|(_, listing)| listing.behind_hole())
    }

    /// The average size in bytes of what clients write, by a listing of write-ahead logs, where that is large.
    pub fn large_entries(&self) -> Option<(u64, &Quote)> {
        /// etcd begins a new file once one has so many bytes (`SegmentSizeBytes`, since 2.2).
        const SEGMENT: u64 = 64_000_000;
        /// An object of Kubernetes has some kilobytes.
        const LARGE: u64 = 32_000;
        let entries = self.listings.iter().filter_map(|(_, listing)| listing.entries_per_wal());
        entries.map(|(entries, quote)| (SEGMENT / entries.max(1), quote)).find(|(size, _)| *size >= LARGE)
    }

    /// A listing of a host's data directory whose folder for the write-ahead log was emptied.
    pub fn has_emptied_wal(&self, host: &Untrusted) -> Option<&Quote> {
        self.listings.iter().filter(|(of, _)| of.as_ref() == Some(host)).find_map(|(_, listing)| listing.emptied_wal())
    }

    /// A listing in which every snapshot was put aside as broken, though the log no longer reaches back to its first entry. It is of that
    /// host, or of nobody whose name is known.
    pub fn has_only_broken_snapshots(&self, host: Option<&Untrusted>) -> Option<&Quote> {
        let is_its = |of: &Option<Untrusted>| of.is_none() || host.is_none() || of.as_ref() == host;
        let listings = self.listings.iter().filter(|(of, _)| is_its(of)).map(|(_, listing)| listing);
        let purged = |listing: &&Listing| listing.first_wal().is_none_or(|(index, _)| index > 0);
        listings.filter(purged).find_map(Listing::all_snaps_broken)
    }
}
