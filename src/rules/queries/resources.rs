//! Names the resource of Kubernetes behind a full database or large lists, from the API server's
//! metrics or else from the writes in etcd's log.

use std::collections::BTreeMap;

use super::quotas::format_size;
use crate::{
    bundle::Quote,
    diagnosis::Evidence,
    facts::{ApiServer, Facts},
    parse::{api_server::Figure, metrics::Metric},
    rules::finding_builder::{FindingBuilder, list},
    text::Untrusted,
};

/// Every control plane renews these all the time, so they lead the writes of an idle cluster.
const HEARTBEATS: &[&str] = &["leases", "leases.coordination.k8s.io", "masterleases"];

/// Fewer objects or writes stand out only because the cluster is small. A new control plane has
/// about 300 objects.
const MIN_COUNT: f64 = 1000.0;

/// A generous size of an object whose size is not measured: events have under 1 kB, and pods 5 to
/// 20 kB.
const LARGE_OBJECT_BYTES: f64 = 32_768.0;

/// Fewer writes in a log are no sample.
const MIN_LOGGED_WRITES: u64 = 10;

/// The resource that has more than half of a figure.
struct Leader<'f> {
    resource: &'f str,
    amount: f64,
    line: &'f Quote,
}

/// Finds the leader among amounts, of which several may belong to one resource.
fn leader<'f>(amounts: impl Iterator<Item = (&'f str, f64, &'f Quote)>) -> Option<Leader<'f>> {
    let mut sums: BTreeMap<&str, Leader<'f>> = BTreeMap::new();
    for (resource, amount, line) in amounts {
        sums.entry(resource).or_insert(Leader { resource, amount: 0.0, line }).amount += amount;
    }
    let all: f64 = sums.values().map(|sum| sum.amount).sum();
    sums.into_values().find(|sum| sum.amount * 2.0 > all)
}

/// Returns the leader of a counter since the start of the API servers.
fn since_start(facts: &Facts, figure: Figure) -> Option<Leader<'_>> {
    let samples = facts.api_servers.iter().filter_map(|server| server.metrics.last());
    let amounts = samples.flat_map(|sample| sample.all(figure));
    leader(amounts.map(|(resource, sum)| (resource, sum.value, &sum.quote)))
}

/// Returns the leader of a counter between the two samples.
fn between_samples(facts: &Facts, figure: Figure) -> Option<Leader<'_>> {
    let pairs = facts.api_servers.iter().filter_map(|server| match server.metrics.as_slice() {
        [first, last] => Some((first, last)),
        _ => None,
    });
    leader(pairs.flat_map(|(first, last)| {
        last.all(figure).map(move |(resource, sum)| {
            let before = first.get(figure, resource).unwrap_or_default();
            (resource, (sum.value - before).max(0.0), &sum.quote)
        })
    }))
}

/// Returns the size of the largest database, or 0 if none is known.
fn database_bytes(facts: &Facts) -> f64 {
    let measured = facts.measured.iter().filter_map(|of| of.gauge(Metric::DbTotalSize));
    let listed = facts.statuses.iter().filter_map(|(_, status)| status.value.db_size);
    measured.chain(listed.map(|size| size.bytes as f64)).fold(0.0, f64::max)
}

/// Returns the resource that explains the size of the database, with the page's value for it and
/// the figure to print.
fn filler(facts: &Facts) -> Option<(Leader<'_>, &'static str, String)> {
    let sample = facts.api_servers.iter().find_map(|server| server.metrics.last())?;
    // A leader that accounts for less is not what fills the database.
    let least = database_bytes(facts) / 4.0;
    let is_written = |it: &Leader<'_>| !HEARTBEATS.contains(&it.resource);
    let objects = || sample.all(Figure::Objects);
    let count = |it: &Leader<'_>| sample.get(Figure::Objects, it.resource).unwrap_or_default();
    let stored = leader(objects().filter_map(|(resource, objects)| {
        Some((resource, objects.value * sample.get(Figure::ObjectBytes, resource)?, &objects.quote))
    }));
    if let Some(it) = stored.filter(|it| it.amount >= least) {
        let figure = format!("{:.0}", count(&it));
        return Some((it, "stored", figure));
    }
    let written = since_start(facts, Figure::WrittenBytes).filter(is_written);
    if let Some(it) = written.filter(|it| it.amount >= least) {
        let figure = format_size(it.amount as u64);
        return Some((it, "written", figure));
    }
    let is_many = |it: &Leader<'_>| {
        let size = sample.get(Figure::ObjectBytes, it.resource).unwrap_or(LARGE_OBJECT_BYTES);
        it.amount >= MIN_COUNT && it.amount * size >= least
    };
    let numerous = leader(objects().map(|(resource, sum)| (resource, sum.value, &sum.quote)));
    let frequent = since_start(facts, Figure::Writes).filter(is_written);
    let (it, value) = (numerous.filter(is_many).map(|it| (it, "stored")))
        .or_else(|| frequent.filter(is_many).map(|it| (it, "written")))?;
    let figure = format!("{:.0}", it.amount);
    Some((it, value, figure))
}

/// Returns the resource with most of the bytes among the writes in etcd's logs.
fn most_logged(facts: &Facts) -> Option<&str> {
    let writes = || facts.logged_writes.all();
    let all = writes().fold(0_u64, |sum, (.., bytes)| sum.saturating_add(bytes));
    let (resource, ..) = writes().find(|(resource, count, bytes)| {
        *bytes > all / 2 && *count >= MIN_LOGGED_WRITES && !HEARTBEATS.contains(resource)
    })?;
    Some(resource)
}

/// Adds what fills the database: the resource, and API servers that do not compact.
pub(in crate::rules) fn explain_size(facts: &Facts, draft: &mut FindingBuilder) {
    if let Some((it, value, figure)) = filler(facts) {
        draft.value("resource", it.resource).value(value, format!("{} ({figure})", it.resource));
        draft.show([Evidence::of(it.line.clone())]);
    } else if let Some(resource) = most_logged(facts) {
        draft.value("resource", resource).value("logged", resource);
    }
    let idle: Vec<(&ApiServer, &Quote)> = facts.api_servers_without_compaction().collect();
    let hosts: Vec<Untrusted> = idle.iter().filter_map(|(it, _)| it.host.clone()).collect();
    draft.values.extend((!hosts.is_empty()).then(|| ("compaction-off", list(&hosts))));
    draft.show(idle.iter().map(|(it, flag)| Evidence::of((*flag).clone()).member(it.host.clone())));
}

/// Adds the resource that clients write most at present.
pub(in crate::rules) fn explain_writes(facts: &Facts, draft: &mut FindingBuilder) {
    let writes = between_samples(facts, Figure::Writes);
    if let Some(it) = writes.filter(|it| !HEARTBEATS.contains(&it.resource)) {
        draft.value("resource", it.resource).show([Evidence::of(it.line.clone())]);
    }
}

/// Adds the resource that clients list most at present. A list from the watch cache does not reach
/// etcd, so the objects read from etcd decide where they are counted.
pub(in crate::rules) fn explain_lists(facts: &Facts, draft: &mut FindingBuilder) {
    let fetched = between_samples(facts, Figure::FetchedObjects);
    let listed = || between_samples(facts, Figure::ListedBytes);
    if let Some(it) = fetched.filter(|it| it.amount >= MIN_COUNT).or_else(listed) {
        draft.value("resource", it.resource).show([Evidence::of(it.line.clone())]);
    }
}
