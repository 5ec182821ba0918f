//! Digests of records show the first revision at which two members differ.

use std::ops::RangeInclusive;

use etcd_triage::storage::{
    digests::{
        Builder,
        Comparison::{self, Agree, Differ, Unknown},
        first_difference,
    },
    figures::RecordDigests,
};
use proptest::prelude::*;

use super::{all, puts, read, seeded, with_records};
use crate::bbolt::{deletion, revision_key};

/// Returns the digests of one record at each revision, of which some have another value.
fn digests(revisions: RangeInclusive<i64>, changed: &[i64]) -> Vec<RecordDigests> {
    let mut builder = Builder::default();
    for revision in revisions.rev() {
        builder.add(revision, &revision_key(revision), &[u8::from(changed.contains(&revision))]);
    }
    builder.finish()
}

fn compare(a: &[RecordDigests], b: &[RecordDigests], range: RangeInclusive<i64>) -> Comparison {
    let (a, b): (Vec<_>, Vec<_>) = (a.iter().collect(), b.iter().collect());
    assert_eq!(first_difference(&a, &b, range.clone()), first_difference(&b, &a, range.clone()));
    first_difference(&a, &b, range)
}

#[test]
fn a_changed_or_missing_record_of_a_database_is_found_at_any_page_size() {
    let of = |page_bytes, records: &[_]| -> Vec<RecordDigests> {
        all!(read(&with_records(page_bytes, records, 40)), RecordDigests).cloned().collect()
    };
    let mut records = puts(600);
    let sound = of(4096, &records);
    assert_eq!(compare(&sound, &of(65536, &records), 1..=601), Agree(1..=601));
    *records[99].1.last_mut().unwrap() ^= 1;
    assert_eq!(compare(&sound, &of(4096, &records), 1..=601), Differ(101..=101));
    records.remove(38);
    let without = of(4096, &records);
    assert_eq!(compare(&sound, &without, 1..=601), Differ(40..=40));
    // Releases differ in whether they keep a deletion at the compaction mark.
    records.insert(38, deletion(40, b"/shop/hidden"));
    assert_eq!(compare(&without, &of(4096, &records), 1..=601), Agree(1..=601));
}

#[test]
fn several_differences_in_one_block_give_the_block() {
    let (a, b) = (digests(2..=3000, &[]), digests(2..=3000, &[35, 37, 900]));
    assert_eq!(compare(&a, &b, 1..=3000), Differ(32..=47));
    // The first block may differ only below the range, so it does not count.
    assert_eq!(compare(&a, &b, 36..=3000), Differ(900..=900));
}

#[test]
fn members_of_different_progress_agree_as_far_as_blocks_can_be_compared() {
    let behind = digests(2..=1000, &[]);
    assert_eq!(compare(&behind, &digests(2..=1100, &[]), 1..=1000), Agree(1..=1000));
    assert_eq!(compare(&behind, &digests(2..=9999, &[]), 1..=1000), Agree(1..=767));
    let compacted = digests(500..=3000, &[]);
    assert_eq!(compare(&behind, &compacted, 500..=1000), Agree(512..=1000));
}

#[test]
fn the_highest_revisions_can_be_compared() {
    let range = i64::MAX - 9..=i64::MAX;
    let (a, b) = (digests(range.clone(), &[]), digests(range, &[i64::MAX]));
    assert_eq!(compare(&a, &b, i64::MIN..=i64::MAX), Differ(i64::MAX..=i64::MAX));
}

#[test]
fn missing_or_malformed_digests_are_unknown() {
    let sound = digests(2..=20, &[]);
    assert_eq!(compare(&sound, &[], 1..=20), Unknown);
    let changes: [fn(&mut RecordDigests); 4] = [
        |line| line.block_revisions = 0,
        |line| line.block_revisions = u64::MAX,
        |line| line.first_revision = -1,
        |line| line.blocks[3] = "f".repeat(32),
    ];
    for change in changes {
        let mut lines = sound.clone();
        change(&mut lines[0]);
        assert_eq!(compare(&sound, &lines, 1..=20), Unknown);
    }
}

#[test]
fn digests_stay_comparable_with_those_in_stored_bundles() {
    assert_eq!(digests(2..=2, &[])[0].blocks, ["", "", "1081f6c76efcaedb0103ed8eddf95db7"]);
}

proptest! {
    #![proptest_config(seeded(60))]

    #[test]
    fn a_comparison_never_misses_or_invents_a_difference(
        (first_a, first_b) in (2..700_i64, 2..700_i64),
        (last_a, last_b) in (700..9999_i64, 700..9999_i64),
        changed in prop::collection::vec(2..5000_i64, 0..4),
    ) {
        let range = first_a.max(first_b)..=last_a.min(last_b);
        let (a, b) = (digests(first_a..=last_a, &[]), digests(first_b..=last_b, &changed));
        let has_change = |part: &RangeInclusive<i64>| changed.iter().any(|it| part.contains(it));
        // A block at each edge may be left out, and here blocks have up to 256 revisions.
        let inner = range.start() + 256..=range.end() - 256;
        match compare(&a, &b, range.clone()) {
            Agree(part) => prop_assert!(!has_change(&part) && !has_change(&inner)),
            Differ(part) => {
                prop_assert!(range.contains(part.start()) && range.contains(part.end()));
                prop_assert!(has_change(&part));
                prop_assert!(!has_change(&(*inner.start()..=part.start() - 1)));
            }
            Unknown => prop_assert!(inner.is_empty()),
        }
    }
}
