//! Checks that pseudonyms change no diagnosis. Each recording is analysed with and without them,
//! and the unmasked report must equal the plain one.

#![expect(clippy::disallowed_methods, reason = "recordings are read from `fixtures/`")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::{
    collections::BTreeMap,
    fs,
    io::BufRead,
    path::{Path, PathBuf},
};

use etcd_triage::{
    bundle::Manifest,
    diagnosis::Diagnosis,
    redact::{Content, Hide, Masks, detect_secret},
    render,
    words::EN,
};
use serde_json::Value;

use crate::analysis::diagnose_files;
use crate::fixtures::diagnosis_of;
use crate::recorded::files_of;

type Files = Vec<(String, Vec<u8>)>;

/// Splits after each newline. Tests are not optimized, so a loop over all bytes would be slow.
fn lines(mut bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let start = bytes;
        let length = bytes.skip_until(b'\n').unwrap();
        start.get(..length).filter(|line| !line.is_empty())
    })
}

/// Learns the names in all files before any is masked, as `collect --redact` does.
fn learn_masks(files: &Files) -> Masks {
    let mut masks = Masks::new([Hide::Addresses, Hide::Hosts, Hide::Names]);
    for (path, bytes) in files {
        masks.learn(path.as_bytes());
        lines(bytes).for_each(|line| masks.learn(line));
        if path.ends_with("manifest.json") {
            let manifest = Manifest::read(&String::from_utf8_lossy(bytes)).unwrap().unwrap();
            masks.learn_host(&manifest.host);
        }
    }
    masks.assign_pseudonyms();
    masks
}

/// Masks a path, including a member name used as the file name, as a user who hides that name
/// would.
fn renamed(masks: &Masks, path: &str) -> String {
    const FLAG: &str = "--name ";
    let mask = |text: &str| {
        String::from_utf8(masks.mask(text.as_bytes(), &mut BTreeMap::new()).into_owned()).unwrap()
    };
    let (folder, file) = path.rsplit_once('/').unwrap_or_default();
    let Some((stem, kind)) = file.split_once('.').filter(|_| mask(file) == file) else {
        return mask(path);
    };
    format!("{}/{}.{kind}", mask(folder), mask(&format!("{FLAG}{stem}")).trim_start_matches(FLAG))
}

fn masked(masks: &Masks, files: &Files) -> Files {
    let mask = |text: &[u8]| masks.mask(text, &mut BTreeMap::new()).into_owned();
    let mut files: Files = files
        .iter()
        .map(|(path, bytes)| {
            (renamed(masks, path), lines(bytes).map(mask).collect::<Vec<_>>().concat())
        })
        .collect();
    // Update the file sizes in each manifest.
    let lengths: BTreeMap<String, u64> =
        files.iter().map(|(path, bytes)| (path.clone(), bytes.len() as u64)).collect();
    for (path, bytes) in files.iter_mut().filter(|(path, _)| path.ends_with("manifest.json")) {
        let mut manifest = Manifest::read(&String::from_utf8_lossy(bytes)).unwrap().unwrap();
        manifest.host = masks.host(&manifest.host);
        for row in &mut manifest.rows {
            let below = path.strip_suffix("manifest.json").unwrap();
            let length = |path: &str| lengths.get(&format!("{below}{path}")).copied();
            row.bytes = row.bytes.and_then(|_| length(&row.path));
            row.sha256 = None;
            let stderr = length(&format!("{}.stderr", row.path));
            if let (Some(stderr), Some(bytes)) = (&mut row.stderr, stderr) {
                stderr.bytes = bytes;
            }
        }
        *bytes = manifest.to_text().unwrap().into_bytes();
    }
    files
}

/// Returns the files with each manifest in the program's layout, or `None` if they have it already.
/// Masking writes the script's manifest anew, which moves the lines that a report cites.
fn with_rewritten_manifests(files: &Files) -> Option<Files> {
    let mut rewritten = files.clone();
    for (_, bytes) in rewritten.iter_mut().filter(|(path, _)| path.ends_with("manifest.json")) {
        let manifest = Manifest::read(&String::from_utf8_lossy(bytes)).unwrap().unwrap();
        *bytes = manifest.to_text().unwrap().into_bytes();
    }
    (rewritten != *files).then_some(rewritten)
}

