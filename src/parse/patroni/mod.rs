//! Summarizes Patroni's log as the periods in which etcd served it and those in which it did not.

mod period;
mod wording;

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, tz::Offset};
use serde_json::{Map, Value};

pub use period::Period;
pub use wording::Report;
pub(super) use wording::required_words;

use super::{
    log::{Body, Form, LogLine},
    logbook::{Mark, Writer},
};
use crate::{bundle::Line, sort::StableSort, text::Untrusted};

/// The name of the program, which its lines get as their writer.
pub const PROGRAM: &str = "patroni";

/// Maximum number of Patroni hosts per text, and of periods per host. The newest periods are kept.
const MAX_HOSTS: usize = 16;
const MAX_PERIODS: usize = 128;

/// A cycle ends within this time after its last request: 0.2 s were seen with Patroni 4.1.
const REST_OF_CYCLE: SignedDuration = SignedDuration::from_secs(1);

/// The summary of one Patroni's lines.
#[derive(Clone, Debug, Default)]
pub struct PatroniLog {
    /// The node's name in the Patroni cluster.
    pub name: Option<Untrusted>,
    /// Served and failing periods in turn; oldest first once the text is read.
    periods: Vec<Period>,
    /// The other node that the last `Lock owner` line named.
    lock_owner: Option<Untrusted>,
}

impl PatroniLog {
    /// Returns the periods, oldest first. Served and failing ones alternate.
    pub fn periods(&self) -> &[Period] {
        &self.periods
    }

    /// Returns the earliest and the latest line that show whether etcd served.
    pub fn span(&self) -> Option<(&Mark, &Mark)> {
        Some((&self.periods.first()?.first, &self.periods.last()?.last))
    }

    /// Sets `zone` on all dates that have no zone.
    pub fn assume_zone(&mut self, zone: Offset) {
        let marks = self.periods.iter_mut().flat_map(Period::marks);
        marks.filter_map(|mark| mark.when.as_mut()).for_each(|when| when.place_in(zone));
    }

    /// Adds another file of the same Patroni: a rotated one, or the same lines from the journal.
    pub fn join(&mut self, other: Self) {
        self.name = self.name.take().or(other.name);
        let mut all = std::mem::take(&mut self.periods);
        all.extend(other.periods);
        all.stable_sort_by_key(|period| period.first.when.map(|when| when.sort_key()));
        all.into_iter().for_each(|period| self.push(period));
    }

    fn line(&mut self, report: Report, message: &str, line: Mark) {
        let named = wording::owner_and_writer(message);
        if let Some((owner, writer)) = named {
            self.lock_owner = owner.filter(|owner| *owner != writer).map(Untrusted::from);
        }
        if self.name.is_none() {
            let name = named.map(|(_, writer)| writer).or_else(|| wording::writer(message));
            self.name = name.map(Untrusted::from);
        }
        let Some(is_served) = report.is_served() else { return };
        // With `etcd3`, a replica reads from a cache, and ends even a failed cycle as usual.
        let is_same_cycle = |last: &Period| {
            last.has_failed_everywhere()
                && line.since(&last.last).is_some_and(|gap| gap.abs() <= REST_OF_CYCLE)
        };
        if report == Report::Replica && self.periods.last().is_some_and(is_same_cycle) {
            return;
        }
        let mut period = Period::of(report, is_served, line);
        match report {
            Report::RequestFailed => {
                period.failed_urls.extend(wording::failed_url(message).map(Untrusted::from));
            }
            Report::Replica => {
                let followed = wording::followed(message).map(Untrusted::from);
                period.leader = followed.or_else(|| self.lock_owner.clone());
            }
            _ => {}
        }
        self.push(period);
    }

    fn push(&mut self, period: Period) {
        if period.is_served {
            self.periods.pop_if(|last| last.has_only_retries());
        }
        match self.periods.last_mut().filter(|last| last.is_served == period.is_served) {
            Some(last) => last.absorb(period),
            None => self.periods.push(period),
        }
        if self.periods.len() > MAX_PERIODS {
            let oldest = if self.is_newest_first() { MAX_PERIODS } else { 0 };
            self.periods.remove(oldest);
        }
    }

    fn is_newest_first(&self) -> bool {
        let ends = self.periods.first().zip(self.periods.last());
        ends.is_some_and(|(top, bottom)| bottom.last.is_before(&top.first))
    }
}

/// The logs of Patroni in one text, by the host that the lines name.
#[derive(Clone, Debug, Default)]
pub struct PatroniLogs {
    logs: BTreeMap<Option<Untrusted>, PatroniLog>,
    /// The keys of `logs` that are only labels.
    labels: BTreeSet<Untrusted>,
    /// Whether Patroni keeps its state in another store than etcd.
    has_other_store: bool,
    /// The node that writes the present lines, once a text without hosts has named a second one.
    later_writer: Option<Untrusted>,
}

