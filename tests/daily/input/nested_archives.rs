//! Tests tickets, which are archives or folders that contain archives. A ticket must get the same
//! diagnosis as its archives given separately.

#![expect(clippy::disallowed_methods, reason = "archives are made from fixtures here")]
#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use etcd_triage::{
    analyze,
    bundle::{Input, Limits, MANIFEST},
    render,
    words::EN,
};
use serde_json::Value;
use tempfile::TempDir;
use zip::CompressionMethod;

use crate::archives::{Files, folder, gzip, tar, zip};
use crate::program;
use crate::recorded;

/// The bundles of a recording's nodes, each with its top folder.
fn nodes(fixture: &str) -> Vec<(String, Files)> {
    let mut out: BTreeMap<String, Files> = BTreeMap::new();
    for (path, bytes) in recorded::files_of(format!("fixtures/{fixture}")) {
        out.entry(path.split('/').next().unwrap().to_owned()).or_default().push((path, bytes));
    }
    out.into_iter().collect()
}

/// An archive format: its file extension and its packing function.
type ArchiveFormat = (&'static str, fn(&Files) -> Vec<u8>);

const ARCHIVE_FORMATS: [ArchiveFormat; 4] = [
    ("tar.gz", |files| gzip(&tar(files))),
    ("zip", |files| zip(files, CompressionMethod::Deflated)),
    ("tar", tar),
    ("stored.zip", |files| zip(files, CompressionMethod::Stored)),
];

/// Packs each node's bundle in a different format.
fn packed(nodes: &[(String, Files)]) -> Files {
    let forms = ARCHIVE_FORMATS.iter().cycle();
    nodes
        .iter()
        .zip(forms)
        .map(|((name, files), (ending, pack))| (format!("{name}.{ending}"), pack(files)))
        .collect()
}

fn below(top: &str, files: &Files) -> Files {
    files.iter().map(|(path, bytes)| (format!("{top}{path}"), bytes.clone())).collect()
}

fn write(at: &TempDir, files: &Files) -> Vec<PathBuf> {
    let at = folder(at.path(), files);
    files.iter().map(|(path, _)| at.join(path)).collect()
}

fn diagnosed(inputs: &[PathBuf], limits: &Limits) -> Value {
    let inputs: Vec<Input> = inputs.iter().cloned().map(Input::Path).collect();
    let diagnosis = analyze::analyze(&inputs, limits, &EN).unwrap();
    let mut out = Vec::new();
    render::json::write(&diagnosis, &mut out).unwrap();
    serde_json::from_slice(&out).unwrap()
}

fn diagnose_with_defaults(inputs: &[PathBuf]) -> Value {
    diagnosed(inputs, &Limits::default())
}

/// Removes the paths from a diagnosis and sorts its arrays, because paths break ties, for example
/// between events in the same second.
fn without_paths(mut diagnosis: Value) -> Value {
    fn strip(value: &mut Value) {
        match value {
            Value::Object(fields) => {
                fields.remove("path");
                fields.values_mut().for_each(strip);
            }
            Value::Array(items) => {
                items.iter_mut().for_each(strip);
                items.sort_by_key(Value::to_string);
            }
            _ => {}
        }
    }
    strip(&mut diagnosis);
    diagnosis
}

/// Returns all paths that the findings cite.
fn paths(diagnosis: &Value) -> Vec<String> {
    let mut out = Vec::new();
    fn walk(value: &Value, out: &mut Vec<String>) {
        match value {
            Value::Object(fields) => {
                out.extend(fields.get("path").and_then(Value::as_str).map(str::to_owned));
                fields.values().for_each(|value| walk(value, out));
            }
            Value::Array(items) => items.iter().for_each(|value| walk(value, out)),
            _ => {}
        }
    }
    walk(&diagnosis["findings"], &mut out);
    out
}

fn inspected(input: &Path) -> String {
    let output = Command::new(program::program()).arg("inspect").arg(input).output().unwrap();
    String::from_utf8(output.stdout).unwrap()
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_ticket_gets_the_same_diagnosis_as_its_separate_archives() {
    for fixture in [
        "lab-partition-3.5.30",
        "lab-disk-full-3.3.25",
        "lab-client-refused-3.5.30",
        "lab-data-older-3.3.25",
    ] {
        let archives = packed(&nodes(fixture));
        assert_eq!(archives.len(), 3, "{fixture}");
        let beside = TempDir::new().unwrap();
        let apart = diagnose_with_defaults(&write(&beside, &archives));
        assert!(
            apart["findings"].as_array().is_some_and(|findings| !findings.is_empty()),
            "{fixture}"
        );
        let at = TempDir::new().unwrap();
        let inside = below("ticket 4711/", &archives);
        write(&at, &below("folder/", &archives));
        write(
            &at,
            &vec![
                ("ticket.zip".into(), zip(&inside, CompressionMethod::Deflated)),
                ("stored.zip".into(), zip(&inside, CompressionMethod::Stored)),
                ("ticket.tar".into(), tar(&inside)),
                ("ticket.tgz".into(), gzip(&tar(&archives))),
            ],
        );
        for form in ["folder", "ticket.zip", "stored.zip", "ticket.tar", "ticket.tgz"] {
            let together = diagnose_with_defaults(&[at.path().join(form)]);
            let cited = paths(&together);
            assert!(
                cited.iter().all(|path| archives
                    .iter()
                    .any(|(name, _)| path.starts_with(&format!("{name}/nodes/")))),
                "{cited:?}"
            );
            assert_eq!(
                without_paths(together),
                without_paths(apart.clone()),
                "{fixture} as {form}"
            );
        }
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_nested_ticket_is_read_and_deeper_archives_are_reported_as_unread() {
    let archives = packed(&nodes("lab-disk-full-3.3.25"));
    let (beside, at) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let apart = diagnose_with_defaults(&write(&beside, &archives));
    let call = ("calls/monday.txt".to_owned(), b"hallo\n".to_vec());
    for (name, ticket) in [
        ("a.tar", tar(&archives)),
        ("b.zip", zip(&below("ticket 4711/", &archives), CompressionMethod::Deflated)),
        ("c.zip", zip(&archives, CompressionMethod::Stored)),
        ("d.tgz", gzip(&tar(&archives))),
    ] {
        for (outer, pack) in ARCHIVE_FORMATS {
            let outer = &write(
                &at,
                &vec![(
                    format!("{name}-in.{outer}"),
                    pack(&vec![(format!("mails/{name}"), ticket.clone())]),
                )],
            )[0];
            let together = diagnose_with_defaults(std::slice::from_ref(outer));
            let cited = paths(&together);
            assert!(
                !cited.is_empty() && cited.iter().all(|path| path.starts_with(&format!("{name}/"))),
                "{cited:?}"
            );
            assert_eq!(without_paths(together), without_paths(apart.clone()), "{outer:?}");
        }
        let deep = tar(&vec![
            ("2.tar".to_owned(), tar(&vec![(name.to_owned(), ticket), call.clone()])),
            call.clone(),
        ]);
        let unread_entries = diagnose_with_defaults(&write(&at, &vec![("deep.tar".into(), deep)]))
            ["coverage"]["unread"]
            .clone();
        for (archive, _) in &archives {
            let path = format!("2.tar/{name}/{archive}");
            let has_path = |unread: &&Value| unread["path"] == path.as_str();
            let why = unread_entries.as_array().unwrap().iter().find(has_path).unwrap()["why"]
                .as_str()
                .unwrap();
            assert!(
                why.contains("inside 2 levels of archives")
                    && why.ends_with("pass it as a separate input"),
                "{why}"
            );
        }
    }
}

#[test]
fn paths_in_a_ticket_among_several_inputs_begin_with_the_input_number() {
    let archives = packed(&nodes("lab-partition-3.5.30"));
    let (beside, at) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let apart = diagnose_with_defaults(&write(&beside, &archives));
    let ticket = zip(&archives[..2].to_vec(), CompressionMethod::Deflated);
    let inputs = write(&at, &vec![("ticket.zip".into(), ticket), archives[2].clone()]);
    let turned = [inputs[1].clone(), inputs[0].clone()];
    let together = diagnose_with_defaults(&inputs);
    assert_eq!(together, diagnose_with_defaults(&turned));
    assert_eq!(together["id"], apart["id"]);
    let cited = paths(&together);
    let is_numbered = |path: &String| {
        let (number, rest) = path.split_once('/').unwrap();
        ["1", "2"].contains(&number)
            && (rest.starts_with("nodes/")
                || archives.iter().any(|(name, _)| rest.starts_with(name)))
    };
    assert!(!cited.is_empty() && cited.iter().all(is_numbered), "{cited:?}");
}

#[test]
fn each_archive_keeps_its_form_its_top_folder_and_its_manifest() {
    let mut nodes = nodes("lab-partition-3.5.30");
    // One node loses its log, and another is sent as a sosreport.
    let lost = nodes[0].1.iter().position(|(path, _)| path.ends_with("journal/etcd.log")).unwrap();
    nodes[0].1.remove(lost);
    let mut archives = packed(&nodes[..2]);
    let log =
        nodes[2].1.iter().find(|(path, _)| path.ends_with("journal/etcd.log")).unwrap().1.clone();
    let report = vec![
        (
            "sosreport-etcd-c-2026-11-26-abcdefg/sos_commands/logs/journalctl_--no-pager"
                .to_owned(),
            log,
        ),
        (
            "sosreport-etcd-c-2026-11-26-abcdefg/version.txt".to_owned(),
            b"sosreport: 4.7.2\n".to_vec(),
        ),
    ];
    archives.push(("sos.tar.gz".into(), gzip(&tar(&report))));
    let at = TempDir::new().unwrap();
    let listing = inspected(
        &write(&at, &vec![("ticket.zip".into(), zip(&archives, CompressionMethod::Deflated))])[0],
    );
    let (first, second) = (&archives[0].0, &archives[1].0);
    assert!(listing.contains(&format!("  {first}: layout bundle, ")), "{listing}");
    assert!(listing.contains(&format!("  {second}: layout bundle, ")), "{listing}");
    assert!(listing.contains("  sos.tar.gz: layout sosreport 4.7.2, 2 entries\n"), "{listing}");
    assert!(
        listing.contains(&format!("  {second}/{MANIFEST}\n"))
            && listing.contains("  sos.tar.gz/version.txt\n"),
        "{listing}"
    );
    let flat = listing.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        flat.contains(&format!(
            "{first}/nodes/etcd-a/journal/etcd.log: listed in the manifest but missing"
        )),
        "{listing}"
    );
    assert!(
        !flat.contains(&format!("{second}/nodes/etcd-b/journal/etcd.log: in the manifest")),
        "{listing}"
    );
}

#[test]
fn a_paste_inside_a_ticket_counts_like_a_separate_input() {
    let archives = packed(&nodes("lab-partition-3.5.30"));
    let paste = fs::read("fixtures/cloudos-wal-not-found/input.txt").unwrap();
    let all = [archives, vec![("paste.txt".into(), paste)]].concat();
    let (beside, at) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let apart = diagnose_with_defaults(&write(&beside, &all));
    let together = diagnose_with_defaults(&write(&at, &vec![("ticket.tar".into(), tar(&all))]));
    assert_eq!(together["id"], apart["id"]);
    assert_eq!(together["verdict"], apart["verdict"]);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_nested_zip_too_large_for_memory_is_streamed_and_directory_problems_are_reported() {
    let mut archives = packed(&nodes("lab-partition-3.5.30"));
    let at = TempDir::new().unwrap();
    let small = Limits { held_bytes: 1000, ..Limits::default() };
    let input = write(&at, &vec![("ticket.tar".into(), tar(&archives))]);
    assert_eq!(diagnosed(&input, &small), diagnose_with_defaults(&input));
    let zipped = archives.iter_mut().find(|(name, _)| name.ends_with(".zip")).unwrap();
    let listed = zipped.1.windows(4).position(|four| four == b"PK\x01\x02").unwrap();
    // Corrupt the first entry's size in the central directory.
    zipped.1[listed + 24] ^= 1;
    let inputs = write(
        &at,
        &vec![
            ("ticket.tar".into(), tar(&archives)),
            ("ticket.zip".into(), zip(&archives, CompressionMethod::Deflated)),
            ("stored.zip".into(), zip(&archives, CompressionMethod::Stored)),
        ],
    );
    for input in &inputs {
        let unread =
            diagnosed(std::slice::from_ref(input), &small)["coverage"]["unread"].to_string();
        // An uncompressed nested zip can be read from its end, whatever its size.
        let words = if input.ends_with("stored.zip") {
            "contradicts the archive's directory"
        } else {
            "a zip archive of more than 1000 bytes"
        };
        assert!(unread.contains(words), "{unread}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn archives_of_two_clusters_are_refused_by_their_names() {
    let (one, other) =
        (packed(&nodes("lab-idle-3.5.1")[..2]), packed(&nodes("lab-load-3.4.23")[1..]));
    let archives = [
        one.clone(),
        other.clone(),
        vec![("call.tar".into(), tar(&vec![("x/call.txt".into(), b"hallo\n".to_vec())]))],
    ]
    .concat();
    let at = TempDir::new().unwrap();
    let ticket = write(
        &at,
        &vec![
            ("ticket.tar".into(), tar(&archives)),
            ("unpacked/call.txt".into(), b"hallo\n".to_vec()),
        ],
    );
    write(&at, &below("unpacked/", &archives));
    for ticket in [ticket[0].clone(), at.path().join("unpacked")] {
        let output = Command::new(program::program()).arg("analyze").arg(&ticket).output().unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr)
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ");
        assert_eq!(output.status.code(), Some(2), "{stderr}");
        // The message lists each cluster's id and its archives.
        let clusters: Vec<&str> = stderr.split("cluster ").skip(1).collect();
        let names = |files: &Files| {
            let names: Vec<String> =
                files.iter().map(|(name, _)| format!("{}/{name}", ticket.display())).collect();
            format!(": {}", names.join(", "))
        };
        for files in [&one, &other] {
            let matching: Vec<_> = clusters
                .iter()
                .filter(|cluster_line| cluster_line.contains(&names(files)))
                .collect();
            assert_eq!(matching.len(), 1, "{stderr}");
            let id = matching[0].split(':').next().unwrap();
            assert!(u64::from_str_radix(id, 16).is_ok(), "{id} in {stderr}");
        }
        assert!(stderr.contains("unknown cluster: ") && stderr.contains("/call.tar "), "{stderr}");
        assert!(
            stderr.contains("pass the inputs of one cluster at a time, or all of them with --each; unpack an archive first"),
            "{stderr}"
        );
        assert_listed_by_cluster(&ticket, &[&one, &other]);
    }
    // Follow the advice: analyze each cluster's archives in a separate call.
    for files in [one, other] {
        let apart = diagnose_with_defaults(
            &files
                .iter()
                .map(|(name, _)| at.path().join("unpacked").join(name))
                .collect::<Vec<_>>(),
        );
        assert_eq!(apart["coverage"]["members_expected"], 3);
    }
}

/// Asserts that `inspect` still lists the ticket's contents, grouped by cluster.
#[expect(clippy::indexing_slicing, reason = "a test may panic")]
fn assert_listed_by_cluster(ticket: &Path, clusters: &[&Files]) {
    let output = Command::new(program::program()).arg("inspect").arg(ticket).output().unwrap();
    let shown = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(0), "{}", String::from_utf8_lossy(&output.stderr));
    let parts: Vec<&str> =
        (1..=3).map(|n| shown.split(&format!("{n} of 3: ")).nth(1).unwrap()).collect();
    let parts = [
        parts[0].split("2 of 3: ").next().unwrap(),
        parts[1].split("3 of 3: ").next().unwrap(),
        parts[2],
    ];
    assert!(parts[2].starts_with("unknown cluster") && parts[2].contains("call.txt"), "{shown}");
    for files in clusters {
        let matching: Vec<&&str> = parts.iter().filter(|part| part.contains(&files[0].0)).collect();
        assert_eq!(matching.len(), 1, "{shown}");
        let others =
            clusters.iter().filter(|other| other[0].0 != files[0].0).flat_map(|other| other.iter());
        assert!(
            matching[0].starts_with("cluster ") && matching[0].contains("members and hosts"),
            "{shown}"
        );
        assert!(files.iter().all(|(name, _)| matching[0].contains(name.as_str())), "{shown}");
        assert!(
            others.into_iter().all(|(name, _)| !matching[0].contains(name.as_str())),
            "{shown}"
        );
    }
}

#[test]
fn each_gives_a_line_for_an_input_and_none_for_the_archives_in_it() {
    let archives = packed(&nodes("lab-partition-3.5.30"));
    let at = TempDir::new().unwrap();
    let ticket =
        &write(&at, &vec![("ticket.zip".into(), zip(&archives, CompressionMethod::Deflated))])[0];
    let output = Command::new(program::program())
        .args(["analyze", "--each", "fixtures/lab-idle-3.5.1"])
        .arg(ticket)
        .output()
        .unwrap();
    let lines: Vec<Value> = String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    assert_eq!(lines.len(), 2);
    assert_eq!(lines[1]["diagnosis"], diagnose_with_defaults(std::slice::from_ref(ticket)));
}

#[test]
fn a_bundle_twice_under_two_names_counts_once() {
    let archives = packed(&nodes("lab-client-refused-3.5.30"));
    let name = |(path, bytes): &(String, Vec<u8>)| (format!("copies/{path}"), bytes.clone());
    let twice: Files = archives.iter().cloned().chain(archives.iter().map(name)).collect();
    let at = TempDir::new().unwrap();
    let inputs =
        write(&at, &vec![("once.tar".into(), tar(&archives)), ("twice.tar".into(), tar(&twice))]);
    let (once, again) =
        (diagnose_with_defaults(&inputs[..1]), diagnose_with_defaults(&inputs[1..]));
    assert_eq!((&once["id"], &once["input"]["digest"]), (&again["id"], &again["input"]["digest"]));
    assert_eq!(once["coverage"]["artifacts"], again["coverage"]["artifacts"]);
    let unread = again["coverage"]["unread"].to_string();
    assert_eq!(unread.matches("it has the same content as").count(), 3, "{unread}");
}

#[test]
fn gaps_in_a_ticket_are_reported_once_with_full_paths() {
    let (_, bundle) = &nodes("lab-snap-corrupt-3.5.1")[0];
    let without = |end: &str| -> Files {
        bundle.iter().filter(|(path, _)| !path.ends_with(end)).cloned().collect()
    };
    let archives: Files = vec![
        ("a.tar".into(), tar(&without("etcdctl/member-list.json"))),
        (
            "b.tar".into(),
            tar(&[
                without("etcdctl/member-list.json"),
                vec![("notes.txt".into(), b"nothing\n".to_vec())],
            ]
            .concat()),
        ),
        ("call.txt".into(), b"hallo\n".to_vec()),
    ];
    let at = TempDir::new().unwrap();
    let ticket =
        write(&at, &vec![("ticket.zip".into(), zip(&archives, CompressionMethod::Deflated))]);
    let coverage = &diagnose_with_defaults(&ticket)["coverage"];
    let gaps: Vec<&str> =
        coverage["gaps"].as_array().unwrap().iter().map(|gap| gap.as_str().unwrap()).collect();
    assert!(
        gaps.iter().any(|gap| gap.contains("b.tar/notes.txt") && gap.contains(" call.txt")),
        "{gaps:?}"
    );
    let mut once = gaps.clone();
    once.sort_unstable();
    once.dedup();
    assert_eq!(once.len(), gaps.len(), "{gaps:?}");
}

#[test]
fn an_archive_that_is_nested_too_deeply_is_to_be_unpacked() {
    let mut files: Files = vec![("etcd.log".to_owned(), b"etcd: started\n".to_vec())];
    for _ in 0..4 {
        files = vec![("inner.tar".to_owned(), crate::archives::tar(&files))];
    }
    let diagnosis = crate::analysis::diagnose_files(&files);
    assert_eq!(diagnosis.undecided[0].ask, "etcd-triage analyze <UNPACKED>");
}
