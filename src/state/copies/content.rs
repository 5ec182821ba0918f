//! The data of a single member, and its comparison with that of another.

use super::founding::Founding;
use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, Known, MemberIndex, REVISION_TOLERANCE},
    parse::{logbook::Mark, metrics::Metric},
    state::files::{
        cluster::{MemberFiles, Role, StoredCluster},
        members::{Condition, Fault},
    },
};

/// The revision of a key space that was never written to (`mvcc.NewStore`, 3.0 to 3.7).
const FIRST_REVISION: i64 = 1;

/// Refusals of a start that etcd prints only if it finds no WAL.
const REFUSALS_WITHOUT_WAL: [MessageId; 2] =
    [msg::START_ALREADY_BOOTSTRAPPED, msg::START_MEMBER_COUNT];

/// The state of a member's data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    /// The member runs, and has told its revision or its raft index.
    Live,
    /// The member is stopped, and its files or its last start show how far it got.
    Stored,
    /// Its database is damaged or missing, so no cluster can be rebuilt from it.
    Damaged,
    /// The data directory is gone or has no raft log.
    Absent,
    /// The evidence shows nothing of it.
    Unknown,
}

/// The data of one member.
#[derive(Clone, Debug)]
pub struct DataCopy<'f> {
    /// The member.
    pub member: MemberIndex,
    /// Whether it belongs to the cluster, or may.
    pub is_member: bool,
    /// The state of its data directory.
    pub content: Content,
    /// The ID of the cluster that the data belongs to.
    pub cluster: Option<u64>,
    /// Its revision.
    pub revision: Option<Known<i64>>,
    /// The raft index that it has applied, or the end of its raft log if it is stopped.
    pub index: Option<u64>,
    /// Whether its stored database was compared with those of the others, and none differs.
    has_same_records: bool,
    /// The recent start at which its data began from nothing.
    pub founding: Option<Founding<'f>>,
}

/// The data of another member, compared with a member's own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The other member has all of it.
    Covers,
    /// The other member has fewer revisions than a lag explains.
    Lacks,
    /// The other member has another history: other hashes, or more revisions than a lead explains.
    Differs,
    /// The other member belongs to another cluster.
    Foreign,
    /// The evidence shows none of these.
    Unknown,
}

impl Relation {
    /// Whether the other member is shown to lack some of the writes.
    pub fn lacks_writes(self) -> bool {
        matches!(self, Self::Lacks | Self::Differs | Self::Foreign)
    }
}

/// Returns one copy for each member. A recreated member can have two entries with one key, and the
/// evidence of both is about one host.
pub(super) fn copies(facts: &Facts) -> Vec<DataCopy<'_>> {
    let stored = StoredCluster::of(facts);
    let entries: Vec<MemberIndex> = (0..facts.members.len()).collect();
    let by_key = entries.chunk_by(|a, b| facts.key(*a) == facts.key(*b));
    by_key.filter_map(|entries| DataCopy::of(facts, entries, &stored)).collect()
}

