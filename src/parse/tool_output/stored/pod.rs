//! Extracts a pod's node, the states and terminations of its containers, and etcd's command line from the pod object.

use std::collections::VecDeque;

use super::{
    Share, Step,
    words::{Value, Words, unescaped},
};
use crate::{
    bundle::{Held, Line, Quote},
    parse::{
        config::cmdline::{EtcdFlags, etcd_flags},
        etcdctl::Said,
        log::{When, printed},
        tool_output::{
            Container, Ended, Run, Screen,
            container::{is_etcd, is_image},
        },
    },
    text::Untrusted,
};

/// The maximum length of a command line, in bytes.
const LONGEST_COMMAND: usize = 16 * 1024;
/// The maximum number of containers kept for one pod. OpenShift's etcd pod has eight.
const MOST_CONTAINERS: usize = 64;
/// The maximum number of parsed pods in the queue.
const MOST_PODS: usize = 1_000;

/// A completely parsed pod.
#[derive(Debug, Default)]
pub struct Pod {
    /// The node on which the pod's etcd container runs.
    pub node: Option<Untrusted>,
    /// The state of etcd's container.
    pub container: Option<Said<Screen>>,
    /// etcd's command line.
    pub flags: Option<Said<EtcdFlags>>,
    /// The last log lines of unhealthy containers, and other messages about the pod. The log lines of a recovered container are outdated and omitted.
    pub lines: Vec<Held>,
}

/// Builds pods from their objects, value by value.
#[derive(Debug, Default)]
pub(super) struct Reader {
    name: Option<Untrusted>,
    namespace: Option<Untrusted>,
    node: Option<Untrusted>,
    /// The spec of the container that is being read.
    settings: Settings,
    of_etcd: Option<Settings>,
    status: State,
    states: Vec<State>,
    told: Words,
    /// Whether the object is an event about a program other than etcd.
    is_of_others: bool,
    /// Whether the current value, which may continue on the next line, holds a container's last log lines.
    is_last_words: bool,
    pods: VecDeque<Pod>,
}

/// The spec of a container.
#[derive(Debug, Default)]
struct Settings {
    name: String,
    is_image: bool,
    command: String,
    quote: Option<Quote>,
}

/// The status of a container.
#[derive(Debug, Default)]
struct State {
    name: String,
    is_image: bool,
    run: Option<(Run, Quote)>,
    reason: Option<Untrusted>,
    since: Option<(When, Untrusted)>,
    /// The terminations in `state` and in `lastState`.
    ended: [Option<Ended>; 2],
    ready: Option<bool>,
    restarts: Option<u64>,
    last_words: Words,
}

/// Returns which parsers should see the value at this path.
pub(super) fn share(path: &[Step], key: &str) -> Share {
    match below_lists(path) {
        // Other parsers read the etcd version from the image.
        [Step::Spec, Step::Containers, Step::Item] if key == "image" => Share::All,
        [Step::Spec, Step::Containers, Step::Item, ..] | [Step::Status, Step::Statuses, Step::Item, ..] => Share::Pod,
        _ => Share::All,
    }
}

/// Whether a path points to a whole object rather than into one.
pub(super) fn is_whole(path: &[Step]) -> bool {
    below_lists(path).is_empty()
}

/// Returns the part of a path within one object, without the enclosing lists.
fn below_lists(path: &[Step]) -> &[Step] {
    let outer = path.iter().take_while(|step| matches!(step, Step::Root | Step::Items | Step::Item)).count();
    path.get(outer..).unwrap_or_default()
}

impl Reader {
    /// Returns which parsers should see a value. The message of an event about another program, such as "Back-off restarting failed container", is hidden unless it mentions etcd.
    pub(super) fn share(&self, path: &[Step], key: &str, value: &str) -> Share {
        let is_event = self.is_of_others && key == "message" && below_lists(path).is_empty();
        if is_event && !value.contains("etcd") { Share::Pod } else { share(path, key) }
    }