impl PatroniLogs {
    /// Whether the text has no known line of Patroni.
    pub fn is_empty(&self) -> bool {
        self.logs.is_empty()
    }

    /// Yields the logs, each with its host.
    pub fn logs(&self) -> impl Iterator<Item = (Option<&Untrusted>, &PatroniLog)> {
        let is_host = |key: &&Untrusted| !self.labels.contains(*key);
        self.logs.iter().map(move |(key, log)| (key.as_ref().filter(is_host), log))
    }

    /// Turns the labels for which `is_host` holds into hosts.
    pub fn confirm_labels(&mut self, is_host: &dyn Fn(&Untrusted) -> bool) {
        self.labels.retain(|label| !is_host(label));
    }

    /// Whether Patroni or its PostgreSQL wrote a line. They share their output, and their lines
    /// begin with a date, as those of etcd 2.1 do.
    pub fn is_writer_of(&self, read: &LogLine<'_>) -> bool {
        read.process.is_some_and(|process| process.starts_with(PROGRAM))
            || report(read).is_some()
            || !self.is_empty() && read.form == Form::Dated && read.message().is_none()
    }

    /// Looks at any text for the name of another store. Lines of a traceback have no log header.
    pub fn observe(&mut self, text: &str) {
        self.has_other_store |= !self.is_empty() && wording::names_other_store(text);
    }

    /// Records a line of any program, and returns whether it is Patroni's.
    pub fn line(&mut self, line: Line<'_>, read: &LogLine<'_>, writer: &Writer) -> bool {
        self.observe(read.words());
        let Some(report) = report(read) else { return self.is_writer_of(read) };
        let host = writer.host_or_label().cloned();
        let host = host.or_else(|| self.follow_writer(report, read.words()));
        if self.logs.len() < MAX_HOSTS || self.logs.contains_key(&host) {
            self.labels.extend(writer.label.clone());
            let mark = Mark::new(line, read.stamp.as_ref());
            self.logs.entry(host).or_default().line(report, read.words(), mark);
        }
        true
    }

    /// Returns the key for a line without a host. A paste can hold the logs of several nodes, which
    /// differ only in the name after `I am`.
    fn follow_writer(&mut self, report: Report, message: &str) -> Option<Untrusted> {
        let named = wording::owner_and_writer(message).map(|(_, writer)| writer);
        let has_room = self.logs.len() < MAX_HOSTS;
        if let Some(name) = named.or_else(|| wording::writer(message))
            && let Some(previous) = self.logs.get_mut(&self.later_writer)
            && previous.name.as_ref().is_some_and(|known| known.raw() != name)
        {
            // The line of a promotion has no name, and precedes the new primary's first named line.
            let promotion = previous.periods.pop_if(|last| {
                report == Report::Primary
                    && last.first_of(Report::Promoted) == Some(&last.first)
                    && last.first_of(Report::Primary).is_none()
            });
            self.later_writer = Some(name.into());
            if let Some(period) = promotion.filter(|_| has_room) {
                self.logs.entry(self.later_writer.clone()).or_default().push(period);
            }
        }
        self.later_writer.clone()
    }

    /// Converts a record of Patroni's JSON format (3.3 and later) to its plain format. Text before
    /// the record, such as the journal's prefix, stays. Other Python programs use the same keys.
    pub fn plain_form(&self, text: &str) -> Option<String> {
        const START: &str = "{\"asctime\":";
        // `contains` rules out the lines of other programs much faster than `find`.
        let start = text.contains(START).then(|| text.find(START))??;
        let (prefix, record) = text.split_at_checked(start)?;
        let fields: Map<String, Value> = serde_json::from_str(record).ok()?;
        let field = |name: &str| fields.get(name)?.as_str();
        let (time, level, message) = (field("asctime")?, field("levelname")?, field("message")?);
        let message = message.lines().next().unwrap_or_default();
        (!self.is_empty() || Report::of(message).is_some())
            .then(|| format!("{prefix}{time} {level}: {message}"))
    }

    /// Puts the periods in the order of time, and forgets a Patroni that does not use etcd.
    pub fn finish(&mut self) {
        if self.has_other_store {
            self.logs.clear();
        }
        for log in self.logs.values_mut().filter(|log| log.is_newest_first()) {
            log.periods.reverse();
        }
    }
}

/// Returns the meaning of a line, if it is a known one of Patroni. A sentence may quote the same
/// words, so the line needs a header.
fn report(read: &LogLine<'_>) -> Option<Report> {
    let Body::Text(message) = read.body else { return None };
    let has_level = || ["INFO: ", "WARNING: ", "ERROR: "].iter().any(|it| message.starts_with(it));
    let has_header = match read.form {
        Form::Dated => true,
        Form::Bare => read.process.is_some_and(|name| name.starts_with(PROGRAM)) || has_level(),
        _ => false,
    };
    has_header.then(|| Report::of(message)).flatten()
}
