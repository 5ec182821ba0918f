//! One event of the story, before repeats are folded.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};

use super::sorting::sort_large;
use crate::{
    bundle::Citation,
    catalog::MessageId,
    diagnosis::{Importance, StoryKind},
    facts::{Facts, MemberIndex},
    state::clients::Effect,
    text::Untrusted,
};

/// The member or host that an event concerns.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Who {
    /// A member.
    Member(MemberIndex),
    /// A host without a member, or an id that no known member has.
    Named(Untrusted),
    /// The writer of a log that names neither member nor host, or the whole cluster.
    Unknown,
}

impl Who {
    pub(super) fn of_id(id: u64, facts: &Facts) -> Self {
        let unnamed = || Self::Named(format!("{id:x}").into());
        facts.member_by_any_id(id).map_or_else(unnamed, Self::Member)
    }

    /// Returns the member if it is known, or else the only member on the host, or else the host.
    pub(super) fn of(member: Option<MemberIndex>, host: Option<&Untrusted>, facts: &Facts) -> Self {
        let member = member.or_else(|| facts.only_member_on(host?)).map(Self::Member);
        member.or_else(|| host.cloned().map(Self::Named)).unwrap_or(Self::Unknown)
    }

    /// Returns the name by which reports call it.
    pub fn key(&self, facts: &Facts) -> Option<Untrusted> {
        match self {
            Self::Member(at) => Some(facts.key(*at)),
            Self::Named(name) => Some(name.clone()),
            Self::Unknown => None,
        }
    }
}

/// The part of an event that its kind does not tell.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    /// The kind tells all.
    None,
    /// The logged message.
    Message(MessageId),
    /// A fatal message without a date. The event has the time of an earlier line.
    Undated(MessageId),
    /// The signal that ended the process, as systemd prints it.
    Signal(Untrusted),
    /// The exit status, as systemd prints it.
    Status(Untrusted),
    /// No line shows the end of the process that ran before.
    EndNotLogged,
    /// The host began to shut down.
    Shutdown,
    /// The line is the first after a boot, which may have been much earlier.
    AfterBoot,
    /// The line is the last before a boot.
    BeforeBoot,
    /// The member started without data.
    NoData,
    /// The member started with `--force-new-cluster`.
    Forced,
    /// The term of an election.
    Term(u64),
    /// The leader that a member learned of.
    Leader(Who),
    /// The name of an alarm, a job or a client.
    Name(Untrusted),
    /// The effect on a known client.
    Client(Effect),
    /// The kind of an episode in a time series, by its name in JSON.
    Series(&'static str),
}

/// An event, or lines of one kind that follow each other closely.
#[derive(Clone, Debug)]
pub struct Happening {
    /// The kind.
    pub kind: StoryKind,
    /// The member to which it happened.
    pub who: Who,
    /// The other members that logged it, the earliest first.
    pub seen_by: Vec<Who>,
    /// The beginning.
    pub from: Timestamp,
    /// The end, or the last sign of it.
    pub until: Timestamp,
    /// The number of events, or of lines for a kind that consists of complaints.
    pub count: u64,
    /// The duration of the slowest operation, or of a loss whose end is logged.
    pub longest: Option<Duration>,
    /// The part that the kind does not tell.
    pub detail: Detail,
    /// The first line, then the worst and the last one; never empty.
    pub lines: Vec<Citation>,
    /// How much it matters.
    pub importance: Importance,
    /// The longest stretch within which the times of single lines were not kept.
    pub blur: SignedDuration,
}

impl Happening {
    pub(super) fn at(kind: StoryKind, who: Who, at: Timestamp, line: &Citation) -> Self {
        Self::citing(kind, who, at, &[line])
    }

    pub(super) fn citing(kind: StoryKind, who: Who, at: Timestamp, lines: &[&Citation]) -> Self {
        Self {
            kind,
            who,
            seen_by: Vec::new(),
            from: at,
            until: at,
            count: 1,
            longest: None,
            detail: Detail::None,
            lines: lines.iter().copied().cloned().collect(),
            importance: super::importance::of_kind(kind),
            blur: SignedDuration::ZERO,
        }
    }

    pub(super) fn with(self, detail: Detail) -> Self {
        Self { detail, ..self }
    }

    /// Makes a happening of the facts `from` refer to the members of the facts `to`.
    pub fn move_to(&mut self, to: &Facts, from: &Facts) {
        let leader = if let Detail::Leader(who) = &mut self.detail { Some(who) } else { None };
        for who in self.seen_by.iter_mut().chain([&mut self.who]).chain(leader) {
            if let Who::Member(at) = *who {
                let same = from.member(at).and_then(|member| to.same_member(member));
                *who = same.map_or_else(|| Who::Named(from.key(at)), Who::Member);
            }
        }
    }

    /// Whether the times of its lines are less exact than the story prints them.
    pub fn is_coarse(&self) -> bool {
        self.blur > SignedDuration::from_secs(1)
    }

    /// Returns the time from the beginning to the end.
    pub fn length(&self) -> SignedDuration {
        self.until.duration_since(self.from)
    }

    /// Returns the line of the slowest operation, or else an early one.
    pub fn worst_line(&self) -> Option<&Citation> {
        self.lines.get(1).or(self.lines.first())
    }

    /// Adds the time and the lines of a later part of the same event.
    pub(super) fn extend(&mut self, later: &Self) {
        if let Some((last, worst)) = later.lines.last().zip(later.worst_line()) {
            self.reach((later.until, last), (later.longest, worst));
        }
        self.importance = self.importance.max(later.importance);
        self.blur = self.blur.max(later.blur);
        later.seen_by.iter().for_each(|who| self.add_witness(who));
    }

    /// Takes a later end and a longer duration, each with its line.
    pub(super) fn reach(
        &mut self,
        (until, last): (Timestamp, &Citation),
        (longest, worst): (Option<Duration>, &Citation),
    ) {
        if self.lines.len() != 3 {
            let own = [self.lines.first(), self.worst_line(), self.lines.last()];
            self.lines = own.into_iter().flatten().cloned().collect();
        }
        let [_, own_worst, own_last] = self.lines.as_mut_slice() else { return };
        if longest > self.longest {
            (self.longest, *own_worst) = (longest, worst.clone());
        }
        if until >= self.until {
            (self.until, *own_last) = (until, last.clone());
        }
    }

    pub(super) fn add_witness(&mut self, who: &Who) {
        if *who != self.who && *who != Who::Unknown && !self.seen_by.contains(who) {
            self.seen_by.push(who.clone());
        }
    }
}

/// Joins the happenings of the same kind, member and detail that are at most `gap` apart. `count`
/// gives the count of two joined ones.
pub(super) fn joined(
    mut all: Vec<Happening>,
    gap: SignedDuration,
    count: fn(u64, u64) -> u64,
) -> Vec<Happening> {
    fn sort_of(it: &Happening) -> (StoryKind, &Who, &Detail) {
        (it.kind, &it.who, &it.detail)
    }
    sort_large(&mut all, |a, b| (sort_of(a), a.from).cmp(&(sort_of(b), b.from)));
    all.dedup_by(|next, kept| {
        let is_same = sort_of(next) == sort_of(kept) && next.from.duration_since(kept.until) <= gap;
        if is_same {
            kept.extend(next);
            kept.count = count(kept.count, next.count);
        }
        is_same
    });
    all
}
