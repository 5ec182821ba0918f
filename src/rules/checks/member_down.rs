//! `member.down`: a member's process does not run, or nothing in the evidence shows that it runs.

mod answers;
mod host;
mod past;
mod peers;
mod wrong_endpoints;

use answers::{by_answers, by_comeback, by_hung_requests};
use host::{
    add_crash_loop, by_container, by_crash, by_kubelet, by_manager, by_neighbour, by_own_end,
    by_past_end, by_restarts, by_sigkill, by_signal,
};
use jiff::SignedDuration;
use peers::{by_peers, by_snapshots};
use wrong_endpoints::{wrong_port_question, wrong_url_question};

use super::prelude::*;
use crate::{
    address::mentions_loopback, diagnosis::Impact, facts::Failure, rules::supervision::Service,
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = Vec::new();
    add_for_remaining_members(facts, &mut drafts, |facts, at| {
        by_signal(facts, at)
            .or_else(|| by_hung_requests(facts, at))
            .or_else(|| by_answers(facts, at))
            .or_else(|| by_own_end(facts, at))
            .or_else(|| by_neighbour(facts, at))
    });
    let is_asked = !facts.health.is_empty();
    let by_peers = (0..facts.members.len()).filter_map(|at| by_peers(facts, at));
    drafts.extend(by_peers.filter(|draft| !is_asked || is_never_asked(facts, draft)));
    if drafts.is_empty() && !is_asked {
        add_for_remaining_members(facts, &mut drafts, by_snapshots);
    }
    add_for_remaining_members(facts, &mut drafts, by_sigkill);
    add_for_remaining_members(facts, &mut drafts, by_crash);
    add_for_remaining_members(facts, &mut drafts, by_list);
    add_for_remaining_members(facts, &mut drafts, by_restarts);
    by_kubelet(facts, &mut drafts);
    by_container(facts, &mut drafts);
    by_manager(facts, &mut drafts);
    let others: [fn(&Facts) -> Option<FindingBuilder>; 6] =
        [by_back_off, by_discovery, by_joiner, by_clients, by_change, by_comeback];
    if drafts.is_empty() {
        let found = others.iter().find_map(|of| of(facts));
        drafts.extend(found.or_else(|| by_inactivity(facts).filter(|_| !is_asked)));
    }
    by_past_end(facts, &mut drafts);
    // That row is no member that anybody could start: `member.mismatch` has it corrected.
    if let Some(added) = added_members::wrongly_added(facts).filter(|it| it.row != it.member) {
        drafts.retain(|draft| draft.members != [added.row]);
    }
    join_alike(facts, &mut drafts);
    add_for_remaining_members(facts, &mut drafts, pods::failed_start);
    add_for_remaining_members(facts, &mut drafts, past::by_absence);
    for draft in drafts.iter_mut().filter(|draft| draft.has_variant("still")) {
        endings::add_exit_kind(facts, draft);
        add_crash_loop(facts, draft);
    }
    for draft in &mut drafts {
        draft.harms(Harm::Missing).at_most(Severity::Warning);
    }
    let is_open = drafts.is_empty() && facts.only_asked_wrong_endpoints();
    match (facts.wrong_ports.first(), facts.wrong_urls.first()) {
        (Some(wrong), _) if is_open => wrong_port_question(facts, wrong),
        (_, Some(wrong)) if is_open => wrong_url_question(facts, wrong),
        _ => RuleResult::from_findings(drafts, facts.all_healthy().is_some()),
    }
}

/// Variants whose sentence names all members, and whose steps are the same for each.
const MERGEABLE_VARIANTS: &[&str] = &["still", "refused", "silent", "hung"];

