//! Tests `analyze --each`, which prints one JSON line for each independent input.

#![expect(clippy::disallowed_methods, reason = "the program is run on files that are made here")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

mod failures;
mod fields;
mod list;
mod queries;

use std::{
    fs,
    io::{BufRead, BufReader, Lines},
    path::Path,
    process::{Child, ChildStdout, Command, Output, Stdio},
};

use serde_json::Value;

use crate::program;

/// A log that gives the diagnosis `wal.missing`.
const NO_WAL: &str =
    "2026-11-22 10:00:01.000000 C | etcdserver: open wal error: wal: file not found\n";

/// Returns a terminal in which openssl printed the end of etcd's server certificate.
fn certificate_until(date: &str) -> String {
    format!(
        "$ date -u\nThu Jan  8 10:00:00 UTC 2026\n\
         $ openssl x509 -noout -subject -enddate -in /etc/etcd/server.crt\n\
         subject=CN = etcd-server\nnotAfter={date} GMT\n"
    )
}

fn command(folder: &Path, arguments: &[&str]) -> Command {
    let mut command = Command::new(fs::canonicalize(program::program()).unwrap());
    command.current_dir(folder).env("LC_ALL", "C").args(["analyze", "--each"]).args(arguments);
    command
}

/// Starts the program with a pipe as its standard input, and returns its lines as they come.
fn start(folder: &Path, arguments: &[&str]) -> (Child, Lines<BufReader<ChildStdout>>) {
    let mut command = command(folder, arguments);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let lines = BufReader::new(child.stdout.take().unwrap()).lines();
    (child, lines)
}

fn next_line(lines: &mut Lines<BufReader<ChildStdout>>) -> Value {
    serde_json::from_str(&lines.next().unwrap().unwrap()).unwrap()
}

/// Returns the text at a JSON pointer of each line, or an empty text.
fn column<'l>(lines: &'l [Value], pointer: &str) -> Vec<&'l str> {
    let text = |line: &'l Value| line.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    lines.iter().map(text).collect()
}

fn analyze_each(arguments: &[&str]) -> (Option<i32>, Vec<Value>, Output) {
    analyze_in(Path::new("."), arguments)
}

fn analyze_in(folder: &Path, arguments: &[&str]) -> (Option<i32>, Vec<Value>, Output) {
    let output = command(folder, arguments).output().unwrap();
    let lines = String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    (output.status.code(), lines, output)
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn each_input_gets_the_diagnosis_that_it_gets_alone_and_a_broken_one_stops_no_other() {
    let folder = tempfile::tempdir().unwrap();
    let cut = folder.path().join("cut.zip");
    fs::write(&cut, b"PK\x03\x04 and nothing more").unwrap();
    let cut = cut.to_str().unwrap();
    let inputs = [
        "fixtures/lab-wal-torn-3.5.1",
        "fixtures/nowhere",
        "fixtures/cloudos-wal-not-found",
        cut,
        "fixtures/lab-port-taken-3.5.30",
    ];
    let (code, lines, output) = analyze_each(&inputs);
    assert_eq!(code, Some(1), "a finding goes before an input that cannot be opened");
    assert_eq!(lines.len(), inputs.len());
    assert!(output.stderr.is_empty(), "{}", String::from_utf8_lossy(&output.stderr));
    for (input, line) in inputs.iter().zip(&lines) {
        let alone = Command::new(program::program())
            .args(["analyze", "--format", "json", input])
            .output()
            .unwrap();
        assert_eq!(line["given"], **input);
        assert_eq!(line["exit"].as_i64(), alone.status.code().map(i64::from), "{input}");
        match serde_json::from_slice::<Value>(&alone.stdout) {
            Ok(diagnosis) => assert_eq!(line["diagnosis"], diagnosis, "{input}"),
            Err(_) => {
                let complaint = String::from_utf8_lossy(&alone.stderr).into_owned();
                let error = line["error"].as_str().unwrap();
                assert_eq!(complaint.trim_end(), format!("etcd-triage: {error}"));
            }
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_worst_input_determines_the_exit_code() {
    assert_eq!(analyze_each(&["fixtures/lab-idle-3.5.1"]).0, Some(0));
    assert_eq!(analyze_each(&["fixtures/lab-idle-3.5.1", "fixtures/nowhere"]).0, Some(2));
    assert_eq!(analyze_each(&["fixtures/lab-idle-3.5.1", "LICENSE"]).0, Some(3));
    assert_eq!(analyze_each(&["fixtures/lab-port-taken-3.5.30", "--fail-on", "never"]).0, Some(0));
    let (code, lines, output) = analyze_each(&["fixtures/lab-idle-3.5.1", "--format", "html"]);
    assert_eq!((code, lines.len()), (Some(2), 0));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--each"));
}
