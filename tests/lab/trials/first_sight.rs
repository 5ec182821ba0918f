//! The record of a round as it was first judged. Only these figures predict anything, so nothing
//! overwrites them.

use std::{fs, path::Path};

use super::table::Row;

/// The subfolder of a trial with its first reports and outcomes.
const FOLDER: &str = "first-sight";
const OUTCOMES: &str = "outcomes.json";

/// The file that ties a folder to one round.
const ORIGIN: &str = "round.txt";

/// The values that decide the outcomes of a round, each with its name.
pub(super) type Origin = Vec<(&'static str, String)>;

pub(super) fn has_round(folder: &Path) -> bool {
    folder.join(ORIGIN).exists()
}

/// Describes the first of these values in which the folder's round differs.
pub(super) fn difference(folder: &Path, origin: &Origin) -> Option<String> {
    let stored = fs::read_to_string(folder.join(ORIGIN)).ok()?;
    origin.iter().find_map(|(name, value)| {
        let own = stored.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        let own = own.unwrap_or("unknown");
        (own != value).then(|| format!("its {name} is {own}, and not {value}"))
    })
}

/// Ties a folder to a round, unless it has one.
pub(super) fn begin(folder: &Path, origin: &Origin) {
    if !has_round(folder) {
        let lines: Vec<String> = origin.iter().map(|it| format!("{}: {}\n", it.0, it.1)).collect();
        fs::create_dir_all(folder).expect("a folder for the round can be made");
        fs::write(folder.join(ORIGIN), lines.concat()).expect("the round's origin can be kept");
    }
}

/// Reads the first outcomes in a trial's folder.
pub(super) fn read(folder: &Path) -> Option<Vec<Row>> {
    let text = fs::read(folder.join(FOLDER).join(OUTCOMES)).ok()?;
    Some(serde_json::from_slice(&text).expect("the outcomes are as the lab wrote them"))
}

/// Keeps a trial's outcomes and reports, whole or not at all.
pub(super) fn keep(folder: &Path, rows: &[Row]) {
    let new = folder.join(FOLDER).with_extension("new");
    fs::create_dir_all(&new).expect("a folder for the first sight can be made");
    for file in fs::read_dir(folder).expect("the trial has a folder").flatten() {
        if file.file_name().to_string_lossy().starts_with("report-") {
            fs::copy(file.path(), new.join(file.file_name())).expect("a report can be copied");
        }
    }
    let outcomes = serde_json::to_vec(rows).expect("the outcomes are JSON");
    fs::write(new.join(OUTCOMES), outcomes).expect("the outcomes can be kept");
    fs::rename(new, folder.join(FOLDER)).expect("the trial has no first sight yet");
}

#[test]
fn a_folder_keeps_its_first_origin() {
    let folder = tempfile::tempdir().expect("a folder can be made");
    let origin = |seed: &str, program: &str| {
        vec![("seed", seed.to_owned()), ("program", program.to_owned())]
    };
    begin(folder.path(), &origin("7", "a"));
    begin(folder.path(), &origin("8", "b"));
    let differs = |seed, program| difference(folder.path(), &origin(seed, program));
    assert_eq!(differs("7", "a"), None);
    assert_eq!(differs("8", "a").as_deref(), Some("its seed is 7, and not 8"));
    assert_eq!(differs("7", "b").as_deref(), Some("its program is a, and not b"));
}
