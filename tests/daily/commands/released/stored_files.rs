//! Opens the recordings, figures, ring and knowledge table that users stored with 0.2.0.

use std::fs;

use serde_json::{Value, json};

use super::{path, stored};
use crate::site::{self, Site};

fn report(arguments: &[&str]) -> Value {
    let run = site::run(&[&["analyze", "--format", "json"], arguments].concat());
    serde_json::from_str(&run.stdout).unwrap()
}

fn at<'v>(report: &'v Value, pointer: &str) -> &'v Value {
    report.pointer(pointer).unwrap_or(&Value::Null)
}

/// Asserts that the report has all 40 s of the recording, and the pause in it.
fn assert_whole_recording(report: &Value) {
    let time = |end: &str| -> jiff::Timestamp {
        at(report, &format!("/history/sources/0/{end}")).as_str().unwrap().parse().unwrap()
    };
    assert!(time("to").duration_since(time("from")).as_secs() >= 38, "{report}");
    assert_eq!(at(report, "/history/patterns/0/kind"), "pause");
    assert_eq!(at(report, "/coverage/unread"), &json!([]));
}

#[test]
fn a_recording_in_a_bundle_is_read_whole() {
    assert_whole_recording(&report(&[&path("e472cc2a/watched.tar.gz")]));
}

#[test]
fn a_ring_is_read_whole() {
    assert_whole_recording(&report(&[&path("e472cc2a/ring")]));
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_packs_a_ring_with_its_capture() {
    // The site must be the member that was recorded: reports leave out another cluster's ring.
    const RECORDED_MEMBER: u64 = 0x3ebc_01ae_c68d_6d70;
    let site = Site::healthy();
    let etcdctl = fs::read_to_string(site.home().join("bin/etcdctl")).unwrap();
    site.tool("etcdctl", &etcdctl.replace(":17,", &format!(":{RECORDED_MEMBER},")));
    let ring = site.home().join("ring");
    fs::create_dir(&ring).unwrap();
    for file in fs::read_dir(stored("e472cc2a/ring")).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), ring.join(file.file_name())).unwrap();
    }
    let flags = ["--interval", "0s", "--watch-dir", &ring.to_string_lossy()];
    let run = site.collect(&[&flags[..], &["--since", "2026-12-26"]].concat());
    assert!(site.whole_text().contains("etcd-triage capture at"), "{}", run.describe());
    assert_whole_recording(&site::analyze(&site.bundle()));
}

#[test]
fn the_figures_of_a_member_and_of_backups_keep_their_meaning() {
    let stopped = report(&[&path("e472cc2a/cases/stopped/input.tar.gz")]);
    for (pointer, value) in [
        ("/files/members/0/member", json!("db-3")),
        ("/files/members/0/condition", json!("sound")),
        ("/files/members/0/revision", json!(41)),
        ("/files/backups/0/verdict", json!("restorable")),
        ("/files/backups/0/keys", json!(40)),
        ("/coverage/unread", json!([])),
    ] {
        assert_eq!(at(&stopped, pointer), &value, "{pointer}");
    }
    let inspection = report(&["--checklist", &path("e472cc2a/redacted.tar.gz")]);
    let checks = at(&inspection, "/checklist/checks").as_array().unwrap();
    let backup = checks.iter().find(|check| at(check, "/id") == "backup").unwrap();
    assert_eq!(at(backup, "/result"), "passed", "{backup}");
}

#[test]
fn a_knowledge_table_still_names_the_cause() {
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("agent.log").to_string_lossy().into_owned();
    fs::write(&log, "storage-agent: etcd volume over latency budget\n").unwrap();
    let with_table = report(&["--knowledge", &path("e472cc2a/knowledge.tsv"), &log]);
    assert_eq!(at(&with_table, "/verdict/primary"), "disk.slow-fsync");
    assert_ne!(at(&report(&[&log]), "/verdict/primary"), "disk.slow-fsync");
}
