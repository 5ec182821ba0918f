//! The transcript of a trial: all that the lab did, and all that the operator read and pasted.

use std::{
    fs::File,
    io::Write,
    path::{Path, PathBuf},
    time::Instant,
};

/// The folder of a trial, with its open transcript.
pub(super) struct Transcript {
    pub(super) folder: PathBuf,
    file: File,
    begun: Instant,
}

impl Transcript {
    pub(super) fn begin(folder: &Path) -> Self {
        let file = File::create(folder.join("transcript.txt")).expect("a transcript can be made");
        Self { folder: folder.to_owned(), file, begun: Instant::now() }
    }

    /// Adds a line with the seconds since the beginning.
    pub(super) fn note(&self, line: &str) {
        self.quote(&format!("[{:>3} s] {line}\n", self.begun.elapsed().as_secs()));
    }

    /// Adds the output of a command, without its colours.
    pub(super) fn quote(&self, text: &str) {
        (&self.file).write_all(plain(text).as_bytes()).expect("the transcript can be written");
    }
}

/// Removes the escape sequences that colour a text.
pub(super) fn plain(text: &str) -> String {
    anstream::adapter::strip_str(text).to_string()
}
