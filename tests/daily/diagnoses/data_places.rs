//! The place of a member's data, and the listings of folders that it does not use.

use etcd_triage::facts::{DataPlace, Facts};
use serde_json::{Value, json};

use crate::analysis::read_files;

const PROCESS: &str = "USER PID PPID STAT RSS %CPU COMMAND\n\
    root 812 1 Ssl 43000 2.0 etcd --name=db-1 --data-dir=/var/lib/etcd\n";

/// 2026-03-04 10:00:00 UTC.
const STARTED: i64 = 1_772_618_400;

/// Returns the output of `ls` for a data directory, with `member` under each of these names.
fn listing(top: &str, members: &[&str], written: &str) -> String {
    let row = |mode: &str, name: &str| {
        format!("{mode} 2 root root 20480 2026-03-04 {written}.0 +0000 {name}\n")
    };
    let first =
        members.iter().map(|name| row("drwx------", name.split('/').next().unwrap_or(name)));
    let mut text = format!("{top}:\ntotal 4\n{}", first.collect::<String>());
    for (at, name) in members.iter().enumerate() {
        let wal = format!("{at:016x}-{:016x}.wal", at * 5000);
        text += &format!("\n{top}/{name}/snap:\n{}", row("-rw-------", "db"));
        text += &format!("\n{top}/{name}/wal:\n{}", row("-rw-------", &wal));
    }
    text
}

/// Returns the facts of a running member's bundle with these files, and more rows in its manifest.
fn facts(files: &[(&str, String)], more_rows: &[Value]) -> Facts {
    let metrics = format!("etcd_server_has_leader 1\nprocess_start_time_seconds {STARTED}\n");
    let mut all = vec![("host/ps.txt", PROCESS.to_owned()), ("metrics/1.prom", metrics)];
    all.extend_from_slice(files);
    let mut all: Vec<_> =
        all.into_iter().map(|(path, text)| (format!("nodes/db-1/{path}"), text)).collect();
    let row = |path: &String| json!({"path": path, "kind": "host", "state": "collected", "started": "2026-03-04T10:05:00Z"});
    let rows: Vec<Value> =
        all.iter().map(|(path, _)| row(path)).chain(more_rows.to_vec()).collect();
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "host": "db-1", "started": "2026-03-04T10:05:00Z",
        "tool": {"name": "etcd-triage", "version": "0.2.0"}, "collection": "1", "rows": rows,
    });
    all.push(("manifest.json".to_owned(), format!("{manifest:#}")));
    read_files(&all).facts
}

fn place(facts: &Facts) -> &DataPlace {
    facts.data_place(0).expect("a place")
}

fn copies(facts: &Facts) -> Vec<(&str, bool)> {
    place(facts).other_copies.iter().map(|copy| (copy.path.raw(), copy.is_renamed)).collect()
}

fn on_host(facts: &Facts) -> Option<String> {
    facts.host_data_dir_of(0).map(|path| path.raw().to_owned())
}

/// Returns the output of `stat` for folders, each with its inode and the time of its last write.
fn statuses(folders: &[(&str, u32, &str)]) -> String {
    let line = |path: String, inode: u32, at: &str| {
        format!(
            "born 2026-03-04 10:00:01.000000000 +0000, written 2026-03-04 {at}.000000000 +0000, 20480 bytes, file 7/{inode}, {path}\n"
        )
    };
    let lines = folders.iter().flat_map(|(folder, inode, at)| {
        ["", "/snap/db", "/wal/0.wal"].map(|below| line(format!("{folder}{below}"), *inode, at))
    });
    lines.collect()
}

