//! The folders in `fixtures/`: all of them for `tests/run`, a fixed sample for `cargo test`, and
//! their diagnoses.

#![expect(clippy::disallowed_methods, reason = "the fixtures are folders")]

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::{LazyLock, OnceLock},
};

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::Diagnosis,
    words::EN,
};

/// The sample holds one of this many cases.
const SAMPLE_STEP: usize = 16;

/// All folders in `fixtures/`, sorted.
pub(crate) fn all() -> Vec<PathBuf> {
    let entries = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures"))
        .expect("fixtures can be listed");
    let mut folders: Vec<PathBuf> =
        entries.map(|entry| entry.expect("an entry").path()).filter(|path| path.is_dir()).collect();
    folders.sort();
    folders
}

/// Evenly spaced cases with an expected diagnosis.
pub(crate) fn sample() -> Vec<PathBuf> {
    let cases: Vec<PathBuf> = all()
        .into_iter()
        .filter(|folder| folder.join("expected.json").is_file())
        .step_by(SAMPLE_STEP)
        .collect();
    assert!(cases.len() >= 10, "the sample has only {} cases", cases.len());
    cases
}

/// The diagnosis of the fixture with this name.
pub(crate) fn fixture(name: &str) -> Diagnosis {
    diagnosis_of(Path::new(name)).clone()
}

/// The diagnosis of the fixture whose path ends so. Each fixture is analysed once per test process.
pub(crate) fn diagnosis_of(path: &Path) -> &'static Diagnosis {
    static CACHE: LazyLock<BTreeMap<PathBuf, OnceLock<Diagnosis>>> =
        LazyLock::new(|| all().into_iter().map(|folder| (folder, OnceLock::new())).collect());
    let (folder, diagnosis) =
        CACHE.iter().find(|(folder, _)| folder.ends_with(path)).expect("the fixture exists");
    let diagnose = || {
        analyze::analyze(&[Input::Path(folder.clone())], &Limits::default(), &EN)
            .expect("the fixture can be read")
    };
    diagnosis.get_or_init(diagnose)
}
