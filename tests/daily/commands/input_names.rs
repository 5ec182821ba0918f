//! Several inputs keep their names on standard output, and nowhere else.

#![expect(clippy::disallowed_methods, reason = "the test writes inputs, and runs the program")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::{fs, path::Path, process::Command};

use serde_json::json;

use crate::{made_up_log::MadeUpLog, program::program};

/// Writes the figures of a member of db-1 to db-3. Only its WAL tells which one it is.
fn write_data_dir(folder: &Path, applied: u64, own_id: Option<&str>) {
    let write = |file: &str, kind: &str, figures: Vec<serde_json::Value>| {
        let mut text =
            format!(r#"{{"figure":"etcd-file","format":1,"kind":"{kind}","bytes":32768}}"#);
        text.extend(figures.iter().map(|figure| format!("\n{figure}")));
        let path = folder.join("member").join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text + "\n{\"figure\":\"end\"}\n").unwrap();
    };
    let database = json!({"figure": "database", "size_bytes": 32768, "is_etcd": true,
        "revision": applied - 9, "entries": 40, "consistent_index": applied,
        "cluster_version": "3.5.0", "voters": ["a1", "a2", "a3"]});
    let members = (1..=3).map(|n| {
        json!({"figure": "member", "id": format!("a{n}"), "name": format!("db-{n}"),
            "peer_urls": [format!("http://10.0.0.{n}:2380")]})
    });
    write("snap/db.figures", "database", [database].into_iter().chain(members).collect());
    if let Some(id) = own_id {
        let wal = json!({"figure": "wal", "member": id, "cluster": "abc",
            "hard_state": {"term": 2, "commit": applied},
            "runs": [{"term": 2, "first": 1, "last": applied}]});
        write("wal/0000000000000000-0000000000000000.wal.figures", "wal", vec![wal]);
    }
}

fn analyze(root: &Path, arguments: &[&str]) -> String {
    let mut command = Command::new(program());
    command.current_dir(root).env("LC_ALL", "C").arg("analyze").args(arguments);
    String::from_utf8(command.output().unwrap().stdout).unwrap()
}

/// Returns the row of the table of data directories that has this applied index.
fn row<'r>(report: &'r str, applied: &str) -> &'r str {
    let (_, table) = report.split_once("Data directories").unwrap();
    table.lines().find(|line| line.split_whitespace().any(|cell| cell == applied)).unwrap().trim()
}

fn three_data_dirs(ids: [Option<&str>; 3]) -> tempfile::TempDir {
    let root = tempfile::tempdir().unwrap();
    for ((name, applied), id) in [("oak", 36), ("elm", 62), ("fir", 61)].into_iter().zip(ids) {
        write_data_dir(&root.path().join(name), applied, id);
    }
    root
}

#[test]
fn a_directory_without_a_member_is_called_as_it_was_given() {
    let root = three_data_dirs([None; 3]);
    let mut saved = Vec::new();
    for [a, b, c] in [["oak", "elm", "fir"], ["fir/", "oak/", "elm/"]] {
        let report = analyze(root.path(), &[a, b, c]);
        for (name, applied) in [("oak ", "36"), ("elm ", "62"), ("fir ", "61")] {
            assert!(row(&report, applied).starts_with(name), "{report}");
        }
        analyze(root.path(), &[a, b, c, "-o", "report.txt"]);
        let text = fs::read_to_string(root.path().join("report.txt")).unwrap();
        assert!(row(&text, "36").starts_with("input-"), "{text}");
        assert_eq!(text.rsplit("id ").next(), report.rsplit("id ").next());
        let others = ["json", "markdown", "html"];
        saved.push(
            text + &others.map(|it| analyze(root.path(), &[a, b, c, "--format", it])).concat(),
        );
    }
    assert_eq!(saved[0], saved[1]);
    assert!(!saved[0].contains("oak"));
}

#[test]
fn the_last_directory_belongs_to_the_member_that_has_no_other() {
    let root = three_data_dirs([Some("a1"), None, Some("a3")]);
    let report = analyze(root.path(), &["oak", "elm", "fir"]);
    assert!(row(&report, "62").starts_with("db-2 (elm)"), "{report}");
    assert!(row(&report, "36").starts_with("db-1 (oak)"), "{report}");
    for ids in [[Some("a1"), None, None], [Some("a1"), None, Some("a1")]] {
        let report = analyze(three_data_dirs(ids).path(), &["oak", "elm", "fir"]);
        assert!(row(&report, "62").starts_with("elm "), "{report}");
    }
}

#[test]
fn lines_are_cited_by_the_escaped_name_of_their_input() {
    let root = tempfile::tempdir().unwrap();
    let fault = "2026-01-05 10:30:00.000000 C | etcdserver: open wal error: wal: file not found\n";
    fs::write(root.path().join("oak\u{1b}[2J.log"), fault).unwrap();
    fs::write(root.path().join("elm.log"), MadeUpLog::of(2).compactions(1200).text()).unwrap();
    for flag in ["--width=100", "-v", "--why"] {
        let report = analyze(root.path(), &[flag, "elm.log", "oak\u{1b}[2J.log"]);
        assert!(report.contains("[2J.log:1") && !report.contains('\u{1b}'), "{report}");
        assert!(!report.contains("/input"), "{report}");
    }
}
