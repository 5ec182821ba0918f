//! Reads one file of the write-ahead log.
//!
//! Each file begins with the running checksum so far, so it is verified on its own. etcd stops at
//! the first record that fails. This reader goes on, because records behind the failure show that
//! it is a hole and not the end of the log.

mod content;
mod frame;
#[cfg(test)]
mod tests;
mod window;

use std::io::Read;

use content::Content;
use frame::{Frame, HEAD_BYTES, RecordType, SECTOR_BYTES, WORD_BYTES};
use window::{Window, is_zeros};

use super::figures::{Damage, DamageKind, FORMAT, Figure, FileKind, Header, Unread};

/// The largest record that is read. etcd's default limit for a request is 1.5 MiB, and it warns of
/// a limit above 10 MiB.
const MAX_RECORD_BYTES: usize = 32 << 20;

/// The first record that is not sound.
#[derive(Clone, Copy, Debug)]
enum Failure {
    /// Zeros stand where a frame would begin. That is how every log ends.
    Zeros,
    /// The record is cut or has an unwritten sector.
    Torn,
    /// The record is whole, and its checksum or content is wrong.
    Wrong,
    /// The frame cannot be parsed. Its first word says that it ends at this offset.
    Unframed { claimed_end: u64 },
}

/// The content of a WAL file behind a record that cannot be read.
#[derive(Debug, Default)]
struct Behind {
    has_records: bool,
    /// The term and index of the last entry.
    last_entry: Option<(u64, u64)>,
    /// The offset behind the last word that is not zero.
    written_end: u64,
}

/// Returns the figures of a WAL file.
pub fn read(from: &mut dyn Read, is_cancelled: &dyn Fn() -> bool) -> Vec<Figure> {
    let mut window = Window::new(from, is_cancelled);
    let mut content = Content::default();
    let failure = read_sound_records(&mut window, &mut content);
    let byte = window.offset;
    let behind = search_behind(&mut window, content.wal.last_crc);
    let is_torn = match failure {
        Failure::Zeros | Failure::Torn => true,
        Failure::Wrong => false,
        Failure::Unframed { claimed_end } => {
            let last_sector = (claimed_end - 1) / SECTOR_BYTES * SECTOR_BYTES;
            claimed_end > window.offset
                || behind.written_end <= last_sector.max(byte + WORD_BYTES as u64)
        }
    };
    let damage = match (is_torn, behind.has_records) {
        (false, _) => Some(DamageKind::Checksum),
        (true, true) => Some(DamageKind::Hole),
        (true, false) => None,
    };
    content.wal.sound_bytes = byte;
    content.wal.is_torn = damage.is_none() && behind.written_end > byte;
    content.wal.last_behind_damage = behind.last_entry;
    let (bytes, unread) = (window.offset, window.unread);
    let header = Header { format: FORMAT, kind: FileKind::Wal, bytes, packed: None, unread };
    let mut figures = vec![Figure::EtcdFile(header)];
    // The rest of a file that was left early could change the kind of the failure.
    let damage = damage.filter(|_| unread.is_none());
    figures.extend(damage.map(|kind| Figure::Damage(Damage { kind, byte, page: None })));
    figures.extend(content.into_figures());
    figures
}

/// Consumes records up to the first that is not sound.
fn read_sound_records(window: &mut Window<'_>, content: &mut Content) -> Failure {
    loop {
        let offset = window.offset;
        let head = window.peek(HEAD_BYTES);
        let Some((length, padding)) = frame::claimed_lengths(head) else { return Failure::Torn };
        if head.get(..WORD_BYTES).is_some_and(is_zeros) {
            return Failure::Zeros;
        }
        let Some(frame) = Frame::parse(head) else {
            let claimed = WORD_BYTES as u64 + length + padding;
            let own = usize::try_from(claimed).ok().and_then(|end| head.get(..end));
            if frame::has_unwritten_sector(own.unwrap_or(head), offset) {
                return Failure::Torn;
            }
            return Failure::Unframed { claimed_end: offset + claimed };
        };
        if frame.bytes > MAX_RECORD_BYTES {
            window.give_up(Unread::NoRoom);
            return Failure::Torn;
        }
        let bytes = window.peek(frame.bytes);
        let Some(data) = frame.data(bytes) else { return Failure::Torn };
        if offset == 0 && frame.kind == RecordType::Crc {
            (content.wal.first_crc, content.wal.last_crc) = (frame.crc, frame.crc);
        }
        let is_verified = crc32c::crc32c_append(content.wal.last_crc, data) == frame.crc;
        if !is_verified || content.take(frame.kind, data, offset).is_none() {
            let is_torn = frame::has_unwritten_sector(bytes, offset);
            return if is_torn { Failure::Torn } else { Failure::Wrong };
        }
        content.wal.last_crc = frame.crc;
        window.advance(frame.bytes);
    }
}

/// Consumes the rest of the file from a failure on. Each record stores the running checksum, so it
/// verifies the next one.
fn search_behind(window: &mut Window<'_>, mut crc: u32) -> Behind {
    let (failed_at, mut behind) = (window.offset, Behind::default());
    loop {
        window.skip_zeros();
        let offset = window.offset;
        let head = window.peek(HEAD_BYTES);
        if head.is_empty() {
            return behind;
        }
        let Some(frame) = Frame::parse(head).filter(|it| it.bytes <= MAX_RECORD_BYTES) else {
            let is_written = !is_zeros(head.get(..WORD_BYTES).unwrap_or(head));
            window.advance(WORD_BYTES);
            if is_written {
                behind.written_end = window.offset;
            }
            continue;
        };
        let bytes = window.peek(frame.bytes);
        if let Some(data) = frame.data(bytes).filter(|_| offset > failed_at) {
            let is_verified = crc32c::crc32c_append(crc, data) == frame.crc;
            // The first record behind a hole has no checksum before it, so being whole must do.
            behind.has_records |= is_verified || !frame::has_unwritten_sector(bytes, offset);
            if is_verified && frame.kind == RecordType::Entry {
                behind.last_entry = content::term_and_index(data).or(behind.last_entry);
            }
        }
        crc = frame.crc;
        window.advance(frame.bytes);
        behind.written_end = window.offset;
    }
}
