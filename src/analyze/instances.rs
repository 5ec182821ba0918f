//! Builds the rows about how each etcd is run.

use jiff::SignedDuration;

use crate::{
    diagnosis::{InstanceRow, SettingRow},
    facts::{
        DataPlace, Facts,
        instance::{ContainerState, Exit, Instance, Setting, Settings, Supervisor, Unit, Unused},
    },
    sort::StableSort,
    text::Untrusted,
};

/// Returns a row for each instance that a collection describes. Pasted files are left out, since
/// no redaction has seen them.
pub(super) fn instances(facts: &Facts) -> Vec<InstanceRow> {
    let collected = facts.instances.iter().filter(|instance| instance.is_collected);
    let mut rows: Vec<InstanceRow> = collected.filter_map(|it| row(facts, it)).collect();
    rows.stable_sort_by(|one, other| one.member.cmp(&other.member));
    rows
}

fn row(facts: &Facts, instance: &Instance) -> Option<InstanceRow> {
    let place = instance.member.and_then(|at| facts.data_place(at));
    let data_dir = place.and_then(|place| place.on_host.as_ref().or(place.named.as_ref()));
    let (supervisor, is_unit) = match instance.supervisor? {
        Supervisor::Systemd => ("systemd", true),
        Supervisor::K3s => ("k3s", true),
        Supervisor::Rke2 => ("rke2", instance.container().is_none()),
        Supervisor::Kubelet => ("kubelet", false),
        Supervisor::Docker => ("docker", false),
        Supervisor::Podman => ("podman", false),
    };
    let mut row = InstanceRow {
        member: instance.member.map(|at| facts.key(at)).or_else(|| instance.host.clone())?,
        supervisor,
        defined_by: Vec::new(),
        state: None,
        reason: None,
        exit_code: None,
        autostart: None,
        restarts: instance.restarts().map(|count| count.value),
        memory_limit_bytes: instance.memory_limit_bytes().map(|limit| limit.value),
        memory_peak_bytes: instance.cgroup.peak_bytes.as_ref().map(|peak| peak.value),
        oom_kills: instance.cgroup.oom_kills.as_ref().map(|kills| kills.value),
        cpu_limit_millis: None,
        data_dir: data_dir.map(|path| path.value.clone()),
        data_risk: place.and_then(data_risk),
        needs_reload: false,
        is_complete: instance.next_start.is_complete,
        settings: settings(instance),
    };
    match instance.unit.as_ref().filter(|_| is_unit) {
        Some(unit) => add_unit(&mut row, unit),
        None => add_container(&mut row, instance),
    }
    Some(row)
}

fn data_risk(place: &DataPlace) -> Option<&'static str> {
    let risks = [
        ("container", place.in_container_layer.is_some()),
        ("not-mounted", place.missing_mount.is_some()),
        ("tmpfs", place.on_tmpfs.is_some()),
    ];
    risks.into_iter().find(|(_, applies)| *applies).map(|(name, _)| name)
}

fn add_unit(row: &mut InstanceRow, unit: &Unit) {
    row.defined_by.push(unit.name.clone());
    row.state = unit.value("ActiveState").map(|state| {
        let load = unit.value("LoadState").filter(|load| *load != "loaded");
        match load.or(unit.value("SubState")).filter(|detail| *detail != state) {
            Some(detail) => Untrusted::new(format!("{state} ({detail})")),
            None => Untrusted::from(state),
        }
    });
    row.reason = unit.value("Result").filter(|result| *result != "success").map(Untrusted::from);
    row.exit_code =
        unit.main_exit().filter(|_| row.reason.is_some()).map(|exit| match exit.value {
            Exit::Status(status) => i64::from(status),
            Exit::Signal(signal) => 128 + i64::from(signal),
        });
    row.autostart = unit.value("UnitFileState").map(Untrusted::from);
    let quota = unit.value("CPUQuotaPerSecUSec").and_then(|it| it.parse::<SignedDuration>().ok());
    row.cpu_limit_millis = quota.and_then(|quota| u64::try_from(quota.as_millis()).ok());
    row.needs_reload = unit.needs_reload().is_some();
}

fn add_container(row: &mut InstanceRow, instance: &Instance) {
    let manifests = instance.pod.iter().flat_map(|pod| &pod.manifests);
    row.defined_by = manifests.map(|manifest| manifest.file.path.clone()).collect();
    let Some(container) = instance.container() else { return };
    if row.defined_by.is_empty() {
        row.defined_by.extend(container.name.clone());
    }
    row.state = container.state.as_ref().map(|state| {
        Untrusted::from(match state.value {
            ContainerState::Created => "created",
            ContainerState::Running => "running",
            ContainerState::Paused => "paused",
            ContainerState::Restarting => "restarting",
            ContainerState::Exited => "exited",
        })
    });
    if let Some(ended) = instance.containers.iter().find(|it| it.exit_code.is_some()) {
        row.reason = ended.reason.as_ref().map(|reason| reason.value.clone());
        row.exit_code = ended.exit_code.as_ref().map(|code| code.value);
    }
    row.autostart = container.restart_policy.as_ref().map(|policy| policy.value.clone());
    row.cpu_limit_millis = container.cpu_limit_millis.as_ref().map(|limit| limit.value);
}

/// Whether other settings are known to lack this one, or to give it another value.
fn differs(setting: &Setting, others: &Settings) -> bool {
    match others.get(setting.flag.raw()) {
        Some(other) => setting.value.iter().zip(&other.value).any(|(own, its)| own != its),
        None => others.is_complete,
    }
}

fn settings(instance: &Instance) -> Vec<SettingRow> {
    let (next, running) = (&instance.next_start, &instance.running);
    let row = |setting: &Setting, note: Option<&'static str>| SettingRow {
        flag: setting.flag.clone(),
        // Reports are passed on more widely than bundles.
        value: setting.value.clone().filter(|_| !setting.flag.raw().contains("token")),
        file: setting.place.as_ref().map(|place| place.path.clone()),
        line: setting.place.as_ref().and_then(|place| place.line),
        note,
    };
    let effective =
        next.effective.iter().map(|it| row(it, differs(it, running).then_some("next-start")));
    let outdated = running.effective.iter().filter(|it| differs(it, next));
    let unused = next.unused.iter().map(|(why, setting)| {
        let note = match why {
            Unused::Overridden => "overridden",
            Unused::ShadowedByFlag => "shadowed",
            Unused::ConfigFile => "config-file",
            Unused::Exported => "exported",
        };
        row(setting, Some(note))
    });
    let mut rows: Vec<SettingRow> =
        effective.chain(unused).chain(outdated.map(|it| row(it, Some("running-only")))).collect();
    // Only the process shows the settings that k3s generates, or that a wrapper adds.
    let is_unlisted = |it: &&Setting| !next.is_complete && next.get(it.flag.raw()).is_none();
    rows.extend(running.effective.iter().filter(is_unlisted).map(|it| row(it, None)));
    rows.stable_sort_by_key(|row| (row.file.is_none(), row.file.clone(), row.line));
    rows
}
