//! What each minor release asks of the one before it.

/// A release: major, minor and, where it is known, patch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release {
    /// The first number.
    pub major: u64,
    /// The second one.
    pub minor: u64,
    /// The third one; a series has none.
    pub patch: Option<u64>,
}

impl Release {
    /// `3.6`, `3.5.1`, `v3.5.1-k3s1`.
    pub fn read(text: &str) -> Option<Self> {
        let mut parts = text.trim().trim_start_matches('v').splitn(3, '.');
        let number = |part: &str| part.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u64>().ok();
        let (major, minor) = (number(parts.next()?)?, number(parts.next()?)?);
        Some(Self { major, minor, patch: parts.next().and_then(number) })
    }

    /// Without its patch.
    pub(super) fn series(self) -> (u64, u64) {
        (self.major, self.minor)
    }
}

/// One upgrade, from the minor release before it.
pub(super) struct Hop {
    /// The new series.
    pub(super) to: (u64, u64),
    /// The first patch of the old series without the defects that harm this upgrade.
    pub(super) least_patch: u64,
    /// Data of API v2 end the new release at its start.
    pub(super) refuses_v2: bool,
    /// The new series writes changes of users to the WAL in another format, so authentication rules out a rolling upgrade.
    pub(super) changes_auth: bool,
    /// The first patch of the new series that reads what the release before the old one wrote to the write-ahead log: for one before that, each member
    /// needs a snapshot behind it.
    pub(super) reads_old_log: u64,
    /// Which of [`crate::words::UpgradeWords::step_back`] there is.
    pub(super) way_back: usize,
}

/// From etcd's upgrade guides and change logs.
const HOPS: &[Hop] = &[
    // Changes to users are applied twice after a restart: mended in 3.3.21 (pull request 11652).
    Hop { to: (3, 4), least_patch: 21, refuses_v2: false, changes_auth: false, reads_old_log: 0, way_back: 0 },
    // 3.4.32 is the first that a downgrade can lead back to. The format of changes to users: pull request 11943.
    Hop { to: (3, 5), least_patch: 0, refuses_v2: false, changes_auth: true, reads_old_log: 0, way_back: 1 },
    // The guide to 3.6 asks for 3.5.32 on all members. Before 3.5.26, promoted learners and removed members can come back.
    Hop { to: (3, 6), least_patch: 32, refuses_v2: true, changes_auth: false, reads_old_log: 0, way_back: 2 },
    // The guide to 3.7 asks for 3.6.11. 3.7 knows no request of API v2 any more, and 3.5 wrote one at each start of a member (pull request 21263): 3.7.4 is
    // the first to pass over them (`etcdserver/apply/apply.go`).
    Hop { to: (3, 7), least_patch: 11, refuses_v2: false, changes_auth: false, reads_old_log: 4, way_back: 2 },
];

/// The upgrade to a series, where it is known.
pub(super) fn hop(to: Release) -> Option<&'static Hop> {
    HOPS.iter().find(|hop| hop.to == to.series())
}

/// Whether upgrades to this series are known.
pub fn is_known(to: Release) -> bool {
    hop(to).is_some()
}

/// The series that upgrades are known to, in words.
pub fn known() -> String {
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
