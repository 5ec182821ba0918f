//! Evidence from the member's own host: its process, container and unit, and the end of its log.

use jiff::SignedDuration;

use crate::{
    catalog::WriterKind,
    diagnosis::Moment,
    parse::tool_output::{Container, RunState},
    rules::{checks::prelude::*, queries::presence::first_exit_of_loop},
    state::age::is_silent_for,
};

/// Reports a process that is suspended by a signal and does not respond.
pub(super) fn by_signal(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let mut draft = FindingBuilder::new("halted", member_evidence(facts, at, facts.halted(at)?));
    draft
        .confirm(facts.answers_of(at).take(2).map(|answer| Evidence::of(answer.quote.clone())))
        .for_members([at]);
    Some(draft)
}

/// Reports a member whose log ends with an exit, with no later sign that it runs again.
pub(super) fn by_own_end(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let member = facts.member(at).filter(|m| m.runs.is_none())?;
    // A member that is not in the member list does not matter to the cluster.
    if facts.healthy_answer(at).is_some() || (facts.membership.is_some() && !member.expected) {
        return None;
    }
    let (log, mark) = final_exit(facts, at)?;
    let first = first_exit_of_loop(log, mark);
    let variant = match first {
        Some(_) => "looping",
        None if starts_after(facts, at, log, mark) => "retried",
        None => "ended",
    };
    let mut draft = FindingBuilder::new(variant, line_of(facts, log, mark));
    draft.show(first.map(|first| line_of(facts, log, first)));
    draft.for_members([at]).time_range(moment(first.unwrap_or(mark)), moment(mark));
    Some(draft)
}

/// Adds the value `loops` and the time of the first end, if the finding's only member ends with an
/// error after each start.
pub(super) fn add_crash_loop(facts: &Facts, draft: &mut FindingBuilder) {
    let [at] = draft.members[..] else { return };
    let Some((log, last)) = final_exit(facts, at) else { return };
    if let Some(first) = first_exit_of_loop(log, last) {
        draft.value("loops", "").show([line_of(facts, log, first)]);
        draft.time_range(moment(first), moment(last));
    }
}

/// Reports a member whose host runs only the etcd of another cluster.
pub(super) fn by_neighbour(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let member = facts.member(at).filter(|member| member.runs.is_none())?;
    if facts.healthy_answer(at).is_some()
        || facts.takes_part(at)
        || facts.membership.is_some() && !member.expected
    {
        return None;
    }
    let other = member_evidence(facts, at, facts.runs_instead_of(at)?)
        .note("the only etcd that runs on this host");
    let mut draft = FindingBuilder::new("still", other);
    draft.for_members([at]);
    Some(draft)
}

/// Reports containers that the kubelet restarts because a probe fails. The previous container's log
/// shows why.
pub(super) fn by_kubelet(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (shown, restart) in facts.restarts() {
        let container = facts.containers().find(|(other, _)| other.host == shown.host);
        let is_served = tool_output::member_of(facts, shown)
            .is_some_and(|at| facts.healthy_answer(at).is_some());
        let is_ready = container.and_then(|(_, container)| container.ready);
        let is_back = is_served || is_ready != Some(false) && !restart.recurs;
        let line = || tool_output::line(facts, shown);
        if tool_output::finding_on_host(facts, shown.host.as_ref(), drafts).is_none() {
            let mut draft = tool_output::draft(facts, "probed-back", shown, line());
            draft.recovered_if(is_back);
            drafts.push(draft);
        }
        let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts) else {
            continue;
        };
        if !is_back {
            draft.reword_active("probed");
        }
        draft.show([line()]).value("probe", restart.probe);
        add_pod_name(draft, restart.pod.as_ref(), restart.namespace.as_ref());
        let Some((other, container)) = container else { continue };
        let end = container
            .ended
            .as_ref()
            .map(|ended| Evidence::of(ended.quote.clone()).note("how it last ended"));
        draft.show([tool_output::line(facts, other).note("present state")]).show(end);
        draft.values.extend(container.restarts.map(|restarts| ("restarts", restarts.to_string())));
    }
}

