//! Parses the state and last termination of an etcd container from `docker inspect` and its podman
//! and nerdctl equivalents. The JSON may be pretty-printed, on one line or truncated.

use super::{Out, ToolOutput};
use crate::{
    bundle::{Line, Quote},
    parse::log::{When, parse_printed_date},
    text::Untrusted,
};

/// The current state of a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunState {
    /// The container's process is running.
    Running,
    /// The container has exited or is waiting to restart.
    Down,
}

/// The last termination of a container.
#[derive(Clone, Debug, PartialEq)]
pub struct Termination {
    /// Whether the container was killed because it ran out of memory.
    pub oom_killed: bool,
    /// The exit code. A value above 128 is 128 plus a signal number.
    pub exit_code: Option<i64>,
    /// The time of termination, parsed and as written.
    pub at: Option<(When, Untrusted)>,
    /// The line that reports the termination.
    pub quote: Quote,
}

/// An etcd container.
#[derive(Clone, Debug, PartialEq)]
pub struct Container {
    /// The name of the container or its pod.
    pub name: Option<Untrusted>,
    /// The namespace of its pod.
    pub namespace: Option<Untrusted>,
    /// The host, if the output names it.
    pub node: Option<Untrusted>,
    /// etcd's `--name`, if the output shows the command.
    pub member: Option<Untrusted>,
    /// The current state.
    pub run: RunState,
    /// The reason why the container is not running: `CrashLoopBackOff`, `ImagePullBackOff`.
    pub reason: Option<Untrusted>,
    /// The start time, if the container is running.
    pub since: Option<(When, Untrusted)>,
    /// The last termination.
    pub ended: Option<Termination>,
    /// Whether its readiness probe passes.
    pub ready: Option<bool>,
    /// Whether it has a readiness probe that only passes if the member has a leader.
    pub readiness_needs_leader: bool,
    /// The line that says whether it is ready.
    pub ready_line: Option<Quote>,
    /// The pod's condition that shows that its kubelet has stopped reporting, so that this state is
    /// only the last known one.
    pub outdated_by: Option<Quote>,
    /// The number of restarts.
    pub restarts: Option<u64>,
    /// A probe that failed.
    pub probe: Option<Quote>,
}

/// A line-by-line parser for the keys of `docker inspect`.
#[derive(Debug, Default)]
pub(super) struct Reader {
    in_state: bool,
    run: Option<(RunState, Quote)>,
    oom_killed: Option<Quote>,
    exit: Option<(i64, Quote)>,
    started: Option<(When, Untrusted)>,
    finished: Option<(When, Untrusted)>,
    restarts: Option<u64>,
    name: Option<Untrusted>,
    is_etcd: bool,
    /// Whether the command names an etcd container.
    command_names_etcd: bool,
}

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) {
        let text = line.text().trim();
        if text.starts_with("{\"Status\":\"") && text.contains("\"OOMKilled\":") {
            // `-f '{{json .State}}'` prints the state alone, in one line.
            self.close(out);
            self.in_state = true;
            let inner = text.trim_start_matches('{').trim_end_matches('}');
            inner.split(",\"").for_each(|pair| self.pair(pair, line));
            // Assume that a state pasted on its own is that of etcd's container.
            self.is_etcd = true;
            return self.close(out);
        }
        if text.starts_with("\"State\": {") {
            self.close(out);
            self.in_state = true;
        } else if self.in_state && text.starts_with('}') {
            self.in_state = false;
        } else if text.starts_with('"') {
            self.pair(text, line);
        }
    }

    fn pair(&mut self, pair: &str, line: Line<'_>) {
        let Some((key, value)) = pair.split_once("\":") else { return };
        let (key, value) = (key.trim_start_matches('"'), value.trim().trim_end_matches(','));
        let word = value.trim_matches('"');
        let when = || {
            Some((parse_printed_date(word)?, Untrusted::from(word)))
                .filter(|(when, _)| when.year() != Some(1))
        };
        match key {
            "Status" if self.in_state => {
                let run = match word {
                    "running" => RunState::Running,
                    "exited" | "dead" | "restarting" | "stopped" => RunState::Down,
                    _ => return,
                };
                self.run = Some((run, line.quote()));
            }
            "OOMKilled" if self.in_state => {
                self.oom_killed = (value == "true").then(|| line.quote())
            }
            "ExitCode" if self.in_state => {
                self.exit = value.parse().ok().map(|code| (code, line.quote()))
            }
            "StartedAt" if self.in_state => self.started = when(),
            "FinishedAt" if self.in_state => self.finished = when(),
            "RestartCount" => self.restarts = value.parse().ok(),
            // Docker's names begin with a slash, podman's do not. Networks and mounts have names
            // too.
            "Name" if self.run.is_some() && is_etcd(word.trim_start_matches('/')) => {
                self.is_etcd = true;
                self.name = Some(word.trim_start_matches('/').into());
            }
            "Image" if !word.starts_with("sha256:") => self.is_etcd |= is_etcd_image(word),
            "Path" => self.is_etcd |= word == "etcd" || word.ends_with("/etcd"),
            _ => {}
        }
    }

    /// Sets the command that produced the output. It may identify the container when the output is
    /// partial.
    pub(super) fn set_command(&mut self, command: &str) {
        let mut words = command.split(['|', ';']).next().unwrap_or_default().split_whitespace();
        self.command_names_etcd = words.any(|word| word == "inspect") && words.any(is_etcd);
    }

    pub(super) fn close(&mut self, out: &mut Out<'_>) {
        let command_names_etcd = self.command_names_etcd;
        let open = std::mem::replace(self, Self { command_names_etcd, ..Self::default() });
        let Some((run, quote)) = open.run.filter(|_| open.is_etcd || command_names_etcd) else {
            return;
        };
        let oom_killed = open.oom_killed.is_some();
        let exit = open.exit.clone().filter(|(code, _)| *code != 0 || run == RunState::Down);
        let termination_quote =
            open.oom_killed.or_else(|| exit.as_ref().map(|(_, quote)| quote.clone()));
        let ended = termination_quote.map(|quote| Termination {
            oom_killed,
            exit_code: exit.map(|(code, _)| code),
            at: open.finished,
            quote,
        });
        let container = Container {
            name: open.name,
            namespace: None,
            node: None,
            member: None,
            run,
            reason: None,
            since: open.started.filter(|_| run == RunState::Running),
            ended,
            ready: None,
            readiness_needs_leader: false,
            ready_line: None,
            outdated_by: None,
            restarts: open.restarts,
            probe: None,
        };
        out.push(ToolOutput::Container(Box::new(container)), quote);
    }
}

