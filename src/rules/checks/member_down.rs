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

/// Nobody was asked but a port at which nobody listens, and etcd is there at another one.
fn asked_elsewhere(facts: &Facts, wrong: &WrongPort) -> Ruling {
    let url = format!("127.0.0.1:{}", wrong.serves);
    let ask = format!("etcdctl --endpoints={url} endpoint health --cluster; etcdctl --endpoints={url} endpoint status --cluster");
    let values = Values::from([("asked-port", wrong.asked.to_string()), ("port", wrong.serves.to_string()), ("ask", ask)]);
    let open = Open::new("asked-elsewhere", values, vec!["etcdctl endpoint health at the right port"]);
    Ruling::Unknown(Some(open.on(facts, facts.member_on(&wrong.host), Some(&wrong.host))))
}

/// Nobody was asked but a URL that cannot answer, and etcd of that host listens at another one.
fn asked_otherwise(facts: &Facts, wrong: &WrongUrl) -> Ruling {
    let url = wrong.serves.escaped().to_string();
    let ask = format!("etcdctl --endpoints={url} endpoint health --cluster; etcdctl --endpoints={url} endpoint status --cluster");
    let values = Values::from([("asked-url", wrong.asked.escaped().to_string()), ("url", url), ("ask", ask)]);
    let open = Open::new("asked-otherwise", values, vec!["etcdctl endpoint health at the right URL"]);
    Ruling::Unknown(Some(open.on(facts, facts.member_on(&wrong.host), Some(&wrong.host))))
}

/// Variants whose sentence names all members, and whose steps are the same for each.
const OF_SEVERAL: &[&str] = &["still", "refused", "silent"];

/// Two members that are down in the same way are one finding: whoever reads no further than the headline starts both. Where the quorum is lost with them,
/// that is the headline, and names them all.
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

/// Whether the members that peers cannot reach are voters that nobody asked for their health: `--cluster` asks only those that once started.
fn is_never_asked(facts: &Facts, draft: &Draft) -> bool {
    let is_voter = |at| facts.member(at).is_some_and(|m| m.expected && !m.learner.as_ref().is_some_and(|learner| learner.value));
    !draft.is_over() && draft.members.iter().all(|at| is_voter(*at) && facts.answers_of(*at).next().is_none())
}

/// Whether somebody asked at the host's own address: etcd often listens at the other ones only.
fn is_of_loopback(answer: &HealthAnswer) -> bool {
    answer.error.as_ref().is_some_and(|error| mentions_loopback(error.raw()))
}

