//! Raft state from one log: the leader of each term, and the end of the member's raft log at
//! startup.

use std::{collections::BTreeMap, mem::swap};

use super::{CurrentLine, Mark};
use crate::{
    catalog::{MessageId, messages::MessageMatch, msg},
    parse::etcdctl::hex_id,
    text::Untrusted,
};

/// Maximum number of terms kept per log; the newest are kept. A cluster that loses its leader every
/// minute has 60 an hour.
const MAX_TERMS: usize = 64;

/// Messages that name the leader of a term, with the capture that holds it.
const NAMES_LEADER: &[(MessageId, &str)] = &[
    (msg::RAFT_BECAME_LEADER, "member"),
    (msg::RAFT_LEADER_ELECTED, "leader"),
    (msg::RAFT_LEADER_CHANGED, "leader"),
];

/// The message that raft logs at startup, with the end of its log.
const RAFT_START: MessageId = msg::RAFT_NEW;

/// The result of an election.
#[derive(Clone, Debug, PartialEq)]
pub struct Election {
    /// The leader's id, as printed.
    pub leader: Untrusted,
    /// The first line that reports it.
    pub mark: Mark,
    last: Mark,
}

/// The end of a member's raft log at startup. Raft compares it to decide which log is newer.
#[derive(Clone, Debug, PartialEq)]
pub struct LogEnd {
    /// The index of the last entry.
    pub index: u64,
    /// The term in which it was written.
    pub term: Option<u64>,
    /// The line.
    pub mark: Mark,
}

/// The revision of the database that a member loaded.
#[derive(Clone, Debug, PartialEq)]
pub struct LoadedRevision {
    /// The revision.
    pub revision: i64,
    /// The line.
    pub mark: Mark,
}

/// The facts from the raft lines of one log.
#[derive(Clone, Debug, Default)]
pub struct Raft {
    elections: BTreeMap<u64, Election>,
    /// The number of elections dropped because of the limit.
    pub forgotten: u64,
    /// The first and the last start.
    starts: Option<(LogEnd, LogEnd)>,
    /// The first and the last database that was loaded.
    loaded: Option<(LoadedRevision, LoadedRevision)>,
}

impl Raft {
    /// Whether a message is irrelevant to elections and to the end of the raft log.
    pub(in crate::parse) fn ignores(id: MessageId) -> bool {
        id != RAFT_START
            && id != msg::START_REVISION
            && NAMES_LEADER.iter().all(|(names, _)| *names != id)
    }

    /// The leaders by term, the oldest first.
    pub fn elections(&self) -> impl Iterator<Item = (u64, &Election)> {
        self.elections.iter().map(|(term, election)| (*term, election))
    }

    /// Returns the end of the raft log at the latest start.
    pub fn newest_end(&self) -> Option<&LogEnd> {
        self.starts.as_ref().map(|(_, last)| last)
    }

    /// Returns the revision of the database that was loaded last.
    pub fn newest_revision(&self) -> Option<&LoadedRevision> {
        self.loaded.as_ref().map(|(_, last)| last)
    }

    /// Corrects the order for a newest-first log.
    pub(in crate::parse) fn reverse(&mut self) {
        self.starts = self.starts.take().map(|(first, last)| (last, first));
        self.loaded = self.loaded.take().map(|(first, last)| (last, first));
        self.elections
            .values_mut()
            .for_each(|election| swap(&mut election.mark, &mut election.last));
    }

    /// Returns all stored lines.
    pub(in crate::parse) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        let starts =
            self.starts.iter_mut().flat_map(|(first, last)| [&mut first.mark, &mut last.mark]);
        let loaded =
            self.loaded.iter_mut().flat_map(|(first, last)| [&mut first.mark, &mut last.mark]);
        self.elections
            .values_mut()
            .flat_map(|election| [&mut election.mark, &mut election.last])
            .chain(starts)
            .chain(loaded)
    }

    /// Records a line.
    pub(in crate::parse) fn note(&mut self, says: &impl MessageMatch, moment: &dyn CurrentLine) {
        let number = |name| says.capture(name).and_then(|digits| digits.parse::<u64>().ok());
        if says.message().id == RAFT_START
            && let Some(index) = number("last")
        {
            let end = LogEnd { index, term: number("lastterm"), mark: moment.mark() };
            let first = self.starts.take().map_or_else(|| end.clone(), |(first, _)| first);
            self.starts = Some((first, end));
        }
        if says.message().id == msg::START_REVISION
            && let Some(revision) = number("revision").and_then(|it| i64::try_from(it).ok())
        {
            let loaded = LoadedRevision { revision, mark: moment.mark() };
            let first = self.loaded.take().map_or_else(|| loaded.clone(), |(first, _)| first);
            self.loaded = Some((first, loaded));
        }
        let named = NAMES_LEADER
            .iter()
            .find(|(id, _)| *id == says.message().id)
            .and_then(|(_, capture)| says.capture(capture));
        let Some((leader, term)) =
            named.filter(|id| hex_id(id).is_some_and(|id| id != 0)).zip(number("term"))
        else {
            return;
        };
        let mark = moment.mark();
        match self.elections.get_mut(&term) {
            Some(election) => election.last = mark,
            None => drop(
                self.elections
                    .insert(term, Election { leader: leader.into(), last: mark.clone(), mark }),
            ),
        }
        if self.elections.len() > MAX_TERMS {
            self.elections.pop_first();
            self.forgotten += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        bundle::Source,
        parse::{log::LogLine, logbook::Logbook},
    };

    fn logbook(lines: &[String]) -> Logbook {
        let source = Source::new("etcd.log");
        let mut book = Logbook::default();
        for (number, text) in (1..).zip(lines) {
            book.line(
                source.line(number, text),
                &LogLine::read(text).unwrap(),
                &Default::default(),
            );
        }
        book.finish();
        book
    }

    #[test]
    fn the_leader_of_each_term_is_kept_once_and_of_endless_elections_the_newest() {
        let lines: Vec<String> = (2..=100)
            .flat_map(|term| {
                [
                    format!("2019-05-01 10:00:00.000000 I | raft: 8f225d325773c893 became leader at term {term}"),
                    format!("2019-05-01 10:00:00.000001 I | raft: raft.node: 8f225d325773c893 elected leader 8f225d325773c893 at term {term}"),
                ]
            })
            .collect();
        let book = logbook(&lines);
        let (_, log) = book.logs().next().unwrap();
        let terms: Vec<u64> = log.raft.elections().map(|(term, _)| term).collect();
        assert_eq!(
            (terms.len(), terms.first(), terms.last(), log.raft.forgotten),
            (64, Some(&37), Some(&100), 35)
        );
    }

    #[test]
    fn the_end_of_the_log_is_that_of_the_newest_start_in_both_directions() {
        let start = |second: u32, last: u64| {
            format!(
                "2019-05-01 10:00:{second:02}.000000 I | raft: newRaft 8f225d325773c893 [peers: [], term: 7, commit: {last}, \
                 applied: 0, lastindex: {last}, lastterm: 6]"
            )
        };
        let forward = logbook(&[start(1, 967), start(9, 349)]);
        let backward = logbook(&[start(9, 349), start(1, 967)]);
        for book in [forward, backward] {
            let (_, log) = book.logs().next().unwrap();
            let end = log.raft.newest_end().unwrap();
            assert_eq!((end.index, end.term), (349, Some(6)));
        }
    }
}
