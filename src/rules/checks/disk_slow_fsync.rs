//! `disk.slow-fsync`: syncing the write-ahead log takes so long that heartbeats, elections and
//! writes suffer.

use std::time::Duration;

use jiff::SignedDuration;

use super::prelude::*;
use crate::{
    facts::DEFAULT_ELECTION,
    parse::{
        host::kernel::{Amount, Resource},
        metrics::histogram::Histogram,
    },
    rules::thresholds::{
        MAX_IGNORED_SLOW_FSYNCS, POOR_FSYNC_P99_SECS, SLOW_FSYNC_P99_SECS, SLOW_FSYNC_SECS,
    },
    rules::{
        health::is_brief_spike,
        queries::{
            late_heartbeats::LateHeartbeats,
            wal_syncs::{self, Kind, SLOW_FSYNC_MESSAGE, Syncs, has_slow_lines},
        },
    },
    sort::StableSort,
    state::{
        age::{are_slow_requests_past, is_past},
        episodes,
        history::{Course, History},
        limits::MAX_SAMPLE_DISTANCE,
    },
};

/// p99 above which the mixin calls it critical, in seconds (3.5 to 3.7: 1).
const CRITICAL_P99: f64 = 1.0;

/// p99 of fio's fdatasync above which etcd's guide to hardware calls a disk too slow (3.x: 10 ms).
const FIO_RECOMMENDED_P99: Duration = Duration::from_millis(10);

/// Ten times the recommendation: too slow for any etcd. fio shows one moment and not which disk
/// etcd uses, so it counts only without metrics.
const FIO_SLOW: Duration = Duration::from_millis(100);

/// Messages about slow requests. None of them gives a cause.
const REQUESTS: &[MessageId] =
    &[msg::APPLY_TOO_LONG, msg::APPLY_ENTRIES_TOO_LONG, msg::REQUEST_STATS];

/// An unexplained request this slow, after a slow fsync, is attributed to the same disk.
const STILL_SLOW: Duration = Duration::from_millis(500);

/// Minimum count and duration of slow requests. Early releases warned from 10 ms on, which is
/// noise.
const MIN_SLOW_REQUESTS: u64 = 3;
const SLOW_REQUEST: Duration = Duration::from_millis(100);

/// Minimum number of fsyncs for the p99 to describe the disk rather than one spike.
const MIN_FSYNCS: u64 = 1000;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let (mut drafts, mut slow, mut stalls) = (Vec::new(), Vec::new(), None);
    for measured in &facts.measured {
        let Some(syncs) = wal_syncs::newest(facts, measured) else { continue };
        match syncs.kind {
            Kind::Fine => drafts
                .extend(past(facts, measured).or_else(|| by_poor_tail(facts, measured, &syncs))),
            Kind::Slow => slow.extend(present(facts, measured, &syncs).map(|draft| (syncs, draft))),
            // A process suspended by a signal resumes in the middle of an fsync and measures the
            // pause.
            Kind::Stalls if measured.member.is_some_and(|at| facts.halted(at).is_some()) => {}
            Kind::Stalls => stalls = stalls.or_else(|| Some(question(facts, measured, &syncs))),
            Kind::Starved => {}
        }
    }
    drafts.extend(merge_if_all_slow(facts, slow));
    let stalling: Vec<FindingBuilder> = (facts.measured.iter())
        .filter(|measured| !drafts.iter().any(|draft| is_about(draft, measured)))
        .filter_map(|measured| by_recent_stall(facts, measured))
        .collect();
    drafts.extend(stalling);
    by_log(facts, &mut drafts);
    by_fio(facts, &mut drafts);
    let is_measured =
        facts.measured.iter().any(|m| m.histogram(Metric::WalFsync, Window::SinceStart).is_some());
    match stalls {
        _ if !drafts.is_empty() => RuleResult::Fail(drafts),
        Some(open) => RuleResult::Unknown(Some(open)),
        None if is_measured => RuleResult::Pass,
        None => RuleResult::Unknown(slow_requests(facts)),
    }
}

