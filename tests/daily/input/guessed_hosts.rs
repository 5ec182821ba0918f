//! A word that only looks like a host's name keeps writers apart, and proves no host.

use etcd_triage::diagnosis::{Code, Diagnosis};
use serde_json::json;

use crate::{
    analysis::{diagnose_files, read_files},
    made_up_log::{ALL_HEALTHY, MadeUpLog},
};

/// Two values of each kind of word that varies within the log of one member.
const WORDS: [[&str; 2]; 5] = [
    ["b7e1c0de5a6f4e2d9c3b1a0f8e7d6c5b", "f04c9a7713d24b58a6e0c1d2b3a49586"],
    ["pid-4711", "pid-5120"],
    ["req-7f3a9c", "req-c01d42"],
    ["etcd-6d4cf56db6-x2k4p", "etcd-6d4cf56db6-m9q7z"],
    ["db-3-0c4d9a1f", "db-3-77e2b5a0"],
];

/// Writes a word and a record as one line.
type Form = fn(&str, &str) -> String;

const TIME: &str = "2026-03-10T01:00:00Z";

/// The forms in which nothing says what the word is.
const FORMS: [Form; 7] = [
    |word, record| format!("{TIME} {word} etcd {record}"),
    |word, record| json!([TIME, word, record]).to_string(),
    |word, record| format!("{word} {record}"),
    |word, record| format!("{word} etcd {record}"),
    |word, record| format!("[{word}] {record}"),
    |word, record| format!("{word}: {record}"),
    |word, record| format!("{TIME}\t{word}\t{record}"),
];

const IN_COMPOSE: Form = |container, record| format!("{container}  | {record}");

const IN_JOURNAL: Form = |host, record| format!("{TIME} {host} etcd[7]: {record}");

const IN_FIELD: Form =
    |host, record| json!({"time": TIME, "host": host, "message": record}).to_string();

fn written(form: Form, word: &str, log: &str) -> String {
    log.lines().map(|record| form(word, record) + "\n").collect()
}

/// Returns a log of db-3 with a restart at `second`.
fn runs(second: i64) -> String {
    MadeUpLog::of(3).stop(second).start(second + 1).text()
}

/// Diagnoses a text beside the journal of db-3 and the answers of a healthy cluster.
fn beside_journal(more: &[(&str, String)]) -> Diagnosis {
    let journal = written(IN_JOURNAL, "db-3", &MadeUpLog::of(3).text());
    let own = [("answers.txt", ALL_HEALTHY.to_owned()), ("journal.txt", journal)];
    diagnose_files(&[&own, more].concat())
}

/// Returns the members of the table and of the findings, and the places of the steps.
fn names_in(diagnosis: &Diagnosis) -> Vec<&str> {
    let findings = || diagnosis.findings.iter();
    let hosts = findings().flat_map(|finding| &finding.steps).flat_map(|step| &step.hosts);
    let members = findings().flat_map(|finding| &finding.members);
    let rows = diagnosis.members.iter().map(|member| &member.key);
    rows.chain(members).chain(hosts).map(|name| name.raw()).collect()
}

fn assert_healthy(diagnosis: &Diagnosis, text: &str) {
    assert_eq!(diagnosis.verdict.primary, Some(Code::HEALTHY), "{text}");
    assert_eq!(names_in(diagnosis), ["db-1", "db-2", "db-3"], "{text}");
}

#[test]
fn a_varying_word_before_the_lines_shows_no_copy_of_a_member() {
    for [first, second] in WORDS {
        for form in FORMS.into_iter().chain([IN_COMPOSE]) {
            let text = written(form, first, &runs(10)) + &written(form, second, &runs(20));
            assert_healthy(&beside_journal(&[("export", text.clone())]), &text);
        }
    }
}

#[test]
fn a_varying_word_in_a_heading_or_a_path_shows_no_copy_of_a_member() {
    // These logs lack the name, which would outweigh a path.
    let tail = |second| {
        let log = MadeUpLog::of(3).start(second).compactions(600).text();
        let kept = log.lines().skip(1).filter(|line| !line.contains("starting an etcd"));
        kept.map(|line| line.replace("Name:db-3 ", "") + "\n").collect::<String>()
    };
    for [first, second] in WORDS {
        let text = format!("=== {first} ===\n{}=== {second} ===\n{}", tail(10), tail(20));
        assert_healthy(&beside_journal(&[("paste", text.clone())]), &text);
        let (one, other) = (format!("{first}.log"), format!("{second}.log"));
        assert_healthy(&beside_journal(&[(&one, tail(10)), (&other, tail(20))]), &one);
    }
}

