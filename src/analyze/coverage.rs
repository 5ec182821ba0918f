//! Reports what the evidence covers and what it lacks.

use std::collections::BTreeMap;

use super::{
    Evidence,
    remarks::{disk_sentence, of_neighbours},
    time_range,
};
use crate::{
    bundle::{Quote, RowState},
    diagnosis::{Coverage, Finding, Unreadable},
    facts::{Collection, Facts, Health, MemberIndex},
    layout::{BundleFormat, Layout, MissingEvidence, kubespray_host},
    parse::metrics::{Exposition, Unread},
    sort::StableSort,
    state::witness::is_of_server,
    text::{Untrusted, escape},
    words::{Values, Words, fill},
};

/// Builds the coverage section of a diagnosis.
pub(super) fn coverage(evidence: &Evidence, findings: &[Finding], words: &Words) -> Coverage {
    let facts = &evidence.facts;
    let expected = facts.expected().count() as u64;
    let of_logs = time_range::of_logs(facts, findings);
    let of_series = time_range::of_series(facts).filter(|_| of_logs.0.is_none());
    let is_window_of_series = of_series.is_some();
    let (from, to) = of_series.map_or(of_logs, |(from, to)| (Some(from), Some(to)));
    Coverage {
        members_expected: (expected > 0).then_some(expected),
        members_seen: members_seen(facts) as u64,
        from,
        to,
        is_window_of_series,
        has_backtick_in_path: evidence.entries.iter().any(|entry| entry.path().contains('`')),
        has_log: facts.has_logs(),
        has_metrics: !facts.measured.is_empty(),
        artifacts: facts.entries,
        gaps: gaps(evidence, words),
        unread: unread(evidence, words),
        rules: Default::default(),
    }
}

/// Counts the members with evidence: those of the member list, or all if there is no list.
fn members_seen(facts: &Facts) -> usize {
    let seen = |at: &MemberIndex| {
        facts.member(*at).is_some_and(|m| m.runs.is_some())
            || facts.answers_of(*at).any(|a| a.health != Health::Unreachable)
            || facts.logs.iter().any(|log| log.member == Some(*at))
    };
    let known = match facts.expected().next() {
        Some(_) => facts.expected().filter(seen).count(),
        None => (0..facts.members.len()).filter(seen).count(),
    };
    // Logs that name no member may all be of the same one.
    let has_unnamed_log = facts.logs.iter().any(|log| log.member.is_none() && is_of_server(log));
    known.max(usize::from(has_unnamed_log))
}

/// Lists unreadable files, and metrics in formats that lack needed detail.
fn unread(evidence: &Evidence, words: &Words) -> Vec<Unreadable> {
    let lost = evidence.lost();
    let files = evidence.unread.iter().map(|u| Unreadable {
        path: evidence.facts.input_names.path(u.path.raw()),
        why: words.translate(&u.why),
        is_lost: u.is_cut || lost.contains(&u.path),
        is_cut: u.is_cut,
    });
    let sentence = |why: &Unread| match why {
        Unread::Nameless => words.coverage.nameless_metrics,
        Unread::Formatted => words.coverage.formatted_metrics,
        Unread::Unknown => words.coverage.unknown_metrics,
        Unread::Partial => words.coverage.partial_metrics,
        Unread::OnlyEnds => words.coverage.only_ends,
    };
    let facts = &evidence.facts;
    let is_measured = || {
        facts
            .measured
            .iter()
            .any(|measured| measured.samples.iter().any(Exposition::has_etcd_metrics))
    };
    // Report client metrics only if there is no evidence from etcd itself; otherwise they cannot be
    // mistaken for etcd's.
    let of_client = facts
        .client_metrics
        .iter()
        .filter(|_| !facts.has_answers() && !facts.has_logs() && !is_measured());
    let of_client = of_client.map(|quote| (words.coverage.client_metrics, quote));
    let metrics = facts.unread_metrics.iter().map(|(why, quote)| (sentence(why), quote));
    let metrics = metrics.chain(of_client).take(MAX_LISTED_PATHS).map(|(sentence, quote)| {
        let place = quote.citation();
        let why = fill(sentence, &Values::from([("line", place.line().to_string())]));
        Unreadable {
            path: evidence.facts.input_names.path(place.path()),
            why,
            is_lost: false,
            is_cut: false,
        }
    });
    files.chain(metrics).collect()
}

