//! Parses metrics from InfluxDB and Telegraf:
//! `etcd_server_has_leader,host=db-1 gauge=1 1781000000000000000`. Telegraf writes a histogram's
//! buckets as fields named after their bounds; its version 2 format puts the metric name in the
//! field and the bound in a tag.

use std::collections::BTreeMap;

use super::{
    Exposition,
    exposition::{self, Labels, label_name},
};
use crate::{
    bundle::{Line, Quote},
    sort::StableSort,
};

/// A measurement as the influx shell prints it: the name and tags, the column names, then one row
/// per timestamp.
#[derive(Clone, Debug)]
pub(super) struct ShellTable {
    name: String,
    /// The number of the line with the measurement's name.
    name_line: u64,
    tags: Vec<(String, String)>,
    heads: Vec<String>,
}

/// The names used for the single field of a gauge or counter.
const SINGLE_FIELD_NAMES: &[&str] = &["gauge", "counter", "value"];

impl Exposition {
    /// Parses a line of InfluxDB line protocol. Returns true if it has an etcd metric, or any
    /// metric with a timestamp.
    pub(in crate::parse) fn influx_line(&mut self, line: Line<'_>) -> bool {
        let Some((measurement, tags, fields, at)) = read(line.text().trim()) else { return false };
        let mut is_known = at.is_some();
        for (field, value) in fields {
            let tags = tags.iter().map(|(name, value)| (name.as_str(), value.as_str()));
            is_known |= self.field(&measurement, tags, (&field, value), at, || Some(line.quote()));
        }
        is_known
    }

    /// Parses a line of influx shell output. Returns true if it belongs to a table of an etcd
    /// metric.
    pub(super) fn influx_shell_line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if let Some(name) = text
            .strip_prefix("name: ")
            .filter(|name| exposition::is_known(name) && !name.contains(' '))
        {
            // Other things have such names too; the column header decides.
            self.influx_table = Some(ShellTable {
                name: name.to_owned(),
                name_line: line.number(),
                tags: Vec::new(),
                heads: Vec::new(),
            });
            return false;
        }
        let Some(mut table) = self.influx_table.take() else { return false };
        let cells: Vec<&str> = text.split_whitespace().collect();
        if let Some(tags) = text.strip_prefix("tags: ") {
            let tags = tags.split(", ").filter_map(|tag| tag.split_once('='));
            table.tags = tags.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        } else if cells.first() == Some(&"time") {
            self.record_metric_lines(table.name_line..=line.number());
            table.heads = cells.into_iter().map(str::to_owned).collect();
        } else if cells.len() != table.heads.len() {
            return false;
        } else if !text.starts_with('-') {
            let Some(at) = cells.first().and_then(|time| time.parse::<i64>().ok()) else {
                return false;
            };
            for (head, value) in table.heads.iter().zip(&cells).skip(1) {
                let Some(value) = exposition::parse_number(value) else { continue };
                let tags = table.tags.iter().map(|(name, value)| (name.as_str(), value.as_str()));
                self.field(&table.name, tags, (head, value), Some(at / 1_000_000), || {
                    Some(line.quote())
                });
            }
        }
        self.influx_table = Some(table);
        true
    }

    /// Records one field of a measurement. Returns true if it is an etcd metric.
    pub(super) fn field<'t>(
        &mut self,
        measurement: &str,
        tags: impl Iterator<Item = (&'t str, &'t str)>,
        (field, value): (&str, f64),
        at: Option<i64>,
        quote: impl FnOnce() -> Option<Quote>,
    ) -> bool {
        let mut labels: Labels =
            tags.map(|(name, value)| (label_name(name), value.into())).collect();
        let name = if !exposition::is_known(measurement) {
            field.to_owned()
        } else if SINGLE_FIELD_NAMES.contains(&field) {
            measurement.to_owned()
        } else if matches!(field, "count" | "sum") {
            format!("{measurement}_{field}")
        } else if exposition::parse_number(field).is_some() {
            labels.push((label_name("le"), field.into()));
            format!("{measurement}_bucket")
        } else {
            return false;
        };
        if !exposition::is_known(&name) {
            return false;
        }
        labels.stable_sort();
        if let Some(quote) = quote() {
            self.keep(&name, labels, value, at, || quote);
        }
        true
    }
}

/// A measurement's name, tags, fields and timestamp in milliseconds.
type Point = (String, BTreeMap<String, String>, Vec<(String, f64)>, Option<i64>);

fn read(text: &str) -> Option<Point> {
    let (series, rest) = text
        .split_once(' ')
        .filter(|(series, _)| series.contains(',') && !series.contains(['{', '"']))?;
    let (fields, at) = match rest.rsplit_once(' ') {
        Some((fields, at)) => (fields, Some(at.parse::<i64>().ok()? / 1_000_000)),
        None => (rest, None),
    };
    let pair =
        |pair: &str| pair.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
    let (measurement, tags) = series.split_once(',')?;
    let tags = tags.split(',').map(pair).collect::<Option<_>>()?;
    // Integers have an `i` or `u` suffix.
    let number = |(name, value): (String, String)| {
        Some((name, exposition::parse_number(value.trim_end_matches(['i', 'u']))?))
    };
    let fields =
        fields.split(',').map(|field| pair(field).and_then(number)).collect::<Option<_>>()?;
    Some((measurement.to_owned(), tags, fields, at))
}
