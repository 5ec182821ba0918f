//! `version.known-bug`: this etcd release has a published defect, and the evidence matches its
//! symptoms.

mod fixes;
mod notes;

use std::collections::{BTreeMap, BTreeSet};

use jiff::SignedDuration;

use self::{
    fixes::{Fixes, series},
    notes::notes,
};
use super::prelude::*;
use crate::{
    catalog::{Defect, Harm as Effect, Need, Release, State as Shows, format_release, release},
    diagnosis::DefectRow,
    facts::DefectLine,
    rules::queries::defect_needs::{is_used, line_of_event, line_of_state},
    sort::StableSort,
};

/// Maximum number of lines in a finding.
const MAX_LINES: usize = 8;

/// How long after a start every release refuses to add members: it must connect to all peers and
/// stay connected for 5 s (`HealthInterval`, `server.go`).
const SETTLING: SignedDuration = SignedDuration::from_secs(15);

/// A release, the member that runs it, and the evidence.
type Running = (Release, Option<MemberIndex>, Evidence);

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let running = running(facts);
    let shown = shown(facts, &running);
    let drafts = if shown.is_empty() { notes(facts, &running) } else { shown };
    RuleResult::from_findings(drafts, !running.is_empty())
}

/// A defect with the lines that show it.
struct DefectMatch<'f> {
    defect: &'f Defect,
    lines: Vec<Evidence>,
    /// Whether all preconditions of the defect were seen.
    is_complete: bool,
    release: Option<Release>,
    /// Whether the release is known to have the defect or to hit an older release's leftovers, or
    /// the crash message is unique to the defect.
    is_release_confirmed: bool,
    members: Vec<MemberIndex>,
}

/// Returns findings for the defects seen on affected releases. If several match one line, the most
/// likely one is kept.
fn shown(facts: &Facts, running: &[Running]) -> Vec<FindingBuilder> {
    let by_line = facts.defects.lines.iter().filter_map(|line| by_line(facts, running, line));
    let by_state = facts.defects.all.iter().filter_map(|defect| by_state(facts, running, defect));
    let mut all: Vec<DefectMatch<'_>> = by_line.chain(by_state).collect();
    if all.is_empty() {
        return Vec::new();
    }
    all.stable_sort_by_key(|shown| (!shown.is_complete, shown.defect.harms));
    let mut first_lines: Vec<Quote> = Vec::new();
    all.retain(|shown| {
        let Some(first) = shown.lines.first().map(|line| line.quote.clone()) else { return false };
        let is_new = !first_lines.contains(&first);
        first_lines.push(first);
        is_new
    });
    let fixes = Fixes::new(facts, running, all.iter().map(|shown| shown.defect));
    all.into_iter().filter_map(|shown| draft(facts, running, &fixes, shown)).collect()
}

/// A release with its member.
type MemberRelease = (Release, Option<MemberIndex>);

/// Returns the release that has the defect, or `None` if none has it. Leftovers of an old release
/// can stop the next minor release; if the old release is unknown, returns `Some(None)`.
fn affected(
    running: &[Running],
    defect: &Defect,
    near: &[MemberRelease],
) -> Option<Option<MemberRelease>> {
    let has_it = |(release, _): &MemberRelease| defect.affects(*release);
    if defect.harms != Effect::Upgrade {
        return near.iter().copied().find(has_it).map(Some);
    }
    if !near.is_empty() && !near.iter().any(|(release, _)| defect.is_before(*release)) {
        return None;
    }
    let all = || near.iter().copied().chain(running.iter().map(|(release, at, _)| (*release, *at)));
    let is_known = all().any(|(release, _)| defect.affects_series(release));
    let found = all().find(has_it);
    (found.is_some() || !is_known).then_some(found)
}

