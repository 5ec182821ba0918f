//! Tests the figures of a stopped member's files and of backups. `make-member` wrote the files.

#![expect(
    clippy::unwrap_used,
    clippy::indexing_slicing,
    reason = "what fails here fails the test, with its place"
)]

mod privacy;

use std::{
    fs::{self, File},
    os::unix::fs::{FileExt, symlink},
    path::{Path, PathBuf},
    process::Command,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::{Duration, Instant},
};

use rustix::fs::{FlockOperation, fcntl_lock};
use serde_json::Value;

use crate::site::{self, Run, Site, analyze, rows, state_of};

const WAL: &str = "member/wal/0000000000000000-0000000000000000.wal";
const SNAP: &str = "member/snap/0000000000000002-0000000000000015.snap";
const DB: &str = "member/snap/db";

/// Returns a site with the files of a member that does not answer, and a backup of it.
fn stopped_member() -> Site {
    let site = Site::healthy();
    for tool in ["curl", "etcdctl"] {
        site.tool(tool, "echo 'connection refused' >&2; exit 7");
    }
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/collect/files/member.tar.gz");
    let unpacked = Command::new("tar").args(["xzf", archive, "-C"]).arg(site.home()).status();
    assert!(unpacked.unwrap().success());
    site
}

fn data(site: &Site, file: &str) -> PathBuf {
    site.home().join("data").join(file)
}

fn collect(site: &Site, flags: &[&str]) -> Run {
    site.collect(&[&["--interval", "0s"], flags].concat())
}

