//! Parses the metrics in which an API server counts objects, writes and lists by resource.

use std::collections::BTreeMap;

use crate::{bundle::Line, parse::etcdctl::Quoted};

/// Maximum number of kept figures. A cluster with a thousand custom resources has 6000.
const MAX_FIGURES: usize = 16_384;

/// The quantities that are counted for each resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Figure {
    /// The stored objects.
    Objects,
    /// The mean size of a stored object in bytes (Kubernetes 1.34 and later).
    ObjectBytes,
    /// The writes to etcd since the start.
    Writes,
    /// The bytes that clients have sent since the start.
    WrittenBytes,
    /// The bytes of all answers to lists since the start, including those from the watch cache.
    ListedBytes,
    /// The objects that lists have read from etcd since the start.
    FetchedObjects,
}

/// One sample of an API server's metrics.
#[derive(Clone, Debug, Default)]
pub struct ResourceMetrics {
    /// The figures by resource, each with the largest of the series that it sums up. A resource is
    /// named as for kubectl, and has only characters that are safe in a shell.
    figures: BTreeMap<(Figure, String), (Quoted<f64>, f64)>,
}

impl ResourceMetrics {
    pub(super) fn line(&mut self, line: Line<'_>) {
        if let Some((figure, resource, value)) = series(line.text()) {
            self.add(figure, resource, value, line);
        }
    }

    /// Reads a line of must-gather's `object_count.json`, which counts keys by their second part:
    /// `{"events":"9291","secrets":"696"}`.
    pub(super) fn key_counts(&mut self, line: Line<'_>) {
        let is_syntax = |c: char| c.is_whitespace() || "{}\"".contains(c);
        for (name, count) in line.text().split(',').filter_map(|pair| pair.split_once(':')) {
            let name = name.trim_matches(is_syntax);
            if let Ok(count) = count.trim_matches(is_syntax).parse::<u32>()
                && is_resource(name)
            {
                self.add(Figure::Objects, name.to_owned(), count.into(), line);
            }
        }
    }

    fn add(&mut self, figure: Figure, resource: String, value: f64, line: Line<'_>) {
        let has_room = self.figures.len() < MAX_FIGURES;
        let key = (figure, resource);
        match self.figures.get_mut(&key) {
            Some((sum, largest)) => {
                // Some releases count the objects under two names.
                let is_gauge = matches!(figure, Figure::Objects | Figure::ObjectBytes);
                sum.value = if is_gauge { sum.value.max(value) } else { sum.value + value };
                if value > *largest {
                    (sum.quote, *largest) = (line.quote(), value);
                }
            }
            None if has_room => {
                self.figures.insert(key, (Quoted { value, quote: line.quote() }, value));
            }
            None => {}
        }
    }

    /// Yields one figure of all resources.
    pub fn all(&self, figure: Figure) -> impl Iterator<Item = (&str, &Quoted<f64>)> {
        let own = self.figures.iter().filter(move |((of, _), _)| *of == figure);
        own.map(|((_, resource), (sum, _))| (resource.as_str(), sum))
    }

    /// Returns one figure of one resource.
    pub fn get(&self, figure: Figure, resource: &str) -> Option<f64> {
        self.figures.get(&(figure, resource.to_owned())).map(|(sum, _)| sum.value)
    }
}

fn series(text: &str) -> Option<(Figure, String, f64)> {
    let (name, rest) = text.split_once('{')?;
    let (labels, value) = rest.rsplit_once('}')?;
    let label = |name: &str| {
        let mut pairs = labels.split(',').filter_map(|pair| pair.split_once('='));
        pairs.find(|(key, _)| *key == name).map(|(_, value)| value.trim_matches('"'))
    };
    let figure = match name {
        "apiserver_storage_objects" | "apiserver_resource_objects" | "etcd_object_counts" => {
            Figure::Objects
        }
        "apiserver_resource_size_estimate_bytes" => Figure::ObjectBytes,
        "etcd_requests_total" if matches!(label("operation")?, "create" | "update") => {
            Figure::Writes
        }
        "apiserver_request_body_size_bytes_sum" => Figure::WrittenBytes,
        "apiserver_response_sizes_sum" if label("verb")? == "LIST" => Figure::ListedBytes,
        "apiserver_storage_list_fetched_objects_total" => Figure::FetchedObjects,
        _ => return None,
    };
    // Up to 1.33 the group is part of the resource, and etcd's requests call that `type`.
    let resource = label("resource").or_else(|| label("type"))?;
    let resource = match label("group").filter(|group| !group.is_empty()) {
        Some(group) => format!("{resource}.{group}"),
        None => resource.to_owned(),
    };
    // Both groups store their events in one place.
    let resource = if resource == "events.events.k8s.io" { "events".to_owned() } else { resource };
    // A count of -1 means that counting failed.
    let value = value.trim().parse::<f64>().ok().filter(|it| it.is_finite() && *it >= 0.0)?;
    is_resource(&resource).then_some((figure, resource, value))
}

/// Whether a word can be the name of a resource with its group, which is a DNS name.
pub(in crate::parse) fn is_resource(name: &str) -> bool {
    name.len() <= 253
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || ".-".contains(c))
}
