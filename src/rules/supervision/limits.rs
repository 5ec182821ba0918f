//! The limits of a unit that end etcd or slow it down (`systemd.resource-control(5)`, `setrlimit(2)`).

use super::{Hindrance, Service, reason::Reason, service::last_of};
use crate::{
    catalog::msg,
    diagnosis::Code,
    facts::instance::{Directive, Unit},
    text,
};

const SIGKILL: u32 = 9;

/// A single kill is put down to a memory limit only below this. etcd's hardware guide gives the
/// smallest cluster 8 GB, and an idle member needs some tens of MB.
pub(super) const TIGHT_MEMORY_BYTES: u64 = 128 << 20;

/// This many kills are not the work of a person.
pub(super) const MIN_REPEATED_KILLS: u64 = 3;

/// The errors of the Go runtime at a limit of threads, with and without cgo.
pub(super) const NO_THREAD: &[&str] =
    &["pthread_create failed", "create new OS thread", "newosproc"];

/// A limit at which etcd exits with an error.
struct Limit {
    directives: &'static [&'static str],
    errors: &'static [&'static str],
    /// The value below which no start succeeds.
    least: u64,
    reason: Reason,
}

const LIMITS: [Limit; 4] = [
    // The Go runtime starts five threads before etcd's own code runs.
    Limit {
        directives: &["TasksMax", "LimitNPROC"],
        errors: NO_THREAD,
        least: 6,
        reason: Reason::Threads,
    },
    // `reservedInternalFDNum` in `embed/etcd.go`.
    Limit {
        directives: &["LimitNOFILE"],
        errors: &["file descriptor limit"],
        least: 151,
        reason: Reason::OpenFiles,
    },
    // `SegmentSizeBytes` in `wal/wal.go`.
    Limit {
        directives: &["LimitFSIZE"],
        errors: &["file too large"],
        least: 64_000_000,
        reason: Reason::FileSize,
    },
    // etcd maps at least its quota, 2 GiB by default (`newBackend` in `backend.go`).
    Limit {
        directives: &["LimitAS", "LimitDATA"],
        errors: &[
            "cannot allocate memory",
            "out of memory",
            "failed to reserve",
            "pthread_create failed",
        ],
        least: 2 << 30,
        reason: Reason::AddressSpace,
    },
];

fn lifting(reason: Reason, limit: &Directive) -> Hindrance {
    let value = match limit.name.raw() {
        "LimitNOFILE" => {
            let is_high = limit.value.raw().parse::<u64>().is_ok_and(|files| files >= 65536);
            if is_high { "1048576" } else { "65536" }
        }
        name if name.starts_with("Limit") => "infinity",
        "MemoryMax" | "MemoryHigh" | "TasksMax" => "infinity",
        // The others take no `infinity`, at least in systemd 219. An empty value resets them.
        _ => "",
    };
    Hindrance::overriding(reason, limit, value)
}

/// Returns the limit that has ended etcd.
pub(super) fn reached(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let by_error = |limit: &Limit| {
        let directive = last_of(unit, limit.directives).filter(|_| service.is_down())?;
        let line = service.error(limit.errors);
        let is_too_low = unit.number(directive.name.raw()).is_some_and(|it| it.value < limit.least);
        let (_, exit) = service.exit()?;
        let found = lifting(limit.reason, directive).logged(line).shown_by([exit]);
        (line.is_some() || is_too_low && service.fails_silently())
            .then(|| found.inferred_if(line.is_none() || !is_too_low))
    };
    let by_cpu_time = || {
        let found = lifting(Reason::TimeLimit, last_of(unit, &["LimitCPU"])?);
        Some(found.shown_by([service.killed_by(SIGKILL)?]).inferred_if(true))
    };
    memory(service, unit).or_else(|| LIMITS.iter().find_map(by_error)).or_else(by_cpu_time)
}

/// With cgroup v1, systemd does not learn of the kernel's reason, and reports only the signal.
fn memory(service: &Service<'_>, unit: &Unit) -> Option<Hindrance> {
    let slice = unit.value("Slice").and_then(|name| service.instance.other_unit(name));
    let limited = [unit].into_iter().chain(slice);
    let (holder, limit) = limited
        .filter_map(|it| Some((it, it.memory_limit_bytes()?)))
        .min_by_key(|it| it.1.value)?;
    let kills = service.sighting(&[msg::SYSTEMD_MAIN_SIGKILL]);
    let is_repeated = kills.is_some_and(|it| it.count >= MIN_REPEATED_KILLS);
    // The kernel's line tells a limit from a host that has no memory left.
    let of_host = service.error(&["Out of memory: Kill"]);
    if of_host.is_some() || !is_repeated && !service.is_down() {
        return None;
    }
    let of_kernel = service.error(&["emory cgroup out of memory"]);
    let (reason, line) = match service.result("oom-kill") {
        Some(line) => (Reason::OutOfMemory, line),
        None if of_kernel.is_some() => (Reason::OutOfMemory, service.killed_by(SIGKILL)?),
        None if service.result("timeout").is_some() => return None,
        None if is_repeated || limit.value < TIGHT_MEMORY_BYTES => {
            (Reason::KilledUnderLimit, service.killed_by(SIGKILL)?)
        }
        None => return None,
    };
    let found = match last_of(holder, &["MemoryMax"]).or_else(|| last_of(holder, &["MemoryLimit"]))
    {
        Some(directive) => lifting(reason, directive),
        None => Hindrance::new(reason, "lift-memory")
            .with("directive", &text::bytes(limit.value))
            .with("place", holder.name.raw())
            .shown_by([&limit.quote]),
    };
    let found = found.logged(of_kernel.or(kills.map(|it| &it.last))).shown_by([line]);
    Some(found.inferred_if(reason == Reason::KilledUnderLimit))
}

/// Returns the unit's limit on the resource of a diagnosis.
pub(super) fn behind(unit: &Unit, code: Code) -> Option<Hindrance> {
    const OF_DISK: &[&str] = &["IOWriteBandwidthMax", "IOWriteIOPSMax", "BlockIOWriteBandwidth"];
    const BY_CODE: [(Code, &[&str]); 5] = [
        (Code::CPU_STARVATION, &["CPUQuota"]),
        (Code::DISK_SLOW_FSYNC, OF_DISK),
        (Code::DISK_SLOW_COMMIT, OF_DISK),
        (Code::FD_EXHAUSTED, &["LimitNOFILE"]),
        (Code::MEM_OOM, &["MemoryMax", "MemoryLimit"]),
    ];
    let (_, names) = BY_CODE.into_iter().find(|row| row.0 == code)?;
    Some(lifting(Reason::Limited, last_of(unit, names)?))
}
