//! Tests bundles that are truncated, altered or from another release, and several bundles together.

use std::{fs, io::Write};

use serde_json::Value;

use crate::site::{self, Site, analyze};

#[test]
fn a_truncated_bundle_is_read_and_reported_as_truncated() {
    let site = Site::healthy();
    site.collect(&["--interval", "0s"]);
    let whole = fs::read(site.bundle()).unwrap();
    let cut = site.out().join("cut.tar.gz");
    for share in [30, 50, 75, 90, 99] {
        fs::File::create(&cut).unwrap().write_all(&whole[..whole.len() * share / 100]).unwrap();
        let diagnosis = analyze(&cut);
        assert_eq!(diagnosis["input"]["layout"], "bundle", "{share} %");
        let unread = diagnosis["coverage"]["unread"].to_string();
        assert!(unread.contains("cut off"), "{share} %: {unread}");
        assert!(
            unread.contains("listed in the manifest but missing") || share > 95,
            "{share} %: {unread}"
        );
    }
}

#[test]
fn a_second_collection_in_the_same_second_overwrites_nothing() {
    let site = Site::healthy();
    for _ in 0..3 {
        assert_eq!(site.collect(&["--interval", "0s"]).code, 0);
    }
    assert_eq!(site.entries_in_out(), 3);
}

#[test]
fn checksums_reveal_an_altered_file() {
    let site = Site::healthy();
    site.collect(&["--interval", "0s"]);
    let folder = site.unpack(&site.bundle());
    let inspect = || site::run(&["inspect", "--hashes", &folder.to_string_lossy()]);
    assert!(!inspect().stdout.contains("altered"), "{}", inspect().describe());
    let health = site::find(&folder, "endpoint-health.txt");
    let text = fs::read_to_string(&health).unwrap().replace("2.1ms", "9.9ms");
    fs::write(&health, text).unwrap();
    let stdout = inspect().stdout;
    let altered: Vec<&str> = stdout.lines().filter(|line| line.contains("altered")).collect();
    assert_eq!(altered.len(), 1, "{stdout}");
    assert!(
        altered[0].contains("etcdctl/endpoint-health.txt: its SHA-256 does not match the manifest"),
        "{altered:?}"
    );
}

#[test]
fn a_newer_bundle_format_is_rejected_by_name() {
    let site = Site::healthy();
    site.collect(&["--interval", "0s"]);
    let folder = site.unpack(&site.bundle());
    let manifest = site::find(&folder, "manifest.json");
    let text = fs::read_to_string(&manifest)
        .unwrap()
        .replace("etcd-triage/bundle/1.0", "etcd-triage/bundle/3.1");
    fs::write(&manifest, text).unwrap();
    let run = site::run_analyze(&folder);
    assert_eq!(run.code, 2, "{}", run.describe());
    assert!(run.stderr.contains("bundle format 3.1"), "{}", run.stderr);
}

#[test]
fn bundles_of_several_nodes_side_by_side_are_one_cluster() {
    let site = Site::healthy();
    site.collect(&["--interval", "0s", "-o", &site.out().join("a.tar.gz").to_string_lossy()]);
    let folder = site.unpack(&site.out().join("a.tar.gz"));
    let run = site::run_analyze(&folder);
    let one: Value = serde_json::from_str(&run.stdout).unwrap();
    fs::rename(folder.join("a"), folder.join("b")).unwrap();
    site.unpack(&site.out().join("a.tar.gz"));
    let two = analyze(&folder);
    for key in ["primary", "impact", "confidence", "headline"] {
        assert_eq!(two["verdict"][key], one["verdict"][key]);
    }
    assert_eq!(two["id"], one["id"]);
    assert_eq!(
        two["coverage"]["artifacts"].as_u64(),
        one["coverage"]["artifacts"].as_u64().map(|n| 2 * n)
    );
}

#[test]
fn a_second_bundle_from_root_fills_the_gaps_of_the_first() {
    let site = Site::healthy();
    let gaps = |diagnosis: &Value| diagnosis["coverage"]["gaps"].to_string();
    site.tool("ps", "echo 'USER PID COMMAND'; echo 'root 9 etcd --name=a --advertise-client-urls=http://10.0.0.1:2379'");
    site.tool(
        "journalctl",
        "echo 'Hint: You are currently not seeing messages from other users and the system.' >&2",
    );
    let first = site.out().join("user.tar.gz");
    site.collect(&["--interval", "0s", "-o", &first.to_string_lossy()]);
    assert!(gaps(&analyze(&first)).contains("There is no etcd log."));
    site.tool(
        "journalctl",
        "echo '2026-11-22T10:00:01+0000 a etcd[9]: ready to serve client requests'",
    );
    let second = site.out().join("root.tar.gz");
    site.collect(&["--interval", "0s", "-o", &second.to_string_lossy()]);
    let (alone, both) = (analyze(&second), site::analyze_all(&[&first, &second]));
    assert!(!gaps(&both).contains("There is no etcd log."), "{}", gaps(&both));
    assert_eq!(both["verdict"]["primary"], alone["verdict"]["primary"]);
    assert_eq!(both["members"].as_array().map(Vec::len), Some(1), "{}", both["members"]);
}