/// Describes the planned items that a collection did not obtain.
fn collection_gaps(collection: &Collection, words: &Words) -> Vec<String> {
    let host = || ("host", collection.host.escaped().to_string());
    let mut out = Vec::new();
    if !collection.finished {
        out.push(fill(words.coverage.unfinished, &Values::from([host()])));
    } else if collection.ended_by.is_some() {
        out.push(fill(words.coverage.ended_early, &Values::from([host()])));
    }
    if !collection.missing.is_empty() {
        out.push(fill(
            words.coverage.not_obtained,
            &Values::from([
                host(),
                ("rows", by_reason(collection, words).join(words.marks.clause)),
            ]),
        ));
    }
    out
}

/// Describes the missing rows, one phrase per reason. A failed command's output is evidence itself,
/// so details are added only for not found, denied and timed out.
fn by_reason(collection: &Collection, words: &Words) -> Vec<String> {
    let mut reasons: Vec<(RowState, Option<&Untrusted>, &Untrusted, usize)> = Vec::new();
    for (path, state, why) in &collection.missing {
        let why = why.as_ref().filter(|_| {
            matches!(state, RowState::NotFound | RowState::Denied | RowState::TimedOut)
        });
        match reasons.iter_mut().find(|(s, w, ..)| s == state && *w == why) {
            Some((.., more)) => *more += 1,
            None => reasons.push((*state, why, path, 0)),
        }
    }
    let describe = |(state, why, path, more): (RowState, Option<&Untrusted>, &Untrusted, usize)| {
        let more = if more > 0 {
            fill(words.collect.and_more, &Values::from([("n", more.to_string())]))
        } else {
            String::new()
        };
        let why = why.map(|why| {
            format!("{}{}", words.marks.colon, words.translate(&why.escaped().to_string()))
        });
        let reason = format!("{}{}", words.translate(state.as_str()), why.unwrap_or_default());
        format!("{}{more}{}", path.escaped(), words.marks.aside(&reason))
    };
    reasons.into_iter().map(describe).collect()
}

/// Describes the evidence that this bundle format never includes and no other input provides.
fn format_gaps(form: &BundleFormat, evidence: &Evidence, words: &Words) -> Option<String> {
    let facts = &evidence.facts;
    let has = |lack: MissingEvidence| match lack {
        MissingEvidence::Metrics => !facts.measured.is_empty(),
        MissingEvidence::Logs => evidence.inputs > 1 && facts.has_logs(),
        MissingEvidence::Listing => !facts.listings.is_empty(),
        MissingEvidence::Host => !facts.file_systems.is_empty(),
        MissingEvidence::Alarms => facts.no_alarms.is_some() || !facts.alarms.is_empty(),
        MissingEvidence::Members => !facts.health.is_empty() && !facts.statuses.is_empty(),
        MissingEvidence::OtherNodes => {
            let with_log = |at: &MemberIndex| facts.logs.iter().any(|log| log.member == Some(*at));
            facts.expected().next().is_some() && facts.expected().all(|at| with_log(&at))
        }
    };
    let lacks = form.lacks.iter().filter(|lack| !has(**lack));
    let phrases = lacks
        .filter_map(|lack| words.coverage.lacks.iter().find(|(name, ..)| *name == lack.as_str()));
    let (what, asks): (Vec<&str>, Vec<&str>) = phrases.map(|(_, what, ask)| (*what, *ask)).unzip();
    let values = || {
        Values::from([
            ("form", form.layout.as_str().to_owned()),
            ("lacks", what.join(words.marks.item)),
            ("asks", asks.join(words.marks.clause)),
        ])
    };
    (facts.understood > 0 && !what.is_empty()).then(|| fill(words.coverage.form_lacks, &values()))
}

/// Names the hosts for which all outputs of Kubespray's playbook are empty.
fn empty_kubespray_outputs(evidence: &Evidence, words: &Words) -> Option<String> {
    let mut hosts: BTreeMap<&str, bool> = BTreeMap::new();
    for entry in evidence.entries.iter().filter(|_| evidence.layout == Layout::Kubespray) {
        if let Some(host) = kubespray_host(entry.path()) {
            *hosts.entry(host).or_insert(true) &= entry.length == 0;
        }
    }
    let silent: Vec<String> = hosts
        .into_iter()
        .filter(|(_, is_silent)| *is_silent)
        .map(|(host, _)| escape(host).to_string())
        .collect();
    (!silent.is_empty()).then(|| {
        fill(
            words.coverage.empty_answers,
            &Values::from([("hosts", silent.join(words.marks.item))]),
        )
    })
}

