//! Compares the lists in `docs/collecting.md` with what a plain `collect` packs and reads.
//!
//! The plan of every platform is a selection from one table, so the whole table is compared.

use std::collections::BTreeSet;

use super::architecture::source_files::{rust_files, text};

/// The variables of the plan that have a value only with a flag.
const SET_BY_FLAGS: &str =
    "moment until pod no_pod first_pod restarted_pod api_metrics prometheus backup_file";

/// The folders at the top of a host. Other strings with a leading slash are parts of paths or URLs.
const TOP_FOLDERS: &str =
    "bin boot data etc home lib mnt opt proc root run sbin snap srv sys tmp usr var";

/// Paths that the code only compares others with.
const NO_PLACES: [&str; 6] = ["/proc", "/proc/", "/sys", "/run", "/lib", "/lib/"];

fn is_place(text: &str) -> bool {
    let top = text.strip_prefix('/').and_then(|rest| rest.split('/').next());
    text == "/" || TOP_FOLDERS.split(' ').any(|it| Some(it) == top) && !NO_PLACES.contains(&text)
}

/// Expands braces as a shell does.
fn expand(word: &str) -> Vec<String> {
    let Some((before, rest)) = word.split_once('{') else { return vec![word.to_owned()] };
    let (choices, after) = rest.split_once('}').expect("the brace is closed");
    choices.split(',').flat_map(|choice| expand(&format!("{before}{choice}{after}"))).collect()
}

/// Returns the words in backticks in both columns of each row below a heading.
fn listed(heading: &str) -> Vec<(Vec<String>, Vec<String>)> {
    let page = text("docs/collecting.md");
    let section = page.split("\n## ").find(|it| it.starts_with(heading)).expect("the heading");
    let code = |cell: &str| cell.split('`').skip(1).step_by(2).flat_map(expand).collect::<Vec<_>>();
    let rows = section.lines().filter_map(|line| line.split_once(" | "));
    rows.map(|(first, second)| (code(first), code(second))).collect()
}

/// Returns the file of a row that needs no flag, and the program, files or URL that the row names.
fn planned(row: &str) -> Option<(String, Vec<String>)> {
    let columns: Vec<&str> = row.split_whitespace().collect();
    let [each, _, file, _, _, _, action, words @ ..] = columns.as_slice() else { return None };
    if each.split(',').any(|name| SET_BY_FLAGS.split(' ').any(|it| it == name)) {
        return None;
    }
    let words = words.iter();
    let mut sources: Vec<String> = match *action {
        "missed" | "skipped" => return None,
        "run" => words.take(1).map(|it| it.replace("$journalctl", "journalctl")).collect(),
        "read" => words.map(|it| it.replace("/proc/$it", "/proc/PID")).collect(),
        "get" | "get_peer" => words.filter_map(|it| Some(it.strip_prefix("$it")?.into())).collect(),
        _ => Vec::new(),
    };
    sources.retain(|it| !it.starts_with('$'));
    Some((file.replace("$name", "NAME"), sources))
}

#[test]
fn the_page_lists_exactly_the_files_of_a_plain_collection_with_their_sources() {
    let rows = listed("What it packs");
    // The files of a watch are the only ones that the table lacks.
    let mut packed =
        BTreeSet::from(["history/watch-NAME", "history/captures/NAME.txt"].map(str::to_owned));
    let table = text("src/collect/plan/rows.txt");
    for (file, sources) in table.lines().filter(|row| !row.starts_with('#')).filter_map(planned) {
        let row = rows.iter().find(|(files, _)| files.contains(&file));
        let is_listed = row.is_some_and(|(_, named)| sources.iter().all(|it| named.contains(it)));
        assert!(is_listed, "docs/collecting.md does not list {file} from {sources:?}");
        packed.insert(file);
    }
    assert_eq!(rows.into_iter().flat_map(|(files, _)| files).collect::<BTreeSet<_>>(), packed);
}

/// Returns the absolute paths in the code that finds etcd, its backups and its recordings.
fn places_in_code() -> BTreeSet<String> {
    let parts = ["site", "plan", "figures/last_backup.rs", "ring/folder.rs"];
    let files = parts.iter().flat_map(|part| rust_files(&format!("src/collect/{part}")));
    let mut places = BTreeSet::new();
    let is_for_tests = |path: &str| path.ends_with("tests.rs") || path.ends_with("made_up.rs");
    for (_, code) in files.filter(|(path, _)| !is_for_tests(path)) {
        let lines = code.lines().take_while(|line| !["#[test]", "mod tests {"].contains(line));
        let strings = lines.flat_map(|line| line.split('"').skip(1).step_by(2));
        for path in strings.filter(|it| is_place(it)) {
            places.insert(if path.starts_with("/proc/{") { "/proc/PID/" } else { path }.to_owned());
        }
    }
    places
}

#[test]
fn the_page_lists_exactly_the_places_that_are_searched() {
    let covers = |entry: &String, place: &String| {
        entry == place || entry.strip_suffix('*').is_some_and(|start| place.starts_with(start))
    };
    let entries: Vec<String> = listed("Where it looks").into_iter().flat_map(|row| row.0).collect();
    let places = places_in_code();
    let unlisted: Vec<_> =
        places.iter().filter(|place| !entries.iter().any(|entry| covers(entry, place))).collect();
    assert!(unlisted.is_empty(), "docs/collecting.md does not list {unlisted:?}");
    for entry in &entries {
        assert!(places.iter().any(|place| covers(entry, place)), "nothing looks in {entry}");
    }
}