fn is_about(draft: &FindingBuilder, measured: &SampledMetrics) -> bool {
    measured.member.is_none_or(|at| draft.members.contains(&at))
}

/// Reports a stall between the two samples that the p99 hides, or for which there are too few
/// fsyncs. The log may lack its line, since it is often collected first.
fn by_recent_stall(facts: &Facts, measured: &SampledMetrics) -> Option<FindingBuilder> {
    let stalls_in = |histogram: Option<Histogram>| {
        let (within, total) = histogram?.within(LOGGED_FSYNC_BUCKET_SECS)?;
        Some(total.saturating_sub(within)).filter(|stalls| *stalls > 0)
    };
    let recent = stalls_in(measured.difference(Metric::WalFsync))?;
    let all = stalls_in(measured.histogram(Metric::WalFsync, Window::SinceStart))?;
    let is_hidden = wal_syncs::newest(facts, measured).is_none_or(|syncs| {
        syncs.kind == Kind::Fine || syncs.kind == Kind::Stalls && syncs.window == Window::SinceStart
    });
    let has_other_cause = measured.member.is_some_and(|at| facts.halted(at).is_some())
        || wal_syncs::waited_for_cpu(facts, measured).is_some();
    let is_recent = measured.between.is_none_or(|between| between <= MAX_SAMPLE_DISTANCE);
    if !is_hidden || has_other_cause || !is_recent {
        return None;
    }
    let bucket = measured.last()?.bucket_quote(Metric::WalFsync, LOGGED_FSYNC_BUCKET_SECS)?;
    let mut draft = FindingBuilder::new("stalling", Evidence::of(bucket));
    draft.value("recent", recent).value("stalls", all).for_members(measured.member);
    // A single stall may as well be a pause of the process.
    draft.harms(Harm::Slow).at_most(Severity::Warning).uncertain_if(all == 1);
    Some(draft)
}

/// Returns a log's sightings of slow requests.
fn requests(log: &MemberLog) -> impl Iterator<Item = &Sighting> {
    log.log.sightings().filter(|s| REQUESTS.contains(&s.message.id))
}

/// The slowest request of each kind, if it was as slow as a slow disk makes it.
fn slowest(log: &MemberLog) -> impl Iterator<Item = &Mark> {
    requests(log)
        .filter_map(|s| s.longest.as_ref())
        .filter(|(took, _)| *took >= STILL_SLOW)
        .map(|(_, mark)| mark)
}

/// Returns an open question for slow requests that nothing else explains. The disk is the first
/// thing to check.
fn slow_requests(facts: &Facts) -> Option<OpenQuestion> {
    let seen = || facts.logs.iter().flat_map(|log| log.log.sightings());
    let any_sighting = |is_it: &dyn Fn(&Sighting) -> bool| seen().any(is_it);
    let is_explained = any_sighting(&|s| {
        matches!(s.message.class, Class::PeerDown | Class::Fault)
            || s.message.id == msg::AUTH_AUTHORIZED
    });
    if is_explained || facts.all_healthy().is_some() {
        return None;
    }
    let slow = || facts.logs.iter().flat_map(requests);
    let are_brief_spikes =
        || facts.logs.iter().all(|log| requests(log).all(|s| is_brief_spike(facts, log, s)));
    let count: u64 = slow().map(|s| s.count).sum();
    let large: u64 = slow().map(|s| s.large).sum();
    let longest = slow().filter_map(|s| s.longest.as_ref()).map(|(took, _)| *took).max()?;
    if count < MIN_SLOW_REQUESTS
        || large * 4 >= count
        || longest < SLOW_REQUEST
        || are_brief_spikes()
    {
        return None;
    }
    // One request can leave a line of each message in each log, so the sum is too high.
    let fewest = slow().map(|s| s.count).max()?;
    let values =
        Values::from([("count", fewest.to_string()), ("longest", seconds(longest.as_secs_f64()))]);
    Some(OpenQuestion::new(
        "requests",
        values,
        vec!["metrics, twice", "disk statistics", "cpu pressure"],
    ))
}

