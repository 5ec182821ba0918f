//! Chooses the zone of dates that have none.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp, tz::Offset};

use super::{
    Notes,
    dated::{DatedLog, ElectionKey},
    placement::{Span, span_of},
};
use crate::{
    diagnosis::axis::{ClockNoteKind, ZoneBasis},
    facts::{
        Facts,
        gather::zones::{self, CLOCK_TOLERANCE, nearest_zone},
    },
    parse::log::When,
    sort::StableSort,
    text::Untrusted,
};

/// Members learn of a leader within an election timeout, 1 s by default and rarely over 5 s.
const ELECTION_TOLERANCE: SignedDuration = SignedDuration::from_secs(5);

/// The evidence whose zone is settled.
#[derive(Default)]
struct Settled<'f> {
    span: Option<Span>,
    /// The earliest time of each election.
    elections: BTreeMap<ElectionKey<'f>, Timestamp>,
    /// The zone of each host's own clock, by the name of its logs.
    of_hosts: BTreeMap<Untrusted, Offset>,
    /// The zone of the first program on each host, which may run in a container.
    of_programs: BTreeMap<Untrusted, Offset>,
    /// The zones that the evidence names.
    named: BTreeSet<Offset>,
}

/// Gives each log its zone. Returns the zone to show, unless the evidence names none.
pub(super) fn choose(
    logs: &mut [DatedLog<'_>],
    facts: &Facts,
    series: Option<Span>,
    notes: &mut Notes,
) -> Option<Offset> {
    let of_hosts = zones_of_hosts(facts);
    let written = logs.iter().flat_map(|log| &log.dates).filter_map(When::offset);
    let named: BTreeSet<Offset> = written.chain(of_hosts.values().copied()).collect();
    let is_known = series.is_some() || !named.is_empty();
    let mut settled = Settled { span: series, of_hosts, named, ..Settled::default() };
    let mut programs: Vec<_> = logs.chunk_by_mut(|a, b| a.program() == b.program()).collect();
    programs.stable_sort_by_key(|files| written_zone(files).is_none());
    for files in programs {
        let (zone, basis) = settled.zone_of(files);
        for log in files {
            settled.add(log, zone);
            note(log, is_known.then_some(basis), notes);
        }
    }
    if !is_known && settled.of_programs.len() > 1 && !notes.has_shift() {
        settled.of_programs.keys().for_each(|name| notes.add(ClockNoteKind::SameZoneAssumed, name));
    }
    is_known.then(|| zone_of_report(logs))
}

/// Returns the zone of a report's times: it converts those with a zone to UTC, and quotes the others
/// as they are written.
fn zone_of_report(logs: &[DatedLog<'_>]) -> Offset {
    let Some(first) = logs.first() else { return Offset::UTC };
    let alike = logs.iter().filter(|log| log.is_of_etcd == first.is_of_etcd);
    let has_zone = alike.flat_map(|log| &log.dates).any(|when| when.offset().is_some());
    if has_zone { Offset::UTC } else { first.placement.zone }
}

fn zones_of_hosts(facts: &Facts) -> BTreeMap<Untrusted, Offset> {
    // `date -u` says nothing about the host's zone.
    let shown = zones::of_hosts(&facts.tool_outputs).into_iter();
    let all = shown.filter(|(_, (zone, _))| *zone != Offset::UTC);
    all.chain(zones::configured(&facts.tool_outputs))
        .map(|(host, (zone, _))| (facts.member_on(&host).map_or(host, |at| facts.key(at)), zone))
        .collect()
}

fn written_zone(files: &[DatedLog<'_>]) -> Option<Offset> {
    files.iter().find_map(|log| log.dates.iter().rev().find_map(When::offset))
}

/// Notes the zones of a log's dates. There is no basis if the evidence names no zone.
fn note(log: &DatedLog<'_>, basis: Option<ZoneBasis>, notes: &mut Notes) {
    let kinds = log.dates.iter().filter_map(|when| {
        let zone =
            if when.year().is_some() { log.placement.zone } else { log.placement.syslog_zone };
        match (when.offset(), basis) {
            (Some(written), _) => Some(ClockNoteKind::WrittenIn(written)),
            (None, Some(basis)) => Some(ClockNoteKind::ZoneAssumed(zone, basis)),
            (None, None) => (zone != Offset::UTC).then_some(ClockNoteKind::Shifted(zone.seconds())),
        }
    });
    kinds.collect::<BTreeSet<_>>().into_iter().for_each(|kind| notes.add(kind, &log.name));
}

/// Returns the zone of syslog's dates, if a line has one in front of the program's own.
fn zone_of_syslog(log: &DatedLog<'_>) -> Option<Offset> {
    let (outer, inner) = log.double_date?;
    let written = log.placement.in_zone(Offset::UTC).uncorrected(outer);
    nearest_zone(written.duration_since(log.placement.uncorrected(inner)), CLOCK_TOLERANCE)
}

impl<'f> Settled<'f> {
    fn add(&mut self, log: &mut DatedLog<'f>, of_program: Offset) {
        let zone = written_zone(std::slice::from_ref(&*log)).unwrap_or(of_program);
        log.placement = log.placement.in_zone(zone);
        if let Some(of_host) = zone_of_syslog(log) {
            log.placement.syslog_zone = of_host;
            self.of_hosts.insert(log.name.clone(), of_host);
        }
        self.of_programs.entry(log.name.clone()).or_insert(zone);
        self.span = span_of(log.times().chain(self.span.into_iter().flat_map(|(a, b)| [a, b])));
        for (key, at) in log.placed_elections() {
            self.elections.entry(key).and_modify(|first| *first = at.min(*first)).or_insert(at);
        }
    }

    /// Returns the zone of one program's files.
    fn zone_of(&self, files: &[DatedLog<'f>]) -> (Offset, ZoneBasis) {
        if let Some(zone) = written_zone(files) {
            return (zone, ZoneBasis::Host);
        }
        let likeliest = self.likeliest_zone(files);
        let elected = self.zone_by_elections(files, likeliest.0);
        elected.map_or(likeliest, |zone| (zone, ZoneBasis::Elections))
    }

    /// Returns the host's zone for its syslog. Other logs get the first zone in which they overlap
    /// the rest of the evidence.
    fn likeliest_zone(&self, files: &[DatedLog<'f>]) -> (Offset, ZoneBasis) {
        let own = |zones: &BTreeMap<Untrusted, Offset>| zones.get(&files.first()?.name).copied();
        let is_syslog = files.iter().all(|log| log.is_dated_by_syslog);
        if let Some(zone) = own(&self.of_hosts).filter(|_| is_syslog) {
            return (zone, ZoneBasis::Host);
        }
        let of_host = own(&self.of_hosts).map(|zone| (zone, ZoneBasis::Host));
        let others = own(&self.of_programs).into_iter().chain(self.named.iter().copied());
        let others = others.chain([Offset::UTC]).map(|zone| (zone, ZoneBasis::OtherEvidence));
        let mut all = of_host.into_iter().chain(others);
        let overlapping = all.clone().find(|(zone, _)| self.overlaps(files, *zone));
        overlapping.or_else(|| all.next()).unwrap_or((Offset::UTC, ZoneBasis::OtherEvidence))
    }

    fn overlaps(&self, files: &[DatedLog<'f>], zone: Offset) -> bool {
        let ends = files.iter().flat_map(|log| {
            let ends = log.dates.first().into_iter().chain(log.dates.last());
            ends.map(move |when| log.placement.in_zone(zone).place(*when))
        });
        span_of(ends).zip(self.span).is_some_and(|(own, rest)| {
            own.0.duration_since(rest.1).max(rest.0.duration_since(own.1)) <= CLOCK_TOLERANCE
        })
    }

    /// Returns the zone in which the elections coincide with those of other logs. A member that
    /// returns logs an old election late, so a single one overrules only a zone that does not fit.
    fn zone_by_elections(&self, files: &[DatedLog<'f>], likeliest: Offset) -> Option<Offset> {
        let mut terms: BTreeMap<Offset, BTreeSet<u64>> = BTreeMap::new();
        for log in files {
            for (key, when) in &log.elections {
                let written = log.placement.in_zone(Offset::UTC).place(*when);
                let ahead = self.elections.get(key).map(|at| written.duration_since(*at));
                if let Some(zone) = ahead.and_then(|ahead| nearest_zone(ahead, ELECTION_TOLERANCE))
                {
                    terms.entry(zone).or_default().insert(key.0);
                }
            }
        }
        let (zone, terms) =
            terms.into_iter().max_by_key(|(zone, terms)| (terms.len(), *zone == likeliest))?;
        (zone == likeliest || terms.len() > 1 || !self.overlaps(files, likeliest)).then_some(zone)
    }
}
