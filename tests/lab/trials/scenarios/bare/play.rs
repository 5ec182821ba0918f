//! Plays a case on bare processes: its past, its scenarios, and the collection.

use std::{
    env, fs,
    sync::{Mutex, PoisonError},
    time::Duration,
};

use super::{Scenario, past::Past, stage::Stage};
use crate::{
    bare::{
        cluster::{Cluster, Member},
        faults::group::SiteWeight,
        plan::Plan,
        sshd::admit,
    },
    base::{
        dice::Dice,
        program::{self, describe_output},
    },
    trials::{
        operator::Operator,
        probe::now_ms,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::{Cause, Demand, Draw, Event, Expected, Plot, Truth},
    },
};

/// Making a cluster keeps a processor busy. One at a time leaves the other to the running trials.
pub(in crate::trials) static SETUP: Mutex<()> = Mutex::new(());

/// The time that the script of `ETCD_TRIAGE_LOOK_ON` may take.
const LOOK_LIMIT: Duration = Duration::from_secs(180);

/// One cluster, and all that happens to it.
pub(in crate::trials) struct Case {
    pub(in crate::trials) name: String,
    pub(in crate::trials) plan: Plan,
    pub(in crate::trials) past: Option<Past>,
    /// Played one after the other, on different members.
    pub(in crate::trials) scenarios: Vec<&'static Scenario>,
    pub(in crate::trials) collecting: Collecting,
    /// Decides the victims, the loads and the pauses.
    pub(in crate::trials) seed: u64,
}

/// Where `collect` runs first.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::trials) enum Collecting {
    /// On a host that the seed draws, with default options.
    ByLot,
    On(usize),
    /// On all hosts at once, also on one that a scenario has added.
    Everywhere,
}

impl Case {
    pub(in crate::trials) fn is_sound(&self) -> bool {
        self.scenarios.iter().all(|scenario| scenario.fault.is_none())
    }

    /// A lot gives each case its own seed. Cases that are selected by name share one, and would all
    /// choose the same victim, so the name of their fixture is mixed in.
    fn dice(&self) -> Dice {
        if self.collecting == Collecting::ByLot {
            return Dice::new(self.seed);
        }
        let fixture = format!("lab-{}-{}", self.name, self.plan.version);
        Dice::new(self.seed ^ u64::from(crc32fast::hash(fixture.as_bytes())))
    }

    /// Returns the draw by which the judge knows that the fault has ended, if it has.
    fn draw_if_over(&self) -> Option<Draw> {
        let is_over = self.scenarios.iter().filter_map(|it| it.fault).any(|fault| fault.is_over);
        is_over.then(|| Draw { summary: self.name.clone(), is_over, ..Draw::default() })
    }
}

/// Plays a case. Nothing manages the processes, so the operator follows only requests for evidence.
pub(in crate::trials) fn play(case: &Case, transcript: &Transcript) -> Truth {
    let _weight = SiteWeight::for_this_thread();
    let watch =
        |stage: &Stage| Scene::open(Site::of_cluster(&stage.cluster, &[]), transcript, vec![]);
    let turn = SETUP.lock().unwrap_or_else(PoisonError::into_inner);
    let plan = case.past.map_or(case.plan, |past| past.plan_before(case.plan));
    let mut stage = Stage::set(plan, case.dice());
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
    let_script_look(&case.name, cluster);
    scene.asked = match case.collecting {
        Collecting::ByLot => vec![stage.dice.index(cluster.members.len())],
        Collecting::On(host) => vec![host],
        Collecting::Everywhere => scene.site.all(),
    };
    ask(&mut scene, cluster, case.collecting, causes);

    let truth = scene.close();
    let events = stage.story.timeline().into_iter().map(|(at_ms, action)| Event { at_ms, action });
    Truth {
        events: events.collect(),
        samples: [earlier.samples, truth.samples].concat(),
        stalls: [earlier.stalls, truth.stalls].concat(),
        draw: case.draw_if_over(),
        plot: Some(plot),
        ..truth
    }
}

/// Collects on the hosts that are asked. If that is not all of them, a report on a fault may ask
/// for more.
fn ask(scene: &mut Scene<'_>, cluster: &Cluster, collecting: Collecting, causes: Vec<Cause>) {
    let is_partial = collecting != Collecting::Everywhere;
    let is_by_lot = collecting == Collecting::ByLot;
    let _servers = is_partial.then(|| admit(cluster, &cluster.members[scene.asked[0]].node));
    let command =
        if is_by_lot { "etcd-triage collect".to_owned() } else { scene.collector.command() };
    let mut desk = scene.desk();
    let mut first = desk.attempt(&scene.asked, &command);
    first.differs_on_site = desk.bundles_that_differ_on_site();
    let mut collections = vec![first];
    if is_partial && !causes.is_empty() {
        collections.extend(Operator::new(desk, &scene.probe, Default::default()).investigate());
    }
    let demand = if is_by_lot && !causes.is_empty() { Demand::Mostly } else { Demand::Always };
    scene.expect("", collections, Expected { causes, demand, ..Expected::default() });
}

/// Runs the scenarios, each on a member that the earlier ones have not struck.
fn inject(case: &Case, stage: &mut Stage) -> (Vec<Cause>, Plot) {
    let (mut causes, injected_ms) = (Vec::new(), now_ms());
    for scenario in &case.scenarios {
        let earlier = stage.victims.len();
        (scenario.steps)(stage);
        let Some(fault) = scenario.fault else { continue };
        let name = |at: &usize| stage.cluster.members[*at].node.name();
        let victims: Vec<&str> = stage.victims[earlier..].iter().map(name).collect();
        let cause = Expected::cause(fault.codes, &victims).causes.remove(0);
        causes.push(Cause { hurts_clients: fault.hurts_clients, slows: fault.slows, ..cause });
    }
    let names = stage.cluster.members.iter().map(|member| member.node.name());
    let cured = case.past.iter().flat_map(|past| past.cured_codes().split_whitespace());
    let plot = Plot {
        injected_ms,
        touched: names.filter(|name| stage.story.involves(name)).map(str::to_owned).collect(),
        cured: cured.map(str::to_owned).collect(),
        risks: Vec::new(),
    };
    (causes, plot)
}

/// Runs the script that `ETCD_TRIAGE_LOOK_ON` names, so that another tool can gather evidence too.
fn let_script_look(name: &str, cluster: &Cluster) {
    let Ok(script) = env::var("ETCD_TRIAGE_LOOK_ON") else { return };
    let describe = |Member { node, .. }: &Member| {
        [node.name().to_owned(), node.address().to_string(), node.first_process().to_owned()]
    };
    let nodes: Vec<String> = cluster.members.iter().flat_map(describe).collect();
    let argv: Vec<&str> =
        [&*script, name].into_iter().chain(nodes.iter().map(String::as_str)).collect();
    cluster.members.iter().for_each(|member| member.node.store_journal());
    let output = program::run(&argv, &[], Vec::new(), LOOK_LIMIT);
    assert!(output.status.success(), "{}", describe_output(&argv, &output));
}
