//! Finds the file that a citation means, however a report shortened its path.

use super::owners::{any_mark, only_member_called};
use crate::{
    analyze::{EntryRow, SecondReading, short_paths::labelled_path},
    bundle::{Citation, Input},
    facts::Facts,
    text::{Untrusted, escape},
};

/// The marks that stand around a citation in a sentence or in Markdown.
const AROUND: [char; 11] = [' ', '`', '(', ')', '[', ']', '（', '）', ',', ';', '。'];

/// Lines of a file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CitedPlace {
    /// The path of the file.
    pub path: String,
    /// The first line, from 1.
    pub line: u64,
    /// The last line.
    pub end_line: u64,
}

impl From<&Citation> for CitedPlace {
    fn from(citation: &Citation) -> Self {
        let path = citation.path().to_owned();
        Self { path, line: citation.line(), end_line: citation.end_line() }
    }
}

impl CitedPlace {
    /// Parses `PATH:LINE` or `PATH:FIRST-LAST`.
    pub fn read(text: &str) -> Option<Self> {
        let inner = text.trim_end_matches('.').trim_end_matches(AROUND);
        // A file's name may begin with a bracket too.
        let inner = if inner == text { inner.trim() } else { inner.trim_start_matches(AROUND) };
        let (path, lines) = inner.rsplit_once([':', '：'])?;
        let (first, last) = lines.split_once(['-', '–']).unwrap_or((lines, lines));
        let (line, end_line) = (first.parse().ok()?, last.parse().ok()?);
        let is_valid = !path.is_empty() && (1..=end_line).contains(&line);
        is_valid.then(|| Self { path: path.to_owned(), line, end_line })
    }
}

/// The ways in which a typed path fits a file's, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    Whole,
    End,
    /// Folders are left out within it.
    Parts,
}

/// Returns the places that fit a typed one best, with their cited paths. `members` are keys; with
/// any, only their files count.
pub fn find_cited(
    reading: SecondReading<'_>,
    typed: &CitedPlace,
    members: &[Untrusted],
) -> Vec<CitedPlace> {
    if let Some(path) = labelled_path(reading.evidence, &typed.path) {
        return vec![CitedPlace { path: path.to_owned(), ..*typed }];
    }
    let (wanted, facts) = (parts(&typed.path), &reading.evidence.facts);
    let best_fit = |row: &EntryRow| {
        let spellings = spellings(reading, row);
        let fit = spellings.iter().filter_map(|path| fit(&wanted, &parts(path))).min()?;
        let fit = if typed.path.starts_with('…') { fit.max(Fit::End) } else { fit };
        (members.is_empty() || belongs_to(row, members, facts)).then_some(fit)
    };
    let rows = reading.evidence.entries.iter();
    let mut fits: Vec<_> = rows.filter_map(|row| Some((best_fit(row)?, row.path()))).collect();
    fits.dedup();
    let best = fits.iter().map(|(fit, _)| *fit).min();
    let paths = fits.into_iter().filter(|(fit, _)| Some(*fit) == best);
    paths.map(|(_, path)| CitedPlace { path: path.to_owned(), ..*typed }).collect()
}

/// Returns a file's path as it is cited, and as it is below the name of its input.
fn spellings(reading: SecondReading<'_>, row: &EntryRow) -> Vec<String> {
    let (input, below) = reading.split(row.path());
    let input = input.map(Input::name).unwrap_or_default();
    let cited = escape(row.path()).to_string();
    if below == "input" {
        return vec![cited, input];
    }
    vec![cited, format!("{input}/{}", escape(below)), format!("{input}/{}", escape(&row.route()))]
}

/// Whether a typed path fits a file's in any way.
pub(in crate::analyze) fn can_mean(typed: &str, path: &str) -> bool {
    // The name rules out most files, without splitting their paths.
    let [wanted, name] = [typed, path].map(|it| it.rsplit('/').find(|part| is_name(part)));
    wanted.zip(name).is_some_and(|(wanted, name)| is_same(wanted, name))
        && fit(&parts(typed), &parts(path)).is_some()
}

fn parts(path: &str) -> Vec<&str> {
    path.split('/').filter(|part| is_name(part)).collect()
}

fn is_name(part: &str) -> bool {
    !matches!(part, "" | "." | "…" | "...")
}

fn fit(typed: &[&str], path: &[&str]) -> Option<Fit> {
    if !is_same(typed.last()?, path.last()?) || typed.len() > path.len() {
        return None;
    }
    if typed.iter().rev().zip(path.iter().rev()).all(|(typed, part)| is_same(typed, part)) {
        return Some(if typed.len() == path.len() { Fit::Whole } else { Fit::End });
    }
    let mut rest = path.iter();
    typed.iter().all(|typed| rest.any(|part| is_same(typed, part))).then_some(Fit::Parts)
}

/// Compares names, of which the typed one may have lost a part.
fn is_same(typed: &str, name: &str) -> bool {
    match typed.split_once('…').or_else(|| typed.split_once("...")) {
        Some((start, end)) => name.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => typed == name,
    }
}

fn belongs_to(row: &EntryRow, members: &[Untrusted], facts: &Facts) -> bool {
    let logs = facts
        .logs
        .iter()
        .filter(|log| any_mark(log).is_some_and(|mark| mark.quote.citation().path() == row.path()));
    let named = row.whose.iter().filter_map(|name| only_member_called(facts, name));
    row.whose.iter().any(|name| members.contains(name))
        || named.chain(logs.filter_map(|log| log.member)).any(|at| members.contains(&facts.key(at)))
}
