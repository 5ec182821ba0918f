//! Tells etcd from other programs by the name of a process, unit or container.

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
        // This runs on every line of a journal, and most names differ in their first letter.
        let initial = name.as_bytes().first();
        let is_start =
            |start: &&str| start.as_bytes().first() == initial && name.starts_with(*start);
        let begins = |starts: &[&str]| starts.iter().any(is_start);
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
