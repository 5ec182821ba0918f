//! Opens the inputs: folders, `.tar` (plain or compressed), `.zip`, single files and standard
//! input.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: files and standard input are opened here"
)]

use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs::{self, File, FileType},
    io::{self, Read, Seek, SeekFrom},
    os::unix::fs::{FileTypeExt, OpenOptionsExt},
    path::{Path, PathBuf},
};

use rustix::fs::OFlags;

use super::{
    archive::{compression::Compression, tarball::read_tar, zip_file::read_zip},
    decode::{
        file_type::{detect_office_document, is_empty_tar, is_html_document, is_tar},
        lines::Lines,
    },
    limits::Limits,
    parallel::{Opened, read_parallel},
    stream::{
        metered::Meter,
        peek::peek,
        random_access::Bytes,
        read_ahead::{read_in_background, read_inline},
    },
    walk::{Contents, EntryParser, Walk},
};
use crate::bundle::reason::{Reason, UnreadKind};
use crate::{
    storage,
    text::{escape_path, without_errno},
};

/// An input to analyse.
#[derive(Clone, Debug)]
pub enum Input {
    /// A single file or `.tar` on standard input, plain or compressed.
    Stdin,
    /// A folder, an archive or a single file.
    Path(PathBuf),
    /// In-memory entries, as path and content. Used for the example cases on a rule's page.
    Memory(Vec<(String, Vec<u8>)>),
}

/// Why an input could not be opened at all.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The file or folder could not be opened.
    #[error("cannot open {path}: {why}")]
    Path {
        /// The path as the user gave it.
        path: String,
        /// The operating system's error message.
        why: String,
    },
    /// The path is neither a file nor a folder.
    #[error(
        "{path} is neither a file nor a folder: give a folder, an archive (.tar.gz, .tar.xz, .tar, .zip) or a text file"
    )]
    Kind {
        /// The path as the user gave it.
        path: String,
    },
    /// The input has an unsupported archive format.
    #[error("{path} is {what}, which is not read: {hint}")]
    Form {
        /// The path as the user gave it.
        path: String,
        /// The detected format.
        what: &'static str,
        /// Advice for the user.
        hint: &'static str,
    },
    /// A bundle of a format that this version does not know.
    #[error("{path} {why}")]
    Format {
        /// The path of the bundle's manifest.
        path: String,
        /// The bundle's format, and the version of etcd-triage needed to read it.
        why: String,
    },
    /// The inputs belong to more than one cluster.
    #[error(
        "the inputs are from several clusters, but a report covers only one: analyze them separately\n{clusters}{hint}"
    )]
    Clusters {
        /// One line per cluster, listing its inputs as the user gave them.
        clusters: String,
        /// Advice for the user.
        hint: &'static str,
    },
    /// The archive is damaged from its beginning.
    #[error("{path} cannot be read as an archive: {why}")]
    Archive {
        /// The path as the user gave it.
        path: String,
        /// The archive reader's error message.
        why: String,
    },
}

