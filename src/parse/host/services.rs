//! Parses etcd's state from service managers: `systemctl status`, `systemctl --state=failed`,
//! `kubectl get pods`, `crictl ps`, `docker ps`, `talosctl services`.

use super::talos;
use crate::{
    bundle::{Line, Quote},
    text::{Untrusted, is_number},
};

/// The maximum number of states kept from one text.
const MAX_STATES: usize = 200;

/// The state of etcd as reported by a service manager.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    /// Whether the process is running.
    pub running: bool,
    /// Whether the process exited with an error or is in a restart loop, as opposed to being
    /// stopped on purpose.
    pub failed: bool,
    /// Whether the process was killed because it ran out of memory.
    pub oom_killed: bool,
    /// The host, if it is part of the pod name: `etcd-master-1`.
    pub node: Option<Untrusted>,
    /// The result of the manager's health check. A pass is only recorded for a check that needs a
    /// leader.
    pub check_passes: Option<bool>,
    /// The container, in a row of `crictl ps` or `docker ps`.
    pub container: Option<ListedContainer>,
    /// The line.
    pub quote: Quote,
}

/// A container in the list of a container runtime.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedContainer {
    /// The beginning of its id.
    pub id: Untrusted,
    /// The node in the name of its pod, if the row shows the pod.
    pub node: Option<Untrusted>,
    /// The name that all its runs share: that of the pod, or else its own.
    name: Untrusted,
}

impl Service {
    /// Returns a state about which nothing more is known.
    pub(super) fn new(running: bool, quote: Quote) -> Self {
        Self {
            running,
            failed: false,
            oom_killed: false,
            node: None,
            check_passes: None,
            container: None,
            quote,
        }
    }
}

impl ListedContainer {
    /// Parses a row of etcd's container.
    fn read(table: Table, text: &str) -> Option<Self> {
        let mut words = text.split_whitespace();
        let id = words.next()?.into();
        let (name, pod) = match table {
            // The name is followed by the attempt, the pod's id and, in newer releases, the pod.
            Table::Crictl => ("etcd", words.skip_while(|word| *word != "etcd").nth(3)),
            // The kubelet names containers `k8s_etcd_POD_NAMESPACE_UID_ATTEMPT`.
            Table::Docker => {
                let name = words.next_back()?;
                (name, name.strip_prefix("k8s_etcd_").and_then(|rest| rest.split('_').next()))
            }
            Table::Pods | Table::Units => return None,
        };
        let node = pod.and_then(node_of_pod).map(Untrusted::from);
        Some(Self { id, node, name: pod.unwrap_or(name).into() })
    }

    /// Whether a section of `minikube logs`, such as `etcd [0e1ad4837972]`, has its log.
    pub fn has_section(&self, section: &Untrusted) -> bool {
        let id = section.raw().strip_prefix("etcd [").and_then(|id| id.strip_suffix(']'));
        id.is_some_and(|id| self.id.raw().starts_with(id))
    }
}

/// A line-by-line parser for the output of service managers.
#[derive(Clone, Debug, Default)]
pub struct Services {
    /// The states found so far.
    pub states: Vec<Service>,
    /// The API servers in lists of pods.
    pub api_servers: super::api_servers::ApiServers,
    /// Whether the current `systemctl status` block belongs to an etcd unit.
    in_etcd_unit: bool,
    /// Whether the parser is inside the `systemctl status` block of any unit.
    in_status: bool,
    /// The type of the last table whose header was seen.
    table: Option<Table>,
    /// The position in `states` of that table's first row.
    first_row: usize,
    talos: talos::Reader,
}

/// Text that marks a failed container or unit in the STATUS column of Kubernetes or Docker, or in
/// systemd's ACTIVE and SUB columns.
const FAILURE_MARKERS: &[&str] =
    &["BackOff", "Error", "OOMKilled", "Exited (", "Restarting (", " failed failed "];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Table {
    /// `NAME READY STATUS RESTARTS AGE`.
    Pods,
    /// `CONTAINER … STATE NAME …`.
    Crictl,
    /// `CONTAINER ID … STATUS … NAMES`.
    Docker,
    /// `UNIT LOAD ACTIVE SUB DESCRIPTION`.
    Units,
}

