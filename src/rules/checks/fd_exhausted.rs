//! `fd.exhausted`: etcd has reached, or is about to reach, its limit of open files.

use super::prelude::*;
use crate::catalog::application_errors::NO_DESCRIPTOR;
use crate::facts::{Port, Reach};
use crate::parse::tool_output::Listener;
use crate::state::inspection::capacity::RESERVED_FDS;

/// etcd's warning at 80% of the limit (`etcdserver/metrics.go`, 2.1 to 3.7; checked every 5 s, in
/// later versions every 10 min).
const NEAR_LIMIT: Lines =
    Lines { messages: &[msg::FD_80_PERCENT], course: Course::StopsLater, ..LINES };

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::FD_EXHAUSTED.search(facts);
    if drafts.is_empty() {
        drafts = NEAR_LIMIT.search(facts);
        for draft in &mut drafts {
            let variant = if draft.is_over() { "near-over" } else { "near" };
            // Requests that queue up on an overloaded leader keep their connections open.
            let most = if is_overloaded(facts) { Severity::Info } else { Severity::Warning };
            draft.reword(variant).harms(Harm::None).at_most(most);
        }
    }
    drafts
        .iter_mut()
        .filter(|draft| draft.has_variant("active"))
        .for_each(|draft| reword_if_exited(facts, draft));
    // etcd 0.4, and some clusters from that time, serve clients on 4001 and peers on 7001.
    for draft in &mut drafts {
        let is_old = draft.lines().any(|line| line.contains(":7001: ") || line.contains(":4001: "));
        draft.values.extend(is_old.then(|| ("client-port", "4001".to_owned())));
        if draft.has_variant("active") && is_of_client(draft) {
            draft.reword("of-client").harms(Harm::Untold);
        }
        reword_if_host_limit(draft);
    }
    by_count(facts, &mut drafts);
    if drafts.is_empty() {
        add_for_remaining_members(facts, &mut drafts, by_queue);
    }
    if drafts.is_empty() {
        drafts.extend(by_long_queue(facts).or_else(|| by_inotify(facts)));
    }
    if drafts.is_empty() {
        let of_service = || applications::draft(facts, "of-client", |it| it.text == NO_DESCRIPTOR);
        drafts.extend(local_ports::used_up(facts).or_else(of_service));
    }
    if let Some(member) = member_ignoring_clients(facts).filter(|_| drafts.is_empty()) {
        let missing = vec!["/proc/PID/limits and /proc/PID/fd of that member"];
        return RuleResult::Unknown(Some(
            OpenQuestion::new("unheard", Values::new(), missing).for_members(facts, [member]),
        ));
    }
    RuleResult::from_logs(facts, drafts)
}

/// Whether all lines are failed attempts to connect to etcd's client port, in a log of no known
/// member. The limit is that of the process that dials, and members dial each other's peer port.
pub(in crate::rules) fn is_of_client(draft: &FindingBuilder) -> bool {
    let dials_client_port = |line: &str| {
        let dialed = line.split_once("dial tcp ").and_then(|(_, rest)| rest.split_once(": "));
        dialed.is_some_and(|(address, error)| {
            (address.ends_with(":2379") || address.ends_with(":4001"))
                && error.contains("too many open files")
        })
    };
    draft.members.is_empty() && draft.lines().all(dials_client_port)
}

/// Rewords a finding whose lines show the kernel's limit for the whole host (`ENFILE`). Any program
/// may hold the files then, and a higher limit for etcd does not help.
pub(in crate::rules) fn reword_if_host_limit(draft: &mut FindingBuilder) -> &mut FindingBuilder {
    const OF_HOST: [&str; 3] = ["open files in system", "file-max limit", "ENFILE"];
    let is_of_host = |line: &str| OF_HOST.iter().any(|words| line.contains(words));
    let is_of_process = |line: &str| line.contains(NO_DESCRIPTOR) && !is_of_host(line);
    if !draft.lines().any(is_of_host) || draft.lines().any(is_of_process) {
        return draft;
    }
    let variant = match (draft.is_over(), draft.has_variant("of-client")) {
        (true, _) => "file-max-over",
        (false, true) => "file-max-client",
        (false, false) => "file-max",
    };
    draft.reword(variant).value("host-limit", "yes")
}

