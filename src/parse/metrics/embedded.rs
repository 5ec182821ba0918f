//! Parses samples embedded in other formats: a Markdown table row, a string in a list, or a
//! `grep -r` match with its file and line.

use std::borrow::Cow;

use memchr::memmem;

use super::{
    Exposition, Unread,
    exposition::{self, Parsed},
    is_used_metric,
};
use crate::{
    bundle::{Line, Quote},
    haystack::Haystack,
};

/// The number of metric names from which a text without readable values is assumed to be a metrics
/// export. A question or an alert names only one or two.
const MIN_METRIC_NAMES: usize = 3;

/// A note that Datadog's agent appends to its output.
const DATADOG_NOTE: &str = "Check has run only once, if some metrics are missing";

/// The maximum number of lines between a histogram's name and the table of its buckets.
const MAX_LINES_AFTER_TITLE: u64 = 4;

/// The maximum number of metric names checked in one line.
const MAX_NAMES_PER_LINE: usize = 64;

impl Exposition {
    /// Extracts an embedded sample, or one in the two-line format of `promtool query range`.
    /// Returns true if there was one. Does nothing if `is_reported`, meaning that a diagnosis
    /// report already has these metrics.
    pub(in crate::parse) fn embedded_line(&mut self, line: Line<'_>, is_reported: bool) -> bool {
        let found = !is_reported && self.extract_embedded(line);
        if found {
            self.record_metric_lines(line.number()..=line.number());
        }
        found
    }

    fn extract_embedded(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if let Some((name, labels)) = self.range_series.take()
            && let Some((value, at)) = text.split_once(" @[")
            && let (Some(value), Some(at)) = (
                exposition::parse_number(value),
                at.strip_suffix(']').and_then(exposition::parse_number),
            )
        {
            self.keep(&name, labels.clone(), value, Some((at * 1e3) as i64), || line.quote());
            self.range_series = Some((name, labels));
            return true;
        }
        if text.starts_with(DATADOG_NOTE) || self.influx_line(line) || self.influx_shell_line(line)
        {
            return true;
        }
        let named = Haystack::from(text).find("etcd_");
        if self.bucket_row(text, named, line) {
            return true;
        }
        if named.is_none() {
            return false;
        }
        // OpenTelemetry's collector prints the values below the name, one part per line.
        if text.strip_prefix("-> Name: ").is_some_and(is_used_metric) {
            self.unread.get_or_insert_with(|| (Unread::Unknown, line.quote()));
            return true;
        }
        if let Some(series) = text.strip_suffix(" =>")
            && let Parsed::Sample { name, labels, .. } =
                exposition::read(&format!("{series} 0"), false)
        {
            self.range_series = Some((name.to_owned(), labels));
            return true;
        }
        if let Some(plain) = to_exposition_line(text)
            && let Parsed::Sample { name, labels, value, at, .. } = exposition::read(&plain, false)
        {
            self.keep(name, labels, value, at, || line.quote());
            return true;
        }
        false
    }

    /// Parses a row of a table that has bucket bounds in its first column and the histogram's name
    /// above it.
    fn bucket_row(&mut self, text: &str, named: Option<usize>, line: Line<'_>) -> bool {
        let Some(row) = text.strip_prefix('|') else {
            let rest = named.and_then(|at| text.get(at..)).unwrap_or_default();
            let name = rest
                .split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
                .next()
                .unwrap_or_default();
            // A name with labels is a sample, not a title.
            if name.ends_with("_bucket")
                && !rest.get(name.len()..).is_some_and(|rest| rest.starts_with('{'))
                && is_used_metric(name)
            {
                self.title = Some((line.number(), name.into()));
            }
            self.in_bucket_table = false;
            return false;
        };
        let cells: Vec<&str> = row.trim_end_matches('|').split('|').map(str::trim).collect();
        let [bound, count] = cells.as_slice() else { return false };
        if *bound == "le" || bound.starts_with("le (") {
            self.title.take_if(|(at, _)| *at + MAX_LINES_AFTER_TITLE < line.number());
            self.in_bucket_table = true;
            return true;
        }
        if !self.in_bucket_table {
            return false;
        }
        if let (Some(_), Some(count)) =
            (exposition::parse_number(bound), exposition::parse_number(count))
        {
            match self.title.clone() {
                Some((_, name)) => self.keep(
                    &name,
                    vec![(exposition::label_name("le"), (*bound).into())],
                    count,
                    None,
                    || line.quote(),
                ),
                None => drop(self.unread.get_or_insert_with(|| (Unread::Nameless, line.quote()))),
            }
        }
        true
    }

    /// Records the metrics that a text mentions without a readable value.
    pub(in crate::parse) fn record_mentions(
        &mut self,
        text: &str,
        quote: impl FnOnce() -> Option<Quote>,
    ) {
        if self.named.len() >= MIN_METRIC_NAMES || !text.contains("etcd_") {
            return;
        }
        for at in memmem::find_iter(text.as_bytes(), b"etcd_").take(MAX_NAMES_PER_LINE) {
            let name = text.get(at..).unwrap_or_default();
            let name = name
                .split(|c: char| !c.is_ascii_alphanumeric() && c != '_')
                .next()
                .unwrap_or_default();
            if is_used_metric(name) {
                self.named.insert(name.into());
            }
        }
        if self.named.len() >= MIN_METRIC_NAMES {
            self.unread = self.unread.take().or_else(|| Some((Unread::Unknown, quote()?)));
        }
    }
}

/// Converts an embedded sample to the format that etcd writes.
fn to_exposition_line(text: &str) -> Option<Cow<'_, str>> {
    if let Some(row) = text.strip_prefix('|') {
        let cells: Vec<&str> = row
            .split('|')
            .map(|cell| cell.trim().trim_matches('`'))
            .filter(|cell| !cell.is_empty())
            .collect();
        // Jira escapes braces with `\`.
        return matches!(cells.as_slice(), [_, _])
            .then(|| cells.join(" ").replace("\\{", "{").replace("\\}", "}").into());
    }
    // A spreadsheet's columns: `metric`, `le`, `value`.
    if let [name, bound, count] = text.split('\t').collect::<Vec<_>>().as_slice()
        && name.ends_with("_bucket")
        && exposition::parse_number(bound).is_some()
    {
        return Some(format!("{name}{{le=\"{bound}\"}} {count}").into());
    }
    if text.starts_with('"') {
        return serde_json::from_str::<String>(text.trim_end_matches(',')).ok().map(Cow::Owned);
    }
    // `metrics/db-1.txt:17:etcd_server_has_leader 1`.
    let (before, _) = text.split_at_checked(text.find("etcd_")?)?;
    let (path, number) =
        before.strip_suffix([':', '-'])?.rsplit_once([':', '-']).unwrap_or((before, ""));
    let is_hit = !path.contains(' ') && number.bytes().all(|b| b.is_ascii_digit());
    is_hit.then(|| Cow::Borrowed(text.get(before.len()..).unwrap_or_default()))
}
