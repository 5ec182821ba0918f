//! Live and old records, prefixes and writers.

use std::collections::BTreeMap;

use etcd_triage::storage::{database, figures::Id};
use proptest::prelude::*;

use super::{Read, all, read, seeded, with_records};
use crate::bbolt::{self, Entry, deletion, kubernetes_object, number_field, put};

/// Reads a database in which each key was written once.
fn read_keys<K: AsRef<[u8]>>(pairs: impl IntoIterator<Item = (K, Vec<u8>)>) -> Read {
    let record =
        |((key, value), revision): ((K, Vec<u8>), _)| put(revision, key.as_ref(), 1, &value);
    read(&with_records(4096, &pairs.into_iter().zip(2..).map(record).collect::<Vec<_>>(), 0))
}

fn size((key, value): &Entry) -> u64 {
    (16 + key.len() + value.len()) as u64
}

#[test]
fn a_prefix_is_the_first_part_or_the_resource_and_never_the_key() {
    let long = format!("/{}/a", "hidden".repeat(11));
    let cases: [(&[u8], Option<&str>); 17] = [
        (b"/registry/pods/hidden/hidden", Some("/registry/pods")),
        (b"/registry/services/specs/hidden", Some("/registry/services")),
        (b"/registry/example.com/reports/hidden", Some("/registry/example.com/reports")),
        (b"/kubernetes.io/secrets/hidden", Some("/kubernetes.io/secrets")),
        (b"/openshift.io/routes/hidden", Some("/openshift.io/routes")),
        (b"/registry/hidden", Some("/registry")),
        (b"/registry/hidden/", Some("/registry")),
        (b"/registry/example.com/hidden", Some("/registry")),
        (b"/service/hidden/leader", Some("/service")),
        (b"vault/hidden", Some("vault")),
        (b"hidden", None),
        (b"/hidden", None),
        (b"/hidden//", None),
        (b"//hidden/a", None),
        (b"/hidden\xff/a", None),
        (b"/hidden\n/a", None),
        (long.as_bytes(), None),
    ];
    for (key, expected) in cases {
        let read = read_keys([(key, kubernetes_object(&[], b"hidden"))]);
        let prefixes: Vec<_> = all!(read, Prefix).map(|it| it.prefix.as_deref()).collect();
        assert_eq!(prefixes, [expected], "{}", key.escape_ascii());
    }
}

