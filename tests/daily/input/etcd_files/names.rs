//! A file is known by its content, and by its name where the content is destroyed.

use etcd_triage::{
    bundle::Limits,
    storage::figures::{Figure, FileKind, Unread},
};

use super::{
    PAGE_BYTES, SNAP_PATH, WAL_PATH, raft_snapshot, read_file, read_folder, snapshot, wal,
};
use crate::archives::gzip;

fn noise(bytes: u32) -> Vec<u8> {
    (1..=bytes).map(|at| (at.wrapping_mul(2_654_435_761) >> 24) as u8).collect()
}

#[test]
fn sound_files_are_known_under_any_name() {
    let found = read_folder(&[
        ("a.txt", &wal(8192)),
        ("b.db", &raft_snapshot()),
        ("snap/c.snap", &snapshot()),
    ]);
    let kinds: Vec<_> = found.files.values().map(|file| file.header.kind).collect();
    assert_eq!(kinds, [FileKind::Wal, FileKind::RaftSnapshot, FileKind::Database]);
    assert!(found.files.values().all(super::File::is_sound), "{found:?}");
}

#[test]
fn a_database_is_known_when_its_first_pages_are_destroyed() {
    let beginnings =
        [vec![0; PAGE_BYTES], vec![0xff; PAGE_BYTES], noise(24), vec![0; 2 * PAGE_BYTES]];
    for beginning in beginnings {
        let mut bytes = snapshot();
        bytes[..beginning.len()].copy_from_slice(&beginning);
        for found in [
            read_file("nightly", &bytes, &Limits::default()),
            read_folder(&[("nightly", &gzip(&bytes))]),
        ] {
            let file = found.only();
            assert!(
                file.header.kind == FileKind::Database && !file.damage().is_empty(),
                "{file:?}"
            );
        }
    }
}

#[test]
fn destroyed_files_of_a_data_directory_are_damaged_and_the_spare_is_skipped() {
    for bytes in [Vec::new(), vec![0; 20_000], noise(20_000), b"some text\n".to_vec()] {
        let found = read_folder(&[
            (SNAP_PATH, &bytes),
            ("member/snap/db", &bytes),
            (WAL_PATH, &bytes),
            ("member/wal/0.tmp", &[0; 20_000]),
        ]);
        let kinds: Vec<_> = found.files.values().map(|file| file.header.kind).collect();
        assert_eq!(kinds, [FileKind::RaftSnapshot, FileKind::Database, FileKind::Wal]);
        // The WAL's reader takes zeros for the end of the log, so it tells that no byte is sound.
        let has_no_record = |it: &Figure| matches!(it, Figure::Wal(it) if it.sound_bytes == 0);
        for file in found.files.values() {
            assert!(
                !file.damage().is_empty() || file.figures.iter().any(has_no_record),
                "{file:?}"
            );
        }
        assert_eq!(found.notes, []);
    }
}

#[test]
fn a_file_that_is_named_like_a_backup_is_told_to_be_none() {
    for (bytes, kind) in [
        (Vec::new(), FileKind::Empty),
        (b"Error: context deadline exceeded\n".to_vec(), FileKind::Text),
        (noise(5000), FileKind::Other),
        (vec![0; 5000], FileKind::Other),
    ] {
        for (name, bytes) in
            [("a.db", bytes.clone()), ("db", bytes.clone()), ("a.db.gz", gzip(&bytes))]
        {
            for found in
                [read_file(name, &bytes, &Limits::default()), read_folder(&[(name, &bytes)])]
            {
                assert_eq!((found.only().header.kind, found.notes.len()), (kind, 0), "{name}");
            }
        }
        assert!(read_folder(&[("a.log", &bytes)]).files.is_empty());
    }
}

#[test]
fn an_encrypted_backup_is_not_read_and_not_damaged() {
    let age = [b"age-encryption.org/v1\n-> X25519 ".as_slice(), &noise(900)].concat();
    for (name, bytes) in [
        ("prod.snap.zst.age", &age),
        ("snapshot.db", &age),
        ("Full-00000000-00000027-1700000000.Z", &noise(900)),
    ] {
        let found = read_file(name, bytes, &Limits::default());
        assert_eq!(found.only().header.unread, Some(Unread::Wrapping), "{name}");
        assert_eq!(found.only().damage(), []);
    }
    assert!(read_file("logs.tar.age", &age, &Limits::default()).files.is_empty());
}

#[test]
fn databases_of_other_programs_are_neither_read_nor_missed() {
    let found = read_folder(&[
        ("server/db/state.db", b"SQLite format 3\0\x10\0\x01\x01"),
        ("containerd/io.containerd.metadata.v1.bolt/meta.db", &snapshot()),
        ("Thumbs.db", &noise(900)),
        ("._snapshot.db", &noise(900)),
    ]);
    assert!(found.files.is_empty(), "{found:?}");
    assert!(!found.notes.iter().any(|note| note.may_contain_evidence()), "{found:?}");
}
