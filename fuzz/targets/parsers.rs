//! Fuzzes the parsers. The first byte selects the file name, because a few parsers are chosen by
//! name; the others are chosen by content.

#![no_main]

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
};
use libfuzzer_sys::fuzz_target;

const NAMES: [&str; 10] = [
    "input",
    "manifest.json",
    "nodes/a/etcdctl/endpoint-status.json",
    "nodes/a/metrics/1.prom",
    "nodes/a/journal/etcd.log",
    "nodes/a/host/mounts.txt",
    "namespaces/openshift-etcd/pods/etcd-a/etcd/etcd/logs/current.log",
    "sos_commands/etcd/etcdctl_member_list",
    "nodes/a/history/jobs-units.txt",
    "nodes/a/history/sar.txt",
];

fuzz_target!(|bytes: &[u8]| {
    let Some((first, text)) = bytes.split_first() else { return };
    let name = NAMES[usize::from(*first) % NAMES.len()];
    let _ = analyze::read(&[Input::Memory(vec![(name.to_owned(), text.to_vec())])], &Limits::default());
});