impl<'f> DataCopy<'f> {
    fn of(facts: &'f Facts, entries: &[MemberIndex], stored: &StoredCluster<'f>) -> Option<Self> {
        let is_listed = |at: &&MemberIndex| facts.member(**at).is_some_and(|it| it.expected);
        let mut copy = Self {
            member: *entries.iter().find(is_listed).or(entries.first())?,
            is_member: entries.iter().any(|at| !facts.is_non_member(*at)),
            content: Content::Unknown,
            cluster: None,
            revision: None,
            index: None,
            has_same_records: false,
            founding: None,
        };
        let is_own = |files: &&MemberFiles<'f>| {
            files.role != Role::Copy && files.dir.member.is_some_and(|at| entries.contains(&at))
        };
        copy.read_answers(facts, entries);
        if copy.content == Content::Unknown {
            match stored.members.iter().find(is_own) {
                Some(files) => copy.read_files(files, stored),
                None => copy.read_last_start(facts, entries),
            }
            if entries.iter().any(|at| has_no_raft_log(facts, *at)) && !copy.has_writes() {
                copy.content = Content::Absent;
            }
        }
        copy.cluster = copy.cluster.or_else(|| logged_cluster(facts, entries));
        let is_empty = copy.is_empty();
        copy.founding = entries.iter().find_map(|at| Founding::of_member(facts, *at, is_empty));
        Some(copy)
    }

    /// Takes the status, or else the metrics. These are read later, so they also replace a status
    /// from just before the first write.
    fn read_answers(&mut self, facts: &Facts, entries: &[MemberIndex]) {
        let statuses = facts.statuses.iter().filter(|(at, _)| entries.contains(at));
        let newest =
            statuses.map(|(_, it)| it).max_by_key(|it| (it.value.revision, it.value.index));
        if let Some(Known { value: status, quote }) = newest {
            self.cluster = status.cluster_id;
            self.revision = status.revision.map(|value| Known { value, quote: quote.clone() });
            self.index = status.applied.or(status.index);
        }
        let mut measured = facts.measured.iter();
        let own = measured.find(|it| it.member.is_some_and(|at| entries.contains(&at)));
        if !self.has_writes()
            && let Some(sample) = own.and_then(|it| it.last())
            && let Some((revision, quote)) = sample.gauge(Metric::Revision)
            && self.revision_number() < Some(revision as i64)
        {
            self.revision = Some(Known { value: revision as i64, quote: quote.clone() });
            self.index = sample.gauge(Metric::Applied).map(|(index, _)| index as u64);
        }
        if self.revision.is_some() || self.index.is_some() {
            self.content = Content::Live;
        }
    }

    fn read_files(&mut self, files: &MemberFiles<'_>, stored: &StoredCluster<'_>) {
        let agreeing = stored.comparison.as_ref().filter(|it| it.difference.is_none());
        self.has_same_records = agreeing.is_some_and(|it| it.has_compared(files.dir));
        let database = files.dir.sound_database();
        self.content = match files.condition {
            Condition::Damaged(Fault::DbDamaged | Fault::DbMissing, _) => Content::Damaged,
            _ => Content::Stored,
        };
        self.cluster = files.dir.cluster().map(|id| id.0);
        self.revision =
            database.map(|it| Known { value: it.value.revision, quote: it.quote.clone() });
        self.index = Some(files.dir.committed()).filter(|index| *index > 0);
    }

    fn read_last_start(&mut self, facts: &Facts, entries: &[MemberIndex]) {
        let ends = entries.iter().filter_map(|at| facts.progress_of(*at)).filter(|it| it.is_end);
        self.index = ends.map(|progress| progress.index).max();
        self.content = match self.index {
            Some(0) => Content::Absent,
            Some(_) => Content::Stored,
            None => Content::Unknown,
        };
    }

    /// Returns its revision without the line.
    pub fn revision_number(&self) -> Option<i64> {
        self.revision.as_ref().map(|known| known.value)
    }

    /// Whether no key was ever written to it.
    pub fn is_empty(&self) -> bool {
        self.revision_number() == Some(FIRST_REVISION)
    }

    /// Whether keys were written to it.
    pub fn has_writes(&self) -> bool {
        self.revision_number() > Some(FIRST_REVISION)
    }

    /// Whether a cluster can run on it, for all that the evidence shows.
    pub fn is_usable(&self) -> bool {
        !matches!(self.content, Content::Absent | Content::Damaged)
    }

    /// Whether it is shown to hold no key. The keys of the v2 API have no revision, and the WAL of a
    /// stopped member can have writes that its database lacks.
    pub fn holds_nothing(&self, facts: &Facts) -> bool {
        self.content == Content::Absent
            || self.content == Content::Live && self.is_empty() && !may_have_v2_keys(facts)
    }

    /// Compares the data of another member with this one.
    pub fn relation(&self, other: &Self, facts: &Facts) -> Relation {
        let is_one_cluster = self.cluster.zip(other.cluster).map(|(own, theirs)| own == theirs);
        if is_one_cluster == Some(false) {
            Relation::Foreign
        } else if self.outruns(other) || self.is_beyond_quorum_of(other, facts) {
            Relation::Lacks
        } else if other.outruns(self) || self.has_same_hash(other, facts) == Some(false) {
            Relation::Differs
        } else if is_one_cluster.is_some()
            && self.is_within(other, facts)
            && self.shares_history(other, facts)
        {
            Relation::Covers
        } else {
            Relation::Unknown
        }
    }

    /// Whether it leads by more revisions than raft entries. An entry adds at most one revision.
    fn outruns(&self, other: &Self) -> bool {
        let Some((own, theirs)) = self.revision_number().zip(other.revision_number()) else {
            return false;
        };
        let entries = match self.index.zip(other.index) {
            Some((own, theirs)) => own.saturating_sub(theirs),
            None => return false,
        };
        // A stopped member's revision is that of its database, which can lag behind its index.
        let is_exact = other.content == Content::Live;
        let tolerance = if other.is_empty() { 0 } else { REVISION_TOLERANCE };
        is_exact && own > theirs && own.abs_diff(theirs) > entries.saturating_add(tolerance)
    }

    /// Whether it has more than a member that serves. A quorum has every committed
    /// entry, unless it has lost its history.
    fn is_beyond_quorum_of(&self, other: &Self, facts: &Facts) -> bool {
        let has_more_revisions =
            other.revision.is_some() && self.revision_number() > other.revision_number();
        // A raft log can end with a few entries that were never committed.
        let has_more_entries = self
            .index
            .zip(other.index)
            .is_some_and(|(own, theirs)| own > theirs.saturating_add(REVISION_TOLERANCE));
        let is_ahead = match self.content {
            // Members that run are asked one after the other, so only a wide lead counts.
            Content::Live => {
                other.is_empty()
                    && self.revision_number() > Some(FIRST_REVISION + REVISION_TOLERANCE as i64)
            }
            _ => has_more_revisions || has_more_entries,
        };
        is_ahead && facts.serves(other.member)
    }

    /// Whether the two have the same hash, if they were asked for one at the same revision.
    fn has_same_hash(&self, other: &Self, facts: &Facts) -> Option<bool> {
        facts.comparable_hashes().iter().find_map(|group| {
            let of = |copy: &Self| {
                let own = group.iter().find(|it| facts.key(it.member) == facts.key(copy.member));
                own.map(|it| it.hash)
            };
            Some(of(self)? == of(other)?)
        })
    }

    /// Whether a member of the same cluster has got at least as far. Members that both serve were
    /// asked one after the other, and a quorum has what the later one shows.
    fn is_within(&self, other: &Self, facts: &Facts) -> bool {
        let Some((own, theirs)) = self.index.zip(other.index) else { return false };
        match self.revision_number().zip(other.revision_number()) {
            Some(_) if facts.serves(self.member) && facts.serves(other.member) => true,
            Some((revision, their_revision)) => own <= theirs && revision <= their_revision,
            // Health checks alone raise the index of an empty cluster.
            None => own <= theirs && other.has_writes(),
        }
    }

    /// Whether the two are shown to have one history. Equal IDs do not show it: a cluster that is
    /// founded again gets the same ones, and its clients can fill it beyond the old revision.
    fn shares_history(&self, other: &Self, facts: &Facts) -> bool {
        let is_level = self.revision.is_some()
            && self.revision_number() == other.revision_number()
            && self.index == other.index;
        is_level
            || self.has_same_hash(other, facts) == Some(true)
            || self.has_same_records && other.has_same_records
            || self.content != Content::Live && other.has_run_since_start_of(self, facts)
    }

    /// Whether its process is older than the last start at which another member reached a quorum.
    fn has_run_since_start_of(&self, other: &Self, facts: &Facts) -> bool {
        let published = facts.sightings(msg::SERVING_PUBLISHED);
        let theirs = published.filter(|(log, _)| log.member == Some(other.member));
        let line = Mark::latest(theirs.map(|(_, seen)| &seen.last));
        let measured = facts.measured.iter().find(|it| it.member == Some(self.member));
        let started = measured.and_then(|it| it.gauge(Metric::ProcessStartTime));
        let times = started.zip(line.and_then(|line| line.when?.instant()));
        times.is_some_and(|(started, published)| started as i64 <= published.as_second())
    }
}

