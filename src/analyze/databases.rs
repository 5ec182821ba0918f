//! Builds the rows that say what fills each database.

use std::cmp::Reverse;

use crate::{
    diagnosis::{DatabaseRow, PrefixRow, RewrittenKeyRow, SpaceRow},
    facts::Facts,
    parse::api_server::Figure,
    sort::StableSort,
    state::files::{
        contents::{Contents, Filler, contents},
        resources::{MIN_COUNT, ObjectCounts, resource_of},
    },
    storage::figures::{Prefix, RewrittenKey},
    text::Untrusted,
};

/// Maximum number of prefixes and of keys in a row. The readers write fewer.
const MAX_ROWS: usize = 128;

/// Maximum number of resources in a row. A cluster has hundreds, most of them nearly empty.
const MAX_RESOURCES: usize = 20;

/// Returns a row for each sound database or, without one, for the counts of objects.
pub(super) fn rows(facts: &Facts) -> Vec<DatabaseRow> {
    let files = contents(facts);
    if files.is_empty() {
        return Vec::from_iter(ObjectCounts::of(facts).and_then(|counts| counted_row(&counts)));
    }
    files.iter().map(file_row).collect()
}

fn file_row(contents: &Contents<'_>) -> DatabaseRow {
    let (figures, parts, space) = (&contents.file.figures, contents.parts, &contents.space.value);
    let filler = contents.filler();
    let prefix = filler.and_then(|kind| contents.prefix(kind));
    let mut prefixes: Vec<&Prefix> = figures.prefixes.iter().map(|it| &it.value).collect();
    prefixes.stable_sort_by_key(|it| Reverse(it.live_bytes.saturating_add(it.old_bytes)));
    let keys = figures.rewritten_keys.iter().take(MAX_ROWS);
    DatabaseRow {
        path: contents.file.path().into(),
        equal_paths: contents.equal_files.iter().map(|file| file.path().into()).collect(),
        source: "file",
        is_estimate: space.is_estimate,
        bytes: Some(contents.database.size_bytes),
        filled_by: filler.map(Filler::name),
        prefix: prefix.map(Untrusted::from),
        resource: prefix.and_then(resource_of).map(Untrusted::from),
        writer: filler.and_then(|kind| contents.writer(kind)).map(Untrusted::from),
        space: Some(SpaceRow {
            live_bytes: parts.live,
            old_bytes: parts.old,
            free_bytes: parts.free,
            lease_bytes: parts.leases,
            other_bytes: parts.other,
            unused_bytes: space.unused_bytes,
            leases: space.leases,
        }),
        prefixes: prefixes.into_iter().take(MAX_ROWS).map(prefix_row).collect(),
        rewritten_keys: keys.map(|key| key_row(&key.value)).collect(),
    }
}

fn prefix_row(of: &Prefix) -> PrefixRow {
    let writer = if of.old_bytes > of.live_bytes { &of.old_writer } else { &of.live_writer };
    PrefixRow {
        prefix: of.prefix.as_deref().map(Untrusted::from),
        resource: of.prefix.as_deref().and_then(resource_of).map(Untrusted::from),
        live_keys: of.live_keys,
        live_bytes: Some(of.live_bytes),
        old_revisions: Some(of.old_revisions),
        old_bytes: Some(of.old_bytes),
        writer: writer.as_deref().map(Untrusted::from),
    }
}

fn key_row(key: &RewrittenKey) -> RewrittenKeyRow {
    RewrittenKeyRow {
        revision: key.revision,
        create_revision: Some(key.create_revision).filter(|revision| *revision > 0),
        prefix: key.prefix.as_deref().map(Untrusted::from),
        old_revisions: key.old_revisions,
        old_bytes: key.old_bytes,
        writer: key.writer.as_deref().map(Untrusted::from),
    }
}

/// Returns `None` for a cluster with few objects, none of which stand out.
fn counted_row(counts: &ObjectCounts<'_>) -> Option<DatabaseRow> {
    let (main, filler) = (counts.main_resource().map(|(main, _)| main), counts.filler());
    let all = || counts.sample.all(Figure::Objects).filter(|(_, count)| count.value > 0.0);
    let is_large = all().map(|(_, count)| count.value).sum::<f64>() >= MIN_COUNT;
    let first_count = all().next().filter(|_| is_large).map(|(_, count)| &count.quote);
    let line = main.map(|main| main.line).or(first_count)?;
    let mut names: Vec<&str> = all().map(|(name, _)| name).collect();
    names.stable_sort_by_key(|name| {
        Reverse((main.is_some_and(|main| main.resource == *name), counts.objects(name)))
    });
    let row = |name: &str| PrefixRow {
        resource: Some(name.into()),
        live_keys: counts.objects(name),
        live_bytes: counts.stored_bytes(name).map(|bytes| bytes as u64),
        ..PrefixRow::default()
    };
    let main = main.filter(|_| filler != Some(Filler::FreePages));
    Some(DatabaseRow {
        path: line.citation().path().into(),
        source: if counts.is_by_key { "object-counts" } else { "api-server-metrics" },
        is_estimate: true,
        bytes: counts.database_bytes().map(|bytes| bytes as u64),
        filled_by: filler.map(Filler::name),
        resource: main.map(|main| main.resource.into()),
        prefixes: names.into_iter().take(MAX_RESOURCES).map(row).collect(),
        ..DatabaseRow::default()
    })
}
