//! Lines that a restart prints again for old entries show no present fault.

use etcd_triage::diagnosis::{Code, Diagnosis, Finding, Severity, State};

use crate::analysis::diagnose_file;

const START: &str = r#""msg":"starting an etcd server","etcd-version":"3.6.8","name":"db-1""#;
const RESTART: &str = r#""msg":"restarting local member","cluster-id":"c1","local-member-id":"a1","commit-index":900"#;
const PUBLISHED: &str = r#""msg":"published local member to cluster through raft","local-member-id":"a1","local-member-attributes":"{Name:db-1 ClientURLs:[http://10.0.0.1:2379]}","cluster-id":"c1""#;
const READY: &str = r#""msg":"ready to serve client requests""#;
const TOO_MANY_LEARNERS: &str = r#""msg":"Validation on configuration change failed","error":"membership: too many learner members in cluster""#;

/// Diagnoses a log with one of these records a second.
fn diagnose(records: &[&str]) -> Diagnosis {
    let line = |(second, fields): (usize, &&str)| {
        format!(
            "{{\"level\":\"warn\",\"ts\":\"2026-03-04T10:00:{second:02}.250Z\",\"caller\":\"etcdserver/server.go:1\",{fields}}}\n"
        )
    };
    diagnose_file("etcd.log", records.iter().enumerate().map(line).collect::<String>())
}

fn active(diagnosis: &Diagnosis, code: Code) -> Option<&Finding> {
    let is_active = |it: &&Finding| it.state == State::Active && it.severity > Severity::Info;
    diagnosis.findings.iter().filter(is_active).find(|finding| finding.code == code)
}

#[test]
fn a_replayed_line_is_no_defect() {
    let marked = format!(r#"{TOO_MANY_LEARNERS},"shouldApplyV3":false"#);
    for records in [
        &[START, RESTART, TOO_MANY_LEARNERS, TOO_MANY_LEARNERS, PUBLISHED, READY][..],
        &[START, RESTART, &marked],
    ] {
        let diagnosis = diagnose(records);
        assert!(diagnosis.verdict.primary.is_none_or(Code::is_healthy), "{:?}", diagnosis.verdict);
    }
}

#[test]
fn the_line_is_a_defect_once_the_member_serves_and_no_older_release_is_advised() {
    let diagnosis =
        diagnose(&[START, RESTART, TOO_MANY_LEARNERS, PUBLISHED, READY, TOO_MANY_LEARNERS]);
    let steps = &active(&diagnosis, Code::VERSION_KNOWN_BUG).expect("it is a defect").steps;
    assert!(steps.iter().any(|step| step.step.contains("do not go back to an older release")));
    assert!(steps.iter().all(|step| !step.step.contains("Run 3.5")), "{steps:?}");
}

#[test]
fn a_replayed_addition_does_not_explain_a_lost_quorum() {
    let added = r#""msg":"added member","cluster-id":"c1","local-member-id":"a1","added-peer-id":"a2","added-peer-peer-urls":["http://10.0.0.2:2380"]"#;
    let stepped_down = r#""msg":"a1 stepped down to follower since quorum is not active""#;
    let blames_addition =
        |records: &[&str]| diagnose(records).verdict.headline.contains("when a member was added");
    assert!(blames_addition(&[START, RESTART, PUBLISHED, READY, added, stepped_down]));
    assert!(!blames_addition(&[START, RESTART, added, PUBLISHED, READY, stepped_down]));
}

#[test]
fn requests_that_fail_again_in_a_replay_are_no_fault() {
    let revoked = r#""msg":"failed to apply request","took":"9µs","request":"header:<ID:7 > lease_revoke:<id:70b1>","response":"size:28","error":"lease not found""#;
    let removed = r#""msg":"removed member","cluster-id":"c1","local-member-id":"a1","removed-remote-peer-id":"a9""#;
    let replayed =
        diagnose(&[START, RESTART, revoked, revoked, revoked, removed, PUBLISHED, READY]);
    let plain = diagnose(&[START, RESTART, PUBLISHED, READY]);
    assert_eq!(replayed.verdict.primary, plain.verdict.primary);
    assert_eq!(replayed.verdict.headline, plain.verdict.headline);
}
