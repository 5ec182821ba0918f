//! Tests what the figures give away, and their pseudonyms.

use std::fs;

use serde_json::Value;

use super::{DB, SNAP, WAL, collect, figures, row_of, stopped_member};
use crate::site::{self, Site, analyze};

/// The site's own names in the files.
const NAMES: [&str; 7] =
    ["medlar", "fruit.plum", "damsons", "pear-operator", "quince", "orchard", "10.20.30.40"];

fn prefixes(site: &Site) -> Vec<String> {
    let lines = figures(site, DB).into_iter().filter(|figure| figure["figure"] == "prefix");
    lines.filter_map(|figure| Some(figure["prefix"].as_str()?.to_owned())).collect()
}

/// Returns the figures that hold no name.
fn numbers_and_digests(site: &Site) -> Vec<Value> {
    let named = ["prefix", "rewritten-key", "member", "member-change"];
    let all = [WAL, SNAP, DB].into_iter().flat_map(|file| figures(site, file));
    all.filter(|figure| !named.iter().any(|name| figure["figure"] == *name)).collect()
}

#[test]
fn no_key_value_or_secret_leaves_the_site_and_the_prefixes_stay() {
    let site = stopped_member();
    let run = collect(&site, &["--snapshot", "nightly.db"]);
    let all = site.whole_text() + &run.describe();
    for secret in ["planted", "hush-of-the-peer", "0123456789abcdefghij"] {
        assert!(!all.contains(secret), "{secret} has left the site");
    }
    assert!(NAMES.iter().all(|name| all.contains(name)));
    let prefixes = prefixes(&site);
    for kept in ["/registry/secrets", "/registry/fruit.plum.test/damsons", "/medlar", "/tokens"] {
        assert!(prefixes.iter().any(|prefix| prefix == kept), "{kept}: {prefixes:?}");
    }
    assert!(prefixes.iter().all(|prefix| !prefix.contains("[key")), "{prefixes:?}");
    for file in [WAL, SNAP, DB, "backup/nightly.db"] {
        let row = row_of(&site, file);
        assert!(row["state"] == "collected" && row["redactions"]["password"].is_u64(), "{row}");
    }
}

#[test]
fn pseudonyms_cover_the_figures_and_leave_the_diagnosis_as_it_is() {
    let site = stopped_member();
    site.tool("journalctl", "echo 'etcd[9]: range /registry/fruit.plum.test/damsons/a/b'");
    collect(&site, &[]);
    let (numbers, real_prefixes) = (numbers_and_digests(&site), prefixes(&site));
    let (_, plain) = site.take();
    // A map of an earlier release has no tables for prefixes.
    let map = site.home().join("map.json");
    fs::write(&map, r#"{"format":"etcd-triage/map/1","names":{"older":"member-1"}}"#).unwrap();
    let map = map.to_string_lossy();
    collect(&site, &["--redact", "ips,hosts,names", "--map", &map]);
    let all = site.whole_text();
    for name in NAMES {
        assert!(!all.contains(name), "{name} has left the site");
    }
    assert_eq!(numbers_and_digests(&site), numbers);
    let masked = analyze(&site.bundle());
    assert_eq!(masked["verdict"]["primary"], plain["verdict"]["primary"]);
    let codes = |diagnosis: &Value| -> Vec<Value> {
        diagnosis["findings"].as_array().unwrap().iter().map(|it| it["code"].clone()).collect()
    };
    assert_eq!(codes(&masked), codes(&plain));
    let prefixes = prefixes(&site);
    assert!(prefixes.iter().any(|prefix| prefix == "/registry/secrets"), "{prefixes:?}");
    let report = site.home().join("report.txt");
    fs::write(&report, prefixes.join("\n") + "\nkey-writer-1 member-1").unwrap();
    let unmasked = site::run(&["unmask", &report.to_string_lossy(), "--map", &map]).stdout;
    assert_eq!(unmasked, real_prefixes.join("\n") + "\npear-operator older");
}

#[test]
fn figures_are_unchanged_when_a_bundle_is_packed_again() {
    let site = stopped_member();
    collect(&site, &["--snapshot", "nightly.db"]);
    let all = |site: &Site| [WAL, SNAP, DB, "backup/nightly.db"].map(|file| figures(site, file));
    let before = all(&site);
    fs::copy(site.bundle(), site.home().join("first.tar.gz")).unwrap();
    site.take();
    collect(&site, &["--from", "first.tar.gz"]);
    assert_eq!(all(&site), before);
}

#[test]
fn a_member_with_a_dropped_file_does_not_seem_to_have_lost_it() {
    let site = stopped_member();
    collect(&site, &["--drop", "db.figures"]);
    assert_eq!(row_of(&site, WAL)["why"], "left out with another file of this member");
    assert!(site::names_in(&site.bundle()).iter().all(|name| !name.ends_with(".figures")));
}
