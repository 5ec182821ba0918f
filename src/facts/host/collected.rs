//! The hosts that a collection reached, the files that it brought, and the flags that it was given.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::{
    bundle::{Manifest, Row, RowState},
    facts::Facts,
    text::Untrusted,
};

/// The name in the manifest of a bundle that the program wrote, rather than its script.
const PROGRAM: &str = "etcd-triage";

/// The default time window of `collect`, in seconds.
const DEFAULT_WINDOW_SECS: i64 = 24 * 3600;

/// The longest time between planning the window and starting the collection, in seconds.
const MAX_PLANNING_SECS: u64 = 600;

/// The kinds of pseudonyms as a manifest counts them, with their values of `--redact`.
const PSEUDONYMS: [(&[&str], &str); 3] = [
    (&["address"], "ips"),
    (&["host name"], "hosts"),
    (&["member name", "prefix or writer", "program, unit or pod", "user or other name"], "names"),
];

/// The scope of one collection.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    /// Whether the program ran on the site, rather than only its script.
    pub is_by_program: bool,
    /// Whether pods were asked by kubectl.
    pub has_pods: bool,
    /// Whether no host had a data directory, or an etcd that could be asked.
    pub is_without_etcd: bool,
    /// Whether the user was not allowed to read the journal.
    pub is_journal_denied: bool,
    /// Whether the user was not allowed to list a member's data directory.
    pub is_data_dir_denied: bool,
    /// The files with content, by the name of their node's folder.
    pub files: BTreeMap<Untrusted, Vec<CollectedFile>>,
    /// The hosts that were tried by ssh.
    pub ssh: Vec<SshAttempt>,
    /// The certificate files that were given by flags, with the flags' names.
    pub certificates: Vec<(&'static str, Untrusted)>,
    /// The value of `--instance`.
    pub instance: Option<Untrusted>,
    /// `since` and `until` with their values, unless the window was the default one.
    pub window: Vec<(&'static str, Untrusted)>,
    /// The values of `--redact`.
    pub redacted: Vec<&'static str>,
    /// The values of `--redact` that were asked for, and are not applied yet.
    pub to_redact: Vec<&'static str>,
    /// The files that the operator left out, by their paths below a node's folder.
    pub dropped: BTreeSet<Untrusted>,
}

/// A backup that the operator named with `--snapshot`, or the folder of `--backup-dir`.
#[derive(Clone, Debug)]
pub struct NamedBackup {
    /// Its path on the host.
    pub path: Untrusted,
    /// The name of the node's folder.
    pub node: Untrusted,
    /// Whether the folder was listed and had no snapshot.
    pub is_empty: bool,
    /// The age of the file when it was collected. A folder has its times in its figures.
    pub age_seconds: Option<i64>,
    /// The path by which its figures are cited, if the bundle has them.
    pub figures: String,
    /// The reason why it was not read.
    pub why: Option<Untrusted>,
}

impl NamedBackup {
    /// Reads a row of the manifest whose cited path begins with `top`.
    pub(in crate::facts) fn of(row: &Row, top: &str) -> Option<Self> {
        let (node, _) = node_and_path(row)
            .filter(|(_, path)| row.is_backup_dir || path.starts_with("files/backup/"))?;
        Some(Self {
            path: row.reads.first()?.as_str().into(),
            node: node.into(),
            is_empty: row.is_backup_dir && row.state == Some(RowState::Empty),
            age_seconds: row.age_seconds.map(i64::from),
            figures: format!("{top}{}", row.path),
            why: row.why.as_deref().map(Untrusted::from),
        })
    }
}

/// A file of a bundle.
#[derive(Clone, Debug)]
pub struct CollectedFile {
    /// The path below the node's folder.
    pub path: Untrusted,
    /// The last argument of its command: the file or folder that it describes.
    pub subject: Option<Untrusted>,
}

/// An attempt to collect from a host by ssh.
#[derive(Clone, Debug)]
pub struct SshAttempt {
    /// The destination as `--ssh` takes it: `HOST`, `USER@HOST` or `HOST:PORT`.
    pub destination: Untrusted,
    /// The name of the node's folder.
    pub node: Untrusted,
    /// Whether a bundle came back.
    pub is_answered: bool,
    /// Whether `--ssh-sudo` was given.
    pub has_sudo: bool,
}

impl Scope {
    /// Reads the scope from a manifest.
    pub fn of(manifest: &Manifest) -> Self {
        let rows = &manifest.rows;
        let is_counted = |kind: &str| rows.iter().any(|row| row.redactions.contains_key(kind));
        let given = |flag: &'static str| {
            let value = manifest.found.iter().find_map(|found| {
                found.strip_prefix(flag)?.strip_prefix(": ")?.strip_suffix(" (flag)")
            })?;
            Some((flag, value.into()))
        };
        let is_denied = |path: &str| {
            rows.iter().any(|row| row.state == Some(RowState::Denied) && row.path.ends_with(path))
        };
        let mut scope = Self {
            is_journal_denied: is_denied("/journal/etcd.log"),
            is_data_dir_denied: is_denied("/host/data-dir.txt"),
            is_by_program: manifest.tool.name == PROGRAM,
            has_pods: rows.iter().any(|row| row.path.ends_with("/etcd-pod.log")),
            is_without_etcd: rows.iter().any(Row::found_no_data_dir)
                && rows.iter().all(|row| row.kind != "etcdctl"),
            ssh: rows.iter().filter(|row| row.kind == "ssh").filter_map(ssh_attempt).collect(),
            certificates: ["cacert", "cert", "key"].into_iter().filter_map(given).collect(),
            instance: manifest.found.iter().find_map(|found| given_instance(found)),
            to_redact: manifest.pending_redactions(),
            window: window(manifest).unwrap_or_default(),
            redacted: PSEUDONYMS
                .into_iter()
                .filter_map(|(kinds, value)| {
                    // Older bundles have only the counts.
                    let is_listed = manifest.redacted.iter().any(|it| it == value);
                    (is_listed || kinds.iter().copied().any(is_counted)).then_some(value)
                })
                .collect(),
            ..Self::default()
        };
        for row in rows.iter().filter(|row| row.kind != "ssh") {
            let Some((node, path)) = node_and_path(row) else { continue };
            if matches!(row.state, Some(RowState::Collected | RowState::Truncated)) {
                let subject = row.argv.last().map(|word| word.as_str().into());
                let file = CollectedFile { path: path.into(), subject };
                scope.files.entry(node.into()).or_default().push(file);
            } else if row.why.as_deref() == Some(crate::bundle::DROPPED) {
                scope.dropped.insert(path.into());
            }
        }
        scope
    }

    /// Whether a collection by kubectl or ssh brought no file at all.
    pub fn has_reached_nothing(&self) -> bool {
        self.files.is_empty() && (self.has_pods || !self.ssh.is_empty())
    }

    /// Whether the collection ran on a host without etcd, or reached no member.
    pub fn is_in_vain(&self) -> bool {
        self.is_without_etcd || self.has_reached_nothing()
    }
}

