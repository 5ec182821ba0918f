//! Extracts a pod's node, the states and terminations of its containers, and etcd's command line
//! from the pod object.

use std::collections::VecDeque;

use super::{
    Segment, Visibility,
    cluster_status::Statuses,
    conditions::Conditions,
    log_tail::{LogTail, Value, unescaped},
};
use crate::{
    bundle::{Line, OwnedLine, Quote},
    parse::{
        config::cmdline::{EtcdFlags, etcd_flags},
        etcdctl::Quoted,
        log::{When, parse_printed_date},
        tool_output::{
            Container, RunState, Termination, ToolOutput,
            container::{is_etcd, is_etcd_image},
            probe::needs_leader,
        },
    },
    text::Untrusted,
};

/// The maximum length of a command line, in bytes.
const MAX_COMMAND_LEN: usize = 16 * 1024;
/// The maximum number of containers kept for one pod. OpenShift's etcd pod has eight.
const MAX_CONTAINERS: usize = 64;
/// The maximum number of parsed pods in the queue.
const MAX_QUEUED_PODS: usize = 1_000;

/// A completely parsed pod.
#[derive(Debug, Default)]
pub struct Pod {
    /// The node on which the pod's etcd container runs.
    pub node: Option<Untrusted>,
    /// The state of etcd's container.
    pub container: Option<Quoted<ToolOutput>>,
    /// etcd's command line.
    pub flags: Option<Quoted<EtcdFlags>>,
    /// The last log lines of unhealthy containers, and other messages about the pod. The log lines
    /// of a recovered container are outdated and omitted.
    pub lines: Vec<OwnedLine>,
}

/// Builds pods from their objects, value by value.
#[derive(Debug, Default)]
pub(super) struct Reader {
    name: Option<Untrusted>,
    namespace: Option<Untrusted>,
    node: Option<Untrusted>,
    /// The spec of the container that is being read.
    settings: Settings,
    etcd_settings: Option<Settings>,
    status: State,
    states: Vec<State>,
    messages: LogTail,
    /// Whether the object is an event about a program other than etcd.
    is_unrelated_event: bool,
    is_cluster_operator: bool,
    conditions: Conditions,
    /// The meaning of the current value, which may continue on the next line.
    open_value: OpenValue,
    pods: VecDeque<Pod>,
    /// The statements about the whole cluster, in all objects so far.
    pub(super) cluster: Statuses,
}

/// The values whose further lines are read.
#[derive(Clone, Copy, Debug, Default)]
enum OpenValue {
    #[default]
    Other,
    LogTail,
    ReadinessProbe,
    ConditionMessage,
}

/// The spec of a container.
#[derive(Debug, Default)]
struct Settings {
    name: String,
    is_image: bool,
    command: String,
    readiness_needs_leader: bool,
    quote: Option<Quote>,
}

/// The status of a container.
#[derive(Debug, Default)]
struct State {
    name: String,
    is_image: bool,
    run: Option<(RunState, Quote)>,
    reason: Option<Untrusted>,
    since: Option<(When, Untrusted)>,
    /// The terminations in `state` and in `lastState`.
    ended: [Option<Termination>; 2],
    ready: Option<bool>,
    ready_line: Option<Quote>,
    restarts: Option<u64>,
    log_tail: LogTail,
}

/// Returns which parsers should see the value at this path.
pub(super) fn visibility(path: &[Segment], key: &str) -> Visibility {
    match within_object(path) {
        // Other parsers read the etcd version from the image.
        [Segment::Spec, Segment::Containers, Segment::Item] if key == "image" => Visibility::All,
        [Segment::Spec, Segment::Containers, Segment::Item, ..]
        | [Segment::Status, Segment::Statuses, Segment::Item, ..] => Visibility::Pod,
        _ => Visibility::All,
    }
}

/// Whether a path points to a whole object rather than into one.
pub(super) fn is_object_root(path: &[Segment]) -> bool {
    within_object(path).is_empty()
}

