//! The returns of members and of the service. Each ends the failures before it, so that a later
//! failure is another episode.

use jiff::{SignedDuration, Timestamp};

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    facts::{Facts, FileRole, Health, MemberIndex, MemberLog},
    parse::logbook::{Mark, Sighting},
    state::{
        limits::MIN_RECURRENCES,
        witness::{PUBLISHED, STARTS, Witness},
    },
    text::Untrusted,
};

/// Messages that show a member answering with a leader.
const OF_SERVICE: [MessageId; 3] = [msg::SERVING_PUBLISHED, msg::HEALTH_OK, msg::DATASTORE_OK];

/// A shorter return is one turn of a crash loop. A member that cannot use its data ends at the
/// first message of a leader, which comes within two election timeouts.
const MIN_RETURN: SignedDuration = SignedDuration::from_secs(2);

/// Whether a line of any program, or a dated answer, shows that etcd served after a client's failure.
pub fn has_client_been_served(facts: &Facts, failure: &Quote) -> bool {
    let Some(failed) = facts.time_of_warning(failure) else { return false };
    let signs = OF_SERVICE.iter().flat_map(|id| facts.sightings(*id));
    let logged = signs.filter(|(log, _)| !log.is_prose).map(|(_, seen)| &seen.last);
    let work = Witness::all(facts).into_iter().filter_map(|witness| witness.last_work());
    let of_api_servers = facts.api_servers.iter().filter_map(|server| server.log.served.as_ref());
    let lines = logged.chain(work.map(|sign| sign.mark)).chain(of_api_servers);
    let healthy = facts.health.iter().filter(|answer| answer.health == Health::Healthy);
    let times = lines.map(|mark| mark.when).chain(healthy.map(|answer| answer.when));
    times.flatten().any(|served| served.is_surely_after(&failed))
}

/// Returns the collected database of a log's member, if it stores no alarm. From 3.6 on, no line
/// says that an alarm was disarmed.
pub fn database_without_alarm<'f>(facts: &'f Facts, log: &MemberLog) -> Option<&'f Quote> {
    let at = log.member.filter(|_| !facts.collections.is_empty())?;
    let mut databases = facts.files.iter().filter(|file| file.role == FileRole::Database);
    let own =
        databases.find(|file| file.node.as_ref().and_then(|it| facts.member_on(it)) == Some(at))?;
    let is_clear = own.is_read() && own.figures.damage.is_empty() && own.figures.alarms.is_empty();
    own.figures.database.as_ref().filter(|_| is_clear).map(|database| &database.quote)
}

/// Whether the member that a log is about completed a start after a line.
pub fn has_published_after(facts: &Facts, log: &MemberLog, line: &Mark) -> bool {
    let witness =
        Witness::of(facts, log).or_else(|| Witness::of_member(facts, facts.subject_of(log)?));
    let published = witness.and_then(|witness| witness.latest(PUBLISHED));
    published.is_some_and(|(_, mark)| line.is_before(mark))
}

/// kubeadm's startup probe waits 10 s and repeats every 10 s, and the kubelet reports within 10 s.
const TIME_TO_READINESS: SignedDuration = SignedDuration::from_secs(30);

/// Whether a healthy member returned too recently for its pod to be ready. After many restarts
/// this may be one turn of a crash loop, whose earlier logs the kubelet has deleted.
pub fn awaits_first_probe(facts: &Facts, at: MemberIndex, restarts: Option<u64>) -> bool {
    let uptime = || {
        let (_, served) = Witness::of_member(facts, at)?.latest(PUBLISHED)?;
        facts.healthy_answer(at)?.when?.difference(&served.when?)
    };
    restarts.is_some_and(|count| count < MIN_RECURRENCES as u64)
        && uptime().is_some_and(|time| time.is_positive() && time <= TIME_TO_READINESS)
}

/// Yields the start of the present run in each collected log, or `None` for a member that has not
/// served since.
pub fn working_starts(facts: &Facts) -> impl Iterator<Item = Option<&Mark>> {
    let witnesses = if facts.collections.is_empty() { Vec::new() } else { Witness::all(facts) };
    witnesses.into_iter().map(|witness| {
        let (_, start) = witness.latest(STARTS)?;
        witness.latest(PUBLISHED).filter(|(_, served)| start.is_before(served)).map(|_| start)
    })
}

/// A refused peer retries ten times a second (`DialRetryFrequency` in rafthttp), and its prober
/// every four seconds.
const MAX_PAUSE_OF_REFUSALS: SignedDuration = SignedDuration::from_secs(5);

