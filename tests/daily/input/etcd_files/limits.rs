//! The spool file, and the limits on zeros. The limits are small here, so that the inputs can be.

use std::{fs, process::Command};

use etcd_triage::{
    bundle::{Limits, Spool},
    storage::figures::Unread,
};
use tempfile::TempDir;
use zip::CompressionMethod::Deflated;

use super::{File, PAGE_BYTES, owned, read_file, snapshot, wal};
use crate::{
    archives::{Files, gzip, tar, zip},
    program::program,
};

const MIB: usize = 1 << 20;

/// Returns limits at which a few megabytes of zeros are a bomb.
fn strict() -> Limits {
    Limits { free_bytes: MIB as u64, ratio: 50, ..Limits::default() }
}

fn young_wal_files() -> Files {
    let file = |n: u32| (format!("wal/{n:016x}-{n:016x}.wal"), wal(MIB));
    (0..20).map(file).chain([("wal/0.tmp".to_owned(), vec![0; 4 * MIB])]).collect()
}

#[test]
fn the_zeros_of_young_wal_files_and_databases_are_no_bomb() {
    let mut files = young_wal_files();
    files.push(("snap/db".to_owned(), [snapshot(), vec![0; 16 * MIB]].concat()));
    for bytes in [gzip(&tar(&files)), zip(&files, Deflated)] {
        let found = read_file("a", &bytes, &strict());
        assert_eq!((found.files.len(), found.notes.len()), (21, 0), "{:?}", found.notes);
        assert!(found.files.values().all(|file| file.header.unread.is_none()));
        assert_eq!(found, read_file("a", &bytes, &Limits { threads: 4, ..strict() }));
    }
}

#[test]
fn more_zeros_than_an_input_may_have_end_it_at_the_same_place_with_any_number_of_threads() {
    let limits = Limits { zero_bytes: 3 * MIB as u64, ..strict() };
    let bytes = zip(&young_wal_files(), Deflated);
    let found = read_file("a", &bytes, &limits);
    let last = found.files.values().next_back().expect("some were read");
    assert!(found.files.len() < 10 && last.header.unread == Some(Unread::NoRoom), "{found:?}");
    assert!(found.files.values().all(|file| file.damage().is_empty()));
    assert_eq!(found, read_file("a", &bytes, &Limits { threads: 4, ..limits }));
}

#[test]
fn a_bomb_behind_the_beginning_of_a_file_ends_early() {
    let zeros = gzip(&vec![0; MIB]).repeat(1000);
    for beginning in [wal(8192), snapshot()] {
        let found = read_file("a", &[gzip(&beginning), zeros.clone()].concat(), &strict());
        let header = &found.only().header;
        assert!(header.unread == Some(Unread::NoRoom) && header.bytes < 80 << 20, "{header:?}");
        assert!(found.notes.iter().any(|note| note.is_cut && note.why.contains("50 times")));
    }
}

#[test]
fn threads_share_one_spool_file_that_has_no_name() {
    let at = TempDir::new().expect("a folder");
    let spool = Spool::open([at.path().join("missing"), at.path().to_owned()]);
    // The second database has zeros where the first has data.
    let long = [snapshot(), vec![7; 300_000]].concat();
    let with_hole = [snapshot(), vec![0; 200_000], vec![7], vec![0; 200_000]].concat();
    let files = owned(&[("a", &long), ("b", &with_hole), ("c", &snapshot()), ("d", &snapshot())]);
    let bytes = zip(&files, Deflated);
    let in_memory = read_file("a.zip", &bytes, &Limits::default());
    assert_eq!(in_memory.files.values().filter(|file| File::is_restorable(file)).count(), 2);
    for threads in [1, 4] {
        let limits =
            Limits { database_bytes: 0, spool: spool.clone(), threads, ..Limits::default() };
        assert_eq!(read_file("a.zip", &bytes, &limits), in_memory);
    }
    assert_eq!(fs::read_dir(at.path()).expect("it is there").count(), 0);
}

#[test]
fn without_a_spool_file_only_a_large_packed_database_stays_unread() {
    let spool = Spool::open(["/nonexistent".into()]);
    let limits = Limits { database_bytes: PAGE_BYTES as u64, spool, ..Limits::default() };
    assert!(read_file("a.db", &snapshot(), &limits).only().is_restorable());
    let found = read_file("a.db.gz", &gzip(&snapshot()), &limits);
    assert_eq!(found.only().header.unread, Some(Unread::NoRoom));
    assert_eq!(found.only().damage(), []);
    assert!(found.notes.iter().any(|note| note.why.contains("TMPDIR")), "{found:?}");
}

#[test]
fn a_limit_on_the_size_of_files_leaves_a_database_unread_and_does_not_end_the_process() {
    let at = TempDir::new().expect("a folder");
    let path = at.path().join("a.db.gz");
    let large = [snapshot(), vec![0; 9 * MIB], vec![1]].concat();
    fs::write(&path, gzip(&large)).expect("a file can be written");
    let output = Command::new("sh")
        .args(["-c", r#"ulimit -f 1000 && exec "$0" analyze --format json "$1""#])
        .args([program(), path])
        .output()
        .expect("the program can be started");
    let printed = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(3), "{printed}");
    assert!(printed.contains("there is not enough space to unpack it"), "{printed}");
}
