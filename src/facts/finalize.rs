//! Resolves the facts that depend on all inputs: cluster membership, answers that show nothing, and
//! duplicate logs.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};

use jiff::SignedDuration;

use super::{
    Facts, Health, HealthAnswer, Member, MemberIndex, MemberLog, address_of, host_of,
    measured::SampledMetrics, members::identity::MemberRef,
};
use crate::{
    bundle::Quote,
    catalog::{messages::Class, msg},
    parse::{
        log::When,
        metrics::{Exposition, Metric},
    },
    sort::StableSort,
    text::Untrusted,
};

/// Marks the expected members, using the strongest evidence available.
///
/// Endpoints that were only queried count if there are at least two, since one endpoint reveals
/// nothing about the others. If at least three were queried and all are healthy or all are down,
/// the verdict also holds for a cluster of five.
pub(super) fn note_membership(
    facts: &mut Facts,
    listed: [Vec<(MemberRef, Quote)>; 4],
    asked: &[(MemberRef, Quote, bool)],
    place: &impl Fn(MemberRef) -> usize,
) {
    let rows_by_scope = |wanted: bool| -> Vec<(MemberRef, Quote)> {
        let rows = asked.iter().filter(|(_, _, of_cluster)| *of_cluster == wanted);
        rows.map(|(member, quote, _)| (*member, quote.clone())).collect()
    };
    let merely = rows_by_scope(false);
    let mut distinct: Vec<usize> = merely.iter().map(|(member, _)| place(*member)).collect();
    distinct.sort_unstable();
    distinct.dedup();
    let merely = if distinct.len() < 2 { Vec::new() } else { merely };
    let lists = listed.into_iter().chain([rows_by_scope(true), merely]);
    let Some((rank, list)) = lists.enumerate().find(|(_, list)| !list.is_empty()) else { return };
    facts.is_membership_inferred = rank == 5;
    for (member, quote) in list {
        facts.membership.get_or_insert(quote);
        if let Some(member) = facts.members.get_mut(place(member)) {
            member.expected = true;
        }
    }
}

/// etcdctl's errors for a member that served the read but not the write after it. Since 3.5,
/// `endpoint health` also lists alarms, which goes through raft (`Alarm`, `v3_server.go`).
const WRITE_FAILED: &[&str] = &["Unable to fetch the alarm list", "etcdserver: request timed out"];

/// Drops healthy `/health` answers of members that etcdctl found unable to write at the same time
/// or later. `/health` only reads, so it passes on a disk that is too slow for any write.
pub(super) fn drop_mere_reads(facts: &mut Facts) {
    let has_timed_out = |bad: &HealthAnswer| {
        let has_correct_options = || {
            let is_other = |good: &HealthAnswer| {
                good.member != bad.member && good.asked_by == bad.asked_by && good.took.is_some()
            };
            // The etcdctl options were correct if there is no TLS, or if another member answered.
            let serves_tls = facts
                .member(bad.member)
                .is_some_and(|m| m.endpoints.iter().any(|url| url.raw().starts_with("https://")));
            !serves_tls && bad.quote.excerpt().raw().contains("http://")
                || facts.health.iter().any(is_other)
        };
        let is_late = bad
            .error
            .as_ref()
            .is_some_and(|error| error.raw().contains("context deadline exceeded"));
        is_late && bad.asked_by == Some(bad.member) && has_correct_options()
    };
    let has_failed = |bad: &&HealthAnswer| {
        let is_write =
            |error: &Untrusted| WRITE_FAILED.iter().any(|words| error.raw().contains(words));
        bad.health != Health::Healthy
            && (bad.error.as_ref().is_some_and(is_write) || has_timed_out(bad))
    };
    let failed: Vec<&HealthAnswer> = facts.health.iter().filter(has_failed).collect();
    let is_outdone = |good: &HealthAnswer| {
        let is_later = |bad: &HealthAnswer| {
            good.when.zip(bad.when).is_some_and(|(good, bad)| good.is_surely_after(&bad))
        };
        good.is_mere_read() && failed.iter().any(|bad| bad.member == good.member && !is_later(bad))
    };
    facts.health = facts.health.iter().filter(|good| !is_outdone(good)).cloned().collect();
}

