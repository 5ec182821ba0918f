//! Runs trials side by side, as many as the machine bears.

use std::{
    cmp::Reverse,
    thread::{self, ScopedJoinHandle},
    time::{Duration, Instant},
};

use super::lot::Trial;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The limit of the trials that run at once.
#[derive(Clone, Copy)]
pub(super) enum Capacity {
    /// Their number.
    Sites(usize),
    /// The sum of their weights.
    Weight(usize),
}

impl Capacity {
    /// A trial that is heavier than the limit runs alone.
    fn admits(self, running: &[usize], weight: usize) -> bool {
        running.is_empty()
            || match self {
                Self::Sites(most) => running.len() < most,
                Self::Weight(most) => running.iter().sum::<usize>() + weight <= most,
            }
    }
}

/// Works on each trial, but starts none after the deadline. Long trials come first, so that short
/// ones fill the gaps and the end.
pub(super) fn run<'t, T: Send>(
    mut waiting: Vec<&'t Trial>,
    capacity: Capacity,
    deadline: Option<Instant>,
    work: impl Fn(&'t Trial) -> T + Sync,
) -> Vec<T> {
    let needs_repair = |trial: &Trial| trial.draw.as_ref().is_some_and(|draw| draw.is_lasting);
    waiting.sort_by_key(|trial| Reverse((trial.weight, needs_repair(trial), trial.has_past)));
    let work = &work;
    thread::scope(|scope| {
        let mut started: Vec<(usize, ScopedJoinHandle<T>)> = Vec::new();
        while !waiting.is_empty() && deadline.is_none_or(|deadline| Instant::now() < deadline) {
            let running = started.iter().filter(|(_, thread)| !thread.is_finished());
            let running: Vec<usize> = running.map(|(weight, _)| *weight).collect();
            match waiting.iter().position(|trial| capacity.admits(&running, trial.weight)) {
                Some(at) => {
                    let trial = waiting.remove(at);
                    started.push((trial.weight, scope.spawn(move || work(trial))));
                }
                None => thread::sleep(POLL_INTERVAL),
            }
        }
        started.into_iter().map(|(_, thread)| thread.join().expect("a trial is judged")).collect()
    })
}

#[test]
fn heavy_trials_start_first_light_ones_fill_up_and_none_starts_late() {
    let trials = [3, 6, 9, 20].map(|weight| Trial {
        name: String::new(),
        has_past: false,
        weight,
        draw: None,
        play: Box::new(|_| Default::default()),
    });
    let order =
        |deadline| run(trials.iter().collect(), Capacity::Sites(1), deadline, |it| it.weight);
    assert_eq!(order(None), [20, 9, 6, 3]);
    assert!(order(Some(Instant::now())).is_empty());
    let admits = |running: &[usize], weight| Capacity::Weight(12).admits(running, weight);
    assert!(admits(&[], 20) && admits(&[9], 3) && !admits(&[9], 6));
}
