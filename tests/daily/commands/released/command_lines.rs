//! Runs the command lines of each release, and checks their exit codes.

use std::{collections::BTreeSet, fs, path::Path, process::Command};

use super::{
    FILES_OF_F56C656B, LOCAL_URL, commit_3a19ae31::command_lines as of_3a19ae31,
    commit_9a234a5::command_lines as of_9a234a5, commit_e472cc2a::command_lines as of_e472cc2a,
    commit_f56c656b::command_lines as of_f56c656b, on, placeholders, run_line,
};
use crate::{
    program,
    site::{self, Site},
};

/// Runs the command lines in order, with a new folder as `OUT`, and checks their exit codes.
fn assert_exit_codes(lines: &[(i32, &str)], files: &[(&str, &str)]) {
    let out = tempfile::tempdir().unwrap();
    let names = placeholders(files, out.path());
    for (code, line) in lines {
        let run = run_line(Command::new(program::program()), line, &names);
        assert_eq!(run.code, *code, "{line}: {}", run.describe());
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn command_lines_of_9a234a5_keep_their_exit_codes() {
    let files = [
        ("BUNDLE", "9a234a5/healthy.tar.gz"),
        ("FULL", "9a234a5/nospace.tar.gz"),
        ("MAP", "9a234a5/healthy.map.json"),
    ];
    assert_exit_codes(of_9a234a5::OF_THE_DESK, &files);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn command_lines_of_3a19ae31_keep_their_exit_codes() {
    let files = [
        ("BUNDLE", "3a19ae31/redacted.tar.gz"),
        ("FULL", "3a19ae31/cases/nospace/input.tar.gz"),
        ("ZIP", "3a19ae31/member-down.zip"),
        ("SCRIPT", "3a19ae31/script.tar.gz"),
        ("MAP", "3a19ae31/redacted.map.json"),
        ("RELEASE", "3a19ae31"),
    ];
    // A corrected answer: the bundle's members run 3.5.30, and etcd's guide to 3.6 requires 3.5.32.
    let corrected = |line: (i32, &'static str)| {
        if line == (3, "analyze --upgrade-to 3.6 BUNDLE") { (1, line.1) } else { line }
    };
    assert_exit_codes(
        &of_3a19ae31::OF_THE_DESK.iter().copied().map(corrected).collect::<Vec<_>>(),
        &files,
    );
    assert_exit_codes(&[(3, "analyze --upgrade-to 3.6 RELEASE/knowledge.tsv")], &files);
    for command in of_3a19ae31::SANDBOXED {
        // An unknown flag is refused before --help is read.
        assert_exit_codes(
            &[
                (0, &format!("{command} --require-sandbox --help")),
                (2, &format!("{command} --unknown --help")),
            ],
            &[],
        );
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn command_lines_of_e472cc2a_keep_their_exit_codes() {
    let files = [
        ("BUNDLE", "e472cc2a/redacted.tar.gz"),
        ("WATCHED", "e472cc2a/watched.tar.gz"),
        ("STOPPED", "e472cc2a/cases/stopped/input.tar.gz"),
        ("SCRIPT", "e472cc2a/script.tar.gz"),
        ("RELEASE", "e472cc2a"),
    ];
    assert_exit_codes(of_e472cc2a::OF_THE_DESK, &files);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn command_lines_of_f56c656b_keep_their_exit_codes() {
    assert_exit_codes(of_f56c656b::OF_THE_DESK, &FILES_OF_F56C656B);
    for line in lines_with_help() {
        assert_exit_codes(&[(0, &line)], &[]);
    }
}

/// Returns each command of f56c656b, and the flags in its help.
fn flags_of_f56c656b() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = include_str!("../../../released/f56c656b/flags.txt").lines();
    lines.filter(|line| !line.starts_with('#')).map(|line| line.split_once(' ').unwrap())
}

/// Returns the command lines of f56c656b that end with a request for help.
fn lines_with_help() -> impl Iterator<Item = String> {
    let common = flags_of_f56c656b().flat_map(|(command, _)| {
        of_f56c656b::OF_EVERY_COMMAND.iter().map(move |flags| format!("{command} {flags}"))
    });
    common.chain(of_f56c656b::BEFORE_HELP.iter().map(|line| format!("{line} --help")))
}

/// Returns the command lines of f56c656b for a host with fake tools.
fn lines_of_a_host() -> impl Iterator<Item = (i32, String)> {
    let watches = of_f56c656b::OF_WATCH.iter().map(|(code, arguments)| {
        (*code, format!("watch {arguments} --endpoints {LOCAL_URL} --watch-dir OUT/ring --dry-run"))
    });
    of_f56c656b::OF_A_HOST.iter().map(|(code, line)| (*code, (*line).to_owned())).chain(watches)
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn checks_of_a_repair_and_watches_keep_their_exit_codes() {
    let site = Site::healthy();
    let mut names = placeholders(&FILES_OF_F56C656B, &site.out());
    for (name, text) in [("PASSWORD", "hunter2\n"), ("HEADERS", "X-Scope-OrgID: shop\n")] {
        fs::write(site.home().join(name), text).unwrap();
        names.push((name, site.home().join(name).to_string_lossy().into_owned()));
    }
    for (code, line) in lines_of_a_host() {
        let run = run_line(on(&site, &program::program()), &line, &names);
        assert_eq!(run.code, code, "{line}: {}", run.describe());
    }
    assert!(!site.was_run(), "no tool was run");
}

#[test]
fn every_flag_in_the_help_of_f56c656b_is_in_a_released_command_line() {
    let of_the_desk = [
        of_9a234a5::OF_THE_DESK,
        of_3a19ae31::OF_THE_DESK,
        of_e472cc2a::OF_THE_DESK,
        of_f56c656b::OF_THE_DESK,
    ];
    let of_collect = [
        of_9a234a5::OF_COLLECT,
        of_9a234a5::OF_OTHERS,
        of_3a19ae31::OF_COLLECT,
        of_e472cc2a::OF_COLLECT,
        of_e472cc2a::OF_THE_PROGRAM,
    ];
    let mut lines: Vec<String> = lines_with_help().collect();
    lines.extend(of_the_desk.concat().iter().map(|(_, line)| (*line).to_owned()));
    lines.extend(of_collect.concat().iter().map(|flags| format!("collect {flags}")));
    lines.extend(of_3a19ae31::SANDBOXED.iter().map(|it| format!("{it} --require-sandbox")));
    lines.extend(lines_of_a_host().map(|(_, line)| line));
    for (command, flags) in flags_of_f56c656b() {
        let own = lines.iter().filter(|line| line.split(' ').next() == Some(command));
        let used: BTreeSet<&str> = own.flat_map(|line| line.split(' ')).collect();
        let unused: Vec<&str> = flags.split(' ').filter(|flag| !used.contains(flag)).collect();
        assert!(unused.is_empty(), "no command line of {command} has {unused:?}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn released_collect_command_lines_are_still_accepted() {
    let site = Site::healthy();
    let password = site.home().join("password");
    fs::write(&password, "hunter2\n").unwrap();
    let names = [
        ("PASSWORD", password.to_string_lossy().into_owned()),
        ("OUT", site.out().to_string_lossy().into_owned()),
    ];
    let collect = |line: &str, more: &str| {
        let mut command = Command::new(program::program());
        command
            .current_dir(site.home())
            .env("PATH", site.home().join("bin"))
            .env_remove("ETCDCTL_USER")
            .arg("collect");
        run_line(command, &format!("{line}{more}"), &names)
    };
    let earlier = of_9a234a5::OF_COLLECT.iter().chain(of_3a19ae31::OF_COLLECT);
    for line in earlier.chain(of_e472cc2a::OF_COLLECT) {
        for more in [" --dry-run", " --print-script"] {
            let run = collect(line, more);
            assert!(
                run.code == 0 && !run.stdout.is_empty(),
                "collect {line}{more}: {}",
                run.describe()
            );
        }
    }
    for line in of_9a234a5::OF_OTHERS.iter().chain(of_e472cc2a::OF_THE_PROGRAM) {
        assert_eq!(
            collect(line, " --dry-run").code,
            0,
            "collect {line}: {}",
            collect(line, " --dry-run").describe()
        );
    }
    for (code, line) in of_e472cc2a::OF_A_WATCH {
        let run = collect(line, "");
        assert_eq!(run.code, *code, "collect {line}: {}", run.describe());
    }
    for line in of_9a234a5::WRONG.iter().chain(of_e472cc2a::WRONG) {
        assert_eq!(collect(line, "").code, 2, "collect {line}");
    }
    assert!(!site.was_run() && site.entries_in_out() == 0, "nothing was run and nothing written");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn collect_keeps_its_exit_codes() {
    let site = Site::healthy();
    let exit_code = |flags: &[&str]| site.collect(&[&["--interval", "0s"], flags].concat()).code;
    assert_eq!(exit_code(&[]), 0, "all was obtained");
    assert_eq!(exit_code(&["-o", "/dev/null/none.tar.gz"]), 2, "there is no such folder");
    site.tool("journalctl", "exit 1");
    assert_eq!(exit_code(&[]), 0, "journalctl exits with 1 if it has no lines");
    site.tool("etcdctl", "echo 'Error: etcdserver: mvcc: database space exceeded' >&2; exit 1");
    assert_eq!(exit_code(&[]), 3, "rows are missing");
    site.answer("curl", "etcd_server_has_leader 0\n");
    site.tool(
        "journalctl",
        "echo '2026-11-22T10:00:01+0000 a etcd[9]: open wal error: wal: file not found'",
    );
    assert_eq!(exit_code(&["--fail-on", "warning"]), 1, "something was found");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_second_signal_ends_collect_with_130() {
    let site = Site::healthy();
    // A tool that ignores SIGTERM leaves time for a second signal.
    site.tool("etcdctl", "echo begun >>\"$RAN\"; trap '' TERM; sleep 60; :");
    let run = site.interrupt(&[], &[0, 600]);
    assert_eq!(run.code, 130, "{}", run.describe());
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_printed_script_keeps_its_flags_and_marks_a_bundle_that_is_not_redacted() {
    let site = Site::healthy();
    let script = site.script(&["--interval", "0s", "--redact", "ips", "--drop", "host/*"]);
    let code = |flags: &[&str]| site.shell(&["sh"], &script, flags).output().unwrap().status.code();
    assert_eq!(code(&["-n"]), Some(0));
    assert_eq!(code(&["-n", "--instance", "none"]), Some(2));
    assert_eq!(site.entries_in_out(), 0);
    assert_eq!(code(&[]), Some(0));
    assert!(site.bundle().to_string_lossy().ends_with("_UNREDACTED.tar.gz"));
    assert_eq!(site.manifest().get("to_redact"), Some(&serde_json::json!(["ips"])));
    assert!(!site::names_in(&site.bundle()).iter().any(|name| name.ends_with("/host/df.txt")));
}

#[test]
fn as_a_plugin_of_kubectl_collect_asks_kubectl() {
    let site = Site::healthy();
    let plugin = site.home().join("kubectl-etcd_triage");
    std::os::unix::fs::symlink(fs::canonicalize(program::program()).unwrap(), &plugin).unwrap();
    let plan = |program: &Path| run_line(on(&site, program), "collect --dry-run", &[]).stdout;
    assert!(plan(&plugin).contains("logs/etcd-pod.log"), "{}", plan(&plugin));
    assert!(!plan(&program::program()).contains("logs/etcd-pod.log"));
}