/// Returns the link that came up after the last refusal of an unknown peer, if the refusals have
/// stopped. They name only an address, which matches no member where peers go by names.
pub fn link_after_refusals<'f>(facts: &Facts, log: &'f MemberLog, last: &Mark) -> Option<&'f Mark> {
    let read_at = facts.log_read_at.get(last.quote.citation().path()).copied().or(log.until)?;
    let has_stopped = read_at.difference(&last.when?)? > MAX_PAUSE_OF_REFUSALS;
    let mut ups = log.log.sightings_of(msg::PEER_ACTIVE).map(|seen| &seen.last);
    ups.find(|up| has_stopped && last.is_before(up))
}

/// A peer that keeps an old ID sends this many requests on its two streams in five seconds.
const MAX_REPLAYED_REQUESTS: u64 = 100;

/// Whether peers only briefly asked a member for the ID of one that it has replaced. Each peer does
/// so at its start, while it replays the old changes of the membership.
pub fn is_of_replayed_member(facts: &Facts, log: &MemberLog, seen: &Sighting) -> bool {
    let is_gone = |id: &Untrusted| {
        let member = facts.member_of_id(id.raw()).and_then(|at| facts.member(at));
        let number = u64::from_str_radix(id.raw(), 16).ok();
        number.is_some_and(|number| log.log.membership.removal_of(number).is_some())
            || facts.listed && member.is_none_or(|member| !member.expected)
    };
    let is_harmless = || {
        let read_at = facts.log_read_at.get(seen.last.quote.citation().path()).copied();
        let quiet = read_at.or(log.until).and_then(|end| end.difference(&seen.last.when?));
        let is_brief = seen.count <= MAX_REPLAYED_REQUESTS && facts.is_all_healthy();
        is_brief || quiet.is_some_and(|quiet| quiet > MAX_PAUSE_OF_REFUSALS)
    };
    let pairs = &seen.mismatched_ids;
    let is_of_predecessor = || pairs.iter().all(|(own, asked)| is_gone(asked) && !is_gone(own));
    seen.message.id == msg::PEER_ID_MISMATCH
        && !pairs.is_empty()
        && is_of_predecessor()
        && is_harmless()
}

/// Returns the line with which another member connected from the address of a removed one, after
/// the last line about that one.
pub fn successor_after<'f>(log: &'f MemberLog, removed: &Sighting) -> Option<&'f Mark> {
    let urls_of = |seen: &Sighting| Some(log.log.membership.urls_of(seen.peer.as_ref()?));
    let old = urls_of(removed)?;
    let is_successor =
        |up: &&Sighting| urls_of(up).is_some_and(|urls| urls.iter().any(|url| old.contains(url)));
    let ups = log.log.sightings_of(msg::PEER_ACTIVE).filter(is_successor);
    ups.map(|up| &up.last).find(|up| removed.last.is_before(up))
}

/// Returns the first line of a fault's last episode, if its members were back for a while between
/// its first line and its last.
pub fn first_line_of_episode<'f>(
    facts: &'f Facts,
    members: &[MemberIndex],
    [first, last]: [Timestamp; 2],
) -> Option<&'f Mark> {
    let is_about = |log: &MemberLog, seen: &Sighting| {
        let peer = seen.peer.as_ref().and_then(|id| facts.member_of_id(id.raw()));
        log.member.into_iter().chain(peer).any(|at| members.contains(&at))
    };
    let all = facts.logs.iter().flat_map(|log| log.log.sightings().map(move |seen| (log, seen)));
    let own: Vec<&'f Sighting> =
        all.filter(|(log, seen)| is_about(log, seen)).map(|(_, seen)| seen).collect();
    let times_of = |ids: &[MessageId]| -> Vec<Timestamp> {
        let seen = own.iter().filter(|seen| ids.contains(&seen.message.id));
        seen.flat_map(|seen| seen.pace.recent()).filter_map(|one| one.when.instant()).collect()
    };
    // The prober repeats its last result for a while, so it begins no episode.
    let is_end = |seen: &&Sighting| {
        seen.message.fatal || matches!(seen.message.id, msg::PEER_INACTIVE | msg::STOP_SIGNAL)
    };
    let marks = own.iter().copied().filter(is_end).flat_map(|seen| [&seen.first, &seen.last]);
    let ends: Vec<(Timestamp, &'f Mark)> =
        marks.filter_map(|mark| Some((mark.when?.instant()?, mark))).collect();
    let back = times_of(&[msg::SERVING_PUBLISHED, msg::PEER_ACTIVE]).into_iter().max()?;
    let later = ends.into_iter().filter(|(time, _)| *time > back);
    let (time, mark) = later.min_by_key(|(time, _)| *time)?;
    (first <= back && time <= last && time.duration_since(back) >= MIN_RETURN).then_some(mark)
}
