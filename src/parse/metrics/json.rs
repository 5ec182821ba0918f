//! Parses metrics in JSON: Prometheus API responses, VictoriaMetrics and Grafana exports,
//! `prom2json` output, and an exposition inside a string.

use std::collections::BTreeMap;

use memchr::memmem;
use serde::Deserialize;
use serde_json::{Value, value::RawValue};

use super::{
    Exposition,
    agents::{self, Attribute, Beat, Datadog, Telemetry},
    exposition::{self, INSTANCE_LABELS, Labels, Parsed, label_name},
};
use crate::{
    bundle::Line,
    parse::{
        alerts::has_only_inactive_alerts,
        etcdctl::{Place, elements},
        series::AnswerSeries,
    },
    sort::StableSort,
};

/// The reason why recognised metrics could not be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unread {
    /// The series have no names, as in the result of a computation.
    Nameless,
    /// Values were rounded and given units for people to read.
    Formatted,
    /// Metric names are present, but their values are in an unsupported format.
    Unknown,
    /// A monitoring agent omitted most of the metrics.
    Partial,
    /// Of series in this format, only the first and the last value are read.
    OnlyEnds,
}

/// Any JSON with metrics contains at least one of these strings.
const MARKS: [&str; 7] = [
    "etcd_",
    "\"resultType\"",
    "\"__name__\"",
    "\"fields\"",
    "\"etcd.",
    "\"metricset\"",
    "\"lastvalue\"",
];

/// The maximum JSON nesting depth that is searched. Grafana's values are six levels deep.
const MAX_DEPTH: usize = 12;

type Object<'a> = BTreeMap<String, &'a RawValue>;

/// A series with one or more values from the Prometheus API, or from a VictoriaMetrics export,
/// which lists the timestamps separately.
#[derive(Deserialize)]
struct Series {
    metric: BTreeMap<String, String>,
    value: Option<(f64, String)>,
    #[serde(default)]
    values: Vec<Value>,
    #[serde(default)]
    timestamps: Vec<i64>,
}

/// A Grafana data frame: its columns, and their values column by column.
#[derive(Deserialize)]
struct Frame {
    schema: Schema,
    data: Columns,
}

#[derive(Deserialize)]
struct Schema {
    fields: Vec<Field>,
}

#[derive(Deserialize)]
struct Field {
    #[serde(default)]
    name: String,
    #[serde(default)]
    labels: Option<BTreeMap<String, String>>,
}

#[derive(Deserialize)]
struct Columns {
    values: Vec<Vec<Value>>,
}

/// A metric as `prom2json` writes it.
#[derive(Deserialize)]
struct Family {
    name: String,
    metrics: Vec<FamilyMetric>,
}

/// A metric in Telegraf's JSON format.
#[derive(Deserialize)]
struct Point {
    name: String,
    tags: BTreeMap<String, String>,
    fields: BTreeMap<String, Value>,
    timestamp: Option<i64>,
}

/// The OpenTelemetry resource that was measured.
#[derive(Deserialize)]
struct Resource {
    attributes: Vec<Attribute>,
}

#[derive(Deserialize)]
struct FamilyMetric {
    #[serde(default)]
    labels: BTreeMap<String, String>,
    value: Option<String>,
    count: Option<String>,
    sum: Option<String>,
    #[serde(default)]
    buckets: BTreeMap<String, String>,
}

impl Exposition {
    /// Extracts metrics from a line of JSON. Returns true if there were any.
    pub(in crate::parse) fn json_line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        text.starts_with(['{', '[']) && self.json(text, &Place::Line(line.with_text(text)))
    }

    /// Keeps the first and last value of a series that was read as a stream.
    pub(in crate::parse) fn add_series(&mut self, series: &AnswerSeries) {
        let Some(name) = series.labels.get("__name__") else {
            self.unread.get_or_insert_with(|| (Unread::Nameless, series.quote.clone()));
            return;
        };
        for (at, value) in series.ends.into_iter().flatten() {
            self.keep(name, labels_of(&series.labels), value, Some(at), || series.quote.clone());
        }
    }

    /// Records values that another parser could not use.
    pub(in crate::parse) fn add_unread(&mut self, unread: (Unread, crate::bundle::Quote)) {
        self.unread.get_or_insert(unread);
    }

    /// Extracts metrics from a JSON text, or from the complete parts of a truncated one. Returns
    /// true if the format was recognised, even if its values are unusable.
    pub(in crate::parse) fn json(&mut self, text: &str, place: &Place<'_>) -> bool {
        let has = |words: &str| text.contains(words);
        if has_only_inactive_alerts(text) {
            let all = place.cite();
            self.record_metric_lines(all.line()..=all.end_line());
            return true;
        }
        if !MARKS.iter().any(|words| has(words)) {
            return has("\"events\"") && counts_objects(text);
        }
        let mut walk =
            Walk { metrics: self, place, instance: None, is_known: false, has_prose: false };
        if serde_json::from_str::<&RawValue>(text.trim()).is_ok() {
            walk.value(text.trim(), 0);
        } else {
            elements(text)
                .into_iter()
                .filter_map(|span| text.get(span))
                .for_each(|part| walk.value(part, 1));
        }
        let (is_known, is_mixed) = (walk.is_known, walk.has_prose);
        if !is_known {
            self.record_mentions(text, || place.quote_part(text, text));
        } else if !is_mixed {
            let all = place.cite();
            self.record_metric_lines(all.line()..=all.end_line());
        }
        is_known
    }
}

