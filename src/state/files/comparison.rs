//! Compares the members' databases, and finds the member whose data differs.

use std::ops::RangeInclusive;

use super::cluster::{MemberFiles, Role};
use crate::{
    facts::DataDir,
    storage::{
        digests::{self, first_difference},
        figures::{Database, Id, RecordDigests},
    },
};

/// The comparison of all databases that can be compared.
#[derive(Clone, Debug)]
pub struct Comparison<'f> {
    /// The directories whose database was compared with another.
    pub compared: Vec<&'f DataDir>,
    /// Those that differ from a majority, which agrees.
    pub odd: Vec<&'f DataDir>,
    /// The first and last revision of the range that holds the first difference.
    pub difference: Option<(i64, i64)>,
}

/// The result for two databases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Pair {
    Agree,
    Differ(i64, i64),
}

impl<'f> Comparison<'f> {
    /// Returns `None` unless two databases have revisions in common.
    pub fn of(members: &[MemberFiles<'f>]) -> Option<Self> {
        let present = members.iter().filter(|it| !matches!(it.role, Role::Removed | Role::Copy));
        let dirs: Vec<&DataDir> = present.map(|it| it.dir).collect();
        let mut pairs: Vec<(usize, usize, Pair)> = Vec::new();
        for (a, one) in dirs.iter().enumerate() {
            let later = dirs.iter().enumerate().skip(a + 1);
            pairs.extend(later.filter_map(|(b, other)| Some((a, b, compare(one, other)?))));
        }
        let result = |a: usize, b: usize| {
            let found = pairs.iter().find(|pair| (pair.0, pair.1) == (a.min(b), a.max(b)));
            found.map(|pair| pair.2)
        };
        let is_compared = |at: &usize| pairs.iter().any(|(a, b, _)| a == at || b == at);
        let compared: Vec<usize> = (0..dirs.len()).filter(is_compared).collect();
        let odd = outvoted(&compared, &result);
        let differences = pairs.iter().filter_map(|(.., pair)| match pair {
            Pair::Differ(first, last) => Some((*first, *last)),
            Pair::Agree => None,
        });
        let of = |all: &[usize]| all.iter().filter_map(|at| dirs.get(*at).copied()).collect();
        let (difference, odd) = (differences.min(), of(&odd));
        (!compared.is_empty()).then(|| Self { compared: of(&compared), odd, difference })
    }

    /// Whether a directory's database was compared with another.
    pub fn has_compared(&self, dir: &DataDir) -> bool {
        self.compared.iter().any(|compared| std::ptr::eq(*compared, dir))
    }
}

/// Returns the members outside a majority that agrees, if each of them differs from all of that
/// majority.
fn outvoted(all: &[usize], result: &dyn Fn(usize, usize) -> Option<Pair>) -> Vec<usize> {
    let around = |first: &usize| {
        let agrees = |a: usize, b: usize| a == b || result(a, b) == Some(Pair::Agree);
        let (alike, rest): (Vec<usize>, Vec<usize>) =
            all.iter().partition(|it| agrees(*first, **it));
        let is_one = alike.iter().all(|a| alike.iter().all(|b| agrees(*a, *b)));
        let differs =
            |a: &usize| alike.iter().all(|b| matches!(result(*a, *b), Some(Pair::Differ(..))));
        (is_one && alike.len() > rest.len() && rest.iter().all(differs)).then_some(rest)
    };
    all.iter().find_map(around).unwrap_or_default()
}

fn compare(one: &DataDir, other: &DataDir) -> Option<Pair> {
    let (a, b) = (&one.sound_database()?.value, &other.sound_database()?.value);
    if !is_same_cluster(one, other) {
        return None;
    }
    let (lines, other_lines) = (digest_lines(one), digest_lines(other));
    let mut result = None;
    for revisions in comparable_revisions(a, b).into_iter().filter(|it| !it.is_empty()) {
        match first_difference(&lines, &other_lines, revisions) {
            digests::Comparison::Differ(at) => return Some(Pair::Differ(*at.start(), *at.end())),
            digests::Comparison::Agree(_) => result = Some(Pair::Agree),
            digests::Comparison::Unknown => {}
        }
    }
    // The same entries lead to the same revision.
    let has_same_entries = a.consistent_index.is_some_and(|index| index > 0)
        && a.consistent_index == b.consistent_index;
    let next = a.revision.min(b.revision).saturating_add(1);
    (has_same_entries && a.revision != b.revision).then_some(Pair::Differ(next, next)).or(result)
}

/// A database has no cluster id, so without a WAL a common member must do.
fn is_same_cluster(one: &DataDir, other: &DataDir) -> bool {
    let ids = |dir: &DataDir| -> Vec<Id> {
        dir.database.iter().flat_map(|file| &file.figures.members).map(|it| it.value.id).collect()
    };
    match one.cluster().zip(other.cluster()) {
        Some((one, other)) => one == other,
        None => ids(one).iter().any(|id| ids(other).contains(id)),
    }
}

fn digest_lines(dir: &DataDir) -> Vec<&RecordDigests> {
    dir.database.iter().flat_map(|file| &file.figures.record_digests).map(|it| &it.value).collect()
}

/// Returns the revisions whose records both databases must have alike. Those below a compaction
/// count if both have finished the same one. The mark itself never counts: only newer releases
/// keep a deletion there.
fn comparable_revisions(a: &Database, b: &Database) -> [RangeInclusive<i64>; 2] {
    let marks = [a, b].map(|it| [it.scheduled_compaction, it.finished_compaction]);
    let marks = marks.as_flattened().iter().map(|mark| mark.unwrap_or(0));
    let highest = marks.clone().max().unwrap_or(0);
    let below = if marks.min() == Some(highest) { highest.saturating_sub(1) } else { 0 };
    [1..=below, highest.saturating_add(1)..=a.revision.min(b.revision)]
}
