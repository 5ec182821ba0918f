//! Plays a case on real hosts: its setup, its past, its faults, and the operator's repair.

pub(in crate::trials) mod bystander;
pub(in crate::trials) mod case;
mod fault;
mod load;
pub(in crate::trials) mod past;
mod script;
pub(super) mod second_etcd;
mod variables;

use std::{collections::BTreeSet, thread, time::Duration};

use case::{Case, History};
use fault::Fault;

use crate::{
    base::dice::Dice,
    trials::{
        collector::Collector,
        kind::Need,
        probe::now_ms,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::{Cause, Expected, Plot, Truth},
    },
};

/// The judge allows a start to be 5 s off, and must still tell the past from the fault.
const CALM_MS: (u64, u64) = (7_000, 12_000);

/// The time for which a fault is left alone. etcd repeats its complaints about a peer every 5 s.
const LASTING_MS: (u64, u64) = (6_000, 11_000);

/// A recurring kind has a period under 30 s, so this time holds a second episode.
const RECURRING_MS: (u64, u64) = (30_000, 35_000);

fn pause((least_ms, most_ms): (u64, u64), dice: &mut Dice) {
    thread::sleep(Duration::from_millis(dice.between(least_ms, most_ms)));
}

/// Plays a case to its end. The operator also follows the steps for a sound cluster, because they
/// must do no harm.
pub(in crate::trials) fn play(case: &Case, transcript: &Transcript) -> Truth {
    let dice = &mut Dice::new(case.seed);
    let mut scene = set_up(case, transcript);
    let (mut touched, mut plot) = (BTreeSet::new(), Plot::default());
    if let Some(past) = &case.past {
        touched.extend(play_past(past, &mut scene, dice));
        if let History::Cured(kind) = past {
            plot.cured.clone_from(&kind.codes);
        }
    }
    scene.write_keys(0, "recent");
    for fault in aim(case, &scene) {
        touched.extend(fault.prepare(&mut scene));
    }
    pause(CALM_MS, dice);

    // A restart in `prepare` can move the leader.
    let mut faults = aim(case, &scene);
    plot.injected_ms = now_ms();
    for fault in &mut faults {
        fault.strike(&mut scene);
        touched.extend(fault.victims.iter().copied());
    }
    if !faults.is_empty() {
        pause(if case.recurs() { RECURRING_MS } else { LASTING_MS }, dice);
    }
    plot.touched = touched.into_iter().map(|at: usize| scene.site.hosts[at].name.clone()).collect();
    scene.truth.plot = Some(plot);
    hand_over(case, faults, &mut scene);
    scene.close()
}

fn set_up<'a>(case: &Case, transcript: &'a Transcript) -> Scene<'a> {
    let site = Site::up(case.platform, case.members, case.first_version(), &case.flags());
    let mut scene = Scene::open(site, transcript, case.asked.clone());
    scene.await_service(&scene.site.all());
    if let Some(bystander) = case.bystander {
        bystander.start(&mut scene);
    }
    if case.has(Need::Load) {
        load::start(&mut scene);
    }
    scene.write_keys(0, "old");
    if case.has(Need::Backup) {
        scene.leave_backup();
    }
    scene
}

/// Returns the hosts to which the past has done anything.
fn play_past(past: &History, scene: &mut Scene, dice: &mut Dice) -> Vec<usize> {
    let host = dice.index(scene.site.members);
    match past {
        History::Maintenance(past) => past.play(scene, host),
        History::Cured(kind) => {
            let mut targets = scene.site.all();
            targets.rotate_left(host);
            let mut fault = Fault::aim(kind, scene, &mut targets);
            fault.strike(scene);
            pause(LASTING_MS, dice);
            fault.undo(scene);
            fault.victims
        }
    }
}

fn aim(case: &Case, scene: &Scene) -> Vec<Fault> {
    let mut targets = case.targets.clone();
    case.faults.iter().map(|kind| Fault::aim(kind, scene, &mut targets)).collect()
}

/// Has the operator collect and repair, during the faults or just after them.
fn hand_over(case: &Case, faults: Vec<Fault>, scene: &mut Scene) {
    let causes: Vec<Cause> =
        faults.iter().map(|fault| fault.cause(&scene.site, case.is_over)).collect();
    for fault in faults {
        if case.is_over { fault.undo(scene) } else { fault.leave_to_operator(scene) }
    }
    if scene.situation.lost.len() == case.members {
        scene.truth.keys.iter_mut().for_each(|key| key.has_survived = key.is_in_backup);
    }
    if let Some(bystander) = case.bystander {
        bystander.guard(scene);
    }
    scene.collector = Collector::drawn(&scene.site, case.way, case.is_root);
    scene.repair(Expected { causes, demand: case.demand, ..Expected::default() });
}
