//! Finds the subject of a line: etcd or another program, and the releases and addresses that it names.

use std::{net::SocketAddr, sync::LazyLock};

use aho_corasick::packed;

use crate::catalog::{HANDSHAKE, REJECTS};

/// What only those write who speak of etcd: its name, its ports, and those that bring it along or cannot do without it.
const TELL_OF_ETCD: [&str; 27] = [
    "etcd",
    "Etcd",
    "ETCD",
    ":2379",
    ":2380",
    ":4001",
    HANDSHAKE,
    REJECTS,
    "rafthttp",
    "k3s",
    "K3s",
    "k3d",
    "k0s",
    "rke2",
    "RKE2",
    "patroni",
    "Patroni",
    "openshift",
    "OpenShift",
    "kubeadm",
    // No other store words it so: flannel and confd print it, and do not name etcd.
    "100: Key not found",
    // The most that its client sends, and services that only it has.
    "vs. 2097152)",
    "v3lockpb",
    "v3electionpb",
    "MsgVote",
    // The folders of its data.
    "/member/wal",
    "/member/snap",
];

/// Whether one of [`TELL_OF_ETCD`] stands in a line. All are looked for at once: of another program's log each line is asked.
pub(crate) fn names_one(line: &str) -> bool {
    static FINDER: LazyLock<Option<packed::Searcher>> = LazyLock::new(|| packed::Searcher::new(TELL_OF_ETCD));
    match &*FINDER {
        Some(finder) => finder.find(line).is_some(),
        None => TELL_OF_ETCD.iter().any(|name| line.contains(name)),
    }
}

