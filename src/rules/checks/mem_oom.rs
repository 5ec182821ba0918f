//! `mem.oom`: the kernel killed etcd for want of memory.

use super::prelude::*;
use crate::{
    diagnosis::Moment,
    parse::tool_output::{Container, Ended, Run, Usage},
};

/// The kernel's words with the process that it killed, that it looked for memory for, and Go's own end.
const MESSAGES: &[MessageId] = &[KILLED, msg::KERNEL_OOM_INVOKED, msg::SYSTEMD_OOM_KILLED, msg::GO_OUT_OF_MEMORY];
const KILLED: MessageId = msg::KERNEL_OOM_KILLED;

/// The kernel's words with the group that reached its limit; who of it was killed stands in a later line, if that was sent.
const GROUP: MessageId = msg::KERNEL_OOM_GROUP;

/// Programs that are etcd or carry it. The kernel cuts a name after 15 letters.
const ETCD: &[&str] = &["etcd", "k3s", "rke2", "k0s"];

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let mut drafts: Vec<Draft> = facts.logs.iter().filter_map(|log| by_log(facts, log)).collect();
    for (shown, container) in facts.containers() {
        if let Some(ended) = container.ended.as_ref().filter(|ended| ended.by_oom) {
            by_container(facts, shown, container, ended, &mut drafts);
        }
    }
    // `kubectl get pods` while the container has not been started again.
    for (shown, service) in facts.services().filter(|(_, service)| service.by_oom) {
        let row = Evidence::of(service.quote.clone());
        if let Some(draft) = screens::draft_on(facts, shown.host.as_ref(), &mut drafts) {
            draft.show([row]);
            continue;
        }
        let mut draft = screens::draft(facts, "container", shown, row);
        draft.harms(Harm::Missing);
        drafts.push(draft);
    }
    let is_seen = |id| facts.sightings(id).next().is_some();
    if drafts.is_empty() && !is_seen(KILLED) && is_seen(GROUP) {
        return Ruling::open("open", Values::new(), vec!["kernel log"]);
    }
    if let Some(open) = swollen(facts).filter(|_| drafts.is_empty()) {
        return Ruling::Unknown(Some(open));
    }
    // etcd's own log says nothing when it is killed: only the kernel's could deny it.
    Ruling::of(drafts, is_seen(KILLED))
}

/// Below this, in bytes, no memory is much for etcd. Large clusters hold some times the size of their database, which is mapped, in keys and answers.
const MUCH: f64 = 4.0 * 1_073_741_824.0;
const TIMES: f64 = 4.0;
/// A share of the host's memory, in percent.
const HALF: f64 = 50.0;
/// Where the size of the database is not known: twice the largest quota that etcd advises (`quotaWarn`, 8 GiB, 3.2 to 3.7).
const BEYOND: f64 = 16.0 * 1_073_741_824.0;

/// etcd holds most of its host's memory, and its database is no reason: nobody was killed yet, and nothing tells what it is for.
fn swollen(facts: &Facts) -> Option<Open> {
    let sizes = facts.statuses.iter().filter_map(|(_, status)| Some(status.value.db_size?.bytes as f64));
    let database = sizes.chain(facts.measured.iter().filter_map(|m| m.gauge(Metric::DbTotalSize))).reduce(f64::max);
    let is_much = |usage: &Usage| {
        let least = database.map_or(BEYOND, |size| MUCH.max(TIMES * size));
        usage.memory >= least && usage.share.is_some_and(|share| share >= HALF)
    };
    let (shown, usage) = facts.usages().find(|(_, usage)| is_much(usage))?;
    let mut values = Values::from([
        ("memory", quotas::in_words(usage.memory as u64)),
        ("share", format!("{:.0} %", usage.share.unwrap_or_default())),
    ]);
    values.extend(database.map(|size| ("database", quotas::in_words(size as u64))));
    let counts = "process_resident|heap_inuse|mvcc_(keys|watcher|slow_watcher)_total|client_grpc_sent_bytes";
    values.insert("ask", format!("{{metrics}} | grep -E '{counts}'; {{full-logs}} | grep 'took too long' | tail -50"));
    let open = Open::new("swollen", values, vec!["metrics", "etcd log"]);
    Some(open.on(facts, screens::member_of(facts, shown), shown.host.as_ref()))
}

