//! Starts at which a member found no data and founded a cluster, and the signs that there was one
//! before.

use jiff::{SignedDuration, Timestamp};

use super::content::{self, may_have_v2_keys};
use crate::{
    bundle::Quote,
    catalog::{MessageId, messages::Class, msg},
    facts::{ApiServer, Facts, MemberIndex, MemberLog, address_of, is_local},
    parse::{logbook::Mark, metrics::Metric},
    state::{
        impact::quorum,
        limits::{FOUNDING_SPREAD, MAX_FOUNDING_AGE, MAX_TIME_TO_FIRST_LINE},
    },
    text::Untrusted,
};

/// The ID of a member with etcd's default settings. Debian's package starts one at its
/// installation, before anybody has configured a cluster.
const DEFAULT_MEMBER_ID: &str = "8e9e05c52164694d";

/// Messages of a member that gets its data from a leader.
pub const SNAPSHOT_RECEIVED: [MessageId; 3] =
    [msg::RAFT_RESTORED_SNAPSHOT, msg::SNAP_RECEIVED, msg::SNAP_APPLIED];

/// A recent start with an empty data directory, whose data the member still uses.
#[derive(Clone, Copy, Debug)]
pub struct Founding<'f> {
    /// The member.
    pub member: MemberIndex,
    /// Its log.
    pub log: &'f MemberLog,
    /// The line of the start.
    pub start: &'f Mark,
    /// The time from the start to the end of the evidence.
    pub age: SignedDuration,
}