impl Services {
    /// Parses the next line. Returns true if it is part of a service manager's output.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if let Some(unit) = unit_of(text) {
            (self.in_etcd_unit, self.in_status) = (is_etcd_unit(unit), true);
            return true;
        }
        if let Some(state) = text.strip_prefix("Active: ").filter(|_| self.in_etcd_unit) {
            if let Some(runs) = unit_runs(state) {
                let failed =
                    !runs && (state.starts_with("failed") || state.contains("auto-restart"));
                self.push(Service { failed, ..Service::new(runs, line.quote()) });
            }
            return true;
        }
        if self.in_status && is_status_detail(text) {
            return true;
        }
        self.in_status = false;
        if self.states.len() < MAX_STATES && self.talos.line(line, &mut self.states) {
            return true;
        }
        if let Some(table) = table_of(text) {
            (self.table, self.first_row) = (Some(table), self.states.len());
            return true;
        }
        if self.table == Some(Table::Pods) {
            self.api_servers.row(text);
        }
        // `docker ps | grep etcd` has no header.
        let table = if is_docker_row(text) { Some(Table::Docker) } else { self.table };
        let state = table.and_then(|table| row(table, text));
        let is_row = state.is_some();
        if let Some((runs, node)) = state {
            // Exit code 0 means a deliberate stop, as does the row of an earlier container.
            let fails = |words: &str| {
                FAILURE_MARKERS.iter().any(|word| words.contains(word))
                    && !words.contains("Exited (0)")
            };
            let by_oom = !runs && text.split_whitespace().any(|word| word == "OOMKilled");
            self.push(Service {
                failed: !runs && fails(text),
                oom_killed: by_oom,
                node,
                check_passes: text.contains(" (unhealthy)").then_some(false),
                container: table.and_then(|table| ListedContainer::read(table, text)),
                ..Service::new(runs, line.quote())
            });
        }
        is_row
    }

    /// Records a state. A table may list several runs of one container, of which only the newest
    /// counts: the one that is running, or else the first.
    fn push(&mut self, state: Service) {
        let rows = self.states.get_mut(self.first_row..).unwrap_or_default();
        let other_run = rows.iter_mut().find_map(|row| {
            let (listed, new) = row.container.as_ref().zip(state.container.as_ref())?;
            let is_newer = listed.id == new.id || state.running && !row.running;
            let is_second_member = listed.id != new.id && state.running && row.running;
            (listed.name == new.name && !is_second_member).then_some((row, is_newer))
        });
        if let Some((row, is_newer)) = other_run {
            if is_newer {
                *row = state;
            }
        } else if self.states.len() < MAX_STATES {
            self.states.push(state);
        }
    }
}

/// Returns the unit name in `● etcd.service - etcd key-value store`. Without UTF-8 the bullet is a
/// star, a cross or a letter.
fn unit_of(text: &str) -> Option<&str> {
    let mut words = text.split(' ');
    words.next().filter(|mark| matches!(*mark, "●" | "○" | "×" | "*" | "x" | "↻" | "?"))?;
    let (unit, dash) = (words.next()?, words.next()?);
    (unit.ends_with(".service") && matches!(dash, "-" | "–")).then_some(unit)
}

/// Whether a line is one of the other details in `systemctl status`: the unit file, processes or
/// resource usage.
pub(super) fn is_status_detail(text: &str) -> bool {
    const KEYS: &[&str] = &[
        "Loaded: ",
        "Active: ",
        "Drop-In: ",
        "TriggeredBy: ",
        "Docs: ",
        "Main PID: ",
        "Process: ",
        "Tasks: ",
        "Memory: ",
        "CPU: ",
        "CGroup: ",
        "Status: ",
        "IO: ",
        "IP: ",
        "Invocation: ",
        "Condition: ",
        "Duration: ",
    ];
    KEYS.iter().any(|key| text.starts_with(key)) || text.starts_with(['├', '└', '│'])
}

pub(super) fn is_etcd_unit(unit: &str) -> bool {
    unit.strip_suffix(".service").is_some_and(|name| {
        name == "etcd" || name.starts_with("etcd-") || name.starts_with("etcd@") || name == "etcd3"
    })
}

/// Whether a unit is running, given the text after `Active: `. A unit that is waiting to restart is
/// not running.
fn unit_runs(state: &str) -> Option<bool> {
    match state.split([' ', ';']).next()? {
        "active" => Some(state.starts_with("active (running)")),
        "failed" | "inactive" | "deactivating" => Some(false),
        "activating" if state.contains("auto-restart") => Some(false),
        _ => None,
    }
}

/// Whether a line is a row of `docker ps`: a short id, an image, a quoted command and an age.
fn is_docker_row(text: &str) -> bool {
    const ID_LENGTH: usize = 12;
    let Some((id, rest)) = text.split_at_checked(ID_LENGTH) else { return false };
    id.bytes().all(|byte| byte.is_ascii_hexdigit())
        && rest.starts_with(' ')
        && rest.split_whitespace().nth(1).is_some_and(|command| command.starts_with('"'))
        && rest.contains(" ago ")
}