/// Merges the findings if all members' disks are slow in the same way. Shared storage is then the
/// first thing to check.
fn merge_if_all_slow(facts: &Facts, mut slow: Vec<(Syncs, FindingBuilder)>) -> Vec<FindingBuilder> {
    let are_all = slow.len() > 1
        && slow.len() >= facts.voters().unwrap_or_default()
        && slow.len() >= facts.measured.iter().filter(|measured| measured.member.is_some()).count();
    let stated = |syncs: &Syncs| syncs.stated_median().unwrap_or(syncs.p99).gt;
    let is_alike = |one: &Syncs, next: &Syncs| {
        one.stated_median() == next.stated_median()
            || one.p99.gt.min(next.p99.gt) >= SLOW_FSYNC_P99_SECS
    };
    let are_alike = ["measured", "measured-recent", "steady", "steady-recent"]
        .iter()
        .any(|variant| slow.iter().all(|(_, draft)| draft.has_variant(variant)))
        && slow.iter().zip(slow.iter().skip(1)).all(|((one, _), (next, _))| is_alike(one, next));
    // The figures of the fastest member are a lower bound for all.
    slow.stable_sort_by(|(a, _), (b, _)| stated(a).total_cmp(&stated(b)));
    let mut drafts: Vec<FindingBuilder> = slow.into_iter().map(|(_, draft)| draft).collect();
    if !are_all || !are_alike {
        drafts.stable_sort_by(|a, b| a.members.cmp(&b.members));
        return drafts;
    }
    let others = drafts.split_off(1);
    if let Some(first) = drafts.first_mut() {
        others.into_iter().for_each(|other| first.join(other));
        first.value("shared", "");
    }
    drafts
}

/// Asks for the missing evidence that distinguishes a stalling disk from CPU starvation.
fn question(facts: &Facts, measured: &SampledMetrics, syncs: &Syncs) -> OpenQuestion {
    let mut values = figures(syncs);
    let machine = measured.member.and_then(|at| facts.machine_of(at));
    let has_pressure =
        machine.is_some_and(|machine| machine.pressure(Resource::Io, Amount::Some).is_some());
    let ask = match (measured.samples.len() > 1, has_pressure) {
        (false, _) => None,
        (true, false) => Some("iostat -x 1 10; cat /proc/pressure/cpu /proc/pressure/io"),
        (true, true) => Some("iostat -x 1 10"),
    };
    values.extend(ask.map(|ask| ("ask", ask.to_owned())));
    OpenQuestion::new("stalls", values, vec!["disk statistics", "cpu pressure"])
        .for_members(facts, measured.member)
}

/// Returns the fsync count and p99 as page values.
fn figures(syncs: &Syncs) -> Values {
    Values::from([("p99", seconds(syncs.p99.gt)), ("samples", syncs.histogram.count().to_string())])
}

/// Reports a disk that was slow until minutes ago: the leader's heartbeats were late, but the
/// latest metrics are normal.
fn past(facts: &Facts, measured: &SampledMetrics) -> Option<FindingBuilder> {
    let before = wal_syncs::slow_before(facts, measured)?;
    let lates = LateHeartbeats::all(facts);
    let late = lates.iter().find(|late| {
        late.log.member == measured.member && measured.member.is_some() && !late.is_over
    })?;
    let buckets = [SLOW_FSYNC_SECS, 0.512, 1.024]
        .into_iter()
        .filter_map(|le| measured.samples.first()?.bucket_quote(Metric::WalFsync, le));
    let mut draft = FindingBuilder::from_lines("measured-over", buckets.map(Evidence::of))?;
    draft.values = figures(&before);
    draft
        .show([line_of(facts, late.log, late.last)])
        .for_members(measured.member)
        .recovered_if(true)
        .at_most(Severity::Warning);
    draft
        .time_range(moment(late.first), moment(late.last))
        .number("p99_over_us", micros(before.p99.gt));
    Some(draft)
}

