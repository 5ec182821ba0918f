//! Starts a worker process, reads its lines, and notices when it crashes or hangs.

use std::{
    fs,
    io::{self, BufRead, BufReader, Read},
    process::{Child, Command, Stdio},
    time::Duration,
};

use rustix::{
    event::{PollFd, PollFlags, Timespec, poll},
    io::Errno,
};

use crate::text::{escape, without_errno};

/// How long a worker may neither compute nor read. A hard NFS mount whose server is gone blocks for
/// ever; its client retries after 60 s (`timeo` in nfs(5)), so this allows several retries.
pub(super) const MAX_IDLE: Duration = Duration::from_secs(300);

/// The interval at which a silent worker is checked.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// Maximum length of a line, in bytes. The longest lines list the unread paths of an input, which
/// are limited to 32 MiB.
const MAX_LINE_BYTES: u64 = 256 << 20;

/// Maximum length of the quoted error output of a worker, in bytes.
const MAX_MESSAGE_BYTES: u64 = 500;

/// Why a worker gave no line. The text follows the name of the input.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error("was not analyzed, because no process could be started: {0}")]
    NotStarted(String),
    #[error("was not analyzed, because etcd-triage crashed on it: {0}")]
    Crashed(String),
    #[error("was not analyzed, because reading it was blocked for {} s", .0.as_secs())]
    Blocked(Duration),
}

/// A running worker. It is killed when this is dropped.
pub(super) struct Process<'a> {
    child: Child,
    output: BufReader<WatchedOutput<'a>>,
}

impl<'a> Process<'a> {
    /// Starts a worker. Reading from it fails once it was idle for `max_idle`, or `is_stopped`.
    pub(super) fn start(
        command: &mut Command,
        max_idle: Option<Duration>,
        is_stopped: &'a dyn Fn() -> bool,
    ) -> Result<Self, Failure> {
        let not_started = |error: io::Error| Failure::NotStarted(without_errno(&error));
        let (reader, writer) = io::pipe().map_err(not_started)?;
        let child = command.stdout(writer).stderr(Stdio::piped()).spawn().map_err(not_started);
        // The command keeps its end of the pipe open, which would hide the end of the worker.
        command.stdout(Stdio::null());
        let child = child?;
        let pid = child.id();
        let output = WatchedOutput { reader, pid, max_idle, is_blocked: false, is_stopped };
        Ok(Self { child, output: BufReader::with_capacity(64 << 10, output) })
    }

    /// Returns the next line, with its newline.
    pub(super) fn read_line(&mut self) -> Result<Vec<u8>, Failure> {
        let mut line = Vec::new();
        let read = self.output.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut line);
        if read.is_ok() && line.ends_with(b"\n") { Ok(line) } else { Err(self.failure()) }
    }

    /// Ends the worker, and returns what is known about its failure.
    pub(super) fn failure(&mut self) -> Failure {
        let _ = self.child.kill();
        let output = self.output.get_ref();
        if let Some(idle) = output.max_idle.filter(|_| output.is_blocked) {
            return Failure::Blocked(idle);
        }
        let status = self.child.wait().map_or_else(|e| without_errno(&e), |end| end.to_string());
        let mut message = Vec::new();
        if let Some(stderr) = self.child.stderr.take() {
            let _ = stderr.take(MAX_MESSAGE_BYTES).read_to_end(&mut message);
        }
        let message = String::from_utf8_lossy(&message);
        // Rust's advice about backtraces does not apply to a worker.
        let lines = message.lines().filter(|line| !line.is_empty() && !line.starts_with("note: "));
        let mut parts = vec![lines.collect::<Vec<_>>().join(" "), status];
        parts.retain(|part| !part.is_empty());
        Failure::Crashed(escape(&parts.join("; ")).to_string())
    }
}

impl Drop for Process<'_> {
    fn drop(&mut self) {
        let _ = self.child.kill();
        // A process that is blocked in the kernel may never end.
        if !self.output.get_ref().is_blocked {
            let _ = self.child.wait();
        }
    }
}

/// The standard output of a worker.
struct WatchedOutput<'a> {
    reader: io::PipeReader,
    pid: u32,
    max_idle: Option<Duration>,
    is_blocked: bool,
    is_stopped: &'a dyn Fn() -> bool,
}

impl Read for WatchedOutput<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let interval = Timespec::try_from(CHECK_INTERVAL).map_err(io::Error::other)?;
        // Checks are counted instead of reading a clock, so a pause by Ctrl-Z is not idle time.
        let (mut idle, mut before) = (Duration::ZERO, None);
        while !(self.is_stopped)() {
            match poll(&mut [PollFd::new(&self.reader, PollFlags::IN)], Some(&interval)) {
                Ok(0) | Err(Errno::INTR) => {}
                _ => return self.reader.read(into),
            }
            let now = activity(self.pid);
            let is_idle = now.is_some() && now == before;
            (idle, before) = (if is_idle { idle + CHECK_INTERVAL } else { Duration::ZERO }, now);
            if self.max_idle.is_some_and(|max_idle| idle >= max_idle) {
                self.is_blocked = true;
                break;
            }
        }
        Err(io::ErrorKind::TimedOut.into())
    }
}

/// Returns a text that changes whenever the process computes, reads or writes.
#[expect(clippy::disallowed_methods, reason = "the kernel's counters of a worker are no evidence")]
fn activity(pid: u32) -> Option<String> {
    let read = |name: &str| fs::read_to_string(format!("/proc/{pid}/{name}")).ok();
    Some(read("stat")? + &read("io").unwrap_or_default())
}

/// Runs a worker without inputs. Returns its error message if it refuses to work.
pub(super) fn check(command: &mut Command) -> Result<(), String> {
    let ended = command.output();
    let ended = ended.map_err(|e| format!("cannot start a process: {}", without_errno(&e)))?;
    if ended.status.success() {
        return Ok(());
    }
    let message = String::from_utf8_lossy(&ended.stderr);
    Err(message.trim().trim_start_matches("etcd-triage: ").to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the first line of a script that stands in for a worker, and the failure after it.
    #[expect(clippy::disallowed_methods, reason = "a shell stands in for a worker")]
    fn line_and_failure(script: &str) -> (Vec<u8>, String) {
        let mut command = Command::new("sh");
        let max_idle = Some(Duration::from_secs(1));
        let mut process =
            Process::start(command.args(["-c", script]), max_idle, &|| false).unwrap();
        (process.read_line().unwrap(), process.read_line().unwrap_err().to_string())
    }

    #[test]
    fn half_a_line_is_dropped_and_the_last_message_is_quoted() {
        let (line, failure) = line_and_failure("echo a; printf b; echo 'no memory' >&2; exit 101");
        assert_eq!(line, b"a\n");
        assert!(failure.ends_with("crashed on it: no memory; exit status: 101"), "{failure}");
    }

    #[test]
    fn a_blocked_worker_is_given_up_but_a_slow_one_is_not() {
        let slow = "for n in 1 2 3 4 5 6 7 8; do sleep 0.2; done; echo a; exec sleep 60";
        let (line, failure) = line_and_failure(slow);
        assert_eq!(line, b"a\n");
        assert!(failure.ends_with("blocked for 1 s"), "{failure}");
    }
}