fn table_of(text: &str) -> Option<Table> {
    let has = |words: &[&str]| words.iter().all(|word| text.contains(word));
    if has(&["NAME", "READY", "STATUS", "RESTARTS", "AGE"]) {
        Some(Table::Pods)
    } else if has(&["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT"]) {
        Some(Table::Crictl)
    } else if has(&["CONTAINER ID", "IMAGE", "COMMAND", "STATUS", "NAMES"]) {
        Some(Table::Docker)
    } else if text.starts_with("UNIT ")
        && text.split_whitespace().eq(["UNIT", "LOAD", "ACTIVE", "SUB", "DESCRIPTION"])
    {
        Some(Table::Units)
    } else {
        None
    }
}

/// Returns the node in an etcd pod's name from `kubectl get pods` or `kubectl get all`. StatefulSet
/// pods are numbered and often prefixed with the application's name: `my-release-etcd-0`. Such a
/// pod counts as its own host, named after the pod.
fn node_of_pod(name: &str) -> Option<&str> {
    let name = name.strip_prefix("pod/").unwrap_or(name);
    match name.strip_prefix("etcd-") {
        // OpenShift runs a guard pod next to each member.
        Some(node) if is_deployment_pod(node) || node.starts_with("guard-") => None,
        Some(node) if !is_number(node) => Some(node),
        Some(_) => Some(name),
        None => name.rsplit_once("-etcd-").filter(|(_, number)| is_number(number)).map(|_| name),
    }
}

/// Whether a pod belongs to a Deployment, as etcd operators and guards do:
/// `quorum-guard-6868b6549-5gx99`. Members have stable names.
fn is_deployment_pod(name: &str) -> bool {
    let is_hash = |word: &str| {
        word.len() >= 8 && word.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
    };
    let mut parts = name.rsplit('-');
    let (pod, set) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    pod.len() == 5
        && is_hash(set)
        && set.bytes().any(|b| b.is_ascii_digit())
        && parts.next().is_some()
}

