//! Runs one external program in its own process group, with a deadline, while draining both output
//! pipes.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: programs are started here, and their time is measured"
)]

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read, Write},
    os::{
        fd::{AsFd, OwnedFd},
        unix::process::{CommandExt, ExitStatusExt},
    },
    process::{Child, Command, ExitStatus, Stdio},
    sync::mpsc,
    time::{Duration, Instant},
};

use rustix::{
    event::{PollFd, PollFlags, Timespec, poll},
    process::{Pid, Signal, WaitId, WaitIdOptions, kill_process_group, waitid},
};

use super::stop::Stop;

/// How long a program may take to end after SIGTERM before it gets SIGKILL.
const GRACE: Duration = Duration::from_secs(1);

/// How long to wait for a program after SIGKILL. A process in uninterruptible sleep, for example on
/// a dead NFS server, does not exit and is left behind.
const KILL_WAIT: Duration = Duration::from_secs(1);

/// How long a pipe may stay open after the program has exited, since one of its children may hold
/// it.
const PIPE_LINGER: Duration = Duration::from_millis(500);

/// The longest sleep between checks for signals. A signal interrupts the sleep; this bounds the
/// delay for one that arrives just before it.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A program to run, with its arguments, environment and input.
#[derive(Clone, Debug)]
pub(super) struct Program<'a> {
    /// The resolved path of the executable.
    pub file: &'a std::path::Path,
    /// Its arguments.
    pub args: &'a [String],
    /// All of its environment.
    pub env: &'a BTreeMap<String, String>,
    /// Whether standard error is merged into standard output.
    pub merge_stderr: bool,
    /// The data for standard input. Without it, standard input is `/dev/null`.
    pub input: Option<&'a [u8]>,
    /// The message written to standard input at the deadline or on a stop request, and the time the
    /// program then gets to exit.
    pub stop_message: Option<(&'a [u8], Duration)>,
}

/// How a program ended.
#[derive(Debug)]
pub(super) enum Ended {
    /// The program exited by itself, or by a signal that the collector did not send.
    Exited(ExitStatus),
    /// It did not end in time.
    TimedOut,
    /// The collection was stopped by a signal.
    Stopped,
    /// It could not be started.
    NotStarted(io::Error),
}

/// Receives the output of a program.
pub(super) trait Sink {
    /// Consumes a chunk of output. An error means that it could not be written, and terminates the
    /// program.
    fn take(&mut self, bytes: &[u8]) -> io::Result<()>;
    /// Whether the sink accepts no more output. The program is then terminated.
    fn is_full(&self) -> bool {
        false
    }
    /// Whether the program has made enough progress to get a grace period at the deadline.
    fn has_progress(&self) -> bool {
        true
    }
}

/// Runs a program until it ends, or until `deadline`.
///
/// # Errors
/// Returns the error of a sink, usually a full output disk.
pub(super) fn run(
    program: &Program<'_>,
    deadline: Instant,
    stop: &Stop,
    out: &mut dyn Sink,
    err: &mut dyn Sink,
) -> io::Result<Ended> {
    let mut command = Command::new(program.file);
    command.args(program.args).env_clear().envs(program.env);
    command
        .stdin(if program.input.is_some() { Stdio::piped() } else { Stdio::null() })
        .process_group(0);
    let (mut child, pipes) = match start(command, program.merge_stderr) {
        Ok(started) => started,
        Err(error) => return Ok(Ended::NotStarted(error)),
    };
    let (sender, receiver) = mpsc::channel::<Vec<u8>>();
    if let (Some(mut pipe), Some(input)) = (child.stdin.take(), program.input) {
        let input = input.to_vec();
        // Write from a separate thread, because the program may print before it has read its input.
        // The thread ends when the program has read everything or has exited.
        std::thread::spawn(move || {
            let mut words = Ok(input);
            while words.is_ok_and(|words| pipe.write_all(&words).is_ok()) {
                // Keep the pipe open as long as a stop message may follow.
                words = receiver.recv();
            }
        });
    }
    let stop_message =
        program.stop_message.map(|(words, grace)| StopMessage { sender, words, grace });
    let result = supervise(&mut child, pipes, deadline, stop_message, stop, [out, err]);
    if !matches!(result, Ok(Ended::Exited(_))) {
        terminate(&mut child, stop);
    }
    result
}

/// Puts this process and its children in the idle I/O class with `ionice`. If that fails, they keep
/// their normal priority.
pub(super) fn lower_io_priority(ionice: Option<&std::path::Path>, env: &BTreeMap<String, String>) {
    let Some(ionice) = ionice else { return };
    let mut command = Command::new(ionice);
    command.args(["-c", "3", "-p", &std::process::id().to_string()]).env_clear().envs(env);
    let started = command
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .process_group(0)
        .spawn();
    let Ok(mut child) = started else { return };
    let begun = Instant::now();
    while !has_ended(&child) && begun.elapsed() < GRACE {
        wait_for(&None::<File>, &None::<File>, Duration::from_millis(5));
    }
    kill_group(&child);
    let _ = child.wait();
}

/// The standard output and standard error of a program.
type Pipes = [Option<File>; 2];

/// Starts a program. Consumes the command, because it holds the write end of the pipe when both
/// streams share one.
fn start(mut command: Command, joined: bool) -> io::Result<(Child, Pipes)> {
    if joined {
        let (reader, writer) = io::pipe()?;
        command.stdout(writer.try_clone()?).stderr(writer);
        return Ok((command.spawn()?, [Some(File::from(OwnedFd::from(reader))), None]));
    }
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let out = child.stdout.take().map(|pipe| File::from(OwnedFd::from(pipe)));
    let err = child.stderr.take().map(|pipe| File::from(OwnedFd::from(pipe)));
    Ok((child, [out, err]))
}

