//! Collects from other nodes with the system's ssh and the operator's ssh configuration. The script
//! is piped in and its bundle is streamed back. There is no password prompt, and a dead host does
//! not delay the others. A node that is asked to stop still sends its partial bundle.

#![expect(
    clippy::disallowed_methods,
    reason = "this is the door: what another node sends is written into the collection's own folder"
)]

mod stream;

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::{Path, PathBuf},
    sync::{Mutex, mpsc},
    time::{Duration, Instant},
};

use stream::Stream;

use super::{
    DEADLINE_REASON, Event, Progress, Runner,
    intake::import_bundle,
    plan::file_name,
    process::{Ended, Program, Sink, exit_code_and_signal, failure, run},
    record::create,
    redact_text,
    row::set_state,
    stop::Stop,
    timestamp, was_cut_short,
};
use crate::{
    bundle::{Input, Manifest, Row, RowState},
    text::is_number,
};

const MAX_PARALLEL_HOSTS: usize = 8;

/// The connection timeout. It is lowered to a third of a short deadline, so that ssh itself reports
/// why it could not connect.
const CONNECT_SECONDS: u64 = 10;

/// The limit on the standard error kept from ssh.
const MAX_STDERR_BYTES: usize = 16 * 1024;

/// The maximum size of a node's bundle after decompression.
const MAX_UNPACKED_BYTES: u64 = 260 << 20;

/// The remote nodes to collect from, and the script to run on them.
#[derive(Clone, Debug, Default)]
pub struct Nodes {
    /// The ssh destinations: `db-2`, `root@10.0.0.2`, or an alias from the ssh configuration.
    pub hosts: Vec<String>,
    /// Whether the script is run by `sudo -n`.
    pub sudo: bool,
    /// The time limit for the whole collection.
    pub deadline: Duration,
    /// The path of ssh, if installed.
    pub program: Option<PathBuf>,
    /// The script, including the etcdctl login if there is one. It is sent only over standard
    /// input.
    pub script: Secret,
    /// Additional environment for ssh: the socket of its agent.
    pub env: BTreeMap<String, String>,
}

/// A string that is hidden from `Debug` output.
#[derive(Clone, Default)]
pub struct Secret(pub String);

impl std::fmt::Debug for Secret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Secret")
    }
}

/// Whether `host` is a safe ssh destination that cannot be read as a flag or a command.
pub fn is_host(host: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.@:[]%".contains(c);
    !host.is_empty() && !host.starts_with('-') && host.len() < 256 && host.chars().all(is_plain)
}

/// The line written to the script's standard input to make it stop and send its partial bundle.
const STOP: &[u8] = b"stop\n";

/// The time that the script gets to send its bundle after `STOP`.
const GRACE: Duration = Duration::from_secs(20);

/// The prefix of the progress line that the script prints after each row, followed by the row's
/// number and path.
const PROGRESS_PREFIX: &str = "etcd-triage: ";

/// The minimum time between two progress events of a node.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// The note recorded for a node on which sudo was requested but could not be used.
pub const WITHOUT_SUDO: &str = "without sudo, which is missing there or asks for a password";

/// The error of ssh when its configuration sets `RemoteCommand` for the host. The override is
/// passed only on a retry, because older versions do not know the option.
const REMOTE_COMMAND_ERROR: &str = "Cannot execute command-line and remote command";

/// Splits a destination into the host, without `ssh://`, and the optional port.
fn destination(host: &str) -> (&str, Option<&str>) {
    let host = host.strip_prefix("ssh://").unwrap_or(host);
    let parts = host
        .rsplit_once(':')
        .filter(|(name, port)| (name.ends_with(']') || !name.contains(':')) && is_number(port));
    parts.map_or((host, None), |(name, port)| (name, Some(port)))
}

/// Returns the host name without user and port.
pub fn name_of_host(host: &str) -> &str {
    let (name, _) = destination(host);
    name.rsplit('@').next().unwrap_or(name).trim_matches(['[', ']'])
}