/// Asked for, it gave no good answer, and its own host does not show that it runs. Where nobody says who belongs to the cluster, whom an API
/// server or somebody else asks is a guess, and only a refusal counts.
fn by_answers(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let is_guess =
        facts.membership.is_none() && facts.answers_of(at).any(|answer| answer.is_refused() && !is_of_loopback(answer));
    // Its own port refuses, and its host has no process of etcd: whoever else belongs to the cluster, this one does not run.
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
    // etcdctl says why only in a warning beside its answer, that it waited in vain.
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
    // Whom another member follows leads: it is the way of who asked that is cut.
    if still.is_none() && is_followed(facts, at) {
        return None;
    }
    // Whom its peers hear runs, whatever keeps it from serving clients.
    if variant == "silent" && facts.takes_part(at) {
        return None;
    }
    // Where nobody answers, the silence of one says nothing of that one.
    let knows_leader = |other| facts.statuses.iter().any(|(of, status)| *of == other && status.value.has_leader == Some(true));
    let answers = |other| facts.healthy_answer(other).is_some() || knows_leader(other);
    if variant == "silent" && (!facts.expected().any(answers) || are_too_many_silent(facts)) {
        return None;
    }
    // Who is refused at its peer port knows more than a client that waited: nobody listens there.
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
    // Without a list of members nobody says that one belongs there.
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

/// Whether so many members gave no answer in time that the one who is healthy could not be: it commits with a majority. Then the way of who asked is
/// cut, and not the members' lives.
fn are_too_many_silent(facts: &Facts) -> bool {
    let Some(voters) = facts.voters() else { return false };
    let is_voter = |at: &MemberAt| facts.member(*at).is_some_and(|m| m.learner.as_ref().is_none_or(|learner| !learner.value));
    let is_healthy = |at: &MemberAt| facts.healthy_answer(*at).is_some();
    let is_silent = |at: &MemberAt| !is_healthy(at) && facts.answers_of(*at).next().is_some();
    let silent = facts.expected().filter(|at| is_voter(at) && is_silent(at)).count();
    facts.expected().any(|at| is_healthy(&at)) && voters.saturating_sub(silent) < quorum(voters)
}

/// Peers that somebody is no longer connected to, and not a word on why: they are down, or cut off.
fn by_inactivity(facts: &Facts) -> Option<Draft> {
    // The words of an error tell more than that it is away, and other rules read them.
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
    // Who misses several is the one that is cut off, as far as one log tells.
    let [link] = gone.as_slice() else { return None };
    let log = facts.logs.iter().find(|log| log.member == Some(link.from))?;
    let mut draft = Draft::new("inactive", line_of(facts, log, &link.last));
    draft.at([link.to]).guess(true).counted(link.count).seen(moment(&link.first), moment(&link.last));
    draft.seen_by = vec![link.from];
    Some(draft)
}

/// The list of members has it as added and never started: a voter that is missing from its first day on. A learner has no vote, and is a matter for later.
fn by_list(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let member = facts.member(at).filter(|m| m.expected && m.runs.is_none())?;
    let is_learner = member.learner.as_ref().is_some_and(|known| known.value);
    let started = member.started.as_ref().filter(|started| !started.value)?;
    // It may have started since, or tries to.
    let speaks = facts.logs.iter().any(|log| log.member == Some(at) && log.log.understood > 0);
    if speaks || facts.healthy_answer(at).is_some() {
        return None;
    }
    let (variant, severity) = if is_learner { ("unstarted-learner", Severity::Info) } else { ("unstarted", Severity::Warning) };
    let mut draft = Draft::new(variant, Evidence::of(started.quote.clone()));
    draft.at([at]).at_most(severity);
    Some(draft)
}

/// Refused connections that are more than a moment's.
const MANY_REFUSALS: u64 = 3;

/// What its peers' logs say: connections refused up to the end, and none that came up later.
fn by_peers(facts: &Facts, at: MemberAt) -> Option<Draft> {
    let id = facts.member(at).filter(|m| m.runs.is_none())?.id?;
    // Who was removed is not expected to answer.
    if facts.logs.iter().any(|log| log.log.membership.removal_of(id).is_some()) {
        return None;
    }
    let is_it = |s: &&Sighting| s.peer_id() == Some(id);
    let own = || facts.logs.iter().filter(|log| log.member == Some(at) && log.log.understood > 0);
    // A log of its own that ends before the others' complaints is no sign of life at their time.
    let goes_on = |last: &Mark| own().any(|log| log.log.last.as_ref().is_none_or(|end| !end.is_before(last)));
    let others = || facts.logs.iter().filter(|log| log.member != Some(at));
    let of_peer = || others().flat_map(|log| log.log.sightings().filter(is_it).map(move |s| (log, s)));
    let told = others().filter_map(|log| {
        let refused = log.log.sightings().filter(is_it).filter(|s| s.message.class == Class::PeerDown && s.refused > 0);
        let sighting = refused.max_by_key(|s| s.refused)?;
        let last = sighting.last_refused();
        // Somebody stopped them all.
        if sighting.refused < MANY_REFUSALS && is_of_end(log, last) {
            return None;
        }
        let back = of_peer().find(|(other, s)| sign_of_link(other, s, last).is_some());
        // Its own log is better evidence than what others say of it.
        (back.is_some() || !goes_on(last)).then_some((log, sighting, back))
    });
    // Who complained last knows best how it is now; of two at one time the one who complained more often.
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
    // Whoever asked it for its vote in two terms, and is refused to the end, has not met it at a bad moment.
    let is_to_it = |mark: &Mark| mark.quote.excerpt().raw().contains(&format!(" request to {id:x} "));
    let mut votes = log.log.sightings().filter(|s| s.message.id == msg::RAFT_VOTE_ASKED && s.count > 1);
    let is_missed = votes.any(|s| is_to_it(&s.first) && is_to_it(&s.last)) && peer_complaints::calls_in_vain(log);
    // One line of one peer: nobody listened at that moment, or a firewall sent a reset.
    draft.at([at]).guess(sighting.refused < MANY_REFUSALS && !is_missed).over(back.is_some());
    draft.show(back.map(|(other, up)| line_of(facts, other, &up.last).note("a later sign of health")));
    draft.seen_by = Vec::from_iter(log.member);
    Some(draft)
}

/// A leader's snapshots to it fail again and again within a second, and nothing of its own is there: somebody who is slow takes longer to
/// fail.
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

/// etcd refuses to change its members while one of them is not connected, or was added and never started (`isConnectedFullySince` and
/// `IsReadyToAddVotingMember`, `server.go` of 3.0 to 3.7). Right after another change that is so for some seconds: then a later try goes well.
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
    // A leader that is told to stop gets the same words where nobody is left to take over.
    let is_one = |text: &str| WORDS.iter().any(|words| text.contains(words)) && !text.contains("transfer leadership");
    let told = || facts.errors.iter().rfind(|error| is_one(error.text.raw()));
    let mut draft = logged.or_else(|| Some(Draft::new("refused-change", Evidence::of(told()?.quote.clone()))))?;
    draft.guess(true);
    Some(draft)
}

