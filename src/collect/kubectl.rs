//! Finds etcd's pods through kubectl, using its existing configuration. All commands are read-only.

mod commands;
mod pod_list;
mod steps;
#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, path::Path, time::Duration};

pub use self::pod_list::is_kubernetes_name;
use self::pod_list::parse_pod_list;
use super::{
    Site, Stop,
    process::{Ended, Program, Sink, run},
};
use crate::redact::Withheld;

/// The namespace and label selector of etcd pods in kubeadm and in OpenShift.
const DEFAULT_SELECTORS: &[(&str, &str)] =
    &[("kube-system", "component=etcd"), ("openshift-etcd", "app=etcd")];

/// Limits the request that lists pods, because the API server may depend on the failing etcd.
const REQUEST_TIMEOUT_FLAG: &str = "--request-timeout=10s";

/// The timeout of the whole kubectl command, including its work before the request.
const KUBECTL_TIMEOUT: Duration = Duration::from_secs(15);

const MAX_POD_LIST_BYTES: usize = 16 << 20;

/// Selects the pods to collect from.
#[derive(Clone, Debug, Default)]
pub struct Pods {
    /// The namespace, if given.
    pub namespace: Option<String>,
    /// The label selector, if given.
    pub selector: Option<String>,
}

/// An etcd pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pod {
    namespace: String,
    name: String,
    node: String,
    /// The container in which etcd runs.
    container: String,
    /// A sidecar container for running etcdctl, as in OpenShift.
    etcdctl_container: Option<String>,
    flags: BTreeMap<String, String>,
    /// The names of the variables of the container in which etcdctl runs.
    variables: Vec<String>,
    /// The arguments and variables of its containers that may be secrets.
    withheld: Withheld,
    was_restarted: bool,
}

/// kubectl's error messages, in lower case, when the API server does not respond.
const API_DOWN: &[&str] = &[
    "connection to the server",
    "unable to connect to the server",
    "connection refused",
    "i/o timeout",
    "tls handshake timeout",
    "etcdserver",
    "deadline exceeded",
    "did not end within",
    "currently unable to handle the request",
];

/// The advice when the API server is down.
const ASK_HOSTS: &str = "kubectl gets no answer from the API server, which cannot run without its etcd: collect from the hosts directly with --ssh HOST,HOST,HOST";

/// The messages of kubectl without a configuration. It then tries its default address.
const NOT_CONFIGURED: &[&str] = &["localhost:8080", "no configuration has been provided"];

/// The advice when kubectl knows no cluster.
const SET_KUBECONFIG: &str =
    "kubectl has no configuration for this user: set KUBECONFIG, which sudo does not pass on";

/// The advice when no pod is found.
const NO_POD: &str = "no etcd pod was found: select it with --kubectl-namespace and --kubectl-selector, or collect from the hosts with --ssh; k3s and MicroK8s do not run etcd in a pod";

impl Pods {
    fn namespaces_and_selectors(&self) -> Vec<(String, String)> {
        let default_selectors = || {
            DEFAULT_SELECTORS
                .iter()
                .map(|(namespace, selector)| ((*namespace).to_owned(), (*selector).to_owned()))
        };
        match (&self.namespace, &self.selector) {
            (None, None) => default_selectors().collect(),
            (Some(given_namespace), None) => {
                match default_selectors().find(|(namespace, _)| namespace == given_namespace) {
                    Some(place) => vec![place],
                    None => default_selectors()
                        .map(|(_, selector)| (given_namespace.clone(), selector))
                        .collect(),
                }
            }
            (namespace, Some(selector)) => {
                vec![(
                    namespace.clone().unwrap_or_else(|| "kube-system".to_owned()),
                    selector.clone(),
                )]
            }
        }
    }

    /// Returns the commands that search for pods. They are tried in order until one finds some.
    pub fn searches(&self, program: &str) -> Vec<Vec<String>> {
        let search = |(namespace, selector): (String, String)| {
            [
                program,
                "-n",
                &namespace,
                "get",
                "pods",
                "-l",
                &selector,
                "-o",
                "json",
                REQUEST_TIMEOUT_FLAG,
            ]
            .map(str::to_owned)
            .to_vec()
        };
        self.namespaces_and_selectors().into_iter().map(search).collect()
    }