impl Nodes {
    /// Returns the ssh command line for a host.
    pub fn argv(&self, host: &str) -> Vec<String> {
        let script = "sh -s -- -o -";
        let by_sudo = format!(
            "sh -c 'if sudo -n true </dev/null 2>/dev/null; then exec sudo -n {script}; fi; echo \"{WITHOUT_SUDO}\" >&2; exec {script}'"
        );
        let remote = if self.sudo { &by_sudo } else { script };
        let timeout =
            format!("ConnectTimeout={}", (self.deadline.as_secs() / 3).clamp(1, CONNECT_SECONDS));
        let options = ["BatchMode=yes", &timeout, "ServerAliveInterval=10"];
        let (host, port) = destination(host);
        let mut argv = vec!["ssh".to_owned(), "-T".to_owned()];
        argv.extend(options.iter().flat_map(|option| ["-o".to_owned(), (*option).to_owned()]));
        argv.extend(port.into_iter().flat_map(|port| ["-p".to_owned(), port.to_owned()]));
        // ssh takes an IPv6 address only without its brackets.
        argv.extend(["--".to_owned(), host.replace(['[', ']'], ""), remote.to_owned()]);
        argv
    }

    /// Returns each host's folder in the bundle: its name without the user, with a number appended
    /// if another host or the local one has the same name.
    fn folders(&self, local_node: &str) -> Vec<String> {
        let mut taken = BTreeSet::from([local_node.to_owned()]);
        let mut folder = |host: &String| {
            let name = file_name(name_of_host(host));
            let numbered = (2..).map(|n| format!("{name}-{n}"));
            let free = std::iter::once(name.clone())
                .chain(numbered)
                .find(|name| !taken.contains(name))
                .unwrap_or(name);
            taken.insert(free.clone());
            free
        };
        self.hosts.iter().map(&mut folder).collect()
    }
}

/// The result of running the script on one host.
struct HostResult {
    row: Row,
    file: PathBuf,
    has_output: bool,
    bytes: u64,
    stderr: String,
    /// Output that is not a bundle, such as the greeting of a login shell.
    noise: String,
}

/// A node's folder name and its progress.
type NodeProgress = (String, Progress);

