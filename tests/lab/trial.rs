//! End-to-end trials: injects a fault, runs `collect` on every node as a user would, and compares
//! the diagnoses with the fault.

use std::{env, fs, path::Path, thread};

use serde_json::Value;

use crate::{
    dice::Dice,
    live::analyze_isolated,
    record::{merge_bundles, named, run_collect},
    scenarios::Recording,
    stage::Stage,
};

/// The acceptable codes for each scenario, most specific first.
const EXPECTED_CODES: &[(&str, &[&str])] = &[
    ("bootstrapped", &["member.mismatch", "data.lost"]),
    ("busy-host", HEALTHY),
    ("client-refused", &["client.auth"]),
    ("clock-ahead", &["clock.skew"]),
    ("clock-behind", &["clock.skew"]),
    ("cpu-quota", &["cpu.starvation"]),
    ("data-dir-locked", &["config.data-dir-locked"]),
    ("data-wiped", &["data.lost", "member.mismatch"]),
    ("db-cut", &["db.corrupt"]),
    ("db-zeroed", &["db.corrupt"]),
    ("defragmented", HEALTHY),
    ("disk-full", &["disk.full"]),
    ("disk-full-at-start", &["disk.full"]),
    ("disk-read-only", &["disk.io-error"]),
    ("expired-certificate", &["tls.expired"]),
    ("few-files", &["fd.exhausted"]),
    ("files-exhausted", &["fd.exhausted"]),
    ("five-members", HEALTHY),
    ("foreign-certificate", &["tls.bad-cert"]),
    ("foreign-key", &["config.invalid"]),
    ("fragmented", &["db.fragmented"]),
    ("future-certificate", &["tls.not-yet-valid"]),
    ("heartbeat-unequal", &["config.heartbeat"]),
    ("idle", HEALTHY),
    ("knocking", HEALTHY),
    ("large-request", &["load.large-request"]),
    ("leader-moved", HEALTHY),
    ("list-mistyped", &["member.mismatch"]),
    ("load", HEALTHY),
    ("long-paused", HEALTHY),
    ("member-added", HEALTHY),
    ("member-came-back", HEALTHY),
    ("member-killed", &["member.down"]),
    ("member-removed", &["member.removed"]),
    ("mismatch-mended", &["member.down"]),
    ("mistaken-certificate", &["tls.bad-cert"]),
    ("name-twice", &["config.invalid"]),
    ("name-unlisted", &["config.invalid"]),
    ("one-member", HEALTHY),
    ("other-token", &["member.mismatch"]),
    ("partition", &["net.partition"]),
    ("partition-follower", &["net.partition"]),
    ("partition-leader", &["net.partition"]),
    ("paused", HEALTHY),
    ("permission", &["config.permission"]),
    ("plain-peer", &["tls.plaintext"]),
    ("port-taken", &["config.port-in-use"]),
    ("quorum-lost", &["quorum.lost"]),
    ("quota", &["db.quota-exceeded"]),
    ("rolling-restart", HEALTHY),
    ("slow-commit", &["disk.slow-commit"]),
    ("slow-disk", &["disk.slow-fsync"]),
    ("slow-disk-follower", &["disk.slow-fsync"]),
    ("slow-disk-leader", &["disk.slow-fsync"]),
    ("slow-fsync", &["disk.slow-fsync"]),
    ("snap-deleted", &["snap.missing"]),
    ("tls", HEALTHY),
    ("tokens-differ", &["member.mismatch"]),
    ("wal-corrupt", &["wal.corrupt"]),
    ("wal-hole", &["wal.missing"]),
    ("wal-not-found", &["wal.missing", "healthy.transient"]),
    ("wrong-flag", &["config.invalid"]),
    ("wrong-url", &["config.invalid"]),
];

/// Faults in the shared data, for which no single member is touched.
pub(crate) const CLUSTER_WIDE_FAULTS: &[&str] = &["fragmented", "quota"];

const HEALTHY: &[&str] = &["healthy", "healthy.transient"];

