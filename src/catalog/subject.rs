//! Decides whether a line is about etcd. All programs write to a host's journal, and they share the
//! error texts of Go and the kernel.

/// gRPC's error for a failed TLS handshake with a server. Among a cluster's services, only etcd is
/// contacted this way.
pub const HANDSHAKE: &str = "transport: authentication handshake failed";

/// The start of etcd's message about a rejected connection, also when etcd is embedded in another
/// program.
pub const REJECTS: &str = "rejected connection from";

/// Programs that write etcd's own lines: etcd itself, containers that carry it, and distributions
/// of Kubernetes that embed it.
const ETCD_WRITERS: &[&str] =
    &["etcd", "k3s", "rke2", "k0s", "hyperkube", "docker", "podman", "dockerd", "containerd"];

/// Shells that start etcd in a unit. Matched exactly, because other programs share the prefix:
/// `shibd`, `shutdown`.
const SHELLS: &[&str] = &["bash", "sh"];

/// Whether etcd's own lines can appear under this program's name in a journal.
pub fn may_write_etcd_lines(program: &str) -> bool {
    ETCD_WRITERS.iter().any(|name| program.starts_with(name)) || SHELLS.contains(&program)
}

/// Whether a process, unit or container with this name is etcd or embeds it.
pub fn runs_etcd(name: &str) -> bool {
    let first_word = name.split(['-', '.', '@']).next().unwrap_or_default();
    name.contains("etcd") || ["k3s", "rke2", "pd"].contains(&first_word) || name.starts_with("k0s")
}

/// Whether a normalized line has the format of etcd's server: capnslog, or zap with a caller in
/// etcd. Many programs use zap, and etcd's client library does so in all of its users.
pub fn has_etcd_format(line: &str) -> bool {
    const CAPNSLOG_LEVELS: [&str; 5] = [" i | ", " n | ", " w | ", " e | ", " c | "];
    CAPNSLOG_LEVELS.iter().any(|level| line.contains(level))
        || ["etcd", "embed/", "rafthttp/", "wal/", "mvcc/"].iter().any(|package| {
            line.split_once("\"caller\":\"").is_some_and(|(_, caller)| caller.starts_with(package))
        })
}

/// The words by which a normalized line mentions etcd.
pub const ETCD_NAMES: [&str; 12] = [
    "etcd",
    ":2379",
    ":2380",
    ":4001",
    ":7001",
    "/registry/",
    "raft",
    "k3s",
    "rke2",
    "k0s",
    HANDSHAKE,
    REJECTS,
];

/// Whether a normalized line mentions etcd, or a program that stores its data in etcd.
pub fn is_about_etcd(line: &str) -> bool {
    let words = after_host_name(line).unwrap_or(line);
    ETCD_NAMES.iter().any(|name| words.contains(name))
}

/// Strips the time and host name from a journal line. Hosts have names like `etcd-1` and
/// `k3s-server` whichever program logs.
fn after_host_name(line: &str) -> Option<&str> {
    let mut words = line.splitn(5, ' ');
    // `aug 28 09:36:01` or `2026-08-28t09:36:01+0000`
    let time = words.by_ref().take(3).find(|word| word.matches(':').count() >= 2)?;
    let after_time = line.split_once(time)?.1.trim_start();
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
