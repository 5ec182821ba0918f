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
    stream::metered::{Meter, Metered},
};

/// The running totals of one input: bytes read from its files, bytes produced and entries seen.
#[derive(Debug, Default)]
pub(super) struct Tally {
    counts: Arc<Counts>,
    /// Bytes read from the input. Overlapping archive entries are read more than once, so this is capped at [`Tally::input_len`].
    within: Meter,
    /// The length of the input, if known.
    whole: Option<u64>,
    /// The totals of all entries that are read in parallel, if this tally counts one of them.
    together: Option<Arc<Together>>,
    /// The nesting depth of the archive being counted; 0 for the input itself.
    depth: usize,
}

#[derive(Debug, Default)]
struct Counts {
    /// Bytes produced, summed over all layers of compression.
    out: AtomicU64,
    /// Entries seen, whether or not they were read.
    met: AtomicU64,
    /// The total length of the entries' paths, in bytes.
    paths: AtomicU64,
}

/// The totals of the entries that are read in parallel.
#[derive(Debug, Default)]
struct Together {
    counts: Counts,
    /// Whether any of the entries may have reached a limit of the input.
    is_spoiled: AtomicBool,
}

fn get(count: &AtomicU64) -> u64 {
    count.load(Ordering::Relaxed)
}

impl Counts {
    /// Returns a message if the limit on entries or on path bytes is exceeded.
    fn beyond(&self, limits: &Limits) -> Option<String> {
        if get(&self.met) > limits.entries as u64 {
            Some(format!("more than {} entries", limits.entries))
        } else if get(&self.paths) > limits.paths_bytes as u64 {
            Some(format!("the paths of its entries are longer than {} bytes together", limits.paths_bytes))
        } else {
            None
        }
    }
}

impl Tally {
    /// Creates the shared tally for a parallel read, starting from the entries and paths counted so far.
    pub(super) fn together(&self) -> Self {
        let counts = Counts::default();
        counts.met.store(get(&self.counts.met), Ordering::Relaxed);
        counts.paths.store(get(&self.counts.paths), Ordering::Relaxed);
        let together = Together { counts, is_spoiled: AtomicBool::new(false) };
        Self { together: Some(Arc::new(together)), depth: self.depth, ..Self::default() }
    }

    /// Creates the tally for one entry of a parallel read.
    pub(super) fn apart(&self) -> Self {
        Self { together: self.together.clone(), depth: self.depth, ..Self::default() }
    }

    /// Creates the tally for a nested archive. It shares the input's counters, which already include the archive's own bytes.
    pub(super) fn within_archive(&self) -> Self {
        Self {
            counts: Arc::clone(&self.counts),
            within: self.within.clone(),
            whole: self.whole,
            together: self.together.clone(),
            depth: self.depth + 1,
        }
    }

    /// The nesting depth of the archive being counted; 0 for the input itself.
    pub(super) fn depth(&self) -> usize {
        self.depth
    }

    /// Whether any entry of a parallel read may have reached a limit of the input.
    pub(super) fn is_spoiled(&self) -> bool {
        self.together.as_ref().is_some_and(|all| all.is_spoiled.load(Ordering::Relaxed))
    }

    /// Records the length of the input. Ignored for a nested archive, which is only a part of the input.
    pub(super) fn know(&mut self, whole: u64) {
        if self.depth == 0 {
            self.whole = Some(whole);
        }
    }

    /// Wraps a file of the input to count its bytes. A nested archive is not counted again.
    pub(super) fn over<R>(&self, limits: &Limits, file: R) -> Metered<Metered<R>> {
        if self.depth > 0 {
            return Meter::default().over(Meter::default().over(file));
        }
        self.within.over(limits.meter.over(file))
    }

    /// Wraps a stream to count its bytes in this tally only, not in the progress meter.
    pub(super) fn within<R>(&self, stream: R) -> Metered<R> {
        self.within.over(stream)
    }

    /// Returns the counter of bytes read from the input.
    pub(super) fn meter(&self) -> Meter {
        self.within.clone()
    }

    /// Counts one entry.
    pub(super) fn meet(&self) {
        self.count(|counts| &counts.met, 1);
    }

    /// Counts the path of an entry or a folder.
    pub(super) fn keep_path(&self, path: &str) {
        self.count(|counts| &counts.paths, path.len() as u64);
    }