/// Parses an etcd row into whether etcd is running and on which host. Returns `None` for other
/// rows.
fn row(table: Table, text: &str) -> Option<(bool, Option<Untrusted>)> {
    let words: Vec<&str> = text.split_whitespace().collect();
    match table {
        Table::Pods => {
            // With `-A` or `--all-namespaces` the namespace comes first; `kubectl get all` adds the
            // kind: `pod/etcd-master-1`.
            let at = words.iter().position(|word| node_of_pod(word).is_some())?;
            let (node, ready, status) =
                (node_of_pod(words.get(at)?)?, words.get(at + 1)?, words.get(at + 2)?);
            let (up, total) = ready.split_once('/')?;
            // A Deployment's row has a number instead of a status.
            if at > 1 || !is_number(up) || !is_number(total) || is_number(status) {
                return None;
            }
            Some((*status == "Running" && up == total, Some(node.into())))
        }
        Table::Crictl => {
            let state =
                words.iter().position(|word| matches!(*word, "Running" | "Exited" | "Created"))?;
            (*words.get(state + 1)? == "etcd").then(|| (words.get(state) == Some(&"Running"), None))
        }
        Table::Docker => {
            let is_etcd = words.last().is_some_and(|name| {
                *name == "etcd" || name.starts_with("etcd-") || name.starts_with("k8s_etcd_")
            });
            // RKE1 names its tools after etcd too: `etcd-rolling-snapshots`, `etcd-fix-perm`.
            if words.get(1).is_some_and(|image| image.contains("/rke-tools")) {
                return None;
            }
            let exited = text.contains(" Exited (")
                || text.contains(" Restarting (")
                || text.contains(" Dead ");
            (is_etcd && (exited || text.contains(" Up "))).then_some((!exited, None))
        }
        Table::Units => {
            // A failed unit is preceded by a bullet.
            let at = words.iter().take(2).position(|word| is_etcd_unit(word))?;
            match (words.get(at + 2)?, words.get(at + 3)?) {
                (&"active", sub) => Some((*sub == "running", None)),
                (&("failed" | "inactive"), _) | (&"activating", &"auto-restart") => {
                    Some((false, None))
                }
                _ => None,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn states(text: &str) -> Vec<(bool, Option<String>)> {
        let source = Source::new("paste.txt");
        let mut services = Services::default();
        for (number, line) in (1..).zip(text.lines()) {
            services.line(source.line(number, line));
        }
        services
            .states
            .iter()
            .map(|s| (s.running, s.node.as_ref().map(|node| node.raw().to_owned())))
            .collect()
    }

    #[test]
    fn a_unit_runs_failed_or_waits_for_its_next_start() {
        let status = |unit: &str, active: &str| {
            states(&format!(
                "● {unit} - etcd key-value store\n   Loaded: loaded (/lib/systemd/system/{unit}; enabled)\n   Active: {active}\n"
            ))
        };
        assert_eq!(
            status(
                "etcd.service",
                "active (running) since Tue 2018-08-28 09:36:01 CST; 2 weeks 0 days ago"
            ),
            [(true, None)]
        );
        assert_eq!(
            status(
                "etcd.service",
                "failed (Result: exit-code) since Tue 2018-08-28 09:36:01 CST; 3min ago"
            ),
            [(false, None)]
        );
        assert_eq!(
            status("etcd-member.service", "activating (auto-restart) (Result: exit-code) since …"),
            [(false, None)]
        );
        assert_eq!(status("etcd.service", "activating (start) since …"), []);
        assert_eq!(status("kube-proxy.service", "failed (Result: exit-code)"), []);
    }

    #[test]
    fn static_pods_name_their_host() {
        let text = "NAMESPACE     NAME                READY   STATUS             RESTARTS        AGE\n\
                    kube-system   etcd-master-1       1/1     Running            3 (21d ago)     90d\n\
                    kube-system   etcd-master-2       0/1     CrashLoopBackOff   12 (3m1s ago)   90d\n\
                    kube-system   etcd-operator-5bcff88f49-mqvdh 1/1 Running 0          90d\n\
                    kube-system   etcd-quorum-guard   0/1     1                  0               90d\n\
                    kube-system   kube-proxy-x7k2p    1/1     Running            0               90d\n";
        assert_eq!(
            states(text),
            [(true, Some("master-1".into())), (false, Some("master-2".into()))]
        );
    }

    #[test]
    fn each_statefulset_pod_is_its_own_host() {
        let text = "NAME                READY   STATUS             RESTARTS   AGE\n\
                    gate-5d9f7c-x2k     0/1     Init:0/1           0          4h\n\
                    gate-etcd-0         0/1     CrashLoopBackOff   42         3h\n\
                    etcd-1              1/1     Running            0          3h\n";
        assert_eq!(
            states(text),
            [(false, Some("gate-etcd-0".into())), (true, Some("etcd-1".into()))]
        );
    }

    #[test]
    fn containers_are_up_or_exited() {
        let crictl = "CONTAINER           IMAGE               CREATED             STATE               NAME                ATTEMPT             POD ID\n\
                      1a2b3c4d5e6f7       0369cf4303ffd       2 minutes ago       Exited              etcd                7                   aa11\n\
                      9f8e7d6c5b4a3       0369cf4303ffd       2 minutes ago       Running             kube-apiserver      1                   bb22\n";
        assert_eq!(states(crictl), [(false, None)]);
        let docker = "CONTAINER ID   IMAGE                        COMMAND       CREATED        STATUS                     PORTS     NAMES\n\
                      1a2b3c4d5e6f   quay.io/coreos/etcd:v3.4.3   \"etcd\"        3 weeks ago    Exited (1) 3 minutes ago             etcd\n\
                      2b3c4d5e6f70   nginx                        \"nginx\"       3 weeks ago    Up 3 weeks                           web\n";
        assert_eq!(states(docker), [(false, None)]);
        assert_eq!(
            states(&docker.replace("Exited (1) 3 minutes ago", "Up 3 weeks (healthy)    ")),
            [(true, None)]
        );
    }

    #[test]
    fn unit_lists_and_kubectl_get_all_are_read() {
        let units = "  UNIT                LOAD   ACTIVE     SUB          DESCRIPTION\n\
                     ● etcd.service        loaded failed     failed       etcd\n\
                     \u{20} etcd-events.service loaded active     running      etcd for events\n\
                     \u{20} etcd@2.service      loaded activating auto-restart etcd\n\
                     ● nginx.service       loaded failed     failed       nginx behind etcd.service\n\
                     \nLOAD   = Reflects whether the unit definition was properly loaded.\n";
        assert_eq!(states(units), [(false, None), (true, None), (false, None)]);
        assert_eq!(states(&units.replace("UNIT ", "UNIT FILE ")), []);
        let all = "NAMESPACE     NAME                 READY   STATUS             RESTARTS   AGE   IP         NODE   NOMINATED NODE   READINESS GATES\n\
                   kube-system   pod/etcd-cp-1        0/1     CrashLoopBackOff   12         44d   10.0.0.1   cp-1   <none>           <none>\n\
                   kube-system   service/etcd-metrics ClusterIP   None   <none>   2381/TCP   44d   k8s-app=etcd\n";
        assert_eq!(states(all), [(false, Some("cp-1".into()))]);
    }

    #[test]
    fn logs_and_prose_are_ignored() {
        assert!(states("Active: failed\n* etcd is down - call me\netcd-1 1/1 Running\nNov 22 15:46:32 db03 etcd[6302]: etcd Version: 2.3.8\n").is_empty());
    }
}