#[test]
fn another_programs_names_under_registry_are_not_resources() {
    let keys = ["/registry/hidden-a/1", "/registry/hidden-b/1"];
    let read = read_keys(keys.map(|key| (key, br#"{"metadata":{},"port":80}"#.to_vec())));
    assert_eq!(read.prefix(Some("/registry")).live_keys, 2);
}

#[test]
fn the_writer_is_the_newest_manager_of_most_bytes() {
    let json = br#"{"apiVersion":"v1","data":{"managedFields":[{"manager":"hidden"}]},"metadata":
        {"managedFields":[{"manager":"scanner","time":"2026-01-02T03:04:05Z","fieldsV1":{}},
        {"manager":"helm","time":"2026-01-01T00:00:00Z"}],"name":"hidden"},"spec":"hidden"}"#;
    let read = read_keys([
        ("/registry/pods/a", kubernetes_object(&[("kubelet", 20), ("helm", 10)], &[0; 900])),
        ("/registry/pods/b", kubernetes_object(&[("helm", 10)], b"")),
        ("/registry/pods/c", kubernetes_object(&[("helm", 10)], b"")),
        ("/registry/events/a", kubernetes_object(&[], &[0; 900])),
        ("/registry/events/b", kubernetes_object(&[("kubelet", 10)], b"")),
        ("/registry/example.com/reports/a", json.to_vec()),
        ("/registry/secrets/a", b"k8s:enc:aescbc:v1:hidden:hidden".to_vec()),
    ]);
    let writer = |prefix| read.prefix(Some(prefix)).live_writer.as_deref();
    assert_eq!(writer("/registry/pods"), Some("kubelet"));
    assert_eq!(writer("/registry/example.com/reports"), Some("scanner"));
    assert_eq!((writer("/registry/events"), writer("/registry/secrets")), (None, None));
    assert_eq!(read.database().encrypted_keys, 1);
    assert_eq!(read.database().newest_write_unix, Some(1_767_323_045));
}

#[test]
fn a_rewritten_key_is_named_by_its_newest_revision() {
    let write = |revision, key: &str, version, writer| {
        put(revision, key.as_bytes(), version, &kubernetes_object(&[(writer, 5)], b"hidden"))
    };
    let mut records = vec![write(2, "/registry/pods/hidden", 1, "helm")];
    records.extend((1..=9).map(|n| write(n + 2, "/registry/leases/hidden", n as u64, "elector")));
    records.push(write(12, "/registry/pods/hidden", 2, "kubelet"));
    let read = read(&with_records(4096, &records, 0));
    let keys: Vec<_> = all!(read, RewrittenKey)
        .map(|it| (it.revision, it.old_revisions, it.prefix.as_deref(), it.writer.as_deref()))
        .collect();
    let leases = (11, 8, Some("/registry/leases"), Some("elector"));
    assert_eq!(keys, [leases, (12, 1, Some("/registry/pods"), Some("kubelet"))]);
    assert_eq!(read.prefix(Some("/registry/pods")).old_writer.as_deref(), Some("helm"));
}

#[test]
fn thousands_of_prefixes_and_writers_give_few_lines_that_count_every_key() {
    let object = |n| kubernetes_object(&[(&format!("writer-{n}"), 5)], b"");
    let read = read_keys((0..6000).map(|n| (format!("/part-{n}/hidden"), object(n))));
    assert_eq!(all!(read, Prefix).count(), 41);
    assert_eq!((read.prefix(None).live_keys, read.database().live_keys), (5960, 6000));
}

#[test]
fn the_status_hash_covers_values_of_megabytes() {
    let sizes = [1 << 20, 3 << 20, 10, 3 << 19, 1 << 20];
    let record = |(bytes, revision)| put(revision, b"/a/hidden", 1, &vec![revision as u8; bytes]);
    let records: Vec<Entry> = sizes.into_iter().zip(2..).map(record).collect();
    let pieces = records.iter().flat_map(|(key, value)| [key, value]);
    let expected = pieces.fold(crc32c::crc32c(b"key"), |crc, it| crc32c::crc32c_append(crc, it));
    let bytes = bbolt::database(4096, |writer| {
        let root = writer.tree(records);
        writer.bucket("key", root);
    });
    assert_eq!(read(&bytes).database().status_hash, Some(expected));
}

#[test]
fn alarms_learners_removed_members_and_authentication_are_read() {
    let read = read(&bbolt::database(4096, |writer| {
        let mut add = |bucket, key: &[u8], value: &[u8]| {
            writer.inline_bucket(bucket, &[(key.into(), value.into())]);
        };
        add("alarm", &[number_field(1, 10), number_field(2, 1)].concat(), b"");
        add("auth", b"authEnabled", &[1]);
        add("authUsers", b"hidden", b"hidden");
        add("members", b"b", br#"{"id":11,"peerURLs":["http://b.example:2380"],"isLearner":true}"#);
        add("members_removed", b"c", b"removed");
        add("meta", b"confState", br#"{"voters":[10],"learners":[11],"auto_leave":false}"#);
        writer.inline_bucket("key", &[]);
    }));
    let database = read.database();
    assert_eq!((read.damage(), database.revision, database.has_auth), (vec![], 1, true));
    let ids = [&database.voters, &database.learners, &database.removed];
    assert_eq!(ids, [&[Id(10)], &[Id(11)], &[Id(12)]]);
    let alarms: Vec<_> = all!(read, Alarm).map(|it| (it.member, it.alarm.as_str())).collect();
    assert_eq!(alarms, [(Id(10), "NOSPACE")]);
    let members: Vec<_> = all!(read, Member).map(|it| (it.id, &it.name, it.is_learner)).collect();
    assert_eq!(members, [(Id(11), &None, true)]);
}

/// Plays writes (with the length of the value) and deletions forwards, as etcd does. Returns the
/// records that a compaction leaves, and the size of the newest record of each live key.
fn play(steps: &[(u8, Option<usize>)], compacted: i64) -> (Vec<Entry>, Vec<u64>) {
    let mut live: BTreeMap<u8, (u64, Entry)> = BTreeMap::new();
    let mut records: Vec<Entry> = Vec::new();
    for (&(key, length), revision) in steps.iter().zip(2..) {
        let name = format!("/part-{}/hidden-{key}", key % 3).into_bytes();
        match (live.remove(&key), length) {
            (before, Some(length)) => {
                let version = before.map_or(1, |(version, _)| version + 1);
                let record = put(revision, &name, version, &vec![1; length]);
                records.push(record.clone());
                live.insert(key, (version, record));
            }
            (Some(_), None) => records.push(deletion(revision, &name)),
            (None, None) => {}
        }
        if revision <= compacted {
            records.retain(|record| live.values().any(|(_, newest)| newest.0 == record.0));
        }
    }
    (records, live.values().map(|(_, record)| size(record)).collect())
}

proptest! {
    #![proptest_config(seeded(100))]

    #[test]
    fn live_and_old_are_those_of_a_forward_replay(
        steps in prop::collection::vec(
            (0..20_u8, prop::option::weighted(0.8, 0..3000_usize)),
            0..120,
        ),
        compacted in 0..80_i64,
        page_bytes in prop::sample::select(vec![1024, 4096, 65536]),
    ) {
        let (records, live) = play(&steps, compacted);
        let (live_keys, live_bytes) = (live.len() as u64, live.iter().sum::<u64>());
        let all_bytes: u64 = records.iter().map(size).sum();
        let bytes = with_records(page_bytes, &records, compacted);
        let exact = read(&bytes);
        let space = exact.space();
        prop_assert_eq!((exact.damage(), space.is_estimate), (vec![], false));
        prop_assert_eq!((exact.database().live_keys, space.live_bytes), (live_keys, live_bytes));
        prop_assert_eq!(space.old_revisions, records.len() as u64 - live_keys);
        prop_assert_eq!(space.old_bytes, all_bytes - live_bytes);

        // With too little memory the counts stay exact, and sizes are exact or marked as estimates.
        let capped = Read(database::read_remembering(&bytes.as_slice(), &|| false, 3));
        let estimate = capped.space();
        prop_assert_eq!(capped.database().live_keys, live_keys);
        prop_assert_eq!(estimate.live_bytes + estimate.old_bytes, all_bytes);
        prop_assert!(estimate.is_estimate || estimate == space);
    }
}
