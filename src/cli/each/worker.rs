//! The worker process of `--each`: confines itself to a batch of inputs, and prints their lines.

#![expect(
    clippy::disallowed_methods,
    reason = "the program starts itself as a worker, which answers on standard output"
)]

use std::{
    env, io,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use clap::ColorChoice;
use serde::{Deserialize, Serialize};

use super::line::{self, Line};
use crate::{
    bundle::{Input, Limits},
    cli::{
        Exit,
        analyze::FailOn,
        confined::Confined,
        limits,
        output::Output,
        overwrite::{self, Identity},
    },
    words::EN,
};

/// The first argument of a worker. The settings and the names follow it. It is not for users, so
/// clap does not know it.
const MARKER: &str = "--worker-of-each";

/// The running program, even if its file has been replaced since the start.
const OWN_PROGRAM: &str = "/proc/self/exe";

/// The settings that all workers of a run share.
#[derive(Deserialize, Serialize)]
pub(super) struct Settings {
    pub(super) fail_on: FailOn,
    pub(super) confined: Confined,
    /// The number of threads for one input.
    pub(super) threads: usize,
    /// Whether the names come from a list, in which `-` is the name of a file.
    pub(super) is_listed: bool,
    /// The file that receives the lines.
    pub(super) output: Option<Identity>,
}

impl Settings {
    pub(super) fn is_stdin(&self, name: &Path) -> bool {
        !self.is_listed && name.as_os_str() == "-"
    }

    pub(super) fn input(&self, name: &Path) -> Input {
        if self.is_stdin(name) { Input::Stdin } else { Input::Path(name.to_owned()) }
    }

    /// Returns the command that starts a worker for these inputs.
    pub(super) fn command(&self, names: &[PathBuf]) -> Command {
        let called = env::args_os().next().unwrap_or_default();
        // A chroot may have no /proc.
        let has_proc = Path::new(OWN_PROGRAM).exists();
        let mut command = Command::new(if has_proc { OWN_PROGRAM.into() } else { called });
        command.arg(MARKER).arg(serde_json::to_string(self).unwrap_or_default()).args(names);
        // An input such as /dev/stdin must not consume the list.
        command.stdin(if self.is_listed { Stdio::null() } else { Stdio::inherit() });
        // The error line of a crash has room only for the message.
        command.env_remove("RUST_BACKTRACE");
        command
    }
}

/// Does the work and returns the exit code, if this process was started as a worker.
pub(in crate::cli) fn run_if_requested() -> Option<Exit> {
    let mut arguments = env::args_os().skip(1);
    arguments.next().filter(|first| first == MARKER)?;
    let settings: Settings = serde_json::from_str(arguments.next()?.to_str()?).ok()?;
    let names: Vec<PathBuf> = arguments.map(PathBuf::from).collect();
    Some(run(&settings, &names).err().unwrap_or(Exit::Ok))
}

fn run(settings: &Settings, names: &[PathBuf]) -> Result<(), Exit> {
    let limits = Limits { threads: settings.threads, ..limits::with_spool() };
    settings.confined.enter(names, false, &Output::new(ColorChoice::Never, &EN))?;
    let mut out = io::stdout().lock();
    for name in names {
        let input = settings.input(name);
        // `find . | etcd-triage … >lines.jsonl` lists the file that is being written.
        let line = if settings.is_listed && overwrite::is_same(name, settings.output) {
            let given = line::given(&input);
            Line::of_error(&given, &format!("{given} is the output of this run"))
        } else {
            Line::of_input(&input, &limits, settings.fail_on)
        };
        line.write_message(&mut out).map_err(|_| Exit::Output)?;
    }
    Ok(())
}
