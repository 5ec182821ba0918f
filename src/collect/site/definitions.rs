//! Finds the units, manifests and containers that define an etcd on the host, each with its own settings.

use std::{collections::BTreeSet, fs, path::Path};

use super::{
    Found, Process, docker, files,
    places::{self, Source, UNIT_FOLDERS, text},
    settings,
    setup::{matching, pods::manifest_folders, rancher},
};
use crate::{
    definition::{File, PodManifest, Role, UnitFiles},
    sort::StableSort,
};

/// The place to which the printed procedures move the manifest to stop the pod.
pub(in crate::collect) const STOPPED_MANIFEST: &str = "/root/etcd.yaml.stopped";

/// The words in the names of units that only work on etcd.
pub(in crate::collect) const OTHER_JOBS: &[&str] = &["backup", "defrag", "exporter"];

/// The word by which kubespray, kOps and Kubernetes's guide name the second etcd of a host.
const EVENTS: &str = "events";

/// The unit of k3s, which has etcd within its own process.
const K3S_UNIT: &str = "k3s.service";

/// The file that k3s writes if it has an etcd of its own, rather than another datastore.
pub(in crate::collect) const K3S_CONFIG: &str = "/var/lib/rancher/k3s/server/db/etcd/config";

/// A unit, a static pod or a container that runs etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Definition {
    /// The name of the unit or container, or the path of the manifest.
    pub name: String,
    /// The name of the pod, if this is a manifest. It is empty if the manifest has none.
    pub pod: Option<String>,
    /// Docker's record, if this is a container.
    pub docker: Option<docker::Record>,
    /// Whether it is started at boot.
    pub is_enabled: bool,
    /// Whether it is the host's first etcd, to which the usual files and folders belong.
    pub is_main: bool,
    /// Its settings; the first source that has a setting decides.
    pub sources: Vec<Source>,
}

impl Definition {
    /// Returns one of its settings.
    pub(super) fn setting(&self, name: &str) -> Option<Found> {
        places::first_setting(&self.sources, name)
    }

    /// Returns its ports for clients, or none if its files tell nothing about etcd.
    pub(super) fn ports(&self) -> BTreeSet<String> {
        // A container with its own network shares no port with any other etcd.
        if let Some(record) = self.docker.as_ref().filter(|it| !it.is_on_host_network) {
            return BTreeSet::from([record.container.id.clone()]);
        }
        let mut ports = client_ports(|name| self.setting(name).map(|found| found.value));
        if ports.is_empty() && self.setting("data-dir").is_some() {
            ports.insert(DEFAULT_PORT.to_owned());
        }
        ports
    }

    /// Whether both can run at the same time. Two on one port are versions of the same etcd.
    pub(super) fn is_apart_from(&self, other: &Self) -> bool {
        let (own, other) = (self.ports(), other.ports());
        !own.is_empty() && !other.is_empty() && own.is_disjoint(&other)
    }

    /// Whether it is the etcd within k3s.
    pub(super) fn is_k3s(&self) -> bool {
        self.name == K3S_UNIT
    }

    /// Whether it is the container of a process.
    pub(super) fn contains(&self, process: &Process) -> bool {
        self.docker.as_ref().is_some_and(|it| process.container.as_ref() == Some(&it.container))
    }

    /// Whether its name marks it as the etcd for Kubernetes's events.
    pub(super) fn is_for_events(&self) -> bool {
        self.file_name().contains(EVENTS)
    }

    fn file_name(&self) -> &str {
        self.name.rsplit('/').next().unwrap_or_default()
    }

    /// Orders definitions by how likely each is the host's main etcd. A manifest always runs, while
    /// a unit may only have come with the package of etcdctl.
    fn rank(&self) -> u8 {
        match self.file_name() {
            "etcd.yaml" | "etcd.yml" => 0,
            _ if self.name == STOPPED_MANIFEST => 1,
            "etcd.service" => 2,
            _ if self.is_for_events() => 4,
            _ => 3,
        }
    }
}

