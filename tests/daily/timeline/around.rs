//! `analyze --around` tells a past moment from the evidence up to it, and never advises a change.

#![expect(clippy::disallowed_methods, reason = "the test writes logs, and runs the program")]
#![expect(clippy::indexing_slicing, reason = "a missing key of a JSON value is null")]

use std::{collections::BTreeSet, fs, path::Path, process::Command};

use etcd_triage::{
    rules::{RULES, Trait},
    words::{EN, ZH},
};
use jiff::Timestamp;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    fixtures,
    made_up_history::recordings,
    made_up_log::{ALL_HEALTHY, MadeUpLog},
    program::program,
};

/// Returns the exit code and standard output.
fn run(verb: &str, input: &Path, flags: &[&str]) -> (Option<i32>, String) {
    let output = Command::new(program()).env_clear().arg(verb).arg(input).args(flags).output();
    let output = output.expect("the program runs");
    (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
}

fn around(input: &Path, time: &str) -> Value {
    let (_, report) = run("analyze", input, &["--around", time, "--format", "json"]);
    serde_json::from_str(&report).expect("a diagnosis")
}

fn records(input: &Path, flags: &[&str]) -> Vec<Value> {
    let (_, text) = run("timeline", input, &[flags, &["--format", "json"]].concat());
    text.lines().map(|line| serde_json::from_str(line).expect("a record")).collect()
}

fn folder(texts: impl IntoIterator<Item = String>) -> TempDir {
    let root = tempfile::tempdir().expect("a temporary folder");
    for (text, name) in texts.into_iter().zip('a'..) {
        fs::write(root.path().join(format!("{name}.log")), text).expect("the file is written");
    }
    root
}

/// A cluster that db-1 leads from 01:00 to 02:00, and that is healthy at the end. db-3 is down from
/// 01:21:05 to 01:21:25, and the disk of db-2 stalls at 01:32 and at 01:42.
fn cluster() -> TempDir {
    let peer = r#""remote-peer-id":"a3""#;
    let refused = r#""error":"dial tcp 10.0.0.3:2380: connect: connection refused""#;
    let logs = [1, 2, 3].map(|n| {
        let elected = format!(r#""raft.node: a{n} elected leader a1 at term 2""#);
        let log = MadeUpLog::of(n).line(1, "info", &elected).compactions(3600);
        if n == 3 {
            return log.stop(1265).start(1285).line(1286, "info", &elected);
        }
        let probe = format!(r#""prober detected unhealthy status",{peer},{refused}"#);
        let log =
            [1267, 1272, 1277, 1282].iter().fold(log, |log, at| log.line(*at, "warn", &probe));
        log.line(1286, "info", r#""peer became active","peer-id":"a3""#)
    });
    let [one, two, three] = logs;
    let two = two.slow_fsyncs(&[1930, 1940, 1950], "9s").slow_fsyncs(&[2530, 2535, 2540], "3s");
    folder([one.text(), two.text(), three.text(), ALL_HEALTHY.to_owned()])
}

#[test]
fn a_minute_shows_a_fault_that_was_over_before_its_end() {
    let report = around(cluster().path(), "01:21");
    assert_eq!(report["verdict"]["headline"], "db-3 was down.");
    assert_eq!(report["verdict"]["status"], "degraded");
    let members = &report["members"];
    assert_eq!([&members[0]["role"], &members[2]["state"]], ["leader", "stopped"]);
    assert_eq!(report["claims"]["effects"], Value::Null, "the later health checks do not count");
    let schema = serde_json::from_str(include_str!("../../../docs/diagnosis.schema.json")).unwrap();
    assert_eq!(jsonschema::validate(&schema, &report).map_err(|it| it.to_string()), Ok(()));
}

#[test]
fn vain_elections_are_an_outage_only_if_no_quorum_has_a_leader() {
    let verdict = |leaderless: &[u8]| {
        let logs = [1, 2, 3].map(|n| {
            let elected = format!(r#""raft.node: a{n} elected leader a1 at term 2""#);
            let log = MadeUpLog::of(n).line(1, "info", &elected).compactions(900);
            let election = format!(r#""a{n} is starting a new election at term 2""#);
            let seconds = (430..470).filter(|_| leaderless.contains(&n));
            seconds.fold(log, |log, second| log.line(second, "info", &election)).text()
        });
        let input = folder(logs.into_iter().chain([ALL_HEALTHY.to_owned()]));
        let verdict = &around(input.path(), "01:07:30")["verdict"];
        json!([verdict["status"], verdict["primary"]])
    };
    assert_eq!(verdict(&[3]), json!(["degraded", "net.partition"]));
    assert_eq!(verdict(&[1, 2, 3]), json!(["outage", "quorum.lost"]));
}

#[test]
fn a_stall_is_told_by_its_own_lines_and_only_at_its_time() {
    let input = cluster();
    let report = around(input.path(), "01:42");
    assert_eq!(report["verdict"]["headline"], "The disk of db-2 was too slow for etcd.");
    assert!(!report.to_string().contains("T01:32"), "{report:#}");
    for time in ["01:17", "01:36", "01:47"] {
        assert_eq!(around(input.path(), time)["verdict"]["status"], "no-problem-found", "{time}");
    }
}

#[test]
fn a_moment_without_lines_is_not_healthy() {
    let early = MadeUpLog::of(1).compactions(900);
    let late = MadeUpLog::of(1).compactions(600).text_from("2026-03-10T01:30:00Z".parse().unwrap());
    let rotated = folder([early.text(), late, ALL_HEALTHY.to_owned()]);
    let report = around(rotated.path(), "01:18");
    assert_eq!(report["around"]["is_covered"], false);
    assert_eq!(report["verdict"]["status"], "unknown");
    let without_power = folder([early.start(1150).text(), ALL_HEALTHY.to_owned()]);
    assert_eq!(run("analyze", without_power.path(), &["--around", "01:17"]).0, Some(3));
}

fn headline(texts: impl IntoIterator<Item = String>, time: &str) -> Value {
    around(folder(texts).path(), time)["verdict"]["headline"].clone()
}

#[test]
fn no_state_is_judged_after_the_end_of_the_evidence() {
    let case = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/host-flag-in-drop-in-3.5.30");
    let says = around(&case.join("input.tar.gz"), "23:40")["around"]["says"].to_string();
    assert!(says.contains("judges the state at 23:40:19"), "{says}");
}

#[test]
fn trouble_after_the_typed_time_is_told_as_later() {
    let input = cluster();
    let opening = |time: &str| around(input.path(), time)["around"]["says"].to_string();
    let early = opening("01:20:58");
    assert!(early.contains("judges the state at 01:21:13"), "{early}");
    assert!(early.contains("from 01:21:05 came after"), "{early}");
    assert!(!opening("01:21:10").contains("came after"));
}

#[test]
fn a_client_alone_shows_no_cut_between_members() {
    let line = |second: u8| {
        format!(
            "2026/03/10 01:05:{second} [warn] 7#7: *1 [lua] v3.lua:1: request_chunk(): http://store:2379: host is unreachable. Retrying, context: ngx.timer\n"
        )
    };
    let says = headline([[10, 20, 30, 40].map(line).concat()], "01:05");
    assert_eq!(says, "A member could not be reached over the network.");
}

#[test]
fn a_stopping_member_that_forgets_its_peers_is_no_mismatch() {
    let stranger = r#""failed to find remote peer in cluster","local-member-id":"a1","remote-peer-id-stream-handler":"a1","remote-peer-id-from":"a2","cluster-id":"c1""#;
    let removal = r#""removed member","cluster-id":"c1","local-member-id":"a2","removed-remote-peer-id":"a1","removed-remote-peer-urls":["http://10.0.0.1:2380"]"#;
    let one = (0..4).fold(MadeUpLog::of(1).stop(400), |log, _| log.line(400, "warn", stranger));
    let two = MadeUpLog::of(2).compactions(900).line(401, "info", removal);
    assert_eq!(around(folder([one.text(), two.text()]).path(), "01:06:45")["findings"], json!([]));
}

#[test]
fn a_leader_that_stalls_with_the_others_is_named_too() {
    let late = r#""leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk","to":"a2","heartbeat-interval":"100ms","expected-duration":"200ms","exceeded-duration":"3.9s""#;
    let [one, two] = [1, 2].map(|n| MadeUpLog::of(n).compactions(900).slow_fsyncs(&[400], "4s"));
    let says = headline([one.line(400, "warn", late).text(), two.text()], "01:06:38");
    assert_eq!(says, "The disks of db-1 and db-2 were too slow for etcd.");
}

#[test]
fn a_log_that_ends_with_a_stop_is_not_told_as_faultless() {
    let logs = [MadeUpLog::of(1).stop(100), MadeUpLog::of(2).slow_reads(&[3000], "200ms")];
    let says = headline(logs.map(|log| log.text()), "01:40");
    assert_eq!(says, "db-1 had stopped earlier, and no log shows a new start by that time.");
}

#[test]
fn a_single_member_has_no_quorum_to_lose() {
    let list = ALL_HEALTHY.split_inclusive('\n').take(2).collect::<String>();
    let says = headline([MadeUpLog::of(1).stop(400).start(500).text(), list], "01:07");
    assert_eq!(says, "The only voting member (db-1) did not serve.");
}

#[test]
fn a_closed_peer_port_does_not_prove_that_a_member_is_down() {
    let probe = r#""prober detected unhealthy status","remote-peer-id":"a3","error":"dial tcp 10.0.0.3:2380: connect: connection refused""#;
    let logs = [1, 2, 3].map(|n| {
        let log = MadeUpLog::of(n).compactions(900);
        let seconds = (400..460).step_by(5).filter(|_| n != 3);
        seconds.fold(log, |log, second| log.line(second, "warn", probe)).text()
    });
    let says = headline(logs.into_iter().chain([ALL_HEALTHY.to_owned()]), "01:07:10");
    assert_eq!(says, "db-3 was down, or refused connections from the other members.");
}

#[test]
fn recordings_are_cut_too() {
    let input = folder((0..3).flat_map(|member| recordings(member, 1)).map(|(_, text)| text));
    assert_eq!(around(input.path(), "00:17")["verdict"]["primary"], "disk.slow-fsync");
    for time in ["00:14", "00:21"] {
        assert_eq!(around(input.path(), time)["findings"], json!([]), "{time}");
    }
}

#[test]
fn every_format_and_language_says_that_it_looks_back() {
    let input = cluster();
    let languages = [
        ("en", ["looks back", "DEGRADED AT THAT TIME", "was down"], EN.text.do_),
        ("zh", ["本报告回顾", "当时性能或冗余下降", "已停止服务"], ZH.text.do_),
    ];
    for (language, wanted, advice) in languages {
        for form in ["--format=text", "-v", "-q", "--format=markdown", "--format=html"] {
            let flags = ["--around", "01:21", "--lang", language, form];
            let (code, report) = run("analyze", input.path(), &flags);
            assert!(wanted.iter().all(|words| report.contains(words)), "{report}");
            assert_eq!((code, report.contains(advice)), (Some(1), false), "{report}");
        }
    }
    for other in ["--format=prometheus", "--checklist", "--why", "--each"] {
        let refused = run("analyze", input.path(), &["--around", "01:21", other]);
        assert_eq!(refused, (Some(2), String::new()), "{other}");
    }
}

#[test]
fn every_fault_has_a_sentence_in_the_past() {
    let timeless = ["backup.", "recovery.", "db.contents", "cluster.fragile"];
    let codes = RULES.iter().filter(|it| !it.has_trait(Trait::ARisk)).map(|it| it.code.as_str());
    let faults: BTreeSet<&str> =
        codes.filter(|code| !timeless.iter().any(|it| code.starts_with(it))).collect();
    for words in [EN.past, ZH.past] {
        assert_eq!(words.causes.iter().map(|(code, _)| *code).collect::<BTreeSet<_>>(), faults);
    }
}

#[test]
fn the_story_of_a_window_counts_exactly_its_lines() {
    let seconds: Vec<i64> = (30..18_000).step_by(3).collect();
    let input = folder([MadeUpLog::of(1).slow_reads(&seconds, "200ms").text()]);
    let rows = records(input.path(), &["--since", "03:00:05", "--until", "03:00:34"]);
    let counts: Vec<_> = rows.iter().map(|row| json!([row["members"], row["count"]])).collect();
    assert_eq!(counts, [json!([["db-1"], 10])]);
}

/// Returns all objects in a value that have this key.
fn objects_with<'v>(key: &str, value: &'v Value) -> Vec<&'v Value> {
    let fields = value.as_object().into_iter().flat_map(|it| it.values());
    let inner = fields.chain(value.as_array().into_iter().flatten());
    inner.flat_map(|it| objects_with(key, it)).chain(value.get(key).map(|_| value)).collect()
}

/// `--lines` dates the lines on its own, so it shows whether a cited one is earlier.
#[test]
fn no_stored_case_gets_a_change_or_cites_later_evidence() {
    let instant = |time: &Value| time.as_str()?.parse::<Timestamp>().ok();
    let place = |of: &Value| format!("{}:{}", of["path"], of["line"]);
    let mut causes = 0;
    for input in fixtures::sample().iter().step_by(2).map(|case| case.join("input.tar.gz")) {
        let lines = records(&input, &["--lines"]);
        let Some(middle) = lines.get(lines.len() / 2).and_then(|it| instant(&it["time"])) else {
            continue;
        };
        let report = around(&input, &format!("{middle:.0}"));
        let as_of = instant(&report["around"]["as_of"]);
        let (earlier, later): (Vec<_>, Vec<_>) =
            lines.iter().partition(|line| instant(&line["time"]) <= as_of);
        let [earlier, later]: [BTreeSet<String>; 2] =
            [earlier, later].map(|lines| lines.into_iter().map(place).collect());
        let collected = instant(&report["input"]["collected_at"]);
        assert!(collected <= as_of, "{input:?}");
        for cited in objects_with("line", &report).into_iter().map(place) {
            let is_of_then = earlier.contains(&cited) || collected.is_some();
            assert!(is_of_then && !later.contains(&cited), "{input:?} at {middle}: {cited}");
        }
        for step in objects_with("step", &report) {
            let command = step["command"].as_str().unwrap_or_default();
            let verbs = ["etcd-triage timeline <INPUT>", "etcd-triage analyze <INPUT>"];
            assert!(verbs.iter().any(|verb| command.starts_with(verb)), "{input:?}: {step}");
        }
        assert_eq!(objects_with("command", &report).len() + objects_with("ask", &report).len(), 2);
        causes += usize::from(report["findings"] != json!([]));
    }
    assert!(causes >= 3, "only {causes} moments had a fault");
}
