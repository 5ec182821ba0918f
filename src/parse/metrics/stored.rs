//! Collects samples from a time series database, where one text has several members and many
//! timestamps. Only the first and last value of each series are kept, as if each member had been
//! scraped twice.

use std::{collections::BTreeMap, sync::Arc};

use jiff::Timestamp;

use super::{
    Exposition,
    exposition::{INSTANCE_LABELS, Labels},
};
use crate::{bundle::Quote, parse::log::When, text::Untrusted};

/// The labels that etcd writes itself. All others were added by the scraper and differ between
/// sites.
const ETCD_LABELS: &[&str] = &[
    "le",
    "quantile",
    "To",
    "From",
    "Local",
    "Remote",
    "alarm_type",
    "cluster_version",
    "code",
    "grpc_code",
    "grpc_method",
    "grpc_service",
    "grpc_type",
    "method",
    "op",
    "server_id",
    "server_version",
    "success",
];

/// The maximum number of series kept from one text. The rules use about 150 per member.
const MAX_SERIES: usize = 20_000;

/// The source of a set of metrics, as labelled by the scraper.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instance {
    /// `10.0.0.1:2379`, or the name of a pod or a host.
    pub name: Untrusted,
    /// Whether this is the only instance in the text.
    pub is_only: bool,
}

/// The metrics of one member at one time.
#[derive(Clone, Debug)]
pub struct MemberMetrics {
    /// The member's instance, if known.
    pub instance: Option<Instance>,
    /// The time of the scrape, if known.
    pub taken: Option<When>,
    /// The samples.
    pub metrics: Exposition,
}

#[derive(Clone, Debug)]
struct Point {
    at: Option<i64>,
    value: f64,
    quote: Quote,
}

/// The first and last value of a series, which are equal if it has only one.
#[derive(Clone, Debug)]
struct Ends {
    first: Point,
    last: Point,
}

type Series = BTreeMap<(Arc<str>, Labels), Ends>;

/// The series kept from one text, grouped by member.
#[derive(Clone, Debug, Default)]
pub(super) struct Stored {
    members: BTreeMap<Option<Untrusted>, Series>,
    series: usize,
    dropped: u64,
    /// The beginning of the first series of etcd with values between its ends.
    longer: Option<Quote>,
}

/// Returns the label value that identifies a sample's source.
pub(super) fn instance_label(labels: &Labels) -> Option<&Untrusted> {
    INSTANCE_LABELS
        .iter()
        .find_map(|name| labels.iter().find(|(label, _)| label == name))
        .map(|(_, value)| value)
}

impl Stored {
    pub(super) fn add(
        &mut self,
        name: &str,
        mut labels: Labels,
        value: f64,
        at: Option<i64>,
        quote: impl FnOnce() -> Quote,
    ) {
        // A NaN follows the last value of a series that has ended.
        if value.is_nan() {
            return;
        }
        let series = self.members.entry(instance_label(&labels).cloned()).or_default();
        labels.retain(|(label, _)| ETCD_LABELS.contains(&&**label));
        let key = (name.into(), labels);
        if let Some(ends) = series.get_mut(&key) {
            let is_third =
                ends.first.at != ends.last.at && ![ends.first.at, ends.last.at].contains(&at);
            if is_third && name.starts_with("etcd_") {
                self.longer.get_or_insert_with(|| ends.first.quote.clone());
            }
            if at >= ends.last.at {
                ends.last = Point { at, value, quote: quote() };
            } else if at < ends.first.at {
                ends.first = Point { at, value, quote: quote() };
            }
        } else if self.series < MAX_SERIES {
            self.series += 1;
            let first = Point { at, value, quote: quote() };
            series.insert(key, Ends { last: first.clone(), first });
        } else {
            self.dropped += 1;
        }
    }

    /// Returns the metrics of each member, the earlier scrape first.
    pub(super) fn finish(self) -> Vec<MemberMetrics> {
        let is_only = self.members.len() == 1;
        let mut all = Vec::new();
        for (name, series) in self.members {
            let instance = name.map(|name| Instance { name, is_only });
            let first = series.values().filter_map(|ends| ends.first.at).min();
            let last = series.values().filter_map(|ends| ends.last.at).max();
            if first != last {
                let earlier =
                    |ends: &Ends| (ends.first.at != ends.last.at).then(|| ends.first.clone());
                all.push(MemberMetrics {
                    instance: instance.clone(),
                    taken: instant(first),
                    metrics: exposition(&series, earlier),
                });
            }
            let metrics = exposition(&series, |ends| Some(ends.last.clone()));
            all.push(MemberMetrics { instance, taken: instant(last), metrics });
        }
        if let Some(last) = all.last_mut() {
            last.metrics.dropped += self.dropped;
            last.metrics.unread = self.longer.map(|quote| (super::Unread::OnlyEnds, quote));
        }
        all
    }
}

/// A value below this, a time in 2001, is a row number rather than a timestamp.
const MIN_TIMESTAMP_MILLIS: i64 = 1_000_000_000_000;

fn instant(at: Option<i64>) -> Option<When> {
    Timestamp::from_millisecond(at.filter(|at| *at >= MIN_TIMESTAMP_MILLIS)?)
        .ok()
        .map(When::from_instant)
}

fn exposition(series: &Series, point: impl Fn(&Ends) -> Option<Point>) -> Exposition {
    let mut metrics = Exposition::default();
    for ((name, labels), ends) in series {
        if let Some(point) = point(ends) {
            metrics.keep_used(name, || labels.as_slice().into(), point.value, || point.quote);
        }
    }
    metrics
}
