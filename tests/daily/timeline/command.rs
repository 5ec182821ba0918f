//! Tests the verb `timeline` as a user runs it, and the events that reports tell.

#![expect(clippy::disallowed_methods, reason = "the test makes inputs and runs the program")]

use std::{env, fs, path::Path, process::Command};

use etcd_triage::{diagnosis::StoryKind, text::is_hostile};
use serde_json::Value;
use tempfile::TempDir;
use unicode_width::UnicodeWidthStr;

use crate::{made_up_log::MadeUpLog, program::program};

const PROJECT: &str = env!("CARGO_MANIFEST_DIR");

struct Printed {
    code: i32,
    out: String,
    err: String,
}

fn run(folder: impl AsRef<Path>, line: &str) -> Printed {
    let mut command = Command::new(program());
    command.current_dir(folder).env("LC_ALL", "C").args(line.split_whitespace());
    let output = command.output().expect("the program starts");
    let text = |bytes| String::from_utf8(bytes).expect("the output is UTF-8");
    let code = output.status.code().expect("no signal ends it");
    Printed { code, out: text(output.stdout), err: text(output.stderr) }
}

/// Writes the logs of three members to `in/`. The disk of db-2 stalls, and later db-3 restarts.
fn cluster(file: &str) -> TempDir {
    let folder = TempDir::new().expect("a folder");
    let logs = [
        MadeUpLog::of(1),
        MadeUpLog::of(2).slow_fsyncs(&[1000, 1004], "3s"),
        MadeUpLog::of(3).stop(2000).start(2010),
    ];
    for (n, log) in (1..).zip(logs) {
        let node = folder.path().join(format!("in/nodes/db-{n}/journal"));
        fs::create_dir_all(&node).expect("a folder");
        fs::write(node.join(file), log.compactions(3600).text()).expect("a file");
    }
    folder
}

fn next_commands(story: &str) -> Vec<&str> {
    story.lines().filter_map(|line| line.strip_prefix("     etcd-triage ")).collect()
}

fn schema(name: &str) -> Value {
    let text = fs::read_to_string(format!("{PROJECT}/docs/{name}.schema.json")).expect("a schema");
    serde_json::from_str(&text).expect("JSON")
}

#[test]
fn the_printed_commands_lead_to_the_lines_of_the_worst_event() {
    for file in ["etcd.log", "a log with a long name, and spaces.log"] {
        let folder = cluster(file);
        let story = run(&folder, "timeline in --zone -5").out;
        let [open, closer] = next_commands(&story)[..] else { panic!("{story}") };
        let opened = run(&folder, open).out;
        let marked: Vec<&str> = opened.lines().filter(|line| line.starts_with('>')).collect();
        assert!(marked.len() == 1 && marked[0].contains("slow fdatasync"), "{open}\n{opened}");
        let closer = run(&folder, closer).out;
        assert!(closer.contains("20:16:37 +7s") && !closer.contains("stopped"), "{closer}");
        let lines = run(&folder, next_commands(&closer)[1]).out;
        assert_eq!(lines.matches("slow fdatasync").count(), 2, "{lines}");
    }
}

#[test]
fn a_story_keeps_its_width_and_is_harmless_in_each_language() {
    let folder = cluster("\u{202e}|<b>.log");
    for (language, width) in [("en", 40), ("en", 80), ("zh", 40), ("zh", 80)] {
        let story = run(&folder, &format!("timeline in --lang {language} --width {width}")).out;
        assert!(story.contains("01:16:37 +7s"), "{story}");
        for line in story.lines() {
            assert!(line.width() <= width || !next_commands(line).is_empty(), "{story}");
            assert!(!line.ends_with(' ') && !line.contains(is_hostile), "{line:?}");
        }
    }
    let ticket = run(&folder, "timeline in --format markdown").out;
    assert!(ticket.contains(r"\|\<b\>.log") && ticket.contains("timeline <INPUT>"), "{ticket}");
}

#[test]
fn a_member_is_found_by_name_or_id_and_a_miss_lists_the_choices() {
    let folder = cluster("etcd.log");
    let of = |member| run(&folder, &format!("timeline in --format json --member {member}"));
    let rows = of("db-2").out;
    assert!(rows.contains("disk-stall") && !rows.contains("db-3"), "{rows}");
    assert_eq!(of("a2").out, rows);
    let missed = of("db-9");
    assert_eq!((missed.code, missed.out.as_str()), (2, ""));
    assert!(missed.err.ends_with("its members: db-1, db-2, db-3\n"), "{}", missed.err);
}

#[test]
fn each_failure_has_its_exit_code_and_a_message() {
    let folder = cluster("etcd.log");
    fs::write(folder.path().join("mail.txt"), "etcd is slow\n").unwrap();
    for (line, code, message) in [
        ("timeline mail.txt", 3, "no dated log line"),
        ("timeline missing -o new.txt", 2, "missing"),
        ("timeline mail.txt -o mail.txt", 2, "would be overwritten"),
        ("timeline - -", 2, "only once"),
        ("timeline in -o /dev/full", 4, "cannot write"),
    ] {
        let printed = run(&folder, line);
        assert_eq!((printed.code, printed.out.as_str()), (code, ""), "{line}");
        assert!(printed.err.contains(message), "{line}: {}", printed.err);
    }
    assert!(!folder.path().join("new.txt").exists());
}

