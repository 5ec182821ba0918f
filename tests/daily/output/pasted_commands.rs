//! Runs printed commands in a shell, on files in a temporary folder and with functions in place of
//! the cluster's programs.

#![expect(clippy::disallowed_methods, reason = "the test runs bash on files of its own")]

use std::{fs, process::Command};

use tempfile::TempDir;

use super::pitfalls::{ALL, platform};

/// A host whose `/etc` and `/root` are in a temporary folder.
struct Host(TempDir);

impl Host {
    fn new() -> Self {
        let host = Self(tempfile::tempdir().expect("a temporary folder can be made"));
        for folder in ["etc/default", "etc/kubernetes/manifests", "root"] {
            fs::create_dir_all(host.0.path().join(folder)).expect("a folder can be made");
        }
        host
    }

    fn write(&self, path: &str, text: &str) {
        fs::write(self.0.path().join(path), text).expect("the file can be written");
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.0.path().join(path)).expect("the file exists")
    }

    /// Returns the output of a command, as an error if it fails.
    fn paste(&self, functions: &str, command: &str) -> Result<String, String> {
        let command = command.replace(" /etc/", " ./etc/").replace("/root/", "./root/");
        let mut bash = Command::new("bash");
        bash.args(["-c", &format!("{functions}\n{command}")]).current_dir(self.0.path());
        let output = bash.output().expect("bash starts");
        let printed =
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        if output.status.success() { Ok(printed) } else { Err(printed) }
    }
}

/// Returns the first command of a procedure that has `part` in it.
#[track_caller]
fn printed(procedure: &str, platform: &str, part: &str) -> String {
    let all = ALL.iter().filter(|it| it.name == procedure && it.platform.id == platform);
    let mut commands = all.flat_map(|it| &it.steps).filter_map(|step| step.command.clone());
    commands.find(|command| command.contains(part)).expect("the procedure has such a command")
}

const MEMBERS: &str =
    "db-1=https://10.0.0.1:2380,db-2=https://10.0.0.2:2380,db-3=https://10.0.0.3:2380";

const MANIFEST: &str = "\
metadata:
  labels:
    component: etcd
spec:
  containers:
  - command:
    - etcd
    - --data-dir=/var/lib/etcd
    - --initial-cluster=db-3=https://10.0.0.3:2380
    - --initial-cluster-token=one
    - --quota-backend-bytes=1000
";

/// A runtime whose container has a new ID each time it is asked.
const CRICTL: &str =
    "crictl() { echo >> asked; wc -l < asked; }; xargs() { cat; }; systemctl() { :; }";

#[test]
fn variables_are_written_one_a_line_and_replace_the_old_ones() {
    let host = Host::new();
    let old = "ETCD_INITIAL_CLUSTER_TOKEN=one\nETCD_INITIAL_CLUSTER_STATE=new\nETCD_NAME=db-3";
    host.write("etc/default/etcd", old);
    let command = printed("replace-member", "systemd-debian", "ETCD_INITIAL_CLUSTER_STATE");
    for _attempt in 0..2 {
        host.paste("", &command).unwrap();
        let file = host.read("etc/default/etcd");
        let set: Vec<&str> = file.lines().filter(|line| line.starts_with("ETCD_")).collect();
        let members = format!("ETCD_INITIAL_CLUSTER={MEMBERS}");
        let state = "ETCD_INITIAL_CLUSTER_STATE=existing";
        assert_eq!(set, ["ETCD_INITIAL_CLUSTER_TOKEN=one", "ETCD_NAME=db-3", state, &members]);
    }
}

#[test]
fn flags_are_written_into_a_manifest_once() {
    let host = Host::new();
    host.write("root/etcd.yaml.stopped", MANIFEST);
    let command = printed("replace-member", "kubeadm", "--initial-cluster-state");
    (0..2).for_each(|_| drop(host.paste("", &command).unwrap()));
    let flags = format!("--initial-cluster-state=existing\n    - --initial-cluster={MEMBERS}");
    let expected = MANIFEST.replace("--initial-cluster=db-3=https://10.0.0.3:2380", &flags);
    assert_eq!(host.read("root/etcd.yaml.stopped"), expected);
}

#[test]
fn a_copy_of_the_manifest_is_named_and_nothing_is_changed() {
    let manifest = "etc/kubernetes/manifests/etcd.yaml";
    let raise_quota = printed("free-quota", "kubeadm", "--quota-backend-bytes");
    let stop = printed("stop-and-start", "kubeadm", "etcd.yaml.stopped && systemctl try");
    let stop_api_server =
        printed("restore-backup", "kubeadm", "kube-apiserver.yaml.stopped && systemctl try");
    let host = Host::new();
    host.write(manifest, MANIFEST);
    host.write("etc/kubernetes/manifests/etcd.yaml.bak", MANIFEST);
    for command in [&raise_quota, &stop, &stop_api_server] {
        assert_eq!(host.paste(CRICTL, command), Err(format!("./{manifest}.bak\n")));
        assert_eq!(host.read(manifest), MANIFEST);
    }
    // The kubelet ignores names with a leading dot.
    host.paste("", "cd etc/kubernetes/manifests && mv etcd.yaml.bak .etcd.yaml.swp").unwrap();
    host.paste(CRICTL, &raise_quota).unwrap();
    assert!(host.read(manifest).contains("    - --quota-backend-bytes=8589934592\n"));
    assert!(!host.read(manifest).contains("=1000"));
}

