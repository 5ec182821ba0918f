//! What a ring writes, keeps and deletes.

use std::{
    fs::{self, Permissions},
    io::Write,
    os::unix::fs::{MetadataExt, PermissionsExt, symlink},
    path::Path,
};

use etcd_triage::{
    collect::ring::{Ring, RingError, signal_recorder, status},
    recording::format::{Header, Record},
};
use rustix::process::Signal;

use super::{HOUR_MS, START_MS, header, names, open, outline, row, text_of, usage};
use crate::site::await_condition;

const FIRST: &str = "ring-20261122T100000Z.recording";

fn outlines(folder: &Path) -> Vec<String> {
    let of_file = |name: &String| outline(&text_of(&folder.join(name))).join(" ");
    names(folder, ".recording").iter().map(of_file).collect()
}

#[test]
fn each_hour_has_a_private_file_that_begins_with_the_last_row_of_the_one_before() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("new/ring");
    let ring = open(&folder, 0);
    for after_ms in [0, 10_000, HOUR_MS, 2 * HOUR_MS] {
        ring.append(&[row(after_ms)]);
    }
    assert_eq!(ring.close(START_MS + 2 * HOUR_MS).problem, None);
    assert_eq!(
        names(&folder, ".recording"),
        [
            "ring-20261122T100000Z.recording.gz",
            "ring-20261122T110000Z.recording",
            "ring-20261122T110000Z.recording.gz",
            "ring-20261122T120000Z.recording",
        ],
        "the text stays for an hour beside its compressed copy"
    );
    assert_eq!(outlines(&folder), ["started 0 10", "10 3600", "10 3600", "3600 7200 stopped"]);
    assert_eq!(fs::metadata(&folder).unwrap().mode() & 0o777, 0o700);
    for name in names(&folder, "") {
        let stat = fs::metadata(folder.join(&name)).unwrap();
        assert_eq!(stat.mode() & 0o777, 0o600, "{name}");
        assert!(stat.blocks() < 200, "{name} still has space allocated ahead");
    }
}

#[test]
fn a_restart_goes_on_after_a_line_that_is_torn_at_any_byte() {
    let home = tempfile::tempdir().unwrap();
    let ring = open(home.path(), 0);
    ring.append(&[row(0), row(10_000), usage("tar", "backup.service"), row(20_000)]);
    ring.close(START_MS + 20_000);
    let file = home.path().join(FIRST);
    let whole = fs::read_to_string(&file).unwrap();
    for length in whole.find("\n+ ").unwrap()..whole.len() {
        fs::write(&file, &whole[..length]).unwrap();
        let ring = open(home.path(), 60_000);
        ring.append(&[row(60_000), row(70_000)]);
        ring.close(START_MS + 70_000);
        let mut expected = outline(&whole[..length]);
        expected.extend(["started", "60", "70", "stopped"].map(str::to_owned));
        assert_eq!(outlines(home.path()), [expected.join(" ")], "cut after {length} bytes");
    }
}

#[test]
fn a_new_header_or_a_clock_that_is_set_back_begins_a_file_that_sorts_last() {
    let home = tempfile::tempdir().unwrap();
    let ring = open(home.path(), 2 * HOUR_MS);
    ring.append(&[Record::Header(header()), row(2 * HOUR_MS)]);
    ring.append(&[row(0)]);
    let known = Header { member_id: Some("8e9e05c52164694d".to_owned()), ..header() };
    ring.append(&[Record::Header(known), row(10_000)]);
    ring.close(START_MS + 10_000);
    assert_eq!(outlines(home.path()), ["started 7200", "7200 0", "7200 0", "0 10 stopped"]);
    assert!(text_of(&home.path().join("ring-20261122T120002Z.recording")).contains("8e9e05c5"));
}

