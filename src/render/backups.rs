//! Lists the answers to `--snapshot` and `--backup-dir`, for all formats.

use crate::{
    diagnosis::Diagnosis,
    words::{Values, Words, fill},
};

/// Maximum number of answers in a report: a week of daily backups, and a folder.
const MAX_ANSWERS: usize = 8;

/// Returns the answers, and the number of those that are left out.
pub(super) fn sentences(diagnosis: &Diagnosis, words: &Words) -> Vec<String> {
    let mut answers = diagnosis.files.iter().flat_map(|files| &files.backup_answers);
    let mut all: Vec<String> =
        answers.by_ref().take(MAX_ANSWERS).map(|answer| answer.says.clone()).collect();
    let more = answers.count();
    if more > 0 {
        all.push(fill(words.backups.more, &Values::from([("n", more.to_string())])));
    }
    all
}

/// Returns each answer behind its label, for the lines below a headline.
pub(super) fn labelled(diagnosis: &Diagnosis, words: &Words) -> Vec<String> {
    let label = |says: String| format!("{}{}{says}", words.backups.title, words.marks.colon);
    sentences(diagnosis, words).into_iter().map(label).collect()
}