/// Adds the pod name and namespace, which the command for the previous container's log needs.
fn add_pod_name(
    draft: &mut FindingBuilder,
    pod: Option<&Untrusted>,
    namespace: Option<&Untrusted>,
) {
    draft.value("of-pod", "");
    if let Some((pod, namespace)) = pod.zip(namespace) {
        draft.value("etcd-pod", pod.escaped()).value("etcd-namespace", namespace.escaped());
    }
}

/// Whether a container belongs to a pod. Only the kubelet reports readiness.
fn is_of_pod(container: &Container) -> bool {
    container.ready.is_some()
}

/// Reports containers that are stopped or waiting to restart after a failure.
pub(super) fn by_container(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (shown, container) in
        facts.containers().filter(|(_, container)| container.run == RunState::Down)
    {
        let member = tool_output::member_of(facts, shown);
        // The member responded, so the output shows another container or another time.
        if member.is_some_and(|at| facts.healthy_answer(at).is_some() || has_left(facts, at)) {
            continue;
        }
        let end = container
            .ended
            .as_ref()
            .map(|ended| Evidence::of(ended.quote.clone()).note("how it last ended"));
        let lines = end.into_iter().chain(container.probe.clone().map(Evidence::of));
        if let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts) {
            draft.show(lines);
            if is_of_pod(container) {
                add_pod_name(draft, container.name.as_ref(), container.namespace.as_ref());
            }
            continue;
        }
        let mut draft =
            tool_output::draft(facts, "container", shown, tool_output::line(facts, shown));
        draft.show(lines).values.extend(
            container.reason.as_ref().map(|reason| ("reason", reason.escaped().to_string())),
        );
        draft.values.extend(container.restarts.map(|restarts| ("restarts", restarts.to_string())));
        if is_of_pod(container) {
            add_pod_name(&mut draft, container.name.as_ref(), container.namespace.as_ref());
        }
        drafts.push(draft);
    }
}

/// Reports containers that exited with an error and have recovered.
pub(super) fn by_past_end(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (shown, container) in facts.containers() {
        let is_running_and_ready =
            container.run == RunState::Running && container.ready == Some(true);
        let failed = container
            .ended
            .as_ref()
            .filter(|end| !end.oom_killed && end.exit_code.is_some_and(|code| code != 0));
        let Some(ended) = failed.filter(|_| {
            is_running_and_ready
                && tool_output::finding_on_host(facts, shown.host.as_ref(), drafts).is_none()
        }) else {
            continue;
        };
        let mut draft = tool_output::draft(
            facts,
            "container-back",
            shown,
            Evidence::of(ended.quote.clone()).note("how it last ended"),
        );
        let at = ended
            .at
            .as_ref()
            .map(|(when, as_read)| Moment { at: when.instant(), as_read: as_read.clone() });
        draft
            .show([tool_output::line(facts, shown).note("present state")])
            .recovered_if(true)
            .time_range(at.clone(), at);
        add_pod_name(&mut draft, container.name.as_ref(), container.namespace.as_ref());
        drafts.push(draft);
    }
}

/// Whether a member is no longer part of the cluster.
fn has_left(facts: &Facts, at: MemberIndex) -> bool {
    let Some((member, id)) = facts.member(at).and_then(|member| Some((member, member.id?))) else {
        return false;
    };
    let is_removed = facts.logs.iter().any(|log| log.log.membership.removal_of(id).is_some());
    is_removed || facts.membership.is_some() && !member.expected
}

/// Reports failures shown by systemd, Kubernetes or Docker on hosts that have no other finding.
pub(super) fn by_manager(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (shown, _) in facts.services().filter(|(_, service)| service.failed) {
        let member =
            tool_output::member_of(facts, shown).and_then(|at| Some((at, facts.member(at)?)));
        let lives = member.is_some_and(|(at, member)| {
            member.runs.is_some() || facts.healthy_answer(at).is_some()
        });
        // The list may show an old container next to the running one.
        let runs =
            facts.services().any(|(other, service)| service.running && other.host == shown.host);
        if !lives
            && !runs
            && tool_output::finding_on_host(facts, shown.host.as_ref(), drafts).is_none()
        {
            drafts.push(tool_output::draft(
                facts,
                "managed",
                shown,
                tool_output::line(facts, shown),
            ));
        }
    }
}