#[test]
fn two_recorders_never_share_a_folder_and_the_end_is_kept_for_the_next() {
    let home = tempfile::tempdir().unwrap();
    let ring = open(home.path(), 0);
    ring.set_end(Some(START_MS + HOUR_MS));
    let second = Ring::open(home.path(), header(), START_MS);
    assert!(matches!(second, Err(RingError::InUse { .. })), "{second:?}");
    ring.close(START_MS);
    assert_eq!(signal_recorder(home.path(), Signal::KILL).unwrap(), None);
    let file = home.path().join("ring-state.txt");
    let state = fs::read_to_string(&file).unwrap();
    fs::write(&file, state.replace(r#""boot_id":""#, r#""boot_id":"0"#).trim_end()).unwrap();
    open(home.path(), 60_000).close(START_MS + 60_000);
    let kept = status(home.path()).unwrap();
    assert_eq!((kept.began_ms, kept.ends_ms), (Some(START_MS), Some(START_MS + HOUR_MS)));
    assert!(!kept.is_running);
    assert_eq!(outlines(home.path()), ["started stopped rebooted stopped"]);
}

#[test]
fn a_full_ring_deletes_its_oldest_recordings_and_nothing_else() {
    let home = tempfile::tempdir().unwrap();
    let (folder, outside) = (home.path().join("ring"), home.path().join("precious"));
    open(&folder, 0).close(START_MS);
    fs::write(&outside, "precious").unwrap();
    let foreign = ["notes.txt", "ring-20200101T000000Z.recording.bak", "ring-2020.recording"];
    foreign.iter().for_each(|name| fs::write(folder.join(name), "precious").unwrap());
    let links = [
        "ring-20200101T000001Z.recording",
        "ring-20200101T000002Z.recording",
        "ring-20261122T110000Z.recording",
    ];
    fs::hard_link(&outside, folder.join(links[0])).unwrap();
    links[1..].iter().for_each(|name| symlink(&outside, folder.join(name)).unwrap());
    for hour in 0..8 {
        let file = folder.join(format!("ring-20261101T0{hour}0000Z.recording.gz"));
        fs::File::create(file).unwrap().set_len(10 << 20).unwrap();
    }
    let ring = open(&folder, 0);
    ring.append(&[row(HOUR_MS)]);
    let health = ring.close(START_MS + HOUR_MS);
    assert!((48 << 20..=64 << 20).contains(&health.bytes), "{health:?}");
    assert_eq!(names(&folder, "20261101")[0], "ring-20261101T030000Z.recording.gz");
    let newest = text_of(&folder.join("ring-20261122T110001Z.recording"));
    assert_eq!(outline(&newest), ["deleted", "3600", "stopped"]);
    for name in foreign.iter().chain(&links) {
        assert_eq!(fs::read_to_string(folder.join(name)).unwrap(), "precious", "{name}");
    }
}

#[test]
fn of_many_captures_the_first_the_worst_and_the_newest_stay() {
    let home = tempfile::tempdir().unwrap();
    let ring = open(home.path(), 0);
    for minute in 0..60 {
        let severity = if (20..35).contains(&minute) { 50 } else { 1 };
        let name = ring.add_capture(START_MS + minute * 60_000, severity, "text".to_owned());
        assert_eq!(name, format!("20261122T10{minute:02}00Z.txt"));
    }
    assert_eq!(ring.close(START_MS + HOUR_MS).captures, 30);
    let kept: Vec<i64> =
        names(home.path(), ".capture").iter().map(|name| name[16..18].parse().unwrap()).collect();
    assert_eq!(kept, (0..5).chain(20..35).chain(50..60).collect::<Vec<_>>());
}

#[test]
fn secrets_never_reach_the_disk_and_programs_that_sound_like_them_do() {
    let home = tempfile::tempdir().unwrap();
    let ring = open(home.path(), 0);
    let harmless =
        [usage("passwd", "secret-sync.service"), usage("token", "getty@tty1.service"), row(10_000)];
    ring.append(&[row(0), usage("sh", "run-password=hush1.scope")]);
    ring.append(&harmless);
    let key = "-----BEGIN PRIVATE KEY-----\nMIIEvhush3";
    ring.add_capture(START_MS, 1, format!("dial https://root:hush2@10.0.0.1:2379\n{key}"));
    ring.add_capture(START_MS + 1000, 1, "a long line\n".repeat(100_000));
    ring.close(START_MS + 10_000);
    let all: String =
        names(home.path(), "").iter().map(|it| text_of(&home.path().join(it))).collect();
    assert!(!all.contains("hush") && all.len() < 1_100_000, "{} bytes", all.len());
    for kept in
        [r#""passwd","unit":"secret-sync.service""#, r#""token","unit":"getty@tty1.service""#]
    {
        assert!(all.contains(kept), "{kept}");
    }
    assert_eq!(outlines(home.path()), ["started 0 10 capture capture stopped"]);
}

#[test]
fn a_folder_or_a_state_file_that_somebody_else_could_have_prepared_is_refused() {
    let home = tempfile::tempdir().unwrap();
    let path = |name: &str| home.path().join(name);
    for name in ["real", "shared", "linked-state", "foreign-state"] {
        fs::create_dir(path(name)).unwrap();
        fs::set_permissions(path(name), Permissions::from_mode(0o700)).unwrap();
    }
    fs::set_permissions(path("shared"), Permissions::from_mode(0o1777)).unwrap();
    symlink(path("real"), path("link")).unwrap();
    symlink(path("real/target"), path("linked-state/ring-state.txt")).unwrap();
    fs::File::create(path("foreign-state/ring-state.txt")).unwrap().write_all(b"{}").unwrap();
    for (name, why) in [
        ("link", "it is a symbolic link"),
        ("link/", "it is a symbolic link"),
        ("shared", "other users can write to it"),
        ("linked-state", "ring-state.txt does not belong to the recorder"),
        ("foreign-state", "ring-state.txt does not belong to the recorder"),
    ] {
        let error = Ring::open(&path(name), header(), START_MS).unwrap_err().to_string();
        assert!(error.ends_with(why), "{name}: {error}");
    }
    assert_eq!(names(&path("real"), ""), Vec::<String>::new());
    assert_eq!(fs::read(path("foreign-state/ring-state.txt")).unwrap(), b"{}");
}

#[test]
fn a_folder_that_is_deleted_is_made_again_with_the_end_time() {
    let home = tempfile::tempdir().unwrap();
    let folder = home.path().join("ring");
    let ring = open(&folder, 0);
    ring.set_end(Some(START_MS + HOUR_MS));
    ring.append(&[row(0)]);
    await_condition("the row", || outlines(&folder) == ["started 0"]);
    fs::remove_dir_all(&folder).unwrap();
    ring.append(&[row(10_000)]);
    ring.close(START_MS + 10_000);
    assert_eq!(outlines(&folder), ["0 10 stopped"]);
    assert_eq!(status(&folder).unwrap().ends_ms, Some(START_MS + HOUR_MS));
}
