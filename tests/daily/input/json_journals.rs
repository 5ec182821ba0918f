//! Checks that a journal in JSON gives the answer of the same journal as text.

use etcd_triage::diagnosis::{Code, Diagnosis, State};

use crate::analysis::{diagnose_file, read_files};

/// The time of the first entry, in seconds.
const START: i64 = 1_795_362_412;

/// Only the search for signs knows this text, no parser.
const NO_SPACE: &str = "write /data/0.tmp: no space left on device";

/// A program and its message.
type Entry<'a> = (&'a str, &'a str);

#[derive(Clone, Copy, Debug)]
enum Spelling {
    /// Compact, with the fields in changing order.
    New,
    /// With blanks, as before systemd 240.
    Old,
}

fn as_text(entries: &[Entry<'_>]) -> String {
    let line = |((program, message), second): (&Entry<'_>, i64)| {
        let time = jiff::Timestamp::from_second(second).unwrap_or_default();
        format!("{time} db-1 {program}[812]: {message}\n")
    };
    entries.iter().zip(START..).map(line).collect()
}

/// Formats entries that all have the field `extra`.
fn as_json(entries: &[Entry<'_>], spelling: Spelling, extra: (&str, &str)) -> String {
    let line = |(index, ((program, message), second)): (usize, (&Entry<'_>, i64))| {
        let time = format!("{second}000000");
        let mut fields = [
            ("__REALTIME_TIMESTAMP", time.as_str()),
            ("_HOSTNAME", "db-1"),
            ("SYSLOG_IDENTIFIER", *program),
            ("_COMM", "launcher"),
            ("_PID", "812"),
            extra,
            ("MESSAGE", *message),
        ];
        let (blank, shift) = match spelling {
            Spelling::New => ("", index % fields.len()),
            Spelling::Old => (" ", 0),
        };
        fields.rotate_left(shift);
        let fields = fields.map(|(key, value)| format!("{blank}{key:?}{blank}:{blank}{value:?}"));
        format!("{{{}{blank}}}\n", fields.join(","))
    };
    entries.iter().zip(START..).enumerate().map(line).collect()
}

fn answer(diagnosis: &Diagnosis) -> (Vec<(Code, State)>, Vec<Code>) {
    let findings = diagnosis.findings.iter().map(|finding| (finding.code, finding.state));
    (findings.collect(), diagnosis.undecided.iter().map(|gap| gap.code).collect())
}

#[test]
fn both_spellings_give_the_answer_of_the_text_and_quote_the_file() {
    // Other fields are no evidence, whatever they contain.
    let extra =
        ("_CMDLINE", r#"alert --on "MESSAGE":"etcdserver: mvcc: database space exceeded" \"#);
    for fault in [
        ("etcd", NO_SPACE),
        ("etcd", "open wal error: wal: file not found"),
        ("kernel", "Out of memory: Killed process 812 (etcd) total-vm:9000000kB"),
    ] {
        let mut entries = vec![("etcd", "store.index: compact 7")];
        entries.extend([("sshd", "Connection closed by 10.0.0.9 port 40022"); 400]);
        let without_fault = answer(&diagnose_file("journal", as_text(&entries)));
        entries.push(fault);
        let of_text = answer(&diagnose_file("journal", as_text(&entries)));
        assert_ne!(of_text, without_fault, "{fault:?}");
        for spelling in [Spelling::New, Spelling::Old] {
            let json = as_json(&entries, spelling, extra);
            let diagnosis = diagnose_file("journal", json.clone());
            assert_eq!(answer(&diagnosis), of_text, "{spelling:?}: {fault:?}");
            for evidence in diagnosis.findings.iter().flat_map(|finding| &finding.evidence) {
                let quoted = evidence.quote.excerpt().raw();
                assert!(quoted.starts_with("\"MESSAGE\"") && json.contains(quoted), "{quoted}");
            }
        }
    }
}

#[test]
fn the_name_of_a_container_ties_its_errors_to_etcd() {
    let is_disk_named = |container: &str| {
        let entries = [("f3a9c1d27b44", NO_SPACE); 2];
        let json = as_json(&entries, Spelling::New, ("CONTAINER_NAME", container));
        let (findings, leads) = answer(&diagnose_file("journal", json));
        findings.iter().map(|(code, _)| code).chain(&leads).any(|code| *code == Code::DISK_FULL)
    };
    assert!(is_disk_named("etcd"));
    assert!(!is_disk_named("shop"));
}

#[test]
fn a_repeated_field_does_not_hide_an_entry() {
    // journald prints the values of such a field as an array.
    let json = as_json(&[("etcd", "store.index: compact 7"); 3], Spelling::New, ("_UID", "0"));
    let json = json.replace(r#""812""#, r#"["812","1"]"#);
    assert_eq!(read_files(&[("journal", json)]).facts.understood, 3);
}

#[test]
fn a_flood_of_one_error_is_over_only_after_a_pause_longer_than_its_own() {
    let error = "E0302 00:00:00.000000 7 controller.go:12] failed to sync the state of the node \
        with the store: dial tcp 10.0.0.2:2379: connect: no route to host";
    let burst = |lines| {
        let calm = ("k3s", "I0302 00:00:00.000000 7 controller.go:12] synced");
        [vec![("k3s", error); lines], vec![calm; 720]].concat()
    };
    let cause =
        |entries: &[Entry<'_>]| diagnose_file("journal.log", as_text(entries)).verdict.primary;
    assert_eq!(cause(&[burst(2200), burst(100)].concat()), Some(Code::NET_PARTITION));
    assert_ne!(cause(&burst(2300)), Some(Code::NET_PARTITION));
}