/// This many graceful stops within `RESTARTS_WITHIN` are not maintenance.
const MIN_RESTARTS: u64 = 3;
const RESTARTS_WITHIN: SignedDuration = SignedDuration::from_mins(2);

/// Three failed probes of the kubelet, ten seconds apart by default, come before its next restart.
const MIN_TIME_UP: SignedDuration = SignedDuration::from_secs(30);

/// Reports a member that is repeatedly stopped and started, for example by a timer, health check or
/// configuration manager.
pub(super) fn by_restarts(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let stops: Vec<_> =
        facts.sightings(msg::STOP_SIGNAL).filter(|(log, _)| log.member == Some(at)).collect();
    let (log, last) = stops
        .iter()
        .map(|(log, s)| (*log, &s.last))
        .reduce(|a, b| if a.1.is_before(b.1) { b } else { a })?;
    let (_, first) = stops
        .iter()
        .map(|(log, s)| (*log, &s.first))
        .reduce(|a, b| if b.1.is_before(a.1) { b } else { a })?;
    let span = last.when.zip(first.when).and_then(|(last, first)| last.difference(&first));
    let times = stops.iter().map(|(_, s)| s.count).sum::<u64>();
    let span = span.filter(|span| times >= MIN_RESTARTS && *span <= RESTARTS_WITHIN)?;
    // A repair restarts a member a few times too, and then it stays up.
    let has_stayed_up = is_silent_for(facts, log, last, span.max(MIN_TIME_UP));
    if has_stayed_up || present::are_restarts_manual(facts, log) {
        return None;
    }
    let mut draft = FindingBuilder::new("restarted", line_of(facts, log, first));
    draft.show([line_of(facts, log, last)]).for_members([at]).value("times", times).counted(times);
    draft.time_range(moment(first), moment(last));
    Some(draft)
}

/// Reports a SIGKILL logged by systemd, if the member has recovered or has not started since. A
/// deliberate stop uses SIGTERM.
pub(super) fn by_sigkill(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let (log, sighting) = find_sigkill(facts, at)?;
    let last = &sighting.last;
    let cure = facts.recovery_after(log, last);
    if cure.is_none() && (facts.member(at)?.runs.is_some() || starts_after(facts, at, log, last)) {
        return None;
    }
    let mut draft = FindingBuilder::new(
        if cure.is_some() { "killed-back" } else { "killed" },
        line_of(facts, log, last),
    );
    draft
        .show(cure.iter().flat_map(recovery_evidence))
        .for_members([at])
        .recovered_if(cure.is_some());
    draft.counted(sighting.count).time_range(moment(&sighting.first), moment(last));
    Some(draft)
}

/// Reports a restart in the member's log without a preceding reason for the exit.
pub(super) fn by_crash(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let crash = facts.crashes().find(|crash| crash.member == at)?;
    let mut draft = FindingBuilder::new("crashed-back", line_of(facts, crash.log, crash.start));
    draft.for_members([at]).recovered_if(true).time_range(moment(crash.start), moment(crash.start));
    Some(draft)
}

/// Whether the member started after the given line, successfully or not.
fn starts_after(facts: &Facts, at: MemberIndex, log: &MemberLog, last: &Mark) -> bool {
    let own =
        facts.logs.iter().filter(|other| other.member == Some(at) || std::ptr::eq(*other, log));
    let starts = own.flat_map(|own| {
        own.log.sightings().filter(|s| s.message.class == Class::Start).map(|s| &s.last)
    });
    starts.into_iter().any(|start| last.is_before(start))
}

/// Returns systemd's message that the member's process was killed.
pub(super) fn find_sigkill(facts: &Facts, at: MemberIndex) -> Option<(&MemberLog, &Sighting)> {
    let is_etcd = |s: &Sighting| {
        s.peer.as_ref().is_some_and(|unit| WriterKind::of(unit.raw()) == WriterKind::Etcd)
    };
    let is_of = |log: &MemberLog| {
        log.writer.host.as_ref().and_then(|host| facts.member_on(host)) == Some(at)
    };
    facts.sightings(msg::SYSTEMD_MAIN_SIGKILL).find(|(log, s)| is_of(log) && is_etcd(s))
}
