//! Tests of the draw, which need no cluster.

use std::collections::BTreeSet;

use super::{bare_cases, kinds_of, real_cases, round_named};
use crate::{
    base::dice::Dice,
    trials::{
        kind::{Kind, VERSIONS, are_compatible, sets},
        lot::select,
        platform::Platform::{Containers, Kubeadm, Systemd},
        scenarios::drawn::case::Case,
    },
};

const SEEDS: u64 = 20;

/// Words of the summaries. Each must occur in some cases of a round, and not in all.
const CHOICES: &str = "; tls|auth|names|data-disks|load|after cured|after rolling-restart|\
    after reboot|after replaced-member|after upgrade|beside|program as|script as|--ssh as|\
    --kubectl as|as root|as a plain user";

fn count(cases: &[Case], holds: impl Fn(&Case) -> bool) -> usize {
    cases.iter().filter(|case| holds(case)).count()
}

fn check_shares(cases: &[Case]) {
    for (platform, least) in [(Systemd, 32), (Kubeadm, 10), (Containers, 8)] {
        assert!(count(cases, |it| it.platform == platform) >= least);
    }
    assert_eq!([0, 2].map(|faults| count(cases, |it| it.faults.len() == faults)), [10, 5]);
    assert_eq!(count(cases, |it| it.is_over), 5);
    assert_eq!(count(cases, |it| it.past.is_some()), 35);
    assert_eq!(count(cases, |it| it.bystander.is_some()), 20);
    assert!(cases.iter().flat_map(|it| &it.faults).any(|kind| kind.recurs));
    assert!(VERSIONS.iter().all(|version| cases.iter().any(|it| it.version == *version)));
    let summaries: Vec<String> = cases.iter().map(|it| it.draw().summary).collect();
    for words in CHOICES.split('|') {
        let found = summaries.iter().filter(|summary| summary.contains(words)).count();
        assert!((1..cases.len()).contains(&found), "{found} cases have {words}");
    }
}

fn check_kinds(cases: &[Case], new: &[Kind]) {
    for case in cases {
        assert!(are_compatible(&case.setup));
        for kind in &case.faults {
            assert!(kind.fits(case.platform, case.members, case.version));
            assert!(kind.needs.iter().all(|need| case.has(*need)));
        }
        assert!(!case.is_new || case.faults.len() == 1 && !case.is_over);
    }
    for kind in new {
        assert_eq!(count(cases, |it| it.is_new && it.faults[0].name == kind.name), 2);
    }
    let known = cases.iter().filter(|it| !it.is_new).flat_map(|it| &it.faults);
    let names: Vec<&String> = known.map(|kind| &kind.name).collect();
    assert_eq!(BTreeSet::from_iter(&names).len(), names.len(), "a known kind comes twice");
}

#[test]
fn each_seed_draws_the_planned_shares_and_every_choice() {
    let newest = sets().iter().filter_map(|set| round_named(set)).max();
    for (known, new) in newest.into_iter().chain([0]).map(kinds_of) {
        for seed in 0..SEEDS {
            let cases = real_cases(&known, &new, &mut Dice::new(seed));
            check_shares(&cases);
            check_kinds(&cases, &new);
        }
    }
    for seed in 0..SEEDS {
        let cases = bare_cases(&mut Dice::new(seed));
        assert_eq!((cases.len(), cases.iter().filter(|it| it.is_sound()).count()), (14, 3));
    }
}

#[test]
fn a_round_grows_if_its_new_kinds_need_more_sites_of_a_platform_than_it_has() {
    let (known, _) = kinds_of(0);
    let needs_docker = |it: &&Kind| it.fits_site(Containers, 3) && !it.fits_site(Systemd, 3);
    let new: Vec<Kind> = known.iter().filter(needs_docker).take(5).cloned().collect();
    let cases = real_cases(&known, &new, &mut Dice::new(1));
    assert_eq!((cases.len(), count(&cases, |it| it.platform == Containers)), (52, 10));
    check_shares(&cases);
    check_kinds(&cases, &new);
}

#[test]
fn a_seed_always_draws_the_same_round_and_a_number_selects_its_trial() {
    let drawn = |selection: &str, seed: u64| -> Vec<(String, String)> {
        select(selection, seed).into_iter().map(|it| (it.name, it.draw.unwrap().summary)).collect()
    };
    let round = drawn("round-0", 1);
    assert_eq!((round.len(), drawn("round-0/kubeadm/3", 1).len()), (64, 2));
    assert_eq!(round, drawn("round-0", 1));
    assert_ne!(round, drawn("round-0", 2));
    assert_eq!(drawn("r0-07", 1), round[6..7]);
    assert_eq!(drawn(&round[6].0, 1), round[6..7]);
}
