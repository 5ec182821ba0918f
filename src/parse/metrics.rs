//! Parses one `/metrics` text, intact or garbled, and looks up the few metrics this program uses
//! under every name they have had.
//!
//! The parser is custom because the available ones either reject a whole text for one garbled line
//! or drop such lines silently.

mod agents;
mod cache;
pub(super) mod columns;
pub(super) mod diagnosis_report;
mod embedded;
pub(super) mod exposition;
mod heads;
pub mod histogram;
mod influx;
mod json;
pub(super) mod names;
mod stored;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::{Arc, LazyLock};

use cache::{HistogramCache, LastLookup};

use columns::Columns;
use influx::ShellTable;
use stored::Stored;

use crate::{
    bundle::{Citation, Line, Quote},
    sort::StableSort,
    text::Untrusted,
};
use exposition::{Labels, Parsed, PreviousSample};
use histogram::{Histogram, Parts};

pub use json::Unread;
pub use stored::{Instance, MemberMetrics};

pub use super::metrics::exposition::{is_progress_meter, json_behind_meter};
pub use super::metrics::names::{Kind, Metric, MetricName};

/// The maximum number of samples kept from one text. A busy etcd 3.5 has about 150 samples of the
/// metrics that are used.
const MAX_SAMPLES: usize = 20_000;

/// gRPC's response counter, which has a row for every method and code from startup, about 750 in
/// all. A zero row adds no information, so it is kept only if it is the first row, which shows that
/// the process responded.
const GRPC_HANDLED_TOTAL: &str = "grpc_server_handled_total";

/// The maximum number of broken lines that are cited. All are counted.
const MAX_CITED_BROKEN_LINES: usize = 8;

/// The prefix of the Kubernetes API server's metrics about its requests to etcd.
const APISERVER_METRIC_PREFIX: &str = "etcd_request_";

/// The maximum number of ranges of metric lines kept. Adjacent ranges are merged.
const MAX_RANGES: usize = 4096;

/// How a line was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// An intact sample or `# HELP`/`# TYPE` comment.
    Intact,
    /// A sample or comment that was read after removing progress meter fragments before or after
    /// it.
    Repaired,
    /// Clearly a metric line, but unusable: without a value, truncated or garbled.
    Broken,
    /// Anything else.
    NotMetric,
}

