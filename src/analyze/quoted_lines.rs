//! Annotates the lines that a report quotes with their member and kind of evidence.

use std::collections::BTreeSet;

use super::Evidence as Read;
use crate::{
    bundle::Quote,
    diagnosis::Evidence,
    facts::Facts,
    line::metric::{ends_with_etcd_metric, is_metric_with_value},
    parse::{application_errors, kinds::EntryKind, series::HistoryKind},
    text::Untrusted,
    words::Words,
};

/// Fills in the kind and member of each quoted line.
pub(super) fn complete<'a>(evidence: impl Iterator<Item = &'a mut Evidence>, read: &Read) {
    for shown in evidence {
        shown.kind = shown.kind.filter(|kind| *kind == "series").or(Some(kind(shown, read)));
        if shown.member.is_none() {
            shown.member = owner(&shown.quote, read);
        }
    }
}

/// Marks the lines that `collect` wrote in place of a service's own, which no journal has.
pub(super) fn mark_summaries<'a>(evidence: impl Iterator<Item = &'a mut Evidence>, words: &Words) {
    for shown in evidence {
        if shown.quote.citation().path().ends_with(application_errors::FILE) {
            shown.note = Some(words.summarized_error.to_owned());
        }
    }
}

/// Returns the member that was asked for the quote, or else the one whose folder contains it.
/// Output about all members belongs to none.
fn owner(quote: &Quote, read: &Read) -> Option<Untrusted> {
    let path = quote.citation().path();
    if let Some(at) = read.facts.answered_by.get(path) {
        return Some(read.facts.key(*at));
    }
    let entry = read.entries.iter().find(|entry| entry.path() == path)?;
    match entry.whose.as_slice() {
        [one] if path.split('/').any(|folder| folder == one.raw()) => {
            Some(key_of(&read.facts, one))
        }
        _ => None,
    }
}

fn key_of(facts: &Facts, name: &Untrusted) -> Untrusted {
    let has_name = |of: &Option<Untrusted>| of.as_ref() == Some(name);
    // Match names before hosts: a second etcd on a host has its own name, while the host shares the
    // first one's.
    let by_name = facts.members.iter().find(|member| member.key == *name || has_name(&member.name));
    let member = by_name.or_else(|| facts.members.iter().find(|member| has_name(&member.host)));
    // A log may name its host only by address, which several members on one machine share.
    let at_address = || {
        let mut members_on_host = facts.members_at(name.raw());
        members_on_host.next().filter(|_| members_on_host.next().is_none())
    };
    member.or_else(at_address).map_or_else(|| name.clone(), |member| member.key.clone())
}

/// Returns the hosts whose evidence was read, by member key where known.
pub(super) fn hosts(read: &Read) -> Vec<Untrusted> {
    let all: BTreeSet<Untrusted> = read
        .entries
        .iter()
        .filter(|entry| entry.whose.len() == 1)
        .flat_map(|entry| &entry.whose)
        .map(|name| key_of(&read.facts, name))
        .collect();
    all.into_iter().collect()
}

fn kind(shown: &Evidence, read: &Read) -> &'static str {
    let words = shown.quote.excerpt().raw();
    if read.facts.is_quotation(&shown.quote) {
        return "text";
    }
    if is_metric_with_value(words) || ends_with_etcd_metric(words) {
        return "metrics";
    }
    let kinds = read
        .entries
        .iter()
        .find(|entry| entry.path() == shown.quote.citation().path())
        .map_or(&[][..], |entry| &entry.contents);
    let has = |kind: EntryKind| kinds.contains(&kind);
    let has_known_log = has(EntryKind::EtcdLog) || has(EntryKind::ClientLog);
    match shown.when {
        _ if has(EntryKind::EtcdFile) => "files",
        _ if has(EntryKind::History(HistoryKind::Recording)) => "metrics",
        _ if has(EntryKind::History(HistoryKind::PrometheusRecording)) => "metrics",
        _ if has(EntryKind::History(HistoryKind::Jobs)) => "system-log",
        None if has(EntryKind::History(HistoryKind::Answers)) => "metrics",
        Some(_)
            if words.contains("kernel:")
                || words.contains("systemd[")
                || !has_known_log && has(EntryKind::SystemLog) =>
        {
            "system-log"
        }
        Some(_) => "log",
        None if has(EntryKind::Etcdctl) || has(EntryKind::Http) => "answers",
        None if has_known_log || kinds == [EntryKind::UnknownLog] => "log",
        None if kinds == [EntryKind::SystemLog] => "system-log",
        // Not host output: a client's error message in an arbitrary file.
        None if kinds.is_empty() => "text",
        None => "host",
    }
}
