//! Compares the kinds of evidence that a rule reads with those that are present.

use crate::{analyze::Evidence, parse::kinds::EntryKind, rules::Rule};

/// A kind of evidence.
struct Source {
    name: &'static str,
    /// The prefixes of the names that rules use for this kind.
    reads: &'static [&'static str],
    /// The kinds of entries that count as this evidence.
    kinds: &'static [EntryKind],
}

const fn source(
    name: &'static str,
    reads: &'static [&'static str],
    kinds: &'static [EntryKind],
) -> Source {
    Source { name, reads, kinds }
}

/// All kinds of evidence. The first match wins.
const SOURCES: &[Source] = &[
    source(
        "log",
        &["etcd log", "a client's log"],
        &[EntryKind::EtcdLog, EntryKind::ClientLog, EntryKind::UnknownLog],
    ),
    source("metrics", &["metrics", "/metrics"], &[EntryKind::Metrics]),
    source(
        "answers",
        &["etcdctl", "/health", "what a restore printed"],
        &[EntryKind::Etcdctl, EntryKind::Http],
    ),
    source("system-log", &["kernel log", "dmesg", "systemd's log"], &[EntryKind::SystemLog]),
    source("disk-space", &["df"], &[EntryKind::DiskSpace]),
    source("disk-test", &["fio"], &[EntryKind::Disks]),
    source(
        "data-directory",
        &["listing of the data directory", "the data directories", "a backup"],
        &[EntryKind::Listing, EntryKind::EtcdFile],
    ),
    source("processes", &["ps"], &[EntryKind::Processes]),
    source(
        "cpu",
        &["cpu.stat", "/proc/stat", "/proc/pressure", "/proc/loadavg"],
        &[EntryKind::KernelCounters, EntryKind::Load],
    ),
    source("network-counters", &["netstat -s", "/proc/net/snmp"], &[EntryKind::KernelCounters]),
    source("ports", &["ss", "netstat"], &[EntryKind::Sockets]),
    source("ping", &["ping"], &[EntryKind::Ping]),
    source("clock", &["chronyc", "timedatectl", "ntpq"], &[EntryKind::Clock]),
    source("certificates", &["openssl", "kubeadm certs"], &[EntryKind::Certificates]),
    source(
        "open-files",
        &["lsof", "/proc/PID/limits"],
        &[EntryKind::OpenFiles, EntryKind::Settings],
    ),
    source("container", &["kubectl describe", "docker inspect"], &[EntryKind::Container]),
    source("settings", &["etcd's flags"], &[EntryKind::Flags, EntryKind::Settings]),
];

fn of_name(read: &str) -> Option<&'static Source> {
    SOURCES.iter().find(|source| source.reads.iter().any(|start| read.starts_with(start)))
}

/// Returns the kinds of evidence that a rule reads, split into present and missing.
pub(super) fn present_and_missing(
    rule: &Rule,
    evidence: &Evidence,
) -> (Vec<&'static str>, Vec<&'static str>) {
    let read = |source: &Source| {
        rule.reads
            .iter()
            .filter_map(|read| of_name(read))
            .any(|rule_source| rule_source.name == source.name)
    };
    let is_there = |source: &Source| {
        evidence.entries.iter().any(|e| e.contents.iter().any(|kind| source.kinds.contains(kind)))
    };
    let (there, missing): (Vec<&Source>, Vec<&Source>) =
        SOURCES.iter().filter(|source| read(source)).partition(|s| is_there(s));
    let names = |sources: Vec<&Source>| sources.into_iter().map(|source| source.name).collect();
    (names(there), names(missing))
}

#[test]
fn everything_that_a_rule_reads_is_of_a_kind_with_a_name_in_every_language() {
    for read in crate::rules::RULES.iter().flat_map(|entry| entry.reads) {
        let source = of_name(read).unwrap_or_else(|| panic!("SOURCES has no row for `{read}`"));
        for (language, words) in crate::words::LANGUAGES {
            let is_named = words.why.kinds.iter().any(|(name, _)| *name == source.name);
            assert!(is_named, "`{}` has no name in {language}", source.name);
        }
    }
}
