//! Reads a backup, plain or packed, in the same way as the analysis would.

use std::{io, os::unix::fs::MetadataExt, path::Path};

use super::{
    ListedFile, Reading, Worker,
    member::{Stamp, open},
};
use crate::{
    bundle::{Contents, Input, Limits, Lines, OpenError, Spool},
    collect::now,
    storage::figures::{BEGINNING, FORMAT, Figure, FileKind, Header, Unread},
};

/// Reads the backups in a file: one, unless it is an archive of several. A large packed one is
/// unpacked into a nameless file in `spool_folder`.
pub(super) fn read(path: &Path, spool_folder: &Path, worker: &Worker) -> Vec<Reading> {
    let opened = open(path);
    let bytes = opened.as_ref().map_or(0, |(_, bytes)| *bytes);
    let file =
        ListedFile { path: path.to_owned(), name: String::new(), kind: FileKind::Database, bytes };
    if let Err(error) = opened {
        return vec![Reading::failed(&file, error)];
    }
    worker.announce(std::slice::from_ref(&file));
    let before = Stamp::of(&file);
    let limits = Limits { spool: Spool::open([spool_folder.to_owned()]), ..Limits::default() };
    let contents = Input::Path(path.to_owned()).read_backup(&limits, &mut figures_of_backup);
    match contents {
        // A backup job may still be writing it.
        _ if Stamp::of(&file) != before => vec![Reading::unread(&file, Unread::Changed)],
        Ok(contents) => readings(&file, contents),
        Err(OpenError::Form { .. }) => vec![Reading::unread(&file, Unread::Wrapping)],
        Err(error) => vec![Reading::failed(&file, io::Error::other(error.to_string()))],
    }
}

/// Like [`read`], and adds the file's age. That of an archive says nothing about several backups.
pub(super) fn read_with_age(path: &Path, spool_folder: &Path, worker: &Worker) -> Vec<Reading> {
    let age = path.metadata().map(|file| now().as_second().saturating_sub(file.mtime()));
    let mut readings = read(path, spool_folder, worker);
    if let [only] = readings.as_mut_slice() {
        only.age_seconds = age.ok().and_then(|seconds| u32::try_from(seconds).ok());
    }
    readings
}

/// Returns the figures of an entry that is a database or is named like one. They are parsed, so
/// that no other text of the file is kept.
fn figures_of_backup(lines: &mut Lines<'_>) -> Option<Vec<Figure>> {
    if !lines.peek_text(BEGINNING.len()).starts_with(BEGINNING) {
        return None;
    }
    let mut figures = Vec::new();
    loop {
        match serde_json::from_str(lines.next_line()?.text()).ok()? {
            Figure::End => return Some(figures),
            Figure::EtcdFile(Header { kind: FileKind::Wal | FileKind::RaftSnapshot, .. }) => {
                return None;
            }
            figure => figures.push(figure),
        }
    }
}

fn readings(file: &ListedFile, contents: Contents<Option<Vec<Figure>>>) -> Vec<Reading> {
    let (mut backups, mut is_cut, mut archives) = (Vec::new(), false, vec![contents]);
    while let Some(archive) = archives.pop() {
        is_cut |= archive.unread.iter().any(|note| note.is_cut);
        backups.extend(archive.entries.into_iter().filter_map(|entry| entry.content));
        archives.extend(archive.nested.into_iter().rev().map(|nested| nested.contents));
    }
    if backups.is_empty() && is_cut {
        return vec![Reading::unread(file, Unread::ReadError)];
    }
    if backups.is_empty() {
        let (kind, bytes) = (FileKind::Other, file.bytes);
        let header = Header { format: FORMAT, kind, bytes, packed: None, unread: None };
        backups.push(vec![Figure::EtcdFile(header)]);
    }
    let reading = |(figures, number): (Vec<Figure>, u32)| {
        let name = if number > 1 { format!("_{number}") } else { String::new() };
        Reading::new(ListedFile { name, ..file.clone() }, figures)
    };
    backups.into_iter().zip(1..).map(reading).collect()
}
