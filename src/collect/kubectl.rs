//! Collects from etcd pods through kubectl, using its existing configuration. All commands are
//! read-only.

use std::{collections::BTreeMap, path::Path, time::Duration};

use serde::Deserialize;

use super::{
    Options, Plan, Site, Step, StepAction, Stop, When,
    plan::{self, connection::wildcard_to_loopback, file_name, table::PlanValues},
    process::{Ended, Program, Sink, run},
};

/// The namespace and label selector of etcd pods in kubeadm and in OpenShift.
const DEFAULT_SELECTORS: &[(&str, &str)] =
    &[("kube-system", "component=etcd"), ("openshift-etcd", "app=etcd")];

/// Limits the request that lists pods, because the API server may depend on the failing etcd.
const REQUEST_TIMEOUT_FLAG: &str = "--request-timeout=10s";

/// The timeout of the whole kubectl command, including its work before the request.
const KUBECTL_TIMEOUT: Duration = Duration::from_secs(15);

const MAX_POD_LIST_BYTES: usize = 16 << 20;

/// The maximum number of pods to query. An etcd cluster has about five.
const MAX_PODS: usize = 20;

/// The directory under which RKE2 keeps etcd's configuration file. Its pods have no flag other than
/// `--config-file`.
const RKE2_DIR: &str = "/var/lib/rancher/rke2/";

/// The settings that RKE2 writes into etcd's configuration file on every host.
const RKE2_SETTINGS: &[(&str, &str)] = &[
    ("listen-client-urls", "https://127.0.0.1:2379"),
    ("listen-metrics-urls", "http://127.0.0.1:2381"),
    ("trusted-ca-file", "/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt"),
    ("cert-file", "/var/lib/rancher/rke2/server/tls/etcd/server-client.crt"),
    ("key-file", "/var/lib/rancher/rke2/server/tls/etcd/server-client.key"),
];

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