/// A sign that there was data before a founding.
#[derive(Clone, Copy, Debug)]
pub enum EarlierLife<'f> {
    /// A disk that belongs under the data directory is not mounted.
    MissingMount(&'f Quote),
    /// The host has data of etcd that was written before.
    OtherCopy(&'f Quote),
    /// The member's own log shows that it served before.
    OwnLog(&'f Mark),
    /// An API server served before, which it cannot do without etcd.
    ApiServer(&'f Mark),
}

impl<'f> Founding<'f> {
    /// Returns the earliest founding among the members of the cluster.
    pub fn of(facts: &'f Facts) -> Option<Self> {
        let copies = content::copies(facts);
        let members = copies.iter().filter(|copy| copy.is_member);
        members.filter_map(|copy| copy.founding).max_by_key(|founding| founding.age)
    }

    /// Like [`Self::of`], if no member has a key and at least one is shown to be empty.
    pub fn of_empty_cluster(facts: &'f Facts) -> Option<Self> {
        let copies = content::copies(facts);
        let is_empty = copies.iter().any(|copy| copy.is_empty())
            && copies.iter().all(|copy| !copy.has_writes())
            && !may_have_v2_keys(facts);
        Self::of(facts).filter(|_| is_empty)
    }

    /// Returns a member's founding. `is_empty` says that it has no key now, so that it cannot have
    /// got the data from anywhere since.
    pub(super) fn of_member(facts: &'f Facts, at: MemberIndex, is_empty: bool) -> Option<Self> {
        let (log, start) = last_empty_start(facts, at)?;
        let collected = facts.collected.as_ref().map(|(when, _)| *when);
        let ends = [log.until, collected].into_iter().flatten();
        let age = ends.filter_map(|end| end.difference(&start.when?)).max()?;
        let founding = Self { member: at, log, start, age };
        let has_got_data = || founding.has_joined(facts) || founding.is_undone(facts);
        let is_from_nothing = !founding.was_added(facts) && database_found(log, start).is_none();
        (age <= MAX_FOUNDING_AGE && is_from_nothing && (is_empty || !has_got_data()))
            .then_some(founding)
    }

    /// Returns the time of the start, if the log has year and zone.
    pub fn time(&self) -> Option<Timestamp> {
        self.start.when?.instant()
    }

    /// Returns the signs that the member or its clients had data before, the most useful first.
    pub fn earlier_life(&self, facts: &'f Facts) -> Vec<EarlierLife<'f>> {
        let place = facts.data_place(self.member);
        let mount = place.and_then(|place| place.missing_mount.as_ref());
        let mut signs = Vec::from_iter(mount.map(|it| EarlierLife::MissingMount(&it.quote)));
        if !self.follows_default_member() {
            let copies = place.iter().flat_map(|place| &place.other_copies);
            let is_older = |written| self.time().is_some_and(|start| written <= start);
            let older = copies.filter(|copy| copy.written.is_some_and(is_older));
            signs.extend(older.take(1).map(|copy| EarlierLife::OtherCopy(&copy.quote)));
            signs.extend(self.served_before(facts).map(EarlierLife::OwnLog));
        }
        signs.extend(self.api_server_before(facts));
        signs
    }

    /// Whether it was added to a cluster: it then waits for its peers, and never founds one.
    fn was_added(&self, facts: &Facts) -> bool {
        // Only `member add` gives a member a new ID in the same cluster.
        let has_new_id = self.log.log.ids.len() > 1 && self.log.log.clusters.len() == 1;
        has_new_id || cluster_state(facts, self.log) == Some("existing")
    }

    /// Whether it got the data of a cluster that was there already.
    fn has_joined(&self, facts: &Facts) -> bool {
        let has_received = SNAPSHOT_RECEIVED.into_iter().any(|id| self.has_logged_since(facts, id));
        has_received || cluster_state(facts, self.log).is_none() && self.is_latecomer(facts)
    }

    /// Whether a quorum of other members had been running for a while at its start.
    fn is_latecomer(&self, facts: &Facts) -> bool {
        let Some(start) = self.time() else { return false };
        let limit = (start.as_second() - FOUNDING_SPREAD.as_secs()) as f64;
        let others =
            facts.measured.iter().filter(|it| it.member.is_some_and(|at| at != self.member));
        let starts = others.filter_map(|measured| measured.gauge(Metric::ProcessStartTime));
        let older = starts.filter(|start| *start < limit).count();
        facts.voters().is_some_and(|voters| older >= quorum(voters))
    }

    /// Whether a later start found other data: the old data that came back, or a restored backup.
    fn is_undone(&self, facts: &Facts) -> bool {
        let place = facts.data_place(self.member);
        let created = place.and_then(|place| place.created.as_ref()).map(|known| known.value);
        let has_other_files = created.zip(self.time()).is_some_and(|(created, start)| {
            created.duration_since(start).abs() > MAX_TIME_TO_FIRST_LINE
        });
        self.has_logged_since(facts, msg::MEMBER_RESTARTING)
            && place.is_none_or(|place| place.missing_mount.is_none())
            && (has_other_files || self.log.log.clusters.len() > 1)
    }

    fn has_logged_since(&self, facts: &Facts, id: MessageId) -> bool {
        let mut own = facts.sightings(id).filter(|(log, _)| log.member == Some(self.member));
        own.any(|(_, seen)| self.start.is_before(&seen.last))
    }

    fn follows_default_member(&self) -> bool {
        let ids = &self.log.log.ids;
        ids.len() > 1 && ids.iter().any(|id| id.raw() == DEFAULT_MEMBER_ID)
    }

    /// Returns a line with which the member served before the founding.
    fn served_before(&self, facts: &'f Facts) -> Option<&'f Mark> {
        let own = facts.logs.iter().filter(|log| log.member == Some(self.member));
        // Within a second only the order of lines decides, and excerpts are pasted in any order.
        let is_of_earlier_run = |line: &Mark| {
            line.is_before(self.start)
                && self.start.since(line).is_none_or(|gap| gap.as_secs() != 0)
        };
        let serving = own
            .flat_map(|log| log.log.sightings())
            .filter(|seen| seen.message.class == Class::Serving && is_of_earlier_run(&seen.first));
        Mark::latest(serving.map(|seen| &seen.first))
    }

    /// Returns an API server that served before the founding, and has no other member to ask.
    fn api_server_before(&self, facts: &'f Facts) -> Option<EarlierLife<'f>> {
        let host = facts.member(self.member)?.host.as_ref()?;
        let asks_only_here = |server: &&ApiServer| {
            let mut urls = server.etcd_servers().peekable();
            server.host.as_ref() == Some(host)
                && urls.peek().is_some()
                && urls.all(|url| is_local(address_of(url)))
        };
        let server = facts.api_servers.iter().find(asks_only_here)?;
        let served =
            server.log.first_served.as_deref().filter(|line| line.is_before(self.start))?;
        Some(EarlierLife::ApiServer(served))
    }
}

/// Returns the last start at which a member found no WAL, with its log.
fn last_empty_start(facts: &Facts, at: MemberIndex) -> Option<(&MemberLog, &Mark)> {
    let own = facts.sightings(msg::MEMBER_STARTING_NEW).filter(|(log, _)| log.member == Some(at));
    own.map(|(log, seen)| (log, &seen.last)).reduce(|a, b| if a.1.is_before(b.1) { b } else { a })
}

/// Returns the `--initial-cluster-state` of a log's member.
pub fn cluster_state<'f>(facts: &'f Facts, log: &'f MemberLog) -> Option<&'f str> {
    const STATE: &str = "initial-cluster-state";
    let flag = log.member.and_then(|at| facts.flag_of(at, STATE)).map(Untrusted::raw);
    flag.or_else(|| log.log.start.setup.value(STATE))
}

/// Returns the line where a member without a WAL found its old database. etcd then skips every entry
/// up to the database's index.
pub fn database_found<'f>(log: &'f MemberLog, start: &Mark) -> Option<&'f Mark> {
    let seen = |id: MessageId| log.log.sightings_of(id).next();
    // A later start may have found the old data again, with its WAL.
    let is_of_later_start = |line: &Mark| {
        let mut restarts =
            seen(msg::MEMBER_RESTARTING).into_iter().flat_map(|it| [&it.first, &it.last]);
        restarts.any(|restart| start.is_before(restart) && restart.is_before(line))
    };
    let lines = seen(msg::START_DATABASE_INDEX)?;
    let restored = [&lines.first, &lines.last]
        .into_iter()
        .find(|line| start.is_before(line) && !is_of_later_start(line))?;
    // Container logs escape the record, and copies may add spaces. Only a parsed number counts.
    let line = restored.quote.excerpt().raw().replace(['\\', ' '], "");
    let (_, behind) = line.rsplit_once("\"index\":")?;
    let index: u64 = behind.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?;
    (index > 0).then_some(restored)
}
