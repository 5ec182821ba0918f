//! Tests what is claimed of a member that was removed, and of the links to it.

use etcd_triage::diagnosis::{Code, State, Subject};

use super::{
    other_members::Bundle,
    present::{calm, collected, cut, line, start, state, stop},
};

const LOG: &str = r#"{"level":"info","ts":"2026-03-09T10:29:00.100Z","msg":"added member","local-member-id":"1d01e4","added-peer-id":"9c44d1","added-peer-peer-urls":["https://10.0.0.9:2380"]}
{"level":"info","ts":"2026-03-09T10:29:30.100Z","msg":"removed member","local-member-id":"1d01e4","removed-remote-peer-id":"9c44d1"}
{"level":"warn","ts":"2026-03-09T10:29:30.200Z","msg":"peer became inactive (message send to peer failed)","peer-id":"9c44d1","error":"failed to read 9c44d1 on stream Message (context canceled)"}
"#;

#[test]
fn the_link_to_a_removed_member_is_not_called_down() {
    let bundle = Bundle::new(&[1, 2, 3]).with("journal/etcd.log", "journalctl -u etcd", LOG);
    let link = Subject::Link { from: "m1".into(), to: "9c44d1".into() };
    assert!(bundle.diagnose().claims.state_of(&link).is_none());
}

#[test]
fn a_restore_ends_the_errors_about_a_peer_that_it_left_out() {
    for error in [
        "dial tcp 10.0.0.9:2380: i/o timeout",
        "x509: certificate has expired or is not yet valid",
        "x509: certificate signed by unknown authority",
        "tls: first record does not look like a TLS handshake",
    ] {
        let ended = calm(&[cut(540, 9, error), stop(560), start(562)]);
        assert!(ended.verdict.primary.is_some_and(Code::is_healthy), "{error}");
        let lasting = calm(&[stop(560), start(562), cut(588, 9, error)]);
        assert!(!lasting.verdict.primary.is_some_and(Code::is_healthy), "{error}");
    }
}

#[test]
fn a_damaged_database_ends_with_a_replacement_that_only_a_peer_has_logged() {
    let status = r#"[{"Endpoint":"https://10.0.0.2:2379","Status":{"header":{"cluster_id":193,"member_id":2949604,"revision":9,"raft_term":2},"version":"3.5.30","dbSize":20480,"leader":2949604,"raftIndex":20,"raftTerm":2}}]"#;
    let removal =
        r#""removed member","local-member-id":"1d01e4","removed-remote-peer-id":"9d01e4""#;
    let published = r#""published local member to cluster through raft","local-member-id":"9d01e4","local-member-attributes":"{Name:m2 ClientURLs:[https://10.0.0.2:2379]}","cluster-id":"c1""#;
    let crash = line(400, published)
        + &line(
            500,
            r#""failed to open database","path":"/data/member/snap/db","error":"invalid database""#,
        );
    for (second, expected) in [(550, State::Recovered), (450, State::Active)] {
        let bundle = collected(&[1, 2, 3], &[line(second, removal)])
            .with("etcdctl/status.json", "etcdctl endpoint status -w json", status)
            .with("m2:journal/etcd.log", "journalctl -u etcd", &crash);
        assert_eq!(state(&bundle.diagnose(), "db.corrupt"), Some(expected), "{second}");
    }
}
