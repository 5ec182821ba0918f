//! Checks that steps fit the platform that runs etcd. Each common platform gets a short log with
//! its typical paths.

mod config_locations;
mod detection;
mod edits;
mod pages;

use std::process::Command;

use etcd_triage::diagnosis::Diagnosis;
use serde_json::Value;

use crate::analysis::{diagnose_file, diagnose_files};
use crate::program;

/// Diagnoses a member that was started with `flags` and whose log ends with `last`.
fn diagnosed(flags: &[&str], last: &str) -> Diagnosis {
    let flags = flags.iter().map(|flag| format!(",\"{flag}\"")).collect::<String>();
    let log = format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:09:10.856Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\
         \"args\":[\"etcd\",\"--name=node-1\",\"--advertise-client-urls=https://10.0.0.1:2379\"{flags}]}}\n{last}\n"
    );
    diagnose_file("nodes/node-1/logs/etcd.log", log)
}

/// The last log lines of four faults: a missing WAL, an exceeded quota, lost data and an expired
/// certificate.
const NO_WAL: &str = r#"{"level":"fatal","ts":"2026-11-22T16:09:11.000Z","caller":"etcdserver/storage.go:95","msg":"failed to open WAL","error":"wal: file not found"}"#;
const NO_SPACE: &str = r#"{"level":"warn","ts":"2026-11-22T16:09:11.000Z","caller":"etcdserver/server.go:1","msg":"alarm raised","alarm":"NOSPACE","raised-by-member-with-id":"8e9e05c52164694d"}"#;
const NO_DATA: &str = r#"{"level":"panic","ts":"2026-11-22T16:09:11.000Z","logger":"raft","caller":"etcdserver/zap_raft.go:101","msg":"tocommit(365) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?"}"#;
const EXPIRED: &str = r#"{"level":"warn","ts":"2026-11-22T16:09:11.000Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","round-tripper-name":"ROUND_TRIPPER_SNAPSHOT","remote-peer-id":"bd6e1d5c9ab5bdca","rtt":"0s","error":"x509: certificate has expired or is not yet valid: current time 2026-11-22T16:09:10Z is after 2026-11-22T15:00:00Z"}"#;

/// Returns all step and confirmation commands of a diagnosis.
fn commands(diagnosis: &Diagnosis) -> String {
    let steps = diagnosis
        .findings
        .iter()
        .flat_map(|finding| &finding.steps)
        .filter_map(|step| step.command.clone());
    let checks = diagnosis.findings.iter().flat_map(|finding| finding.confirm.clone());
    steps.chain(checks).collect::<Vec<_>>().join("\n")
}

/// Returns the commands of a repair that follow its first one, the collection.
fn after_collection(diagnosis: &Diagnosis) -> String {
    commands(diagnosis).split_once('\n').map(|(_, rest)| rest.to_owned()).unwrap_or_default()
}

/// A platform's startup flags and expected commands.
struct PlatformCase {
    name: &'static str,
    flags: &'static [&'static str],
    /// The entries of `PROGRAMS` that the commands may use.
    programs: &'static [&'static str],
    /// The only systemd unit that the commands may name.
    unit: &'static str,
    /// The text expected in the commands for each of the four faults.
    expected: [&'static [&'static str]; 4],
}

/// Platform-specific programs.
const PROGRAMS: &[&str] = &[
    "crictl",
    "docker",
    "etcdctl.sh",
    "journalctl -u",
    "k0s",
    "k3s",
    "kubeadm",
    "kubectl",
    "oc",
    "rke2",
    "systemctl",
    "talosctl",
];

