//! Describes a backup for the sentences and steps of a page.

use crate::{
    diagnosis::Evidence,
    rules::finding_builder::{FindingBuilder, list},
    state::files::backup::Backup,
    text,
};

/// Maximum number of backups with a finding of their own. `files.backups` in JSON lists all.
pub(in crate::rules) const MAX_BACKUP_FINDINGS: usize = 16;

/// Starts a finding about a backup, with the values that all pages about backups use.
pub(in crate::rules) fn finding(variant: &'static str, backup: &Backup<'_>) -> FindingBuilder {
    let mut draft = FindingBuilder::new(variant, Evidence::of(backup.quote.clone()));
    let header = &backup.file.figures.header.value;
    // All bytes of the file were checked, so no second kind of evidence could add anything.
    draft.confirmed_if(true).value("bytes", text::bytes(header.bytes));
    draft.number("file_bytes", header.bytes);
    if let Some(name) = backup.file.shown_name() {
        draft.value("file", name.escaped());
    }
    let unpacker = match backup.packed() {
        Some(program @ ("gzip" | "xz" | "zstd" | "bzip2")) => Some(("decompressor", program)),
        Some("zlib") => Some(("zlib", "yes")),
        Some("zip") => Some(("zip", "yes")),
        Some("tar") => Some(("tar", "yes")),
        _ => None,
    };
    draft.values.extend(unpacker.map(|(name, value)| (name, value.to_owned())));
    draft.value(
        "restore-with",
        if backup.release().is_some_and(|it| it < (3, 5)) { "etcdctl" } else { "etcdutl" },
    );
    if let Some((major, minor)) = backup.release() {
        draft.value("release", format!("{major}.{minor}"));
    }
    if let Some(database) = backup.database().filter(|_| backup.has_whole_tree()) {
        draft.value("revision", database.revision).number("revision", database.revision);
        draft.value("keys", database.live_keys).number("keys", database.live_keys);
        draft.values.extend((database.encrypted_keys > 0).then(|| ("encrypted", "yes".to_owned())));
    }
    let (names, alarms) = (backup.member_names(), backup.alarms());
    draft.values.extend((!names.is_empty()).then(|| ("names", list(&names))));
    draft.values.extend((!alarms.is_empty()).then(|| ("alarms", list(&alarms))));
    draft.values.extend(backup.newest_write().map(|time| ("written", time.to_string())));
    draft.show(backup.file.figures.alarms.iter().map(|alarm| Evidence::of(alarm.quote.clone())));
    draft
}
