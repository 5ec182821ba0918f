//! Builds containers from the fields of `crictl inspect`, `docker inspect` and `podman inspect`.

use std::{cmp::Reverse, collections::BTreeMap, str::FromStr};

use jiff::Timestamp;

use super::known;
use crate::{
    definition::yaml::is_item_of,
    facts::{
        Known,
        instance::{Compose, Container, ContainerState, Engine, PublishedPort, Volume},
    },
    parse::host::properties::Property,
    sort::StableSort,
    text::Untrusted,
};

/// The maximum number of containers of an instance. A collection has up to three.
const MAX_CONTAINERS: usize = 8;

/// The kernel's default period for CPU quotas.
const CPU_PERIOD_US: u64 = 100_000;

/// Returns the containers, the newest first. The attempts begin anew with each pod.
pub(super) fn all(blocks: &[&Vec<Property>]) -> Vec<Container> {
    let mut all: Vec<Container> =
        blocks.iter().take(MAX_CONTAINERS).filter_map(|block| read(block)).collect();
    all.stable_sort_by_key(|it| {
        let created = Fields(&it.fields).time(&["status.createdAt", "Created"]);
        let time = created.as_ref().or(it.started.as_ref()).map(|time| time.value);
        Reverse((time, it.restarts.as_ref().map(|count| count.value)))
    });
    all
}

/// Returns a container's variables. Those of a pod are not collected from its runtime.
pub(super) fn variables(container: &Container) -> Option<Vec<Known<Untrusted>>> {
    (container.engine != Engine::Cri).then(|| Fields(&container.fields).list("Config.Env"))
}

/// Returns the path of a field in `docker inspect`. Docker's own files differ from it.
fn as_inspected(name: &str) -> String {
    const TOP: &[&str] = &[
        "Args",
        "Config",
        "Created",
        "HasBeenManuallyStopped",
        "HostConfig",
        "MountPoints",
        "Name",
        "Path",
        "RestartCount",
        "State",
    ];
    match name.split('.').next().unwrap_or(name) {
        "ID" => "Id".to_owned(),
        top if TOP.contains(&top) => name.to_owned(),
        _ => format!("HostConfig.{name}"),
    }
}

fn read(block: &[Property]) -> Option<Container> {
    let is_stored = block.iter().any(|(name, _)| name == "ID");
    let path = |name: &str| if is_stored { as_inspected(name) } else { name.to_owned() };
    let all: BTreeMap<_, _> = block.iter().map(|(name, it)| (path(name), known(it))).collect();
    let fields = Fields(&all);
    let name = fields.text("Name");
    let engine = match name {
        _ if all.keys().any(|key| key.starts_with("status.")) => Engine::Cri,
        // Only Docker puts a slash before the name.
        Some(name) if !name.starts_with('/') => Engine::Podman,
        _ => Engine::Docker,
    };
    let state = fields.state();
    let is_alive = state
        .as_ref()
        .is_some_and(|it| matches!(it.value, ContainerState::Running | ContainerState::Paused));
    let oom_kill = fields.get(&["State.OOMKilled"]).filter(|it| it.value == "true");
    let oom_kill = oom_kill.map(|it| Known { value: "OOMKilled".into(), quote: it.quote });
    let mut command = fields.list("info.runtimeSpec.process.args");
    command.extend(fields.get(&["Path"]).into_iter().chain(fields.list("Args")));
    Some(Container {
        engine,
        id: fields.get(&["status.id", "Id"])?,
        name: name.map(|name| name.trim_start_matches('/').into()),
        image: fields.get(&["status.image.image", "Config.Image"]),
        state,
        exit_code: fields.parsed(&["status.exitCode", "State.ExitCode"]).filter(|_| !is_alive),
        reason: fields.get(&["status.reason"]).or(oom_kill),
        message: fields.get(&["status.message", "State.Error"]),
        started: fields.time(&["status.startedAt", "State.StartedAt"]),
        finished: fields.time(&["status.finishedAt", "State.FinishedAt"]),
        restarts: fields.parsed(&["status.metadata.attempt", "RestartCount"]),
        restart_policy: fields.get(&["HostConfig.RestartPolicy.Name"]),
        memory_limit_bytes: fields.limit(&[
            "status.resources.linux.memoryLimitInBytes",
            "info.runtimeSpec.linux.resources.memory.limit",
            "HostConfig.Memory",
        ]),
        cpu_limit_millis: fields.cpu_limit_millis(),
        network_mode: fields.get(&["HostConfig.NetworkMode"]),
        command,
        volumes: all.iter().filter_map(|(path, it)| fields.volume(path, it)).collect(),
        ports: all.keys().filter_map(|path| fields.port(path)).collect(),
        compose: fields.compose(),
        fields: all,
    })
}

/// The fields of a container. The engines name one thing by different paths.
#[derive(Clone, Copy)]
struct Fields<'f>(&'f BTreeMap<String, Known<Untrusted>>);

