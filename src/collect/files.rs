//! Reads the host files that the plan lists: small files and logs, including compressed logs.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: files of the host that the plan names are read here"
)]

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    sync::mpsc::{Receiver, RecvTimeoutError, sync_channel},
    time::Duration,
};

const BLOCK_BYTES: usize = 64 * 1024;

const MAX_QUEUED_BLOCKS: usize = 4;

/// A message from the reader thread.
pub(super) enum Part {
    /// Bytes of a file.
    Bytes(Vec<u8>),
    /// Older content was skipped because of the size limit.
    OlderLeftOut,
    /// A file could not be read completely. The string is a message prefix: `NAME: ` for a log,
    /// otherwise empty.
    Failed(String, io::Error),
}

/// Reads files on a separate thread. A read can hang forever, for example on a dead NFS server; the
/// thread is then abandoned.
pub(super) struct BackgroundReader {
    parts: Receiver<Part>,
}

/// A file and the offset to start reading at.
#[derive(Debug, PartialEq, Eq)]
struct FileTail {
    file: String,
    from: u64,
}

/// Returns the parts of `files`, given oldest first, that contain the last `max_bytes` bytes.
fn select_tails(files: Vec<String>, max_bytes: u64, length: impl Fn(&str) -> u64) -> Vec<FileTail> {
    let (mut left, mut stretches) = (max_bytes, Vec::new());
    for file in files.into_iter().rev() {
        if left == 0 {
            break;
        }
        let size = length(&file);
        let is_packed = file.ends_with(".gz");
        // Logs compress to a tenth or less. The lower ratio errs on the side of reading one file
        // too many.
        let (bytes, from) = if is_packed {
            (size.saturating_mul(MIN_COMPRESSION_RATIO), 0)
        } else {
            (size, size.saturating_sub(left))
        };
        left = left.saturating_sub(bytes);
        stretches.push(FileTail { file, from });
    }
    stretches.reverse();
    stretches
}

/// A lower bound on the compression ratio of a log.
const MIN_COMPRESSION_RATIO: u64 = 4;

impl BackgroundReader {
    /// Starts reading small files, up to `max_bytes` of each.
    pub(super) fn small_files(files: Vec<String>, max_bytes: u64) -> Self {
        let (send, parts) = sync_channel(MAX_QUEUED_BLOCKS);
        std::thread::spawn(move || {
            let (text, error) = contents(&files, max_bytes);
            // The receiver is gone if the read timed out.
            let _ = send.send(Part::Bytes(text));
            let _ = error.map(|error| send.send(Part::Failed(String::new(), error)));
        });
        Self { parts }
    }

    /// Starts reading logs: completely, or only the last `last` bytes.
    pub(super) fn logs(files: Vec<String>, last: Option<u64>) -> Self {
        let (send, parts) = sync_channel(MAX_QUEUED_BLOCKS);
        std::thread::spawn(move || {
            let length = |file: &str| {
                std::fs::metadata(file).map(|metadata| metadata.len()).unwrap_or_default()
            };
            let count = files.len();
            let stretches = select_tails(files, last.unwrap_or(u64::MAX), length);
            let is_cut =
                stretches.len() < count || stretches.iter().any(|stretch| stretch.from > 0);
            if is_cut && send.send(Part::OlderLeftOut).is_err() {
                return;
            }
            for FileTail { file, from } in stretches {
                let read = read(&file, from, &mut |bytes| send.send(Part::Bytes(bytes)).is_ok());
                let has_receiver = match read {
                    Ok(has_receiver) => has_receiver,
                    Err(error) => send.send(Part::Failed(format!("{file}: "), error)).is_ok(),
                };
                if !has_receiver {
                    return;
                }
            }
        });
        Self { parts }
    }

    /// Returns the next part, or `None` at the end. Fails if nothing arrives within `time`.
    pub(super) fn next_within(&self, time: Duration) -> Result<Option<Part>, RecvTimeoutError> {
        match self.parts.recv_timeout(time) {
            Ok(part) => Ok(Some(part)),
            Err(RecvTimeoutError::Disconnected) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// Returns the concatenated contents of `files`, with name headers if there are several, and the
/// first error.
pub(super) fn contents(files: &[String], cap: u64) -> (Vec<u8>, Option<io::Error>) {
    let (mut text, mut failed) = (Vec::new(), None);
    for file in files {
        let mut content = Vec::new();
        match File::open(file).and_then(|open| open.take(cap).read_to_end(&mut content)) {
            Err(error) => {
                failed.get_or_insert(error);
            }
            Ok(_) => {
                if files.len() > 1 {
                    text.extend_from_slice(format!("==> {file} <==\n").as_bytes());
                }
                // The kernel puts NULs between the words of a command line.
                if file.ends_with("/cmdline") {
                    content.iter_mut().filter(|byte| **byte == 0).for_each(|byte| *byte = b' ');
                }
                text.append(&mut content);
            }
        }
    }
    (text, failed)
}

/// Reads a file from the start or, if `from` is not 0, from the first line break after that offset.
/// Returns false once `take` does. Adds a missing final newline, because another file may follow.
fn read(file: &str, from: u64, take: &mut dyn FnMut(Vec<u8>) -> bool) -> io::Result<bool> {
    let mut open = File::open(file)?;
    if !open.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    open.seek(SeekFrom::Start(from))?;
    let mut reader: Box<dyn Read> = if file.ends_with(".gz") {
        Box::new(flate2::read::MultiGzDecoder::new(io::BufReader::new(open)))
    } else {
        Box::new(open)
    };
    let (mut last, mut is_in_line) = (b'\n', from > 0);
    loop {
        let mut block = vec![0; BLOCK_BYTES];
        let length = match reader.read(&mut block) {
            Ok(length) => length,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(error),
        };
        block.truncate(length);
        if is_in_line {
            let Some(at) = memchr::memchr(b'\n', &block) else {
                if length == 0 { break } else { continue }
            };
            block.drain(..=at);
            is_in_line = false;
            if block.is_empty() {
                continue;
            }
        }
        let Some(end) = block.last().copied() else { break };
        last = end;
        if !take(block) {
            return Ok(false);
        }
    }
    Ok(last == b'\n' || take(b"\n".to_vec()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_many_files_those_are_read_that_hold_the_end() {
        let length = |file: &str| if file.ends_with(".gz") { 10 } else { 100 };
        let selected = |most| {
            let files = ["a.gz", "b.gz", "c", "d"].map(str::to_owned).to_vec();
            select_tails(files, most, length)
                .into_iter()
                .map(|s| format!("{} {}", s.file, s.from))
                .collect::<Vec<_>>()
        };
        assert_eq!(selected(30), ["d 70"]);
        assert_eq!(selected(130), ["c 70", "d 0"]);
        assert_eq!(selected(230), ["b.gz 0", "c 0", "d 0"]);
        assert_eq!(selected(u64::MAX), ["a.gz 0", "b.gz 0", "c 0", "d 0"]);
    }

    #[test]
    fn a_file_is_read_from_the_next_line_on() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("etcd.log");
        std::fs::write(&file, "first\nsecond\nthird").unwrap();
        let read_from = |from| {
            let mut out = Vec::new();
            read(&file.to_string_lossy(), from, &mut |bytes| {
                out.extend(bytes);
                true
            })
            .unwrap();
            String::from_utf8(out).unwrap()
        };
        assert_eq!(read_from(0), "first\nsecond\nthird\n");
        assert_eq!(read_from(2), "second\nthird\n");
        assert_eq!(read_from(14), "");
    }
}
