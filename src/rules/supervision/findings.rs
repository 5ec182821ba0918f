//! Turns the supervisor's reasons into findings, and adds their sentences to other findings.

use super::{
    Hindrance, Service,
    changes::add_leads,
    reason::{Reason, template},
};
use crate::{
    diagnosis::{Code, Evidence, Severity},
    facts::Facts,
    rules::{
        finding_builder::{FindingBuilder, Harm, RuleResult, line_of, list},
        page::Values,
    },
    text::Untrusted,
    words::{Words, fill},
};

/// The variant of a finding whose sentences and steps are the supervisor's, and not its page's.
pub(in crate::rules) const SUPERVISED: &str = "supervised";

/// The diagnoses that a reason can make or withdraw.
const REVISED: [Code; 12] = [
    Code::DATA_LOST,
    Code::MEMBER_MISMATCH,
    Code::RECOVERY_REPLACE,
    Code::MEMBER_DOWN,
    Code::CONFIG_INVALID,
    Code::CONFIG_PERMISSION,
    Code::CONFIG_PORT_IN_USE,
    Code::CONFIG_THREAD_LIMIT,
    Code::DISK_IO_ERROR,
    Code::FD_EXHAUSTED,
    Code::MEM_OOM,
    Code::NET_PARTITION,
];

fn lines(service: &Service<'_>, found: &Hindrance) -> Vec<Evidence> {
    let key = service.instance.member.map(|at| service.facts.key(at));
    found.evidence.iter().map(|line| line.clone().member(key.clone())).collect()
}

/// Whether a reason has struck. A unit that systemd refuses to load still runs until it is stopped.
fn has_struck(service: &Service<'_>, found: &Hindrance) -> bool {
    match found.reason {
        Reason::Masked
        | Reason::NotFound
        | Reason::BadSetting
        | Reason::SecondCommand
        | Reason::NoManualStart => service.is_down(),
        reason => !reason.is_circumstance(),
    }
}

/// Puts the supervisor's reasons in the place of the findings that a rule drew from their symptoms.
pub(in crate::rules) fn revise(facts: &Facts, code: Code, mut result: RuleResult) -> RuleResult {
    for service in Service::all(facts).filter(|_| REVISED.contains(&code)) {
        let mut all = service.hindrances();
        all.retain(|found| has_struck(&service, found));
        let own = all.iter().find(|found| found.reason.code() == code);
        if own.is_none() && !all.iter().any(|found| found.reason.mistaken_for().contains(&code)) {
            continue;
        }
        let mut drafts = if let RuleResult::Fail(drafts) = result { drafts } else { Vec::new() };
        let is_about = |draft: &FindingBuilder| {
            let host = service.instance.host.as_ref();
            let is_of_host = host.is_some_and(|host| draft.other_hosts.contains(host));
            !draft.is_over() && (is_of_host || service.is_among(&draft.members))
        };
        // The finding that etcd is down has more evidence, and gets the reason as a sentence.
        let is_kept =
            code == Code::MEMBER_DOWN && !service.has_process() && drafts.iter().any(is_about);
        if !is_kept {
            drafts.retain(|draft| !is_about(draft) || draft.members.len() > 1);
            drafts.extend(own.and_then(|found| draft(&service, found)));
        }
        result = RuleResult::from_findings(drafts, true);
    }
    result
}

fn draft(service: &Service<'_>, found: &Hindrance) -> Option<FindingBuilder> {
    let mut draft = FindingBuilder::from_lines(SUPERVISED, lines(service, found))?;
    draft
        .for_host(service.instance.member, service.instance.host.as_ref())
        .harms(if service.is_healthy() { Harm::Slow } else { Harm::Missing })
        .confirmed_if(!found.is_inferred && service.instance.member.is_some())
        .time_range(None, found.last_seen.clone());
    if found.reason.code() == Code::MEMBER_DOWN {
        draft.at_most(Severity::Warning);
    }
    let runs = service.has_process() || !service.is_down();
    let state = match found.reason {
        Reason::Paused | Reason::NoNetwork if runs => "unanswering",
        _ if runs => "unsteady",
        _ => "not-running",
    };
    draft.value(state, "");
    draft.values.extend((runs && found.reason != Reason::Paused).then(|| ("renew", String::new())));
    Some(draft)
}

