//! Checks that a line's meaning does not depend on its log: the length, other programs in it, its
//! language or its rotation.

#![expect(clippy::disallowed_methods, reason = "a file is written that is then given as an input")]

use std::io::Write;

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::Diagnosis,
    words::EN,
};
use flate2::{Compression, write::GzEncoder};

use crate::analysis::diagnose_file;

/// A line count that is several times larger than the part of a log that is scanned in full.
const LONG_LOG_LINES: usize = 8000;

/// Formats a log line from a time of day and a message.
type LineFormat = fn(&str, &str) -> String;

const ZAP: LineFormat = |time, words| {
    format!(
        r#"{{"level":"info","ts":"2026-03-02T{time}.123456Z","caller":"etcdserver/server.go:1","msg":"{words}"}}"#
    )
};
const CAPNSLOG: LineFormat =
    |time, words| format!("2026-03-02 {time}.123456 I | etcdserver: {words}");
const JOURNAL: LineFormat = |time, words| format!("Mar 02 {time} db-1 etcd[812]: {words}");
const CRI: LineFormat =
    |time, words| format!("2026-03-02T{time}.123456789Z stderr F {}", ZAP(time, words));

const UNLISTED: &str = "failed to find member 8e9e05c52164694d in cluster cdf818194e3a8c32";

/// Formats the time of day `at` seconds after 10:00:00.
fn time(at: usize) -> String {
    format!("{:02}:{:02}:{:02}", 10 + at / 3600, at / 60 % 60, at % 60)
}

/// Diagnoses a log with `routine` routine lines before each of `messages`, at twenty lines per
/// second.
fn diagnosis(form: LineFormat, routine: usize, messages: &[&str]) -> Diagnosis {
    let before = |words: &&str| {
        (0..routine).map(|at| format!("store.index: compact {at}")).chain([(*words).to_owned()])
    };
    let log: String = messages
        .iter()
        .flat_map(before)
        .enumerate()
        .map(|(at, words)| form(&time(at / 20), &words) + "\n")
        .collect();
    diagnose_file("etcd.log", log)
}

/// Whether `cause` is the primary cause or, without one, the first undecided candidate.
fn names_cause(diagnosis: &Diagnosis, cause: &str) -> bool {
    let first = diagnosis.verdict.primary.or_else(|| Some(diagnosis.undecided.first()?.code));
    first.is_some_and(|code| code.as_str() == cause)
}