/// Returns the part of a path within one object, without the enclosing lists.
fn within_object(path: &[Segment]) -> &[Segment] {
    let outer = path
        .iter()
        .take_while(|step| matches!(step, Segment::Root | Segment::Items | Segment::Item))
        .count();
    path.get(outer..).unwrap_or_default()
}

impl Reader {
    /// Returns which parsers should see a value. The message of an event about another program,
    /// such as "Back-off restarting failed container", is hidden unless it mentions etcd.
    pub(super) fn visibility(&self, path: &[Segment], key: &str, value: &str) -> Visibility {
        let is_event =
            self.is_unrelated_event && key == "message" && within_object(path).is_empty();
        if is_event && !value.contains("etcd") { Visibility::Pod } else { visibility(path, key) }
    }

    /// Records a value, or the first line of a multi-line value.
    pub(super) fn value(&mut self, path: &[Segment], key: &str, value: Value<'_>, line: Line<'_>) {
        self.open_value = OpenValue::Other;
        let word = value.word();
        match (within_object(path), key) {
            ([], "kind") => self.is_cluster_operator = word == "ClusterOperator",
            ([Segment::Metadata], "name") => self.name = Some(word.into()),
            ([Segment::Metadata], "namespace") => self.namespace = Some(word.into()),
            // `spec.containers{etcd}`
            ([Segment::Involved], "fieldPath" | "name") => {
                self.is_unrelated_event = !word.contains("etcd")
            }
            ([Segment::Spec], "nodeName") => self.node = Some(word.into()),
            ([Segment::Spec, Segment::Containers, Segment::Item], "name") => {
                self.settings.name = word.to_owned()
            }
            ([Segment::Spec, Segment::Containers, Segment::Item], "image") => {
                self.settings.is_image = is_etcd_image(word)
            }
            ([Segment::Spec, Segment::Containers, Segment::Item, Segment::Command, ..], "") => {
                self.settings.word(value, line)
            }
            (
                [Segment::Spec, Segment::Containers, Segment::Item, Segment::ReadinessProbe, ..],
                "path" | "",
            ) => {
                self.open_value = OpenValue::ReadinessProbe;
                self.continue_value(value, line);
            }
            ([Segment::Status, Segment::Statuses, Segment::Item, inner @ ..], _) => {
                if key == "message" {
                    self.open_value = OpenValue::LogTail;
                }
                self.status.value(inner, key, value, line);
            }
            ([Segment::Status, Segment::Conditions, Segment::Item], "lastHeartbeatTime") => {
                self.cluster.heartbeat(word, line);
            }
            ([Segment::Status, Segment::Conditions, Segment::Item], _) => {
                if key == "message" {
                    self.open_value = OpenValue::ConditionMessage;
                }
                self.conditions.value(key, word, line);
            }
            _ => {}
        }
    }

    /// Records a continuation line of the current value.
    pub(super) fn continue_value(&mut self, value: Value<'_>, line: Line<'_>) {
        match self.open_value {
            OpenValue::LogTail => self.status.log_tail.push(value, line),
            OpenValue::ReadinessProbe => {
                self.settings.readiness_needs_leader |= needs_leader(value.word());
            }
            OpenValue::ConditionMessage => self.conditions.message(value.word(), line),
            OpenValue::Other => {}
        }
    }

    /// Records a message about the pod from a line that other parsers do not see.
    pub(super) fn add_message(&mut self, line: Line<'_>) {
        self.messages.push(Value::Line(line.text()), line);
    }

    /// Handles the end of the innermost element of `path`.
    pub(super) fn leave(&mut self, path: &[Segment]) {
        match within_object(path) {
            [] => self.end_pod(),
            [Segment::Spec, Segment::Containers, Segment::Item] => self.end_settings(),
            [Segment::Status, Segment::Statuses, Segment::Item] => self.end_state(),
            [Segment::Status, Segment::Conditions, Segment::Item] => {
                self.conditions.end_condition();
            }
            _ => {}
        }
    }

