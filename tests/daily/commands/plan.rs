//! Checks that the collection plan matches the evidence that the rules read.

#![expect(clippy::disallowed_methods, reason = "hosts are made up here")]

use std::{collections::BTreeSet, fs, os::unix::fs::PermissionsExt, time::Duration};

use etcd_triage::{
    collect::{Options, Plan, Pods, Site, Window},
    rules::RULES,
};

/// Phrases from the rules' `reads` lists, each with the bundle paths that provide that evidence.
const READ_BY_RULES: &[(&str, &[&str])] = &[
    (
        "etcd log",
        &[
            "journal/etcd.log",
            "journal/etcd.history.log",
            "logs/etcd-container.log",
            "logs/system.log",
            "logs/etcd-pod.log",
            "logs/etcd-pod-previous.log",
        ],
    ),
    (
        "systemd's log of the unit",
        &[
            "host/unit-etcd.txt",
            "host/supervisor.txt",
            "journal/kubelet.log",
            "journal/node-exits.log",
        ],
    ),
    (
        "a client's log",
        &[
            "journal/kube-apiserver.log",
            "journal/kube-proxy.log",
            "host/client-errors.txt",
            "logs/kube-apiserver-container.log",
        ],
    ),
    ("kernel log", &["journal/kernel.log"]),
    (
        "metrics",
        &[
            "metrics/1.prom",
            "metrics/2.prom",
            "metrics/pod-1.prom",
            "metrics/pod-2.prom",
            "metrics/MEMBERS-METRICS-1.prom",
            "metrics/MEMBERS-METRICS-2.prom",
        ],
    ),
    ("/health", &["http/health.json", "http/health-MEMBERS-HTTP.json", "http/health-pod.json"]),
    (
        "etcdctl endpoint health",
        &[
            "etcdctl/endpoint-health.txt",
            "etcdctl/endpoint-health-cluster.txt",
            "etcdctl/endpoint-health-members.txt",
        ],
    ),
    (
        "etcdctl endpoint status",
        &[
            "etcdctl/endpoint-status.json",
            "etcdctl/endpoint-status-cluster.json",
            "etcdctl/endpoint-status-members.json",
            "etcdctl/endpoint-status-pods.json",
            "http/version.json",
            "http/version-MEMBERS-HTTP.json",
            "etcdctl/version.txt",
            "etcdctl/version-pod.txt",
        ],
    ),
    ("etcdctl endpoint hashkv", &["etcdctl/endpoint-hashkv.json"]),
    (
        "etcdctl member list",
        &[
            "etcdctl/member-list.json",
            "etcdctl/member-list-members.json",
            "etcdctl/member-list-v2.txt",
        ],
    ),
    ("etcdctl alarm list", &["etcdctl/alarm-list.json"]),
    ("etcdctl cluster-health", &["etcdctl/cluster-health.txt"]),
    ("kubectl describe pod", &["kubernetes/describe-pod.txt"]),
    (
        "listing of the data directory",
        &["host/data-dir.txt", "host/instance.txt", "host/data-files.txt"],
    ),
    ("df", &["host/df.txt", "host/df-inodes.txt"]),
    ("ps", &["host/ps.txt"]),
    (
        "ss",
        &[
            "host/connections.txt",
            "host/peer-connections-1.txt",
            "host/peer-connections-2.txt",
            "host/listeners.txt",
        ],
    ),
    (
        "etcd's flags and settings",
        &[
            "host/etcd-cmdline.txt",
            "host/etcd-config.txt",
            "host/definition.txt",
            "host/container-0123456789ab.txt",
            "http/v2-MEMBERS-HTTP.txt",
            "http/vars.json",
            "http/vars-MEMBERS-HTTP.json",
        ],
    ),
    ("/proc/PID/limits", &["host/limits.txt"]),
    ("/proc/stat", &["host/stat-1.txt", "host/stat-2.txt"]),
    ("/proc/loadavg", &["host/loadavg.txt"]),
    ("/proc/pressure/cpu", &["host/pressure-1.txt", "host/pressure-2.txt"]),
    ("/proc/net/snmp", &["host/tcp-1.txt", "host/tcp-2.txt"]),
    ("cpu.stat of etcd's control group", &["host/cgroup-cpu-1.txt", "host/cgroup-cpu-2.txt"]),
    (
        "openssl x509",
        &[
            "host/certificate-server.txt",
            "host/certificate-authority.txt",
            "host/certificate-peer.txt",
            "host/certificate-peer-authority.txt",
            "host/date.txt",
        ],
    ),
    ("the data directories", &["files/member"]),
    ("chronyc tracking", &["host/chronyc.txt"]),
    ("ntpq", &["host/ntpq.txt"]),
    ("timedatectl", &["host/timedatectl.txt"]),
];

