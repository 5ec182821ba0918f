//! Reads the list of `--from`, one name at a time.

#![expect(clippy::disallowed_methods, reason = "a list of names is no evidence")]

use std::{
    ffi::OsStr,
    fs::File,
    io::{self, BufRead, BufReader, Chain, Cursor, Read},
    os::unix::ffi::OsStrExt,
    path::{Path, PathBuf},
};

use rustix::event::{PollFd, PollFlags, Timespec, poll};

use crate::text::{escape_path, without_errno};

/// The length of the longest path that Linux opens (`PATH_MAX`). A list with NUL as its separator
/// therefore has one within this many bytes.
const MAX_PATH_BYTES: usize = 4096;

/// Maximum length of a name, in bytes. A shorter name that is too long for a path gets its own
/// error line. A longer one ends the list, because it may never end itself.
const MAX_NAME_BYTES: usize = 32 << 10;

/// How long to wait for a NUL after the first newline. A shell's `printf` writes a name with a
/// newline in several parts.
const WAIT_FOR_NUL: Timespec = Timespec { tv_sec: 0, tv_nsec: 50_000_000 };

/// Maximum number of these waits, so that a slowly written list is answered soon.
const MAX_WAITS: usize = 4;

/// The first bytes of gzip, zip, xz, zstd, bzip2, 7z and rar.
const ARCHIVES: [&[u8]; 7] = [
    b"\x1f\x8b",
    b"PK\x03\x04",
    b"\xfd7zXZ",
    b"\x28\xb5\x2f\xfd",
    b"BZh91AY&SY",
    b"7z\xbc\xaf",
    b"Rar!\x1a",
];

/// A list of names that are separated by newlines or by NUL.
pub(super) struct List {
    /// The list's name, for messages.
    name: String,
    bytes: BufReader<Chain<Cursor<Vec<u8>>, io::Take<File>>>,
    separator: u8,
    /// The number of entries read, including empty ones.
    entries: u64,
}

impl List {
    /// Opens a file, or standard input for `-`, and waits for its first name.
    pub(super) fn open(path: &Path) -> Result<Self, String> {
        let is_stdin = path.as_os_str() == "-";
        let name = if is_stdin { "standard input".to_owned() } else { escape_path(path) };
        let unreadable = |error| format!("cannot read {name}: {}", without_errno(&error));
        let file = if is_stdin {
            rustix::io::fcntl_dupfd_cloexec(io::stdin(), 0).map(File::from).map_err(io::Error::from)
        } else {
            File::open(path)
        };
        let mut file = file.map_err(unreadable)?;
        let (beginning, has_ended) = read_beginning(&mut file).map_err(unreadable)?;
        // Windows PowerShell writes UTF-16 with `>`.
        if beginning.starts_with(b"\xff\xfe") || beginning.starts_with(b"\xfe\xff") {
            return Err(format!("--from: {name} is in UTF-16: convert it to UTF-8"));
        }
        // tar archives and etcd's own files have runs of zeros near their beginning.
        if ARCHIVES.iter().any(|magic| beginning.starts_with(magic))
            || beginning.windows(8).any(|bytes| bytes == [0; 8])
        {
            return Err(format!(
                "--from needs a list of names, but {name} is an archive or binary data: to analyze it, leave out --from"
            ));
        }
        let separator = if beginning.contains(&0) { 0 } else { b'\n' };
        let beginning = beginning.strip_prefix(b"\xef\xbb\xbf").unwrap_or(&beginning).to_vec();
        // A terminal would wait for more input after Ctrl-D.
        let rest = file.take(if has_ended { 0 } else { u64::MAX });
        let bytes = BufReader::new(Cursor::new(beginning).chain(rest));
        Ok(Self { name, bytes, separator, entries: 0 })
    }

    /// Waits for the next name. Empty entries are skipped.
    pub(super) fn next_name(&mut self) -> Result<Option<PathBuf>, String> {
        let list = &self.name;
        loop {
            let mut name = Vec::new();
            let mut limited = self.bytes.by_ref().take(MAX_NAME_BYTES as u64 + 1);
            match limited.read_until(self.separator, &mut name) {
                Ok(0) => return Ok(None),
                Ok(_) => self.entries += 1,
                Err(error) => return Err(format!("cannot read {list}: {}", without_errno(&error))),
            }
            let entry = self.entries;
            name.pop_if(|last| *last == self.separator);
            if name.len() > MAX_NAME_BYTES {
                return Err(format!(
                    "--from: entry {entry} of {list} is too long for a file name, so the rest was not read"
                ));
            }
            if name.contains(&0) {
                return Err(format!(
                    "--from: entry {entry} of {list} has a NUL, so the rest was not read: separate all names by newlines, or all by NUL"
                ));
            }
            if self.separator == b'\n' {
                name.pop_if(|last| *last == b'\r');
            }
            if !name.trim_ascii().is_empty() {
                return Ok(Some(self.path_of(&name)));
            }
        }
    }

    /// Drops the blanks that editors and spreadsheets leave at the end of a line, unless a file has
    /// them in its name.
    fn path_of(&self, name: &[u8]) -> PathBuf {
        let (exact, trimmed) = (Path::new(OsStr::from_bytes(name)), name.trim_ascii_end());
        let is_padded = self.separator == b'\n' && trimmed.len() < name.len() && !exact.exists();
        if is_padded { OsStr::from_bytes(trimmed).into() } else { exact.to_owned() }
    }
}

/// Reads enough to tell the separator. Also returns whether the list has ended.
fn read_beginning(file: &mut File) -> io::Result<(Vec<u8>, bool)> {
    let (mut beginning, mut waits) = (Vec::new(), 0);
    let mut block = [0; MAX_PATH_BYTES];
    while beginning.len() < MAX_PATH_BYTES && !beginning.contains(&0) {
        if beginning.contains(&b'\n') {
            waits += 1;
            let mut readable = [PollFd::new(&*file, PollFlags::IN)];
            if waits > MAX_WAITS || poll(&mut readable, Some(&WAIT_FOR_NUL))? == 0 {
                break;
            }
        }
        match file.read(&mut block)? {
            0 => return Ok((beginning, true)),
            length => beginning.extend(block.iter().take(length)),
        }
    }
    Ok((beginning, false))
}
