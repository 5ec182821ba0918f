//! Reads an entry that is a database, a WAL file or a `.snap` file into its figures, and adds what
//! only the archive or compression around it can tell.

mod identify;
mod name;
mod spool;
mod stream;

use std::io::{self, Read};

pub(super) use identify::{Identified, Identity, identify};
pub(super) use name::as_backup;
pub use spool::Spool;
use spool::Unpacked;
use stream::FileStream;

use super::{
    limits::Limits,
    stream::{peek::Head, random_access::Bytes},
    tally::{LIMIT_ERROR, Tally},
};
use crate::bundle::reason::{Reason, UnreadKind};
use crate::storage::{
    self, ReadAt,
    figures::{Damage, DamageKind, FORMAT, Figure, FileKind, Header, Unread, to_text},
};

/// The zeros that etcd allocates in advance, in bytes: 64 MB for a WAL file, and 16 MiB behind the
/// pages of a database.
const PREALLOCATED_BYTES: u64 = 64 << 20;

/// The note on a database that could not be unpacked.
const NO_ROOM: &str = "there is not enough space to unpack it: set TMPDIR to a folder with more free space, or unpack it";

/// The figures of one of etcd's files. They become text when the archive has been read to its end,
/// because its checksum comes last.
#[derive(Debug)]
pub(super) struct EtcdFile {
    header: Header,
    /// The figures after the header.
    figures: Vec<Figure>,
    is_of_member: bool,
}

impl EtcdFile {
    /// Reads a file to its end: `head`, then `rest`. `in_place` has the same bytes, if they are not
    /// compressed. Also returns a note if the file could not be read completely.
    pub(super) fn read(
        identified: Identified,
        head: Head,
        rest: &mut dyn Read,
        in_place: Option<&Bytes>,
        tally: &Tally,
        limits: &Limits,
    ) -> (Self, Option<Reason>) {
        let Identified { kind, is_of_member, is_wrapped } = identified;
        let beginning = head.bytes.clone();
        let expected_zeros = match kind {
            _ if in_place.is_some() => 0,
            FileKind::Wal => PREALLOCATED_BYTES,
            FileKind::Database => {
                storage::claimed_bytes(&beginning).unwrap_or(0).saturating_add(PREALLOCATED_BYTES)
            }
            _ => 0,
        };
        let mut whole = head.chain(rest);
        let mut stream = FileStream::new(&mut whole, tally, expected_zeros);
        let mut unpacked = None;
        let figures = match kind {
            _ if is_wrapped => Vec::new(),
            FileKind::Wal => storage::wal::read(&mut stream, &|| false),
            FileKind::RaftSnapshot => storage::raft_snapshot::read(&mut stream),
            FileKind::Database if in_place.is_none() => {
                unpacked = Unpacked::from_stream(&mut stream, limits);
                Vec::new()
            }
            _ => Vec::new(),
        };
        let (bytes, error) = stream.finish();
        let header = Header { format: FORMAT, kind, bytes, packed: None, unread: None };
        let mut file = Self { header, figures: Vec::new(), is_of_member };
        let mut note = error.as_ref().map(|error| describe(error, bytes));
        match (error.as_ref().and_then(reason_to_leave_unread), in_place, &unpacked) {
            (Some(reason), ..) => file.mark_unread(reason),
            _ if is_wrapped => file.mark_unread(Unread::Wrapping),
            _ if kind != FileKind::Database => file.add(figures),
            (None, Some(in_place), _) => file.read_in_place(in_place, &beginning),
            (None, None, Some(unpacked)) => file.add(storage::database::read(unpacked, &|| false)),
            (None, None, None) => {
                file.mark_unread(Unread::NoRoom);
                note = note.or(Some(UnreadKind::NeedsUnpacking.reason(NO_ROOM)));
            }
        }
        if error.is_some() {
            file.mark_cut();
        }
        (file, note)
    }

