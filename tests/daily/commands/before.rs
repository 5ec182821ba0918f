//! `analyze --before`: the changes between two bundles, and the pairs that it refuses.

#![expect(clippy::disallowed_methods, reason = "the test writes bundles, and runs the program")]

use std::{fs, path::Path, process::Command};

use serde_json::{Value, json};

use crate::program::program;

/// A cluster of one member at noon of a day.
#[derive(Clone, Copy)]
struct Moment {
    day: u8,
    cluster: u64,
    version: &'static str,
    term: u64,
    size: u64,
    flags: &'static str,
}

const OLD: Moment =
    Moment { day: 10, cluster: 0xabc, version: "3.5.21", term: 2, size: 100_000_000, flags: "" };
const NEW: Moment = Moment { day: 12, ..OLD };

fn write(root: &Path, name: &str, moment: Moment) {
    let Moment { day, cluster, version, term, size, flags } = moment;
    let header = json!({"cluster_id": cluster, "member_id": 77, "revision": 9, "raft_term": term});
    let status = json!([{"Endpoint": "http://10.0.0.1:2379", "Status": {"header": header,
        "version": version, "dbSize": size, "leader": 77, "raftIndex": 20, "raftTerm": term}}]);
    let list = json!({"header": header, "members": [{"ID": 77, "name": "oak",
        "peerURLs": ["http://10.0.0.1:2380"], "clientURLs": ["http://10.0.0.1:2379"]}]});
    let log = format!(
        r#"{{"level":"info","ts":"2025-03-{day}T12:00:00.000Z","caller":"mvcc/index.go:214","#
    ) + r#""msg":"compact tree index","revision":5}"#;
    let folder = root.join(name).join("nodes/oak");
    fs::create_dir_all(&folder).expect("the folder can be made");
    for (file, text) in [
        ("endpoint-status.json", status.to_string()),
        ("member-list.json", list.to_string()),
        ("etcd.log", log),
        ("etcd-cmdline.txt", format!("/usr/bin/etcd --name=oak --data-dir=/srv/etcd {flags}")),
    ] {
        fs::write(folder.join(file), text + "\n").expect("the file can be written");
    }
}

/// Returns the exit code, standard output and standard error.
fn run(old: Moment, new: Moment, more: &[&str]) -> (Option<i32>, String, String) {
    let root = tempfile::tempdir().expect("there is a temporary folder");
    write(root.path(), "old", old);
    write(root.path(), "new", new);
    let output = Command::new(program())
        .current_dir(root.path())
        .env("LC_ALL", "C.UTF-8")
        .args(["analyze", "new", "--before", "old"])
        .args(if more.contains(&"--format") { &[][..] } else { &["--format", "json"][..] })
        .args(more)
        .output()
        .expect("the program starts");
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("the output is UTF-8");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

fn changes(old: Moment, new: Moment) -> Vec<String> {
    let report: Value = serde_json::from_str(&run(old, new, &[]).1).expect("the output is JSON");
    let rows = report
        .pointer("/changes/changed")
        .expect("the report lists changes")
        .as_array()
        .expect("the report lists changes");
    rows.iter()
        .map(|row| {
            row.get("says")
                .expect("a change has a sentence")
                .as_str()
                .expect("a change has a sentence")
                .to_owned()
        })
        .collect()
}

#[test]
fn noise_is_no_change_and_growth_has_a_daily_rate() {
    assert!(changes(OLD, Moment { size: 101_000_000, ..NEW }).is_empty());
    assert_eq!(
        changes(OLD, Moment { size: 140_000_000, ..NEW }),
        ["The database file of oak grew from 100.0 MB to 140.0 MB, by 20.0 MB a day."]
    );
}

#[test]
fn an_upgrade_is_one_change() {
    let old = Moment { flags: "--experimental-corrupt-check-time=1h --enable-v2", ..OLD };
    let flags = "--corrupt-check-time=1h --initial-cluster-state=existing";
    let new = Moment { version: "3.6.4", term: 3, flags, ..NEW };
    assert_eq!(changes(old, new), ["oak went from etcd 3.5.21 to 3.6.4."]);
}

#[test]
fn a_checklist_has_the_changes_in_every_format() {
    let new = Moment { version: "3.5.22", ..NEW };
    let says = changes(OLD, new).remove(0);
    for format in ["text", "markdown", "html"] {
        let (_, report, _) = run(OLD, new, &["--checklist", "--format", format]);
        assert!(report.contains(&says), "{says}: {report}");
    }
}

#[test]
fn a_secret_in_a_flag_is_not_shown() {
    let new = Moment { flags: "--discovery-password=walnut-tree", ..NEW };
    assert_eq!(changes(OLD, new), ["--discovery-password=… was added on oak."]);
}

#[test]
fn bundles_that_cannot_be_compared_are_refused() {
    for (old, new, more, message) in [
        (NEW, OLD, &[][..], "Give the older bundle to --before"),
        (OLD, OLD, &[], "given twice"),
        (OLD, Moment { cluster: 0xdef, ..NEW }, &[], "restored from a snapshot"),
        (OLD, NEW, &["--each"], "--each"),
        (OLD, NEW, &["-o", "old/nodes/oak/etcd.log"], "old"),
    ] {
        let (code, _, error) = run(old, new, more);
        assert!(code == Some(2) && error.contains(message), "{message}: {error}");
    }
}

#[test]
fn a_flag_that_redaction_hid_is_no_change() {
    let hidden = "--initial-cluster-token=a-token [token removed] --logger=[value removed]";
    let whole = "--initial-cluster-token=a-token --snapshot-count=5000 --logger=zap --max-wals=9";
    assert_eq!(
        changes(Moment { flags: hidden, ..OLD }, Moment { flags: whole, ..NEW }),
        ["--max-wals=9 was added on oak."]
    );
}
