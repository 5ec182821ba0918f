//! Cluster membership according to one log: the stored members, later changes, and the voters of
//! the last elections.

use std::{collections::BTreeMap, mem::swap};

use super::{CurrentLine, Mark};
use crate::{
    catalog::{MessageId, messages::MessageMatch, msg},
    parse::etcdctl::hex_id,
    text::Untrusted,
};

/// Maximum number of members kept. A real cluster has at most seven.
const MAX_MEMBERS: usize = 64;

/// Messages that report a member: at startup for each stored member, later for each added one.
const MEMBER_ADDED: &[MessageId] = &[msg::MEMBER_ADDED, msg::MEMBER_RECOVERED];
/// Messages that report a removal. A start that replays one may log only the last two.
const MEMBER_REMOVED: &[MessageId] =
    &[msg::MEMBER_REMOVED, msg::MEMBER_REMOVED_ALREADY, msg::PEER_REMOVED_UNKNOWN];

/// The start of an election. A vote request to each other voter follows.
const ELECTION: MessageId = msg::RAFT_ELECTION_STARTED;
const VOTE_REQUESTED: MessageId = msg::RAFT_VOTE_ASKED;

/// The state of one member according to one log.
#[derive(Clone, Debug)]
struct MemberRecord {
    urls: Vec<Untrusted>,
    /// Whether it is a member according to the first line about it; `last` is the same for the last
    /// line.
    first: bool,
    last: bool,
    mark: Mark,
}

/// The first and the last election of the log in which a voter was asked for its vote.
#[derive(Clone, Debug)]
struct VoteRequests {
    first: u64,
    last: u64,
    mark: Mark,
}

/// The members that one log mentions, by ID.
#[derive(Clone, Debug, Default)]
pub struct Membership {
    members: BTreeMap<Untrusted, MemberRecord>,
    asked: BTreeMap<Untrusted, VoteRequests>,
    elections: u64,
}

impl Membership {
    /// Whether a message is irrelevant to membership.
    pub(in crate::parse) fn ignores(id: MessageId) -> bool {
        !MEMBER_ADDED.contains(&id)
            && !MEMBER_REMOVED.contains(&id)
            && id != ELECTION
            && id != VOTE_REQUESTED
    }

    /// Records a line.
    pub(in crate::parse) fn note(&mut self, says: &impl MessageMatch, moment: &dyn CurrentLine) {
        let id = says.message().id;
        if id == ELECTION {
            self.elections += 1;
        } else if id == VOTE_REQUESTED {
            let (Some(voter), now) = (says.capture("voter"), self.elections) else { return };
            if let Some((_, asked)) = self.asked.iter_mut().find(|(known, _)| **known == voter) {
                asked.last = now;
            } else if self.asked.len() < MAX_MEMBERS {
                self.asked.insert(
                    voter.into(),
                    VoteRequests { first: now, last: now, mark: moment.mark() },
                );
            }
        } else if MEMBER_REMOVED.contains(&id) || MEMBER_ADDED.contains(&id) {
            self.note_member(says, MEMBER_ADDED.contains(&id), moment);
        }
    }

    fn note_member(&mut self, says: &impl MessageMatch, is_added: bool, moment: &dyn CurrentLine) {
        let Some(id) = says.capture("member").or_else(|| says.capture("peer")) else { return };
        let urls = || {
            let words = says
                .capture("urls")
                .into_iter()
                .flat_map(|urls| urls.split(['[', ']', '"', ',', ' ']));
            words.filter(|word| word.starts_with("http")).map(Untrusted::from).collect::<Vec<_>>()
        };
        let is_full = self.members.len() >= MAX_MEMBERS;
        match self.members.iter_mut().find(|(known, _)| **known == id) {
            Some((_, record)) => {
                record.last = is_added;
                if !is_added {
                    record.mark = moment.mark();
                }
                if record.urls.is_empty() {
                    record.urls = urls();
                }
            }
            None if !is_full => {
                self.members.insert(
                    id.into(),
                    MemberRecord {
                        urls: urls(),
                        first: is_added,
                        last: is_added,
                        mark: moment.mark(),
                    },
                );
            }
            None => {}
        }
    }