#[test]
fn a_stated_host_still_shows_a_copy() {
    let log = MadeUpLog::of(3).slow_reads(&[30], "120ms").text();
    let log: String = log.replace("01:00:00.", "01:00:01.");
    for text in [
        written(IN_JOURNAL, "db-9", &log),
        written(IN_FIELD, "db-9", &log),
        format!("db-9 | CHANGED | rc=0 >>\n{log}"),
        format!("root@db-9:~# hostname\ndb-9\n{}", written(FORMS[2], "db-9", &log)),
    ] {
        let diagnosis = beside_journal(&[("other", text.clone())]);
        assert_eq!(diagnosis.verdict.primary, Some(Code::MEMBER_MISMATCH), "{text}");
        assert!(names_in(&diagnosis).contains(&"db-9"), "{text}");
    }
}

/// Returns two logs without a name or an ID, of which the second ends with a failing disk.
fn one_fails(form: Form, [sound, failing]: [&str; 2]) -> String {
    let record = |second: u8, level: &str, rest: &str| {
        let time = format!("2026-03-10T01:00:{second:02}.000Z");
        format!(
            r#"{{"level":"{level}","ts":"{time}","caller":"etcdserver/raft.go:1","msg":{rest}}}"#
        )
    };
    let ready = |second| record(second, "info", r#""ready to serve client requests""#);
    let error = r#""failed to save Raft hard state and entries","error":"input/output error""#;
    let lines = [
        (sound, ready(1)),
        (failing, ready(2)),
        (failing, record(3, "fatal", error)),
        (sound, ready(4)),
    ];
    lines.iter().map(|(word, record)| form(word, record) + "\n").collect()
}

#[test]
fn a_guessed_word_keeps_writers_apart_but_is_no_member_and_no_place() {
    for words in WORDS {
        for form in FORMS {
            let text = one_fails(form, words);
            let diagnosis = diagnose_files(&[("export", &text)]);
            assert_eq!(diagnosis.verdict.primary, Some(Code::DISK_IO_ERROR), "{text}");
            assert_eq!(names_in(&diagnosis), [""; 0], "{text}");
        }
    }
}

#[test]
fn the_host_of_a_prompt_does_not_stand_in_for_a_guessed_word() {
    let text = format!("root@jump:~# stern etcd\n{}", one_fails(FORMS[3], WORDS[3]));
    let diagnosis = diagnose_files(&[("paste", &text)]);
    assert_eq!(diagnosis.verdict.primary, Some(Code::DISK_IO_ERROR));
    assert_eq!(names_in(&diagnosis), [""; 0]);
}

#[test]
fn a_word_that_its_format_or_the_member_list_states_carries_the_finding() {
    let (list, _) = ALL_HEALTHY.split_once("$ etcdctl endpoint").expect("two commands");
    let listed = FORMS.map(|form| (form, list));
    for (form, list) in listed.into_iter().chain([(IN_FIELD, ""), (IN_COMPOSE, "")]) {
        let text = one_fails(form, ["db-1", "db-2"]);
        let diagnosis = diagnose_files(&[("export", text.as_str()), ("list.txt", list)]);
        let finding = diagnosis.findings.iter().find(|it| it.code == Code::DISK_IO_ERROR);
        assert_eq!(finding.map(|it| it.members.clone()), Some(vec!["db-2".into()]), "{text}");
    }
}

#[test]
fn a_journal_in_json_keeps_its_host_behind_a_journal_that_is_newest_first() {
    let log = MadeUpLog::of(3).compactions(900).text();
    let (mut text, mut entries) = (String::new(), String::new());
    for (at, record) in log.lines().rev().enumerate() {
        text += &(IN_JOURNAL("db-3", record) + "\n");
        let (id, message) = (WORDS[0][at % 2], json!(record));
        entries += &format!(
            r#"{{"_BOOT_ID":"{id}","__REALTIME_TIMESTAMP":"1773104400000000","MESSAGE":{message},"SYSLOG_IDENTIFIER":"etcd","_HOSTNAME":"db-3"}}"#
        );
        entries.push('\n');
    }
    let both = format!("$ journalctl -r\n{text}$ journalctl -r -o json\n{entries}");
    let logs = read_files(&[("paste", both)]).facts.logs;
    let writers: Vec<_> = logs.iter().map(|log| (&log.writer.host, &log.writer.label)).collect();
    assert_eq!(writers, [(&Some("db-3".into()), &None)]);
}
