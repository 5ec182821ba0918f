//! The forms of `--lines` and `--at`, and the excerpts of a report.

#![expect(clippy::disallowed_methods, reason = "the tests run the program")]

use std::{fs::File, process::Command};

use etcd_triage::{
    analyze::{self, CitedPlace, ExcerptLimits, SecondReading},
    bundle::{Input, Limits},
    diagnosis::axis::Window,
    facts::clocks::Clocks,
};
use serde_json::{Value, json};

use crate::{archives, program::program};

const FIRST: &str = r#"{"level":"info","ts":"2026-11-22T02:14:01.250Z","caller":"etcdserver/raft.go:1","msg":"restarting local member","local-member-id":"aaaa1111aaaa1111"}
{"level":"warn","ts":"2026-11-22T02:14:03.500Z","caller":"rafthttp/a.go:2","msg":"odd \u001b[2J","to":"bbbb2222bbbb2222","to":7,"error":"no \"key\""}
panic: odd

goroutine 1 [running]:
	/go/src/a.go:3 +0x1f
"#;

const SECOND: &str = r#"2026-11-22T02:14:02+0000 db-2 etcd[7]: {"level":"info","ts":"2026-11-22T02:14:02.750Z","caller":"etcdserver/raft.go:1","msg":"restarting local member","local-member-id":"bbbb2222bbbb2222"}
2026-11-22T02:14:02+0000 db-2 systemd[1]: Started etcd.
2026-11-22T02:14:04+0000 db-2 kube-apiserver[9]: E1122 02:14:04.100000 9 status.go:71] failed: etcdserver: no leader
"#;

const BOTH: [(&str, &str); 2] =
    [("nodes/db-1/logs/etcd.log", FIRST), ("nodes/db-2/logs/etcd.log", SECOND)];

