//! Turns series of a Prometheus into one recording for each member.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use super::{
    Sample, Signal,
    format::{Header, Origin},
    metrics::{SERVER_ID, Sums, Uses, is_member_id},
};
use crate::sort::StableSort;

/// The points that are kept, at 16 bytes each: two weeks of three members at 30 s.
const MAX_POINTS: usize = 8_000_000;
const MAX_SERIES: usize = 50_000;
/// The samples of all recordings together. The newest are kept.
const MAX_SAMPLES: usize = 250_000;
const MAX_LABEL_BYTES: usize = 253;

/// How long `query_range` repeats the last value of a series (`--query.lookback-delta`).
const LOOKBACK_MS: i64 = 300_000;

/// The labels by which one metric of one process has several series. Other labels are the site's.
const SUMMED_LABELS: [&str; 6] = ["To", "Local", "Remote", "code", "cpu", "mode"];

/// The labels that tell apart two scrapes of the same process, which must not be added up.
const SCRAPE_LABELS: [&str; 5] = ["instance", "job", "prometheus", "prometheus_replica", "replica"];

type Labels = BTreeMap<String, String>;
type Point = (i64, f64);

/// Series of many instances, in any order, from any number of answers.
#[derive(Clone, Debug, Default)]
pub struct Columns {
    /// The targets by the name of the member or host, and by their [`SCRAPE_LABELS`].
    targets: BTreeMap<(String, String), Target>,
    points: usize,
    series: usize,
    is_truncated: bool,
}

/// One process as one job of one Prometheus sees it.
#[derive(Clone, Debug, Default)]
struct Target {
    /// The addresses and names of its host.
    hosts: BTreeSet<String>,
    member_id: Option<String>,
    series: BTreeMap<SeriesKey, Vec<Point>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct SeriesKey {
    name: String,
    uses: Uses,
    device: Option<String>,
    summed_labels: String,
}

impl Columns {
    /// Adds a series with its times in milliseconds. Returns the name of its member or host and the
    /// signals that it gives, or `None` if it gives none.
    pub fn add(
        &mut self,
        labels: &Labels,
        points: impl Iterator<Item = Point>,
    ) -> Option<(String, Vec<Signal>)> {
        let name = label(labels, "__name__")?;
        let uses = Uses::of(name, |wanted| label(labels, wanted));
        let signals: Vec<_> = uses.signals().collect();
        if signals.is_empty() && name != SERVER_ID {
            return None;
        }
        let owner = Self::owner_of(labels)?;
        if self.series >= MAX_SERIES || self.points >= MAX_POINTS {
            self.is_truncated = true;
            return None;
        }
        let target = self.targets.entry((owner.clone(), joined(labels, &SCRAPE_LABELS)));
        let target = target.or_insert_with(|| {
            self.series += 1;
            Target { hosts: Self::hosts_of(labels), ..Target::default() }
        });
        if name == SERVER_ID {
            let id = label(labels, "server_id").filter(|id| is_member_id(id));
            target.member_id = target.member_id.take().max(id.map(str::to_owned));
            return None;
        }
        let key = SeriesKey {
            name: name.to_owned(),
            uses,
            device: label(labels, "device").filter(|_| name.starts_with("node_")).map(Into::into),
            summed_labels: joined(labels, &SUMMED_LABELS),
        };
        let kept = target.series.entry(key).or_insert_with(|| {
            self.series += 1;
            Vec::new()
        });
        let before = kept.len();
        // Times outside the years 1970 to 9999 would overflow the distances between them.
        let mut points = points.filter(|(at_ms, _)| (0..253_402_300_800_000).contains(at_ms));
        kept.extend(points.by_ref().take(MAX_POINTS - self.points));
        kept.shrink_to_fit();
        self.points += kept.len() - before;
        self.is_truncated |= points.next().is_some();
        Some((owner, signals))
    }

    /// Adds the series of another answer.
    pub fn merge(&mut self, other: Self) {
        self.is_truncated |= other.is_truncated;
        for (key, more) in other.targets {
            let target = self.targets.entry(key).or_default();
            target.hosts.extend(more.hosts);
            target.member_id = target.member_id.take().max(more.member_id);
            for (key, points) in more.series {
                if self.series >= MAX_SERIES || self.points + points.len() > MAX_POINTS {
                    self.is_truncated = true;
                    continue;
                }
                self.points += points.len();
                self.series += usize::from(!target.series.contains_key(&key));
                target.series.entry(key).or_default().extend(points);
            }
        }
    }

    /// Whether no series gave a signal.
    pub fn is_empty(&self) -> bool {
        self.points == 0
    }

    /// Whether series were left out to bound the memory.
    pub fn is_truncated(&self) -> bool {
        self.is_truncated
    }