    /// Records a value, or the first line of a multi-line value.
    pub(super) fn value(&mut self, path: &[Step], key: &str, value: Value<'_>, line: Line<'_>) {
        self.is_last_words = false;
        let word = value.word();
        match (below_lists(path), key) {
            ([Step::Metadata], "name") => self.name = Some(word.into()),
            ([Step::Metadata], "namespace") => self.namespace = Some(word.into()),
            // `spec.containers{etcd}`
            ([Step::Involved], "fieldPath" | "name") => self.is_of_others = !word.contains("etcd"),
            ([Step::Spec], "nodeName") => self.node = Some(word.into()),
            ([Step::Spec, Step::Containers, Step::Item], "name") => self.settings.name = word.to_owned(),
            ([Step::Spec, Step::Containers, Step::Item], "image") => self.settings.is_image = is_image(word),
            ([Step::Spec, Step::Containers, Step::Item, Step::Command, ..], "") => self.settings.word(value, line),
            ([Step::Status, Step::Statuses, Step::Item, inner @ ..], _) => {
                self.is_last_words = key == "message";
                self.status.value(inner, key, value, line);
            }
            _ => {}
        }
    }

    /// Records a continuation line of the current value.
    pub(super) fn more(&mut self, value: Value<'_>, line: Line<'_>) {
        if self.is_last_words {
            self.status.last_words.take(value, line);
        }
    }

    /// Records a message about the pod from a line that other parsers do not see.
    pub(super) fn tell(&mut self, line: Line<'_>) {
        self.told.take(Value::Line(line.text()), line);
    }

    /// Handles the end of the innermost element of `path`.
    pub(super) fn leave(&mut self, path: &[Step]) {
        match below_lists(path) {
            [] => self.end_pod(),
            [Step::Spec, Step::Containers, Step::Item] => self.end_settings(),
            [Step::Status, Step::Statuses, Step::Item] => self.end_state(),
            _ => {}
        }
    }

    fn end_settings(&mut self) {
        let settings = std::mem::take(&mut self.settings);
        if is_etcd(&settings.name) && self.of_etcd.as_ref().is_none_or(|known| known.name != "etcd") {
            self.of_etcd = Some(settings);
        }
    }

    fn end_state(&mut self) {
        let state = std::mem::take(&mut self.status);
        let says = state.run.is_some() || state.ended.iter().any(Option::is_some);
        if self.states.len() < MOST_CONTAINERS && says {
            self.states.push(state);
        }
    }

    /// Finishes the current pod, which may be incomplete.
    pub(super) fn end_pod(&mut self) {
        self.end_settings();
        self.end_state();
        let pods = std::mem::take(&mut self.pods);
        let whole = std::mem::replace(self, Self { pods, ..Self::default() });
        if let Some(pod) = whole.pod().filter(|_| self.pods.len() < MOST_PODS) {
            self.pods.push_back(pod);
        }
    }

    /// Queues a pod from `kubectl describe pod`, with its last log lines.
    pub(super) fn end_described(&mut self, node: Option<Untrusted>, lines: Words) {
        let lines = lines.into_lines();
        if !lines.is_empty() && self.pods.len() < MOST_PODS {
            self.pods.push_back(Pod { node, lines, ..Pod::default() });
        }
    }

    /// Removes and returns the next queued pod.
    pub(super) fn next(&mut self) -> Option<Pod> {
        self.pods.pop_front()
    }

    fn pod(mut self) -> Option<Pod> {
        let name = self.name.as_ref().map(Untrusted::raw).unwrap_or_default();
        let is_its =
            |state: &State| is_etcd(&state.name) && (state.is_image || state.name == "etcd") || is_etcd(name) && state.is_image;
        let at = self.states.iter().position(is_its);
        let mut lines = self.told;
        for state in &mut self.states {
            if !state.is_well() {
                lines.append(std::mem::take(&mut state.last_words));
            }
        }
        let flags = self.of_etcd.and_then(Settings::flags);
        let member = flags.as_ref().and_then(|flags| flags.what.name.clone());
        let state = at.map(|at| self.states.swap_remove(at));
        let container = state.and_then(|state| state.container((self.name, self.namespace), self.node.clone(), member));
        let node = self.node.filter(|_| container.is_some());
        let pod = Pod { node, flags: flags.filter(|_| container.is_some()), container, lines: lines.into_lines() };
        (pod.container.is_some() || !pod.lines.is_empty()).then_some(pod)
    }
}