#[derive(Default, Deserialize)]
#[serde(default)]
struct List {
    items: Vec<Item>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Item {
    metadata: Metadata,
    spec: Spec,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    name: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    node_name: String,
    containers: Vec<ContainerSpec>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ContainerSpec {
    name: String,
    command: Vec<String>,
    args: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Status {
    container_statuses: Vec<ContainerStatus>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ContainerStatus {
    name: String,
    restart_count: u64,
}

/// Parses kubectl's JSON list of pods. Pods with invalid names are skipped, because the names are
/// used in command lines.
fn parse_pod_list(list: &[u8], namespace: &str) -> Vec<Pod> {
    let list: List = serde_json::from_slice(list).unwrap_or_default();
    let pods = list
        .items
        .into_iter()
        .filter(|item| is_kubernetes_name(&item.metadata.name))
        .filter_map(|item| {
            let runs_etcd = |it: &&ContainerSpec| {
                it.name == "etcd"
                    || it.command.first().is_some_and(|program| program.ends_with("etcd"))
            };
            let container = item
                .spec
                .containers
                .iter()
                .find(runs_etcd)
                .or_else(|| item.spec.containers.first())?;
            // A command may be a single string for a shell.
            let words = container
                .command
                .iter()
                .chain(&container.args)
                .flat_map(|word| word.split_whitespace());
            // Shell variables cannot be resolved here. In a list of URLs, keep those without
            // variables.
            let without_variables = |value: &str| {
                value.split(',').filter(|part| !part.contains('$')).collect::<Vec<_>>().join(",")
            };
            let flags = words
                .filter_map(|word| word.strip_prefix("--")?.split_once('='))
                .map(|(name, value)| (name, without_variables(value)));
            let mut flags: BTreeMap<String, String> = flags
                .filter(|(_, value)| !value.is_empty())
                .map(|(name, value)| (name.to_owned(), value))
                .collect();
            if flags.get("config-file").is_some_and(|file| file.starts_with(RKE2_DIR)) {
                flags.extend(
                    RKE2_SETTINGS
                        .iter()
                        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned())),
                );
            }
            let has_etcdctl = item.spec.containers.iter().any(|it| it.name == "etcdctl");
            let node = if is_kubernetes_name(&item.spec.node_name) {
                item.spec.node_name.clone()
            } else {
                item.metadata.name.clone()
            };
            let restarted = item
                .status
                .container_statuses
                .iter()
                .any(|status| status.name == container.name && status.restart_count > 0);
            Some(Pod {
                namespace: namespace.to_owned(),
                name: item.metadata.name,
                node,
                container: Some(container.name.clone()).filter(|name| is_kubernetes_name(name))?,
                etcdctl_container: has_etcdctl.then(|| "etcdctl".to_owned()),
                flags,
                was_restarted: restarted,
            })
        });
    pods.take(MAX_PODS).collect()
}

/// Whether `name` is a safe Kubernetes object name.
pub fn is_kubernetes_name(name: &str) -> bool {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-._".contains(&b);
    !name.is_empty() && name.len() <= 253 && !name.starts_with('-') && name.bytes().all(is_plain)
}

impl Pod {
    fn exec(&self, program: &str, container: &str, words: &[String]) -> Vec<String> {
        let exec = [program, "-n", &self.namespace, "exec", &self.name, "-c", container, "--"]
            .map(str::to_owned);
        exec.into_iter().chain(words.iter().cloned()).collect()
    }

    /// Returns the client URL to use inside the pod, preferring loopback. Returns `None` if the
    /// settings are in a configuration file: etcd could reject a guess and would log that.
    fn url(&self) -> Option<String> {
        let urls = self
            .flags
            .get("listen-client-urls")
            .or_else(|| self.flags.get("advertise-client-urls"));
        let urls = urls.map(|urls| {
            urls.split(',')
                .filter(|url| !url.contains("unix"))
                .map(wildcard_to_loopback)
                .collect::<Vec<_>>()
        });
        let urls = urls.unwrap_or_default();
        let preferred =
            urls.iter().find(|url| url.contains("//127.0.0.1:")).or_else(|| urls.first());
        preferred.cloned().or_else(|| {
            (!self.flags.contains_key("config-file")).then(|| "http://127.0.0.1:2379".to_owned())
        })
    }

    fn tls_flags(&self, names: [&str; 3]) -> Vec<(String, String)> {
        let files = ["trusted-ca-file", "cert-file", "key-file"];
        names
            .iter()
            .zip(files)
            .filter_map(|(flag, file)| Some(((*flag).to_owned(), self.flags.get(file)?.clone())))
            .collect()
    }

    /// Returns the command that runs etcdctl in the pod. An etcdctl sidecar finds etcd through its
    /// own environment.
    fn etcdctl(
        &self,
        program: &str,
        options: &Options,
        subcommand: &[String],
    ) -> Option<Vec<String>> {
        let mut words = vec!["etcdctl".to_owned()];
        if self.etcdctl_container.is_none() {
            let url = self.url()?;
            let tls = if url.starts_with("https://") {
                self.tls_flags(["--cacert", "--cert", "--key"])
            } else {
                Vec::new()
            };
            words.push(format!("--endpoints={url}"));
            words.extend(tls.into_iter().map(|(flag, file)| format!("{flag}={file}")));
        }
        words.push(format!("--command-timeout={}ms", options.command_timeout.as_millis()));
        words.extend(subcommand.iter().cloned());
        Some(self.exec(
            program,
            self.etcdctl_container.as_deref().unwrap_or(&self.container),
            &words,
        ))
    }

    /// Returns the command that runs curl in the pod. Most images lack curl.
    fn fetch(&self, program: &str, options: &Options, path: &str) -> Option<Vec<String>> {
        let base = self.metrics_url().filter(|_| path == "/metrics").or_else(|| self.http_url())?;
        let mut words = curl(options);
        if base.starts_with("https://") {
            words.extend(
                self.tls_flags(["--cacert", "--cert", "--key"])
                    .into_iter()
                    .flat_map(|(flag, file)| [flag, file]),
            );
        }
        words.push(format!("{}{path}", base.trim_end_matches('/')));
        Some(self.exec(program, &self.container, &words))
    }

    /// Returns the URL that serves `/health`. With `--listen-client-http-urls` the client URL
    /// serves only gRPC. RKE2 sets that in a file which is not visible from here, and its metrics
    /// URL serves `/health` in every release.
    fn http_url(&self) -> Option<String> {
        let separate_http_url = self
            .flags
            .get("listen-client-http-urls")
            .and_then(|urls| urls.split(',').find(|url| url.starts_with("http")));
        let metrics_url_if_config_file =
            || self.metrics_url().filter(|_| self.flags.contains_key("config-file"));
        separate_http_url
            .map(wildcard_to_loopback)
            .or_else(metrics_url_if_config_file)
            .or_else(|| self.url())
    }

    fn metrics_url(&self) -> Option<String> {
        self.flags
            .get("listen-metrics-urls")
            .and_then(|urls| urls.split(',').next())
            .map(wildcard_to_loopback)
    }

    /// Returns a command that fetches metrics from a separate metrics port through
    /// `kubectl port-forward` and this host's curl, for images without curl. The shell stops
    /// kubectl once curl has finished.
    fn port_forward_command(&self, program: &str, options: &Options) -> Option<Vec<String>> {
        let url = self
            .metrics_url()
            .filter(|url| url.starts_with("http://") && self.etcdctl_container.is_none())?;
        let port = url
            .trim_end_matches('/')
            .rsplit(':')
            .next()
            .filter(|port| port.bytes().all(|b| b.is_ascii_digit()))?
            .to_owned();
        let curl = curl(options).join(" ");
        let words = format!(
            "trap : TERM; {program} -n {} port-forward --address 127.0.0.1 pod/{} :{port} 2>&1 | {{ trap : TERM; read -r said; \
             port=${{said#*127.0.0.1:}}; port=${{port%% *}}; case $port in '' | *[!0-9]*) echo \"$said\" >&2; code=1 ;; \
             *) {curl} --noproxy 127.0.0.1 \"http://127.0.0.1:$port/metrics\"; code=$? ;; esac; kill 0; exit $code; }}",
            self.namespace, self.name
        );
        Some(["sh".to_owned(), "-c".to_owned(), words].to_vec())
    }
}

fn curl(options: &Options) -> Vec<String> {
    let mut words: Vec<String> = ["curl", "-q", "-sS", "--max-time"].map(str::to_owned).to_vec();
    words.push(plan::connection::whole_seconds(options.command_timeout));
    words
}

/// The reason recorded in place of a query to a pod with unknown settings.
const UNKNOWN_SETTINGS_REASON: &str =
    "the listen address of this etcd is in a file on its host: collect from that host with --ssh";

/// Supplies the values and commands for the pod rows of the table of collection steps.
struct PodValues<'a> {
    pods: &'a [Pod],
    /// The message from the search for pods.
    found: &'a str,
    program: &'static str,
    site: &'a Site,
    options: &'a Options,
}

impl PlanValues for PodValues<'_> {
    fn values(&self, name: &str, item: &str) -> Vec<String> {
        let names = |wanted: &dyn Fn(&Pod) -> bool| {
            self.pods.iter().filter(|pod| wanted(pod)).map(|pod| pod.name.clone()).collect()
        };
        match name {
            // The manifest gets a row even when no pod was queried.
            "no_pod" if self.pods.is_empty() => {
                vec![if self.found.is_empty() { NO_POD } else { self.found }.to_owned()]
            }
            "pod" => names(&|_| true),
            // An external etcd has no pod, but its API server may answer.
            "api_metrics" if !self.found.starts_with(ASK_HOSTS) => self
                .site
                .program(self.program)
                .map(|_| self.program.to_owned())
                .into_iter()
                .collect(),
            "cluster" if !self.options.this_host_only => vec!["yes".to_owned()],
            "first_pod" => self.pods.iter().take(1).map(|pod| pod.name.clone()).collect(),
            "restarted_pod" => names(&|pod| pod.was_restarted),
            "container" => self
                .pods
                .iter()
                .filter(|pod| pod.name == item)
                .map(|pod| pod.container.clone())
                .collect(),
            "since" => {
                let since =
                    self.options.window.since_time().map(|time| format!("--since-time={time}"));
                vec![since.unwrap_or_else(|| "--since=24h".to_owned())]
            }
            _ => Vec::new(),
        }
    }

