//! Tests that no input ends the run of the others.

use std::{fs, io::Write, thread, time::Duration};

use rustix::{
    fs::{CWD, Mode, mkfifoat},
    process::{Pid, Signal, kill_process},
};

use super::{NO_WAL, analyze_in, column, next_line, start};

/// Waits for the worker of `parent` whose arguments include `name`, and returns its id.
fn worker_with(parent: u32, name: &str) -> Pid {
    let read = |path: String| fs::read_to_string(path).unwrap_or_default();
    let find = || {
        let names = fs::read_dir("/proc").unwrap().flatten().map(|entry| entry.file_name());
        let mut pids = names.filter_map(|name| name.to_str()?.parse::<i32>().ok());
        let found = pids.find(|pid| {
            read(format!("/proc/{pid}/status")).contains(&format!("PPid:\t{parent}\n")) && {
                let arguments = read(format!("/proc/{pid}/cmdline"));
                arguments.contains("worker") && arguments.split('\0').any(|it| it == name)
            }
        });
        if found.is_none() {
            thread::sleep(Duration::from_millis(5));
        }
        found.and_then(Pid::from_raw)
    };
    (0..5000).find_map(|_| find()).unwrap()
}

#[test]
fn an_input_that_ends_its_worker_gets_an_error_and_the_others_their_diagnosis() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("log"), NO_WAL).unwrap();
    let (mut child, mut lines) = start(folder.path(), &["log", "log", "-", "log", "log"]);
    // A stack overflow and a failed allocation end a process with this signal.
    kill_process(worker_with(child.id(), "-"), Signal::ABORT).unwrap();
    let lines: Vec<_> = (0..5).map(|_| next_line(&mut lines)).collect();
    let cause = "wal.missing";
    assert_eq!(column(&lines, "/diagnosis/verdict/primary"), [cause, cause, "", cause, cause]);
    let error = lines[2]["error"].as_str().unwrap();
    assert!(error.starts_with("standard input was not analyzed") && error.contains("SIGABRT"));
    assert_eq!(child.wait().unwrap().code(), Some(1));
}

#[test]
fn an_input_whose_worker_is_killed_once_is_analysed_again() {
    let folder = tempfile::tempdir().unwrap();
    let slow = "fixtures/lab-idle-3.5.1/input.tar.gz";
    fs::copy(slow, folder.path().join("slow")).unwrap();
    let (mut child, mut lines) = start(folder.path(), &["--from", "-"]);
    let mut list = child.stdin.take().unwrap();
    // Names are supplied until a worker has been found, because each one ends soon.
    let parent = child.id();
    let killer =
        thread::spawn(
            move || while kill_process(worker_with(parent, "slow"), Signal::KILL).is_err() {},
        );
    while !killer.is_finished() {
        writeln!(list, "slow").unwrap();
        assert_eq!(next_line(&mut lines)["diagnosis"]["verdict"]["primary"], "healthy");
    }
    killer.join().unwrap();
    drop(list);
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

#[test]
fn a_pipe_a_device_and_a_missing_file_get_an_error_at_once() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("log"), NO_WAL).unwrap();
    mkfifoat(CWD, folder.path().join("pipe"), Mode::RWXU).unwrap();
    fs::write(folder.path().join("list"), "pipe\n/dev/zero\n/dev/stdin\n-\ngone\nlog\n").unwrap();
    let (code, lines, _) = analyze_in(folder.path(), &["--from", "list"]);
    assert_eq!((code, lines.len()), (Some(1), 6));
    let (special, missing) = ("neither a file nor a folder", "No such file");
    let expected = [special, special, special, missing, missing];
    for (error, expected) in column(&lines, "/error").into_iter().zip(expected) {
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn standard_input_is_an_input_on_the_command_line() {
    let (mut child, mut lines) = start(".".as_ref(), &["none", "-"]);
    child.stdin.take().unwrap().write_all(NO_WAL.as_bytes()).unwrap();
    assert_eq!(next_line(&mut lines)["exit"], 2);
    assert_eq!(next_line(&mut lines)["diagnosis"]["verdict"]["primary"], "wal.missing");
    assert_eq!(child.wait().unwrap().code(), Some(1));
}
