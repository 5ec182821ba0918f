//! Writes the `systemd-run` command and the unit with which systemd runs a watch.

#![expect(
    clippy::disallowed_methods,
    reason = "the command line, its folder and its environment are repeated for systemd"
)]

use std::{env, fs, path::Path};

use jiff::Timestamp;

use super::{
    Arguments, from_env,
    watch::{Watched, redacted},
};
use crate::{
    cli::{completions::options_with_value, definition},
    platform::shell_quote,
    words::{Values, WatchWords, fill},
};

const UNIT: &str = "etcd-triage-watch";

/// The flags that are replaced or left out. A login may hold a password, and a unit is readable by
/// all.
const REPLACED_FLAGS: [&str; 5] = ["--watch", "--watch-dir", "--user", "--print-unit", "--"];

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
    let mut words = vec![env::current_exe().map_or("etcd-triage".to_owned(), |path| text(&path))];
    let end = Timestamp::from_millisecond(ends_ms).unwrap_or_default();
    words.extend(["watch".to_owned(), end.to_string()]);
    words.extend(kept_flags(env::args_os().skip(1).map(|word| text(Path::new(&word)))));
    words.push(format!("--watch-dir={}", text(&watched.folder)));
    let user = arguments.user.clone().or_else(|| from_env("ETCDCTL_USER"));
    let name = user.as_deref().and_then(|user| user.split(':').next());
    words.extend(
        name.filter(|_| arguments.password_file.is_some()).map(|it| format!("--user={it}")),
    );
    let settings = [
        ("endpoints", &arguments.endpoints),
        ("cacert", &arguments.cacert),
        ("cert", &arguments.cert),
        ("key", &arguments.key),
    ];
    for (name, _) in settings.into_iter().filter(|(_, flag)| flag.is_none()) {
        let value = from_env(&format!("ETCDCTL_{}", name.to_uppercase()))
            .filter(|_| arguments.instance.is_none());
        words.extend(value.map(|value| format!("--{name}={value}")));
    }
    let folder = env::current_dir().map_or("/var/tmp".to_owned(), |folder| text(&folder));
    Command { words: words.iter().map(|word| printable(word)).collect(), folder }
}

/// Returns the flags to repeat, with their values. The command's name and the duration are left
/// out, so both spellings of a watch give the same result.
fn kept_flags(mut given: impl Iterator<Item = String>) -> Vec<String> {
    let with_value = options_with_value(&definition());
    let mut kept = Vec::new();
    while let Some(word) = given.next() {
        let value = if with_value.contains(&word) { given.next() } else { None };
        let flag = word.split('=').next().unwrap_or_default();
        if flag.starts_with('-') && !REPLACED_FLAGS.contains(&flag) {
            kept.push(word);
            kept.extend(value);
        }
    }
    kept
}

/// Removes the password of a URL. Other words must stay as they are to work.
fn printable(word: &str) -> String {
    if word.contains("://") && word.contains('@') { redacted(word) } else { word.to_owned() }
}

/// Joins the words of a command for a shell.
pub(super) fn for_shell(words: &[String]) -> String {
    let quote = |word: &String| {
        let rest = word.trim_start_matches('-');
        let dashes = word.strip_suffix(rest).unwrap_or_default();
        let empty = if dashes.is_empty() { "''" } else { "" };
        format!("{dashes}{}", shell_quote(rest).unwrap_or_else(|| empty.to_owned()))
    };
    words.iter().map(quote).collect::<Vec<_>>().join(" ")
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
