//! Reads etcd's process from `/proc`: its settings, unit, control groups and container.

#![expect(clippy::disallowed_methods, reason = "this is the door: /proc is read here to find etcd")]

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use super::{
    container::Container,
    definitions::{of_k3s, sources_of_unit},
    files, settings,
};

/// The process name and default unit of programs that embed etcd. `k3s server` renames itself to
/// `k3s-server`. RKE2 is not listed: its supervisor starts etcd as a static pod.
const EMBEDDING_PROGRAMS: &[(&str, &str)] = &[("k3s-server", "k3s"), ("k3s", "k3s")];

/// The etcd subcommands that do not run a member.
pub(in crate::collect) const NON_MEMBER_SUBCOMMANDS: &[&str] = &["grpc-proxy", "gateway"];

/// etcd's process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Process {
    /// The process ID.
    pub pid: u32,
    /// The settings from its command line, environment and configuration file, keyed by flag name
    /// without dashes.
    pub(super) settings: BTreeMap<String, String>,
    /// The file of each setting that was read from its unit, because its environment is hidden.
    pub(super) setting_files: BTreeMap<String, String>,
    /// The systemd unit in which it runs.
    pub unit: Option<String>,
    /// The path of its control group's `cpu.stat`, which counts CPU throttling.
    pub cpu_stat: Option<String>,
    /// The container in which it runs.
    pub container: Option<Container>,
    /// Whether it runs in a separate network namespace outside any known container. Its addresses
    /// would then reach other machines, or none, from the host.
    pub(super) is_network_isolated: bool,
    /// Whether it has a network namespace of its own, in a container or not.
    pub(super) has_own_network: bool,
    /// Its root directory, if that differs from the host's.
    pub(super) root: Option<PathBuf>,
    /// The files that its output is redirected to, as in `nohup etcd >etcd.log 2>&1 &`.
    pub(super) output_files: Vec<String>,
    /// Whether all its settings could be read and none sets a client URL or certificate. It then
    /// serves clients without TLS.
    has_default_client_settings: bool,
    /// Whether it is a program that embeds etcd, such as k3s.
    pub is_embedded: bool,
    /// The folder of its executable, if programs there are safe to run. etcdctl is often installed
    /// next to etcd.
    pub(super) folder: Option<PathBuf>,
}

/// The settings that are paths. A relative path is resolved against etcd's working directory.
pub(in crate::collect) const PATH_SETTINGS: &[&str] = &[
    "config-file",
    "data-dir",
    "wal-dir",
    "cert-file",
    "key-file",
    "trusted-ca-file",
    "peer-cert-file",
    "peer-key-file",
    "peer-client-cert-file",
    "peer-client-key-file",
    "peer-trusted-ca-file",
];

/// The settings for client URLs and certificates, including those of etcd 2.
pub(in crate::collect) const CLIENT_SETTINGS: &[&str] = &[
    "listen-client-urls",
    "advertise-client-urls",
    "listen-client-http-urls",
    "cert-file",
    "key-file",
    "trusted-ca-file",
    "ca-file",
    "addr",
    "bind-addr",
];

/// A substring which shows that a configuration file may contain client settings, in any syntax.
pub(in crate::collect) const CLIENT_SETTING_MARKER: &str = "client-";

/// etcd's default listen URL for clients.
const DEFAULT_CLIENT_URL: &str = "http://localhost:2379";

impl Process {
    /// Whether both processes run the same member. A restore may change the data directory, and a
    /// new pod the address.
    pub(super) fn is_same_member(&self, other: &Self) -> bool {
        let is_same = |name: &&str| {
            self.settings.get(*name).is_some_and(|own| other.settings.get(*name) == Some(own))
        };
        self.is_embedded && other.is_embedded
            || ["data-dir", "advertise-client-urls"].iter().any(is_same)
    }

    /// Whether this process has default client settings, so no TLS, and owns all `sockets`: the
    /// inode numbers of the port's listeners.
    pub(super) fn is_plain_at(&self, root: &Path, sockets: &[String]) -> bool {
        if !self.has_default_client_settings {
            return false;
        }
        let folder = files::under_root(root, &format!("/proc/{}/fd", self.pid));
        let own: BTreeSet<PathBuf> = files::names(&folder)
            .into_iter()
            .filter_map(|name| fs::read_link(folder.join(name)).ok())
            .collect();
        sockets.iter().all(|socket| own.contains(Path::new(&format!("socket:[{socket}]"))))
    }

