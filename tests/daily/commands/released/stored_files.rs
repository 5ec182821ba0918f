//! Opens the recordings, figures, rings, units and tables that users stored with 0.2.0 and 0.3.0.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use super::{LOCAL_URL, on, path, run_line, stored};
use crate::{
    program::program,
    site::{self, Site},
};

/// A ring that a release recorded on a member that was paused once.
struct Ring {
    release: &'static str,
    /// A site must be this member: reports leave out another cluster's ring.
    member: u64,
    /// The least length of the recording.
    seconds: i64,
    /// The times in the names of the recording and of the capture.
    began: &'static str,
    captured: &'static str,
}

const RING_OF_E472CC2A: Ring = Ring {
    release: "e472cc2a",
    member: 0x3ebc_01ae_c68d_6d70,
    seconds: 38,
    began: "20261226T210400Z",
    captured: "20261226T210412Z",
};

const RING_OF_F56C656B: Ring = Ring {
    release: "f56c656b",
    member: 0x957b_a592_3d76_a524,
    seconds: 29,
    began: "20261229T104042Z",
    captured: "20261229T104052Z",
};

const RINGS: [Ring; 2] = [RING_OF_E472CC2A, RING_OF_F56C656B];

fn report(arguments: &[&str]) -> Value {
    let run = site::run(&[&["analyze", "--format", "json"], arguments].concat());
    serde_json::from_str(&run.stdout).unwrap()
}

fn at<'v>(report: &'v Value, pointer: &str) -> &'v Value {
    report.pointer(pointer).unwrap_or(&Value::Null)
}

/// Asserts that the report has the whole recording, and the pause in it.
fn assert_whole_recording(report: &Value, ring: &Ring) {
    let time = |end: &str| -> jiff::Timestamp {
        at(report, &format!("/history/sources/0/{end}")).as_str().unwrap().parse().unwrap()
    };
    assert!(time("to").duration_since(time("from")).as_secs() >= ring.seconds, "{report}");
    assert_eq!(at(report, "/history/patterns/0/kind"), "pause");
    assert_eq!(at(report, "/coverage/unread"), &json!([]));
}

#[test]
fn a_recording_in_a_bundle_is_read_whole() {
    for ring in &RINGS {
        assert_whole_recording(
            &report(&[&path(&format!("{}/watched.tar.gz", ring.release))]),
            ring,
        );
    }
}

#[test]
fn a_ring_is_read_whole() {
    for ring in &RINGS {
        assert_whole_recording(&report(&[&path(&format!("{}/ring", ring.release))]), ring);
    }
}

/// Returns a site with a copy of a stored ring, and the folder of that copy.
fn site_with(ring: &Ring) -> (Site, PathBuf) {
    let site = Site::healthy();
    let etcdctl = fs::read_to_string(site.home().join("bin/etcdctl")).unwrap();
    site.tool("etcdctl", &etcdctl.replace(":17,", &format!(":{},", ring.member)));
    let folder = site.home().join("ring");
    fs::create_dir(&folder).unwrap();
    for file in fs::read_dir(stored(ring.release).join("ring")).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), folder.join(file.file_name())).unwrap();
    }
    (site, folder)
}

/// Replaces the stored end of a watch, which is over, with one in ten minutes, and returns that.
fn postpone_end(folder: &Path, stored_end: &str) -> jiff::Timestamp {
    let end = jiff::Timestamp::from_second(jiff::Timestamp::now().as_second() + 600).unwrap();
    let state = fs::read_to_string(folder.join("ring-state.txt")).unwrap();
    let [old, new] =
        [stored_end, &end.as_millisecond().to_string()].map(|it| format!("\"ends_ms\":{it}"));
    assert!(state.contains(&old), "{state}");
    let state = state.trim_end().replace(&old, &new);
    fs::write(folder.join("ring-state.txt"), format!("{state:<255}\n")).unwrap();
    end
}

