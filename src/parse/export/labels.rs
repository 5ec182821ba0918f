//! Reads the labels that a log store keeps beside a line: its pod or host, its program, its time.

use serde_json::Value;

use crate::{
    line::{date, stamp::When},
    parse::log::{is_host, is_node_name},
    text::is_number,
};

/// The endings of the keys that name a line's origin, without punctuation and in lower case. The
/// first are the most exact: a pod is one member, while a host may be the collector's.
const HOST_KEYS: &[&str] = &[
    "podname",
    "pod",
    "nodename",
    "hostname",
    "host",
    "computer",
    "node",
    "instance",
    "source",
    "logstreamname",
    "logstream",
];

/// The endings of the keys that name the program.
const PROGRAM_KEYS: &[&str] =
    &["containername", "container", "syslogidentifier", "ident", "systemdunit", "unit"];

/// The endings of the keys that hold the time at which the store received a line.
const TIME_KEYS: &[&str] = &["timestamp", "time", "date", "timeunixnano", "timegenerated"];

/// The namespaces in which the pod `etcd-NODE` is the static pod on `NODE`.
const STATIC_POD_NAMESPACES: &[&str] = &["kube-system", "openshift-etcd"];

/// Maximum number of unlabelled words that are kept as possible host names.
const MAX_NAMES: usize = 4;

/// The labels of one line.
#[derive(Clone, Debug, Default)]
pub(super) struct Labels {
    /// The pod or host, with the index of its key in [`HOST_KEYS`].
    host: Option<(usize, Box<str>)>,
    is_in_system_namespace: bool,
    /// The container, unit or syslog identifier.
    pub(super) program: Option<Box<str>>,
    /// The store's time.
    pub(super) time: Option<When>,
    /// Words without a key that look like host names.
    pub(super) names: Vec<Box<str>>,
}

impl Labels {
    /// Returns the node of a static pod, or else the pod or host as it is labelled.
    pub(super) fn host(&self) -> Option<&str> {
        let (_, host) = self.host.as_ref()?;
        Some(self.node_of_static_pod().unwrap_or(host))
    }

    /// Returns the unlabelled word in a column, or the node if that word is a static pod.
    pub(super) fn word_in(&self, column: usize) -> Option<&str> {
        let word = self.names.get(column)?;
        Some(self.node_of_pod(word).unwrap_or(word))
    }

    /// Returns the node if the labels name the pod that the kubelet starts for etcd.
    pub(super) fn node_of_static_pod(&self) -> Option<&str> {
        let (_, pod) = self.host.as_ref()?;
        self.node_of_pod(pod)
    }

