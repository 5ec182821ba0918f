//! Runs the program on hostile inputs and compares its output with reviewed snapshots.
//! `fixtures/hostile/README.md` lists the inputs.

#![expect(
    clippy::disallowed_methods,
    reason = "these tests make inputs and run the program on them"
)]
#![expect(clippy::indexing_slicing, clippy::panic, reason = "what is cut, is cut at a known place")]

mod bombs;
mod inputs;
mod nested_archives;
mod tarball;
mod zipfile;

use std::{
    collections::BTreeSet,
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

use crate::program::program;

/// The commands run on each stored input.
const INSPECT_AND_ANALYZE: &[&[&str]] = &[&["inspect"], &["analyze", "-q"]];

/// The number of lines kept at each end of a long output.
const LINES_PER_END: usize = 40;
const MAX_LINE_CHARS: usize = 240;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/hostile")
}

fn is_writing() -> bool {
    env::var_os("ETCD_TRIAGE_WRITE").is_some()
}

/// The program's address space limit, in KiB. It covers the program, its threads and its blocks,
/// but not many copies of an input.
const ADDRESS_SPACE_KIB: u32 = 192 << 10;

/// Runs `commands` on `input` in `folder` under the memory limit, and returns the transcript.
fn transcript(folder: &Path, input: &str, commands: &[&[&str]]) -> String {
    let mut out = String::new();
    for command in commands {
        let arguments = [command, &[input][..]].concat();
        let script = format!("ulimit -v {ADDRESS_SPACE_KIB}; exec \"$0\" \"$@\"");
        let mut bounded = Command::new("sh");
        bounded.args(["-c", &script]).arg(program()).args(&arguments).current_dir(folder);
        let output = bounded.output().expect("the program can be started");
        let text =
            |bytes: &[u8]| String::from_utf8(bytes.to_vec()).expect("what is printed is UTF-8");
        let exit = output
            .status
            .code()
            .unwrap_or_else(|| panic!("{input}: it was killed: {}", text(&output.stderr)));
        out += &format!(
            "$ etcd-triage {}\n{}{}(exit {exit})\n",
            arguments.join(" "),
            text(&output.stdout),
            text(&output.stderr)
        );
    }
    let out = shortened(&out);
    assert!(
        !out.chars().any(|c| c.is_control() && c != '\n'),
        "control characters reach the terminal: {out:?}"
    );
    out
}

/// Truncates long lines and drops the middle of a long output.
fn shortened(text: &str) -> String {
    let lines: Vec<String> = text
        .lines()
        .map(|line| match line.char_indices().nth(MAX_LINE_CHARS) {
            Some((at, _)) => format!("{}…", &line[..at]),
            None => line.to_owned(),
        })
        .collect();
    if lines.len() <= 2 * LINES_PER_END {
        return lines.join("\n") + "\n";
    }
    let middle = format!("[{} more lines]", lines.len() - 2 * LINES_PER_END);
    [&lines[..LINES_PER_END], &[middle][..], &lines[lines.len() - LINES_PER_END..]]
        .concat()
        .join("\n")
        + "\n"
}

/// Compares a transcript with the fixture's `says.txt`, which it first rewrites if
/// `ETCD_TRIAGE_WRITE` is set.
fn compare_with_snapshot(name: &str, actual: &str, complaints: &mut Vec<String>) {
    let path = root().join(name).join("says.txt");
    if is_writing() {
        fs::write(&path, actual).expect("the fixture can be written");
    }
    let expected = fs::read_to_string(&path).unwrap_or_default();
    if actual != expected {
        complaints
            .push(format!("{name}: it says\n{actual}\nand {} has\n{expected}", path.display()));
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn each_stored_hostile_input_matches_its_snapshot() {
    let mut complaints = Vec::new();
    for (name, file, bytes) in inputs::small() {
        let folder = root().join(name);
        if is_writing() {
            fs::create_dir_all(&folder).expect("the fixture can be made");
            fs::write(folder.join(file), bytes).expect("the fixture can be written");
        }
        assert!(
            folder.join(file).is_file(),
            "{name}: there is no {file}: ETCD_TRIAGE_WRITE=1 makes it"
        );
        compare_with_snapshot(
            name,
            &transcript(&folder, file, INSPECT_AND_ANALYZE),
            &mut complaints,
        );
    }
    assert!(
        complaints.is_empty(),
        "\n{}\nRead it, and write it with ETCD_TRIAGE_WRITE=1.",
        complaints.join("\n\n")
    );
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn each_generated_hostile_input_matches_its_snapshot() {
    let mut complaints = Vec::new();
    for (name, make) in bombs::ALL {
        let at = tempfile::tempdir().expect("a folder for what is made");
        let input = make(at.path());
        if is_writing() {
            fs::create_dir_all(root().join(name)).expect("the fixture can be made");
        }
        compare_with_snapshot(
            name,
            &transcript(at.path(), input, &[&["inspect"]]),
            &mut complaints,
        );
    }
    assert!(
        complaints.is_empty(),
        "\n{}\nRead it, and write it with ETCD_TRIAGE_WRITE=1.",
        complaints.join("\n\n")
    );
}

#[test]
fn each_hostile_input_is_made_here_and_listed() {
    let names = fs::read_dir(root())
        .expect("fixtures/hostile can be listed")
        .map(|entry| entry.expect("an entry").file_name());
    let names: BTreeSet<String> = names
        .map(|name| name.to_string_lossy().into_owned())
        .filter(|name| name != "README.md")
        .collect();
    assert!(names.len() > 70, "{}", names.len());
    let made: BTreeSet<String> = inputs::small()
        .iter()
        .map(|(name, ..)| *name)
        .chain(bombs::ALL.iter().map(|(name, _)| *name))
        .map(str::to_owned)
        .collect();
    assert_eq!(names, made, "fixtures/hostile holds what tests/daily/input/hostile makes");
    let page = fs::read_to_string(root().join("README.md")).expect("the list is there");
    let listed: BTreeSet<String> = page
        .lines()
        .filter_map(|line| line.strip_prefix("| `")?.split('`').next().map(str::to_owned))
        .collect();
    assert_eq!(listed, names, "fixtures/hostile/README.md lists each input");
}
