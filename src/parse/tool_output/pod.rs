//! Parses `kubectl describe pod`: the state of etcd's container, its last termination, and failed
//! probes.

use super::{
    Out, ToolOutput,
    container::{Container, RunState, Termination, is_etcd, is_etcd_image},
    kubelet::{Restart, recurs, restarted_for},
    probe::needs_leader,
};
use crate::{
    bundle::{Line, Quote},
    parse::log::{When, parse_printed_date},
    text::Untrusted,
};

/// A line-by-line parser for the descriptions of one or more pods.
#[derive(Debug, Default)]
pub(super) struct Reader {
    pod: Option<Untrusted>,
    namespace: Option<Untrusted>,
    node: Option<Untrusted>,
    /// Whether the parser is below `Containers:`, where each container's name is alone on a line,
    /// indented by two spaces.
    in_containers: bool,
    in_events: bool,
    /// The pod's condition `Ready`, if it is false.
    unready: Option<Quote>,
    /// The current section of the container, to which `Reason:` and similar keys belong.
    part: Part,
    open: Option<PartialContainer>,
    /// For a partial description: the indentation and text of the last line that may name a
    /// container.
    name_candidate: Option<(usize, String)>,
    container_indent: Option<usize>,
    /// The name of the etcd pod in the command.
    requested_pod: Option<String>,
    /// Finished containers, kept until the events below them have been read.
    done: Vec<(Container, Quote)>,
    /// A restart of etcd by the kubelet, either reported directly or inferred from a failed probe.
    restart: Option<(Restart, Quote)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Part {
    #[default]
    None,
    State,
    LastState,
}

#[derive(Debug, Default)]
struct PartialContainer {
    name: String,
    is_image: bool,
    member: Option<Untrusted>,
    run: Option<(RunState, Quote)>,
    reason: Option<Untrusted>,
    since: Option<(When, Untrusted)>,
    ended: Option<Termination>,
    ready: Option<bool>,
    ready_line: Option<Quote>,
    readiness_needs_leader: bool,
    restarts: Option<u64>,
}

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) -> bool {
        let text = line.text().trim_end();
        let indent = text.len() - text.trim_start().len();
        if self.pod.is_none() && self.excerpt(text.trim(), indent, line, out) {
            return true;
        }
        if indent == 0 {
            return self.top_level_line(text, out);
        }
        if self.pod.is_none() {
            return false;
        }
        let text = text.trim();
        if self.in_events {
            self.event(text, line);
            return true;
        }
        if self.in_containers {
            if indent == 2 && text.ends_with(':') && !text.contains(' ') {
                self.end_container();
                self.open = Some(PartialContainer {
                    name: text.trim_end_matches(':').to_owned(),
                    ..PartialContainer::default()
                });
                self.part = Part::None;
            } else {
                self.container_line(text, line);
            }
        } else {
            self.condition(text, line);
        }
        true
    }

    /// Parses a row of the pod's conditions. A pod that is not ready although its containers are
    /// was marked by the node controller, because its kubelet has stopped reporting.
    fn condition(&mut self, text: &str, line: Line<'_>) {
        let is_row = |row: [&str; 2]| text.split_whitespace().eq(row);
        if is_row(["Ready", "False"]) {
            self.unready = Some(line.quote());
        } else if is_row(["ContainersReady", "True"]) {
            for (container, _) in &mut self.done {
                container.outdated_by.clone_from(&self.unready);
            }
        }
    }

    /// Sets the command that produced the output: `kubectl describe pod gate-etcd-0`.
    pub(super) fn set_command(&mut self, command: &str) {
        let mut words = command.split_whitespace().skip_while(|word| *word != "describe");
        // StatefulSet pods are prefixed with the application's name.
        let is_etcd_pod =
            |word: &&str| word.find("etcd").and_then(|at| word.get(at..)).is_some_and(is_etcd);
        self.requested_pod =
            words.find(is_etcd_pod).map(|pod| pod.trim_start_matches("pod/").to_owned());
    }

    /// Parses an excerpt that describes one container: its name, directly followed by
    /// `Container ID:  containerd://…`.
    fn excerpt(&mut self, text: &str, indent: usize, line: Line<'_>, out: &mut Out<'_>) -> bool {
        if self.container_indent.is_some_and(|name| indent > name) {
            self.container_line(text, line);
            return true;
        }
        if self.container_indent.take().is_some() {
            self.close(out);
        }
        // If the command names an etcd pod, the user may have pasted only its state.
        if self.requested_pod.is_some()
            && indent > 0
            && (text.starts_with("State: ") || text.starts_with("Last State: "))
        {
            (self.open, self.container_indent) = (
                Some(PartialContainer { name: "etcd".to_owned(), ..PartialContainer::default() }),
                Some(indent - 1),
            );
            self.container_line(text, line);
            return true;
        }
        let id = text.strip_prefix("Container ID:").filter(|id| id.contains("://"));
        if let Some((at, name)) =
            self.name_candidate.take().filter(|(at, _)| id.is_some() && *at < indent)
        {
            (self.open, self.part, self.container_indent) = (
                Some(PartialContainer { name, ..PartialContainer::default() }),
                Part::None,
                Some(at),
            );
            return true;
        }
        let name = text.strip_suffix(':').filter(|name| !name.is_empty() && !name.contains(' '));
        self.name_candidate = name.map(|name| (indent, name.to_owned()));
        false
    }

    /// Parses a top-level key of a pod, such as `Name:   etcd-master-1`,
    /// `Node:   master-1/10.0.0.11`, `Containers:` or `Events:`.
    fn top_level_line(&mut self, text: &str, out: &mut Out<'_>) -> bool {
        let Some((key, value)) = text.split_once(':').filter(|(key, _)| is_key(key)) else {
            self.close(out);
            return false;
        };
        let value = value.trim();
        // Prose has one space after the colon; a description aligns its values.
        if key == "Name" && text.contains(":   ") && !value.contains(' ') {
            self.close(out);
            self.pod = Some(value.into());
            return true;
        }
        if self.pod.is_none() {
            return false;
        }
        self.end_container();
        (self.in_containers, self.in_events) = (key == "Containers", key == "Events");
        if key == "Namespace" {
            self.namespace = Some(value.into());
        }
        if key == "Node" {
            self.node = value
                .split('/')
                .next()
                .filter(|node| !node.is_empty() && !node.starts_with('<'))
                .map(Untrusted::from);
        }
        true
    }

    fn container_line(&mut self, text: &str, line: Line<'_>) {
        let Some(open) = &mut self.open else { return };
        if let Some(name) = text.strip_prefix("--name=") {
            open.member = Some(name.into());
            return;
        }
        let Some((key, value)) = text.split_once(':') else { return };
        let value = value.trim();
        let when = || Some((parse_printed_date(value)?, Untrusted::from(value)));
        match (key, self.part) {
            ("Image", _) => open.is_image = is_etcd_image(value),
            ("State", _) => {
                self.part = Part::State;
                open.run = Some((
                    if value == "Running" { RunState::Running } else { RunState::Down },
                    line.quote(),
                ));
                open.ended = (value == "Terminated").then(|| ended(line));
            }
            ("Last State", _) => {
                self.part = Part::LastState;
                if open.ended.is_none() && value == "Terminated" {
                    open.ended = Some(ended(line));
                }
            }
            ("Reason", part) => {
                if part == Part::State {
                    open.reason = Some(value.into());
                }
                if let Some(ended) =
                    open.ended.as_mut().filter(|ended| value == "OOMKilled" && !ended.oom_killed)
                {
                    (ended.oom_killed, ended.quote) = (true, line.quote());
                }
            }
            ("Exit Code", _) => {
                open.ended.iter_mut().for_each(|ended| ended.exit_code = value.parse().ok())
            }
            ("Started", Part::State) => open.since = when(),
            ("Finished", _) => open.ended.iter_mut().for_each(|ended| ended.at = when()),
            ("Ready", _) => {
                self.part = Part::None;
                open.ready_line = Some(line.quote());
                open.ready =
                    ["False", "True"].iter().position(|word| *word == value).map(|at| at == 1);
            }
            ("Readiness", _) => {
                let probe = value.split(" delay=").next().unwrap_or_default();
                open.readiness_needs_leader = needs_leader(probe);
            }
            ("Restart Count", _) => open.restarts = value.parse().ok(),
            _ => {}
        }
    }

    fn end_container(&mut self) {
        let Some(open) = self.open.take() else { return };
        let pod = self.pod.as_ref().map(Untrusted::raw).unwrap_or_default();
        // etcd's pod may also contain an exporter or a backup container.
        let is_etcd_container = is_etcd(&open.name) && (open.is_image || open.name == "etcd")
            || (is_etcd(pod) && open.is_image);
        let Some((run, quote)) = open.run.filter(|_| is_etcd_container) else { return };
        let container = Container {
            name: self.pod.clone().or_else(|| self.requested_pod.as_deref().map(Untrusted::from)),
            namespace: self.namespace.clone(),
            node: self.node.clone(),
            member: open.member,
            run,
            reason: open.reason.filter(|_| run == RunState::Down),
            since: open.since.filter(|_| run == RunState::Running),
            ended: open.ended,
            ready: open.ready,
            readiness_needs_leader: open.readiness_needs_leader,
            ready_line: open.ready_line,
            outdated_by: None,
            restarts: open.restarts,
            probe: None,
        };
        self.done.push((container, quote));
    }

    /// `Warning  Unhealthy  3m (x12 over 20m)  kubelet  Liveness probe failed: …`, `Normal  Killing
    /// 2m (x3 over 19m)  kubelet  Container etcd failed liveness probe, will be restarted`.
    fn event(&mut self, text: &str, line: Line<'_>) {
        let Some((container, _)) = self.done.first_mut() else { return };
        if text.starts_with("Warning") && text.contains(" probe failed: ") {
            container.probe = container.probe.take().or_else(|| Some(line.quote()));
        }
        let reported = restarted_for(text).filter(|_| text.contains("Container etcd "));
        let is_known = self.restart.is_some();
        let Some(probe) =
            reported.or_else(|| inferred_failed_probe(text, container).filter(|_| !is_known))
        else {
            return;
        };
        let (pod, namespace, node) =
            (container.name.clone(), container.namespace.clone(), container.node.clone());
        self.restart =
            Some((Restart { probe, pod, namespace, node, recurs: recurs(text) }, line.quote()));
    }

    pub(super) fn close(&mut self, out: &mut Out<'_>) {
        self.end_container();
        let asked = self.requested_pod.take();
        let Self { done, restart, .. } =
            std::mem::replace(self, Self { requested_pod: asked, ..Self::default() });
        done.into_iter().for_each(|(container, quote)| {
            out.push(ToolOutput::Container(Box::new(container)), quote)
        });
        restart
            .into_iter()
            .for_each(|(restart, quote)| out.push(ToolOutput::Restart(restart), quote));
    }
}

