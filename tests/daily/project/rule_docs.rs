//! Checks that `docs/rules/`, which is generated from the rule pages for reading in a browser, is
//! up to date. Also checks the number of diagnoses in the READMEs and of defects in `CHANGELOG.md`.
//!
//! `ETCD_TRIAGE_WRITE=1 cargo test --test daily project::rule_docs` regenerates them.

#![expect(
    clippy::disallowed_methods,
    reason = "a test of files reads and writes them, where the environment asks for it"
)]

use std::{collections::BTreeMap, env, fs, path::PathBuf};

use etcd_triage::{
    heuristics::Knowledge,
    rules::{Nature, RULES, Rule},
    words::EN,
};

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("docs/rules")
}

/// Formats a rule's page as `explain` prints it, without the cases.
fn document(rule: &Rule) -> String {
    let page = rule.manual(&EN).lines().map(escaped).collect::<Vec<_>>().join("\n");
    let list =
        |words: Vec<String>| if words.is_empty() { "nothing".to_owned() } else { words.join(", ") };
    let explains = list(rule.explains.iter().map(|code| link(code.as_str())).collect());
    let accounted: Vec<String> = RULES
        .iter()
        .filter(|other| other.explains.contains(&rule.code))
        .map(|other| link(other.code.as_str()))
        .collect();
    let nature = match rule.nature {
        Nature::Why => "says why something is wrong",
        Nature::That => "says that something is wrong, on single members",
        Nature::ThatOfAll => "says that something is wrong with the cluster as a whole",
        Nature::Note => "a note: never the verdict",
    };
    format!(
        "{page}\n\n## How it is found\n\n\
         | | |\n| --- | --- |\n| what it is | {nature} |\n| reads | {reads} |\n| accounts for | {explains} |\n| accounted for by | {by} |\n\n\
         Made from `src/rules/pages/{file}.md`, which also has its cases, and from its row in `src/rules/rows.toml`.\n",
        file = rule.code,
        reads = rule.reads.join(", "),
        by = list(accounted),
    )
}

/// Escapes `<` outside of code, because a browser hides `<NAME>` as an unknown tag.
fn escaped(line: &str) -> String {
    let is_command = line.starts_with(' ');
    let part = |(n, part): (usize, &str)| {
        if is_command || n % 2 == 1 { part.to_owned() } else { part.replace('<', "\\<") }
    };
    line.split('`').enumerate().map(part).collect::<Vec<_>>().join("`")
}

fn link(code: &str) -> String {
    format!("[{code}]({code}.md)")
}

/// Formats the index of all codes and their alerts.
fn index() -> String {
    let mut text = String::from(
        "# Diagnoses\n\nMade from the pages of the rules. `etcd-triage explain CODE` prints the same on site.\n\n\
         | diagnosis | meaning | reads | alerts of the etcd mixin |\n| --- | --- | --- | --- |\n",
    );
    for rule in RULES {
        let code = link(rule.code.as_str());
        text.push_str(&format!(
            "| {code} | {} | {} | {} |\n",
            rule.summary(&EN),
            rule.reads.join(", "),
            rule.page().alerts.join(", ")
        ));
    }
    text
}

fn wanted() -> BTreeMap<String, String> {
    let pages = RULES.iter().map(|rule| (format!("{}.md", rule.code.as_str()), document(rule)));
    pages.chain([("README.md".to_owned(), index())]).collect()
}

fn found() -> BTreeMap<String, String> {
    let Ok(files) = fs::read_dir(folder()) else { return BTreeMap::new() };
    let read = |file: fs::DirEntry| {
        let name = file.file_name().to_string_lossy().into_owned();
        (name, fs::read_to_string(file.path()).unwrap_or_default())
    };
    files.flatten().map(read).collect()
}

#[test]
fn the_pages_in_docs_are_those_of_the_rules() {
    let wanted = wanted();
    if env::var_os("ETCD_TRIAGE_WRITE").is_some() {
        fs::create_dir_all(folder()).expect("docs/rules can be made");
        for name in found().keys().filter(|name| !wanted.contains_key(*name)) {
            fs::remove_file(folder().join(name)).expect("a page whose rule is gone can be removed");
        }
        for (name, text) in &wanted {
            fs::write(folder().join(name), text).expect("a page can be written");
        }
    }
    let found = found();
    let differ: Vec<&String> = wanted
        .keys()
        .chain(found.keys())
        .filter(|name| wanted.get(*name) != found.get(*name))
        .collect();
    assert!(
        differ.is_empty(),
        "docs/rules is behind the rules; `ETCD_TRIAGE_WRITE=1 cargo test --test daily project::rule_docs` writes it anew: {differ:?}"
    );
}

/// Replaces the number before `words` with `number`, if `text` contains `words`.
fn with_count(text: &str, words: &str, number: usize) -> String {
    let Some((before, behind)) = text.split_once(words) else { return text.to_owned() };
    format!("{}{number}{words}{behind}", before.trim_end_matches(|c: char| c.is_ascii_digit()))
}

#[test]
fn the_readme_and_the_changelog_count_what_there_is() {
    let root = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    let read = |name: &str| fs::read_to_string(root.join(name)).expect("the file can be read");
    let changes = read("CHANGELOG.md");
    // Leave the entries of earlier releases unchanged.
    let newest = changes.match_indices("\n## ").nth(1).map_or(changes.len(), |(end, _)| end);
    let (newest, earlier) = changes.split_at(newest);
    let defects = Knowledge::built_in().defects.len();
    assert!(read("README.md").contains(" diagnoses](docs/rules/README.md)"));
    assert!(read("README.zh.md").contains(" 种诊断](docs/rules/README.md)"));
    let wanted = [
        (
            "README.md",
            with_count(&read("README.md"), " diagnoses](docs/rules/README.md)", RULES.len()),
        ),
        (
            "README.zh.md",
            with_count(&read("README.zh.md"), " 种诊断](docs/rules/README.md)", RULES.len()),
        ),
        ("CHANGELOG.md", with_count(newest, " published defects of etcd", defects) + earlier),
    ];
    for (name, text) in wanted {
        if env::var_os("ETCD_TRIAGE_WRITE").is_some() {
            fs::write(root.join(name), &text).expect("the file can be written");
        }
        assert!(
            read(name) == text,
            "{name} has another number of diagnoses or defects; `ETCD_TRIAGE_WRITE=1 cargo test --test daily project::rule_docs` corrects it"
        );
    }
}

#[test]
fn a_wrong_number_is_corrected_and_no_other() {
    assert_eq!(
        with_count("- 12 tools.\n- 9 known defects, 3 of them new.", " known defects", 10),
        "- 12 tools.\n- 10 known defects, 3 of them new."
    );
    assert_eq!(with_count("- 12 tools.", " known defects", 10), "- 12 tools.");
}
