//! Interprets the entries of etcd's buckets.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::{
    history::History,
    node::ELEMENT_BYTES,
    pages::MOST_NAMED_PAGES,
    record::{Record, parse_revision},
    status_hash::StatusHash,
    tree::{Entry, Visitor},
};
use crate::{
    sort::StableSort,
    storage::{
        digests,
        figures::{Alarm, Database, Figure, Id, Member, Space},
        protobuf,
    },
};

/// The most members, voters, learners and alarms that are kept. A cluster has up to about seven.
const MOST_MEMBERS: usize = 64;

/// The most ids of removed members that are kept.
const MOST_REMOVED: usize = 1024;

/// The most URLs of one kind that are kept of a member.
const MOST_URLS: usize = 6;

/// The longest name or URL that is kept.
const MOST_TEXT_BYTES: usize = 280;

/// The longest JSON of a member or of raft's configuration that is parsed.
const MOST_JSON_BYTES: usize = 64 << 10;

/// The figures that come from the buckets.
pub(super) struct Contents {
    pub(super) database: Database,
    pub(super) space: Space,
    /// Prefixes, rewritten keys, members, alarms and digests.
    pub(super) details: Vec<Figure>,
}

/// Gathers the figures during the walk. That goes backwards, so the compaction marks in `meta` are
/// known before the records in `key` arrive.
pub(super) struct Buckets {
    database: Database,
    space: Space,
    status_hash: StatusHash,
    history: History,
    digests: digests::Builder,
    members: Vec<Member>,
    alarms: Vec<Alarm>,
    bad_pages: BTreeSet<u64>,
}

#[derive(Deserialize)]
struct StoredMember {
    id: u64,
    name: Option<String>,
    #[serde(rename = "peerURLs")]
    peer_urls: Option<Vec<String>>,
    #[serde(rename = "clientURLs")]
    client_urls: Option<Vec<String>>,
    #[serde(rename = "isLearner", default)]
    is_learner: bool,
}

#[derive(Deserialize)]
struct ConfState {
    voters: Option<Vec<u64>>,
    learners: Option<Vec<u64>>,
}

impl Visitor for Buckets {
    fn enters(&mut self, bucket: &[u8]) -> bool {
        self.database.is_etcd |= bucket == b"key";
        true
    }

    fn entry(&mut self, bucket: &[u8], entry: Entry<'_>) {
        let Entry { key, value, page } = entry;
        self.database.entries += 1;
        self.status_hash.prepend(value);
        self.status_hash.prepend(key);
        let bytes = (ELEMENT_BYTES + key.len() + value.len()) as u64;
        let decoded = match bucket {
            b"key" => self.record(key, value, bytes),
            b"lease" => self.lease(value, bytes),
            b"meta" => self.meta(key, value),
            b"members" => self.member(value),
            b"members_removed" => self.removed_member(key),
            b"alarm" => self.alarm(key),
            b"cluster" if key == b"clusterVersion" => {
                version(value).map(|version| self.database.cluster_version = Some(version))
            }
            b"auth" if key == b"authEnabled" => {
                self.database.has_auth = value == [1];
                Some(())
            }
            _ => Some(()),
        };
        if decoded.is_none() && self.bad_pages.len() < MOST_NAMED_PAGES {
            self.bad_pages.insert(page);
        }
    }

    fn unused(&mut self, bucket: &[u8], bytes: u64) {
        if bucket == b"lease" {
            self.space.unused_in_leases_bytes += bytes;
        }
    }

    fn end_of_bucket(&mut self, bucket: &[u8]) {
        self.status_hash.prepend(bucket);
    }
}

// Each method that takes an entry returns `None` if the entry cannot be decoded.
impl Buckets {
    pub(super) fn new(most_keys: usize) -> Self {
        Self {
            database: Database::default(),
            space: Space::default(),
            status_hash: StatusHash::new(),
            history: History::new(most_keys),
            digests: digests::Builder::default(),
            members: Vec::new(),
            alarms: Vec::new(),
            bad_pages: BTreeSet::new(),
        }
    }

    fn record(&mut self, key: &[u8], value: &[u8], bytes: u64) -> Option<()> {
        let (revision, is_deletion) = parse_revision(key)?;
        self.database.last_record_revision = self.database.last_record_revision.max(revision);
        let compacted = self.database.finished_compaction.unwrap_or(0);
        // Only releases from 3.4.34 and 3.5.16 keep a deletion at the mark, and members may differ.
        if !is_deletion || revision > compacted {
            self.digests.add(revision, key, value);
        }
        self.history.add(Record::parse(key, value)?, bytes, compacted);
        Some(())
    }

