//! Tests the byte limits on every kind of input, using small values because no small input reaches
//! the defaults. Also checks that the defaults match the documentation.

#![expect(
    clippy::disallowed_methods,
    reason = "inputs are made here, and one is handed to a process of its own on standard input"
)]

use std::{
    env, fs,
    io::Write as _,
    path::PathBuf,
    process::{Command, Stdio},
};

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
};
use tempfile::TempDir;
use zip::CompressionMethod;

use crate::archives::{Files, folder, gzip, tar, zip};

/// The size of each test log.
const LOG_BYTES: usize = 60_000;
const MAX_ENTRY_BYTES: u64 = 50_000;
const MAX_TOTAL_BYTES: u64 = 100_000;

/// The paths that were not read in full, with the reasons.
type Unread = Vec<(String, String)>;

fn log() -> Vec<u8> {
    let line = |n: usize| {
        format!(
            "2026-11-22 15:46:38.{n:06} I | mvcc: store.index: compact {}\n",
            n * 7919 % 100_003
        )
    };
    let mut text: Vec<u8> = (0..).flat_map(|n| line(n).into_bytes()).take(LOG_BYTES - 1).collect();
    text.push(b'\n');
    text
}

fn logs() -> Files {
    [1, 2, 3].map(|n| (format!("db-{n}/etcd.log"), log())).into()
}

fn entry_limit() -> Limits {
    Limits { entry_bytes: MAX_ENTRY_BYTES, ..Limits::default() }
}

fn total_limit() -> Limits {
    Limits { total_bytes: MAX_TOTAL_BYTES, ..Limits::default() }
}

fn unread(input: Input, limits: &Limits) -> Unread {
    let evidence = analyze::read(&[input], limits).expect("the input can be opened");
    evidence.unread.into_iter().map(|unread| (unread.path.raw().to_owned(), unread.why)).collect()
}

