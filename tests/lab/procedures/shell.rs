//! A terminal on a node: one bash that keeps its variables and functions from one command to the
//! next.

use std::{
    fs,
    io::{BufRead, BufReader, Write},
    process::{ChildStdin, Stdio},
    sync::{
        Arc,
        mpsc::{Receiver, channel},
    },
    thread,
    time::Duration,
};

use crate::{node::Node, program::command};

/// Longer than systemd's start timeout (90 s), so that the test sees systemd's own error.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(200);

/// Root's bash on a node. It ends with its input, and a command that hangs ends with the node.
pub(super) struct Shell {
    node: Arc<Node>,
    input: ChildStdin,
    statuses: Receiver<String>,
}

impl Shell {
    /// Logs in.
    pub(super) fn open(node: &Arc<Node>) -> Self {
        let mut login = command(&node.inside(&["env", "-C", "/root", "bash"]));
        let mut bash = login
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("bash can be started in a node");
        let lines =
            BufReader::new(bash.stdout.take().expect("the standard output was asked for")).lines();
        let (sender, statuses) = channel();
        let input = bash.stdin.take().expect("the standard input was asked for");
        thread::spawn(move || {
            let _ = lines.map_while(Result::ok).try_for_each(|line| sender.send(line));
            bash.wait()
        });
        Self { node: Arc::clone(node), input, statuses }
    }

    /// Runs a command verbatim and returns its output, as `Err` unless it exits with 0.
    pub(super) fn paste(&mut self, command: &str) -> Result<String, String> {
        self.node.write("/run/pasted", format!("{command}\n").as_bytes());
        self.input
            .write_all(b". /run/pasted </dev/null >/run/printed 2>&1; echo $?\n")
            .expect("bash reads its input");
        let status = self.statuses.recv_timeout(COMMAND_TIMEOUT);
        let printed =
            String::from_utf8_lossy(&fs::read(self.node.path("/run/printed")).unwrap_or_default())
                .into_owned();
        match status {
            Ok(status) if status == "0" => Ok(printed),
            Ok(status) => Err(format!("{printed}[ended with {status}]\n")),
            Err(error) => {
                panic!("the command hangs, or ended the shell ({error}):\n{command}\n{printed}")
            }
        }
    }
}
