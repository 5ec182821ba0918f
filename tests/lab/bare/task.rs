//! A background program in a node.

use std::{
    fs,
    io::{BufRead, BufReader, pipe},
    os::unix::process::CommandExt,
    process::{ExitStatus, Stdio},
    sync::{
        Arc,
        mpsc::{Receiver, channel},
    },
    thread,
    time::Duration,
};

use crate::{
    bare::{journal::now_us, node::Node},
    base::program::{command, must, run},
};

/// How long a program may take to start, or to end once it was killed.
const START_STOP_TIMEOUT: Duration = Duration::from_secs(20);

/// Takes each line that the program prints, with the time of its arrival in µs since 1970.
pub(crate) type OnLine = Box<dyn FnMut(u64, u32, &str) + Send>;

/// Receives the exit status, after the program's last line.
pub(crate) type OnEnd = Box<dyn FnOnce(ExitStatus) + Send>;

/// A running program, which is killed when this value is dropped.
pub(crate) struct Task {
    node: Arc<Node>,
    /// The process id on this machine of the `nsenter` that waits for the program.
    keeper: u32,
    pid: u32,
    ended: Receiver<()>,
    over: bool,
}

impl Task {
    /// Starts `argv` in the node; both outputs go to `on_line` in the order of their arrival.
    pub(crate) fn start(
        node: &Arc<Node>,
        argv: &[&str],
        environment: &[(String, String)],
        mut on_line: OnLine,
        on_end: OnEnd,
    ) -> Self {
        let (reader, writer) = pipe().expect("a pipe can be made");
        let both = writer.try_clone().expect("a pipe can be shared");
        // The shell prints its process id inside the node, and then execs the program.
        let wrapped_argv = [&["sh", "-c", "echo $$; exec \"$@\"", "sh"], argv].concat();
        let mut starting = command(&node.inside(&wrapped_argv));
        starting.envs(environment.iter().map(|(key, value)| (key, value)));
        // Use a separate process group: if this process is killed, the kernel resumes the group's
        // stopped processes so that they can exit.
        starting.stdin(Stdio::null()).stdout(writer).stderr(both).process_group(0);
        let mut child = starting.spawn().expect("nsenter, of util-linux, can be started");
        drop(starting);
        let keeper = child.id();
        let (pid_sender, pid) = channel();
        let (end_sender, ended) = channel();
        thread::spawn(move || {
            let mut reader = BufReader::new(reader);
            let mut line = Vec::new();
            let mut pid = None;
            while reader.read_until(b'\n', &mut line).is_ok_and(|read| read > 0) {
                let text = String::from_utf8_lossy(line.trim_ascii_end());
                match pid {
                    Some(pid) => on_line(now_us(), pid, &text),
                    None => {
                        pid = text
                            .parse()
                            .ok()
                            .inspect(|pid| pid_sender.send(*pid).unwrap_or_default())
                    }
                }
                line.clear();
            }
            // Drop this before reporting the end. It may hold the node, which must be dropped by
            // its owner rather than by this thread.
            drop(on_line);
            on_end(child.wait().expect("a child can be awaited"));
            // The receiver may be gone.
            let _ = end_sender.send(());
        });
        let pid =
            pid.recv_timeout(START_STOP_TIMEOUT).expect("a program in a node tells its process id");
        Self { node: Arc::clone(node), keeper, pid, ended, over: false }
    }

    /// Returns the process id inside the node.
    pub(crate) fn pid(&self) -> u32 {
        self.pid
    }

    /// Returns the process id on this machine, or `None` if the program has exited.
    pub(crate) fn pid_outside(&self) -> Option<u32> {
        let children =
            fs::read_to_string(format!("/proc/{0}/task/{0}/children", self.keeper)).ok()?;
        children.trim().parse().ok()
    }

    /// Sends a signal, by its name without `SIG`.
    pub(crate) fn signal(&self, name: &str) {
        self.node.must(&["kill", "-s", name, &self.pid.to_string()]);
    }

    /// Wakes a program that SIGSTOP stopped. `nsenter` stops with its child, and wakes it when it
    /// is woken itself.
    pub(crate) fn wake(&self) {
        must(&["kill", "-s", "CONT", &self.keeper.to_string()], Vec::new());
    }

    /// Waits for its end; whether it ended within `limit`.
    pub(crate) fn await_end(&mut self, limit: Duration) -> bool {
        self.over = self.over || self.ended.recv_timeout(limit).is_ok();
        self.over
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        if !self.await_end(Duration::ZERO) {
            // It may have ended by itself since.
            let _ = self.node.run(&["kill", "-s", "KILL", &self.pid.to_string()], &[]);
            let _ = run(
                &["kill", "-s", "CONT", &self.keeper.to_string()],
                &[],
                Vec::new(),
                START_STOP_TIMEOUT,
            );
            self.await_end(START_STOP_TIMEOUT);
        }
    }
}
