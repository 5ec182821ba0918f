//! `member.removed`: a member that the cluster removed still runs, or starts again and again.

use jiff::SignedDuration;

use super::prelude::*;

/// The message that peers log when a removed member keeps connecting.
const REJECTED: MessageId = msg::PEER_REMOVED_REJECTED;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::MEMBER_REMOVED.search(facts);
    drafts.retain(|draft| {
        !draft.members.iter().any(|at| {
            removals::entry_if_still_listed(facts, *at).is_some() || is_of_other_cluster(facts, *at)
        })
    });
    for (log, sighting) in facts.sightings(REJECTED) {
        by_other(facts, log, sighting, &mut drafts);
    }
    for draft in &mut drafts {
        // A removed member does not affect clients.
        draft.harms(Harm::None);
        // The member was added again, and the new entry needs an empty data directory.
        let is_awaited = |at: &MemberIndex| {
            facts.member(*at).is_some_and(|m| {
                m.expected && m.started.as_ref().is_some_and(|started| !started.value)
            })
        };
        if draft.has_variant("active")
            && !draft.members.is_empty()
            && draft.members.iter().all(is_awaited)
        {
            draft.reword("again").value("again", "yes");
        }
        // OpenShift removes the member of its bootstrap machine (`bootstrapteardown`,
        // cluster-etcd-operator), which runs until the installer deletes it.
        let is_of_installer =
            facts.platform.as_ref().is_some_and(|known| known.value.id == "openshift");
        // A must-gather never has the bootstrap member's log, so a member that logs its own removal
        // is a different one.
        let is_rejected_by_peers =
            draft.has_variant("rejected") || draft.has_variant("rejected-over");
        if is_of_installer
            && is_rejected_by_peers
            && facts.all_healthy().is_some()
            && draft.members.iter().all(|at| facts.member(*at).is_some_and(|m| !m.expected))
        {
            draft.at_most(Severity::Info);
        }
        // The removal was unintended: the fix is to drop `--force-new-cluster`.
        if facts.forced().is_some() {
            draft.at_most(Severity::Info);
        }
    }
    RuleResult::from_logs(facts, drafts)
}

/// Whether a member exited because its peers are a different cluster. etcd 2.0 then also asks to
/// remove the data directory (`etcdserver/server.go`); only the reason distinguishes a removal.
fn is_of_other_cluster(facts: &Facts, at: MemberIndex) -> bool {
    let says = |id: MessageId| facts.sightings(id).any(|(log, _)| log.member == Some(at));
    says(msg::PEER_CLUSTER_ID_MISMATCH) && !says(msg::PEER_SAYS_REMOVED)
}

/// Adds a peer's rejection of a removed member to that member's finding, or reports it on its own.
fn by_other(facts: &Facts, log: &MemberLog, sighting: &Sighting, drafts: &mut Vec<FindingBuilder>) {
    let Some(id) = sighting.peer_id() else {
        // A truncated line does not name the member.
        return if drafts.is_empty() {
            drafts.push(rejected(facts, log, sighting, None))
        };
    };
    let Some(at) = facts.members.iter().position(|m| m.id == Some(id)) else { return };
    // A member that was removed, wiped and added again has a new ID, and its log shows both.
    let had_id = |log: &&MemberLog| {
        log.log.ids.iter().any(|own| u64::from_str_radix(own.raw(), 16) == Ok(id))
    };
    let now: Vec<MemberIndex> =
        facts.logs.iter().filter(had_id).filter_map(|log| log.member).chain([at]).collect();
    let Some(draft) =
        drafts.iter_mut().find(|draft| draft.members.iter().any(|member| now.contains(member)))
    else {
        // Rejected streams are normal during a removal.
        if !is_part_of_removal(facts, log, sighting) {
            drafts.push(rejected(facts, log, sighting, Some(at)));
        }
        return;
    };
    draft.confirm([line_of(facts, log, &sighting.last)]);
    draft.seen_by.extend(log.member.filter(|by| !draft.seen_by.contains(by)));
}

/// Time within which a removed member exits; its streams are rejected until then
/// (`etcdserver/server.go`: one second after the removal is applied, 2.1 to 3.7).
const MAX_EXIT_DELAY: SignedDuration = SignedDuration::from_secs(5);

/// Time from the first rejection to the last of one process, which exits as soon as it is rejected
/// (`errMemberRemoved`, `rafthttp/stream.go`). It allows for logs with whole seconds.
const MAX_REJECTED_TIME: SignedDuration = SignedDuration::from_secs(3);

/// Time within which systemd or the kubelet would restart the member, causing new rejections.
const MAX_RESTART_DELAY: SignedDuration = SignedDuration::from_secs(15);

/// Whether the last rejection belongs to the removal itself, and the member did not return.
fn is_part_of_removal(facts: &Facts, log: &MemberLog, refusals: &Sighting) -> bool {
    let removal = refusals.peer_id().and_then(|id| log.log.membership.removal_of(id));
    // A restart logs the removal again, which hides its real time.
    let is_replayed = removal.is_some_and(|it| refusals.last.is_before(it) && log.is_replayed(it));
    let (Some(removal), Some(last)) =
        (removal.and_then(|removal| removal.when), refusals.last.when)
    else {
        return false;
    };
    let ends = [log.until, facts.collected.as_ref().map(|(when, _)| *when)];
    let rejected_for = refusals.first.when.and_then(|first| last.difference(&first));
    let is_at_removal =
        last.difference(&removal).is_some_and(|since| since.abs() <= MAX_EXIT_DELAY);
    rejected_for.is_none_or(|time| time <= MAX_REJECTED_TIME)
        && (is_at_removal || is_replayed)
        && ends
            .into_iter()
            .flatten()
            .any(|end| end.difference(&last).is_some_and(|since| since >= MAX_RESTART_DELAY))
}

fn rejected(
    facts: &Facts,
    log: &MemberLog,
    sighting: &Sighting,
    at: Option<MemberIndex>,
) -> FindingBuilder {
    let (first, last) = (&sighting.first, &sighting.last);
    let is_back = log.log.sightings().any(|s| {
        s.message.class == Class::PeerUp && s.peer == sighting.peer && last.is_before(&s.last)
    });
    let removal = sighting.peer_id().and_then(|id| log.log.membership.removal_of(id));
    let successor = present::successor_after(log, sighting);
    let is_over = is_back || successor.is_some() || !is_fresh(facts, log, last);
    let mut draft = FindingBuilder::new(
        if is_over { "rejected-over" } else { "rejected" },
        line_of(facts, log, first),
    );
    draft.show([last].into_iter().chain(removal).map(|mark| line_of(facts, log, mark)));
    draft
        .for_members(at)
        .recovered_if(is_over)
        .ended_by(successor.map(|line| &line.quote))
        .counted(sighting.count)
        .time_range(moment(first), moment(last));
    draft.seen_by = Vec::from_iter(log.member);
    draft
}
