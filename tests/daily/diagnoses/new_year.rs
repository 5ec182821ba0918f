//! A log that crosses New Year gets the answer that the same log gets a month earlier.

use etcd_triage::diagnosis::{Code, Diagnosis, State};

use crate::analysis::diagnose_file;

const SERVES: &str = "ready to serve client requests";
const LOCKED: &str = "timed out waiting to acquire lock on /var/lib/etcd/member/snap/db";
const NO_WAL: &str = "open wal error: wal: file not found";

fn diagnose(lines: &[&str]) -> Diagnosis {
    diagnose_file("etcd.log", lines.join("\n") + "\n")
}

/// Returns the cause, the findings, and whether no problem was found. The diagnosis id would be
/// stricter, but month names affect the classifier's suggestions.
fn answer(lines: &[&str]) -> (Option<Code>, Vec<(Code, State)>, bool) {
    let Diagnosis { verdict, findings, .. } = diagnose(lines);
    (
        verdict.primary,
        findings.iter().map(|f| (f.code, f.state)).collect(),
        verdict.headline.contains("no current fault"),
    )
}

fn line(day: &str, time: &str, message: &str) -> String {
    if day.starts_with("20") {
        format!("{day} {time}.000000 E | etcdmain: {message}")
    } else {
        format!("{day} {time} db-1 etcd[812]: {message}")
    }
}

#[test]
fn a_fault_on_1_january_is_not_ended_by_a_line_of_31_december() {
    let diagnosis = diagnose(&[
        &line("2025-12-31", "23:50:00", SERVES),
        &line("2026-01-01", "00:10:00", LOCKED),
    ]);
    assert_eq!(diagnosis.verdict.primary, Some(Code::new("config.data-dir-locked")));
}

#[test]
fn the_answer_is_that_of_a_month_earlier_in_either_order_of_lines() {
    let dated = [["2025-11-30", "2025-12-01"], ["2025-12-31", "2026-01-01"]];
    for days in [dated, [["Nov 30", "Dec  1"], ["Dec 31", "Jan  1"]]] {
        for (first, second) in
            [(SERVES, LOCKED), (LOCKED, SERVES), (SERVES, NO_WAL), (NO_WAL, SERVES)]
        {
            let [usual, new_year] = days.map(|[eve, day]| {
                let (first, second) = (line(eve, "23:50:00", first), line(day, "00:10:00", second));
                [answer(&[&first, &second]), answer(&[&second, &first])]
            });
            assert_eq!(new_year, usual, "{days:?}: {first}, then {second}");
        }
    }
}

#[test]
fn a_fault_in_december_is_not_ended_by_the_start_in_january_before_it() {
    let diagnosis =
        diagnose(&[&line("Jan 15", "10:00:00", SERVES), &line("Dec 20", "10:00:00", NO_WAL)]);
    assert_eq!(
        (diagnosis.findings[0].code, diagnosis.findings[0].state),
        (Code::new("wal.missing"), State::Active)
    );
}

#[test]
fn the_window_of_the_evidence_begins_in_december() {
    let coverage =
        diagnose(&[&line("Dec 31", "23:50:00", SERVES), &line("Jan  1", "00:10:00", NO_WAL)])
            .coverage;
    assert_eq!(
        (coverage.from, coverage.to),
        (Some("Dec 31 23:50:00".into()), Some("Jan  1 00:10:00".into()))
    );
}
