//! Finds the subject of a line: etcd or another program, and the releases and addresses that it
//! names.

use std::{net::SocketAddr, sync::LazyLock};

use aho_corasick::packed;
use memchr::memmem::Finder;

use crate::catalog::{HANDSHAKE, REJECTS, normalize_line};

/// Strings that show that a text is about etcd: its name, its ports, and products that embed it or
/// depend on it.
const ETCD_MARKERS: [&str; 27] = [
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
    // Only etcd has this wording. flannel and confd print it without naming etcd.
    "100: Key not found",
    // The client's default send limit, and names that only etcd uses.
    "vs. 2097152)",
    "v3lockpb",
    "v3electionpb",
    "MsgVote",
    // Its data directories.
    "/member/wal",
    "/member/snap",
];

/// Whether a line contains one of [`ETCD_MARKERS`]. Searches for all at once, because it runs on
/// every line of another program's log.
pub(crate) fn has_etcd_marker(line: &str) -> bool {
    static FINDER: LazyLock<Option<packed::Searcher>> =
        LazyLock::new(|| packed::Searcher::new(ETCD_MARKERS));
    match &*FINDER {
        Some(finder) => finder.find(line).is_some(),
        None => ETCD_MARKERS.iter().any(|name| line.contains(name)),
    }
}

/// Whether a line has the format of etcd's fatal records. In a container, such a line need not
/// contain the name etcd.
pub(crate) fn is_etcd_fatal_record(line: &str) -> bool {
    [r#"{"level":"fatal","ts":"#, r#"{"level":"panic","ts":"#]
        .iter()
        .any(|begin| line.contains(begin))
        && line.contains(r#""caller":"#)
}

/// Whether a line names another program of a Kubernetes cluster, one of their ports, or a process
/// by its id.
pub(crate) fn names_other_program(line: &str) -> bool {
    const NAMES: [&str; 5] = ["kubelet", "coredns", "dockerd", "containerd", "kube-proxy"];
    const PORTS: [&str; 7] = ["80", "443", "6443", "8080", "8443", "10250", "10257"];
    let ports = || {
        line.split(':')
            .skip(1)
            .map(|rest| rest.split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default())
    };
    NAMES.iter().any(|name| line.contains(name))
        || ports().any(|port| PORTS.contains(&port))
        || line.split("process ").skip(1).any(|rest| {
            rest.split_once(" (").is_some_and(|(id, _)| id.bytes().all(|b| b.is_ascii_digit()))
        })
}

/// Like `str::split_once`, for words that few lines have. `contains` rules them out much faster.
fn split_at_rare<'l>(line: &'l str, words: &str) -> Option<(&'l str, &'l str)> {
    line.contains(words).then(|| line.split_once(words)).flatten()
}

/// Whether a request to `localhost` was sent to an address that is not local.
pub(crate) fn is_localhost_misresolved(line: &str) -> bool {
    let dialled =
        split_at_rare(line, "://localhost:").and_then(|(_, rest)| rest.split_once(": dial tcp "));
    let address = dialled.and_then(|(_, address)| {
        address.split(' ').next()?.trim_end_matches(':').parse::<SocketAddr>().ok()
    });
    address.is_some_and(|address| !address.ip().is_loopback() && !address.ip().is_unspecified())
}

/// Whether a candidate received its own vote, as in
/// `5f0d received msgvoteresp from 5f0d at term 7`. `None` if the line reports no vote.
pub(crate) fn is_own_vote(line: &str) -> Option<bool> {
    let (before, rest) = split_at_rare(line, " received msg")?;
    let (_, voter) = rest.split_once("voteresp from ")?;
    let is_hex = |c: &char| c.is_ascii_hexdigit();
    let (candidate, voter): (String, String) = (
        before.chars().rev().take_while(is_hex).collect(),
        voter.chars().take_while(is_hex).collect(),
    );
    (!candidate.is_empty() && !voter.is_empty()).then(|| candidate.chars().rev().eq(voter.chars()))
}

/// Whether a line only echoes a command or names a key of a configuration. Its words then report no
/// result.
pub(crate) fn is_command_or_key(line: &str) -> bool {
    const RUNS: [&str; 2] = ["_runner.go:", "] run: "];
    let is_key = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric());
    RUNS.iter().all(|words| line.contains(words)) || line.strip_suffix(':').is_some_and(is_key)
}

/// Whether a line sets `name` to a negative value: `"OOMKilled": false`.
pub(crate) fn is_set_to_false(line: &str, name: &str) -> bool {
    let Some((_, rest)) = line.split_once(name) else { return false };
    let value = rest.strip_prefix('"').unwrap_or(rest).trim_start();
    let value =
        value.strip_prefix([':', '=']).map(|value| value.trim_start().trim_start_matches('"'));
    value.is_some_and(|value| {
        ["false", "null", "none", "no"]
            .contains(&value.split([',', ' ', '"', '}', ';']).next().unwrap_or_default())
    })
}

/// The client and peer ports of etcd, and those that releases before 2.0 used.
const ETCD_PORTS: [&str; 4] = ["2379", "2380", "4001", "7001"];