/// Returns the release that wrote a line, if the member has restarted since. A log keeps only the
/// first and last start.
fn release_before(facts: &Facts, quote: &Quote) -> Option<MemberRelease> {
    let is_it = |mark: &&Mark| mark.quote.citation() == quote.citation();
    let find = |log: &MemberLog| {
        log.log.sightings().flat_map(|seen| [&seen.first, &seen.last]).find(is_it).cloned()
    };
    let (log, fault) = facts.logs.iter().find_map(|log| Some((log, find(log)?)))?;
    let mut starts = log
        .log
        .sightings()
        .filter(|seen| matches!(seen.message.id, msg::START_SERVER | msg::START_VERSION));
    let start = starts.find(|seen| seen.first.is_before(&fault) && fault.is_before(&seen.last))?;
    let line = start.first.quote.excerpt().raw();
    let (_, version) = ["\"etcd-version\":\"", "etcd Version: "]
        .iter()
        .find_map(|before| line.split_once(before))?;
    Some((release(version.split(['"', ' ']).next()?)?, log.member))
}

/// Returns the evidence for a required event, if it was seen.
fn needed_line(facts: &Facts, need: &Need) -> Option<Evidence> {
    if let Need::Event(event) = need { line_of_event(facts, *event) } else { None }
}

/// Whether a rejected membership change is not a defect: all members are healthy, the member had
/// just started, or a retry succeeded.
fn is_settled(facts: &Facts, quote: &Quote) -> bool {
    let is_it = |mark: &Mark| mark.quote.citation() == quote.citation();
    let mut refused = facts.sightings(msg::MEMBER_CHANGE_REFUSED);
    let Some((log, refused)) = refused.find(|(_, seen)| is_it(&seen.first) || is_it(&seen.last))
    else {
        return false;
    };
    // The time from the last rejection to a line, if both have timestamps.
    let later = |mark: &Mark| mark.since(&refused.last);
    let starts = || {
        log.log
            .sightings()
            .filter(|seen| seen.message.class == Class::Start)
            .flat_map(|seen| [&seen.first, &seen.last])
    };
    let is_young =
        starts().filter_map(later).any(|gap| -SETTLING <= gap && gap <= SignedDuration::ZERO);
    let is_added = || {
        facts
            .live_sightings(msg::MEMBER_ADDED)
            .filter_map(|(_, seen)| later(&seen.last))
            .any(|gap| gap > SignedDuration::ZERO)
    };
    facts.is_all_healthy() || is_young || is_added()
}

/// Whether a start only printed the lines again for old entries. A crash or damaged data counts
/// also then.
fn is_of_replay(facts: &Facts, defect: &Defect, line: &DefectLine) -> bool {
    defect.harms > Effect::Crash
        && line.quotes.iter().all(|quote| facts.are_replayed(quote, line.last_line))
}

fn by_line<'f>(
    facts: &'f Facts,
    running: &[Running],
    line: &'f DefectLine,
) -> Option<DefectMatch<'f>> {
    let defect = facts.defects.all.get(line.defect)?;
    let quote = line.quotes.first()?;
    if is_settled(facts, quote) || is_of_replay(facts, defect, line) {
        return None;
    }
    let mut near: Vec<MemberRelease> = release_before(facts, quote).into_iter().collect();
    if near.is_empty() {
        near = facts.releases_at(quote);
    }
    if near.is_empty() {
        near = running.iter().map(|(release, at, _)| (*release, *at)).collect();
    }
    if near.is_empty() {
        near = facts.defects.releases.iter().map(|release| (*release, None)).collect();
    }
    // A unique crash is recognized by its message alone.
    let is_unlike_others =
        line.is_unique_panic && matches!(defect.harms, Effect::Start | Effect::Crash);
    let affected =
        if near.is_empty() && is_unlike_others { None } else { affected(running, defect, &near)? };
    // A user's description also fits other causes, unless a known release has the defect or hits an
    // older release's leftovers.
    if line.is_from_prose
        && affected.is_none()
        && (defect.harms != Effect::Upgrade || near.is_empty())
    {
        return None;
    }
    let is_met = |need: &Need| {
        if matches!(need, Need::Event(_)) {
            needed_line(facts, need).is_some()
        } else {
            is_used(facts, need)
        }
    };
    let is_complete = defect.needs.iter().all(is_met);
    if !line.is_unique && !is_complete {
        return None;
    }
    let writer =
        facts.writer_of(quote).or(affected.and_then(|(_, at)| at).filter(|_| running.len() == 1));
    let key = writer.map(|at| facts.key(at));
    let quoted = line.quotes.iter().map(|quote| Evidence::of(quote.clone()).member(key.clone()));
    Some(DefectMatch {
        defect,
        lines: quoted
            .chain(defect.needs.iter().filter_map(|need| needed_line(facts, need)))
            .collect(),
        is_complete,
        release: affected.map(|(release, _)| release),
        is_release_confirmed: !near.is_empty() || is_unlike_others,
        members: writer.into_iter().collect(),
    })
}

