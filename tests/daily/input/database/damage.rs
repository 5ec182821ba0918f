//! Damaged pages are named and passed over, and what cannot be read is not called damaged.

use std::{cell::Cell, io};

use etcd_triage::storage::{
    ReadAt, database,
    figures::{
        DamageKind::{self, BothMetaPages, Cut, FreeList, OneMetaPage, Page, Record},
        Unread,
    },
};
use proptest::prelude::*;

use super::{Read, all, puts, read, seeded, with_records};
use crate::bbolt::{self, revision_key, seal_meta, with_hash};

const PAGE: usize = 4096;

/// Returns a database of 50 keys, whose pages 2 to 6 are leaves of ten records each.
fn sound() -> Vec<u8> {
    with_records(PAGE, &puts(50), 0)
}

fn changed(mut bytes: Vec<u8>, offset: usize, new: &[u8]) -> Vec<u8> {
    bytes.splice(offset..offset + new.len(), new.iter().copied());
    bytes
}

/// Changes a field of both meta pages, and keeps them valid.
fn with_meta_field(mut bytes: Vec<u8>, offset: usize, new: &[u8]) -> Vec<u8> {
    for page in [0, PAGE] {
        bytes = changed(bytes, page + 16 + offset, new);
        seal_meta(bytes.split_at_mut(page).1);
    }
    bytes
}

/// Counts the bytes that are read, and fails behind `most`.
struct Metered<'b> {
    bytes: &'b [u8],
    most: usize,
    used: Cell<usize>,
}

impl ReadAt for Metered<'_> {
    fn size(&self) -> u64 {
        self.bytes.size()
    }

    fn read_exact_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        self.used.set(self.used.get() + buffer.len());
        if self.used.get() > self.most {
            return Err(io::ErrorKind::Other.into());
        }
        self.bytes.read_exact_at(buffer, offset)
    }
}

fn read_at_most(bytes: &[u8], most: usize) -> Read {
    Read(database::read(&Metered { bytes, most, used: Cell::new(0) }, &|| false))
}

#[test]
fn a_damaged_leaf_is_named_and_the_others_are_counted() {
    let changes: [(&str, usize, &[u8]); 9] = [
        ("zeros", 0, &[0; PAGE]),
        ("another id", 0, &[9]),
        ("another type", 8, &[16]),
        ("no elements", 10, &[0]),
        ("fewer elements", 10, &[9]),
        ("absurd count", 10, &[255; 2]),
        ("absurd overflow", 12, &[255; 4]),
        ("unknown flags", 16, &[2]),
        ("absurd length", 16 + 9 * 16 + 12, &[255; 4]),
    ];
    for (name, offset, new) in changes {
        let read = read(&with_hash(changed(sound(), 4 * PAGE + offset, new)));
        assert_eq!(read.damage(), [(Page, Some(4))], "{name}");
        assert_eq!((read.database().live_keys, read.database().status_hash), (40, None), "{name}");
        assert_eq!((read.space().free_bytes, read.space().is_estimate), (0, true), "{name}");
        assert_eq!(all!(read, RecordDigests).count(), 0, "{name}");
    }
}

#[test]
fn keys_out_of_order_are_damage() {
    // Within page 2, and between the last key of page 3 and the first of page 4.
    for (first, page) in [(3, 2), (19, 3)] {
        let mut records = puts(50);
        records.swap(first, first + 1);
        assert_eq!(read(&with_records(PAGE, &records, 0)).damage(), [(Page, Some(page))]);
    }
}

#[test]
fn a_record_that_is_malformed_or_names_another_revision_is_damage() {
    let other_revision = puts(50)[0].1.clone();
    for value in [other_revision, vec![0x0a, 0xff, 0xff], vec![0xff; 20]] {
        let mut records = puts(50);
        records[15].1 = value;
        assert_eq!(read(&with_records(PAGE, &records, 0)).damage(), [(Record, Some(3))]);
    }
}

#[test]
fn loops_shared_children_and_long_chains_are_read_only_once() {
    // Each branch names the page before it, or itself, twice: 2^200 paths.
    for distance in [0, 1] {
        let bytes = bbolt::database(1024, |writer| {
            writer.leaf(&puts(1));
            for _ in 0..200 {
                let child = writer.next_page - distance;
                writer.branch(&[(revision_key(1), child), (revision_key(2), child)]);
            }
            writer.bucket("key", writer.next_page - 1);
        });
        let read = read_at_most(&bytes, bytes.len());
        assert_eq!((read.unread(), read.damage()[0].0), (None, Page));
    }
    let chain = bbolt::database(1024, |writer| {
        let leaf = writer.leaf(&puts(1));
        let root = (0..5000).fold(leaf, |child, _| writer.branch(&[(revision_key(2), child)]));
        writer.bucket("key", root);
    });
    assert_eq!(read(&chain).damage()[0].0, Page);
}

#[test]
fn a_child_outside_the_file_is_blamed_on_its_parent() {
    for child in [0, 1, 1000, u64::MAX] {
        let bytes = changed(sound(), 7 * PAGE + 24, &child.to_le_bytes());
        assert_eq!(read(&bytes).damage(), [(Page, Some(7))]);
    }
}

