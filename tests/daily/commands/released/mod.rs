//! Tests compatibility with earlier releases: the library API, command lines and their exit codes,
//! the schema, and stored bundles. Each released commit has a folder in `tests/released/`, which is
//! never changed to suit a later release.

#![expect(
    clippy::disallowed_methods,
    reason = "these tests run the program, and look at what it wrote"
)]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

#[path = "../../../released/9a234a5/command_lines.rs"]
mod command_lines;
mod items;
#[path = "../../../released/3a19ae31/command_lines.rs"]
mod later_command_lines;
#[path = "../../../released/9a234a5/library.rs"]
mod library;
mod schema;
mod stored_files;
#[path = "../../../released/e472cc2a/command_lines.rs"]
mod third_command_lines;

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use etcd_triage::diagnosis::{Code, Confidence, Kinship, State, Wellbeing, rank};
use serde_json::{Value, json};

use crate::page_cases::{self, PageCase};
use crate::program;
use crate::site::{self, Run, Site};

/// The released commits, oldest first. Two have version 0.1.0, and the third is 0.2.0.
const RELEASES: [&str; 3] = ["9a234a5", "3a19ae31", "e472cc2a"];

/// Bundles that the releases wrote from real clusters, with the number of members and the cause.
const BUNDLES: [(&str, usize, &str); 10] = [
    ("9a234a5/healthy.tar.gz", 3, "healthy"),
    ("9a234a5/nospace.tar.gz", 1, "db.quota-exceeded"),
    ("3a19ae31/cases/nospace/input.tar.gz", 3, "db.quota-exceeded"),
    ("3a19ae31/member-down.zip", 3, "member.down"),
    ("3a19ae31/redacted.tar.gz", 3, "healthy"),
    ("3a19ae31/script.tar.gz", 3, "member.down"),
    ("e472cc2a/cases/stopped/input.tar.gz", 3, "member.down"),
    ("e472cc2a/redacted.tar.gz", 3, "healthy"),
    ("e472cc2a/script.tar.gz", 3, "member.down"),
    ("e472cc2a/watched.tar.gz", 3, "cpu.starvation"),
];

fn path(name: &str) -> String {
    stored(name).to_string_lossy().into_owned()
}

fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(name)
}

/// Runs `command` with the space-separated arguments in `line`, after replacing the placeholders in
/// `names`.
fn run_line(mut command: Command, line: &str, names: &[(&str, String)]) -> Run {
    let word = |word: &str| {
        names.iter().fold(word.to_owned(), |word, (name, path)| word.replace(name, path))
    };
    command.args(line.split(' ').map(word)).stdin(Stdio::null());
    Run::of(&command.output().unwrap())
}

