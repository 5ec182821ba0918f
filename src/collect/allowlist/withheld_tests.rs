//! Tests on the fake hosts in `repeated/` that the program and the script remove the same withheld
//! values from a log, and nothing else.
//!
//! A host is a text with a part `==> PATH` for each file, where `^@` stands for NUL. In the last
//! part, `/log`, each text that must be removed stands between `«` and `»`.

#![expect(clippy::disallowed_methods, reason = "shells are started on hosts that are made up")]

use std::{cell::RefCell, fs, path::Path, process::Command, time::Duration};

use super::{REMOVED, SettingWords};
use crate::{
    collect::{
        ByteBudget, Keep, Options, Plan, Site, process::Sink, record::Recorder, script,
        site::made_up::host,
    },
    redact::{Redactor, detect_secret},
};

const LOG: &str = "journal/etcd.log";

/// Returns what the program stores of the host's `/log` as the file `path` of a bundle.
fn by_program(root: &Path, path: &str) -> String {
    let plan = Plan::new(&Site::inspect_root(root, None), &Options::default());
    let redactor = RefCell::new(Redactor::new(b"salt").withholding(&plan.withheld));
    let file = root.join("bundle").join(path);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    let mut recorder = Recorder::new(file.clone(), Keep::Tail(1 << 20), &redactor, None);
    recorder.take(&fs::read(root.join("log")).unwrap()).unwrap();
    assert_eq!(recorder.finish().unwrap().truncated, None);
    fs::read_to_string(file).unwrap()
}

/// Returns the same of the script, in a shell that has run `preamble`.
fn by_script(root: &Path, path: &str, shell: &[&str], preamble: &str) -> String {
    let run = format!(
        "\n{preamble}\nthe_plan() {{ cleaned {path} <\"$root/log\"; }}\nmain -n | grep -v '^# '"
    );
    let text = script(&Options::default(), Duration::from_secs(180), ByteBudget::default())
        .replace("\nroot=''", &format!("\nroot='{}'", root.display()))
        .replace("PATH=$folders LC_ALL=C", "folders=$root/usr/bin LC_ALL=C")
        .replace("\nmain \"$@\"", &run);
    assert!(text.contains(&run), "the script has changed: mend this test");
    fs::write(root.join("script"), text).unwrap();
    let mut command = Command::new(shell[0]);
    command.args(&shell[1..]).arg(root.join("script")).env_clear().env("PATH", "/usr/bin:/bin");
    let output = command.current_dir(root).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stderr), "", "{shell:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Returns a fake host, and what must be left of its log.
fn host_in(path: &Path) -> (tempfile::TempDir, String) {
    let text = fs::read_to_string(path).unwrap().replace("^@", "\0");
    let (_, log) = text.split_once("\n==> /log\n").unwrap();
    let parts = log.split(['«', '»']).enumerate();
    let expected = parts.map(|(at, part)| if at % 2 == 1 { REMOVED } else { part }).collect();
    let text = text.replace(['«', '»'], "");
    let parts = text.split("\n==> ").skip(1);
    let files: Vec<_> = parts.map(|part| part.split_once('\n').unwrap()).collect();
    (host(&["podman"], &files), expected)
}

fn check_hosts(stored: impl Fn(&Path) -> String) {
    for entry in fs::read_dir("src/collect/allowlist/repeated").unwrap() {
        let path = entry.unwrap().path();
        let (root, expected) = host_in(&path);
        let stored = stored(root.path());
        let wrong: Vec<_> = stored.lines().zip(expected.lines()).filter(|(a, b)| a != b).collect();
        assert!(stored == expected, "{path:?}: {wrong:#?}");
        assert_eq!(stored.lines().find_map(|line| detect_secret(line.as_bytes())), None);
    }
}

#[test]
fn withheld_values_leave_a_log_and_harmless_ones_stay() {
    check_hosts(|root| by_program(root, LOG));
}

#[test]
#[ignore = "needs dash and busybox: tests/run runs it"]
fn the_script_removes_the_same_values_in_every_shell() {
    check_hosts(|root| by_script(root, LOG, &["dash"], ""));
    check_hosts(|root| by_script(root, LOG, &["bash"], ""));
    check_hosts(|root| by_script(root, LOG, &["busybox", "sh"], "awk() { busybox awk \"$@\"; }"));
}

#[test]
fn a_measurement_keeps_a_number_that_equals_a_withheld_one() {
    let unit = ("/etc/systemd/system/etcd.service", "[Service]\nEnvironment=PIN=48151623\n");
    let root = host(&[], &[unit, ("/log", "index 48151623\n")]);
    for (path, left) in [("metrics/1.prom", "48151623"), ("metrics/1.prom.stderr", REMOVED)] {
        assert_eq!(by_program(root.path(), path), format!("index {left}\n"));
        assert_eq!(by_script(root.path(), path, &["sh"], ""), format!("index {left}\n"));
    }
}

#[test]
fn debug_output_shows_no_withheld_value() {
    let mut words = SettingWords::default();
    words.read("PIN=hush4711");
    let withheld = words.withheld();
    assert_eq!(format!("{withheld:?}"), "Withheld(1 texts)");
    assert!(!format!("{:?}", Redactor::new(b"").withholding(&withheld)).contains("hush"));
}