    /// Reads a database where it lies. Every commit rewrites a meta page, so a changed `beginning`
    /// shows that a member is running, whose reused pages would look like damage.
    fn read_in_place(&mut self, database: &Bytes, beginning: &[u8]) {
        self.add(storage::database::read(database, &|| false));
        let mut now = vec![0; beginning.len()];
        let is_same = database.read_exact_at(&mut now, 0).is_ok() && now == beginning;
        if !is_same || database.length() != self.header.bytes {
            self.mark_unread(Unread::Changed);
        }
    }

    /// Takes over the figures of a reader. A reader may stop early, so its length is not used.
    fn add(&mut self, figures: Vec<Figure>) {
        for figure in figures {
            match figure {
                Figure::EtcdFile(header) => {
                    self.header = Header { bytes: self.header.bytes, ..header };
                }
                figure => self.figures.push(figure),
            }
        }
    }

    /// Drops the figures, since those of a part would show damage that the file does not have.
    pub(super) fn mark_unread(&mut self, reason: Unread) {
        self.header.unread = Some(reason);
        self.figures.clear();
    }

    /// Records that the file's own bytes were cut or failed the checksum of their wrapping. A backup
    /// is damaged then. Of a member's file only this copy is, so nothing is known of the member.
    pub(super) fn mark_cut(&mut self) {
        if self.header.unread.is_some() {
            return;
        }
        if self.is_of_member {
            return self.mark_unread(Unread::ReadError);
        }
        // Too little came out to show what it was, and its name says that it was a database.
        if matches!(self.header.kind, FileKind::Empty | FileKind::Other) {
            self.header.kind = FileKind::Database;
        }
        if !self.damage().any(|kind| kind == DamageKind::Cut) {
            let cut = Damage { kind: DamageKind::Cut, byte: self.header.bytes, page: None };
            self.figures.insert(0, Figure::Damage(cut));
        }
    }

    /// Records that the archive is cut or damaged at a place that is unknown or outside this file.
    /// A member's file that passes all its own checks is kept.
    pub(super) fn mark_archive_damaged(&mut self) {
        let is_backup = !self.is_of_member && self.header.kind == FileKind::Database;
        if is_backup || self.damage().next().is_some() {
            self.mark_cut();
        }
    }

    fn damage(&self) -> impl Iterator<Item = DamageKind> {
        self.figures.iter().filter_map(|figure| match figure {
            Figure::Damage(damage) => Some(damage.kind),
            _ => None,
        })
    }

    /// Records a wrapping around a database. The first one stays, which is the innermost.
    pub(super) fn mark_packed(&mut self, wrapping: &str) {
        if self.header.kind == FileKind::Database {
            self.header.packed.get_or_insert_with(|| wrapping.to_owned());
        }
    }

    /// Returns the figures as lines of text.
    pub(super) fn into_text(mut self) -> String {
        self.figures.insert(0, Figure::EtcdFile(self.header));
        to_text(&self.figures)
    }
}

/// Reads past the unused next file of a WAL.
pub(super) fn skip_spare_wal(from: &mut dyn Read, is_packed: bool, tally: &Tally) {
    // An error that also concerns other entries is reported by the archive's reader.
    let _ = FileStream::new(from, tally, if is_packed { PREALLOCATED_BYTES } else { 0 }).finish();
}

/// Returns the reason if an error says nothing about the file or its wrapping.
fn reason_to_leave_unread(error: &io::Error) -> Option<Unread> {
    match error.kind() {
        _ if error.raw_os_error().is_some() => Some(Unread::ReadError),
        LIMIT_ERROR => Some(Unread::NoRoom),
        // The compression asks for more memory than is allowed, or uses an unknown filter.
        io::ErrorKind::OutOfMemory | io::ErrorKind::Unsupported => Some(Unread::Wrapping),
        _ => None,
    }
}

fn describe(error: &io::Error, bytes: u64) -> Reason {
    match error.kind() {
        LIMIT_ERROR => Reason::of_error(error, UnreadKind::Other, format!("read in part: {error}")),
        _ => super::entry::cut_after(bytes, error),
    }
}
