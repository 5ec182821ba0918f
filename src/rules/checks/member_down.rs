//! `member.down`: a member's process does not run, or nothing in the evidence shows that it runs.

mod host;

use host::{
    by_container, by_crash, by_its_kill, by_kubelet, by_manager, by_neighbour, by_own_end, by_past_end, by_restarts, by_signal,
    kill,
};
use jiff::SignedDuration;

use super::prelude::*;
use crate::{
    address::mentions_loopback,
    diagnosis::Impact,
    facts::{Failure, WrongPort, WrongUrl, address_of, sign_of_link},
    parse::etcdctl::Status,
};

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let mut drafts = Vec::new();
    add_untold(facts, &mut drafts, |facts, at| {
        by_signal(facts, at)
            .or_else(|| by_answers(facts, at))
            .or_else(|| by_own_end(facts, at))
            .or_else(|| by_neighbour(facts, at))
    });
    let is_asked = !facts.health.is_empty();
    let by_peers = (0..facts.members.len()).filter_map(|at| by_peers(facts, at));
    drafts.extend(by_peers.filter(|draft| !is_asked || is_never_asked(facts, draft)));
    if drafts.is_empty() && !is_asked {
        add_untold(facts, &mut drafts, by_snapshots);
    }
    add_untold(facts, &mut drafts, by_its_kill);
    add_untold(facts, &mut drafts, by_crash);
    add_untold(facts, &mut drafts, by_list);
    add_untold(facts, &mut drafts, by_restarts);
    by_kubelet(facts, &mut drafts);
    by_container(facts, &mut drafts);
    by_manager(facts, &mut drafts);
    let others: [fn(&Facts) -> Option<Draft>; 6] = [by_back_off, by_discovery, by_joiner, by_clients, by_change, by_outdated];
    if drafts.is_empty() {
        let found = others.iter().find_map(|of| of(facts));
        drafts.extend(found.or_else(|| by_inactivity(facts).filter(|_| !is_asked)));
    }
    by_past_end(facts, &mut drafts);
    join_alike(facts, &mut drafts);
    for draft in drafts.iter_mut().filter(|draft| draft.is_worded("still")) {
        endings::tell(facts, draft);
    }
    for draft in &mut drafts {
        draft.harms(Harm::Missing).at_most(Severity::Warning);
    }
    let is_open = drafts.is_empty() && facts.has_asked_nobody();
    match (facts.wrong_ports.first(), facts.wrong_urls.first()) {
        (Some(wrong), _) if is_open => asked_elsewhere(facts, wrong),
        (_, Some(wrong)) if is_open => asked_otherwise(facts, wrong),
        _ => Ruling::of(drafts, facts.all_healthy().is_some()),
    }
}

/// Returns the open question when only a closed port was queried, and etcd listens on another.
fn asked_elsewhere(facts: &Facts, wrong: &WrongPort) -> Ruling {
    let url = format!("127.0.0.1:{}", wrong.serves);
    let ask = format!("etcdctl --endpoints={url} endpoint health --cluster; etcdctl --endpoints={url} endpoint status --cluster");
    let values = Values::from([("asked-port", wrong.asked.to_string()), ("port", wrong.serves.to_string()), ("ask", ask)]);
    let open = Open::new("asked-elsewhere", values, vec!["etcdctl endpoint health at the right port"]);
    Ruling::Unknown(Some(open.on(facts, facts.member_on(&wrong.host), Some(&wrong.host))))
}

/// Returns the open question when only an unusable URL was queried, and etcd on that host listens at another.
fn asked_otherwise(facts: &Facts, wrong: &WrongUrl) -> Ruling {
    let url = wrong.serves.escaped().to_string();
    let ask = format!("etcdctl --endpoints={url} endpoint health --cluster; etcdctl --endpoints={url} endpoint status --cluster");
    let values = Values::from([("asked-url", wrong.asked.escaped().to_string()), ("url", url), ("ask", ask)]);
    let open = Open::new("asked-otherwise", values, vec!["etcdctl endpoint health at the right URL"]);
    Ruling::Unknown(Some(open.on(facts, facts.member_on(&wrong.host), Some(&wrong.host))))
}

