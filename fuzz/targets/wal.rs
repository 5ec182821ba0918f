//! Fuzzes the reader of the write-ahead log.

#![no_main]

use etcd_triage::storage::{figures::to_text, wal};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    assert!(to_text(&wal::read(&mut &*bytes, &|| false)).len() < 1 << 20);
});
