//! Evidence about the past becomes series and jobs of the right members, in bounded memory.

mod answers;
mod host;
mod recordings;

use etcd_triage::facts::{Facts, Series};

use crate::{analysis::read_files, made_up_history};

type Files = Vec<(String, String)>;

fn file(path: &str, text: impl Into<String>) -> (String, String) {
    (path.to_owned(), text.into())
}

fn facts_of(files: &Files) -> Facts {
    read_files(files).facts
}

/// Returns the member list and healthy answers of three members.
fn members() -> Files {
    let mut files = made_up_history::bundle(0, 0);
    files.retain(|(path, _)| path.contains("/etcdctl/"));
    files
}

/// Returns the key of each series' member.
fn owners(facts: &Facts) -> Vec<Option<String>> {
    let key = |series: &Series| series.member.map(|at| facts.key(at).raw().to_owned());
    facts.series.iter().map(key).collect()
}

/// Returns the ranges of time that have steps, and checks that the steps do not overlap.
fn covered(series: &Series) -> Vec<(i64, i64)> {
    let mut ranges: Vec<(i64, i64)> = Vec::new();
    for interval in series.steps.iter().map(|step| &step.interval) {
        assert!(interval.from_ms < interval.to_ms());
        assert!(ranges.last().is_none_or(|(_, end)| *end <= interval.from_ms));
        match ranges.last_mut().filter(|(_, end)| *end == interval.from_ms) {
            Some((_, end)) => *end = interval.to_ms(),
            None => ranges.push((interval.from_ms, interval.to_ms())),
        }
    }
    ranges
}