/// Runs `timeline` in a folder with these files, of which the first is standard input. Returns the
/// exit code, the output and the messages.
fn run(files: &[(&str, &str)], arguments: &[&str]) -> (Option<i32>, String, String) {
    let root = tempfile::tempdir().expect("there is a temporary folder");
    let files: Vec<_> =
        files.iter().map(|(path, it)| ((*path).to_owned(), it.as_bytes().to_vec())).collect();
    let folder = archives::folder(root.path(), &files);
    let first = File::open(folder.join(&files.first().expect("there is a file").0));
    let mut command = Command::new(program());
    command.current_dir(folder).env("LC_ALL", "C.UTF-8").stdin(first.expect("it was written"));
    let output = command.arg("timeline").args(arguments).output().expect("the program starts");
    let text = |bytes| String::from_utf8(bytes).expect("the output is UTF-8");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

fn records(files: &[(&str, &str)], input: &str) -> Vec<Value> {
    let (_, output, _) = run(files, &[input, "--lines", "--format", "json"]);
    output.lines().map(|line| serde_json::from_str(line).expect("a line is JSON")).collect()
}

fn column(records: &[Value], key: &str) -> Value {
    records.iter().filter_map(|record| record.get(key).cloned()).collect()
}

#[test]
fn lines_have_one_form_with_names_beside_ids() {
    let (code, output, notes) = run(&BOTH, &[".", "--lines"]);
    let expected = r#"db-1  2026-11-22 02:14:01.250000 info  restarting local member  local-member-id=aaaa1111aaaa1111(db-1)
db-2  2026-11-22 02:14:02.750000 info  restarting local member  local-member-id=bbbb2222bbbb2222(db-2)
db-2  2026-11-22 02:14:02        -     systemd: Started etcd.
db-1  2026-11-22 02:14:03.500000 warn  odd \u{1b}[2J  to=bbbb2222bbbb2222(db-2) to=7 error="no "key""
db-1                             -     panic: odd
db-1                             -     goroutine 1 [running]:
db-1                             -         /go/src/a.go:3 +0x1f
db-2  2026-11-22 02:14:04        error kube-apiserver: failed: etcdserver: no leader
"#;
    assert_eq!((code, output.as_str()), (Some(0), expected));
    assert!(notes.contains("8 log lines") && notes.contains("UTC"), "{notes}");
    let (_, output, _) = run(&BOTH, &[".", "--lines", "--member", "db-2", "--since", "02:14:03"]);
    assert_eq!(output.lines().collect::<Vec<_>>(), [expected.lines().last().unwrap()]);
}

#[test]
fn every_json_record_has_the_same_keys() {
    let records = records(&BOTH, ".");
    let expected = json!({"time": "2026-11-22T02:14:03.500000Z", "dated": true, "member": "db-1",
        "program": "", "level": "warn", "caller": "rafthttp/a.go:2", "message": "odd \\u{1b}[2J",
        "fields": {"to": "bbbb2222bbbb2222", "to#2": "7", "error": "no \"key\""},
        "peers": ["db-2"], "path": "nodes/db-1/logs/etcd.log", "line": 2});
    assert_eq!(records[3], expected);
    assert_eq!((&records[4]["time"], &records[4]["dated"]), (&expected["time"], &json!(false)));
    let schema = serde_json::from_str(include_str!("../../../docs/lines.schema.json")).unwrap();
    let schema = jsonschema::validator_for(&schema).unwrap();
    let (_, cited, _) =
        run(&BOTH, &[".", "--at", "db-1/etcd.log:2", "-C", "0", "--format", "json"]);
    assert!(schema.is_valid(&serde_json::from_str(&cited).unwrap()), "{cited}");
    for record in &records {
        assert!(schema.is_valid(record), "{record}");
        assert!(record.as_object().unwrap().keys().eq(expected.as_object().unwrap().keys()));
    }
}

#[test]
fn pastes_and_exports_on_standard_input_give_their_log_lines() {
    let [a, b] = ["1.5", "2.5"].map(|at| format!("2026-11-22 02:14:0{at}00000 W | wal: at {at}"));
    let paste = format!(
        "Please help.\n[root@db-1 ~]# tail etcd.log\n{a}\n{b}\n[root@db-1 ~]# tail -1 etcd.log\n{b}\n\nThanks\n"
    );
    let table = format!(
        "time,host,message\n2026-11-22T02:14:03Z,db-1,{b}\n2026-11-22T02:14:02Z,db-1,{a}\n"
    );
    let entry = |at, line| {
        format!("__REALTIME_TIMESTAMP=179531364{at}500000\n_HOSTNAME=db-1\nMESSAGE={line}\n\n")
    };
    let journal = entry(2, &b) + &entry(1, &a);
    for (text, lines) in [(&paste, [3, 4]), (&table, [3, 2]), (&journal, [7, 3])] {
        let records = records(&[("text", text)], "-");
        assert_eq!(column(&records, "message"), json!(["wal: at 1.5", "wal: at 2.5"]), "{text}");
        assert_eq!(column(&records, "member"), json!(["db-1", "db-1"]), "{text}");
        assert_eq!(column(&records, "line"), json!(lines), "{text}");
    }
    let (_, _, notes) = run(&[("text", &paste)], &["-", "--lines"]);
    assert!(
        notes.contains("1 line that another copy") && notes.contains("2 lines of other"),
        "{notes}"
    );
}

#[test]
fn lines_of_other_programs_are_merged_but_not_the_output_of_version() {
    let files = [
        ("kubelet.log", "I1122 02:14:01.100000 9 a.go:1] one\n"),
        ("pd.log", "[2026/11/22 02:14:02.100 +00:00] [INFO] [a.go:1] [two] [n=2]\n"),
        ("etcd.log", "2026-11-22 02:14:03.100000 W | wal: three\n"),
        ("which.txt", "etcd Version: 3.5.9\nGit SHA: bdbbde998\n"),
    ];
    let records = records(&files, ".");
    assert_eq!(column(&records, "message"), json!(["one", "two", "wal: three"]));
    assert_eq!(column(&records, "program"), json!(["kubelet", "", ""]));
}

#[test]
fn a_copy_may_begin_within_a_trace() {
    let whole = format!("{FIRST}2026-11-22 02:14:09.500000 W | wal: back\n");
    let tail = whole.split_once("\n\n").unwrap().1;
    let files = [("nodes/db-1/etcd.log", whole.as_str()), ("nodes/db-1/tail.log", tail)];
    assert_eq!(column(&records(&files, "."), "line"), json!([1, 2, 3, 5, 6, 7]));
}

#[test]
fn a_citation_opens_however_a_report_shortens_it() {
    for arguments in [
        &[".", "--at", "nodes/db-1/logs/etcd.log:3"][..],
        &[".", "--at", "(db-1/etcd.log:3)"],
        &[".", "--at", "…/logs/etc…:3", "--member", "db-1"],
        &["nodes/db-1", "nodes/db-2", "--at", "db-1/etcd.log:3"],
        &["nodes/db-1/logs/etcd.log", "--at", "etcd.log:3-3"],
        &["-", "--at", "input:3"],
    ] {
        let (_, output, notes) = run(&BOTH, &[arguments, &["-C", "0"]].concat());
        assert_eq!(
            output.lines().skip(1).collect::<Vec<_>>(),
            ["> 3  panic: odd"],
            "{arguments:?}: {notes}"
        );
    }
    for (place, says) in [("etcd.log:7", "no line 7"), ("x.log:1", "no file"), ("etcd.log", ":120")]
    {
        let (code, _, notes) = run(&BOTH, &[".", "--at", place]);
        assert!(code == Some(2) && notes.contains(says), "{place}: {notes}");
    }
}

#[test]
fn a_row_of_a_recording_has_the_names_of_its_columns() {
    let recording = "etcd-triage recording {\"host\":\"db-1\",\"step_ms\":2000}\n\
        signals up fsyncs ;\n= 1795313640000 1 5310 ;\n+ 2000 0 52 ;\n";
    let (_, output, _) = run(&[("rows", recording)], &["rows", "--at", "input:4", "-C", "0"]);
    let row = "> 4  2026-11-22T02:14:02Z up=1 fsyncs=5362(+52)";
    assert_eq!(output, format!("input:4\n  2  signals up fsyncs ;\n{row}\n"));
}

#[test]
fn a_shortened_window_keeps_cited_and_rare_lines() {
    let line = |n| {
        let message = if n == 40 { "rare" } else { "common" };
        format!("2026-11-22 02:14:{n:02}.500000 W | wal: {message} {n}\n")
    };
    let log: String = (1..=50).map(line).collect();
    let (inputs, limits) =
        (&[Input::Memory(vec![("a.log".into(), log.into())])], &Limits::default());
    let evidence = &analyze::read(inputs, limits).unwrap();
    let excerpts = analyze::excerpts(
        SecondReading { inputs, limits, evidence },
        &Clocks::of(&evidence.facts),
        &[CitedPlace::read("a.log:30").unwrap()],
        &[Window::ALL],
        ExcerptLimits { context_lines: 1, window_lines: 4, line_chars: 100, is_redacted: false },
    )
    .unwrap();
    let (window, context) = (&excerpts.windows[0], &excerpts.contexts[0]);
    assert_eq!(window.lines.iter().map(|it| it.line).collect::<Vec<_>>(), [1, 2, 30, 40]);
    assert_eq!(window.left_out, 46);
    assert_eq!(context.lines.iter().map(|it| it.number).collect::<Vec<_>>(), [29, 30, 31]);
}

#[test]
fn a_log_line_behind_prose_is_printed_with_its_date() {
    let ticket = "我们看到: Mar 10 02:14:01 db-1 etcd: open wal error: wal: file not found\n";
    let all = records(&[("ticket.txt", ticket)], "ticket.txt");
    assert_eq!(column(&all, "message"), json!(["open wal error: wal: file not found"]));
    assert_eq!(column(&all, "dated"), json!([true]));
}
