//! Starts that fail before etcd runs: in the setup of its process, or in another command of the unit.

use super::{
    Hindrance, Service,
    guards::{is_disk_tool, may_supply_data},
    hindrance::program_of,
    reason::Reason,
    sandbox::{hider_of, paths_of},
    service::{is_within, last_of},
};
use crate::{
    catalog::msg,
    facts::instance::{Directive, Exit, FileState, Role, Unit},
};

const EXEC: u32 = 203;
const NAMESPACE: u32 = 226;

/// "Process Exit Codes" of `systemd.exec(5)`: the status, its name, and the beginnings of the
/// directives that the failed step applies.
const STATUSES: &[(u32, &str, &str)] = &[
    (200, "CHDIR", "WorkingDirectory"),
    (201, "NICE", "Nice"),
    (202, "FDS", ""),
    (EXEC, "EXEC", ""),
    (204, "MEMORY", "LimitAS LimitDATA MemoryMax MemoryLimit"),
    (205, "LIMITS", "Limit"),
    (206, "OOM_ADJUST", "OOMScoreAdjust"),
    (207, "SIGNAL_MASK", ""),
    (208, "STDIN", "StandardInput"),
    (209, "STDOUT", "StandardOutput"),
    (210, "CHROOT", "RootDirectory RootImage"),
    (211, "IOPRIO", "IOScheduling"),
    (212, "TIMERSLACK", "TimerSlackNSec"),
    (213, "SECUREBITS", "SecureBits"),
    (214, "SETSCHEDULER", "CPUSchedulingPolicy"),
    (215, "CPUAFFINITY", "CPUAffinity"),
    (216, "GROUP", "Group SupplementaryGroups"),
    (217, "USER", "User PrivateUsers"),
    (218, "CAPABILITIES", "CapabilityBoundingSet AmbientCapabilities"),
    (219, "CGROUP", "Slice"),
    (220, "SETSID", ""),
    (221, "CONFIRM", ""),
    (222, "STDERR", "StandardError"),
    (224, "PAM", "PAMName"),
    (225, "NETWORK", "PrivateNetwork NetworkNamespacePath"),
    (NAMESPACE, "NAMESPACE", "Protect Private Bind TemporaryFileSystem RootDirectory"),
    (227, "NO_NEW_PRIVILEGES", "NoNewPrivileges"),
    (228, "SECCOMP", "SystemCall"),
    (229, "SELINUX_CONTEXT", "SELinuxContext"),
    (230, "PERSONALITY", "Personality"),
    (231, "APPARMOR", "AppArmorProfile"),
    (232, "ADDRESS_FAMILIES", "RestrictAddressFamilies"),
    (233, "RUNTIME_DIRECTORY", "RuntimeDirectory"),
    (235, "CHOWN", ""),
    (236, "SMACK_PROCESS_LABEL", "SmackProcessLabel"),
    (237, "KEYRING", "KeyringMode"),
    (238, "STATE_DIRECTORY", "StateDirectory"),
    (239, "CACHE_DIRECTORY", "CacheDirectory"),
    (240, "LOGS_DIRECTORY", "LogsDirectory"),
    (241, "CONFIGURATION_DIRECTORY", "ConfigurationDirectory"),
    (242, "NUMA_POLICY", "NUMAPolicy"),
    (243, "CREDENTIALS", "LoadCredential"),
    (244, "BPF", "RestrictFileSystems"),
    (245, "KSM", "MemoryKSM"),
];

pub(super) fn failure(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    if !service.is_down() {
        return None;
    }
    missing_environment(service, unit)
        .or_else(|| other_command(service, unit))
        .or_else(|| failed_step(service, unit))
}

/// Returns a program that was executed, and ended as etcd never does.
pub(super) fn broken_program(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let (exit, line) = service.exit().filter(|_| service.is_down())?;
    let command = unit.directive("ExecStart")?;
    let crash = |signal: &str| {
        Hindrance::new(Reason::ProgramCrash, "reinstall").with("exit-status", signal)
    };
    let found = match exit {
        // Once Go's runtime is up, it catches these signals and exits with status 2.
        Exit::Signal(4) => crash("SIGILL"),
        Exit::Signal(7) => crash("SIGBUS"),
        Exit::Signal(11) => crash("SIGSEGV"),
        // A shell, the dynamic loader and `docker run` all use these two.
        Exit::Status(status @ (126 | 127)) => Hindrance::new(Reason::NoCommand, "mend-script")
            .with("exit-status", &status.to_string())
            .with("has-output", ""),
        _ => return None,
    };
    let found = found.caused_by(command).with("wanted-path", program_of(command));
    Some(found.shown_by([line]).inferred_if(matches!(exit, Exit::Signal(_))))
}

/// Returns an environment file that is missing, and has no `-` to allow that.
fn missing_environment(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let files = service.instance.files_of(Role::Environment);
    let (file, directive) = files.filter(|it| it.state == FileState::Missing).find_map(|file| {
        Some((file, unit.directives_named("EnvironmentFile").find(|it| it.value == file.path)?))
    })?;
    let has_addresses = service.instance.next_start.get("listen-client-urls").is_some();
    let cure = if has_addresses && service.finds_its_data() { "remove" } else { "restore-file" };
    let found = Hindrance::new(Reason::NoEnvironment, cure).caused_by(directive);
    let lines = [&file.quote].into_iter().chain(service.result("resources"));
    Some(found.with("wanted-path", file.path.raw()).shown_by(lines))
}

