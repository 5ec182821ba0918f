//! Passes the bytes of one of etcd's files to its reader, and keeps their zeros from counting as a
//! decompression bomb.

use std::io::{self, Read};

use crate::bundle::tally::Tally;

/// The number of bytes that are read or stored at once.
pub(super) const BLOCK_BYTES: usize = 64 << 10;

/// The length of a run of zeros that is noticed, in bytes. Shorter runs do not compress well enough
/// to matter.
const ZERO_RUN_BYTES: usize = 4096;

/// Whether all bytes are zero.
pub(super) fn is_zeros(bytes: &[u8]) -> bool {
    static ZEROS: [u8; ZERO_RUN_BYTES] = [0; ZERO_RUN_BYTES];
    bytes.chunks(ZERO_RUN_BYTES).all(|run| ZEROS.starts_with(run))
}

/// A stream that ends at its first error and keeps it. The error is the wrapping's, so the file's
/// reader must not judge it.
pub(super) struct FileStream<'r> {
    from: &'r mut dyn Read,
    tally: &'r Tally,
    /// The number of further zeros that a sound file of this kind can have.
    expected_zeros: u64,
    length: u64,
    error: Option<io::Error>,
}

impl<'r> FileStream<'r> {
    pub(super) fn new(from: &'r mut dyn Read, tally: &'r Tally, expected_zeros: u64) -> Self {
        Self { from, tally, expected_zeros, length: 0, error: None }
    }

    /// Reads to the end. Returns the length, and the error that ended the stream early.
    pub(super) fn finish(mut self) -> (u64, Option<io::Error>) {
        let mut block = vec![0; BLOCK_BYTES];
        while !matches!(self.read(&mut block), Ok(0)) {}
        (self.length, self.error)
    }

    fn count_zeros(&mut self, bytes: &[u8]) {
        if self.expected_zeros > 0 {
            let runs = bytes.chunks(ZERO_RUN_BYTES).filter(|run| is_zeros(run));
            let zeros = self.expected_zeros.min(runs.map(|run| run.len() as u64).sum());
            self.expected_zeros -= zeros;
            self.tally.count_expected_zeros(zeros);
        }
    }
}

impl Read for FileStream<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.error.is_none() {
            match self.from.read(into) {
                Ok(n) => {
                    self.length += n as u64;
                    self.count_zeros(into.get(..n).unwrap_or_default());
                    return Ok(n);
                }
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => self.error = Some(error),
            }
        }
        Ok(0)
    }
}