/// Drops answers from a loopback address that several members advertise, since they all come from
/// the same member.
pub(super) fn drop_shared(facts: &mut Facts) {
    let Some(shared) = facts.shared_address().map(|(url, _)| url.raw().to_owned()) else { return };
    let is_shared = |answer: &mut HealthAnswer| {
        answer.quote.excerpt().raw().contains(&shared)
            && (answer.asked_by.is_none() || answer.asked_by != Some(answer.member))
    };
    facts
        .unattributed_answers
        .extend(facts.health.extract_if(.., is_shared).map(|answer| answer.quote));
}

/// Drops failed checks that used TLS against a plaintext endpoint, since they only show a client
/// error.
pub(super) fn drop_tls_mismatches(facts: &mut Facts) {
    let is_misasked = |answer: &HealthAnswer| {
        answer.health != Health::Healthy
            && !answer.is_refused()
            && facts.serves_plainly(answer).is_some()
    };
    let (misasked, health): (Vec<HealthAnswer>, _) =
        facts.health.iter().cloned().partition(is_misasked);
    facts.health = health;
    facts.outdated.extend(misasked);
}

/// etcdctl's error when a TLS server closes its connection.
const CLOSED: &str = "error reading server preface: EOF";

/// Drops all health answers if each failed because etcdctl ran without certificates, and no command
/// names any.
pub(super) fn drop_answers_without_certs(facts: &mut Facts) {
    if facts.connection.files().iter().any(Option::is_some) {
        return;
    }
    let is_closed = |path: &str| {
        let mut same =
            facts.warnings.iter().filter(|warning| warning.quote.citation().path() == path);
        same.any(|warning| {
            warning.error.raw().contains(CLOSED) || warning.quote.excerpt().raw().contains(CLOSED)
        })
    };
    let is_bare = |answer: &HealthAnswer| {
        answer.health != Health::Healthy
            && !answer.is_refused()
            && is_closed(answer.quote.citation().path())
    };
    if facts.health.iter().all(is_bare) {
        facts.asked_without_certs = facts.health.drain(..).next().map(|answer| answer.quote);
    }
}

/// Adds the successful `/health` probes that members logged (3.2 to 3.4), which require a quorum
/// read. The probe must come after all of a member's errors and within the last minute of all logs.
/// Every member needs an answer; one log alone does not cover the cluster.
pub(super) fn add_logged_health(facts: &mut Facts) {
    const MAX_PROBE_AGE: SignedDuration = SignedDuration::from_mins(1);
    let ends = || facts.logs.iter().filter(|log| !log.is_prose).filter_map(|log| log.until);
    let logged_answers = facts.logs.iter().filter(|log| !log.is_prose).filter_map(|log| {
        let (member, last) =
            (log.member?, log.log.sightings_of(msg::HEALTH_OK).next().map(|s| &s.last)?);
        let is_late = |end: When| {
            last.when.and_then(|at| end.difference(&at)).is_none_or(|since| since > MAX_PROBE_AGE)
        };
        let is_fine = |class| {
            matches!(class, Class::Serving | Class::PeerUp | Class::Harmless | Class::Context)
        };
        let trouble = log.log.sightings().filter(|s| !is_fine(s.message.class)).map(|s| &s.last);
        // Only the first unrecognized lines are kept.
        let is_read = log.log.unknown_count == log.log.unknown.len() as u64;
        let is_last = is_read
            && trouble.chain(&log.log.unknown).all(|mark| mark.is_before(last))
            && !ends().any(is_late);
        let answer = HealthAnswer {
            member,
            health: Health::Healthy,
            error: None,
            asked_by: None,
            when: last.when,
            took: None,
            quote: last.quote.clone(),
        };
        (is_last && facts.answers_of(member).next().is_none()).then_some(answer)
    });
    let logged_answers: Vec<HealthAnswer> = logged_answers.collect();
    let has_answer = |at| {
        facts.answers_of(at).next().is_some()
            || logged_answers.iter().any(|answer| answer.member == at)
    };
    // A failed query, whatever its reason, means that the member is not known to be healthy.
    if facts.asked_without_certs.is_none() && facts.expected().all(has_answer) {
        facts.health.extend(logged_answers);
    }
}

