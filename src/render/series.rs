//! Reads a quoted series of a Prometheus answer as a line of etcd's metrics, without the labels of
//! the scrape and the Unix times.

use super::gist::value;

/// The labels that tell the series of one of etcd's metrics apart.
const LABELS: &[&str] = &["To", "grpc_code", "grpc_method", "le"];

/// A series in the JSON of Prometheus' HTTP API.
pub(super) struct Series<'l> {
    /// The metric's name with its labels, as etcd prints them.
    pub(super) name: String,
    /// The value of an instant query. A range has many, of which the quote shows only the first.
    pub(super) value: Option<&'l str>,
}

impl<'l> Series<'l> {
    /// Parses a line, which may be truncated.
    pub(super) fn of(line: &'l str) -> Option<Self> {
        let name = value(line, "__name__")?;
        let label = |label: &&str| Some(format!("{label}=\"{}\"", value(line, label)?));
        let labels = LABELS.iter().filter_map(label).collect::<Vec<_>>().join(",");
        let name = if labels.is_empty() { name.to_owned() } else { format!("{name}{{{labels}}}") };
        let point = line.split_once("\"value\":").and_then(|(_, point)| point.split_once(']'));
        Some(Self { name, value: point.and_then(|(point, _)| point.split('"').nth(1)) })
    }
}

/// Returns a series as a line of etcd's metrics, and any other line as it is.
pub(super) fn as_sample(line: &str) -> String {
    match Series::of(line) {
        Some(Series { name, value: Some(value) }) => format!("{name} {value}"),
        Some(Series { name, value: None }) => name,
        None => line.to_owned(),
    }
}

#[test]
fn a_series_keeps_its_name_its_own_labels_and_a_single_value() {
    let instant = r#"{"metric":{"__name__":"a_bucket","job":"etcd","le":"0.5"},"value":[17,"3"]}"#;
    assert_eq!(as_sample(instant), "a_bucket{le=\"0.5\"} 3");
    assert_eq!(as_sample(r#"{"metric":{"__name__":"a"},"values":[[17,"3"],[32,"4…"#), "a");
    assert_eq!(as_sample(r#"  "__name__": "a","#), "a");
    assert_eq!(as_sample("a 3"), "a 3");
}
