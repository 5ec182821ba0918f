//! The placeholders that stand for the other members in a plan, and their replacement once the
//! members are known.

use super::{AskedMember, Step, StepAction, file_name};

/// One of the ports at which a member is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::collect) enum Port {
    /// The client URL, for etcdctl.
    Client,
    /// The URL that serves `/version`, `/health` and `/debug/vars`.
    Http,
    /// The URL that serves `/metrics`.
    Metrics,
    /// The peer URL.
    Peer,
}

impl Port {
    /// The host name in the placeholder's URL.
    fn name(self) -> &'static str {
        match self {
            Self::Client => "MEMBERS",
            Self::Http => "MEMBERS-HTTP",
            Self::Metrics => "MEMBERS-METRICS",
            Self::Peer => "MEMBERS-PEER",
        }
    }

    /// Returns the placeholder with the scheme of `url`.
    pub(super) fn placeholder(self, url: &str) -> String {
        format!("{}://{}", url.split_once("://").map_or("http", |(scheme, _)| scheme), self.name())
    }

    /// Returns the port whose placeholder is in an argument.
    pub(super) fn in_word(word: &str) -> Option<Self> {
        // The name of the client port is the start of the others, so it comes last.
        let all = [Self::Http, Self::Metrics, Self::Peer, Self::Client];
        all.into_iter().find(|port| word.contains(&format!("://{}", port.name())))
    }
}

impl Step {
    /// Returns the port whose placeholder the step's command contains.
    pub(in crate::collect) fn port_of_members(&self) -> Option<Port> {
        let StepAction::Run { argv, .. } = &self.action else { return None };
        argv.iter().find_map(|word| Port::in_word(word))
    }

    /// Whether the step's command contains a placeholder for the other members.
    pub fn is_for_members(&self) -> bool {
        self.port_of_members().is_some()
    }

    /// Replaces the placeholder of `port` with the members' URLs. Returns a step for each member if
    /// the file is named after the placeholder, and otherwise one for all.
    pub(in crate::collect) fn for_members(&self, port: Port, members: &[AskedMember]) -> Vec<Self> {
        let StepAction::Run { argv, .. } = &self.action else { return Vec::new() };
        let secure = port.placeholder("https://");
        let has_tls = argv.iter().any(|word| word.contains(&secure));
        // A command without certificates would fail at a port with TLS, and etcd would log that.
        let members = members.iter().filter(|member| has_tls || !member.url.starts_with("https:"));
        let mark = if has_tls { secure } else { port.placeholder("http://") };
        let filled = |urls: &str, member: Option<&AskedMember>| {
            let mut step = self.clone();
            let name = file_name(urls);
            step.path = step.path.replace(port.name(), &name);
            step.options = step.options.replace(port.name(), &name);
            step.member = member.cloned();
            if let StepAction::Run { argv, .. } = &mut step.action {
                argv.iter_mut().for_each(|word| *word = word.replace(&mark, urls));
            }
            step
        };
        if self.path.contains(port.name()) {
            return members.map(|member| filled(&member.url, Some(member))).collect();
        }
        let urls: Vec<&str> = members.map(|member| member.url.as_str()).collect();
        (!urls.is_empty()).then(|| filled(&urls.join(","), None)).into_iter().collect()
    }
}
