//! Walks bbolt's tree from the last key to the first, and passes over damaged nodes.
//!
//! Free pages keep their headers and old data, so only the walk shows which pages hold records.

use super::{
    meta::Meta,
    node::{Content, Node},
    pages::{Fault, Pages},
    source::u64_at,
};
use crate::storage::figures::{DamageKind, Unread};

/// The most levels of branches and nested buckets. The tree of a large etcd has about six.
const MOST_LEVELS: usize = 64;

/// The most bytes of the nodes from the root to a leaf. A leaf holds up to four large values, and
/// etcd warns of a `--max-request-bytes` above 10 MiB.
const MOST_HELD_BYTES: u64 = 64 << 20;

/// The largest buffer that is kept for the next node.
const MOST_SPARE_BYTES: usize = 1 << 20;

/// The length of a bucket's root and sequence, which an inline leaf follows.
const BUCKET_HEADER_BYTES: usize = 16;

/// An entry of a top-level bucket.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry<'n> {
    pub(super) key: &'n [u8],
    /// Empty for a nested bucket, as in bbolt's `ForEach`.
    pub(super) value: &'n [u8],
    /// The page that holds it.
    pub(super) page: u64,
}

/// Receives the top-level buckets and their entries, both in descending order.
pub(super) trait Visitor {
    /// Whether the pages of a top-level bucket are to be read.
    fn enters(&mut self, bucket: &[u8]) -> bool;

    fn entry(&mut self, _bucket: &[u8], _entry: Entry<'_>) {}

    /// Receives the room without data in one node of a bucket.
    fn unused(&mut self, _bucket: &[u8], _bytes: u64) {}

    /// Follows the entries of a bucket.
    fn end_of_bucket(&mut self, _bucket: &[u8]) {}
}

/// The result of a walk.
#[derive(Clone, Copy, Debug)]
pub(super) struct Tree {
    /// Whether no node was damaged or missing.
    pub(super) is_whole: bool,
    /// The room without data in all nodes.
    pub(super) unused_bytes: u64,
}

/// The bucket to which a node belongs.
#[derive(Clone, Copy)]
enum Owner<'n> {
    Root,
    TopLevel(&'n [u8]),
    /// etcd nests no buckets. If a file has some, their pages are checked and counted as used.
    Nested,
}

/// The place of a node in the tree.
#[derive(Clone, Copy)]
struct Position<'n> {
    owner: Owner<'n>,
    /// The page that points to the node.
    parent: u64,
    /// The lowest key that the node may hold. The root of a bucket has none.
    lowest: Option<&'n [u8]>,
    /// The key below which all its keys must lie.
    limit: Option<&'n [u8]>,
    level: usize,
    /// The size of the nodes above it.
    held_bytes: u64,
}

struct Walk<'w, 'f> {
    pages: &'w mut Pages<'f>,
    visitor: &'w mut dyn Visitor,
    spare_buffers: Vec<Vec<u8>>,
    tree: Tree,
}

/// Gives all entries that can be reached to `visitor`, and reports damaged nodes to `pages`.
pub(super) fn walk(
    pages: &mut Pages<'_>,
    meta: &Meta,
    visitor: &mut dyn Visitor,
) -> Result<Tree, Unread> {
    let tree = Tree { is_whole: true, unused_bytes: 0 };
    let mut walk = Walk { pages, visitor, spare_buffers: Vec::new(), tree };
    let (owner, parent) = (Owner::Root, meta.page);
    let top = Position { owner, parent, lowest: None, limit: None, level: 0, held_bytes: 0 };
    walk.page(meta.root, top)?;
    Ok(walk.tree)
}

/// Whether the root is sound and has no bucket of this name. Only the root's pages are read.
pub(super) fn lacks_bucket(mut pages: Pages<'_>, meta: &Meta, name: &[u8]) -> Result<bool, Unread> {
    let mut search = Search { name, is_found: false };
    Ok(walk(&mut pages, meta, &mut search)?.is_whole && !search.is_found)
}

struct Search<'n> {
    name: &'n [u8],
    is_found: bool,
}

