//! Runs a program of the site for the recorder, and keeps its output in memory.

#![expect(clippy::disallowed_methods, reason = "the time limit of a program starts here")]

use std::{collections::BTreeMap, io, time::Instant};

use super::member::Command;
use crate::collect::{
    Stop,
    process::{self, Ended, Program, Sink},
};

const MAX_ERROR_BYTES: usize = 4096;

/// The output of a program, and how it ended.
#[derive(Debug)]
pub(super) struct Ran {
    pub output: String,
    /// The exit code, unless the program was ended or did not start.
    pub code: Option<i32>,
    /// The reason for a failure.
    pub error: String,
}

/// The environment of the programs, and the means to end them early.
#[derive(Clone, Debug)]
pub(super) struct Commands {
    pub env: BTreeMap<String, String>,
    pub stop: Stop,
}

impl Commands {
    /// Runs a command, and ends it when it has printed `max_bytes`.
    pub(super) fn run(&self, command: &Command, max_bytes: usize) -> Ran {
        let program = Program {
            file: &command.file,
            args: command.argv.get(1..).unwrap_or_default(),
            env: &self.env,
            merge_stderr: false,
            input: None,
            stop_message: None,
        };
        let [mut out, mut err] =
            [max_bytes, MAX_ERROR_BYTES].map(|max_bytes| Buffer { bytes: Vec::new(), max_bytes });
        let deadline = Instant::now() + command.timeout;
        let ended = process::run(&program, deadline, &self.stop, &mut out, &mut err);
        let said =
            String::from_utf8_lossy(&err.bytes).lines().next().unwrap_or_default().to_owned();
        let (code, error) = match ended {
            Ok(Ended::Exited(status)) if said.is_empty() => {
                (status.code(), process::failure(status, ""))
            }
            Ok(Ended::Exited(status)) => (status.code(), said),
            Ok(Ended::TimedOut | Ended::Stopped) => (None, "no answer in time".to_owned()),
            Ok(Ended::NotStarted(error)) | Err(error) => (None, error.to_string()),
        };
        Ran { output: String::from_utf8_lossy(&out.bytes).into_owned(), code, error }
    }
}

struct Buffer {
    bytes: Vec<u8>,
    max_bytes: usize,
}

impl Sink for Buffer {
    fn take(&mut self, bytes: &[u8]) -> io::Result<()> {
        let room = self.max_bytes.saturating_sub(self.bytes.len());
        self.bytes.extend_from_slice(bytes.get(..room).unwrap_or(bytes));
        Ok(())
    }

    fn is_full(&self) -> bool {
        self.bytes.len() >= self.max_bytes
    }
}