fn report(diagnosis: &Diagnosis) -> (String, Value) {
    let (mut text, mut json) = (Vec::new(), Vec::new());
    render::text::write(diagnosis, &EN, 100, &mut text).unwrap();
    render::json::write(diagnosis, &mut json).unwrap();
    (String::from_utf8(text).unwrap(), serde_json::from_slice(&json).unwrap())
}

fn unmasked(masks: &Masks, text: &str) -> String {
    String::from_utf8(
        lines(text.as_bytes()).map(|line| masks.unmask(line)).collect::<Vec<_>>().concat(),
    )
    .unwrap()
}

/// Normalizes the differences that masking may cause: checksums of the raw bytes, the point where a
/// long quote is cut, and the order of members when only some are named after their hosts.
fn normalize(value: &mut Value) {
    match value {
        Value::Object(object) => {
            for name in ["id", "digest"] {
                if object.get(name).is_some_and(|value| {
                    value.as_str().is_some_and(|text| matches!(text.len(), 12 | 64))
                }) {
                    object.remove(name);
                }
            }
            if let Some(Value::String(excerpt)) = object.get_mut("excerpt") {
                *excerpt = excerpt.chars().take(150).collect();
            }
            if let Some(Value::Array(members)) = object.get_mut("members") {
                members.sort_by_key(|member| {
                    member["key"].as_str().or(member.as_str()).map(str::to_owned)
                });
            }
            if let Some(Value::Array(trips)) = object.get_mut("round_trips") {
                trips.sort_by_key(|trip| {
                    ["from", "to", "window"].map(|end| trip[end].as_str().map(str::to_owned))
                });
            }
            object.values_mut().for_each(normalize);
        }
        Value::Array(list) if !list.is_empty() && list.iter().all(Value::is_string) => {
            list.sort_by_key(|name| name.as_str().map(str::to_owned))
        }
        Value::Array(list) => list.iter_mut().for_each(normalize),
        _ => {}
    }
}

/// Lists all failures for one recording.
fn complaints(fixture: &Path) -> Vec<String> {
    let files = files_of(fixture);
    let masks = learn_masks(&files);
    let shared = masked(&masks, &files);
    let mut failures = Vec::new();
    for (path, bytes) in &shared {
        for (at, line) in lines(bytes).enumerate() {
            if let Some(detector) = detect_secret(line) {
                failures.push(format!(
                    "{path}:{}: {detector}: {}",
                    at + 1,
                    String::from_utf8_lossy(line)
                ));
            }
        }
    }
    if masked(&masks, &shared) != shared {
        failures.push("a second pass changes something".to_owned());
    }
    let rewritten = with_rewritten_manifests(&files).map(|files| diagnose_files(&files));
    let (_, mut plain) = report(rewritten.as_ref().unwrap_or_else(|| diagnosis_of(fixture)));
    let (_, hidden) = report(&diagnose_files(&shared));
    let mut back: Value = serde_json::from_str(&unmasked(&masks, &hidden.to_string())).unwrap();
    normalize(&mut plain);
    normalize(&mut back);
    if plain != back {
        let (plain, back) = (format!("{plain:#}"), format!("{back:#}"));
        let differs = plain.lines().zip(back.lines()).filter(|(a, b)| a != b).take(3);
        failures.extend(differs.map(|(a, b)| format!("\n    {a}\n    {b}")));
        if failures.is_empty() {
            failures.push("the reports differ".to_owned());
        }
    }
    failures
}

fn recordings() -> Vec<PathBuf> {
    let entries = fs::read_dir("fixtures").unwrap().map(|entry| entry.unwrap().path());
    let mut all: Vec<PathBuf> = entries.filter(|path| path.join("input.tar.gz").exists()).collect();
    all.sort();
    all
}

/// Checks the recordings on all CPUs, because each is analysed twice.
fn assert_same_reports(recordings: &[PathBuf]) {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let part = |n: usize| recordings.iter().skip(n).step_by(threads);
    let check = |path: &PathBuf| {
        complaints(path)
            .into_iter()
            .map(|failure| format!("{}: {failure}", path.display()))
            .collect::<Vec<_>>()
    };
    let failures: Vec<String> = std::thread::scope(|scope| {
        let started: Vec<_> = (0..threads)
            .map(|n| scope.spawn(move || part(n).flat_map(check).collect::<Vec<_>>()))
            .collect();
        started.into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    });
    assert!(failures.is_empty(), "\n{}\n", failures.join("\n"));
}