/// Starts a watch on the site's ring, ends it with `stop` after a new row, and checks its bundle.
fn assert_continued(site: &Site, ring: &Ring, mut command: Command, stop: impl Fn(&Child)) {
    let mut watch = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let recording = format!("{}/ring/ring-{}.recording", ring.release, ring.began);
    let old = fs::read_to_string(stored(&recording)).unwrap();
    let new_row = || {
        let files =
            fs::read_dir(site.home().join("ring")).unwrap().map(|file| file.unwrap().path());
        let texts: String = files.filter_map(|file| fs::read_to_string(file).ok()).collect();
        texts.lines().find(|row| row.starts_with("= ") && !old.contains(row)).map(str::to_owned)
    };
    site::await_condition("a new row", || {
        assert_eq!(watch.try_wait().unwrap(), None, "the watch has ended by itself");
        new_row().is_some()
    });
    let new = new_row().unwrap();
    stop(&watch);
    let run = site::Run::of(&watch.wait_with_output().unwrap());

    assert!(run.stderr.contains("continuing"), "{}", run.describe());
    let packed = site.whole_text();
    let old_rows = old.lines().filter(|row| row.starts_with(['=', '+']));
    let capture = format!("captures/{}.txt", ring.captured);
    for part in old_rows.chain([new.as_str(), capture.as_str()]) {
        assert!(packed.contains(part), "the bundle lacks {part}");
    }
    let report = site::analyze(&site.bundle());
    assert_eq!(at(&report, "/history/patterns/0/kind"), "pause");
    assert_eq!(at(&report, "/coverage/unread"), &json!([]));
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn watch_continues_an_unfinished_ring_and_packs_old_and_new_rows() {
    let (site, folder) = site_with(&RING_OF_E472CC2A);
    // The stored watch ran to its end. One that an upgrade interrupts still has the time of its end.
    postpone_end(&folder, "null");
    let command = site.command(LOCAL_URL, &["--watch", "--watch-dir", "ring", "--interval", "0s"]);
    let interrupt = |watch: &Child| kill_process(Pid::from_child(watch), Signal::INT).unwrap();
    assert_continued(&site, &RING_OF_E472CC2A, command, interrupt);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn an_installed_unit_continues_its_ring_until_it_is_stopped() {
    let (site, folder) = site_with(&RING_OF_F56C656B);
    let end = postpone_end(&folder, "1798800043000");
    let unit = fs::read_to_string(stored("f56c656b/watch.service")).unwrap();
    let start = unit.lines().find_map(|line| line.strip_prefix("ExecStart=")).unwrap();
    let start =
        start.replace("2027-01-01T10:40:43Z", &end.to_string()).replace("/srv/ring", "ring");
    let mut command = on(&site, &program());
    command.args(start.split(' ').skip(1));
    command.args(["--endpoints", LOCAL_URL, "--data-dir", "data", "--interval", "0s", "-o", "out"]);
    assert_continued(&site, &RING_OF_F56C656B, command, |_| {
        let run = run_line(on(&site, &program()), "watch --stop --watch-dir ring", &[]);
        assert_eq!(run.code, 0, "{}", run.describe());
    });
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_packs_a_ring_with_its_capture() {
    for ring in &RINGS {
        let (site, folder) = site_with(ring);
        let flags = ["--interval", "0s", "--watch-dir", &folder.to_string_lossy()];
        let run = site.collect(&[&flags[..], &["--since", "2026-12-26"]].concat());
        assert!(site.whole_text().contains("etcd-triage capture at"), "{}", run.describe());
        assert_whole_recording(&site::analyze(&site.bundle()), ring);
    }
}

#[test]
fn a_map_puts_back_each_kind_of_name() {
    let answer = tempfile::NamedTempFile::new().unwrap();
    fs::write(&answer, "240.100.0.101 host-2 /prefix-1 job-name-1 anon1\n").unwrap();
    let map = path("f56c656b/redacted.map.json");
    let run = site::run(&["unmask", "--map", &map, &answer.path().to_string_lossy()]);
    assert_eq!(run.stdout, "10.77.0.12 db-2 /orders invoice-export bookkeeper\n");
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
    for table in ["e472cc2a/knowledge.tsv", "f56c656b/knowledge.tsv"] {
        let with_table = report(&["--knowledge", &path(table), &log]);
        assert_eq!(at(&with_table, "/verdict/primary"), "disk.slow-fsync", "{table}");
    }
    assert_ne!(at(&report(&[&log]), "/verdict/primary"), "disk.slow-fsync");
}
