//! Lists the folders in `fixtures/`: all of them for `tests/run`, and a fixed sample for `cargo test`.

#![expect(clippy::disallowed_methods, reason = "the fixtures are folders")]

use std::{
    fs,
    path::{Path, PathBuf},
};

/// The sample holds one of this many cases.
const SAMPLE_STEP: usize = 16;

/// All folders in `fixtures/`, sorted.
pub(crate) fn all() -> Vec<PathBuf> {
    let entries = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures")).expect("fixtures can be listed");
    let mut folders: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).filter(|path| path.is_dir()).collect();
    folders.sort();
    folders
}

/// Evenly spaced cases with an expected diagnosis.
pub(crate) fn sample() -> Vec<PathBuf> {
    let cases: Vec<PathBuf> =
        all().into_iter().filter(|folder| folder.join("expected.json").is_file()).step_by(SAMPLE_STEP).collect();
    assert!(cases.len() >= 10, "the sample has only {} cases", cases.len());
    cases
}
