//! Checks that pages and their steps adapt to the platform detected in the evidence.

use etcd_triage::{
    analyze,
    diagnosis::Risk,
    rules,
    words::{EN, ZH},
};

use super::{NO_DATA, NO_SPACE, commands};
use crate::analysis::{diagnose_files, read_files};

/// Returns the page of `code` for a member that was started with `flag` and whose log ends with
/// `last`.
fn page(code: &str, flag: &str, last: &str) -> String {
    let log = format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:09:10.856Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\
         \"args\":[\"etcd\",\"--name=node-1\",\"--advertise-client-urls=https://10.0.0.1:2379\",\"{flag}\"]}}\n{last}\n"
    );
    let rule = rules::find(code).expect("the diagnosis is there");
    analyze::manual(rule, &read_files(&[("nodes/node-1/logs/etcd.log", &log)]), &EN)
}

#[test]
fn the_page_of_lost_data_has_the_procedure_of_the_platform_below_it() {
    let page = page("data.lost", "--data-dir=/var/lib/rancher/k3s/server/db/etcd", NO_DATA);
    assert!(
        page.contains("# replace-member") && page.contains("kubectl delete node node-1"),
        "{page}"
    );
    assert!(
        !page.contains("<HOST>") && !page.contains("<FIRST>") && !page.contains(" ,"),
        "{page}"
    );
}

#[test]
fn a_page_has_the_steps_of_the_report() {
    let page =
        page("db.quota-exceeded", "--data-dir=/var/lib/rancher/k3s/server/db/etcd", NO_SPACE);
    assert!(page.contains("etcd-arg: [\"quota-backend-bytes=8589934592\"]"), "{page}");
    assert!(
        page.contains("vi /etc/rancher/k3s/config.yaml") && !page.contains("systemctl edit"),
        "{page}"
    );
}

#[test]
fn a_pod_log_path_outweighs_a_package_data_directory() {
    let log = "{\"level\":\"info\",\"ts\":\"2026-11-22T16:09:10.856Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\
               \"args\":[\"etcd\",\"--name=node-1\",\"--data-dir=/var/lib/etcd/default.etcd\"]}\n";
    let name = |path| read_files(&[(path, log)]).facts.platform.map(|known| known.value.id);
    assert_eq!(name("pods/logs/kube-system/etcd-node-1/etcd.log"), Some("kubeadm"));
    assert_eq!(name("etcd.log"), Some("systemd-fedora"));
}

#[test]
fn how_etcd_is_run_is_read_from_any_line() {
    let fault = "panic: tocommit(170018) is out of range [lastIndex(0)]\n";
    for (text, wanted) in [
        ("[INFO]  systemd: Creating service file /etc/systemd/system/k3s.service\n", Some("k3s")),
        ("rke2 v1.21.3, el7, the first of three servers\n", Some("rke2")),
        (
            "NAME           READY   STATUS             RESTARTS\netcd-master2   0/1     CrashLoopBackOff   12\n",
            Some("kubeadm"),
        ),
        ("etcd 05:56:23.74 Welcome to the Bitnami etcd container\n", Some("bitnami")),
        (
            "error running etcd: unknown etcd version v3.5.0: not found in [/opt/etcd-v3.5.0]\n",
            Some("kops"),
        ),
        ("[INFO] Running etcd --data-dir=management-state/etcd\n", Some("rancher-container")),
        ("we moved from kubeadm to k3s\n", None),
    ] {
        let known = read_files(&[("issue.txt", &format!("{text}\n{fault}"))])
            .facts
            .platform
            .map(|known| known.value.id);
        assert_eq!(known, wanted, "{text}");
    }
}

#[test]
fn only_the_first_step_notes_that_it_assumes_systemd() {
    let diagnosis = diagnose_files(&[(
        "etcd.log",
        "2026-11-22 16:10:12.001 C | etcdmain: error listing data dir: /srv/etcd\n",
    )]);
    let steps = &diagnosis.findings[0].steps;
    let mentions_systemd: Vec<bool> =
        steps.iter().map(|step| step.step.contains("assumes systemd")).collect();
    assert_eq!(mentions_systemd.iter().position(|said| *said), Some(0), "{steps:?}");
    assert_eq!(mentions_systemd.iter().filter(|said| **said).count(), 1, "{steps:?}");
    let give_back = steps[1].command.as_deref().unwrap_or_default();
    assert!(give_back.starts_with("systemctl cat etcd > /dev/null && chown"), "{give_back}");
}

#[test]
fn a_permission_error_on_the_binary_does_not_chown_the_data() {
    let printed = commands(&diagnose_files(&[(
        "etcd.log",
        "Failed to start: fork/exec /opt/bin/etcd: permission denied\n",
    )]));
    assert!(printed.contains("namei -l /opt/bin/etcd") && !printed.contains("chown"), "{printed}");
}