    /// Returns the node in the name of a static pod. A StatefulSet numbers its pods instead.
    fn node_of_pod<'p>(&self, pod: &'p str) -> Option<&'p str> {
        pod.strip_prefix("etcd-").filter(|node| self.is_in_system_namespace && !is_number(node))
    }

    /// Takes the labels of an enclosing object or a header, where they are missing or more exact.
    pub(super) fn inherit(&mut self, outer: &Self) {
        let rank = |labels: &Self| labels.host.as_ref().map_or(usize::MAX, |(rank, _)| *rank);
        if rank(outer) < rank(self) {
            self.host.clone_from(&outer.host);
        }
        self.is_in_system_namespace |= outer.is_in_system_namespace;
        self.program = self.program.take().or_else(|| outer.program.clone());
        self.time = self.time.or(outer.time);
        if self.names.is_empty() {
            self.names.clone_from(&outer.names);
        }
    }

    /// Reads a label. Returns whether the key is one of a store.
    pub(super) fn pair(&mut self, key: &str, value: &str) -> bool {
        // A shipper describes itself under `agent`.
        if key.starts_with("agent.") {
            return true;
        }
        let words: Vec<&str> =
            key.split(|c: char| !c.is_ascii_alphanumeric()).filter(|w| !w.is_empty()).collect();
        // `kubernetes.pod.name`, `pod_name` and `podName` are one key.
        let ending = |count: usize| {
            let last = words.get(words.len().saturating_sub(count)..).unwrap_or_default();
            last.concat().to_ascii_lowercase()
        };
        let endings = [ending(3), ending(2), ending(1)];
        let rank_in =
            |keys: &[&str]| keys.iter().position(|key| endings.iter().any(|end| end == key));
        if let Some(rank) = rank_in(HOST_KEYS) {
            let is_name = is_host(value) && !["stdout", "stderr", "etcd"].contains(&value);
            if is_name && self.host.as_ref().is_none_or(|(known, _)| rank < *known) {
                self.host = Some((rank, value.into()));
            }
            is_name
        } else if rank_in(PROGRAM_KEYS).is_some() {
            let name = value.strip_suffix(".service").unwrap_or(value);
            self.program = self.program.take().or_else(|| is_host(name).then(|| name.into()));
            true
        } else if rank_in(&["namespacename", "namespace"]).is_some() {
            self.is_in_system_namespace |= STATIC_POD_NAMESPACES.contains(&value);
            true
        } else if rank_in(TIME_KEYS).is_some() && !key.contains(' ') {
            self.time = self.time.or_else(|| date::of_store(value));
            true
        } else {
            false
        }
    }

    /// Reads the labels in a JSON value, at any depth. Returns whether it has any.
    pub(super) fn value(&mut self, key: &str, value: &Value) -> bool {
        match value {
            // VictoriaLogs and Grafana's CSV: `{pod="etcd-0"}`.
            Value::String(text) if text.starts_with('{') => self.pairs(text),
            Value::String(text) => match text.split_once(':').filter(|_| key.ends_with("tags")) {
                Some((key, value)) => self.pair(key, value),
                None => self.pair(key, text),
            },
            Value::Number(number) => self.pair(key, &number.to_string()),
            Value::Array(items) => items.iter().filter(|item| self.value(key, item)).count() > 0,
            Value::Object(fields) => {
                // CloudWatch Insights and OpenTelemetry list labels as objects.
                let name = ["key", "field"].iter().find_map(|name| fields.get(*name)?.as_str());
                if let Some((name, value)) = name.zip(fields.get("value")) {
                    return self.value(name, value.get("stringValue").unwrap_or(value));
                }
                let inner =
                    |(name, value): &(&String, &Value)| self.value(&format!("{key}.{name}"), value);
                fields.iter().filter(inner).count() > 0
            }
            Value::Null | Value::Bool(_) => false,
        }
    }

    /// Reads every `key=value`, `key="value"` and `"key":"value"` in a text.
    pub(super) fn pairs(&mut self, text: &str) -> bool {
        let pair = |part: &&str| {
            let Some((key, value)) = part.split_once(['=', ':']) else { return false };
            let value = value.trim_matches(['"', '\\', ' ']);
            self.pair(key.trim_matches(['"', '\\']), value)
        };
        let text = text.replace("\": ", "\":");
        text.split([',', ' ', '\t', '{', '}']).filter(pair).count() > 0
    }

    /// Reads text without a known structure: the prefix of a line, or a cell without a name.
    pub(super) fn words(&mut self, text: &str) {
        self.pairs(text);
        let text = text.trim_start_matches(['"', '[', ' ']);
        self.time = self.time.or_else(|| date::of_store(text));
        for word in text.split_whitespace().filter(|word| !word.contains('=')) {
            self.time = self.time.or_else(|| date::of_store(word));
            for name in word.split(|c: char| !c.is_ascii_alphanumeric() && !"-_.".contains(c)) {
                let name = name.strip_suffix(".log").unwrap_or(name);
                if STATIC_POD_NAMESPACES.contains(&name) {
                    self.is_in_system_namespace = true;
                } else if is_node_name(name) && self.names.len() < MAX_NAMES {
                    self.names.push(name.into());
                }
            }
        }
    }
}