fn figures(site: &Site, file: &str) -> Vec<Value> {
    let text = site.text(&format!("files/{file}.figures"));
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn row_of(site: &Site, file: &str) -> Value {
    state_of(&site.manifest(), &format!("files/{file}.figures"))
}

/// Returns the answers from etcd's files, without the fields that depend on where the files lay.
fn answers(input: &Path) -> Value {
    fn strip(value: &mut Value) {
        match value {
            Value::Object(fields) => {
                fields.retain(|name, _| !["path", "folder", "host", "hosts"].contains(&&**name));
                fields.values_mut().for_each(strip);
            }
            Value::Array(items) => items.iter_mut().for_each(strip),
            // Only `collect` removes secrets.
            Value::String(text) if text.starts_with("/ghp_") => "/[token removed]".clone_into(text),
            _ => {}
        }
    }
    let mut files = analyze(input)["files"].take();
    assert!(files.is_object(), "{} gives no answer from files", input.display());
    strip(&mut files);
    files
}

#[test]
fn a_stopped_member_has_a_row_for_each_file_with_the_database_last() {
    let site = stopped_member();
    fs::write(data(&site, "member/wal/0.tmp"), "a spare").unwrap();
    let plan = collect(&site, &["--dry-run"]).stdout;
    assert!(plan.contains("\n  files/member\n") && plan.contains("keep only statistics"), "{plan}");
    collect(&site, &[]);
    let manifest = site.manifest();
    let of_files = rows(&manifest).into_iter().filter(|row| row["kind"] == "files");
    let of_files: Vec<&Value> = of_files.collect();
    assert_eq!(of_files.len(), 3, "{of_files:?}");
    for (row, file) in of_files.iter().zip([WAL, SNAP, DB]) {
        assert!(
            row["path"].as_str().unwrap().ends_with(&format!("/files/{file}.figures")),
            "{row}"
        );
        assert_eq!(row["reads"][0], *data(&site, file).to_string_lossy());
        assert_eq!(row["state"], "collected", "{row}");
    }
    let database = figures(&site, DB).into_iter().find(|it| it["figure"] == "database").unwrap();
    assert_eq!((&database["revision"], &database["live_keys"]), (&36.into(), &11.into()));
}

#[test]
fn a_wal_in_a_folder_of_its_own_is_packed_with_the_member() {
    let site = stopped_member();
    fs::rename(data(&site, "member/wal"), site.home().join("fast-disk")).unwrap();
    collect(&site, &["--wal-dir", "fast-disk"]);
    assert!(figures(&site, WAL).iter().any(|figure| figure["figure"] == "wal"));
}

#[test]
fn the_files_of_a_member_that_locks_its_wal_are_not_read() {
    let site = stopped_member();
    let wal = File::options().write(true).open(data(&site, WAL)).unwrap();
    fcntl_lock(&wal, FlockOperation::LockExclusive).unwrap();
    collect(&site, &[]);
    let row = state_of(&site.manifest(), "files/member");
    assert_eq!(row["state"], "skipped");
    assert_eq!(row["why"], "the member is running, so its files are not read");
    assert!(!site.whole_text().contains(".figures"));
}

#[test]
fn a_lock_on_the_database_is_not_waited_for_and_no_file_is_changed() {
    let site = stopped_member();
    let database = File::open(data(&site, DB)).unwrap();
    rustix::fs::flock(&database, FlockOperation::LockExclusive).unwrap();
    let state = |file: &str| {
        let path = data(&site, file);
        (fs::metadata(&path).unwrap().modified().unwrap(), fs::read(path).unwrap())
    };
    let before = [WAL, SNAP, DB].map(state);
    collect(&site, &[]);
    assert_eq!(row_of(&site, DB)["state"], "collected");
    assert!([WAL, SNAP, DB].map(state) == before);
}

#[test]
fn a_database_that_is_written_meanwhile_is_unread_and_the_wal_still_counts() {
    let site = stopped_member();
    // The full length of a WAL file gives the writer time.
    File::options().write(true).open(data(&site, WAL)).unwrap().set_len(64_000_000).unwrap();
    let database = File::options().write(true).open(data(&site, DB)).unwrap();
    let is_over = AtomicBool::new(false);
    thread::scope(|scope| {
        scope.spawn(|| {
            for count in (0_u64..).take_while(|_| !is_over.load(Ordering::Relaxed)) {
                database.write_all_at(&count.to_le_bytes(), 2048).unwrap();
                thread::sleep(Duration::from_micros(200));
            }
        });
        collect(&site, &[]);
        is_over.store(true, Ordering::Relaxed);
    });
    let lines = figures(&site, DB);
    assert_eq!((&lines[0]["unread"], lines.len()), (&"changed".into(), 2), "{lines:?}");
    assert_eq!(row_of(&site, DB)["why"], "it changed while it was read");
    assert_eq!(row_of(&site, WAL)["state"], "collected");
}

#[test]
fn at_the_deadline_finished_files_are_kept_and_the_others_are_unread() {
    let site = stopped_member();
    let endless = "member/wal/0000000000000001-0000000000000030.wal";
    File::create(data(&site, endless)).unwrap().set_len(1 << 40).unwrap();
    let begun = Instant::now();
    let run = collect(&site, &["--deadline", "10s"]);
    assert!(begun.elapsed() < Duration::from_secs(10), "{:?}", begun.elapsed());
    assert_eq!((run.code, &site.manifest()["ended_by"]), (3, &"deadline".into()));
    assert_eq!(row_of(&site, WAL)["state"], "collected");
    for file in [endless, SNAP, DB] {
        assert_eq!(figures(&site, file)[0]["unread"], "deadline", "{file}");
    }
}

#[test]
fn a_file_that_cannot_be_opened_is_unread_and_a_destroyed_one_is_read() {
    let site = stopped_member();
    fs::remove_file(data(&site, DB)).unwrap();
    symlink("on-a-disk-that-is-not-mounted", data(&site, DB)).unwrap();
    fs::write(data(&site, SNAP), "").unwrap();
    collect(&site, &[]);
    assert_eq!(figures(&site, DB)[0]["unread"], "read-error");
    assert_eq!(row_of(&site, DB)["state"], "failed");
    assert_eq!(figures(&site, SNAP)[1]["figure"], "damage");
}

#[test]
fn the_site_and_the_desk_give_the_same_answer_on_a_member() {
    let harms: [fn(&Site); 4] = [
        |_| {},
        |site| fs::write(data(site, DB), "").unwrap(),
        |site| fs::write(data(site, DB), [0; 32768]).unwrap(),
        |site| fs::write(data(site, WAL), [0; 32768]).unwrap(),
    ];
    for (number, harm) in harms.iter().enumerate() {
        let site = stopped_member();
        harm(&site);
        collect(&site, &[]);
        // The figures are analysed alone, in the place of the files: the desk has no other rows.
        let on_site = site::find(&site.unpack(&site.bundle()), "db.figures");
        let at_desk = answers(&site.home().join("data"));
        fs::remove_dir_all(data(&site, "member")).unwrap();
        fs::rename(on_site.ancestors().nth(2).unwrap(), data(&site, "member")).unwrap();
        assert_eq!(answers(&site.home().join("data")), at_desk, "harm {number}");
    }
}

#[test]
fn the_site_and_the_desk_give_the_same_answer_on_a_backup() {
    let site = stopped_member();
    fs::remove_dir_all(data(&site, "member")).unwrap();
    let script = "gzip -k nightly.db; head -c 20000 nightly.db >cut.db; : >empty.db
        echo 'Error: planted-value is no endpoint' >error.db";
    assert!(
        Command::new("sh")
            .args(["-ec", script])
            .current_dir(site.home())
            .status()
            .unwrap()
            .success()
    );
    let mut zip = zip::ZipWriter::new(File::create(site.home().join("nightly.zip")).unwrap());
    zip.start_file("backup/nightly", zip::write::SimpleFileOptions::default()).unwrap();
    std::io::copy(&mut File::open(site.home().join("nightly.db")).unwrap(), &mut zip).unwrap();
    zip.finish().unwrap();
    for (file, verdict) in [
        ("nightly.db", "restorable"),
        ("nightly.db.gz", "restorable-after-unpacking"),
        ("nightly.zip", "restorable-after-unpacking"),
        ("cut.db", "damaged"),
        ("empty.db", "not-a-snapshot"),
        ("error.db", "not-a-snapshot"),
    ] {
        collect(&site, &["--snapshot", file]);
        let on_site = answers(&site.bundle())["backups"].take();
        assert_eq!(on_site[0]["verdict"], verdict, "{file}");
        assert_eq!(on_site, answers(&site.home().join(file))["backups"], "{file}");
        assert!(!site.whole_text().contains("planted"), "{file}");
        site.take();
    }
}

#[test]
fn a_backup_that_cannot_be_opened_is_refused_before_anything_runs() {
    let site = Site::healthy();
    for (flags, words) in [
        (&["--snapshot", "gone.db"][..], "cannot open gone.db: No such file"),
        (&["--snapshot", "data"], "--data-dir"),
        (&["--snapshot", "gone.db", "--print-script"], "the script cannot read a backup"),
    ] {
        let run = site.collect(flags);
        assert!(run.code == 2 && run.stderr.contains(words), "{}", run.describe());
    }
    assert!(!site.was_run());
}

#[test]
fn the_script_and_ssh_say_that_only_the_program_reads_the_files() {
    let site = stopped_member();
    let run = site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    let row = state_of(&site.take().0, "files/member");
    let why = row["why"].as_str().unwrap();
    assert!(why.contains("the script cannot read") && why.contains("etcd-triage collect"), "{why}");
    assert!(run.stderr.lines().rev().take(2).any(|line| line == why), "{}", run.stderr);
    site.tool("ssh", r#"while [ "$1" != -- ]; do shift; done; shift 2; sh -c "$*""#);
    let screen = collect(&site, &["--ssh", "db-2"]).stdout;
    let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(screen.contains("stopped member on db-2. To include them"), "{screen}");
    assert_eq!(state_of(&site.manifest(), "db-2/files/member")["why"], why);
}