/// Reports a p99 below the mixin's threshold, which many healthy clusters tolerate, as a cause that
/// is not proved: if heartbeats are currently late, or if the counters since the start are all that
/// is known of the member.
fn by_poor_tail(facts: &Facts, measured: &SampledMetrics, syncs: &Syncs) -> Option<FindingBuilder> {
    let is_late = |late: &LateHeartbeats<'_>| {
        !late.is_over && (late.log.member == measured.member || facts.logs.len() == 1)
    };
    let is_felt = syncs.p99.gt >= FIO_SLOW.as_secs_f64()
        && LateHeartbeats::all(facts).iter().any(is_late)
        && facts.all_healthy().is_none();
    let is_all_we_know = syncs.p99.gt >= POOR_FSYNC_P99_SECS
        && syncs.window == Window::SinceStart
        && !facts.has_answers()
        && !facts.has_logs();
    // With the few fsyncs of a new process, the p99 is a single fsync.
    if syncs.histogram.count() < MIN_FSYNCS || !is_felt && !is_all_we_know {
        return None;
    }
    let mut draft = present(facts, measured, syncs)?;
    draft.uncertain_if(true).at_most(Severity::Warning);
    draft.harms(if is_felt { Harm::Slow } else { Harm::Untold });
    Some(draft)
}

fn present(facts: &Facts, measured: &SampledMetrics, syncs: &Syncs) -> Option<FindingBuilder> {
    let Syncs {
        histogram,
        window,
        p99: tail,
        slow_p90: slow_tenth,
        highest_peer_median: peers,
        slow_mean,
        ..
    } = syncs;
    let p99 = tail.gt;
    let steady = syncs.stated_median();
    let variant = match (steady, window) {
        _ if slow_mean.is_some() => "average",
        _ if slow_tenth.is_some() => "tenth",
        _ if peers.is_some() && steady.is_some() => "odd",
        (None, Window::BetweenSamples) => "measured-recent",
        (None, Window::SinceStart) => "measured",
        (Some(_), Window::BetweenSamples) => "steady-recent",
        (Some(_), Window::SinceStart) => "steady",
    };
    // Quote the bucket of the exceeded bound first.
    let passed = steady.or(*slow_tenth).map_or(SLOW_FSYNC_SECS, |bounds| bounds.gt);
    let buckets = [passed, 0.512, 1.024, 0.008]
        .into_iter()
        .filter_map(|le| measured.last()?.bucket_quote(Metric::WalFsync, le));
    let total = measured.last()?.total_quote(Metric::WalFsync).filter(|_| slow_mean.is_some());
    let mut draft = FindingBuilder::from_lines(variant, buckets.chain(total).map(Evidence::of))?;
    draft.values = figures(syncs);
    draft.values.extend(steady.map(|median| ("p50", seconds(median.gt))));
    draft.values.extend(slow_tenth.map(|tenth| ("p90", seconds(tenth.gt))));
    draft.values.extend(peers.map(|peers| ("peers", seconds(peers))));
    draft.values.extend(slow_mean.map(|mean| ("mean", seconds(mean))));
    draft
        .for_members(measured.member)
        .harms(Harm::Slow)
        .confirmed_if(has_slow_lines(facts, measured.member));
    draft.at_most(if p99 >= CRITICAL_P99 { Severity::Critical } else { Severity::Warning });
    draft.number("fsyncs", histogram.count()).number("p99_over_us", micros(p99));
    Some(draft)
}