#[test]
fn only_some_of_many_damaged_pages_are_named() {
    let mut bytes = with_records(PAGE, &puts(1000), 0);
    bytes[2 * PAGE..102 * PAGE].fill(0);
    let expected: Vec<_> = (2..34).map(|page| (Page, Some(page))).collect();
    assert_eq!(read(&bytes).damage(), expected);
}

#[test]
fn a_stored_free_list_must_name_exactly_the_pages_outside_the_tree() {
    // Pages 2 and 3 are free, 4 is the tree, and 5 is the list.
    let with_list = |count: usize, ids: &[u64]| {
        read(&bbolt::database(PAGE, |writer| {
            let leaves = [(); 3].map(|()| writer.leaf(&puts(2)));
            writer.bucket("key", leaves[2]);
            let body: Vec<u8> = ids.iter().flat_map(|id| id.to_le_bytes()).collect();
            writer.free_list = writer.page(16, count, &body);
        }))
    };
    for read in [with_list(2, &[2, 3]), with_list(0xffff, &[2, 2, 3])] {
        assert_eq!((read.damage(), read.database().live_keys), (vec![], 2));
        assert_eq!(read.space().free_bytes, 2 * PAGE as u64);
    }
    let wrong: [&[u64]; 5] = [&[2], &[2, 3, 3], &[2, 3, 4], &[1, 2, 3], &[2, 3, u64::MAX]];
    for ids in wrong {
        assert_eq!(with_list(ids.len(), ids).damage(), [(FreeList, Some(5))], "{ids:?}");
    }
    assert_eq!(with_list(0xffff, &[u64::MAX, 2, 3]).damage(), [(FreeList, Some(5))]);
}

#[test]
fn either_meta_page_suffices_at_any_page_size() {
    let hash = read(&sound()).database().status_hash;
    for page_bytes in [1024, 4096, 16384, 65536] {
        let bytes = with_records(page_bytes, &puts(50), 0);
        assert!(read(&with_hash(bytes.clone())).is_restorable());
        for page in [0, 1] {
            let read = read(&changed(bytes.clone(), page * page_bytes + 24, &[1]));
            assert_eq!(read.damage(), [(OneMetaPage, Some(page as u64))]);
            assert_eq!(read.database().status_hash, hash);
        }
        let both = changed(changed(bytes, 16, &[0]), page_bytes + 16, &[0]);
        assert_eq!(read(&both).damage(), [(BothMetaPages, Some(0))]);
    }
}

#[test]
fn the_meta_page_with_the_newer_transaction_counts() {
    // The second meta page names a leaf of records as the root.
    let damage_with_transaction = |transaction: u8| -> Vec<(DamageKind, _)> {
        let mut bytes = changed(changed(sound(), PAGE + 32, &[2]), PAGE + 64, &[transaction]);
        seal_meta(&mut bytes[PAGE..]);
        read(&bytes).damage()
    };
    assert_eq!(damage_with_transaction(7), []);
    assert_eq!(damage_with_transaction(9), [(Page, Some(2))]);
}

#[test]
fn an_absurd_page_count_is_a_cut() {
    assert_eq!(read(&with_meta_field(sound(), 40, &[255; 8])).damage(), [(Cut, None)]);
}

#[test]
fn an_empty_file_zeros_and_text_are_damaged_databases() {
    assert_eq!(read(b"").damage(), [(Cut, None)]);
    for byte in [0, b'x'] {
        assert_eq!(read(&[byte; 5 * PAGE]).damage(), [(BothMetaPages, Some(0))]);
    }
}

#[test]
fn what_cannot_be_read_is_not_called_damaged() {
    let bytes = sound();
    let mut cases = vec![
        (read(&with_meta_field(sound(), 0, &[0xED, 0x0C, 0xDA, 0xED])), Unread::ByteOrder),
        (read_at_most(&bytes, 3 * PAGE), Unread::ReadError),
        (Read(database::read(&bytes.as_slice(), &|| true)), Unread::Deadline),
    ];
    for size in [0, 100, 5000, 1_u32 << 31] {
        cases.push((read(&with_meta_field(sound(), 8, &size.to_le_bytes())), Unread::PageSize));
    }
    for (read, reason) in cases {
        assert_eq!((read.unread(), read.0.len()), (Some(reason), 1));
    }
}

#[test]
fn of_another_programs_database_only_the_root_is_read() {
    let bytes = bbolt::database(PAGE, |writer| {
        let root = writer.tree(puts(50));
        writer.bucket("members", root);
    });
    let read = read_at_most(&bytes, 2 * PAGE);
    assert_eq!((read.damage(), read.database().is_etcd, read.0.len()), (vec![], false, 2));
}

proptest! {
    #![proptest_config(seeded(400))]

    #[test]
    fn any_damage_ends_within_one_reading_of_the_file(
        changes in prop::collection::vec((0..9_usize, 0..200_usize, any::<u8>()), 1..6),
    ) {
        let mut bytes = sound();
        for (page, offset, byte) in changes {
            bytes[page * PAGE + offset] = byte;
        }
        let metered = read_at_most(&bytes, bytes.len() + PAGE);
        prop_assert_eq!(metered.unread(), None);
        prop_assert_eq!(metered.0, read(&bytes).0);
    }
}