/// Reports a kubelet that exits because it cannot watch files. It then starts no pod, including
/// etcd's.
fn by_inotify(facts: &Facts) -> Option<FindingBuilder> {
    let (log, seen) = facts
        .sightings(msg::KUBELET_NO_INOTIFY)
        .next()
        .filter(|_| facts.all_healthy().is_none())?;
    let mut draft = FindingBuilder::new("inotify", line_of(facts, log, &seen.last));
    draft
        .for_host(log.member, log.writer.host.as_ref())
        .harms(Harm::Untold)
        .recovered_if(is_long_over(log, &seen.last));
    draft.counted(seen.count).time_range(moment(&seen.first), moment(&seen.last));
    Some(draft)
}

/// Minimum number of late heartbeats for an overloaded leader; fewer are noise.
const MIN_LATE_HEARTBEATS: u64 = 20;

fn is_overloaded(facts: &Facts) -> bool {
    facts.sightings(msg::HEARTBEAT_LATE).map(|(_, late)| late.count).sum::<u64>()
        >= MIN_LATE_HEARTBEATS
}

/// Rewords the finding if etcd has exited or refused to start.
fn reword_if_exited(facts: &Facts, draft: &mut FindingBuilder) {
    let refused = draft.lines().find_map(refused_limit);
    if let Some(limit) = refused {
        draft.reword("too-low").value("limit", limit);
    } else if draft
        .members
        .iter()
        .any(|at| facts.member(*at).is_some_and(|member| member.not_running.is_some()))
    {
        draft.reword("ended");
    }
}