fn is_etcd(sighting: &Sighting) -> bool {
    let process = sighting.peer.as_ref().map_or("etcd", |process| process.raw());
    ETCD.iter().any(|name| process.starts_with(name))
}

/// Whether a group or its host is called after etcd, or the group is the unit's.
fn is_of_etcd(log: &MemberLog, sighting: &Sighting) -> bool {
    let host = log.writer.host.as_ref().is_some_and(|host| host.raw().contains("etcd"));
    host || sighting.first.quote.excerpt().raw().contains("etcd")
}

fn by_log(facts: &Facts, log: &MemberLog) -> Option<Draft> {
    let names_killed = log.log.sightings().any(|s| s.message.id == KILLED);
    let is_group = |s: &Sighting| s.message.id == GROUP && !names_killed && is_of_etcd(log, s);
    let is_it = |s: &&Sighting| MESSAGES.contains(&s.message.id) && is_etcd(s) || is_group(s);
    let seen: Vec<&Sighting> = log.log.sightings().filter(is_it).collect();
    let killed = seen.iter().find(|s| s.message.id == KILLED).or(seen.first())?;
    // Who asks for memory is not always who is killed.
    if killed.message.id == msg::KERNEL_OOM_INVOKED && names_killed {
        return None;
    }
    let host = || peer_complaints::of_host(facts, log.writer.host.as_ref()?);
    let own = MemberLog { member: log.member.or_else(host), ..log.clone() };
    let stands = own.member.is_some_and(|at| facts.member(at).is_some_and(|m| m.stands_still.is_some()));
    let cure = facts.cure_of_start(&own, &killed.last).filter(|_| !stands);
    let mut draft = Draft::new(cure.as_ref().map_or("active", after), line_of(facts, &own, &killed.last));
    draft.show(seen.iter().map(|s| line_of(facts, &own, &s.first))).show(cure.iter().flat_map(cure_lines));
    draft.on(own.member, log.writer.host.as_ref()).harms(Harm::Missing).over(cure.is_some()).agreed(stands);
    draft.counted(killed.count).seen(moment(&killed.first), moment(&killed.last));
    // The kernel says so of a group with a limit of its own; else the host has no memory left.
    if draft.lines().any(|line| line.contains("emory cgroup out of memory")) {
        draft.reword_active("limited").value("limited", "");
        draft.values.extend((killed.count > 1).then(|| ("times", killed.count.to_string())));
    }
    // Who asks for memory need not be the one that is killed.
    if killed.message.id == msg::KERNEL_OOM_INVOKED && !stands {
        draft.reword_active("asked");
    }
    Some(draft)
}

/// How the container runtime saw it end: of the kernel's own word only the kernel's log knows more.
fn by_container(facts: &Facts, shown: &Shown, container: &Container, ended: &Ended, drafts: &mut Vec<Draft>) {
    let end = Evidence::of(ended.quote.clone()).member(screens::line(facts, shown).member);
    if let Some(draft) = screens::draft_on(facts, shown.host.as_ref(), drafts) {
        draft.agree([end]);
        return;
    }
    let is_back = container.run == Run::Running && container.ready != Some(false);
    let mut draft = screens::draft(facts, if is_back { "container-back" } else { "container" }, shown, end);
    draft.show([screens::line(facts, shown).note("present state")]).harms(Harm::Missing).over(is_back);
    draft.values.extend(container.restarts.map(|restarts| ("restarts", restarts.to_string())));
    let at = ended.at.as_ref().map(|(when, as_read)| Moment { at: when.instant(), as_read: as_read.clone() });
    draft.seen(at.clone(), at);
    drafts.push(draft);
}
