//! The dates of each log, in one form for the logs of members, hosts and clients.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::Placement;
use crate::{
    catalog::msg,
    facts::{ApiServer, Facts, MemberIndex, MemberLog, PatroniNode},
    parse::{
        log::When,
        logbook::{Mark, Writer, activity::Activity, events::Event},
        patroni,
    },
    sort::StableSort,
    text::Untrusted,
};

/// A term and the id of its leader, which all members log at about the same moment.
pub(super) type ElectionKey<'f> = (u64, &'f Untrusted);

/// A log with at least one date.
#[derive(Default)]
pub(super) struct DatedLog<'f> {
    /// The cited paths of its lines.
    pub(super) paths: BTreeSet<&'f str>,
    pub(super) writer: Writer,
    /// The member whose host wrote the log.
    pub(super) member: Option<MemberIndex>,
    /// The name of that member, or else the host or the path.
    pub(super) name: Untrusted,
    pub(super) is_of_etcd: bool,
    /// The dates that the first reading kept. They begin with the first line's, and end with the
    /// last line's.
    pub(super) dates: Vec<When>,
    pub(super) elections: Vec<(ElectionKey<'f>, When)>,
    /// The date of syslog and that of the program, from one line.
    pub(super) double_date: Option<(When, When)>,
    pub(super) is_dated_by_syslog: bool,
    /// The first warning about the clock of each peer.
    pub(super) clock_warnings: Vec<When>,
    pub(super) placement: Placement,
}

impl<'f> DatedLog<'f> {
    /// Returns all logs, those of etcd first.
    pub(super) fn all(facts: &'f Facts) -> Vec<Self> {
        let logs = facts.logs.iter().filter_map(|log| Self::of_log(facts, log));
        let patroni = facts.patroni.iter().filter_map(|node| Self::of_patroni(facts, node));
        let servers = facts.api_servers.iter().filter_map(|one| Self::of_api_server(facts, one));
        let mut all: Vec<Self> = logs.chain(patroni).chain(servers).collect();
        Self::add_events(facts, &mut all);
        all.stable_sort_by(|a, b| a.program().cmp(&b.program()));
        all
    }

    /// Identifies the program on its host. All its files have one zone, however they were rotated.
    pub(super) fn program(&self) -> (bool, &Untrusted, Option<&Untrusted>) {
        (!self.is_of_etcd, &self.name, self.writer.process.as_ref())
    }

    /// Yields the places of the dates.
    pub(super) fn times(&self) -> impl Iterator<Item = Timestamp> {
        self.dates.iter().map(|when| self.placement.place(*when))
    }

    /// Yields the elections with their places.
    pub(super) fn placed_elections(&self) -> impl Iterator<Item = (ElectionKey<'f>, Timestamp)> {
        self.elections.iter().map(|(key, when)| (*key, self.placement.place(*when)))
    }

    /// Yields the dates without a year.
    pub(super) fn without_year(&self) -> impl Iterator<Item = When> {
        self.dates.iter().copied().filter(|when| when.year().is_none())
    }

    fn undated(facts: &Facts, writer: Writer, member: Option<MemberIndex>, path: &'f str) -> Self {
        let member = member.or_else(|| facts.member_on(writer.host.as_ref()?));
        let name = member.map(|at| facts.key(at)).or_else(|| writer.host.clone());
        Self {
            paths: BTreeSet::from([path]),
            writer,
            member,
            name: name.unwrap_or_else(|| facts.input_names.path(path)),
            ..Self::default()
        }
    }

    fn new(
        facts: &Facts,
        writer: Writer,
        member: Option<MemberIndex>,
        mut marks: Vec<&'f Mark>,
    ) -> Option<Self> {
        marks.retain(|mark| mark.when.is_some());
        let path = marks.first().copied()?.quote.citation().path();
        Some(Self {
            paths: marks.iter().copied().map(|mark| mark.quote.citation().path()).collect(),
            dates: marks.iter().filter_map(|mark| mark.when).collect(),
            double_date: marks.iter().rev().find_map(|mark| {
                mark.syslog_date().zip(mark.when.filter(|own| own.year().is_some()))
            }),
            is_dated_by_syslog: marks.iter().all(|mark| mark.syslog_date() == mark.when),
            ..Self::undated(facts, writer, member, path)
        })
    }