/// It answered that it is not well, and later in the same text that it is.
fn by_outdated(facts: &Facts) -> Option<Draft> {
    // What a wrong certificate or a wrong address gets is the asker's own.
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

/// The kubelet waits at most so long before it starts a container that crashed anew (`MaxContainerBackOff`, `pkg/kubelet/kubelet.go`).
const LONGEST_BACK_OFF: SignedDuration = SignedDuration::from_mins(5);

/// The kubelet starts its container again and again, up to the end of its log, and nothing of etcd itself tells why.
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

/// A start that waits for a discovery service, longer after each try, and has not gone on since.
fn by_discovery(facts: &Facts) -> Option<Draft> {
    let (log, sighting) = facts.sightings(msg::START_DISCOVERY_WAITS).next()?;
    facts.cure_of_start(log, &sighting.last).is_none().then(|| by_line(facts, "discovery", log, sighting))
}

/// A member that wants to join was refused where it asked for the others, and ended: at least at that moment none of them listened there.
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

/// A finding of one kind of line, which names no member by itself.
fn by_line(facts: &Facts, variant: &'static str, log: &MemberLog, sighting: &Sighting) -> Draft {
    let mut draft = Draft::new(variant, line_of(facts, log, &sighting.last));
    draft.counted(sighting.count).seen(moment(&sighting.first), moment(&sighting.last));
    draft
}

/// Ports on which etcd serves clients, the older one in its first releases.
const CLIENT_PORTS: &[&str] = &[":2379", ":4001", "port=2379"];

/// What an API server or another client says, where nothing of etcd itself was sent: nobody listens where it asks. Once is a start in the wrong
/// order, and so is what a member's own log goes on after.
fn by_clients(facts: &Facts) -> Option<Draft> {
    let failures = facts.failures();
    let is_it = |f: &&Failure<'_>| {
        let has_port = || CLIENT_PORTS.iter().any(|port| f.words.raw().contains(port));
        let is_gone = f.reason == Some(Reason::PodAbsent) && f.words.raw().contains("etcd")
            || f.reason == Some(Reason::Refused) && has_port();
        // The v2 client lists all addresses that it tried. At the host's own address etcd often does not listen.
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
