//! Counts the bytes and entries read from an input and enforces the limits.

use std::{
    io::{self, Read},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

use sha2::{Digest as _, Sha256};

use super::{
    limits::Limits,
    source::Source,
    stream::metered::{Meter, Metered},
};
use crate::bundle::reason::{Reason, UnreadKind};

/// The kind of error with which [`Counted`] reports a limit.
pub(super) const LIMIT_ERROR: io::ErrorKind = io::ErrorKind::QuotaExceeded;

/// The running totals of one input: bytes read from its files, bytes produced and entries seen.
#[derive(Debug, Default)]
pub(super) struct Tally {
    counts: Arc<Counts>,
    /// Bytes read from the input. Overlapping archive entries are read more than once, so this is
    /// capped at [`Tally::input_len`].
    consumed: Meter,
    /// The length of the input, if known.
    input_len: Option<u64>,
    /// The totals of all entries that are read in parallel, if this tally counts one of them.
    shared: Option<Arc<SharedCounts>>,
    /// The nesting depth of the archive being counted; 0 for the input itself.
    depth: usize,
    /// The nested archive being counted.
    archive: Option<Source>,
}

#[derive(Debug, Default)]
struct Counts {
    /// Bytes produced, summed over all layers of compression.
    out: AtomicU64,
    /// The part of `out` that consists of zeros which etcd's own files are expected to have.
    zeros: AtomicU64,
    /// Entries seen, whether or not they were read.
    entries: AtomicU64,
    /// The total length of the entries' paths, in bytes.
    paths: AtomicU64,
}

/// The totals of the entries that are read in parallel.
#[derive(Debug, Default)]
struct SharedCounts {
    counts: Counts,
    /// Whether any of the entries may have reached a limit of the input.
    may_exceed_limit: AtomicBool,
}

fn get(count: &AtomicU64) -> u64 {
    count.load(Ordering::Relaxed)
}

impl Counts {
    /// Returns the bytes produced that count towards the compression ratio.
    fn growth(&self, limits: &Limits) -> u64 {
        get(&self.out).saturating_sub(get(&self.zeros).min(limits.zero_bytes))
    }

    /// Returns the reason if the limit on entries or on path bytes is exceeded.
    fn exceeded_limit(&self, limits: &Limits) -> Option<Reason> {
        if get(&self.entries) > limits.entries as u64 {
            Some(format!("more than {} entries", limits.entries).into())
        } else if get(&self.paths) > limits.paths_bytes as u64 {
            Some(
                format!(
                    "the paths of its entries are longer than {} bytes in total",
                    limits.paths_bytes
                )
                .into(),
            )
        } else {
            None
        }
    }
}

impl Tally {
    /// Creates the shared tally for a parallel read, starting from the entries and paths counted so
    /// far.
    pub(super) fn for_parallel_read(&self) -> Self {
        let counts = Counts::default();
        counts.entries.store(get(&self.counts.entries), Ordering::Relaxed);
        counts.paths.store(get(&self.counts.paths), Ordering::Relaxed);
        let together = SharedCounts { counts, may_exceed_limit: AtomicBool::new(false) };
        Self { shared: Some(Arc::new(together)), depth: self.depth, ..Self::default() }
    }

    /// Creates the tally for one entry of a parallel read.
    pub(super) fn for_entry(&self) -> Self {
        Self { shared: self.shared.clone(), depth: self.depth, ..Self::default() }
    }

    /// Creates the tally for a nested archive. It shares the input's counters, which already
    /// include the archive's own bytes.
    pub(super) fn for_nested_archive(&self, archive: &Source) -> Self {
        Self {
            counts: Arc::clone(&self.counts),
            consumed: self.consumed.clone(),
            input_len: self.input_len,
            shared: self.shared.clone(),
            depth: self.depth + 1,
            archive: Some(archive.clone()),
        }
    }

    /// Returns the nested archive being counted.
    pub(super) fn archive(&self) -> Option<Source> {
        self.archive.clone()
    }

    /// The nesting depth of the archive being counted; 0 for the input itself.
    pub(super) fn depth(&self) -> usize {
        self.depth
    }

    /// Whether any entry of a parallel read may have reached a limit of the input.
    pub(super) fn may_exceed_limit(&self) -> bool {
        self.shared.as_ref().is_some_and(|all| all.may_exceed_limit.load(Ordering::Relaxed))
    }

    /// Records the length of the input. Ignored for a nested archive, which is only a part of the
    /// input.
    pub(super) fn set_input_len(&mut self, length: u64) {
        if self.depth == 0 {
            self.input_len = Some(length);
        }
    }

    /// Wraps a file of the input to count its bytes. A nested archive is not counted again.
    pub(super) fn meter_file<R>(&self, limits: &Limits, file: R) -> Metered<Metered<R>> {
        if self.depth > 0 {
            return Meter::default().wrap(Meter::default().wrap(file));
        }
        self.consumed.wrap(limits.meter.wrap(file))
    }

    /// Wraps a stream to count its bytes in this tally only, not in the progress meter.
    pub(super) fn meter_stream<R>(&self, stream: R) -> Metered<R> {
        self.consumed.wrap(stream)
    }

    /// Returns the counter of bytes read from the input.
    pub(super) fn meter(&self) -> Meter {
        self.consumed.clone()
    }

    /// Counts one entry.
    pub(super) fn count_entry(&self) {
        self.count(|counts| &counts.entries, 1);
    }

    /// Counts the path of an entry or a folder.
    pub(super) fn count_path(&self, path: &str) {
        self.count(|counts| &counts.paths, path.len() as u64);
    }

    /// Exempts zeros that were already counted from the compression ratio.
    pub(super) fn count_expected_zeros(&self, bytes: u64) {
        self.count(|counts| &counts.zeros, bytes);
    }

    /// Counts bytes that were produced.
    pub(super) fn add(&self, bytes: u64) {
        self.count(|counts| &counts.out, bytes);
    }

    fn count(&self, which: impl Fn(&Counts) -> &AtomicU64, by: u64) {
        which(&self.counts).fetch_add(by, Ordering::Relaxed);
        if let Some(all) = &self.shared {
            which(&all.counts).fetch_add(by, Ordering::Relaxed);
        }
    }

    /// Returns the reason if any limit forbids reading more entries of this input.
    pub(super) fn exceeded_limit(&self, limits: &Limits) -> Option<Reason> {
        let Some(all) = &self.shared else {
            return self.counts.exceeded_limit(limits).or_else(|| self.exceeded_byte_limit(limits));
        };
        if all.counts.exceeded_limit(limits).is_some() {
            all.may_exceed_limit.store(true, Ordering::Relaxed);
        }
        self.exceeded_byte_limit(limits)
    }

    /// Returns the reason if the limit on total size or on compression ratio is exceeded.
    pub(super) fn exceeded_byte_limit(&self, limits: &Limits) -> Option<Reason> {
        if let Some(all) = &self.shared {
            return self.exceeded_byte_limit_in_parallel(all, limits);
        }
        let (out, read) = (get(&self.counts.out), self.consumed.bytes());
        let within = self.input_len.map_or(read, |whole| whole.min(read));
        let growth = self.counts.growth(limits);
        if out >= limits.total_bytes {
            Some(format!("more than {} bytes after unpacking", limits.total_bytes).into())
        } else if within > 0 && growth > limits.free_bytes && growth / limits.ratio > within {
            Some(UnreadKind::NeedsUnpacking.reason(format!(
                "the input unpacks to more than {} times its size; if you trust it, unpack it first",
                limits.ratio
            )))
        } else {
            None
        }
    }

    /// Checks the byte limits for one entry of a parallel read. The check is conservative: one
    /// entry may exceed the ratio although the whole input does not.
    fn exceeded_byte_limit_in_parallel(
        &self,
        all: &SharedCounts,
        limits: &Limits,
    ) -> Option<Reason> {
        let (growth, within) = (self.counts.growth(limits), self.consumed.bytes());
        let grows = within > 0 && growth / limits.ratio > within
            || get(&all.counts.zeros) > limits.zero_bytes;
        if grows || get(&all.counts.out) >= limits.total_bytes {
            all.may_exceed_limit.store(true, Ordering::Relaxed);
        }
        self.may_exceed_limit().then(|| "an input limit is nearly reached".into())
    }
}

/// A reader that counts and checksums its bytes, and fails when a limit is exceeded.
pub(super) struct Counted<'r> {
    from: &'r mut dyn Read,
    crc: crc32fast::Hasher,
    sha: Option<Sha256>,
    length: u64,
    tally: &'r Tally,
    limits: &'r Limits,
    exceeded_limit: Option<Reason>,
    /// Whether a downstream reader adds these bytes to the tally.
    is_counted_downstream: bool,
}

