//! Checks that steps fit the finding's sentence, the cluster, its API and its platform.

use etcd_triage::{
    analyze::{self, Choice},
    diagnosis::Step,
    platform::Platform,
    rules::{PageEvidence, find, procedures::Procedure},
    words::EN,
};

use crate::analysis::{diagnose_file, read_files};

/// The line of a member that has lost writes, without its time.
const LOST_DATA: &str = "C | raft: tocommit(900) is out of range [lastIndex(700)]. Was the raft log \
    corrupted, truncated, or lost?\n";

fn joined(steps: &[Step]) -> String {
    let line = |it: &Step| format!("{} {}", it.step, it.command.as_deref().unwrap_or_default());
    steps.iter().map(line).collect::<Vec<_>>().join("\n")
}

/// Returns the sentence and the steps of a text's first finding.
fn advice(text: &str) -> String {
    let diagnosis = diagnose_file("ticket.txt", text);
    let finding = diagnosis.findings.first().expect("the text shows a fault");
    format!("{}\n{}", finding.says, joined(finding.repair_steps()))
}

/// Returns the steps that a page has for the cluster of a text.
fn page(code: &str, text: &str) -> String {
    let facts = read_files(&[("ticket.txt", text)]).facts;
    let read = PageEvidence { facts: &facts, members: &[], is_outage: false };
    joined(&find(code).expect(code).steps_for(read, &EN))
}

#[track_caller]
fn check(steps: &str, wanted: &str, unwanted: &str) {
    assert!(steps.contains(wanted) && !steps.contains(unwanted), "{steps}");
}

#[test]
fn a_member_of_another_cluster_gets_its_token_checked_and_not_its_disk() {
    let refused = |peer: &str| {
        format!(
            "2024-03-01 10:00:00.000000 E | rafthttp: request sent was ignored (cluster ID \
             mismatch: peer[{peer}]=1111aaaa2222bbbb, local=3333cccc4444dddd)\n"
        )
    };
    let steps = advice(&["a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2"].map(refused).concat());
    check(&steps, "--initial-cluster-token", "is mounted");
}

#[test]
fn only_a_member_without_known_peers_may_be_the_only_one() {
    let alone = format!("2024-03-01 10:00:01.000000 {LOST_DATA}");
    assert!(advice(&alone).contains("whether this is the only member"));
    let peer = "2024-03-01 10:00:00.000000 I | raft: a1a1a1a1a1a1a1a1 [term: 4] received a \
        MsgHeartbeat message with higher term from b2b2b2b2b2b2b2b2 [term: 6]\n\
        2024-03-01 10:00:00.100000 I | raft: a1a1a1a1a1a1a1a1 became follower at term 6\n";
    check(&advice(&format!("{peer}{alone}")), "have a quorum", "the only member");
}

#[test]
fn a_removed_member_had_peers() {
    check(&page("member.removed", "nothing\n"), "have a quorum", "the only member");
}

#[test]
fn an_only_member_pings_no_other() {
    let list = "$ etcdctl member list\n\
        a1a1a1a1a1a1a1a1, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n";
    check(&page("leader.flapping", list), "/proc/pressure", "ping ");
}

#[test]
fn a_log_from_before_etcd_3_gets_commands_of_api_2() {
    let log = format!("2015-06-01 10:00:01.000000 {LOST_DATA}");
    check(&advice(&log), "cluster-health", "endpoint health");
    check(&page("member.lagging", &log), "catch up", "defragmented");
}

#[test]
fn a_mac_gets_no_commands_of_linux() {
    let log = "2024-03-01 10:00:00.000000 I | etcdmain: Go OS/Arch: darwin/arm64\n";
    let steps = page("config.port-in-use", log);
    check(&steps, "no systemd", "systemctl");
    check(&steps, "uses the port", "ss -");
}

#[test]
fn the_users_commands_name_the_platform_the_container_and_the_unit() {
    let log = format!("2024-03-01 10:00:01.000000 {LOST_DATA}");
    let docker = format!("$ docker logs shop-etcd\nWelcome to the Bitnami etcd container\n{log}");
    check(&page("mem.oom", &docker), "docker start shop-etcd", "kubectl");
    let pod = format!("$ kubectl get pods\n{docker}");
    check(&page("mem.oom", &pod), "kubectl", "docker");
    let unit = format!("$ journalctl -u etcd-shop -o cat\n{log}");
    check(&page("mem.oom", &unit), "systemctl start --no-block etcd-shop", "docker");
}