/// Merges members that are down in the same way, so that the headline names them all. If quorum is
/// lost, that finding is the headline and already names them.
fn join_alike(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    let all: Vec<MemberIndex> = drafts
        .iter()
        .filter(|draft| !draft.is_over())
        .flat_map(|draft| draft.members.clone())
        .collect();
    if impact_without(facts, &all) == Impact::Outage {
        return;
    }
    let mut joined: Vec<FindingBuilder> = Vec::with_capacity(drafts.len());
    for draft in drafts.drain(..) {
        let is_alike = |known: &&mut FindingBuilder| {
            MERGEABLE_VARIANTS
                .iter()
                .any(|variant| known.has_variant(variant) && draft.has_variant(variant))
                && own_reasons(facts, known) == own_reasons(facts, &draft)
        };
        match joined.iter_mut().find(is_alike).filter(|known| !known.is_over() && !draft.is_over())
        {
            Some(known) => known.join(draft),
            None => joined.push(draft),
        }
    }
    *drafts = joined;
}

/// Returns the fatal message of a finding's first member, and the cures that its supervisor needs.
fn own_reasons(facts: &Facts, draft: &FindingBuilder) -> (Option<MessageId>, Vec<&'static str>) {
    let Some(&at) = draft.members.first() else { return (None, Vec::new()) };
    let fatal = facts.last_stop(at).filter(|(_, stop)| stop.message.fatal);
    let hindrances = Service::of(facts, &[at]).into_iter().flat_map(|it| it.hindrances());
    (fatal.map(|(_, stop)| stop.message.id), hindrances.map(|it| it.cure).collect())
}

/// Whether the unreachable members are voters whose health was never queried. `--cluster` skips
/// members that never started.
fn is_never_asked(facts: &Facts, draft: &FindingBuilder) -> bool {
    let is_voter = |at| {
        facts
            .member(at)
            .is_some_and(|m| m.expected && !m.learner.as_ref().is_some_and(|learner| learner.value))
    };
    !draft.is_over()
        && draft.members.iter().all(|at| is_voter(*at) && facts.answers_of(*at).next().is_none())
}

/// Reports a peer that became inactive without a logged reason. It is down or partitioned.
fn by_inactivity(facts: &Facts) -> Option<FindingBuilder> {
    // An error message is more specific, and other rules handle it.
    let has_error = |link: &LostLink| {
        let id = facts.member(link.to).and_then(|member| member.id);
        let of_log = facts
            .logs
            .iter()
            .filter(|log| log.member == Some(link.from))
            .flat_map(|log| log.log.sightings());
        of_log
            .filter(|s| s.message.class == Class::PeerDown && s.peer_id() == id)
            .any(|s| s.error.is_some())
    };
    let is_gone = |link: &&LostLink| {
        let speaks = has_error(link) || facts.logs.iter().any(|log| log.member == Some(link.to));
        link.reasons.is_empty()
            && link.up_again.is_none()
            && !was_ending(facts, link.from, &link.last)
            && !speaks
            && facts.member(link.to).is_some_and(|member| member.runs.is_none())
    };
    let links = facts.lost_links();
    let gone: Vec<&LostLink> = links.iter().filter(is_gone).collect();
    // A member that loses several peers is probably partitioned itself.
    let [link] = gone.as_slice() else { return None };
    let log = facts.logs.iter().find(|log| log.member == Some(link.from))?;
    let mut draft = FindingBuilder::new("inactive", line_of(facts, log, &link.last));
    draft
        .for_members([link.to])
        .uncertain_if(true)
        .counted(link.count)
        .time_range(moment(&link.first), moment(&link.last));
    draft.seen_by = vec![link.from];
    Some(draft)
}

/// Reports a member that was added but never started. A learner has no vote, so it is not urgent.
fn by_list(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let member = facts.member(at).filter(|m| m.expected && m.runs.is_none())?;
    let is_learner = member.learner.as_ref().is_some_and(|known| known.value);
    let started = member.started.as_ref().filter(|started| !started.value)?;
    // The member may have started since, or be trying to.
    let speaks = facts.logs.iter().any(|log| log.member == Some(at) && log.log.understood > 0);
    if speaks || facts.healthy_answer(at).is_some() {
        return None;
    }
    let (variant, severity) = if is_learner {
        ("unstarted-learner", Severity::Info)
    } else {
        ("unstarted", Severity::Warning)
    };
    let mut draft = FindingBuilder::new(variant, Evidence::of(started.quote.clone()));
    draft.for_members([at]).at_most(severity);
    Some(draft)
}

