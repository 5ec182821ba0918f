//! Checks that the name under which a journal has etcd's lines does not change the diagnosis.

use etcd_triage::diagnosis::{Code, Diagnosis, State};

use crate::{
    analysis::{diagnose_file, diagnose_files},
    fixtures,
    recorded::files_of,
};

/// The causes of a diagnosis, and its episodes by kind, state and count.
type Outline = (Option<Code>, Vec<(Code, State)>, Vec<(&'static str, &'static str, u64)>);

fn outline(diagnosis: &Diagnosis) -> Outline {
    let findings = diagnosis.findings.iter().map(|finding| (finding.code, finding.state));
    let episodes = diagnosis.verdict.episodes.iter().map(|row| (row.kind, row.state, row.count));
    (diagnosis.verdict.primary, findings.collect(), episodes.collect())
}

/// Returns a journal in which a member serves, and starts five times more without a stop.
fn crashing(program: &str) -> String {
    let run = |minute: u32| {
        let line = |second: u32, fields: &str| {
            let time = format!("2026-11-22T16:{minute:02}:{second:02}");
            let record = format!(r#""ts":"{time}.100Z","caller":"embed/etcd.go:1",{fields}"#);
            format!("{time}+0000 db-1 {program}[10{minute}]: {{\"level\":\"info\",{record}}}\n")
        };
        line(1, r#""msg":"starting an etcd server","etcd-version":"3.5.16","name":"db-1""#)
            + &line(3, r#""msg":"ready to serve client requests""#)
    };
    (0..6).map(|n| run(n * 2)).collect()
}

fn crashes(program: &str) -> u64 {
    let diagnosis = diagnose_file("etcd.log", crashing(program));
    diagnosis.verdict.episodes.iter().filter(|row| row.kind == "crash").map(|row| row.count).sum()
}

#[test]
fn crashes_are_counted_behind_a_shell_or_a_container_runtime() {
    assert_eq!(["etcd", "bash", "docker"].map(crashes), [5, 5, 5]);
}

#[test]
fn the_starts_of_an_embedded_etcd_or_of_a_backup_job_are_no_crashes() {
    assert_eq!(["k3s", "etcd-backup"].map(crashes), [0, 0]);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn every_fixture_has_the_same_causes_and_episodes_if_a_shell_starts_etcd() {
    let (mut renamed_fixtures, mut differing) = (0, Vec::new());
    for folder in fixtures::all().iter().filter(|folder| folder.join("input.tar.gz").is_file()) {
        let files = files_of(folder);
        let rename = |(path, bytes): &(String, Vec<u8>)| match str::from_utf8(bytes) {
            Ok(text) => (path.clone(), text.replace(" etcd[", " bash[").into_bytes()),
            Err(_) => (path.clone(), bytes.clone()),
        };
        let renamed: Vec<_> = files.iter().map(rename).collect();
        if renamed == files {
            continue;
        }
        renamed_fixtures += 1;
        let [before, after] =
            [fixtures::diagnosis_of(folder), &diagnose_files(&renamed)].map(outline);
        if before != after {
            differing.push(format!("{}:\n  {before:?}\n  {after:?}", folder.display()));
        }
    }
    assert!(renamed_fixtures > 50, "only {renamed_fixtures} fixtures have a journal");
    assert!(differing.is_empty(), "\n{}", differing.join("\n"));
}
