//! The reader of bbolt databases gives the figures of etcd's tools, finds damage and keeps secrets.

mod contents;
mod damage;
mod digests;
mod real_snapshots;

use etcd_triage::storage::{
    database,
    figures::{DamageKind, Database, Figure, Prefix, SnapshotHash, Space, Unread, to_text},
};
use proptest::test_runner::{Config, RngSeed};

use crate::bbolt::{self, Entry};

/// The figures of one database.
struct Read(Vec<Figure>);

/// Collects the figures of one kind.
macro_rules! all {
    ($read:expr, $kind:ident) => {
        $read.0.iter().filter_map(|figure| match figure {
            etcd_triage::storage::figures::Figure::$kind(it) => Some(it),
            _ => None,
        })
    };
}
use all;

/// Reads a database, and checks what must hold for any bytes. Key names and values in these tests
/// contain `hidden`.
fn read(bytes: &[u8]) -> Read {
    let read = Read(database::read(&bytes, &|| false));
    let text = to_text(&read.0);
    assert!(text.len() < 1 << 20 && text.lines().all(|line| line.len() < 100_000));
    assert!(!text.contains("hidden"), "{text}");
    for it in all!(read, Space) {
        let records = it.live_bytes + it.old_bytes + it.lease_bytes;
        let sum = records + it.free_bytes + it.unused_bytes + it.other_bytes;
        assert_eq!(sum, read.database().size_bytes);
    }
    read
}

impl Read {
    fn unread(&self) -> Option<Unread> {
        all!(self, EtcdFile).next().expect("a header").unread
    }

    fn database(&self) -> &Database {
        all!(self, Database).next().expect("the figures of a database")
    }

    fn space(&self) -> &Space {
        all!(self, Space).next().expect("the figures of the space")
    }

    fn prefix(&self, name: Option<&str>) -> &Prefix {
        all!(self, Prefix).find(|it| it.prefix.as_deref() == name).expect("the prefix")
    }

    fn damage(&self) -> Vec<(DamageKind, Option<u64>)> {
        all!(self, Damage).map(|damage| (damage.kind, damage.page)).collect()
    }

    fn is_restorable(&self) -> bool {
        self.damage().is_empty() && all!(self, Database).any(|it| it.sha256 == SnapshotHash::Right)
    }
}

/// Returns a database with these records, which was compacted up to `compacted`.
fn with_records(page_bytes: usize, records: &[Entry], compacted: i64) -> Vec<u8> {
    bbolt::database(page_bytes, |writer| {
        let root = writer.tree(records.iter().cloned());
        writer.bucket("key", root);
        writer.compacted_at(compacted);
    })
}

/// Returns the first writes of `count` keys, from revision 2.
fn puts(count: i64) -> Vec<Entry> {
    let put = |n| bbolt::put(n + 2, format!("/shop/hidden-{n}").as_bytes(), 1, &[7; 300]);
    (0..count).map(put).collect()
}

fn seeded(cases: u32) -> Config {
    let mut config = Config { cases, ..Config::default() };
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(1);
    }
    config
}
