//! The lines of the hosts' journals that show an event, found without the program under trial.

use std::{collections::BTreeMap, fs};

const WORDS: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/lab/trials/judge/timeline/traces.txt");

/// The kind of trace that every line is.
pub(super) const ANY_LINE: &str = "line";

/// A line that shows an event.
pub(super) struct Trace {
    /// The kind of row that tells the event.
    pub(super) kind: String,
    pub(super) member: String,
    pub(super) at_ms: u64,
}

fn columns(row: &str) -> Option<(&str, &str, &str)> {
    let (kind, rest) = row.split_once(' ')?;
    let (subject, words) = rest.trim_start().split_once(' ')?;
    Some((kind, subject, words.trim_start()))
}

fn time_ms(line: &str) -> Option<u64> {
    let (seconds, rest) = line.split_once('.')?;
    format!("{seconds}{}", rest.get(..3)?).parse().ok()
}

/// Finds the traces in the journal of `writer`. `names` has the name for each member's ID.
pub(super) fn find(writer: &str, journal: &str, names: &BTreeMap<String, String>) -> Vec<Trace> {
    let table = fs::read_to_string(WORDS).expect("the table of traces can be read");
    let table: Vec<_> =
        table.lines().filter(|it| !it.starts_with('#')).filter_map(columns).collect();
    let mut traces = Vec::new();
    for line in journal.lines() {
        let Some(at_ms) = time_ms(line) else { continue };
        let trace =
            |kind: &str, member: &str| Trace { kind: kind.into(), member: member.into(), at_ms };
        traces.push(trace(ANY_LINE, writer));
        for (kind, subject, _) in table.iter().filter(|row| line.contains(row.2)) {
            let words = line.rsplit(|letter: char| !letter.is_ascii_alphanumeric());
            let mut named = words.filter_map(|word| names.get(word)).map(String::as_str);
            let member = match *subject {
                "own" => Some(writer),
                "peer" => named.find(|name| *name != writer),
                _ => named.next(),
            };
            traces.extend(member.map(|member| trace(kind, member)));
        }
    }
    traces
}