    /// Returns the name of the member or host of a series: its instance, or `POD.NAMESPACE` for a
    /// pod of a StatefulSet, whose address changes with each restart.
    pub fn owner_of(labels: &Labels) -> Option<String> {
        let (pod, namespace) = (label(labels, "pod"), label(labels, "namespace"));
        let is_static = matches!(namespace, Some("kube-system" | "openshift-etcd"));
        let has_ordinal =
            |pod: &str| pod.rsplit('-').next().is_some_and(|end| end.parse::<u8>().is_ok());
        let stateful = pod.filter(|pod| !is_static && pod.contains("etcd") && has_ordinal(pod));
        match (stateful, namespace) {
            (Some(pod), Some(namespace)) => Some(format!("{pod}.{namespace}")),
            _ => stateful.or(label(labels, "instance")).or(pod).map(str::to_owned),
        }
    }

    /// Returns the addresses and names of the host of a series. On OpenShift, node_exporter's
    /// instance is the node's name, which etcd's series have only in the name of the static pod.
    pub fn hosts_of(labels: &Labels) -> BTreeSet<String> {
        let address = label(labels, "instance").map(|instance| match instance.rsplit_once(':') {
            Some((host, _)) if !host.contains(':') || host.ends_with(']') => host,
            _ => instance,
        });
        let of_pod = label(labels, "pod").and_then(|pod| pod.strip_prefix("etcd-"));
        let names = [address, of_pod, label(labels, "node"), label(labels, "nodename")];
        names.into_iter().flatten().map(str::to_owned).collect()
    }

    /// Returns the samples of each member, oldest first, with those of node_exporter on its host.
    /// Instances without a metric of etcd are left out.
    pub fn into_recordings(mut self) -> Vec<(Header, Vec<Sample>)> {
        for points in self.targets.values_mut().flat_map(|target| target.series.values_mut()) {
            points.stable_sort_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
            points.dedup_by_key(|point| point.0);
        }
        let mut members: BTreeMap<&str, Vec<&Target>> = BTreeMap::new();
        for ((owner, _), target) in self.targets.iter().filter(|(_, target)| target.has("etcd_")) {
            members.entry(owner).or_default().push(target);
        }
        let max_samples = MAX_SAMPLES / members.len().max(1);
        let recordings = members.into_iter().filter_map(|(owner, targets)| {
            let (mut header, mut samples) = recording_of(owner, &targets, max_samples)?;
            let is_on_host = |node: &&Target| {
                node.has("node_") && targets.iter().any(|own| !own.hosts.is_disjoint(&node.hosts))
            };
            let nodes = self.targets.values().filter(is_on_host);
            if let Some(node) = nodes.max_by_key(|node| node.point_count()) {
                header.device = node.busiest_disk().map(str::to_owned);
                node.add_host_signals(header.device.as_deref(), &mut samples);
            }
            Some((header, samples))
        });
        recordings.collect()
    }
}

fn label<'a>(labels: &'a Labels, name: &str) -> Option<&'a str> {
    let value = labels.get(name).map(String::as_str);
    value.filter(|value| (1..=MAX_LABEL_BYTES).contains(&value.len()))
}

fn joined(labels: &Labels, names: &[&str]) -> String {
    names.iter().flat_map(|name| [label(labels, name).unwrap_or_default(), "\n"]).collect()
}

/// Joins the targets of one member. The one with most points counts, and the others fill its gaps.
fn recording_of(
    owner: &str,
    targets: &[&Target],
    max_samples: usize,
) -> Option<(Header, Vec<Sample>)> {
    let mut targets = targets.to_vec();
    targets.stable_sort_by_key(|target| Reverse(target.point_count()));
    let (mut samples, mut step_ms) = (Vec::<Sample>::new(), 0);
    for target in &targets {
        let (mut more, own_step_ms) = target.samples(max_samples);
        more.retain(|sample| {
            let next = samples.partition_point(|known| known.at_ms <= sample.at_ms - step_ms);
            samples.get(next).is_none_or(|known| known.at_ms >= sample.at_ms + step_ms)
        });
        if !more.is_empty() {
            step_ms = step_ms.max(own_step_ms);
        }
        samples.append(&mut more);
        samples.stable_sort_by_key(|sample| sample.at_ms);
        samples.drain(..samples.len().saturating_sub(max_samples));
    }
    let header = Header {
        origin: Origin::Prometheus,
        host: owner.to_owned(),
        member_id: targets.iter().find_map(|target| target.member_id.clone()),
        step_ms,
        max_distance_ms: max_distance_ms(step_ms),
        ..Header::default()
    };
    (!samples.is_empty()).then_some((header, samples))
}

/// One missed scrape is no gap, because the counters of the next one cover it.
fn max_distance_ms(step_ms: i64) -> i64 {
    (step_ms * 5 / 2).max(5000)
}

/// Returns the median distance of ascending times.
fn step_of(times: impl Iterator<Item = i64> + Clone) -> i64 {
    let mut distances: Vec<_> = times.clone().zip(times.skip(1)).map(|(a, b)| b - a).collect();
    distances.sort_unstable();
    distances.get(distances.len().saturating_sub(1) / 2).copied().unwrap_or(1).max(1)
}

impl Target {
    fn has(&self, prefix: &str) -> bool {
        self.series.keys().any(|key| key.name.starts_with(prefix))
    }

