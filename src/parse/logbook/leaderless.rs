//! Finds the periods in which a member started elections and no leader was elected.

use std::mem::swap;

use super::{CurrentLine, Mark};
use crate::catalog::{MessageId, messages::MessageMatch, msg};

/// The member has no contact with a leader and starts an election.
const ELECTION_STARTED: MessageId = msg::RAFT_ELECTION_STARTED;

/// The member requests a vote. The line includes the term of its last entry.
const VOTE_REQUESTED: MessageId = msg::RAFT_VOTE_ASKED;

/// Messages that report a leader.
const ELECTED: &[MessageId] =
    &[msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED, msg::RAFT_BECAME_LEADER];

/// Minimum number of elections in a leaderless period. A normal leader change takes one or two
/// timeouts (1 s by default).
const MIN_ELECTIONS: u64 = 5;

/// Maximum number of periods kept per log; the longest are kept.
const MAX_PERIODS: usize = 16;

/// A period without a leader.
#[derive(Clone, Debug, PartialEq)]
pub struct Leaderless {
    /// The line that reports the previous leader.
    pub before: Option<Mark>,
    /// The first election.
    pub from: Mark,
    /// The last election.
    pub last: Mark,
    /// The number of elections.
    pub elections: u64,
    /// The line that reports a new leader and ends the period.
    pub until: Option<Mark>,
}

impl Leaderless {
    fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        self.before.iter_mut().chain([&mut self.from, &mut self.last]).chain(&mut self.until)
    }
}

/// The leaderless periods of one log.
#[derive(Clone, Debug, Default)]
pub struct Elections {
    elected: Option<Mark>,
    open: Option<Leaderless>,
    over: Vec<Leaderless>,
    /// The number of terms since the last entry, at the first and at the last vote request.
    leaderless_terms: Option<(u64, u64)>,
}

impl Elections {
    /// Whether a message is irrelevant to leaderless periods.
    pub(in crate::parse) fn ignores(id: MessageId) -> bool {
        id != ELECTION_STARTED && id != VOTE_REQUESTED && !ELECTED.contains(&id)
    }

    /// Returns all stored lines.
    pub(in crate::parse) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        self.over
            .iter_mut()
            .chain(&mut self.open)
            .flat_map(Leaderless::marks)
            .chain(&mut self.elected)
    }

    /// Corrects the order for a newest-first log.
    pub(in crate::parse) fn reverse(&mut self) {
        self.over.extend(self.open.take());
        self.over.reverse();
        self.leaderless_terms = self.leaderless_terms.map(|(first, last)| (last, first));
        for time in &mut self.over {
            swap(&mut time.before, &mut time.until);
            swap(&mut time.from, &mut time.last);
        }
    }

    /// Records a line.
    pub(in crate::parse) fn note(&mut self, says: &impl MessageMatch, moment: &dyn CurrentLine) {
        let id = says.message().id;
        if id == ELECTION_STARTED {
            match &mut self.open {
                Some(time) => (time.last, time.elections) = (moment.mark(), time.elections + 1),
                None => {
                    let (from, last) = (moment.mark(), moment.mark());
                    self.open = Some(Leaderless {
                        before: self.elected.clone(),
                        from,
                        last,
                        elections: 1,
                        until: None,
                    });
                }
            }
        } else if id == VOTE_REQUESTED {
            let number = |name: &str| says.capture(name)?.parse::<u64>().ok();
            if let Some(terms) = number("term")
                .zip(number("logterm"))
                .map(|(now, written)| now.saturating_sub(written))
            {
                self.leaderless_terms =
                    Some((self.leaderless_terms.map_or(terms, |(first, _)| first), terms));
            }
        } else if ELECTED.contains(&id) {
            // An elected leader resets the count, in either line order.
            self.leaderless_terms = Some((self.leaderless_terms.map_or(0, |(first, _)| first), 0));
            let mark = moment.mark();
            if let Some(time) = self.open.take().filter(|time| time.elections >= MIN_ELECTIONS) {
                self.over.push(Leaderless { until: Some(mark.clone()), ..time });
            }
            if self.over.len() > MAX_PERIODS {
                let shortest = self
                    .over
                    .iter()
                    .enumerate()
                    .min_by_key(|(_, time)| time.elections)
                    .map(|(at, _)| at);
                shortest.map(|at| self.over.remove(at));
            }
            self.elected = Some(mark);
        }
    }

    /// Returns the number of leaderless terms at the last vote request. Every leader first writes
    /// an entry, so a few lines can prove hours without one.
    pub fn terms_without_leader(&self) -> u64 {
        self.leaderless_terms.map_or(0, |(_, last)| last)
    }

    /// Returns the leaderless periods. A period that lasts to the end of the log has no `until`.
    pub fn leaderless(&self) -> impl Iterator<Item = &Leaderless> {
        self.over.iter().chain(&self.open).filter(|time| time.elections >= MIN_ELECTIONS)
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        bundle::Source,
        parse::{log::LogLine, logbook::Logbook},
    };

    #[test]
    fn a_time_without_a_leader_has_its_bounds_in_both_directions() {
        let line = |second: u32, words: &str| {
            format!("2026-12-21 02:10:{second:02}.000000 I | raft: {words}")
        };
        let elected =
            |second, term| line(second, &format!("raft.node: a1 elected leader a2 at term {term}"));
        let called = |second| line(second, "a1 is starting a new election at term 2");
        let mut lines = vec![elected(1, 2), called(10), called(11), elected(12, 3)];
        lines.extend((20..30).map(called));
        lines.push(elected(31, 4));
        let times = |lines: &[String]| -> Vec<Vec<String>> {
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
            let (_, log) = book.logs().next().unwrap();
            let second =
                |mark: &super::Mark| mark.as_read.as_ref().unwrap().raw()[17..19].to_owned();
            let periods = log.elections.leaderless();
            periods
                .map(|time| {
                    [time.before.as_ref(), Some(&time.from), Some(&time.last), time.until.as_ref()]
                        .into_iter()
                        .flatten()
                        .map(second)
                        .collect()
                })
                .collect()
        };
        assert_eq!(times(&lines), [["12", "20", "29", "31"]]);
        lines.reverse();
        assert_eq!(times(&lines), [["12", "20", "29", "31"]]);
        lines.reverse();
        assert_eq!(times(&lines[..9]), [["12", "20", "24"]], "no end yet");
    }
}
