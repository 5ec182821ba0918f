//! Each member's heartbeat interval and election timeout, from flags, configuration and logs.

use std::{collections::BTreeMap, time::Duration};

use crate::{
    bundle::Quote,
    facts::{Facts, Known, MemberIndex, members::identity::MemberRef},
    parse::config::cmdline::Origin,
};

/// etcd's defaults (`embed/config.go` of all versions since 2.1: TickMs 100, ElectionMs 1000).
pub const DEFAULT_HEARTBEAT: Duration = Duration::from_millis(100);
/// See [`DEFAULT_HEARTBEAT`].
pub const DEFAULT_ELECTION: Duration = Duration::from_millis(1000);

/// The raft timing configured for one member.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Timing {
    /// The heartbeat interval.
    pub heartbeat: Option<Known<Duration>>,
    /// The election timeout.
    pub election: Option<Known<Duration>>,
}

impl Timing {
    /// Whether neither is known.
    fn is_empty(&self) -> bool {
        self.heartbeat.is_none() && self.election.is_none()
    }

    /// Sets the values that are still unknown.
    fn fill(&mut self, heartbeat: Option<(Duration, Quote)>, election: Option<(Duration, Quote)>) {
        let known = |(value, quote)| Known { value, quote };
        self.heartbeat = self.heartbeat.take().or(heartbeat.map(known));
        self.election = self.election.take().or(election.map(known));
    }
}

/// Collects timings. The first source for a member wins, and its running process takes precedence
/// over its log.
#[derive(Debug, Default)]
pub(in crate::facts) struct Timings {
    by_flags: BTreeMap<Option<MemberRef>, Timing>,
    /// The timings from command lines logged at startup, with the log's path.
    by_starts: BTreeMap<Option<MemberRef>, (String, Timing)>,
}

impl Timings {
    pub(in crate::facts) fn enter(
        &mut self,
        member: Option<MemberRef>,
        heartbeat: Option<Duration>,
        election: Option<Duration>,
        quote: &Quote,
    ) {
        if heartbeat.is_none() && election.is_none() {
            return;
        }
        let with = |value: Option<Duration>| value.map(|value| (value, quote.clone()));
        self.by_flags.entry(member).or_default().fill(with(heartbeat), with(election));
    }

    /// Records the timing of a logged start. Flags can change between starts, so the last start in
    /// a log wins. The newest log must be entered first.
    pub(in crate::facts) fn enter_start(
        &mut self,
        member: Option<MemberRef>,
        heartbeat: Option<Duration>,
        election: Option<Duration>,
        quote: &Quote,
    ) {
        let with = |value: Option<Duration>| value.map(|value| (value, quote.clone()));
        let mut timing = Timing::default();
        timing.fill(with(heartbeat), with(election));
        let is_newer = |old: &(String, Timing)| old.0 == quote.citation().path();
        if self.by_starts.get(&member).is_none_or(is_newer) {
            self.by_starts.insert(member, (quote.citation().path().to_owned(), timing));
        }
    }

    /// Returns the timings by member, falling back to logs where flags are missing.
    pub(in crate::facts) fn close(
        self,
        facts: &Facts,
        place: impl Fn(MemberRef) -> MemberIndex,
    ) -> BTreeMap<Option<MemberIndex>, Timing> {
        let mut all: BTreeMap<Option<MemberIndex>, Timing> = BTreeMap::new();
        let both = |known: Option<Known<Duration>>| known.map(|known| (known.value, known.quote));
        for (member, timing) in self.by_flags {
            all.entry(member.map(&place))
                .or_default()
                .fill(both(timing.heartbeat), both(timing.election));
        }
        for log in &facts.logs {
            let start = log.log.start.clone();
            all.entry(log.member).or_default().fill(start.heartbeat, start.election);
        }
        for (member, (_, timing)) in self.by_starts {
            all.entry(member.map(&place))
                .or_default()
                .fill(both(timing.heartbeat), both(timing.election));
        }
        assume_defaults(facts, &mut all);
        all.retain(|_, timing| !timing.is_empty());
        all
    }
}

/// Sets the default election timeout for members whose published command line lacks the flag that
/// another member has. Members are set up alike, so these do not get it from their environment.
fn assume_defaults(facts: &Facts, all: &mut BTreeMap<Option<MemberIndex>, Timing>) {
    if facts.flags.iter().all(|(_, flags)| flags.value.election.is_none()) {
        return;
    }
    for (at, Known { value: flags, quote }) in &facts.flags {
        let is_whole = flags.name.is_some() && flags.value("config-file").is_none();
        if flags.origin == Origin::Vars && is_whole {
            all.entry(*at).or_default().fill(None, Some((DEFAULT_ELECTION, quote.clone())));
        }
    }
}

impl Facts {
    /// Returns a member's timing, or `None` if the evidence lacks its flags, configuration and
    /// startup lines.
    pub fn timing_of(&self, member: Option<MemberIndex>) -> Option<&Timing> {
        self.timings.get(&member)
    }

    /// Returns a member's election timeout, or the default if it is unknown.
    pub fn election_of(&self, member: Option<MemberIndex>) -> Duration {
        self.timing_of(member)
            .and_then(|timing| timing.election.as_ref())
            .map_or(DEFAULT_ELECTION, |known| known.value)
    }
}
