//! Reduces the files that define etcd, and the answers of its supervisor, to the names in
//! `lists.txt`. They can hold secrets of any shape, which a search for secrets would miss.
//!
//! Nothing is interpreted here. `script/allowlist.sh` does the same, function by function.

mod answers;
mod harmless;
#[cfg(test)]
mod tests;
mod units;
mod withheld;
#[cfg(test)]
mod withheld_tests;
mod words;
mod yaml;

use std::{collections::BTreeMap, sync::LazyLock};

pub(super) use answers::AnswerFilter;
pub(super) use withheld::{MIN_WITHHELD_BYTES, SettingWords, may_repeat_settings};
pub(super) use words::Words;

/// The lists, each below its name in brackets.
pub(super) const LISTS: &str = include_str!("lists.txt");

/// The redaction's own marker, which it therefore leaves alone.
const REMOVED: &str = "[value removed]";

const BLANKS: [char; 3] = [' ', '\t', '\r'];

/// The syntax of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Syntax {
    Unit,
    EnvironmentFile,
    /// The variables of a process, one on each line.
    Variables,
    Fstab,
    Manifest,
    Config,
    Rancher,
    Kubelet,
}

/// Returns the lines to keep of a file, with their numbers.
pub(super) fn kept_lines(syntax: Syntax, text: &str, words: &mut Words) -> Vec<(usize, String)> {
    let (mut continued, mut yaml) = (units::Continued::default(), yaml::Yaml::default());
    let mut kept = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let line = line.trim_end_matches(BLANKS);
        if bare(line).starts_with(['#', ';']) {
            continue;
        }
        let line = match syntax {
            Syntax::Unit => continued.unit_line(line, words),
            Syntax::EnvironmentFile => continued.environment_line(line, words),
            Syntax::Variables => words.assignment(line),
            Syntax::Fstab => units::fstab_line(line),
            Syntax::Kubelet => {
                line.starts_with("staticPodPath:").then(|| before(line, " #").to_owned())
            }
            Syntax::Manifest | Syntax::Config | Syntax::Rancher => yaml.line(syntax, line, words),
        };
        kept.extend(line.filter(|line| !line.is_empty()).map(|line| (number, line)));
    }
    kept
}

/// Returns the entries of a list.
pub(super) fn list(name: &str) -> &'static [&'static str] {
    static BY_NAME: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
        let (mut lists, mut name) = (BTreeMap::<&str, Vec<&str>>::new(), "");
        for line in LISTS.lines().filter(|line| !line.starts_with('#')) {
            match line.strip_prefix('[') {
                Some(title) => name = title.trim_end_matches(']'),
                None => lists.entry(name).or_default().extend(line.split_whitespace()),
            }
        }
        lists
    });
    BY_NAME.get(name).map(Vec::as_slice).unwrap_or_default()
}

fn is_listed(name: &str, word: &str) -> bool {
    list(name).iter().any(|pattern| fits(pattern, word))
}

/// Whether a word fits a pattern, whose first `*` stands for any text.
pub(super) fn fits(pattern: &str, word: &str) -> bool {
    match pattern.split_once('*') {
        Some((start, end)) => word.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => pattern == word,
    }
}

fn bare(text: &str) -> &str {
    text.trim_matches(BLANKS)
}

/// Returns the text before a mark, or all of it.
fn before<'t>(text: &'t str, mark: &str) -> &'t str {
    text.split_once(mark).map_or(text, |(start, _)| start)
}

/// Splits a text after the leading characters that are among `marks`.
fn split_lead<'t>(text: &'t str, marks: &[char]) -> (&'t str, &'t str) {
    text.split_at(text.len() - text.trim_start_matches(marks).len())
}

/// Whether a text consists of letters, digits and characters of `more`.
fn is_name(text: &str, more: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || more.contains(c))
}
