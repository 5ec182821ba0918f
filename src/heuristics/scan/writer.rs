//! Who wrote a line: a program, by what stands before its words, or a person; and whether it speaks of etcd, and of which release.

use std::{net::SocketAddr, sync::LazyLock};

use aho_corasick::packed;

use crate::{
    catalog::{HANDSHAKE, REJECTS},
    month::month,
    text::is_number,
};

/// Bytes in which a program's header begins.
const HEADER: usize = 64;

/// Whether a line that is spelt plainly begins as programs' lines do: with a time, a level, an open record.
pub(crate) fn is_programs(line: &str) -> bool {
    let bytes = line.as_bytes();
    let start = bytes.iter().take(4).position(|byte| byte.is_ascii_alphanumeric() || *byte == b'{').unwrap_or(4);
    // A record in braces is one, whatever stands before it.
    if (0..=start.min(4)).any(|at| line.get(at..).is_some_and(|rest| rest.starts_with("{\""))) {
        return true;
    }
    if is_kernels(line) {
        return true;
    }
    let begins = line.get(start..).unwrap_or_default();
    // Compose writes the container before each line; a table has further bars.
    let is_container =
        |name: &str| name.contains(['-', '_']) && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    if begins.split_once(" | ").is_some_and(|(name, words)| is_container(name) && !words.contains(" | ")) {
        return true;
    }
    const WORDS: [&str; 5] = ["time=", "level=", "goroutine", "trace[", "etrace["];
    // `10:12 <ann> it is slow again`
    if is_clock(begins.as_bytes()) && begins.split(' ').nth(1).is_some_and(|word| word.starts_with('<')) {
        return false;
    }
    if is_clock(begins.as_bytes()) && !is_typed(line)
        || WORDS.iter().any(|word| begins.starts_with(word))
        || is_syslog(begins)
        || is_syslog(line)
        || is_klog(begins.as_bytes(), false)
    {
        return true;
    }
    (0..bytes.len().min(HEADER)).any(|at| {
        let rest = bytes.get(at..).unwrap_or_default();
        let is_begun =
            !at.checked_sub(1).and_then(|before| bytes.get(before)).is_some_and(|b| b.is_ascii_alphanumeric() || *b == b'_');
        match rest.first() {
            Some(b'0'..=b'9') => is_dated(rest),
            Some(b'i' | b'w' | b'e' | b'f' | b'd') if is_begun => is_klog(rest, true) || is_level(rest),
            _ => false,
        }
    })
}

/// `[ +0.253773] `, `[12345.678901] `
fn is_kernels(line: &str) -> bool {
    let Some((time, _)) = line.strip_prefix('[').and_then(|line| line.split_once("] ")) else { return false };
    let parts = time.trim_start_matches([' ', '+']).split_once('.');
    parts.is_some_and(|(seconds, micros)| is_number(seconds) && is_number(micros) && micros.len() == 6)
}

fn digits(text: &[u8], at: usize, count: usize) -> bool {
    text.get(at..at + count).is_some_and(|digits| digits.iter().all(u8::is_ascii_digit))
}

fn is(text: &[u8], at: usize, signs: &[u8]) -> bool {
    text.get(at).is_some_and(|byte| signs.contains(byte))
}

/// `09:36`
fn is_clock(text: &[u8]) -> bool {
    digits(text, 0, 2) && is(text, 2, b":") && digits(text, 3, 2)
}

/// `2026-08-28 09:`, `2026/08/28t09:`
fn is_dated(text: &[u8]) -> bool {
    digits(text, 0, 4)
        && is(text, 4, b"-/")
        && digits(text, 5, 2)
        && is(text, 7, b"-/")
        && digits(text, 8, 2)
        && is(text, 10, b"t ")
        && digits(text, 11, 2)
        && is(text, 13, b":")
}

/// `aug 28 09:`, `11月 22 09:`, `нояб. 8 09:`
fn is_syslog(line: &str) -> bool {
    let mut words = line.split(' ');
    let (Some(name), Some(day), Some(time)) = (words.next(), words.next(), words.next()) else { return false };
    let is_month = name.len() == 3 && name.bytes().all(|byte| byte.is_ascii_lowercase()) || month(name).is_some();
    is_month && is_number(day) && digits(time.as_bytes(), 0, 2) && is(time.as_bytes(), 2, b":")
}

/// `e0828 09:`
fn is_klog(text: &[u8], has_time: bool) -> bool {
    is(text, 0, b"iwefd") && digits(text, 1, 4) && is(text, 5, b" ") && (!has_time || digits(text, 6, 2) && is(text, 8, b":"))
}

