//! A number in a sentence is the number of the things that the sentence names.

use etcd_triage::diagnosis::Diagnosis;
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
