//! Plays one run: the cluster, its recorders, and the episodes of its fault.

use std::{
    fs,
    path::Path,
    sync::{Mutex, PoisonError},
    thread,
    time::{Duration, Instant},
};

use super::{
    clients::Clients,
    fault::Injector,
    host::{Host, Limits},
    lot::{QUIET_SECS, Run},
    prometheus,
    truth::{Member, PROMETHEUS_BUNDLE, Truth},
};
use crate::{
    cluster::{Cluster, DATA},
    dice::Dice,
    journal::now_us,
    plan::Plan,
    program::describe_output,
    record::{PROGRAM, bring_program},
};

/// The time for the collection that ends a recording, by a debug build on a busy machine.
const COLLECTION_SECS: u64 = 300;

/// Plays a run, and stores its bundles and its truth in `folder`. Only the holder of `setup` starts
/// a cluster, because many starts at once would stall the clusters that are being recorded.
pub(super) fn record(run: &Run, folder: &Path, setup: &Mutex<()>) {
    let turn = setup.lock().unwrap_or_else(PoisonError::into_inner);
    fs::create_dir_all(folder).expect("a folder for the run can be made");
    let dice = &mut Dice::new(run.seed);
    let cluster =
        &Cluster::start(Plan { tls: run.tls, ..Plan::of(run.version.clone().leak()) }, dice);
    cluster.await_all();
    let hosts: Vec<Host> = cluster.members.iter().map(|member| Host::new(&member.node)).collect();
    let limits: Vec<Limits> = (0..hosts.len()).map(|at| Limits::new(cluster, at)).collect();
    let client_host = Host::new(cluster.client());
    hosts.iter().for_each(|host| bring_program(&host.node));
    drop(turn);

    let on_leader = run.fault.as_ref().is_some_and(|fault| fault.on_leader);
    let culprit = (cluster.leader() + if on_leader { 0 } else { 1 + dice.index(2) }) % hosts.len();
    let place = (culprit, &hosts[culprit], &limits[culprit]);
    let injector =
        run.fault.as_ref().map(|is| (is, Injector::new(is, cluster, place, &client_host)));
    let _innocent = hosts[culprit].start_innocent(&run.innocent, &limits[culprit]);
    let prometheus = run.scrape_secs.map(|secs| prometheus::start(cluster, &client_host, secs));
    let clients = Clients::start(cluster, &client_host);
    let store_journals = || hosts.iter().for_each(|host| host.node.store_journal());
    store_journals();

    let (start, mut episodes) = (Instant::now(), Vec::new());
    let sleep_until =
        |secs| thread::sleep(Duration::from_secs(secs).saturating_sub(start.elapsed()));
    thread::scope(|scope| {
        for host in &hosts {
            let bundle = folder.join(format!("{}.tar.gz", host.node.name()));
            let flags = format!("--watch {}s", run.watch_secs);
            scope.spawn(move || collect(host, &flags, run.watch_secs, &bundle));
        }
        if let Some((fault, injector)) = &injector {
            for number in 0..fault.episodes {
                sleep_until(QUIET_SECS + number * fault.period_secs);
                let from_ms = now_us() / 1000;
                injector.cause_episode();
                episodes.push((from_ms, now_us() / 1000));
            }
        }
        // Storing a journal is work in the node, so it must not recur with the episodes.
        sleep_until(run.watch_secs - 5);
        store_journals();
    });
    let load = fs::read_to_string("/proc/loadavg").expect("the kernel tells its load");
    let member = |host: &Host| Member {
        name: host.node.name().to_owned(),
        address: host.node.address().to_string(),
    };
    let truth = Truth {
        run: run.clone(),
        members: hosts.iter().map(member).collect(),
        culprit,
        episodes,
        load: load.split(' ').next().unwrap_or_default().to_owned(),
        slow_writes: clients.slow_writes(),
    };
    if prometheus.is_some() {
        // Every node has a folder for etcd's data, which a host without etcd would not have.
        client_host.node.must(&["rmdir", DATA]);
        bring_program(&client_host.node);
        let flags = format!("--prometheus http://{}", prometheus::ADDRESS);
        collect(&client_host, &flags, 0, &folder.join(PROMETHEUS_BUNDLE));
    }
    truth.write(folder);
    println!("{}", truth.summary());
}

/// Runs `collect`, which waits for `secs` before it collects. Stores its bundle and its output.
fn collect(host: &Host, flags: &str, secs: u64, bundle: &Path) {
    host.node.shell("mkdir /tmp/evidence");
    let argv =
        ["sh", "-ec", &host.preferred(&format!("{PROGRAM} collect -o /tmp/evidence {flags}"))];
    let output = host.node.run_within(&argv, &[], Duration::from_secs(secs + COLLECTION_SECS));
    let printed = describe_output(&["collect", flags], &output);
    fs::write(bundle.with_extension("").with_extension("txt"), &printed).expect("it can be kept");
    assert!(matches!(output.status.code(), Some(0 | 3)), "{printed}");
    let made = host.node.shell("ls /tmp/evidence/*.tar.gz");
    fs::copy(host.node.path(made.trim()), bundle).expect("the bundle can be kept");
}
