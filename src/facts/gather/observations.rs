//! Reduces the members' answers and stops to observations of one form.

use super::{
    MemberFact,
    questions::{Origin, Question, Questions},
};
use crate::{
    address::{address_of, is_local},
    bundle::Quote,
    catalog::{MessageId, msg},
    facts::{Facts, Health, HealthAnswer, MemberIndex, TypedCommand},
    parse::{etcdctl::Status, log::When},
    sort::StableSort,
};

/// The state of a member in one observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Seen {
    /// It passed a health check.
    Healthy,
    /// Its status has a leader.
    WithLeader,
    /// Its status does not show whether it has a leader, as in the tables of 3.3.
    Running,
    /// It answered that it has no leader.
    Leaderless,
    /// It refused the connection, or did not even give its status.
    Gone,
    /// It failed a health check in another way.
    Unhealthy,
    /// Its log or its host shows that it stopped.
    Stopped,
}

impl Seen {
    pub(super) const ALL: [Self; 7] = [
        Self::Healthy,
        Self::WithLeader,
        Self::Running,
        Self::Leaderless,
        Self::Gone,
        Self::Unhealthy,
        Self::Stopped,
    ];

    /// Whether this shows a working cluster.
    pub(super) fn is_good(self) -> bool {
        matches!(self, Self::Healthy | Self::WithLeader)
    }

    pub(super) fn is_bad(self) -> bool {
        !self.is_good() && self != Self::Running
    }
}

/// The place of an observation in the facts.
#[derive(Clone, Copy)]
pub(super) enum Record<'f> {
    /// An index into [`Facts::health`].
    Health(usize, &'f HealthAnswer),
    /// An index into [`Facts::statuses`].
    Status(usize, &'f Status),
    /// The end of the member's process.
    Stop {
        /// The last term in its log.
        term: Option<u64>,
        /// Whether the place of the line in its text says when it was true.
        is_in_sequence: bool,
    },
}

/// One observation of a member.
pub(super) struct Observation<'f> {
    pub(super) member: MemberIndex,
    pub(super) seen: Seen,
    pub(super) record: Record<'f>,
    pub(super) quote: &'f Quote,
    pub(super) when: Option<When>,
    /// The member on whose host the command ran.
    pub(super) asker: Option<MemberIndex>,
    pub(super) origin: Option<Origin<'f>>,
    /// The number of the table or list that it is a row of.
    pub(super) output: usize,
    /// The number of the run of outputs in which nothing was asked twice.
    pub(super) moment: usize,
}

impl Observation<'_> {
    pub(super) fn path(&self) -> &str {
        self.quote.citation().path()
    }

    pub(super) fn line(&self) -> u64 {
        self.quote.citation().line()
    }

    pub(super) fn question(&self) -> Question {
        self.origin.map_or(Question::Other, |origin| origin.question)
    }

    pub(super) fn status(&self) -> Option<&Status> {
        match self.record {
            Record::Status(_, status) => Some(status),
            _ => None,
        }
    }

    pub(super) fn answer(&self) -> Option<&HealthAnswer> {
        match self.record {
            Record::Health(_, answer) => Some(answer),
            _ => None,
        }
    }

    /// The host and port that were asked.
    pub(super) fn address(&self) -> Option<&str> {
        Some(address_of(self.origin?.endpoint?.raw()))
    }

    /// The command, as it was typed or run.
    pub(super) fn command(&self) -> Option<&str> {
        Some(self.origin?.command.command.as_ref()?.raw())
    }

    /// Whether both asked the same address, as far as that is known.
    pub(super) fn is_at_address_of(&self, other: &Self) -> bool {
        self.address().zip(other.address()).is_none_or(|(own, theirs)| own == theirs)
    }

    /// Whether two statuses come from one process or its successor. A clone has the same ID at
    /// another address, and a member of another cluster has another ID at the same host.
    pub(super) fn is_from_same_server(&self, other: &Self) -> bool {
        let Some((own, theirs)) = self.status().zip(other.status()) else { return false };
        let is_loopback = |row: &Self| row.address().is_some_and(is_local);
        own.member_id == theirs.member_id
            && own.cluster_id.zip(theirs.cluster_id).is_none_or(|(own, theirs)| own == theirs)
            && (self.is_at_address_of(other) || is_loopback(self) || is_loopback(other))
    }

    /// Whether this failure differs from a successful request only in the member's state, and not
    /// in the address, the certificates or the login.
    pub(super) fn was_asked_like(&self, success: &Self) -> bool {
        const CREDENTIALS: &[&str] = &["--cert", "--cacert", "--ca-file", "--user", "https://"];
        let lacks = |(own, theirs): (&str, &str)| {
            CREDENTIALS.iter().any(|option| theirs.contains(option) && !own.contains(option))
        };
        let reason = self.answer().and_then(HealthAnswer::reason);
        self.is_at_address_of(success)
            && !reason.is_some_and(|reason| reason.is_of_credentials())
            && !self.command().zip(success.command()).is_some_and(lacks)
    }
}