    fn set_action(&self, step: &mut Step, item: &str, action: &str, words: Vec<String>) {
        if action == "api" {
            let argv = std::iter::once(self.program.to_owned()).chain(words).collect();
            step.action = plan::run(self.site, argv);
            return;
        }
        let Some(pod) = self.pods.iter().find(|pod| pod.name == item) else {
            step.action = StepAction::Nothing { why: words.concat().into(), missed: true };
            return;
        };
        step.node = Some(file_name(&pod.node));
        let argv = match action {
            "ask" => pod.etcdctl(self.program, self.options, &words),
            "get" => pod.fetch(self.program, self.options, &words.concat()),
            "metrics" => {
                let forwarded = pod.port_forward_command(self.program, self.options);
                forwarded.or_else(|| pod.fetch(self.program, self.options, "/metrics"))
            }
            _ => {
                let program = [self.program, "-n", &pod.namespace].map(str::to_owned);
                Some(program.into_iter().chain(words).collect())
            }
        };
        let unknown = StepAction::Nothing { why: UNKNOWN_SETTINGS_REASON.into(), missed: true };
        step.action = argv.map_or(unknown, |argv| plan::run(self.site, argv));
    }
}

impl Plan {
    /// Adds the steps for `pods`, and the message from the search for them.
    pub fn add_pods(&mut self, site: &Site, pods: &[Pod], found: String, options: &Options) {
        let values = PodValues { pods, found: &found, program: tool(site), site, options };
        self.steps.extend(plan::table::steps(options, &values));
        // Move all second samples to the end. Otherwise those of the pods would directly follow
        // their first samples.
        self.steps.sort_by_key(|step| step.when == When::AfterInterval);
        self.found.push(found);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LISTED: &str = r#"{"items":[
      {"metadata":{"name":"etcd-db-1"},"spec":{"nodeName":"db-1","containers":[{"name":"etcd","command":["etcd","--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379","--trusted-ca-file=/pki/ca.crt","--cert-file=/pki/server.crt","--key-file=/pki/server.key","--listen-metrics-urls=http://127.0.0.1:2381"]}]},"status":{"containerStatuses":[{"name":"etcd","restartCount":3}]}},
      {"metadata":{"name":"-oops"},"spec":{"containers":[{"name":"etcd"}]}},
      {"metadata":{"name":"etcd-db-2"},"spec":{"nodeName":"db-2","containers":[{"name":"etcdctl"},{"name":"etcd","command":["/bin/sh","-c","exec etcd --cert-file=/x --name=${NAME}"]}]}}]}"#;

    #[test]
    fn pods_are_parsed_with_their_flags_and_invalid_names_are_skipped() {
        let pods = parse_pod_list(LISTED.as_bytes(), "kube-system");
        assert_eq!(
            pods.iter().map(|pod| (pod.name.as_str(), pod.was_restarted)).collect::<Vec<_>>(),
            [("etcd-db-1", true), ("etcd-db-2", false)]
        );
        let options = Options { command_timeout: Duration::from_secs(5), ..Options::default() };
        let health = ["endpoint", "health"].map(str::to_owned);
        assert_eq!(
            pods[0].etcdctl("kubectl", &options, &health).unwrap().join(" "),
            "kubectl -n kube-system exec etcd-db-1 -c etcd -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/pki/ca.crt --cert=/pki/server.crt --key=/pki/server.key --command-timeout=5000ms endpoint health"
        );
        assert!(
            pods[0]
                .fetch("kubectl", &options, "/metrics")
                .unwrap()
                .join(" ")
                .ends_with("-- curl -q -sS --max-time 5 http://127.0.0.1:2381/metrics")
        );
        assert_eq!(
            pods[1]
                .etcdctl("oc", &options, &["member", "list"].map(str::to_owned))
                .unwrap()
                .join(" "),
            "oc -n kube-system exec etcd-db-2 -c etcdctl -- etcdctl --command-timeout=5000ms member list"
        );
        assert_eq!(
            pods[1].flags.keys().map(String::as_str).collect::<Vec<_>>(),
            ["cert-file"],
            "a variable is no value"
        );
        assert_eq!(parse_pod_list(b"not json", "x"), []);
    }

    /// Returns a pod that runs the command line `words`.
    fn pod(words: &str) -> Pod {
        let words = words.split(' ').map(|word| format!("{word:?}")).collect::<Vec<_>>().join(",");
        let list = format!(
            r#"{{"items":[{{"metadata":{{"name":"etcd-a"}},"spec":{{"nodeName":"a","containers":[{{"name":"etcd","command":[{words}]}}]}}}}]}}"#
        );
        parse_pod_list(list.as_bytes(), "x").remove(0)
    }

    #[test]
    fn endpoints_certificates_and_metrics_are_found_where_a_shell_or_a_file_has_them() {
        let options = Options { command_timeout: Duration::from_secs(5), ..Options::default() };
        let openshift = pod(
            "exec etcd --cert-file=/c/a.crt --key-file=/c/a.key --trusted-ca-file=/c/ca.crt --listen-client-urls=https://0.0.0.0:2379,unixs://${NODE_a_IP}:0 --listen-metrics-urls=https://0.0.0.0:9978",
        );
        let asked = openshift.fetch("oc", &options, "/metrics").unwrap().join(" ");
        assert!(
            asked.ends_with(
                "--cacert /c/ca.crt --cert /c/a.crt --key /c/a.key https://127.0.0.1:9978/metrics"
            ),
            "{asked}"
        );
        assert_eq!(openshift.url().as_deref(), Some("https://127.0.0.1:2379"));
        let rke2 = pod("etcd --config-file=/var/lib/rancher/rke2/server/db/etcd/config");
        let asked = rke2.etcdctl("kubectl", &options, &[]).unwrap().join(" ");
        assert!(
            asked.contains("--endpoints=https://127.0.0.1:2379 --cacert=/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt")
        );
        let asked = rke2.port_forward_command("kubectl", &options).unwrap().join(" ");
        assert!(asked.contains("port-forward --address 127.0.0.1 pod/etcd-a :2381 "), "{asked}");
        let unknown = pod("etcd --config-file=/etc/etcd/etcd.yml");
        assert_eq!(unknown.etcdctl("kubectl", &options, &[]), None, "plain HTTP would be a guess");
    }

    #[test]
    fn http_requests_avoid_a_grpc_only_port() {
        let asked = |command: &str, path: &str| {
            pod(command).fetch("kubectl", &Options::default(), path).unwrap().pop().unwrap()
        };
        let apart = "etcd --listen-client-urls=https://0.0.0.0:2379 --listen-client-http-urls=https://0.0.0.0:2381";
        assert_eq!(asked(apart, "/health"), "https://127.0.0.1:2381/health");
        assert_eq!(asked(apart, "/metrics"), "https://127.0.0.1:2381/metrics");
        let rke2 = "etcd --config-file=/var/lib/rancher/rke2/server/db/etcd/config";
        assert_eq!(asked(rke2, "/health"), "http://127.0.0.1:2381/health");
        assert_eq!(
            asked("etcd --listen-client-urls=https://0.0.0.0:2379", "/health"),
            "https://127.0.0.1:2379/health"
        );
    }

    #[test]
    fn pods_are_searched_by_default_or_given_namespace_and_selector() {
        let commands = |pods: &Pods| {
            pods.searches("kubectl").iter().map(|argv| argv.join(" ")).collect::<Vec<_>>()
        };
        assert_eq!(
            commands(&Pods::default()),
            [
                "kubectl -n kube-system get pods -l component=etcd -o json --request-timeout=10s",
                "kubectl -n openshift-etcd get pods -l app=etcd -o json --request-timeout=10s"
            ]
        );
        let given =
            Pods { namespace: Some("tenant-a".into()), selector: Some("app=etcd-a".into()) };
        assert_eq!(
            commands(&given),
            ["kubectl -n tenant-a get pods -l app=etcd-a -o json --request-timeout=10s"]
        );
        let given = Pods { namespace: Some("openshift-etcd".into()), selector: None };
        assert_eq!(
            commands(&given),
            ["kubectl -n openshift-etcd get pods -l app=etcd -o json --request-timeout=10s"]
        );
    }
}
