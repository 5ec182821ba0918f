//! Writes logs and `.snap` files as etcd does, damages them, and reads them.

use proptest::prelude::*;

use crate::storage::{
    figures::{DamageKind, EntryRun, Figure, Id, MemberAction, Unread, Wal, to_text},
    raft_snapshot,
};

fn varint(mut value: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while value >= 0x80 {
        bytes.push(value as u8 | 0x80);
        value >>= 7;
    }
    bytes.push(value as u8);
    bytes
}

/// Encodes the integers as the fields from 1 on.
fn numbers(values: &[u64]) -> Vec<u8> {
    (1..)
        .zip(values)
        .flat_map(|(field, value)| [varint(field << 3), varint(*value)].concat())
        .collect()
}

fn bytes(field: u64, data: &[u8]) -> Vec<u8> {
    [&varint(field << 3 | 2), &varint(data.len() as u64), data].concat()
}

#[derive(Default)]
struct Writer {
    file: Vec<u8>,
    crc: u32,
    /// The offset of each frame.
    frames: Vec<usize>,
}

impl Writer {
    fn new(crc: u32) -> Self {
        let mut writer = Self { crc, ..Self::default() };
        writer.record(4, &[]);
        writer.record(1, &numbers(&[0xa1, 0xc1]));
        writer
    }

    fn record(&mut self, kind: u64, data: &[u8]) {
        self.crc = crc32c::crc32c_append(self.crc, data);
        let mut record = numbers(&[kind, self.crc.into()]);
        if !data.is_empty() {
            record.extend(bytes(3, data));
        }
        let padding = record.len().next_multiple_of(8) - record.len();
        let flag = if padding > 0 { (0x80 | padding as u64) << 56 } else { 0 };
        self.frames.push(self.file.len());
        self.file.extend((record.len() as u64 | flag).to_le_bytes());
        self.file.extend(record);
        self.file.extend(vec![0; padding]);
    }

    fn entry(&mut self, term: u64, index: u64, data: &[u8]) {
        self.record(2, &[numbers(&[0, term, index]), bytes(4, data)].concat());
    }

    fn with_entries(sizes: &[usize]) -> Self {
        let mut writer = Self::new(7);
        for (index, size) in (1..).zip(sizes) {
            writer.entry(2, index, &vec![b'v'; *size]);
            writer.record(3, &numbers(&[2, 0xa1, index]));
        }
        writer
    }

    fn preallocated(&self) -> Vec<u8> {
        [self.file.clone(), vec![0; 9000]].concat()
    }
}

fn figures(file: &[u8]) -> Vec<Figure> {
    super::read(&mut &*file, &|| false)
}

fn read(file: &[u8]) -> (Wal, Vec<DamageKind>) {
    let (mut wal, mut damage) = (None, Vec::new());
    for figure in figures(file) {
        match figure {
            Figure::Wal(it) => wal = Some(it),
            Figure::Damage(it) => damage.push(it.kind),
            _ => {}
        }
    }
    (wal.unwrap(), damage)
}

fn digests(writer: &Writer) -> Vec<(u64, u32)> {
    let Some(Figure::EntryDigests(digests)) = figures(&writer.file).pop() else { panic!("none") };
    digests.entries
}

fn sizes() -> impl Strategy<Value = Vec<usize>> {
    prop::collection::vec(300..2000_usize, 8..20)
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn later_entries_replace_earlier_ones(
        steps in prop::collection::vec((0..6_usize, 1..5_u64), 1..20),
    ) {
        let (mut writer, mut terms) = (Writer::new(0), Vec::new());
        for (term, (dropped, added)) in (1..).zip(steps) {
            terms.truncate(terms.len().saturating_sub(dropped));
            for _ in 0..added {
                terms.push(term);
                writer.entry(term, terms.len() as u64, b"value");
            }
        }
        let (wal, damage) = read(&writer.preallocated());
        let found: Vec<u64> =
            wal.runs.iter().flat_map(|run| (run.first..=run.last).map(|_| run.term)).collect();
        prop_assert_eq!((found, damage, wal.is_torn), (terms, vec![], false));
        prop_assert_eq!((wal.last_crc, wal.member), (writer.crc, Some(Id(0xa1))));
    }

    #[test]
    fn a_cut_or_an_unwritten_end_is_no_damage(sizes in sizes(), at: prop::sample::Index) {
        let writer = Writer::with_entries(&sizes);
        let cut = at.index(writer.file.len());
        let mut zeroed = writer.preallocated();
        zeroed[cut / 512 * 512..].fill(0);
        for (file, end) in [(&writer.file[..cut], cut), (&zeroed[..], cut / 512 * 512)] {
            let (wal, damage) = read(file);
            let whole = *writer.frames.iter().rfind(|frame| **frame <= end).unwrap();
            prop_assert_eq!((damage, wal.sound_bytes), (vec![], whole as u64));
            prop_assert_eq!(wal.is_torn, whole < end);
        }
    }

    #[test]
    fn zeros_in_the_middle_are_a_hole(sizes in sizes(), at: prop::sample::Index) {
        let writer = Writer::with_entries(&sizes);
        let sector = at.index(writer.frames[writer.frames.len() - 4] / 512);
        let mut file = writer.preallocated();
        file[sector * 512..][..512].fill(0);
        let (wal, damage) = read(&file);
        prop_assert_eq!(damage, vec![DamageKind::Hole]);
        prop_assert_eq!(wal.last_behind_damage, Some((2, sizes.len() as u64)));
    }

    #[test]
    fn a_changed_bit_in_an_entry_is_damage(
        sizes in sizes(), entry in 0..7_usize, at: prop::sample::Index, bit in 0..8_u8,
    ) {
        let writer = Writer::with_entries(&sizes);
        let (start, end) = (writer.frames[2 + 2 * entry], writer.frames[3 + 2 * entry]);
        // etcd ignores the padding, and the spare bits in the last byte of the length.
        let byte = start + at.index(end - start - 7);
        prop_assume!(byte != start + 7);
        let mut file = writer.preallocated();
        file[byte] ^= 1_u8 << bit;
        let (wal, damage) = read(&file);
        // The checksum does not cover a record's type, so the first entry can pass for another.
        let is_late = wal.runs.first().is_some_and(|run| run.first == 2);
        prop_assert!(!damage.is_empty() || byte == start + 9 && is_late);
    }

    #[test]
    fn any_bytes_are_read_to_their_end(noise in prop::collection::vec(any::<u8>(), 0..600)) {
        let file = [Writer::new(0).file, noise.clone()].concat();
        let Figure::EtcdFile(header) = &figures(&file)[0] else { panic!("no header") };
        prop_assert_eq!(header.bytes, file.len() as u64);
        prop_assert!(matches!(raft_snapshot::read(&mut &noise[..])[1], Figure::Damage(_)));
    }

    #[test]
    fn a_changed_bit_in_a_snap_file_is_damage(at: prop::sample::Index, bit in 0..8_u8) {
        let mut file = snap_file();
        let byte = at.index(file.len());
        file[byte] ^= 1_u8 << bit;
        prop_assert!(matches!(raft_snapshot::read(&mut &file[..])[1], Figure::Damage(_)));
    }
}

