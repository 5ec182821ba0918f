//! Names the resource of Kubernetes behind a prefix, and estimates which one fills the database
//! from the counts of an API server or of must-gather.

use std::collections::BTreeMap;

use super::contents::{Filler, member_sizes};
use crate::{
    bundle::Quote,
    facts::Facts,
    parse::{
        api_server::{Figure, ResourceMetrics},
        metrics::Metric,
    },
};

/// The values of `--etcd-prefix` in Kubernetes and in OpenShift.
const ROOTS: [&str; 3] = ["/registry/", "/kubernetes.io/", "/openshift.io/"];

/// Every control plane renews these all the time, so they lead the writes of an idle cluster.
pub const HEARTBEATS: &[&str] = &["leases", "leases.coordination.k8s.io", "masterleases"];

/// Fewer objects or writes stand out only because the cluster is small. A new control plane has
/// about 300 objects.
pub const MIN_COUNT: f64 = 1000.0;

/// A generous size of an object whose size is not measured: events have under 1 kB, and pods 5 to
/// 20 kB.
const LARGE_OBJECT_BYTES: f64 = 32_768.0;

/// The size of a small object, such as an event.
const SMALL_OBJECT_BYTES: f64 = 1024.0;

/// Returns the part of a prefix that follows the root of Kubernetes.
pub(super) fn below_root(prefix: &str) -> Option<&str> {
    ROOTS.iter().find_map(|root| prefix.strip_prefix(root)).map(|rest| rest.trim_end_matches('/'))
}

/// Returns the name by which kubectl knows the objects under a prefix.
pub fn resource_of(prefix: &str) -> Option<String> {
    resource_in(below_root(prefix)?)
}

/// Like [`resource_of`], for the part of a prefix below the root.
fn resource_in(folder: &str) -> Option<String> {
    let resource = match folder.split_once('/') {
        Some(("services", "specs")) => "services".to_owned(),
        Some(("services", "endpoints")) => "endpoints".to_owned(),
        Some((group, resource)) if group.contains('.') => format!("{resource}.{group}"),
        Some(_) => return None,
        // A name with a dot is a whole group, and `services` holds the endpoints too.
        None => match folder {
            "minions" => "nodes",
            "controllers" => "replicationcontrollers",
            "ingress" => "ingresses",
            "services" | "masterleases" | "peerserverleases" | "ranges" => return None,
            group if group.contains('.') => return None,
            resource => resource,
        }
        .to_owned(),
    };
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || ".-".contains(c);
    (resource.starts_with(|c: char| c.is_ascii_lowercase()) && resource.chars().all(is_plain))
        .then_some(resource)
}

/// The resource that has more than half of a figure.
#[derive(Clone, Copy, Debug)]
pub struct Leader<'f> {
    /// Its name.
    pub resource: &'f str,
    /// Its part of the figure.
    pub amount: f64,
    /// The line that shows it.
    pub line: &'f Quote,
}

/// Finds the leader among amounts, of which several may belong to one resource.
pub fn leader<'f>(amounts: impl Iterator<Item = (&'f str, f64, &'f Quote)>) -> Option<Leader<'f>> {
    let mut sums: BTreeMap<&str, Leader<'f>> = BTreeMap::new();
    for (resource, amount, line) in amounts {
        sums.entry(resource).or_insert(Leader { resource, amount: 0.0, line }).amount += amount;
    }
    let all: f64 = sums.values().map(|sum| sum.amount).sum();
    sums.into_values().find(|sum| sum.amount * 2.0 > all)
}

/// The way in which a resource stands out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lead {
    /// Its objects are large or many enough to fill the database.
    Stored,
    /// It has most of the objects, but they fill the database only if they are large.
    Numerous,
    /// It had most of the writes since the API servers started. These include refused and compacted
    /// writes, so their size says nothing about the database's.
    Written,
}

/// The objects of Kubernetes, as an API server or must-gather counts them.
#[derive(Clone, Copy, Debug)]
pub struct ObjectCounts<'f> {
    facts: &'f Facts,
    /// The counts.
    pub sample: &'f ResourceMetrics,
    /// Whether they are must-gather's, which counts keys by their second part.
    pub is_by_key: bool,
}

impl<'f> ObjectCounts<'f> {
    /// Returns the counts in the evidence. Metrics come first, since they have sizes and writes.
    pub fn of(facts: &'f Facts) -> Option<Self> {
        let servers = || facts.api_servers.iter();
        let measured = servers().find_map(|server| Some((server.metrics.last()?, false)));
        let counted = || servers().find_map(|server| Some((server.key_counts.as_ref()?, true)));
        let (sample, is_by_key) = measured.or_else(counted)?;
        Some(Self { facts, sample, is_by_key })
    }