const PLATFORMS: &[PlatformCase] = &[
    PlatformCase {
        name: "systemd",
        flags: &["--data-dir=/srv/etcd"],
        programs: &["systemctl", "journalctl -u"],
        unit: "etcd",
        expected: [
            &["systemctl cat etcd", "findmnt -T /srv/etcd"],
            &[
                "ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 etcdctl alarm disarm",
                "etcd-triage collect --snapshot $(ls -t before-repair-*.db",
                "systemctl edit --full etcd; fi; systemctl restart etcd",
            ],
            &[
                "journalctl -u etcd --no-pager --since '2026-11-22 15:59:11 UTC'",
                "systemctl start --no-block etcd",
            ],
            &["systemctl restart etcd"],
        ],
    },
    PlatformCase {
        name: "kubeadm",
        flags: &["--data-dir=/var/lib/etcd", "--cert-file=/etc/kubernetes/pki/etcd/server.crt"],
        programs: &["crictl", "kubeadm", "kubectl", "systemctl"],
        unit: "kubelet",
        expected: [
            &["cat /etc/kubernetes/manifests/etcd.yaml", "findmnt -T /var/lib/etcd"],
            &[
                "etcdctl() { crictl exec $(crictl ps --name '^etcd$' -q) etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt",
                "etcd-triage collect --snapshot",
                "--quota-backend-bytes=8589934592#' /etc/kubernetes/manifests/etcd.yaml",
            ],
            &[
                "crictl logs --since 2026-11-22T15:59:11Z $(crictl ps -a --name '^etcd$' --latest -q)",
            ],
            &["kubeadm certs renew all", "crictl ps --name '^etcd$' -q | xargs -r crictl stop"],
        ],
    },
    PlatformCase {
        name: "k3s",
        flags: &["--data-dir=/var/lib/rancher/k3s/server/db/etcd"],
        programs: &["journalctl -u", "k3s", "kubectl", "systemctl"],
        unit: "k3s",
        expected: [
            &[
                "cat /var/lib/rancher/k3s/server/db/etcd/config",
                "findmnt -T /var/lib/rancher/k3s/server/db/etcd",
            ],
            &[
                "export ETCDCTL_CACERT=/var/lib/rancher/k3s/server/tls/etcd/server-ca.crt",
                "/etc/rancher/k3s/config.yaml.d/*.y*ml 2>/dev/null); systemctl restart k3s",
            ],
            &[
                "journalctl -u k3s --no-pager --since '2026-11-22 15:59:11 UTC'",
                "systemctl start --no-block k3s",
            ],
            &["k3s certificate rotate; systemctl start k3s"],
        ],
    },
    PlatformCase {
        name: "RKE2",
        flags: &["--data-dir=/var/lib/rancher/rke2/server/db/etcd"],
        programs: &["crictl", "kubectl", "rke2", "systemctl"],
        unit: "rke2-server",
        expected: [
            &["cat /var/lib/rancher/rke2/agent/pod-manifests/etcd.yaml"],
            &[
                "etcdctl() { /var/lib/rancher/rke2/bin/crictl --config",
                "systemctl restart rke2-server",
                "/etc/rancher/rke2/config.yaml.d/*.y*ml 2>/dev/null); systemctl restart rke2-server",
            ],
            &[
                "/var/lib/rancher/rke2/bin/crictl --config /var/lib/rancher/rke2/agent/etc/crictl.yaml logs --since",
            ],
            &["rke2 certificate rotate", "rke2 certificate check"],
        ],
    },
    PlatformCase {
        name: "OpenShift",
        flags: &[
            "--data-dir=/var/lib/etcd",
            "--cert-file=/etc/kubernetes/static-pod-certs/secrets/etcd-all-certs/etcd-serving-node-1.crt",
        ],
        programs: &["crictl", "kubectl", "oc", "systemctl"],
        unit: "kubelet",
        expected: [
            &["oc -n openshift-etcd get pod"],
            &[
                "env -u ETCDCTL_ENDPOINTS etcdctl",
                "oc patch etcd cluster --type=merge -p '{\"spec\":{\"backendQuotaGiB\":16}}'",
            ],
            &["oc -n openshift-etcd logs etcd-node-1 -c etcd --since-time=2026-11-22T15:59:11Z"],
            &["oc -n openshift-etcd get secrets"],
        ],
    },
    PlatformCase {
        name: "Talos",
        flags: &["--data-dir=/var/lib/etcd", "--cert-file=/system/secrets/etcd/server.crt"],
        programs: &["kubectl", "talosctl"],
        unit: "",
        expected: [
            &["talosctl -n 10.0.0.1 get machineconfig"],
            &[
                "talosctl -n 10.0.0.1 etcd alarm disarm",
                "talosctl -n 10.0.0.1 etcd defrag",
                "talosctl -n 10.0.0.1 edit machineconfig && talosctl -n 10.0.0.1 reboot",
            ],
            &["talosctl -n 10.0.0.1 logs etcd"],
            &["etcd status"],
        ],
    },
    PlatformCase {
        name: "Kubespray",
        flags: &["--data-dir=/var/lib/etcd", "--cert-file=/etc/ssl/etcd/ssl/member-node-1.pem"],
        programs: &["etcdctl.sh", "journalctl -u", "kubectl", "systemctl"],
        unit: "etcd",
        expected: [
            &["cat /etc/etcd.env", "journalctl -u etcd "],
            &[
                "etcdctl() { /usr/local/bin/etcdctl.sh \"$@\"; }",
                "=8589934592' >> /etc/etcd.env; fi; systemctl restart etcd",
            ],
            &[
                "journalctl -u etcd --no-pager --since '2026-11-22 15:59:11 UTC'",
                "systemctl start --no-block etcd",
            ],
            &["systemctl restart etcd", "/etc/ssl/etcd/ssl/member-$(hostname).pem"],
        ],
    },
    PlatformCase {
        name: "k0s",
        flags: &["--data-dir=/var/lib/k0s/etcd"],
        programs: &["journalctl -u", "k0s", "kubectl", "systemctl"],
        unit: "k0scontroller",
        expected: [
            &["cat /etc/k0s/k0s.yaml"],
            &[
                "export ETCDCTL_CERT=/var/lib/k0s/pki/apiserver-etcd-client.crt",
                "vi /etc/k0s/k0s.yaml; systemctl restart k0scontroller",
            ],
            &[
                "--until '2026-11-22 16:19:11 UTC' | grep component=etcd",
                "systemctl start --no-block k0scontroller",
            ],
            &["systemctl restart k0scontroller", "/var/lib/k0s/pki/etcd/peer.crt"],
        ],
    },
    PlatformCase {
        name: "Docker",
        flags: &["--data-dir=/etcd-data"],
        programs: &["docker"],
        unit: "",
        expected: [
            // The data directory has a different path on the host.
            &[
                "docker inspect etcd",
                "findmnt -T $(docker inspect -f '{{range .Mounts}}{{if eq .Destination \"/etcd-data\"}}",
            ],
            &[
                "docker exec --env=ETCDCTL_ENDPOINTS=${ETCDCTL_ENDPOINTS:-https://10.0.0.1:2379} etcd",
            ],
            &[
                "docker logs --since 2026-11-22T15:59:11Z --until 2026-11-22T16:19:11Z etcd",
                "docker start etcd",
            ],
            &["docker restart etcd"],
        ],
    },
    PlatformCase {
        name: "Bitnami",
        flags: &["--data-dir=/bitnami/etcd/data"],
        programs: &["kubectl"],
        unit: "",
        expected: [
            &["kubectl -n <NAMESPACE> get pod node-1 -o yaml"],
            &[
                "etcdctl() { kubectl -n <NAMESPACE> exec node-1 -c etcd -- sh -c ",
                "export ETCDCTL_USER=\"root:$p\"",
            ],
            &["kubectl -n <NAMESPACE> logs node-1 -c etcd --since-time=2026-11-22T15:59:11Z"],
            &["endpoint health"],
        ],
    },
];

