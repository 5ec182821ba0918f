//! Trials: the lab injects a fault, an operator follows the report, and a judge compares the report
//! and its results with the truth. `tests/lab/README.md` has the commands.

#![expect(
    clippy::disallowed_macros,
    reason = "a round takes long, so each trial is printed as it ends"
)]

mod clients;
mod collector;
mod desk;
mod figures;
mod first_sight;
mod fixture;
mod injections;
mod judge;
mod kind;
mod lot;
mod operator;
mod outlook;
mod platform;
mod probe;
mod read_only;
mod repair;
mod report;
mod round;
mod scenarios;
mod scene;
mod schedule;
mod settling;
mod shell;
mod site;
mod table;
mod transcript;
mod truth;

use std::{
    env,
    path::{Path, PathBuf},
    time::Duration,
};

use round::{Playing, Round};
use schedule::Capacity;

/// The sum of the trials' weights that a machine with two processors bears.
const CAPACITY: usize = 12;

fn number<T: std::str::FromStr>(variable: &str) -> Option<T> {
    let parse = |text: String| text.parse().unwrap_or_else(|_| panic!("{variable} is no number"));
    env::var(variable).ok().map(parse)
}

fn round(selection: &str) -> Round {
    let in_build_folder = || Path::new(env!("CARGO_TARGET_TMPDIR")).join("trials");
    let seed = number("ETCD_TRIAGE_SEED").unwrap_or(1);
    let by_weight = Capacity::Weight(number("ETCD_TRIAGE_CAPACITY").unwrap_or(CAPACITY));
    Round {
        trials: lot::select(selection, seed),
        seed,
        folder: env::var_os("ETCD_TRIAGE_INTO").map_or_else(in_build_folder, PathBuf::from),
        capacity: number("ETCD_TRIAGE_AT_ONCE").map_or(by_weight, Capacity::Sites),
        time_limit: number("ETCD_TRIAGE_MINUTES").map(|it: u64| Duration::from_secs(it * 60)),
    }
}

fn run_selected(playing: Playing) {
    round(&crate::base::request::requested("ETCD_TRIAGE_TRIALS")).run(playing);
}

#[test]
#[ignore = "needs ETCD_TRIAGE_TRIALS; plays and judges the trials that it selects"]
fn trials_are_played() {
    run_selected(Playing::All);
}

#[test]
#[ignore = "needs ETCD_TRIAGE_TRIALS; plays those that are not stored yet, and judges all"]
fn trials_are_completed() {
    assert!(!repair::is_skipped(), "the record of a round needs the repairs");
    run_selected(Playing::Missing);
}

#[test]
#[ignore = "needs ETCD_TRIAGE_TRIALS; judges the stored trials that it selects"]
fn trials_are_judged() {
    run_selected(Playing::None);
}

#[test]
#[ignore = "needs ETCD_TRIAGE_TRIALS; prints the trials that it selects, with their draws"]
fn trials_are_listed() {
    let selected = round(&crate::base::request::requested("ETCD_TRIAGE_TRIALS"));
    println!("\n{}", round::listing(&selected.trials));
}

#[test]
#[ignore = "needs ETCD_TRIAGE_FIXTURE and ETCD_TRIAGE_TRIALS; stores a played trial in fixtures/"]
fn trials_are_recorded() {
    let [selection, name] =
        ["ETCD_TRIAGE_TRIALS", "ETCD_TRIAGE_FIXTURE"].map(crate::base::request::requested);
    fixture::record_requested(&round(&selection), &name);
}

#[test]
#[ignore = "needs root and hosts; tests/run runs it"]
fn a_member_is_replaced_under_systemd_as_its_report_says() {
    round("replace/systemd/3/3.5.30").run(Playing::All);
}

#[test]
#[ignore = "needs root, hosts and kubeadm; tests/run runs it"]
fn a_backup_is_restored_on_kubeadm_as_its_report_says() {
    round("restore/kubeadm/1/3.5.30").run(Playing::All);
}

#[test]
#[ignore = "needs root and hosts; tests/run runs it"]
fn a_backup_is_restored_in_a_container_as_its_report_says() {
    round("restore/containers/1/3.5.30").run(Playing::All);
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn collecting_on_every_node_diagnoses_a_lost_quorum() {
    round("quorum-lost/bare/3.5.1").run(Playing::All);
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn collecting_on_every_node_diagnoses_a_partitioned_member() {
    round("partition-follower/bare/3.4.23").run(Playing::All);
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn the_timeline_has_a_moved_leader_and_a_killed_member() {
    round("two-events").run(Playing::All);
}
