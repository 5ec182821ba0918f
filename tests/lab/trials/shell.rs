//! A terminal on a host: one bash that keeps its variables and functions from one command to the
//! next.

use std::{
    io::{BufRead, BufReader, Write},
    process::{ChildStdin, Stdio},
    sync::mpsc::{Receiver, channel},
    thread,
    time::{Duration, Instant},
};

use super::{site::Site, transcript::plain};
use crate::base::program::command;

/// Begins the lines with which the shell talks to the lab.
const SIGNAL: &str = "@lab ";

/// Sets up the shell. Any editor hands each file to the lab, and waits until that has saved or quit.
/// `systemctl edit` insists on a terminal device, which `script` lends it.
const LOGIN: &str = r#"cd /root; exec 8<&0 9>&1
export OPERATOR=$(mktemp -d) OPERATOR_SHELL=$$
cat >$OPERATOR/editor <<'END'
status=1
for file; do
  [[ $file != +* ]] || continue
  printf '\n@lab edit %s\n' "$(realpath -m "$file")" >>/proc/$OPERATOR_SHELL/fd/9
  read -r answer </proc/$OPERATOR_SHELL/fd/8
  [ "$answer" != saved ] || status=0
done
exit $status
END
export EDITOR="bash $OPERATOR/editor"
vi() { $EDITOR "$@"; }
nano() { $EDITOR "$@"; }
systemctl() {
  if [ "${1-}" = edit ]; then script -qec "systemctl $*" /dev/null; else command systemctl "$@"; fi
}
"#;

/// Edits a file on a host, and returns whether it was saved.
pub(super) type Editor<'a> = &'a dyn Fn(usize, &str) -> bool;

/// The result of a pasted command.
pub(super) struct Outcome {
    /// Standard output and standard error.
    pub(super) printed: String,
    /// `None` if the command hangs, or has ended the shell.
    pub(super) exit_code: Option<i32>,
}

impl Outcome {
    pub(super) fn end(&self) -> String {
        let exit = |code| format!("exit code {code}");
        self.exit_code.map_or("it hangs, or has ended the shell".to_owned(), exit)
    }

    /// Describes a failure in one line.
    pub(super) fn summary(&self) -> String {
        let printed = plain(&self.printed);
        let last = printed.lines().rfind(|line| !line.trim().is_empty()).unwrap_or("no output");
        format!("{} ({})", last.trim().chars().take(200).collect::<String>(), self.end())
    }
}

/// Root's bash on a host. It ends with its input, and a command that hangs ends with the host.
pub(super) struct Shell {
    input: ChildStdin,
    lines: Receiver<String>,
}

impl Shell {
    /// Logs in.
    pub(super) fn open(site: &Site, host: usize) -> Self {
        let mut login = command(&site.inside_argv(host, &["bash", "-s"]));
        let login = login.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut bash = login.spawn().expect("bash can be started on a host");
        let output = bash.stdout.take().expect("the standard output was asked for");
        let input = bash.stdin.take().expect("the standard input was asked for");
        let (sender, lines) = channel();
        thread::spawn(move || {
            let mut lines = BufReader::new(output).split(b'\n').map_while(Result::ok);
            let _ = lines.try_for_each(|line| sender.send(String::from_utf8_lossy(&line).into()));
            drop(sender);
            bash.wait()
        });
        let mut shell = Self { input, lines };
        shell.type_in(LOGIN);
        // The variable stands for the answer to etcdctl's prompt. A step still has to name the user.
        if let Some((_, password)) = site.login.as_deref().and_then(|it| it.split_once(':')) {
            shell.type_in(&format!("export ETCDCTL_PASSWORD={password}\n"));
        }
        shell
    }

    fn type_in(&mut self, text: &str) {
        // `finish` notices a shell that has ended.
        let _ = self.input.write_all(text.as_bytes());
    }

    /// Starts a command exactly as it is given.
    pub(super) fn send(&mut self, command: &str) {
        self.type_in(&format!(
            "cat >$OPERATOR/pasted <<'END-OF-PASTE'\n{command}\nEND-OF-PASTE\n\
             . $OPERATOR/pasted </dev/null 2>&1; printf '\\n{SIGNAL}exit %s\\n' $?\n"
        ));
    }

    /// Waits for the end of the command. Returns the shell too, if it can take another one.
    pub(super) fn finish(
        mut self,
        limit: Duration,
        edit: &dyn Fn(&str) -> bool,
    ) -> (Option<Self>, Outcome) {
        let (until, mut printed) = (Instant::now() + limit, String::new());
        let exit_code = loop {
            let left = until.saturating_duration_since(Instant::now());
            let Ok(line) = self.lines.recv_timeout(left) else { break None };
            match line.strip_prefix(SIGNAL).and_then(|signal| signal.split_once(' ')) {
                Some(("exit", code)) => break code.parse().ok(),
                Some(("edit", path)) => self.type_in(if edit(path) { "saved\n" } else { "quit\n" }),
                _ => printed += &format!("{line}\n"),
            }
        };
        let printed = format!("{}\n", printed.trim_end());
        (exit_code.map(|_| self), Outcome { printed, exit_code })
    }
}