    /// Returns all stored lines.
    pub(in crate::parse) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        let asked = self.asked.values_mut().map(|asked| &mut asked.mark);
        self.members.values_mut().map(|record| &mut record.mark).chain(asked)
    }

    /// Corrects the order for a newest-first log, in which the vote requests precede the start of
    /// their election.
    pub(in crate::parse) fn reverse(&mut self) {
        self.members.values_mut().for_each(|record| swap(&mut record.first, &mut record.last));
        for asked in self.asked.values_mut() {
            (asked.first, asked.last) = (self.elections - asked.last, self.elections - asked.first);
        }
    }

    /// Returns the current members, each with its ID, its peer URLs and a line about it.
    pub fn members(&self) -> impl Iterator<Item = (&Untrusted, &[Untrusted], &Mark)> {
        self.members
            .iter()
            .filter(|(_, record)| record.last)
            .map(|(id, told)| (id, told.urls.as_slice(), &told.mark))
    }

    /// Returns the removed members, each with the line that reports the removal.
    pub fn removed(&self) -> impl Iterator<Item = (&Untrusted, &Mark)> {
        self.members.iter().filter(|(_, record)| !record.last).map(|(id, told)| (id, &told.mark))
    }

    /// Returns the line that reports a member's removal, unless it was added again.
    pub fn removal_of(&self, id: u64) -> Option<&Mark> {
        let is_match = |(known, record): &(&Untrusted, &MemberRecord)| {
            !record.last && hex_id(known.raw()) == Some(id)
        };
        self.members.iter().find(is_match).map(|(_, record)| &record.mark)
    }

    /// Returns the first line that reports a member, unless it was removed since.
    pub fn arrival_of(&self, id: u64) -> Option<&Mark> {
        let is_match = |(known, record): &(&Untrusted, &MemberRecord)| {
            record.first && record.last && hex_id(known.raw()) == Some(id)
        };
        self.members.iter().find(is_match).map(|(_, record)| &record.mark)
    }

    /// Returns the other voters according to the last elections. Each election asks all of them.
    pub fn voters(&self) -> impl Iterator<Item = (&Untrusted, &Mark)> {
        let newest = self.asked.values().map(|asked| asked.last).max().unwrap_or_default();
        // A log can end in the middle of an election.
        self.asked
            .iter()
            .filter(move |(_, asked)| asked.last + 1 >= newest)
            .map(|(id, asked)| (id, &asked.mark))
    }

    /// Returns the peer URLs of a member.
    pub fn urls_of(&self, id: &Untrusted) -> &[Untrusted] {
        self.members.get(id).map_or(&[], |record| record.urls.as_slice())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        bundle::Source,
        parse::{log::LogLine, logbook::Logbook},
    };

    fn ids<'a>(ids: impl Iterator<Item = &'a Untrusted>) -> Vec<&'a str> {
        ids.map(Untrusted::raw).collect()
    }

    fn membership(lines: &[&str]) -> Membership {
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
        log.membership.clone()
    }

    #[test]
    fn added_and_not_removed_members_are_listed_in_both_line_orders() {
        let mut lines = vec![
            "2026-12-21 04:58:28.666493 I | etcdserver/membership: added member a1 [http://10.0.0.1:2380] to cluster c1 from store",
            "2026-12-21 04:58:28.666494 I | etcdserver/membership: added member a2 [http://10.0.0.2:2380 http://10.1.0.2:2380] to cluster c1",
            "2026-12-21 04:59:28.666499 I | etcdserver/membership: removed member a1 from cluster c1",
        ];
        let members = membership(&lines);
        assert_eq!(ids(members.members().map(|(id, ..)| id)), ["a2"]);
        assert_eq!(
            ids(members.urls_of(&"a2".into()).iter()),
            ["http://10.0.0.2:2380", "http://10.1.0.2:2380"]
        );
        lines.reverse();
        assert_eq!(ids(membership(&lines).members().map(|(id, ..)| id)), ["a2"]);
    }

    #[test]
    fn voters_come_from_the_last_elections() {
        let election = |second: u32, voters: &[&str]| {
            let at = format!("2026-12-21 04:58:{second:02}.666493 I | raft: a1");
            let asks = voters.iter().map(|voter| {
                format!("{at} [logterm: 1, index: 3] sent MsgVote request to {voter} at term 2")
            });
            std::iter::once(format!("{at} is starting a new election at term 1"))
                .chain(asks)
                .collect::<Vec<_>>()
        };
        let all = [
            election(1, &["a2", "a9"]),
            election(3, &["a2", "a3"]),
            election(5, &["a2", "a3"]),
            election(7, &["a2"]),
        ]
        .concat();
        let mut lines: Vec<&str> = all.iter().map(String::as_str).collect();
        assert_eq!(ids(membership(&lines).voters().map(|(id, _)| id)), ["a2", "a3"]);
        lines.reverse();
        assert_eq!(ids(membership(&lines).voters().map(|(id, _)| id)), ["a2", "a3"]);
    }
}
