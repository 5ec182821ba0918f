//! Parses JSON metrics from monitoring agents: OpenTelemetry's collector, Datadog's agent and
//! Metricbeat. Some of them rename etcd's metrics and omit most of them.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use super::{
    exposition::{Labels, label_name},
    json::json_number,
};

/// The identifying keys of formats whose values are not used, because they are rounded, aggregated
/// over members, or not attributed to a member.
const UNREADABLE: &[&[&str]] =
    &[&["CloudWatchMetrics"], &["Datapoints", "Label"], &["key_", "lastvalue"]];

/// Agents' names for metrics, without the `etcd_` prefix, each with etcd's own name.
const RENAMED: &[(&str, &str)] = &[
    ("disk_mvcc_db_total_size_bytes", "etcd_mvcc_db_total_size_in_bytes"),
    ("disk_mvcc_db_total_size_in_bytes", "etcd_mvcc_db_total_size_in_bytes"),
    ("mvcc_db_total_size_in_use_bytes", "etcd_mvcc_db_total_size_in_use_in_bytes"),
    ("server_apply_slow_total", "etcd_server_slow_apply_total"),
    ("server_leader_changes_count", "etcd_server_leader_changes_seen_total"),
    ("server_proposals_committed_count", "etcd_server_proposals_committed_total"),
    ("server_proposals_failed_count", "etcd_server_proposals_failed_total"),
];

/// One sample, under etcd's own name for the metric.
pub(super) struct Sample {
    pub(super) name: String,
    pub(super) labels: Labels,
    pub(super) value: f64,
    /// The timestamp in milliseconds since 1970.
    pub(super) at: Option<i64>,
}

/// Whether an object has one of the formats in `UNREADABLE`.
pub(super) fn is_unreadable(has: impl Fn(&str) -> bool) -> bool {
    UNREADABLE.iter().any(|keys| keys.iter().all(|key| has(key)))
}

/// An OpenTelemetry attribute. Its value is wrapped in a map keyed by the type.
#[derive(Deserialize)]
pub(super) struct Attribute {
    key: String,
    value: BTreeMap<String, Value>,
}

impl Attribute {
    fn text(&self) -> Option<&str> {
        self.value.values().next()?.as_str()
    }
}