#[test]
fn a_fault_that_no_rule_reads_is_found_at_the_end_of_a_long_log() {
    for form in [ZAP, CAPNSLOG, JOURNAL, CRI] {
        for routine in [3, LONG_LOG_LINES] {
            let diagnosis = diagnosis(
                form,
                routine,
                &["ready to serve client requests", "page 7 above high water mark"],
            );
            assert!(
                names_cause(&diagnosis, "db.corrupt"),
                "{routine} lines before {}",
                form("10:00:00", "it")
            );
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_recovery_line_counts_even_if_it_repeats_an_earlier_line() {
    const SERVES: &str = "ready to serve client requests";
    const FAULT: &str = "db file is flocked by another process, or taking too long";
    for form in [ZAP, CAPNSLOG, JOURNAL, CRI] {
        for (messages, is_named) in
            [([SERVES, FAULT, SERVES].as_slice(), false), (&[SERVES, FAULT, SERVES, FAULT], true)]
        {
            for routine in [3, LONG_LOG_LINES] {
                let diagnosis = diagnosis(form, routine, messages);
                assert_eq!(
                    names_cause(&diagnosis, "config.data-dir-locked"),
                    is_named,
                    "{routine} lines before {}",
                    form("10:00:00", "it")
                );
            }
        }
    }
}

#[test]
fn a_complaint_is_over_when_the_log_goes_on_for_long_without_it() {
    for routine in [200, LONG_LOG_LINES] {
        let is_open = |apart: usize| {
            let complaints = (0..30).map(|at| JOURNAL(&time(at), UNLISTED));
            let later = (0..routine).map(|at| {
                JOURNAL(&time(30 + at * apart / routine), &format!("store.index: compact {at}"))
            });
            let diagnosis = diagnose_syslog(
                complaints.chain(later).map(|line| line + "\n").collect::<String>().into_bytes(),
            );

            diagnosis.verdict.primary.is_none_or(|code| !code.as_str().starts_with("healthy"))
        };
        assert_eq!((is_open(1), is_open(8 * 3600)), (true, false), "{routine} lines behind it");
    }
}

/// Returns a log in which etcd serves, writes `routine` routine lines in ten minutes, and then logs
/// `complaint` once per second for `seconds`.
fn complaining(routine: usize, complaint: &str, seconds: usize) -> String {
    let before = (0..routine)
        .map(|at| JOURNAL(&time(at * 600 / routine), &format!("store.index: compact {at}")));
    let lines = [JOURNAL(&time(0), "ready to serve client requests")].into_iter().chain(before);
    lines
        .chain((0..seconds).map(|at| JOURNAL(&time(600 + at), complaint)))
        .map(|line| line + "\n")
        .collect()
}

#[test]
fn the_lines_between_the_first_and_the_last_of_a_kind_count_too() {
    const NO_ROUTE: &str =
        "Get https://10.0.0.2:2379/version: dial tcp 10.0.0.2:2379: connect: no route to host";
    let later = |from: usize| {
        (0..70)
            .map(|at| JOURNAL(&time(from + at * 100), "saved snapshot at index 7") + "\n")
            .collect::<String>()
    };
    for routine in [50, LONG_LOG_LINES] {
        let going_on = complaining(routine, UNLISTED, 300);
        assert!(
            names_cause(&diagnose_syslog(going_on.clone().into_bytes()), "member.mismatch"),
            "{routine}"
        );
        let beside_another = format!("==> a <==\n{going_on}==> b <==\n{}", later(0));
        assert!(
            names_cause(&diagnose_syslog(beside_another.into_bytes()), "member.mismatch"),
            "{routine}"
        );
        let over = complaining(routine, NO_ROUTE, 3600) + &later(4200);
        assert!(
            diagnose_syslog(over.into_bytes())
                .verdict
                .primary
                .is_some_and(|code| code.as_str().starts_with("healthy")),
            "{routine}"
        );
    }
}

/// A journal in which etcd started and served, with one more line at its end.
fn journal(month: &str, last: &str) -> String {
    let routine = (0..70).map(|at| format!("etcd[812]: store.index: compact {at}"));
    let lines = ["etcd[812]: ready to serve client requests".to_owned()]
        .into_iter()
        .chain(routine)
        .chain([last.to_owned()]);
    lines.map(|line| format!("{month} 22 16:04:50 etcd-1 {line}\n")).collect()
}

fn diagnose_syslog(bytes: Vec<u8>) -> Diagnosis {
    diagnose_file("messages", bytes)
}

#[test]
fn errors_of_other_programs_on_the_host_are_not_etcd_faults() {
    let healthy = diagnose_syslog(journal("Nov", "cron[7]: nothing").into_bytes());
    for (words, cause) in [
        ("listen tcp :8080: bind: address already in use", "config.port-in-use"),
        ("flag provided but not defined: -colour", "config.invalid"),
        ("open /etc/shop/key.pem: permission denied", "config.permission"),
    ] {
        for month in ["Nov", "11月", "ноя"] {
            assert_eq!(
                diagnose_syslog(journal(month, &format!("shop[78]: {words}")).into_bytes()).id,
                healthy.id,
                "{month} {words}"
            );
            assert!(
                names_cause(
                    &diagnose_syslog(journal(month, &format!("etcd[813]: {words}")).into_bytes()),
                    cause
                ),
                "{month} {words}"
            );
        }
    }
    let pull = r#"containerd[7]: time="2026-11-22T16:04:50Z" level=error msg="PullImage failed" error="Head: x509: certificate has expired or is not yet valid""#;
    assert_eq!(diagnose_syslog(journal("Nov", pull).into_bytes()).id, healthy.id);
}

#[test]
fn etcd_is_recognized_under_any_name_in_a_journal() {
    let fatal = ZAP("10:00:00", "walpb: crc mismatch")
        .replace("info", "fatal")
        .replace("etcdserver/", "wal/");
    for (words, cause) in [
        ("open wal error: wal: file not found", "wal.missing"),
        ("listen tcp 10.0.0.1:12380: bind: address already in use", "config.port-in-use"),
        (&fatal, "wal.corrupt"),
    ] {
        let log = JOURNAL(&time(0), "etcd Version: 3.4.23") + "\n" + &complaining(120, words, 1);
        let log = log.replace(" etcd[812]:", " 3f2a9c1b7d4e[812]:");
        assert!(names_cause(&diagnose_syslog(log.into_bytes()), cause), "{words}");
    }
}

#[test]
fn a_log_is_read_past_the_nul_bytes_left_by_rotation() {
    let log = journal("Nov", "etcd[813]: open wal error: wal: file not found").into_bytes();
    let folder = tempfile::tempdir().unwrap();
    for hole in [0, 64, 1024, 300_001] {
        let plain = [vec![0; hole], log.clone()].concat();
        let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
        packed.write_all(&plain).unwrap();
        for bytes in [plain, packed.finish().unwrap()] {
            let path = folder.path().join("etcd.log");
            std::fs::write(&path, &bytes).unwrap();
            let alone = analyze::analyze(&[Input::Path(path)], &Limits::default(), &EN).unwrap();
            assert!(
                names_cause(&alone, "wal.missing")
                    && names_cause(&diagnose_syslog(bytes), "wal.missing"),
                "{hole}"
            );
        }
    }
}