/// etcd's default port for clients.
pub(super) const DEFAULT_PORT: &str = "2379";

/// Returns the ports in the client URLs of some settings.
pub(super) fn client_ports(setting: impl Fn(&str) -> Option<String>) -> BTreeSet<String> {
    let lists = ["listen-client-urls", "advertise-client-urls"].into_iter().filter_map(setting);
    lists.flat_map(|urls| ports_in(&urls)).collect()
}

/// Returns the ports in a list of URLs.
pub(super) fn ports_in(urls: &str) -> BTreeSet<String> {
    let ports = urls.split(',').filter_map(|url| url.trim().trim_end_matches('/').rsplit_once(':'));
    ports
        .map(|(_, port)| port)
        .filter(|port| crate::text::is_number(port))
        .map(Into::into)
        .collect()
}

/// Returns a unit's name with its ending.
pub(super) fn with_ending(unit: &str) -> String {
    format!("{}.service", unit.strip_suffix(".service").unwrap_or(unit))
}

/// Returns the host's definitions, the main one first. `given` may name instances of a template.
pub(super) fn all(root: &Path, host: &str, given: &[String]) -> Vec<Definition> {
    let pods = manifests(root).into_iter().filter_map(|path| of_manifest(root, path));
    let units = unit_names(root, given).into_iter().filter_map(|name| of_unit(root, host, name));
    let mut all: Vec<Definition> =
        pods.chain(units).chain(docker::definitions(root)).chain(of_k3s(root)).collect();
    for definition in &mut all {
        // etcd reads nothing else if it has a configuration file.
        if let Some(Found { value: path, .. }) = definition.setting("config-file") {
            let settings = settings::of_config(&text(root, &path));
            for (_, others) in definition.sources.iter_mut().filter(|_| !settings.is_empty()) {
                others.retain(|name, _| name == "config-file");
            }
            definition.sources.insert(0, (path, settings));
        }
    }
    all.stable_sort_by_key(Definition::rank);
    let taken: BTreeSet<String> =
        all.iter().flat_map(|it| &it.sources).map(|(path, _)| path.clone()).collect();
    if let Some(main) = all.first_mut().filter(|first| !first.is_for_events()) {
        main.is_main = true;
        if main.docker.is_none() && !main.is_k3s() {
            let usual = places::usual_sources(root).into_iter();
            main.sources.extend(usual.filter(|(path, _)| !taken.contains(path)));
        }
    }
    all
}

/// Returns the etcd within k3s, if it has one.
pub(super) fn of_k3s(root: &Path) -> Option<Definition> {
    let config = rancher::moved(root, K3S_CONFIG);
    let settings = Some(settings::of_config(&text(root, &config))).filter(|it| !it.is_empty())?;
    Some(Definition {
        name: K3S_UNIT.to_owned(),
        pod: None,
        docker: None,
        is_enabled: is_enabled(root, K3S_UNIT),
        is_main: false,
        sources: vec![(config, settings)],
    })
}

fn is_enabled(root: &Path, unit: &str) -> bool {
    let link = |folder: &String| files::under_root(root, &format!("{folder}/{unit}"));
    wants_folders(root).iter().any(|folder| fs::symlink_metadata(link(folder)).is_ok())
}

fn manifests(root: &Path) -> Vec<String> {
    let in_folder = |folder: &String| {
        let names = files::names(&files::under_root(root, folder)).into_iter();
        let is_etcd = |name: &String| {
            name.starts_with("etcd") && (name.ends_with(".yaml") || name.ends_with(".yml"))
        };
        names.filter(is_etcd).map(|name| format!("{folder}/{name}")).collect::<Vec<_>>()
    };
    manifest_folders(root).iter().flat_map(in_folder).chain([STOPPED_MANIFEST.to_owned()]).collect()
}

