//! Recognizes the files of one rotated log by their names.

use crate::text::is_number;

const PACKED: [&str; 4] = [".gz", ".xz", ".zst", ".bz2"];

/// The place of a file in a rotated log. Older files sort first.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rotation {
    /// The path without the marks of rotation.
    pub(super) log: String,
    /// logrotate's number, negated.
    number: i64,
    is_current: bool,
    date: String,
}

impl Rotation {
    /// Reads `etcd.log.2.gz`, `messages-20261122`, the kubelet's `0.log.20261122-021400`, and etcd's
    /// own `etcd-2026-11-22T02-14-00.000.log`.
    pub(super) fn of(path: &str) -> Self {
        let path = PACKED.iter().find_map(|ending| path.strip_suffix(ending)).unwrap_or(path);
        if let Some((log, date)) = without_date(path) {
            return Self { log, number: 0, is_current: false, date: date.to_owned() };
        }
        let (log, number) = without_number(path).unwrap_or((path, 0));
        Self { log: log.to_owned(), number: -number, is_current: log == path, date: String::new() }
    }
}

fn without_number(path: &str) -> Option<(&str, i64)> {
    let (log, number) = path.rsplit_once('.')?;
    // A file may be named after an address.
    let is_rotated = is_number(number) && log.ends_with(char::is_alphabetic);
    is_rotated.then_some((log, number.parse().ok()?))
}

fn without_date(path: &str) -> Option<(String, &str)> {
    let (stem, ending) = path.strip_suffix(".log").map_or((path, ""), |stem| (stem, ".log"));
    let (log, date) = stem
        .match_indices(['-', '.'])
        .filter_map(|(at, _)| stem.get(..at).zip(stem.get(at + 1..)))
        .find(|(_, rest)| is_date(rest))?;
    Some((format!("{log}{ending}"), date))
}

fn is_date(text: &str) -> bool {
    text.starts_with("20")
        && text.get(..4).is_some_and(is_number)
        && text.len() >= "20261122".len()
        && text.bytes().all(|byte| byte.is_ascii_digit() || b"-.T".contains(&byte))
}
