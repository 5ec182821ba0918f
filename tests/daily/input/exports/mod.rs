//! Checks that a log gives the same cause in every form in which it is exported, and in both orders.

mod forms;

use std::sync::LazyLock;

use etcd_triage::{
    analyze,
    bundle::Limits,
    diagnosis::{Code, Diagnosis},
    words::EN,
};
use jiff::{SignedDuration, Timestamp};
use proptest::{prelude::*, test_runner::RngSeed};

use self::forms::{FORMS, Form, Stored, loki, plain};
use crate::{
    analysis::{diagnose_file, input_of, read_files},
    recorded,
};

/// Fixtures, each with the member whose log shows the cause by itself.
const RECORDINGS: [(&str, &str, &str); 4] = [
    ("lab-port-taken-3.5.30", "etcd-a", "config.port-in-use"),
    ("lab-disk-io-error-3.5.30", "etcd-c", "disk.io-error"),
    ("lab-partition-follower-3.5.1", "etcd-a", "net.partition"),
    ("lab-data-wiped-3.4.23", "etcd-b", "data.lost"),
];

/// The number of lines taken from the end of each log.
const LINES: usize = 60;

/// Each recording's log, with its diagnosis as a plain file.
static LOGS: LazyLock<Vec<(Vec<Stored>, Diagnosis)>> = LazyLock::new(|| {
    let read = |(fixture, member, cause): (&str, &str, &str)| {
        let log = log_of(fixture, member);
        let diagnosis = diagnose_file("export", plain(&log));
        assert_eq!(diagnosis.verdict.primary.map(Code::as_str), Some(cause), "{fixture}");
        (log, diagnosis)
    };
    RECORDINGS.map(read).into()
});

/// Returns the end of a member's journal as etcd writes it to a container's output.
fn log_of(fixture: &str, member: &str) -> Vec<Stored> {
    let path = format!("nodes/{member}/journal/etcd.log");
    let files = recorded::files_of(format!("fixtures/{fixture}"));
    let (_, text) = files.iter().find(|(name, _)| name.ends_with(&path)).expect("a journal");
    let stored = |line: &str| {
        let (header, message) =
            line.split_once("]: ").filter(|(head, _)| head.contains(" etcd["))?;
        let at: Timestamp = header.split(' ').next()?.parse().ok()?;
        let is_as_written = message.starts_with(['{', '\t'])
            || ["raft20", "panic: ", "goroutine "].iter().any(|start| message.starts_with(start))
            || !message.contains(' ');
        let header = at.strftime("%Y-%m-%d %H:%M:%S.000000 I | etcdserver: ").to_string();
        let text = if is_as_written { message.to_owned() } else { header + message };
        Some(Stored { at, pod: "etcd-0", text })
    };
    let log: Vec<Stored> = String::from_utf8_lossy(text).lines().filter_map(stored).collect();
    log.iter().skip(log.len().saturating_sub(LINES)).cloned().collect()
}

fn reversed(log: &[Stored]) -> Vec<Stored> {
    log.iter().rev().cloned().collect()
}

fn assert_quotes_occur(diagnosis: &Diagnosis, text: &str, name: &str) {
    let lines: Vec<&str> = text.lines().collect();
    for shown in diagnosis.findings.iter().flat_map(|finding| &finding.evidence) {
        let line = usize::try_from(shown.quote.citation().line() - 1)
            .ok()
            .and_then(|at| lines.get(at))
            .expect("a cited line");
        let quote = shown.quote.excerpt().raw().trim_end_matches('…');
        assert!(line.contains(quote), "{name}: {} lacks {quote}", shown.quote.place());
    }
}