    /// Whether its settings match one of these URLs: exactly, or by port if it listens on all
    /// addresses or a host name is used.
    pub(super) fn serves(&self, endpoints: &str) -> bool {
        endpoints.split(',').any(|asked| !self.schemes_at(asked.trim()).is_empty())
    }

    /// Returns its client URL if `asked` is its peer URL.
    pub(super) fn client_url_for_peer_url(&self, asked: &str) -> Option<String> {
        let urls = |name: &str| {
            self.settings.get(name).into_iter().flat_map(|urls| urls.split(',')).map(str::trim)
        };
        let mut peers = urls("listen-peer-urls").chain(urls("initial-advertise-peer-urls"));
        let is_for_peers =
            self.schemes_at(asked).is_empty() && peers.any(|own| may_be_same_endpoint(own, asked));
        let mut clients = urls("advertise-client-urls").chain(urls("listen-client-urls"));
        clients.next().filter(|_| is_for_peers).map(str::to_owned)
    }

    /// Returns, for each of its client URLs that matches `asked`, whether that URL uses TLS.
    pub(super) fn schemes_at(&self, asked: &str) -> Vec<bool> {
        let url_lists = ["listen-client-urls", "advertise-client-urls"]
            .iter()
            .filter_map(|name| self.settings.get(*name));
        let mut own: Vec<&str> =
            url_lists.flat_map(|urls| urls.split(',')).map(str::trim).collect();
        if own.is_empty() {
            own.push(DEFAULT_CLIENT_URL);
        }
        own.retain(|own| may_be_same_endpoint(own, asked));
        own.into_iter().map(|own| own.starts_with("https://")).collect()
    }
}

/// Whether the URL `asked` may refer to the listen URL `own`.
fn may_be_same_endpoint(own: &str, asked: &str) -> bool {
    let (Some((own, own_port)), Some((asked, port))) = (host_and_port(own), host_and_port(asked))
    else {
        return false;
    };
    let is_here = |host: &str| matches!(host, "localhost" | "127.0.0.1" | "::1");
    let is_all = |host: &str| matches!(host, "0.0.0.0" | "::" | "");
    let is_name = |host: &str| host.parse::<std::net::IpAddr>().is_err();
    own_port == port
        && (own == asked
            || is_all(own)
            || is_here(own) && is_here(asked)
            || is_name(own)
            || is_name(asked) && !is_here(asked))
}

fn host_and_port(url: &str) -> Option<(&str, &str)> {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let rest = rest.split('/').next().unwrap_or(rest);
    let rest = rest.rsplit('@').next().unwrap_or(rest);
    let (host, port) = rest.rsplit_once(':')?;
    Some((host.trim_start_matches('[').trim_end_matches(']'), port))
}

/// Whether a process of this name may run a member.
pub(in crate::collect) fn may_be_etcd(name: &str) -> bool {
    name == "etcd" || EMBEDDING_PROGRAMS.iter().any(|(program, _)| *program == name)
}

/// Returns the processes named `etcd`, sorted by PID. Those of k3s follow, unless it may be
/// only a client of the former.
pub(super) fn all(root: &Path) -> Vec<Process> {
    let proc = root.join("proc");
    let entries = fs::read_dir(&proc).into_iter().flatten().flatten();
    let mut pids: Vec<u32> =
        entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect();
    pids.sort_unstable();
    let named = |wanted: fn(&str) -> bool| -> Vec<Process> {
        pids.iter()
            .filter_map(|pid| process(root, &proc.join(pid.to_string()), *pid, wanted))
            .collect()
    };
    let mut all = named(|name| name == "etcd");
    if all.is_empty() || of_k3s(root).is_some() {
        let servers = named(|name| name == "k3s-server");
        all.extend(if servers.is_empty() { named(|name| name == "k3s") } else { servers });
    }
    all
}