/// The labels of a series, which its samples in several scrapes share.
type SharedLabels = Arc<[(Cow<'static, str>, Untrusted)]>;

/// One sample and its location.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    name: Arc<str>,
    labels: SharedLabels,
    value: f64,
    quote: Quote,
}

impl Sample {
    /// The metric's name, including a histogram's `_bucket`, `_sum` or `_count` suffix. Always a
    /// plain identifier.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The labels, sorted by name, with unescaped values.
    pub fn labels(&self) -> impl Iterator<Item = (&str, &Untrusted)> {
        self.labels.iter().map(|(name, value)| (&**name, value))
    }

    /// The value of one label.
    pub fn label(&self, name: &str) -> Option<&Untrusted> {
        self.labels().find(|(label, _)| *label == name).map(|(_, value)| value)
    }

    /// The value as written, in the unit that the name indicates.
    pub fn value(&self) -> f64 {
        self.value
    }

    /// The line that contains the sample.
    pub fn quote(&self) -> &Quote {
        &self.quote
    }

    /// Whether both samples belong to the same series, ignoring the `le` and `quantile` labels.
    fn is_same_series(&self, other: &Self) -> bool {
        self.series().eq(other.series())
    }

    fn series(&self) -> impl Iterator<Item = (&str, &Untrusted)> {
        self.labels().filter(|(label, _)| !is_part(label))
    }

    fn has(&self, filter: &[(&str, &str)]) -> bool {
        filter.iter().all(|(label, value)| self.label(label).is_some_and(|have| have == value))
    }

    fn part_label(&self) -> Option<&Untrusted> {
        self.labels().find(|(label, _)| is_part(label)).map(|(_, value)| value)
    }
}

fn is_part(label: &str) -> bool {
    matches!(label, "le" | "quantile")
}

/// The metrics of one text, parsed line by line. Only names with etcd's prefixes count as metrics,
/// because an exposition can be part of a pasted terminal session.
#[derive(Clone, Debug, Default)]
pub struct Exposition {
    families: BTreeMap<Arc<str>, Vec<Sample>>,
    samples: usize,
    dropped: u64,
    intact: u64,
    repaired: u64,
    broken: Vec<Citation>,
    broken_count: u64,
    after_metric_line: bool,
    /// Whether a sample of [`GRPC_HANDLED_TOTAL`] was kept.
    has_grpc_handled: bool,
    last_lookup: LastLookup,
    /// The previous sample, so that the parts that the next one shares with it are not parsed
    /// again.
    previous: PreviousSample,
    histogram_cache: HistogramCache,
    /// Samples from a time series database, or collected from several members.
    stored: Stored,
    /// The table that is being read.
    columns: Option<Columns>,
    /// The series whose values follow, one per line.
    range_series: Option<(String, Labels)>,
    /// The line number and name of the last histogram that was mentioned, for a following table of
    /// buckets.
    title: Option<(u64, Box<str>)>,
    in_bucket_table: bool,
    /// The influx shell table that is being read.
    influx_table: Option<ShellTable>,
    /// The metrics that were mentioned without a readable value.
    named: BTreeSet<Box<str>>,
    /// The first metrics in a recognised format that has too little information to be used.
    unread: Option<(Unread, Quote)>,
    /// The first sample of the Kubernetes API server's metrics about its requests to etcd.
    apiserver_sample: Option<Quote>,
    /// The ranges of lines that contain only metrics, and no prose or log messages.
    metric_ranges: Vec<RangeInclusive<u64>>,
}

impl Exposition {
    /// Reads the next line.
    pub fn line(&mut self, line: Line<'_>) -> Reading {
        let parsed = exposition::read(line.text(), self.after_metric_line);
        self.take(parsed, line)
    }

    fn take(&mut self, parsed: Parsed<'_>, line: Line<'_>) -> Reading {
        let reading = match parsed {
            Parsed::Comment { repaired: mended } => read_as(mended),
            Parsed::Sample { name, labels, value, at, repaired: mended } => {
                self.keep(name, labels, value, at, || line.quote());
                read_as(mended)
            }
            Parsed::Broken => Reading::Broken,
            Parsed::NotMetric => Reading::NotMetric,
        };
        self.tally(reading, line);
        reading
    }

    /// Records lines that contain metrics, so that metric names are not mistaken for messages.
    pub(super) fn record_metric_lines(&mut self, lines: RangeInclusive<u64>) {
        let is_next = |last: &&mut RangeInclusive<u64>| {
            last.start() <= lines.start() && *lines.start() <= *last.end() + 1
        };
        if let Some(last) = self.metric_ranges.last_mut().filter(is_next) {
            *last = *last.start()..=*lines.end().max(last.end());
        } else if self.metric_ranges.len() < MAX_RANGES {
            self.metric_ranges.push(lines);
        }
    }

    /// Removes and returns the ranges of lines that contain only metrics.
    pub fn take_metric_ranges(&mut self) -> Vec<RangeInclusive<u64>> {
        std::mem::take(&mut self.metric_ranges)
    }

    fn keep(
        &mut self,
        name: &str,
        labels: Labels,
        value: f64,
        at: Option<i64>,
        quote: impl FnOnce() -> Quote,
    ) {
        self.previous.clear();
        // Metrics that no rule uses are parsed but not kept: etcd writes about 1,300 samples, and
        // only a tenth are ever used.
        if !self.last_lookup.is_used(name) {
            return self.skip_unused(name, quote);
        }
        if at.is_some() || stored::instance_label(&labels).is_some() {
            self.stored.add(name, labels, value, at, quote);
        } else {
            self.keep_used(name, || labels.into(), value, quote);
        }
    }

    /// Skips a sample that no rule uses, but notes the first one from the API server.
    fn skip_unused(&mut self, name: &str, quote: impl FnOnce() -> Quote) {
        if self.apiserver_sample.is_none() && name.starts_with(APISERVER_METRIC_PREFIX) {
            self.apiserver_sample = Some(quote());
        }
    }

    fn keep_used(
        &mut self,
        name: &str,
        labels: impl FnOnce() -> SharedLabels,
        value: f64,
        quote: impl FnOnce() -> Quote,
    ) {
        let is_grpc_handled = name == GRPC_HANDLED_TOTAL;
        if is_grpc_handled && value == 0.0 && self.has_grpc_handled {
            return;
        }
        if self.samples == MAX_SAMPLES {
            self.dropped += 1;
            return;
        }
        self.samples += 1;
        self.histogram_cache.clear();
        self.has_grpc_handled |= is_grpc_handled;
        let sample = |name| Sample { name, labels: labels(), value, quote: quote() };
        // etcd sorts its metrics by name, so most samples belong to the last family.
        let family = match self.families.last_entry() {
            Some(last) if **last.key() == *name => Some(last.into_mut()),
            _ => self.families.get_mut(name),
        };
        match family {
            Some(family) => {
                let name =
                    family.first().map_or_else(|| name.into(), |first| Arc::clone(&first.name));
                family.push(sample(name));
            }
            None => {
                let name: Arc<str> = name.into();
                self.families.insert(Arc::clone(&name), vec![sample(name)]);
            }
        }
    }

    fn tally(&mut self, reading: Reading, line: Line<'_>) {
        match reading {
            Reading::Intact => self.intact += 1,
            Reading::Repaired => self.repaired += 1,
            Reading::Broken => {
                self.broken_count += 1;
                if self.broken.len() < MAX_CITED_BROKEN_LINES {
                    self.broken.push(line.cite());
                }
            }
            Reading::NotMetric => {}
        }
        self.after_metric_line = reading != Reading::NotMetric;
        if self.after_metric_line {
            self.record_metric_lines(line.number()..=line.number());
        }
    }

    /// Whether both texts have a metric of the same name.
    pub fn shares_metric_with(&self, other: &Self) -> bool {
        self.families.keys().any(|name| other.families.contains_key(name))
    }

    /// Adds the metrics that it lacks from another text about the same scrape.
    pub fn complete_with(&mut self, other: Self) {
        for (name, family) in other.families {
            if !self.families.contains_key(&name) {
                self.samples += family.len();
                self.families.insert(name, family);
            }
        }
        self.has_grpc_handled |= other.has_grpc_handled;
        self.histogram_cache.clear();
    }

    /// Removes and returns the samples from a time series database, grouped by member.
    pub fn take_stored(&mut self) -> Vec<MemberMetrics> {
        let stored = std::mem::take(&mut self.stored).finish();
        if !stored.is_empty() {
            self.unread.take_if(|(why, _)| *why == Unread::Unknown);
        }
        stored
    }

    /// Returns the first metrics in a recognised format that has too little information to be used.
    pub fn unread(&self) -> Option<&(Unread, Quote)> {
        // A text with readable metrics may also mention metrics in prose.
        self.unread.as_ref().filter(|(why, _)| *why != Unread::Unknown || self.is_empty())
    }

    /// Returns a sample of the Kubernetes API server's metrics about etcd, if etcd's own metrics
    /// are missing.
    pub fn apiserver_sample(&self) -> Option<&Quote> {
        self.apiserver_sample.as_ref().filter(|_| !self.has_etcd_metrics())
    }

    /// Returns the number of intact metric lines.
    pub fn intact(&self) -> u64 {
        self.intact
    }

    /// Returns the number of lines that were read after removing progress meter fragments.
    pub fn repaired(&self) -> u64 {
        self.repaired
    }

    /// The first few metric lines that were unusable.
    pub fn broken(&self) -> &[Citation] {
        &self.broken
    }

    /// How many metric lines were unusable.
    pub fn broken_count(&self) -> u64 {
        self.broken_count
    }

    /// Returns the number of samples dropped because the limit was reached.
    pub fn dropped(&self) -> u64 {
        self.dropped
    }

    /// How many samples are kept.
    pub fn len(&self) -> usize {
        self.samples
    }

    /// Whether no sample was read.
    pub fn is_empty(&self) -> bool {
        self.samples == 0
    }

    /// Whether any sample is etcd's own. Many programs export `go_…` and `process_…` metrics.
    pub fn has_etcd_metrics(&self) -> bool {
        self.families.keys().any(|name| name.starts_with("etcd_"))
    }

    /// All samples of one name, in their order in the text.
    pub fn family(&self, name: &str) -> &[Sample] {
        self.families.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns all samples of a gauge or counter, under the newest name that is present. Values are
    /// not converted; see [`Sample::value`].
    pub fn labelled(&self, metric: Metric) -> &[Sample] {
        let names =
            metric.names().iter().filter(|name| matches!(name.kind, Kind::Gauge | Kind::Counter));
        names
            .map(|name| self.family(name.name))
            .find(|samples| !samples.is_empty())
            .unwrap_or_default()
    }

    /// Returns a label's value from the last nonzero sample of an info metric.
    pub fn label(&self, metric: Metric, label: &str) -> Option<(&Untrusted, &Quote)> {
        let set = |sample: &&Sample| sample.value != 0.0 && sample.label(label).is_some();
        let sample = self.labelled(metric).iter().rfind(set)?;
        Some((sample.label(label)?, &sample.quote))
    }

    /// Returns the value of a gauge or counter, under the newest name that is present. If it was
    /// pasted more than once, the last value wins. Returns `None` if there are several series, as
    /// in a federation of several members.
    pub fn gauge(&self, metric: Metric) -> Option<(f64, &Quote)> {
        let samples = self.labelled(metric);
        let last = samples.last()?;
        samples
            .iter()
            .all(|sample| sample.is_same_series(last))
            .then_some((last.value, &last.quote))
    }

    /// Quotes the first sample in the text, as evidence that the process responded.
    pub fn first_quote(&self) -> Option<Quote> {
        self.families.values().flatten().map(|sample| &sample.quote).min().cloned()
    }

    /// Quotes the bucket with this upper bound; the last one if it was pasted more than once.
    pub fn bucket_quote(&self, metric: Metric, le: f64) -> Option<Quote> {
        let is_bound = |sample: &&Sample| {
            sample.part_label().and_then(|text| exposition::parse_number(text.raw())) == Some(le)
        };
        let names = metric.names().iter().filter(|name| name.kind == Kind::Histogram);
        names
            .filter_map(|name| self.family(&format!("{}_bucket", name.name)).iter().rfind(is_bound))
            .next()
            .map(|sample| sample.quote.clone())
    }

    /// Quotes a histogram's `_sum` line, or else its `_count` line.
    pub fn total_quote(&self, metric: Metric) -> Option<Quote> {
        let names = metric.names().iter().filter(|name| name.kind == Kind::Histogram);
        let mut totals = names.flat_map(|name| {
            ["_sum", "_count"].map(|part| self.family(&format!("{}{part}", name.name)))
        });
        totals.find_map(|samples| samples.last()).map(|sample| sample.quote.clone())
    }

    /// Quotes one bucket of the series selected by a label.
    pub fn labelled_bucket(
        &self,
        metric: Metric,
        le: f64,
        (label, value): (&str, &str),
    ) -> Option<Quote> {
        let is_bound = |sample: &&Sample| {
            sample.label("le").is_some_and(|bound| {
                bound.raw().parse::<f64>().is_ok_and(|bound| (bound - le).abs() < 1e-9)
            }) && sample.label(label).is_some_and(|found| found.raw() == value)
        };
        let mut names = metric.names().iter();
        names
            .find_map(|name| self.family(&format!("{}_bucket", name.name)).iter().rfind(is_bound))
            .map(|s| s.quote().clone())
    }

    /// Returns a histogram, under the newest name that has one. If it was pasted more than once,
    /// the last one wins. Returns `None` if the labels match more than one series.
    pub fn histogram(&self, metric: Metric, labels: &[(&str, &str)]) -> Option<Histogram> {
        let make = || {
            let names = metric.names().iter().filter(|name| name.kind == Kind::Histogram);
            let runs = names
                .map(|name| self.runs(name, "_bucket", labels))
                .find(|runs| !runs.is_empty())?;
            // Prefer the last complete histogram to a truncated one.
            let made = || runs.iter().rev().filter_map(|run| histogram_of(run));
            made().find(|histogram| !histogram.is_truncated()).or_else(|| made().next())
        };
        self.histogram_cache.get_or_insert_with(metric, labels, make)
    }

    /// Returns the sorted values of a label across all series of a metric, such as the peers of the
    /// round-trip times.
    pub fn label_values(&self, metric: Metric, label: &str) -> Vec<&Untrusted> {
        let suffixed = |name: &MetricName| {
            ["", "_bucket", "_count"].map(|suffix| self.family(&format!("{}{suffix}", name.name)))
        };
        let samples = metric.names().iter().flat_map(suffixed).flatten();
        let mut values: Vec<&Untrusted> =
            samples.filter_map(|sample| sample.label(label)).collect();
        values.stable_sort();
        values.dedup();
        values
    }

    /// Returns the samples of one series, split into runs at each repeated line, where the same
    /// command was pasted again.
    fn runs(&self, name: &MetricName, main: &str, filter: &[(&str, &str)]) -> Vec<Vec<&Sample>> {
        let families =
            [main, "_sum", "_count"].map(|suffix| self.family(&format!("{}{suffix}", name.name)));
        let mut samples: Vec<&Sample> =
            families.into_iter().flatten().filter(|sample| sample.has(filter)).collect();
        samples.stable_sort_by(|a, b| a.quote.citation().cmp(b.quote.citation()));
        let Some(first) = samples.first() else { return Vec::new() };
        if !samples.iter().all(|sample| sample.is_same_series(first)) {
            return Vec::new();
        }
        split_runs(samples)
    }
}

/// Whether a sample belongs to a metric that is used, under any of its names.
fn is_used_metric(name: &str) -> bool {
    // Names share long prefixes, so their lengths are compared first.
    static NAMES: LazyLock<BTreeSet<(usize, &str)>> = LazyLock::new(|| {
        let names = Metric::ALL.iter().flat_map(|metric| metric.names());
        names.map(|known| (known.name.len(), known.name)).collect()
    });
    let is_listed = |name: &str| NAMES.contains(&(name.len(), name));
    let family = ["_bucket", "_count", "_sum"].iter().find_map(|suffix| name.strip_suffix(suffix));
    is_listed(name) || family.is_some_and(is_listed)
}

fn read_as(repaired: bool) -> Reading {
    if repaired { Reading::Repaired } else { Reading::Intact }
}

fn split_runs(samples: Vec<&Sample>) -> Vec<Vec<&Sample>> {
    let mut runs = Vec::new();
    let mut seen = BTreeSet::new();
    for sample in samples {
        let part = (sample.name(), sample.part_label());
        if runs.is_empty() || !seen.insert(part) {
            seen = BTreeSet::from([part]);
            runs.push(Vec::new());
        }
        if let Some(run) = runs.last_mut() {
            run.push(sample);
        }
    }
    runs
}

fn citation_of(run: &[&Sample]) -> Option<Citation> {
    Some(run.first()?.quote.citation().clone().through(run.last()?.quote.citation()))
}

fn histogram_of(run: &[&Sample]) -> Option<Histogram> {
    let mut parts = Parts::default();
    for sample in run {
        match sample.part_label() {
            Some(le) => parts
                .buckets
                .extend(exposition::parse_number(le.raw()).map(|le| (le, sample.value as u64))),
            None if sample.name.ends_with("_sum") => parts.sum = Some(sample.value),
            None if sample.name.ends_with("_count") => parts.count = Some(sample.value as u64),
            None => {}
        }
    }
    Histogram::build(parts, citation_of(run)?)
}

#[cfg(test)]
mod forms;
#[cfg(test)]
mod tests;
