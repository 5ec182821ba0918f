//! Limits on how much of an input is read. Sizes are counted while reading; the sizes in archive
//! headers are not trusted.

use super::{etcd_file::Spool, stdin_copy::StdinCopy, stream::metered::Meter};

/// Limits for reading inputs. Anything beyond a limit is skipped and listed in the report.
#[derive(Clone, Debug)]
pub struct Limits {
    /// Maximum number of entries in one input and its nested archives, read or not. A must-gather
    /// of a large cluster has about 20,000.
    pub entries: usize,
    /// Maximum length of a path, in bytes (Linux's `PATH_MAX`).
    pub path_bytes: usize,
    /// Maximum total length of all paths, in bytes; they stay in memory until the end. The 20,000
    /// paths of a must-gather take 3 MB.
    pub paths_bytes: usize,
    /// Maximum size of a tar entry's metadata (long names, PAX records), in bytes. A path has at
    /// most 4 KiB, an attribute 64 KiB.
    pub header_bytes: u64,
    /// Maximum number of bytes read of one line; the rest of the line is skipped. etcd's longest
    /// lines quote a request of 1.5 MiB.
    pub line_bytes: usize,
    /// Maximum size of one entry after decompression, in bytes.
    pub entry_bytes: u64,
    /// Maximum total size of all entries after decompression, in bytes.
    pub total_bytes: u64,
    /// Maximum compression ratio of an input, checked after [`Limits::free_bytes`]. With gzip, etcd
    /// logs reach 8 and a log that repeats one line a few hundred. gzip's maximum is 1032, which
    /// only data without content reaches.
    pub ratio: u64,
    /// The number of decompressed bytes allowed before the ratio is checked.
    pub free_bytes: u64,
    /// The number of zeros in an input's WAL and database files that [`Limits::ratio`] ignores. A
    /// WAL file is allocated as 64 MB of zeros, and a member keeps up to six and a spare.
    pub zero_bytes: u64,
    /// Maximum nesting depth of archives: 1 reads an archive inside a folder or archive, but no
    /// archive inside that one. Customers pack all files of a ticket, which may include per-node
    /// archives. Anything deeper is almost certainly an archive bomb.
    pub layers: usize,
    /// Maximum size of a nested zip archive that is buffered in memory, in bytes; a zip is read
    /// from its end. A larger one is read sequentially and then checked against its central
    /// directory. Up to [`Limits::threads`] buffers exist at once.
    pub held_bytes: u64,
    /// Maximum size of a packed database that is held in memory, without its trailing zeros, in
    /// bytes. A larger one needs [`Limits::spool`].
    pub database_bytes: u64,
    /// The file into which larger databases are unpacked.
    pub spool: Spool,
    /// The copy of standard input, for a second reading.
    pub stdin: StdinCopy,
    /// Maximum size of the log lines that are sorted in memory, in bytes. More of them need
    /// [`Limits::sort_spool`].
    pub sort_bytes: usize,
    /// The file through which more lines are sorted. It must not be a clone of another spool.
    pub sort_spool: Spool,
    /// Whether to compute the SHA-256 of each entry. This takes as long as reading a log, so it is
    /// only used to verify a bundle.
    pub sha256: bool,
    /// The number of entries of a folder or zip archive that are read in parallel. With 1,
    /// decompression also runs on the reading thread. Affects only the speed, never the result.
    pub threads: usize,
    /// Counts the bytes read from the input's files, for progress reporting.
    pub meter: Meter,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            entries: 100_000,
            path_bytes: 4096,
            paths_bytes: 32 << 20,
            header_bytes: 1 << 20,
            line_bytes: 256 * 1024,
            entry_bytes: 32 << 30,
            total_bytes: 64 << 30,
            ratio: 500,
            free_bytes: 64 << 20,
            zero_bytes: 4 << 30,
            layers: 2,
            held_bytes: 16 << 20,
            database_bytes: 8 << 20,
            spool: Spool::default(),
            stdin: StdinCopy::default(),
            sort_bytes: 16 << 20,
            sort_spool: Spool::default(),
            sha256: false,
            threads: 1,
            meter: Meter::default(),
        }
    }
}