    fn add(&self, bytes: u64) {
        self.count(|counts| &counts.out, bytes);
    }

    fn count(&self, which: impl Fn(&Counts) -> &AtomicU64, by: u64) {
        which(&self.counts).fetch_add(by, Ordering::Relaxed);
        if let Some(all) = &self.together {
            which(&all.counts).fetch_add(by, Ordering::Relaxed);
        }
    }

    /// Returns a message if any limit forbids reading more entries of this input.
    pub(super) fn is_full(&self, limits: &Limits) -> Option<String> {
        let Some(all) = &self.together else { return self.counts.beyond(limits).or_else(|| self.beyond(limits)) };
        if all.counts.beyond(limits).is_some() {
            all.is_spoiled.store(true, Ordering::Relaxed);
        }
        self.beyond(limits)
    }

    /// Returns a message if the limit on total size or on compression ratio is exceeded.
    pub(super) fn beyond(&self, limits: &Limits) -> Option<String> {
        if let Some(all) = &self.together {
            return self.beyond_apart(all, limits);
        }
        let (out, read) = (get(&self.counts.out), self.within.bytes());
        let within = self.whole.map_or(read, |whole| whole.min(read));
        if out >= limits.total_bytes {
            Some(format!("more than {} bytes come out of the input", limits.total_bytes))
        } else if within > 0 && out > limits.free_bytes && out / limits.ratio > within {
            Some(format!("the input unpacks to more than {} times its size, as no logs do", limits.ratio))
        } else {
            None
        }
    }

    /// Checks the byte limits for one entry of a parallel read. The check is conservative: one entry may exceed the ratio although the whole input does not.
    fn beyond_apart(&self, all: &Together, limits: &Limits) -> Option<String> {
        let (out, within) = (get(&self.counts.out), self.within.bytes());
        let grows = within > 0 && out / limits.ratio > within;
        if grows || get(&all.counts.out) >= limits.total_bytes {
            all.is_spoiled.store(true, Ordering::Relaxed);
        }
        self.is_spoiled().then(|| "a limit of the input is near".to_owned())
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
    beyond: Option<String>,
    /// Whether a downstream reader adds these bytes to the tally.
    is_counted_within: bool,
}

impl<'r> Counted<'r> {
    pub(super) fn new(from: &'r mut dyn Read, tally: &'r Tally, limits: &'r Limits, sha256: bool) -> Self {
        let sha = sha256.then(Sha256::new);
        Self { from, crc: crc32fast::Hasher::new(), sha, length: 0, tally, limits, beyond: None, is_counted_within: false }
    }

    /// Sets whether a downstream reader, such as an archive reader, adds these bytes to the tally instead.
    pub(super) fn leave_count(&mut self, is_counted_within: bool) {
        self.is_counted_within = is_counted_within;
    }

    /// The number of bytes read so far.
    pub(super) fn length(&self) -> u64 {
        self.length
    }

    /// The message of the limit that stopped the reader, if any.
    pub(super) fn beyond(&self) -> Option<&str> {
        self.beyond.as_deref()
    }

    /// Reads to the end, and returns a message if a limit stopped the reader first.
    pub(super) fn drain(mut self) -> Option<String> {
        // An error in the stream itself is detected at the next header.
        let _ = self.skip();
        self.beyond
    }

    /// Reads to the end. Usually nothing is left, so a small read is tried before setting up a large buffer.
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
    pub(super) fn sums(self) -> (u32, Option<Sha256>) {
        (self.crc.finalize(), self.sha)
    }
}

impl Read for Counted<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.beyond.is_none() {
            self.beyond = match self.length > self.limits.entry_bytes {
                true => Some(format!("it is longer than {} bytes", self.limits.entry_bytes)),
                false => self.tally.beyond(self.limits),
            };
        }
        if let Some(why) = &self.beyond {
            return Err(io::Error::other(why.clone()));
        }
        let n = self.from.read(into)?;
        let bytes = into.get(..n).unwrap_or_default();
        self.crc.update(bytes);
        if let Some(sha) = &mut self.sha {
            sha.update(bytes);
        }
        self.length += n as u64;
        if !self.is_counted_within {
            self.tally.add(n as u64);
        }
        Ok(n)
    }
}