/// Reports a rejected membership change. etcd rejects one while a member is disconnected or was
/// added but never started (`isConnectedFullySince` and `IsReadyToAddVotingMember`, `server.go` of
/// 3.0 to 3.7). That also holds for a few seconds after another change, and then a retry succeeds.
fn by_change(facts: &Facts) -> Option<FindingBuilder> {
    const REFUSED: MessageId = msg::MEMBER_CHANGE_REFUSED;
    const WORDS: &[&str] = &["etcdserver: unhealthy cluster", "not enough started members"];
    let has_good_answer = !facts.statuses.is_empty()
        || facts.health.iter().any(|answer| answer.health == Health::Healthy);
    let goes_on = |s: &Sighting| {
        s.message.fatal
            || matches!(s.message.class, Class::Fault | Class::Serving | Class::PeerUp)
            || s.message.id == msg::MEMBER_ADDED
    };
    if has_good_answer || facts.logs.iter().flat_map(|log| log.log.sightings()).any(goes_on) {
        return None;
    }
    let is_of_stop = |s: &Sighting| s.last.quote.excerpt().raw().contains("transfer leadership");
    let logged = facts
        .sightings(REFUSED)
        .find(|(_, sighting)| !is_of_stop(sighting))
        .map(|(log, sighting)| by_line(facts, "refused-change", log, sighting));
    // A stopping leader logs the same error if no member can take over.
    let is_one = |text: &str| {
        WORDS.iter().any(|words| text.contains(words)) && !text.contains("transfer leadership")
    };
    let client_error = || facts.errors.iter().rfind(|error| is_one(error.text.raw()));
    let mut draft = logged.or_else(|| {
        Some(FindingBuilder::new("refused-change", Evidence::of(client_error()?.quote.clone())))
    })?;
    draft.uncertain_if(true);
    Some(draft)
}

/// The kubelet's maximum delay before it restarts a crashed container (`MaxContainerBackOff`,
/// `pkg/kubelet/kubelet.go`).
const MAX_BACK_OFF: SignedDuration = SignedDuration::from_mins(5);

/// Reports a container that keeps restarting until the end of the kubelet's log.
fn by_back_off(facts: &Facts) -> Option<FindingBuilder> {
    let is_last = |log: &MemberLog, s: &Sighting| {
        let end = log.log.last.as_ref().and_then(|end| end.since(&s.last));
        end.is_none_or(|gap| gap.abs() <= MAX_BACK_OFF)
    };
    let (log, sighting) =
        facts.sightings(msg::KUBELET_BACK_OFF).find(|(log, s)| s.count > 1 && is_last(log, s))?;
    let host = log.writer.host.as_ref();
    let member = host.and_then(|host| facts.member_on(host));
    let is_back =
        |at| facts.healthy_answer(at).is_some() || runs_and_served_after(facts, at, sighting);
    if member.is_some_and(is_back) {
        return None;
    }
    let mut draft = by_line(facts, "crashes", log, sighting);
    draft.for_host(member, host).value("of-pod", "");
    Some(draft)
}

/// Whether a member's host shows it running, and its log shows it serving after a line. It may still
/// give no answer, for example with a certificate that lacks its address.
fn runs_and_served_after(facts: &Facts, at: MemberIndex, line: &Sighting) -> bool {
    let own = facts.logs.iter().filter(|log| log.member == Some(at));
    let mut serving =
        own.flat_map(|log| log.log.sightings()).filter(|it| it.message.class == Class::Serving);
    facts.is_running(at) && serving.any(|served| line.last.is_before(&served.last))
}

