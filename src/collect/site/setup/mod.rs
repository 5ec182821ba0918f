//! Finds the evidence of how the chosen etcd is run: the files that define it, and the units and
//! containers to ask about. Overridden files are listed too, since the analysis applies precedence.

pub(in crate::collect) mod containers;
mod listing;
pub(in crate::collect) mod pods;
pub(in crate::collect) mod rancher;
pub(in crate::collect) mod units;
pub(in crate::collect) mod withheld;

use std::{collections::BTreeSet, path::Path};

use super::{Container, Engine, Place, Site, definitions::with_ending, files, instance::RANCHER};
use crate::{
    collect::allowlist::{Syntax, fits},
    redact::Withheld,
};
use listing::File;

/// The units that a static pod may depend on.
pub(in crate::collect) const POD_UNITS: &[&str] =
    &["kubelet", "containerd", "crio", "docker", "cri-docker"];

/// The values of the plan's rows about how etcd is run.
#[derive(Clone, Debug, Default)]
pub(in crate::collect) struct Setup {
    /// The lines of `host/definition.txt`.
    pub lines: Vec<String>,
    /// The values that those lines leave out.
    pub withheld: Withheld,
    /// The files from which they are taken.
    pub paths: Vec<String>,
    /// The units and mount points to ask systemd about.
    pub units: Vec<String>,
    /// The IDs of the containers to ask the engine about.
    pub containers: Vec<String>,
    /// The command that asks.
    pub inspect: Vec<String>,
    /// Docker's folder for the container, if the daemon is stopped.
    pub stored: Option<String>,
    /// The memory files of etcd's control groups.
    pub memory_files: Vec<String>,
}

/// The programs that run an etcd.
struct Supervision {
    unit: Option<String>,
    container: Option<Container>,
    is_pod: bool,
    /// `k3s` or `rke2`.
    distribution: Option<&'static str>,
}

impl Site {
    /// Returns the evidence of how etcd is run. `given_units` are those of `--unit`.
    pub(in crate::collect) fn setup(&self, data: Option<&Place>, given_units: &[String]) -> Setup {
        let root = self.root.as_path();
        let by = self.supervision(given_units);
        let unit = by.unit.as_deref().unwrap_or_default();
        let mut all = if unit.is_empty() { Vec::new() } else { units::files_of(root, unit) };
        let dependencies = units::dependencies(&all, unit);
        let mut needed = units::words(&all, &["RequiresMountsFor"], unit);
        needed.extend(data.and_then(|place| place.on_host.clone()));
        needed.extend(self.lasting_path("wal-dir"));
        if by.is_pod {
            all.extend(pods::files_of(root, self.defined_by().filter(|it| it.starts_with('/'))));
        }
        for path in self.config_files(&all, &by) {
            all.push(File::read(root, "config", Syntax::Config, &path));
        }
        for path in by.distribution.map(|name| rancher::configs(root, name)).unwrap_or_default() {
            all.push(File::read(root, "rancher", Syntax::Rancher, &path));
        }
        let (mounts, points) = units::mounts_above(root, &needed);
        all.extend(mounts);
        let process = self.processes.first();
        if let Some(process) = process.filter(|process| !process.is_embedded) {
            let path = format!("/proc/{}/environ", process.pid);
            all.push(File::read(root, "process-environment", Syntax::Variables, &path));
        }
        let engine = by.container.as_ref().map(|container| container.engine);
        let services: &[&str] = match engine {
            _ if by.is_pod => POD_UNITS,
            Some(Engine::Docker) => &["docker", "containerd"],
            Some(Engine::Podman) => &["podman-restart"],
            Some(_) => &["containerd"],
            None => &[],
        };
        let inspect = self.inspect_command(engine.unwrap_or(Engine::Cri));
        let starts_docker = inspect.first().is_some_and(|client| self.may_start_docker(client));
        let stored = by.container.as_ref().and_then(|it| self.folder_without_daemon(it));
        let asked = by.unit.iter().cloned().chain(dependencies).chain(points);
        let lines = listing::lines(&all);
        Setup {
            withheld: self.withheld(&all, &lines, by.container.as_ref()),
            lines,
            paths: listing::paths_read(&all),
            units: unique(asked.chain(services.iter().map(|name| with_ending(name)))),
            containers: match &stored {
                Some(_) => Vec::new(),
                None if starts_docker => Vec::new(),
                None if by.is_pod => self.containers_of_pod(),
                None => by.container.iter().map(|container| container.id.clone()).collect(),
            },
            inspect,
            stored,
            memory_files: process.map(|it| self.memory_files(it.pid)).unwrap_or_default(),
        }
    }

