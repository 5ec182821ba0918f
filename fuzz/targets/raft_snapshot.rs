//! Fuzzes the reader of `.snap` files.

#![no_main]

use etcd_triage::storage::{figures::to_text, raft_snapshot};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    assert!(to_text(&raft_snapshot::read(&mut &*bytes)).len() < 1 << 20);
});
