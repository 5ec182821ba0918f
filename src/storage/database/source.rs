//! Reads bytes of the file, and integers in bbolt's byte order.

use crate::storage::{ReadAt, figures::Unread};

/// The file, and the caller's way to end the reading.
#[derive(Clone, Copy)]
pub(super) struct Source<'f> {
    pub(super) file: &'f dyn ReadAt,
    pub(super) is_cancelled: &'f dyn Fn() -> bool,
}

impl Source<'_> {
    pub(super) fn size(self) -> u64 {
        self.file.size()
    }

    /// Fills `buffer` with the bytes at `offset`, which must lie within the file.
    pub(super) fn read(self, buffer: &mut [u8], offset: u64) -> Result<(), Unread> {
        if (self.is_cancelled)() {
            return Err(Unread::Deadline);
        }
        self.file.read_exact_at(buffer, offset).map_err(|_| Unread::ReadError)
    }
}

fn array_at<const N: usize>(bytes: &[u8], offset: usize) -> Option<[u8; N]> {
    bytes.get(offset..)?.first_chunk().copied()
}

pub(super) fn u16_at(bytes: &[u8], offset: usize) -> Option<u16> {
    array_at(bytes, offset).map(u16::from_le_bytes)
}

pub(super) fn u32_at(bytes: &[u8], offset: usize) -> Option<u32> {
    array_at(bytes, offset).map(u32::from_le_bytes)
}

pub(super) fn u64_at(bytes: &[u8], offset: usize) -> Option<u64> {
    array_at(bytes, offset).map(u64::from_le_bytes)
}
