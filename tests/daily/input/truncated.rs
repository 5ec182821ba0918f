//! Checks that a partly read input never gets a healthy verdict, and that every report names the
//! truncated files.

#![expect(
    clippy::disallowed_methods,
    reason = "inputs are written to files here, and the program is run on one"
)]

use std::{fs, process::Command};

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Code, Confidence, Diagnosis, Impact},
    render,
    words::{EN, Words, ZH},
};
use tempfile::TempDir;
use zip::CompressionMethod;

use crate::archives::{Files, folder, gzip, tar, zip};

/// Returns `etcdctl endpoint health` output for three healthy members, followed by a harmless log.
fn healthy() -> Vec<u8> {
    let answer = |n| {
        format!(
            "http://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 2.1ms\n"
        )
    };
    let line = |n| {
        format!(
            "2026-11-22 15:46:38.{n:06} I | mvcc: store.index: compact {}\n",
            n * 7919 % 100_003
        )
    };
    (1..=3).map(answer).chain((0..400).map(line)).collect::<String>().into_bytes()
}

fn files(name: &str, content: Vec<u8>) -> Files {
    vec![(name.to_owned(), content)]
}

fn without_end(mut bytes: Vec<u8>, missing: usize) -> Vec<u8> {
    bytes.truncate(bytes.len() - missing);
    bytes
}

fn diagnose(bytes: &[u8], limits: &Limits, words: &Words) -> Diagnosis {
    let temp_dir = TempDir::new().expect("a folder");
    fs::write(temp_dir.path().join("download"), bytes).expect("a file");
    analyze::analyze(&[Input::Path(temp_dir.path().join("download"))], limits, words)
        .expect("the input can be opened")
}

/// Renders the short text report, the verdict alone, Markdown and HTML, each collapsed to one line.
fn reports(diagnosis: &Diagnosis, words: &Words) -> [String; 4] {
    let mut all = [const { Vec::new() }; 4];
    render::text::write(diagnosis, words, 100, &mut anstream::StripStream::new(&mut all[0]))
        .expect("memory");
    render::text::write_verdict(
        diagnosis,
        words,
        100,
        &mut anstream::StripStream::new(&mut all[1]),
    )
    .expect("memory");
    render::markdown::write(diagnosis, words, &mut all[2]).expect("memory");
    render::html::write(diagnosis, words, &mut all[3]).expect("memory");
    all.map(|bytes| {
        String::from_utf8_lossy(&bytes).split_whitespace().collect::<Vec<_>>().join(" ")
    })
}

#[track_caller]
fn assert_unknown(what: &str, diagnosis: &Diagnosis) {
    let [short, ..] = reports(diagnosis, &EN);
    assert_eq!(
        (diagnosis.verdict.impact, diagnosis.verdict.confidence),
        (Impact::Unknown, Confidence::Low),
        "{what}: {short}"
    );
    assert!(
        short.starts_with("UNKNOWN: ")
            && short.contains("could not be read and may show a problem"),
        "{what}: {short}"
    );
    assert!(short.contains("Incomplete or damaged: "), "{what}: {short}");
}

#[test]
fn a_cut_stream_or_archive_is_unknown_and_the_whole_one_is_healthy() {
    let log = files("etcd.log", healthy());
    let tar_with_log =
        |name: &str, packed: Vec<u8>| tar(&[log.clone(), files(name, packed)].concat());
    let other = files("other.log", b"etcd\n".to_vec());
    let mut cases = vec![
        ("gzip", gzip(&healthy()), without_end(gzip(&healthy()), 300)),
        ("tar", tar(&log), without_end(tar(&log), 3000)),
        ("tar without its end", tar(&log), without_end(tar(&log), 1024)),
        ("tar.gz", gzip(&tar(&log)), without_end(gzip(&tar(&log)), 300)),
        (
            "zip",
            zip(&log, CompressionMethod::Deflated),
            without_end(zip(&log, CompressionMethod::Deflated), 300),
        ),
        (
            "tar in tar",
            tar_with_log("inner.tar", tar(&other)),
            tar_with_log("inner.tar", without_end(tar(&other), 1024)),
        ),
    ];
    for (name, packed) in [
        (
            "rotated.gz",
            include_bytes!("../../../src/bundle/archive/compression/etcd.gz").as_slice(),
        ),
        ("rotated.xz", include_bytes!("../../../src/bundle/archive/compression/etcd.xz")),
        ("rotated.zst", include_bytes!("../../../src/bundle/archive/compression/etcd.zst")),
        ("rotated.bz2", include_bytes!("../../../src/bundle/archive/compression/etcd.bz2")),
    ] {
        cases.push((
            name,
            tar_with_log(name, packed.to_vec()),
            tar_with_log(name, without_end(packed.to_vec(), 3)),
        ));
    }
    for (what, whole, cut) in cases {
        let verdict = diagnose(&whole, &Limits::default(), &EN).verdict;
        assert_eq!(
            (verdict.primary, verdict.impact),
            (Some(Code::HEALTHY), Impact::None),
            "{what}"
        );
        assert_unknown(what, &diagnose(&cut, &Limits::default(), &EN));
    }
}

