//! Snapshots of real etcd, which `snapshots/record` wrote together with the tools' output.

use std::io::Read as _;

use etcd_triage::storage::figures::{DamageKind, SnapshotHash};
use flate2::read::GzDecoder;
use serde_json::Value;

use super::{all, read};
use crate::bbolt::with_hash;

macro_rules! snapshots {
    ($($name:literal),*) => {
        [$((
            $name,
            include_bytes!(concat!("snapshots/", $name, ".db.gz")),
            include_str!(concat!("snapshots/", $name, ".json")),
        )),*]
    };
}

/// The release, the compressed snapshot and the output of `snapshot status`.
const SNAPSHOTS: [(&str, &[u8], &str); 6] =
    snapshots!("3.3.25", "3.4.23", "3.5.30", "3.6.17", "3.7.5", "3.6.17-bumped");

fn snapshot(name: &str) -> Vec<u8> {
    let (_, packed, _) = SNAPSHOTS.iter().find(|it| it.0 == name).expect("a recorded release");
    let mut bytes = Vec::new();
    GzDecoder::new(*packed).read_to_end(&mut bytes).expect("gzip");
    bytes
}

#[test]
fn revision_keys_size_and_hash_are_those_that_etcds_tool_printed() {
    for (name, _, printed) in SNAPSHOTS {
        let printed: Value = serde_json::from_str(printed).unwrap();
        let read = read(&snapshot(name));
        let database = read.database();
        assert!(read.is_restorable(), "{name}");
        let keys = if name < "3.6" { database.entries } else { database.live_keys };
        assert_eq!(printed["totalKey"], keys, "{name}");
        assert_eq!(printed["hash"], database.status_hash.unwrap(), "{name}");
        assert_eq!(printed["revision"], database.last_record_revision, "{name}");
        assert_eq!(printed["totalSize"], database.size_bytes, "{name}");
    }
}

#[test]
fn each_release_shows_what_the_client_wrote() {
    for (name, ..) in &SNAPSHOTS[..5] {
        let read = read(&snapshot(name));
        let (database, space) = (read.database(), read.space());
        assert_eq!((database.revision, database.finished_compaction), (21, Some(15)), "{name}");
        assert_eq!(database.cluster_version, Some(format!("{}.0", &name[..3])));
        assert_eq!(database.voters.len(), usize::from(*name >= "3.5"), "{name}");
        assert_eq!((space.leases, space.leased_keys, space.longest_ttl_seconds), (1, 1, 86400));
        assert_eq!(read.prefix(Some("/shop")).live_keys, 10, "{name}");
        assert_eq!(read.prefix(Some("/jobs")).old_revisions, 2, "{name}");
        assert_eq!(read.prefix(None).live_keys, 1, "{name}");
        let members: Vec<_> = all!(read, Member).map(|it| it.name.as_deref()).collect();
        assert_eq!(members, [Some("alpha")], "{name}");
    }
}

#[test]
fn a_snapshot_that_is_cut_anywhere_is_not_restorable() {
    let bytes = snapshot("3.5.30");
    let size = bytes.len() - 32;
    let spread = (0..50).map(|step| step * size / 50);
    let like_a_snapshot = (0..size).step_by(4096).map(|end| end + 32);
    for end in spread.chain(like_a_snapshot).chain(size + 1..bytes.len()) {
        let read = read(&bytes[..end]);
        assert_eq!(read.damage(), [(DamageKind::Cut, None)], "cut at {end}");
        assert!(all!(read, Database).all(|it| it.sha256 == SnapshotHash::Missing), "cut at {end}");
    }
    let without_hash = read(&bytes[..size]);
    assert_eq!(without_hash.damage(), []);
    assert_eq!(without_hash.database().sha256, SnapshotHash::Missing);
}

#[test]
fn a_snapshot_with_a_bit_changed_in_any_region_is_not_restorable() {
    let mut bytes = snapshot("3.6.17");
    // Each field of a page's header, of its first element and of a meta page; data; unused room.
    let offsets = [0, 8, 10, 12, 16, 20, 24, 28, 32, 48, 56, 64, 72, 300, 4095];
    let places = (0..bytes.len()).step_by(4096).flat_map(|page| offsets.map(|it| page + it));
    let length = bytes.len();
    for place in places.filter(|&place| place < length) {
        bytes[place] ^= 1 << (place % 7);
        let read = read(&bytes);
        assert!(!read.is_restorable() && read.unread().is_none(), "byte {place}");
        bytes[place] ^= 1 << (place % 7);
    }
}

#[test]
fn bytes_behind_the_hash_make_a_snapshot_unrestorable() {
    for count in [1, 31, 32, 512, 4096] {
        let read = read(&[snapshot("3.4.23"), vec![b'\n'; count]].concat());
        let database = read.database();
        assert_eq!(database.sha256, SnapshotHash::Wrong);
        assert_eq!(database.bytes_behind_hash, count as u64);
    }
    // Padded to a whole block, as by `dd conv=sync`.
    assert!(!read(&[snapshot("3.4.23"), vec![0; 480]].concat()).is_restorable());
}

#[test]
fn a_members_file_may_be_longer_than_its_database() {
    let mut bytes = snapshot("3.5.30");
    bytes.truncate(bytes.len() - 32);
    bytes.extend([0; 8192]);
    for end in [bytes.len(), bytes.len() - 100] {
        let read = read(&bytes[..end]);
        assert_eq!((read.damage(), read.database().sha256), (vec![], SnapshotHash::Missing));
    }
    assert!(read(&with_hash(bytes)).is_restorable());
}