fn process(root: &Path, folder: &Path, pid: u32, wanted: fn(&str) -> bool) -> Option<Process> {
    let name = files::text(&folder.join("comm"))?;
    let name = name.trim();
    if !wanted(name) || is_zombie(folder) {
        return None;
    }
    let command = files::text(&folder.join("cmdline"));
    let mut is_read = command.is_some();
    let command = command.unwrap_or_default();
    if command.split('\0').nth(1).is_some_and(|word| NON_MEMBER_SUBCOMMANDS.contains(&word)) {
        return None;
    }
    let groups = files::text(&folder.join("cgroup")).unwrap_or_default();
    let embeds = EMBEDDING_PROGRAMS.iter().find(|(program, _)| *program == name);
    let own_root = folder.join("root");
    // Compare device and inode with the host's root: the link itself reads `/` in every namespace,
    // and cannot be followed without permission.
    let same = |a: &fs::Metadata, b: &fs::Metadata| (a.dev(), a.ino()) == (b.dev(), b.ino());
    let is_elsewhere = fs::metadata(&own_root)
        .ok()
        .zip(fs::metadata(root).ok())
        .is_some_and(|(own, host)| !same(&own, &host));
    let is_elsewhere = is_elsewhere || Container::from_cgroup(&groups).is_some();
    let has_own_network = is_in_other_network(root, folder);
    let mut process = Process {
        pid,
        settings: BTreeMap::new(),
        setting_files: BTreeMap::new(),
        unit: unit_in(&groups),
        cpu_stat: cpu_stat_in(&groups),
        container: Container::from_cgroup(&groups),
        is_network_isolated: Container::from_cgroup(&groups).is_none() && has_own_network,
        has_own_network,
        root: is_elsewhere.then_some(own_root),
        output_files: if embeds.is_some() { Vec::new() } else { output_files(folder) },
        has_default_client_settings: false,
        is_embedded: embeds.is_some(),
        folder: if Container::from_cgroup(&groups).is_some() {
            None
        } else {
            folder_of_program(folder)
        },
    };
    if let Some((_, unit)) = embeds {
        // Its flags are not etcd's.
        process.unit = process.unit.or_else(|| Some(format!("{unit}.service")));
        return Some(process);
    }
    let environment = files::text(&folder.join("environ"));
    is_read &= environment.is_some();
    let arguments: Vec<&str> = command.split_terminator('\0').skip(1).collect();
    let variables: Vec<&str> = environment.iter().flat_map(|text| text.split('\0')).collect();
    process.settings = settings::of_process(&arguments, &variables);
    // Only root can read another user's environment, but the unit's files may be open to all.
    let unit = process.unit.as_deref().filter(|_| environment.is_none());
    for (path, mut own) in unit.and_then(|unit| sources_of_unit(root, unit)).unwrap_or_default() {
        own.retain(|name, _| !process.settings.contains_key(name));
        process.setting_files.extend(own.keys().map(|name| (name.clone(), path.clone())));
        process.settings.extend(own);
    }
    let cwd = fs::read_link(folder.join("cwd")).ok();
    let started_in = |path: &str| {
        cwd.as_ref()
            .map_or_else(|| path.to_owned(), |cwd| cwd.join(path).to_string_lossy().into_owned())
    };
    if let Some(file) = process.settings.get("config-file").map(|file| started_in(file)) {
        let text = [Some(root.to_owned()), process.root.clone()]
            .into_iter()
            .flatten()
            .find_map(|top| files::text(&files::under_root(&top, &file)));
        is_read &= text.as_ref().is_some_and(|text| !text.contains(CLIENT_SETTING_MARKER));
        let config = settings::of_config(&text.unwrap_or_default());
        // etcd reads nothing else if it has a configuration file.
        if !config.is_empty() {
            process.settings.retain(|name, _| name == "config-file");
            process.setting_files.retain(|name, _| name == "config-file");
            process.settings.extend(config);
        }
    }
    let is_set = |name: &&str| process.settings.get(*name).is_some_and(|value| !value.is_empty());
    process.has_default_client_settings = is_read && !CLIENT_SETTINGS.iter().any(is_set);
    // The default data directory is `NAME.etcd`.
    let name = process.settings.get("name").cloned().unwrap_or_else(|| "default".to_owned());
    process.settings.entry("data-dir".to_owned()).or_insert_with(|| format!("{name}.etcd"));
    let paths = process
        .settings
        .iter_mut()
        .filter(|(name, value)| PATH_SETTINGS.contains(&name.as_str()) && !value.is_empty());
    paths.for_each(|(_, path)| *path = started_in(path));
    // An etcd that crashes at each start can end while it is read, and would hide its definition.
    (files::exists(folder) && !is_zombie(folder)).then_some(process)
}

