//! The times in which a member called for elections and nobody was elected.

use std::mem::swap;

use super::{Mark, Moment};
use crate::catalog::{MessageId, messages::Says, msg};

/// A member heard no leader, and asks for votes.
const CALLED: MessageId = msg::RAFT_ELECTION_STARTED;

/// It asks another one, and tells the term of its last entry.
const ASKED: MessageId = msg::RAFT_VOTE_ASKED;

/// Somebody leads.
const ELECTED: &[MessageId] = &[msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED, msg::RAFT_BECAME_LEADER];

/// Elections in vain from which on it is no change of leaders any more: one takes one or two timeouts (1 s by default).
const FEWEST: u64 = 5;

/// Most such times that are kept of one log, the longest ones.
const MOST: usize = 16;

/// A time without a leader.
#[derive(Clone, Debug, PartialEq)]
pub struct Leaderless {
    /// The leader who was there before, by the line that elected one.
    pub before: Option<Mark>,
    /// The first election that was called.
    pub from: Mark,
    /// The last one that found no leader.
    pub last: Mark,
    /// How many.
    pub elections: u64,
    /// The end: somebody was elected.
    pub until: Option<Mark>,
}

impl Leaderless {
    fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        self.before.iter_mut().chain([&mut self.from, &mut self.last]).chain(&mut self.until)
    }
}

/// What one log tells of such times.
#[derive(Clone, Debug, Default)]
pub struct Elections {
    elected: Option<Mark>,
    open: Option<Leaderless>,
    over: Vec<Leaderless>,
    /// Terms since the last entry, by the first and by the last request for a vote.
    unled: Option<(u64, u64)>,
}

impl Elections {
    /// Whether a message tells nothing of them.
    pub(in crate::parse) fn passes(id: MessageId) -> bool {
        id != CALLED && id != ASKED && !ELECTED.contains(&id)
    }

    /// All lines that are kept.
    pub(in crate::parse) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        self.over.iter_mut().chain(&mut self.open).flat_map(Leaderless::marks).chain(&mut self.elected)
    }

    /// Turns round what lines told that stand with the newest first.
    pub(in crate::parse) fn turn(&mut self) {
        self.over.extend(self.open.take());
        self.over.reverse();
        self.unled = self.unled.map(|(first, last)| (last, first));
        for time in &mut self.over {
            swap(&mut time.before, &mut time.until);
            swap(&mut time.from, &mut time.last);
        }
    }

    /// Takes a line in.
    pub(in crate::parse) fn note(&mut self, says: &impl Says, moment: &dyn Moment) {
        let id = says.message().id;
        if id == CALLED {
            match &mut self.open {
                Some(time) => (time.last, time.elections) = (moment.mark(), time.elections + 1),
                None => {
                    let (from, last) = (moment.mark(), moment.mark());
                    self.open = Some(Leaderless { before: self.elected.clone(), from, last, elections: 1, until: None });
                }
            }
        } else if id == ASKED {
            let number = |name: &str| says.capture(name)?.parse::<u64>().ok();
            if let Some(terms) = number("term").zip(number("logterm")).map(|(now, written)| now.saturating_sub(written)) {
                self.unled = Some((self.unled.map_or(terms, |(first, _)| first), terms));
            }
        } else if ELECTED.contains(&id) {
            // What was asked on the other side of it, in either order of the lines, was answered or is not asked yet.
            self.unled = Some((self.unled.map_or(0, |(first, _)| first), 0));
            let mark = moment.mark();
            if let Some(time) = self.open.take().filter(|time| time.elections >= FEWEST) {
                self.over.push(Leaderless { until: Some(mark.clone()), ..time });
            }
            if self.over.len() > MOST {
                let shortest = self.over.iter().enumerate().min_by_key(|(_, time)| time.elections).map(|(at, _)| at);
                shortest.map(|at| self.over.remove(at));
            }
            self.elected = Some(mark);
        }
    }

    /// How many terms had passed without a leader when it last asked for votes: each leader writes an entry first. A few lines tell that of hours.
    pub fn terms_unled(&self) -> u64 {
        self.unled.map_or(0, |(_, last)| last)
    }

    /// The times without a leader; one that did not end before the log does has no end.
    pub fn leaderless(&self) -> impl Iterator<Item = &Leaderless> {
        self.over.iter().chain(&self.open).filter(|time| time.elections >= FEWEST)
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
        let line = |second: u32, words: &str| format!("2026-12-21 02:10:{second:02}.000000 I | raft: {words}");
        let elected = |second, term| line(second, &format!("raft.node: a1 elected leader a2 at term {term}"));
        let called = |second| line(second, "a1 is starting a new election at term 2");
        let mut lines = vec![elected(1, 2), called(10), called(11), elected(12, 3)];
        lines.extend((20..30).map(called));
        lines.push(elected(31, 4));
        let times = |lines: &[String]| -> Vec<Vec<String>> {
            let source = Source::new("etcd.log");
            let mut book = Logbook::default();
            for (number, text) in (1..).zip(lines) {
                book.line(source.line(number, text), &LogLine::read(text).unwrap(), None);
            }
            book.finish();
            let (_, log) = book.logs().next().unwrap();
            let second = |mark: &super::Mark| mark.as_read.as_ref().unwrap().raw()[17..19].to_owned();
            let told = log.elections.leaderless();
            told.map(|time| {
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
