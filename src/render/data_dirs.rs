//! Builds the table of the members' files for all report formats.

use super::names::lookup_text;
use crate::{
    diagnosis::{DataDirRow, Diagnosis, Files},
    text::{InputNames, Untrusted},
    words::{Values, Words, fill, join_list},
};

/// The table of data directories.
pub(super) struct DataDirTable {
    pub(super) head: Vec<&'static str>,
    /// The cells of each row, and whether its last cell names a fault. Names are not escaped.
    pub(super) rows: Vec<(Vec<String>, bool)>,
    /// The sentences below the table.
    pub(super) notes: Vec<String>,
}

impl DataDirTable {
    /// Returns the table, if the evidence has a data directory.
    pub(super) fn of(diagnosis: &Diagnosis, words: &Words) -> Option<Self> {
        let files = diagnosis.files.as_ref().filter(|files| !files.members.is_empty())?;
        let row =
            |row: &DataDirRow| (cells(row, files, &diagnosis.input.names, words), row.is_damaged);
        let rows = files.members.iter().map(row).collect();
        Some(Self { head: words.recovery.columns.to_vec(), rows, notes: notes(files, words) })
    }
}

fn cells(row: &DataDirRow, files: &Files, inputs: &InputNames, words: &Words) -> Vec<String> {
    let number = |number: Option<u64>| number.map_or("-".to_owned(), |it| it.to_string());
    let is_shared = files.members.iter().filter(|other| other.member == row.member).count() > 1;
    let folder = inputs.folder(row.folder.raw());
    let mut name = if is_shared { &folder } else { &row.member }.raw().to_owned();
    let input = inputs.split(row.folder.raw()).map(|(input, _)| input);
    if let Some(input) = input.filter(|input| name != folder.raw() && name != *input) {
        name += &words.marks.aside(input);
    }
    if let Some(role) = row.role.filter(|role| *role != "voter") {
        name += &words.marks.aside(lookup_text(words.recovery.roles, role));
    }
    vec![
        name,
        number(row.last_term),
        number(row.last_index),
        number(row.commit),
        number(row.consistent_index),
        lookup_text(words.recovery.conditions, row.condition).to_owned(),
    ]
}

fn notes(files: &Files, words: &Words) -> Vec<String> {
    let names = |names: &[Untrusted]| {
        let names: Vec<String> = names.iter().map(|name| name.escaped().to_string()).collect();
        let [between, last, _] = words.answer.list;
        join_list(names.iter().map(String::as_str), between, last)
    };
    let mut notes = Vec::new();
    if let Some(recovery) = &files.recovery
        && let Some(keeps) = recovery.recovery_keeps
    {
        let mut values = Values::from([("keeps", keeps.to_string())]);
        values.extend(recovery.start_keeps.map(|index| ("start", index.to_string())));
        let sound = files
            .members
            .iter()
            .filter(|row| row.condition == "sound" && row.role == Some("voter"));
        let is_ranked = !recovery.best.is_empty() && recovery.best.len() < sound.count();
        values.extend(is_ranked.then(|| ("best", names(&recovery.best))));
        notes.push(fill(words.recovery.keeps, &values).trim().to_owned());
    }
    if let Some(comparison) = files.comparison.as_ref().filter(|it| it.verdict == "agree") {
        let values = Values::from([("members", names(&comparison.members))]);
        notes.push(fill(words.recovery.agree, &values));
    }
    notes
}