    /// Adds the writers of which only events are known, such as cron or a client.
    fn add_events(facts: &'f Facts, all: &mut Vec<Self>) {
        let mut by_writer: BTreeMap<(&'f str, Writer), Vec<When>> = BTreeMap::new();
        for Event { writer, activity, .. } in &facts.events {
            let Some(slice) = activity.slices().first() else { continue };
            let key = (slice.first.citation.path(), writer.clone());
            by_writer.entry(key).or_default().extend(ends_of_days(activity));
        }
        for log in all.iter_mut() {
            let own =
                log.paths.iter().filter_map(|path| by_writer.remove(&(*path, log.writer.clone())));
            let own = own.flatten().collect();
            log.add_inner_dates(own);
        }
        for ((path, writer), mut dates) in by_writer {
            let key = When::sort_key_among(&mut dates.iter().copied());
            dates.stable_sort_by_key(|when| key(*when));
            let is_dated_by_syslog =
                writer.process.is_some() && dates.iter().all(|when| when.year().is_none());
            all.push(Self {
                dates,
                is_dated_by_syslog,
                ..Self::undated(facts, writer, None, path)
            });
        }
    }

    fn add_inner_dates(&mut self, dates: Vec<When>) {
        let last = self.dates.last().copied();
        self.dates.extend(dates.into_iter().chain(last));
    }

    fn of_log(facts: &Facts, of: &'f MemberLog) -> Option<Self> {
        let log = &of.log;
        let known = log.sightings().flat_map(|seen| [&seen.first, &seen.last]);
        let marks = log.first.iter().chain(known).chain(&log.unknown).chain(&log.last).collect();
        let mut dated = Self::new(facts, of.writer.clone(), of.member, marks)?;
        dated.add_inner_dates(ends_of_days(&log.activity));
        dated.is_of_etcd = of.is_of_etcd();
        let elections = log.raft.elections();
        dated.elections = elections
            .filter_map(|(term, won)| Some(((term, &won.leader), won.mark.when?)))
            .collect();
        let warnings = log.sightings_of(msg::PEER_CLOCK_DIFFERENCE);
        dated.clock_warnings = warnings.filter_map(|seen| seen.first.when).collect();
        Some(dated)
    }

    fn of_patroni(facts: &Facts, node: &'f PatroniNode) -> Option<Self> {
        let marks = node.log.periods().iter().flat_map(|period| [&period.first, &period.last]);
        let writer =
            Writer { host: node.host.clone(), label: None, process: Some(patroni::PROGRAM.into()) };
        Self::new(facts, writer, None, marks.collect())
    }

    fn of_api_server(facts: &Facts, server: &'f ApiServer) -> Option<Self> {
        let log = &server.log;
        let failures = log.failures.iter().flat_map(|run| [&run.first, &run.last]);
        let mut marks: Vec<&Mark> =
            failures.chain(&log.started).chain(&log.served).chain(&log.exited).collect();
        marks.stable_sort_by_key(|mark| mark.quote.citation().line());
        let writer = Writer {
            host: server.host.clone(),
            label: None,
            process: Some("kube-apiserver".into()),
        };
        Self::new(facts, writer, None, marks)
    }
}

/// Returns the first and last date of each day and form, which is all that the choices depend on.
fn ends_of_days(activity: &Activity) -> Vec<When> {
    let day = |when: When| when.round_down(86_400);
    let all: Vec<When> =
        activity.slices().iter().flat_map(|slice| [slice.first.when, slice.last.when]).collect();
    let days = all.chunk_by(|a, b| day(*a) == day(*b));
    days.flat_map(|dates| [dates.first(), dates.last()]).flatten().copied().collect()
}
