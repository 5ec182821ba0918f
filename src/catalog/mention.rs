//! The words, ports and formats that tie a line to etcd. All programs share the errors of Go and
//! the kernel, and many use etcd's libraries for raft and for its database.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use crate::{automaton::Automaton, haystack::Haystack};

/// The client and peer ports of etcd, and those that releases before 2.0 used.
pub const ETCD_PORTS: [&str; 4] = ["2379", "2380", "4001", "7001"];

/// The names of etcd's parts and of programs with etcd inside.
const NAMES: [&str; 6] =
    ["rafthttp", "/registry/", "rejected connection from", "k3s", "rke2", "k0s"];

/// The names of etcd's parts alone.
const PARTS: &[&str] = NAMES.as_slice().split_at(3).0;

/// Words that contain `etcd` and do not mean a server: its libraries in the stack traces of other
/// programs, Hyperledger Fabric's name for raft, a file format, and this program.
const LOOKALIKES: [&str; 10] = [
    "etcd.io/bbolt",
    "etcd-io/bbolt",
    "etcd.io/raft",
    "etcd.io/etcd/raft",
    "etcd/raft/",
    "etcd/raft.",
    "io_etcd_go_",
    "etcdraft",
    "netcdf",
    env!("CARGO_PKG_NAME"),
];

/// Words that show what a whole text is about, although their line may be about something else.
const TOPICS: [&str; 22] = [
    // Products that set etcd up, or keep their data in it.
    "k3d",
    "patroni",
    "openshift",
    "kubeadm",
    "storage/cacher.go",
    "delta snapshot",
    // Errors and names that clients print without naming etcd.
    "100: key not found",
    "vs. 2097152)",
    "v3lockpb",
    "v3electionpb",
    "clientv3",
    "retry_interceptor",
    "mutex: locked by another session",
    "mvcc: ",
    "required revision has been compacted",
    "requested lease not found",
    "database space exceeded",
    "v2/keys",
    // Its settings and data directories.
    "local-member-id",
    "initial-cluster",
    "member/wal",
    "member/snap",
];

/// gRPC's error for a failed TLS handshake. It names no server, so it counts only in a text that is
/// about etcd.
const HANDSHAKE: &str = "transport: authentication handshake failed";

/// The marks that stand before the package in a normalized line of capnslog and of zap.
const CAPNSLOG_LEVELS: [&str; 5] = [" i | ", " n | ", " w | ", " e | ", " c | "];
const ZAP_CALLER: &str = "\"caller\":\"";

/// The starts of the names of etcd's packages that log (2.0 to 3.7).
const PACKAGES: &[&str] = &[
    "etcd",
    "embed",
    "raft",
    "wal",
    "mvcc",
    "snap:",
    "auth:",
    "lease:",
    "storage:",
    "compactor:",
    "discovery:",
    "membership:",
    "proxy",
    "api:",
    "v2http",
    "v3rpc",
    "pkg/",
    "flags:",
    "fileutil",
    "netutil",
    "osutil",
];

/// Yields the words of which a line about etcd has at least one.
pub fn words_of_etcd() -> impl Iterator<Item = &'static str> {
    ["etcd", "raft", "clientv3", "mvcc", HANDSHAKE].into_iter().chain(NAMES).chain(ETCD_PORTS)
}

/// Yields the words without which a normalized line neither mentions etcd nor has its format.
pub fn clues_of_etcd() -> impl Iterator<Item = &'static str> {
    words_of_etcd().chain(TOPICS).chain(CAPNSLOG_LEVELS).chain([ZAP_CALLER])
}

/// Whether a normalized line has the format of etcd's server: capnslog or zap, from one of etcd's
/// packages. Other programs use both loggers too.
pub fn has_etcd_format<'l>(line: impl Into<Haystack<'l>>) -> bool {
    let line: Haystack<'l> = line.into();
    const ZAP_PACKAGES: [&str; 5] = ["etcd", "embed/", "rafthttp/", "wal/", "mvcc/"];
    let follows = |mark: &str, packages: &[&str]| {
        let is_package = |rest: &str| packages.iter().any(|package| rest.starts_with(package));
        line.split_once(mark).is_some_and(|(_, rest)| is_package(rest))
    };
    line.contains(" | ") && CAPNSLOG_LEVELS.iter().any(|level| follows(level, PACKAGES))
        || follows(ZAP_CALLER, &ZAP_PACKAGES)
}

