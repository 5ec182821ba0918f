//! Checks the documentation: commands exist, manifest fields are explained, and links resolve.

#![expect(
    clippy::disallowed_methods,
    reason = "the test reads pages and a bundle, and runs the program"
)]

use std::{fs, path::Path, process::Command};

use crate::recorded;

const READMES: [&str; 2] = ["README.md", "README.zh.md"];

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).expect("the page is there")
}

fn page(name: &str) -> String {
    read(&format!("docs/{name}"))
}

/// Returns the names of `docs/*.md`, sorted.
fn pages() -> Vec<String> {
    let entries = fs::read_dir(root().join("docs")).expect("the folder is there");
    let mut names: Vec<String> = entries
        .map(|entry| entry.expect("the folder can be listed").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "md"))
        .filter_map(|path| Some(path.file_name()?.to_str()?.to_owned()))
        .collect();
    names.sort();
    names
}

fn help(command: &str) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_etcd-triage"))
        .args([command, "--help"])
        .output()
        .expect("the program starts");
    assert!(output.status.success(), "there is no command {command}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn every_command_and_flag_of_the_pages_exists() {
    for name in pages() {
        let text = page(&name);
        for typed in text
            .split("etcd-triage ")
            .skip(1)
            .map(|rest| rest.split(['`', '\n', '|']).next().unwrap_or_default())
        {
            let mut words =
                typed.split_whitespace().map(|word| word.trim_end_matches(['.', ',', ':']));
            let Some(command) =
                words.next().filter(|word| word.bytes().all(|b| b.is_ascii_lowercase()))
            else {
                continue;
            };
            let help = help(command);
            for flag in words.filter(|word| word.starts_with("--")) {
                assert!(help.contains(flag), "docs/{name}: {command} has no {flag}");
            }
        }
    }
}

/// Yields the anchors that GitHub gives the headings of a page.
fn anchors(page: &str) -> impl Iterator<Item = String> {
    let headings = page.lines().filter_map(|line| line.trim_start_matches('#').strip_prefix(' '));
    headings.map(|heading| heading.to_lowercase().replace(' ', "-").replace(['\'', ',', '?'], ""))
}

#[test]
fn every_link_of_the_pages_and_of_the_readme_leads_to_a_file() {
    let in_docs = pages().into_iter().map(|name| (root().join("docs"), page(&name)));
    let in_root = READMES.into_iter().chain(["CONTRIBUTING.md"]);
    for (folder, text) in in_docs.chain(in_root.map(|name| (root().to_path_buf(), read(name)))) {
        for target in text.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
            if target.contains("://") {
                continue;
            }
            let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
            assert!(folder.join(file).exists(), "{target} is not there");
            if !anchor.is_empty() {
                let linked = fs::read_to_string(folder.join(file)).unwrap_or_else(|_| text.clone());
                assert!(anchors(&linked).any(|it| it == anchor), "{target} is no heading");
            }
        }
    }
    let readmes = READMES.map(read).concat();
    for name in pages() {
        assert!(readmes.contains(&format!("(docs/{name})")), "no README links docs/{name}");
    }
}

#[test]
fn every_field_of_a_manifest_is_explained() {
    let files = recorded::files_of(root().join("fixtures/lab-idle-3.5.1"));
    let (_, manifest) =
        files.iter().find(|(path, _)| path.ends_with("/manifest.json")).expect("a manifest");
    let manifest: serde_json::Value = serde_json::from_slice(manifest).expect("JSON");
    let rows = manifest["rows"].as_array().expect("rows");
    let fields = [&manifest, &manifest["cost"]]
        .into_iter()
        .chain(rows)
        .filter_map(|value| value.as_object())
        .flat_map(|o| o.keys());
    let explained = page("bundle.md");
    for field in fields {
        assert!(
            explained.contains(&format!("`{field}`")),
            "docs/bundle.md does not explain {field}"
        );
    }
}
