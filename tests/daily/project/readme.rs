//! Checks both READMEs: the sample is the real report, and their commands are valid and the same.

#![expect(clippy::disallowed_methods, reason = "the test reads and updates the READMEs")]

use std::{
    env, fs,
    path::{Path, PathBuf},
};

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    cli, render,
    words::{LANGUAGES, Words},
};

/// Each README with its language.
const READMES: [(&str, &str); 2] = [("README.md", "en"), ("README.zh.md", "zh")];

/// The case whose report the READMEs show.
const SAMPLE: &str = "fixtures/host-flag-in-drop-in-3.5.30";

fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(name)
}

fn read(name: &str) -> String {
    fs::read_to_string(path(name)).expect("the README is there")
}

fn sample_report(words: &Words) -> String {
    let diagnosis = analyze::analyze(&[Input::Path(path(SAMPLE))], &Limits::default(), words)
        .expect("the fixture is there");
    let mut out = anstream::StripStream::new(Vec::new());
    render::text::write(&diagnosis, words, 80, &mut out).expect("writing to memory succeeds");
    String::from_utf8(out.into_inner()).expect("a report is UTF-8")
}

/// Returns the calls of the program in a page's console blocks, tables and sentences.
fn commands(page: &str) -> Vec<&str> {
    let typed = page.lines().filter_map(|line| line.strip_prefix("$ "));
    let quoted = page.lines().flat_map(|line| line.split('`').skip(1).step_by(2));
    let all = typed.chain(quoted).map(|line| line.trim_start_matches("sudo "));
    all.filter(|command| command.starts_with("etcd-triage ")).collect()
}

fn parse(command: &str) -> Result<(), clap::Error> {
    cli::definition().try_get_matches_from(command.split_whitespace()).map(drop)
}

#[test]
fn the_sample_is_what_the_program_prints() {
    for (name, language) in READMES {
        let words = LANGUAGES.iter().find(|(it, _)| *it == language).expect("a language").1;
        let report = sample_report(words);
        let readme = read(name);
        let (before, rest) = readme.split_once("```text\n").expect("the README shows a report");
        let (shown, after) = rest.split_once("```").expect("the block ends");
        assert!(before.contains(SAMPLE), "{name} does not name the input of its sample");
        if env::var_os("ETCD_TRIAGE_WRITE").is_some() && shown != report {
            fs::write(path(name), format!("{before}```text\n{report}```{after}")).unwrap();
            continue;
        }
        assert!(
            shown == report,
            "{name} shows another report than this one; \
             `ETCD_TRIAGE_WRITE=1 cargo test --test daily project::readme` updates it:\n{report}"
        );
    }
}

#[test]
fn both_readmes_have_the_same_valid_commands() {
    let [english, chinese] = READMES.map(|(name, _)| read(name));
    let listed = commands(&english);
    assert!(listed.len() > 20, "README.md has lost its table of questions: {listed:?}");
    assert_eq!(listed, commands(&chinese));
    for command in listed {
        parse(command).unwrap_or_else(|error| panic!("{command}\n{error}"));
    }
}

#[test]
fn a_wrong_command_is_found() {
    let page = "$ sudo etcd-triage colect\n\
                | How? | `etcd-triage analyze --format pdf x` |\n\
                Run `etcd-triage analyze -v -q x` or `etcd-triage explain`.\n";
    let found = commands(page);
    assert_eq!(found.len(), 4);
    assert!(found.into_iter().all(|command| parse(command).is_err()));
}

#[test]
fn the_first_commands_work_in_a_row() {
    let (readme, site) = (read("README.md"), crate::site::Site::healthy());
    let calls: Vec<Vec<&str>> =
        commands(&readme).iter().map(|it| it.split(' ').collect()).collect();
    assert_eq!(calls[0][1], "collect");
    site.collect(&[&calls[0][2..], &["--interval=0s"][..]].concat());
    for call in &calls[1..3] {
        let mut command = std::process::Command::new(crate::program::program());
        let output = command.args(&call[1..]).current_dir(site.home()).output().unwrap();
        assert!(matches!(output.status.code(), Some(0 | 1 | 3)), "{call:?}: {output:?}");
    }
}
