//! Opens the recordings, figures, ring and knowledge table that users stored with 0.2.0.

use std::{fs, path::PathBuf, process::Stdio};

use rustix::process::{Pid, Signal, kill_process};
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

/// Returns a site with a copy of the stored ring, and the folder of that copy.
fn site_with_ring() -> (Site, PathBuf) {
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
    (site, ring)
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn watch_continues_an_unfinished_ring_and_packs_old_and_new_rows() {
    let (site, ring) = site_with_ring();
    // The stored watch ran to its end. One that an upgrade interrupts still has the time of its end.
    let ends = format!("\"ends_ms\":{}", (jiff::Timestamp::now().as_second() + 600) * 1000);
    let state = fs::read_to_string(ring.join("ring-state.txt")).unwrap();
    let state = state.trim_end().replace("\"ends_ms\":null", &ends);
    fs::write(ring.join("ring-state.txt"), format!("{state:<255}\n")).unwrap();

    // The URL is never contacted, because the tools are fakes.
    let flags = ["--watch", "--watch-dir", "ring", "--interval", "0s"];
    let mut command = site.command("http://127.0.0.1:9", &flags);
    let mut watch = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let old = fs::read_to_string(stored("e472cc2a/ring/ring-20261226T210400Z.recording")).unwrap();
    let new_row = || {
        let files = fs::read_dir(&ring).unwrap().map(|file| file.unwrap().path());
        let texts: String = files.filter_map(|file| fs::read_to_string(file).ok()).collect();
        texts.lines().find(|row| row.starts_with("= ") && !old.contains(row)).map(str::to_owned)
    };
    site::await_condition("a new row", || {
        assert_eq!(watch.try_wait().unwrap(), None, "the watch has ended by itself");
        new_row().is_some()
    });
    let new = new_row().unwrap();
    kill_process(Pid::from_child(&watch), Signal::INT).unwrap();
    let run = site::Run::of(&watch.wait_with_output().unwrap());

    assert!(run.stderr.contains("continuing"), "{}", run.describe());
    let packed = site.whole_text();
    let old_rows = old.lines().filter(|row| row.starts_with(['=', '+']));
    for part in old_rows.chain([new.as_str(), "captures/20261226T210412Z.txt"]) {
        assert!(packed.contains(part), "the bundle lacks {part}");
    }
    let report = site::analyze(&site.bundle());
    assert_eq!(at(&report, "/history/patterns/0/kind"), "pause");
    assert_eq!(at(&report, "/coverage/unread"), &json!([]));
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_packs_a_ring_with_its_capture() {
    let (site, ring) = site_with_ring();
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
