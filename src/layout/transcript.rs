//! Classifies the lines of a pasted terminal session: prompts with commands, host headings and code fences.

use super::{
    heading::{behind_rule, heading, is_rule},
    pods::node_of_pod,
    prompt::{Prompt, prompt},
    remote_commands::host_of,
};

/// The role of a line in a pasted text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part<'a> {
    /// A prompt with its command.
    Prompt(Prompt<'a>),
    /// A heading: the following output belongs to this host.
    Host(&'a str),
    /// A code fence or similar separator, which ends the preceding output.
    Edge,
    /// A boundary after which the output belongs to this container or program.
    Container(&'a str),
    /// Anything else.
    Text,
}

/// Classifies the lines of a terminal session, one at a time.
#[derive(Clone, Debug, Default)]
pub struct Transcript {
    prompts: usize,
    /// Whether the previous line was a dshbak separator.
    is_behind_rule: bool,
}

impl Transcript {
    /// Classifies the next line.
    pub fn part<'a>(&mut self, text: &'a str) -> Part<'a> {
        let text = text.trim();
        if text.starts_with("```") || text.starts_with("~~~") {
            return Part::Edge;
        }
        if let Some(begun) = dump_edge(text) {
            return begun.map_or(Part::Edge, Part::Host);
        }
        if let Some(name) = section(text) {
            return Part::Container(name);
        }
        let is_behind_rule = std::mem::replace(&mut self.is_behind_rule, is_rule(text));
        if let Some(host) = heading(text).or_else(|| if is_behind_rule { behind_rule(text) } else { None }) {
            return Part::Host(host);
        }
        match prompt(text) {
            Some(prompt) => {
                self.prompts += 1;
                Part::Prompt(Prompt { host: host_of(prompt.command, prompt.host), ..prompt })
            }
            None => Part::Text,
        }
    }

    /// The number of prompts seen so far.
    pub fn prompts(&self) -> usize {
        self.prompts
    }
}

/// Parses the lines that `kubectl cluster-info dump` puts around each container's log. For the start of etcd's log, also returns the node.
fn dump_edge(text: &str) -> Option<Option<&str>> {
    let (edge, container) = text.strip_prefix("==== ")?.strip_suffix(" ====")?.split_once(" logs for container ")?;
    let node = || {
        let (space, pod) = container.strip_prefix("etcd of pod ")?.split_once('/')?;
        node_of_pod(space, pod)
    };
    ["START", "END"].contains(&edge).then(|| if edge == "START" { node() } else { None })
}

/// Parses a section heading of `minikube logs`: `==> etcd [0e1ad4837972] <==`, with a leading star in older releases. Each run of a container has its own section, ordered by container id.
fn section(text: &str) -> Option<&str> {
    const OTHERS: &[&str] = &[
        "Audit",
        "Last Start",
        "Docker",
        "containerd",
        "CRI-O",
        "container status",
        "describe nodes",
        "dmesg",
        "kernel",
        "kubelet",
    ];
    let name = text.strip_prefix("* ").unwrap_or(text).strip_prefix("==> ")?.strip_suffix(" <==")?;
    let is_run = |id: &str| id.len() >= 12 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_container = name.strip_suffix(']').and_then(|name| name.split_once(" [")).is_some_and(|(_, id)| is_run(id));
    (is_container || OTHERS.contains(&name)).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prompts_are_counted_and_a_fence_is_an_edge() {
        let mut transcript = Transcript::default();
        assert!(matches!(transcript.part("[root@db-1 ~]# df"), Part::Prompt(Prompt { host: Some("db-1"), command: "df" })));
        assert_eq!(transcript.part("/dev/vda1 10 1 9 10% /"), Part::Text);
        assert_eq!(transcript.part("```bash"), Part::Edge);
        assert_eq!(transcript.part("==== END logs for container etcd of pod kube-system/etcd-a ===="), Part::Edge);
        assert_eq!(transcript.part("==== START logs for container etcd of pod kube-system/etcd-a ===="), Part::Host("a"));
        assert_eq!(transcript.part("==== START logs for container proxy of pod kube-system/proxy-a ===="), Part::Edge);
        assert_eq!(transcript.part("==== END ===="), Part::Text);
        assert_eq!(transcript.part("* ==> etcd [0e1ad4837972] <=="), Part::Container("etcd [0e1ad4837972]"));
        assert_eq!(transcript.part("==> dmesg <=="), Part::Container("dmesg"));
        assert_eq!(transcript.part("==> etcd-1.log <=="), Part::Host("etcd-1"));
        assert_eq!(transcript.part("==== db-2 ===="), Part::Host("db-2"));
        assert_eq!(transcript.part("db-3"), Part::Text);
        // As dshbak prints it.
        let parts = ["----------------", "db-3", "----------------"].map(|line| transcript.part(line));
        assert_eq!(parts, [Part::Text, Part::Host("db-3"), Part::Text]);
        assert_eq!(transcript.prompts(), 1);
    }
}