/// Adds logged slow fsyncs to the findings from metrics, or reports them on their own.
fn by_log(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (log, sighting) in facts.sightings(SLOW_FSYNC_MESSAGE) {
        // One or two lines alongside rare measured stalls belong to the open question.
        let kind = wal_syncs::of_member(facts, log.member).map(|(_, syncs)| syncs.kind);
        let course = History::course_of_disk(facts, log);
        let is_recurring = course == Some(Course::Recurring);
        if kind == Some(Kind::Starved)
            || sighting.count <= MAX_IGNORED_SLOW_FSYNCS && kind == Some(Kind::Stalls)
        {
            continue;
        }
        if sighting.count <= MAX_IGNORED_SLOW_FSYNCS && is_caused_by_pause(facts, log, sighting) {
            continue;
        }
        if let Some(draft) =
            drafts.iter_mut().find(|d| log.member.is_some_and(|at| d.members.contains(&at)))
        {
            draft.show([line_of(facts, log, &sighting.last)]).counted(sighting.count);
            draft.time_range(moment(&sighting.first), moment(&sighting.last));
            continue;
        }
        // Normal recent metrics show a recovery. Normal totals do not: a good month hides a bad
        // hour.
        let recent = facts.measured.iter().filter(|m| m.member.is_some() && m.member == log.member);
        let is_measured_good = recent
            .filter_map(|m| {
                m.histogram(Metric::WalFsync, Window::BetweenSamples)?.quantile_bounds(0.99)
            })
            .any(|tail| tail.le <= SLOW_FSYNC_P99_SECS);
        let cured = is_measured_good && !is_recurring;
        let is_past = course == Some(Course::Over)
            && is_past(facts, log, &sighting.last)
            && (requests(log).next().is_none() || are_slow_requests_past(facts, log));
        // One or two slow fsyncs are a spike on a busy host; a slow disk causes more.
        let is_spike = !is_recurring
            && sighting.count <= MAX_IGNORED_SLOW_FSYNCS
            && sighting.longest.as_ref().is_none_or(|(took, _)| *took < REQUEST_TIMEOUT);
        let is_old = is_spike
            && (is_past
                || is_long_over(log, &sighting.last) && !is_still_slow(facts, log, sighting));
        let is_moment =
            is_spike && facts.all_healthy().is_some() || is_single_in_hours(log, sighting);
        // A slow disk does not terminate etcd, and does not affect a stopped one. The exit has
        // another cause.
        let has_ended = log.member.is_some_and(|at| {
            let is_refused = || {
                facts.healthy_answer(at).is_none() && peer_complaints::refused(facts, at).is_some()
            };
            facts.member(at).is_some_and(|member| member.not_running.is_some()) || is_refused()
        });
        let (variant, severity) = match (cured, is_old) {
            (true, _) => ("logged-recovered", Severity::Warning),
            (false, _) if has_ended => (
                "logged-ended",
                if sighting.count <= MAX_IGNORED_SLOW_FSYNCS {
                    Severity::Info
                } else {
                    Severity::Warning
                },
            ),
            (false, true) => ("logged-once", Severity::Info),
            (false, false) if is_past => ("logged-past", Severity::Warning),
            (false, false) if is_moment => ("logged-moment", Severity::Info),
            (false, false) => ("logged", Severity::Warning),
        };
        let mut draft = FindingBuilder::new(variant, line_of(facts, log, &sighting.first));
        if let Some((took, mark)) = &sighting.longest {
            // The first page quotes one line of a kind, and the sentence has the figure of this one.
            draft
                .show_first([line_of(facts, log, mark)])
                .value("worst", seconds(took.as_secs_f64()));
            draft.number("longest_us", micros(took.as_secs_f64()));
        }
        draft
            .show([line_of(facts, log, &sighting.last)])
            .for_members(log.member)
            .recovered_if(cured || has_ended || is_past || is_old)
            .at_most(severity);
        draft.harms(if is_old || is_moment || has_ended { Harm::None } else { Harm::Slow });
        draft.counted(sighting.count).time_range(moment(&sighting.first), moment(&sighting.last));
        draft.state_count(counts::of_lines(facts, log.member, Counted::SlowFsyncs, [sighting]));
        let operator_p99 =
            draft.lines().find_map(parse_operator_p99).filter(|_| draft.has_variant("logged"));
        if let Some(p99) = operator_p99 {
            draft.reword("operator").value("p99", seconds(p99)).number("p99_over_us", micros(p99));
        }
        drafts.push(draft);
    }
    merge_simultaneous(facts, drafts);
    drafts.iter_mut().for_each(|draft| add_members_without_log(facts, draft));
}