impl Visitor for Search<'_> {
    fn enters(&mut self, bucket: &[u8]) -> bool {
        self.is_found |= bucket == self.name;
        false
    }
}

impl Walk<'_, '_> {
    fn report(&mut self, page: u64) {
        self.tree.is_whole = false;
        self.pages.report(DamageKind::Page, page);
    }

    fn page(&mut self, id: u64, at: Position<'_>) -> Result<(), Unread> {
        if !self.pages.is_data_page(id) || at.level > MOST_LEVELS {
            self.report(at.parent);
            return Ok(());
        }
        let mut buffer = self.spare_buffers.pop().unwrap_or_default();
        match Node::read(self.pages, id, &mut buffer, MOST_HELD_BYTES - at.held_bytes) {
            Ok(node) if fits(node, at) => {
                let allocated = node.allocated_bytes(self.pages.page_bytes);
                let unused = allocated - node.used_bytes();
                self.tree.unused_bytes += unused;
                if let Owner::TopLevel(bucket) = at.owner {
                    self.visitor.unused(bucket, unused);
                }
                self.elements(node, id, Position { held_bytes: at.held_bytes + allocated, ..at })?;
            }
            Ok(_) | Err(Fault::Damaged) => self.report(id),
            Err(Fault::Missing) => self.tree.is_whole = false,
            Err(Fault::Unread(unread)) => return Err(unread),
        }
        if buffer.len() <= MOST_SPARE_BYTES {
            self.spare_buffers.push(buffer);
        }
        Ok(())
    }

    fn elements(&mut self, node: Node<'_>, page: u64, at: Position<'_>) -> Result<(), Unread> {
        let mut below = Position { parent: page, level: at.level + 1, ..at };
        for (key, content) in (0..node.count()).rev().filter_map(|index| node.element(index)) {
            match (content, at.owner) {
                (Content::Child(child), _) => {
                    self.page(child, Position { lowest: Some(key), ..below })?;
                    below.limit = Some(key);
                }
                (Content::Bucket(value), Owner::Root) => {
                    if self.visitor.enters(key) {
                        self.bucket(value, Position { owner: Owner::TopLevel(key), ..below })?;
                        self.visitor.end_of_bucket(key);
                    }
                }
                (Content::Bucket(value), owner) => {
                    self.bucket(value, Position { owner: Owner::Nested, ..below })?;
                    if let Owner::TopLevel(bucket) = owner {
                        self.visitor.entry(bucket, Entry { key, value: &[], page });
                    }
                }
                (Content::Value(value), Owner::TopLevel(bucket)) => {
                    self.visitor.entry(bucket, Entry { key, value, page });
                }
                (Content::Value(_), Owner::Root) => self.report(page),
                (Content::Value(_), Owner::Nested) => {}
            }
        }
        Ok(())
    }

    fn bucket(&mut self, value: &[u8], at: Position<'_>) -> Result<(), Unread> {
        let at = Position { lowest: None, limit: None, ..at };
        let inline = value.get(BUCKET_HEADER_BYTES..).and_then(Node::inline);
        match (u64_at(value, 0), inline) {
            (Some(0), Some(leaf)) if at.level <= MOST_LEVELS && fits(leaf, at) => {
                self.elements(leaf, at.parent, at)
            }
            (Some(root @ 1..), _) => self.page(root, at),
            _ => {
                self.report(at.parent);
                Ok(())
            }
        }
    }
}

/// Whether the keys of a node ascend, and lie within the bounds that its parents set.
fn fits(node: Node<'_>, at: Position<'_>) -> bool {
    let mut limit = at.limit;
    for index in (0..node.count()).rev() {
        match node.element(index) {
            Some((key, _)) if limit.is_none_or(|limit| key < limit) => limit = Some(key),
            _ => return false,
        }
    }
    // bbolt removes a leaf that becomes empty, unless it is the root of its bucket.
    at.lowest.is_none_or(|lowest| node.count() > 0 && limit.is_some_and(|first| lowest <= first))
}