    fn point_count(&self) -> usize {
        self.series.values().map(Vec::len).sum()
    }

    /// Returns etcd's samples and the time between two of them.
    fn samples(&self, max_samples: usize) -> (Vec<Sample>, i64) {
        let own = self.series.iter().filter(|(key, _)| !key.name.starts_with("node_"));
        let mut series: Vec<_> = own.map(|(key, points)| (&key.uses, points.as_slice())).collect();
        let longest = series.iter().map(|(_, points)| *points).max_by_key(|points| points.len());
        let step_ms = step_of(longest.unwrap_or_default().iter().map(|point| point.0));
        // Series of one scrape share their times, but separate queries may each have their own grid.
        let tolerance_ms = step_ms / 2;
        let mut samples = Vec::new();
        while let Some(at_ms) = series.iter().filter_map(|(_, rest)| Some(rest.last()?.0)).max()
            && samples.len() < max_samples
        {
            let mut sums = Sums::new();
            for (uses, rest) in &mut series {
                if let Some(((time, value), earlier)) = rest.split_last()
                    && at_ms - time <= tolerance_ms
                {
                    sums.add(uses, *value);
                    *rest = earlier;
                }
            }
            let mut sample = Sample::new(at_ms);
            sums.fill(&mut sample);
            samples.push(sample);
        }
        samples.reverse();
        remove_repeats(&mut samples, step_ms);
        let step_ms = step_ms.max(step_of(samples.iter().map(|sample| sample.at_ms)));
        (samples, step_ms)
    }

    /// Returns the disk that was busy for the longest time, or else the one that was written most.
    fn busiest_disk(&self) -> Option<&str> {
        let mut totals: BTreeMap<&str, (i64, i64)> = BTreeMap::new();
        for (key, points) in &self.series {
            let Some(device) = key.device.as_deref() else { continue };
            let pairs = points.iter().zip(points.iter().skip(1));
            let increase = (pairs.map(|(a, b)| (b.1 - a.1).max(0.0)).sum::<f64>() * 1000.0) as i64;
            let total = totals.entry(device).or_default();
            match key.uses.signals().next() {
                Some(Signal::DiskBusyMs) => total.0 = increase,
                Some(Signal::DiskKibWritten) => total.1 = increase,
                _ => {}
            }
        }
        totals.into_iter().max_by_key(|(_, total)| *total).map(|(device, _)| device)
    }

    /// Adds node_exporter's counters. It is scraped at other times than etcd, so they are
    /// interpolated.
    fn add_host_signals(&self, device: Option<&str>, samples: &mut [Sample]) {
        let is_wanted = |key: &SeriesKey| {
            key.name.starts_with("node_")
                && (key.device.is_none() || key.device.as_deref() == device)
        };
        let wanted = self.series.iter().filter(|(key, _)| is_wanted(key));
        let mut series: Vec<_> = wanted
            .map(|(key, points)| {
                let step_ms = step_of(points.iter().map(|point| point.0));
                (&key.uses, points.as_slice(), max_distance_ms(step_ms))
            })
            .collect();
        for sample in samples {
            let (at_ms, mut sums) = (sample.at_ms, Sums::new());
            for (uses, rest, max_distance_ms) in &mut series {
                while let [_, next, ..] = rest
                    && next.0 <= at_ms
                {
                    *rest = rest.get(1..).unwrap_or_default();
                }
                let value = match **rest {
                    [(time, value), ..] if time == at_ms => value,
                    [(from, low), (to, high), ..]
                        if from < at_ms && to - from <= *max_distance_ms && low <= high =>
                    {
                        low + (high - low) * (at_ms - from) as f64 / (to - from) as f64
                    }
                    _ => f64::NAN,
                };
                sums.add(uses, value);
            }
            sums.fill(sample);
        }
    }
}

/// Removes samples that `query_range` made by repeating a scrape, so that they do not pass for a
/// quiet time: those in which not even etcd's CPU time moved, and the unchanged ones before a gap.
fn remove_repeats(samples: &mut Vec<Sample>, step_ms: i64) {
    let mut is_repeat = vec![false; samples.len()];
    let mut gap_at_ms = None;
    for (position, pair) in samples.windows(2).enumerate().rev() {
        let [before, sample] = pair else { continue };
        let is_same = sample.get(Signal::Up) != Some(0)
            && Signal::ALL.iter().all(|signal| before.get(*signal) == sample.get(*signal));
        if let Some(place) = is_repeat.get_mut(position + 1) {
            let is_before_gap = gap_at_ms.is_some_and(|gap| gap - sample.at_ms < LOOKBACK_MS);
            *place = is_same && (is_before_gap || sample.get(Signal::EtcdCpuMs).is_some());
        }
        if sample.at_ms - before.at_ms > step_ms * 3 / 2 {
            gap_at_ms = Some(before.at_ms);
        } else if !is_same {
            gap_at_ms = None;
        }
    }
    let mut is_repeat = is_repeat.into_iter();
    samples.retain(|_| is_repeat.next() != Some(true));
}