/// The bound of the bucket above which etcd logs a slow fsync (1 s), in seconds.
const LOGGED_FSYNC_BUCKET_SECS: f64 = 1.024;

/// Adds the members whose log is missing, but whose metrics count as many stalls as those of the
/// finding's member. Their disks stall too, and the p99 hides it.
fn add_members_without_log(facts: &Facts, draft: &mut FindingBuilder) {
    let stalls_of = |at: MemberIndex| {
        let measured = facts.measured.iter().find(|measured| measured.member == Some(at))?;
        let histogram = measured.histogram(Metric::WalFsync, Window::SinceStart)?;
        let (within, total) = histogram.within(LOGGED_FSYNC_BUCKET_SECS)?;
        let quote = measured.last()?.bucket_quote(Metric::WalFsync, LOGGED_FSYNC_BUCKET_SECS)?;
        Some((total.saturating_sub(within), member_evidence(facts, at, &quote)))
    };
    let is_logged = draft.has_variant("logged") || draft.has_variant("logged-together");
    let own = draft.members.first().and_then(|at| stalls_of(*at)).filter(|_| is_logged);
    let Some((stalls, _)) = own.filter(|(stalls, _)| *stalls > MAX_IGNORED_SLOW_FSYNCS) else {
        return;
    };
    let has_log = |at: &MemberIndex| facts.logs.iter().any(|log| log.member == Some(*at));
    let (others, lines): (Vec<MemberIndex>, Vec<Evidence>) = (0..facts.members.len())
        .filter(|at| !has_log(at))
        .filter_map(|at| stalls_of(at).filter(|(n, _)| *n == stalls).map(|(_, line)| (at, line)))
        .unzip();
    if others.is_empty() {
        return;
    }
    let members: Vec<MemberIndex> = draft.members.iter().copied().chain(others).collect();
    draft.for_members(members).reword("logged-alike").value("stalls", stalls).show(lines);
    if Some(draft.members.len()) == facts.voters() {
        draft.value("shared", "");
    }
}

/// Merges the findings of members whose disks keep stalling at the same times. Shared storage is
/// then the first thing to check.
fn merge_simultaneous(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    let is_shared = |history: &History<'_>| {
        history.kind == episodes::Kind::DiskStall
            && history.course == Course::Recurring
            && history.members.len() > 1
    };
    for history in History::all(facts).into_iter().filter(is_shared) {
        let is_part = |draft: &mut FindingBuilder| {
            draft.has_variant("logged")
                && draft.members.iter().any(|at| history.members.contains(at))
        };
        let mut parts = drafts.extract_if(.., is_part).collect::<Vec<_>>().into_iter();
        let Some(mut first) = parts.next() else { continue };
        parts.for_each(|other| first.join(other));
        if let Some(took) = history.longest().map(|took| took.as_secs_f64()) {
            first.value("worst", seconds(took)).number("longest_us", micros(took));
        }
        first.reword("logged-together");
        first.values.extend(
            (Some(first.members.len()) == facts.voters()).then(|| ("shared", String::new())),
        );
        drafts.push(first);
    }
}

/// Parses the recent p99 in seconds, which OpenShift's operator logs after a leader change
/// (`fsync_controller.go`): `etcd disk metrics exceeded known tresholds: fsync duration value:
/// 3.671040`.
fn parse_operator_p99(line: &str) -> Option<f64> {
    let (_, value) = line
        .split_once("etcd disk metrics exceeded known ")?
        .1
        .split_once("fsync duration value: ")?;
    value
        .split(|c: char| !c.is_ascii_digit() && c != '.')
        .next()?
        .trim_end_matches('.')
        .parse()
        .ok()
}

/// A single fsync below `MAX_SPIKE_DURATION` in a log this long is a spike, not evidence of slow
/// writes.
const MIN_LOG_SPAN_FOR_SPIKE: SignedDuration = SignedDuration::from_hours(6);
const MAX_SPIKE_DURATION: Duration = Duration::from_secs(2);

