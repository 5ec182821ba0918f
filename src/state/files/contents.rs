//! Decides what fills a database, from its figures.

use std::{cmp::Reverse, collections::BTreeSet};

use crate::{
    facts::{DataFile, Facts, FileRole},
    parse::{etcdctl::Quoted, metrics::Metric},
    sort::StableSort,
    storage::figures::{Database, Id, Prefix, RewrittenKey, SnapshotHash, Space},
};

/// Maximum number of databases that are described, and of equal ones that are listed for each.
const MAX_DATABASES: usize = 16;

/// Databases of one cluster are equal if their parts differ by at most this share of their size.
/// Members write the same records, but each has its own free pages.
const EQUAL_WITHIN: f64 = 0.1;

/// A file shows a member's present state if their sizes differ by at most this share. It is our own
/// limit: it allows for the minutes between a snapshot and a collection, but not for a
/// defragmentation.
const PRESENT_WITHIN: f64 = 0.25;

/// The kinds of content that can fill a database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filler {
    /// The newest records of keys that exist.
    LiveKeys,
    /// Records that a compaction removes.
    OldRevisions,
    /// Pages that a defragmentation removes.
    FreePages,
    /// The records of leases.
    Leases,
}

impl Filler {
    /// Returns its name in JSON and on pages.
    pub fn name(self) -> &'static str {
        match self {
            Self::LiveKeys => "live-keys",
            Self::OldRevisions => "old-revisions",
            Self::FreePages => "free-pages",
            Self::Leases => "leases",
        }
    }
}

/// The bytes of a database by their cause. Each part includes the unused room that it causes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Parts {
    /// The live keys.
    pub live: u64,
    /// The old revisions.
    pub old: u64,
    /// The free pages.
    pub free: u64,
    /// The leases.
    pub leases: u64,
    /// Page headers, branch pages and the other buckets.
    pub other: u64,
}

impl Parts {
    fn of(space: &Space) -> Self {
        let in_leases = space.unused_in_leases_bytes.min(space.unused_bytes);
        let beside_records = space.unused_bytes - in_leases;
        let records = space.live_bytes.saturating_add(space.old_bytes);
        // Records are appended, and leave their pages at least half full. More room than that was
        // left by a compaction, and a defragmentation removes it.
        let of_records = beside_records.min(records);
        let of_old = u128::from(of_records) * u128::from(space.old_bytes);
        let of_old = of_old.checked_div(records.into()).and_then(|it| u64::try_from(it).ok());
        let of_old = of_old.unwrap_or_default().min(of_records);
        Self {
            live: space.live_bytes.saturating_add(of_records - of_old),
            old: space.old_bytes.saturating_add(of_old),
            free: space.free_bytes.saturating_add(beside_records - of_records),
            leases: space.lease_bytes.saturating_add(in_leases),
            other: space.other_bytes,
        }
    }

    /// Returns the bytes of one kind.
    pub fn bytes(&self, filler: Filler) -> u64 {
        match filler {
            Filler::LiveKeys => self.live,
            Filler::OldRevisions => self.old,
            Filler::FreePages => self.free,
            Filler::Leases => self.leases,
        }
    }

    /// Returns the largest of some kinds, unless bbolt's own structures are larger, as they are in
    /// an empty database.
    fn largest(&self, kinds: &[Filler]) -> Option<Filler> {
        let largest = kinds.iter().copied().max_by_key(|kind| self.bytes(*kind))?;
        (self.bytes(largest) > self.other).then_some(largest)
    }
}

/// The contents of a database that was read completely and has no damage.
#[derive(Clone, Debug)]
pub struct Contents<'f> {
    /// The file.
    pub file: &'f DataFile,
    /// Further files of the same cluster with the same contents.
    pub equal_files: Vec<&'f DataFile>,
    /// Its size and state.
    pub database: &'f Database,
    /// The use of its pages.
    pub space: &'f Quoted<Space>,
    /// Its bytes by their cause.
    pub parts: Parts,
}

impl<'f> Contents<'f> {
    /// Returns `None` for a file whose counts may lack keys or include changed ones.
    fn of(file: &'f DataFile) -> Option<Self> {
        let figures = &*file.figures;
        let (database, space) = (&figures.database.as_ref()?.value, figures.space.as_ref()?);
        let is_sound = file.is_read()
            && figures.damage.is_empty()
            && database.sha256 != SnapshotHash::Wrong
            && database.size_bytes > 0;
        let parts = Parts::of(&space.value);
        is_sound.then_some(Self { file, equal_files: Vec::new(), database, space, parts })
    }

    /// Returns the kind that takes up most room.
    pub fn filler(&self) -> Option<Filler> {
        use Filler::{FreePages, Leases, LiveKeys, OldRevisions};
        self.parts.largest(&[Leases, FreePages, OldRevisions, LiveKeys])
    }

    /// Returns the kind that takes up most of the room that is not free.
    pub fn filler_in_use(&self) -> Option<Filler> {
        self.parts.largest(&[Filler::Leases, Filler::OldRevisions, Filler::LiveKeys])
    }

    /// Returns the share of the database that some bytes are, from 0 to 1.
    pub fn share(&self, bytes: u64) -> f64 {
        (bytes as f64 / self.database.size_bytes as f64).min(1.0)
    }

    /// Returns the bytes that a compaction and a defragmentation would free.
    pub fn reclaimable_bytes(&self) -> u64 {
        self.parts.old.saturating_add(self.parts.free).min(self.database.size_bytes)
    }

