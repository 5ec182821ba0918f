//! `mem.oom`: etcd was killed because memory ran out.

use super::prelude::*;
use crate::{
    catalog::runs_etcd,
    diagnosis::Moment,
    parse::tool_output::{Container, RunState, Termination, Usage},
};

/// Out-of-memory messages of the kernel, systemd and the Go runtime.
const MESSAGES: &[MessageId] =
    &[KILLED, msg::KERNEL_OOM_INVOKED, msg::SYSTEMD_OOM_KILLED, msg::GO_OUT_OF_MEMORY];
const KILLED: MessageId = msg::KERNEL_OOM_KILLED;

/// The kernel message that names the cgroup at its limit. The killed process is in a later line,
/// which may be missing.
const GROUP: MessageId = msg::KERNEL_OOM_GROUP;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts: Vec<FindingBuilder> =
        facts.logs.iter().filter_map(|log| by_log(facts, log)).collect();
    for (shown, container) in facts.containers() {
        if let Some(ended) = container.ended.as_ref().filter(|ended| ended.oom_killed) {
            by_container(facts, shown, container, ended, &mut drafts);
        }
    }
    // `kubectl get pods` while the container has not been started again.
    for (shown, service) in facts.services().filter(|(_, service)| service.oom_killed) {
        let row = Evidence::of(service.quote.clone());
        if let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), &mut drafts) {
            draft.show([row]);
            continue;
        }
        let mut draft = tool_output::draft(facts, "container", shown, row);
        draft.harms(Harm::Missing);
        drafts.push(draft);
    }
    pods::add_memory_kills(facts, &mut drafts);
    let is_seen = |id| facts.sightings(id).next().is_some();
    if drafts.is_empty() && !is_seen(KILLED) && is_seen(GROUP) {
        return RuleResult::open("open", Values::new(), vec!["kernel log"]);
    }
    if let Some(open) = excessive_memory(facts).filter(|_| drafts.is_empty()) {
        return RuleResult::Unknown(Some(open));
    }
    // etcd logs nothing when it is killed, so only the kernel log can rule this out.
    RuleResult::from_findings(drafts, is_seen(KILLED))
}

/// Memory use below this is never suspicious. Large clusters use several times their memory-mapped
/// database size for keys and responses.
const MIN_EXCESSIVE_BYTES: f64 = 4.0 * 1_073_741_824.0;
const MIN_MEMORY_TO_DB_RATIO: f64 = 4.0;
/// A share of the host's memory, in percent.
const MIN_HOST_MEMORY_PERCENT: f64 = 50.0;
/// The threshold if the database size is unknown: twice the largest recommended quota (`quotaWarn`,
/// 8 GiB, 3.2 to 3.7).
const MIN_EXCESSIVE_BYTES_WITHOUT_DB_SIZE: f64 = 16.0 * 1_073_741_824.0;

/// Returns an open question if etcd uses most of its host's memory and the database size does not
/// explain it.
fn excessive_memory(facts: &Facts) -> Option<OpenQuestion> {
    let sizes =
        facts.statuses.iter().filter_map(|(_, status)| Some(status.value.db_size?.bytes as f64));
    let database = sizes
        .chain(facts.measured.iter().filter_map(|m| m.gauge(Metric::DbTotalSize)))
        .reduce(f64::max);
    let is_much = |usage: &Usage| {
        let least = database.map_or(MIN_EXCESSIVE_BYTES_WITHOUT_DB_SIZE, |size| {
            MIN_EXCESSIVE_BYTES.max(MIN_MEMORY_TO_DB_RATIO * size)
        });
        usage.memory >= least && usage.share.is_some_and(|share| share >= MIN_HOST_MEMORY_PERCENT)
    };
    let (shown, usage) = facts.usages().find(|(_, usage)| is_much(usage))?;
    let mut values = Values::from([
        ("memory", text::bytes(usage.memory as u64)),
        ("share", format!("{:.0} %", usage.share.unwrap_or_default())),
    ]);
    values.extend(database.map(|size| ("database", text::bytes(size as u64))));
    let counts =
        "process_resident|heap_inuse|mvcc_(keys|watcher|slow_watcher)_total|client_grpc_sent_bytes";
    values.insert(
        "ask",
        format!(
            "{{metrics}} | grep -E '{counts}'; {{full-logs}} | grep 'took too long' | tail -50"
        ),
    );
    let open = OpenQuestion::new("swollen", values, vec!["metrics", "etcd log"]);
    Some(open.for_host(facts, tool_output::member_of(facts, shown), shown.host.as_ref()))
}