/// A metric in OpenTelemetry's format.
#[derive(Deserialize)]
pub(super) struct Telemetry {
    name: String,
    #[serde(alias = "sum", alias = "histogram")]
    gauge: Series,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Series {
    data_points: Vec<DataPoint>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct DataPoint {
    #[serde(default)]
    attributes: Vec<Attribute>,
    time_unix_nano: Option<Value>,
    #[serde(alias = "asInt")]
    as_double: Option<Value>,
    count: Option<Value>,
    sum: Option<Value>,
    #[serde(default)]
    bucket_counts: Vec<Value>,
    #[serde(default)]
    explicit_bounds: Vec<f64>,
}

/// Returns the endpoint or host that OpenTelemetry's resource attributes identify.
pub(super) fn resource(attributes: &[Attribute]) -> Option<String> {
    let named = |name: &str| attributes.iter().find(|attribute| attribute.key == name)?.text();
    ["service.instance.id", "server.address", "host.name"]
        .into_iter()
        .find_map(named)
        .map(str::to_owned)
}

impl Telemetry {
    pub(super) fn samples(&self) -> Vec<Sample> {
        self.gauge.data_points.iter().flat_map(|point| point.samples(&self.name)).collect()
    }
}

impl DataPoint {
    fn samples(&self, name: &str) -> Vec<Sample> {
        let at =
            self.time_unix_nano.as_ref().and_then(json_number).map(|nanos| (nanos / 1e6) as i64);
        let labels = self
            .attributes
            .iter()
            .filter_map(|attribute| Some((label_name(&attribute.key), attribute.text()?.into())));
        let labels: Labels = labels.collect();
        let mut samples = Vec::new();
        let mut push = |suffix: &str, value: Option<f64>, le: Option<String>| {
            let Some(value) = value else { return };
            let mut labels = labels.clone();
            labels.extend(le.map(|le| (label_name("le"), le.as_str().into())));
            samples.push(Sample { name: format!("{name}{suffix}"), labels, value, at });
        };
        push("", self.as_double.as_ref().and_then(json_number), None);
        push("_count", self.count.as_ref().and_then(json_number), None);
        push("_sum", self.sum.as_ref().and_then(json_number), None);
        // These buckets are not cumulative, and the last one has no bound.
        let bounds = self.explicit_bounds.iter().map(f64::to_string).chain(["+Inf".to_owned()]);
        let mut all = 0.0;
        for (count, le) in self.bucket_counts.iter().filter_map(json_number).zip(bounds) {
            all += count;
            push("_bucket", Some(all), Some(le));
        }
        samples
    }
}

/// A metric in the format of Datadog's agent.
#[derive(Deserialize)]
pub(super) struct Datadog {
    metric: String,
    points: Vec<(f64, f64)>,
    tags: Vec<String>,
}

impl Datadog {
    /// Returns the samples, or `None` if this is not an etcd metric.
    pub(super) fn samples(&self) -> Option<Vec<Sample>> {
        let mut name = etcd_metric_name(&self.metric.strip_prefix("etcd.")?.replace('.', "_"));
        let mut labels = Labels::new();
        for (tag, value) in self.tags.iter().filter_map(|tag| tag.split_once(':')) {
            match (tag, value) {
                ("endpoint", url) => labels.push((label_name("instance"), authority(url).into())),
                ("upper_bound", "none") => {}
                ("upper_bound", bound) => {
                    name = name
                        .strip_suffix("_count")
                        .map(|name| format!("{name}_bucket"))
                        .unwrap_or(name);
                    labels.push((label_name("le"), bound.into()));
                }
                _ => labels.push((label_name(tag), value.into())),
            }
        }
        let sample = |(at, value): &(f64, f64)| Sample {
            name: name.clone(),
            labels: labels.clone(),
            value: *value,
            at: Some((at * 1e3) as i64),
        };
        Some(self.points.iter().map(sample).collect())
    }
}

/// Extracts `10.0.0.1:2379` from `http://10.0.0.1:2379/metrics`.
fn authority(url: &str) -> &str {
    let after_scheme = url.split_once("://").map_or(url, |(_, behind)| behind);
    after_scheme.split('/').next().unwrap_or(after_scheme)
}

/// A member's metrics in Metricbeat's format: a tree whose keys are the parts of the metric names.
#[derive(Deserialize)]
pub(super) struct Beat {
    etcd: BTreeMap<String, Value>,
    #[serde(default)]
    service: BTreeMap<String, Value>,
}

impl Beat {
    pub(super) fn samples(&self) -> Vec<Sample> {
        let address = self.service.get("address").and_then(Value::as_str);
        let labels: Labels = address
            .map(|address| (label_name("instance"), authority(address).into()))
            .into_iter()
            .collect();
        let mut samples = Vec::new();
        for (name, value) in &self.etcd {
            branch(if name == "metrics" { "" } else { name }, value, &labels, &mut samples);
        }
        samples
    }
}

fn branch(path: &str, value: &Value, labels: &Labels, samples: &mut Vec<Sample>) {
    let sample = |name, labels, value| Sample { name, labels, value, at: None };
    let Some(parts) = value.as_object() else {
        samples.extend(
            value.as_f64().map(|value| sample(etcd_metric_name(path), labels.clone(), value)),
        );
        return;
    };
    let Some(buckets) = parts.get("bucket").and_then(Value::as_object) else {
        let join =
            |name: &str| if path.is_empty() { name.to_owned() } else { format!("{path}_{name}") };
        return parts.iter().for_each(|(name, value)| branch(&join(name), value, labels, samples));
    };
    let (name, unit) = path
        .strip_suffix("_ns")
        .map_or((path.to_owned(), 1.0), |name| (format!("{name}_seconds"), 1e9));
    for (bound, count) in buckets {
        let Some((bound, count)) = bound.parse::<f64>().ok().zip(count.as_f64()) else { continue };
        let le = if bound.is_infinite() { "+Inf".to_owned() } else { (bound / unit).to_string() };
        let mut labels = labels.clone();
        labels.push((label_name("le"), le.as_str().into()));
        samples.push(sample(format!("etcd_{name}_bucket"), labels, count));
    }
    let total = |part: &str| parts.get(part).and_then(Value::as_f64);
    samples.extend(
        total("count").map(|count| sample(format!("etcd_{name}_count"), labels.clone(), count)),
    );
    samples.extend(
        total("sum").map(|sum| sample(format!("etcd_{name}_sum"), labels.clone(), sum / unit)),
    );
}

/// Maps an agent's name for a metric, without the `etcd_` prefix, to etcd's own name.
fn etcd_metric_name(written: &str) -> String {
    let is_of_process =
        ["process_", "go_", "grpc_"].iter().any(|prefix| written.starts_with(prefix));
    match RENAMED.iter().find(|(name, _)| *name == written) {
        Some((_, own)) => (*own).to_owned(),
        None if is_of_process => written.to_owned(),
        None => format!("etcd_{written}"),
    }
}
