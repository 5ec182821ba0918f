//! Puts quoted lines that mean nothing by themselves into words: buckets of histograms, sizes in
//! bytes, and empty answers.

use super::key;
use crate::{
    diagnosis::{Diagnosis, Evidence, Finding, Measurement, State, Tail, Timing},
    render::{
        figures,
        names::lookup_text,
        series::{Series, as_sample},
        units::{bucket, bytes, grouped, seconds},
        window,
    },
    text::{Untrusted, escape},
    words::{TextWords, Values, fill},
};

/// Returns the words that replace a quoted line, if there are any. `excerpt` is its escaped text.
pub(super) fn summary(
    diagnosis: &Diagnosis,
    words: &TextWords,
    finding: Option<&Finding>,
    shown: &Evidence,
    excerpt: &str,
) -> Option<String> {
    let of_histogram = measured(diagnosis, finding, shown).and_then(|measured| {
        let timing =
            diagnosis.claims.timing(measured.member.as_ref(), measured.name, measured.window);
        describe_earlier_sample(finding, shown, measured, words)
            .or_else(|| timing.map(|timing| describe_timing(timing, words)))
    });
    of_histogram
        .or_else(|| describe_round_trip(diagnosis, words, shown))
        .or_else(|| figures::describe(shown, words))
        .or_else(|| size(words, excerpt))
        .or_else(|| describe_range(words, shown))
        .or_else(|| describe_empty_alarm_list(words, shown))
        .or_else(|| describe_missing_process(words, excerpt))
}

/// Finds the histogram that a quoted bucket belongs to, since one bucket alone means nothing to a
/// reader. A pasted histogram is attributed to the finding's member.
pub(super) fn measured<'a>(
    diagnosis: &'a Diagnosis,
    finding: Option<&Finding>,
    shown: &Evidence,
) -> Option<&'a Measurement> {
    let metric = match as_sample(shown.quote.excerpt().raw()).split_once("_bucket{")?.0 {
        name if name.contains("fsync") => "wal_fsync",
        name if name.contains("backend_commit") => "backend_commit",
        _ => return None,
    };
    let of_finding = || finding.and_then(|f| f.members.first());
    let member = shown.member.as_ref().or_else(of_finding);
    let is_match = |m: &&Measurement| m.name == metric && m.member.as_ref() == member;
    // For a recovered fault, prefer the window since start: the recent one does not show it.
    let is_past =
        finding.is_some_and(|f| f.state == State::Recovered && f.evidence.contains(shown));
    let wanted =
        if is_past { "since start" } else { window::of_finding(diagnosis, finding, metric) };
    diagnosis.measurements.iter().filter(is_match).min_by_key(|m| m.window != wanted)
}

/// Describes the histogram of a fault that was over at the first sample. The later operations in
/// the diagnosis' own histogram would hide it.
fn describe_earlier_sample(
    finding: Option<&Finding>,
    shown: &Evidence,
    measured: &Measurement,
    words: &TextWords,
) -> Option<String> {
    let finding = finding.filter(|f| f.state == State::Recovered && f.evidence.contains(shown))?;
    let p99 = seconds(window::exceeded_p99(finding)?);
    let values = [("name", lookup_text(words.metrics, measured.name).to_owned()), ("p99", p99)];
    window::is_of_earlier_sample(shown, measured)
        .then(|| fill(words.measured_earlier, &Values::from(values)))
}

fn describe_timing(timing: &Timing, words: &TextWords) -> String {
    let name = lookup_text(words.metrics, timing.quantity);
    // The window between two samples describes the current state.
    if let Some(p99) = timing.tail.p99().filter(|_| timing.window == "between samples") {
        let values = [("name", name.to_owned()), ("p99", bucket(p99))];
        return fill(words.measured_now, &Values::from(values));
    }
    figures(words, name, timing.window, timing.samples, timing.tail)
}

fn figures(words: &TextWords, name: &str, window: &'static str, count: u64, tail: Tail) -> String {
    let mut values = Values::from([
        ("name", name.to_owned()),
        ("window", lookup_text(words.windows, window).to_owned()),
        ("count", grouped(count)),
    ]);
    let (sentence, figure) = match tail {
        Tail::P99(_) => (words.measured, "p99"),
        Tail::Slowest(_) => (words.measured_few, "slowest"),
    };
    values.insert(figure, bucket(tail.bucket()));
    fill(sentence, &values)
}

/// Describes the round-trip histogram that a quoted bucket belongs to.
fn describe_round_trip(
    diagnosis: &Diagnosis,
    words: &TextWords,
    shown: &Evidence,
) -> Option<String> {
    let sample = as_sample(shown.quote.excerpt().raw());
    let (_, labels) = sample.split_once("peer_round_trip_time_seconds_bucket{")?;
    let id = labels.split_once("To=\"")?.1.split('"').next()?;
    let is_to = |to: &Untrusted| {
        to.raw() == id
            || diagnosis
                .members
                .iter()
                .any(|row| row.key == *to && row.id.as_deref() == Some(id.trim_start_matches('0')))
    };
    let trip =
        diagnosis.round_trips.iter().find(|trip| trip.from == shown.member && is_to(&trip.to))?;
    let name = fill(words.trip, &Values::from([("to", key(&trip.to))]));
    Some(figures(words, &name, trip.window, trip.count, Tail::of(trip.count, trip.p99?)))
}

/// Formats a size metric in a readable unit.
fn size(words: &TextWords, excerpt: &str) -> Option<String> {
    let (name, value) = excerpt.split_once(' ')?;
    let (_, shown) =
        words.metrics.iter().find(|(known, _)| *known == name && name.ends_with("_bytes"))?;
    let size = value.trim().parse::<f64>().ok().filter(|size| *size >= 0.0)?;
    Some(format!("{shown} {}", bytes(size as u64)))
}

/// Names the metric of a range query. Its quote ends before the values that matter.
fn describe_range(words: &TextWords, shown: &Evidence) -> Option<String> {
    let series = Series::of(shown.quote.excerpt().raw()).filter(|it| it.value.is_none())?;
    let name = escape(lookup_text(words.metrics, &series.name)).to_string();
    Some(fill(words.series, &Values::from([("name", name)])))
}

/// Describes the header of a process list, which is quoted when etcd is missing from the list.
fn describe_missing_process(words: &TextWords, excerpt: &str) -> Option<String> {
    let columns: Vec<&str> = excerpt.split_whitespace().collect();
    let is_head = columns.contains(&"PID")
        && columns.iter().any(|column| ["COMMAND", "CMD"].contains(column));
    is_head.then(|| words.no_process.to_owned())
}

/// Describes the JSON of `alarm list` without alarms, which is empty or only a header.
fn describe_empty_alarm_list(words: &TextWords, shown: &Evidence) -> Option<String> {
    let line = shown.quote.excerpt().raw().trim();
    let is_header =
        line.starts_with("{\"header\":{") && line.ends_with("}}") && !line.contains("alarm");
    let (_, file) = shown.quote.citation().path().rsplit_once('/')?;
    (file.starts_with("alarm") && (line == "{}" || is_header)).then(|| words.no_alarm.to_owned())
}