/// Whether a normalized line has a wording of etcd's raft library.
pub fn has_raft_wording<'l>(line: impl Into<Haystack<'l>>) -> bool {
    let line: Haystack<'l> = line.into();
    const WORDINGS: [&str; 7] =
        [" at term ", "[term", "[logterm: ", "raft.node: ", "newraft ", "lastindex", "msgvote"];
    line.contains_any(&WORDINGS)
}

/// Whether a normalized line names etcd, a program with etcd inside, or an endpoint of etcd.
pub fn names_etcd<'l>(line: impl Into<Haystack<'l>>) -> bool {
    names_etcd_or(line.into(), &NAMES)
}

fn names_etcd_or(line: Haystack<'_>, names: &[&str]) -> bool {
    const EVENT: &str = "event{objectmeta:";
    if !line.contains("etcd") && !line.contains_any(names) && !line.contains_any(&ETCD_PORTS) {
        return false;
    }
    let words = after_host_name(&line).unwrap_or(&line);
    // The kubelet prints a whole event that it cannot send. The error is not about the event's pod.
    let event = line.contains(EVENT).then(|| words.split_at_checked(words.find(EVENT)?)).flatten();
    let (before, event) = event.unwrap_or((words, ""));
    let behind = event.rsplit_once('}').map_or("", |(_, behind)| behind);
    [before, behind].into_iter().any(|part| has_name(part, names) || has_port(part, &ETCD_PORTS))
}

/// Whether a normalized line is about etcd, provided that its text is.
pub fn is_about_etcd<'l>(line: impl Into<Haystack<'l>>) -> bool {
    let line: Haystack<'l> = line.into();
    names_etcd(line) || has_words_of_etcd(line)
}

/// Like [`is_about_etcd`], but the name of a program with etcd inside is not enough.
pub fn is_about_etcd_itself(line: Haystack<'_>) -> bool {
    names_etcd_or(line, PARTS) || has_words_of_etcd(line)
}

fn has_words_of_etcd(line: Haystack<'_>) -> bool {
    line.contains(HANDSHAKE)
        || line.contains("raft") && (has_raft_wording(line) || has_etcd_format(line))
}

/// Whether unnormalized lines show that their text is about etcd. The old ports do not: rqlite,
/// Redis and Cassandra use them too.
pub fn mentions_etcd(lines: &str) -> bool {
    const PORTS: &[&str] = ETCD_PORTS.as_slice().split_at(2).0;
    // This runs on every line of another program's log, so one search rules most of them out.
    static WORDS: LazyLock<Automaton> = LazyLock::new(|| {
        Automaton::any_case(["etcd"].iter().chain(&NAMES).chain(&TOPICS).chain(PORTS).copied())
    });
    let confirms = |line: &str| {
        let line = line.to_ascii_lowercase();
        has_name(&line, &NAMES)
            || has_port(&line, PORTS)
            || TOPICS.iter().any(|it| has_word(&line, it))
    };
    WORDS.is_match(lines) && lines.lines().any(confirms)
}

/// Yields the offset of each `etcd` in a normalized line.
pub fn etcd_offsets(line: &str) -> impl Iterator<Item = usize> {
    static NAME: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("etcd"));
    let next = move |from: usize| Some(from + NAME.find(line.as_bytes().get(from..)?)?);
    std::iter::successors(next(0), move |at| next(at + 1))
}

fn has_name(line: &str, names: &[&str]) -> bool {
    static OFFSETS: LazyLock<[Option<usize>; LOOKALIKES.len()]> =
        LazyLock::new(|| LOOKALIKES.map(|word| word.find("etcd")));
    let is_lookalike = |at: usize| {
        LOOKALIKES.iter().zip(OFFSETS.iter()).any(|(word, offset)| {
            let rest = offset.and_then(|offset| line.get(at.checked_sub(offset)?..));
            rest.is_some_and(|rest| rest.starts_with(word))
        })
    };
    // Up to 3.4 raft had no module of its own: `go.etcd.io/etcd@v3.3.13/raft/log.go`.
    let is_frame_of_raft =
        || line.contains("/etcd@") && line.contains("/raft/") && !line.contains("etcdserver");
    etcd_offsets(line).any(|at| !is_lookalike(at)) && !is_frame_of_raft()
        || names.iter().any(|name| has_word(line, name))
}