    /// Returns the number of a resource's objects.
    pub fn objects(&self, name: &str) -> u64 {
        self.sample.get(Figure::Objects, name).unwrap_or_default() as u64
    }

    /// Returns the estimated size of a resource's objects, which Kubernetes has from 1.34.
    pub fn stored_bytes(&self, name: &str) -> Option<f64> {
        Some(self.sample.get(Figure::ObjectBytes, name)? * self.objects(name) as f64)
    }

    /// Returns the name by which kubectl knows the objects that are counted under a name.
    pub fn resource(&self, name: &str) -> Option<String> {
        if self.is_by_key { resource_in(name) } else { Some(name.to_owned()) }
    }

    /// Returns the size of the largest database that a member reports.
    pub fn database_bytes(&self) -> Option<f64> {
        member_sizes(self.facts).reduce(f64::max)
    }

    /// Returns the resource that explains the size of the database.
    pub fn main_resource(&self) -> Option<(Leader<'f>, Lead)> {
        // A leader that accounts for less is not what fills the database.
        let least = self.database_bytes().unwrap_or_default() / 4.0;
        let sample = self.sample;
        let objects = || sample.all(Figure::Objects);
        let is_large = |it: &Leader<'_>| it.amount >= least;
        let is_many = |it: &Leader<'_>| {
            let size = sample.get(Figure::ObjectBytes, it.resource).unwrap_or(LARGE_OBJECT_BYTES);
            it.amount >= MIN_COUNT && it.amount * size >= least
        };
        let sizes = objects()
            .filter_map(|(name, count)| Some((name, self.stored_bytes(name)?, &count.quote)));
        let counts = objects().map(|(name, count)| (name, count.value, &count.quote));
        let (main, lead) = [
            (leader(sizes).filter(is_large), Lead::Stored),
            (self.most_written(Figure::WrittenBytes).filter(is_large), Lead::Written),
            (leader(counts).filter(is_many), Lead::Numerous),
            (self.most_written(Figure::Writes).filter(is_many), Lead::Written),
        ]
        .into_iter()
        .find_map(|(leader, lead)| Some((leader?, lead)))?;
        let count = self.objects(main.resource) as f64;
        let is_stored = match lead {
            Lead::Stored => true,
            Lead::Numerous => least > 0.0 && count * SMALL_OBJECT_BYTES >= least,
            // Objects that were written about once each are still there.
            Lead::Written => {
                let writes = sample.get(Figure::Writes, main.resource);
                count >= MIN_COUNT && writes.is_some_and(|writes| writes < count * 2.0)
            }
        };
        Some((main, if is_stored { Lead::Stored } else { lead }))
    }

    /// Returns the kind of content that fills the database, as far as counts and sizes show it.
    pub fn filler(&self) -> Option<Filler> {
        if self.is_mostly_free() {
            return Some(Filler::FreePages);
        }
        let (main, lead) = self.main_resource()?;
        if lead != Lead::Written {
            return (lead == Lead::Stored).then_some(Filler::LiveKeys);
        }
        // Much was written and little of it is live, so the rest is history. Without a measured
        // size, many small writes cannot be told from many objects.
        let live = self.stored_bytes(main.resource)?;
        (live * 10.0 < self.database_bytes()?).then_some(Filler::OldRevisions)
    }

    /// Whether all members that report their size in use have more free pages than that.
    fn is_mostly_free(&self) -> bool {
        let measured =
            self.facts.measured.iter().filter_map(|of| {
                Some((of.gauge(Metric::DbTotalSize)?, of.gauge(Metric::DbInUse)?))
            });
        let listed = self.facts.statuses.iter().filter_map(|(_, status)| {
            Some((status.value.db_size?.bytes as f64, status.value.in_use?.bytes as f64))
        });
        let mut sizes = measured.chain(listed).filter(|(_, used)| *used > 0.0).peekable();
        sizes.peek().is_some() && sizes.all(|(total, used)| used * 2.0 < total)
    }

    /// Returns the leader of a counter since the start of the API servers.
    fn most_written(&self, figure: Figure) -> Option<Leader<'f>> {
        let samples = self.facts.api_servers.iter().filter_map(|server| server.metrics.last());
        let amounts = samples.flat_map(|sample| sample.all(figure));
        leader(amounts.map(|(resource, sum)| (resource, sum.value, &sum.quote)))
            .filter(|it| !HEARTBEATS.contains(&it.resource))
    }
}
