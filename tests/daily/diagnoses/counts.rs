//! A sentence states no other number, and no more, than its lines show.

use etcd_triage::{diagnosis::Diagnosis, render, words::EN};
use serde_json::json;

use crate::{analysis::diagnose_file, violations::violations};

/// Diagnoses a log in which a member loses and finds a leader in the given terms, ten seconds apart.
fn elections(events: &[(&str, u64)]) -> Diagnosis {
    let line = |(at, (verb, term)): (usize, &(&str, u64))| {
        let time = format!("2026-03-02T10:0{}:{}0.000Z", at / 6, at % 6);
        let message = format!("raft.node: 1d05e4 {verb} leader 2f1c8a at term {term}");
        format!(
            r#"{{"level":"info","ts":"{time}","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"{message}"}}"#
        )
    };
    let lines: Vec<String> = events.iter().enumerate().map(line).collect();
    diagnose_file("nodes/db-1/etcd.log", lines.join("\n") + "\n")
}

fn three_won_in_five_terms() -> Diagnosis {
    elections(&[("lost", 3), ("elected", 4), ("lost", 5), ("elected", 6), ("elected", 7)])
}

fn sentences(diagnosis: &Diagnosis) -> Vec<&str> {
    diagnosis.findings.iter().map(|finding| finding.says.as_str()).collect()
}

#[test]
fn only_terms_with_a_winner_are_counted_as_elected_leaders() {
    let diagnosis = three_won_in_five_terms();
    assert_eq!(sentences(&diagnosis), ["A leader was elected 3 times within 15 minutes."]);
    let terms: Vec<&[u64]> =
        diagnosis.claims.counts.iter().map(|it| it.value.terms.as_slice()).collect();
    assert_eq!(terms, [[4, 6, 7]]);
}

#[test]
fn losses_without_a_logged_winner_state_no_number_of_leaders() {
    let diagnosis = elections(&[("lost", 3), ("lost", 5), ("lost", 7), ("lost", 9)]);
    assert_eq!(sentences(&diagnosis), ["The leader was lost in several terms within 15 minutes."]);
    assert!(diagnosis.claims.counts.is_empty());
}

#[test]
fn a_spoiled_member_time_or_number_is_found_in_a_count() {
    let sound = serde_json::to_value(three_won_in_five_terms()).expect("a diagnosis is JSON");
    assert_eq!(violations(&sound, ""), [""; 0]);
    for (pointer, spoiled) in [
        ("/claims/counts/0/about", json!({ "member": "db-2" })),
        ("/claims/counts/0/first", json!("2020-01-01T00:00:00Z")),
        ("/claims/counts/0/last", json!("2030-01-01T00:00:00Z")),
        ("/claims/counts/0/n", json!(5)),
        ("/findings/0/says", json!("A leader was elected 5 times within 15 minutes.")),
    ] {
        let mut report = sound.clone();
        *report.pointer_mut(pointer).expect(pointer) = spoiled;
        assert!(!violations(&report, "").is_empty(), "{pointer} was spoiled unnoticed");
    }
}

/// Asserts that the diagnosis of a file has these words in a finding or an open question.
fn assert_says(content: &str, words: &str) {
    let diagnosis = diagnose_file("paste.txt", content);
    let report = serde_json::to_string(&diagnosis).expect("a diagnosis is JSON");
    assert!(report.contains(words), "{report}");
}

#[test]
fn a_slow_request_with_two_lines_is_counted_once() {
    let request = |second: u32| {
        format!(
            r#"{{"level":"warn","ts":"2026-03-02T10:00:{second}.000Z","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"2.5s","expected-duration":"100ms","prefix":"read-only range ","request":"key:a","response":"size:9"}}
{{"level":"warn","ts":"2026-03-02T10:00:{second}.001Z","caller":"v3rpc/interceptor.go:197","msg":"request stats","time spent":"2.5s","remote":"10.0.0.9:4271","response type":"/etcdserverpb.KV/Range","response count":1,"response size":9}}
"#
        )
    };
    let log = (10..40).map(request).collect::<Vec<_>>().concat();
    assert_says(&log, "At least 30 requests were slow, up to 2.50 s.");
}

#[test]
fn elections_that_were_won_are_not_counted_as_failed() {
    let line = |hour: u32, words: &str| {
        format!("2026-03-02 1{hour}:00:00.000000 I | raft: a1 {words} at term {hour}\n")
    };
    let started = |hour: u32| line(hour, "is starting a new election");
    let won: Vec<String> =
        (1..6).flat_map(|hour| [started(hour), line(hour, "became leader")]).collect();
    assert_says(&[won.concat(), started(6)].concat(), "a1 finds no leader. ");
    let failed: Vec<String> = (1..7).map(started).collect();
    assert_says(&failed.concat(), "a1 finds no leader: it has started 6 elections since ");
}

#[test]
fn the_largest_database_is_an_upper_limit_for_several_members() {
    let paste = "$ etcdctl alarm list\n\
        memberID:1901028 alarm:NOSPACE\n\
        memberID:1901029 alarm:NOSPACE\n\
        $ etcdctl endpoint status\n\
        http://10.0.0.1:2379, 1d01e4, 3.3.25, 2.2 GB, true, 2, 1573\n\
        http://10.0.0.2:2379, 1d01e5, 3.3.25, 2.1 GB, false, 2, 1573\n";
    assert_says(paste, "10.0.0.1 and 10.0.0.2 use up to 2.2 GB");
}

#[test]
fn a_log_line_does_not_show_that_a_process_runs_now() {
    let killed = "2026-03-02T10:00:17+0000 db-1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL\n\
        2026-03-02T10:00:24+0000 db-1 etcd[417]: ready to serve client requests\n";
    assert_says(killed, "It was started again.");
    let refused = "2026-03-02 10:00:00.000000 W | rafthttp: rejected the stream from peer 1d01e4 since it was removed\n";
    assert_says(refused, "was removed from the cluster but still tried to connect.");
}

#[test]
fn a_shortened_log_line_is_not_called_a_missing_log() {
    let line = r#"{"ts":"10:00:16.037Z","level":"fatal","msg":"discovery failed","error":"wal: max entry size limit exceeded, recBytes: 900, fileSize(2000) - offset(1500) - padBytes(4) = entryLimit(496)"}"#;
    let diagnosis = diagnose_file("note.md", format!("{line}\n"));
    let mut out = Vec::new();
    render::text::write(&diagnosis, &EN, 200, &mut out).expect("memory takes all output");
    let page = String::from_utf8_lossy(&out);
    assert!(page.contains("Likely: seen in the log.\n"), "{page}");
}