/// Whether an end is that of a step which all commands of a unit share.
fn is_of_setup(exit: Exit) -> bool {
    exit != Exit::Status(EXEC) && STATUSES.iter().any(|row| exit == Exit::Status(row.0))
}

fn other_command(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let mut failed = unit.runs.iter().filter(|run| !run.may_fail && run.exit != Exit::Status(0));
    let run = failed.find(|run| match run.directive.raw() {
        "ExecCondition" | "ExecStartPre" => !is_of_setup(run.exit),
        // A check after the start also fails if etcd itself has failed.
        "ExecStartPost" => !matches!(service.exit(), Some((Exit::Status(1..), _))),
        _ => false,
    })?;
    let named = unit.directives_named(run.directive.raw());
    let commands: Vec<&Directive> = named
        .filter(|it| {
            !it.value.raw().starts_with('-') && run.program.raw().ends_with(program_of(it))
        })
        .collect();
    // Several commands may share a shell, and those before the failed one have succeeded.
    let alike = unit.runs.iter().filter(|it| it.directive == run.directive && !it.may_fail);
    let passed = alike.filter(|it| it.program == run.program && it.exit == Exit::Status(0)).count();
    let cure = if is_disk_tool(run.program.raw()) {
        "meet-condition"
    } else if service.finds_its_data() {
        "remove-guard"
    } else {
        "edit"
    };
    let found = Hindrance::new(Reason::OtherCommand, cure).caused_by(*commands.get(passed)?);
    Some(found.with("has-output", "").shown_by([&run.quote]))
}

fn failed_step(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let earlier = unit.runs.iter().find(|run| !run.may_fail && is_of_setup(run.exit));
    let earlier = earlier.filter(|_| service.result("exit-code").is_some());
    let (exit, line) = earlier.map(|run| (run.exit, &run.quote)).or_else(|| service.exit())?;
    let &(status, name, beginnings) = STATUSES.iter().find(|row| exit == Exit::Status(row.0))?;
    let is_applied = |it: &&Directive| {
        let name = it.name.raw();
        name != "BindsTo" && beginnings.split_whitespace().any(|start| name.starts_with(start))
    };
    let suspects: Vec<&Directive> = unit.directives.iter().filter(is_applied).collect();
    let of_suspects = || {
        let last = *suspects.last()?;
        let cure = if can_do_without(service, unit, last) { "remove" } else { "edit" };
        let found = Hindrance::new(Reason::Setup, cure).caused_by(last);
        Some(found.inferred_if(suspects.iter().any(|other| other.name != last.name)))
    };
    let found = match status {
        EXEC => program(service, unit),
        NAMESPACE => missing_path(service, unit).or_else(of_suspects),
        _ => of_suspects(),
    };
    // Without the unit's files, the journal's own line says more.
    let is_logged = service.facts.sightings(msg::SYSTEMD_SPAWN_FAILED).next().is_some();
    let found = found.or_else(|| (!is_logged).then(|| Hindrance::new(Reason::Setup, "verify")))?;
    let found = found.with("exit-status", &format!("{status}/{name}"));
    Some(found.with("own-unit", unit.name.raw()).shown_by([line]))
}

/// Whether etcd keeps its data and an unprivileged user if a directive is removed.
fn can_do_without(service: &Service<'_>, unit: &Unit, directive: &Directive) -> bool {
    match directive.name.raw() {
        "User" => unit.directives_named("User").any(|other| other.value != directive.value),
        "BindPaths" | "BindReadOnlyPaths" if may_supply_data(service, directive) => false,
        "WorkingDirectory" | "StateDirectory" | "RootDirectory" | "RootImage" | "BindPaths" => {
            service.finds_its_data()
        }
        _ => true,
    }
}

fn program(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let command = unit.directive("ExecStart")?;
    let path = program_of(command);
    let forbidden = last_of(unit, &["NoExecPaths"])
        .filter(|it| paths_of(it).any(|folder| is_within(path, folder)));
    let found = if let Some(directive) = hider_of(unit, path).or(forbidden) {
        Hindrance::removing(Reason::HiddenPath, directive)
    } else if let Some(line) = service.error(&[format!("{path}: Permission denied").as_str()]) {
        Hindrance::new(Reason::ProgramDenied, "allow-program").caused_by(command).logged(Some(line))
    } else {
        let line = service.error(&[format!("{path}: ").as_str()]);
        let found = Hindrance::new(Reason::NoProgram, "find-program").caused_by(command);
        found.logged(line)
    };
    Some(found.with("wanted-path", path))
}

/// Returns the list of the sandbox that has a path which must exist, and is not known to.
fn missing_path(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let is_doubtful = |path: &str| {
        path.starts_with('/') && service.data_dir().is_none_or(|data| !is_within(data, path))
    };
    let lists = unit.directives.iter().filter(|it| {
        ["ReadWrite", "ReadOnly", "Inaccessible"].iter().any(|name| it.name.raw().starts_with(name))
    });
    let lists: Vec<&Directive> =
        lists.filter(|it| it.value.raw().split_whitespace().any(is_doubtful)).collect();
    let line = service.error(&["Failed to set up mount namespacing: "]);
    let error = line.map_or("", |line| line.quote.excerpt().raw());
    let named =
        lists.iter().find(|it| paths_of(it).any(|path| error.contains(&format!("{path}:"))));
    let list = *named.or(lists.last().filter(|_| !error.contains(": /")))?;
    let cure = if list.place.line.is_some() { "optional-paths" } else { "edit" };
    let found = Hindrance::new(Reason::Setup, cure).caused_by(list);
    Some(found.logged(line).inferred_if(named.is_none()))
}
