//! Support tickets from clusters with real clients: a Kubernetes API server and Patroni.
//!
//! Recording takes minutes for each cluster, so the bundles are kept and judged separately.
//! `benches/tickets.md` has the commands.

#![expect(
    clippy::disallowed_macros,
    reason = "a recording takes long, so each bundle is printed as it is kept"
)]

mod certificates;
mod disks;
mod judge;
mod load;
mod patroni;
mod site;

use std::{
    env,
    path::{Path, PathBuf},
    sync::Mutex,
    thread,
};

/// The number of clusters that run in parallel. More of them starve each other of CPU.
const SIDE_BY_SIDE: usize = 2;

/// Plays tickets on one cluster, and keeps their bundles in a folder.
type Play = fn(&Path);

const PLAYS: [(&str, Play); 14] = [
    ("expired", certificates::idle_then_expired_then_renewed),
    ("quota-events", load::quota_filled_by_events),
    ("wrong-ca", certificates::wrong_authority),
    ("lists", load::large_lists),
    ("quota-configmap", load::quota_filled_by_one_config_map),
    ("patroni-pause", patroni::pause_of_the_majority),
    ("data-gone", disks::two_data_directories_gone),
    ("rejoined", disks::one_of_two_emptied_members_joins),
    ("frozen", disks::frozen_file_systems),
    ("patroni-restart", patroni::rolling_restart),
    ("slow-leader", disks::slow_leader),
    ("slow-follower", disks::slow_follower),
    ("no-compaction", load::compaction_off),
    ("stalls", disks::all_disks_stall),
];

/// The folder of the bundles: `ETCD_TRIAGE_INTO`, or one in the build folder.
fn folder() -> PathBuf {
    env::var_os("ETCD_TRIAGE_INTO")
        .map_or_else(|| Path::new(env!("CARGO_TARGET_TMPDIR")).join("tickets"), PathBuf::from)
}

#[test]
#[ignore = "records the clusters that ETCD_TRIAGE_TICKETS names, or all"]
fn tickets_are_recorded_where_the_environment_asks_for_it() {
    let Ok(wanted) = env::var("ETCD_TRIAGE_TICKETS") else { return };
    let named = |name: &str| {
        let found = PLAYS.into_iter().find(|(known, _)| *known == name);
        found.unwrap_or_else(|| panic!("{name} is none of {:?}", PLAYS.map(|(name, _)| name)))
    };
    let plays =
        if wanted == "all" { PLAYS.to_vec() } else { wanted.split(',').map(named).collect() };
    let waiting = Mutex::new(plays.into_iter());
    let next = || waiting.lock().expect("nothing is played under the lock").next();
    let work = || {
        let has_failed = |(name, play): &(&str, Play)| {
            let (thread, play) = (thread::Builder::new().name((*name).to_owned()), *play);
            thread.spawn(move || play(&folder())).expect("a thread can be started").join().is_err()
        };
        std::iter::from_fn(next).filter(has_failed).map(|(name, _)| name).collect::<Vec<_>>()
    };
    let failed: Vec<&str> = thread::scope(|scope| {
        let workers: Vec<_> = (0..SIDE_BY_SIDE).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|worker| worker.join().expect("a worker ends")).collect()
    });
    assert!(failed.is_empty(), "not recorded: {}", failed.join(","));
}