impl Settings {
    /// Appends an argument to the command line. Skips scripts, which span several lines, and variables, whose values are unknown.
    fn word(&mut self, value: Value<'_>, line: Line<'_>) {
        let word = unescaped(value.word());
        let is_plain = !word.is_empty() && !word.contains(['\n', '$', ' ']) && !value.word().contains("\\n");
        if is_plain && self.command.len() + word.len() < LONGEST_COMMAND {
            if self.quote.is_none() || word.starts_with("--name=") {
                self.quote = Some(line.quote());
            }
            self.command.push_str(if self.command.is_empty() { "" } else { " " });
            self.command.push_str(&word);
        }
    }

    /// Returns etcd's flags, if it is started without a shell.
    fn flags(self) -> Option<Said<EtcdFlags>> {
        let is_program = |word: &&str| !word.starts_with('-') && (*word == "etcd" || word.ends_with("/etcd"));
        let words: Vec<&str> = self.command.split(' ').filter(|word| !is_program(word)).collect();
        let command = words.first().filter(|word| word.starts_with("--")).map(|_| format!("etcd {}", words.join(" ")))?;
        Some(Said { what: etcd_flags(&command)?, quote: self.quote? })
    }
}

impl State {
    fn value(&mut self, inner: &[Step], key: &str, value: Value<'_>, line: Line<'_>) {
        let word = value.word();
        let when = || Some((printed(word)?, Untrusted::from(word)));
        match (inner, key) {
            ([], "name") => self.name = word.to_owned(),
            ([], "image") => self.is_image = is_image(word),
            ([], "ready") => self.ready = word.parse().ok(),
            ([], "restartCount") => self.restarts = word.parse().ok(),
            ([Step::State, Step::Running], "startedAt") => {
                (self.since, self.run) = (when(), Some((Run::Running, line.quote())));
            }
            ([Step::State, Step::Waiting | Step::Terminated], "reason") => {
                (self.reason, self.run) = (Some(word.into()), Some((Run::Down, line.quote())));
            }
            ([Step::State, Step::Waiting | Step::Terminated], "exitCode") if self.run.is_none() => {
                self.run = Some((Run::Down, line.quote()));
            }
            ([Step::State | Step::LastState, Step::Waiting | Step::Terminated], "message") => {
                self.last_words.close();
                self.last_words.take(value, line);
            }
            _ => {}
        }
        let ended = match inner {
            [Step::State, Step::Terminated] => self.ended.first_mut(),
            [Step::LastState, Step::Terminated] => self.ended.last_mut(),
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
                (ended.by_oom, ended.quote) = (true, line.quote());
            }
            "finishedAt" => ended.get_or_insert_with(|| end(line)).at = when(),
            _ => {}
        }
    }

    /// Whether the container is ready or, if that is unknown, running.
    fn is_well(&self) -> bool {
        self.ready.unwrap_or_else(|| self.run.as_ref().is_some_and(|(run, _)| *run == Run::Running))
    }

    fn container(
        self,
        pod: (Option<Untrusted>, Option<Untrusted>),
        node: Option<Untrusted>,
        member: Option<Untrusted>,
    ) -> Option<Said<Screen>> {
        let [now, before] = self.ended;
        // A partial copy may lack the current state.
        let is_down = || before.as_ref().filter(|_| self.ready == Some(false)).map(|ended| (Run::Down, ended.quote.clone()));
        let (run, quote) = self.run.or_else(is_down)?;
        let (name, namespace) = pod;
        let container = Container {
            name,
            namespace,
            node,
            member,
            run,
            reason: self.reason.filter(|_| run == Run::Down),
            since: self.since,
            ended: now.or(before),
            ready: self.ready,
            restarts: self.restarts,
            probe: None,
        };
        Some(Said { what: Screen::Container(container), quote })
    }
}

fn end(line: Line<'_>) -> Ended {
    Ended { by_oom: false, exit_code: None, at: None, quote: line.quote() }
}
