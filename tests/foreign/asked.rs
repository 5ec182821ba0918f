//! Runs the built program on evidence. All recordings in all forms need thousands of diagnoses, and
//! the release build is five times faster.

use std::{collections::BTreeSet, io::Write, process::Command};

use serde_json::Value;
use tempfile::NamedTempFile;

use super::{program::program, recording::Files};

/// A finding's code, members and count. The count is omitted for a symptom that a cause explains.
pub(super) type FindingKey = (String, Vec<String>, Option<u64>);

/// The parts of a diagnosis that tests compare.
#[derive(Clone, Debug)]
pub(super) struct Answer {
    pub(super) primary: Option<String>,
    pub(super) also: Vec<String>,
    pub(super) layout: String,
    pub(super) findings: BTreeSet<FindingKey>,
    /// The codes of findings that a cause explains.
    pub(super) accounted: BTreeSet<String>,
}

impl From<&Value> for Answer {
    fn from(diagnosis: &Value) -> Self {
        let word = |value: &Value| value.as_str().map(str::to_owned);
        let words = |list: &Value| {
            list.as_array().into_iter().flatten().filter_map(word).collect::<Vec<_>>()
        };
        let findings = diagnosis["findings"].as_array().expect("findings");
        let is_accounted = |finding: &&Value| !finding["explained_by"].is_null();
        let summarize_finding = |finding: &Value| {
            let count = finding["count"].as_u64().filter(|_| !is_accounted(&finding));
            (word(&finding["code"]).expect("a code"), words(&finding["members"]), count)
        };
        Self {
            primary: word(&diagnosis["verdict"]["primary"]),
            also: words(&diagnosis["verdict"]["also"]),
            layout: word(&diagnosis["input"]["layout"]).expect("a layout"),
            findings: findings
                .iter()
                .filter(|finding| finding["severity"] != "info")
                .map(summarize_finding)
                .collect(),
            accounted: findings
                .iter()
                .filter(is_accounted)
                .filter_map(|finding| word(&finding["code"]))
                .collect(),
        }
    }
}

/// Analyzes the inputs and returns the parts to compare.
pub(super) fn analyze_inputs(inputs: &[Files]) -> Answer {
    (&diagnosis(inputs)).into()
}

/// Runs the program on the inputs, each packed as an archive.
pub(super) fn diagnosis(inputs: &[Files]) -> Value {
    let archives: Vec<NamedTempFile> = inputs.iter().map(archive).collect();
    let output = Command::new(program())
        .args(["analyze", "--format", "json"])
        .args(archives.iter().map(NamedTempFile::path))
        .output()
        .expect("the program starts");
    assert!(!output.stdout.is_empty(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn archive(files: &Files) -> NamedTempFile {
    let mut file = tempfile::Builder::new().suffix(".tar").tempfile().expect("a file");
    let mut archive = tar::Builder::new(&mut file);
    for (path, bytes) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        header.set_mode(0o644);
        archive.append_data(&mut header, path, bytes.as_slice()).expect("a file of the archive");
    }
    archive.finish().expect("an archive");
    drop(archive);
    file.flush().expect("a file");
    file
}
