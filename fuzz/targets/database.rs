//! Fuzzes the reader of bbolt databases, and the comparison of the digests that it writes.

#![no_main]

use etcd_triage::storage::{
    database,
    digests::{Comparison, first_difference},
    figures::{Figure, to_text},
};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let figures = database::read(&bytes, &|| false);
    assert!(to_text(&figures).len() < 1 << 20);
    let (mut digests, mut size_bytes) = (Vec::new(), 0);
    for figure in &figures {
        match figure {
            Figure::Database(database) => size_bytes = database.size_bytes,
            Figure::Space(it) => {
                let records = it.live_bytes + it.old_bytes + it.lease_bytes;
                assert_eq!(records + it.free_bytes + it.unused_bytes + it.other_bytes, size_bytes);
            }
            Figure::RecordDigests(line) => digests.push(line),
            _ => {}
        }
    }
    assert!(!matches!(first_difference(&digests, &digests, 1..=i64::MAX), Comparison::Differ(_)));
});
