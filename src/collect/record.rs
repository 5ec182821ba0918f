//! Writes a program's output to a file of the bundle, line by line, redacted and within a size
//! limit.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: evidence is written into the collection's own folder"
)]

use std::{
    borrow::Cow,
    fs::{self, File, OpenOptions},
    io::{self, BufReader, BufWriter, Read, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    sync::LazyLock,
};

use memchr::memmem::Finder;
use sha2::{Digest, Sha256};

use super::{
    Step,
    allowlist::{AnswerFilter, may_repeat_settings},
    client_errors::client_error,
    job_runs::job_run,
    newest_first::NewestFirst,
    plan::filters::{QUOTED_COMMANDS, remove_quoted_settings},
    process::Sink,
};
use crate::{
    catalog::messages::Landmarks,
    redact::{
        ConfigFilter, Redactor, filter_vars, is_figures_file, is_recording_file, is_vars_file,
    },
    text::hex,
};

/// The maximum length of a stored line. The analysis reads no more of a line than this.
const MAX_LINE_BYTES: usize = 256 * 1024;

/// The part of an output to keep, with its limit in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    /// The start of the output.
    Head(u64),
    /// The end of the output, which matters most in a log.
    Tail(u64),
    /// The newest lines of a newest-first output, stored in chronological order.
    Newest(u64),
    /// The newest lines about starts, stops and exits in a newest-first output, stored in
    /// chronological order.
    Landmarks(u64),
}

impl Keep {
    /// Returns the limit in bytes.
    pub fn cap(self) -> u64 {
        match self {
            Self::Head(cap) | Self::Tail(cap) | Self::Newest(cap) | Self::Landmarks(cap) => cap,
        }
    }

    /// Lowers the limit to at most `max_bytes`.
    pub(super) fn within(self, max_bytes: u64) -> Self {
        match self {
            Self::Head(cap) => Self::Head(cap.min(max_bytes)),
            Self::Tail(cap) => Self::Tail(cap.min(max_bytes)),
            Self::Newest(cap) => Self::Newest(cap.min(max_bytes)),
            Self::Landmarks(cap) => Self::Landmarks(cap.min(max_bytes)),
        }
    }
}

/// Receives an output and writes the part to keep.
pub(super) struct Recorder<'a> {
    path: PathBuf,
    keep: Keep,
    redactor: &'a std::cell::RefCell<Redactor>,
    landmarks: Option<&'a Landmarks>,
    /// Set if the file is etcd's configuration file.
    config: Option<ConfigFilter>,
    /// Whether the file is a member's `/debug/vars`.
    is_vars: bool,
    /// Whether the file holds the figures of one of etcd's own files.
    is_figures: bool,
    /// Whether the file is a recording.
    is_recording: bool,
    /// Whether the values that were withheld from etcd's settings are removed.
    may_repeat_settings: bool,
    /// Whether the lines are reduced to the runs of jobs.
    is_job_runs: bool,
    /// Whether the lines are reduced to the errors of services about etcd.
    is_client_errors: bool,
    /// Set if the output is an answer of systemd or of a container engine.
    answer: Option<AnswerFilter>,
    /// If not empty, only lines that contain one of these strings are kept.
    only: &'static [&'static str],
    line: Vec<u8>,
    /// The number of bytes dropped from the current line.
    dropped_bytes: u64,
    file: Option<BufWriter<File>>,
    /// The size of the current file. For `Keep::Tail`, `previous_bytes` is the size of the rotated
    /// file.
    current_bytes: u64,
    previous_bytes: Option<u64>,
    /// The total size, after redaction, of the lines that passed the filter.
    matched_bytes: u64,
    /// The buffer for newest-first output.
    newest_first: NewestFirst,
    full: bool,
    cut_lines: u64,
    /// The start of the output, used to detect permission errors.
    head: Vec<u8>,
}

/// A summary of the file that a `Recorder` wrote.
#[derive(Debug, Default)]
pub(super) struct Recorded {
    /// The size of the file, or 0 if none was written.
    pub bytes: u64,
    /// SHA-256 of the file.
    pub sha256: String,
    /// A description of how the output was truncated, if it was.
    pub truncated: Option<String>,
    /// The redacted start of the output.
    pub head: String,
}

/// The number of bytes at the start of an output that are searched for error messages.
const HEAD_BYTES: usize = 4096;

impl<'a> Recorder<'a> {
    pub(super) fn new(
        path: PathBuf,
        keep: Keep,
        redactor: &'a std::cell::RefCell<Redactor>,
        landmarks: Option<&'a Landmarks>,
    ) -> Self {
        Self {
            config: ConfigFilter::for_path(&path),
            is_vars: is_vars_file(&path),
            is_figures: is_figures_file(&path),
            is_recording: is_recording_file(&path),
            may_repeat_settings: may_repeat_settings(&path) && !is_figures_file(&path),
            path,
            keep,
            redactor,
            landmarks,
            is_job_runs: false,
            is_client_errors: false,
            answer: None,
            only: &[],
            line: Vec::new(),
            dropped_bytes: 0,
            file: None,
            current_bytes: 0,
            previous_bytes: None,
            matched_bytes: 0,
            newest_first: NewestFirst::default(),
            full: false,
            cut_lines: 0,
            head: Vec::new(),
        }
    }

