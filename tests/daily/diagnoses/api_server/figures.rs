//! The figures of a database choose the cure of a full or fragmented one.

use etcd_triage::diagnosis::Finding;

use super::{
    Bundle, commands, finding,
    resources::{full, using},
};
use crate::diagnoses::contents::Figures;

const SNAPSHOT: &str = "files/backup/snapshot.db.figures";
const FULL: &str = "db.quota-exceeded";

fn found(bundle: Bundle, figures: Figures<'_>, code: &str) -> Finding {
    finding(&bundle.with(SNAPSHOT, figures.text()).diagnose(), code).clone()
}

/// Asserts that commands with these words are run in this order.
fn assert_order(found: &Finding, expected: &[&str]) {
    let all = commands(found);
    let mut rest = all.iter();
    for words in expected {
        assert!(rest.any(|command| command.contains(words)), "{words}: {all:#?}");
    }
}

#[test]
fn old_revisions_are_compacted_first_and_their_writer_is_stopped_before_the_alarm_is_disarmed() {
    let found = found(full(), Figures::new(10, 1940, 50), FULL);
    let end = "mostly under /registry/configmaps. One key has 800 of them. The main writer is stock-sync.";
    assert!(found.says.ends_with(end), "{}", found.says);
    let first = found.steps.iter().find(|step| !step.is_setup).unwrap();
    assert!(first.step.starts_with("Compact"), "{}", first.step);
    assert_order(&found, &["compact", "defrag", "\"CreateRevision\" : 41", "alarm disarm"]);
    assert!(!commands(&found).concat().contains("--snapshot"));
}

#[test]
fn live_keys_are_deleted_through_kubectl_once_writes_work() {
    let figures = Figures::new(1950, 0, 50);
    let outage = found(full(), figures, FULL);
    assert_order(&outage, &["alarm disarm", "kubectl delete configmaps", "compact", "defrag"]);
    assert!(!commands(&outage).concat().contains("etcdctl del"));
    let near = found(using(1900), figures, "db.quota-near");
    let first = near.steps.iter().find(|step| !step.is_setup).unwrap();
    assert!(first.step.starts_with("Stop stock-sync"), "{}", first.step);
    assert_order(&near, &["kubectl delete configmaps", "compact", "defrag"]);
}

#[test]
fn a_part_of_kubernetes_is_kept_running() {
    let found = found(full(), Figures { writer: "kubelet", ..Figures::new(1950, 0, 50) }, FULL);
    assert!(found.steps.iter().any(|it| it.step.contains("keep it running")));
}

#[test]
fn free_pages_need_no_compaction() {
    let found = found(full(), Figures::new(100, 0, 1900), FULL);
    assert_order(&found, &["defrag", "alarm disarm"]);
    assert!(!commands(&found).concat().contains("compact"));
}

#[test]
fn without_figures_of_the_present_database_the_report_says_how_to_get_them() {
    let older = Figures::new(10, 300, 50);
    let foreign = Figures { member: "77", ..Figures::new(10, 1940, 50) };
    let without = finding(&full().diagnose(), FULL).clone();
    for found in [without, found(full(), older, FULL), found(full(), foreign, FULL)] {
        assert!(!found.says.contains("stock-sync"), "{}", found.says);
        let all = commands(&found).concat();
        let saved = all.find("snapshot save").unwrap();
        assert!(all.find("etcd-triage collect --snapshot").unwrap() > saved, "{all}");
        assert!(!all.contains("uniq -c"), "{all}");
    }
}

#[test]
fn a_fragmented_database_with_much_history_is_compacted_before_it_is_defragmented() {
    let metrics = "etcd_mvcc_db_total_size_in_bytes 9e+08\n\
        etcd_mvcc_db_total_size_in_use_in_bytes 3e+08\n";
    let bundle = Bundle::new().with("metrics/1.prom", metrics);
    let found = found(bundle, Figures::new(20, 280, 600), "db.fragmented");
    assert!(found.says.ends_with("The main writer is stock-sync."), "{}", found.says);
    assert_order(&found, &["compact", "defrag"]);
}