#[test]
fn the_place_and_the_other_copies_are_read_with_their_lines() {
    let description = "data-dir: /var/lib/etcd\non-host: /srv/new\nreadable-at: /srv/new\n\
        not-mounted: /srv (in /etc/systemd/system/srv.mount)\nother-data-dir: /var/lib/etcd-events\n";
    let files = statuses(&[
        ("/srv/new/member", 1, "10:04:00"),
        ("/srv/new/member.old-17", 2, "08:00:00"),
        ("/var/lib/etcd/member", 3, "09:00:00"),
        ("/srv/bound/member", 1, "10:04:00"),
        ("/var/lib/etcd-events/member", 4, "10:04:00"),
        ("/var/lib/etcd-events.bak/member", 5, "07:00:00"),
    ]);
    let facts = facts(
        &[
            ("host/instance.txt", description.to_owned()),
            ("host/data-files.txt", files),
            ("host/data-dir.txt", listing("/srv/new", &["member"], "10:04:00")),
        ],
        &[],
    );
    assert_eq!(copies(&facts), [("/var/lib/etcd", false), ("/srv/new/member.old-17", true)]);
    let place = place(&facts);
    assert_eq!(place.other_copies[0].database_bytes, Some(20480));
    assert_eq!(place.other_copies[0].written, "2026-03-04T09:00:00Z".parse().ok());
    assert_eq!(place.created.as_ref().unwrap().value.as_second(), STARTED + 1);
    let mount = place.missing_mount.as_ref().unwrap();
    assert_eq!(mount.value.mount_point.raw(), "/srv");
    assert_eq!(mount.value.unit.as_ref().unwrap().raw(), "srv.mount");
    assert!(mount.quote.excerpt().raw().starts_with("not-mounted"));
    assert_eq!(on_host(&facts).as_deref(), Some("/srv/new"));
    assert_eq!(facts.data_dir_of(0).unwrap().raw(), "/var/lib/etcd");
    assert_eq!(facts.listings_of(0).count(), 1);
}

#[test]
fn a_listing_of_a_folder_that_etcd_does_not_use_is_not_the_members_data() {
    let listed = |written| ("host/data-dir.txt", listing("/var/lib/etcd", &["member"], written));
    let in_use = facts(&[listed("10:04:00")], &[]);
    assert!(in_use.has_wal(&"db-1".into()) && in_use.data_place(0).is_none());
    assert_eq!(on_host(&in_use).as_deref(), Some("/var/lib/etcd"));

    let in_layer = "data-dir: /var/lib/etcd\nreadable-at: /proc/812/root/var/lib/etcd\n\
        in-container-layer: /var/lib/etcd\n";
    let by_description =
        facts(&[listed("10:04:00"), ("host/instance.txt", in_layer.to_owned())], &[]);
    assert!(place(&by_description).in_container_layer.is_some());
    let by_age = facts(&[listed("09:59:00")], &[]);
    assert_eq!(copies(&by_age), [("/var/lib/etcd", false)]);
    let read = json!({"path": "nodes/db-1/files/member", "kind": "files", "reads": ["/srv/new"], "state": "skipped"});
    let by_manifest = facts(&[listed("10:04:00")], &[read]);
    assert_eq!(copies(&by_manifest), [("/var/lib/etcd", false)]);
    for (facts, path) in [(by_description, None), (by_age, None), (by_manifest, Some("/srv/new"))] {
        assert!(!facts.has_wal(&"db-1".into()), "{:?}", place(&facts));
        assert_eq!(on_host(&facts).as_deref(), path);
    }
}

#[test]
fn the_files_of_a_copy_inside_the_data_directory_are_not_the_members() {
    let wals = |members: &[&str]| {
        let listed = ("host/data-dir.txt", listing("/var/lib/etcd", members, "10:04:00"));
        facts(&[listed], &[]).listings_of(0).map(|listing| listing.wals()).sum::<usize>()
    };
    assert_eq!(wals(&["member", "member.old-17", "old", "restored/member"]), 1);
    assert_eq!(wals(&["member.old-17"]), 0);
    assert_eq!(wals(&["default.etcd/member"]), 1, "the listing starts above the data directory");
}