/// Whether `command` runs `program`. `/usr/bin/crictl` counts as `crictl`.
fn runs_program(command: &str, program: &str) -> bool {
    let is_part = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    let starts = |at: usize| !command[..at].ends_with(is_part);
    let ends = |at: usize| command[at + program.len()..].starts_with(' ');
    command.match_indices(program).any(|(at, _)| starts(at) && ends(at))
}

#[test]
fn the_steps_are_those_of_the_platform() {
    for row in PLATFORMS {
        let name = row.name;
        for (last, wanted) in [NO_WAL, NO_SPACE, NO_DATA, EXPIRED].into_iter().zip(row.expected) {
            let printed = commands(&diagnosed(row.flags, last));
            for part in wanted {
                assert!(printed.contains(part), "{name}: no `{part}` in\n{printed}");
            }
            for program in PROGRAMS.iter().filter(|program| !row.programs.contains(program)) {
                assert!(!runs_program(&printed, program), "{name} has no `{program}`:\n{printed}");
            }
            for verb in [
                "systemctl start ",
                "systemctl stop ",
                "systemctl restart ",
                "systemctl status ",
                "systemctl edit ",
                "journalctl -u ",
            ] {
                let units = printed.split(verb).skip(1).filter_map(|rest| {
                    rest.trim_start_matches("--full ")
                        .trim_start_matches("--no-block ")
                        .split([' ', ';', '\n'])
                        .next()
                });
                units.for_each(|unit| assert_eq!(unit, row.unit, "{name}:\n{printed}"));
            }
        }
    }
}