/// Whether a word of the line begins with `start`. Three letters also occur within random names.
fn has_word(line: &str, start: &str) -> bool {
    let is_within = |at: usize| {
        line.get(..at).is_some_and(|before| before.ends_with(|c: char| c.is_ascii_alphanumeric()))
    };
    line.contains(start) && line.match_indices(start).any(|(at, _)| !is_within(at))
}

/// Whether an endpoint has one of `ports`. Test clusters append a digit for each member, which
/// cannot be mistaken for a client's port.
fn has_port(line: &str, ports: &[&str]) -> bool {
    ports.iter().any(|port| line.contains(port))
        && server_ports(line).any(|(_, own)| ports.iter().any(|port| own.starts_with(port)))
}

/// Yields the text before each port in a line, and the port. Leaves out the ports that Linux gives
/// to clients (`ip_local_port_range`), numbers in JSON, and line numbers in source files.
pub fn server_ports(line: &str) -> impl Iterator<Item = (&str, &str)> {
    const FIRST_CLIENT_PORT: u16 = 32_768;
    const NO_HOSTS: [&str; 9] = [".go", ".c", ".cc", ".cpp", ".h", ".java", ".py", ".rs", "\""];
    line.match_indices(':').filter_map(move |(at, _)| {
        let (before, rest) = (line.get(..at)?, line.get(at + 1..)?);
        let port = rest.split(|c: char| !c.is_ascii_alphanumeric()).next()?;
        let is_port = port.parse::<u16>().ok()? < FIRST_CLIENT_PORT;
        (is_port && !NO_HOSTS.iter().any(|end| before.ends_with(end))).then_some((before, port))
    })
}

/// Strips the time and host name from a journal line. Hosts have names like `etcd-1` and
/// `k3s-server` whichever program logs.
pub fn after_host_name(line: &str) -> Option<&str> {
    if !line.contains("]: ") && !line.contains(" kernel: ") {
        return None;
    }
    let mut ends = memchr::memchr_iter(b' ', line.as_bytes()).take(3);
    let mut start = 0;
    // `aug 28 09:36:01` or `2026-08-28t09:36:01+0000`
    let end = ends.find(|end| {
        let word = line.get(std::mem::replace(&mut start, *end)..*end).unwrap_or_default();
        word.bytes().filter(|byte| *byte == b':').nth(1).is_some()
    })?;
    let after_time = line.get(end..)?.trim_start();
    let (host, rest) = after_time.split_once(' ')?;
    let is_host = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    let (program, _) = rest.split_once(' ')?;
    (is_host && (program.ends_with("]:") || program == "kernel:")).then_some(rest)
}

#[test]
fn a_host_name_does_not_make_a_line_about_etcd() {
    for (line, is_it) in [
        ("aug 28 09:36:01 etcd-1 shop[78]: open /etc/shop/key.pem: permission denied", false),
        ("2026-08-28t09:36:01+0000 k3s-1 kernel: out of memory: killed process 7 (java)", false),
        ("aug 28 09:36:01 db-1 etcd[78]: open /x: permission denied", true),
        ("aug 28 09:36:01 etcd-1 shop[78]: dial tcp 10.0.0.1:2379: connection refused", true),
        ("2026/08/28 09:36:01 etcd is gone", true),
    ] {
        assert_eq!(is_about_etcd(line), is_it, "{line}");
    }
}

#[test]
fn libraries_line_numbers_and_random_names_do_not_mention_etcd() {
    for (line, is_it) in [
        ("go.etcd.io/bbolt.(*DB).freepages()", false),
        ("go.etcd.io/etcd/raft/v3.(*raftLog).commitTo()", false),
        ("/go/pkg/mod/go.etcd.io/etcd@v3.3.13/raft/log.go:203 +0x1", false),
        ("go.etcd.io/etcd/server/v3/mvcc.New()", true),
        ("shop.go:2379] sold {\"items\":2380} to cart-7k3sq", false),
        ("dial tcp 10.0.0.1:4001: refused", false),
        ("dial tcp 10.0.0.1:23791: refused", true),
        ("Put http://10.0.0.1:4001/v2/keys/a: refused", true),
        ("Our K3s is down", true),
    ] {
        assert_eq!(mentions_etcd(line), is_it, "{line}");
    }
}
