//! Tests the command line: exit codes, messages and failing outputs.

use std::{
    io::Write,
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
};

use crate::program;

fn program() -> Command {
    command(Path::new(env!("CARGO_BIN_EXE_etcd-triage")))
}

fn command(program: &Path) -> Command {
    #[expect(clippy::disallowed_methods, reason = "the test runs the program")]
    let mut command = Command::new(program);
    command.current_dir(env!("CARGO_MANIFEST_DIR")).stdin(Stdio::null());
    command
}

fn run(arguments: &[&str]) -> Output {
    program().args(arguments).output().expect("the program starts")
}

fn code(output: &Output) -> i32 {
    output.status.code().expect("no signal ends it")
}

fn out(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn err(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn with_stdin(arguments: &[&str], bytes: &[u8]) -> Output {
    let mut child = program()
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    // The program may exit before it has read everything, which closes the pipe.
    let _ = child.stdin.take().expect("a pipe").write_all(bytes);
    child.wait_with_output().expect("it ends")
}

#[expect(clippy::disallowed_methods, reason = "the test makes inputs")]
fn file(folder: &Path, name: &str, bytes: &[u8]) -> PathBuf {
    let path = folder.join(name);
    std::fs::write(&path, bytes).expect("the folder takes a file");
    path
}

const ONE_MEMBER_DOWN: &str = "member 2f1c8a is healthy: got healthy result from http://10.0.0.2:2379\n\
    member 3a77b0 is healthy: got healthy result from http://10.0.0.3:2379\n\
    failed to check the health of member 1d05e4 on http://10.0.0.1:2379: Get http://10.0.0.1:2379/health: dial tcp 10.0.0.1:2379: connection refused\n\
    member 1d05e4 is unreachable: [http://10.0.0.1:2379] are all unreachable\ncluster is healthy\n";

#[test]
fn the_readmes_first_command_ends_with_0_and_says_that_the_cluster_is_healthy() {
    let output = run(&["analyze", "fixtures/cloudos-wal-not-found"]);
    assert_eq!((code(&output), err(&output).as_str()), (0, ""));
    assert!(out(&output).starts_with("HEALTHY: "));
}

#[test]
fn a_truncated_bundle_is_reported_on_the_first_page() {
    #[expect(clippy::disallowed_methods, reason = "the test reads a fixture")]
    let whole =
        std::fs::read("fixtures/lab-quota-3.5.16/input.tar.gz").expect("the fixture is there");
    let report = |bytes: &[u8]| out(&with_stdin(&["analyze", "-"], bytes));
    assert!(!report(&whole).contains("cut off"), "{}", report(&whole));
    let half = report(whole.get(..5000).expect("it is longer"));
    assert!(
        half.starts_with("OUTAGE: ") && half.contains("the archive is cut off or damaged after"),
        "{half}"
    );
}

#[test]
fn an_active_finding_ends_with_1_and_the_threshold_can_be_moved() {
    assert_eq!(code(&with_stdin(&["analyze", "-"], ONE_MEMBER_DOWN.as_bytes())), 1);
    assert_eq!(
        code(&with_stdin(&["analyze", "--fail-on", "critical", "-"], ONE_MEMBER_DOWN.as_bytes())),
        0
    );
    assert_eq!(
        code(&with_stdin(&["analyze", "--fail-on", "never", "-"], ONE_MEMBER_DOWN.as_bytes())),
        0
    );
}

#[test]
fn nothing_understood_ends_with_3_and_is_never_called_healthy() {
    for words in ["", "Dear support, the cluster is broken, see the picture.\n", "\n\n\n"] {
        let output = with_stdin(&["analyze", "--format", "json", "-"], words.as_bytes());
        let diagnosis: serde_json::Value = serde_json::from_str(&out(&output)).unwrap();
        assert_eq!(
            (code(&output), &diagnosis["verdict"]["primary"]),
            (3, &serde_json::Value::Null),
            "{words:?}"
        );
        assert!(diagnosis["undecided"][0]["ask"].as_str().unwrap().contains("etcdctl"));
    }
    let report = out(&with_stdin(&["analyze", "-"], b"hello world\n"));
    assert!(report.contains("no evidence of etcd.\n\nTo find out, run"), "{report}");
}

#[test]
fn an_input_that_cannot_be_opened_exits_with_2_and_is_named() {
    let folder = tempfile::tempdir().unwrap();
    let seven = file(folder.path(), "logs.7z", b"7z\xbc\xaf\x27\x1crest");
    let zip = file(folder.path(), "cut.zip", b"PK\x03\x04 cut off");
    for (input, says) in [
        ("no/such/folder".to_owned(), "cannot open no/such/folder: No such file or directory"),
        (seven.display().to_string(), "unpack it and give the folder"),
        (zip.display().to_string(), "cannot be read as an archive"),
        ("/dev/null".to_owned(), "neither a file nor a folder"),
    ] {
        let output = run(&["analyze", &input]);
        assert_eq!(code(&output), 2, "{input}");
        assert!(
            err(&output).starts_with("etcd-triage: ") && err(&output).contains(says),
            "{input}: {}",
            err(&output)
        );
        assert_eq!(out(&output), "");
    }
}

#[test]
fn an_unreadable_folder_is_not_treated_as_empty() {
    use std::{fs, os::unix::fs::PermissionsExt, os::unix::process::CommandExt};
    let folder = tempfile::tempdir().unwrap();
    let allow = |path: &Path, mode: u32| {
        fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap()
    };
    let (program_copy, inputs) = (folder.path().join("program"), folder.path().join("node"));
    // `cp` makes the copy: a process that another test starts would inherit our open file, and exec
    // would fail with ETXTBSY.
    assert!(
        command(Path::new("cp"))
            .arg(env!("CARGO_BIN_EXE_etcd-triage"))
            .arg(&program_copy)
            .status()
            .unwrap()
            .success()
    );
    fs::create_dir(&inputs).unwrap();
    let log = file(&inputs, "etcd.log", ONE_MEMBER_DOWN.as_bytes());
    allow(folder.path(), 0o755);
    allow(&log, 0);
    let denied = |input: &Path| {
        let mut command = command(&program_copy);
        command.current_dir(folder.path()).arg("analyze").arg(input);
        // Root ignores file permissions.
        if rustix::process::geteuid().is_root() {
            command.uid(65_534).gid(65_534);
        }
        command.output().expect("the program starts")
    };
    for (input, says) in [
        (&log, "Permission denied: run this as root"),
        (&inputs, "Permission denied for all of its files: run this as root"),
    ] {
        let output = denied(input);
        assert_eq!((code(&output), out(&output).as_str()), (2, ""), "{}", err(&output));
        assert!(err(&output).contains(says), "{}", err(&output));
    }
    file(&inputs, "health.txt", ONE_MEMBER_DOWN.as_bytes());
    allow(&inputs.join("health.txt"), 0o644);
    assert_eq!(code(&denied(&inputs)), 1, "what can be read is read");
}

#[test]
fn a_report_never_overwrites_an_input() {
    let folder = tempfile::tempdir().unwrap();
    let log = file(folder.path(), "etcd.log", ONE_MEMBER_DOWN.as_bytes());
    let map = file(folder.path(), "map.json", b"{}");
    let (log, map, inputs) =
        (log.display().to_string(), map.display().to_string(), folder.path().display().to_string());
    // A different spelling of the same path.
    let same = format!("{inputs}/./etcd.log");
    for arguments in [
        &["analyze", &log, "-o", &same][..],
        &["analyze", &inputs, "-o", &log],
        &["analyze", "--each", "Cargo.toml", &log, "-o", &log],
        &["analyze", "Cargo.toml", "--knowledge", &log, "-o", &log],
    ] {
        let output = run(arguments);
        assert_eq!(code(&output), 2, "{arguments:?}");
        assert!(!err(&output).is_empty() && out(&output).is_empty(), "{arguments:?}");
    }
    assert!(
        err(&run(&["analyze", &log, "-o", &same]))
            .contains("would be overwritten: choose another file with -o")
    );
    for to in [&log, &map] {
        let output = run(&["unmask", &log, "--map", &map, "-o", to]);
        assert_eq!(code(&output), 2, "{}", err(&output));
    }
    #[expect(clippy::disallowed_methods, reason = "the test looks at what is left")]
    let left = [&log, &map].map(|path| std::fs::read(path).unwrap());
    assert_eq!(left, [ONE_MEMBER_DOWN.as_bytes(), b"{}"]);
    let new = format!("{inputs}/report.txt");
    assert_eq!(
        code(&run(&["analyze", &inputs, "-o", &new])),
        1,
        "a new file is none of the inputs"
    );
}

#[test]
fn an_output_extension_that_does_not_match_the_format_gets_a_hint() {
    let folder = tempfile::tempdir().unwrap();
    let to = |name: &str| folder.path().join(name).display().to_string();
    let stderr = |name: &str, more: &[&str]| {
        err(&run(&[&["analyze", "fixtures/cloudos-wal-not-found", "-o", &to(name)], more].concat()))
    };
    assert!(
        stderr("r.html", &[])
            .ends_with("r.html will contain plain text: for another format, add --format html\n")
    );
    assert!(stderr("r.json", &[]).contains("--format json"));
    for quiet in [
        stderr("r.txt", &[]),
        stderr("r", &[]),
        stderr("r2.html", &["--format", "html"]),
        stderr("r3.html", &["--format", "text"]),
    ] {
        assert_eq!(quiet, "");
    }
}

#[test]
fn help_and_manual_pages_list_the_exit_codes() {
    for command in ["analyze", "collect"] {
        let help = out(&run(&[command, "--help"]));
        let codes = help.split("Exit codes:").nth(1).unwrap_or_default();
        assert!(
            (0..5).all(|code| codes.contains(&format!("\n  {code}  ")))
                && codes.contains("Examples:"),
            "{help}"
        );
        let page = out(&run(&["man", command]));
        assert!(page.contains(".SH \"EXIT STATUS\"") && page.contains(".SH EXAMPLES"), "{page}");
    }
    assert!(out(&run(&["man"])).contains("EXIT STATUS"));
    let chinese = out(&run(&["--lang", "zh", "analyze", "--help"]));
    assert!(chinese.contains("退出码：") && chinese.contains("示例："), "{chinese}");
}

#[test]
fn a_missing_subcommand_gets_a_hint() {
    let output = run(&["Cargo.toml"]);
    assert_eq!(code(&output), 2);
    assert!(
        err(&output).ends_with("To diagnose Cargo.toml, run: etcd-triage analyze Cargo.toml\n"),
        "{}",
        err(&output)
    );
    assert!(!err(&run(&["analyse", "x"])).contains("To diagnose"));
}

#[test]
fn wrong_usage_ends_with_2_and_a_hint() {
    for arguments in [
        &["analyze"][..],
        &["analyse", "x"],
        &["analyze", "--fromat", "json", "x"],
        &["explain"],
        &["analyze", "-", "-"],
    ] {
        let output = run(arguments);
        assert_eq!((code(&output), out(&output).as_str()), (2, ""), "{arguments:?}");
        assert!(!err(&output).is_empty());
    }
    assert!(err(&run(&["explain", "wal.misssing"])).contains("wal.missing"));
    let output = run(&["--lang", "xx", "rules"]);
    assert!(
        code(&output) == 2 && err(&output).contains("[possible values: en"),
        "{}",
        err(&output)
    );
}

#[test]
fn an_output_that_cannot_be_written_ends_with_4_and_names_it() {
    let input = "fixtures/cloudos-wal-not-found";
    for to in ["/dev/full", "no/such/folder/report.txt"] {
        let output = run(&["analyze", input, "-o", to]);
        assert_eq!(code(&output), 4, "{to}");
        assert!(err(&output).contains(&format!("cannot write to {to}")), "{}", err(&output));
    }
}

#[test]
fn no_command_fails_on_a_closed_pipe() {
    let input = "fixtures/cloudos-wal-not-found";
    for arguments in [
        &["explain", "--cases", "wal.missing"][..],
        &["analyze", "--fail-on", "never", input],
        &["analyze", "--fail-on", "never", "-v", input],
        &["analyze", "--format", "json", "--fail-on", "never", input],
        &["rules"],
        &["inspect", input],
        &["timeline", input],
        &["verify", input],
        &["completions", "bash"],
        &["man"],
        &["man", "collect"],
        &["--help"],
        &["analyze", "--help"],
    ] {
        let mut child = program()
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the program starts");
        drop(child.stdout.take());
        let output = child.wait_with_output().unwrap();
        // With `-v` the program reports its sandbox. A broken pipe must add no message.
        let messages: Vec<String> = err(&output)
            .lines()
            .filter(|line| !line.contains("confined: "))
            .map(str::to_owned)
            .collect();
        assert_eq!((code(&output), messages), (0, Vec::new()), "{arguments:?}");
    }
}

#[test]
fn completions_and_manual_pages_know_every_command() {
    let help = out(&run(&["--help"]));
    let commands: Vec<&str> = help
        .lines()
        .skip_while(|line| *line != "Commands:")
        .skip(1)
        .take_while(|line| !line.is_empty())
        // Skip the continuation lines of a description, which are indented further.
        .filter_map(|line| {
            line.strip_prefix("  ").filter(|line| !line.starts_with(' '))?.split_whitespace().next()
        })
        .filter(|word| *word != "help")
        .collect();
    assert!(commands.contains(&"analyze") && commands.contains(&"man"), "{help}");
    for shell in ["bash", "zsh", "fish"] {
        let script = out(&run(&["completions", shell]));
        assert!(commands.iter().all(|command| script.contains(command)), "{shell}");
    }
    // Returns bash's completions for a command line. An empty result means file completion.
    let script = out(&run(&["completions", "bash"]));
    let offered = |line: &str| {
        let words: Vec<String> = line.split(' ').map(|word| format!("'{word}'")).collect();
        let cursor = words.len() - 1;
        let test = format!(
            "{script}\nCOMP_WORDS=({}); COMP_CWORD={cursor}; _etcd_triage; echo \"${{COMPREPLY[*]}}\"",
            words.join(" ")
        );
        let output = command(Path::new("bash")).args(["-c", &test]).output().expect("bash starts");
        assert_eq!(err(&output), "");
        out(&output).trim_end().to_owned()
    };
    for (line, offers) in [
        ("etcd-triage analyze ", ""),
        ("etcd-triage analyze --format ", "text json markdown html prometheus"),
        ("etcd-triage analyze --format = j", "json"),
        ("etcd-triage analyze --format json a.log ", ""),
        ("etcd-triage analyze -o ", ""),
        ("etcd-triage analyze --fo", "--format"),
        ("etcd-triage explain wal.m", "wal.missing"),
        ("etcd-triage explain wal.missing ", ""),
        ("etcd-triage --lang zh man c", "collect completions"),
        ("etcd-triage collect --ssh-", "--ssh-sudo"),
    ] {
        assert_eq!(offered(line), offers, "{line}");
    }
    assert!(
        offered("etcd-triage ").starts_with("analyze collect watch timeline explain")
            && offered("etcd-triage collect ").contains("--endpoints")
    );
    let folder = tempfile::tempdir().unwrap();
    assert_eq!(code(&run(&["man", "-o", &folder.path().display().to_string()])), 0);
    for command in commands {
        let page = out(&run(&["man", command]));
        assert!(page.contains(".TH") && page.contains("SYNOPSIS"), "{page}");
        assert!(folder.path().join(format!("etcd-triage-{command}.1")).is_file(), "{command}");
    }
    assert!(folder.path().join("etcd-triage.1").is_file());
    assert_eq!(code(&run(&["man", "nothing"])), 2);
}

#[test]
fn colours_are_written_only_when_asked_for_or_to_a_terminal() {
    let escape = |arguments: &[&str]| out(&run(arguments)).contains('\u{1b}');
    let input = "fixtures/cloudos-wal-not-found";
    assert!(!escape(&["analyze", input]));
    assert!(escape(&["analyze", "--color", "always", input]));
    assert!(!escape(&["analyze", "--color", "never", input]));
    assert!(!escape(&["analyze", "--color", "always", "--format", "json", input]));
}

#[test]
fn a_truncated_archive_is_read_in_part_and_the_gap_is_reported() {
    let folder = tempfile::tempdir().unwrap();
    let mut builder = tar::Builder::new(Vec::new());
    for (name, text) in
        [("a/cluster-health.txt", ONE_MEMBER_DOWN.to_owned()), ("a/etcd.log", "x".repeat(20_000))]
    {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        header.set_mode(0o644);
        builder.append_data(&mut header, name, text.as_bytes()).unwrap();
    }
    let whole = builder.into_inner().unwrap();
    let cut = file(folder.path(), "cut.tar", &whole[..6_000]);
    let output = run(&["analyze", "--format", "json", &cut.display().to_string()]);
    let diagnosis: serde_json::Value = serde_json::from_str(&out(&output)).unwrap();
    assert_eq!((code(&output), diagnosis["verdict"]["primary"].as_str()), (1, Some("member.down")));
    let unread = diagnosis["coverage"]["unread"].to_string();
    assert!(unread.contains("etcd.log") && unread.contains("cut off"), "{unread}");
}

#[test]
fn several_inputs_give_one_diagnosis_whatever_their_order() {
    let folder = tempfile::tempdir().unwrap();
    let health =
        file(folder.path(), "health.txt", ONE_MEMBER_DOWN.as_bytes()).display().to_string();
    let log = file(
        folder.path(),
        "etcd.log",
        b"Nov 22 15:46:57 db-1 etcd[1]: open wal error: wal: file not found\n",
    )
    .display()
    .to_string();
    let (one, two) = (
        run(&["analyze", "--format", "json", &health, &log]),
        run(&["analyze", "--format", "json", &log, &health]),
    );
    assert_eq!(out(&one), out(&two));
    let diagnosis: serde_json::Value = serde_json::from_str(&out(&one)).unwrap();
    let path = diagnosis["findings"][0]["evidence"][0]["path"].as_str().unwrap();
    assert!(path == "1/input" || path == "2/input", "{path}");
}

#[test]
fn explain_sends_a_log_line_to_analyze() {
    for line in ["connection refused", "purple elephants"] {
        for (language, advice) in [("en", "give the whole log to"), ("zh", "请把完整日志交给")]
        {
            let said = err(&run(&["explain", "--lang", language, line]));
            assert!(said.contains(&format!("{advice} `etcd-triage analyze`")), "{said}");
        }
    }
}

#[test]
fn explain_knows_codes_and_alerts_and_rules_lists_them() {
    let page = out(&run(&["explain", "quorum.lost"]));
    assert!(
        page.starts_with("# quorum.lost")
            && page.contains("## When this diagnosis can be wrong")
            && !page.contains("## What reports say")
            && !page.contains("## Cases")
    );
    let with_cases = out(&run(&["explain", "quorum.lost", "--cases"]));
    let added = with_cases.strip_prefix(&page).expect("the page comes first");
    assert!(added.starts_with("\n## What reports say") && added.contains("## Cases"), "{added}");
    assert_eq!(out(&run(&["explain", "etcdNoLeader"])), page);
    let rules = out(&run(&["rules"]));
    assert!(
        etcd_triage::rules::RULES.iter().all(|entry| rules.contains(entry.code.as_str())),
        "{rules}"
    );
}

#[test]
fn explain_says_whether_the_evidence_shows_the_diagnosis() {
    let input = "fixtures/lab-disk-full-3.5.1";
    let headings = |page: &str| -> Vec<String> {
        page.lines().filter_map(|line| line.strip_prefix("## ")).map(str::to_owned).collect()
    };
    let shown = out(&run(&["explain", "disk.full", input]));
    assert!(shown.starts_with("# disk.full\n\nThe evidence shows this: "), "{shown}");
    assert_eq!(headings(&shown)[..2], ["What it means", "What to do"]);
    let absent = out(&run(&["explain", "data.lost", input]));
    assert!(absent.contains("The evidence does not show this diagnosis."), "{absent}");
    assert_eq!(headings(&absent)[..3], ["What it means", "How to confirm it", "What to do"]);
    assert!(absent.contains(&format!("etcd-triage explain replace-member {input}\n")), "{absent}");
}

#[test]
fn explain_leads_from_a_symptom_to_its_cause_and_tells_a_fault_that_is_over() {
    let input = "fixtures/kubectl-logs-permission-3.4.23";
    let symptom = out(&run(&["explain", "member.down", input]));
    let (top, _) = symptom.split_once("\n## ").unwrap();
    assert!(top.contains(&format!("`etcd-triage explain config.permission {input}`")), "{top}");
    let over = out(&run(&["explain", "quorum.lost", "fixtures/live-outage-that-is-over-3.5.30"]));
    let (_, below) = over.split_once("## What to do when it is over\n").unwrap();
    assert!(below.contains("## What to do if it comes back\n"), "{over}");
}

#[test]
fn only_the_text_report_passes_its_inputs_on_to_explain() {
    let input = "fixtures/lab-snap-corrupt-3.5.1";
    let passes_on = |format: &str| {
        let report = out(&run(&["analyze", "--format", format, input]));
        let mut commands = report.split("etcd-triage explain ").skip(1);
        commands.any(|rest| rest.lines().next().is_some_and(|line| line.contains(input)))
    };
    assert_eq!(["text", "markdown", "html", "json"].map(passes_on), [true, false, false, false]);
}

/// Runs the program in a 72-column terminal, types `typed`, and returns the screen text.
fn on_terminal(arguments: &str, typed: &[u8]) -> String {
    let line = format!("stty cols 72; '{}' {arguments}", env!("CARGO_BIN_EXE_etcd-triage"));
    let mut child = command(Path::new("script"))
        .args(["-qec", &line, "/dev/null"])
        .env_remove("LC_ALL")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("script starts");
    child.stdin.take().expect("a pipe").write_all(typed).expect("it reads");
    let shown = out(&child.wait_with_output().expect("it ends")).replace('\r', "");
    anstream::adapter::strip_str(&shown).to_string()
}

#[test]
#[ignore = "needs script: tests/run runs it"]
fn a_page_fits_the_terminal_and_says_how_to_fill_it_in() {
    let hint = "fills in their commands: `etcd-triage explain disk.full INPUT`";
    let page = out(&run(&["explain", "disk.full"]));
    assert!(page.starts_with("# disk.full\n") && page.contains(hint), "{page}");
    let shown = on_terminal("explain disk.full", b"");
    let is_command = |line: &&str| line.starts_with("     ");
    assert!(
        shown.lines().filter(|line| !is_command(line)).all(|line| line.chars().count() <= 72),
        "{shown}"
    );
    assert!(
        shown.lines().any(|line| line.trim() == "du -axh <MOUNT> 2>/dev/null | sort -h | tail -30"),
        "{shown}"
    );
    assert!(shown.starts_with("disk.full\n") && !shown.contains("\n#"), "{shown}");
    let filled = out(&run(&["explain", "disk.full", "fixtures/lab-disk-full-3.5.1"]));
    assert!(!filled.contains("With evidence,"), "{filled}");
}

#[test]
#[ignore = "needs script: tests/run runs it"]
fn reading_from_a_terminal_explains_how_to_end_the_input() {
    let shown = on_terminal("analyze -", format!("{ONE_MEMBER_DOWN}\u{4}").as_bytes());
    assert!(
        shown.contains("Paste the text, then press Ctrl-D.") && !shown.contains("reading:"),
        "{shown}"
    );
    assert!(shown.contains("OUTAGE") || shown.contains("DEGRADED"), "{shown}");
}

#[test]
fn inspect_lists_the_contents_without_a_verdict() {
    let text = out(&run(&["inspect", "--hashes", "fixtures/cloudos-wal-not-found-files"]));
    assert!(
        text.contains("layout loose, 4 entries")
            && text.contains("metrics-fsync.txt")
            && text.contains("crc32"),
        "{text}"
    );
    assert!(text.contains("journalctl -u kube-proxy | grep unhealthy (0 lines)"), "{text}");
    assert!(!text.contains("healthy.transient"));
}

#[test]
fn inspect_lists_log_messages_on_request() {
    let inspect = |flags: &[&str]| {
        out(&run(&[&["inspect", "fixtures/cloudos-wal-not-found-files"], flags].concat()))
    };
    assert!(
        inspect(&["--messages"]).contains("    wal-file-not-found: 1×, last in line "),
        "{}",
        inspect(&["--messages"])
    );
    assert!(!inspect(&[]).contains("wal-file-not-found"));
}

#[test]
#[ignore = "slow: tests/run quick runs it"]
fn verify_passes_on_all_fixtures() {
    let output = command(&program::program())
        .args(["verify", "--strict", "fixtures"])
        .output()
        .expect("the program starts");
    assert_eq!(code(&output), 0, "{}", out(&output));
}

#[test]
fn verify_passes_on_a_sample_of_the_fixtures() {
    for fixture in crate::fixtures::sample() {
        let output = run(&["verify", "--strict", &fixture.display().to_string()]);
        assert_eq!(code(&output), 0, "{}", out(&output));
    }
}

#[test]
fn verify_reports_a_changed_result() {
    let folder = tempfile::tempdir().unwrap();
    file(folder.path(), "input.txt", ONE_MEMBER_DOWN.as_bytes());
    assert_eq!(
        code(&run(&["verify", "--bless", &folder.path().display().to_string()])),
        2,
        "without provenance.md it is no fixture"
    );
    file(folder.path(), "provenance.md", b"# made by a test\n");
    let path = folder.path().display().to_string();
    assert_eq!(code(&run(&["verify", &path])), 2, "nothing is expected yet");
    assert_eq!(code(&run(&["verify", "--bless", &path])), 0);
    assert_eq!(code(&run(&["verify", &path])), 0);
    file(folder.path(), "input.txt", ONE_MEMBER_DOWN.replace("10.0.0.1", "10.0.0.9").as_bytes());
    let output = run(&["verify", &path]);
    assert_eq!(code(&output), 1);
    assert!(
        out(&output).contains("findings[member.down 10.0.0.1]")
            && out(&output).contains("got nothing"),
        "{}",
        out(&output)
    );
}

#[test]
fn the_help_of_deep_says_that_writes_wait() {
    let help = |language| {
        out(&run(&["--lang", language, "collect", "--help"])).split_whitespace().collect::<String>()
    };
    assert!(help("en").contains("itswriteswaitmeanwhile"), "{}", help("en"));
    assert!(help("zh").contains("写入会被阻塞"), "{}", help("zh"));
}

#[test]
fn a_printed_script_warns_of_the_flags_that_it_cannot_apply() {
    let warning = |flags: &[&str]| {
        let output = program().args(["collect", "--print-script"]).args(flags).output().unwrap();
        assert!(output.status.success() && output.stdout.starts_with(b"#!"));
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    for flag in ["--redact=ips", "--preview"] {
        assert!(warning(&[flag]).contains("collect --from BUNDLE"));
    }
    assert_eq!(warning(&["--drop", "journal/*"]), "");
    assert_eq!(warning(&[]), "");
}

#[test]
fn explain_says_what_the_verdict_in_a_last_line_means() {
    for (word, english, chinese) in [
        ("healthy", "healthy: the evidence shows no fault", "没有发现故障"),
        ("healthy.transient", "healthy.transient: there was a fault", "出现过故障"),
        ("undecided", "undecided: the evidence is not enough", "不足以确定原因"),
    ] {
        for (language, meaning) in [("en", english), ("zh", chinese)] {
            let output = run(&["explain", word, "--lang", language]);
            assert_eq!(code(&output), 2);
            assert!(err(&output).contains(meaning), "{}", err(&output));
        }
    }
}
