//! Reads a bbolt database, a member's `db` or a saved snapshot, into figures.
//!
//! The tree is walked once, from the last key to the first, because only that order tells live
//! records from old ones in little memory. Another pass checks the SHA-256 of a snapshot.

mod buckets;
mod free_list;
mod history;
mod meta;
mod node;
mod pages;
mod prefixes;
mod record;
mod snapshot_hash;
mod source;
mod status_hash;
mod tree;

use self::{buckets::Buckets, pages::Pages, source::Source};
use super::{
    ReadAt,
    figures::{DamageKind, Database, FORMAT, Figure, FileKind, Header, Space, Unread},
};

/// Returns the figures of a database. The first is the header, and the only one if the file could
/// not be read to its end.
pub fn read(file: &dyn ReadAt, is_cancelled: &dyn Fn() -> bool) -> Vec<Figure> {
    read_remembering(file, is_cancelled, history::MOST_REMEMBERED_KEYS)
}

/// Does the same as [`read`], with another limit for the keys that are remembered at one time.
pub fn read_remembering(
    file: &dyn ReadAt,
    is_cancelled: &dyn Fn() -> bool,
    most_keys: usize,
) -> Vec<Figure> {
    let (figures, unread) = match read_content(Source { file, is_cancelled }, most_keys) {
        Ok(figures) => (figures, None),
        Err(unread) => (Vec::new(), Some(unread)),
    };
    let kind = FileKind::Database;
    let header = Header { format: FORMAT, kind, bytes: file.size(), packed: None, unread };
    [Figure::EtcdFile(header)].into_iter().chain(figures).collect()
}

fn read_content(source: Source<'_>, most_keys: usize) -> Result<Vec<Figure>, Unread> {
    let meta = match meta::choose(source)? {
        Ok(meta) => meta,
        Err(damage) => return Ok(vec![Figure::Damage(damage)]),
    };
    let mut pages = Pages::new(source, &meta)?;
    if let Some(page) = meta.invalid_page {
        pages.report(DamageKind::OneMetaPage, page);
    }
    let ending = snapshot_hash::check(source, meta.size_bytes())?;
    if ending.is_cut {
        pages.report_cut();
    }
    let with_size_and_hash = |database| Database {
        size_bytes: meta.size_bytes(),
        page_bytes: meta.page_bytes,
        sha256: ending.sha256,
        bytes_behind_hash: ending.bytes_behind_hash,
        ..database
    };
    // A report of a whole host has large bbolt files of other programs, which are of no interest.
    if tree::lacks_bucket(Pages::new(source, &meta)?, &meta, b"key")? {
        let database = Figure::Database(with_size_and_hash(Database::default()));
        return Ok(pages.into_damage().map(Figure::Damage).chain([database]).collect());
    }

    let mut buckets = Buckets::new(most_keys);
    let tree = tree::walk(&mut pages, &meta, &mut buckets)?;
    let free_pages = free_list::check(&mut pages, &meta, tree.is_whole)?;
    for page in buckets.pages_with_bad_records() {
        pages.report(DamageKind::Record, page);
    }

    let contents = buckets.finish(tree.is_whole);
    let database = with_size_and_hash(contents.database);
    let mut space = Space {
        free_bytes: free_pages * meta.page_bytes,
        unused_bytes: tree.unused_bytes,
        ..contents.space
    };
    let named = space.live_bytes + space.old_bytes + space.lease_bytes;
    space.other_bytes =
        database.size_bytes.saturating_sub(named + space.free_bytes + space.unused_bytes);

    let mut figures: Vec<Figure> = pages.into_damage().map(Figure::Damage).collect();
    let is_etcd = database.is_etcd;
    figures.push(Figure::Database(database));
    if is_etcd {
        figures.push(Figure::Space(space));
        figures.extend(contents.details);
    }
    Ok(figures)
}
