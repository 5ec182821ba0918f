//! Faults that remove WAL files before a member starts.

use crate::bare::cluster::{Cluster, DATA};

/// The WAL files to remove.
#[derive(Clone, Copy, Debug)]
pub(crate) enum WalFiles {
    /// All files. etcd 3.4 and later then start as a new member; 3.3 does so only if no `0.tmp` is
    /// left, and SIGKILL leaves one.
    All,
    /// The oldest of several files. etcd 3.3 to 3.5 exit with `wal: file not found`.
    Oldest,
    /// The second of several files, which leaves a gap in the sequence.
    Second,
}

/// Moves WAL files out of a stopped member's data directory and returns a description of the
/// action.
pub(crate) fn move_away(cluster: &Cluster, member_index: usize, files: WalFiles) -> String {
    let node = &cluster.members[member_index].node;
    let (list_command, description) = match files {
        WalFiles::All => ("ls *.wal", "all write-ahead log files were moved away"),
        WalFiles::Second => {
            ("ls *.wal | sed -n 2p", "the second of its write-ahead log files was moved away")
        }
        WalFiles::Oldest => {
            ("ls *.wal | head -n 1", "the oldest write-ahead log file was moved away")
        }
    };
    node.shell(&format!(
        "mkdir /tmp/aside; cd {DATA}/member/wal; mv $({list_command}) /tmp/aside/"
    ));
    format!("while {} was down, {description}", node.name())
}

/// Restores the files that `move_away` moved.
pub(crate) fn put_back(cluster: &Cluster, member_index: usize) -> String {
    let node = &cluster.members[member_index].node;
    node.shell(&format!(
        "mkdir -p {DATA}/member/wal; mv /tmp/aside/*.wal {DATA}/member/wal/; rmdir /tmp/aside"
    ));
    format!("what was moved away of {}'s write-ahead log was put back", node.name())
}