/// Runs the script on all hosts in parallel while `meanwhile` runs on this thread, then imports
/// their bundles.
pub(super) fn gather<T>(
    nodes: &Nodes,
    runner: &Runner<'_>,
    manifest: &mut Manifest,
    local_node: &str,
    watch: &mut dyn FnMut(Event<'_>),
    meanwhile: impl FnOnce(&mut Manifest, &mut dyn FnMut(Event<'_>)) -> io::Result<T>,
) -> io::Result<T> {
    let folders = nodes.folders(local_node);
    let places: Vec<PathBuf> = (0..folders.len())
        .map(|at| runner.spool.prepare_path(&format!("incoming/{at}.tar.gz")))
        .collect::<io::Result<_>>()?;
    let (next, answers) = (Mutex::new(0..folders.len()), Mutex::new(BTreeMap::new()));
    let (job_env, stop) = (&runner.job.env, runner.stop);
    let (sender, news) = mpsc::channel::<NodeProgress>();
    let work = |sender: mpsc::Sender<NodeProgress>| {
        while let Some(at) = next.lock().ok().and_then(|mut next| next.next()) {
            let (Some(host), Some(folder), Some(place)) =
                (nodes.hosts.get(at), folders.get(at), places.get(at))
            else {
                break;
            };
            let answer = HostSession { nodes, host, folder, env: job_env, stop, sender: &sender }
                .collect(place);
            if let Ok(mut answers) = answers.lock() {
                answers.insert(at, answer);
            }
        }
    };
    let report =
        |news: NodeProgress, watch: &mut dyn FnMut(Event<'_>)| watch(Event::Node(&news.0, &news.1));
    let done = std::thread::scope(|scope| {
        let work = &work;
        (0..MAX_PARALLEL_HOSTS.min(folders.len())).for_each(|_| {
            let sender = sender.clone();
            drop(scope.spawn(move || work(sender)));
        });
        drop(sender);
        let done = meanwhile(manifest, &mut |event: Event<'_>| {
            watch(event);
            news.try_iter().for_each(|news| report(news, watch));
        });
        // The loop ends when the last worker drops its sender.
        while let Ok(news) = news.recv() {
            report(news, watch);
        }
        done
    })?;
    let answers = answers.into_inner().unwrap_or_default();
    for (at, answer) in answers {
        let Some(folder) = folders.get(at) else { continue };
        import_host_result(answer?, folder, runner, manifest)?;
    }
    Ok(done)
}

/// The collection from one host.
struct HostSession<'a> {
    nodes: &'a Nodes,
    host: &'a str,
    folder: &'a str,
    env: &'a BTreeMap<String, String>,
    stop: &'a Stop,
    sender: &'a mpsc::Sender<NodeProgress>,
}

impl HostSession<'_> {
    /// Runs ssh for the host. Fails only if the output cannot be written.
    fn collect(&self, place: &Path) -> io::Result<HostResult> {
        let argv = self.nodes.argv(self.host);
        let mut answer = self.run(argv.clone(), place)?;
        if !answer.has_output && answer.stderr.contains(REMOTE_COMMAND_ERROR) {
            let own = ["-o".to_owned(), "RemoteCommand=none".to_owned()];
            let argv =
                argv.iter().take(2).chain(&own).chain(argv.iter().skip(2)).cloned().collect();
            std::fs::remove_file(place)?;
            answer = self.run(argv, place)?;
        }
        let row = &answer.row;
        let progress = match (row.state, &row.why) {
            (Some(state), why) => Progress::Failed(format!(
                "{}: {}",
                state.as_str(),
                why.as_deref().unwrap_or_default()
            )),
            (None, _) => Progress::Done { bytes: answer.bytes, ms: row.ms.unwrap_or_default() },
        };
        // The receiver is gone if the collection has failed.
        let _ = self.sender.send((self.folder.to_owned(), progress));
        Ok(answer)
    }

    fn run(&self, argv: Vec<String>, place: &Path) -> io::Result<HostResult> {
        let mut row = Row {
            path: format!("nodes/{}/ssh", self.folder),
            kind: "ssh".to_owned(),
            argv: argv.clone(),
            started: Some(timestamp()),
            ..Row::default()
        };
        let Some(program) = &self.nodes.program else {
            row.started = None;
            set_state(
                &mut row,
                RowState::NotFound,
                "there is no ssh in PATH or the usual folders".to_owned(),
            );
            return Ok(HostResult {
                row,
                file: place.to_owned(),
                has_output: false,
                bytes: 0,
                stderr: String::new(),
                noise: String::new(),
            });
        };
        let mut env = self.env.clone();
        env.extend(self.nodes.env.clone());
        let args = argv.get(1..).unwrap_or_default();
        let input = Some(self.nodes.script.0.as_bytes());
        let program = Program {
            file: program,
            args,
            env: &env,
            merge_stderr: false,
            input,
            stop_message: Some((STOP, GRACE)),
        };
        let begun = Instant::now();
        let mut out = Stream::new(create(place)?);
        let mut stderr = StderrSink {
            text: Vec::new(),
            line: Vec::new(),
            rows: 0,
            last_report: None,
            session: self,
        };
        // The script has its own, earlier deadline. A host that was slow to connect is sent `STOP`.
        let ended =
            run(&program, self.stop.wind_down_deadline(GRACE), self.stop, &mut out, &mut stderr)?;
        let noise = out.finish()?;
        row.ms = Some(u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX));
        let stderr = stderr.finish();
        // A script that is stopped before its bundle is complete exits by itself with an arbitrary
        // status.
        let is_whole = matches!(&ended, Ended::Exited(status) if matches!(status.code(), Some(0 | 3)))
            && out.bytes > 0;
        let ended = if self.stop.is_requested() && !is_whole { Ended::Stopped } else { ended };
        record_outcome(&mut row, &ended, out.bytes, &reason(&stderr));
        Ok(HostResult {
            row,
            file: place.to_owned(),
            has_output: out.bytes > 0,
            bytes: out.bytes,
            stderr,
            noise,
        })
    }
}

