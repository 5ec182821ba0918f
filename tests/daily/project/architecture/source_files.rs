//! Reads the project's files and checks their names and module doc comments.

#![expect(clippy::disallowed_methods, reason = "a test of the sources reads the sources")]

use std::{
    fs,
    path::{Path, PathBuf},
};

/// The project's folder.
fn project_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Reads a file of the project.
pub(crate) fn text(path: &str) -> String {
    fs::read_to_string(project_root().join(path))
        .unwrap_or_else(|e| format!("{path} cannot be read: {e}"))
}

/// Names of the files in a folder, sorted.
pub(crate) fn names_in(folder: &str) -> Vec<String> {
    children(&project_root().join(folder))
        .iter()
        .map(|path| path.file_name().unwrap_or_default().to_string_lossy().into_owned())
        .collect()
}

/// All `.rs` files below a folder, with their text, sorted by path.
pub(crate) fn rust_files(folder: &str) -> Vec<(String, String)> {
    let mut out = Vec::new();
    let mut open = vec![PathBuf::from(folder)];
    while let Some(path) = open.pop() {
        if project_root().join(&path).is_dir() {
            open.extend(
                children(&project_root().join(&path))
                    .into_iter()
                    .map(|child| path.join(child.file_name().unwrap_or_default())),
            );
        } else if path.extension().is_some_and(|e| e == "rs") {
            let path = path.to_string_lossy().replace('\\', "/");
            let content = text(&path);
            out.push((path, content));
        }
    }
    out.sort();
    out
}

fn children(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder of the project can be listed");
    let mut out: Vec<PathBuf> =
        entries.map(|entry| entry.expect("an entry of a folder can be read").path()).collect();
    out.sort();
    out
}

/// Returns a complaint if the file does not begin with a `//!` sentence.
pub(crate) fn check_module_doc(path: &str, text: &str) -> Option<String> {
    let lines = text.lines().map_while(|line| line.strip_prefix("//!")).map(str::trim);
    let first = lines.take_while(|line| !line.is_empty()).collect::<Vec<_>>().join(" ");
    let is_sentence = first.ends_with(['.', ':', '?', '`']) && first.contains(' ');
    (!is_sentence).then(|| {
        format!(
            "{path} does not open with a sentence: begin it with `//! What this file is about.`"
        )
    })
}

/// The sorts that the standard library compiles anew for each closure or type. `sort_unstable` is
/// not among them, because the few types of number share their code.
const LARGE_SORTS: [&str; 6] = [
    "sort",
    "sort_by",
    "sort_by_key",
    "sort_by_cached_key",
    "sort_unstable_by",
    "sort_unstable_by_key",
];

/// Returns a complaint for each large sort in a file, outside its tests.
pub(crate) fn check_sorts(path: &str, text: &str) -> Vec<String> {
    if path == "src/sort.rs" || path.ends_with("tests.rs") || path.contains("/tests/") {
        return Vec::new();
    }
    let program = text.split("\nmod tests {").next().unwrap_or(text);
    let has_sort = |line: &str| LARGE_SORTS.iter().any(|name| line.contains(&format!(".{name}(")));
    let lines = program.lines().zip(1..).filter(|(line, _)| has_sort(line));
    lines
        .map(|(_, number)| {
            format!("{path}:{number} adds 10 kB to the program: use crate::sort::StableSort")
        })
        .collect()
}

/// Names that do not identify a subject.
const VAGUE_NAMES: &[&str] =
    &["util", "utils", "helper", "helpers", "common", "misc", "manager", "managers"];

/// Returns a complaint if the file or one of its folders has a vague name.
pub(crate) fn check_file_name(path: &str) -> Option<String> {
    let word = path.split(['/', '_', '-', '.']).find(|word| VAGUE_NAMES.contains(word))?;
    Some(format!("{path}: `{word}` could stand on anything; name the file after its subject"))
}