/// Attributes `df` output without a host to the only known host.
pub(super) fn place_file_systems(facts: &mut Facts) {
    let known = facts
        .typed_commands
        .iter()
        .map(|echo| &echo.host)
        .chain(facts.logs.iter().map(|log| &log.writer.host));
    let known: BTreeSet<Untrusted> =
        known.chain(facts.members.iter().map(|member| &member.host)).flatten().cloned().collect();
    if let Some(host) = known.first().filter(|_| known.len() == 1 && facts.members.len() < 2) {
        facts
            .file_systems
            .iter_mut()
            .for_each(|(of, _)| *of = of.take().or_else(|| Some(host.clone())));
    }
}

/// Drops healthy answers of members that were stopped by a signal and failed a later check, which
/// means they stopped during collection.
pub(super) fn drop_answers_before_halt(facts: &mut Facts) {
    let newest = |at: MemberIndex, is_good: bool| {
        let answers = facts
            .health
            .iter()
            .filter(|answer| answer.member == at && (answer.health == Health::Healthy) == is_good);
        answers.filter_map(|answer| answer.when).reduce(later)
    };
    let fell_silent = |(at, member): (MemberIndex, &Member)| {
        let (good, bad) = (newest(at, true)?, newest(at, false)?);
        (member.halted.is_some() && bad.difference(&good)? > SignedDuration::ZERO).then_some(at)
    };
    let silent: Vec<MemberIndex> =
        facts.members.iter().enumerate().filter_map(fell_silent).collect();
    facts
        .health
        .retain(|answer| answer.health != Health::Healthy || !silent.contains(&answer.member));
}

/// Drops the evidence that a member was running if a peer later lost it for good and a later check
/// failed. A member can exit while hosts are collected one after another.
pub(super) fn drop_answers_before_exit(facts: &mut Facts) {
    let has_ended = |at: &MemberIndex| {
        let newest = |is_good: bool| {
            let answers = facts
                .answers_of(*at)
                .filter(|answer| (answer.health == Health::Healthy) == is_good);
            answers.filter_map(|answer| answer.when).reduce(later)
        };
        let own =
            facts.logs.iter().filter(|log| log.member == Some(*at)).filter_map(|log| log.until);
        let alive = own.chain(newest(true)).reduce(later);
        let (Some(alive), Some(bad), Some(id)) =
            (alive, newest(false), facts.member(*at).and_then(|m| m.id))
        else {
            return false;
        };
        let is_lost = |log: &MemberLog| {
            absent_since(log, id).is_some_and(|since| since.is_surely_after(&alive))
        };
        bad.is_surely_after(&alive)
            && facts.logs.iter().any(|log| log.member != Some(*at) && is_lost(log))
    };
    let ended: Vec<MemberIndex> = (0..facts.members.len()).filter(has_ended).collect();
    facts
        .health
        .retain(|answer| answer.health != Health::Healthy || !ended.contains(&answer.member));
    facts.statuses.retain(|(member, _)| !ended.contains(member));
    for at in ended {
        if let Some(member) = facts.members.get_mut(at) {
            member.runs = None;
        }
    }
}