/// Records how ssh ended. Leaves the state unset if a bundle arrived, because it has yet to be
/// read.
fn record_outcome(row: &mut Row, ended: &Ended, bytes: u64, words: &str) {
    match ended {
        Ended::Exited(status) => {
            (row.exit_code, row.signal) = exit_code_and_signal(*status);
            // The script exits with 3 if rows are missing.
            if bytes == 0 || !matches!(row.exit_code, Some(0 | 3)) {
                set_state(row, RowState::Failed, failure(*status, words));
            }
        }
        Ended::TimedOut => set_state(
            row,
            RowState::TimedOut,
            "did not end before the deadline of the collection".to_owned(),
        ),
        Ended::Stopped => set_state(
            row,
            RowState::Skipped,
            "the collection was stopped while this ran".to_owned(),
        ),
        Ended::NotStarted(error) => {
            set_state(row, RowState::Failed, format!("could not be started: {error}"))
        }
    }
}

/// Returns the reason why ssh failed: the last line of its standard error, since the host's banner
/// and the box of `@` come first. "Host key verification failed." is passed over, because the line
/// before it may give the cause.
fn reason(stderr: &str) -> String {
    let of_key = "Host key verification failed.";
    let lines = || stderr.lines().map(str::trim).filter(|line| !line.is_empty());
    let last = lines().rfind(|line| *line != of_key).or_else(|| lines().next_back());
    last.unwrap_or_default().chars().take(200).collect()
}

/// Imports a host's bundle and adds its rows to the manifest.
fn import_host_result(
    answer: HostResult,
    folder: &str,
    runner: &Runner<'_>,
    manifest: &mut Manifest,
) -> io::Result<()> {
    let mut row = answer.row;
    row.why = row.why.map(|why| redact_text(runner.redactor, &why));
    let mut rows = Vec::new();
    if answer.has_output {
        // The files go into the folder of the requested host, whatever name the node reports.
        match import_bundle(&Input::Path(answer.file.clone()), MAX_UNPACKED_BYTES, runner, &|_| {
            folder.to_owned()
        })? {
            Ok(taken) => {
                let name = &taken.manifest.host;
                manifest.found.push(format!(
                    "{folder}: answered by ssh as {name}, with {}",
                    taken.manifest.tool.name
                ));
                manifest
                    .found
                    .extend(taken.manifest.found.iter().map(|found| format!("{folder}: {found}")));
                match taken.broken {
                    Some(why) => {
                        let why =
                            row.why.take().map_or(why.clone(), |before| format!("{before}; {why}"));
                        set_state(&mut row, RowState::Truncated, why);
                    }
                    None if row.state.is_none() => row.state = Some(RowState::Collected),
                    None => {}
                }
                if answer.stderr.contains(WITHOUT_SUDO) && row.why.is_none() {
                    row.why = Some(WITHOUT_SUDO.to_owned());
                }
                rows = taken.manifest.rows;
                // Only this side knows how the host was reached.
                rows.retain(|row| row.kind != "ssh");
                if !runner.stop.is_requested() {
                    // No signal came, so the node was stopped because of the deadline.
                    rows.iter_mut()
                        .filter(|row| was_cut_short(row))
                        .for_each(|row| row.why = Some(DEADLINE_REASON.to_owned()));
                }
            }
            Err(why) => {
                let detail =
                    if answer.noise.is_empty() { reason(&answer.stderr) } else { answer.noise };
                let more = if detail.is_empty() {
                    detail
                } else {
                    format!(" ({})", redact_text(runner.redactor, &detail))
                };
                if row.state.is_none() {
                    set_state(
                        &mut row,
                        RowState::Failed,
                        format!("the response is not a bundle: {}{more}", without_path(&why)),
                    );
                }
            }
        }
    }
    manifest.rows.push(row);
    manifest.rows.append(&mut rows);
    // The file has been imported or is useless.
    let _ = std::fs::remove_file(&answer.file);
    Ok(())
}

