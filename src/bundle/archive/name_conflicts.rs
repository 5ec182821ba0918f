//! Finds entry names that tools treat differently: duplicates, names that differ only in case,
//! files that are also folders, and names with terminal control characters.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    bundle::{path::display_path, walk::Unread},
    text::is_harmless,
};

/// The properties of an entry that are needed to find conflicts.
pub(in crate::bundle) struct EntrySummary<'a> {
    pub(in crate::bundle) path: &'a str,
    pub(in crate::bundle) length: u64,
    pub(in crate::bundle) crc32: u32,
}

/// Returns notes on conflicting names, and the indices of exact duplicates. `entries` must be
/// sorted by path and checksum.
pub(in crate::bundle) fn find_name_conflicts(
    entries: &[EntrySummary<'_>],
    folders: &BTreeSet<String>,
) -> (Vec<Unread>, BTreeSet<usize>) {
    let (mut notes, mut copies) = (Vec::new(), BTreeSet::new());
    let mut note = |path: &str, why: String| notes.push(Unread::new(path, why));
    let mut at = 0;
    while let Some(first) = entries.get(at) {
        let same = entries.iter().skip(at).take_while(|entry| entry.path == first.path).count();
        let mut kinds = 1;
        for (here, pair) in
            (at + 1..at + same).zip(entries.get(at..at + same).unwrap_or_default().windows(2))
        {
            let [before, entry] = pair else { continue };
            if (before.length, before.crc32) == (entry.length, entry.crc32) {
                copies.insert(here);
            } else {
                kinds += 1;
            }
        }
        match (same, kinds) {
            (1, _) => {}
            (_, 1) => note(
                first.path,
                format!("it is there {same} times with the same content, and was read once"),
            ),
            _ => note(
                first.path,
                format!(
                    "it is there {same} times with different content: all were read, but other \
                     programs may show only one"
                ),
            ),
        }
        if !is_harmless(first.path) {
            note(first.path, "its name has control characters, which are shown escaped".to_owned());
        }
        at += same;
    }
    let paths: BTreeSet<&str> = entries.iter().map(|entry| entry.path).collect();
    for (path, inner) in also_folders(&paths, folders) {
        note(
            path,
            inner.map_or("it is a file and a folder".to_owned(), |inner| {
                format!("it is a file, and the folder of {}", display_path(inner))
            }),
        );
    }
    // If two names differ only in case, one of them is not all lower case. Most names are, and need
    // not be copied.
    let is_lower = |path: &str| path.bytes().all(|b| b.is_ascii() && !b.is_ascii_uppercase());
    let mut folded: BTreeMap<String, Vec<&str>> = paths
        .iter()
        .filter(|path| !is_lower(path))
        .map(|path| (path.to_lowercase(), Vec::new()))
        .collect();
    let is_any = !folded.is_empty();
    for path in paths.iter().copied().filter(|_| is_any) {
        let others = if is_lower(path) {
            folded.get_mut(path)
        } else {
            folded.get_mut(&path.to_lowercase())
        };
        others.into_iter().for_each(|others| others.push(path));
    }
    for (first, others) in
        folded.values().filter_map(|all| all.split_first()).filter(|(_, others)| !others.is_empty())
    {
        for other in others {
            note(
                other,
                format!(
                    "it differs from {} only in case: both were read, but on a case-insensitive \
                     file system one hides the other",
                    display_path(first)
                ),
            );
        }
    }
    (notes, copies)
}

/// Returns the files that are also folders, each with an entry inside that folder if one is known.
fn also_folders<'a>(
    paths: &BTreeSet<&'a str>,
    folders: &BTreeSet<String>,
) -> Vec<(&'a str, Option<&'a str>)> {
    let sorted: Vec<&'a str> = paths.iter().copied().collect();
    let is_below = |path: &str, other: &str| {
        other.strip_prefix(path).is_some_and(|rest| rest.starts_with('/'))
    };
    let inner = |path: &str| {
        // Finds the position at which `path/` would sort.
        let at = sorted.partition_point(|other| match other.strip_prefix(path) {
            Some(rest) => rest < "/",
            None => *other < path,
        });
        sorted.get(at).copied().filter(|next| is_below(path, next))
    };
    let both = |path: &&'a str| {
        let inner = inner(path);
        (inner.is_some() || folders.contains(*path)).then_some((*path, inner))
    };
    paths.iter().filter_map(both).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn conflicts(entries: &[(&str, u64, u32)], folders: &[&str]) -> (Vec<String>, Vec<usize>) {
        let entries: Vec<EntrySummary<'_>> = entries
            .iter()
            .map(|(path, length, crc32)| EntrySummary { path, length: *length, crc32: *crc32 })
            .collect();
        let folders = folders.iter().map(|folder| (*folder).to_owned()).collect();
        let (notes, copies) = find_name_conflicts(&entries, &folders);
        (
            notes.iter().map(|note| format!("{}: {}", note.path.raw(), note.why)).collect(),
            copies.into_iter().collect(),
        )
    }

    #[test]
    fn duplicates_are_read_once_and_conflicting_contents_are_reported() {
        let (notes, copies) = conflicts(
            &[("a", 1, 7), ("a", 1, 7), ("a", 1, 8), ("b", 1, 7), ("c", 2, 1), ("c", 2, 1)],
            &[],
        );
        assert_eq!(copies, [1, 5]);
        assert_eq!(notes.len(), 2, "{notes:?}");
        assert!(notes[0].starts_with("a: it is there 3 times with different content"), "{notes:?}");
        assert!(notes[1].starts_with("c: it is there 2 times with the same content"), "{notes:?}");
    }

    #[test]
    fn case_conflicts_folder_conflicts_and_control_characters_are_reported() {
        let (notes, copies) = conflicts(
            &[
                ("A/x", 1, 1),
                ("a/X", 1, 2),
                ("b", 1, 3),
                ("b-c", 1, 4),
                ("b/c", 1, 5),
                ("d\u{1b}[2J", 1, 6),
            ],
            &["A"],
        );
        assert!(copies.is_empty());
        assert_eq!(
            notes,
            [
                "d\u{1b}[2J: its name has control characters, which are shown escaped",
                "b: it is a file, and the folder of b/c",
                "a/X: it differs from A/x only in case: both were read, but on a case-insensitive \
                 file system one hides the other",
            ]
        );
        assert_eq!(
            conflicts(
                &[("nodes/a/etcd.log", 1, 1), ("nodes/b/etcd.log", 1, 1)],
                &["nodes", "nodes/a"]
            ),
            (vec![], vec![])
        );
        assert_eq!(conflicts(&[("b", 1, 3)], &["b"]).0, ["b: it is a file and a folder"]);
    }
}
