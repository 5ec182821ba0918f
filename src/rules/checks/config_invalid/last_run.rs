//! Ties the error of a member's latest run to one of its settings, where no message of the
//! catalogue says what the error is about.

use super::{key_files::is_load_error, values::name_of};
use crate::{
    facts::instance::{Instance, Setting},
    rules::{checks::prelude::*, supervision::Service},
};

/// Messages that pass on any error.
const GENERAL: [MessageId; 6] = [
    msg::START_FAILED,
    msg::START_LISTENER_FAILED,
    msg::START_HTTPS_FAILED,
    msg::START_CERT_MISSING,
    msg::START_FLAGS_INVALID,
    msg::GO_PANIC,
];

/// Errors of the host, which a right setting meets too.
const OF_HOST: [&str; 10] = [
    "permission denied",
    "not permitted",
    "no space left",
    "quota exceeded",
    "read-only file system",
    "input/output error",
    "too many open files",
    "cannot allocate",
    "bind: ",
    "lookup ",
];

/// The words by which etcd's errors mean a flag without naming it (2.3 to 3.7).
const SUBJECTS: [(&str, &str); 9] = [
    ("invalid auth options", "auth-token"),
    ("invalid auth signature method", "auth-token"),
    ("JWT", "auth-token"),
    ("compaction mode", "auto-compaction-mode"),
    ("CompactionRetention", "auto-compaction-retention"),
    ("cipher suite", "cipher-suites"),
    ("CipherSuites", "cipher-suites"),
    ("log-output", "log-outputs"),
    ("feature gate", "feature-gates"),
];

/// The variables at which Go's runtime gives up, before etcd's own code runs.
const OF_RUNTIME: [&str; 1] = ["GOMEMLIMIT"];

pub(super) fn add_findings(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for found in Service::all(facts).filter_map(|service| finding(facts, &service)) {
        match drafts.iter_mut().find(|it| it.members == found.members && !it.is_over()) {
            Some(known) if known.has_variant("active") => known.values.extend(found.values),
            Some(_) => {}
            None => {
                drafts.retain(|past| past.members != found.members);
                drafts.push(found);
            }
        }
    }
}

fn finding(facts: &Facts, service: &Service<'_>) -> Option<FindingBuilder> {
    let (instance, at) = (service.instance, service.instance.member?);
    let end =
        service.last_words().filter(|it| it.message.is_none_or(|id| GENERAL.contains(&id)))?;
    let error = end.text.raw();
    if OF_HOST.iter().any(|words| error.contains(words)) {
        return None;
    }
    let mut draft = FindingBuilder::new("active", line_of(facts, end.log, end.line));
    draft.for_members([at]).harms(Harm::Missing).time_range(moment(end.line), moment(end.line));
    if let Some(variable) = OF_RUNTIME.into_iter().find(|name| error.contains(name)) {
        name_variable(facts, instance, variable, &mut draft);
    } else if !is_load_error(error) {
        draft.value("setting", name_of(setting_in(instance, error)?));
    }
    Some(draft)
}

/// Returns the one setting that an error is about. Errors about the data or the peers also have the
/// values of settings, and do not show that these are wrong.
fn setting_in<'i>(instance: &'i Instance, error: &str) -> Option<&'i Setting> {
    let mut subjects = SUBJECTS.iter().filter(|(words, _)| error.contains(words));
    subjects.find_map(|(_, flag)| instance.next_start.get(flag)).or_else(|| {
        let named = defining_lines::of_errors(instance, &[error.to_owned()])?;
        let first = *named.first()?;
        let flag = first.flag.raw();
        let is_of_cluster = flag == "name" || flag.starts_with("initial-");
        let is_one = named.iter().all(|other| other.value == first.value);
        (is_one && !is_of_cluster && !flag.ends_with("-dir")).then_some(first)
    })
}

/// Names a variable that is no setting of etcd, with the last line that has it.
fn name_variable(facts: &Facts, instance: &Instance, variable: &str, draft: &mut FindingBuilder) {
    draft.value("setting", variable);
    let found = instance.files.iter().rev().find_map(|file| {
        Some((file, file.lines.iter().rfind(|(_, line)| line.value.raw().contains(variable))?))
    });
    if let Some((file, (number, line))) = found {
        draft.show([member_evidence(facts, instance.member, &line.quote)]);
        draft.value("edit-path", file.path.escaped()).value("edit-line", number);
    }
}
