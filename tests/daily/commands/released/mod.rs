//! Tests compatibility with earlier releases: the library API, command lines and their exit codes,
//! the schema, and stored bundles. Each released commit has a folder in `tests/released/`, which is
//! never changed to suit a later release.

#![expect(
    clippy::disallowed_methods,
    reason = "these tests run the program, and look at what it wrote"
)]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

mod answers;
mod command_lines;
mod items;
mod schema;
mod stored_files;
mod times_in_evidence;
mod times_of_collection;

#[path = "../../../released/9a234a5"]
mod commit_9a234a5 {
    pub(super) mod command_lines;
    pub(super) mod library;
}
#[path = "../../../released/3a19ae31"]
mod commit_3a19ae31 {
    pub(super) mod command_lines;
}
#[path = "../../../released/e472cc2a"]
mod commit_e472cc2a {
    pub(super) mod command_lines;
}
#[path = "../../../released/f56c656b"]
mod commit_f56c656b {
    pub(super) mod answers;
    pub(super) mod command_lines;
    pub(super) mod names;
    pub(super) mod times_in_evidence;
    pub(super) mod times_of_collection;
}

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use etcd_triage::diagnosis::{Code, Confidence, Kinship, State, Wellbeing, rank};
use serde_json::{Value, json};

use self::commit_9a234a5::library;
use crate::page_cases::{self, PageCase};
use crate::site::{self, Run, Site};

/// The released commits, oldest first. Two have version 0.1.0, and the others 0.2.0 and 0.3.0.
const RELEASES: [&str; 4] = ["9a234a5", "3a19ae31", "e472cc2a", "f56c656b"];

/// Bundles that the releases wrote from real clusters, with the number of members and the cause.
const BUNDLES: [(&str, usize, &str); 17] = [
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
    ("f56c656b/cases/broken/input.tar.gz", 3, "config.invalid"),
    ("f56c656b/emptied.tar.gz", 3, "data.lost"),
    ("f56c656b/redacted.tar.gz", 3, "healthy"),
    ("f56c656b/repaired.tar.gz", 3, "healthy.transient"),
    ("f56c656b/restored.tar.gz", 3, "healthy.transient"),
    ("f56c656b/script.tar.gz", 3, "member.down"),
    ("f56c656b/watched.tar.gz", 3, "cpu.starvation"),
];

/// The files that the command lines of f56c656b name.
const FILES_OF_F56C656B: [(&str, &str); 10] = [
    ("BUNDLE", "f56c656b/redacted.tar.gz"),
    ("WATCHED", "f56c656b/watched.tar.gz"),
    ("BROKEN", "f56c656b/cases/broken/input.tar.gz"),
    ("SCRIPT", "f56c656b/script.tar.gz"),
    ("REPAIRED", "f56c656b/repaired.tar.gz"),
    ("RESTORED", "f56c656b/restored.tar.gz"),
    ("EMPTIED", "f56c656b/emptied.tar.gz"),
    ("FOREIGN", "9a234a5/nospace.tar.gz"),
    ("UNDATED", "f56c656b/watch.service"),
    ("RELEASE", "f56c656b"),
];

/// A local URL for a watch. It is never contacted, because the tools are fakes.
const LOCAL_URL: &str = "http://127.0.0.1:9";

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

/// Returns the placeholders for stored `files`, and `OUT` for the folder `out`.
fn placeholders<'n>(files: &[(&'n str, &str)], out: &Path) -> Vec<(&'n str, String)> {
    let paths = files.iter().map(|(name, file)| (*name, path(file)));
    paths.chain([("OUT", out.to_string_lossy().into_owned())]).collect()
}

/// Returns a command without arguments that runs `program` in the site's folder, with its tools.
fn on(site: &Site, program: &Path) -> Command {
    let model = site.command(site::URL, &[]);
    let mut command = Command::new(program);
    command.env_clear().envs(model.get_envs().filter_map(|(name, value)| Some((name, value?))));
    command.current_dir(site.home()).stdin(Stdio::null());
    command
}