#[test]
fn a_story_that_is_saved_among_the_logs_does_not_become_evidence() {
    let folder = cluster("a log with a long name.log");
    let before = run(&folder, "timeline in").out;
    assert_eq!(run(&folder, "timeline in -o in/a.txt").code, 0);
    assert_eq!(run(&folder, "timeline in").out, before);
    assert_eq!(run(&folder, "timeline in -o in/a.txt").code, 0);
    let saved = fs::read_to_string(folder.path().join("in/a.txt")).unwrap();
    assert_eq!(saved, before.replace("timeline in ", "timeline <INPUT> "));
}

#[test]
fn records_follow_the_schema_which_names_every_kind() {
    let (folder, schema) = (cluster("etcd.log"), schema("timeline"));
    let validator = jsonschema::validator_for(&schema).unwrap();
    let records = run(&folder, "timeline in --all --format json --lang zh").out;
    assert!(records.contains("\"says\":\"stopped\""), "{records}");
    for record in records.lines() {
        assert!(validator.is_valid(&serde_json::from_str(record).unwrap()), "{record}");
    }
    let kinds = schema["properties"]["kind"]["oneOf"].as_array().unwrap();
    let named: Vec<&str> = kinds.iter().filter_map(|kind| kind["const"].as_str()).collect();
    assert_eq!(named, StoryKind::ALL.iter().map(|kind| kind.as_str()).collect::<Vec<_>>());
}

#[test]
fn an_unknown_report_tells_what_happened_and_names_the_command() {
    let folder = TempDir::new().unwrap();
    let log = (900..940).fold(MadeUpLog::of(1), |log, at| log.line(at, "error", r#""odd thing""#));
    fs::write(folder.path().join("a.log"), log.text()).unwrap();
    for format in ["text", "markdown"] {
        let report = run(&folder, &format!("analyze a.log --format {format}")).out;
        for part in ["UNKNOWN", "What happened", "01:15:00 db-1", "40×", "etcd-triage timeline"] {
            assert!(report.contains(part), "{part}\n{report}");
        }
    }
    let json: Value =
        serde_json::from_str(&run(&folder, "analyze a.log --format json").out).unwrap();
    assert!(jsonschema::is_valid(&schema("diagnosis"), &json), "{json}");
    assert!(json["happened"].as_array().unwrap().iter().any(|row| row["count"] == 40), "{json}");
}

#[test]
fn the_short_help_fits_a_screen_and_has_two_examples() {
    for language in ["en", "zh"] {
        let help = run(PROJECT, &format!("timeline -h --lang {language}")).out;
        assert!(help.lines().count() <= 45, "{help}");
        assert_eq!(help.matches("\n  etcd-triage timeline ").count(), 2, "{help}");
    }
}

#[test]
fn the_sample_in_the_manual_is_what_the_program_prints() {
    for (name, language) in [("timeline.md", "en"), ("timeline.zh.md", "zh")] {
        let path = format!("{PROJECT}/docs/{name}");
        let page = fs::read_to_string(&path).unwrap();
        let (before, rest) = page.split_once("```text\n").unwrap();
        let (shown, after) = rest.split_once("```").unwrap();
        let line = before.rsplit('`').nth(1).unwrap().trim_start_matches("etcd-triage");
        let story = run(PROJECT, &format!("{line} --width 80 --lang {language}")).out;
        if env::var_os("ETCD_TRIAGE_WRITE").is_some() {
            fs::write(&path, format!("{before}```text\n{story}```{after}")).unwrap();
        } else {
            assert_eq!(shown, story, "ETCD_TRIAGE_WRITE=1 updates {name}");
        }
    }
}

fn story_of(log: &str) -> String {
    let folder = TempDir::new().expect("a folder");
    fs::write(folder.path().join("messages"), log).expect("a file");
    run(&folder, "timeline messages --width 120").out
}

fn client_error(second: u32, host: &str) -> String {
    let time = format!("2026-11-22T02:{:02}:{:02}+0000", second / 60, second % 60);
    format!("{time} {host} shop[9]: cart: http://10.0.0.1:2379 is unreachable\n")
}

#[test]
fn a_story_says_so_if_a_log_has_too_many_distinct_events() {
    let job = |n| format!("2026-11-22T02:00:01+0000 web CROND[9]: (root) CMD (/bin/dump{n})\n");
    for (jobs, is_told) in [(512, false), (513, true)] {
        let story = story_of(&(client_error(0, "web") + &(0..jobs).map(job).collect::<String>()));
        assert_eq!(story.contains("too many jobs"), is_told, "{story}");
    }
}

#[test]
fn the_errors_of_clients_have_their_first_host_and_a_rounded_span() {
    let errors =
        (0..=223).map(|second| client_error(second, &format!("frontend-{}", 5 - second % 5)));
    let story = story_of(&errors.collect::<String>());
    assert!(story.contains("02:00:00 +4min  frontend-5, frontend-4 +3"), "{story}");
    assert!(story.contains("shop there got etcd errors"), "{story}");
    assert!(story.contains("earliest member first; +3 stands for 3 more"), "{story}");
}