/// Reports a start that is still retrying a discovery service.
fn by_discovery(facts: &Facts) -> Option<FindingBuilder> {
    let (log, sighting) = facts.sightings(msg::START_DISCOVERY_WAITS).next()?;
    facts
        .recovery_after(log, &sighting.last)
        .is_none()
        .then(|| by_line(facts, "discovery", log, sighting))
}

/// Reports a joining member that exited because all peers refused its connections. None of them was
/// listening at that moment.
fn by_joiner(facts: &Facts) -> Option<FindingBuilder> {
    let (ended, end) = facts.sightings(msg::START_NO_CLUSTER).next()?;
    let mut asked =
        facts.sightings(msg::CLUSTER_RESPONSE_FAILED).filter(|(log, _)| std::ptr::eq(*log, ended));
    let (log, sighting) = asked.next().filter(|(_, s)| {
        s.reasons.keys().all(|reason| *reason == Reason::Refused) && !s.reasons.is_empty()
    })?;
    if asked.next().is_some() || facts.recovery_after(ended, &end.last).is_some() {
        return None;
    }
    let mut draft = by_line(facts, "refused-joiner", log, sighting);
    draft.uncertain_if(true);
    Some(draft)
}

/// Builds a finding from one sighting, without naming a member.
fn by_line(
    facts: &Facts,
    variant: &'static str,
    log: &MemberLog,
    sighting: &Sighting,
) -> FindingBuilder {
    let mut draft = FindingBuilder::new(variant, line_of(facts, log, &sighting.last));
    draft.counted(sighting.count).time_range(moment(&sighting.first), moment(&sighting.last));
    draft
}

/// Ports on which etcd serves clients, the older one in its first releases.
const CLIENT_PORTS: &[&str] = &[":2379", ":4001", "port=2379"];

/// Reports refused client connections when there is no evidence from etcd itself. A single refusal,
/// or one after which a member's log continues, is only a matter of start order.
fn by_clients(facts: &Facts) -> Option<FindingBuilder> {
    let failures = current_failures(facts);
    let is_it = |f: &&Failure<'_>| {
        let has_port = || CLIENT_PORTS.iter().any(|port| f.words.raw().contains(port));
        let is_gone = f.reason == Some(Reason::PodAbsent) && f.words.raw().contains("etcd")
            || f.reason == Some(Reason::Refused) && has_port();
        // The v2 client lists every address it tried, and etcd often does not listen on loopback.
        let is_meaningful = f.log.is_some() || !mentions_loopback(f.words.raw());
        is_gone && is_meaningful && f.asked.is_none() && client_failures::is_present(f)
    };
    let refused: Vec<&Failure<'_>> = failures.iter().filter(is_it).collect();
    let count = refused.iter().map(|failure| failure.count).sum::<u64>();
    let of_etcd = |s: &Sighting| {
        matches!(s.message.class, Class::Serving | Class::Start | Class::PeerUp | Class::Fault)
            || s.message.fatal
            || is_alive(s)
    };
    let has_etcd_lines = facts.logs.iter().flat_map(|log| log.log.sightings()).any(of_etcd);
    if count < 2
        || has_etcd_lines
        || !facts.health.is_empty()
        || !facts.statuses.is_empty()
        || facts.members.iter().any(|m| m.runs.is_some())
    {
        return None;
    }
    let first = refused.first()?;
    let variant = if first.log.is_some() { "refused-clients" } else { "refused-etcdctl" };
    let others = refused.iter().skip(1).filter(|failure| failure.log.is_none()).take(4);
    let mut draft = FindingBuilder::new(variant, client_failures::evidence(facts, first));
    draft
        .show(others.map(|failure| client_failures::evidence(facts, failure)))
        .uncertain_if(true)
        .counted(count);
    draft.time_range(None, first.log.and_then(|(_, mark)| moment(mark)));
    Some(draft)
}