#[test]
fn an_old_etcdctl_in_a_pod_is_told_the_api_and_the_port_is_the_one_that_refused() {
    let url = |n: u8| format!("http://kv-{n}.kv.prod.svc.cluster.local:2379");
    let [a, b, c] = [0, 1, 2].map(url);
    let steps = advice(&format!(
        "failed to check the health of member c3c3c3c3c3c3c3c3 on {c}: Get {c}/health: \
         dial tcp 10.0.0.9:3128: getsockopt: connection refused\n\
         member c3c3c3c3c3c3c3c3 is unreachable: [{c}] are all unreachable\n\
         member a1a1a1a1a1a1a1a1 is healthy: got healthy result from {a}\n\
         member b2b2b2b2b2b2b2b2 is healthy: got healthy result from {b}\n"
    ));
    check(&steps, "-- env ETCDCTL_API=3 etcdctl", "port 2379 refuses");
}

#[test]
fn a_missing_file_and_a_wrong_token_are_named() {
    let file = r#"{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:172","msg":"listener failed","error":"open /etc/etcd/db-1.pem: no such file or directory"}"#;
    check(&advice(file), "correct the path /etc/etcd/db-1.pem", "the setting that etcd rejects");
    let token = "$ journalctl -u k3s\n\
        bootstrap data already found and encrypted with different token\n";
    check(&advice(token), "the cluster's token", "Compare the settings");
}

#[test]
fn etcd_2_is_asked_for_its_keys_before_a_member_is_replaced() {
    let steps = advice(&format!("2015-06-01 10:00:01.000000 {LOST_DATA}"));
    check(&steps, "ls --recursive", "\"revision\"");
    check(&steps, "You may have to replace", "Replacing ");
}

#[test]
fn the_lookup_of_the_namespace_is_printed_once() {
    let choice = Choice { member: None, platform: Platform::of_id("bitnami") };
    let procedure = Procedure::named("replace-member").unwrap();
    let steps = analyze::procedure(procedure, None, choice, &EN).unwrap();
    assert!(steps.matches("-n <NAMESPACE>").count() > 1, "{steps}");
    assert_eq!(steps.matches("shows <NAMESPACE>").count(), 1, "{steps}");
}

#[test]
fn an_etcd_that_comes_with_its_platform_is_upgraded_with_it() {
    let steps = page("version.skew", "$ systemctl status k3s.service\n");
    check(&steps, "etcd comes with k3s", "Install the version");
    check(&steps, "Compare the version", "etcd --version");
    check(&page("version.skew", "nothing\n"), "etcd --version", "comes with");
}

#[test]
fn talos_defragments_each_known_node() {
    let member = |n: u8| {
        format!(
            "a{n}a1a1a1a1a1a1a1, started, cp-{n}, https://10.0.0.{n}:2380, https://10.0.0.{n}:2379, false\n"
        )
    };
    let list = [1, 2, 3].map(member).concat();
    let text = format!("$ talosctl version\n$ etcdctl member list\n{list}");
    check(&page("db.fragmented", &text), "talosctl -n $n etcd defrag", "etcdctl");
}

#[test]
fn a_misspelt_flag_is_not_offered_as_a_variable() {
    let text = "$ cat /etc/default/etcd\n$ journalctl -u etcd\n\
        Mar 01 10:00:00 db-1 etcd[9]: flag provided but not defined: -snapshot-cuont\n";
    check(&advice(text), "correct --snapshot-cuont", "ETCD_SNAPSHOT_CUONT");
}

#[test]
fn no_member_is_picked_for_replacement_while_the_cluster_to_keep_is_unknown() {
    let log = "Mar 01 10:00:00 db-1 etcd[9]: request sent was ignored (cluster ID mismatch: \
        peer[a1a1a1a1a1a1a1a1]=1111aaaa2222bbbb, local=3333cccc4444dddd)\n";
    check(&advice(log), "decide which cluster", "You may have to replace");
}
