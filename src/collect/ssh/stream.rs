//! Receives a node's bundle, skipping any output of its login shell.

use std::{
    fs::File,
    io::{self, Write},
};

use crate::collect::process::Sink;

/// The maximum size of a stream. The script stays within 200 MiB before compression.
const MAX_STREAM_BYTES: u64 = 200 << 20;

/// Writes a stream to a file, up to a size limit. Starts at the bundle's first byte, because a
/// login shell may print a greeting before it.
pub(super) struct Stream {
    file: File,
    /// The number of bytes written so far.
    pub(super) bytes: u64,
    full: bool,
    /// The output buffered until the start of the bundle is found.
    lead: Option<Vec<u8>>,
}

const MAX_GREETING_BYTES: usize = 64 * 1024;

const GZIP_MAGIC: &[u8] = &[0x1f, 0x8b, 0x08];

/// The start of an uncompressed bundle, from a host without gzip: the name of its first file.
const PLAIN_TAR_START: &[u8] = b"etcd-triage_";

impl Stream {
    /// Creates a stream that writes to `file`.
    pub(super) fn new(file: File) -> Self {
        Self { file, bytes: 0, full: false, lead: Some(Vec::new()) }
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        if self.bytes + bytes.len() as u64 > MAX_STREAM_BYTES {
            self.full = true;
            return Ok(());
        }
        self.bytes += bytes.len() as u64;
        self.file.write_all(bytes)
    }

    /// Flushes the file. If no bundle was found, returns the start of the first line received.
    pub(super) fn finish(&mut self) -> io::Result<String> {
        let noise = self.lead.take().unwrap_or_default();
        self.write(&noise)?;
        self.file.flush()?;
        Ok(String::from_utf8_lossy(&noise)
            .lines()
            .next()
            .unwrap_or_default()
            .chars()
            .take(80)
            .collect())
    }
}

impl Sink for Stream {
    fn take(&mut self, bytes: &[u8]) -> io::Result<()> {
        let Some(mut lead) = self.lead.take() else { return self.write(bytes) };
        lead.extend_from_slice(bytes);
        let begins = [GZIP_MAGIC, PLAIN_TAR_START]
            .iter()
            .filter_map(|mark| memchr::memmem::find(&lead, mark))
            .min();
        match begins {
            Some(at) => self.write(lead.get(at..).unwrap_or_default()),
            None if lead.len() > MAX_GREETING_BYTES => self.write(&lead),
            None => {
                self.lead = Some(lead);
                Ok(())
            }
        }
    }

    fn is_full(&self) -> bool {
        self.full
    }
}
