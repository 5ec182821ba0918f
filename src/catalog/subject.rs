//! Decides whether a line is about etcd. All programs write to a host's journal, and they share the
//! error texts of Go and the kernel.

/// gRPC's error for a failed TLS handshake with a server. Among a cluster's services, only etcd is
/// contacted this way.
pub const HANDSHAKE: &str = "transport: authentication handshake failed";

/// The start of etcd's message about a rejected connection, also when etcd is embedded in another
/// program.
pub const REJECTS: &str = "rejected connection from";

/// Programs with etcd inside, by the start of their names: `k3s-server`, `k0scontroller`.
const EMBEDDERS: &[&str] = &["k3s", "rke2", "k0s", "pd-server"];

/// Programs that run a container and pass its output on, by the start of their names.
const RUNTIMES: &[&str] =
    &["docker", "podman", "containerd", "hyperkube", "etcd-wrapper", "etcd-manager"];

/// The runtimes that log for all containers of a host.
const DAEMONS: &[&str] = &["containerd", "dockerd"];

/// Shells that start etcd in a unit. Matched exactly, because other programs share the prefix:
/// `shibd`, `shutdown`.
const SHELLS: &[&str] = &["bash", "sh"];

/// Words behind `etcd` in the names of tools and jobs. Any other word may be a member's name, as in
/// `etcd-events` or `etcd-db-1`.
const TOOLS: &[&str] = &[
    "backup",
    "ctl",
    "defrag",
    "exporter",
    "health",
    "maintenance",
    "metrics",
    "operator",
    "readyz",
    "restore",
    "snapshot",
    "triage",
    "utl",
];

/// The relation of a log's process to etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriterKind {
    /// etcd itself.
    Etcd,
    /// A shell or container runtime that passes etcd's output on. Its log may hold the lines of
    /// other programs too.
    Wrapper,
    /// A program with etcd inside, such as k3s. It logs no stop signal.
    Embedder,
    /// Any other program, etcd's own tools included.
    Other,
}

impl WriterKind {
    /// Returns the kind of the process, unit or container with this name.
    pub fn of(name: &str) -> Self {
        let begins = |starts: &[&str]| starts.iter().any(|start| name.starts_with(start));
        if SHELLS.contains(&name) || begins(RUNTIMES) {
            Self::Wrapper
        } else if begins(EMBEDDERS) {
            Self::Embedder
        } else if is_name_of_server(name) {
            Self::Etcd
        } else {
            Self::Other
        }
    }
}

/// Whether a name begins with `etcd`, and is not that of a tool.
fn is_name_of_server(name: &str) -> bool {
    name.split_at_checked("etcd".len()).is_some_and(|(start, rest)| {
        let rest = rest.trim_start_matches(['-', '_']);
        start.eq_ignore_ascii_case("etcd") && !TOOLS.iter().any(|tool| rest.starts_with(tool))
    })
}

/// Whether etcd's own lines can appear under this program's name in a journal.
pub fn may_write_etcd_lines(program: &str) -> bool {
    WriterKind::of(program) != WriterKind::Other
}

/// Whether a program logs for all containers of its host, and has lines of its own.
pub fn is_container_daemon(program: &str) -> bool {
    DAEMONS.contains(&program)
}

/// Whether a process, unit or container with this name is etcd or embeds it. The name of a unit or
/// container can have a prefix, as in `docker-etcd.service`, and TiUP calls a unit `pd-2379`.
pub fn runs_etcd(name: &str) -> bool {
    let from_etcd = name.find("etcd").and_then(|at| name.get(at..));
    from_etcd.is_some_and(is_name_of_server)
        || WriterKind::of(name) == WriterKind::Embedder
        || name.split(['-', '.', '@']).next() == Some("pd")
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

#[test]
fn writers_are_told_apart_by_their_names() {
    let kinds: [(WriterKind, &[&str]); 4] = [
        (WriterKind::Etcd, &["etcd", "etcd3", "Etcd", "etcd-events", "etcd-3.5.16", "etcd@1"]),
        (WriterKind::Wrapper, &["bash", "sh", "docker", "dockerd-current", "etcd-wrapper"]),
        (WriterKind::Embedder, &["k3s", "k3s-server", "rke2", "k0scontroller", "pd-server"]),
        (WriterKind::Other, &["etcd-backup", "etcd_backup.sh", "etcdctl", "shibd", "pdns", ""]),
    ];
    for (kind, names) in kinds {
        for name in names {
            assert_eq!(WriterKind::of(name), kind, "{name}");
        }
    }
    assert!(runs_etcd("docker-etcd.service") && !runs_etcd("etcd-backup.service"));
}