#[test]
fn an_input_beyond_any_limit_is_unknown() {
    let long = [
        healthy(),
        format!("2026-11-22 15:46:39.000000 I | mvcc: {}\n", "x".repeat(2000)).into_bytes(),
    ]
    .concat();
    let two = tar(&[files("a.log", healthy()), files("b.log", healthy())].concat());
    let defaults = Limits::default;
    for (what, bytes, limits) in [
        ("line", long, Limits { line_bytes: 1000, ..defaults() }),
        ("entry", healthy(), Limits { entry_bytes: 1000, ..defaults() }),
        ("total", healthy(), Limits { total_bytes: 1000, ..defaults() }),
        ("growth", gzip(&healthy()), Limits { ratio: 2, free_bytes: 1000, ..defaults() }),
        ("entries", two, Limits { entries: 1, ..defaults() }),
    ] {
        assert_unknown(what, &diagnose(&bytes, &limits, &EN));
    }
}

#[test]
fn a_warning_about_a_fully_read_file_leaves_the_cluster_healthy() {
    let twice = diagnose(
        &tar(&[files("etcd.log", healthy()), files("etcd.log", healthy())].concat()),
        &Limits::default(),
        &EN,
    );
    assert_eq!((twice.coverage.unread.len(), twice.verdict.impact), (1, Impact::None));
}

#[test]
fn every_format_names_the_truncated_file_even_with_a_cause() {
    let fault = b"Aug 28 09:36:01 db-1 etcd[812]: open wal error: wal: file not found\n".to_vec();
    let packed = tar(&files("db-1.log.gz", without_end(gzip(&fault), 4)));
    for (words, label) in [(&EN, "Incomplete or damaged"), (&ZH, "不完整或已损坏")] {
        let diagnosis = diagnose(&packed, &Limits::default(), words);
        assert_eq!(diagnosis.verdict.primary, Some(Code::new("wal.missing")));
        for report in reports(&diagnosis, words) {
            let named =
                report.split_once(label).map(|(_, rest)| rest.chars().take(40).collect::<String>());
            assert!(named.is_some_and(|named| named.contains("db-1.log.gz")), "{report}");
        }
    }
}

#[test]
fn a_truncated_download_gives_exit_code_3() {
    let at = TempDir::new().expect("a folder");
    let both =
        [files("whole.gz", gzip(&healthy())), files("cut.gz", without_end(gzip(&healthy()), 300))]
            .concat();
    let at = folder(at.path(), &both);
    let exit = |name: &str| {
        let ran = Command::new(env!("CARGO_BIN_EXE_etcd-triage"))
            .arg("analyze")
            .arg(at.join(name))
            .output();
        ran.expect("the program runs").status.code()
    };
    assert_eq!([exit("whole.gz"), exit("cut.gz")], [Some(0), Some(3)]);
}

#[test]
fn an_input_beyond_a_limit_of_unpacking_is_called_unread_with_advice() {
    let xz = include_bytes!("../../../src/bundle/archive/compression/hungry.xz").to_vec();
    let zstd = include_bytes!("../../../src/bundle/archive/compression/wide.zst").to_vec();
    let limits = Limits { free_bytes: 1000, ..Limits::default() };
    for (bytes, advice) in [
        (tar(&files("etcd.log.xz", xz.clone())), "80 MiB of memory: unpack it first"),
        (xz, "80 MiB of memory: unpack it first"),
        (zstd, "128 MiB of memory: unpack it first"),
        (gzip(&gzip(&gzip(&healthy()))), "unpack it once"),
        (gzip(&vec![b' '; 4 << 20]), "if you trust it, unpack it first"),
    ] {
        let [short, _, markdown, html] = reports(&diagnose(&bytes, &limits, &EN), &EN);
        for report in [short, markdown, html] {
            assert!(report.contains(EN.not_read) && report.contains(advice), "{report}");
            assert!(report.contains(EN.next.unpack) && !report.contains("etcdctl"), "{report}");
        }
    }
}

/// Returns the findings that would have the user give up data.
fn findings_of_lost_data(diagnosis: &Diagnosis) -> Vec<Code> {
    let families = ["wal.", "snap.", "data.", "db.corrupt", "recovery.re"];
    let codes = diagnosis.findings.iter().map(|finding| finding.code);
    codes.filter(|code| families.iter().any(|family| code.as_str().starts_with(family))).collect()
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn no_cut_of_a_bundle_makes_the_sound_files_of_a_stopped_member_look_damaged() {
    let packed = fs::read("fixtures/host-flag-in-drop-in-3.5.30/input.tar.gz").expect("a fixture");
    let mut whole = Vec::new();
    std::io::copy(&mut flate2::read::MultiGzDecoder::new(&packed[..]), &mut whole).expect("gzip");
    let mut cuts = Vec::new();
    for entry in tar::Archive::new(&whole[..]).entries().expect("tar") {
        let entry = entry.expect("an entry");
        let (start, size) = (entry.raw_file_position(), entry.size());
        cuts.extend([start + size / 2, (start + size).next_multiple_of(512)]);
    }
    assert!(cuts.len() > 100, "{} cuts", cuts.len());
    for cut in cuts {
        let diagnosis = diagnose(&whole[..cut as usize], &Limits::default(), &EN);
        assert_eq!(findings_of_lost_data(&diagnosis), [], "cut at byte {cut}");
    }
}