    /// Returns the prefix that has more than half of the live keys' or the old revisions' bytes.
    pub fn main_prefix(&self, filler: Filler) -> Option<&'f Quoted<Prefix>> {
        let space = &self.space.value;
        let has_most = |prefix: &Prefix| match filler {
            Filler::LiveKeys => prefix.live_bytes > space.live_bytes / 2,
            Filler::OldRevisions => prefix.old_bytes > space.old_bytes / 2,
            Filler::FreePages | Filler::Leases => false,
        };
        let mut prefixes = self.file.figures.prefixes.iter();
        prefixes.find(|it| it.value.prefix.is_some() && has_most(&it.value))
    }

    /// Returns the name of the main prefix.
    pub fn prefix(&self, filler: Filler) -> Option<&'f str> {
        self.main_prefix(filler)?.value.prefix.as_deref()
    }

    /// Returns the program that wrote most of the main prefix.
    pub fn writer(&self, filler: Filler) -> Option<&'f str> {
        let prefix = &self.main_prefix(filler)?.value;
        match filler {
            Filler::LiveKeys => prefix.live_writer.as_deref(),
            _ => prefix.old_writer.as_deref(),
        }
    }

    /// Returns the key that has more than half of the old revisions' bytes.
    pub fn most_rewritten_key(&self) -> Option<&'f Quoted<RewrittenKey>> {
        let mut keys = self.file.figures.rewritten_keys.iter();
        keys.find(|key| key.value.old_bytes > self.space.value.old_bytes / 2)
    }

    /// Whether an API server wrote it, also with a prefix of its own.
    pub fn is_of_kubernetes(&self) -> bool {
        let mut prefixes = self.file.figures.prefixes.iter().flat_map(|it| &it.value.prefix);
        self.database.newest_write_unix.is_some()
            || self.database.encrypted_keys > 0
            || prefixes.any(|prefix| super::resources::below_root(prefix).is_some())
    }

    /// Whether it stores the alarm NOSPACE.
    pub fn has_quota_alarm(&self) -> bool {
        self.file.figures.alarms.iter().any(|alarm| alarm.value.alarm == "NOSPACE")
    }

    /// Whether it can stand for the database of the members in the other evidence. A backup of last
    /// week or of another cluster must not choose today's cure.
    pub fn is_present(&self, facts: &Facts) -> bool {
        let own = self.member_ids();
        let mut known = facts.members.iter().filter_map(|member| member.id).peekable();
        if !own.is_empty() && known.peek().is_some() && !known.any(|id| own.contains(&Id(id))) {
            return false;
        }
        let size = self.database.size_bytes as f64;
        let mut sizes = member_sizes(facts).peekable();
        match sizes.peek() {
            Some(_) => sizes.any(|other| (other - size).abs() <= other * PRESENT_WITHIN),
            None => self.file.role == FileRole::Database || self.has_quota_alarm(),
        }
    }

    fn member_ids(&self) -> BTreeSet<Id> {
        self.file.figures.members.iter().map(|member| member.value.id).collect()
    }

    fn is_equal(&self, other: &Self) -> bool {
        let answer = |it: &Self| it.filler().map(|kind| (kind, it.prefix(kind), it.writer(kind)));
        let is_near = |kind| {
            self.share(self.parts.bytes(kind).abs_diff(other.parts.bytes(kind))) <= EQUAL_WITHIN
        };
        answer(self) == answer(other)
            && [Filler::LiveKeys, Filler::OldRevisions, Filler::FreePages, Filler::Leases]
                .into_iter()
                .all(is_near)
            && self.member_ids() == other.member_ids()
    }
}

/// Yields the sizes that members report for their databases.
pub fn member_sizes(facts: &Facts) -> impl Iterator<Item = f64> {
    let measured = facts.measured.iter().filter_map(|of| of.gauge(Metric::DbTotalSize));
    let listed = facts.statuses.iter().filter_map(|(_, status)| status.value.db_size);
    measured.chain(listed.map(|size| size.bytes as f64)).filter(|bytes| *bytes > 0.0)
}

/// Yields etcd's databases in the evidence, also the damaged ones.
pub fn database_files(facts: &Facts) -> impl Iterator<Item = &DataFile> {
    facts.files.iter().filter(|file| {
        matches!(file.role, FileRole::Backup | FileRole::Database)
            && file.figures.database.as_ref().is_some_and(|database| database.value.is_etcd)
    })
}

/// Returns the contents of the sound databases, with equal ones joined. The first is the one to
/// report: the largest that shows the present state, or else the newest.
pub fn contents(facts: &Facts) -> Vec<Contents<'_>> {
    let mut all: Vec<Contents<'_>> = database_files(facts).filter_map(Contents::of).collect();
    all.stable_sort_by_cached_key(|it| {
        let size = it.database.size_bytes;
        let present_size = it.is_present(facts).then_some(size);
        (Reverse((present_size, it.database.revision, size)), it.file.path())
    });
    let mut distinct: Vec<Contents<'_>> = Vec::new();
    for next in all {
        let has_room = distinct.len() < MAX_DATABASES;
        match distinct.iter_mut().find(|known| known.is_equal(&next)) {
            Some(known) if known.equal_files.len() < MAX_DATABASES => {
                known.equal_files.push(next.file);
            }
            None if has_room => distinct.push(next),
            _ => {}
        }
    }
    distinct
}

/// Returns the contents of the database that the members have now, if a file shows them.
pub fn present_contents(facts: &Facts) -> Option<Contents<'_>> {
    contents(facts).into_iter().next().filter(|first| first.is_present(facts))
}
