//! Writes bbolt files with etcd's buckets. It shares no code with the reader, and streams, so that
//! a benchmark can write gigabytes.

use std::io::{Cursor, Seek, SeekFrom, Write};

use sha2::{Digest, Sha256};

/// A key and its value.
pub(crate) type Entry = (Vec<u8>, Vec<u8>);

/// Writes pages one behind the other, and the meta pages last.
pub(crate) struct Writer<W> {
    out: W,
    page_bytes: usize,
    /// The id of the next page.
    pub(crate) next_page: u64,
    /// The names and values of the top-level buckets.
    buckets: Vec<Entry>,
    /// The page that the meta pages name as the list of free pages.
    pub(crate) free_list: u64,
}

impl<W: Write + Seek> Writer<W> {
    pub(crate) fn new(mut out: W, page_bytes: usize) -> Self {
        out.write_all(&vec![0; 2 * page_bytes]).expect("room for the meta pages");
        Self { out, page_bytes, next_page: 2, buckets: Vec::new(), free_list: u64::MAX }
    }

    /// Writes a page of any type with its overflow pages, and returns its id.
    pub(crate) fn page(&mut self, kind: u16, count: usize, body: &[u8]) -> u64 {
        let (id, pages) = (self.next_page, (16 + body.len()).div_ceil(self.page_bytes));
        let mut bytes = [&header(id, kind, count, pages - 1), body].concat();
        bytes.resize(pages * self.page_bytes, 0);
        self.out.write_all(&bytes).expect("a page can be written");
        self.next_page += pages as u64;
        id
    }

    pub(crate) fn leaf(&mut self, entries: &[Entry]) -> u64 {
        self.page(2, entries.len(), &leaf_body(entries, 0))
    }

    pub(crate) fn branch(&mut self, children: &[(Vec<u8>, u64)]) -> u64 {
        let (mut table, mut keys) = (Vec::new(), Vec::<u8>::new());
        for (index, (key, child)) in children.iter().enumerate() {
            let position = (children.len() - index) * 16 + keys.len();
            table.extend([position, key.len()].map(|it| (it as u32).to_le_bytes()).concat());
            table.extend(child.to_le_bytes());
            keys.extend(key);
        }
        self.page(1, children.len(), &[table, keys].concat())
    }

    /// Writes a tree of ascending entries and returns its root. As in bbolt, a leaf is full at 90%
    /// of a page, but has at least two entries.
    pub(crate) fn tree(&mut self, entries: impl IntoIterator<Item = Entry>) -> u64 {
        let (mut level, mut leaf, mut bytes) = (Vec::new(), Vec::<Entry>::new(), 16);
        let first_key = |leaf: &[Entry]| leaf.first().map(|it| it.0.clone()).unwrap_or_default();
        for entry in entries {
            let size = 16 + entry.0.len() + entry.1.len();
            if leaf.len() >= 2 && bytes + size > self.page_bytes * 9 / 10 {
                level.push((first_key(&leaf), self.leaf(&leaf)));
                (leaf, bytes) = (Vec::new(), 16);
            }
            leaf.push(entry);
            bytes += size;
        }
        level.push((first_key(&leaf), self.leaf(&leaf)));
        while level.len() > 1 {
            let groups = level.chunks(self.page_bytes / 40);
            level =
                groups.filter_map(|it| Some((it.first()?.0.clone(), self.branch(it)))).collect();
        }
        level.first().expect("a root").1
    }

    /// Adds a bucket whose tree begins at `root`.
    pub(crate) fn bucket(&mut self, name: &str, root: u64) {
        self.buckets.push((name.into(), [root, 0].map(u64::to_le_bytes).concat()));
    }

    /// Adds a bucket that has its entries in its own value.
    pub(crate) fn inline_bucket(&mut self, name: &str, entries: &[Entry]) {
        let value = [vec![0; 16], header(0, 2, entries.len(), 0), leaf_body(entries, 0)].concat();
        self.buckets.push((name.into(), value));
    }

    /// Adds the bucket `meta` of a database that was compacted up to `revision`.
    pub(crate) fn compacted_at(&mut self, revision: i64) {
        let marks = ["finishedCompactRev", "scheduledCompactRev"];
        self.inline_bucket("meta", &marks.map(|name| (name.into(), revision_key(revision))));
    }