/// Returns the hosts that an unnormalized line names with one of etcd's ports. Most lines name
/// none, and are not normalized.
pub(crate) fn etcd_hosts(raw: &str) -> Vec<Box<str>> {
    static FINDERS: LazyLock<[Finder<'_>; 4]> = LazyLock::new(|| ETCD_PORTS.map(Finder::new));
    // Escapes, HTML entities, color codes and wide characters can hide the digits of a port.
    let may_hide_port =
        !raw.is_ascii() || memchr::memchr3(b'\\', b'&', 0x1b, raw.as_bytes()).is_some();
    if !may_hide_port && FINDERS.iter().all(|port| port.find(raw.as_bytes()).is_none()) {
        return Vec::new();
    }
    addresses(&normalize_line(raw)).map(Box::from).collect()
}

/// Returns the hosts that a line names with one of etcd's ports.
fn addresses(line: &str) -> impl Iterator<Item = &str> {
    let is_host_char = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    line.match_indices(':').filter_map(move |(at, _)| {
        let rest = line.get(at + 1..)?;
        let is_port = ETCD_PORTS.iter().any(|port| {
            rest.strip_prefix(port).is_some_and(|rest| !rest.starts_with(is_host_char))
        });
        let host = line.get(..at)?.rsplit(|c| !is_host_char(c)).next()?;
        (is_port && !host.is_empty()).then_some(host)
    })
}

/// Whether a line has the log format of etcd 0.4: `[etcd] aug  5 09:20:46.915 info      | …`.
fn has_0_4_format(line: &str) -> bool {
    let (_, rest) = split_at_rare(line, "[etcd] ").unwrap_or_default();
    rest.split_whitespace().nth(4) == Some("|")
}

/// Parses the release in the text that follows the name etcd: `:v3.5.13`, ` 3.5.13`, `-v3.5.13`.
pub(crate) fn leading_release(rest: &str) -> Option<[u8; 3]> {
    let number = rest.strip_prefix([':', ' ', '-', '@'])?;
    let number = number.strip_prefix('v').unwrap_or(number);
    releases(number.split([' ', '"', '\'', ',', '-']).next()?).first().copied()
}

/// Returns the releases of etcd 2 and 3 in a line, such as `3.5.16`, skipping IP addresses. Release
/// 0.4 is recognized by its log format.
pub(crate) fn releases(line: &str) -> Vec<[u8; 3]> {
    if has_0_4_format(line) {
        return vec![[0, 4, 0]];
    }
    let words = line.as_bytes().split(|byte| !byte.is_ascii_digit() && *byte != b'.');
    let release = |word: &[u8]| {
        let mut parts = str::from_utf8(word)
            .ok()?
            .trim_matches('.')
            .split('.')
            .map(|part| part.parse::<u8>().ok());
        let all = [parts.next()??, parts.next()??, parts.next()??];
        (parts.next().is_none() && matches!(all, [2 | 3, ..])).then_some(all)
    };
    words.filter(|word| word.len() >= 5).filter_map(release).collect()
}

#[test]
fn releases_addresses_votes_and_settings_are_recognized() {
    assert!(
        is_set_to_false("\"oomkilled\": false,", "oomkilled")
            && is_set_to_false("oomkilled=false", "oomkilled")
    );
    assert!(
        !is_set_to_false("\"oomkilled\": true", "oomkilled")
            && !is_set_to_false("reason: oomkilled", "oomkilled")
    );
    assert!(is_localhost_misresolved(
        "get https://localhost:6443/api: dial tcp 192.0.2.7:6443: i/o timeout"
    ));
    assert!(!is_localhost_misresolved(
        "get https://localhost:6443/api: dial tcp [::1]:6443: connect: connection refused"
    ));
    assert_eq!(
        releases(
            "db-1 etcd[688]: [etcd] aug  5 09:20:46.915 info      | rejoin with http://10.0.0.1:7001"
        ),
        [[0, 4, 0]]
    );
    assert_eq!(releases("etcd 3.5.16 at 10.0.0.1"), [[3, 5, 16]]);
    assert_eq!(is_own_vote("info: 5f0d received msgvoteresp from 5f0d at term 7"), Some(true));
    assert_eq!(is_own_vote("raft: 5f0d received msgprevoteresp from 8e9e at term 7"), Some(false));
    assert_eq!(is_own_vote("raft: 5f0d became candidate at term 7"), None);
    assert!(is_command_or_key("x509:") && !is_command_or_key("error: x509:"));
    assert!(is_command_or_key(
        "i0430 21:42:51.477991 3976 ssh_runner.go:195] run: openssl x509 -noout -in /certs/a.crt"
    ));
    assert_eq!(
        addresses("dial tcp 10.0.0.1:2380: x, https://a-b.c:2379/v").collect::<Vec<_>>(),
        ["10.0.0.1", "a-b.c"]
    );
}

#[test]
fn hosts_are_found_in_unnormalized_lines() {
    for line in ["dial DB-1:2380", "dial db-1:23\x1b[0m80"] {
        assert_eq!(
            etcd_hosts(line),
            addresses(&normalize_line(line)).map(Box::from).collect::<Vec<_>>(),
            "{line}"
        );
    }
    assert_eq!(etcd_hosts("dial DB-1:2380"), ["db-1".into()]);
    assert!(etcd_hosts("dial db-1:6443").is_empty());
}
