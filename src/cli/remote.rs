//! Collects evidence from other hosts: by ssh, by kubectl, or with a printed shell script.

use std::{collections::BTreeMap, path::PathBuf, time::Duration};

use crate::{
    collect::{
        ByteBudget, Job, Login, Nodes, Options, Plan, Pods, Secret, Site, Stop, is_host,
        is_kubernetes_name, name_of_host, script, with_login,
    },
    text::escape,
};

/// Flags for evidence from elsewhere.
#[derive(Debug, clap::Args)]
pub(super) struct RemoteArguments {
    /// Also collect from these comma-separated hosts, by running a shell script over ssh. Each is
    /// HOST, USER@HOST, HOST:PORT or an alias from your ssh configuration, and must not ask for a
    /// password. Paths in other flags refer to those hosts. This host is included if it has an
    /// etcd, even a stopped one. The script checks no backups
    #[arg(long, value_name = "HOSTS", value_delimiter = ',', value_parser = host, help_heading = "Other hosts")]
    pub ssh: Vec<String>,
    /// Run the remote script with sudo, unless sudo is missing or asks for a password
    #[arg(long, requires = "ssh", help_heading = "Other hosts")]
    pub ssh_sudo: bool,
    /// Collect from the etcd pods with your kubectl configuration: their logs, descriptions and
    /// events, and etcd's answers. This host is skipped if it does not run etcd
    #[arg(long, conflicts_with = "print_script", help_heading = "Other hosts")]
    pub kubectl: bool,
    /// Namespace of the etcd pods [default: kube-system, then openshift-etcd]
    #[arg(long, value_name = "NAME", requires = "kubectl", value_parser = name, help_heading = "Other hosts")]
    pub kubectl_namespace: Option<String>,
    /// Label selector for the etcd pods [default: component=etcd, or app=etcd in openshift-etcd]
    #[arg(long, value_name = "LABELS", requires = "kubectl", help_heading = "Other hosts")]
    pub kubectl_selector: Option<String>,
    /// Print the collection as a POSIX shell script, for hosts that do not allow third-party
    /// binaries. The values of other flags are written into the script. It checks no backups
    #[arg(long, conflicts_with = "ssh", help_heading = "Other hosts")]
    pub print_script: bool,
    /// Instead of collecting, repack and diagnose a bundle that the script wrote. Add --redact to
    /// replace addresses and names with pseudonyms
    #[arg(long, value_name = "BUNDLE", conflicts_with_all = ["ssh", "kubectl", "print_script", "dry_run"], help_heading = "Other hosts")]
    pub from: Option<PathBuf>,
}

fn host(text: &str) -> Result<String, String> {
    let text = text.trim();
    if is_host(text.strip_prefix("ssh://").unwrap_or(text)) {
        Ok(text.to_owned())
    } else {
        Err("use hosts like db-2, root@10.0.0.2 or an alias from your ssh configuration".to_owned())
    }
}

fn name(text: &str) -> Result<String, String> {
    if is_kubernetes_name(text) {
        Ok(text.to_owned())
    } else {
        Err("not a valid Kubernetes name".to_owned())
    }
}

/// Maximum time subtracted from the deadline of remote nodes, so that their bundles arrive in time.
const MAX_TRANSFER_MARGIN: Duration = Duration::from_secs(10);

impl RemoteArguments {
    /// Whether evidence is collected from other hosts, so that this host need not run etcd.
    pub(super) fn has_remote_targets(&self) -> bool {
        self.kubectl || !self.ssh.is_empty()
    }

    /// Whether local collection is skipped: either this host is reached by ssh like the others, or
    /// it was not named and has no etcd. The pods of kubectl may be those of any cluster, so a
    /// stopped etcd counts only with ssh.
    pub(super) fn skips_local_host(&self, site: &Site, options: &Options, nodes: &Nodes) -> bool {
        let is_named = self.ssh.iter().any(|host| is_local_host(host, site));
        let has_etcd = || {
            if self.ssh.is_empty() {
                Plan::has_local_etcd(site, options)
            } else {
                Plan::is_member_host(site, options)
            }
        };
        nodes.hosts.iter().any(|host| is_local_host(host, site))
            || !is_named && self.has_remote_targets() && !has_etcd()
    }

