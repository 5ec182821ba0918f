//! Tests the ring of `watch`: its files, and their way into a bundle.
//! `tests/lab/collector/survival.rs` kills a real recorder and fills its disk.

#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

mod packing;
mod writing;

use std::{fs, io::Read, path::Path};

use etcd_triage::{
    collect::ring::Ring,
    recording::{
        Sample, Signal,
        format::{Header, Reader, Record, Usage},
    },
};

/// 2026-11-22 10:00:00 UTC.
const START_MS: i64 = 1_795_341_600_000;

const HOUR_MS: i64 = 3_600_000;

fn header() -> Header {
    Header { host: "db-1".to_owned(), step_ms: 2000, max_distance_ms: 30_000, ..Header::default() }
}

fn open(folder: &Path, after_ms: i64) -> Ring {
    Ring::open(folder, header(), START_MS + after_ms).unwrap()
}

/// A row whose count of fsyncs follows from its time, so that a misread difference shows.
fn row(after_ms: i64) -> Record {
    let mut sample = Sample::new(START_MS + after_ms);
    sample.set(Signal::Up, 1);
    sample.set(Signal::Fsyncs, after_ms / 100);
    Record::Sample(Box::new(sample))
}

fn usage(program: &str, unit: &str) -> Record {
    let (program, unit) = (program.to_owned(), Some(unit.to_owned()));
    Record::Usage(Usage { program, unit, kib_written: 4096, ..Usage::default() })
}

/// Returns the names in a folder that contain `part`, sorted.
fn names(folder: &Path, part: &str) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap();
    let all = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = all.filter(|name| name.contains(part)).collect();
    names.sort();
    names
}

fn text_of(file: &Path) -> String {
    if file.extension().is_none_or(|ending| ending != "gz") {
        return fs::read_to_string(file).unwrap();
    }
    let mut text = String::new();
    flate2::read::GzDecoder::new(fs::File::open(file).unwrap()).read_to_string(&mut text).unwrap();
    text
}

/// Returns the rows of a recording as seconds since the start, and its notes as their words.
fn outline(text: &str) -> Vec<String> {
    let mut reader = Reader::default();
    let word = |line| match reader.read(line)? {
        Record::Sample(sample) => {
            let after_ms = sample.at_ms - START_MS;
            assert_eq!(sample.get(Signal::Fsyncs), Some(after_ms / 100), "{line}");
            Some((after_ms / 1000).to_string())
        }
        Record::Note(note) => Some(note.what),
        Record::Header(_) | Record::Usage(_) => None,
    };
    text.lines().filter_map(word).collect()
}