/// `info:`, `warn[0003]`, `erro ==`
fn is_level(text: &[u8]) -> bool {
    const LEVELS: [&[u8]; 5] = [b"info", b"warn", b"debu", b"erro", b"fata"];
    let behind = text.get(4..).unwrap_or_default();
    LEVELS.iter().any(|level| text.starts_with(level))
        && (is(behind, 0, b"]:") || behind.starts_with(b" ==") || is(behind, 0, b"[") && digits(behind, 1, 1))
}

/// Whether the program itself calls the line an error.
pub(crate) fn is_complaint(line: &str) -> bool {
    const MARKS: [&str; 16] = [
        "\"level\":\"error\"",
        "\"level\":\"fatal\"",
        "\"level\":\"panic\"",
        "level=error",
        "level=fatal",
        "level=panic",
        " e | ",
        " c | ",
        "[error]",
        "[crit]",
        "[critical]",
        "[fatal]",
        "error:",
        "error |",
        "critical:",
        "fatal:",
    ];
    const FIRST: [&str; 3] = ["panic", "fatal", "error"];
    let is_klog = || {
        (0..line.len().min(HEADER))
            .any(|at| line.as_bytes().get(at..).is_some_and(|rest| is(rest, 0, b"ef") && is_klog(rest, true)))
    };
    FIRST.iter().any(|word| line.starts_with(word)) || MARKS.iter().any(|mark| line.contains(mark)) || is_klog()
}

/// Whether the program says it merely to inform.
pub(crate) fn is_informing(line: &str) -> bool {
    const MARKS: [&str; 7] =
        ["\"level\":\"info\"", "\"level\":\"debug\"", "level=info", "level=debug", " i | ", " n | ", " d | "];
    let words = || line.split(|c: char| !c.is_ascii_alphanumeric()).take(24);
    let is_klog = |word: &str| word.len() == 5 && word.starts_with('i') && digits(word.as_bytes(), 1, 4);
    MARKS.iter().any(|mark| line.contains(mark)) || words().any(|word| word == "info" || is_klog(word))
}

/// Whether it is a line of metrics: their names say nothing.
pub(crate) fn is_metric(line: &str) -> bool {
    const COMMENT: usize = 32;
    let end = line.len().min(COMMENT + 7);
    let first = line.get(..end).unwrap_or(line);
    if first.contains("# help ") || first.contains("# type ") {
        return true;
    }
    let name = line.bytes().take_while(|byte| byte.is_ascii_lowercase() || matches!(byte, b'_' | b':')).count();
    let Some(rest) = line.get(name..).filter(|_| name > 0) else { return false };
    let value = match rest.strip_prefix('{') {
        Some(labels) => labels.rsplit_once("} ").map(|(_, value)| value),
        None => rest.strip_prefix(' '),
    };
    let is_value = |value: &str| {
        matches!(value, "nan" | "+inf") || !value.is_empty() && value.bytes().all(|b| b.is_ascii_digit() || b"+-.e".contains(&b))
    };
    value.is_some_and(is_value)
}

/// Whether it has a metric's name, and is neither a sentence nor a record with a message: whatever form that is, what is counted there need not have happened.
pub(crate) fn is_count(line: &str) -> bool {
    const NAMES: [&str; 4] = ["etcd_", "grpc_server_", "grpc_client_", LABEL];
    /// No program but gRPC's counters writes it so.
    const LABEL: &str = "grpc_code";
    const ENDS: [&str; 6] = ["_total", "_bucket", "_count", "_sum", "_seconds", "_bytes"];
    const MESSAGES: [&str; 5] = ["\"msg\"", "\"message\"", "\"level\"", "\"log\"", "\"error\""];
    if !NAMES.iter().any(|name| line.contains(name)) {
        return false;
    }
    let mut names = line.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let is_metrics = |name: &str| {
        name == LABEL || NAMES.iter().any(|start| name.starts_with(start)) && ENDS.iter().any(|end| name.ends_with(end))
    };
    let is_record = || line.starts_with(['{', '[']) && !MESSAGES.iter().any(|key| line.contains(key));
    names.any(is_metrics) && (is_record() || !is_programs(line) && !is_spoken(line))
}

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

/// Whether it is a row of a table or of a check list, and not a person's words.
pub(crate) fn is_table(raw: &str) -> bool {
    let text = raw.trim();
    text.contains("   ") || text.starts_with("[+") || text.starts_with("[-")
}