impl<'r> Counted<'r> {
    pub(super) fn new(
        from: &'r mut dyn Read,
        tally: &'r Tally,
        limits: &'r Limits,
        sha256: bool,
    ) -> Self {
        let sha = sha256.then(Sha256::new);
        Self {
            from,
            crc: crc32fast::Hasher::new(),
            sha,
            length: 0,
            tally,
            limits,
            exceeded_limit: None,
            is_counted_downstream: false,
        }
    }

    /// Sets whether a downstream reader, such as an archive reader, adds these bytes to the tally
    /// instead.
    pub(super) fn set_counted_downstream(&mut self, is_counted: bool) {
        self.is_counted_downstream = is_counted;
    }

    /// The number of bytes read so far.
    pub(super) fn length(&self) -> u64 {
        self.length
    }

    /// The message of the limit that stopped the reader, if any.
    pub(super) fn exceeded_limit(&self) -> Option<&Reason> {
        self.exceeded_limit.as_ref()
    }

    /// Reads to the end, and returns the reason if a limit stopped the reader first.
    pub(super) fn drain(mut self) -> Option<Reason> {
        // An error in the stream itself is detected at the next header.
        let _ = self.skip();
        self.exceeded_limit
    }

    /// Reads to the end. Usually nothing is left, so a small read is tried before setting up a
    /// large buffer.
    pub(super) fn skip(&mut self) -> io::Result<()> {
        loop {
            match self.read(&mut [0; 64]) {
                Ok(0) => return Ok(()),
                Ok(_) => return io::copy(self, &mut io::sink()).map(|_| ()),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// Returns the CRC-32, and the SHA-256 if it was requested.
    pub(super) fn checksums(self) -> (u32, Option<Sha256>) {
        (self.crc.finalize(), self.sha)
    }
}

impl Read for Counted<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.exceeded_limit.is_none() {
            self.exceeded_limit = match self.length > self.limits.entry_bytes {
                true => Some(format!("it is longer than {} bytes", self.limits.entry_bytes).into()),
                false => self.tally.exceeded_byte_limit(self.limits),
            };
        }
        if let Some(why) = &self.exceeded_limit {
            return Err(io::Error::new(LIMIT_ERROR, why.clone()));
        }
        let n = self.from.read(into)?;
        let bytes = into.get(..n).unwrap_or_default();
        self.crc.update(bytes);
        if let Some(sha) = &mut self.sha {
            sha.update(bytes);
        }
        self.length += n as u64;
        if !self.is_counted_downstream {
            self.tally.add(n as u64);
        }
        Ok(n)
    }
}