/// Bundle paths that no rule reads. The bundle format promises them to human readers: which disk
/// etcd uses and how busy it is. `login.txt` shows whether etcd requires a login, which decides the
/// collector's further requests.
const READ_BY_PEOPLE: &[&str] =
    &["host/mounts.txt", "host/diskstats-1.txt", "host/diskstats-2.txt", "etcdctl/login.txt"];

/// Bundle paths that name the suspect of a recurring fault, whichever rule finds that fault.
const READ_FOR_HISTORY: &[&str] = &[
    "history/jobs-cron.txt",
    "history/jobs-cron-file.txt",
    "history/jobs-units.txt",
    "history/jobs-timers.txt",
];

/// The files of a host that runs etcd as a systemd unit.
const SYSTEMD_HOST: &[(&str, &str)] = &[
    ("proc/812/comm", "etcd\n"),
    (
        "/proc/812/cmdline",
        "etcd\0--data-dir=/var/lib/etcd\0--cert-file=/a.crt\0--trusted-ca-file=/ca.crt\0--peer-cert-file=/p.crt\0--peer-trusted-ca-file=/pca.crt\0--config-file=/etcd.yml\0",
    ),
    ("proc/812/cgroup", "0::/system.slice/etcd.service\n"),
    ("var/lib/etcd/member/snap/db", ""),
];

/// The files of a kubeadm host, where etcd and the API server are static pods.
const KUBEADM_HOST: &[(&str, &str)] = &[
    ("proc/812/comm", "etcd\n"),
    ("proc/812/cmdline", "etcd\0--data-dir=/var/lib/etcd\0--enable-v2=true\0"),
    (
        "proc/812/cgroup",
        "0::/kubepods/podab/0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef\n",
    ),
    ("var/log/pods/kube-system_etcd-db-1_77/etcd/0.log", ""),
    ("var/log/pods/kube-system_kube-apiserver-db-1_78/kube-apiserver/0.log", ""),
    ("var/lib/kubelet/config.yaml", ""),
];

/// Returns the bundle paths planned for a host with these tools and files.
fn paths_of_plan(tools: &[&str], files: &[(&str, &str)]) -> Vec<String> {
    let root = tempfile::tempdir().expect("a folder can be made");
    let write = |path: &str, text: &str| {
        let file = root.path().join(path.trim_start_matches('/'));
        fs::create_dir_all(file.parent().expect("it is below the root"))
            .expect("a folder can be made");
        fs::write(&file, text).expect("a file can be written");
        file
    };
    files.iter().for_each(|(path, text)| drop(write(path, text)));
    for tool in tools {
        let file = write(&format!("usr/bin/{tool}"), "#!/bin/sh\n");
        fs::set_permissions(file, fs::Permissions::from_mode(0o755))
            .expect("it can be made a program");
    }
    let window = Window::between(None, None, jiff::Timestamp::UNIX_EPOCH);
    let time = Duration::from_secs(2);
    let options =
        Options { window, dial_timeout: time, command_timeout: time, ..Options::default() };
    let site = Site::inspect_root(root.path(), None);
    let mut plan = Plan::new(&site, &options);
    // Add the steps of `--kubectl`, both with a pod and with none found.
    plan.add_pods(&site, &Pods::default().example(), String::new(), &options);
    plan.add_pods(&site, &[], String::new(), &options);
    plan.steps.into_iter().map(|step| step.path).collect()
}

#[test]
fn the_plan_collects_exactly_the_evidence_that_is_read() {
    let reads: Vec<&str> = RULES.iter().flat_map(|entry| entry.reads.iter().copied()).collect();
    for (words, _) in READ_BY_RULES {
        assert!(
            reads.iter().any(|read| read.contains(words)),
            "no rule reads {words}: the rows for it are to go"
        );
    }
    let tools = [
        "curl",
        "etcdctl",
        "crictl",
        "journalctl",
        "openssl",
        "ss",
        "systemctl",
        "ps",
        "date",
        "chronyc",
    ];
    let mut rows = BTreeSet::new();
    for (tools, files) in [
        (&tools[..], KUBEADM_HOST),
        (&tools[..], SYSTEMD_HOST),
        (&[][..], &[("var/log/messages", "")][..]),
    ] {
        rows.extend(paths_of_plan(tools, files));
    }
    let known: BTreeSet<String> = READ_BY_RULES
        .iter()
        .flat_map(|(_, rows)| rows.iter())
        .chain(READ_BY_PEOPLE)
        .chain(READ_FOR_HISTORY)
        .map(|row| (*row).to_owned())
        .collect();
    let unread: Vec<&String> = rows.difference(&known).collect();
    assert!(unread.is_empty(), "rows that no rule reads: {unread:?}");
    let missing: Vec<&String> = known.difference(&rows).collect();
    assert!(missing.is_empty(), "rows that no plan has: {missing:?}");
}
