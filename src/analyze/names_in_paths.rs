//! Infers member names from paths. If files differ in one word and their logs overlap in time, that
//! word is the member: `etcd-main-0.log` and `etcd-main-1.log`, or `etcd-0/log.txt` and
//! `etcd-1/log.txt`.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};

use crate::{
    parse::{extract::Extract, log::When},
    text::is_number,
};

/// The time range of the etcd log in a text.
struct Span {
    from: When,
    to: When,
    /// Whether the text is only a few copied lines. The parts of a split log are long.
    is_excerpt: bool,
}

/// Maximum number of lines in an excerpt.
const MAX_EXCERPT_LINES: u64 = 20;

/// Returns the words in which the paths differ.
pub(super) fn names<'a>(texts: impl Iterator<Item = (&'a str, &'a Extract)>) -> BTreeSet<String> {
    let texts: Vec<(&str, Span)> =
        texts.filter_map(|(path, extract)| Some((path, span(extract)?))).collect();
    // Maps a path with one word removed to the removed words and the time ranges of their logs.
    let mut alike: BTreeMap<String, BTreeMap<&str, &Span>> = BTreeMap::new();
    for (path, span) in &texts {
        for place in words(path) {
            let part = |range: std::ops::Range<usize>| path.get(range).unwrap_or_default();
            let frame = format!("{}\0{}", part(0..place.start), part(place.end..path.len()));
            alike.entry(frame).or_default().insert(part(place), span);
        }
    }
    let are_members = |(frame, files): &(&String, &BTreeMap<&str, &Span>)| {
        // Members that exit at once have logs too short to overlap.
        let is_folder = frame.contains("\0/");
        if files.len() > 1 && is_folder && are_host_names(files.keys().copied()) {
            return true;
        }
        // The parts of a split log do not overlap, and are often named by dates or plain numbers.
        let spans: Vec<&&Span> = files.values().collect();
        let overlap = |a: &Span, b: &Span| {
            let is_before = |x: &When, y: &When| x.order_within(y).is_some_and(Ordering::is_lt);
            is_before(&a.from, &b.to) && is_before(&b.from, &a.to)
        };
        let are_pods =
            || spans.iter().all(|span| span.is_excerpt) && are_of_one_set(files.keys().copied());
        files.len() > 1
            && files.keys().all(|word| word.chars().any(|c| c.is_ascii_alphabetic()))
            && (are_pods()
                || spans
                    .iter()
                    .enumerate()
                    .all(|(n, a)| spans.iter().skip(n + 1).all(|b| overlap(a, b))))
    };
    alike
        .iter()
        .filter(are_members)
        .flat_map(|(_, files)| files.keys().map(|word| (*word).to_owned()))
        .collect()
}

/// Whether the names are etcd pods of one set: `etcd-main-0` and `etcd-main-2`.
fn are_of_one_set<'w>(mut names: impl Iterator<Item = &'w str>) -> bool {
    let set = |name: &'w str| {
        let (set, number) = name.rsplit_once('-')?;
        (set.contains("etcd") && is_number(number)).then_some(set)
    };
    let first = names.next().and_then(set);
    first.is_some() && names.all(|name| set(name) == first)
}

/// Names that hosts get in front of a number. Runs and days are numbered too.
const HOST_STEMS: &[&str] = &["n", "node", "host", "master", "server", "member", "infra", "vm"];

/// Whether all words name hosts: `10.0.0.1`, `db-1.example.org`, `node2`.
fn are_host_names<'w>(mut words: impl Iterator<Item = &'w str>) -> bool {
    words.all(|word| {
        let labels: Vec<&str> = word.split('.').collect();
        let is_word = |label: &&str| label.starts_with(|c: char| c.is_ascii_alphabetic());
        let is_in_domain = labels.len() > 2
            && labels.first().is_some_and(is_word)
            && labels.last().is_some_and(is_word);
        let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_numbered = stem != word && HOST_STEMS.contains(&stem.trim_end_matches('-'));
        is_in_domain || is_numbered || word.parse::<std::net::Ipv4Addr>().is_ok()
    })
}

/// File extensions, which are not part of a name.
const ENDINGS: &[&str] = &[".log", ".txt", ".gz", ".json", ".out"];

/// Returns the ranges of a path's words: the text between `/`, `_`, spaces and the like, without
/// extensions.
fn words(path: &str) -> impl Iterator<Item = std::ops::Range<usize>> {
    let is_edge = |c: char| !(c.is_ascii_alphanumeric() || c == '-' || c == '.');
    let edges = path
        .match_indices(is_edge)
        .map(|(at, edge)| (at, at + edge.len()))
        .chain([(path.len(), path.len())]);
    let mut from = 0;
    edges.filter_map(move |(at, next)| {
        let mut word = path.get(from..at).unwrap_or_default();
        while let Some(shorter) = ENDINGS.iter().find_map(|ending| word.strip_suffix(ending)) {
            word = shorter;
        }
        let start = std::mem::replace(&mut from, next);
        (!word.is_empty()).then(|| start..start + word.len())
    })
}

/// Returns the time range of a text's only etcd log. Returns `None` if the log has a host, a label or
/// a member name, which is more reliable than the path.
fn span(extract: &Extract) -> Option<Span> {
    let mut logs = extract.logbook.logs().filter(|(_, log)| log.understood > 0);
    let (writer, log) = logs.next().filter(|_| logs.next().is_none())?;
    let when =
        |mark: &Option<crate::parse::logbook::Mark>| mark.as_ref().and_then(|mark| mark.when);
    let (from, to) = (when(&log.first)?, when(&log.last)?);
    // Client messages alone do not make a member's log.
    let is_of_client = |id: &str| id.starts_with("client-") || id.starts_with("grpc-");
    log.sightings().find(|sighting| !is_of_client(sighting.message.id.as_str()))?;
    let is_named = writer.host_or_label().is_some() || !log.names.is_empty();
    (!is_named).then_some(Span { from, to, is_excerpt: extract.lines <= MAX_EXCERPT_LINES })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pods_of_one_set_are_called_alike_but_for_their_number() {
        assert!(are_of_one_set(["etcd-main-0", "etcd-main-2"].into_iter()));
        for others in [
            ["etcd-main-0", "etcd-events-0"],
            ["log-1", "log-2"],
            ["etcd", "etcd-1"],
            ["before", "after"],
        ] {
            assert!(!are_of_one_set(others.into_iter()), "{others:?}");
        }
    }

    #[test]
    fn addresses_and_numbered_nodes_are_hosts_but_dates_and_runs_are_not() {
        assert!(are_host_names(["10.0.0.1", "db-1.example.org", "n3", "node-12"].into_iter()));
        for other in ["2024.05.06", "run1", "v3.5.9", "node", "etcd.old"] {
            assert!(!are_host_names([other].into_iter()), "{other}");
        }
    }

    #[test]
    fn paths_are_split_at_separators_and_lose_their_extensions() {
        let split = |path: &'static str| {
            words(path).map(|place| path.get(place).unwrap()).collect::<Vec<_>>()
        };
        assert_eq!(split("kubectl_logs_etcd-master-1.txt"), ["kubectl", "logs", "etcd-master-1"]);
        assert_eq!(split("日志/10.0.0.2 (1).log.gz"), ["10.0.0.2", "1"]);
    }
}
