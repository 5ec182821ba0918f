//! `backup.unusable`: a backup is damaged, or is no snapshot at all.

use super::prelude::*;
use crate::{
    state::files::backup::{Backup, Condition, backups as all_backups},
    state::inspection::backups::{LastBackup, Soundness, newest},
    storage::figures::{DamageKind, FileKind, SnapshotHash, Unread},
};

/// Maximum number of damaged places that a finding quotes.
const MAX_QUOTED_DAMAGE: usize = 5;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let all = all_backups(facts);
    let last = newest(facts).filter(|last| last.soundness != Soundness::Unchecked);
    if all.is_empty() && last.is_none() {
        return RuleResult::NotApplicable;
    }
    let drafts = last.iter().filter_map(finding_of_last).chain(all.iter().filter_map(finding));
    let drafts: Vec<_> = drafts.take(backups::MAX_BACKUP_FINDINGS).collect();
    match all.iter().find_map(question) {
        Some(open) if drafts.is_empty() => RuleResult::Unknown(Some(open)),
        _ => RuleResult::from_findings(drafts, true),
    }
}

/// Returns the finding about the newest file in a folder of backups. Older ones do not make up for
/// it: the job has failed, and a restore would take this file first.
fn finding_of_last(last: &LastBackup<'_>) -> Option<FindingBuilder> {
    let sentence = match last.backup.file.figures.header.value.kind {
        FileKind::Empty => "last-empty",
        FileKind::Text => "last-text",
        _ => "last-damaged",
    };
    let mut draft = finding_with(&last.backup, Some(sentence))?;
    draft.value("written", last.time).show([Evidence::of(last.quote.clone())]);
    draft.values.extend(last.host.as_ref().map(|host| ("where", host.escaped().to_string())));
    Some(draft)
}

fn finding(backup: &Backup<'_>) -> Option<FindingBuilder> {
    finding_with(backup, None)
}

/// Returns the finding about a backup, with `sentence` in place of the one for its fault.
fn finding_with(backup: &Backup<'_>, sentence: Option<&'static str>) -> Option<FindingBuilder> {
    let figures = &backup.file.figures;
    let has_right_hash = backup.database().is_some_and(|it| it.sha256 == SnapshotHash::Right);
    let extra_bytes = backup.database().map_or(0, |it| it.bytes_behind_hash);
    let variant = match backup.condition {
        Condition::Sound | Condition::NoHash | Condition::Unread(_) => return None,
        Condition::WrongHash if extra_bytes > 0 => "extra-bytes",
        Condition::WrongHash => "hash",
        Condition::NotASnapshot => match figures.header.value.kind {
            FileKind::Empty => "empty",
            FileKind::Text => "text",
            _ => "other",
        },
        Condition::Damaged(damage) => match damage.kind {
            DamageKind::Cut if backup.packed().is_some() => "cut-packed",
            DamageKind::Cut => "cut",
            DamageKind::OneMetaPage | DamageKind::BothMetaPages => "meta",
            DamageKind::FreeList => "free-list",
            _ if has_right_hash => "saved-damaged",
            _ => "pages",
        },
    };
    let mut draft = backups::finding(sentence.unwrap_or(variant), backup);
    draft.show(
        figures.damage.iter().take(MAX_QUOTED_DAMAGE).map(|it| Evidence::of(it.quote.clone())),
    );
    if let Some(page) = backup.damaged_pages().first() {
        draft.value("page", page);
    }
    let size = figures.database.as_ref().map(|database| database.value.size_bytes);
    if let Some(size) = size.filter(|size| *size > figures.header.value.bytes) {
        draft.value("missing", text::bytes(size - figures.header.value.bytes));
    }
    if variant == "extra-bytes" {
        draft.value("extra", text::bytes(extra_bytes));
        draft.value("whole-bytes", figures.header.value.bytes.saturating_sub(extra_bytes));
    }
    let conditions = [
        ("source-damaged", variant == "saved-damaged"),
        ("job-failed", matches!(variant, "empty" | "text" | "other")),
    ];
    let holding = conditions.into_iter().filter(|(_, holds)| *holds);
    draft.values.extend(holding.map(|(name, _)| (name, "yes".to_owned())));
    Some(draft)
}

/// Returns the reason why a backup could not be judged.
fn question(backup: &Backup<'_>) -> Option<OpenQuestion> {
    let Condition::Unread(why) = backup.condition else { return None };
    let variant = match why {
        Some(Unread::ByteOrder) => "byte-order",
        Some(Unread::PageSize) => "page-size",
        Some(Unread::Wrapping) => "wrapping",
        Some(Unread::NoRoom) => "no-room",
        Some(Unread::Deadline) => "deadline",
        Some(Unread::Changed) => "changed",
        Some(Unread::ReadError) | None => "not-read",
    };
    let name = backup.file.shown_name().map(|name| ("file", name.escaped().to_string()));
    Some(OpenQuestion::new(variant, name.into_iter().collect(), Vec::new()).raised_by(backup.quote))
}
