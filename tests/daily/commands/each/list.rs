//! Tests the list of `--from`.

use std::{ffi::OsStr, fs, io::Write, os::unix::ffi::OsStrExt, path::Path};

use serde_json::Value;

use super::{NO_WAL, analyze_in, column, next_line, start};

/// Returns the exit code, the lines and the error output for a list.
fn analyze_list(folder: &Path, list: &[u8]) -> (Option<i32>, Vec<Value>, String) {
    fs::write(folder.join("list"), list).unwrap();
    let (code, lines, output) = analyze_in(folder, &["--from", "list"]);
    (code, lines, String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn names_are_separated_by_newlines_or_nul() {
    let folder = tempfile::tempdir().unwrap();
    for name in [&b"a b"[..], b"two\nlines", b"\xb9\xa4", b"-", b"--help", b"c "] {
        fs::write(folder.path().join(OsStr::from_bytes(name)), NO_WAL).unwrap();
    }
    for (list, expected) in [
        (&b"a b\n\n-\n--help"[..], &["a b", "-", "--help"][..]),
        (b"\xef\xbb\xbfa b\r\n \r\n\xb9\xa4\r\n", &["a b", "\\xb9\\xa4"]),
        (b"a b \t\r\nc \n", &["a b", "c "]),
        (b"two\nlines\0\0a b\0", &["two\\nlines", "a b"]),
    ] {
        let (code, lines, stderr) = analyze_list(folder.path(), list);
        assert_eq!((code, stderr.as_str()), (Some(1), ""));
        assert_eq!(column(&lines, "/given"), expected);
        let causes = column(&lines, "/diagnosis/verdict/primary");
        assert_eq!(causes, vec!["wal.missing"; expected.len()]);
    }
    let (code, lines, stderr) = analyze_list(folder.path(), b"");
    assert_eq!((code, lines.len()), (Some(0), 0));
    assert!(stderr.contains("the list of --from is empty"), "{stderr}");
}

#[test]
fn a_long_list_is_answered_in_order() {
    let folder = tempfile::tempdir().unwrap();
    // Together these names are more than the program holds at once.
    let names: Vec<String> = (0..1200).map(|n| format!("{}{n}", "none/".repeat(200))).collect();
    let (code, lines, _) = analyze_list(folder.path(), names.join("\n").as_bytes());
    assert_eq!(code, Some(2));
    assert_eq!(column(&lines, "/given"), names);
}

#[test]
fn a_file_that_is_no_list_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let endless = format!("none\n{}\nlast\n", "x".repeat(100_000));
    let mixed = format!("{}a\0b\0", "\n".repeat(9000));
    let read = |path: &str| fs::read(format!("fixtures/{path}")).unwrap();
    for (list, answered, message) in [
        (read("lab-idle-3.5.1/input.tar.gz"), 0, "list is an archive or binary data"),
        (read("hostile/zip-link/input.zip"), 0, "list is an archive or binary data"),
        ([&b"etcd.log"[..], &[0; 504]].concat(), 0, "list is an archive or binary data"),
        (b"\xff\xfea\0\r\0\n\0".to_vec(), 0, "list is in UTF-16"),
        (endless.into_bytes(), 1, "entry 2 of list is too long for a file name"),
        (mixed.into_bytes(), 0, "entry 9001 of list has a NUL"),
    ] {
        let (code, lines, stderr) = analyze_list(folder.path(), &list);
        assert_eq!((code, lines.len()), (Some(2), answered), "{message}");
        assert!(stderr.contains(message), "{stderr}");
    }
}

#[test]
fn a_line_appears_while_the_list_is_still_open() {
    let folder = tempfile::tempdir().unwrap();
    let (mut child, mut lines) = start(folder.path(), &["--from", "-"]);
    let mut list = child.stdin.take().unwrap();
    for name in ["first", "second"] {
        fs::write(folder.path().join(name), NO_WAL).unwrap();
        writeln!(list, "{name}").unwrap();
        let line = next_line(&mut lines);
        assert!(line["given"] == name && line["exit"] == 1, "{line}");
    }
    // A closed output ends the run, although the list goes on.
    drop(lines);
    writeln!(list, "first").unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

#[test]
fn the_output_replaces_only_earlier_lines_and_is_not_analysed() {
    let folder = tempfile::tempdir().unwrap();
    let read = |name: &str| fs::read_to_string(folder.path().join(name)).unwrap();
    fs::write(folder.path().join("etcd.log"), NO_WAL).unwrap();
    fs::write(folder.path().join("list"), "out\netcd.log\n").unwrap();
    for name in ["etcd.log", "list"] {
        let before = read(name);
        let (code, _, output) = analyze_in(folder.path(), &["--from", "list", "-o", name]);
        assert_eq!((code, read(name)), (Some(2), before));
        assert!(String::from_utf8_lossy(&output.stderr).contains("could be in the list"));
    }
    for _ in 0..2 {
        assert_eq!(analyze_in(folder.path(), &["--from", "list", "-o", "out"]).0, Some(1));
        assert_eq!(read("out").lines().count(), 2);
        assert!(read("out").contains(r#""error":"out is the output of this run""#));
    }
}

#[test]
fn a_list_needs_each_and_excludes_other_inputs() {
    for arguments in [
        &["--from", "LICENSE"][..],
        &["--from", "LICENSE", "--format", "json"],
        &["--each", "--from", "LICENSE", "README.md"],
    ] {
        let mut command = std::process::Command::new(crate::program::program());
        let output = command.arg("analyze").args(arguments).output().unwrap();
        assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0), "{arguments:?}");
    }
}
