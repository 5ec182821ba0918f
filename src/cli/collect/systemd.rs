//! Writes the `systemd-run` command and the unit with which systemd runs a watch.

#![expect(
    clippy::disallowed_methods,
    reason = "the folder of the command is repeated for systemd, and its cgroup is read"
)]

use std::{env, fs, path::Path};

use jiff::Timestamp;

use super::{
    Arguments,
    repeat::{self, for_shell},
    watch::Watched,
};
use crate::words::{Values, WatchWords, fill};

const UNIT: &str = "etcd-triage-watch";

/// A watch as systemd must start it, without the user's shell.
pub(super) struct Command {
    words: Vec<String>,
    /// The folder against which paths are resolved, and in which the bundle is written by default.
    folder: String,
}

/// Whether systemd runs this host, and this program is not one of its services.
pub(super) fn is_needed() -> bool {
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let is_service = |line: &str| line.ends_with(".service") && !line.contains("/user.slice/");
    Path::new("/run/systemd/system").is_dir() && !groups.lines().any(is_service)
}

/// Returns this program's command line with a fixed end time, so that a restart does not prolong
/// the watch.
pub(super) fn command(arguments: &Arguments, watched: &Watched, ends_ms: i64) -> Command {
    let text = |path: &Path| path.to_string_lossy().into_owned();
    let mut words = vec![repeat::program()];
    let end = Timestamp::from_millisecond(ends_ms).unwrap_or_default();
    words.extend(["watch".to_owned(), end.to_string()]);
    words.extend(repeat::given_flags(&["--watch-dir"]));
    words.push(format!("--watch-dir={}", text(&watched.folder)));
    let user = repeat::user_name(arguments).filter(|_| arguments.password_file.is_some());
    words.extend(user.map(|name| format!("--user={name}")));
    words.extend(repeat::flags_of_variables(arguments));
    let folder = env::current_dir().map_or("/var/tmp".to_owned(), |folder| text(&folder));
    Command { words, folder }
}

/// Returns the command that runs the watch as a transient service.
pub(super) fn run_command(command: &Command) -> String {
    let uid = rustix::process::geteuid();
    let mut words = vec!["systemd-run".to_owned(), format!("--unit={UNIT}")];
    if !uid.is_root() {
        // The folder of the recording belongs to this user.
        words.insert(0, "sudo".to_owned());
        words.push(format!("--uid={}", uid.as_raw()));
    }
    // CentOS 7's systemd-run cannot set the working directory.
    let script = format!(
        "cd {} && exec {}",
        for_shell(std::slice::from_ref(&command.folder)),
        for_shell(&command.words)
    );
    words.extend(["/bin/sh".to_owned(), "-c".to_owned(), script.replace('$', "$$")]);
    for_shell(&words)
}

/// Returns the text of a unit that runs the watch, and continues it after a reboot or a kill.
pub(super) fn unit(command: &Command, words: &WatchWords) -> String {
    let path = format!("/etc/systemd/system/{UNIT}.service");
    let install = fill(words.unit_install, &Values::from([("path", path.clone())]));
    let start: Vec<String> = command.words.iter().map(|word| for_unit(word)).collect();
    let uid = rustix::process::geteuid();
    let user = if uid.is_root() { String::new() } else { format!("User={}\n", uid.as_raw()) };
    format!(
        "# {install}
#   systemctl daemon-reload && systemctl enable {UNIT} && systemctl start {UNIT}
# {remove}
#   systemctl disable {UNIT} && rm {path}

[Unit]
Description=etcd-triage watch
After=local-fs.target network.target

[Service]
{user}WorkingDirectory={folder}
ExecStart={start}
Restart=on-abnormal
RestartSec=5
# {results}
SuccessExitStatus=1 3

[Install]
WantedBy=multi-user.target
",
        results = words.unit_results,
        remove = words.unit_remove,
        folder = command.folder.replace('%', "%%").replace('\n', " "),
        start = start.join(" "),
    )
}

/// Quotes a word for `ExecStart`, as systemd.service(5) describes.
fn for_unit(word: &str) -> String {
    let word = word.replace('%', "%%").replace('$', "$$");
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/.:_@%+=,-".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word;
    }
    format!("\"{}\"", word.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n"))
}
