//! Limits how much a collection writes: in total, for logs, and according to the free disk space.

use std::path::Path;

use super::{record::Keep, row::is_log_kind};

/// The maximum size of all rows together.
const MAX_TOTAL_BYTES: u64 = 200 << 20;

/// The maximum size of all journal and log rows together.
const MAX_JOURNAL_BYTES: u64 = 100 << 20;

/// Disk space that is left free, because etcd may write to the same disk and stops when it is full.
pub(super) const RESERVED_BYTES: u64 = 100 << 20;

/// On a small disk, the disk size divided by this number is left free instead.
const RESERVED_DIVISOR: u64 = 10;

/// The smallest budget with which a collection starts.
pub(super) const MIN_BUDGET_BYTES: u64 = 4 << 20;

/// The data is on disk twice: in the spool folder and in the archive.
const COPIES: u64 = 2;

/// Returns what may be written to a disk of `size` bytes with `available` bytes free.
pub(super) fn spare_bytes(available: u64, size: u64) -> u64 {
    available.saturating_sub(RESERVED_BYTES.min(size / RESERVED_DIVISOR))
}

/// The number of bytes that a collection may still write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ByteBudget {
    all: u64,
    journal: u64,
}

impl Default for ByteBudget {
    fn default() -> Self {
        Self { all: MAX_TOTAL_BYTES, journal: MAX_JOURNAL_BYTES }
    }
}

impl ByteBudget {
    /// Returns one node's share when the budget is split evenly among `nodes`.
    pub fn per_node(self, nodes: usize) -> Self {
        let nodes = nodes.max(1) as u64;
        Self { all: self.all / nodes, journal: self.journal / nodes }
    }

    /// Returns the limits in bytes for all rows and for journal rows.
    pub(super) fn limits(self) -> (u64, u64) {
        (self.all, self.journal)
    }

    /// Returns the budget that the disk of `folder` allows, or `None` if it has too little space.
    /// Uses the default if `statvfs` fails.
    pub fn in_folder(folder: &Path) -> Option<Self> {
        match rustix::fs::statvfs(folder) {
            Ok(disk) => Self::for_disk(
                disk.f_bavail.saturating_mul(disk.f_frsize),
                disk.f_blocks.saturating_mul(disk.f_frsize),
            ),
            Err(_) => Some(Self::default()),
        }
    }

    /// Returns the budget for a disk of `size` bytes with `available` bytes free.
    fn for_disk(available: u64, size: u64) -> Option<Self> {
        let all = (spare_bytes(available, size) / COPIES).min(MAX_TOTAL_BYTES);
        (all >= MIN_BUDGET_BYTES).then(|| Self { all, journal: MAX_JOURNAL_BYTES.min(all / 2) })
    }

    /// Lowers a row's size limit to fit the budget. Returns `None` if the budget is used up.
    pub(super) fn keep(&self, kind: &str, keep: Keep) -> Option<Keep> {
        let left = if is_log_kind(kind) { self.all.min(self.journal) } else { self.all };
        // A single log must not use up the space that the other rows need.
        (left > 0).then(|| keep.within(left.min((self.all / 3).max(MIN_BUDGET_BYTES / 4))))
    }

    /// Subtracts written bytes from the budget.
    pub(super) fn spend(&mut self, kind: &str, bytes: u64) {
        self.all = self.all.saturating_sub(bytes);
        if is_log_kind(kind) {
            self.journal = self.journal.saturating_sub(bytes);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    #[test]
    fn a_disk_keeps_something_free_and_holds_folder_and_archive() {
        assert_eq!(ByteBudget::for_disk(100 << 30, 200 << 30), Some(ByteBudget::default()));
        assert_eq!(
            ByteBudget::for_disk(200 * MIB, 20 << 30),
            Some(ByteBudget { all: 50 * MIB, journal: 25 * MIB })
        );
        assert_eq!(ByteBudget::for_disk(104 * MIB, 20 << 30), None);
        assert_eq!(
            ByteBudget::for_disk(30 * MIB, 64 * MIB).map(|room| room.all / MIB),
            Some(11),
            "of a small disk a tenth stays free"
        );
    }

    #[test]
    fn a_small_budget_truncates_logs_and_leaves_space_for_other_rows() {
        let mut room = ByteBudget::for_disk(200 * MIB, 20 << 30).unwrap();
        assert_eq!(
            room.keep("journal", Keep::Tail(25 * MIB)).map(|keep| keep.cap() / MIB),
            Some(16)
        );
        assert_eq!(room.keep("host", Keep::Head(MIB)), Some(Keep::Head(MIB)));
        room.spend("journal", 25 * MIB);
        assert_eq!(
            room.keep("journal", Keep::Tail(25 * MIB)),
            None,
            "the journal has had its part"
        );
        assert!(room.keep("metrics", Keep::Head(MIB)).is_some());
    }
}
