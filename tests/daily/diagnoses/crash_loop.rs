//! Tests the report on a member that a defect ends after every start.

use etcd_triage::{
    analyze::{self, Choice},
    diagnosis::{Diagnosis, Finding},
    rules::procedures::Procedure,
    words::EN,
};

use crate::analysis::read_files;

const REMOVED: &str = "c3c3c3c3c3c3c3c3";

fn line(minute: u8, second: u8, level: &str, fields: &str) -> String {
    let time = format!("2026-11-22T16:{minute:02}:{second:02}.100Z");
    format!(r#"{{"level":"{level}","ts":"{time}","caller":"x/y.go:1",{fields}}}"#) + "\n"
}

/// Returns the start of db-1, one of two members.
fn start(minute: u8) -> String {
    let server = r#""msg":"starting an etcd server","etcd-version":"3.5.0","name":"db-1""#;
    let stored = |id: &str, n: u8| {
        let fields = format!(
            r#""msg":"recovered/added member from store","cluster-id":"e5e5e5e5e5e5e5e5","local-member-id":"a1a1a1a1a1a1a1a1","recovered-remote-peer-id":"{id}","recovered-remote-peer-urls":["https://10.0.0.{n}:2380"]"#
        );
        line(minute, 2, "info", &fields)
    };
    [line(minute, 1, "info", server), stored("a1a1a1a1a1a1a1a1", 1), stored("b2b2b2b2b2b2b2b2", 2)]
        .concat()
}

/// Returns a start that ends in a panic when it replays a removal.
fn failed_run(minute: u8) -> String {
    let skipped = format!(
        r#""msg":"skipped removing already removed member","cluster-id":"e5e5e5e5e5e5e5e5","local-member-id":"a1a1a1a1a1a1a1a1","removed-remote-peer-id":"{REMOVED}""#
    );
    let panic = format!(
        r#""msg":"unexpected removal of unknown remote peer","remote-peer-id":"{REMOVED}""#
    );
    [start(minute), line(minute, 8, "warn", &skipped), line(minute, 9, "panic", &panic)].concat()
}

fn crash_loop() -> String {
    [1, 2, 3].map(failed_run).concat()
}

fn finding<'d>(diagnosis: &'d Diagnosis, code: &str) -> &'d Finding {
    diagnosis.findings.iter().find(|finding| finding.code.as_str() == code).expect(code)
}

#[test]
fn a_member_whose_removal_is_replayed_is_neither_listed_nor_offered_for_a_recovery() {
    let evidence = read_files(&[("etcd.log", crash_loop())]);
    let diagnosis = analyze::judge(&evidence, &EN);
    let ids: Vec<_> = diagnosis.members.iter().filter_map(|row| row.id.as_deref()).collect();
    assert!(ids.len() == 2 && !ids.contains(&REMOVED), "{ids:?}");
    let procedure = Procedure::named("recover-from-member").unwrap();
    let page = analyze::procedure(procedure, Some(&evidence), Choice::default(), &EN).unwrap();
    assert!(page.contains("db-1") && !page.contains(REMOVED), "{page}");
    let cause = finding(&diagnosis, "version.known-bug");
    assert_eq!(diagnosis.verdict.primary, Some(cause.code));
}
