//! Faults of `tests/lab/scenarios` on bare processes, collected on one host with default options.

use std::fs;

use crate::{
    dice::Dice,
    ssh::admit,
    stage::Stage,
    trial::{CLUSTER_WIDE_FAULTS, codes_of},
    trials::{
        lot::one_host::Case,
        operator::Operator,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::{Cause, Demand, Expected, Truth},
    },
};

/// Plays a case. Nothing manages the processes, so the operator follows only requests for evidence.
pub(in crate::trials) fn play(case: &Case, transcript: &Transcript) -> Truth {
    let mut stage = Stage::set(case.plan, Dice::new(case.seed));
    let causes = inject(case, &mut stage);
    let cluster = &stage.cluster;
    let about: Vec<&str> = case.scenarios.iter().map(|scenario| scenario.about).collect();
    let story = stage.story.provenance(&case.name, &about.join(" Then "), case.seed, cluster);
    fs::write(transcript.folder.join("provenance.md"), story).expect("the story can be kept");

    let host = stage.dice.index(cluster.members.len());
    let _servers = admit(cluster, &cluster.members[host].node);
    // The probe begins after the fault: a scenario may add members, or count their open files.
    let mut scene = Scene::open(Site::of_cluster(cluster, &[]), transcript, vec![host]);
    let mut desk = scene.desk();
    let first = desk.collect(&[host], "etcd-triage collect").unwrap_or_else(|why| panic!("{why}"));
    let mut collections = vec![first];
    if !causes.is_empty() {
        collections.extend(Operator::new(desk, &scene.probe, Default::default()).investigate());
    }
    let demand = if causes.is_empty() { Demand::Always } else { Demand::Mostly };
    scene.expect("", collections, Expected { causes, demand, ..Expected::default() });
    scene.close()
}

/// Runs the scenarios, each on a member that the earlier ones have not touched.
fn inject(case: &Case, stage: &mut Stage) -> Vec<Cause> {
    let mut causes = Vec::new();
    for scenario in &case.scenarios {
        (scenario.steps)(stage);
        let members = &stage.cluster.members;
        let touched: Vec<usize> = (0..members.len())
            .filter(|at| !stage.spared.contains(at))
            .filter(|at| stage.story.involves(members[*at].node.name()))
            .collect();
        if !case.is_sound {
            let victims = touched.iter().filter(|_| !CLUSTER_WIDE_FAULTS.contains(&scenario.fault));
            let victims: Vec<&str> = victims.map(|at| members[*at].node.name()).collect();
            let codes = codes_of(scenario.fault).expect("it is known what is right");
            causes.extend(Expected::cause(&codes.join(" "), &victims).causes);
        }
        stage.spared.extend(touched);
    }
    causes
}
