//! Puts all logs and series on one axis of time. A missing year or zone is taken from the rest of
//! the evidence, a measured clock offset is corrected, and each such step becomes a note.

mod dated;
mod placement;
mod skew;
mod years;
mod zones;

use std::collections::{BTreeMap, BTreeSet};

use jiff::{Timestamp, tz::Offset};

use super::{Facts, MemberIndex, MemberLog, Series, SeriesLimit};
use crate::{
    diagnosis::axis::{ClockNote, ClockNoteKind, TimeAxis, Window, ZoneBasis},
    parse::logbook::Writer,
    recording::format::Origin,
    text::Untrusted,
};
use dated::DatedLog;
pub use placement::Placement;
use placement::span_of;

/// The axis of some evidence, and the placement of each of its logs.
#[derive(Clone, Debug, Default)]
pub struct Clocks {
    axis: TimeAxis,
    span: Option<Window>,
    span_of_etcd: Option<Window>,
    collected: Option<Timestamp>,
    by_path: BTreeMap<String, Vec<(Writer, Placement)>>,
    by_host: BTreeMap<Untrusted, Placement>,
    by_member: BTreeMap<MemberIndex, Placement>,
    /// The placement of lines about which nothing is known.
    usual: Placement,
}

impl Clocks {
    /// Places all logs and series.
    pub fn of(facts: &Facts) -> Self {
        if let Some(known) = &facts.clocks_of_window {
            return known.clone();
        }
        let (mut logs, mut notes) = (DatedLog::all(facts), Notes::default());
        let series = span_of(facts.series.iter().flat_map(|one| ends(one, Placement::default())));
        let read_at =
            facts.collected.iter().map(|(when, _)| when).chain(facts.log_read_at.values());
        let collected = read_at.filter_map(|when| when.instant_in(Offset::UTC)).max();
        let day = |at: Timestamp| Offset::UTC.to_datetime(at).date();
        let end_of_series = series.map(|(_, end)| day(end));
        let has_year = years::choose(&mut logs, end_of_series, collected.map(day), &mut notes);
        let zone = zones::choose(&mut logs, facts, series, &mut notes);
        if let Some(table) = facts.series_limits.get(&SeriesLimit::TakenAsUtc) {
            let assumed = ClockNoteKind::ZoneAssumed(Offset::UTC, ZoneBasis::OtherEvidence);
            notes.add(assumed, &facts.input_names.path(table.citation().path()));
        }
        let usual = logs.first().map(|log| log.placement).unwrap_or_default();
        let skewed = skew::correct(&mut logs, facts, &mut notes);

        let axis = TimeAxis { zone, has_year, notes: notes.into_list() };
        let mut clocks = Self { axis, usual, collected: zone.and(collected), ..Self::default() };
        logs.iter().for_each(|log| clocks.add(log));
        if let Some((member, skew)) = skewed {
            clocks.by_member.entry(member).or_insert(usual).skew = Some(skew);
        }
        let span = |with_hosts: bool| {
            let logs = logs.iter().filter(|log| with_hosts || log.is_of_etcd);
            let series = facts.series.iter().filter(|one| with_hosts || one.origin != Origin::Sar);
            let series = series.flat_map(|one| ends(one, clocks.of_series(one)));
            Window::enclosing(logs.flat_map(|log| log.times()).chain(series))
        };
        let (span, span_of_etcd) = (span(true), span(false));
        Self { span, span_of_etcd, ..clocks }
    }

    /// Returns the same axis for the facts of a window, in which members have another `index`.
    #[must_use]
    pub fn narrowed(
        &self,
        window: Window,
        index: impl Fn(MemberIndex) -> Option<MemberIndex>,
    ) -> Self {
        let by_member = self.by_member.iter().filter_map(|(at, it)| Some((index(*at)?, *it)));
        Self {
            span: Some(window),
            span_of_etcd: Some(window),
            collected: self.collected.filter(|at| window.contains(*at)),
            by_member: by_member.collect(),
            ..self.clone()
        }
    }

    fn add(&mut self, log: &DatedLog<'_>) {
        for path in &log.paths {
            let writers = self.by_path.entry((*path).to_owned()).or_default();
            writers.push((log.writer.clone(), log.placement));
        }
        if let Some(host) = &log.writer.host {
            self.by_host.entry(host.clone()).or_insert(log.placement);
        }
        if let Some(member) = log.member {
            self.by_member.entry(member).or_insert(log.placement);
        }
    }

    /// Returns the axis, in the zone of the report.
    pub fn axis(&self) -> &TimeAxis {
        &self.axis
    }

    /// Returns the time that all logs and series span.
    pub fn span(&self) -> Option<Window> {
        self.span
    }

    /// Returns the time that etcd's own logs and series span. A kernel's log may be months longer.
    pub fn span_of_etcd(&self) -> Option<Window> {
        self.span_of_etcd
    }

    /// Returns the time of the last collection, if it has a place on the axis.
    pub fn collected(&self) -> Option<Timestamp> {
        self.collected
    }

    /// Returns the placement of a log.
    pub fn of_log(&self, log: &MemberLog) -> Placement {
        match &log.log.first {
            Some(first) => self.of_writer(first.quote.citation().path(), &log.writer),
            None => self.of_member(log.member),
        }
    }

    /// Returns the placement of a writer's lines in the file with this cited path. An unknown writer
    /// gets that of the most similar one.
    pub fn of_writer(&self, path: &str, writer: &Writer) -> Placement {
        let in_file = self.by_path.get(path).into_iter().flatten();
        let nearest = in_file.min_by_key(|(known, _)| {
            (known.host_or_label() != writer.host_or_label(), known.process != writer.process)
        });
        let of_host = || self.by_host.get(writer.host.as_ref()?);
        *nearest.map(|(_, placement)| placement).or_else(of_host).unwrap_or(&self.usual)
    }

    /// Returns the placement of the file with this cited path.
    pub fn of_path(&self, path: &str) -> Placement {
        self.of_writer(path, &Writer::default())
    }

    /// Returns the placement of times from a member's host.
    pub fn of_member(&self, member: Option<MemberIndex>) -> Placement {
        *member.and_then(|at| self.by_member.get(&at)).unwrap_or(&self.usual)
    }

    /// Returns the placement of a series. Prometheus stamps all samples with its own clock.
    pub fn of_series(&self, series: &Series) -> Placement {
        self.of_member(series.member.filter(|_| series.origin != Origin::Prometheus))
    }
}

fn ends(series: &Series, placement: Placement) -> impl Iterator<Item = Timestamp> {
    let first = series.steps.first().map(|step| step.interval.from_ms);
    let last = series.steps.last().map(|step| step.interval.to_ms());
    first.into_iter().chain(last).map(move |ms| placement.place_ms(ms))
}

/// The names of the logs to which each note applies.
#[derive(Default)]
struct Notes(BTreeMap<ClockNoteKind, BTreeSet<Untrusted>>);

impl Notes {
    fn add(&mut self, kind: ClockNoteKind, source: &Untrusted) {
        self.0.entry(kind).or_default().insert(source.clone());
    }

    fn has_shift(&self) -> bool {
        self.0.keys().any(|kind| matches!(kind, ClockNoteKind::Shifted(_)))
    }

    fn into_list(self) -> Vec<ClockNote> {
        let all = self.0.into_iter();
        all.map(|(kind, names)| ClockNote { kind, sources: names.into_iter().collect() }).collect()
    }
}