/// Variants whose sentence names all members, and whose steps are the same for each.
const OF_SEVERAL: &[&str] = &["still", "refused", "silent"];

/// Merges members that are down in the same way, so that the headline names them all. If quorum is lost, that finding is the headline and already names them.
fn join_alike(facts: &Facts, drafts: &mut Vec<Draft>) {
    let all: Vec<MemberAt> = drafts.iter().filter(|draft| !draft.is_over()).flat_map(|draft| draft.members.clone()).collect();
    if impact_without(facts, &all) == Impact::Outage {
        return;
    }
    let mut joined: Vec<Draft> = Vec::with_capacity(drafts.len());
    for draft in drafts.drain(..) {
        let is_alike = |known: &&mut Draft| OF_SEVERAL.iter().any(|variant| known.is_worded(variant) && draft.is_worded(variant));
        match joined.iter_mut().find(is_alike).filter(|known| !known.is_over() && !draft.is_over()) {
            Some(known) => known.join(draft),
            None => joined.push(draft),
        }
    }
    *drafts = joined;
}

/// Whether the unreachable members are voters whose health was never queried. `--cluster` skips members that never started.
fn is_never_asked(facts: &Facts, draft: &Draft) -> bool {
    let is_voter = |at| facts.member(at).is_some_and(|m| m.expected && !m.learner.as_ref().is_some_and(|learner| learner.value));
    !draft.is_over() && draft.members.iter().all(|at| is_voter(*at) && facts.answers_of(*at).next().is_none())
}

/// Whether the query went to loopback, where etcd often does not listen.
fn is_of_loopback(answer: &HealthAnswer) -> bool {
    answer.error.as_ref().is_some_and(|error| mentions_loopback(error.raw()))
}

/// Reports a member that gave no healthy response and is not shown running on its host. Without a member list, an endpoint is only a presumed member, and only a refused connection counts.
fn by_answers(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let is_guess =
        facts.membership.is_none() && facts.answers_of(at).any(|answer| answer.is_refused() && !is_of_loopback(answer));
    // Its port refuses connections and its host has no etcd process, so it is down whatever the membership.
    let is_stopped = facts.membership.is_none()
        && facts.member(at).is_some_and(|member| member.stands_still.is_some())
        && facts.answers_of(at).any(HealthAnswer::is_refused);
    let member = facts.member(at).filter(|m| (m.expected || is_guess || is_stopped) && m.runs.is_none())?;
    if facts.healthy_answer(at).is_some() {
        return None;
    }
    if facts.answers_of(at).any(|answer| answer.is_answer()) || facts.turns_away_alone(at).is_some() {
        return None;
    }
    // etcdctl reports a timeout, and gives the reason only in a separate warning.
    let failures = facts.answered_failures();
    let warned = failures.iter().find(|failure| failure.asked == Some(at) && failure.reason == Some(Reason::Refused));
    let refused = facts.answers_of(at).find(|answer| answer.is_refused());
    let answer = refused.or_else(|| facts.answers_of(at).find(|answer| answer.health != Health::Healthy));
    let still = member.stands_still.as_ref();
    let variant = match (&still, refused.is_some() || warned.is_some()) {
        (Some(_), _) => "still",
        (None, true) => "refused",
        (None, false) => "silent",
    };
    // Another member reports it as leader, so only the client's connection is broken.
    if still.is_none() && is_followed(facts, at) {
        return None;
    }
    // Peers still receive its messages, so the process is running.
    if variant == "silent" && facts.takes_part(at) {
        return None;
    }
    // If no member responds, one member's silence proves nothing about it.
    let knows_leader = |other| facts.statuses.iter().any(|(of, status)| *of == other && status.value.has_leader == Some(true));
    let answers = |other| facts.healthy_answer(other).is_some() || knows_leader(other);
    if variant == "silent" && (!facts.expected().any(answers) || are_too_many_silent(facts)) {
        return None;
    }
    // A refusal at the peer port is stronger evidence than a client timeout: nothing listens there.
    if variant == "silent"
        && let Some(mut refused) = by_peers(facts, at).filter(|draft| !draft.is_over())
    {
        refused.agree(answer.map(|answer| told_of(facts, at, &answer.quote)));
        return Some(refused);
    }
    let shown = still.into_iter().chain(answer.map(|answer| &answer.quote)).chain(warned.map(|failure| failure.quote));
    let mut draft = Draft::of(variant, shown.map(|quote| told_of(facts, at, quote)))?;
    let port = member.endpoints.first().and_then(|url| address_of(url.raw()).rsplit_once(':'));
    draft.values.extend(port.filter(|(_, port)| port.parse::<u16>().is_ok()).map(|(_, port)| ("port", port.to_owned())));
    // Without a member list, it may not belong to the cluster.
    let are_both = still.is_some() && refused.is_some();
    let is_listed = !is_stopped || member.expected;
    draft.at([at]).agreed(are_both && is_listed).guess(!are_both && (is_guess || variant == "silent"));
    if let Some((log, mark)) = last_end(facts, at) {
        draft.show([line_of(facts, log, mark).note("the last line of its log")]).seen(None, moment(mark));
    } else if let Some((log, sighting)) = kill(facts, at) {
        let last = &sighting.last;
        draft.show([line_of(facts, log, last).note("the last state in systemd")]).seen(None, moment(last));
    }
    Some(draft)
}