    /// Applies the filters that the options of a step name.
    pub(super) fn filtered_for(mut self, step: &Step) -> Self {
        self.is_job_runs = step.has_option("runs");
        self.is_client_errors = step.has_option("errors");
        self.answer = AnswerFilter::of(step);
        self.only(step.line_filter())
    }

    /// Keeps only lines that contain one of `words`. An empty list keeps all lines.
    pub(super) fn only(mut self, words: &'static [&'static str]) -> Self {
        self.only = words;
        self
    }

    /// Processes the line that has just been completed.
    fn end_line(&mut self, newline: bool) -> io::Result<()> {
        let mut line = std::mem::take(&mut self.line);
        if let Some(answer) = &mut self.answer {
            self.dropped_bytes = 0;
            for kept in answer.lines(&String::from_utf8_lossy(&line)) {
                let clean = self.redactor.borrow_mut().line(kept.as_bytes()).into_owned();
                self.keep_line(&clean, true)?;
            }
            return Ok(());
        }
        if self.is_job_runs || self.is_client_errors {
            self.dropped_bytes = 0;
            let reduced = if self.is_job_runs { job_run(&line) } else { client_error(&line) };
            let Some(reduced) = reduced else { return Ok(()) };
            line = reduced.into_bytes();
        }
        if !self.only.is_empty() && quotes_command(&line) {
            self.dropped_bytes = 0;
            return Ok(());
        }
        if !self.only.is_empty() {
            remove_quoted_settings(&mut line);
        }
        if self.dropped_bytes > 0 {
            self.cut_lines += 1;
            line.extend_from_slice(
                format!("… [{} more bytes of this line were not kept]", self.dropped_bytes)
                    .as_bytes(),
            );
            self.dropped_bytes = 0;
        }
        let result = if matches!(self.keep, Keep::Newest(_) | Keep::Landmarks(_)) {
            self.hold_line(&line);
            Ok(())
        } else {
            let mut redactor = self.redactor.borrow_mut();
            let known = match &mut self.config {
                Some(config) => config.line(&line),
                None if self.is_vars => filter_vars(&line),
                None => Cow::Borrowed(&*line),
            };
            let clean = if self.is_figures {
                redactor.figure(&known)
            } else if self.is_recording {
                redactor.recording(&known)
            } else {
                redactor.line(&known)
            };
            drop(redactor);
            self.keep_line(&clean, newline)
        };
        line.clear();
        self.line = line;
        result
    }

    /// Whether a line passes the filters.
    fn is_wanted(&self, line: &[u8]) -> bool {
        // Keep journalctl's own `-- ` lines: they show the time range of its entries.
        let is_sought = self.only.is_empty() || line.starts_with(b"-- ");
        let has_word =
            || self.only.iter().any(|word| memchr::memmem::find(line, word.as_bytes()).is_some());
        let is_landmark =
            || self.landmarks.is_some_and(|landmarks| landmarks.may_be_landmark(line));
        (is_sought || has_word()) && (!matches!(self.keep, Keep::Landmarks(_)) || is_landmark())
    }

    fn without_withheld<'l>(&self, line: &'l [u8]) -> Cow<'l, [u8]> {
        if self.may_repeat_settings {
            self.redactor.borrow_mut().without_withheld(line)
        } else {
            Cow::Borrowed(line)
        }
    }

    fn append_to_head(&mut self, line: &[u8]) {
        let room = HEAD_BYTES.saturating_sub(self.head.len());
        self.head.extend_from_slice(line.get(..room.min(line.len())).unwrap_or_default());
        self.head.push(b'\n');
    }

    /// Buffers a line of newest-first output. The line is redacted later, when it is written.
    fn hold_line(&mut self, line: &[u8]) {
        if self.newest_first.bytes() == 0 {
            let clean = self.redactor.borrow_mut().line(line).into_owned();
            self.append_to_head(&clean);
        }
        // Once a line does not fit, drop all later ones too, or the log would have a gap.
        if self.full || !self.is_wanted(line) {
            return;
        }
        self.matched_bytes += line.len() as u64 + 1;
        if self.newest_first.bytes() + line.len() as u64 + 1 > self.keep.cap() {
            self.full = true;
        } else {
            self.newest_first.push(line);
        }
    }

    fn keep_line(&mut self, line: &[u8], newline: bool) -> io::Result<()> {
        if !self.is_wanted(line) {
            return Ok(());
        }
        let line = &*self.without_withheld(line);
        self.append_to_head(line);
        let size = line.len() as u64 + u64::from(newline);
        match self.keep {
            // These lines go to `hold_line` and never get here.
            Keep::Newest(_) | Keep::Landmarks(_) => Ok(()),
            Keep::Head(cap) => {
                self.matched_bytes += size;
                if self.current_bytes + size > cap {
                    self.full = true;
                    return Ok(());
                }
                self.write(line, newline)
            }
            Keep::Tail(cap) => {
                self.matched_bytes += size;
                if self.current_bytes > 0 && self.current_bytes + size > cap / 2 {
                    self.rotate()?;
                }
                self.write(line, newline)
            }
        }
    }

    /// Rotates the current file, which holds half of the limit, and discards the previous one.
    fn rotate(&mut self) -> io::Result<()> {
        if let Some(mut file) = self.file.take() {
            file.flush()?;
        }
        fs::rename(&self.path, older(&self.path))?;
        self.previous_bytes = Some(std::mem::take(&mut self.current_bytes));
        Ok(())
    }

    fn write(&mut self, line: &[u8], newline: bool) -> io::Result<()> {
        let file = match self.file.as_mut() {
            Some(file) => file,
            None => self.file.insert(BufWriter::new(create(&self.path)?)),
        };
        file.write_all(line)?;
        if newline {
            file.write_all(b"\n")?;
        }
        self.current_bytes += line.len() as u64 + u64::from(newline);
        Ok(())
    }

    /// Writes the remaining output and returns a summary.
    pub(super) fn finish(mut self) -> io::Result<Recorded> {
        if !self.line.is_empty() || self.dropped_bytes > 0 {
            self.end_line(false)?;
        }
        self.redactor.borrow_mut().start_file();
        let bytes = self.newest_first.bytes();
        let mut held = std::mem::take(&mut self.newest_first);
        if self.full {
            held.drop_partial_pem();
        }
        held.for_each_oldest_first(|line| {
            let clean = self.redactor.borrow_mut().line(line).into_owned();
            let clean = self.without_withheld(&clean);
            self.write(&clean, true)
        })?;
        self.redactor.borrow_mut().start_file();
        // The limit applies to the unredacted size, and a redaction marker can be shorter or longer
        // than the secret.
        if bytes > 0 {
            self.matched_bytes = self.current_bytes + u64::from(self.full);
        }
        if let Some(mut file) = self.file.take() {
            file.flush()?;
        }
        if self.previous_bytes.is_some() {
            self.join()?;
        }
        let head = String::from_utf8_lossy(&self.head).into_owned();
        let bytes = self.current_bytes;
        let (sha256, lines) =
            if bytes > 0 { (sha256_of(&self.path)?, self.cut_lines) } else { (String::new(), 0) };
        let cut = (bytes < self.matched_bytes).then(|| match self.keep {
            Keep::Head(_) => format!("the first {bytes} bytes were kept"),
            Keep::Tail(_) => format!("the last {bytes} of {} bytes were kept", self.matched_bytes),
            Keep::Newest(_) | Keep::Landmarks(_) => format!("the newest {bytes} bytes were kept"),
        });
        let long =
            (lines > 0).then(|| format!("{lines} lines were cut after {MAX_LINE_BYTES} bytes"));
        let truncated = match (cut, long) {
            (Some(cut), Some(long)) => Some(format!("{cut}; {long}")),
            (cut, long) => cut.or(long),
        };
        Ok(Recorded { bytes, sha256, truncated, head })
    }

    /// Concatenates the rotated file and the current one.
    fn join(&mut self) -> io::Result<()> {
        let older = older(&self.path);
        let mut all = OpenOptions::new().append(true).open(&older)?;
        let mut present = BufReader::new(File::open(&self.path)?);
        io::copy(&mut present, &mut all)?;
        fs::rename(&older, &self.path)?;
        self.current_bytes += self.previous_bytes.take().unwrap_or_default();
        Ok(())
    }
}