/// Returns the supervisor's reasons for an active finding as sentences, and adds their lines to it.
pub(in crate::rules) fn add_reasons(
    facts: &Facts,
    code: Code,
    draft: &mut FindingBuilder,
    words: &Words,
) -> Vec<String> {
    // The limits of etcd's unit do not hold for the host's local ports.
    let is_unrelated = draft.is_over() || draft.has_variant("ports");
    let services = if is_unrelated { Vec::new() } else { Service::of(facts, &draft.members) };
    let mut told: Vec<(String, Vec<Untrusted>)> = Vec::new();
    for service in services {
        if service.has_exited_with_error() {
            draft.values.remove("cut");
            if service.fails_silently() && service.last_words().is_none() {
                draft.value("unlogged", "").values.remove("asked");
            }
        }
        let mut sentences = Vec::from_iter(add_last_words(&service, code, draft, words));
        for found in reasons_for(&service, code, draft.has_variant(SUPERVISED)) {
            // The unit's limit is not the one that was reached.
            if draft.values.contains_key("host-limit") {
                continue;
            }
            // The end of etcd's log says less than the reason.
            if !found.reason.is_circumstance() {
                draft.values.retain(|name, _| !matches!(*name, "asked" | "cut"));
            }
            if code == Code::MEMBER_DOWN && !found.reason.is_circumstance() {
                draft.show_first(lines(&service, &found));
            }
            draft.show(lines(&service, &found));
            sentences.push(found.sentence(words));
        }
        if code.is_absence() {
            sentences.extend(add_leads(&service, draft, words));
        }
        for sentence in sentences {
            let key = service.instance.member.map(|at| facts.key(at));
            match told.iter_mut().find(|(known, _)| *known == sentence) {
                Some((_, keys)) => keys.extend(key),
                None => told.push((sentence, Vec::from_iter(key))),
            }
        }
    }
    let names_members = draft.members.len() > 1;
    let with_members = |(reason, keys): (String, Vec<Untrusted>)| {
        let mut values = Values::from([("reason", reason)]);
        let is_named = names_members && !keys.is_empty();
        values.extend(is_named.then(|| ("members", words.value(&list(&keys)))));
        fill(template("told", words), &values)
    };
    told.into_iter().map(with_members).collect()
}

/// Quotes the error of the latest run, if the finding's own sentence leaves it open.
fn add_last_words(
    service: &Service<'_>,
    code: Code,
    draft: &mut FindingBuilder,
    words: &Words,
) -> Option<String> {
    const OPEN: [&str; 3] = ["active", "unusable-key", "unusable-cert"];
    let is_open = code == Code::CONFIG_INVALID && OPEN.iter().any(|it| draft.has_variant(it));
    let end = (is_open || code.is_absence()).then(|| service.last_words())??;
    if !draft.lines().any(|line| line == end.line.quote.excerpt().raw()) {
        draft.show([line_of(service.facts, end.log, end.line)]);
    }
    let values = Values::from([("last-words", end.quoted())]);
    draft.values.retain(|name, _| !matches!(*name, "asked" | "cut"));
    if draft.members.len() == 1 {
        draft.values.extend(values.clone());
    }
    let named = draft.values.get("setting").filter(|_| is_open);
    let is_repeat = named.is_some_and(|setting| only_rejects(end.text.raw(), setting));
    (!is_repeat).then(|| fill(template("last-words", words), &values))
}

/// Whether an error says no more than that etcd does not know a setting.
fn only_rejects(error: &str, setting: &str) -> bool {
    const UNKNOWN: [&str; 2] = ["flag provided but not defined", "is not a valid flag"];
    error.contains(setting.trim_start_matches('-')) && UNKNOWN.iter().any(|it| error.contains(it))
}

fn reasons_for(service: &Service<'_>, code: Code, is_supervised: bool) -> Vec<Hindrance> {
    if !is_supervised && !code.is_absence() {
        return Vec::from_iter(service.limit_behind(code));
    }
    let own = if code.is_absence() { Code::MEMBER_DOWN } else { code };
    let mut all = service.hindrances();
    all.retain(|it| it.reason.code() == own && (service.is_down() || has_struck(service, it)));
    all
}
