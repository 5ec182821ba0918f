//! What a report says of a quoted line beside its words: whose it is, and what kind of evidence.

use std::collections::BTreeSet;

use super::Evidence as Read;
use crate::{bundle::Quote, diagnosis::Evidence, facts::Facts, line::metric::is_metric_with_value, text::Untrusted};

/// Completes quoted lines.
pub(super) fn complete<'a>(evidence: impl Iterator<Item = &'a mut Evidence>, read: &Read) {
    for shown in evidence {
        shown.kind = Some(kind(shown, read));
        if shown.member.is_none() {
            shown.member = whose(&shown.quote, read);
        }
    }
}

/// The member in whose folder it is. What one host was told of all members is nobody's own.
fn whose(quote: &Quote, read: &Read) -> Option<Untrusted> {
    let path = quote.citation().path();
    let entry = read.entries.iter().find(|entry| entry.path() == path)?;
    match entry.whose.as_slice() {
        [one] if path.split('/').any(|folder| folder == one.raw()) => Some(key_of(&read.facts, one)),
        _ => None,
    }
}

fn key_of(facts: &Facts, name: &Untrusted) -> Untrusted {
    let is_it = |of: &Option<Untrusted>| of.as_ref() == Some(name);
    // A second etcd on a host has a name of its own, and the host is still called as the first.
    let by_name = facts.members.iter().find(|member| member.key == *name || is_it(&member.name));
    let member = by_name.or_else(|| facts.members.iter().find(|member| is_it(&member.host)));
    // A log may call its host by the address alone; several members on one machine share that.
    let at_address = || {
        let mut there = facts.members_at(name.raw());
        there.next().filter(|_| there.next().is_none())
    };
    member.or_else(at_address).map_or_else(|| name.clone(), |member| member.key.clone())
}

/// Hosts whose evidence was read, by the keys of their members where these are known.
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
    if is_metric_with_value(words) {
        return "metrics";
    }
    let kinds =
        read.entries.iter().find(|entry| entry.path() == shown.quote.citation().path()).map_or(&[][..], |entry| &entry.kinds);
    let has = |kind: &str| kinds.contains(&kind);
    match shown.when {
        Some(_) if words.contains("kernel:") || words.contains("systemd[") || !has("log of etcd") && has("log of the system") => {
            "system-log"
        }
        Some(_) => "log",
        None if has("etcdctl") || has("etcd's HTTP") => "answers",
        None if has("log of etcd") || kinds == ["log"] => "log",
        None if kinds == ["log of the system"] => "system-log",
        // Nothing of a host: an error that a client was told, in whatever file.
        None if kinds.is_empty() => "text",
        None => "host",
    }
}