/// Whether a text is must-gather's `object_count.json`, the number of Kubernetes objects of each
/// kind in etcd. It is recognised but contains no metrics.
fn counts_objects(text: &str) -> bool {
    serde_json::from_str::<BTreeMap<String, u64>>(text)
        .is_ok_and(|counts| counts.contains_key("pods"))
}

struct Walk<'w> {
    metrics: &'w mut Exposition,
    place: &'w Place<'w>,
    /// The instance or host named by an enclosing object.
    instance: Option<String>,
    is_known: bool,
    /// Whether the JSON contains prose or messages as well as metrics.
    has_prose: bool,
}

impl Walk<'_> {
    fn value(&mut self, raw: &str, depth: usize) {
        if depth > MAX_DEPTH {
            return;
        }
        match raw.as_bytes().first() {
            Some(b'{') => self.object(raw, depth),
            Some(b'[') => {
                let items = serde_json::from_str::<Vec<&RawValue>>(raw).unwrap_or_default();
                items.into_iter().for_each(|item| self.value(item.get(), depth + 1));
            }
            Some(b'"') if memmem::find(raw.as_bytes(), b"etcd_").is_some() => self.text(raw),
            Some(b'"') => self.has_prose |= raw.contains(' '),
            _ => {}
        }
    }

    fn object(&mut self, raw: &str, depth: usize) {
        let Ok(object) = serde_json::from_str::<Object<'_>>(raw) else { return };
        let has = |name: &str| object.contains_key(name);
        if has("metric")
            && let Ok(series) = serde_json::from_str::<Series>(raw)
        {
            return self.series(raw, series);
        }
        if has("schema")
            && let Ok(frame) = serde_json::from_str::<Frame>(raw)
        {
            return self.frame(raw, frame);
        }
        if has("metrics")
            && let Ok(family) = serde_json::from_str::<Family>(raw)
        {
            return self.family(raw, family);
        }
        if has("fields")
            && let Ok(point) = serde_json::from_str::<Point>(raw)
        {
            return self.point(raw, point);
        }
        if self.agents(raw, has) {
            return;
        }
        let of_resource = || {
            agents::resource(
                &serde_json::from_str::<Resource>(object.get("resource")?.get()).ok()?.attributes,
            )
        };
        let labelled = INSTANCE_LABELS
            .iter()
            .find_map(|name| serde_json::from_str::<String>(object.get(*name)?.get()).ok());
        let before = self.instance.clone();
        self.instance = labelled.or_else(of_resource).or(self.instance.take());
        object.values().for_each(|value| self.value(value.get(), depth + 1));
        self.instance = before;
    }

    /// Parses an object from a monitoring agent. Returns true if it is one.
    fn agents(&mut self, raw: &str, has: impl Fn(&str) -> bool) -> bool {
        let why = if agents::is_unreadable(&has) {
            Some(Unread::Unknown)
        } else if has("points")
            && let Ok(series) = serde_json::from_str::<Datadog>(raw)
        {
            self.samples(raw, series.samples().unwrap_or_default());
            None
        } else if has("name")
            && let Ok(metric) = serde_json::from_str::<Telemetry>(raw)
        {
            self.samples(raw, metric.samples());
            None
        } else if has("metricset")
            && !has("error")
            && let Ok(beat) = serde_json::from_str::<Beat>(raw)
        {
            self.samples(raw, beat.samples());
            Some(Unread::Partial)
        } else {
            return false;
        };
        self.is_known = true;
        if let Some((why, quote)) = why.zip(self.place.quote_part(raw, raw)) {
            self.metrics.unread.get_or_insert((why, quote));
        }
        true
    }

    fn samples(&mut self, raw: &str, samples: Vec<agents::Sample>) {
        for agents::Sample { name, mut labels, value, at } in samples {
            let Some(quote) = self.place.quote_part(raw, raw) else { continue };
            if let Some(subject) = self
                .instance
                .as_deref()
                .filter(|_| super::stored::instance_label(&labels).is_none())
            {
                labels.push((label_name("instance"), subject.into()));
            }
            labels.stable_sort();
            self.metrics.keep(&name, labels, value, at, || quote);
        }
    }

    fn series(&mut self, raw: &str, series: Series) {
        let Some(name) = series.metric.get("__name__").cloned() else {
            self.is_known = true;
            self.metrics.unread = self
                .metrics
                .unread
                .take()
                .or_else(|| Some((Unread::Nameless, self.place.quote_part(raw, raw)?)));
            return;
        };
        let times = series.timestamps.iter().map(|at| Some(*at));
        let with_times = series
            .values
            .iter()
            .zip(times)
            .filter_map(|(value, at)| Some((at, json_number(value)?)));
        let pairs = series.values.iter().filter_map(|pair| {
            let [at, value] = pair.as_array()?.as_slice() else { return None };
            Some((at.as_f64().map(in_ms), json_number(value)?))
        });
        let alone = series
            .value
            .iter()
            .filter_map(|(at, value)| Some((Some(in_ms(*at)), exposition::parse_number(value)?)));
        for (at, value) in alone.chain(with_times).chain(pairs) {
            self.sample(&name, &series.metric, value, at, raw);
        }
    }

    fn frame(&mut self, raw: &str, frame: Frame) {
        // Grafana shows the result of a query, so only the query names the metrics.
        let is_named = |field: &Field| {
            let name = field
                .labels
                .as_ref()
                .and_then(|labels| labels.get("__name__"))
                .unwrap_or(&field.name);
            exposition::is_known(name)
        };
        if raw.contains("etcd_") && !frame.schema.fields.iter().any(is_named) {
            self.is_known = true;
            self.metrics.unread = self
                .metrics
                .unread
                .take()
                .or_else(|| Some((Unread::Nameless, self.place.quote_part(raw, raw)?)));
            return;
        }
        let columns = || frame.schema.fields.iter().zip(&frame.data.values);
        let times = columns()
            .find(|(field, _)| field.name == "Time")
            .map(|(_, times)| times.as_slice())
            .unwrap_or_default();
        for (field, values) in columns() {
            let Some(labels) = &field.labels else { continue };
            let name = labels.get("__name__").unwrap_or(&field.name);
            for (at, value) in values.iter().enumerate() {
                let time = times.get(at).and_then(Value::as_i64);
                if let Some(value) = json_number(value) {
                    self.sample(name, labels, value, time, raw);
                }
            }
        }
    }

    fn family(&mut self, raw: &str, family: Family) {
        for member in family.metrics {
            let mut push = |suffix: &str, le: Option<&String>, value: &String| {
                let mut labels = member.labels.clone();
                labels.extend(le.map(|le| ("le".to_owned(), le.clone())));
                if let Some(value) = exposition::parse_number(value) {
                    self.sample(&format!("{}{suffix}", family.name), &labels, value, None, raw);
                }
            };
            member.buckets.iter().for_each(|(le, count)| push("_bucket", Some(le), count));
            member.value.iter().for_each(|value| push("", None, value));
            member.count.iter().for_each(|value| push("_count", None, value));
            member.sum.iter().for_each(|value| push("_sum", None, value));
        }
    }

    fn point(&mut self, raw: &str, point: Point) {
        // Telegraf writes seconds unless configured otherwise.
        let at = point.timestamp.map(|at| if at < 100_000_000_000 { at * 1000 } else { at });
        for (field, value) in &point.fields {
            let Some(value) = json_number(value) else { continue };
            let tags = point.tags.iter().map(|(name, value)| (name.as_str(), value.as_str()));
            let place = self.place;
            self.is_known |= self
                .metrics
                .field(&point.name, tags, (field, value), at, || place.quote_part(raw, raw));
        }
    }

    fn sample(
        &mut self,
        name: &str,
        labels: &BTreeMap<String, String>,
        value: f64,
        at: Option<i64>,
        raw: &str,
    ) {
        let place = self.place;
        let Some(quote) = place.quote_part(raw, raw) else { return };
        self.is_known |= exposition::is_known(name);
        self.metrics.keep(name, labels_of(labels), value, at, || quote);
    }

    /// Parses an exposition, or one line of it, inside a string.
    fn text(&mut self, raw: &str) {
        let Ok(text) = serde_json::from_str::<String>(raw) else { return };
        for line in text.lines() {
            let (name, mut labels, value, at) = match exposition::read(line, false) {
                Parsed::Sample { name, labels, value, at, .. } => (name, labels, value, at),
                other => {
                    // A query does not count as prose either.
                    let is_query =
                        || line.contains("rate(") || line.contains("histogram_quantile(");
                    self.has_prose |=
                        other == Parsed::NotMetric && !line.trim().is_empty() && !is_query();
                    continue;
                }
            };
            let Some(quote) = self.place.quote_part(raw, line) else { continue };
            if let Some(subject) = self
                .instance
                .as_deref()
                .filter(|_| super::stored::instance_label(&labels).is_none())
            {
                labels.push((label_name("host"), subject.into()));
            }
            self.is_known = true;
            self.metrics.keep(name, labels, value, at, || quote);
        }
    }
}

fn labels_of(labels: &BTreeMap<String, String>) -> Labels {
    let labels = labels.iter().filter(|(label, _)| *label != "__name__");
    let mut labels: Labels =
        labels.map(|(label, value)| (label_name(label), value.as_str().into())).collect();
    labels.stable_sort();
    labels
}

fn in_ms(seconds: f64) -> i64 {
    (seconds * 1e3).round() as i64
}

/// Parses a value that is a JSON number or, as Prometheus writes it, a string.
pub(super) fn json_number(value: &Value) -> Option<f64> {
    value.as_f64().or_else(|| exposition::parse_number(value.as_str()?))
}