    /// Returns a placeholder pod for a dry run, which starts no commands.
    pub fn example(&self) -> Vec<Pod> {
        let namespace = self.namespaces_and_selectors().into_iter().next().unwrap_or_default().0;
        let flags = [
            ("listen-client-urls", "https://127.0.0.1:2379"),
            ("trusted-ca-file", "FILE"),
            ("cert-file", "FILE"),
            ("key-file", "FILE"),
        ];
        vec![Pod {
            namespace,
            name: "POD".to_owned(),
            node: "NODE".to_owned(),
            container: "etcd".to_owned(),
            etcdctl_container: None,
            flags: flags.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
            variables: Vec::new(),
            withheld: Withheld::default(),
            was_restarted: true,
        }]
    }

    /// Searches for pods. Returns them with a message that lists them or explains why there are
    /// none.
    pub fn find(
        &self,
        site: &Site,
        env: &BTreeMap<String, String>,
        stop: &Stop,
    ) -> (Vec<Pod>, String) {
        let name = tool(site);
        let Some(file) = site.program(name) else {
            return (Vec::new(), "there is no kubectl in PATH or the usual folders".to_owned());
        };
        let mut message = NO_POD.to_owned();
        for search in self.searches(name) {
            let namespace = search.get(2).cloned().unwrap_or_default();
            match run_for_output(&file, &search, env, stop) {
                Ok(list) => {
                    let pods = parse_pod_list(&list, &namespace);
                    if !pods.is_empty() {
                        let names: Vec<String> = pods
                            .iter()
                            .map(|pod| format!("{} on {}", pod.name, pod.node))
                            .collect();
                        return (pods, format!("etcd pods in {namespace}: {}", names.join(", ")));
                    }
                }
                Err(why) if NOT_CONFIGURED.iter().any(|words| why.contains(words)) => {
                    return (Vec::new(), format!("{SET_KUBECONFIG} ({why})"));
                }
                Err(why)
                    if API_DOWN.iter().any(|words| why.to_ascii_lowercase().contains(words)) =>
                {
                    return (Vec::new(), format!("{ASK_HOSTS} ({why})"));
                }
                Err(why) => message = format!("pods in {namespace} cannot be listed: {why}"),
            }
        }
        (Vec::new(), message)
    }
}

/// Returns `kubectl`, or OpenShift's compatible `oc` if only that is installed.
fn tool(site: &Site) -> &'static str {
    if site.program("kubectl").is_none() && site.program("oc").is_some() { "oc" } else { "kubectl" }
}

/// Converts a time in this host's zone to Unix seconds, using the system's `date`.
pub fn local_time_to_unix_seconds(
    moment: &str,
    site: &Site,
    env: &BTreeMap<String, String>,
    stop: &Stop,
) -> Option<i64> {
    let argv = ["date", "-d", moment, "+%s"].map(str::to_owned);
    let output = run_for_output(&site.program("date")?, &argv, env, stop).ok()?;
    String::from_utf8_lossy(&output).trim().parse().ok()
}

fn run_for_output(
    file: &Path,
    argv: &[String],
    env: &BTreeMap<String, String>,
    stop: &Stop,
) -> Result<Vec<u8>, String> {
    let program = Program {
        file,
        args: argv.get(1..).unwrap_or_default(),
        env,
        merge_stderr: false,
        input: None,
        stop_message: None,
    };
    let (mut out, mut err) = (CappedBuffer::default(), CappedBuffer::default());
    let ended = run(&program, stop.deadline(KUBECTL_TIMEOUT), stop, &mut out, &mut err)
        .map_err(|error| error.to_string())?;
    // Use the last line: the client library's log lines (`E1221 02:30:00.123456 …`) come first.
    let last_error_line = String::from_utf8_lossy(&err.0)
        .lines()
        .next_back()
        .unwrap_or_default()
        .chars()
        .take(200)
        .collect::<String>();
    match ended {
        Ended::Exited(status) if status.success() => Ok(out.0),
        Ended::Exited(_) => Err(last_error_line),
        Ended::TimedOut => Err(format!("it did not end within {} s", KUBECTL_TIMEOUT.as_secs())),
        Ended::Stopped => Err("was told to stop".to_owned()),
        Ended::NotStarted(error) => Err(format!("could not be started: {error}")),
    }
}

#[derive(Default)]
struct CappedBuffer(Vec<u8>);

impl Sink for CappedBuffer {
    fn take(&mut self, bytes: &[u8]) -> std::io::Result<()> {
        let room = MAX_POD_LIST_BYTES.saturating_sub(self.0.len()).min(bytes.len());
        self.0.extend_from_slice(bytes.get(..room).unwrap_or_default());
        Ok(())
    }
}
