//! Names the alarming lines that were left out or judged harmless. The reader has seen them in the
//! logs, and often asks because of them.

use std::{cmp::Reverse, collections::BTreeMap};

use super::{DiskErrors, Evidence};
use crate::{
    bundle::Quote,
    diagnosis::{self, Remark},
    facts::{Facts, SeriesLimit},
    rules,
    sort::StableSort,
    text::Untrusted,
    words::{Values, Words, fill},
};

/// Maximum number of remarks of one kind.
const MAX_REMARKS: usize = 2;

/// The number of lines from which an error is hard to miss in a log: more than two screens.
const MIN_FREQUENT_LINES: u64 = 100;

/// Maximum number of devices in a sentence, and of programs for one device.
const MAX_NAMES: usize = 4;

/// Maximum length of such a name. The kernel's own are shorter.
const MAX_NAME_CHARS: usize = 32;

/// Returns the remarks for a verdict that names no cause.
pub(super) fn remarks(evidence: &Evidence, words: &Words) -> Vec<Remark> {
    if evidence.facts.understood == 0 {
        return Vec::new();
    }
    let of_disks = evidence.left_out.disk_errors.iter().take(MAX_REMARKS).map(|errors| Remark {
        says: disk_sentence(errors, &evidence.facts, words),
        evidence: vec![
            diagnosis::Evidence::of(errors.last.quote.clone()).member(errors.host.clone()),
        ],
    });
    let of_clients = evidence.left_out.connection_errors.iter();
    let of_clients = of_clients.filter(|(count, _)| *count >= MIN_FREQUENT_LINES);
    let of_clients = of_clients.take(MAX_REMARKS).map(|(count, last)| Remark {
        says: fill(words.coverage.other_server, &Values::from([("n", count.to_string())])),
        evidence: vec![diagnosis::Evidence::of(last.quote.clone())],
    });
    harmless_errors(evidence, words)
        .into_iter()
        .chain(of_disks)
        .chain(of_clients)
        .chain(of_neighbours(evidence, words))
        .collect()
}

/// Says what the series cannot show, and what was assumed of them. Logs alone are never compared
/// with the history of a host, so they do not miss it.
pub(super) fn of_series(facts: &Facts, words: &Words) -> Vec<Remark> {
    let remarks = facts.series_limits.iter().filter_map(|(limit, quote)| {
        let sentence = match limit {
            SeriesLimit::TakenAsUtc => words.coverage.taken_as_utc,
            SeriesLimit::TableWithoutZone => words.coverage.table_without_zone,
            SeriesLimit::SarWithoutZone if facts.has_logs() && facts.series.is_empty() => {
                return None;
            }
            SeriesLimit::SarWithoutZone => words.coverage.sar_without_zone,
            SeriesLimit::OnlySums => words.coverage.only_sums,
        };
        let path = facts.input_names.path(quote.citation().path()).escaped().to_string();
        Some(Remark { says: fill(sentence, &Values::from([("path", path)])), evidence: Vec::new() })
    });
    remarks.collect()
}

/// Warns of a bundle that its operator wanted redacted, and that still has the real names.
pub(super) fn of_unredacted(facts: &Facts, words: &Words) -> Option<Remark> {
    let pending = facts.collections.iter().map(|collection| &collection.scope.to_redact);
    let kinds = pending.max_by_key(|kinds| kinds.len()).filter(|kinds| !kinds.is_empty())?;
    let says = fill(words.coverage.unredacted, &Values::from([("kinds", kinds.join(","))]));
    Some(Remark { says, evidence: Vec::new() })
}

/// Names what was left out because it is of another etcd or of a host without one.
pub(super) fn of_neighbours(evidence: &Evidence, words: &Words) -> Vec<Remark> {
    let remark = |sentence: &'static str, host: &Untrusted, id: Option<u64>, quote: &Quote| {
        let mut values = Values::from([("host", host.escaped().to_string())]);
        values.extend(id.map(|id| ("id", format!("{id:x}"))));
        Remark {
            says: fill(sentence, &values),
            evidence: vec![diagnosis::Evidence::of(quote.clone())],
        }
    };
    let mut all = Vec::new();
    for (host, quote) in evidence.left_out.other_kills.iter().take(MAX_REMARKS) {
        all.push(remark(words.coverage.other_kill, host, None, quote));
    }
    for (host, quote) in evidence.left_out.other_hosts.iter().take(MAX_REMARKS) {
        all.push(remark(words.coverage.other_host, host, None, quote));
    }
    for (host, id) in evidence.facts.foreign_recordings.iter().take(MAX_REMARKS) {
        all.push(remark(words.coverage.other_recording, host, Some(id.value), &id.quote));
    }
    all.dedup_by(|a, b| a.says == b.says);
    all
}

/// Explains the most frequent errors that are harmless whatever else the evidence shows: those
/// whose sign accounts for the whole line.
fn harmless_errors(evidence: &Evidence, words: &Words) -> Vec<Remark> {
    let mut signs: Vec<_> = evidence.heard.signs.iter().collect();
    signs.retain(|(_, sign)| sign.count >= MIN_FREQUENT_LINES && !sign.is_from_prose);
    signs.stable_sort_by_key(|(_, sign)| Reverse(sign.count));
    let remarks = signs.into_iter().filter_map(|(id, sign)| {
        let kind = evidence.knowledge.kind(*id).filter(|it| it.is_whole && !it.why.is_empty())?;
        let values =
            Values::from([("n", sign.count.to_string()), ("why", words.translate(&kind.why))]);
        Some(Remark {
            says: fill(words.coverage.harmless_errors, &values),
            evidence: vec![diagnosis::Evidence::of(sign.quotes.first()?.clone())],
        })
    });
    remarks.take(MAX_REMARKS).collect()
}

/// Describes the kernel's errors about disks that nothing links to etcd.
pub(super) fn disk_sentence(errors: &DiskErrors, facts: &Facts, words: &Words) -> String {
    let mut programs: BTreeMap<&Untrusted, Vec<String>> = BTreeMap::new();
    for (device, program) in &errors.devices {
        programs.entry(device).or_default().extend(program.iter().map(short_name));
    }
    let describe = |(device, programs): (&Untrusted, Vec<String>)| {
        let aside = listed(programs, words).map(|names| words.marks.aside(&names));
        short_name(device) + &aside.unwrap_or_default()
    };
    let mut values = Values::from([
        ("n", errors.count.to_string()),
        ("disks", programs.len().max(1).to_string()),
        ("place", errors.last.quote.place()),
    ]);
    let devices = listed(programs.into_iter().map(describe).collect(), words);
    values.extend(devices.map(|devices| ("devices", devices)));
    values.extend(errors.host.as_ref().map(|host| ("host", host.escaped().to_string())));
    let member = errors.host.as_ref().and_then(|host| facts.member_on(host));
    // A platform without a shell gets another command, which says nothing about disks.
    let command = rules::question(facts, member, "findmnt -T {data-dir}", words);
    values.extend(command.starts_with("findmnt").then_some(("command", command)));
    fill(words.coverage.other_disk, &values)
}

fn short_name(name: &Untrusted) -> String {
    name.escaped().to_string().chars().take(MAX_NAME_CHARS).collect()
}

fn listed(mut names: Vec<String>, words: &Words) -> Option<String> {
    if names.len() > MAX_NAMES {
        names.truncate(MAX_NAMES);
        names.push("…".to_owned());
    }
    (!names.is_empty()).then(|| names.join(words.marks.item))
}