fn by_state<'f>(facts: &Facts, running: &[Running], defect: &'f Defect) -> Option<DefectMatch<'f>> {
    let mut lines = vec![line_of_state(facts, defect.state?)?];
    let near: Vec<MemberRelease> = running.iter().map(|(release, at, _)| (*release, *at)).collect();
    if near.is_empty() {
        return None;
    }
    let release = affected(running, defect, &near)?.map(|(release, _)| release);
    for need in defect.needs.iter() {
        match need {
            Need::Event(_) => lines.push(needed_line(facts, need)?),
            need if is_used(facts, need) => {}
            _ => return None,
        }
    }
    let concerned = || running.iter().filter(|(release, ..)| defect.affects(*release));
    lines.extend(concerned().map(|(.., line)| line.clone()));
    let mut members = concerned().filter_map(|(_, at, _)| *at).collect::<BTreeSet<_>>();
    if let Some(learners) = leaves_learners(defect) {
        members = facts.left_by_force(learners).into_iter().map(|(at, _)| at).collect();
    }
    // The affected members must be identified first, so do not suggest upgrading all of them yet.
    if defect.state == Some(Shows::Demoted) {
        members.clear();
    }
    Some(DefectMatch {
        defect,
        lines,
        is_complete: true,
        release,
        is_release_confirmed: true,
        members: members.into_iter().collect(),
    })
}

/// Returns `Some(true)` if the defect leaves learners behind, and `Some(false)` if it leaves voters
/// behind.
fn leaves_learners(defect: &Defect) -> Option<bool> {
    match defect.state? {
        Shows::VotersLeft => Some(false),
        Shows::LearnersLeft => Some(true),
        _ => None,
    }
}

fn draft(
    facts: &Facts,
    running: &[Running],
    fixes: &Fixes<'_>,
    shown: DefectMatch<'_>,
) -> Option<FindingBuilder> {
    let DefectMatch { defect, lines, release, is_release_confirmed: is_placed, members, .. } =
        shown;
    let first = lines.first()?.quote.clone();
    let mut draft = FindingBuilder::from_lines("shown", lines.into_iter().take(MAX_LINES + 1))?;
    draft.at_most(if defect.harms <= Effect::Upgrade {
        Severity::Critical
    } else {
        Severity::Warning
    });
    draft.harms(match defect.harms {
        Effect::DataLoss | Effect::Inconsistency => Harm::Data,
        Effect::Start | Effect::Crash | Effect::Upgrade => Harm::Untold,
        _ => Harm::None,
    });
    let is_end = matches!(defect.harms, Effect::Start | Effect::Crash);
    // Leftover members stay until they are removed.
    let has_ended = is_end && leaves_learners(defect).is_none() && is_over(facts, &first, &members);
    draft.recovered_if(has_ended || is_fixed_since(defect, release, running));
    let cure = fixes.cure(defect, release);
    if defect.needs_upgrade {
        draft.value("upgrade", "");
        if let Some(own) = release {
            let name = if defect.fixed_in(own).is_some() { "series" } else { "unfixed" };
            draft.value(name, series(own));
        }
    }
    if is_end || defect.harms == Effect::Upgrade {
        draft.value("ends", "");
    }
    draft.value("source", &defect.source);
    match serving_release(facts, running, &first).filter(|own| names_only_older(&cure, *own)) {
        Some(own) => draft.value("upgraded", format_release(own)),
        None => draft.value("cure", cure),
    };
    // A newer release's own error shows that it hit the defect. Without any known release this is a
    // guess.
    draft
        .uncertain_if(release.is_none() && !is_placed)
        .for_members(members)
        .value("harm", &defect.harm);
    // The exact 0.4 release cannot be determined.
    draft.values.extend(
        release
            .filter(|[major, ..]| *major > 0)
            .map(|release| ("version", format_release(release))),
    );
    if matches!(defect.harms, Effect::DataLoss | Effect::Inconsistency) {
        draft.value("compare", "");
    }
    // A leftover voter cannot be removed, because that needs its vote.
    if leaves_learners(defect) == Some(true) {
        draft.value("left", "");
    }
    draft.defects = vec![row(defect)];
    Some(draft)
}