    fn lease(&mut self, value: &[u8], bytes: u64) -> Option<()> {
        self.space.leases += 1;
        self.space.lease_bytes += bytes;
        let ttl = protobuf::number(value, 2).filter(|&ttl| i64::try_from(ttl).is_ok());
        self.space.longest_ttl_seconds = self.space.longest_ttl_seconds.max(ttl.unwrap_or(0));
        is_message(value).then_some(())
    }

    fn meta(&mut self, key: &[u8], value: &[u8]) -> Option<()> {
        let database = &mut self.database;
        let number = || value.try_into().ok().map(u64::from_be_bytes);
        let mark = || parse_revision(value).map(|(revision, _)| revision);
        match key {
            b"consistent_index" => database.consistent_index = Some(number()?),
            b"term" => database.term = Some(number()?),
            b"scheduledCompactRev" => database.scheduled_compaction = Some(mark()?),
            b"finishedCompactRev" => database.finished_compaction = Some(mark()?),
            b"storageVersion" => database.storage_version = Some(version(value)?),
            b"confState" => {
                let state: ConfState = json(value)?;
                let ids = |ids: Option<Vec<u64>>| {
                    ids.into_iter().flatten().take(MOST_MEMBERS).map(Id).collect()
                };
                (database.voters, database.learners) = (ids(state.voters), ids(state.learners));
            }
            _ => {}
        }
        Some(())
    }

    fn member(&mut self, value: &[u8]) -> Option<()> {
        let stored: StoredMember = json(value)?;
        let is_kept = |text: &String| {
            (1..=MOST_TEXT_BYTES).contains(&text.len()) && !text.contains(char::is_control)
        };
        let urls = |urls: Option<Vec<String>>| {
            urls.into_iter().flatten().filter(is_kept).take(MOST_URLS).collect()
        };
        if self.members.len() < MOST_MEMBERS {
            self.members.push(Member {
                id: Id(stored.id),
                name: stored.name.filter(is_kept),
                peer_urls: urls(stored.peer_urls),
                client_urls: urls(stored.client_urls),
                is_learner: stored.is_learner,
            });
        }
        Some(())
    }

    fn removed_member(&mut self, key: &[u8]) -> Option<()> {
        let id = u64::from_str_radix(str::from_utf8(key).ok()?, 16).ok()?;
        if self.database.removed.len() < MOST_REMOVED {
            self.database.removed.push(Id(id));
        }
        Some(())
    }

    fn alarm(&mut self, key: &[u8]) -> Option<()> {
        is_message(key).then_some(())?;
        let alarm = match protobuf::number(key, 2).unwrap_or(0) {
            // Kind 0 is NONE, which has no effect.
            0 => return Some(()),
            1 => "NOSPACE".to_owned(),
            2 => "CORRUPT".to_owned(),
            other => other.to_string(),
        };
        if self.alarms.len() < MOST_MEMBERS {
            self.alarms.push(Alarm { member: Id(protobuf::number(key, 1).unwrap_or(0)), alarm });
        }
        Some(())
    }

    /// Returns pages with entries that cannot be decoded. Another program's buckets may have etcd's
    /// names and a different content.
    pub(super) fn pages_with_bad_records(&self) -> impl Iterator<Item = u64> {
        self.bad_pages.iter().copied().filter(|_| self.database.is_etcd)
    }

    /// Returns the figures. Hashes of a tree that is not whole would mislead, and are left out.
    pub(super) fn finish(self, is_tree_whole: bool) -> Contents {
        let Self { mut database, mut space, mut members, alarms, .. } = self;
        let marks = database.scheduled_compaction.max(database.finished_compaction);
        database.revision = database.last_record_revision.max(marks.unwrap_or(0)).max(1);
        database.status_hash = is_tree_whole.then(|| self.status_hash.finish());
        database.removed.stable_sort();
        members.stable_sort_by_key(|member| member.id);
        space.is_estimate = !is_tree_whole;

        let mut details = self.history.finish(&mut database, &mut space);
        details.extend(members.into_iter().map(Figure::Member));
        details.extend(alarms.into_iter().rev().map(Figure::Alarm));
        if is_tree_whole {
            details.extend(self.digests.finish().into_iter().map(Figure::RecordDigests));
        }
        Contents { database, space, details }
    }
}

fn is_message(bytes: &[u8]) -> bool {
    protobuf::fields(bytes).all(|field| field.is_ok())
}

fn json<'v, T: Deserialize<'v>>(value: &'v [u8]) -> Option<T> {
    (value.len() <= MOST_JSON_BYTES).then(|| serde_json::from_slice(value).ok())?
}

/// Returns a version such as `3.5.0`.
fn version(value: &[u8]) -> Option<String> {
    let text = str::from_utf8(value).ok().filter(|text| text.len() <= 32)?;
    let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || ".-+".contains(letter);
    let is_version = text.starts_with(|first: char| first.is_ascii_digit());
    (is_version && text.chars().all(is_allowed)).then(|| text.to_owned())
}