    fn end_settings(&mut self) {
        let settings = std::mem::take(&mut self.settings);
        if is_etcd(&settings.name)
            && self.etcd_settings.as_ref().is_none_or(|known| known.name != "etcd")
        {
            self.etcd_settings = Some(settings);
        }
    }

    fn end_state(&mut self) {
        let state = std::mem::take(&mut self.status);
        let has_state = state.run.is_some() || state.ended.iter().any(Option::is_some);
        if self.states.len() < MAX_CONTAINERS && has_state {
            self.states.push(state);
        }
    }

    /// Finishes the current pod, which may be incomplete.
    pub(super) fn end_pod(&mut self) {
        self.end_settings();
        self.end_state();
        self.conditions.end_condition();
        let is_named_etcd = self.name.as_ref().is_some_and(|name| name.raw() == "etcd");
        let status = self.conditions.operator_status(is_named_etcd, self.is_cluster_operator);
        status.into_iter().for_each(|status| self.cluster.operator(status, is_named_etcd));
        let (pods, cluster) = (std::mem::take(&mut self.pods), std::mem::take(&mut self.cluster));
        let whole = std::mem::replace(self, Self { pods, cluster, ..Self::default() });
        if let Some(pod) = whole.pod().filter(|_| self.pods.len() < MAX_QUEUED_PODS) {
            self.pods.push_back(pod);
        }
    }

    /// Queues a pod from `kubectl describe pod`, with its last log lines.
    pub(super) fn end_described(&mut self, node: Option<Untrusted>, lines: LogTail) {
        let lines = lines.into_lines();
        if !lines.is_empty() && self.pods.len() < MAX_QUEUED_PODS {
            self.pods.push_back(Pod { node, lines, ..Pod::default() });
        }
    }

    /// Removes and returns the next queued pod.
    pub(super) fn next(&mut self) -> Option<Pod> {
        self.pods.pop_front()
    }

    fn pod(mut self) -> Option<Pod> {
        let name = self.name.as_ref().map(Untrusted::raw).unwrap_or_default();
        let is_etcd_container = |state: &State| {
            is_etcd(&state.name) && (state.is_image || state.name == "etcd")
                || is_etcd(name) && state.is_image
        };
        let at = self.states.iter().position(is_etcd_container);
        let mut lines = self.messages;
        for state in &mut self.states {
            if !state.is_healthy() {
                lines.append(std::mem::take(&mut state.log_tail));
            }
        }
        let readiness_needs_leader =
            self.etcd_settings.as_ref().is_some_and(|settings| settings.readiness_needs_leader);
        let flags = self.etcd_settings.and_then(Settings::flags);
        let member = flags.as_ref().and_then(|flags| flags.value.name.clone());
        let state = at.map(|at| self.states.swap_remove(at));
        let container = state.and_then(|state| {
            let Quoted { value, quote } = state.container()?;
            let container = Container {
                name: self.name,
                namespace: self.namespace,
                node: self.node.clone(),
                member,
                readiness_needs_leader,
                outdated_by: self.conditions.outdated_by(),
                ..value
            };
            Some(Quoted { value: ToolOutput::Container(Box::new(container)), quote })
        });
        let node = self.node.filter(|_| container.is_some());
        let pod = Pod {
            node,
            flags: flags.filter(|_| container.is_some()),
            container,
            lines: lines.into_lines(),
        };
        (pod.container.is_some() || !pod.lines.is_empty()).then_some(pod)
    }
}

impl Settings {
    /// Appends an argument to the command line. Skips scripts, which span several lines, and
    /// variables, whose values are unknown.
    fn word(&mut self, value: Value<'_>, line: Line<'_>) {
        let word = unescaped(value.word());
        let is_plain =
            !word.is_empty() && !word.contains(['\n', '$', ' ']) && !value.word().contains("\\n");
        if is_plain && self.command.len() + word.len() < MAX_COMMAND_LEN {
            if self.quote.is_none() || word.starts_with("--name=") {
                self.quote = Some(line.quote());
            }
            self.command.push_str(if self.command.is_empty() { "" } else { " " });
            self.command.push_str(&word);
        }
    }