#[test]
fn a_program_written_against_the_library_compiles_and_works() {
    let healthy = library::diagnose(&stored("9a234a5/healthy.tar.gz")).unwrap();
    let full = library::diagnose(&stored("9a234a5/nospace.tar.gz")).unwrap();
    // The one active finding is the note that this cluster's client port needs no login.
    assert!(healthy.findings.iter().any(|it| it.numbers.contains_key("setting_open_port")));
    assert!(
        library::summary(&healthy).starts_with("healthy: fine, sure: true, 1 active, not critical"),
        "{}",
        library::summary(&healthy)
    );
    assert!(
        library::summary(&full).starts_with("db.quota-exceeded: page somebody"),
        "{}",
        library::summary(&full)
    );
    assert!(library::changes(&full, &full).is_empty());
    assert!(library::changes(&healthy, &full).iter().any(|line| line.starts_with("primary: ")));
    let [text, json, markdown, html] = library::reports(&full).unwrap();
    assert!(
        text.contains("db.quota-exceeded")
            && markdown.contains("db.quota-exceeded")
            && html.starts_with("<!DOCTYPE html>")
    );
    assert_eq!(serde_json::from_str::<Value>(&json).unwrap()["id"], full.id.as_str());
    let text = "member 2f1c8a is healthy: got healthy result from http://10.0.0.2:2379\n\
                member 3a77b0 is healthy: got healthy result from http://10.0.0.3:2379\n\
                failed to check the health of member 1d05e4 on http://10.0.0.1:2379: Get http://10.0.0.1:2379/health: dial tcp 10.0.0.1:2379: connection refused\n\
                member 1d05e4 is unreachable: [http://10.0.0.1:2379] are all unreachable\ncluster is healthy\n";
    assert!(
        library::summary(&library::diagnose_text("health.txt", text).unwrap())
            .starts_with("member.down: ")
    );
    assert!(library::diagnose(&stored("none")).is_err());
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn bundles_that_a_release_wrote_are_read_whole_and_mean_the_same() {
    for (name, members, cause) in BUNDLES {
        let diagnosis = site::analyze(&stored(name));
        assert_eq!(diagnosis["input"]["layout"], "bundle", "{name}");
        assert_eq!(diagnosis["verdict"]["primary"], cause, "{name}");
        assert_eq!(
            diagnosis["members"].as_array().map(Vec::len),
            Some(members),
            "{name}: {}",
            diagnosis["members"]
        );
        assert_eq!(diagnosis["coverage"]["unread"], json!([]), "{name}");
        let inspected = site::run(&["inspect", "--hashes", &stored(name).to_string_lossy()]);
        assert!(
            inspected.code == 0 && !inspected.stdout.contains("altered"),
            "{name}: {}",
            inspected.describe()
        );
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_bundle_of_a_release_is_packed_again() {
    for (name, _, cause) in BUNDLES {
        let site = Site::healthy();
        let run = site.collect(&["--from", &path(name)]);
        assert!(run.stdout.contains(cause), "{name}: {}", run.describe());
        assert_eq!(
            site::analyze(&site.bundle())["id"],
            site::analyze(&stored(name))["id"],
            "{name}"
        );
    }
}

#[test]
fn a_released_map_puts_the_real_names_back() {
    let out = tempfile::tempdir().unwrap();
    let report = out.path().join("report.txt").to_string_lossy().into_owned();
    for (bundle, map) in [
        ("9a234a5/healthy.tar.gz", "9a234a5/healthy.map.json"),
        ("3a19ae31/redacted.tar.gz", "3a19ae31/redacted.map.json"),
        ("e472cc2a/redacted.tar.gz", "e472cc2a/redacted.map.json"),
    ] {
        assert_eq!(site::run(&["analyze", "-v", "-o", &report, &path(bundle)]).code, 0);
        assert!(!fs::read_to_string(&report).unwrap().contains("db-2"), "{bundle}");
        let run = site::run(&["unmask", "--map", &path(map), &report]);
        assert!(
            ["db-1", "db-2", "db-3"].iter().all(|name| run.stdout.contains(name)),
            "{map}: {}",
            run.describe()
        );
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_released_map_keeps_its_pseudonyms_and_gains_new_ones() {
    // The new host sorts before the known ones, so a numbering from the start would collide.
    const LINE: &str = "db-0 etcd[7]: dial tcp 10.0.0.9:2380 from 10.0.0.2 (db-2)";
    let read = |file: &str| serde_json::from_slice::<Value>(&fs::read(file).unwrap()).unwrap();
    for name in ["9a234a5/healthy", "3a19ae31/redacted", "e472cc2a/redacted"] {
        let site = Site::healthy();
        site.tool("journalctl", &format!("echo '2026-11-22T16:09:10+0000 {LINE}'"));
        let [map, log] = ["map.json", "etcd.log"]
            .map(|name| site.home().join(name).to_string_lossy().into_owned());
        fs::copy(stored(&format!("{name}.map.json")), &map).unwrap();
        let old = read(&map);
        let run = site.collect(&["--interval", "0s", "--redact", "ips,hosts,names", "--map", &map]);
        assert_eq!(run.code, 0, "{name}: {}", run.describe());

        let new = read(&map);
        for (table, entries) in old.as_object().unwrap() {
            for (real, pseudonym) in entries.as_object().into_iter().flatten() {
                assert_eq!(&new[table][real], pseudonym, "{name}: {real}");
            }
        }
        let masked = site.text("journal/etcd.log");
        for added in [&new["hosts"]["db-0"], &new["addresses"]["10.0.0.9"]] {
            assert!(!old.to_string().contains(&added.to_string()), "{name}: {added} is taken");
            assert!(added.as_str().is_some_and(|it| masked.contains(it)), "{name}: {masked}");
        }
        assert!(masked.contains("from 240.0.0.101 ") && !masked.contains("db-"), "{masked}");
        fs::write(&log, masked).unwrap();
        let back = site::run(&["unmask", "--map", &map, &log]);
        assert!(back.stdout.contains(LINE), "{name}: {}", back.describe());
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn stored_cases_with_the_same_conclusion_pass_and_show_what_changed() {
    for (case, change) in [
        ("etcd-diagnosis-slow-disk-3.5.16", "findings[version.known-bug "),
        ("troubleshoot-quota-3.5.16", "findings[version.known-bug "),
        ("lab-mistaken-certificate-3.3.25", "findings[tls.bad-cert etcd-b].count: expected 15470"),
        ("lab-cpu-quota-3.4.23", "undecided: expected [\"disk.slow-fsync\"]"),
    ] {
        let case = path(&format!("9a234a5/cases/{case}"));
        for (flags, code, word) in [(&[][..], 0, "same "), (&["--strict"], 1, "DIFFERS ")] {
            let run = site::run(&[&["verify", &case], flags].concat());
            assert!(
                run.code == code && run.stdout.starts_with(word) && run.stdout.contains(change),
                "{}",
                run.describe()
            );
        }
    }
}

#[test]
fn a_stored_case_with_a_corrected_finding_fails() {
    // 9a234a5 reported leader changes in a cluster that had only one term.
    let run = site::run(&["verify", &path("9a234a5/cases/lab-heartbeat-unequal-3.5.16")]);
    assert!(
        run.code == 1 && run.stdout.contains("findings[leader.flapping]: expected {"),
        "{}",
        run.describe()
    );
}

#[test]
fn bless_stores_changed_details_too() {
    let copy = tempfile::tempdir().unwrap();
    for file in
        fs::read_dir(stored("9a234a5/cases/troubleshoot-quota-3.5.16")).unwrap().map(Result::unwrap)
    {
        fs::copy(file.path(), copy.path().join(file.file_name())).unwrap();
    }
    let verify = |flag: &str| site::run(&["verify", flag, &copy.path().to_string_lossy()]).code;
    assert_eq!([verify("--strict"), verify("--bless"), verify("--strict")], [1, 0, 0]);
}

/// Runs the command lines in order, with a new folder as `OUT`, and checks their exit codes.
fn assert_exit_codes(lines: &[(i32, &str)], files: &[(&str, &str)]) {
    let out = tempfile::tempdir().unwrap();
    let mut names: Vec<_> = files.iter().map(|(name, file)| (*name, path(file))).collect();
    names.push(("OUT", out.path().to_string_lossy().into_owned()));
    for (code, line) in lines {
        let run = run_line(Command::new(program::program()), line, &names);
        assert_eq!(run.code, *code, "{line}: {}", run.describe());
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn analysis_command_lines_of_the_first_release_keep_their_exit_codes() {
    let files = [
        ("BUNDLE", "9a234a5/healthy.tar.gz"),
        ("FULL", "9a234a5/nospace.tar.gz"),
        ("MAP", "9a234a5/healthy.map.json"),
    ];
    assert_exit_codes(command_lines::OF_THE_DESK, &files);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn command_lines_of_the_second_release_keep_their_exit_codes() {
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
        &later_command_lines::OF_THE_DESK.iter().copied().map(corrected).collect::<Vec<_>>(),
        &files,
    );
    assert_exit_codes(&[(3, "analyze --upgrade-to 3.6 RELEASE/knowledge.tsv")], &files);
    for command in later_command_lines::SANDBOXED {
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
fn command_lines_of_the_third_release_keep_their_exit_codes() {
    let files = [
        ("BUNDLE", "e472cc2a/redacted.tar.gz"),
        ("WATCHED", "e472cc2a/watched.tar.gz"),
        ("STOPPED", "e472cc2a/cases/stopped/input.tar.gz"),
        ("SCRIPT", "e472cc2a/script.tar.gz"),
        ("RELEASE", "e472cc2a"),
    ];
    assert_exit_codes(third_command_lines::OF_THE_DESK, &files);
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
    let earlier = command_lines::OF_COLLECT.iter().chain(later_command_lines::OF_COLLECT);
    for line in earlier.chain(third_command_lines::OF_COLLECT) {
        for more in [" --dry-run", " --print-script"] {
            let run = collect(line, more);
            assert!(
                run.code == 0 && !run.stdout.is_empty(),
                "collect {line}{more}: {}",
                run.describe()
            );
        }
    }
    for line in command_lines::OF_OTHERS.iter().chain(third_command_lines::OF_THE_PROGRAM) {
        assert_eq!(
            collect(line, " --dry-run").code,
            0,
            "collect {line}: {}",
            collect(line, " --dry-run").describe()
        );
    }
    for (code, line) in third_command_lines::OF_A_WATCH {
        let run = collect(line, "");
        assert_eq!(run.code, *code, "collect {line}: {}", run.describe());
    }
    for line in command_lines::WRONG.iter().chain(third_command_lines::WRONG) {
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
fn each_prints_the_fields_that_it_had() {
    let run = site::run(&["analyze", "--each", &path("3a19ae31/member-down.zip"), &path("none")]);
    let lines: Vec<Value> =
        run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(lines[0]["given"], path("3a19ae31/member-down.zip"));
    assert_eq!(
        (&lines[0]["exit"], &lines[0]["diagnosis"]["verdict"]["primary"]),
        (&json!(1), &json!("member.down"))
    );
    assert!(lines[1]["exit"] == 2 && lines[1]["error"].is_string(), "{}", run.describe());
}

#[test]
fn findings_that_a_custom_kinship_marks_as_planned_leave_the_verdict_healthy() {
    struct Planned(bool);
    impl Kinship for Planned {
        fn explains(&self, _: Code) -> &'static [Code] {
            &[]
        }
        fn says_why(&self, _: Code) -> bool {
            false
        }
        fn concerns_all(&self, _: Code) -> bool {
            false
        }
        fn is_planned(&self, _: Code) -> bool {
            self.0
        }
    }
    let mut findings = library::diagnose(&stored("3a19ae31/member-down.zip")).unwrap().findings;
    findings.iter_mut().for_each(|finding| finding.state = State::Recovered);
    let wellbeing = Wellbeing { healthy: Some(Confidence::High), ..Wellbeing::default() };
    let verdicts =
        [true, false].map(|planned| rank(findings.clone(), &wellbeing, &Planned(planned)).primary);
    assert_eq!(verdicts, [Some(Code::HEALTHY), Some(Code::TRANSIENT)]);
}

#[test]
fn the_schema_changed_by_addition_only() {
    for commit in RELEASES {
        let broken = schema::breaking_changes(&schema::released(commit), &schema::current(), "");
        assert!(
            broken.is_empty(),
            "docs/diagnosis.schema.json broke what {commit} released:\n{}",
            broken.join("\n")
        );
    }
    let [released, present] =
        ["tests/released/e472cc2a/each.schema.json", "docs/each.schema.json"].map(schema::read);
    assert_eq!(schema::breaking_changes(&released, &present, ""), Vec::<String>::new());
    // Check that each kind of breaking change is detected.
    for (place, value) in [
        ("/properties/id", Value::Null),
        ("/$defs/finding/required", json!(["code"])),
        ("/$defs/severity/enum", json!(["critical", "info"])),
        ("/$defs/member/properties/db_bytes", json!({ "type": "string" })),
        ("/properties/input/properties/layout/enum", json!(["bundle"])),
    ] {
        let mut present = schema::current();
        *present.pointer_mut(place).unwrap() = value;
        for commit in RELEASES {
            assert!(
                !schema::breaking_changes(&schema::released(commit), &present, "").is_empty(),
                "a change at {place} is not seen"
            );
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_reader_of_each_release_understands_every_diagnosis() {
    let readers =
        RELEASES.map(|commit| jsonschema::validator_for(&schema::relaxed(commit)).unwrap());
    let complaints = |of: &str, json: &Value| {
        readers
            .iter()
            .flat_map(|reader| reader.iter_errors(json))
            .map(|e| format!("{of}: {}: {e}", e.instance_path()))
            .collect::<Vec<_>>()
    };
    let mut all = Vec::new();
    for (name, ..) in BUNDLES {
        all.extend(complaints(name, &site::analyze(&stored(name))));
    }
    let full = path("3a19ae31/cases/nospace/input.tar.gz");
    for (flag, field) in [("--why", "why"), ("--upgrade-to=3.6", "upgrade")] {
        let json: Value =
            serde_json::from_str(&site::run(&["analyze", "--format", "json", flag, &full]).stdout)
                .unwrap();
        assert!(json[field].is_object(), "{flag}");
        all.extend(complaints(flag, &json));
    }
    for PageCase { rule, diagnosis, .. } in page_cases::all() {
        let file = rule.code.as_str();
        all.extend(complaints(file, &serde_json::to_value(diagnosis).unwrap()));
    }
    assert!(all.is_empty(), "{}", all.join("\n"));
    let mut with_more = site::analyze(&stored("9a234a5/nospace.tar.gz"));
    with_more["findings"][0]["surprise"] = json!(1);
    assert!(readers.iter().all(|reader| reader.is_valid(&with_more)), "what is new is passed over");
    with_more["findings"][0]["severity"] = json!("fatal");
    assert!(
        !readers.iter().any(|reader| reader.is_valid(&with_more)),
        "what changed its meaning is not"
    );
}