impl<'f> Fields<'f> {
    fn text(self, path: &str) -> Option<&'f str> {
        self.0.get(path).map(|known| known.value.raw()).filter(|text| !text.is_empty())
    }

    fn get(self, paths: &[&str]) -> Option<Known<Untrusted>> {
        paths.iter().find_map(|path| self.0.get(*path).filter(|it| !it.value.is_empty())).cloned()
    }

    fn parsed<T: FromStr>(self, paths: &[&str]) -> Option<Known<T>> {
        let Known { value, quote } = self.get(paths)?;
        Some(Known { value: value.raw().parse().ok()?, quote })
    }

    fn limit(self, paths: &[&str]) -> Option<Known<u64>> {
        paths.iter().find_map(|path| self.parsed::<u64>(&[*path]).filter(|limit| limit.value > 0))
    }

    /// For "never", the engines print the year 1 or 1970.
    fn time(self, paths: &[&str]) -> Option<Known<Timestamp>> {
        self.parsed::<Timestamp>(paths).filter(|time| time.value.as_second() > 0)
    }

    fn list(self, list: &str) -> Vec<Known<Untrusted>> {
        let mut items: Vec<_> = self.0.iter().filter(|(path, _)| is_item_of(list, path)).collect();
        // The paths are sorted as text, in which 10 comes before 2.
        items.stable_sort_by_key(|(path, _)| path.len());
        items.into_iter().map(|(_, item)| item.clone()).collect()
    }

    fn state(self) -> Option<Known<ContainerState>> {
        let Known { value, quote } = self.get(&["status.state", "State.Status"])?;
        let value = match value.raw() {
            "CONTAINER_CREATED" | "created" | "configured" => ContainerState::Created,
            "CONTAINER_RUNNING" | "running" => ContainerState::Running,
            "CONTAINER_EXITED" | "exited" | "stopped" | "dead" => ContainerState::Exited,
            "paused" => ContainerState::Paused,
            "restarting" => ContainerState::Restarting,
            _ => return None,
        };
        Some(Known { value, quote })
    }

    fn cpu_limit_millis(self) -> Option<Known<u64>> {
        if let Some(nanos) = self.limit(&["HostConfig.NanoCpus"]) {
            return Some(Known { value: nanos.value / 1_000_000, ..nanos });
        }
        let quota = self.limit(&["status.resources.linux.cpuQuota", "HostConfig.CpuQuota"])?;
        let period = self.limit(&["status.resources.linux.cpuPeriod", "HostConfig.CpuPeriod"]);
        let period_us = period.map_or(CPU_PERIOD_US, |period| period.value);
        Some(Known { value: quota.value.saturating_mul(1000) / period_us, ..quota })
    }

    /// Returns the volume whose path in the container this field gives.
    fn volume(self, path: &str, field: &Known<Untrusted>) -> Option<Volume> {
        let tmpfs = path.strip_prefix("HostConfig.Tmpfs.");
        let item = path.strip_suffix(".Destination").or(path.strip_suffix(".containerPath"));
        let item = item.or(tmpfs)?;
        let text = |key: &str| self.text(&format!("{item}.{key}"));
        let source = self.get(&[&format!("{item}.Source"), &format!("{item}.hostPath")]);
        Some(Volume {
            kind: tmpfs.map(|_| "tmpfs").or(text("Type")).unwrap_or("bind").into(),
            name: text("Name").map(Untrusted::from),
            inside: tmpfs.unwrap_or(field.value.raw()).into(),
            is_read_only: text("RW") == Some("false") || text("readonly") == Some("true"),
            place: None,
            quote: source.as_ref().unwrap_or(field).quote.clone(),
            on_host: source.map(|source| source.value),
        })
    }

    /// Parses `HostConfig.PortBindings.2379/tcp.0.HostPort`.
    fn port(self, path: &str) -> Option<PublishedPort> {
        let item = path.strip_suffix(".HostPort")?;
        let (inside, _) = item.strip_prefix("HostConfig.PortBindings.")?.split_once("/tcp")?;
        let Known { value: on_host, quote } = self.parsed::<u16>(&[path])?;
        let host_address = self.text(&format!("{item}.HostIp")).map(Untrusted::from);
        Some(PublishedPort { inside: inside.parse().ok()?, host_address, on_host, quote })
    }

    fn compose(self) -> Option<Compose> {
        let label = |name: &str| self.text(&format!("Config.Labels.com.docker.compose.{name}"));
        // Compose 1 names the files from its working directory.
        let absolute = |file: &str| match label("project.working_dir") {
            Some(folder) if !file.starts_with('/') => Untrusted::new(format!("{folder}/{file}")),
            _ => Untrusted::from(file),
        };
        let files = label("project.config_files").into_iter().flat_map(|list| list.split(','));
        Some(Compose {
            project: label("project")?.into(),
            service: label("service")?.into(),
            files: files.take(MAX_COMPOSE_FILES).map(absolute).collect(),
        })
    }
}

/// The maximum number of files of a project of Compose.
const MAX_COMPOSE_FILES: usize = 16;