/// Parses output with one JSON record a line.
fn records(run: &Run) -> Vec<Value> {
    run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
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
        ("f56c656b/redacted.tar.gz", "f56c656b/redacted.map.json"),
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
    let read = |file: &str| serde_json::from_slice::<Value>(&fs::read(file).unwrap()).unwrap();
    for (name, known, pseudonym) in [
        ("9a234a5/healthy", "10.0.0.2", "240.0.0.101"),
        ("3a19ae31/redacted", "10.0.0.2", "240.0.0.101"),
        ("e472cc2a/redacted", "10.0.0.2", "240.0.0.101"),
        ("f56c656b/redacted", "10.77.0.12", "240.100.0.101"),
    ] {
        // The new host sorts before the known ones, so a numbering from the start would collide.
        let line = format!("db-0 etcd[7]: dial tcp 10.0.0.9:2380 from {known} (db-2)");
        let site = Site::healthy();
        site.tool("journalctl", &format!("echo '2026-11-22T16:09:10+0000 {line}'"));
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
        assert!(
            masked.contains(&format!("from {pseudonym} ")) && !masked.contains("db-"),
            "{masked}"
        );
        fs::write(&log, masked).unwrap();
        let back = site::run(&["unmask", "--map", &map, &log]);
        assert!(back.stdout.contains(&line), "{name}: {}", back.describe());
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

#[test]
fn each_prints_the_fields_that_it_had() {
    let run = site::run(&["analyze", "--each", &path("3a19ae31/member-down.zip"), &path("none")]);
    let lines = records(&run);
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
        let broken = schema::breaking_changes(
            &schema::released(commit, "diagnosis"),
            &schema::current("diagnosis"),
            "",
        );
        assert!(
            broken.is_empty(),
            "docs/diagnosis.schema.json broke what {commit} released:\n{}",
            broken.join("\n")
        );
    }
    // Check that each kind of breaking change is detected.
    for (place, value) in [
        ("/properties/id", Value::Null),
        ("/$defs/finding/required", json!(["code"])),
        ("/$defs/severity/enum", json!(["critical", "info"])),
        ("/$defs/member/properties/db_bytes", json!({ "type": "string" })),
        ("/properties/input/properties/layout/enum", json!(["bundle"])),
    ] {
        let mut present = schema::current("diagnosis");
        *present.pointer_mut(place).unwrap() = value;
        for commit in RELEASES {
            assert!(
                !schema::breaking_changes(&schema::released(commit, "diagnosis"), &present, "")
                    .is_empty(),
                "a change at {place} is not seen"
            );
        }
    }
}

#[test]
fn the_schemas_of_records_changed_by_addition_only() {
    for (commit, name) in [
        ("e472cc2a", "each"),
        ("f56c656b", "each"),
        ("f56c656b", "timeline"),
        ("f56c656b", "lines"),
    ] {
        let broken =
            schema::breaking_changes(&schema::released(commit, name), &schema::current(name), "");
        assert_eq!(broken, Vec::<String>::new(), "{name} of {commit}");
    }
    for (name, place, value, is_break) in [
        ("timeline", "/properties/kind/oneOf/0/const", json!("boot"), true),
        ("timeline", "/properties/kind/oneOf/0/description", json!("Other words."), false),
        ("lines", "/oneOf/0/properties/time/type", json!("integer"), true),
        ("lines", "/oneOf/0/description", json!("Other words."), false),
    ] {
        let mut present = schema::current(name);
        *present.pointer_mut(place).unwrap() = value;
        let broken = schema::breaking_changes(&schema::released("f56c656b", name), &present, "");
        assert_eq!(!broken.is_empty(), is_break, "{name} at {place}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_reader_of_each_release_understands_every_diagnosis() {
    let readers = RELEASES
        .map(|commit| jsonschema::validator_for(&schema::relaxed(commit, "diagnosis")).unwrap());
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
