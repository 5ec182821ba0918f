//! Analyses texts in memory, with default limits and in English.

use etcd_triage::{
    analyze::{self, Evidence},
    bundle::{Input, Limits},
    diagnosis::Diagnosis,
    words::EN,
};

/// Builds one input from pairs of path and content.
pub(crate) fn input_of(files: &[(impl AsRef<str>, impl AsRef<[u8]>)]) -> Input {
    Input::Memory(
        files
            .iter()
            .map(|(path, content)| (path.as_ref().to_owned(), content.as_ref().to_vec()))
            .collect(),
    )
}

/// Parses the files, without diagnosing them.
pub(crate) fn read_files(files: &[(impl AsRef<str>, impl AsRef<[u8]>)]) -> Evidence {
    analyze::read(&[input_of(files)], &Limits::default()).expect("memory can always be read")
}

/// Diagnoses the files as one input.
pub(crate) fn diagnose_files(files: &[(impl AsRef<str>, impl AsRef<[u8]>)]) -> Diagnosis {
    analyze::analyze(&[input_of(files)], &Limits::default(), &EN)
        .expect("memory can always be read")
}

/// Diagnoses a single file.
pub(crate) fn diagnose_file(path: &str, content: impl AsRef<[u8]>) -> Diagnosis {
    diagnose_files(&[(path, content)])
}