/// Whether clients may keep keys in the v2 API, which is on by default up to 3.3.
pub(super) fn may_have_v2_keys(facts: &Facts) -> bool {
    facts.is_api_2()
        || facts.has_older([3, 4, 0])
        || !facts.patroni.is_empty()
        || facts.flags.iter().any(|(_, flags)| flags.value.is_on("enable-v2"))
}

/// Whether a member's data directory is gone, or its last start found no WAL and was refused.
fn has_no_raft_log(facts: &Facts, at: MemberIndex) -> bool {
    let mut refusals = REFUSALS_WITHOUT_WAL.into_iter().flat_map(|id| facts.sightings(id));
    facts.lacks_data_dir(at).is_some()
        || refusals.any(|(log, seen)| {
            log.member == Some(at) && facts.recovery_after(log, &seen.last).is_none()
        })
}

/// Returns the cluster ID in a member's logs, if they have only one.
fn logged_cluster(facts: &Facts, entries: &[MemberIndex]) -> Option<u64> {
    let own = facts.logs.iter().filter(|log| log.member.is_some_and(|at| entries.contains(&at)));
    let mut ids = own.flat_map(|log| &log.log.clusters);
    let first = ids.next()?;
    ids.all(|other| other == first).then(|| u64::from_str_radix(first.raw(), 16).ok())?
}
