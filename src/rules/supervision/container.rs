//! The reasons of Docker and Podman: the daemon, and a container's state, limits and restart policy.

use super::{
    Hindrance, Service, daemon,
    dependencies::missing_mount,
    limits::{MIN_REPEATED_KILLS, NO_THREAD, TIGHT_MEMORY_BYTES},
    reason::Reason,
    sandbox::{READ_ONLY, read_only_mount},
    service::is_within,
};
use crate::{
    facts::instance::{Container, ContainerState, Engine},
    text,
};

/// The exit code of a container that SIGKILL ended.
const KILLED: i64 = 137;

/// The memory that etcd's hardware guide gives a small cluster.
const USUAL_MEMORY_GIB: u64 = 8;

pub(super) fn hindrances(service: &Service<'_>) -> Vec<Hindrance> {
    let Some(container) = service.instance.container().filter(|_| !service.is_healthy()) else {
        return Vec::new();
    };
    let of_container = paused(container)
        .or_else(|| memory(container))
        .or_else(|| threads(service, container))
        .or_else(|| open_files(service, container))
        .or_else(|| read_only_mount(service))
        .or_else(|| read_only_volume(service, container))
        .or_else(|| refused(container))
        .or_else(|| broken_image(service, container))
        .or_else(|| waiting_entrypoint(service, container));
    let name = container.name.as_ref().unwrap_or(&container.id.value);
    let complete = |found: Hindrance| {
        found
            .with("own-container", name.raw())
            .marked_if("of-compose", container.compose.is_some())
            .marked_if("of-podman", container.engine == Engine::Podman)
    };
    let all = [
        missing_mount(service),
        daemon::stopped(service, container),
        of_container,
        policy(service, container),
    ];
    all.into_iter().flatten().map(complete).collect()
}

fn paused(container: &Container) -> Option<Hindrance> {
    let state = container.state.as_ref().filter(|it| it.value == ContainerState::Paused)?;
    Some(Hindrance::new(Reason::Paused, "unpause").shown_by([&state.quote]))
}

/// Docker clears `OOMKilled` and the exit code at each start, and can miss a kill with cgroup v1.
fn memory(container: &Container) -> Option<Hindrance> {
    let limit = container.memory_limit_bytes.as_ref()?;
    let restarts = container.restarts.as_ref().filter(|it| it.value >= MIN_REPEATED_KILLS);
    let killed = container.exit_code.as_ref().filter(|it| it.value == KILLED);
    let killed = killed.filter(|_| restarts.is_some() || limit.value < TIGHT_MEMORY_BYTES);
    let (reason, line) = match container.oom_killed() {
        Some(line) => (Reason::OutOfMemory, line),
        None => (Reason::KilledUnderLimit, &killed?.quote),
    };
    let doubled_gib = limit.value.div_ceil(1 << 29);
    let found = Hindrance::new(reason, "container-memory")
        .with("directive", &text::bytes(limit.value))
        .with("new-memory", &format!("{}g", doubled_gib.max(USUAL_MEMORY_GIB)));
    Some(found.shown_by([line, &limit.quote]).inferred_if(reason == Reason::KilledUnderLimit))
}

fn threads(service: &Service<'_>, container: &Container) -> Option<Hindrance> {
    let limit = container.fields.get("HostConfig.PidsLimit")?;
    let number = limit.value.raw().parse::<u64>().ok().filter(|number| *number > 0)?;
    let found = Hindrance::new(Reason::Threads, "container-threads")
        .with("directive", &format!("--pids-limit={number}"));
    Some(found.shown_by([&limit.quote]).logged(Some(service.error(NO_THREAD)?)))
}

fn read_only_volume(service: &Service<'_>, container: &Container) -> Option<Hindrance> {
    let (data, line) = (service.data_dir()?, service.error(&[READ_ONLY])?);
    let above = container.volumes.iter().filter(|it| is_within(data, it.inside.raw()));
    let found = match above.max_by_key(|it| it.inside.raw().len()) {
        Some(volume) if volume.is_read_only => {
            let source = volume.name.as_ref().or(volume.on_host.as_ref())?.raw();
            Hindrance::new(Reason::ReadOnlyVolume, "new-container")
                .with("container-option", &format!("--volume={source}:{}:rw", volume.inside.raw()))
                .shown_by([&volume.quote])
        }
        Some(_) => return None,
        None => {
            let root = container.fields.get("HostConfig.ReadonlyRootfs");
            let root = root.filter(|it| it.value.raw() == "true")?;
            Hindrance::new(Reason::ReadOnlyVolume, "inspect-container").shown_by([&root.quote])
        }
    };
    Some(found.with("wanted-path", data).logged(Some(line)))
}

fn open_files(service: &Service<'_>, container: &Container) -> Option<Hindrance> {
    let line = service.error(&["file descriptor limit"])?;
    let (field, _) = container.fields.iter().find(|(_, it)| it.value.raw() == "nofile")?;
    let limit = container.fields.get(&field.replace(".Name", ".Soft"))?;
    let found = Hindrance::new(Reason::OpenFiles, "new-container")
        .with("directive", &format!("--ulimit nofile={}", limit.value.raw()))
        .with("container-option", "--ulimit=nofile=65536");
    Some(found.shown_by([&limit.quote]).logged(Some(line)))
}

/// Returns the engine's own error. Go puts the cause last.
fn refused(container: &Container) -> Option<Hindrance> {
    const CLAUSES: usize = 3;
    let message = container.message.as_ref().filter(|_| !container.is(ContainerState::Running))?;
    let error = message.value.raw().trim_end_matches(": unknown").trim_end_matches('.');
    let cause = error.rmatch_indices(": ").nth(CLAUSES - 1).and_then(|(at, _)| error.get(at + 2..));
    let found = Hindrance::new(Reason::ContainerRefused, "inspect-container");
    Some(found.with("engine-error", cause.unwrap_or(error)).shown_by([&message.quote]))
}

fn broken_image(service: &Service<'_>, container: &Container) -> Option<Hindrance> {
    let (signal, line) =
        container.crash().filter(|_| service.is_down() && service.last_words().is_none())?;
    let found = Hindrance::new(Reason::ImageCrash, "other-image").with("exit-status", signal);
    Some(found.shown_by([line]).inferred_if(true))
}

/// Returns a container that runs another program, on a host that has no process of etcd.
fn waiting_entrypoint(service: &Service<'_>, container: &Container) -> Option<Hindrance> {
    let state = container.state.as_ref().filter(|it| it.value == ContainerState::Running)?;
    let program = container.fields.get("Path").filter(|it| !it.value.raw().ends_with("etcd"))?;
    let absent = service.facts.member(service.instance.member?)?.not_running.as_ref()?;
    let found = Hindrance::new(Reason::AwaitedEntrypoint, "await-entrypoint")
        .with("wanted-path", program.value.raw())
        .shown_by([&state.quote, &program.quote, absent]);
    // A container that is being restarted passes through this state at each turn.
    service.last_words().is_none().then_some(found)
}

fn policy(service: &Service<'_>, container: &Container) -> Option<Hindrance> {
    let is_stopped = service.is_down() && !container.is(ContainerState::Restarting);
    let has_unit = container.fields.contains_key("Config.Labels.PODMAN_SYSTEMD_UNIT");
    let policy = container.restart_policy.as_ref().filter(|_| is_stopped && !has_unit)?;
    let found = Hindrance::new(Reason::RestartPolicy, "restart-policy");
    matches!(policy.value.raw(), "no" | "on-failure")
        .then(|| found.with("policy", policy.value.raw()).shown_by([&policy.quote]))
}
