//! Tells live records from old ones, and finds the keys that were rewritten most.
//!
//! Records arrive newest first. A key is remembered only while an older record of it must follow,
//! and that record is then known to be old.

use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{DefaultHasher, Hasher},
};

use super::{
    prefixes::{Age, PrefixId, Prefixes, WriterId},
    record::Record,
};
use crate::storage::{
    figures::{Database, Figure, RewrittenKey, Space},
    kubernetes,
};

/// The most keys that are remembered at one time. They take about 28 MiB.
pub(super) const MOST_REMEMBERED_KEYS: usize = 400_000;

/// The number of rewritten keys that get a line.
const LISTED_KEYS: usize = 10;

/// A key and its old records so far. The order of the fields is that of the ranking.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    old_bytes: u64,
    old_revisions: u32,
    newest_revision: i64,
    create_revision: i64,
    prefix: PrefixId,
    writer: Option<WriterId>,
}

/// The sums over the records of the bucket `key`.
pub(super) struct History {
    /// The keys of which an older record must follow, by a hash of their names.
    remembered: BTreeMap<u64, Key>,
    most_keys: usize,
    most_rewritten: BTreeSet<Key>,
    prefixes: Prefixes,
    is_estimate: bool,
    leased_keys: u64,
    encrypted_keys: u64,
    newest_write_unix: Option<i64>,
}

impl History {
    pub(super) fn new(most_keys: usize) -> Self {
        Self {
            remembered: BTreeMap::new(),
            most_keys,
            most_rewritten: BTreeSet::new(),
            prefixes: Prefixes::default(),
            is_estimate: false,
            leased_keys: 0,
            encrypted_keys: 0,
            newest_write_unix: None,
        }
    }

    /// Adds a record that takes `bytes` in a database that was compacted up to `compacted`.
    pub(super) fn add(&mut self, record: Record<'_>, bytes: u64, compacted: i64) {
        let mut hasher = DefaultHasher::new();
        hasher.write(record.key);
        let name = hasher.finish();
        let known = self.remembered.remove(&name);
        let prefix = known.map_or_else(|| self.prefixes.of_key(record.key), |key| key.prefix);
        let object = kubernetes::object(record.key, record.value);
        let writer = object.as_ref().and_then(|object| self.prefixes.note_object(prefix, object));
        let written = object.as_ref().and_then(|object| object.written_unix);
        self.newest_write_unix = self.newest_write_unix.max(written);

        let (newest_revision, create_revision) = (record.revision, record.create_revision);
        let new = Key {
            old_bytes: 0,
            old_revisions: 0,
            newest_revision,
            create_revision,
            prefix,
            writer,
        };
        let mut key = known.unwrap_or(new);
        if known.is_some() || record.is_deletion {
            key.old_bytes += bytes;
            key.old_revisions = key.old_revisions.saturating_add(1);
            self.prefixes.add(prefix, Age::Old, bytes);
            if !record.is_deletion {
                self.prefixes.credit(prefix, Age::Old, writer, bytes);
            }
        } else {
            self.prefixes.add(prefix, Age::Live, bytes);
            self.prefixes.credit(prefix, Age::Live, writer, bytes);
            self.leased_keys += u64::from(record.has_lease);
            self.encrypted_keys += u64::from(object.is_some_and(|object| object.is_encrypted));
        }

        // `snapshot status` counts the records of all revision bumps as one key.
        let has_older = record.key.is_empty()
            || record.revision > compacted && (record.is_deletion || record.version > 1);
        if has_older && self.remembered.len() < self.most_keys {
            self.remembered.insert(name, key);
            return;
        }
        if has_older {
            self.is_estimate = true;
            self.prefixes.expect_unrecognized_old(prefix);
        }
        self.rank(key);
    }

    fn rank(&mut self, key: Key) {
        if key.old_revisions > 0 {
            self.most_rewritten.insert(key);
        }
        if self.most_rewritten.len() > LISTED_KEYS {
            self.most_rewritten.pop_first();
        }
    }

    /// Enters the sums, and returns the lines of the prefixes and of the rewritten keys.
    pub(super) fn finish(mut self, database: &mut Database, space: &mut Space) -> Vec<Figure> {
        for key in std::mem::take(&mut self.remembered).into_values() {
            self.rank(key);
        }
        let prefixes = self.prefixes.lines();
        for prefix in &prefixes {
            database.live_keys += prefix.live_keys;
            space.live_bytes += prefix.live_bytes;
            space.old_revisions += prefix.old_revisions;
            space.old_bytes += prefix.old_bytes;
        }
        database.encrypted_keys = self.encrypted_keys.min(database.live_keys);
        database.newest_write_unix = self.newest_write_unix;
        space.leased_keys = self.leased_keys.min(database.live_keys);
        space.is_estimate |= self.is_estimate;
        let keys = self.most_rewritten.iter().rev().map(|key| RewrittenKey {
            revision: key.newest_revision,
            create_revision: key.create_revision,
            prefix: self.prefixes.name(key.prefix).map(str::to_owned),
            old_revisions: key.old_revisions.into(),
            old_bytes: key.old_bytes,
            writer: self.prefixes.writer_name(key.writer),
        });
        prefixes.into_iter().map(Figure::Prefix).chain(keys.map(Figure::RewrittenKey)).collect()
    }
}