#[test]
fn etcd_2_gets_v2_commands() {
    let log = "2026-11-22 16:10:12.001 I | etcdmain: etcd Version: 2.3.8\n\
               2026-11-22 16:10:12.002 I | etcdserver: name = db-1\n\
               2026-11-22 16:10:13.001 C | etcdserver: read wal error (walpb: crc mismatch) and cannot be repaired\n";
    let rule = rules::find("data.lost").expect("the diagnosis is there");
    let page = analyze::manual(rule, &read_files(&[("nodes/db-1/etcd.log", log)]), &EN);
    for part in ["etcdctl cluster-health", "etcdctl backup --data-dir", "etcdctl member add db-1 "]
    {
        assert!(page.contains(part), "no `{part}` in\n{page}");
    }
    assert!(
        !page.contains("endpoint health")
            && !page.contains("snapshot save")
            && !page.contains("--peer-urls"),
        "{page}"
    );
}

#[test]
fn certificates_are_not_given_where_members_serve_plain_http() {
    let pod = "kube-system   etcd-node-1   1/1   Running\n";
    let list = "1d01e4, started, node-1, http://10.0.0.1:2380, SCHEME://10.0.0.1:2379, false\n";
    let alarm = "memberID:1901028 alarm:NOSPACE \n";
    let printed = |scheme| {
        commands(&diagnose_files(&[
            ("a.txt", pod),
            ("b.txt", &list.replace("SCHEME", scheme)),
            ("c.txt", alarm),
        ]))
    };
    assert!(
        printed("https").contains("--cacert=/etc/kubernetes/pki/etcd/ca.crt"),
        "{}",
        printed("https")
    );
    assert!(
        !printed("http").contains("--cacert") && printed("http").contains("crictl exec"),
        "{}",
        printed("http")
    );
}

#[test]
fn masked_addresses_appear_in_no_command() {
    let list = "1d01e4, started, db-1, http://10.x.45.1:2380, http://10.x.45.1:2379, false\n\
                2f1c8a, started, db-2, http://10.x.45.2:2380, http://10.x.45.2:2379, false\n";
    let printed = commands(&diagnose_files(&[
        ("list.txt", list),
        ("alarms.txt", "memberID:1901028 alarm:NOSPACE \n"),
    ]));
    assert!(printed.contains("etcdctl alarm disarm") && !printed.contains("10.x"), "{printed}");
}

#[test]
fn a_quota_is_raised_first_only_where_nothing_can_be_freed() {
    let defragmented = "{\"level\":\"info\",\"ts\":\"2026-11-22T16:09:12.000Z\",\"caller\":\"backend/backend.go:579\",\
        \"msg\":\"finished defragmenting directory\",\"path\":\"/var/lib/rancher/k3s/server/db/etcd/member/snap/db\",\
        \"current-db-size-bytes-diff\":DIFF,\"current-db-size-bytes\":2147487744,\"current-db-size\":\"2.1 GB\",\"took\":\"28.4s\"}\n";
    let first = |diff: &str| {
        let log = format!("{NO_SPACE}\n{}", defragmented.replace("DIFF", diff));
        let diagnosis = diagnose_files(&[("nodes/node-1/logs/etcd.log", &log)]);
        diagnosis.findings[0]
            .steps
            .iter()
            .find(|step| step.risk != Risk::None)
            .unwrap()
            .step
            .clone()
    };
    assert!(first("4096").contains("raise the quota"), "{}", first("4096"));
    assert!(!first("-1900000000").contains("raise the quota"), "{}", first("-1900000000"));
}

#[test]
fn a_step_without_its_command_says_nothing_about_the_command() {
    let flag = "--cert-file=/system/secrets/etcd/server.crt";
    let plain = page("disk.slow-fsync", "--data-dir=/srv/etcd", "");
    assert!(plain.contains("No output means no limit."), "{plain}");
    let talos = page("disk.slow-fsync", flag, "");
    assert!(talos.contains("talosctl") && talos.contains("an I/O limit on etcd.\n"), "{talos}");

    let evidence = read_files(&[("terminal.txt", "$ talosctl -n 10.0.0.1 service etcd\n")]);
    assert_eq!(evidence.facts.platform.as_ref().map(|known| known.value.id), Some("talos"));
    let read = rules::PageEvidence { facts: &evidence.facts, members: &[], is_outage: false };
    for (words, marks) in [(&EN, ["command shows", "No output"]), (&ZH, ["以下命令", "没有输出"])]
    {
        let steps = rules::RULES.iter().flat_map(|rule| rule.steps_for(read, words));
        for step in steps.filter(|step| step.command.is_none()) {
            assert!(!marks.iter().any(|mark| step.step.contains(mark)), "{}", step.step);
        }
    }
}
