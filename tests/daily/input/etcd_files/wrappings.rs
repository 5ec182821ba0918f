//! A file gives the same figures in every wrapping, and a damaged wrapping is never restorable.

use std::{
    io::Write,
    process::{Command, Stdio},
};

use etcd_triage::{
    bundle::Limits,
    storage::figures::{DamageKind, FileKind, Unread},
};
use flate2::{Compression, write::ZlibEncoder};
use zip::CompressionMethod::{Deflated, Stored};

use super::{SNAP_PATH, WAL_PATH, owned, raft_snapshot, read_file, read_folder, snapshot, wal};
use crate::{
    archives::{gzip, tar, zip},
    program::program,
};

fn zlib(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes).expect("bytes can be compressed");
    encoder.finish().expect("the stream can be ended")
}

/// Returns the snapshot in each wrapping, with the name of the innermost.
fn wrapped() -> Vec<(&'static str, Vec<u8>)> {
    let files = owned(&[("nightly", &snapshot())]);
    vec![
        ("gzip", gzip(&snapshot())),
        ("xz", include_bytes!("snapshot.db.xz").to_vec()),
        ("zstd", include_bytes!("snapshot.db.zst").to_vec()),
        ("bzip2", include_bytes!("snapshot.db.bz2").to_vec()),
        ("zlib", zlib(&snapshot())),
        ("zip", zip(&files, Deflated)),
        ("zip", zip(&files, Stored)),
        ("tar", gzip(&tar(&files))),
        ("gzip", zip(&owned(&[("nightly", &gzip(&snapshot()))]), Deflated)),
    ]
}

#[test]
fn every_wrapping_gives_the_same_figures_and_is_named() {
    let plain = read_file("nightly", &snapshot(), &Limits::default()).only().clone();
    assert!(plain.is_restorable() && plain.header.packed.is_none(), "{plain:?}");
    assert_eq!(read_folder(&[("nightly", &snapshot())]).only(), &plain);
    for (wrapping, bytes) in wrapped() {
        let mut expected = plain.clone();
        expected.header.packed = Some(wrapping.to_owned());
        for found in [read_file("a", &bytes, &Limits::default()), read_folder(&[("a", &bytes)])] {
            assert_eq!((found.only(), found.notes.len()), (&expected, 0), "{wrapping}");
        }
    }
}

#[test]
fn a_cut_wrapping_is_never_restorable() {
    for (wrapping, bytes) in wrapped() {
        let near_end = [1, 3, 8].map(|missing| bytes.len() - missing);
        for cut in (1..10).map(|tenth| bytes.len() * tenth / 10).chain(near_end) {
            let alone = read_file("a.db", &bytes[..cut], &Limits::default());
            for found in [alone, read_folder(&[("a.db", &bytes[..cut])])] {
                for file in found.files.values() {
                    let is_cut = file.damage().contains(&DamageKind::Cut);
                    assert!(is_cut, "{wrapping}, {cut} of {} bytes: {found:?}", bytes.len());
                }
            }
        }
    }
}

#[test]
fn a_whole_snapshot_in_a_wrapping_with_a_wrong_checksum_is_not_restorable() {
    let files = owned(&[("nightly", &snapshot())]);
    for (mut bytes, from_end) in
        [(gzip(&snapshot()), 6), (zlib(&snapshot()), 2), (gzip(&tar(&files)), 6)]
    {
        let at = bytes.len() - from_end;
        bytes[at] ^= 1;
        for found in [read_file("a", &bytes, &Limits::default()), read_folder(&[("a", &bytes)])] {
            assert!(found.only().damage().contains(&DamageKind::Cut), "{found:?}");
            assert!(found.notes.iter().any(|note| note.is_cut), "{found:?}");
        }
    }
}

#[test]
fn a_cut_archive_says_nothing_about_the_member_whose_file_it_cuts() {
    let (wal, snap, database) = (wal(8192), raft_snapshot(), snapshot());
    let archive =
        tar(&owned(&[(WAL_PATH, &wal), (SNAP_PATH, &snap), ("member/snap/db", &database)]));
    let found = read_file("a.tar", &archive[..archive.len() - 10_000], &Limits::default());
    let states: Vec<_> = found
        .files
        .values()
        .map(|file| (file.header.kind, file.header.unread, file.damage().len()))
        .collect();
    let expected = [
        (FileKind::RaftSnapshot, None, 0),
        (FileKind::Database, Some(Unread::ReadError), 0),
        (FileKind::Wal, None, 0),
    ];
    assert_eq!(states, expected);
}

#[test]
fn other_data_in_zlib_gets_no_figures() {
    let found = read_folder(&[("objects/3f/a1", &zlib(&snapshot()[8192..8300]))]);
    assert!(found.files.is_empty(), "{found:?}");
}

#[test]
fn inspect_prints_the_figures_of_a_large_database_on_standard_input_inside_the_sandbox() {
    let mut child = Command::new(program())
        .args(["inspect", "--figures", "--require-sandbox", "-"])
        .env("TMPDIR", "/nonexistent")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program can be started");
    // A byte behind 9 MiB of zeros makes it too large for memory.
    let large = [snapshot(), vec![0; 9 << 20], vec![1]].concat();
    child.stdin.take().expect("a pipe").write_all(&large).expect("it reads");
    let output = child.wait_with_output().expect("it ends");
    let printed = String::from_utf8_lossy(&output.stdout);
    let header = format!(
        r#"input:1: {{"figure":"etcd-file","format":1,"kind":"database","bytes":{}}}"#,
        large.len()
    );
    assert_eq!(printed.lines().next(), Some(header.as_str()));
    assert!(printed.contains(r#""live_keys":20,"#) && !printed.contains("item"), "{printed}");
    assert!(output.status.success());
}
