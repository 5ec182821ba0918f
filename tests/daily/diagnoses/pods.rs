//! A static pod that does not run gets the kubelet's reason, the file and the cure. The lines are
//! those of Kubernetes 1.34 and containerd 1.6, shortened.

use etcd_triage::diagnosis::{Code, Diagnosis, Finding, Hazard, Severity};

use crate::analysis::diagnose_files;

const PATH: &str = "/etc/kubernetes/manifests/etcd.yaml";
const MANIFEST: &str = "apiVersion: v1
kind: Pod
metadata:
  name: etcd
spec:
  containers:
  - command:
    - etcd
    - --name=cp1
    - --data-dir=/var/lib/etcd
    - --listen-metrics-urls=http://127.0.0.1:2381
    image: example.org/etcd:3.5
    name: etcd
    livenessProbe:
      httpGet:
        port: 2381
    resources:
      limits:
        memory: 20Mi
    volumeMounts:
    - mountPath: /var/lib/etcd
      name: etcd-data
      readOnly: false
  hostNetwork: true
  volumes:
  - hostPath:
      path: /srv/etcd
    name: etcd-data";

const ACTIVE: &str = "LoadState=loaded\nActiveState=active";
const STOPPED: &str = "LoadState=loaded\nActiveState=inactive";
const BAD_YAML: &str = r#""Could not process manifest file" err="/etc/kubernetes/manifests/etcd.yaml: couldn't parse as pod(yaml: line 9: did not find expected key), please check config file" path="/etc/kubernetes/manifests/etcd.yaml""#;
const NO_IMAGE: &str = r#""Error syncing pod, skipping" err="failed to \"StartContainer\" for \"etcd\" with ErrImageNeverPull: \"Container image \\\"example.org/etcd:3.5\\\" is not present with pull policy of Never\"" pod="kube-system/etcd-cp1" podUID="65eb""#;
const NO_FOLDER: &str = r#"Error: MountVolume.SetUp failed for volume "etcd-data" (UniqueName: "fe82-etcd-data") pod "etcd-cp1" (UID: "fe82") : hostPath type check failed: /srv/etcd is not a directory"#;

/// 2026-03-01 10:00:00 UTC, five minutes before the lines of the logs.
const EARLIER: u64 = 1_772_359_200;

/// The files of a node whose etcd does not run.
struct Node(Vec<(String, String)>);

fn excerpt(role: &str, path: &str, modified: u64, text: &str) -> String {
    let lines = (1..).zip(text.lines()).map(|(number, line)| format!("{path}:{number}:{line}\n"));
    format!("file: {role} read {modified} {path}\n{}", lines.collect::<Vec<_>>().concat())
}

