//! The frame around each record of the WAL, and the record's own fields.

use super::window::is_zeros;
use crate::storage::protobuf::take_varint;

/// The size of the length that begins a frame. Frames are padded to a multiple of it.
pub(super) const WORD_BYTES: usize = 8;

/// Enough bytes for a frame's length and all that precedes the data in its record.
pub(super) const HEAD_BYTES: usize = 32;

/// The unit in which a disk writes. etcd's `minSectorSize`.
pub(super) const SECTOR_BYTES: u64 = 512;

/// The types of records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RecordType {
    Metadata,
    Entry,
    HardState,
    Crc,
    Snapshot,
}

/// A frame whose length agrees with the fields of its record.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub kind: RecordType,
    /// The running checksum that the record stores.
    pub crc: u32,
    /// The position of the data, from the start of the frame.
    pub data_start: usize,
    pub data_bytes: usize,
    /// The size of the frame, with its length and padding.
    pub bytes: usize,
}

/// Returns the size of the record and of its padding, as the first word of a frame gives them.
pub(super) fn claimed_lengths(head: &[u8]) -> Option<(u64, u64)> {
    let word = u64::from_le_bytes(*head.first_chunk()?);
    Some((word & (u64::MAX >> 8), if word >> 63 == 1 { word >> 56 & 7 } else { 0 }))
}

impl Frame {
    /// Parses the first [`HEAD_BYTES`] of a frame. The length is stored twice, in the frame and in
    /// the record, so a frame that passes can be skipped even if its data is damaged.
    pub(super) fn parse(head: &[u8]) -> Option<Self> {
        let (record_bytes, padding) = claimed_lengths(head)?;
        let (record_bytes, padding) = (usize::try_from(record_bytes).ok()?, padding as usize);
        let record = head.get(WORD_BYTES..)?;
        let record = record.get(..record_bytes).unwrap_or(record);
        let [0x08, kind, rest @ ..] = record else { return None };
        let kind = match kind {
            1 => RecordType::Metadata,
            2 => RecordType::Entry,
            3 => RecordType::HardState,
            4 => RecordType::Crc,
            5 => RecordType::Snapshot,
            _ => return None,
        };
        let mut rest = rest;
        let mut field = |tag: u8| match rest.strip_prefix(&[tag]) {
            Some(behind) => {
                rest = behind;
                take_varint(&mut rest)
            }
            None => Some(0),
        };
        let crc = u32::try_from(field(0x10)?).ok()?;
        let data_bytes = usize::try_from(field(0x1a)?).ok()?;
        let fields_bytes = record.len() - rest.len();
        let bytes = record_bytes.checked_add(WORD_BYTES + padding)?;
        let is_consistent =
            fields_bytes.checked_add(data_bytes) == Some(record_bytes) && bytes % WORD_BYTES == 0;
        let data_start = WORD_BYTES + fields_bytes;
        is_consistent.then_some(Self { kind, crc, data_start, data_bytes, bytes })
    }

    /// Returns the record's data, if `frame` has all of the frame.
    pub(super) fn data<'b>(&self, frame: &'b [u8]) -> Option<&'b [u8]> {
        frame.get(..self.bytes)?.get(self.data_start..self.data_start + self.data_bytes)
    }
}

/// Whether the record in the frame at `offset` has only zeros in one of its sectors. That is how
/// etcd tells a torn write from damage (`isTornEntry`).
pub(super) fn has_unwritten_sector(frame: &[u8], offset: u64) -> bool {
    let record = frame.get(WORD_BYTES..).unwrap_or_default();
    let to_boundary = SECTOR_BYTES - (offset + WORD_BYTES as u64) % SECTOR_BYTES;
    let (first, rest) = record.split_at(record.len().min(to_boundary as usize));
    is_zeros(first) || rest.chunks(SECTOR_BYTES as usize).any(is_zeros)
}