impl Facts {
    /// Whether every collection was in vain, and no other input shows a member either.
    pub fn has_missed_etcd(&self) -> bool {
        let shows_etcd = !self.members.is_empty() || !self.measured.is_empty() || self.has_logs();
        !shows_etcd
            && !self.collections.is_empty()
            && self.collections.iter().all(|it| it.scope.is_in_vain())
    }
}

/// Returns the value of `--instance` in a line of the manifest. The line of a host that was
/// reached by ssh begins with its name.
fn given_instance(found: &str) -> Option<Untrusted> {
    Some(found.split_once("instance: ")?.1.strip_suffix(" (flag)")?.into())
}

fn node_and_path(row: &Row) -> Option<(&str, &str)> {
    row.path.strip_prefix("nodes/")?.split_once('/')
}

fn ssh_attempt(row: &Row) -> Option<SshAttempt> {
    let behind = |flag: &str| row.argv.iter().skip_while(|word| *word != flag).nth(1);
    let host = behind("--")?;
    let (user, name) = host.split_at(host.rfind('@').map_or(0, |at| at + 1));
    let is_bare_ipv6 = name.contains(':') && !name.starts_with('[');
    let destination = match behind("-p") {
        Some(port) if is_bare_ipv6 => format!("{user}[{name}]:{port}"),
        Some(port) => format!("{host}:{port}"),
        None => host.clone(),
    };
    Some(SshAttempt {
        destination: destination.into(),
        node: node_and_path(row)?.0.into(),
        is_answered: matches!(row.state, Some(RowState::Collected | RowState::Truncated)),
        has_sudo: row.argv.last().is_some_and(|script| script.contains("sudo -n")),
    })
}

/// Returns the time window that the operator chose. The kernel's log is read with all of it.
fn window(manifest: &Manifest) -> Option<Vec<(&'static str, Untrusted)>> {
    let row = manifest.rows.iter().find(|row| row.path.ends_with("/journal/kernel.log"))?;
    let value = |name: &'static str| {
        let flag = format!("--{name}=");
        Some((name, row.argv.iter().find_map(|word| word.strip_prefix(&flag))?))
    };
    let default_start =
        manifest.started.parse::<Timestamp>().ok()?.as_second() - DEFAULT_WINDOW_SECS;
    let is_default = |time: &str| {
        let second = time.strip_prefix('@').and_then(|second| second.parse::<i64>().ok());
        second.is_some_and(|second| second.abs_diff(default_start) <= MAX_PLANNING_SECS)
    };
    let until = value("until");
    let since = value("since").filter(|(_, time)| until.is_some() || !is_default(time));
    Some(since.into_iter().chain(until).map(|(name, time)| (name, time.into())).collect())
}