/// Returns the failed probe if the container was repeatedly killed by a signal, and not for lack of
/// memory. The kubelet's own restart event is kept for only an hour, and may not have been pasted.
fn inferred_failed_probe(text: &str, container: &Container) -> Option<&'static str> {
    const MIN_RESTARTS: u64 = 3;
    let by_signal =
        |ended: &Termination| matches!(ended.exit_code, Some(137 | 143)) && !ended.oom_killed;
    let is_killed = container.ended.as_ref().is_some_and(by_signal)
        && container.restarts.is_some_and(|count| count >= MIN_RESTARTS);
    let probes = [("Liveness probe failed: ", "liveness"), ("Startup probe failed: ", "startup")];
    probes.into_iter().find(|(words, _)| is_killed && text.contains(words)).map(|(_, probe)| probe)
}

fn ended(line: Line<'_>) -> Termination {
    Termination { oom_killed: false, exit_code: None, at: None, quote: line.quote() }
}

/// Whether a text is a key of capitalized words, such as `Priority Class Name`.
fn is_key(key: &str) -> bool {
    !key.is_empty()
        && key.len() <= 32
        && key.split(' ').all(|word| {
            word.starts_with(|c: char| c.is_ascii_uppercase())
                && word.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{read, unknown};

    #[test]
    fn a_container_is_read_from_a_partial_description() {
        let part = "  etcd:\n    Container ID:  docker://f03c\n    Image:         quay.io/coreos/etcd:latest\n    State:          Waiting\n      Reason:       CrashLoopBackOff\n    Last State:     Terminated\n      Reason:       OOMKilled\n      Exit Code:    137\n    Ready:          False\n    Restart Count:  43\nThat is all.";
        let outputs = read("", part);
        let [ToolOutput::Container(container)] = outputs.as_slice() else { panic!("{outputs:?}") };
        assert_eq!(
            (
                container.run,
                container.restarts,
                container.ended.as_ref().map(|ended| ended.oom_killed)
            ),
            (RunState::Down, Some(43), Some(true))
        );
        assert!(read("", &part.replace("etcd", "web")).is_empty());
    }

    #[test]
    fn a_bare_state_belongs_to_the_pod_in_the_command() {
        let part = "    State:          Waiting\n      Reason:       CrashLoopBackOff\n    Last State:     Terminated\n      Reason:       OOMKilled\n      Exit Code:    137\n";
        let outputs = read("kubectl -n db describe pod gate-etcd-0", part);
        let [ToolOutput::Container(container)] = outputs.as_slice() else { panic!("{outputs:?}") };
        assert_eq!(container.ended.as_ref().map(|ended| ended.oom_killed), Some(true));
        assert_eq!(container.name.as_ref().map(Untrusted::raw), Some("gate-etcd-0"));
        assert!(read("kubectl describe pod web-0", part).is_empty());
    }

    const POD: &str = "\
Name:                 etcd-master-1
Namespace:            kube-system
Priority Class Name:  system-node-critical
Node:                 master-1/10.0.0.11
Start Time:           Sun, 22 Nov 2026 10:00:00 +0000
Labels:               component=etcd
                      tier=control-plane
Status:               Running
IP:                   10.0.0.11
Controlled By:        Node/master-1
Containers:
  etcd:
    Container ID:  containerd://1a2b
    Image:         registry.k8s.io/etcd:3.5.15-0
    Port:          <none>
    Command:
      etcd
      --advertise-client-urls=https://10.0.0.11:2379
      --name=master-1
    State:          Waiting
      Reason:       CrashLoopBackOff
    Last State:     Terminated
      Reason:       OOMKilled
      Exit Code:    137
      Started:      Sun, 22 Nov 2026 16:00:00 +0000
      Finished:     Sun, 22 Nov 2026 16:07:47 +0000
    Ready:          False
    Restart Count:  7
    Liveness:       http-get http://127.0.0.1:2381/health%3Fexclude=NOSPACE delay=10s timeout=15s period=10s #success=1 #failure=8
    Environment:    <none>
Conditions:
  Type              Status
  Ready             False
Events:
  Type     Reason     Age                 From     Message
  ----     ------     ----                ----     -------
  Warning  Unhealthy  3m (x12 over 20m)   kubelet  Liveness probe failed: HTTP probe failed with statuscode: 503
";

    fn one(text: &str) -> Container {
        let ToolOutput::Container(container) = crate::parse::tool_output::tests::one("", text)
        else {
            panic!()
        };
        *container
    }

    #[test]
    fn state_last_end_probes_and_node_are_read() {
        let container = one(POD);
        let ended = container.ended.unwrap();
        assert_eq!(
            (container.run, container.restarts, container.ready),
            (RunState::Down, Some(7), Some(false))
        );
        assert_eq!(
            (ended.oom_killed, ended.exit_code, ended.quote.citation().line()),
            (true, Some(137), 23)
        );
        assert_eq!(ended.at.unwrap().0.instant().unwrap().to_string(), "2026-11-22T16:07:47Z");
        assert_eq!(
            (container.node.unwrap().raw(), container.member.unwrap().raw()),
            ("master-1", "master-1")
        );
        assert_eq!(container.reason.unwrap().raw(), "CrashLoopBackOff");
        assert!(container.probe.is_some() && unknown(POD).is_empty());
    }

    #[test]
    fn a_restarted_running_pod_has_its_start_time() {
        let text = POD.replace(
            "    State:          Waiting\n      Reason:       CrashLoopBackOff\n",
            "    State:          Running\n      Started:      Sun, 22 Nov 2026 16:08:00 +0000\n",
        );
        let container = one(&text.replace("Ready:          False", "Ready:          True"));
        assert_eq!(
            (container.run, container.ready, container.reason),
            (RunState::Running, Some(true), None)
        );
        assert_eq!(
            container.since.unwrap().0.instant().unwrap().to_string(),
            "2026-11-22T16:08:00Z"
        );
    }

    #[test]
    fn repeated_kills_by_signal_are_attributed_to_the_failed_probe() {
        let restart = |text: &str| match read("", text).pop() {
            Some(ToolOutput::Restart(restart)) => {
                Some((restart.probe, restart.recurs, restart.node.unwrap().raw().to_owned()))
            }
            _ => None,
        };
        let killed = POD.replace("OOMKilled", "Error");
        assert_eq!(restart(&killed), Some(("liveness", true, "master-1".to_owned())));
        assert_eq!(restart(&killed.replace("Exit Code:    137", "Exit Code:    1")), None);
        let event = "  Normal   Killing    50m   kubelet  Container etcd failed startup probe, will be restarted\n";
        assert_eq!(restart(&(killed + event)), Some(("startup", false, "master-1".to_owned())));
    }

    #[test]
    fn other_pods_and_prose_are_ignored() {
        assert!(read("", &POD.replace("etcd", "nginx")).is_empty());
        assert_eq!(
            unknown("Name: a\nState: we do not know\n"),
            ["Name: a", "State: we do not know"]
        );
    }
}