/// Whether a line begins with a shell's prompt: `$ `, `[root@db-1 ~]# `, `me@db-1:~$ `.
fn is_typed(line: &str) -> bool {
    let is_prompt = |end: &str| end == "$" || end.ends_with("]#") || end.ends_with("]$");
    let is_users = |end: &str| end.contains('@') && end.ends_with(['#', '$']);
    line.split(' ').take(2).any(|end| is_prompt(end) || is_users(end))
}

/// Whether somebody says it: mostly words, and neither a setting nor a command.
pub(crate) fn is_spoken(line: &str) -> bool {
    const SIGNS: &[char] = &['.', ',', ':', ';', '!', '?', '(', ')', '"', '\'', '`', '*'];
    let is_word = |word: &&str| {
        let word = word.trim_matches(SIGNS);
        !word.is_empty() && word.chars().all(|c| c.is_alphabetic() || matches!(c, '\'' | '-'))
    };
    let (all, words) = (line.split(' ').count(), line.split(' ').filter(is_word).count());
    // A table of etcdctl can have frames that are not ASCII, and no word in them.
    line.chars().any(|c| !c.is_ascii() && c.is_alphabetic()) || all > 2 && words * 10 > all * 6 && !is_typed(line)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_lines_are_told_from_peoples() {
        for line in [
            "2026-08-28 09:36:01.123 e | etcdserver: x",
            "aug 28 09:36:01 db-1 etcd[3]: x",
            "db-1 | {\"level\":\"info\"}",
            "{\"level\":\"warn\"}",
            "e0828 09:36:01.000000 1 x.go:3] y",
            "time=\"2026\" level=info",
            "[09:36:01] x",
            "warn[0003] x",
            "[ +0.253773] systemd[1]: x",
        ] {
            assert!(is_programs(line) || line.starts_with("db-1 |"), "{line}");
        }
        assert!(!is_programs("[18:05]root@db-1:~# etcdctl get a"));
        assert!(!is_programs("since yesterday our etcd is slow") && !is_programs("error: x"));
        assert!(is_metric("etcd_server_has_leader 1") && is_metric("a_b{c=\"d\"} 1.2e+3") && !is_metric("etcd is 3 years old"));
        for line in [
            "grpc_server_handled_total:0|c|#grpc_code:unauthenticated",
            "servers.a.etcd.grpc_server_handled_total.unauthenticated 0 1798000000",
            "grpc_server_handled_total   unauthenticated   0",
            "\"grpc_code\": \"unauthenticated\",",
            "{\"metric\":\"grpc_server_handled_total\",\"value\":0,\"tags\":{\"grpc_code\":\"unauthenticated\"}}",
        ] {
            assert!(is_count(line), "{line}");
        }
        assert!(!is_count("our grpc_server_handled_total shows that clients are unauthenticated"));
        assert!(!is_count("{\"level\":\"warn\",\"msg\":\"grpc_server_handled_total: unauthenticated\"}"));
        assert!(!is_count("rpc error: code = unauthenticated desc = etcdserver: invalid auth token"));
        assert!(is_programs("milvus-minio | warning: x") && !is_programs("db-1 | 3.5.16 | true"));
        assert!(is_set_to_no("\"oomkilled\": false,", "oomkilled") && is_set_to_no("oomkilled=false", "oomkilled"));
        assert!(!is_set_to_no("\"oomkilled\": true", "oomkilled") && !is_set_to_no("reason: oomkilled", "oomkilled"));
        assert!(is_led_astray("get https://localhost:6443/api: dial tcp 192.0.2.7:6443: i/o timeout"));
        assert!(!is_led_astray("get https://localhost:6443/api: dial tcp [::1]:6443: connect: connection refused"));
        assert_eq!(
            releases("db-1 etcd[688]: [etcd] aug  5 09:20:46.915 info      | rejoin with http://10.0.0.1:7001"),
            [[0, 4, 0]]
        );
        assert_eq!(releases("etcd 3.5.16 at 10.0.0.1"), [[3, 5, 16]]);
        assert_eq!(is_own_vote("info: 5f0d received msgvoteresp from 5f0d at term 7"), Some(true));
        assert_eq!(is_own_vote("raft: 5f0d received msgprevoteresp from 8e9e at term 7"), Some(false));
        assert_eq!(is_own_vote("raft: 5f0d became candidate at term 7"), None);
        assert!(is_no_statement("x509:") && !is_no_statement("error: x509:"));
        assert!(is_no_statement("i0430 21:42:51.477991 3976 ssh_runner.go:195] run: openssl x509 -noout -in /certs/a.crt"));
        assert_eq!(addresses("dial tcp 10.0.0.1:2380: x, https://a-b.c:2379/v").collect::<Vec<_>>(), ["10.0.0.1", "a-b.c"]);
    }
}