    /// Writes the root as the last page, and then the meta pages.
    pub(crate) fn finish(mut self) -> W {
        self.buckets.sort();
        let root = self.page(2, self.buckets.len(), &leaf_body(&self.buckets, 1));
        for id in 0..2 {
            let start = [0xED0C_DAED, 2, self.page_bytes as u32, 0].map(u32::to_le_bytes);
            let rest = [root, 0, self.free_list, self.next_page, 8 - id, 0].map(u64::to_le_bytes);
            let mut page = [header(id, 4, 0, 0), start.concat(), rest.concat()].concat();
            seal_meta(&mut page);
            self.out.seek(SeekFrom::Start(id * self.page_bytes as u64)).expect("a meta page");
            self.out.write_all(&page).expect("a meta page can be written");
        }
        self.out
    }
}

/// Returns the database that `fill` writes.
pub(crate) fn database(
    page_bytes: usize,
    fill: impl FnOnce(&mut Writer<Cursor<Vec<u8>>>),
) -> Vec<u8> {
    let mut writer = Writer::new(Cursor::new(Vec::new()), page_bytes);
    fill(&mut writer);
    writer.finish().into_inner()
}

/// Appends the SHA-256, as `snapshot save` does.
pub(crate) fn with_hash(mut database: Vec<u8>) -> Vec<u8> {
    database.extend(Sha256::digest(&database));
    database
}

/// Gives the meta page at the start of `page` the checksum of its fields.
pub(crate) fn seal_meta(page: &mut [u8]) {
    let (fields, rest) = page.split_at_mut(72);
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(1_099_511_628_211);
    let checksum = fields.iter().skip(16).fold(14_695_981_039_346_656_037, step);
    rest.split_at_mut(8).0.copy_from_slice(&checksum.to_le_bytes());
}

fn header(id: u64, kind: u16, count: usize, overflow: usize) -> Vec<u8> {
    let rest = u64::from(kind) | (count as u64) << 16 | (overflow as u64) << 32;
    [id, rest].map(u64::to_le_bytes).concat()
}

fn leaf_body(entries: &[Entry], flags: usize) -> Vec<u8> {
    let (mut table, mut data) = (Vec::new(), Vec::new());
    for (index, (key, value)) in entries.iter().enumerate() {
        let position = (entries.len() - index) * 16 + data.len();
        let fields = [flags, position, key.len(), value.len()];
        table.extend(fields.map(|it| (it as u32).to_le_bytes()).as_flattened());
        data.extend_from_slice(key);
        data.extend_from_slice(value);
    }
    [table, data].concat()
}

fn varint(mut number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
    bytes
}

/// Returns a protobuf field with an integer.
pub(crate) fn number_field(field: u64, number: u64) -> Vec<u8> {
    [varint(field << 3), varint(number)].concat()
}

/// Returns a protobuf field with bytes.
pub(crate) fn bytes_field(field: u64, bytes: &[u8]) -> Vec<u8> {
    [&varint(field << 3 | 2), &varint(bytes.len() as u64), bytes].concat()
}

pub(crate) fn revision_key(revision: i64) -> Vec<u8> {
    [&revision.to_be_bytes()[..], b"_", &[0; 8]].concat()
}

/// Returns the entry of the bucket `key` for the `version`th write of a key.
pub(crate) fn put(revision: i64, key: &[u8], version: u64, value: &[u8]) -> Entry {
    let numbers = [number_field(3, revision as u64), number_field(4, version)].concat();
    (revision_key(revision), [bytes_field(1, key), numbers, bytes_field(5, value)].concat())
}

/// Returns the entry of the bucket `key` for a deletion.
pub(crate) fn deletion(revision: i64, key: &[u8]) -> Entry {
    ([revision_key(revision), b"t".into()].concat(), bytes_field(1, key))
}

/// Returns an object as the API server stores it, with managers and their Unix times.
pub(crate) fn kubernetes_object(managers: &[(&str, u64)], data: &[u8]) -> Vec<u8> {
    let entries = managers.iter().map(|(name, time)| {
        let entry = [bytes_field(1, name.as_bytes()), bytes_field(4, &number_field(1, *time))];
        bytes_field(17, &entry.concat())
    });
    let metadata = [bytes_field(1, b"hidden"), entries.collect::<Vec<_>>().concat()].concat();
    let object = [bytes_field(1, &metadata), bytes_field(2, data)].concat();
    [b"k8s\0".into(), bytes_field(1, &bytes_field(1, b"v1")), bytes_field(2, &object)].concat()
}