/// Returns all observations, sorted by text and line. Outputs and moments are not numbered yet.
pub(super) fn observations<'f>(
    facts: &'f Facts,
    about: &'f [(MemberIndex, MemberFact)],
    questions: &'f Questions,
) -> Vec<Observation<'f>> {
    let new = |member, seen, record, quote: &'f Quote| {
        let origin = questions.origin(quote);
        let command = origin.map(|origin| origin.command);
        Observation {
            member,
            seen,
            record,
            quote,
            when: command.and_then(|command| command.started),
            asker: command.and_then(|command| facts.member_on(command.host.as_ref()?)),
            origin,
            output: 0,
            moment: 0,
        }
    };
    let mut all = Vec::new();
    for (at, answer) in facts.health.iter().enumerate() {
        let seen = seen_in_answer(answer, questions);
        all.push(new(answer.member, seen, Record::Health(at, answer), &answer.quote));
    }
    for (at, (member, status)) in facts.statuses.iter().enumerate() {
        let seen = seen_in_status(&status.value);
        all.push(new(*member, seen, Record::Status(at, &status.value), &status.quote));
    }
    if all.is_empty() {
        return all;
    }
    for member in 0..facts.members.len() {
        if let Some((log, stop)) =
            facts.last_stop(member).filter(|(_, s)| ends_server(s.message.id))
        {
            let quote = &stop.last.quote;
            let record = Record::Stop {
                term: log.log.raft.elections().map(|(term, _)| term).max(),
                is_in_sequence: command_before(facts, quote).is_none_or(shows_end_of_log),
            };
            all.push(Observation {
                when: stop.last.when,
                ..new(member, Seen::Stopped, record, quote)
            });
        }
        if let Some(quote) = stop_on_host(facts, about, member) {
            let record = Record::Stop { term: None, is_in_sequence: true };
            all.push(new(member, Seen::Stopped, record, quote));
        }
    }
    // A member with two URLs is healthy if one of them is, so the good answer of a line comes last.
    all.stable_sort_by(|a, b| (a.path(), a.line(), b.seen).cmp(&(b.path(), b.line(), a.seen)));
    all
}

fn seen_in_answer(answer: &HealthAnswer, questions: &Questions) -> Seen {
    let is_status = questions.origin(&answer.quote).is_some_and(|o| o.question == Question::Status);
    match answer.health {
        Health::Healthy => Seen::Healthy,
        _ if answer.has_no_leader() => Seen::Leaderless,
        _ if answer.is_refused() || is_status && !answer.is_answer() => Seen::Gone,
        _ => Seen::Unhealthy,
    }
}

fn seen_in_status(status: &Status) -> Seen {
    match status.has_leader {
        Some(false) => Seen::Leaderless,
        Some(true) => Seen::WithLeader,
        // The applied index and the column for `no leader` both came with 3.4.
        None if status.applied.is_some() => Seen::WithLeader,
        None => Seen::Running,
    }
}

/// Whether a fatal message ends the process that serves. A second process fails on the ports or the
/// locks of the first, which keeps running.
fn ends_server(id: MessageId) -> bool {
    ![msg::START_PORT_IN_USE, msg::START_LISTENER_FAILED, msg::WAL_LOCKED].contains(&id)
}

/// Returns the command that printed a line of a terminal session.
fn command_before<'f>(facts: &'f Facts, line: &Quote) -> Option<&'f TypedCommand> {
    let before = facts.typed_commands.iter().filter(|typed| {
        let (own, theirs) = (typed.quote.citation(), line.citation());
        own.path() == theirs.path() && own.line() < theirs.line()
    });
    before.max_by_key(|typed| typed.quote.citation().line())
}

/// Whether a command prints a log up to the present. A search also finds stops that are long over.
fn shows_end_of_log(typed: &TypedCommand) -> bool {
    const SELECTORS: &[&str] =
        &["grep", "awk", "sed ", "head", "--until", "--previous", " -p", " -b -", " -U "];
    !SELECTORS.iter().any(|selector| typed.command.raw().contains(selector))
}

/// Returns the last line of a terminal session that shows no etcd on a member's host, unless the
/// same command or a later one shows it running. Lists of containers include those that ended.
fn stop_on_host<'f>(
    facts: &Facts,
    about: &'f [(MemberIndex, MemberFact)],
    member: MemberIndex,
) -> Option<&'f Quote> {
    let own = || about.iter().filter(|(of, _)| *of == member).map(|(_, fact)| fact);
    let stop = own().rev().find_map(|fact| match fact {
        MemberFact::NotRunning(quote) => Some(quote),
        _ => None,
    })?;
    let typed = command_before(facts, stop)?.quote.citation();
    let is_later_run = |fact: &MemberFact| match fact {
        MemberFact::Runs(quote) => {
            quote.citation().path() == typed.path() && quote.citation().line() > typed.line()
        }
        _ => false,
    };
    (!own().any(is_later_run)).then_some(stop)
}