impl Sink for Recorder<'_> {
    fn take(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        while let Some(at) = memchr::memchr(b'\n', bytes) {
            let (line, rest) = bytes.split_at(at);
            self.extend(line);
            self.end_line(true)?;
            bytes = rest.get(1..).unwrap_or_default();
        }
        self.extend(bytes);
        Ok(())
    }

    fn is_full(&self) -> bool {
        self.full
    }
}

impl Recorder<'_> {
    fn extend(&mut self, part: &[u8]) {
        let room = MAX_LINE_BYTES.saturating_sub(self.line.len()).min(part.len());
        self.line.extend_from_slice(part.get(..room).unwrap_or_default());
        self.dropped_bytes += (part.len() - room) as u64;
    }
}

fn quotes_command(line: &[u8]) -> bool {
    static MARKS: LazyLock<Vec<Finder<'static>>> =
        LazyLock::new(|| QUOTED_COMMANDS.iter().map(|mark| Finder::new(*mark)).collect());
    MARKS.iter().any(|mark| mark.find(line).is_some())
}

fn older(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".older");
    name.into()
}

/// Creates a new file that only its owner can read.
pub(super) fn create(path: &Path) -> io::Result<File> {
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)
}

/// Returns the SHA-256 of a file in hex.
pub(super) fn sha256_of(path: &Path) -> io::Result<String> {
    let (mut file, mut sha, mut block) = (File::open(path)?, Sha256::new(), vec![0; 64 * 1024]);
    loop {
        match file.read(&mut block)? {
            0 => break,
            n => sha.update(block.get(..n).unwrap_or_default()),
        }
    }
    Ok(hex(&sha.finalize()))
}
