//! The trial of `collect --watch` and `collect --prometheus`: faults that recur and are absent at
//! the end. Recording and judging are separate, so that a later build is judged on the same
//! bundles. `benches/watch.md` has the method and the figures.

#![expect(clippy::disallowed_macros, reason = "the trial prints its figures")]

mod clients;
mod fault;
mod host;
mod judge;
mod lot;
mod play;
mod prometheus;
mod survival;
mod truth;

use std::{
    env,
    path::PathBuf,
    sync::{
        Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
};

use judge::Tally;
use truth::Truth;

/// A cluster with its recorders takes about a sixth of a processor.
const CLUSTERS_AT_ONCE: usize = 6;

/// Returns the folder of the recordings, if the trial is asked for.
fn folder() -> Option<PathBuf> {
    env::var_os("ETCD_TRIAGE_WATCH").map(PathBuf::from)
}

fn number<T: std::str::FromStr>(variable: &str, default: T) -> T {
    let parse = |text: String| text.parse().unwrap_or_else(|_| panic!("{variable} is no number"));
    env::var(variable).map_or(default, parse)
}

/// Whether the name of a run begins with one of the words in `ETCD_TRIAGE_ONLY`, if that is set.
fn is_selected(name: &str) -> bool {
    env::var("ETCD_TRIAGE_ONLY").map_or(true, |only| only.split(',').any(|is| name.starts_with(is)))
}

#[test]
#[ignore = "plays the runs that the folder ETCD_TRIAGE_WATCH lacks; this takes over an hour"]
fn watch_runs_are_recorded_where_the_environment_asks_for_it() {
    let Some(folder) = folder() else { return };
    let mut runs = lot::draw(number("ETCD_TRIAGE_SEED", 1));
    runs.retain(|run| is_selected(&run.name) && !Truth::is_in(&folder.join(&run.name)));
    let (next, setup) = (AtomicUsize::new(0), Mutex::new(()));
    let play_remaining = || {
        let mut unplayed = Vec::new();
        while let Some(run) = runs.get(next.fetch_add(1, Ordering::Relaxed)) {
            let play = || play::record(run, &folder.join(&run.name), &setup);
            // A run that the lab cannot play does not stop the others.
            if thread::scope(|scope| scope.spawn(play).join()).is_err() {
                unplayed.push(run.name.as_str());
            }
        }
        unplayed
    };
    let unplayed: Vec<&str> = thread::scope(|scope| {
        let at_once = number("ETCD_TRIAGE_AT_ONCE", CLUSTERS_AT_ONCE);
        let players: Vec<_> = (0..at_once).map(|_| scope.spawn(play_remaining)).collect();
        players.into_iter().flat_map(|player| player.join().expect("a player ends")).collect()
    });
    assert!(unplayed.is_empty(), "the lab could not play {unplayed:?}; another run repeats them");
}

#[test]
#[ignore = "judges the recordings in the folder ETCD_TRIAGE_WATCH"]
fn watch_runs_are_judged_where_the_environment_asks_for_it() {
    let Some(folder) = folder() else { return };
    let mut tally = Tally::default();
    for (run, truth) in truth::recorded_runs(&folder) {
        if is_selected(&truth.run.name) {
            println!("{}", truth.summary());
            tally.judge(&run, &truth).iter().for_each(|line| println!("  {line}"));
        }
    }
    print!("{}", tally.table());
    tally.assert_targets();
}
