//! The times at which the collections among the inputs were made.

use std::collections::BTreeSet;

use jiff::{SignedDuration, Timestamp};

use crate::parse::extract::Extract;

/// The gap after which a collection belongs to a new round. Collecting by hand on each member takes
/// minutes.
pub const MIN_ROUND_GAP: SignedDuration = SignedDuration::from_mins(5);

/// A group of collections made at about the same time.
#[derive(Debug)]
pub struct CollectionRound<'t> {
    /// The start of the first collection.
    pub began: Timestamp,
    /// The end of the last collection.
    pub until: Timestamp,
    /// The folders of the collections.
    pub folders: Vec<&'t str>,
}

/// A text with its path and its node.
pub type Text = (String, Option<String>, Box<Extract>);

/// Groups the collections into rounds, oldest first. Collecting from the same node again starts a
/// new round, however soon.
pub fn collection_rounds(texts: &[Text]) -> Vec<CollectionRound<'_>> {
    let nodes_of = |folder: &str| -> BTreeSet<&str> {
        texts
            .iter()
            .filter(|(path, ..)| is_below(path, folder))
            .filter_map(|(_, node, _)| node.as_deref())
            .collect()
    };
    let mut made: Vec<(Timestamp, Timestamp, &str)> = texts
        .iter()
        .filter_map(|(path, _, extract)| {
            let manifest = &extract.planned.as_ref()?.manifest;
            let started: Timestamp = manifest.started.parse().ok()?;
            let finished = manifest
                .finished
                .as_ref()
                .and_then(|finished| finished.parse().ok())
                .unwrap_or(started);
            Some((started, finished, path.rsplit_once('/').map_or("", |(folder, _)| folder)))
        })
        .collect();
    made.sort_unstable();
    let mut times: Vec<(CollectionRound<'_>, BTreeSet<&str>)> = Vec::new();
    for (began, until, folder) in made {
        let nodes = nodes_of(folder);
        let is_same = |(time, known): &&mut (CollectionRound<'_>, BTreeSet<&str>)| {
            // Overlapping collections of one node are a single round that reached it under two
            // names.
            began.duration_since(time.until) < MIN_ROUND_GAP
                && (began < time.until || known.is_disjoint(&nodes))
        };
        match times.last_mut().filter(is_same) {
            Some((time, known)) => {
                time.until = until.max(time.until);
                time.folders.push(folder);
                known.extend(nodes);
            }
            None => times.push((CollectionRound { began, until, folders: vec![folder] }, nodes)),
        }
    }
    times.into_iter().map(|(time, _)| time).collect()
}

/// Whether `path` is inside `folder`.
pub fn is_below(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'))
}
