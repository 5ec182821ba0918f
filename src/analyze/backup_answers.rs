//! Answers `collect --snapshot` and `collect --backup-dir`, whatever the cluster's verdict is.

use std::collections::BTreeMap;

use crate::{
    diagnosis::BackupAnswer,
    facts::{DataFile, Facts, NamedBackup},
    rules::risks::time_left,
    sort::StableSort,
    state::{
        files::backup::{Backup, Condition},
        inspection::backups::{Soundness, last_backup},
    },
    storage::figures::Unread,
    text::escape,
    words::{Values, Words, fill},
};

/// Maximum number of characters of a path or a reason. A hostile bundle can supply a megabyte.
const MAX_TEXT_CHARS: usize = 200;

const INTACT: &str = "intact";
const NOT_CHECKED: &str = "not-checked";

/// Returns one answer for each named backup, and one for the hosts that ssh could not check.
pub(super) fn answers(facts: &Facts, words: &Words) -> Vec<BackupAnswer> {
    let files: BTreeMap<&str, &DataFile> =
        facts.files.iter().chain(&facts.last_backups).map(|file| (file.path(), file)).collect();
    let has_ssh = facts.collections.iter().any(|collection| !collection.scope.ssh.is_empty());
    let has_other_hosts = has_ssh || facts.collections.len() > 1;
    let mut counts: BTreeMap<_, usize> = BTreeMap::new();
    let mut all = Vec::new();
    for named in &facts.named_backups {
        // An archive can hold several backups, which share its path.
        let folder = named.figures.trim_end_matches(|c: char| c != '/');
        let count = counts.entry((folder, named.path.raw())).or_default();
        *count += 1;
        let mut values = Values::from([("path", shown(named.path.raw()))]);
        values.extend((*count > 1).then(|| ("number", count.to_string())));
        values.extend(has_other_hosts.then(|| ("host", shown(named.node.raw()))));
        let place = fill(words.backups.place, &values);
        all.push(answer(facts, named, files.get(named.figures.as_str()).copied(), place, words));
    }
    all.stable_sort_by_key(|answer| answer.result == INTACT);
    if has_ssh && !all.is_empty() {
        let (result, says) = (NOT_CHECKED, words.backups.not_by_ssh.to_owned());
        all.push(BackupAnswer { result, path: None, host: None, age_seconds: None, says });
    }
    all
}

fn answer(
    facts: &Facts,
    named: &NamedBackup,
    file: Option<&DataFile>,
    place: String,
    words: &Words,
) -> BackupAnswer {
    let own = &words.backups;
    let last = file.and_then(|file| last_backup(facts, file));
    let condition = file.map(|file| Backup::of(file).condition);
    let (result, sentence) = match (last.as_ref().map(|last| last.soundness), condition) {
        (_, None) if named.is_empty => ("none", own.none),
        (Some(Soundness::Unchecked), _) | (_, None | Some(Condition::Unread(_))) => {
            (NOT_CHECKED, own.not_checked)
        }
        (Some(Soundness::OtherCluster), _) => ("other-cluster", own.other_cluster),
        (_, Some(Condition::Sound)) => (INTACT, own.intact),
        (_, Some(Condition::NoHash)) => ("no-hash", own.no_hash),
        (_, Some(Condition::WrongHash | Condition::Damaged(_))) => ("damaged", own.damaged),
        (_, Some(Condition::NotASnapshot)) => ("not-a-snapshot", own.not_a_snapshot),
    };
    let age_seconds = last.as_ref().map(|last| last.age_seconds).or(named.age_seconds);
    let mut values = Values::from([("backup", place)]);
    if last.is_some() {
        let newest = fill(own.newest, &values);
        values.insert("backup", newest);
    }
    values.extend(age_seconds.map(|age| ("age", time_left(age, words))));
    let recorded = named.why.as_ref().map(|why| shown(&words.translate(why.raw())));
    let why = recorded.or_else(|| condition.map(|it| why_unchecked(it, words).to_owned()));
    values.extend(why.map(|why| ("why", why)));
    BackupAnswer {
        result,
        path: Some(named.path.clone()),
        host: Some(named.node.clone()),
        age_seconds,
        says: fill(sentence, &values),
    }
}

fn why_unchecked(condition: Condition<'_>, words: &Words) -> &'static str {
    match condition {
        Condition::Unread(why) if !matches!(why, Some(Unread::Wrapping | Unread::Changed)) => {
            words.backups.unread
        }
        _ => words.backups.encrypted_or_unfinished,
    }
}

fn shown(text: &str) -> String {
    let mut short: String = text.chars().take(MAX_TEXT_CHARS).collect();
    if short.len() < text.len() {
        short.push('…');
    }
    escape(&short).to_string()
}