#[test]
fn an_etcdctl_outside_path_is_added_to_path_once() {
    let typed = |program: &str, flags: &str| {
        let text = format!(
            "[root@db-1 ~]# {program}{flags} alarm list\nmemberID:1901028 alarm:NOSPACE \n"
        );
        after_collection(&diagnose_files(&[("terminal.txt", &text)]))
    };
    let printed = typed("/opt/etcd-v3.5.16/etcdctl", "");
    assert!(printed.starts_with("export PATH=$PATH:/opt/etcd-v3.5.16\netcdctl "), "{printed}");
    assert_eq!(printed.matches("/opt/etcd").count(), 1, "{printed}");
    let printed =
        typed("/opt/etcd-v3.5.16/etcdctl", " --endpoints=https://10.0.0.1:2379 --cacert=/ca.pem");
    assert!(
        printed.starts_with(
            "export PATH=$PATH:/opt/etcd-v3.5.16\nexport ETCDCTL_ENDPOINTS=https://10.0.0.1:2379\n"
        ),
        "{printed}"
    );
    // If the endpoint is the only setting, it prefixes each command, with or without a `PATH`
    // export.
    let printed = typed("/opt/etcd-v3.5.16/etcdctl", " --endpoints=http://10.0.0.1:2379");
    assert!(
        printed.starts_with(
            "export PATH=$PATH:/opt/etcd-v3.5.16\nETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl "
        ),
        "{printed}"
    );
    for found in
        ["etcdctl", "/usr/local/bin/etcdctl", "./etcdctl", "docker exec etcd /opt/etcd/etcdctl"]
    {
        let printed = typed(found, "");
        assert!(!printed.contains("PATH="), "{found}: {printed}");
    }
}

#[test]
fn etcdctl_gets_a_user_if_authentication_is_on() {
    let health = |answer: &str| {
        let text = format!(
            "[root@db-1 ~]# etcdctl --endpoints=10.0.0.1:2379,10.0.0.2:2379 endpoint health\n10.0.0.1:2379 is unhealthy: {answer}\n\
             10.0.0.2:2379 is unhealthy: failed to commit proposal: connect: connection refused\nError: unhealthy cluster\n"
        );
        commands(&diagnose_files(&[("terminal.txt", &text)]))
    };
    let printed = health("failed to commit proposal: etcdserver: user name is empty");
    assert!(printed.contains("export ETCDCTL_USER=root\n"), "{printed}");
    let printed = health("failed to commit proposal: context deadline exceeded");
    assert!(printed.contains("etcdctl ") && !printed.contains("ETCDCTL_USER"), "{printed}");
}

#[test]
fn a_nonexistent_etcdctl_path_is_not_used() {
    let text = "[root@db-1 ~]# /opt/etcd/etcdctl alarm list\n-bash: /opt/etcd/etcdctl: No such file or directory\n\
                [root@db-1 ~]# etcdctl alarm list\nmemberID:1901028 alarm:NOSPACE \n";
    let printed = commands(&diagnose_files(&[("terminal.txt", text)]));
    assert!(printed.contains("etcdctl ") && !printed.contains("PATH="), "{printed}");
}

