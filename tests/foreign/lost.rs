//! Tracks which diagnoses each form loses, and which missing artifact is the cause. `lost.tsv`
//! lists each recording separately, so one exception cannot hide another regression. The cause is
//! verified by adding the artifact.

use std::{collections::BTreeMap, fs};

use super::{
    asked::{Answer, analyze_inputs},
    recording::{Files, Recording},
    shown,
    table::{Shown, Table},
};

const FILE: &str = "tests/foreign/lost.tsv";

/// The kinds of artifact in our own bundles: name, and paths below `nodes/NODE/`.
const ARTIFACTS: &[(&str, &[&str])] = &[
    ("logs", &["journal/etcd.log", "journal/etcd.history.log", "journal/etcd.history-after.log"]),
    ("metrics", &["metrics/"]),
    ("data-dir", &["host/data-dir.txt"]),
    ("kernel", &["journal/kernel.log"]),
    ("answers", &["etcdctl/"]),
    ("http", &["http/"]),
    (
        "host",
        &[
            "host/df",
            "host/mem",
            "host/ps",
            "host/stat",
            "host/disk",
            "host/pressure",
            "host/etcd",
            "host/limits",
            "host/mounts",
            "host/uptime",
        ],
    ),
];

/// How a form loses a recording's diagnosis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Lost {
    pub(super) shown: Shown,
    /// The primary code from our own bundle.
    pub(super) code: String,
    /// The artifacts that restore the diagnosis, or `all` if more than two are needed.
    pub(super) wants: String,
}

/// Losses by form and recording.
pub(super) type Losses = BTreeMap<(String, String), Lost>;

/// Reads the known losses from `lost.tsv`.
pub(super) fn known() -> Losses {
    let text = fs::read_to_string(FILE).unwrap();
    let row = |line: &str| {
        let [form, recording, how, code, wants] =
            line.split('\t').collect::<Vec<_>>().try_into().expect(line);
        let shown = if how == "not" { Shown::Not } else { Shown::Otherwise };
        (
            (form.to_owned(), recording.to_owned()),
            Lost { shown, code: code.to_owned(), wants: wants.to_owned() },
        )
    };
    text.lines().filter(|line| !line.starts_with('#')).map(row).collect()
}

/// Writes the losses that were found.
pub(super) fn write(losses: &Losses) {
    let mut text =
        "# form, recording, how it is shown, the recording's code, artifacts that bring it back\n"
            .to_owned();
    for ((form, recording), lost) in losses {
        let how = if lost.shown == Shown::Not { "not" } else { "otherwise" };
        text += &format!("{form}\t{recording}\t{how}\t{}\t{}\n", lost.code, lost.wants);
    }
    fs::write(FILE, text).unwrap();
}

/// Groups losses by form and code, as the documentation page does.
pub(super) fn by_code(losses: &Losses) -> Table {
    let mut table = Table::new();
    for ((form, _), lost) in losses {
        table
            .entry(form.clone())
            .or_default()
            .entry(lost.shown)
            .or_default()
            .insert(lost.code.clone());
    }
    table
}

/// Whether a file is an etcd log. Our own log replaces it, so that lines do not count twice.
fn is_log(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    ["\"caller\":\"", " I | ", " W | ", " C | "].iter().any(|words| text.contains(words))
        || text.contains("etcd[")
}

/// Returns a form's files plus the named artifacts from our own bundle.
fn with_artifacts(recording: &Recording, flat: &Files, names: &[&str]) -> Files {
    let replaces_logs = names.contains(&"logs");
    let mut files: Files =
        flat.iter().filter(|(_, bytes)| !(replaces_logs && is_log(bytes))).cloned().collect();
    let paths =
        ARTIFACTS.iter().filter(|(name, _)| names.contains(name)).flat_map(|(_, paths)| *paths);
    for path in paths {
        let is_under_path = |below: &str| below.starts_with(path);
        let added = recording.native.iter().filter_map(|(path, bytes)| {
            let (_, below) = path.split_once("/nodes/")?;
            let (_, rest) = below.split_once('/')?;
            is_under_path(rest).then(|| (format!("own/nodes/{below}"), bytes.clone()))
        });
        files.extend(added);
    }
    files
}

/// Whether these artifacts bring the diagnosis back.
pub(super) fn brings_back(
    recording: &Recording,
    native: &Answer,
    flat: &Files,
    wants: &str,
) -> bool {
    let names: Vec<&str> = wants.split(" + ").collect();
    shown(native, &analyze_inputs(&[with_artifacts(recording, flat, &names)])) == Shown::Same
}

/// Returns the smallest set of artifacts that restores the diagnosis.
pub(super) fn wants(recording: &Recording, native: &Answer, flat: &Files) -> String {
    let names = || ARTIFACTS.iter().map(|(name, _)| (*name).to_owned());
    let pairs = || {
        names()
            .enumerate()
            .flat_map(|(at, one)| names().skip(at + 1).map(move |other| format!("{one} + {other}")))
    };
    let found = names().chain(pairs()).find(|wants| brings_back(recording, native, flat, wants));
    found.unwrap_or_else(|| "all".to_owned())
}