/// A message that asks a program to exit before it is terminated.
struct StopMessage<'a> {
    sender: mpsc::Sender<Vec<u8>>,
    words: &'a [u8],
    grace: Duration,
}

/// Reads both pipes until they are closed and the program has ended.
fn supervise(
    child: &mut Child,
    pipes: Pipes,
    mut deadline: Instant,
    mut stop_message: Option<StopMessage<'_>>,
    stop: &Stop,
    sinks: [&mut dyn Sink; 2],
) -> io::Result<Ended> {
    let mut stop_sent = false;
    let [mut out_pipe, mut err_pipe] = pipes;
    let [out, err] = sinks;
    let mut block = vec![0; 64 * 1024];
    let mut ended_at: Option<Instant> = None;
    loop {
        let now = Instant::now();
        if (stop.is_requested() || now >= deadline)
            && let Some(StopMessage { sender: say, words, grace }) = stop_message.take()
            && err.has_progress()
        {
            // A program that no longer reads its input is terminated after the grace period.
            let _ = say.send(words.to_vec());
            (stop_sent, deadline) = (true, stop.deadline(grace));
        }
        if stop.is_immediate() || stop.is_requested() && !stop_sent {
            return Ok(Ended::Stopped);
        }
        if ended_at.is_none() && has_ended(child) {
            ended_at = Some(now);
        }
        let are_closed = out_pipe.is_none() && err_pipe.is_none();
        if let Some(at) = ended_at
            && (are_closed || now.duration_since(at) >= PIPE_LINGER)
        {
            // The group leader is still a zombie, so the group ID cannot have been reused.
            kill_group(child);
            return child.wait().map(Ended::Exited);
        }
        if now >= deadline {
            return Ok(if stop.is_requested() { Ended::Stopped } else { Ended::TimedOut });
        }
        let slice = if are_closed { Duration::from_millis(5) } else { POLL_INTERVAL }
            .min(deadline.duration_since(now));
        wait_for(&out_pipe, &err_pipe, slice);
        drain(&mut out_pipe, out, &mut block)?;
        drain(&mut err_pipe, err, &mut block)?;
        if out.is_full() {
            terminate(child, stop);
            return child.wait().map(Ended::Exited);
        }
    }
}

/// Sleeps until a pipe is readable, a signal arrives or `slice` has passed.
fn wait_for(out: &Option<impl AsFd>, err: &Option<impl AsFd>, slice: Duration) {
    let mut fds: Vec<PollFd<'_>> = Vec::new();
    fds.extend(out.as_ref().map(|pipe| PollFd::new(pipe, PollFlags::IN)));
    fds.extend(err.as_ref().map(|pipe| PollFd::new(pipe, PollFlags::IN)));
    let slice = Timespec::try_from(slice).ok();
    // An interruption by a signal simply ends the sleep.
    let _ = poll(&mut fds, slice.as_ref());
}

/// Reads one block from a pipe without blocking. Closes the pipe at end of file.
fn drain(
    pipe: &mut Option<impl Read + AsFd>,
    sink: &mut dyn Sink,
    block: &mut [u8],
) -> io::Result<()> {
    let Some(open) = pipe.as_mut() else { return Ok(()) };
    let mut fds = [PollFd::new(open, PollFlags::IN)];
    let now = Timespec { tv_sec: 0, tv_nsec: 0 };
    if poll(&mut fds, Some(&now)).unwrap_or(0) == 0 {
        return Ok(());
    }
    match open.read(block) {
        Ok(0) => *pipe = None,
        Ok(n) => sink.take(block.get(..n).unwrap_or_default())?,
        Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
        Err(_) => *pipe = None,
    }
    Ok(())
}

/// Whether the program has exited. It is not reaped, so that its group ID stays valid.
fn has_ended(child: &Child) -> bool {
    let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
    pid_of(child).is_none_or(|pid| !matches!(waitid(WaitId::Pid(pid), options), Ok(None)))
}

fn pid_of(child: &Child) -> Option<Pid> {
    i32::try_from(child.id()).ok().and_then(Pid::from_raw)
}

fn kill_group(child: &Child) {
    if let Some(group) = pid_of(child) {
        // It is fine if the group no longer exists.
        let _ = kill_process_group(group, Signal::KILL);
    }
}

/// Terminates a program and its children with SIGTERM, then SIGKILL. A process that survives both
/// is left behind.
fn terminate(child: &mut Child, stop: &Stop) {
    let asked = Instant::now();
    if let Some(group) = pid_of(child) {
        let _ = kill_process_group(group, Signal::TERM);
    }
    let mut is_killed = false;
    while !has_ended(child) && asked.elapsed() < GRACE + KILL_WAIT {
        if !is_killed && (asked.elapsed() >= GRACE || stop.is_immediate()) {
            kill_group(child);
            is_killed = true;
        }
        wait_for(
            &None::<std::process::ChildStdout>,
            &None::<std::process::ChildStdout>,
            Duration::from_millis(5),
        );
    }
    kill_group(child);
    let _ = child.try_wait();
}

/// Describes a failure by its exit status and the error message `words`.
pub(super) fn failure(status: ExitStatus, words: &str) -> String {
    let how = match exit_code_and_signal(status) {
        (Some(code), _) => format!("ended with {code}"),
        (None, signal) => format!("ended by signal {}", signal.unwrap_or_default()),
    };
    if words.is_empty() { how } else { format!("{how}: {words}") }
}

pub(super) fn exit_code_and_signal(status: ExitStatus) -> (Option<i32>, Option<i32>) {
    (status.code(), status.signal())
}