#[test]
fn the_etcdctl_path_is_taken_from_the_manifest() {
    let manifest = |program: &str| {
        format!(
            r#"{{"format":"etcd-triage/bundle/1.0","tool":{{"name":"etcd-triage","version":"0.1.0"}},"collection":"960754e717a2ab6f","host":"db-1",
            "started":"2026-11-26T02:20:09.105Z","finished":"2026-11-26T02:20:13.895Z","found":[],"rows":[
            {{"path":"nodes/db-1/etcdctl/alarm-list.txt","kind":"etcdctl","argv":["{program}","--endpoints=http://10.0.0.1:2379","alarm","list"],
            "env":{{"ETCDCTL_API":"3"}},"state":"collected","exit_code":0,"started":"2026-11-26T02:20:10.005Z","ms":135,"bytes":32}}]}}"#
        )
    };
    let printed = |program: &str| {
        let files = [
            ("etcd-triage_db-1/manifest.json", manifest(program)),
            (
                "etcd-triage_db-1/nodes/db-1/etcdctl/alarm-list.txt",
                "memberID:1901028 alarm:NOSPACE \n".to_owned(),
            ),
        ];
        after_collection(&diagnose_files(
            &files.each_ref().map(|(path, text)| (*path, text.as_str())),
        ))
    };
    let beside_etcd = printed("/usr/local/etcd/etcdctl");
    assert!(
        beside_etcd.starts_with(
            "export PATH=$PATH:/usr/local/etcd\nETCDCTL_ENDPOINTS=10.0.0.1:2379 etcdctl "
        ),
        "{beside_etcd}"
    );
    assert!(!printed("etcdctl").contains("PATH="));
}

#[test]
fn openshift_saves_a_quota_only_after_the_alarm() {
    let flags = "--cert-file=/etc/kubernetes/static-pod-certs/secrets/etcd-all-certs/etcd-serving-node-1.crt";
    let start = format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:09:10.856Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\
         \"args\":[\"etcd\",\"--name=node-1\",\"{flags}\"]}}\n{NO_SPACE}\n"
    );
    let metrics = "etcd_mvcc_db_total_size_in_bytes 8.58e+09\netcd_mvcc_db_total_size_in_use_in_bytes 8.5e+09\n\
                   etcd_server_quota_backend_bytes 8.589934592e+09\n";
    let printed = commands(&diagnose_files(&[
        ("nodes/node-1/logs/etcd.log", start.as_str()),
        ("nodes/node-1/metrics.txt", metrics),
    ]));
    let at = |part: &str| printed.find(part).unwrap_or_else(|| panic!("no `{part}` in\n{printed}"));
    assert!(
        at(" defrag") < at("alarm disarm") && at("alarm disarm") < at("backendQuotaGiB"),
        "{printed}"
    );
    assert!(!printed.contains("oc edit"), "{printed}");
}

/// The last log lines of a member with an invalid flag, and of a client whose request was too
/// large.
const INVALID: &str = r#"{"level":"fatal","ts":"2026-11-22T16:09:11.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"expected IP in URL for binding (http://db-1:2380)"}"#;
const TOO_LARGE: &str = r#"{"level":"warn","ts":"2026-11-22T16:09:11.000Z","caller":"clientv3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"endpoint://client-aebad351-dce1-444d-b354-cfc2f1e1973a/10.0.0.1:2379","attempt":0,"error":"rpc error: code = InvalidArgument desc = etcdserver: request is too large"}"#;

#[test]
fn a_platform_that_takes_no_flag_is_given_none() {
    let advice = |flag: &str, last| {
        let diagnosis = diagnosed(&[flag], last);
        let steps = diagnosis
            .findings
            .iter()
            .flat_map(|finding| &finding.steps)
            .map(|step| step.step.clone());
        format!("{}\n{}", steps.collect::<Vec<_>>().join("\n"), commands(&diagnosis))
    };
    let operator = "--cert-file=/etc/kubernetes/static-pod-certs/secrets/etcd-all-certs/etcd-serving-node-1.crt";
    let owned = advice(operator, INVALID);
    assert!(owned.contains("forceRedeploymentReason") && !owned.contains("oc edit"), "{owned}");
    let owned = advice(operator, TOO_LARGE);
    assert!(
        owned.contains("The limit is fixed") && !owned.contains("--max-request-bytes"),
        "{owned}"
    );
    let own = advice("--data-dir=/var/lib/rancher/k3s/server/db/etcd", TOO_LARGE);
    assert!(
        own.contains("--max-request-bytes=2097152")
            && own.contains("vi /etc/rancher/k3s/config.yaml"),
        "{own}"
    );
    let own = advice("--data-dir=/srv/etcd", TOO_LARGE);
    assert!(
        own.contains("--max-request-bytes on all members") && !own.contains("API server"),
        "{own}"
    );
}