impl Input {
    /// Reads all entries in one pass, calling `each` with the lines of every text entry and
    /// collecting its results.
    ///
    /// # Errors
    /// Fails if the input cannot be opened. Unreadable entries are listed in [`Contents::unread`]
    /// instead.
    pub fn read<T>(
        &self,
        limits: &Limits,
        each: &mut dyn FnMut(&mut Lines<'_>) -> T,
    ) -> Result<Contents<T>, OpenError> {
        self.walk(Walk::new(limits, EntryParser::Sequential(each)))
    }

    /// Like [`Input::read`], but a single file is taken for a backup whatever its name is.
    pub(crate) fn read_backup<T>(
        &self,
        limits: &Limits,
        each: &mut dyn FnMut(&mut Lines<'_>) -> T,
    ) -> Result<Contents<T>, OpenError> {
        let mut walk = Walk::new(limits, EntryParser::Sequential(each));
        walk.is_backup = true;
        self.walk(walk)
    }

    /// Like [`Input::read`], but may read entries in parallel ([`Limits::threads`]).
    ///
    /// # Errors
    /// As [`Input::read`].
    pub fn read_at_once<T: Send>(
        &self,
        limits: &Limits,
        each: &(dyn Fn(&mut Lines<'_>) -> T + Sync),
    ) -> Result<Contents<T>, OpenError> {
        self.walk(Walk::new(limits, EntryParser::Parallel(each, read_parallel)))
    }

    fn walk<T>(&self, walk: Walk<'_, T>) -> Result<Contents<T>, OpenError> {
        match self {
            Input::Memory(entries) => Ok(read_memory(entries, walk)),
            Input::Stdin => read_stream(
                "standard input",
                walk.limits.meter.wrap(walk.limits.stdin.reader(FusedReader::new(io::stdin()))),
                None,
                walk,
            ),
            Input::Path(path) => read_path(path, walk),
        }
    }

    /// Returns the total size of the input's files on disk, if it is known before reading.
    pub fn bytes(&self) -> Option<u64> {
        match self {
            Input::Stdin | Input::Memory(_) => None,
            Input::Path(path) => Some(size_on_disk(path)),
        }
    }

    /// Returns the input's name as the user gave it, for messages.
    pub fn name(&self) -> String {
        match self {
            Input::Memory(_) => "memory".into(),
            Input::Stdin => "standard input".into(),
            Input::Path(path) => escape_path(path),
        }
    }
}

/// Returns the size of a file, or of all files below a folder. Skips symbolic links, which are not
/// read either.
fn size_on_disk(path: &Path) -> u64 {
    match fs::metadata(path) {
        Ok(kind) if kind.is_file() => kind.len(),
        Ok(kind) if kind.is_dir() => {
            let children = fs::read_dir(path).into_iter().flatten().flatten();
            children
                .filter(|child| child.file_type().is_ok_and(|kind| !kind.is_symlink()))
                .map(|child| size_on_disk(&child.path()))
                .sum()
        }
        _ => 0,
    }
}

/// A reader that keeps returning EOF after the first EOF. Otherwise a terminal would wait for more
/// input, and the user would have to press Ctrl-D twice.
struct FusedReader<R> {
    stream: R,
    at_eof: bool,
}

impl<R> FusedReader<R> {
    fn new(stream: R) -> Self {
        Self { stream, at_eof: false }
    }
}

impl<R: Read> Read for FusedReader<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.at_eof {
            return Ok(0);
        }
        let read = self.stream.read(into)?;
        self.at_eof = read == 0 && !into.is_empty();
        Ok(read)
    }
}

fn read_memory<T>(entries: &[(String, Vec<u8>)], mut walk: Walk<'_, T>) -> Contents<T> {
    for (path, bytes) in entries {
        walk.entry(path.as_bytes(), None, &mut bytes.as_slice());
    }
    walk.finish(false)
}

fn read_path<T>(path: &Path, mut walk: Walk<'_, T>) -> Result<Contents<T>, OpenError> {
    let open_error =
        |e: io::Error| OpenError::Path { path: escape_path(path), why: with_advice(&e) };
    let kind = fs::metadata(path).map_err(open_error)?;
    if kind.is_dir() {
        if let Some(inner) = fixture_input(path) {
            return read_path(&inner, walk);
        }
        fs::read_dir(path).map_err(open_error)?;
        read_folder(path, "", &mut walk);
        let contents = walk.finish(false);
        return if is_denied(&contents) {
            Err(OpenError::Path { path: escape_path(path), why: DENIED_FOLDER.to_owned() })
        } else {
            Ok(contents)
        };
    }
    if !kind.is_file() {
        // Named pipes and devices could be read, but a mistyped /dev/zero never ends.
        return Err(OpenError::Kind { path: escape_path(path) });
    }
    let mut file = File::open(path).map_err(open_error)?;
    let mut magic = Vec::new();
    file.by_ref().take(1024).read_to_end(&mut magic).map_err(open_error)?;
    let is_other = is_tar(&magic)
        || Compression::detect(&magic).is_some()
        || storage::detect(&magic).is_some();
    let is_zip = magic.starts_with(b"PK\x03\x04")
        || magic.starts_with(b"PK\x05\x06")
        || !is_other && ends_as_zip(&mut file);
    file.rewind().map_err(open_error)?;
    if detect_office_document(&magic).is_some() {
        let file = walk.tally.meter_file(walk.limits, file);
        return Ok(read_single_file(&escape_path(path), file, None, walk));
    }
    if is_zip {
        let file = Bytes::of_file(file).map_err(open_error)?;
        read_zip(&file, &mut walk)
            .map_err(|why| OpenError::Archive { path: escape_path(path), why: why.text })?;
        return Ok(walk.finish(false));
    }
    // The linker merges `File::try_clone` with the method of a socket, whose name would then be
    // among the symbols that security teams check.
    let copy = rustix::io::fcntl_dupfd_cloexec(&file, 0).map_err(io::Error::from);
    let bytes = copy.map(File::from).and_then(Bytes::of_file).map_err(open_error)?;
    let file = walk.limits.meter.wrap(file);
    read_stream(&escape_path(path), file, Some(bytes), walk)
}

/// The permission error with advice, for a file and for a folder. It is common because etcd's own
/// files are usually readable only by root.
const DENIED_FILE: &str = "Permission denied: run this as root (sudo), or get a readable copy";
const DENIED_FOLDER: &str =
    "Permission denied for all of its files: run this as root (sudo), or get a readable copy";

fn with_advice(error: &io::Error) -> String {
    if error.kind() == io::ErrorKind::PermissionDenied {
        DENIED_FILE.to_owned()
    } else {
        without_errno(error)
    }
}

/// Whether nothing was read and at least one file was denied to this user.
fn is_denied<T>(contents: &Contents<T>) -> bool {
    contents.entries.is_empty()
        && contents.nested.is_empty()
        && contents.unread.iter().any(|unread| unread.kind == UnreadKind::Denied)
}

/// Whether a file ends like a zip archive without a comment, regardless of any data prepended to
/// it.
fn ends_as_zip(file: &mut File) -> bool {
    let mut end = [0; 22];
    let is_read = file.seek(SeekFrom::End(-22)).is_ok() && file.read_exact(&mut end).is_ok();
    is_read && end.starts_with(b"PK\x05\x06") && end.ends_with(&[0, 0])
}

/// Returns the input of a stored fixture: a folder with `provenance.md` or `expected.json` next to
/// its `input`, `input.tar.gz` or `input.txt`. The fixture's other files are never evidence.
fn fixture_input(folder: &Path) -> Option<PathBuf> {
    let is_fixture =
        ["expected.json", "provenance.md"].iter().any(|name| folder.join(name).is_file());
    let inputs = ["input", "input.tar.gz", "input.txt", "input.tar", "input.zip"];
    inputs.iter().map(|name| folder.join(name)).find(|path| is_fixture && path.exists())
}

/// Reads a folder in name order. Symbolic links are not followed: a bundle unpacked from an
/// untrusted archive may link to anything.
fn read_folder<T>(folder: &Path, prefix: &str, walk: &mut Walk<'_, T>) {
    let (children, more) = match children(folder, walk.limits.entries) {
        Ok(children) => children,
        Err(error) => return walk.unread(prefix, reason_of(&error)),
    };
    for (name, kind) in children {
        if walk.is_full() {
            return;
        }
        let path = format!("{prefix}{}", name.to_string_lossy());
        let child = folder.join(&name);
        match kind {
            Ok(kind) if kind.is_dir() => read_folder(&child, &format!("{path}/"), walk),
            Ok(kind) if kind.is_file() => {
                let length = fs::symlink_metadata(&child).map_or(0, |file| file.len());
                walk.parallel_entry(path.as_bytes(), None, length, move |tally, limits| {
                    let bytes = open_file(&child)
                        .and_then(Bytes::of_file)
                        .map_err(|error| io::Error::other(reason_of(&error)))?;
                    Ok(Opened {
                        stream: Box::new(tally.meter_file(limits, bytes.reader_to_the_end())),
                        bytes: Some(bytes),
                    })
                });
            }
            Ok(kind) => {
                walk.unread(&path, UnreadKind::NoEvidence.reason(describe_special_file(kind)))
            }
            Err(error) => walk.unread(&path, reason_of(&error)),
        }
    }
    if more > 0 {
        walk.cut(prefix, format!("{more} more files of this folder were not read"));
    }
}

/// Returns the first `max_entries` children of a folder in name order, and the number of children
/// left out.
fn children(
    folder: &Path,
    max_entries: usize,
) -> io::Result<(BTreeMap<OsString, io::Result<FileType>>, u64)> {
    let (mut first, mut more) = (BTreeMap::new(), 0);
    for child in fs::read_dir(folder)? {
        let child = child?;
        first.insert(child.file_name(), child.file_type());
        if first.len() > max_entries {
            first.pop_last();
            more += 1;
        }
    }
    Ok((first, more))
}

/// Opens a regular file. Fails if it was replaced by a symbolic link or a pipe after it was listed.
fn open_file(path: &Path) -> io::Result<File> {
    let flags = OFlags::NOFOLLOW | OFlags::NONBLOCK;
    let file = File::options().read(true).custom_flags(flags.bits().cast_signed()).open(path)?;
    if file.metadata()?.is_file() {
        Ok(file)
    } else {
        Err(io::Error::other("it is no longer a file"))
    }
}

fn reason_of(error: &io::Error) -> Reason {
    Reason::of_error(error, UnreadKind::Other, without_errno(error))
}

fn describe_special_file(kind: FileType) -> &'static str {
    if kind.is_symlink() {
        "a symbolic link, which is not followed"
    } else if kind.is_fifo() {
        "a named pipe, not a file"
    } else if kind.is_socket() {
        "a socket, not a file"
    } else {
        "a device, not a file"
    }
}

/// Reads an input from its beginning to its end. `bytes` gives random access to it, if it is a file.
fn read_stream<T>(
    name: &str,
    from: impl Read + Send + 'static,
    bytes: Option<Bytes>,
    mut walk: Walk<'_, T>,
) -> Result<Contents<T>, OpenError> {
    // Bytes read ahead are counted only when consumed. Otherwise the point at which a limit cuts
    // the input would depend on timing.
    let read = Meter::default();
    let (head, stream) = peek(read.wrap(from));
    if let Some(error) = unsupported_format_error(name, &head) {
        return Err(error);
    }
    if is_tar(&head) || is_empty_tar(name, &head) {
        let stream = walk.tally.meter_stream(stream);
        read_tar(stream, &mut walk);
        return Ok(walk.finish(false));
    }
    if let Some(packing) = Compression::detect(&head) {
        let unpack = if walk.limits.threads > 1 { read_in_background } else { read_inline };
        let (inner, stream) =
            peek(unpack(Box::new(packing.decompress(stream)), read, walk.tally.meter()));
        if is_tar(&inner) || is_empty_tar(name, &inner) {
            read_tar(stream, &mut walk);
            return Ok(walk.finish(false));
        }
        if let Some(error) = unsupported_format_error(name, &inner) {
            return Err(error);
        }
        walk.wrapping = Some(packing.name());
        return Ok(read_single_file(name, stream, None, walk));
    }
    let stream = walk.tally.meter_stream(stream);
    Ok(read_single_file(name, stream, bytes, walk))
}

fn read_single_file<T>(
    name: &str,
    stream: impl Read,
    bytes: Option<Bytes>,
    mut walk: Walk<'_, T>,
) -> Contents<T> {
    let (head, mut stream) = peek(stream);
    if is_html_document(&head) {
        walk.unread(
            "input",
            "an HTML page: the site may have sent its login page instead of the file; download it \
             again",
        );
    }
    walk.single_file(name, &mut stream, bytes);
    if head.is_empty() && walk.has_nothing_to_report() {
        walk.unread("input", UnreadKind::NoEvidence.reason("it is empty"));
    }
    walk.finish(true)
}

fn unsupported_format_error(name: &str, head: &[u8]) -> Option<OpenError> {
    let (what, hint) = match head {
        [b'P', b'K', 3 | 5, 4 | 6, ..] => {
            ("a zip archive on a stream", "give it as a file: a zip is read from its end")
        }
        [b'7', b'z', 0xbc, 0xaf, ..] | [b'R', b'a', b'r', b'!', ..] => {
            ("a 7z or rar archive", "unpack it and give the folder")
        }
        _ => return None,
    };
    Some(OpenError::Form { path: name.to_owned(), what, hint })
}