#[test]
fn a_second_attempt_compares_with_the_state_before_the_first() {
    let host = Host::new();
    let record = printed("replace-member", "systemd", " -o ");
    let check = printed("replace-member", "systemd", " --before ");
    let collects = |state| format!("etcd-triage() {{ echo {state} > $3; }}");
    host.paste(&collects("full"), &record).unwrap();
    host.paste("etcd-triage() { return 1; }", &check).unwrap_err();
    host.paste(&collects("empty"), &record).unwrap();
    assert_eq!(host.paste("etcd-triage() { cat $3; }", &check).as_deref(), Ok("full\n"));
    // The next repair has a state of its own.
    host.paste(&collects("later"), &record).unwrap();
    assert_eq!(host.read("root/etcd-before-repair.tar.gz"), "later\n");
}

#[test]
fn the_check_of_a_restore_expects_a_backup_and_keeps_the_earlier_state_until_it_passes() {
    let check = printed("restore-backup", "systemd", " --before ");
    let host = Host::new();
    host.write("root/etcd-before-repair.tar.gz", "old");
    host.paste("etcd-triage() { return 1; }", &check).unwrap_err();
    assert_eq!(host.read("root/etcd-before-repair.tar.gz"), "old");
    let arguments = host.paste(r#"etcd-triage() { echo "$@"; }"#, &check).unwrap();
    assert!(arguments.contains(" --restored"), "{arguments}");
}

#[test]
fn only_a_learner_that_has_started_is_promoted() {
    let promote = printed("replace-member", "systemd", "member promote");
    let promoted = |row: &str| {
        let list = format!("a1, started, db-30, https://10.0.0.1:2380, , false\n{row}");
        let etcdctl =
            format!("etcdctl() {{ if [ $2 = list ]; then echo '{list}'; else echo $3; fi; }}");
        Host::new().paste(&etcdctl, &promote).unwrap()
    };
    assert_eq!(promoted("b3, unstarted, , https://10.0.0.3:2380, , true"), "\n");
    assert_eq!(promoted("b3, started, db-3, https://10.0.0.3:2380, , true"), "b3\n");
}

#[test]
fn bitnamis_disaster_recovery_forbids_a_restart_unless_all_members_are_healthy() {
    let check = printed("stop-and-start", "bitnami", "ETCD_DISASTER_RECOVERY");
    let check = check.replace("<NAMESPACE>", "default");
    for (kubectl, health, is_safe) in [
        ("echo no", "false", true),
        ("echo yes", "true", true),
        ("echo yes", "false", false),
        ("false", "true", false),
    ] {
        let functions = format!("kubectl() {{ {kubectl}; }}; etcdctl() {{ {health}; }}");
        assert_eq!(Host::new().paste(&functions, &check).is_ok(), is_safe, "{kubectl}, {health}");
    }
}

#[test]
fn the_api_servers_metrics_are_found_by_the_names_of_all_releases() {
    for (name, line) in [
        ("objects", "etcd_object_counts{resource=\"pods\"} 7"),
        ("objects", "apiserver_storage_objects{resource=\"pods\"} 7"),
        ("objects", "apiserver_resource_objects{group=\"\",resource=\"pods\"} 7"),
        ("api-server-writes", "apiserver_request_total{resource=\"pods\",verb=\"PUT\"} 7"),
        ("api-server-writes", "apiserver_request_body_sizes_sum{resource=\"pods\"} 7"),
        ("api-server-writes", "apiserver_request_body_size_bytes_sum{resource=\"pods\"} 7"),
    ] {
        let command = platform("kubeadm").commands(name, false)[0];
        let kubectl = format!("kubectl() {{ echo 'go_goroutines 9'; echo '{line}'; }}");
        assert_eq!(Host::new().paste(&kubectl, command), Ok(format!("{line}\n")));
    }
}

#[test]
fn a_young_kube_system_fails_the_check_of_a_platform_without_a_shell() {
    let check = printed("restore-backup", "talos", "kube-system");
    for (age, is_old) in [("95s", false), ("2m10s", false), ("5h", true), ("412d", true)] {
        let kubectl = format!("kubectl() {{ echo 'kube-system   Active   {age}'; }}");
        assert_eq!(Host::new().paste(&kubectl, &check).is_ok(), is_old, "{age}");
    }
}
