//! Checks that the times typed for `timeline` and `analyze` keep their meanings.

use std::{fs, process::Command};

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;
use tempfile::NamedTempFile;

use super::{
    commit_f56c656b::times_in_evidence::{DAYS, MOMENTS, Period, RANGES, SELECTIONS, ZONES},
    records,
};
use crate::{program::program, site::Run};

/// The lines of [`Log::around`] that are in the typed period.
const WITHIN: [u64; 2] = [4, 5];

/// The lines of [`Log::around`] that are at most five minutes from the typed period.
const NEARBY: [u64; 6] = [2, 3, 4, 5, 6, 7];

/// A log with a stalled disk at each of its dates.
struct Log(NamedTempFile);

impl Log {
    fn at(dates: &[impl AsRef<str>]) -> Self {
        let line = |(index, date): (usize, &str)| {
            format!("{date} db-1 etcd[7]: sync duration of 9.{index}s, expected less than 1s\n")
        };
        let file = NamedTempFile::new().unwrap();
        let text: String = dates.iter().map(AsRef::as_ref).enumerate().map(line).collect();
        fs::write(&file, text).unwrap();
        Self(file)
    }

    /// Writes lines on both sides of each end of a period, and of the five minutes around it.
    fn around((start, length, _): &Period) -> Self {
        const SECOND: i64 = 1_000_000;
        let start: Timestamp = start.parse().unwrap();
        let before = [-330 * SECOND, -270 * SECOND, -1, 0];
        let after = [-1, 0, 210 * SECOND, 330 * SECOND].map(|micros| length + micros);
        let date = |micros: i64| {
            let at = start + SignedDuration::from_micros(micros);
            at.strftime("%Y-%m-%dT%H:%M:%S%.6f+0000").to_string()
        };
        Self::at(&before.into_iter().chain(after).map(date).collect::<Vec<_>>())
    }

    fn run(&self, command: &[&str], flags: &[&str]) -> Run {
        let mut program = Command::new(program());
        program.args(command).args(["--format", "json"]).args(flags).arg(self.0.path());
        // The zone of this machine must not matter.
        Run::of(&program.env("TZ", "XYZ+11").output().unwrap())
    }

    /// Returns the numbers of the lines that the flags select, or else the exit code.
    fn select(&self, flags: &[&str]) -> Result<Vec<u64>, i32> {
        let run = self.run(&["timeline", "--lines"], flags);
        let number = |record: &Value| record.get("line").and_then(Value::as_u64).unwrap();
        if run.code == 0 { Ok(records(&run).iter().map(number).collect()) } else { Err(run.code) }
    }
}

/// Calls `check` with the log, the first instant and each spelling of each period.
fn for_each_spelling(tables: &[&[Period]], check: impl Fn(&Log, Timestamp, &str)) {
    for period @ (start, _, spellings) in &tables.concat() {
        let log = Log::around(period);
        spellings.iter().for_each(|typed| check(&log, start.parse().unwrap(), typed));
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn since_and_until_select_the_whole_typed_period() {
    for_each_spelling(&[MOMENTS, DAYS], |log, _, typed| {
        assert_eq!(log.select(&["--since", typed, "--until", typed]), Ok(WITHIN.into()), "{typed}");
    });
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn around_adds_five_minutes_to_a_moment_and_nothing_to_a_day_or_range() {
    for_each_spelling(&[MOMENTS], |log, _, typed| {
        assert_eq!(log.select(&["--around", typed]), Ok(NEARBY.into()), "{typed}");
    });
    for_each_spelling(&[DAYS, RANGES], |log, _, typed| {
        assert_eq!(log.select(&["--around", typed]), Ok(WITHIN.into()), "{typed}");
    });
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn analyze_finds_the_fault_at_the_typed_time() {
    for_each_spelling(&[MOMENTS, DAYS, RANGES], |log, start, typed| {
        let run = log.run(&["analyze"], &["--around", typed]);
        assert_eq!(run.code, 1, "{typed}: {}", run.describe());
        let diagnosis: Value = serde_json::from_str(&run.stdout).unwrap();
        let time = diagnosis.pointer("/around/time").and_then(Value::as_str).unwrap();
        assert_eq!(time.parse::<Timestamp>().unwrap(), start, "{typed}");
    });
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn the_evidence_completes_a_time_and_an_ambiguous_one_is_refused() {
    for (dates, flags, lines) in SELECTIONS {
        let expected = lines.map(<[u64]>::to_vec).ok_or(2);
        assert_eq!(Log::at(dates).select(flags), expected, "{flags:?} in {dates:?}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_zone_keeps_its_offset() {
    let log = Log::at(&["2026-11-26T02:14:07+0000"]);
    for (time, zones) in ZONES {
        for zone in *zones {
            let records = records(&log.run(&["timeline", "--lines"], &["--zone", zone]));
            let shown = records.first().and_then(|record| record.get("time")?.as_str());
            assert_eq!(shown, Some(*time), "{zone}");
        }
    }
}