/// Whether an affected release printed the lines, and all members have the fix since. An upgrade
/// does not repair data, nor what an old release left behind.
fn is_fixed_since(defect: &Defect, printed_by: Option<Release>, running: &[Running]) -> bool {
    defect.harms > Effect::Upgrade
        && printed_by.is_some()
        && !running.is_empty()
        && running.iter().all(|(release, ..)| !defect.affects(*release))
}

/// Returns the oldest release that runs, if the cluster serves with it after `line`.
fn serving_release(facts: &Facts, running: &[Running], line: &Quote) -> Option<Release> {
    let serves = facts.is_served()
        || facts.sightings(msg::SERVING_PUBLISHED).any(|(log, seen)| {
            let is_later =
                |other: &Sighting| other.message.fatal && seen.last.is_before(&other.last);
            seen.last.quote.citation().path() == line.citation().path()
                && !log.log.sightings().any(is_later)
        });
    running.iter().map(|(release, ..)| *release).min().filter(|_| serves)
}

/// Whether the advice names releases, and all are of a series before that of `own`.
fn names_only_older(cure: &str, [major, minor, _]: Release) -> bool {
    let mut named = cure.split(' ').filter_map(release).peekable();
    named.peek().is_some() && named.all(|named| named < [major, minor, 0])
}

/// Whether a member that had stopped at a line serves again.
fn is_over(facts: &Facts, line: &Quote, members: &[MemberIndex]) -> bool {
    // A process that ends at every start serves for a moment between two ends.
    let marks = |seen: &Sighting| {
        let is_it =
            [&seen.first, &seen.last].iter().any(|mark| mark.quote.citation() == line.citation());
        is_it.then(|| seen.last.clone())
    };
    let seen = facts
        .logs
        .iter()
        .find_map(|log| log.log.sightings().find_map(marks).map(|mark| (log, mark)));
    match seen {
        Some((log, mark)) => facts.recovery_after(log, &mark).is_some(),
        None => {
            members.first().is_some_and(|at| facts.healthy_answer(*at).is_some())
                || facts.is_all_healthy()
        }
    }
}

fn row(defect: &Defect) -> DefectRow {
    DefectRow {
        id: defect.id.to_string(),
        says: defect.harm.to_string(),
        fixed: defect.fixed().iter().copied().map(format_release).collect(),
        source: defect.source.to_string(),
    }
}

/// Returns the releases that the members run, the oldest first.
pub(crate) fn running_releases(facts: &Facts) -> BTreeSet<Release> {
    running(facts).into_iter().map(|(release, ..)| release).collect()
}

/// Returns the releases that members report in their status, latest start or metrics, with the
/// evidence.
fn running(facts: &Facts) -> Vec<Running> {
    let mut seen: BTreeMap<(Option<MemberIndex>, Release), Evidence> = BTreeMap::new();
    let mut note = |version: &Untrusted, at: Option<MemberIndex>, shown: Evidence| {
        let Some(release) = release(version.raw()) else { return };
        seen.entry((at, release)).or_insert(shown.member(at.map(|at| facts.key(at))));
    };
    for (at, status) in &facts.statuses {
        if let Some(version) = &status.value.version {
            note(version, Some(*at), Evidence::of(status.quote.clone()));
        }
    }
    for log in &facts.logs {
        let start = log
            .log
            .sightings()
            .find(|s| s.message.class == Class::Start && s.message.id != msg::START_ARGS);
        if let Some((version, start)) = log.log.start.version.as_ref().zip(start) {
            note(version, log.member, line_of(facts, log, &start.last));
        }
    }
    for measured in &facts.measured {
        if let Some((version, quote)) =
            measured.last().and_then(|m| m.label(Metric::ServerVersion, "server_version"))
        {
            note(version, measured.member, Evidence::of(quote.clone()));
        }
    }
    seen.into_iter().map(|((at, release), shown)| (release, at, shown)).collect()
}
