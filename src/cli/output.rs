//! Writes a command's data to stdout or a file, and its messages to stderr.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: standard output, standard error and output files are opened here"
)]

use std::{
    env, fmt,
    fs::File,
    io::{self, IsTerminal, Write},
    path::Path,
    sync::atomic::{AtomicBool, Ordering},
};

use anstream::AutoStream;
use clap::ColorChoice;
use encoding_rs::Encoding;

use super::{Exit, help::with_wide_colons, language, overwrite};
use crate::{render::wrap, text::escape_path, words::Words};

/// Minimum width of a report, in columns. The renderer applies the maximum.
const MIN_COLUMNS: usize = 40;
const PIPE_COLUMNS: usize = 100;

/// Moves the cursor to the start of the line and erases the line.
pub(super) const ERASE: &str = "\r\u{1b}[K";

/// Whether the terminal's last line is a status, which the next message must replace.
static HAS_STATUS: AtomicBool = AtomicBool::new(false);

/// An opened output file, or stdout.
pub(super) struct Destination {
    file: Option<File>,
    name: String,
}

/// The program's stdout and stderr, with the settings for colour, charset and language.
#[derive(Clone)]
pub(super) struct Output {
    color: ColorChoice,
    /// The terminal's charset if it is not UTF-8. Pipes and files always get UTF-8.
    charset: Option<&'static Encoding>,
    words: &'static Words,
}

impl Output {
    pub(super) fn new(color: ColorChoice, words: &'static Words) -> Self {
        Self { color, charset: language::charset(), words }
    }

    /// Prints clap's help, version or usage error.
    pub(super) fn print_clap_message(&self, error: &clap::Error) -> Exit {
        let localized = |help: String| {
            self.words.help.map_or(help.clone(), |words| with_wide_colons(&help, words))
        };
        // Nothing can be done about a closed output.
        if self.charset.is_none() && self.words.help.is_none() {
            let _ = error.print();
        } else if error.use_stderr() {
            self.write_stderr(&localized(error.render().to_string()));
        } else {
            let _ =
                self.data(|out| write!(out, "{}", localized(error.render().ansi().to_string())));
        }
        if error.use_stderr() { Exit::Usage } else { Exit::Ok }
    }

    /// Whether stdout is a terminal.
    pub(super) fn is_terminal(&self) -> bool {
        io::stdout().is_terminal()
    }

    /// Returns the terminal's width in columns. Pipes and files get a fixed width, so that their
    /// output is the same everywhere.
    pub(super) fn width(&self) -> usize {
        let columns = || env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
        if !io::stdout().is_terminal() {
            return PIPE_COLUMNS;
        }
        terminal_columns(io::stdout()).or_else(columns).unwrap_or(80).max(MIN_COLUMNS)
    }

    /// Returns the width for output to `file`, or to stdout if there is no file.
    pub(super) fn width_for(&self, file: Option<&Path>) -> usize {
        if file.is_some() { PIPE_COLUMNS } else { self.width() }
    }

    /// Opens the destination before any input is read. An existing file keeps its content until
    /// data is written. Refuses a file that is among the inputs in `read`.
    pub(super) fn open(&self, to: Option<&Path>, read: &[&Path]) -> Result<Destination, Exit> {
        let Some(path) = to else {
            return Ok(Destination { file: None, name: "standard output".to_owned() });
        };
        let name = escape_path(path);
        if overwrite::is_input(path, read) {
            return Err(self.usage_error(format!(
                "{name} is an input and would be overwritten: choose another file with -o"
            )));
        }
        match File::options().write(true).create(true).truncate(false).open(path) {
            Ok(file) => Ok(Destination { file: Some(file), name }),
            Err(error) => Err(self.report_write_error(&name, &error)),
        }
    }

