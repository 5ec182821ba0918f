//! Checks that looking up a message in a log gives the same as scanning all its sightings.

use std::path::Path;

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    catalog::msg,
    parse::logbook::Sighting,
};

#[test]
fn a_lookup_finds_each_peer_of_a_message_once_and_in_order() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let input = Input::Path(root.join("fixtures/lab-partition-3.5.30/input.tar.gz"));
    let facts = analyze::read(&[input], &Limits::default()).unwrap().facts;
    assert!(facts.logs.iter().any(|log| log.log.sightings_of(msg::PEER_ACTIVE).count() > 1));
    let key = |seen: &Sighting| (seen.message.id, seen.peer.clone());
    for log in facts.logs.iter().map(|log| &log.log) {
        let all: Vec<_> = log.sightings().map(key).collect();
        assert!(all.is_sorted_by(|a, b| a < b), "{all:?}");
        assert!(!log.has_message(msg::GO_PANIC));
        for (id, _) in &all {
            let scanned: Vec<_> = all.iter().filter(|(other, _)| other == id).cloned().collect();
            assert_eq!(log.sightings_of(*id).map(key).collect::<Vec<_>>(), scanned);
            let ids = [msg::GO_PANIC, *id];
            assert_eq!(log.sightings_among(&ids).map(key).collect::<Vec<_>>(), scanned);
        }
    }
}