/// Whether a line has the form of etcd's last words. In a container it writes under any name, and need not say its own.
pub(crate) fn ends_as_etcd(line: &str) -> bool {
    [r#"{"level":"fatal","ts":"#, r#"{"level":"panic","ts":"#].iter().any(|begin| line.contains(begin))
        && line.contains(r#""caller":"#)
}

/// Whether it names another program of a cluster, or a port of one.
pub(crate) fn is_of_another(line: &str) -> bool {
    const NAMES: [&str; 5] = ["kubelet", "coredns", "dockerd", "containerd", "kube-proxy"];
    const PORTS: [&str; 7] = ["80", "443", "6443", "8080", "8443", "10250", "10257"];
    let ports =
        || line.split(':').skip(1).map(|behind| behind.split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default());
    NAMES.iter().any(|name| line.contains(name))
        || ports().any(|port| PORTS.contains(&port))
        || line
            .split("process ")
            .skip(1)
            .any(|behind| behind.split_once(" (").is_some_and(|(id, _)| id.bytes().all(|b| b.is_ascii_digit())))
}

/// Whether a program asked its own host, and the name led to another one.
pub(crate) fn is_led_astray(line: &str) -> bool {
    let dialled = line.split_once("://localhost:").and_then(|(_, behind)| behind.split_once(": dial tcp "));
    let address = dialled.and_then(|(_, address)| address.split(' ').next()?.trim_end_matches(':').parse::<SocketAddr>().ok());
    address.is_some_and(|address| !address.ip().is_loopback() && !address.ip().is_unspecified())
}

/// Whether a candidate got its own vote, as `5f0d received msgvoteresp from 5f0d at term 7`, and not another's; nothing where the line tells of none.
pub(crate) fn is_own_vote(line: &str) -> Option<bool> {
    let (before, behind) = line.split_once(" received msg")?;
    let (_, voter) = behind.split_once("voteresp from ")?;
    let is_hex = |c: &char| c.is_ascii_hexdigit();
    let (candidate, voter): (String, String) =
        (before.chars().rev().take_while(is_hex).collect(), voter.chars().take_while(is_hex).collect());
    (!candidate.is_empty() && !voter.is_empty()).then(|| candidate.chars().rev().eq(voter.chars()))
}

/// Whether a line is a command that a program runs, or a mere key of settings: the words in it say nothing of how it went.
pub(crate) fn is_no_statement(line: &str) -> bool {
    const RUNS: [&str; 2] = ["_runner.go:", "] run: "];
    let is_key = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric());
    RUNS.iter().all(|words| line.contains(words)) || line.strip_suffix(':').is_some_and(is_key)
}

/// Whether a line says that what it names is not so: `"OOMKilled": false`.
pub(crate) fn is_set_to_no(line: &str, name: &str) -> bool {
    let Some((_, behind)) = line.split_once(name) else { return false };
    let value = behind.strip_prefix('"').unwrap_or(behind).trim_start();
    let value = value.strip_prefix([':', '=']).map(|value| value.trim_start().trim_start_matches('"'));
    value.is_some_and(|value| {
        ["false", "null", "none", "no"].contains(&value.split([',', ' ', '"', '}', ';']).next().unwrap_or_default())
    })
}

/// Addresses of etcd that a line names: hosts before one of its ports.
pub(crate) fn addresses(line: &str) -> impl Iterator<Item = &str> {
    const PORTS: [&str; 4] = ["2379", "2380", "4001", "7001"];
    let is_of_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    line.match_indices(':').filter_map(move |(at, _)| {
        let behind = line.get(at + 1..)?;
        let is_port = PORTS.iter().any(|port| behind.strip_prefix(port).is_some_and(|rest| !rest.starts_with(is_of_name)));
        let host = line.get(..at)?.rsplit(|c| !is_of_name(c)).next()?;
        (is_port && !host.is_empty()).then_some(host)
    })
}

/// `[etcd] aug  5 09:20:46.915 info      | …`.
fn is_of_0_4(line: &str) -> bool {
    let (_, behind) = line.split_once("[etcd] ").unwrap_or_default();
    behind.split_whitespace().nth(4) == Some("|")
}

/// The release right behind etcd's name: `:v3.5.13`, ` 3.5.13`, `-v3.5.13`.
pub(crate) fn release_of(behind: &str) -> Option<[u8; 3]> {
    let number = behind.strip_prefix([':', ' ', '-', '@'])?;
    let number = number.strip_prefix('v').unwrap_or(number);
    releases(number.split([' ', '"', '\'', ',', '-']).next()?).first().copied()
}

/// Releases of etcd 2 and 3 in a line: `3.5.16`, and no part of an address. The lines of 0.4 are of a form that no later one has.
pub(crate) fn releases(line: &str) -> Vec<[u8; 3]> {
    if is_of_0_4(line) {
        return vec![[0, 4, 0]];
    }
    let words = line.as_bytes().split(|byte| !byte.is_ascii_digit() && *byte != b'.');
    let release = |word: &[u8]| {
        let mut parts = str::from_utf8(word).ok()?.trim_matches('.').split('.').map(|part| part.parse::<u8>().ok());
        let all = [parts.next()??, parts.next()??, parts.next()??];
        (parts.next().is_none() && matches!(all, [2 | 3, ..])).then_some(all)
    };
    words.filter(|word| word.len() >= 5).filter_map(release).collect()
}

#[test]
fn releases_addresses_votes_and_settings_are_recognized() {
    assert!(is_set_to_no("\"oomkilled\": false,", "oomkilled") && is_set_to_no("oomkilled=false", "oomkilled"));
    assert!(!is_set_to_no("\"oomkilled\": true", "oomkilled") && !is_set_to_no("reason: oomkilled", "oomkilled"));
    assert!(is_led_astray("get https://localhost:6443/api: dial tcp 192.0.2.7:6443: i/o timeout"));
    assert!(!is_led_astray("get https://localhost:6443/api: dial tcp [::1]:6443: connect: connection refused"));
    assert_eq!(releases("db-1 etcd[688]: [etcd] aug  5 09:20:46.915 info      | rejoin with http://10.0.0.1:7001"), [[0, 4, 0]]);
    assert_eq!(releases("etcd 3.5.16 at 10.0.0.1"), [[3, 5, 16]]);
    assert_eq!(is_own_vote("info: 5f0d received msgvoteresp from 5f0d at term 7"), Some(true));
    assert_eq!(is_own_vote("raft: 5f0d received msgprevoteresp from 8e9e at term 7"), Some(false));
    assert_eq!(is_own_vote("raft: 5f0d became candidate at term 7"), None);
    assert!(is_no_statement("x509:") && !is_no_statement("error: x509:"));
    assert!(is_no_statement("i0430 21:42:51.477991 3976 ssh_runner.go:195] run: openssl x509 -noout -in /certs/a.crt"));
    assert_eq!(addresses("dial tcp 10.0.0.1:2380: x, https://a-b.c:2379/v").collect::<Vec<_>>(), ["10.0.0.1", "a-b.c"]);
}
