//! Finds the subject of a line: etcd or another program, and the releases and addresses that it
//! names.

use std::{net::SocketAddr, sync::LazyLock};

use memchr::memmem::Finder;

use crate::{
    catalog::{
        ETCD_PORTS, has_etcd_format, is_container_daemon, may_write_etcd_lines, mentions_etcd,
        normalize_line, server_ports,
    },
    haystack::Haystack,
    heuristics::knowledge::{LOCALHOST, VOTE},
};

/// Whether a line has the format of etcd's fatal records. In a container, such a line need not
/// contain the name etcd.
pub(crate) fn is_etcd_fatal_record(line: Haystack<'_>) -> bool {
    [r#"{"level":"fatal","ts":"#, r#"{"level":"panic","ts":"#]
        .iter()
        .any(|begin| line.contains(begin))
        && line.contains(r#""caller":"#)
}

/// Whether an error that any program can have may be etcd's, in a line that does not name etcd: the
/// writer, the endpoints and the process must each fit etcd, or be left open.
pub(crate) fn fits_etcd(line: Haystack<'_>) -> bool {
    has_etcd_format(line) || has_fitting_writer(&line) && has_fitting_ports(&line) && !has_pid(line)
}

/// Whether the program in a journal's header runs etcd, is its client or reports on the whole host.
fn has_fitting_writer(line: &str) -> bool {
    const WITNESSES: [&str; 5] = ["kernel", "systemd", "chrony", "ntp", "kube-apiserver"];
    let header = line.split(' ').take(6).find_map(|word| word.strip_suffix("]:")?.split_once('['));
    header.filter(|(name, _)| !name.is_empty()).is_none_or(|(name, _)| {
        may_write_etcd_lines(name) && !is_container_daemon(name)
            || mentions_etcd(name)
            || WITNESSES.iter().any(|witness| name.starts_with(witness))
    })
}

/// Whether each endpoint is a name server, or has a port that is modelled on etcd's, as 12379, 2479
/// and 2382 are.
fn has_fitting_ports(line: &str) -> bool {
    let is_address = |before: &str| {
        let word = before.rsplit([' ', '"', '=']).next().unwrap_or_default();
        word.matches('.').count() >= 3
            || word.contains("://")
            || ["localhost", "]", "tcp "].iter().any(|end| before.ends_with(end))
    };
    let is_modelled =
        |port: &str| port.starts_with("238") || ["79", "380"].iter().any(|end| port.ends_with(end));
    server_ports(line)
        .all(|(before, port)| port == "53" || is_modelled(port) || !is_address(before))
}

/// Whether a line names a process as the kernel does: `process 7 (java)`.
fn has_pid(line: Haystack<'_>) -> bool {
    line.contains("process ")
        && line.split("process ").skip(1).any(|rest| {
            rest.split_once(" (").is_some_and(|(id, _)| id.bytes().all(|b| b.is_ascii_digit()))
        })
}

/// Whether a line is about one of the kernel's own file systems, which are on no disk.
pub(crate) fn is_of_virtual_files(line: &str) -> bool {
    ["cgroup", "control group", " /sys/", " /proc/"].iter().any(|words| line.contains(words))
}

/// Whether a request to `localhost` was sent to an address that is not local.
pub(crate) fn is_localhost_misresolved(line: Haystack<'_>) -> bool {
    let dialled = line.split_once(LOCALHOST).and_then(|(_, rest)| rest.split_once(": dial tcp "));
    let address = dialled.and_then(|(_, address)| {
        address.split(' ').next()?.trim_end_matches(':').parse::<SocketAddr>().ok()
    });
    address.is_some_and(|address| !address.ip().is_loopback() && !address.ip().is_unspecified())
}

/// Whether a candidate received its own vote, as in
/// `5f0d received msgvoteresp from 5f0d at term 7`. `None` if the line reports no vote.
pub(crate) fn is_own_vote(line: Haystack<'_>) -> Option<bool> {
    let (before, rest) = line.split_once(" received msg")?;
    let (_, voter) = rest.split_once(VOTE)?;
    let is_hex = |c: &char| c.is_ascii_hexdigit();
    let (candidate, voter): (String, String) = (
        before.chars().rev().take_while(is_hex).collect(),
        voter.chars().take_while(is_hex).collect(),
    );
    (!candidate.is_empty() && !voter.is_empty()).then(|| candidate.chars().rev().eq(voter.chars()))
}

/// Whether a line only echoes a command or names a key of a configuration. Its words then report no
/// result.
pub(crate) fn is_command_or_key(line: Haystack<'_>) -> bool {
    const RUNS: [&str; 2] = ["_runner.go:", "] run: "];
    let is_key = |name: &str| name.bytes().all(|byte| byte.is_ascii_alphanumeric());
    RUNS.iter().all(|words| line.contains(words)) || line.strip_suffix(':').is_some_and(is_key)
}

/// Whether a line sets `name` to a negative value: `"OOMKilled": false`.
pub(crate) fn is_set_to_false(line: Haystack<'_>, name: &str) -> bool {
    let Some((_, rest)) = line.split_once(name) else { return false };
    let value = rest.strip_prefix('"').unwrap_or(rest).trim_start();
    let value =
        value.strip_prefix([':', '=']).map(|value| value.trim_start().trim_start_matches('"'));
    value.is_some_and(|value| {
        ["false", "null", "none", "no"]
            .contains(&value.split([',', ' ', '"', '}', ';']).next().unwrap_or_default())
    })
}

static PORT_FINDERS: LazyLock<[Finder<'_>; 4]> = LazyLock::new(|| ETCD_PORTS.map(Finder::new));

/// Returns the hosts that an unnormalized line names with one of etcd's ports. Most lines name
/// none, and are not normalized.
pub(crate) fn etcd_hosts(raw: &str) -> Vec<Box<str>> {
    // A color code can stand between the digits of a port.
    let may_hide_port = memchr::memchr(0x1b, raw.as_bytes()).is_some();
    if !may_hide_port && PORT_FINDERS.iter().all(|port| port.find(raw.as_bytes()).is_none()) {
        return Vec::new();
    }
    addresses(&normalize_line(raw)).map(Box::from).collect()
}

/// Returns the hosts that a line names with one of etcd's ports.
fn addresses(line: &str) -> impl Iterator<Item = &str> {
    let is_host_char = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    let mut ports = Vec::new();
    for port in PORT_FINDERS.iter() {
        let mut end = 0_usize;
        while let Some(skipped) = line.as_bytes().get(end..).and_then(|rest: &[u8]| port.find(rest))
        {
            let start = end + skipped;
            end = start + port.needle().len();
            ports.push((start, end));
        }
    }
    ports.sort_unstable();
    ports.into_iter().filter_map(move |(start, end)| {
        let host = line.get(..start)?.strip_suffix(':')?.rsplit(|c| !is_host_char(c)).next()?;
        (!host.is_empty() && !line.get(end..)?.starts_with(is_host_char)).then_some(host)
    })
}

/// Whether a line has the log format of etcd 0.4: `[etcd] aug  5 09:20:46.915 info      | …`.
fn has_0_4_format(line: Haystack<'_>) -> bool {
    let (_, rest) = line.split_once("[etcd] ").unwrap_or_default();
    rest.split_whitespace().nth(4) == Some("|")
}

/// Parses the release in the text that follows the name etcd: `:v3.5.13`, ` 3.5.13`, `-v3.5.13`.
pub(crate) fn leading_release(rest: &str) -> Option<[u8; 3]> {
    let number = rest.strip_prefix([':', ' ', '-', '@'])?;
    let number = number.strip_prefix('v').unwrap_or(number);
    release_numbers(number.split([' ', '"', '\'', ',', '-']).next()?).next()
}

/// Returns the releases of etcd 2 and 3 in a line, such as `3.5.16`, skipping IP addresses. Release
/// 0.4 is recognized by its log format.
pub(crate) fn releases(line: Haystack<'_>) -> Vec<[u8; 3]> {
    if has_0_4_format(line) { vec![[0, 4, 0]] } else { release_numbers(&line).collect() }
}

/// Yields the runs of digits and dots that are three numbers, of which the first is 2 or 3.
fn release_numbers(text: &str) -> impl Iterator<Item = [u8; 3]> {
    let is_in_run = |byte: &&u8| byte.is_ascii_digit() || **byte == b'.';
    let mut end = 0;
    memchr::memchr_iter(b'.', text.as_bytes()).filter_map(move |dot| {
        let (before, behind) = text.as_bytes().split_at_checked(dot)?;
        if dot < end || !matches!(before, [.., b'2' | b'3']) {
            return None;
        }
        let start = dot - before.iter().rev().take_while(is_in_run).count();
        end = dot + behind.iter().take_while(is_in_run).count();
        let mut parts =
            text.get(start..end)?.trim_matches('.').split('.').map(|part| part.parse::<u8>().ok());
        let major = parts.next()?.filter(|major| matches!(major, 2 | 3))?;
        let release = [major, parts.next()??, parts.next()??];
        parts.next().is_none().then_some(release)
    })
}

#[test]
fn releases_addresses_votes_and_settings_are_recognized() {
    assert!(
        is_set_to_false("\"oomkilled\": false,".into(), "oomkilled")
            && is_set_to_false("oomkilled=false".into(), "oomkilled")
    );
    assert!(
        !is_set_to_false("\"oomkilled\": true".into(), "oomkilled")
            && !is_set_to_false("reason: oomkilled".into(), "oomkilled")
    );
    assert!(is_localhost_misresolved(
        "get https://localhost:6443/api: dial tcp 192.0.2.7:6443: i/o timeout".into()
    ));
    assert!(!is_localhost_misresolved(
        "get https://localhost:6443/api: dial tcp [::1]:6443: connect: connection refused".into()
    ));
    assert_eq!(
        releases(
            "db-1 etcd[688]: [etcd] aug  5 09:20:46.915 info      | rejoin with http://10.0.0.1:7001".into()
        ),
        [[0, 4, 0]]
    );
    assert_eq!(releases("etcd 3.5.16 at 10.0.0.1".into()), [[3, 5, 16]]);
    assert_eq!(
        is_own_vote("info: 5f0d received msgvoteresp from 5f0d at term 7".into()),
        Some(true)
    );
    assert_eq!(
        is_own_vote("raft: 5f0d received msgprevoteresp from 8e9e at term 7".into()),
        Some(false)
    );
    assert_eq!(is_own_vote("raft: 5f0d became candidate at term 7".into()), None);
    assert!(is_command_or_key("x509:".into()) && !is_command_or_key("error: x509:".into()));
    assert!(is_command_or_key(
        "i0430 21:42:51.477991 3976 ssh_runner.go:195] run: openssl x509 -noout -in /certs/a.crt"
            .into()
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
