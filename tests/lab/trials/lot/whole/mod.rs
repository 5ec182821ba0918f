//! The whole lot: one seed draws the platforms, clusters, pasts, bystanders, faults and ways of
//! collecting of a round. The draw also depends on the kinds, so a new file changes it.

mod circumstances;
mod deck;
mod faults;
mod tests;

use deck::shuffled;

use super::{OWN_HOSTS, Trial, one_host};
use crate::{
    base::dice::Dice,
    trials::{
        kind::{KNOWN, Kind},
        platform::Platform,
        scenarios::{
            bare,
            drawn::{self, case::Case},
        },
        transcript::Transcript,
        truth::Draw,
    },
};

/// The trials on bare processes: the number of faults, whether there is a past, and how many.
const BARE: [(usize, Option<bool>, usize); 5] = [
    (0, Some(true), 2),
    (0, Some(false), 1),
    (1, Some(true), 5),
    (1, Some(false), 5),
    (2, None, 1),
];

/// Several scenarios on bare processes bring a heavy load of their own.
const BARE_WEIGHT: usize = 4;

/// Returns the number of the round that a word of a selection names: `round-2` or `r2-07`.
pub(super) fn round_named(word: &str) -> Option<usize> {
    let of_trial = || Some(word.strip_prefix('r')?.split_once('-')?.0);
    word.strip_prefix("round-").or_else(of_trial)?.parse().ok()
}

/// Returns the kinds that a round knows, and those that it adds.
fn kinds_of(round: usize) -> (Vec<Kind>, Vec<Kind>) {
    let set = |number: usize| Kind::read_set(&format!("round-{number}"));
    let known = Kind::read_set(KNOWN).into_iter().chain((1..round).flat_map(set)).collect();
    (known, if round == 0 { Vec::new() } else { set(round) })
}

fn real_cases(known: &[Kind], new: &[Kind], dice: &mut Dice) -> Vec<Case> {
    let mut cases = shuffled(faults::deal(known, new, dice), dice);
    circumstances::add(&mut cases, known, dice);
    cases
}

fn bare_cases(dice: &mut Dice) -> Vec<bare::Case> {
    let mut left = shuffled(one_host::draw(dice.roll()), dice);
    let mut cases = Vec::new();
    for (faults, has_past, count) in BARE {
        let fits = |case: &bare::Case| {
            let own_faults = if case.is_sound() { 0 } else { case.scenarios.len() };
            own_faults == faults && has_past.is_none_or(|it| it == case.past.is_some())
        };
        for _ in 0..count {
            let place = left.iter().position(fits).expect("the lot of one host has such a case");
            cases.push(left.remove(place));
        }
    }
    cases
}

/// Returns a case's share of the machine, by the costs in `hosts/README.md`.
fn weight(case: &Case) -> usize {
    match (case.platform, case.members) {
        (Platform::Kubeadm, 1) => 4,
        (Platform::Kubeadm, _) => 9,
        (_, 1) => 2,
        (Platform::Systemd, 3) => 3,
        (_, 3) => 4,
        _ => 5,
    }
}

fn on_real_hosts(case: Case) -> Trial {
    Trial {
        name: format!("{}/{}/{}", case.platform.name(), case.members, case.version),
        has_past: case.past.is_some(),
        weight: weight(&case),
        draw: Some(case.draw()),
        play: Box::new(move |transcript: &Transcript| drawn::play(&case, transcript)),
    }
}

fn on_bare_processes(case: bare::Case) -> Trial {
    let names: Vec<&str> = case.scenarios.iter().map(|scenario| scenario.name).collect();
    let names = names.join(" + ");
    let mut parts = vec![if case.is_sound() { format!("no fault ({names})") } else { names }];
    parts.extend(case.plan.tls.then(|| "tls".to_owned()));
    parts.extend(case.past.map(|past| format!("after {}", past.name())));
    let draw = Draw { summary: parts.join("; "), is_lasting: !case.is_sound(), ..Draw::default() };
    Trial {
        name: format!("{}/{}/{}", Platform::Bare.name(), case.plan.members, case.plan.version),
        has_past: case.past.is_some(),
        weight: BARE_WEIGHT,
        draw: Some(draw),
        play: Box::new(move |transcript: &Transcript| bare::play(&case, transcript)),
    }
}

/// Returns the trials of a round, in an order of which any beginning is a fair sample.
pub(super) fn draw(round: usize, seed: u64) -> Vec<Trial> {
    let ((known, new), dice) = (kinds_of(round), &mut Dice::new(seed));
    let mut trials: Vec<Trial> = bare_cases(dice).into_iter().map(on_bare_processes).collect();
    trials.extend(real_cases(&known, &new, dice).into_iter().map(on_real_hosts));
    let mut trials = shuffled(trials, dice);
    for (at, trial) in trials.iter_mut().enumerate() {
        trial.name = format!("r{round}-{:02}/{}/{OWN_HOSTS}", at + 1, trial.name);
    }
    trials
}
