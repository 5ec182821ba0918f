//! The trial of `collect` on one host: faults and hosts are drawn by lot. Recording and judging are
//! separate, so that a later build is judged on the same bundles. `benches/one-host.md` has the
//! method and the figures.

#![expect(clippy::disallowed_macros, reason = "the trial prints its figures")]

mod judge;
mod lot;
mod play;
mod report;
mod truth;

use std::{
    env,
    path::PathBuf,
    sync::atomic::{AtomicUsize, Ordering},
    thread,
};

use judge::Outcome;
use truth::Truth;

/// More clusters than this starve each other on a small machine.
const CLUSTERS_AT_ONCE: usize = 3;

/// Returns the folder of the recordings, if the trial is asked for.
fn folder() -> Option<PathBuf> {
    env::var_os("ETCD_TRIAGE_ONE_HOST").map(PathBuf::from)
}

#[test]
#[ignore = "plays the cases that the folder ETCD_TRIAGE_ONE_HOST lacks; this takes half an hour"]
fn one_host_cases_are_recorded_where_the_environment_asks_for_it() {
    let Some(folder) = folder() else { return };
    let seed = env::var("ETCD_TRIAGE_SEED")
        .map_or(1, |seed| seed.parse().expect("ETCD_TRIAGE_SEED is a number"));
    let mut cases = lot::draw(seed);
    cases.retain(|case| !Truth::is_in(&folder.join(&case.name)));
    let next = AtomicUsize::new(0);
    let play_remaining = || {
        let mut unplayed = Vec::new();
        while let Some(case) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
            // A case that the lab cannot play does not stop the others.
            if thread::scope(|scope| scope.spawn(|| play::record(case, &folder)).join()).is_err() {
                unplayed.push(case.name.as_str());
            }
        }
        unplayed
    };
    let unplayed: Vec<&str> = thread::scope(|scope| {
        let players: Vec<_> = (0..CLUSTERS_AT_ONCE).map(|_| scope.spawn(play_remaining)).collect();
        players.into_iter().flat_map(|player| player.join().expect("a player ends")).collect()
    });
    assert!(unplayed.is_empty(), "the lab could not play {unplayed:?}; another run repeats them");
}

#[test]
#[ignore = "judges the recordings in the folder ETCD_TRIAGE_ONE_HOST"]
fn one_host_cases_are_judged_where_the_environment_asks_for_it() {
    let Some(folder) = folder() else { return };
    let (mut faults, mut sound) = (Vec::new(), Vec::new());
    for case in truth::recorded_cases(&folder) {
        let truth = Truth::read(&case);
        let (outcome, said) = judge::judge(&truth, |bundle| report::Report::of(&case.join(bundle)));
        println!("{outcome:?}\t{}\t{said}", truth.name);
        if truth.causes.is_empty() { &mut sound } else { &mut faults }.push(outcome);
    }
    let count = |of: &[Outcome], outcome| of.iter().filter(|is| **is == outcome).count();
    let (named, led) = (count(&faults, Outcome::Named), count(&faults, Outcome::NamedByCommand));
    let (healthy, alarms) = (count(&faults, Outcome::WrongHealthy), count(&sound, Outcome::Alarm));
    println!(
        "{} faults: {named} named at once, {led} by the printed command, {healthy} wrongly \
         healthy; {} sound clusters: {alarms} alarms",
        faults.len(),
        sound.len()
    );
    assert_eq!((faults.len(), sound.len()), (lot::FAULTS, lot::SOUND), "cases are missing");
    assert_eq!((healthy, alarms), (0, 0), "wrongly healthy, and false alarms");
    assert!((named + led) * 10 >= faults.len() * 9, "fewer than 90 % are named");
}