    /// Returns the names of the user's environment variables that kubectl needs.
    pub(super) fn variables(&self) -> &'static [&'static str] {
        if self.kubectl {
            &["KUBECONFIG", "HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"]
        } else {
            &[]
        }
    }

    /// Returns the nodes to reach by ssh and the script to run on them. `variable` reads the
    /// environment.
    pub(super) fn nodes(
        &self,
        site: &Site,
        options: &Options,
        deadline: Duration,
        room: ByteBudget,
        login: Option<&Login>,
        variable: &dyn Fn(&str) -> Option<String>,
    ) -> Nodes {
        if self.ssh.is_empty() {
            return Nodes::default();
        }
        let margin = (deadline / 5).min(MAX_TRANSFER_MARGIN);
        let text = script(options, deadline.saturating_sub(margin), room);
        let text = login.map_or_else(|| text.clone(), |login| with_login(&text, login));
        let env = ["SSH_AUTH_SOCK", "KRB5CCNAME"]
            .iter()
            .filter_map(|name| Some(((*name).to_owned(), variable(name)?)));
        // The local host needs no ssh, unless the login may have more permissions than this
        // process.
        let is_root = rustix::process::geteuid().is_root();
        let is_covered = |host: &str| {
            is_local_host(host, site) && (is_root || !self.ssh_sudo && !host.contains('@'))
        };
        Nodes {
            hosts: self.ssh.iter().filter(|host| !is_covered(host)).cloned().collect(),
            sudo: self.ssh_sudo,
            deadline,
            program: site.program("ssh"),
            script: Secret(text),
            env: env.collect::<BTreeMap<_, _>>(),
        }
    }
}

/// Whether an ssh destination names the local host.
fn is_local_host(host: &str, site: &Site) -> bool {
    let short = |name: &str| name.split('.').next().unwrap_or(name).to_ascii_lowercase();
    let name = name_of_host(host);
    let is_address = name.parse::<std::net::IpAddr>().is_ok();
    !is_address && (short(name) == short(&site.host) || name == "localhost")
}

/// Adds the pods that kubectl finds to the plan. A dry run does not run kubectl and adds one
/// example pod.
pub(super) fn with_pods(
    mut plan: Plan,
    elsewhere: &RemoteArguments,
    (site, options, job): (&Site, &Options, &Job),
    dry_run: bool,
    stop: &Stop,
) -> Plan {
    if !elsewhere.kubectl {
        return plan;
    }
    let pods = Pods {
        namespace: elsewhere.kubectl_namespace.clone(),
        selector: elsewhere.kubectl_selector.clone(),
    };
    let (found, description) = if dry_run {
        let searches: Vec<String> =
            pods.searches("kubectl").iter().map(|argv| argv.join(" ")).collect();
        (
            pods.example(),
            format!(
                "etcd pods are found with {}; the commands below run for each POD on its NODE",
                searches.join(", then ")
            ),
        )
    } else {
        let env = job
            .env
            .iter()
            .chain(&job.env_of_kubectl)
            .map(|(name, value)| (name.clone(), value.clone()))
            .collect();
        pods.find(site, &env, stop)
    };
    plan.add_pods(site, &found, description, options);
    plan
}

/// Lists the ssh commands that would be run for the remote nodes.
pub(super) fn dry_run(nodes: &Nodes) -> String {
    let commands = nodes.hosts.iter().map(|host| {
        let row = crate::bundle::Row { argv: nodes.argv(host), ..Default::default() };
        format!("\n  {}\n    {}\n", escape(host), escape(&row.command_line()))
    });
    commands.collect()
}
