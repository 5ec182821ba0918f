//! Builds the answers from etcd's own files.

use crate::{
    diagnosis::{BackupRow, Files},
    facts::Facts,
    state::files::backup::{Backup, backups},
    text::Untrusted,
    words::Words,
};

/// Returns the answers, if the evidence has any of etcd's files.
pub(super) fn files(facts: &Facts, words: &Words) -> Option<Files> {
    let files = Files {
        backups: backups(facts).iter().map(backup_row).collect(),
        backup_answers: super::backup_answers::answers(facts, words),
        databases: super::databases::rows(facts),
        ..super::data_dirs::answers(facts)
    };
    (files != Files::default()).then_some(files)
}

fn backup_row(backup: &Backup<'_>) -> BackupRow {
    let figures = &backup.file.figures;
    // The counts of a damaged tree lack the keys that could not be reached.
    let whole = backup.database().filter(|_| backup.has_whole_tree());
    BackupRow {
        path: backup.file.path().into(),
        verdict: backup.verdict(),
        bytes: figures.header.value.bytes,
        packed: backup.packed().map(Untrusted::from),
        revision: whole.map(|database| database.revision),
        last_record_revision: whole.map(|database| database.last_record_revision),
        keys: whole.map(|database| database.live_keys),
        entries: whole.map(|database| database.entries),
        hash: whole.and_then(|database| database.status_hash),
        release: backup.release().map(|(major, minor)| format!("{major}.{minor}")),
        newest_write: backup.newest_write().map(|time| time.to_string()),
        members: backup.member_names(),
        alarms: backup.alarms(),
        damaged_pages: backup.damaged_pages(),
    }
}