    /// Returns etcd's flags, if it is started without a shell.
    fn flags(self) -> Option<Quoted<EtcdFlags>> {
        let is_program =
            |word: &&str| !word.starts_with('-') && (*word == "etcd" || word.ends_with("/etcd"));
        let words: Vec<&str> = self.command.split(' ').filter(|word| !is_program(word)).collect();
        let command = words
            .first()
            .filter(|word| word.starts_with("--"))
            .map(|_| format!("etcd {}", words.join(" ")))?;
        Some(Quoted { value: etcd_flags(&command)?, quote: self.quote? })
    }
}

impl State {
    fn value(&mut self, inner: &[Segment], key: &str, value: Value<'_>, line: Line<'_>) {
        let word = value.word();
        let when = || Some((parse_printed_date(word)?, Untrusted::from(word)));
        match (inner, key) {
            ([], "name") => self.name = word.to_owned(),
            ([], "image") => self.is_image = is_etcd_image(word),
            ([], "ready") => {
                (self.ready, self.ready_line) = (word.parse().ok(), Some(line.quote()));
            }
            ([], "restartCount") => self.restarts = word.parse().ok(),
            ([Segment::State, Segment::Running], "startedAt") => {
                (self.since, self.run) = (when(), Some((RunState::Running, line.quote())));
            }
            ([Segment::State, Segment::Waiting | Segment::Terminated], "reason") => {
                (self.reason, self.run) = (Some(word.into()), Some((RunState::Down, line.quote())));
            }
            ([Segment::State, Segment::Waiting | Segment::Terminated], "exitCode")
                if self.run.is_none() =>
            {
                self.run = Some((RunState::Down, line.quote()));
            }
            (
                [Segment::State | Segment::LastState, Segment::Waiting | Segment::Terminated],
                "message",
            ) => {
                self.log_tail.close();
                self.log_tail.push(value, line);
            }
            _ => {}
        }
        let ended = match inner {
            [Segment::State, Segment::Terminated] => self.ended.first_mut(),
            [Segment::LastState, Segment::Terminated] => self.ended.last_mut(),
            _ => None,
        };
        let Some(ended) = ended else { return };
        match key {
            "exitCode" => {
                let ended = ended.get_or_insert_with(|| end(line));
                ended.exit_code = word.parse().ok();
            }
            "reason" if word == "OOMKilled" => {
                let ended = ended.get_or_insert_with(|| end(line));
                (ended.oom_killed, ended.quote) = (true, line.quote());
            }
            "finishedAt" => ended.get_or_insert_with(|| end(line)).at = when(),
            _ => {}
        }
    }

    /// Whether the container is ready or, if that is unknown, running.
    fn is_healthy(&self) -> bool {
        self.ready
            .unwrap_or_else(|| self.run.as_ref().is_some_and(|(run, _)| *run == RunState::Running))
    }

    /// Returns the container as far as its status describes it.
    fn container(self) -> Option<Quoted<Container>> {
        let [now, before] = self.ended;
        // A partial copy may lack the current state.
        let is_down = || {
            before
                .as_ref()
                .filter(|_| self.ready == Some(false))
                .map(|ended| (RunState::Down, ended.quote.clone()))
        };
        let (run, quote) = self.run.or_else(is_down)?;
        let container = Container {
            name: None,
            namespace: None,
            node: None,
            member: None,
            run,
            reason: self.reason.filter(|_| run == RunState::Down),
            since: self.since,
            ended: now.or(before),
            ready: self.ready,
            readiness_needs_leader: false,
            ready_line: self.ready_line,
            outdated_by: None,
            restarts: self.restarts,
            probe: None,
        };
        Some(Quoted { value: container, quote })
    }
}

fn end(line: Line<'_>) -> Termination {
    Termination { oom_killed: false, exit_code: None, at: None, quote: line.quote() }
}