/// Strips the temporary spool path, which is of no use to the reader, from an error message.
fn without_path(why: &str) -> &str {
    why.split_once(".tar.gz ").map_or(why, |(_, why)| why)
}

/// Collects the standard error of ssh and forwards the script's progress lines as events.
struct StderrSink<'a> {
    text: Vec<u8>,
    line: Vec<u8>,
    rows: usize,
    last_report: Option<Instant>,
    session: &'a HostSession<'a>,
}

impl StderrSink<'_> {
    fn end_line(&mut self) {
        let line = std::mem::take(&mut self.line);
        let text = String::from_utf8_lossy(&line);
        let Some(path) = text.trim_matches(['\r', '\n']).strip_prefix(PROGRESS_PREFIX) else {
            let room = MAX_STDERR_BYTES.saturating_sub(self.text.len()).min(line.len());
            self.text.extend_from_slice(line.get(..room).unwrap_or_default());
            return;
        };
        self.rows += 1;
        if self.last_report.is_none_or(|at| at.elapsed() >= PROGRESS_INTERVAL) {
            self.last_report = Some(Instant::now());
            let path = path.chars().take(80).collect();
            // The receiver is gone if the collection has failed.
            let _ = self
                .session
                .sender
                .send((self.session.folder.to_owned(), Progress::Row { rows: self.rows, path }));
        }
    }

    fn finish(mut self) -> String {
        self.end_line();
        String::from_utf8_lossy(&self.text).into_owned()
    }
}

impl Sink for StderrSink<'_> {
    /// A host that has not finished any row gets no grace period.
    fn has_progress(&self) -> bool {
        self.rows > 0
    }

    fn take(&mut self, bytes: &[u8]) -> io::Result<()> {
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            let room = MAX_STDERR_BYTES.saturating_sub(self.line.len()).min(part.len());
            self.line.extend_from_slice(part.get(..room).unwrap_or_default());
            if part.ends_with(b"\n") {
                self.end_line();
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_and_commands_are_rejected_as_hosts() {
        for host in ["db-2", "root@10.0.0.2", "etcd@db-2.example.com", "[fe80::1%eth0]"] {
            assert!(is_host(host), "{host}");
        }
        for host in ["", "-oProxyCommand=x", "a b", "a;b", "$(x)", "a\nb"] {
            assert!(!is_host(host), "{host}");
        }
    }

    #[test]
    fn the_failure_reason_excludes_the_banner() {
        let greeting = "Welcome to db-2.\r\nAll use is logged.\r\n";
        for (stderr, expected) in [
            (
                "root@db-2: Permission denied (publickey).\r\n",
                "root@db-2: Permission denied (publickey).",
            ),
            (
                "@@@@@@@@\r\n@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\r\nHost key for db-2 has changed and you have requested strict checking.\r\nHost key verification failed.\r\n",
                "Host key for db-2 has changed and you have requested strict checking.",
            ),
        ] {
            assert_eq!(reason(&format!("{greeting}{stderr}")), expected);
        }
        assert_eq!(reason(""), "");
    }

    #[test]
    fn hosts_of_one_name_have_folders_of_their_own() {
        let hosts = ["db-1", "root@db-2", "etcd@db-2", "db-3:2222"].map(str::to_owned).to_vec();
        let nodes = Nodes { hosts, ..Nodes::default() };
        assert_eq!(nodes.folders("db-1"), ["db-1-2", "db-2", "db-2-2", "db-3"]);
    }

    #[test]
    fn the_port_is_split_off_but_not_from_a_bare_ipv6_address() {
        for (host, expected) in [
            ("db-1:2222", ("db-1", Some("2222"))),
            ("ssh://root@db-1:22", ("root@db-1", Some("22"))),
            ("[fe80::1%eth0]:22", ("[fe80::1%eth0]", Some("22"))),
            ("fe80::1", ("fe80::1", None)),
            ("db-1", ("db-1", None)),
        ] {
            assert_eq!(destination(host), expected);
        }
        assert_eq!(name_of_host("root@db-1:22"), "db-1");
    }
}
