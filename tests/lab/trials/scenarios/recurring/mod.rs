//! Faults that recur on bare processes and are absent at the end, seen by `collect --watch` and by
//! `collect --prometheus`.

mod clients;
mod fault;
mod host;
mod prometheus;

use std::{
    sync::{Mutex, PoisonError},
    thread,
    time::{Duration, Instant},
};

use fault::Injector;
use host::{Host, Limits};

use crate::{
    bare::{
        cluster::{Cluster, DATA},
        plan::Plan,
    },
    base::dice::Dice,
    trials::{
        desk::Desk,
        lot::watch::{Fault, Kind, QUIET_SECS, Run},
        probe::now_ms,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::{Collection, Demand, Detail, Expected, Recurrence, Truth},
    },
};

/// The time for the collection that ends a recording, by a debug build on a busy machine.
const COLLECTION_SECS: u64 = 300;

/// Only its holder starts a cluster, because many starts at once would stall the clusters that are
/// being recorded.
static SETUP: Mutex<()> = Mutex::new(());

/// Plays a run: the cluster, its recorders, and the episodes of its fault.
pub(in crate::trials) fn play(run: &Run, transcript: &Transcript) -> Truth {
    let turn = SETUP.lock().unwrap_or_else(PoisonError::into_inner);
    let dice = &mut Dice::new(run.seed);
    let cluster = &Cluster::start(Plan { tls: run.tls, ..Plan::of(run.version) }, dice);
    cluster.await_all();
    let hosts: Vec<Host> = cluster.members.iter().map(|member| Host::new(&member.node)).collect();
    let limits: Vec<Limits> = (0..hosts.len()).map(|at| Limits::new(cluster, at)).collect();
    let client_host = Host::new(cluster.client());
    let site = Site::of_cluster(cluster, &[cluster.client()]);
    let mut scene = Scene::open(site, transcript, vec![0]);
    drop(turn);

    let on_leader = run.fault.as_ref().is_some_and(|fault| fault.on_leader);
    let culprit = (cluster.leader() + if on_leader { 0 } else { 1 + dice.index(2) }) % hosts.len();
    let place = (culprit, &hosts[culprit], &limits[culprit]);
    let injector =
        run.fault.as_ref().map(|is| (is, Injector::new(is, cluster, place, &client_host)));
    let _innocent = hosts[culprit].start_innocent(&run.innocent, &limits[culprit]);
    let prometheus = run.scrape_secs.map(|secs| prometheus::start(cluster, &client_host, secs));
    let _load = clients::start_load(cluster, &client_host);

    let (start, mut episodes) = (Instant::now(), Vec::new());
    let sleep_until =
        |secs| thread::sleep(Duration::from_secs(secs).saturating_sub(start.elapsed()));
    let site = &scene.site;
    let watched = thread::scope(|scope| {
        let flags = format!("--watch {}s", run.watch_secs);
        let recorders =
            scope.spawn(move || collect(site, transcript, &site.all(), &flags, run.watch_secs));
        if let Some((fault, injector)) = &injector {
            for number in 0..fault.episodes {
                sleep_until(QUIET_SECS + number * fault.period_secs);
                let from_ms = now_ms();
                injector.cause_episode();
                episodes.push((from_ms, now_ms()));
            }
        }
        // Storing a journal is work in the node, so it must not recur with the episodes.
        sleep_until(run.watch_secs - 5);
        site.store_journals();
        recorders.join().expect("the recorders end")
    });

    let victim = cluster.members[culprit].node.name();
    let expected = |view| expected(run, victim, &episodes, view);
    if run.fault.is_some() {
        scene.expect("victim's host", vec![watched.part(&[culprit])], expected(View::Victim));
    }
    scene.expect("", vec![watched], expected(View::AllHosts));
    if prometheus.is_some() {
        // Every node has a folder for etcd's data, which a host without etcd would not have.
        client_host.node.must(&["rmdir", DATA]);
        let flags = format!("--prometheus http://{}", prometheus::ADDRESS);
        let series = collect(&scene.site, transcript, &[hosts.len()], &flags, 0);
        scene.expect("Prometheus", vec![series], expected(View::Prometheus));
    }
    scene.close()
}

/// Runs `collect` with a high CPU weight. It waits for `secs` before it collects.
fn collect(
    site: &Site,
    transcript: &Transcript,
    hosts: &[usize],
    flags: &str,
    secs: u64,
) -> Collection {
    let mut desk = Desk::new(site, transcript, hosts[0]);
    desk.limit = Duration::from_secs(secs + COLLECTION_SECS);
    let command = format!("{} etcd-triage collect {flags}", host::PREFERRED);
    desk.collect(hosts, &command).unwrap_or_else(|reason| panic!("{reason}"))
}

/// The bundles that are analysed together.
#[derive(Clone, Copy, PartialEq, Eq)]
enum View {
    AllHosts,
    Victim,
    Prometheus,
}

/// Returns the kind of pattern and the code that name a fault.
fn names_of(fault: &Fault) -> (&'static str, &'static str) {
    match fault.kind {
        Kind::Disk => ("disk-stall", "disk.slow-fsync"),
        Kind::Cpu => ("cpu-shortage", "cpu.starvation"),
        Kind::Stop | Kind::Freeze => ("pause", "cpu.starvation"),
        Kind::LinkDown | Kind::PacketLoss => ("network-loss", "net.partition"),
        Kind::Lists => ("large-lists", "load.expensive-requests"),
    }
}

fn expected(run: &Run, victim: &str, episodes: &[(u64, u64)], view: View) -> Expected {
    let Some(fault) = &run.fault else {
        let details = vec![Detail::QuietSeries];
        return Expected { details, demand: Demand::DetailsOnly, ..Expected::default() };
    };
    let (pattern, code) = names_of(fault);
    // Prometheus knows no processes, and shows a period only from ten samples up.
    let is_scraped = view == View::Prometheus;
    let has_few_samples = run.scrape_secs.is_some_and(|secs| fault.period_secs < 10 * secs);
    let mut expected = Expected::cause(code, &[victim]);
    expected.demand = if view == View::AllHosts { Demand::Mostly } else { Demand::Never };
    expected.causes[0].hurts_clients = view == View::AllHosts;
    expected.causes[0].recurrence = Some(Recurrence {
        pattern: pattern.to_owned(),
        period_secs: fault.period_secs,
        shows_period: !(is_scraped && has_few_samples),
        neighbour: fault.neighbour.as_ref().filter(|_| !is_scraped).map(|job| job.name().into()),
        episodes: episodes.to_vec(),
    });
    expected
}