#[test]
fn only_a_snapshot_explains_a_gap_in_the_indexes() {
    for (snapshot, expected) in [(40, vec![]), (30, vec![DamageKind::IndexGap])] {
        let mut writer = Writer::with_entries(&[1, 1]);
        writer.record(5, &numbers(&[snapshot, 3]));
        writer.entry(3, 41, b"");
        let (wal, damage) = read(&writer.file);
        assert_eq!(damage, expected);
        assert_eq!(wal.runs.last(), Some(&EntryRun { term: 3, first: 41, last: 41 }));
    }
}

#[test]
fn an_overwritten_change_of_the_membership_is_dropped() {
    let mut writer = Writer::new(0);
    for (index, action) in [(1, 3), (2, 1)] {
        let context = bytes(4, br#"{"id":178,"peerURLs":["https://10.0.0.2:2380"]}"#);
        let change = [numbers(&[9, action, 0xb2]), context].concat();
        writer.record(2, &[numbers(&[1, 1, index]), bytes(4, &change)].concat());
    }
    writer.entry(2, 2, b"");
    let all = figures(&writer.file);
    let [_, _, Figure::MemberChange(change), _] = &all[..] else { panic!("{all:?}") };
    assert_eq!((change.action, change.member.id), (MemberAction::AddLearner, Id(0xb2)));
    assert_eq!(change.member.peer_urls, ["https://10.0.0.2:2380"]);
}

#[test]
fn logs_of_different_lengths_share_digests_near_the_end_of_the_shorter() {
    let [short, long] =
        [19_000, 20_000].map(|count| digests(&Writer::with_entries(&vec![1; count])));
    assert!(long.len() < 500, "{}", long.len());
    let last_shared = short.iter().rfind(|digest| long.contains(digest)).unwrap();
    assert!(last_shared.0 > 18_950, "{last_shared:?}");
}

#[test]
fn a_cancelled_read_says_so_and_names_no_damage() {
    let figures = super::read(&mut &Writer::with_entries(&[1]).file[..], &|| true);
    assert!(matches!(&figures[0], Figure::EtcdFile(it) if it.unread == Some(Unread::Deadline)));
    assert!(!figures.iter().any(|figure| matches!(figure, Figure::Damage(_))));
}

fn snap_file() -> Vec<u8> {
    let store = br#"{"Root":{"Children":{"0":{"Children":{"version":{"Value":"3.5.0"},
        "members":{"Children":{"a1":{"Children":{"attributes":{"Value":"{\"name\":\"db-1\"}"},
        "raftAttributes":{"Value":"{\"peerURLs\":[\"https://10.0.0.1:2380\"]}"}}}}}}},
        "1":{"Children":{"private-key":{"Value":"private-value"}}}}}}"#;
    let metadata = [bytes(1, &numbers(&[0xa1, 0xb2])), vec![0x10, 26, 0x18, 2]].concat();
    let data = [bytes(1, store), bytes(2, &metadata)].concat();
    [numbers(&[crc32c::crc32c(&data).into()]), bytes(2, &data)].concat()
}

#[test]
fn a_snap_file_gives_its_members_and_no_keys() {
    let text = to_text(&raft_snapshot::read(&mut &snap_file()[..]));
    let position =
        r#""index":26,"term":2,"voters":["a1"],"learners":["b2"],"cluster_version":"3.5.0""#;
    assert!(text.contains(position), "{text}");
    assert!(text.contains(r#""id":"a1","name":"db-1","peer_urls":["https://10.0.0.1:2380"]"#));
    assert!(!text.contains("private"), "{text}");
}