/// Parses the limit from the error with which etcd refuses to start.
fn refused_limit(line: &str) -> Option<u64> {
    let (before, behind) = line.split_once("of etcd process is too low")?;
    let limit_text = behind
        .split_once("\"limit\":")
        .map(|(_, number)| number)
        .or_else(|| Some(before.split_once("limit[")?.1))?;
    limit_text.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

/// Returns a member that takes part in raft but answers no client. At its limit etcd keeps existing
/// connections and accepts no new ones, possibly without logging it.
fn member_ignoring_clients(facts: &Facts) -> Option<MemberIndex> {
    let has_status = |at: &MemberIndex| facts.statuses.iter().any(|(of, _)| of == at);
    let is_silent = |at: &MemberIndex| {
        let mut answers = facts.answers_of(*at).peekable();
        !has_status(at)
            && answers.peek().is_some()
            && answers.all(|answer| !answer.is_answer() && !answer.is_refused())
    };
    // Open file counts from another host do not apply.
    let is_counted = |at: MemberIndex| {
        facts
            .open_files()
            .any(|(shown, _)| tool_output::member_of(facts, shown).is_none_or(|of| of == at))
    };
    // The kernel completes connections for a process that has no file left to accept them.
    let is_blocked = |at: MemberIndex| {
        let probe = facts.reach_of(at, Port::Client);
        probe.is_some_and(|probe| matches!(probe.reach, Reach::Unreached | Reach::Refused))
    };
    facts
        .expected()
        .filter(|at| is_silent(at) && !is_counted(*at) && !is_blocked(*at))
        .find(|at| facts.takes_part(*at))
}

/// The default client port.
const DEFAULT_CLIENT_PORT: u16 = 2379;

/// A shell's default limit, which etcd soon reaches.
const LOW_FD_LIMIT: u64 = 1024;

/// Reports an unresponsive member with connections queued at its port and a low limit. etcd logs
/// nothing in this case.
fn by_queue(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    if facts.healthy_answer(at).is_some()
        || facts.halted(at).is_some()
        || facts.answers_of(at).next().is_none()
    {
        return None;
    }
    let is_of_etcd = |listener: &Listener| {
        listener.process.as_ref().is_some_and(|process| process.raw() == "etcd")
    };
    let mut queues =
        facts.listeners().filter(|(shown, _)| tool_output::member_of(facts, shown) == Some(at));
    let (queued, listener) =
        queues.find(|(_, listener)| listener.waiting > 0 && is_of_etcd(listener))?;
    let limits = facts.open_files().filter(|(shown, files)| {
        tool_output::member_of(facts, shown) == Some(at) && !files.is_shell_limit
    });
    let (limited, limit) = limits
        .filter_map(|(shown, files)| Some((shown, files.limit?)))
        .find(|(_, limit)| *limit <= LOW_FD_LIMIT)?;
    let mut draft = FindingBuilder::new("queue", tool_output::line(facts, queued));
    draft
        .show([tool_output::line(facts, limited).note("the limit")])
        .for_members([at])
        .harms(Harm::Missing)
        .at_most(Severity::Warning);
    draft
        .value("waiting", listener.waiting)
        .value("limit", limit)
        .value("clients", limit.saturating_sub(RESERVED_FDS));
    Some(draft)
}

/// A queue this long means that connections are not being accepted; etcd accepts them at once while
/// it can. This is the default backlog (`SOMAXCONN` up to Linux 5.3).
const LONG_QUEUE_LEN: u64 = 128;

/// Reports a long accept queue when nothing else is known about the process.
fn by_long_queue(facts: &Facts) -> Option<FindingBuilder> {
    let is_of_etcd = |listener: &Listener| match &listener.process {
        Some(process) => process.raw() == "etcd",
        None => listener.port == DEFAULT_CLIENT_PORT,
    };
    let (shown, listener) = facts
        .listeners()
        .find(|(_, listener)| listener.waiting >= LONG_QUEUE_LEN && is_of_etcd(listener))?;
    let is_limited = facts.open_files().any(|(_, files)| !files.is_shell_limit);
    if is_limited || (0..facts.members.len()).any(|at| facts.halted(at).is_some()) {
        return None;
    }
    let mut draft =
        tool_output::draft(facts, "queue-alone", shown, tool_output::line(facts, shown));
    draft
        .uncertain_if(true)
        .harms(Harm::Slow)
        .at_most(Severity::Warning)
        .value("waiting", listener.waiting);
    Some(draft)
}

/// Percentage of the limit at which the next burst of clients reaches it, well above etcd's own
/// warning at 80%.
const NEARLY_FULL_PERCENT: u64 = 95;

/// Compares the open files with the limit, as shown by host tools. A limit without a count is only
/// added to an existing finding.
fn by_count(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (shown, files) in facts.open_files() {
        // `ulimit` shows the limit of the shell, not of etcd.
        let Some(limit) = files.limit.filter(|_| !files.is_shell_limit) else { continue };
        let line = tool_output::line(facts, shown).note("the limit");
        if let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts) {
            if !draft.values.contains_key("host-limit") {
                draft.show([line]);
            }
            continue;
        }
        let mut counts = facts.open_files().filter(|(other, _)| other.host == shown.host);
        let Some((counted, open)) = counts.find_map(|(other, files)| Some((other, files.open?)))
        else {
            continue;
        };
        if open.saturating_mul(100) < limit.saturating_mul(NEARLY_FULL_PERCENT) {
            continue;
        }
        let mut draft =
            tool_output::draft(facts, "at-limit", shown, tool_output::line(facts, counted));
        let serves = tool_output::member_of(facts, shown)
            .is_some_and(|at| facts.healthy_answer(at).is_some());
        draft
            .show([line])
            .harms(if serves { Harm::None } else { Harm::Untold })
            .at_most(Severity::Warning);
        draft.value("open", open).value("limit", limit);
        drafts.push(draft);
    }
}
