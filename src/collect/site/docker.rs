//! Reads Docker's own records of the containers that run etcd. They also show stopped containers,
//! and need no daemon.

use std::{cmp::Reverse, collections::BTreeMap, fs, os::unix::fs::MetadataExt, path::Path};

use serde_json::Value;

use super::{
    Container, DOCKER_CONTAINERS, Engine, PATH_SETTINGS,
    container::id,
    definitions::Definition,
    files,
    mounts::{below, joined},
    places::text,
    process, settings,
    volumes::Volume,
};
use crate::sort::StableSort;

/// A container in Docker's records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Record {
    pub container: Container,
    /// Whether its ports are those of the host.
    pub is_on_host_network: bool,
    /// The host's folder for each mount point. A tmpfs has an empty one.
    mounts: BTreeMap<String, String>,
}

impl Record {
    /// Returns the volume for a path in the container.
    pub(super) fn holding(&self, inside: &str) -> Volume {
        let above = self.mounts.iter().filter_map(|(at, from)| Some((below(at, inside)?, from)));
        match above.min_by_key(|(rest, _)| rest.len()) {
            Some((rest, from)) if from.starts_with('/') => Volume::OnHost(joined(from, rest)),
            Some(_) => Volume::Unknown,
            None => Volume::None,
        }
    }
}

/// Returns the containers with the program etcd: first the one called `etcd`, then the one whose
/// state changed last.
pub(super) fn definitions(root: &Path) -> Vec<Definition> {
    let names = files::names(&files::under_root(root, DOCKER_CONTAINERS));
    let mut all: Vec<_> = names.iter().filter_map(|name| read(root, name)).collect();
    all.stable_sort_by_key(|(changed, it)| (it.name != "etcd", Reverse(*changed)));
    all.into_iter().map(|(_, definition)| definition).collect()
}

fn string<'v>(value: &'v Value, pointer: &str) -> &'v str {
    value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

fn strings<'v>(value: &'v Value, pointer: &str) -> Vec<&'v str> {
    let items = value.pointer(pointer).and_then(Value::as_array);
    items.into_iter().flatten().filter_map(Value::as_str).collect()
}

fn runs_member(config: &Value) -> bool {
    let is_proxy = process::NON_MEMBER_SUBCOMMANDS.contains(&string(config, "/Args/0"));
    string(config, "/Path").rsplit('/').next() == Some("etcd") && !is_proxy
}

/// Returns the time at which a container's state changed last, and its definition.
fn read(root: &Path, full_id: &str) -> Option<(i64, Definition)> {
    let json = |path: &str| serde_json::from_str::<Value>(&text(root, path)).unwrap_or_default();
    let path = format!("{DOCKER_CONTAINERS}/{full_id}/config.v2.json");
    let (config, id) = (Some(json(&path)).filter(runs_member)?, id(full_id)?);
    let name = string(&config, "/Name").strip_prefix('/').unwrap_or(&id).to_owned();
    // The kubelet's containers are defined by their manifests.
    if name.starts_with("k8s_") {
        return None;
    }
    let host = json(&format!("{DOCKER_CONTAINERS}/{full_id}/hostconfig.json"));
    let mounts = config.get("MountPoints").and_then(Value::as_object).into_iter().flatten();
    let record = Record {
        container: Container { engine: Engine::Docker, id },
        is_on_host_network: string(&host, "/NetworkMode") == "host",
        mounts: mounts.map(|(at, it)| (at.clone(), string(it, "/Source").to_owned())).collect(),
    };
    let mut settings =
        settings::of_process(&strings(&config, "/Args"), &strings(&config, "/Config/Env"));
    for file in PATH_SETTINGS.iter().filter(|name| name.ends_with("-file")) {
        if let Some(Volume::OnHost(path)) = settings.get(*file).map(|it| record.holding(it)) {
            settings.insert((*file).to_owned(), path);
        }
    }
    let definition = Definition {
        pod: None,
        is_enabled: !matches!(string(&host, "/RestartPolicy/Name"), "" | "no"),
        is_main: false,
        sources: vec![(format!("container/{name}"), settings)],
        docker: Some(record),
        name,
    };
    Some((fs::metadata(files::under_root(root, &path)).ok()?.mtime(), definition))
}