fn is_etcd(sighting: &Sighting) -> bool {
    sighting.peer.as_ref().is_none_or(|process| runs_etcd(process.raw()))
}

/// Whether the host name or the cgroup line mentions etcd.
fn is_of_etcd(log: &MemberLog, sighting: &Sighting) -> bool {
    let host = log.writer.host.as_ref().is_some_and(|host| host.raw().contains("etcd"));
    host || sighting.first.quote.excerpt().raw().contains("etcd")
}

fn by_log(facts: &Facts, log: &MemberLog) -> Option<FindingBuilder> {
    let names_killed = log.log.has_message(KILLED);
    let is_group = |s: &Sighting| s.message.id == GROUP && !names_killed && is_of_etcd(log, s);
    let is_it = |s: &&Sighting| MESSAGES.contains(&s.message.id) && is_etcd(s) || is_group(s);
    let seen: Vec<&Sighting> = log.log.sightings().filter(is_it).collect();
    let killed = seen.iter().find(|s| s.message.id == KILLED).or(seen.first())?;
    // The process that requests memory is not always the one killed.
    if killed.message.id == msg::KERNEL_OOM_INVOKED && names_killed {
        return None;
    }
    let host = || peer_complaints::member_of_host(facts, log.writer.host.as_ref()?);
    let own = MemberLog { member: log.member.or_else(host), ..log.clone() };
    let is_stopped =
        own.member.is_some_and(|at| facts.member(at).is_some_and(|m| m.not_running.is_some()));
    let cure = facts.recovery_after(&own, &killed.last).filter(|_| !is_stopped);
    let mut draft = FindingBuilder::new(
        cure.as_ref().map_or("active", recovery_variant),
        line_of(facts, &own, &killed.last),
    );
    draft
        .show(seen.iter().map(|s| line_of(facts, &own, &s.first)))
        .show(cure.iter().flat_map(recovery_evidence));
    draft
        .for_host(own.member, log.writer.host.as_ref())
        .harms(Harm::Missing)
        .recovered_if(cure.is_some())
        .confirmed_if(is_stopped);
    draft.counted(killed.count).time_range(moment(&killed.first), moment(&killed.last));
    // The kernel logs this for a cgroup with its own limit. Otherwise the host is out of memory.
    if draft.lines().any(|line| line.contains("emory cgroup out of memory")) {
        draft.reword_active("limited").value("limited", "");
        draft.values.extend((killed.count > 1).then(|| ("times", killed.count.to_string())));
    }
    // The process that requests memory is not always the one killed.
    if killed.message.id == msg::KERNEL_OOM_INVOKED && !is_stopped {
        draft.reword_active("asked");
    }
    Some(draft)
}

/// Adds an OOM kill reported by the container runtime. Only the kernel log has more detail.
fn by_container(
    facts: &Facts,
    shown: &HostToolOutput,
    container: &Container,
    ended: &Termination,
    drafts: &mut Vec<FindingBuilder>,
) {
    let end = Evidence::of(ended.quote.clone()).member(tool_output::line(facts, shown).member);
    if let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts) {
        draft.confirm([end]);
        return;
    }
    let is_back = container.run == RunState::Running && container.ready != Some(false);
    let mut draft =
        tool_output::draft(facts, if is_back { "container-back" } else { "container" }, shown, end);
    draft
        .show([tool_output::line(facts, shown).note("present state")])
        .harms(Harm::Missing)
        .recovered_if(is_back);
    draft.values.extend(container.restarts.map(|restarts| ("restarts", restarts.to_string())));
    let at = ended
        .at
        .as_ref()
        .map(|(when, as_read)| Moment { at: when.instant(), as_read: as_read.clone() });
    draft.time_range(at.clone(), at);
    drafts.push(draft);
}
