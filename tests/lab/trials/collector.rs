//! The ways in which the first collection of a question is made.

use super::site::Site;

/// A short interval between the two samples of metrics keeps a matrix cheap.
const COLLECT: &str = "etcd-triage collect --interval 2s";

/// Gives the user `plain` the administrator's access to Kubernetes, but none to the node.
const SHARE_KUBECONFIG: &str = "install -d -o plain ~plain/.kube
    install -o plain -m 600 /root/.kube/config ~plain/.kube/config";

/// A way of collecting that the lot can draw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    Program,
    Script,
    /// The program asks all members' hosts with `--ssh`.
    Ssh,
    Kubectl,
}

/// The user and the way of a collection. By default, root runs the program.
#[derive(Clone, Default)]
pub(super) struct Collector {
    /// Another user than root: `ops` or `plain`.
    pub(super) user: Option<&'static str>,
    pub(super) uses_sudo: bool,
    /// Whether the printed script collects in place of the program.
    pub(super) uses_script: bool,
    /// Further flags of `collect`.
    pub(super) flags: String,
}

impl Collector {
    /// Returns the collector for a way, as root or as a user who may not use sudo.
    pub(super) fn drawn(site: &Site, way: Way, is_root: bool) -> Self {
        if way == Way::Kubectl && !is_root {
            site.on_each(&site.all(), |host| site.ask(host, SHARE_KUBECONFIG));
        }
        let flags = match way {
            Way::Program | Way::Script => String::new(),
            Way::Ssh => format!("--ssh {}", site.names(&site.all()).join(",")),
            Way::Kubectl => "--kubectl".to_owned(),
        };
        let user = (!is_root).then_some("plain");
        Self { user, uses_sudo: false, uses_script: way == Way::Script, flags }
    }

    /// Returns the command for root's terminal. Its output ends with the path of the bundle.
    pub(super) fn command(&self) -> String {
        let collect = format!("{COLLECT} {}", self.flags).trim_end().to_owned();
        let sudo = if self.uses_sudo { "sudo " } else { "" };
        if self.user.is_none() && !self.uses_script {
            return format!("{sudo}{collect}");
        }
        let run = if self.uses_script {
            format!("{collect} --print-script >collect.sh && {sudo}sh collect.sh")
        } else {
            format!("{sudo}{collect}")
        };
        // A new folder keeps an earlier bundle from passing for this one.
        format!(
            "runuser -l {} -c 'cd $(mktemp -d -p ~); {run}; echo Bundle: $(ls $PWD/*.tar.gz)'",
            self.user.unwrap_or("root")
        )
    }
}
