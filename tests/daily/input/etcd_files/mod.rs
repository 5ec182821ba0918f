//! etcd's own files are read into figures wherever they lie. The files beside this one were written
//! by etcd 3.5.30 with twenty keys; `wal.gz` has the first 8 KiB of the WAL file.

#![expect(clippy::disallowed_methods, reason = "these tests write inputs and run the program")]

mod limits;
mod names;
mod wrappings;

use std::{collections::BTreeMap, fs, io::Read, path::Path};

use etcd_triage::{
    bundle::{Input, Limits, Lines, Unread},
    storage::figures::{DamageKind, Figure, Header, SnapshotHash},
};
use flate2::read::GzDecoder;
use tempfile::TempDir;

const WAL_PATH: &str = "member/wal/0000000000000000-0000000000000000.wal";
const SNAP_PATH: &str = "member/snap/0000000000000002-0000000000000016.snap";
const PAGE_BYTES: usize = 4096;

fn gunzip(bytes: &[u8]) -> Vec<u8> {
    let mut plain = Vec::new();
    GzDecoder::new(bytes).read_to_end(&mut plain).expect("it is gzip");
    plain
}

fn snapshot() -> Vec<u8> {
    gunzip(include_bytes!("snapshot.db.gz"))
}

/// Returns the WAL file, filled with zeros to this length.
fn wal(bytes: usize) -> Vec<u8> {
    let mut wal = gunzip(include_bytes!("wal.gz"));
    wal.resize(bytes, 0);
    wal
}

fn raft_snapshot() -> Vec<u8> {
    gunzip(include_bytes!("snap.gz"))
}

/// The figures of one file.
#[derive(Clone, Debug, PartialEq)]
struct File {
    header: Header,
    figures: Vec<Figure>,
}

impl File {
    fn damage(&self) -> Vec<DamageKind> {
        let kind = |figure: &Figure| match figure {
            Figure::Damage(damage) => Some(damage.kind),
            _ => None,
        };
        self.figures.iter().filter_map(kind).collect()
    }

    fn is_sound(&self) -> bool {
        self.header.unread.is_none() && self.damage().is_empty()
    }

    fn is_restorable(&self) -> bool {
        let has_hash =
            |it: &Figure| matches!(it, Figure::Database(it) if it.sha256 == SnapshotHash::Right);
        self.is_sound() && self.figures.iter().any(has_hash)
    }
}

/// The files with figures in an input, by path, and the notes on what was not read.
#[derive(Debug, Default, PartialEq)]
struct Found {
    files: BTreeMap<String, File>,
    notes: Vec<Unread>,
}

impl Found {
    fn only(&self) -> &File {
        assert_eq!(self.files.len(), 1, "{self:?}");
        self.files.values().next().expect("there is one")
    }
}

fn read(path: &Path, limits: &Limits) -> Found {
    let parse = |lines: &mut Lines<'_>| {
        let Ok(Figure::EtcdFile(header)) = serde_json::from_str(lines.next_line()?.text()) else {
            return None;
        };
        let mut figures = Vec::new();
        while let Some(line) = lines.next_line() {
            figures.push(serde_json::from_str(line.text()).expect("a figure"));
        }
        Some(File { header, figures })
    };
    let mut found = Found::default();
    let Ok(mut contents) = Input::Path(path.to_owned()).read_at_once(limits, &parse) else {
        return found;
    };
    let nested = std::mem::take(&mut contents.nested).into_iter().map(|it| it.contents);
    for contents in nested.chain([contents]) {
        found.notes.extend(contents.unread);
        for entry in contents.entries {
            found.files.extend(entry.content.map(|file| (entry.source.path().to_owned(), file)));
        }
    }
    found
}

/// Reads a file that is given alone.
fn read_file(name: &str, bytes: &[u8], limits: &Limits) -> Found {
    let at = TempDir::new().expect("a folder");
    let path = at.path().join(name);
    fs::write(&path, bytes).expect("a file can be written");
    read(&path, limits)
}

/// Reads a folder with these files.
fn read_folder(files: &[(&str, &[u8])]) -> Found {
    let at = TempDir::new().expect("a folder");
    let mut files = owned(files);
    // A second file at the top keeps the other paths from being shortened.
    files.push(("notes.txt".to_owned(), b"see the files\n".to_vec()));
    read(&crate::archives::folder(at.path(), &files), &Limits::default())
}

fn owned(files: &[(&str, &[u8])]) -> crate::archives::Files {
    files.iter().map(|(path, bytes)| ((*path).to_owned(), bytes.to_vec())).collect()
}