/// Names the files with log records in a form that was not understood.
fn unread_records(facts: &Facts, words: &Words) -> Vec<String> {
    // A paste often has the torn end of a record or two.
    const MIN_RECORDS: u64 = 3;
    let mut files: Vec<_> =
        facts.unread_records.iter().filter(|(n, _)| *n >= MIN_RECORDS).collect();
    files.stable_sort_by_key(|(_, first)| first.citation());
    let sentence = |(n, first): &(u64, Quote)| {
        let values = Values::from([
            ("n", n.to_string()),
            ("path", facts.input_names.path(first.citation().path()).escaped().to_string()),
            ("line", first.citation().line().to_string()),
        ]);
        fill(words.coverage.unread_records, &values)
    };
    files.into_iter().take(MAX_LISTED_PATHS).map(sentence).collect()
}

/// Maximum number of paths listed in one sentence.
const MAX_LISTED_PATHS: usize = 3;

fn gaps(evidence: &Evidence, words: &Words) -> Vec<String> {
    let facts = &evidence.facts;
    let mut out: Vec<String> = Vec::new();
    if facts.understood > 0 {
        let gap_if = |missing: bool, sentence: &'static str| missing.then(|| sentence.to_owned());
        out.extend(gap_if(!facts.has_logs(), words.coverage.no_log));
        out.extend(gap_if(facts.measured.is_empty(), words.coverage.no_metrics));
        out.extend(gap_if(
            !facts.measured.is_empty() && facts.measured.iter().all(|m| m.samples.len() < 2),
            words.coverage.one_sample,
        ));
        out.extend(gap_if(facts.membership.is_none(), words.coverage.no_membership));
        let disk_errors = evidence.left_out.disk_errors.iter().take(MAX_LISTED_PATHS);
        out.extend(disk_errors.map(|errors| disk_sentence(errors, facts, words)));
        out.extend(of_neighbours(evidence, words).into_iter().map(|remark| remark.says));
    }
    out.extend(evidence.form.and_then(|form| format_gaps(form, evidence, words)));
    out.extend(empty_kubespray_outputs(evidence, words));
    for gap in facts.collections.iter().flat_map(|collection| collection_gaps(collection, words)) {
        // A bundle and a copy of part of it report the same gaps.
        if !out.contains(&gap) {
            out.push(gap);
        }
    }
    let counted = |n: u64, sentence: &str| {
        (n > 0).then(|| fill(sentence, &Values::from([("n", n.to_string())])))
    };
    out.extend(counted(facts.dropped, words.trouble.dropped));
    out.extend(counted(facts.torn_metrics.0, words.coverage.mended));
    out.extend(counted(facts.torn_metrics.1, words.coverage.broken));
    let unknown: u64 = facts.logs.iter().map(|log| log.log.unknown_count).sum();
    if let Some(mark) = facts.logs.iter().find_map(|log| log.log.unknown.first()) {
        let place = mark.quote.citation();
        let values = Values::from([
            ("n", unknown.to_string()),
            ("path", facts.input_names.path(place.path()).escaped().to_string()),
            ("line", place.line().to_string()),
        ]);
        out.push(fill(words.coverage.unknown_lines, &values));
    }
    out.extend(unread_records(facts, words));
    let strange_logs: Vec<String> = facts.foreign_logs.values().cloned().collect();
    for (paths, sentence) in [
        (&strange_logs, words.coverage.strange_logs),
        (&facts.not_understood, words.coverage.not_understood),
    ] {
        if !paths.is_empty() {
            let shown: Vec<String> = paths
                .iter()
                .take(MAX_LISTED_PATHS)
                .map(|path| facts.input_names.path(path).escaped().to_string())
                .collect();
            let more = if paths.len() > MAX_LISTED_PATHS {
                format!("{}…", words.marks.item)
            } else {
                String::new()
            };
            let values = Values::from([
                ("n", paths.len().to_string()),
                ("paths", shown.join(words.marks.item) + &more),
            ]);
            out.push(fill(sentence, &values));
        }
    }
    if evidence.inputs > 1 && !evidence.is_one_cluster {
        out.extend(counted(evidence.inputs as u64, words.coverage.no_cluster_id));
    }
    out
}