fn of_manifest(root: &Path, path: String) -> Option<Definition> {
    let text = Some(text(root, &path)).filter(|text| !text.is_empty())?;
    let file = File::whole(Role::Manifest, &path, &text);
    let pod = PodManifest::read(0, &file);
    Some(Definition {
        pod: Some(pod.value("metadata", "name").unwrap_or_default()),
        is_enabled: true,
        is_main: false,
        docker: None,
        sources: settings::by_file(&pod.start(), &[file]),
        name: path,
    })
}

/// Returns the folders whose links start units at boot.
fn wants_folders(root: &Path) -> Vec<String> {
    let in_folder = |folder: &&str| {
        let names = files::names(&files::under_root(root, folder)).into_iter();
        let wants = names.filter(|name| name.ends_with(".wants"));
        wants.map(|name| format!("{folder}/{name}")).collect::<Vec<_>>()
    };
    UNIT_FOLDERS.iter().flat_map(in_folder).collect()
}

/// Whether a name is only a link to `etcd.service`, as Debian's `etcd2.service` is.
fn is_alias(root: &Path, name: &str) -> bool {
    let target = fs::read_link(files::under_root(root, &format!("/etc/systemd/system/{name}")));
    name != "etcd.service" && target.is_ok_and(|target| target.ends_with("etcd.service"))
}

fn unit_names(root: &Path, given: &[String]) -> BTreeSet<String> {
    let folders = UNIT_FOLDERS.iter().map(|folder| (*folder).to_owned()).chain(wants_folders(root));
    let names = folders.flat_map(|folder| files::names(&files::under_root(root, &folder)));
    let names = names.map(|name| name.strip_suffix(".d").unwrap_or(&name).to_owned());
    let is_etcd = |name: &String| {
        name.starts_with("etcd")
            && name.ends_with(".service")
            && !name.ends_with("@.service")
            && !OTHER_JOBS.iter().any(|job| name.contains(job))
            && !is_alias(root, name)
    };
    names.chain(given.iter().map(|unit| with_ending(unit))).filter(is_etcd).collect()
}

/// Returns a unit's file and its drop-ins. A masked unit's own file still tells where its data is.
fn unit_files(root: &Path, name: &str) -> Vec<File> {
    let template = name.split_once('@').map(|(prefix, _)| format!("{prefix}@.service"));
    let places: Vec<String> = std::iter::once(name)
        .chain(template.as_deref())
        .flat_map(|name| UNIT_FOLDERS.iter().map(move |folder| format!("{folder}/{name}")))
        .collect();
    let read = |role: Role, path: &str| File::whole(role, path, &text(root, path));
    let own = places.iter().map(|path| read(Role::Unit, path)).find(|it| !it.lines.is_empty());
    let drop_ins = places.iter().flat_map(|place| matching(root, &format!("{place}.d/*.conf")));
    own.into_iter().chain(drop_ins.map(|path| read(Role::DropIn, &path))).collect()
}

/// Returns the settings in the files of one of etcd's units.
pub(super) fn sources_of_unit(root: &Path, name: &str) -> Option<Vec<Source>> {
    let name = unit_names(root, &[]).take(name)?;
    Some(of_unit(root, &super::host_name(), name)?.sources)
}

fn of_unit(root: &Path, host: &str, name: String) -> Option<Definition> {
    let mut files = Some(unit_files(root, &name)).filter(|files| !files.is_empty())?;
    let unit = UnitFiles::read(&files, &name, Some(host));
    for path in unit.environment_files().iter().flat_map(|pattern| matching(root, pattern)) {
        files.push(File::whole(Role::Environment, &path, &text(root, &path)));
    }
    Some(Definition {
        pod: None,
        is_enabled: is_enabled(root, &name),
        is_main: false,
        docker: None,
        sources: settings::by_file(&unit.start(&files), &files),
        name,
    })
}
