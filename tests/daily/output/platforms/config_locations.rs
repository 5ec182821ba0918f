//! Checks that steps edit the right configuration source and use this cluster's addresses.

use etcd_triage::diagnosis::Diagnosis;

use super::commands;
use crate::analysis::diagnose_files;

/// Returns the commands for a member that was started with `flags` and rejects its timeout
/// settings.
fn commands_for_invalid_flags(flags: &str) -> String {
    let log = format!(
        "{{\"level\":\"info\",\"ts\":\"2026-11-22T16:09:10.856Z\",\"caller\":\"etcdmain/etcd.go:73\",\"msg\":\"Running: \",\
         \"args\":[\"etcd\",\"--name=db-1\",{flags}]}}\n\
         {{\"level\":\"warn\",\"ts\":\"2026-11-22T16:09:11.000Z\",\"caller\":\"etcdmain/etcd.go:75\",\"msg\":\"failed to verify flags\",\
         \"error\":\"--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[500ms]\"}}\n"
    );
    commands(&diagnose_files(&[("nodes/db-1/etcd.log", log)]))
}

#[test]
fn settings_are_changed_in_the_file_or_on_the_command_line_that_has_them() {
    for (flags, wanted) in [
        (r#""--data-dir=/var/lib/etcd/default.etcd""#, "vi /etc/etcd/etcd.conf"),
        (
            r#""--data-dir=/var/lib/etcd/default.etcd","--heartbeat-interval=500""#,
            "systemctl edit --full etcd",
        ),
        (r#""--config-file=/srv/conf/etcd.yml""#, "vi /srv/conf/etcd.yml"),
    ] {
        let printed = commands_for_invalid_flags(flags);
        assert!(printed.contains(wanted), "{flags}: no `{wanted}` in\n{printed}");
    }
}

#[test]
fn an_etcdctl_without_certificates_shows_no_problem_of_etcd() {
    let answer = "{\"level\":\"warn\",\"ts\":\"2026-12-21T02:48:45.635531Z\",\"logger\":\"client\",\"caller\":\"v3/retry_interceptor.go:63\",\
                  \"msg\":\"retrying of unary invoker failed\",\"target\":\"etcd-endpoints://0xc0003d01e0/127.0.0.1:2379\",\"attempt\":0,\
                  \"error\":\"rpc error: code = DeadlineExceeded desc = latest balancer error: last connection error: connection error: \
                  desc = \\\"error reading server preface: EOF\\\"\"}\n\
                  http://127.0.0.1:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n";
    let files = ["nodes/db-1/endpoint-health.txt", "nodes/db-2/endpoint-health.txt"]
        .map(|path| (path, answer.to_owned()));
    let diagnosis = diagnose_files(&files);
    assert!(!diagnosis.verdict.headline.contains("problem"), "{}", diagnosis.verdict.headline);
    let asked = serde_json::to_string(&diagnosis).expect("a diagnosis is JSON");
    assert!(
        asked.contains("run without certificates") && asked.contains("--cacert=<CA>"),
        "{asked}"
    );
}

const ENV: &str = "ETCD_INITIAL_CLUSTER=\"db-1=http://10.0.0.1:2380,db-2=http://10.0.0.2:2380,db-3=http://10.0.0.3:2380\"\n";

#[test]
fn a_member_with_data_needs_more_than_the_right_token() {
    let env = |n: u8, token: &str| {
        let own = format!(
            "ETCD_NAME=\"db-{n}\"\nETCD_INITIAL_ADVERTISE_PEER_URLS=\"http://10.0.0.{n}:2380\"\n"
        );
        format!("{own}{ENV}ETCD_INITIAL_CLUSTER_TOKEN=\"{token}\"\n")
    };
    let refusal = "2026-11-22 16:09:11.000000 E | rafthttp: request cluster ID mismatch (got 5ac7634d12e0d0a7 want 4e16bf43a6d3eadb)\n";
    let mut files = vec![
        ("nodes/db-1/etcd.env", env(1, "prod")),
        ("nodes/db-2/etcd.env", env(2, "prod")),
        ("nodes/db-3/etcd.env", env(3, "staging")),
    ];
    let rename_steps = |diagnosis: &Diagnosis| {
        let steps = diagnosis.findings.iter().flat_map(|finding| &finding.steps);
        steps.filter(|step| step.step.contains("Rename its data directory")).count()
    };
    assert_eq!(rename_steps(&diagnose_files(&files)), 0);
    files.push(("nodes/db-3/etcd.log", refusal.to_owned()));
    assert_eq!(rename_steps(&diagnose_files(&files)), 1);
}

#[test]
fn addresses_from_another_clusters_log_are_ignored() {
    let list = r#"{"header":{"cluster_id":1,"member_id":17,"raft_term":2},"members":[{"ID":17,"name":"db-1","peerURLs":["http://10.0.0.1:2380"],"clientURLs":["http://10.0.0.1:2379"]},{"ID":18,"name":"db-2","peerURLs":["http://10.0.0.2:2380"],"clientURLs":["http://10.0.0.2:2379"]}]}"#;
    let log = |address: &str, id: &str| {
        format!(
            "2026-11-20 16:09:10.000000 I | etcdserver: name = db-2\n\
             2026-11-20 16:09:10.000000 I | etcdserver: initial advertise peer URLs = http://{address}:2380\n\
             2026-11-20 16:09:10.000000 I | etcdserver: starting member {id} in cluster 877e7f6e1a757bf1\n\
             2026-11-20 16:09:11.000000 C | raft: tocommit(365) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?\n"
        )
    };
    let with = |log| {
        diagnose_files(&[
            ("nodes/db-1/member-list.json", list.to_owned()),
            ("nodes/db-2/etcd.log", log),
        ])
    };
    let (own, other) = (with(log("10.0.0.2", "12")), with(log("10.9.9.2", "754d085d85a478db")));
    assert_eq!(own.verdict.primary.map(|code| code.to_string()).as_deref(), Some("data.lost"));
    assert!(
        other.findings.iter().all(|finding| finding.code.as_str() != "data.lost"),
        "{:?}",
        other.findings
    );
    let json = serde_json::to_string(&other).expect("a diagnosis is JSON");
    assert!(
        !json.contains("10.9.9.2")
            && json.contains("Files from another cluster, left out: 1 (nodes/db-2/etcd.log)"),
        "{json}"
    );
}
