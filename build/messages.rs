//! Generates the message catalog from `src/catalog/messages/*.txt` and from the wordings in the
//! diagnosis rows.

use std::collections::BTreeSet;

use super::{
    files::{fail_build, names, read, write},
    rows::Rows,
    wordings::constants,
};

const FOLDER: &str = "src/catalog/messages";

/// The path and text of each file that defines messages.
pub(super) fn files(rows: &Rows) -> Vec<(String, String)> {
    let paths = names(FOLDER)
        .into_iter()
        .filter(|name| name.ends_with(".txt"))
        .map(|name| format!("{FOLDER}/{name}"));
    paths.map(|path| (path.clone(), read(&path))).chain(rows.messages()).collect()
}

/// Writes the catalog and returns the message ids.
pub(super) fn compile(files: &[(String, String)]) -> BTreeSet<String> {
    let (code, errors) = constants(files);
    errors.iter().for_each(|error| fail_build(error));
    write("messages.rs", &code);
    let ids = files
        .iter()
        .flat_map(|(_, text)| text.lines())
        .filter_map(|line| line.strip_prefix('[')?.split_once(']'));
    ids.map(|(id, _)| id.to_owned()).collect()
}