/// Runs a scenario and collects on all nodes in parallel. Returns a description of the error if a
/// diagnosis is wrong.
fn complaint(recording: &Recording, right: &[&str], seed: u64) -> Option<String> {
    let mut stage = Stage::set(recording.plan, Dice::new(seed));
    (recording.scenario.steps)(&mut stage);
    let nodes = stage.cluster.members.iter().map(|member| &member.node);
    nodes.clone().for_each(|node| node.store_journal());
    let answers: Vec<_> = thread::scope(|scope| {
        let asked: Vec<_> =
            nodes.map(|node| scope.spawn(|| run_collect(node, &["--interval", "2s"]))).collect();
        asked.into_iter().map(|asked| asked.join().expect("a collection ends")).collect()
    });
    for (output, bundle) in &answers {
        let alone = analyze_isolated(bundle).0;
        let id = alone["id"].as_str().expect("an id");
        if !String::from_utf8_lossy(&output.stdout).contains(id) {
            return Some(format!("the desk's {id} is not what the site saw: {}", alone["verdict"]));
        }
    }
    let bundles: Vec<Vec<u8>> = answers.into_iter().map(|(_, bundle)| bundle).collect();
    let bundles = merge_bundles(&bundles);
    let diagnosis = analyze_isolated(&bundles).0;
    let verdict = &diagnosis["verdict"];
    let primary = verdict["primary"].as_str().unwrap_or("undecided");
    if !right.contains(&primary) {
        return Some(format!(
            "{primary} was said, and {} is right: {}",
            right.join(" or "),
            keep(recording, &bundles)
        ));
    }
    let findings = diagnosis["findings"]
        .as_array()
        .expect("findings")
        .iter()
        .filter(|finding| finding["code"] == primary);
    let members = findings
        .filter_map(|finding| finding["members"].as_array())
        .flatten()
        .filter_map(Value::as_str);
    let innocent: Vec<&str> = members
        .filter(|member| {
            !CLUSTER_WIDE_FAULTS.contains(&recording.scenario.fault)
                && !stage.story.involves(member)
        })
        .collect();
    let names = innocent.join(", ");
    (!innocent.is_empty()).then(|| {
        format!("{primary} names {names}, to whom nothing was done: {}", keep(recording, &bundles))
    })
}

/// Saves the evidence of a misdiagnosed fault and returns its path, because a rerun may elect
/// another leader.
fn keep(recording: &Recording, bundles: &[u8]) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{}.tar.gz", recording.name()));
    fs::write(&path, bundles).expect("the evidence can be kept");
    path.display().to_string()
}

/// Returns the acceptable codes for a fault.
pub(crate) fn codes_of(fault: &str) -> Option<&'static [&'static str]> {
    EXPECTED_CODES.iter().find(|(name, _)| *name == fault).map(|(_, right)| *right)
}

fn assert_diagnosed(recording: &str) {
    for recording in named(recording) {
        let failure = complaint(
            &recording,
            codes_of(recording.scenario.fault).expect("it is known what is right"),
            41,
        );
        assert_eq!(failure, None, "{}", recording.name());
    }
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn collecting_on_every_node_diagnoses_a_lost_quorum() {
    assert_diagnosed("lab-quorum-lost-3.5.1");
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn collecting_on_every_node_diagnoses_a_partitioned_member() {
    assert_diagnosed("lab-partition-follower-3.4.23");
}

#[test]
#[ignore = "needs ETCD_TRIAGE_TRY, which names the faults to play, or all; this takes an hour"]
fn faults_are_told() {
    let names = crate::request::requested("ETCD_TRIAGE_TRY");
    let known: Vec<_> = named(&names)
        .into_iter()
        .filter_map(|recording| Some((recording, codes_of(recording.scenario.fault)?)))
        .collect();
    // A scenario that the lab cannot reproduce fails without stopping the others.
    let failure_of = |(recording, right): &(Recording, &'static [&'static str])| {
        let played = thread::scope(|scope| scope.spawn(|| complaint(recording, right, 41)).join());
        let complaint = played.unwrap_or_else(|_| Some("the lab could not play it".to_owned()))?;
        Some(format!("{}: {complaint}", recording.name()))
    };
    let complaints: Vec<String> = known.iter().filter_map(failure_of).collect();
    assert!(
        complaints.len() * 10 <= known.len(),
        "{} of {} are wrong:\n{}",
        complaints.len(),
        known.len(),
        complaints.join("\n")
    );
}
