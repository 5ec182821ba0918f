//! The requirements for upgrading to each minor release.

/// An etcd release, or a minor series if the patch is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release {
    /// The major version.
    pub major: u64,
    /// The minor version.
    pub minor: u64,
    /// The patch version; `None` for a series.
    pub patch: Option<u64>,
}

impl Release {
    /// Parses a version such as `3.6`, `3.5.1` or `v3.5.1-k3s1`.
    pub fn read(text: &str) -> Option<Self> {
        let mut parts = text.trim().trim_start_matches('v').splitn(3, '.');
        let number =
            |part: &str| part.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u64>().ok();
        let (major, minor) = (number(parts.next()?)?, number(parts.next()?)?);
        Some(Self { major, minor, patch: parts.next().and_then(number) })
    }

    /// Returns the major and minor version.
    pub(super) fn series(self) -> (u64, u64) {
        (self.major, self.minor)
    }
}

/// The requirements of one upgrade, from the previous minor release.
pub(super) struct Hop {
    /// The new series.
    pub(super) to: (u64, u64),
    /// The first patch of the old series without the defects that harm this upgrade.
    pub(super) min_patch: u64,
    /// Whether v2 API data prevents the new release from starting.
    pub(super) refuses_v2: bool,
    /// The new series writes changes of users to the WAL in another format, so authentication rules
    /// out a rolling upgrade.
    pub(super) changes_auth: bool,
    /// The first patch of the new series that can read WAL entries written two minor releases
    /// earlier. With earlier patches, each member needs a snapshot newer than those entries.
    pub(super) first_patch_reading_old_wal: u64,
    /// The index of the rollback instructions in [`crate::words::UpgradeWords::step_back`].
    pub(super) rollback_index: usize,
}

/// The known upgrades, from etcd's upgrade guides and change logs.
const HOPS: &[Hop] = &[
    // Before 3.3.21, changes to users are applied twice after a restart (pull request 11652).
    Hop {
        to: (3, 4),
        min_patch: 21,
        refuses_v2: false,
        changes_auth: false,
        first_patch_reading_old_wal: 0,
        rollback_index: 0,
    },
    // 3.4.32 is the first release that supports a downgrade from 3.5. The format of changes to
    // users changed in pull request 11943.
    Hop {
        to: (3, 5),
        min_patch: 0,
        refuses_v2: false,
        changes_auth: true,
        first_patch_reading_old_wal: 0,
        rollback_index: 1,
    },
    // The guide to 3.6 asks for 3.5.32 on all members. Before 3.5.26, promoted learners and removed
    // members can come back.
    Hop {
        to: (3, 6),
        min_patch: 32,
        refuses_v2: true,
        changes_auth: false,
        first_patch_reading_old_wal: 0,
        rollback_index: 2,
    },
    // The guide to 3.7 asks for 3.6.11. 3.7 no longer supports v2 API requests, and 3.5 wrote one
    // at each member start (pull request 21263). 3.7.4 is the first release that skips them
    // (`etcdserver/apply/apply.go`).
    Hop {
        to: (3, 7),
        min_patch: 11,
        refuses_v2: false,
        changes_auth: false,
        first_patch_reading_old_wal: 4,
        rollback_index: 2,
    },
];

/// Returns the requirements of the upgrade to a series, if known.
pub(super) fn hop(to: Release) -> Option<&'static Hop> {
    HOPS.iter().find(|hop| hop.to == to.series())
}

/// Whether upgrades to this series are known.
pub fn is_known(to: Release) -> bool {
    hop(to).is_some()
}

/// Returns the known target series as a comma-separated list.
pub fn known_series() -> String {
    HOPS.iter().map(|hop| format!("{}.{}", hop.to.0, hop.to.1)).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_are_read_as_programs_and_people_write_them() {
        let read = |text| Release::read(text).map(|r| (r.major, r.minor, r.patch));
        assert_eq!(read("3.6"), Some((3, 6, None)));
        assert_eq!(read("v3.5.1-k3s1"), Some((3, 5, Some(1))));
        for text in ["", "3", "3.x", "new"] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