/// Fixtures whose members are identified only by file names. Pseudonyms change those names, so
/// answers can no longer be attributed.
const BY_FILE_NAMES: &[&str] =
    &["fixtures/rancher-logs-slow-fsync-3.5.30", "fixtures/rancher-logs-wal-corrupt-3.3.25"];

#[test]
#[ignore = "takes a minute: tests/run does it"]
fn recordings_of_all_kinds_have_the_same_report_with_pseudonyms() {
    let mut all = recordings();
    all.retain(|path| !BY_FILE_NAMES.iter().any(|name| path.ends_with(name)));
    assert!(all.len() > 100);
    assert_same_reports(&all);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn some_recordings_have_the_same_report_with_pseudonyms() {
    // These cover names in certificates and DNS, members known only by address, old and new log
    // formats, and a lone member.
    let some = [
        "tls-3.5.30",
        "names-gone-3.3.25",
        "bootstrapped-3.3.25",
        "partition-follower-3.4.23",
        "quorum-lost-3.5.1",
        "clock-behind-3.3.25",
    ];
    let some: Vec<PathBuf> =
        some.iter().map(|name| PathBuf::from(format!("fixtures/lab-{name}"))).collect();
    assert_same_reports(&some);
}

#[test]
fn the_hosts_in_the_files_that_define_etcd_get_pseudonyms() {
    for (line, expected) in [
        ("image: images.acme.test/etcd:3.5", "image: host-1.site-1.example/etcd:3.5"),
        ("Config.Image=hub.acme.test:5000/etcd", "Config.Image=host-1.site-1.example:5000/etcd"),
        ("image: bitnami/etcd:3.5", "image: bitnami/etcd:3.5"),
        ("node-name: 'paris'", "node-name: 'host-1'"),
        ("ConditionHost=!paris", "ConditionHost=!host-1"),
    ] {
        let mut masks = Masks::new([Hide::Hosts]);
        masks.learn(line.as_bytes());
        masks.assign_pseudonyms();
        let masked = masks.mask(line.as_bytes(), &mut BTreeMap::new());
        assert_eq!(String::from_utf8_lossy(&masked), expected);
    }
}

#[test]
fn a_name_that_only_a_setting_or_its_variable_has_gets_a_pseudonym() {
    for text in [
        "name: 'paris'",
        "        host: paris",
        "ETCD_DISCOVERY_SRV=\"paris.test\"",
        "  --peer-cert-allowed-cn paris",
        "  - --client-cert-allowed-hostname=paris",
        "host-whitelist: ['lyon', 'paris']",
        "  allowed-cn:\n  - lyon\n  - paris\nlog-outputs:\n  - stderr",
        "ExecStart=etcd --name $ME --log-outputs=$TO\nME=lyon\nME=paris\nTO=stderr",
        "Environment=\"A=lyon\" B=paris.test\nExecStart=etcd --listen-peer-urls=http://${A}.${B}",
    ] {
        let lines: Vec<String> = text.lines().map(|line| format!("/etc/etcd:1:{line}")).collect();
        let mut masks = Masks::new([Hide::Hosts, Hide::Names]);
        for line in &lines {
            masks.learn(line.as_bytes());
        }
        masks.assign_pseudonyms();
        for line in &lines {
            let masked = masks.mask(line.as_bytes(), &mut BTreeMap::new());
            let masked = String::from_utf8_lossy(&masked);
            assert!(!masked.contains("paris") && !masked.contains("lyon"), "{masked}");
            assert_eq!(masked.contains("stderr"), line.contains("stderr"), "{masked}");
        }
    }
}

#[test]
fn the_vocabulary_has_every_word_that_a_plain_host_prints() {
    let mut masks = Masks::new([Hide::SiteWords]);
    for fixture in ["login-missing-3.7.4", "host-unit-mount-failed-3.5.30"] {
        for (path, bytes) in files_of(format!("fixtures/{fixture}")) {
            let Some((_, path)) = path.split_once("nodes/") else { continue };
            let content = Content::of(&format!("nodes/{path}"));
            lines(&bytes).for_each(|line| masks.learn_in(content, line));
        }
    }
    masks.assign_pseudonyms();
    let map: Value = serde_json::from_str(&masks.to_text().unwrap()).unwrap();
    // This is the cluster's token.
    assert_eq!(map["words"], serde_json::json!({"shop": "anon1"}));
}
