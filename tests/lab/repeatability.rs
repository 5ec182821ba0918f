//! Records one fault twice, and compares the diagnoses.

use std::path::Path;

use serde_json::Value;
use tempfile::TempDir;

use crate::{
    program,
    record::{self, named, program as binary},
};

/// Returns what two recordings of one fault must share: each finding's code, state and number of
/// members. CPU starvation is left out, because the program correctly reports it when this machine
/// is too busy.
fn gist(folder: &Path) -> Vec<String> {
    let input = folder.to_string_lossy().into_owned();
    let binary = binary().to_string_lossy().into_owned();
    let argv = [&*binary, "analyze", "--format", "json", &*input];
    let output = program::run(&argv, &[], Vec::new(), std::time::Duration::from_secs(30));
    let diagnosis: Value = serde_json::from_slice(&output.stdout).expect("a diagnosis");
    let text = |of: &Value, key: &str| of[key].as_str().unwrap_or_default().to_owned();
    let summarize_finding = |f: &Value| {
        format!(
            "{} {} of {}",
            text(f, "code"),
            text(f, "state"),
            f["members"].as_array().map_or(0, Vec::len)
        )
    };
    let findings = diagnosis["findings"].as_array().expect("findings");
    let (busy, shared): (Vec<&Value>, Vec<&Value>) =
        findings.iter().partition(|f| f["code"] == "cpu.starvation");
    assert!(
        !busy.is_empty() || diagnosis["verdict"]["primary"] == "healthy.transient",
        "{diagnosis:#}"
    );
    shared.into_iter().map(summarize_finding).collect()
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn two_recordings_of_one_fault_by_different_seeds_get_the_same_codes() {
    let fixtures = TempDir::new().expect("a folder can be made");
    let scenario = named("lab-wal-not-found-3.3.25")[0];
    let gists: Vec<_> = [31, 32]
        .map(|seed| {
            gist(&record::record(
                &scenario,
                seed,
                record::collect,
                &fixtures.path().join(seed.to_string()),
            ))
        })
        .into_iter()
        .collect();
    // The last is the note that the lab's client ports need no login.
    let expected =
        ["wal.missing recovered of 1", "member.down recovered of 1", "cluster.fragile active of 3"];
    assert_eq!(gists[0], expected);
    assert_eq!(gists[0], gists[1]);
}