    /// Writes data to stdout.
    pub(super) fn data(
        &self,
        write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> Result<(), Exit> {
        self.data_to(Destination { file: None, name: "standard output".to_owned() }, write)
    }

    /// Writes data to stdout or a file. A pipe closed by its reader is not an error.
    pub(super) fn data_to(
        &self,
        to: Destination,
        write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> Result<(), Exit> {
        let result = match to.file {
            Some(file) => to_file(file, write),
            None => self.to_stdout(write),
        };
        self.check_written(&to.name, result)
    }

    /// Like [`Self::data_to`], for output of any length, which is neither held nor searched for
    /// colours. `write` is told whether to use colours, and must write many whole lines at once.
    pub(super) fn stream_to(
        &self,
        to: Destination,
        write: impl FnOnce(&mut dyn Write, bool) -> io::Result<()>,
    ) -> Result<(), Exit> {
        let is_coloured = self.colours() != anstream::ColorChoice::Never;
        let result = match (to.file, self.charset.filter(|_| self.is_terminal())) {
            (Some(mut file), _) => empty(&file).and_then(|()| write(&mut file, false)),
            (None, Some(charset)) => write(&mut EncodedStdout(charset), is_coloured),
            (None, None) => write(&mut io::stdout().lock(), is_coloured),
        };
        self.check_written(&to.name, result)
    }

    fn check_written(&self, name: &str, result: io::Result<()>) -> Result<(), Exit> {
        match result {
            Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
                Err(self.report_write_error(name, &error))
            }
            _ => Ok(()),
        }
    }

    fn report_write_error(&self, name: &str, error: &io::Error) -> Exit {
        self.print_error(&format!("cannot write to {name}: {error}"));
        Exit::Output
    }

    fn colours(&self) -> anstream::ColorChoice {
        match self.color {
            ColorChoice::Always => anstream::ColorChoice::Always,
            ColorChoice::Never => anstream::ColorChoice::Never,
            ColorChoice::Auto => AutoStream::choice(&io::stdout()),
        }
    }

    fn to_stdout(&self, write: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        let choice = self.colours();
        if let Some(charset) = self.charset.filter(|_| io::stdout().is_terminal()) {
            let mut text = AutoStream::new(Vec::new(), choice);
            write(&mut text)?;
            return EncodedStdout(charset).write_all(&text.into_inner());
        }
        let mut out = AutoStream::new(
            Box::new(io::BufWriter::new(io::stdout().lock())) as Box<dyn Write>,
            choice,
        );
        write(&mut out)?;
        out.flush()
    }

    /// Copies a file to stdout, byte for byte.
    pub(super) fn copy_file(&self, path: &Path) -> Result<(), Exit> {
        let copied =
            File::open(path).and_then(|mut file| io::copy(&mut file, &mut io::stdout().lock()));
        copied.map(|_| ()).map_err(|error| self.report_write_error("standard output", &error))
    }

    /// Writes data to stderr, without colours. Used when stdout carries other data.
    pub(super) fn data_to_stderr(
        &self,
        write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> Result<(), Exit> {
        let mut out = anstream::StripStream::new(Vec::new());
        let _ = write(&mut out);
        self.write_stderr(&String::from_utf8_lossy(&out.into_inner()));
        Ok(())
    }

    /// Prints a progress line on stderr.
    pub(super) fn progress(&self, words: &str) {
        self.write_stderr(&format!("{words}\n"));
    }

    /// Shows a line on the terminal until the next status or message.
    pub(super) fn status(&self, words: &str) {
        // The lock keeps a signal's message from coming between the line and its mark.
        let stderr = io::stderr().lock();
        // A line that wraps cannot be erased, and Chinese terminals draw the ellipsis in two columns.
        let room = terminal_columns(&stderr).unwrap_or(80).saturating_sub(2);
        self.write_stderr(&wrap::cut(words, room));
        HAS_STATUS.store(true, Ordering::Relaxed);
    }

    /// Erases the status line, if there is one.
    pub(super) fn erase_status(&self) {
        self.write_stderr("");
    }

    /// Translates an English message and prints it as a line on stderr.
    pub(super) fn note(&self, words: &str) {
        self.progress(&self.words.translate(words));
    }

    /// Translates English messages and joins them into a list.
    pub(super) fn listed(&self, all: &[impl AsRef<str>]) -> String {
        let all: Vec<String> =
            all.iter().map(|words| self.words.translate(words.as_ref())).collect();
        all.join(self.words.marks.clause)
    }

    /// Prints a question on stderr, without a newline.
    pub(super) fn prompt(&self, words: &str) {
        self.write_stderr(words);
    }

    /// Prints an error or a warning on stderr, after the program's name.
    pub(super) fn print_error(&self, words: &str) {
        self.write_stderr(&format!("etcd-triage: {}\n", self.words.translate(words)));
    }

    /// Prints a usage error and returns its exit code.
    pub(super) fn usage_error(&self, error: impl fmt::Display) -> Exit {
        self.print_error(&error.to_string());
        Exit::Usage
    }

    /// Writes text to stderr in the terminal's charset, without a prefix or newline.
    pub(super) fn write_stderr(&self, text: &str) {
        let mut stderr = io::stderr().lock();
        // Nothing can be done about a closed stderr.
        if HAS_STATUS.swap(false, Ordering::Relaxed) {
            let _ = stderr.write_all(ERASE.as_bytes());
        }
        let _ = match self.charset.filter(|_| stderr.is_terminal()) {
            Some(charset) => stderr.write_all(&language::encoded(text, charset)),
            None => stderr.write_all(text.as_bytes()),
        };
    }
}

/// Writes whole characters to a terminal that has another charset than UTF-8.
struct EncodedStdout(&'static Encoding);

impl Write for EncodedStdout {
    fn write(&mut self, text: &[u8]) -> io::Result<usize> {
        io::stdout().write_all(&language::encoded(&String::from_utf8_lossy(text), self.0))?;
        Ok(text.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stdout().flush()
    }
}

fn empty(file: &File) -> io::Result<()> {
    // Devices and pipes cannot be truncated.
    if file.metadata()?.is_file() {
        file.set_len(0)?;
    }
    Ok(())
}

/// Replaces the content of a file, stripping colours.
fn to_file(file: File, write: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    empty(&file)?;
    let mut out = anstream::StripStream::new(Box::new(io::BufWriter::new(file)) as Box<dyn Write>);
    write(&mut out)?;
    out.flush()
}

/// Asks the terminal for its width. `COLUMNS` is a shell variable and is usually not exported.
fn terminal_columns(terminal: impl std::os::fd::AsFd) -> Option<usize> {
    let size = rustix::termios::tcgetwinsize(terminal).ok()?;
    Some(usize::from(size.ws_col)).filter(|columns| *columns > 0)
}