#[test]
fn values_from_the_evidence_are_shell_quoted() {
    let printed = commands(&diagnosed(&["--data-dir=/srv/$(reboot)"], NO_WAL));
    assert!(printed.contains("findmnt -T '/srv/$(reboot)'"), "{printed}");
    let printed = commands(&diagnosed(&["--data-dir=/srv/a'; reboot; '"], NO_WAL));
    assert!(printed.contains(r"findmnt -T '/srv/a'\''; reboot; '\'''"), "{printed}");
}

/// Placeholders that the user chooses, so no evidence can fill them.
const CHOICES: &[&str] = &["NEW_PEER_URL", "OTHER_DISK", "ROLE", "USER"];

/// Placeholders whose values a fixture does not contain.
const UNKNOWN_VALUES: &[(&str, &str)] = &[
    ("cloudos-wal-not-found", "DATA_DIR"),
    ("cloudos-wal-not-found-files", "DATA_DIR"),
    ("hostile", "DATA_DIR"),
    ("trial-docker-daemon-fails", "PASSWORD"),
    ("trial-systemd-all-stopped", "BACKUP_FILE"),
    // Each member has a different directory, and the lines do not identify the member.
    ("upgrade-members-returned-3.6.14", "DATA_DIR"),
    ("upgrade-v2-requests-3.6.14", "DATA_DIR"),
];

#[test]
#[ignore = "slow: tests/run runs it"]
fn known_values_fill_the_placeholders_in_all_fixtures() {
    assert_placeholders_are_filled(crate::fixtures::all());
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn known_values_fill_the_placeholders_in_sample_fixtures() {
    assert_placeholders_are_filled(crate::fixtures::sample());
}

/// Returns the JSON report on a fixture. The hostile inputs are left to the program, which may
/// refuse them, and the other diagnoses are shared among the tests.
#[expect(clippy::disallowed_methods, reason = "the program is run")]
fn report_on(fixture: &std::path::Path) -> Option<Value> {
    if fixture.join("expected.json").is_file() {
        let diagnosis = crate::fixtures::diagnosis_of(fixture);
        return Some(serde_json::to_value(diagnosis).expect("a diagnosis is JSON"));
    }
    let mut analyze = Command::new(program::program());
    let output = analyze.args(["analyze", "--format", "json"]).arg(fixture).output();
    serde_json::from_slice(&output.expect("the program starts").stdout).ok()
}

#[expect(clippy::unwrap_used, clippy::indexing_slicing, reason = "a failure here fails the test")]
fn assert_placeholders_are_filled(fixtures: Vec<std::path::PathBuf>) {
    let mut complaints = Vec::new();
    for fixture in fixtures {
        let Some(report) = report_on(&fixture) else { continue };
        let name = fixture.file_name().unwrap().to_str().unwrap();
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        let findings = list(&report["findings"]);
        let steps = findings
            .iter()
            .flat_map(|finding| list(&finding["do"]))
            .map(|step| step["command"].clone());
        let checks = findings.iter().flat_map(|finding| list(&finding["confirm"]));
        let questions = list(&report["undecided"]).into_iter().map(|gap| gap["ask"].clone());
        for command in steps
            .chain(checks)
            .chain(questions)
            .filter_map(|command| command.as_str().map(str::to_owned))
        {
            let placeholders = command
                .split('<')
                .skip(1)
                .filter_map(|part| part.split_once('>'))
                .map(|(hole, _)| hole);
            let is_placeholder = |hole: &&str| {
                !hole.is_empty() && hole.chars().all(|c| c.is_ascii_uppercase() || c == '_')
            };
            let unfilled = placeholders
                .filter(is_placeholder)
                .filter(|hole| !CHOICES.contains(hole) && !UNKNOWN_VALUES.contains(&(name, hole)));
            complaints.extend(unfilled.map(|hole| format!("{name}: <{hole}> in `{command}`")));
        }
    }
    complaints.sort();
    complaints.dedup();
    assert!(
        complaints.is_empty(),
        "fill them, or list what the fixture does not hold:\n{}",
        complaints.join("\n")
    );
}
