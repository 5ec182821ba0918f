//! A ring in the bundles of the program, of the script and of `--ssh`, and with pseudonyms.

use std::{
    fs,
    io::Write,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use etcd_triage::collect::{ByteBudget, Options, ring::Ring, script};
use serde_json::Value;

use super::{HOUR_MS, START_MS, names, open, outline, row, text_of, usage};
use crate::site::{self, Site, analyze, rows, state_of};

const CAPTURE: &str = "etcd-triage capture at 2026-11-22T10:00:10Z: slow-fsyncs

## The largest users of disks and CPUs in the minute before, without etcd
    CPU ms     KiB read  KiB written  program (unit)
       900            0       204800  7payroll (payroll.service)
        20            0         4096  tar (pod ledger/books-0)
0      0      10.0.0.1:2379 10.0.0.9:40000
2026-11-22T10:00:01+0000 db-1 systemd[1]: Started payroll.service.
";

const FILES: [&str; 4] = [
    "captures/20261122T100010Z.txt",
    "watch-20261122T100000Z.recording",
    "watch-20261122T110000Z.recording",
    "watch-20261122T120000Z.recording",
];

/// Starts a ring that has a compressed, a twofold and a plain recording, a capture, and files that
/// are not its own.
fn running_ring(site: &Site) -> (Ring, PathBuf) {
    let folder = site.home().join("my ring");
    let ring = open(&folder, 0);
    ring.append(&[row(0), row(10_000), usage("7payroll", "payroll.service")]);
    ring.add_capture(START_MS + 10_000, 1, CAPTURE.to_owned());
    ring.append(&[row(HOUR_MS), usage("tar", "pod ledger/books-0")]);
    ring.append(&[row(2 * HOUR_MS), usage("passwd", "pod kube-system/kube-apiserver-db-1")]);
    let newest = folder.join("ring-20261122T120000Z.recording");
    site::await_condition("the last row", || {
        newest.exists() && text_of(&newest).contains("passwd")
    });
    fs::write(folder.join("my ring-20261122T080000Z.recording"), "foreign\n").unwrap();
    symlink("my ring-20261122T080000Z.recording", folder.join("ring-20261122T090000Z.recording"))
        .unwrap();
    (ring, folder)
}

fn flags<'a>(folder: &'a Path, more: &[&'a str]) -> Vec<&'a str> {
    [&["--interval", "0s", "--watch-dir", folder.to_str().unwrap()], more].concat()
}

/// Returns the names and checksums of the ring's files below a node's folder.
fn listed(manifest: &Value, node: &str) -> Vec<(String, String)> {
    let of_row = |row: &Value| {
        let (_, name) = row["path"].as_str()?.split_once(&format!("{node}/history/"))?;
        let sum = row["sha256"].as_str().filter(|_| row["state"] == "collected")?;
        name.starts_with(['w', 'c']).then(|| (name.to_owned(), sum.to_owned()))
    };
    let mut files: Vec<_> = rows(manifest).into_iter().filter_map(of_row).collect();
    files.sort();
    files
}

#[test]
fn the_program_the_script_and_ssh_pack_the_same_files_of_a_running_ring() {
    let site = Site::healthy();
    let (_ring, folder) = running_ring(&site);
    let before = names(&folder, "");
    let plan = site.collect(&flags(&folder, &["--dry-run"])).stdout;
    assert!(plan.contains("history/watch\n") && plan.contains("my ring"), "{plan}");
    let run = site.collect(&flags(&folder, &[]));
    assert_eq!(run.code, 0, "{}", run.describe());
    assert!(!site.whole_text().contains("foreign"));
    assert_eq!(outline(&site.text(FILES[3])), ["3600", "7200"]);
    assert_eq!(site.text(FILES[0]), CAPTURE);
    let (manifest, _) = site.take();
    assert_eq!(manifest["format"], "etcd-triage/bundle/1.0");
    let by_program = listed(&manifest, "");
    assert_eq!(by_program.iter().map(|(name, _)| name).collect::<Vec<_>>(), FILES);
    site.tool("ssh", r#"while [ "$1" != -- ]; do shift; done; shift 2; sh -c "$*""#);
    let run = site.collect(&flags(&folder, &["--ssh", "db-2"]));
    assert_eq!(run.code, 0, "{}", run.describe());
    assert_eq!(listed(&site.take().0, "db-2"), by_program);
    let run = site.run_in(&["busybox", "sh"], &site.script(&flags(&folder, &[])));
    assert_eq!(run.code, 0, "{}", run.describe());
    assert_eq!(listed(&site.manifest(), ""), by_program);
    assert_eq!(names(&folder, ""), before);
}

#[test]
fn zeros_from_a_power_failure_cost_only_the_rows_that_depend_on_them() {
    let site = Site::healthy();
    let folder = site.home().join("ring");
    for begin_ms in [0, 60_000] {
        let ring = open(&folder, begin_ms);
        ring.append(&[0, 10_000, 20_000, 30_000].map(|after_ms| row(begin_ms + after_ms)));
        ring.close(START_MS + begin_ms + 30_000);
    }
    let file = folder.join("ring-20261122T100000Z.recording");
    let text = text_of(&file);
    let second = text.lines().find(|line| line.starts_with('+')).unwrap();
    fs::write(&file, text.replacen(&format!("{second}\n"), &"\0".repeat(4096), 1)).unwrap();
    let cut_capture = fs::File::create(folder.join("ring-20261122T100010Z.1.capture.gz"));
    cut_capture.unwrap().write_all(&[0x1f, 0x8b, 8]).unwrap();
    let run = site.collect(&flags(&folder, &[]));
    assert_eq!(run.code, 0, "{}", run.describe());
    assert_eq!(
        outline(&site.text(FILES[1])).join(" "),
        "started 0 stopped started 60 70 80 90 stopped"
    );
}

#[test]
fn the_oldest_recordings_are_left_out_if_the_ring_does_not_fit() {
    let site = Site::healthy();
    let folder = site.home().join("ring");
    open(&folder, 0).close(START_MS);
    let rows = "= 1795341600000 ;\n".repeat(20_000);
    for hour in 1..=3 {
        fs::write(folder.join(format!("ring-20261122T1{hour}0000Z.recording")), &rows).unwrap();
    }
    let options = Options { ring: Some(folder), ..Options::default() };
    let room = ByteBudget::default().per_node(170);
    let file = site.home().join("script");
    fs::write(&file, script(&options, std::time::Duration::from_secs(180), room)).unwrap();
    site.run_in(&["dash"], &file);
    let manifest = site.manifest();
    let state = |hour| state_of(&manifest, &format!("watch-20261122T1{hour}0000Z.recording"));
    let states = [0, 1, 2, 3].map(|hour| state(hour)["state"].clone());
    assert_eq!(states, ["skipped", "skipped", "collected", "collected"]);
}

#[test]
fn a_named_folder_without_recordings_is_missed() {
    let site = Site::healthy();
    let run = site.collect(&flags(&site.home().join("mistyped"), &[]));
    assert_eq!(run.code, 3, "{}", run.describe());
    assert!(run.stdout.contains("there are no recordings in"), "{}", run.stdout);
}

#[test]
fn pseudonyms_replace_hosts_programs_units_and_pods_and_leave_the_rows() {
    let site = Site::healthy();
    let (_ring, folder) = running_ring(&site);
    site.collect(&flags(&folder, &[]));
    let plain = (outline(&site.text(FILES[1])), site.take().1);
    let map = site.home().join("map.json");
    let sharing = ["--redact", "ips,hosts,names", "--map", map.to_str().unwrap()];
    let run = site.collect(&flags(&folder, &sharing));
    assert_eq!(run.code, 0, "{}", run.describe());
    let whole = site.whole_text();
    for name in ["payroll", "ledger", "books", "db-1", "10.0.0."] {
        assert_eq!(whole.lines().find(|line| line.contains(name)), None, "{name}");
    }
    for kept in [
        r#"{"program":"job-name-1","unit":"job-name-5.service","#,
        r#"{"program":"tar","unit":"pod job-name-3/job-name-2","#,
        r#""unit":"pod kube-system/kube-apiserver-host-1""#,
        r#""host":"host-1""#,
        "204800  job-name-1 (job-name-5.service)\n",
        "host-1 systemd[1]: Started job-name-5.service.\n",
    ] {
        assert!(whole.contains(kept), "{kept}");
    }
    assert_eq!(outline(&site.text(FILES[1])), plain.0);
    assert_eq!(analyze(&site.bundle())["verdict"]["primary"], plain.1["verdict"]["primary"]);
    let capture = site::find(&site.unpack(&site.bundle()), FILES[0]);
    let unmasked = site::run(&["unmask", "--map", sharing[3], capture.to_str().unwrap()]);
    assert_eq!(unmasked.stdout, CAPTURE);
}