/// Returns when a member lost a peer that has not come back, if its log covers the whole absence.
fn absent_since(log: &MemberLog, peer: u64) -> Option<When> {
    let of_peer = || log.log.sightings().filter(|sighting| sighting.peer_id() == Some(peer));
    let lost = of_peer().find(|sighting| sighting.message.id == msg::PEER_INACTIVE)?;
    let back = of_peer()
        .filter(|s| s.message.class == Class::PeerUp)
        .filter_map(|s| s.last.when)
        .reduce(later);
    let is_before = |when: &When| back.is_some_and(|back| back.is_surely_after(when));
    let beats: Vec<When> = lost.pace.recent().map(|beat| beat.when).collect();
    let is_whole =
        beats.first().is_some_and(is_before) || lost.pace.occurrences == beats.len() as u64;
    beats.into_iter().find(|when| !is_before(when)).filter(|_| is_whole)
}

fn later(a: When, b: When) -> When {
    if a.order_within(&b) == Some(Ordering::Less) { b } else { a }
}

/// The time in which a person types the next search of the same metrics page. Our own value.
const MAX_SECS_BETWEEN_PARTS: i64 = 300;

/// Groups metric samples by member, in time order. Undated samples are ordered by a monotonic
/// counter.
pub(super) fn measured(
    mut samples: Vec<(Option<MemberRef>, Option<When>, Exposition)>,
    place: &impl Fn(MemberRef) -> usize,
) -> Vec<SampledMetrics> {
    let risen = |sample: &Exposition| {
        let gauge = |metric| sample.gauge(metric).map_or(0, |(value, _)| value as u64);
        (gauge(Metric::ProcessStartTime), gauge(Metric::Applied))
    };
    // Undated samples come after dated ones.
    samples.stable_sort_by_key(|(_, when, sample)| {
        (when.is_none(), when.map(|when| when.sort_key()), when.is_none().then(|| risen(sample)))
    });
    let mut rows: BTreeMap<Option<MemberIndex>, (Option<When>, SampledMetrics)> = BTreeMap::new();
    for (member, when, sample) in samples {
        let member = member.map(place);
        let new =
            || (when, SampledMetrics { member, samples: Vec::new(), between: None, until: None });
        let (first, row) = rows.entry(member).or_insert_with(new);
        let apart = when.zip(row.until).and_then(|(when, last)| when.difference(&last));
        // Outputs without a common metric are parts of one page, as several calls of grep print them.
        if let Some(last) = row.samples.last_mut()
            && !last.shares_metric_with(&sample)
            && apart.is_none_or(|apart| apart.as_secs() <= MAX_SECS_BETWEEN_PARTS)
        {
            last.complete_with(sample);
            continue;
        }
        row.samples.push(sample);
        row.until = when;
        row.between = first.zip(when).and_then(|(first, last)| last.difference(&first));
    }
    rows.into_values().map(|(_, row)| row).collect()
}

/// Drops duplicates of a log provided in two formats, such as text and JSON. Keeps the one with
/// better timestamps, otherwise the first.
pub(super) fn drop_copies(logs: &mut Vec<MemberLog>) {
    let is_copy = |a: &MemberLog, b: &MemberLog| {
        let counts = |log: &MemberLog| -> Vec<_> {
            log.log.sightings().map(|s| (s.message.id, s.peer.clone(), s.count)).collect()
        };
        a.member == b.member
            && a.writer == b.writer
            && a.log.lines == b.log.lines
            && a.log.lines > 1
            && counts(a) == counts(b)
    };
    let has_instants = |log: &MemberLog| {
        log.log.last.as_ref().is_some_and(|m| m.when.is_some_and(|when| when.instant().is_some()))
    };
    let mut kept: Vec<MemberLog> = Vec::with_capacity(logs.len());
    for log in std::mem::take(logs) {
        match kept.iter_mut().find(|other| is_copy(other, &log)) {
            Some(other) if has_instants(&log) && !has_instants(other) => *other = log,
            Some(_) => {}
            None => kept.push(log),
        }
    }
    *logs = kept;
}