/// Returns the same logs in every kind of input except standard input, each with a label and the
/// prefix of its paths.
fn input_kinds(at: &TempDir) -> Vec<(&'static str, Input, &'static str)> {
    let files = logs();
    let written = |name: &str, bytes: Vec<u8>| -> PathBuf {
        let path = at.path().join(name);
        fs::write(&path, bytes).expect("a file can be written");
        path
    };
    let within = vec![
        ("ticket/case.zip".to_owned(), zip(&files, CompressionMethod::Deflated)),
        ("ticket/mail.txt".to_owned(), b"see the archive\n".to_vec()),
    ];
    vec![
        ("folder", Input::Path(folder(&at.path().join("folder"), &files)), ""),
        ("tar", Input::Path(written("a.tar", tar(&files))), ""),
        ("tar.gz", Input::Path(written("b.tar.gz", gzip(&tar(&files)))), ""),
        ("zip", Input::Path(written("c.zip", zip(&files, CompressionMethod::Deflated))), ""),
        ("stored zip", Input::Path(written("d.zip", zip(&files, CompressionMethod::Stored))), ""),
        (
            "zip in zip",
            Input::Path(written("e.zip", zip(&within, CompressionMethod::Deflated))),
            "case.zip/",
        ),
        ("zip in tar.gz", Input::Path(written("f.tar.gz", gzip(&tar(&within)))), "case.zip/"),
    ]
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn an_entry_that_is_too_long_is_read_up_to_the_limit_and_named() {
    let at = TempDir::new().expect("a folder");
    for (kind, input, before) in input_kinds(&at) {
        let unread = unread(input, &entry_limit());
        for n in 1..=3 {
            let path = format!("{before}db-{n}/etcd.log");
            let why = unread.iter().find(|(named, _)| *named == path).map(|(_, why)| why.as_str());
            let is_reported = why.is_some_and(|why| why.contains("it is longer than 50000 bytes"));
            assert!(is_reported, "{kind}: {path} is not told to be cut off: {unread:?}");
        }
        assert_eq!(unread.len(), 3, "{kind}: {unread:?}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn at_the_total_limit_the_truncated_entry_is_named_and_the_rest_is_skipped() {
    let at = TempDir::new().expect("a folder");
    for (kind, input, before) in input_kinds(&at) {
        for threads in [1, 2] {
            let unread = unread(input.clone(), &Limits { threads, ..total_limit() });
            // A nested archive is truncated together with its entry.
            let cut: Vec<&str> = unread
                .iter()
                .filter(|(path, why)| {
                    path.ends_with(".log") && why.contains("more than 100000 bytes after unpacking")
                })
                .map(|(path, _)| path.as_str())
                .collect();
            let logs = ["db-1", "db-2"].map(|node| format!("{before}{node}/etcd.log"));
            assert!(
                cut.len() == 1 && logs.iter().any(|log| cut == [log]),
                "{kind}, {threads} threads: {unread:?}"
            );
            let is_rest_reported = unread.iter().any(|(_, why)| {
                why.starts_with("the rest was not read") && why.ends_with("after unpacking")
            });
            assert!(is_rest_reported, "{kind}, {threads} threads: {unread:?}");
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn within_the_limits_nothing_is_cut_off() {
    let at = TempDir::new().expect("a folder");
    let wide = Limits {
        entry_bytes: LOG_BYTES as u64,
        total_bytes: 5 * LOG_BYTES as u64,
        ..Limits::default()
    };
    for (kind, input, _) in input_kinds(&at) {
        let unread = unread(input, &wide);
        assert!(unread.is_empty(), "{kind}: {unread:?}");
    }
}

/// The environment variable that names the file to which the child process writes its unread
/// entries.
const RESULT_FILE_VAR: &str = "ETCD_TRIAGE_ANSWER";
const LIMIT_VAR: &str = "ETCD_TRIAGE_LIMIT";

/// Reads standard input as the child of [`unread_from_stdin`], and writes the notes to `answer`.
fn answer_as_child(answer: &std::ffi::OsStr) {
    let limits = if env::var_os(LIMIT_VAR).is_some_and(|limit| limit == "entry") {
        entry_limit()
    } else {
        total_limit()
    };
    let unread_report: String = unread(Input::Stdin, &limits)
        .into_iter()
        .map(|(path, why)| format!("{path}: {why}\n"))
        .collect();
    fs::write(answer, unread_report).expect("the answer can be written");
}

/// Pipes `bytes` into a child process and returns its list of unread entries.
fn unread_from_stdin(bytes: &[u8], limit: &str) -> String {
    let at = TempDir::new().expect("a folder");
    let answer = at.path().join("answer");
    let mut reader = Command::new(env::current_exe().expect("this test is a program"))
        .args(["--exact", "input::limits::the_limits_apply_to_standard_input", "--ignored"])
        .env(RESULT_FILE_VAR, &answer)
        .env(LIMIT_VAR, limit)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()
        .expect("the test can be started");
    // The child closes the pipe when it reaches the limit.
    let _ = reader.stdin.take().expect("a pipe").write_all(bytes);
    assert!(reader.wait().expect("it ends").success(), "standard input was not read");
    fs::read_to_string(answer).expect("it was answered")
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_limits_apply_to_standard_input() {
    if let Some(answer) = env::var_os(RESULT_FILE_VAR) {
        return answer_as_child(&answer);
    }
    let archive = gzip(&tar(&logs()));
    let unread_report = unread_from_stdin(&archive, "entry");
    for n in 1..=3 {
        let is_reported = |line: &str| {
            line.starts_with(&format!("db-{n}/etcd.log: "))
                && line.contains("longer than 50000 bytes")
        };
        assert!(unread_report.lines().any(is_reported), "{unread_report}");
    }
    let unread_report = unread_from_stdin(&archive, "all");
    let is_reported = |line: &str| {
        line.starts_with("db-2/etcd.log: ")
            && line.contains("more than 100000 bytes after unpacking")
    };
    assert!(
        unread_report.lines().any(is_reported) && unread_report.contains("the rest was not read"),
        "{unread_report}"
    );
    // Plain text on standard input has no file name.
    let unread_report = unread_from_stdin(&log(), "entry");
    assert!(
        unread_report.starts_with("input: ") && unread_report.contains("longer than 50000 bytes"),
        "{unread_report}"
    );
    let unread_report = unread_from_stdin(&log().repeat(2), "all");
    assert!(
        unread_report.contains("input: ")
            && unread_report.contains("more than 100000 bytes after unpacking"),
        "{unread_report}"
    );
}

#[test]
fn the_default_limits_match_the_documentation() {
    let page = fs::read_to_string("docs/hostile-input.md").expect("the page");
    let Limits {
        entries,
        path_bytes,
        paths_bytes,
        header_bytes,
        line_bytes,
        entry_bytes,
        total_bytes,
        ratio,
        free_bytes,
        held_bytes,
        zero_bytes,
        database_bytes,
        ..
    } = Limits::default();
    let format_size = |bytes: u64| {
        let (unit, name) = [(1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB")]
            .into_iter()
            .find(|(unit, _)| bytes.is_multiple_of(*unit))
            .expect("a round number");
        format!("{} {name}", bytes / unit)
    };
    let small = |bytes: usize| format_size(bytes as u64);
    assert_eq!(entries, 100_000);
    for row in [
        "| entries of one input | 100 000 |".to_owned(),
        format!("| all paths together | {} |", small(paths_bytes)),
        format!("| a path | {} (", small(path_bytes)),
        format!("| a long name or PAX records of an entry | {} |", format_size(header_bytes)),
        format!("| an entry, unpacked | {} |", format_size(entry_bytes)),
        format!("| an input, unpacked | {} |", format_size(total_bytes)),
        format!(
            "| growth of an input by unpacking, from {} on | {ratio} times |",
            format_size(free_bytes)
        ),
        format!("its stated size and 64 MiB, {} |", format_size(zero_bytes)),
        format!("| a packed database, held in memory | {} |", format_size(database_bytes)),
        format!("| a line | {} |", small(line_bytes)),
        format!("| a zip archive in an archive, held in memory | {} for", format_size(held_bytes)),
    ] {
        assert!(page.contains(&row), "docs/hostile-input.md has no row that begins with: {row}");
    }
}
