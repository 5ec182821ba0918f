//! Tests of the kinds' files, which need no cluster.

use std::collections::BTreeSet;

use super::{KNOWN, Kind, sets};
use crate::trials::{platform::Platform, scenarios};

const SCRIPT: &str = r#"# A made-up fault.
#: platforms = ["kubeadm"]
#: codes = ["mem.oom"]
inject() { :; }
has_struck() { :; }
"#;

#[test]
fn every_kind_is_valid_and_has_a_name_of_its_own() {
    let mut names: BTreeSet<String> = scenarios::all().map(|it| it.name.to_owned()).collect();
    for kind in sets().iter().flat_map(|set| Kind::read_set(set)) {
        assert!(names.insert(kind.name.clone()), "the name {} is taken", kind.name);
    }
}

#[test]
fn a_mistake_in_a_kind_is_named() {
    let with = |line: &str| format!("{SCRIPT}#: {line}\n");
    for (set, script, words) in [
        ("round-1", SCRIPT.to_owned(), "needs a `source`"),
        (KNOWN, with("victim = 'all'"), "unknown field `victim`"),
        (KNOWN, with("victims = 'two'"), "line 6"),
        (KNOWN, with("members = [1, 2]"), "no site has 2 members"),
        (KNOWN, with("versions = ['3.2']"), "3.2 is none of"),
        (KNOWN, with("needs = ['no-tls']"), "no site has these"),
        (KNOWN, with("symptoms = ['disk.gone']"), "no code disk.gone"),
        (KNOWN, with("deeds = [{ cues = [], run = 'true' }]"), "has no cue"),
        (KNOWN, SCRIPT.replace("kubeadm", "bare"), "bare is not"),
        (KNOWN, SCRIPT.replace("mem.oom", "member.down"), "needs a `reason`"),
        (KNOWN, SCRIPT.replace("has_struck", "struck"), "`has_struck` is missing"),
    ] {
        let mistake = Kind::parse(set, "made-up", &script).err().unwrap_or_default();
        assert!(mistake.contains(words), "{words} is not in: {mistake}");
    }
}

#[test]
fn a_version_is_compared_by_whole_numbers() {
    let script = SCRIPT.replace("kubeadm", "systemd") + "#: versions = ['3.4', '3.5.1']";
    let kind = Kind::parse(KNOWN, "made-up", &script).unwrap();
    let fits = ["3.4.23", "3.5.1", "3.5.16"].map(|it| kind.fits(Platform::Systemd, 3, it));
    assert_eq!(fits, [true, true, false]);
}