fn assert_like_plain((name, _, write): &Form, recording: usize, is_newest_first: bool) {
    let (log, expected) = LOGS.get(recording).expect("a recording");
    let (fixture, ..) = RECORDINGS.get(recording).expect("a recording");
    let text = if is_newest_first { write(&reversed(log)) } else { write(log) };
    let diagnosis = diagnose_file("export", &text);
    let name = format!("{fixture} as {name}, newest first: {is_newest_first}");
    let verdict = |of: &Diagnosis| (of.verdict.primary, of.verdict.impact, of.verdict.confidence);
    assert_eq!(verdict(&diagnosis), verdict(expected), "{name}");
    assert_quotes_occur(&diagnosis, &text, &name);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1,
        max_shrink_iters: 0,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn each_form_gives_the_verdict_of_the_plain_log(
        drawn in prop::collection::vec((0..RECORDINGS.len(), any::<bool>()), FORMS.len()),
    ) {
        for (form, (recording, is_newest_first)) in FORMS.iter().zip(drawn) {
            assert_like_plain(form, recording, is_newest_first);
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn every_log_gives_its_verdict_in_every_form_and_both_orders() {
    for form in FORMS {
        for recording in 0..RECORDINGS.len() {
            assert_like_plain(form, recording, false);
            assert_like_plain(form, recording, true);
        }
    }
}

const READY: &str = r#""msg":"ready to serve client requests""#;
const PORT_IN_USE: &str =
    r#""msg":"discovery failed","error":"listen tcp 192.0.2.1:2379: bind: address already in use""#;

fn record(second: i64, pod: &'static str, fields: &str) -> Stored {
    let at = "2026-03-02T10:00:00Z".parse::<Timestamp>().expect("a time")
        + SignedDuration::from_secs(second);
    let level = if fields == PORT_IN_USE { "fatal" } else { "info" };
    let ts = at.strftime("%Y-%m-%dT%H:%M:%S.250Z");
    let text =
        format!(r#"{{"level":"{level}","ts":"{ts}","caller":"etcdmain/etcd.go:1",{fields}}}"#);
    Stored { at, pod, text }
}

fn cause(diagnosis: &Diagnosis) -> Option<&str> {
    diagnosis.verdict.primary.map(Code::as_str)
}

#[test]
fn of_two_lines_in_one_millisecond_the_later_one_decides_in_both_orders() {
    for (before, last, is_down) in [(READY, PORT_IN_USE, true), (PORT_IN_USE, READY, false)] {
        let log = [(0, READY), (5, READY), (9, before), (9, last)];
        let log = log.map(|(second, fields)| record(second, "etcd-0", fields));
        for text in [plain(&log), plain(&reversed(&log)), loki(&log), loki(&reversed(&log))] {
            let diagnosis = diagnose_file("export", &text);
            assert_eq!(cause(&diagnosis) == Some("config.port-in-use"), is_down, "{text}");
        }
    }
}

#[test]
fn the_label_of_a_stream_names_the_writer_of_its_lines() {
    let log: Vec<Stored> = (0..6)
        .map(|second| record(second, if second % 3 == 0 { "etcd-0" } else { "etcd-1" }, READY))
        .collect();
    for (name, _, write) in FORMS.iter().filter(|(_, names_pods, _)| *names_pods) {
        let evidence = read_files(&[("export", write(&reversed(&log)))]);
        let logs = evidence.facts.logs.iter();
        let lines: Vec<_> = logs
            .map(|log| (log.writer.host_or_label().map(|host| host.raw()), log.log.lines))
            .collect();
        assert_eq!(lines, [(Some("etcd-0"), 2), (Some("etcd-1"), 4)], "{name}");
        // Only k9s prints the pod without a key.
        let has_hosts = evidence.facts.logs.iter().all(|log| log.writer.host.is_some());
        assert_eq!(has_hosts, *name != "k9s", "{name}");
    }
}

#[test]
fn an_export_on_one_line_is_read_beyond_the_limits_of_a_line_and_of_memory() {
    // 512 bytes for a line leave 64 KiB for putting lines in order.
    let limits = Limits { line_bytes: 512, ..Limits::default() };
    let mut log: Vec<Stored> = (0..200).map(|second| record(second, "etcd-0", READY)).collect();
    log.push(record(200, "etcd-0", PORT_IN_USE));
    for text in [loki(&log), loki(&reversed(&log))] {
        let diagnosis = analyze::analyze(&[input_of(&[("export", &text)])], &limits, &EN).unwrap();
        assert_eq!(cause(&diagnosis), Some("config.port-in-use"));
        assert!(diagnosis.coverage.unread.is_empty());
        assert_quotes_occur(&diagnosis, &text, "Loki");
    }
}

#[test]
fn the_columns_of_a_row_are_one_record() {
    let table = "@timestamp,level,msg,error
\"Mar 2, 2026 @ 10:00:09.000\",fatal,failed to save Raft hard state and entries,input/output error
\"Mar 2, 2026 @ 10:00:00.000\",info,ready to serve client requests,-
";
    let diagnosis = diagnose_file("export.csv", table);
    assert_eq!(cause(&diagnosis), Some("disk.io-error"));
    assert_quotes_occur(&diagnosis, table, "Kibana");
}

#[test]
fn json_is_read_at_any_depth_and_counts_as_cut_if_it_ends_early() {
    let export = loki(&[record(0, "etcd-0", READY), record(9, "etcd-0", PORT_IN_USE)]);
    let nested = |depth: usize| format!("{}{export}{}", "[".repeat(depth), "]".repeat(depth));
    for (text, is_cut) in
        [(nested(200), false), (nested(2000), true), (export[..export.len() - 3].to_owned(), true)]
    {
        let diagnosis = diagnose_file("export", &text);
        assert_eq!(cause(&diagnosis), Some("config.port-in-use"));
        assert_eq!(diagnosis.coverage.unread.iter().any(|file| file.is_cut), is_cut);
    }
}

#[test]
fn records_in_an_unknown_form_are_named_in_the_gaps() {
    let entry = "---\njsonPayload:\n  caller: etcdmain/etcd.go:1\n  level: warn\n  msg: a b c\n";
    let gaps = diagnose_file("export.yaml", entry.repeat(3)).coverage.gaps;
    let named = "has 3 log records in a form that cannot be read, from line 3 on";
    assert!(gaps.iter().any(|gap| gap.contains(named)), "{gaps:?}");
}

#[test]
fn entries_of_journald_keep_their_host_in_any_order_of_keys() {
    let entry = |second: u32| {
        let record = format!(
            r#"{{"level":"info","ts":"2026-03-10T01:00:{second:02}.000001Z","caller":"embed/serve.go:125","msg":"ready to serve client requests"}}"#
        );
        format!(
            "{{\"_BOOT_ID\":\"abcdef0123456789abcdef0123456789\",\"__REALTIME_TIMESTAMP\":\"17731044{second:02}000001\",\"MESSAGE\":{},\"SYSLOG_IDENTIFIER\":\"etcd\",\"_HOSTNAME\":\"db-1\"}}\n",
            serde_json::Value::from(record)
        )
    };
    let facts = read_files(&[("journal.json", (1..9).map(entry).collect::<String>())]).facts;
    let hosts: Vec<_> = facts.logs.iter().map(|log| log.writer.host.clone()).collect();
    assert_eq!(hosts, [Some("db-1".into())]);
}
