//! Faults of `tests/lab/scenarios` on bare processes, collected on one host with default options.

use std::{
    fs,
    sync::{Mutex, PoisonError},
};

use crate::{
    dice::Dice,
    faults::group::SiteWeight,
    ssh::admit,
    stage::Stage,
    trial::{CLUSTER_WIDE_FAULTS, codes_of},
    trials::{
        lot::one_host::Case,
        operator::Operator,
        probe::now_ms,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::{Cause, Demand, Event, Expected, Plot, Truth},
    },
};

/// Making a cluster keeps a processor busy. One at a time leaves the other to the running trials.
pub(super) static SETUP: Mutex<()> = Mutex::new(());

/// Plays a case. Nothing manages the processes, so the operator follows only requests for evidence.
pub(in crate::trials) fn play(case: &Case, transcript: &Transcript) -> Truth {
    let _weight = SiteWeight::for_this_thread();
    let watch =
        |stage: &Stage| Scene::open(Site::of_cluster(&stage.cluster, &[]), transcript, vec![]);
    let turn = SETUP.lock().unwrap_or_else(PoisonError::into_inner);
    let plan = case.past.map_or(case.plan, |past| past.plan_before(case.plan));
    let mut stage = Stage::set(plan, Dice::new(case.seed));
    let mut scene = watch(&stage);
    drop(turn);

    scene.await_service(&scene.site.all());
    if let Some(past) = case.past {
        past.play(&mut stage, case.plan);
        scene.await_service(&scene.site.all());
        // The judge allows a start to be 5 s off, and must still tell the past from the fault.
        stage.sleep_between(8000, 16_000);
    }
    let (causes, plot) = inject(case, &mut stage);
    let cluster = &stage.cluster;
    let about: Vec<&str> = case.scenarios.iter().map(|scenario| scenario.about).collect();
    let story = stage.story.provenance(&case.name, &about.join(" Then "), case.seed, cluster);
    fs::write(transcript.folder.join("provenance.md"), story).expect("the story can be kept");

    // A probe has a fixed list of members, so a cluster that has grown needs a new one.
    let mut earlier = Truth::default();
    if cluster.members.len() > scene.site.members {
        earlier = scene.close();
        scene = watch(&stage);
    }
    let host = stage.dice.index(cluster.members.len());
    let _servers = admit(cluster, &cluster.members[host].node);
    ask(&mut scene, host, causes);

    let truth = scene.close();
    let events = stage.story.timeline().into_iter().map(|(at_ms, action)| Event { at_ms, action });
    Truth {
        events: events.collect(),
        samples: [earlier.samples, truth.samples].concat(),
        stalls: [earlier.stalls, truth.stalls].concat(),
        plot: Some(plot),
        ..truth
    }
}

/// Collects on one host, and then wherever the report on a fault asks for.
fn ask(scene: &mut Scene<'_>, host: usize, causes: Vec<Cause>) {
    scene.asked = vec![host];
    let mut desk = scene.desk();
    let first = desk.attempt(&[host], "etcd-triage collect");
    let mut collections = vec![first];
    if !causes.is_empty() {
        collections.extend(Operator::new(desk, &scene.probe, Default::default()).investigate());
    }
    let demand = if causes.is_empty() { Demand::Always } else { Demand::Mostly };
    scene.expect("", collections, Expected { causes, demand, ..Expected::default() });
}

/// Runs the scenarios, each on a member that the earlier ones have not touched.
fn inject(case: &Case, stage: &mut Stage) -> (Vec<Cause>, Plot) {
    let (mut causes, injected_ms, first_line) =
        (Vec::new(), now_ms(), stage.story.timeline().len());
    for scenario in &case.scenarios {
        (scenario.steps)(stage);
        let members = &stage.cluster.members;
        let touched: Vec<usize> = (0..members.len())
            .filter(|at| !stage.spared.contains(at))
            .filter(|at| stage.story.involves_from(first_line, members[*at].node.name()))
            .collect();
        if !case.is_sound {
            let victims = touched.iter().filter(|_| !CLUSTER_WIDE_FAULTS.contains(&scenario.fault));
            let victims: Vec<&str> = victims.map(|at| members[*at].node.name()).collect();
            let codes = codes_of(scenario.fault).expect("it is known what is right");
            let mut cause = Expected::cause(&codes.join(" "), &victims).causes.remove(0);
            // The probe keeps its connection, while a new client gets none.
            cause.hurts_clients = scenario.fault == "files-exhausted";
            causes.push(cause);
        }
        stage.spared.extend(touched);
    }
    let names = stage.cluster.members.iter().map(|member| member.node.name());
    let cured = case.past.iter().flat_map(|past| past.cured_codes());
    let plot = Plot {
        injected_ms,
        touched: names.filter(|name| stage.story.involves(name)).map(str::to_owned).collect(),
        cured: cured.map(|code| (*code).to_owned()).collect(),
        risks: Vec::new(),
    };
    (causes, plot)
}
