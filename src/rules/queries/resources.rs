//! Names the resource of Kubernetes behind a full database or large lists: from the database's
//! figures, from the API server's counts, or else from the writes in etcd's log.

use super::contents;
use crate::{
    bundle::Quote,
    diagnosis::Evidence,
    facts::{ApiServer, Facts},
    parse::api_server::Figure,
    rules::finding_builder::{FindingBuilder, list},
    state::files::{
        contents::{Filler, present_contents},
        resources::{HEARTBEATS, Lead, Leader, MIN_COUNT, ObjectCounts, leader},
    },
    storage::figures::SnapshotHash,
    text::Untrusted,
};

/// Fewer writes in a log are no sample.
const MIN_LOGGED_WRITES: u64 = 10;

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

/// Returns the resource with most of the bytes among the writes in etcd's logs.
fn most_logged(facts: &Facts) -> Option<&str> {
    let writes = || facts.logged_writes.all();
    let all = writes().fold(0_u64, |sum, (.., bytes)| sum.saturating_add(bytes));
    let (resource, ..) = writes().find(|(resource, count, bytes)| {
        *bytes > all / 2 && *count >= MIN_LOGGED_WRITES && !HEARTBEATS.contains(resource)
    })?;
    Some(resource)
}

/// Adds the resource that counts or logs suggest as the content of the database.
fn estimate_contents(facts: &Facts, draft: &mut FindingBuilder) {
    let counted = ObjectCounts::of(facts).and_then(|it| Some((it, it.main_resource()?)));
    if let Some((counts, (main, lead))) = counted {
        let name = main.resource;
        let with_count = format!("{name} ({})", counts.objects(name));
        match (lead, counts.filler()) {
            (Lead::Numerous, _) | (Lead::Stored, Some(Filler::FreePages)) => {
                draft.value("numerous", with_count)
            }
            (Lead::Stored, _) => draft.value("stored", with_count),
            (Lead::Written, Some(Filler::OldRevisions)) => draft.value("overwritten", name),
            (Lead::Written, _) => draft.value("written", name),
        };
        let resource = counts.resource(name).filter(|_| lead != Lead::Numerous);
        draft.values.extend(resource.map(|resource| ("resource", resource)));
        draft.show([Evidence::of(main.line.clone())]);
    } else if let Some(resource) = most_logged(facts) {
        draft.value("resource", resource);
    }
}

/// Adds what fills the database, the conditions of its cure, and API servers that do not compact.
pub(in crate::rules) fn explain_size(facts: &Facts, draft: &mut FindingBuilder) {
    if let Some(found) = present_contents(facts) {
        draft.value("has-figures", "");
        if found.database.sha256 == SnapshotHash::Right {
            draft.value("has-backup", "");
        }
        if let Some(kind) = found.filler() {
            contents::describe(&found, kind, draft);
            contents::add_cure(&found, kind, draft);
        }
    } else {
        estimate_contents(facts, draft);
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
