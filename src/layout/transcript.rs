//! Classifies the lines of a pasted terminal session: prompts with commands, host headings and code
//! fences.

use super::{
    heading::{dshbak_host, heading, is_dshbak_separator},
    pods::node_of_pod,
    prompt::{Prompt, prompt},
    remote_commands::host_of,
};

/// The role of a line in a pasted text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineRole<'a> {
    /// A prompt with its command.
    Prompt(Prompt<'a>),
    /// A heading: the following output belongs to this host.
    Host(&'a str),
    /// A code fence or similar separator, which ends the preceding output.
    Boundary,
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
    after_separator: bool,
}

impl Transcript {
    /// Classifies the next line.
    pub fn classify<'a>(&mut self, text: &'a str) -> LineRole<'a> {
        let text = text.trim();
        if text.starts_with("```") || text.starts_with("~~~") {
            return LineRole::Boundary;
        }
        if let Some(role) = dump_boundary(text) {
            return role;
        }
        if let Some(name) = minikube_section(text) {
            return LineRole::Container(name);
        }
        let after_separator =
            std::mem::replace(&mut self.after_separator, is_dshbak_separator(text));
        if let Some(host) =
            heading(text).or_else(|| if after_separator { dshbak_host(text) } else { None })
        {
            return LineRole::Host(host);
        }
        match prompt(text) {
            Some(prompt) => {
                self.prompts += 1;
                LineRole::Prompt(Prompt { host: host_of(prompt.command, prompt.host), ..prompt })
            }
            None => LineRole::Text,
        }
    }

    /// The number of prompts seen so far.
    pub fn prompts(&self) -> usize {
        self.prompts
    }
}

/// Parses the lines that `kubectl cluster-info dump` puts around each container's log. The start
/// names the node for etcd's log, and the container for another program's.
fn dump_boundary(text: &str) -> Option<LineRole<'_>> {
    let (edge, container) =
        text.strip_prefix("==== ")?.strip_suffix(" ====")?.split_once(" logs for container ")?;
    let start = || {
        let (name, pod) = container.split_once(" of pod ")?;
        let (space, pod) = pod.split_once('/')?;
        match name {
            "etcd" => node_of_pod(space, pod).map(LineRole::Host),
            // Charts and operators have other names for etcd's container, and TiDB's PD embeds it.
            _ if name.contains("etcd") || name == "pd" => None,
            _ => Some(LineRole::Container(name)),
        }
    };
    match edge {
        "START" => Some(start().unwrap_or(LineRole::Boundary)),
        "END" => Some(LineRole::Boundary),
        _ => None,
    }
}

/// Parses a section heading of `minikube logs`: `==> etcd [0e1ad4837972] <==`, with a leading star
/// in older releases. Each run of a container has its own section, ordered by container id.
fn minikube_section(text: &str) -> Option<&str> {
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
    let name =
        text.strip_prefix("* ").unwrap_or(text).strip_prefix("==> ")?.strip_suffix(" <==")?;
    let is_run = |id: &str| id.len() >= 12 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_container = name
        .strip_suffix(']')
        .and_then(|name| name.split_once(" ["))
        .is_some_and(|(_, id)| is_run(id));
    (is_container || OTHERS.contains(&name)).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prompts_are_counted_and_a_fence_is_a_boundary() {
        let mut transcript = Transcript::default();
        assert!(matches!(
            transcript.classify("[root@db-1 ~]# df"),
            LineRole::Prompt(Prompt { host: Some("db-1"), command: "df" })
        ));
        assert_eq!(transcript.classify("/dev/vda1 10 1 9 10% /"), LineRole::Text);
        assert_eq!(transcript.classify("```bash"), LineRole::Boundary);
        assert_eq!(
            transcript.classify("==== END logs for container etcd of pod kube-system/etcd-a ===="),
            LineRole::Boundary
        );
        assert_eq!(
            transcript
                .classify("==== START logs for container etcd of pod kube-system/etcd-a ===="),
            LineRole::Host("a")
        );
        assert_eq!(
            transcript
                .classify("==== START logs for container proxy of pod kube-system/proxy-a ===="),
            LineRole::Container("proxy")
        );
        assert_eq!(transcript.classify("==== END ===="), LineRole::Text);
        assert_eq!(
            transcript.classify("* ==> etcd [0e1ad4837972] <=="),
            LineRole::Container("etcd [0e1ad4837972]")
        );
        assert_eq!(transcript.classify("==> dmesg <=="), LineRole::Container("dmesg"));
        assert_eq!(transcript.classify("==> etcd-1.log <=="), LineRole::Host("etcd-1"));
        assert_eq!(transcript.classify("==== db-2 ===="), LineRole::Host("db-2"));
        assert_eq!(transcript.classify("db-3"), LineRole::Text);
        // As dshbak prints it.
        let parts =
            ["----------------", "db-3", "----------------"].map(|line| transcript.classify(line));
        assert_eq!(parts, [LineRole::Text, LineRole::Host("db-3"), LineRole::Text]);
        assert_eq!(transcript.prompts(), 1);
    }
}