/// The owner of a log: a member, or a container, whose earlier runs have other ids and may not
/// identify the member.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Owner {
    Container(Option<Untrusted>, Box<str>),
    Member(MemberIndex),
}

impl Owner {
    fn from_log(log: &MemberLog) -> Option<Self> {
        let container =
            log.writer.process.as_ref().and_then(|process| process.raw().split_once(" ["));
        container
            .map(|(name, _)| Self::Container(log.writer.host.clone(), name.into()))
            .or_else(|| log.member.map(Self::Member))
    }
}

/// Assigns each run of etcd's container to the member that another run identifies. The last lines
/// of a run may have neither a name nor an id.
pub(super) fn link_container_runs(logs: &mut [MemberLog]) {
    let mut members: BTreeMap<Owner, Option<MemberIndex>> = BTreeMap::new();
    for log in logs.iter().filter(|log| log.member.is_some()) {
        let Some(owner) = Owner::from_log(log) else { continue };
        let known = members.entry(owner).or_insert(log.member);
        *known = known.filter(|known| Some(*known) == log.member);
    }
    for log in logs.iter_mut().filter(|log| log.member.is_none()) {
        log.member = Owner::from_log(log).and_then(|owner| *members.get(&owner)?);
    }
}

/// Sets `until` on each log to the end of all logs of the same owner.
pub(super) fn set_log_ends(logs: &mut [MemberLog]) {
    let end = |log: &MemberLog| log.log.last.as_ref().and_then(|mark| mark.when);
    let mut ends: BTreeMap<Owner, When> = BTreeMap::new();
    for (owner, end) in logs.iter().filter_map(|log| Some((Owner::from_log(log)?, end(log)?))) {
        ends.entry(owner).and_modify(|known| *known = later(*known, end)).or_insert(end);
    }
    for log in logs {
        let own = end(log);
        let all = Owner::from_log(log).and_then(|owner| ends.get(&owner).copied());
        log.until = own.map(|own| all.map_or(own, |all| later(own, all))).or(all);
    }
}

/// Adds the port to the key of unnamed members that share a host address with other members.
pub(super) fn disambiguate_by_port(members: &mut [Member]) {
    let addresses = |member: &Member| -> Vec<String> {
        member
            .endpoints
            .iter()
            .chain(&member.peers)
            .map(|url| address_of(url.raw()).to_owned())
            .collect()
    };
    let all: Vec<Vec<String>> = members.iter().map(addresses).collect();
    for (at, member) in members
        .iter_mut()
        .enumerate()
        .filter(|(_, member)| member.name.is_none() && member.host.is_none())
    {
        let is_on_it = |address: &String| host_of(address) == member.key.raw();
        let is_shared = all
            .iter()
            .enumerate()
            .any(|(other, addresses)| other != at && addresses.iter().any(is_on_it));
        if let Some(own) =
            all.get(at).and_then(|own| own.iter().find(|own| is_on_it(own))).filter(|_| is_shared)
        {
            member.key = own.as_str().into();
        }
    }
}

/// Links hosts without a name or id to listed members without a host, since they may be the same
/// member.
pub(super) fn link_possible_matches(members: &mut [Member]) {
    let is_host_only =
        |m: &Member| m.host.is_some() && !m.expected && m.id.is_none() && m.name.is_none();
    let is_without_host = |m: &Member| m.expected && m.host.is_none();
    let at = |wanted: &dyn Fn(&Member) -> bool| -> Vec<usize> {
        members.iter().enumerate().filter(|(_, m)| wanted(m)).map(|(at, _)| at).collect()
    };
    let (hosts, listed) = (at(&is_host_only), at(&is_without_host));
    for (these, those) in [(&hosts, &listed), (&listed, &hosts)] {
        for at in these {
            if let Some(member) = members.get_mut(*at) {
                member.possible_matches.clone_from(those);
            }
        }
    }
}