/// Whether a process is in a different network namespace from this one. False if permissions hide
/// that.
fn is_in_other_network(root: &Path, folder: &Path) -> bool {
    let network = |of: &Path| fs::read_link(of.join("ns/net")).ok();
    network(folder)
        .zip(network(&root.join("proc/self")))
        .is_some_and(|(process_namespace, own_namespace)| process_namespace != own_namespace)
}

/// Whether a process that was seen earlier still runs.
pub fn is_alive(pid: u32) -> bool {
    let folder = Path::new("/proc").join(pid.to_string());
    files::exists(&folder) && !is_zombie(&folder)
}

/// Whether a process is a zombie, by its state in `stat`: `1234 (etcd) Z 1 …`.
fn is_zombie(folder: &Path) -> bool {
    let stat = files::text(&folder.join("stat")).unwrap_or_default();
    stat.rsplit(") ").next().is_some_and(|rest| rest.starts_with(['Z', 'X']))
}

/// Returns the folder of the executable if the process belongs to root or the current user. Another
/// user could plant a program there for root to run.
fn folder_of_program(folder: &Path) -> Option<PathBuf> {
    let owner = fs::metadata(folder).ok()?.uid();
    let is_trusted = owner == 0 || owner == rustix::process::geteuid().as_raw();
    let program = fs::read_link(folder.join("exe")).ok().filter(|_| is_trusted)?;
    program.parent().map(Path::to_owned)
}

/// Returns the paths that standard error and standard output point to. Pipes and sockets have no
/// path.
pub(super) fn output_files(folder: &Path) -> Vec<String> {
    let targets = ["fd/2", "fd/1"]
        .iter()
        .filter_map(|fd| fs::read_link(folder.join(fd)).ok()?.into_os_string().into_string().ok());
    targets.filter(|path| path.starts_with('/') && !path.contains(char::is_whitespace)).collect()
}

/// Returns the unit from a cgroup line: `1:name=systemd:/system.slice/etcd.service`, or `0::/…`
/// with cgroup v2.
fn unit_in(cgroup: &str) -> Option<String> {
    let last = cgroup
        .lines()
        .filter_map(|line| line.rsplit('/').next())
        .find(|name| name.ends_with(".service"))?;
    Some(last.to_owned())
}

/// Returns the path of `cpu.stat`: in the CPU hierarchy of cgroup v1
/// (`4:cpu,cpuacct:/system.slice/etcd.service`), else in the unified one (`0::/…`).
fn cpu_stat_in(cgroup: &str) -> Option<String> {
    let parts = || {
        cgroup.lines().filter_map(|line| line.splitn(3, ':').collect::<Vec<_>>().try_into().ok())
    };
    let own = parts().find(|[_, names, _]: &[&str; 3]| names.split(',').any(|name| name == "cpu"));
    let (top, path) = match own {
        Some([_, _, path]) => ("/sys/fs/cgroup/cpu", path),
        None => parts()
            .find(|[number, names, _]| *number == "0" && names.is_empty())
            .map(|[_, _, path]| ("/sys/fs/cgroup", path))?,
    };
    // A path outside this namespace's root cannot be resolved.
    (!path.contains("..")).then(|| format!("{top}{}/cpu.stat", path.trim_end_matches('/')))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_stat_is_found_in_cgroup_v1_and_v2() {
        for (text, file) in [
            (
                "4:cpu,cpuacct:/system.slice/etcd.service\n0::/x\n",
                Some("/sys/fs/cgroup/cpu/system.slice/etcd.service/cpu.stat"),
            ),
            (
                "0::/system.slice/etcd.service\n",
                Some("/sys/fs/cgroup/system.slice/etcd.service/cpu.stat"),
            ),
            ("0::/\n", Some("/sys/fs/cgroup/cpu.stat")),
            ("0::/../../etcd\n", None),
            ("1:name=systemd:/a\nnonsense\n", None),
        ] {
            assert_eq!(cpu_stat_in(text).as_deref(), file, "{text}");
        }
    }
}