fn is_single_in_hours(log: &MemberLog, sync: &Sighting) -> bool {
    let when = |mark: &Option<Mark>| mark.as_ref().and_then(|mark| mark.when);
    let spans = when(&log.log.last)
        .zip(when(&log.log.first))
        .and_then(|(last, first)| last.difference(&first));
    sync.count == 1
        && sync.longest.as_ref().is_some_and(|(took, _)| *took < MAX_SPIKE_DURATION)
        && spans.is_some_and(|spans| spans >= MIN_LOG_SPAN_FOR_SPIKE)
        && slowest(log).next().is_none()
}

/// A sync that takes longer fails the writes that wait for it: etcd gives a request 5 s and two
/// election timeouts (`ReqTimeout`).
const REQUEST_TIMEOUT: Duration = Duration::from_secs(7);

/// A leader stall of this many election timeouts is a pause rather than a slow write.
const PAUSE_ELECTION_TIMEOUTS: u32 = 3;

/// Whether the slow fsync matches one long stall of the leader. A paused process or machine resumes
/// in the middle of an fsync and measures the pause, so that line is no evidence about the disk.
fn is_caused_by_pause(facts: &Facts, log: &MemberLog, sync: &Sighting) -> bool {
    let limit =
        facts.election_of(log.member).max(DEFAULT_ELECTION).saturating_mul(PAUSE_ELECTION_TIMEOUTS);
    let Some((took, _)) = &sync.longest else { return false };
    let is_same = |away: Duration| away >= limit && away.abs_diff(*took) <= away / 10;
    LateHeartbeats::all(facts)
        .iter()
        .filter(|late| std::ptr::eq(late.log, log))
        .filter_map(|late| late.longest)
        .any(|(away, _)| is_same(away))
}

/// Adds fio results from the same host as independent evidence. Alone they show one moment of a
/// disk that may not hold the data directory.
fn by_fio(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    let is_measured =
        facts.measured.iter().any(|measured| wal_syncs::newest(facts, measured).is_some());
    let slowest = facts
        .sync_tails()
        .filter(|(_, tail)| tail.p99 >= FIO_SLOW)
        .max_by_key(|(_, tail)| tail.p99);
    if let Some((shown, tail)) =
        slowest.filter(|_| drafts.is_empty() && !is_measured && facts.all_healthy().is_none())
    {
        let mut draft = tool_output::draft(facts, "fio", shown, tool_output::line(facts, shown));
        draft
            .uncertain_if(true)
            .at_most(Severity::Warning)
            .value("p99", seconds(tail.p99.as_secs_f64()));
        return drafts.push(draft);
    }
    for (shown, tail) in facts.sync_tails().filter(|(_, tail)| tail.p99 > FIO_RECOMMENDED_P99) {
        if let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts) {
            draft.confirm([tool_output::line(facts, shown)
                .note(format!("fio: p99 fsync {} ms", tail.p99.as_millis()))]);
        }
    }
}

/// Whether requests stay slow after the fsync, and no metrics or other log lines explain them.
fn is_still_slow(facts: &Facts, log: &MemberLog, sync: &Sighting) -> bool {
    let is_later = |mark: &Mark| sync.last.is_before(mark) && !is_long_over(log, mark);
    let shows_other_problem =
        |s: &Sighting| matches!(s.message.class, Class::PeerDown | Class::Fault) || s.large > 0;
    facts.measured.is_empty()
        && slowest(log).any(is_later)
        && !log.log.sightings().any(shows_other_problem)
}

fn micros(seconds: f64) -> i64 {
    // A histogram's bound or a logged duration: far below what an i64 holds in microseconds.
    (seconds * 1e6).round() as i64
}

/// `512 ms`, `7.99 s`.
fn seconds(seconds: f64) -> String {
    if seconds < 1.0 { format!("{:.0} ms", seconds * 1e3) } else { format!("{seconds:.2} s") }
}
