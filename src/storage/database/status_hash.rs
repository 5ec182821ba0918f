//! Computes the hash of `snapshot status` from bytes that arrive last to first.

use crc32c::{crc32c, crc32c_combine};

/// Joining two checksums costs as much as checking some hundred kilobytes, so pieces are gathered.
const BUFFER_BYTES: usize = 2 << 20;

/// The CRC-32C of bytes to which more can be added in front.
pub(super) struct StatusHash {
    /// Filled from its end.
    buffer: Vec<u8>,
    /// The number of bytes at the start of `buffer` that are not filled.
    room: usize,
    /// The checksum and the length of each full buffer, the last bytes first.
    parts: Vec<(u32, usize)>,
}

impl StatusHash {
    pub(super) fn new() -> Self {
        Self { buffer: vec![0; BUFFER_BYTES], room: BUFFER_BYTES, parts: Vec::new() }
    }

    pub(super) fn prepend(&mut self, bytes: &[u8]) {
        if bytes.len() > self.room {
            self.flush();
        }
        let start = self.room.checked_sub(bytes.len());
        match start.and_then(|start| self.buffer.get_mut(start..self.room)) {
            Some(place) => {
                place.copy_from_slice(bytes);
                self.room -= bytes.len();
            }
            None => self.parts.push((crc32c(bytes), bytes.len())),
        }
    }

    pub(super) fn finish(mut self) -> u32 {
        self.flush();
        let mut parts = self.parts.into_iter().rev();
        let first = parts.next().map_or(0, |(crc, _)| crc);
        parts.fold(first, |front, (crc, length)| crc32c_combine(front, crc, length))
    }

    fn flush(&mut self) {
        let filled = self.buffer.get(self.room..).unwrap_or_default();
        self.parts.push((crc32c(filled), filled.len()));
        self.room = BUFFER_BYTES;
    }
}