    fn supervision(&self, given_units: &[String]) -> Supervision {
        let has = |folder: &str| files::under_root(&self.root, &self.moved(folder)).is_dir();
        let mut container = self.last_container();
        let is_unseen =
            self.processes.is_empty() && self.defined_by().is_none() && container.is_none();
        // Without a process or a definition, `units` only guesses this name.
        let known = self.units().into_iter().find(|unit| unit != "etcd");
        let known = known.or(given_units.first().cloned());
        let is_k3s = self.processes.iter().any(|process| process.is_embedded)
            || known.as_ref().is_some_and(|unit| unit.starts_with("k3s"))
            || is_unseen && has(&format!("{RANCHER}/k3s/server"));
        let is_pod = self.defined_by().is_some_and(|name| name.starts_with('/'))
            || container.as_ref().is_some_and(|it| it.engine == Engine::Cri)
            || is_unseen && !is_k3s && known.is_none() && has("/var/lib/kubelet");
        if is_unseen && !is_pod && !is_k3s {
            container = self.last_of_podman();
        }
        let (distribution, usual) = if is_k3s {
            (Some("k3s"), Some("k3s"))
        } else if is_pod && has(&format!("{RANCHER}/rke2/")) {
            (Some("rke2"), Some("rke2-server"))
        } else {
            (None, (is_unseen && !is_pod && container.is_none()).then_some("etcd"))
        };
        let unit = known.as_deref().or(usual).map(with_ending);
        Supervision { unit, container, is_pod, distribution }
    }

    /// Returns the configuration files of the running etcd and of its next start.
    fn config_files(&self, definitions: &[File], by: &Supervision) -> Vec<String> {
        let unit = by.unit.as_deref().unwrap_or_default();
        let named = paths_after(&texts(definitions), &["--config-file", "ETCD_CONFIG_FILE"]);
        let mut paths: Vec<String> = named.iter().map(|it| units::expanded(it, unit)).collect();
        paths.extend(self.setting("config-file").map(|found| found.value));
        paths.extend(
            by.distribution
                .map(|name| self.moved(&format!("{RANCHER}/{name}/server/db/etcd/config"))),
        );
        paths.retain(|path| path.starts_with('/') && !path.contains('$'));
        let is_inside = by.is_pod || by.container.is_some();
        unique(paths.into_iter().map(|path| {
            if is_inside { self.place_of(&path).readable.unwrap_or(path) } else { path }
        }))
    }
}

/// Returns the paths of a folder's entries, sorted.
fn entries(root: &Path, folder: &str) -> Vec<String> {
    let names = files::names(&files::under_root(root, folder)).into_iter();
    names.filter(|it| !it.contains(char::is_control)).map(|it| format!("{folder}/{it}")).collect()
}

/// Expands a `*` in the last part of a path. A folder that this user may not list stands for its
/// files, so that they are recorded as unreadable.
pub(super) fn matching(root: &Path, pattern: &str) -> Vec<String> {
    let Some((folder, _)) = pattern.rsplit_once('/').filter(|(_, name)| name.contains('*')) else {
        return vec![pattern.to_owned()];
    };
    let place = files::under_root(root, folder);
    if place.is_dir() && files::is_denied(&place) {
        return vec![folder.to_owned()];
    }
    let mut paths = entries(root, folder);
    paths.retain(|path| fits(pattern, path) && !path.starts_with(&format!("{folder}/.")));
    paths
}

fn texts(all: &[File]) -> String {
    all.iter().map(|file| file.text.as_str()).collect::<Vec<_>>().join("\n")
}

/// Returns the paths that follow one of `names`, whatever the syntax of the text.
fn paths_after(text: &str, names: &[&str]) -> Vec<String> {
    let lines = text.lines().filter_map(|line| line.split('#').next());
    let words = lines.flat_map(|line| line.split(|c: char| " \t\r\0\"'=:,[]{}\\".contains(c)));
    let words: Vec<&str> = words.filter(|word| !matches!(*word, "" | "-")).collect();
    let pairs = words.iter().zip(words.iter().skip(1));
    let wanted = pairs.filter(|(name, path)| names.contains(name) && path.starts_with('/'));
    wanted.map(|(_, path)| (*path).to_owned()).collect()
}

/// Returns the first of each group of equal words, in their order.
fn unique(words: impl Iterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    words.filter(|word| seen.insert(word.clone())).collect()
}