impl Node {
    fn new() -> Self {
        Self(Vec::new())
            .with("host/ps.txt", "USER PID PPID STAT STARTED RSS %CPU COMMAND")
            .with(
                "http/health.json.stderr",
                "curl: (7) Failed to connect to cp1 port 2379: Connection refused",
            )
            .etcd_logs(r#""msg":"starting an etcd server","name":"cp1","data-dir":"/var/lib/etcd""#)
            .edited("", "")
            .units(ACTIVE, ACTIVE)
    }

    fn with(mut self, path: &str, text: &str) -> Self {
        let path = format!("nodes/cp1/{path}");
        self.0.retain(|(other, _)| *other != path);
        self.0.push((path, format!("{}\n", text.trim_end())));
        self
    }

    fn defined_by(self, files: &str) -> Self {
        let folder = "file: manifest-folder listed - /etc/kubernetes/manifests";
        self.with("host/definition.txt", &format!("{folder}\n{files}"))
    }

    fn edited(self, from: &str, to: &str) -> Self {
        self.defined_by(&excerpt("manifest", PATH, EARLIER, &MANIFEST.replace(from, to)))
    }

    fn units(self, kubelet: &str, runtime: &str) -> Self {
        let text = format!("Id=kubelet.service\n{kubelet}\n\nId=containerd.service\n{runtime}");
        self.with("host/supervisor.txt", &text)
    }

    fn etcd_logs(self, fields: &str) -> Self {
        let head =
            r#""level":"info","ts":"2026-03-01T10:04:50.000000Z","caller":"etcdmain/etcd.go:1""#;
        let files = r#""cert-file":"/etc/kubernetes/pki/etcd/server.crt""#;
        self.with("logs/etcd-container.log", &format!("{{{head},{fields},{files}}}"))
    }

    fn logs(self, file: &str, message: &str) -> Self {
        let head = "2026-03-01T10:05:00+0000 cp1 kubelet[9]: E0301 10:05:00.100000  9 run.go:72]";
        self.with(&format!("journal/{file}.log"), &format!("{head} {message}"))
    }

    fn diagnose(&self) -> Diagnosis {
        diagnose_files(&self.0)
    }

    fn has(&self, code: Code) -> bool {
        self.diagnose().findings.iter().any(|finding| finding.code == code)
    }

    /// Asserts a finding with these words, whose steps have these commands in this order.
    #[track_caller]
    fn expect(&self, code: Code, words: &str, commands: &[&str]) -> Finding {
        let findings = self.diagnose().findings;
        let found = findings.iter().find(|it| it.code == code && it.says.contains(words));
        let sentences: Vec<&String> = findings.iter().map(|it| &it.says).collect();
        let found = found.ok_or((code, words, sentences)).expect("a finding has these words");
        let all: Vec<&str> = found.steps.iter().filter_map(|it| it.command.as_deref()).collect();
        let mut rest = all.iter();
        assert!(commands.iter().all(|wanted| rest.any(|it| it.contains(*wanted))), "{all:#?}");
        found.clone()
    }
}

#[test]
fn a_refusal_of_the_kubelet_names_the_line_to_edit() {
    for (message, line) in [(BAD_YAML, 9), (NO_IMAGE, 12), (NO_FOLDER, 27)] {
        let node = Node::new().logs("kubelet", message);
        let edit = format!("vi +{line} {PATH}");
        node.expect(Code::CONFIG_INVALID, &format!("{PATH}:{line}"), &[&edit, "restart kubelet"]);
    }
}

#[test]
fn a_refusal_before_the_last_edit_or_of_another_pod_is_no_fault() {
    let later = excerpt("manifest", PATH, EARLIER + 310, MANIFEST);
    for message in [BAD_YAML, NO_IMAGE] {
        assert!(!Node::new().defined_by(&later).logs("kubelet", message).has(Code::CONFIG_INVALID));
    }
    let of_events = NO_IMAGE.replace("etcd-cp1", "etcd-events-cp1");
    assert!(!Node::new().logs("kubelet", &of_events).has(Code::CONFIG_INVALID));
}

#[test]
fn the_runtime_and_the_kubelet_are_started_in_this_order_and_enabled() {
    let node = Node::new().units(STOPPED, "LoadState=masked\nActiveState=inactive");
    let cure = ["unmask containerd", "enable containerd", "enable kubelet"];
    node.expect(Code::MEMBER_DOWN, "containerd.service is masked", &cure);
}

#[test]
fn a_kubelet_that_exits_is_reported_with_its_error() {
    let error =
        r#""command failed" err="failed to parse kubelet flag: unknown flag: --network-plugin""#;
    let failing = "ActiveState=activating\nSubState=auto-restart";
    let node = Node::new().logs("node-exits", error);
    assert!(!node.has(Code::CONFIG_INVALID), "the kubelet runs again");
    node.units(failing, ACTIVE).expect(
        Code::CONFIG_INVALID,
        "unknown flag",
        &["-e network-plugin"],
    );
}

#[test]
fn a_missing_disk_is_mounted_before_the_kubelet_starts() {
    let place =
        "data-dir: /var/lib/etcd\non-host: /srv/etcd\nnot-mounted: /srv/etcd (in /etc/fstab)";
    let node = Node::new().units(STOPPED, ACTIVE).with("host/instance.txt", place);
    node.expect(Code::MEMBER_DOWN, "not mounted", &["mount /srv/etcd", "enable kubelet"]);
}

#[test]
fn a_manifest_outside_the_folder_is_moved_back() {
    let node = Node::new().defined_by(&excerpt("stopped-manifest", "/root/etcd.yaml", 1, MANIFEST));
    node.expect(Code::MEMBER_DOWN, "/root/etcd.yaml", &["mv -n /root/etcd.yaml"]);
}

#[test]
fn a_copy_is_a_note_and_is_moved_before_the_original_is_edited() {
    let copy = format!("{PATH} $(id)");
    let files = [PATH, copy.as_str()].map(|path| excerpt("manifest", path, EARLIER, MANIFEST));
    let node = Node::new().defined_by(&files.concat()).logs("kubelet", NO_IMAGE);
    let moved = format!("'{copy}' /root/");
    node.expect(Code::CONFIG_INVALID, "image", &[&moved, &format!("vi +12 {PATH}")]);
    let note = node.expect(Code::CLUSTER_FRAGILE, &copy, &[&moved]);
    assert_eq!((note.severity, note.hazard()), (Severity::Info, Some(Hazard::POD)));
}

#[test]
fn a_hidden_manifest_that_was_not_read_is_shown_and_not_moved() {
    let path = "/etc/kubernetes/manifests/.etcd.yaml";
    let node = Node::new().defined_by(&format!("file: other-manifest listed 1 {path}"));
    let found = node.expect(Code::MEMBER_DOWN, path, &[&format!("cat {path}")]);
    assert!(!format!("{:?}", found.steps).contains("mv -n"));
}

fn forcing_manifest() -> String {
    MANIFEST.replace("--name=cp1", "--name=cp1\n    - --force-new-cluster")
}

#[test]
fn the_reader_chooses_among_manifests_that_start_different_clusters() {
    for newer in [forcing_manifest(), MANIFEST.replace("/srv/etcd", "/srv/restored")] {
        let files = excerpt("stopped-manifest", "/root/etcd.yaml", 1, MANIFEST)
            + &excerpt("stopped-manifest", "/tmp/etcd.yaml", 2, &newer);
        let node = Node::new().defined_by(&files);
        let found = node.expect(Code::MEMBER_DOWN, "missing", &["diff /tmp/etcd.yaml /root/"]);
        let mut commands = found.steps.iter().filter_map(|it| it.command.as_deref());
        assert!(!commands.any(|it| it.contains("mv -n")));
    }
}

#[test]
fn force_new_cluster_is_removed_before_the_copy_that_hides_it() {
    let copy = format!("{PATH}.bak");
    let files = excerpt("manifest", PATH, EARLIER, &forcing_manifest())
        + &excerpt("manifest", &copy, EARLIER, MANIFEST);
    Node::new().defined_by(&files).expect(Code::CLUSTER_FRAGILE, &copy, &["vi +10", ".bak /root/"]);
}

#[test]
fn a_kill_for_memory_names_the_limit() {
    let container = "status.id=0123456789ab\nstatus.state=CONTAINER_EXITED\n\
                     status.reason=OOMKilled\nstatus.finishedAt=2026-03-01T10:04:55Z";
    let node = Node::new().with("host/container-0123456789ab.txt", container);
    node.expect(Code::MEM_OOM, "etcd.yaml:19 sets a memory limit of 20Mi", &["sed -i '19"]);
}

#[test]
fn a_stop_is_blamed_on_a_probe_only_if_the_probe_explains_it() {
    let stopped = || Node::new().etcd_logs(r#""msg":"received signal; shutting down""#);
    assert!(!stopped().has(Code::CONFIG_INVALID));
    stopped().edited("port: 2381", "port: 2399").expect(Code::CONFIG_INVALID, "2399", &["vi +16"]);
    let container = "status.id=0123456789ab\nstatus.state=CONTAINER_EXITED\n\
                     status.metadata.attempt=2\nstatus.startedAt=2026-03-01T10:04:42Z";
    let hasty = stopped().edited("port: 2381", "port: 2381\n      failureThreshold: 1");
    let hasty = hasty.with("host/container-0123456789ab.txt", container);
    hasty.expect(Code::CONFIG_INVALID, "probably by the kubelet", &["vi +17"]);
}

#[test]
fn all_wrong_probes_are_corrected_before_the_restart() {
    let stopped = || Node::new().etcd_logs(r#""msg":"received signal; shutting down""#);
    let readiness = "\n    readinessProbe:\n      httpGet:\n        port: 2399";
    let asking = |port: u16| stopped().edited("port: 2381", &format!("port: {port}{readiness}"));
    asking(2399).expect(Code::CONFIG_INVALID, "2399", &["vi +16", "vi +19", "restart kubelet"]);
    assert!(!asking(2381).has(Code::CONFIG_INVALID));
}

#[test]
fn beside_another_etcd_the_container_is_selected_by_its_pod() {
    let place = "data-dir: /var/lib/etcd\nother-data-dir: /srv/events";
    let node = Node::new().logs("kubelet", NO_IMAGE).with("host/instance.txt", place);
    node.expect(Code::CONFIG_INVALID, PATH, &["--label io.kubernetes.pod.name=etcd-$("]);
}

#[test]
fn a_path_outside_the_volumes_is_opened_at_its_line() {
    let error = "open /ssl/peer.crt: no such file or directory";
    let node = Node::new().etcd_logs(&format!(r#""msg":"discovery failed","error":"{error}""#));
    let node = node.edited("--name=cp1", "--name=cp1\n    - --peer-cert-file=/ssl/peer.crt");
    node.expect(Code::CONFIG_INVALID, "mounts no volume", &["vi +10"]);
}

#[test]
fn a_read_only_volume_is_no_failing_disk() {
    let error = "cannot access data directory: open /var/lib/etcd/.touch: read-only file system";
    let node = Node::new().etcd_logs(&format!(r#""msg":"discovery failed","error":"{error}""#));
    assert!(node.has(Code::DISK_IO_ERROR));
    let node = node.edited("readOnly: false", "readOnly: true");
    node.expect(Code::CONFIG_PERMISSION, "read-only", &["vi +23"]);
    assert!(!node.has(Code::DISK_IO_ERROR));
}

#[test]
fn a_failure_that_delayed_the_start_is_told_once_the_member_is_healthy() {
    let started_at = |second: &str| {
        let start = format!(
            r#"{{"level":"info","ts":"2026-03-01T10:05:{second}.000000Z","caller":"etcdmain/etcd.go:1","msg":"starting an etcd server","name":"cp1"}}"#
        );
        let mut node = Node::new().logs("kubelet", NO_IMAGE);
        node.0.retain(|(path, _)| !path.ends_with(".stderr") && !path.ends_with("ps.txt"));
        node.with("logs/etcd-container.log", &start)
            .with("http/health.json", r#"{"health":"true"}"#)
    };
    started_at("40").expect(Code::MEMBER_DOWN, "of Never. It is healthy now.", &[]);
    assert!(!started_at("03").has(Code::MEMBER_DOWN));
}

#[test]
fn a_crashing_image_and_an_init_container_are_named() {
    let says =
        |node: Node, words: &str| node.diagnose().findings.iter().any(|it| it.says.contains(words));
    let container = "status.id=0123456789ab\nstatus.state=CONTAINER_EXITED\nstatus.exitCode=139";
    let crashed = |node: Node| node.with("host/container-0123456789ab.txt", container);
    assert!(says(crashed(Node::new()), "dies of SIGSEGV"));
    let manifest = MANIFEST.replace("  volumes:", "  initContainers:\n  - name: a\n  volumes:");
    let edited_at = |time: u64| Node::new().defined_by(&excerpt("manifest", PATH, time, &manifest));
    assert!(!says(edited_at(EARLIER), "init containers"), "etcd has started since");
    let waiting = || edited_at(EARLIER + 295);
    assert!(says(waiting(), &format!("init containers in {PATH}:25")));
    assert!(!says(crashed(waiting()), "init containers"));
}