/// Whether a container is named after etcd: `etcd`, `etcd-db-1`, `etcd1`,
/// `k8s_etcd_etcd-master-1_…`, but not `etcd-exporter`.
pub(super) fn is_etcd(name: &str) -> bool {
    const OTHERS: &[&str] =
        &["exporter", "backup", "defrag", "operator", "metrics", "keeper", "browser", "POD"];
    (name.starts_with("etcd") || name.starts_with("k8s_etcd_"))
        && !OTHERS.iter().any(|other| name.contains(other))
}

/// Whether an image is etcd's: `quay.io/coreos/etcd:v3.5.9`, `registry.k8s.io/etcd:3.5.15-0`,
/// `bitnami/etcd`.
pub(super) fn is_etcd_image(image: &str) -> bool {
    let last = image.rsplit('/').next().unwrap_or(image);
    last.split([':', '@']).next() == Some("etcd")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{one, read};

    const INSPECT: &str = r#"[
    {
        "Id": "1a2b",
        "Created": "2026-11-20T10:00:00.1Z",
        "Path": "/usr/local/bin/etcd",
        "Args": [
            "--name=db-1"
        ],
        "State": {
            "Status": "exited",
            "Running": false,
            "Paused": false,
            "Restarting": false,
            "OOMKilled": true,
            "Dead": false,
            "Pid": 0,
            "ExitCode": 137,
            "Error": "",
            "StartedAt": "2026-11-22T10:00:00.123456789Z",
            "FinishedAt": "2026-11-22T16:07:47.5Z"
        },
        "Image": "sha256:0369cf4303ffd",
        "Name": "/etcd",
        "RestartCount": 3,
        "Config": {
            "Image": "quay.io/coreos/etcd:v3.5.9"
        }
    }
]
"#;

    #[test]
    fn the_termination_is_read_from_full_output_or_the_state_alone() {
        let ToolOutput::Container(container) = one("docker inspect etcd", INSPECT) else {
            panic!()
        };
        let ended = container.ended.unwrap();
        assert_eq!(
            (container.run, container.restarts, ended.oom_killed, ended.exit_code),
            (RunState::Down, Some(3), true, Some(137))
        );
        assert_eq!(ended.at.unwrap().0.instant().unwrap().to_string(), "2026-11-22T16:07:47.5Z");
        let state = r#"{"Status":"running","Running":true,"Paused":false,"Restarting":false,"OOMKilled":false,"Dead":false,"Pid":812,"ExitCode":0,"Error":"","StartedAt":"2026-11-22T10:00:00Z","FinishedAt":"0001-01-01T00:00:00Z"}"#;
        let ToolOutput::Container(container) = one("", state) else { panic!() };
        assert_eq!((container.run, container.ended), (RunState::Running, None));
    }

    #[test]
    fn other_containers_and_etcdctl_json_are_ignored() {
        assert!(read("", &INSPECT.replace("etcd", "nginx")).is_empty());
        assert!(
            read(
                "",
                "{\n\"members\": [\n{\n\"Name\": \"/etcd\",\n\"Status\": \"running\"\n}\n]\n}\n"
            )
            .is_empty()
        );
    }
}