/// Whether a member that is healthy names it as its leader.
fn is_followed(facts: &Facts, at: MemberAt) -> bool {
    let id = facts.member(at).and_then(|member| member.id);
    let follows = |(of, status): &(MemberAt, Known<Status>)| {
        *of != at && id.is_some() && status.value.leader == id && facts.healthy_answer(*of).is_some()
    };
    facts.statuses.iter().any(follows)
}

/// Whether too many members timed out for any member to be healthy, although one is. Health needs a quorum, so the client's connections are broken, not the members.
fn are_too_many_silent(facts: &Facts) -> bool {
    let Some(voters) = facts.voters() else { return false };
    let is_voter = |at: &MemberAt| facts.member(*at).is_some_and(|m| m.learner.as_ref().is_none_or(|learner| !learner.value));
    let is_healthy = |at: &MemberAt| facts.healthy_answer(*at).is_some();
    let is_silent = |at: &MemberAt| !is_healthy(at) && facts.answers_of(*at).next().is_some();
    let silent = facts.expected().filter(|at| is_voter(at) && is_silent(at)).count();
    facts.expected().any(|at| is_healthy(&at)) && voters.saturating_sub(silent) < quorum(voters)
}

/// Reports a peer that became inactive without a logged reason. It is down or partitioned.
fn by_inactivity(facts: &Facts) -> Option<Draft> {
    // An error message is more specific, and other rules handle it.
    let has_error = |link: &LostLink| {
        let id = facts.member(link.to).and_then(|member| member.id);
        let of_log = facts.logs.iter().filter(|log| log.member == Some(link.from)).flat_map(|log| log.log.sightings());
        of_log.filter(|s| s.message.class == Class::PeerDown && s.peer_id() == id).any(|s| s.error.is_some())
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
    let mut draft = Draft::new("inactive", line_of(facts, log, &link.last));
    draft.at([link.to]).guess(true).counted(link.count).seen(moment(&link.first), moment(&link.last));
    draft.seen_by = vec![link.from];
    Some(draft)
}

/// Reports a member that was added but never started. A learner has no vote, so it is not urgent.
fn by_list(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let member = facts.member(at).filter(|m| m.expected && m.runs.is_none())?;
    let is_learner = member.learner.as_ref().is_some_and(|known| known.value);
    let started = member.started.as_ref().filter(|started| !started.value)?;
    // The member may have started since, or be trying to.
    let speaks = facts.logs.iter().any(|log| log.member == Some(at) && log.log.understood > 0);
    if speaks || facts.healthy_answer(at).is_some() {
        return None;
    }
    let (variant, severity) = if is_learner { ("unstarted-learner", Severity::Info) } else { ("unstarted", Severity::Warning) };
    let mut draft = Draft::new(variant, Evidence::of(started.quote.clone()));
    draft.at([at]).at_most(severity);
    Some(draft)
}

/// Minimum number of refused connections; fewer can be a brief interruption.
const MANY_REFUSALS: u64 = 3;

/// Reports a member whose peers log refused connections, and whether it came back.
fn by_peers(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let id = facts.member(at).filter(|m| m.runs.is_none())?.id?;
    // A removed member is not expected to respond.
    if facts.logs.iter().any(|log| log.log.membership.removal_of(id).is_some()) {
        return None;
    }
    let is_it = |s: &&Sighting| s.peer_id() == Some(id);
    let own = || facts.logs.iter().filter(|log| log.member == Some(at) && log.log.understood > 0);
    // Its own log is no sign of life if it ends before the peers' errors.
    let goes_on = |last: &Mark| own().any(|log| log.log.last.as_ref().is_none_or(|end| !end.is_before(last)));
    let others = || facts.logs.iter().filter(|log| log.member != Some(at));
    let of_peer = || others().flat_map(|log| log.log.sightings().filter(is_it).map(move |s| (log, s)));
    let told = others().filter_map(|log| {
        let refused = log.log.sightings().filter(is_it).filter(|s| s.message.class == Class::PeerDown && s.refused > 0);
        let sighting = refused.max_by_key(|s| s.refused)?;
        let last = sighting.last_refused();
        // The whole cluster was being stopped.
        if sighting.refused < MANY_REFUSALS && is_of_end(log, last) {
            return None;
        }
        let back = of_peer().find(|(other, s)| sign_of_link(other, s, last).is_some());
        // Its own log is better evidence than its peers' logs.
        (back.is_some() || !goes_on(last)).then_some((log, sighting, back))
    });
    // Prefer the latest error and, on a tie, the peer with more errors.
    let (log, sighting, back) = told.reduce(|a, b| {
        let (of_a, of_b) = (a.1.last_refused(), b.1.last_refused());
        let is_more = !of_b.is_before(of_a) && b.1.count > a.1.count;
        if of_a.is_before(of_b) || is_more { b } else { a }
    })?;
    let variant = match (back.is_some(), sighting.reasons.contains_key(&Reason::PodAbsent)) {
        (false, false) => "refused-peers",
        (false, true) => "nameless",
        (true, false) => "back",
        (true, true) => "nameless-back",
    };
    let mut draft = Draft::new(variant, line_of(facts, log, sighting.last_refused()));
    draft.counted(sighting.count).seen(moment(&sighting.first), moment(sighting.last_refused()));
    // Vote requests in two terms, with refusals until the end of the log, rule out a brief interruption.
    let is_to_it = |mark: &Mark| mark.quote.excerpt().raw().contains(&format!(" request to {id:x} "));
    let mut votes = log.log.sightings().filter(|s| s.message.id == msg::RAFT_VOTE_ASKED && s.count > 1);
    let is_missed = votes.any(|s| is_to_it(&s.first) && is_to_it(&s.last)) && peer_complaints::calls_in_vain(log);
    // A single line from one peer can be a brief outage or a firewall reset.
    draft.at([at]).guess(sighting.refused < MANY_REFUSALS && !is_missed).over(back.is_some());
    draft.show(back.map(|(other, up)| line_of(facts, other, &up.last).note("a later sign of health")));
    draft.seen_by = Vec::from_iter(log.member);
    Some(draft)
}

/// Reports a member without a log to which snapshots repeatedly fail within a second. Sending to a slow member takes longer to fail.
fn by_snapshots(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let id = facts.member(at).filter(|m| m.runs.is_none())?.id?;
    if facts.logs.iter().any(|log| log.member == Some(at) && log.log.understood > 0) {
        return None;
    }
    let failed = facts.sightings(msg::SNAP_RAFT_PROGRESS_FAILED).find(|(_, s)| s.peer_id() == Some(id) && is_at_once(s))?;
    let (log, sighting) = failed;
    let is_back = |s: &&Sighting| s.message.class == Class::PeerUp && s.peer_id() == Some(id);
    let last = &sighting.last;
    if log.log.sightings().filter(is_back).any(|s| last.is_before(&s.last)) {
        return None;
    }
    let mut draft = Draft::new("refused-snapshots", line_of(facts, log, &sighting.first));
    draft.show([line_of(facts, log, last)]).at([at]).guess(true);
    draft.counted(sighting.count).seen(moment(&sighting.first), moment(last));
    draft.seen_by = Vec::from_iter(log.member);
    Some(draft)
}

/// Two failures within a second.
fn is_at_once(sighting: &Sighting) -> bool {
    let beats: Vec<_> = sighting.pace.recent().collect();
    beats.windows(2).any(|pair| match pair {
        [a, b] => b.when.difference(&a.when).is_some_and(|gap| gap.abs() <= SignedDuration::from_secs(1)),
        _ => false,
    })
}

/// Reports a rejected membership change. etcd rejects one while a member is disconnected or was added but never started (`isConnectedFullySince` and `IsReadyToAddVotingMember`, `server.go` of 3.0 to 3.7). That also holds for a few seconds after another change, and then a retry succeeds.
fn by_change(facts: &Facts) -> Option<Draft> {
    const REFUSED: MessageId = msg::MEMBER_CHANGE_REFUSED;
    const WORDS: &[&str] = &["etcdserver: unhealthy cluster", "not enough started members"];
    let is_well = !facts.statuses.is_empty() || facts.health.iter().any(|answer| answer.health == Health::Healthy);
    let goes_on = |s: &Sighting| {
        s.message.fatal
            || matches!(s.message.class, Class::Fault | Class::Serving | Class::PeerUp)
            || s.message.id == msg::MEMBER_ADDED
    };
    if is_well || facts.logs.iter().flat_map(|log| log.log.sightings()).any(goes_on) {
        return None;
    }
    let is_of_stop = |s: &Sighting| s.last.quote.excerpt().raw().contains("transfer leadership");
    let logged = facts
        .sightings(REFUSED)
        .find(|(_, sighting)| !is_of_stop(sighting))
        .map(|(log, sighting)| by_line(facts, "refused-change", log, sighting));
    // A stopping leader logs the same error if no member can take over.
    let is_one = |text: &str| WORDS.iter().any(|words| text.contains(words)) && !text.contains("transfer leadership");
    let told = || facts.errors.iter().rfind(|error| is_one(error.text.raw()));
    let mut draft = logged.or_else(|| Some(Draft::new("refused-change", Evidence::of(told()?.quote.clone()))))?;
    draft.guess(true);
    Some(draft)
}

/// Reports a member that was unhealthy and, later in the same file, healthy.
fn by_outdated(facts: &Facts) -> Option<Draft> {
    // Errors from a wrong certificate or address are the client's fault and are left out.
    const UNWELL: &[&str] = &["got unhealthy result", "no leader", "NO LEADER", "request timed out"];
    let is_unwell =
        |bad: &&HealthAnswer| bad.error.as_ref().is_some_and(|error| UNWELL.iter().any(|words| error.raw().contains(words)));
    let bad = facts.outdated.iter().find(is_unwell)?;
    let good = facts.healthy_answer(bad.member)?;
    let mut draft = Draft::new("wavered", told_of(facts, bad.member, &bad.quote));
    draft.show([told_of(facts, bad.member, &good.quote).note("a later sign of health")]);
    draft.at([bad.member]).over(true).guess(true);
    Some(draft)
}

/// The kubelet's maximum delay before it restarts a crashed container (`MaxContainerBackOff`, `pkg/kubelet/kubelet.go`).
const LONGEST_BACK_OFF: SignedDuration = SignedDuration::from_mins(5);

/// Reports a container that keeps restarting until the end of the kubelet's log.
fn by_back_off(facts: &Facts) -> Option<Draft> {
    let is_last = |log: &MemberLog, s: &Sighting| {
        let end = log.log.last.as_ref().and_then(|end| end.since(&s.last));
        end.is_none_or(|gap| gap.abs() <= LONGEST_BACK_OFF)
    };
    let (log, sighting) = facts.sightings(msg::KUBELET_BACK_OFF).find(|(log, s)| s.count > 1 && is_last(log, s))?;
    let host = log.writer.host.as_ref();
    let member = host.and_then(|host| facts.member_on(host));
    if member.is_some_and(|at| facts.healthy_answer(at).is_some()) {
        return None;
    }
    let mut draft = by_line(facts, "crashes", log, sighting);
    draft.on(member, host).value("of-pod", "");
    Some(draft)
}

/// Reports a start that is still retrying a discovery service.
fn by_discovery(facts: &Facts) -> Option<Draft> {
    let (log, sighting) = facts.sightings(msg::START_DISCOVERY_WAITS).next()?;
    facts.cure_of_start(log, &sighting.last).is_none().then(|| by_line(facts, "discovery", log, sighting))
}

/// Reports a joining member that exited because all peers refused its connections. None of them was listening at that moment.
fn by_joiner(facts: &Facts) -> Option<Draft> {
    let (ended, end) = facts.sightings(msg::START_NO_CLUSTER).next()?;
    let mut asked = facts.sightings(msg::CLUSTER_RESPONSE_FAILED).filter(|(log, _)| std::ptr::eq(*log, ended));
    let (log, sighting) =
        asked.next().filter(|(_, s)| s.reasons.keys().all(|reason| *reason == Reason::Refused) && !s.reasons.is_empty())?;
    if asked.next().is_some() || facts.cure_of_start(ended, &end.last).is_some() {
        return None;
    }
    let mut draft = by_line(facts, "refused-joiner", log, sighting);
    draft.guess(true);
    Some(draft)
}

/// Builds a finding from one sighting, without naming a member.
fn by_line(facts: &Facts, variant: &'static str, log: &MemberLog, sighting: &Sighting) -> Draft {
    let mut draft = Draft::new(variant, line_of(facts, log, &sighting.last));
    draft.counted(sighting.count).seen(moment(&sighting.first), moment(&sighting.last));
    draft
}

/// Ports on which etcd serves clients, the older one in its first releases.
const CLIENT_PORTS: &[&str] = &[":2379", ":4001", "port=2379"];

/// Reports refused client connections when there is no evidence from etcd itself. A single refusal, or one after which a member's log continues, is only a matter of start order.
fn by_clients(facts: &Facts) -> Option<Draft> {
    let failures = facts.failures();
    let is_it = |f: &&Failure<'_>| {
        let has_port = || CLIENT_PORTS.iter().any(|port| f.words.raw().contains(port));
        let is_gone = f.reason == Some(Reason::PodAbsent) && f.words.raw().contains("etcd")
            || f.reason == Some(Reason::Refused) && has_port();
        // The v2 client lists every address it tried, and etcd often does not listen on loopback.
        let is_told = f.log.is_some() || !mentions_loopback(f.words.raw());
        is_gone && is_told && f.asked.is_none() && client_failures::is_present(f)
    };
    let refused: Vec<&Failure<'_>> = failures.iter().filter(is_it).collect();
    let count = refused.iter().map(|failure| failure.count).sum::<u64>();
    let of_etcd = |s: &Sighting| {
        matches!(s.message.class, Class::Serving | Class::Start | Class::PeerUp | Class::Fault) || s.message.fatal || is_alive(s)
    };
    let tells = facts.logs.iter().flat_map(|log| log.log.sightings()).any(of_etcd);
    if count < 2
        || tells
        || !facts.health.is_empty()
        || !facts.statuses.is_empty()
        || facts.members.iter().any(|m| m.runs.is_some())
    {
        return None;
    }
    let first = refused.first()?;
    let variant = if first.log.is_some() { "refused-clients" } else { "refused-etcdctl" };
    let others = refused.iter().skip(1).filter(|failure| failure.log.is_none()).take(4);
    let mut draft = Draft::new(variant, client_failures::shown(facts, first));
    draft.show(others.map(|failure| client_failures::shown(facts, failure))).guess(true).counted(count);
    draft.seen(None, first.log.and_then(|(_, mark)| moment(mark)));
    Some(draft)
}
