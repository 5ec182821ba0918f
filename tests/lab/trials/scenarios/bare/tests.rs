//! Checks what a trial on bare processes leaves in its folder, and that it can be repeated.

use std::{collections::BTreeSet, fs, path::Path};

use serde_json::Value;
use tempfile::TempDir;

use super::all;
use crate::{
    recorded::files_of,
    trials::{
        lot::select,
        report::{Report, items},
        round,
        truth::Truth,
    },
};

/// Plays the one trial of a selection, and returns its folder and its bundles.
fn played(selection: &str, seed: u64) -> (TempDir, Vec<String>) {
    let folder = TempDir::new().expect("a folder for the trial can be made");
    round::play(&select(selection, seed)[0], folder.path());
    let mut truth = Truth::read(folder.path()).expect("the trial has left its truth");
    assert_eq!(truth.breakdown, None);
    (folder, truth.questions.remove(0).collections.remove(0).bundles)
}

/// Returns the text of the file in a bundle whose path has this end.
fn file_in(bundle: &Path, end: &str) -> String {
    let folder = TempDir::new().expect("a folder can be made");
    fs::copy(bundle, folder.path().join("input.tar.gz")).expect("the bundle is there");
    let file = files_of(folder.path()).into_iter().find(|(path, _)| path.ends_with(end));
    String::from_utf8_lossy(&file.unwrap_or_else(|| panic!("{end} is missing")).1).into_owned()
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn a_trial_leaves_a_bundle_of_each_node_and_its_provenance() {
    let (folder, bundles) = played("paused/bare/3.5.1", 7);
    assert_eq!(bundles.len(), 3);
    for (name, bundle) in ["etcd-a", "etcd-b", "etcd-c"].into_iter().zip(&bundles) {
        let log = file_in(&folder.path().join(bundle), &format!("nodes/{name}/journal/etcd.log"));
        assert!(log.contains(&format!("{name} systemd[1]: Started etcd.service")), "{log}");
    }
    let provenance =
        fs::read_to_string(folder.path().join("provenance.md")).expect("the provenance is there");
    for words in ["# paused\n", "etcd 3.5.1,", "was stopped with SIGSTOP, and woken", "Seed: 7."] {
        assert!(provenance.contains(words), "`{words}` is not in:\n{provenance}");
    }
    let here = env!("CARGO_MANIFEST_DIR");
    assert!(!provenance.contains(here), "a path of this machine is in:\n{provenance}");
}

/// Returns what two trials of one fault must share: each finding's code, state and number of
/// members. CPU starvation is left out, because the program correctly reports it when this machine
/// is too busy.
fn gist(report: &Report) -> Vec<String> {
    let text = |of: &Value, key: &str| of[key].as_str().unwrap_or_default().to_owned();
    let summarize = |finding: &Value| {
        let members = items(&finding["members"]).len();
        format!("{} {} of {members}", text(finding, "code"), text(finding, "state"))
    };
    let (busy, shared): (Vec<&Value>, Vec<&Value>) =
        items(&report.json["findings"]).iter().partition(|it| it["code"] == "cpu.starvation");
    assert!(!busy.is_empty() || report.primary() == "healthy.transient", "{:#}", report.json);
    shared.into_iter().map(summarize).collect()
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn two_trials_of_one_fault_by_different_seeds_get_the_same_codes() {
    // The last is the note that the lab's client ports need no login.
    let expected =
        ["wal.missing recovered of 1", "member.down recovered of 1", "cluster.fragile active of 3"];
    for seed in [31, 32] {
        let (folder, bundles) = played("wal-not-found/bare/3.3.25", seed);
        assert_eq!(gist(&Report::of(folder.path(), &bundles)), expected, "seed {seed}");
    }
}

#[test]
fn each_scenario_is_a_trial_of_its_own_on_each_of_its_clusters() {
    assert_eq!(all().map(|it| it.name).collect::<BTreeSet<_>>().len(), all().count());
    assert_eq!(select("bare", 1).len(), all().map(|it| it.plans.len()).sum::<usize>());
}

#[test]
fn the_codes_of_each_fault_have_their_pages() {
    let pages = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/rules/pages");
    for code in all().flat_map(|scenario| scenario.codes().split_whitespace()) {
        assert!(pages.join(format!("{code}.md")).exists(), "{code} is no code");
    }
}
