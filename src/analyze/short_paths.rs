//! Shortens the paths that a story cites, so that `timeline --at` still finds each file.

use unicode_width::UnicodeWidthStr;

use super::{Evidence, lines::can_mean};
use crate::{
    diagnosis::{ShortPath, ShortPaths, Story},
    text::escape,
};

/// Maximum width of a short path: that of `master-1/etcd.log`, a quarter of a terminal.
const MAX_PATH_COLUMNS: usize = 17;

/// Maximum number of paths that are shortened, since each is compared with all entries. A screen
/// has fewer rows. Further paths get labels.
const MAX_SHORTENED: usize = 45;

/// The letter before the number of an entry in its label.
const LABEL: &str = "f";

/// Returns the short form of each path that a row cites first.
pub fn short_paths(evidence: &Evidence, story: &Story) -> ShortPaths {
    let mut short = ShortPaths::default();
    for cited in story.rows.iter().filter_map(|row| row.lines.first()) {
        if !short.0.contains_key(&cited.path) {
            let found = short_path(evidence, &cited.path, short.0.len() < MAX_SHORTENED);
            short.0.extend(found.map(|it| (cited.path.clone(), it)));
        }
    }
    short
}

/// Returns the path that a label such as `f12` stands for, unless a file has that name.
pub(super) fn labelled_path<'e>(evidence: &'e Evidence, label: &str) -> Option<&'e str> {
    let number: usize = label.strip_prefix(LABEL)?.parse().ok()?;
    let entry = evidence.entries.get(number.checked_sub(1)?)?;
    (files_called(evidence, label) == 0).then(|| entry.path())
}

fn short_path(evidence: &Evidence, cited: &str, may_shorten: bool) -> Option<ShortPath> {
    let mut entries = evidence.entries.iter().zip(1_usize..);
    let (entry, number) = entries.find(|(entry, _)| escape(entry.path()).to_string() == cited)?;
    let shown = evidence.facts.input_names.path(entry.path());
    let is_usable =
        |form: &String| may_shorten && is_short_word(form) && files_called(evidence, form) == 1;
    if let Some(text) = forms(shown.raw()).find(is_usable) {
        return Some(ShortPath { text, stands_for: None });
    }
    let text = format!("{LABEL}{number}");
    labelled_path(evidence, &text)?;
    Some(ShortPath { text, stands_for: Some(shown.escaped().to_string()) })
}

/// Returns the name of a file, then the name behind each of its folders, and the whole path.
fn forms(path: &str) -> impl Iterator<Item = String> {
    let mut parts = path.rsplit('/').filter(|part| !matches!(*part, "" | "." | ".."));
    let name = parts.next().unwrap_or_default();
    let in_folders = parts.map(move |folder| format!("{folder}/{name}"));
    [name.to_owned()].into_iter().chain(in_folders).chain([path.to_owned()])
}

/// Whether a path fits the column, and can be typed without quotes.
fn is_short_word(path: &str) -> bool {
    path.width() <= MAX_PATH_COLUMNS && crate::platform::shell_quote(path).as_deref() == Some(path)
}

/// Counts the files that `form` can mean, up to two.
fn files_called(evidence: &Evidence, form: &str) -> usize {
    let fits = |path: &str| can_mean(form, path);
    let paths = evidence.entries.iter().map(|entry| entry.path());
    let names = &evidence.facts.input_names;
    let fits_as_shown = |path: &str| names.split(path).is_some() && fits(names.path(path).raw());
    paths.filter(|path| fits(path) || fits_as_shown(path)).take(2).count()
}
