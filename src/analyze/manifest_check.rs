//! Checks a bundle against its manifest for truncated and altered files, and computes the digest
//! from the manifest's checksums.

use std::collections::BTreeMap;

use super::Text;
use crate::{
    bundle::{
        Checksum, Contents, Digest, Entry, ManifestError, OpenError, STDERR, SidecarFile, Unread,
    },
    layout::folder_of,
    sort::StableSort,
    text::escape,
};

/// Describes how an entry differs from its manifest row, if it does.
fn difference(entry: &Entry<Text>, planned: &SidecarFile) -> Option<String> {
    if planned.bytes != entry.length {
        return Some(format!(
            "{} bytes, and {} by the manifest: it was cut off or altered",
            entry.length, planned.bytes
        ));
    }
    let is_other = entry.sha256.as_ref().is_some_and(|sha256| *sha256 != planned.sha256);
    is_other.then(|| "its SHA-256 does not match the manifest: it was altered".to_owned())
}

/// Checks an input against the manifests in it.
///
/// # Errors
/// When a manifest has a newer major format, whose rows cannot be interpreted.
pub(super) fn reconcile(contents: &mut Contents<Text>) -> Result<(), OpenError> {
    let mut sums: BTreeMap<String, SidecarFile> = BTreeMap::new();
    let mut unread = Vec::new();
    for entry in &contents.entries {
        let path = entry.source.path();
        match &entry.content.refused {
            Some(error @ ManifestError::Newer { .. }) => {
                return Err(OpenError::Format {
                    path: escape(path).to_string(),
                    why: error.to_string(),
                });
            }
            Some(error) => unread.push(Unread::new(path, error.to_string())),
            None => {}
        }
        let Some(planned) = &entry.content.extract.planned else { continue };
        let folder = folder_of(path);
        for row in &planned.manifest.rows {
            let main = row
                .bytes
                .zip(row.sha256.clone())
                .map(|(bytes, sha256)| SidecarFile { bytes, sha256 });
            sums.extend(main.map(|sum| (format!("{folder}{}", row.path), sum)));
            sums.extend(
                row.stderr.clone().map(|sum| (format!("{folder}{}{STDERR}", row.path), sum)),
            );
        }
    }
    if sums.is_empty() {
        contents.unread.extend(unread);
        return Ok(());
    }
    let mut missing = sums.clone();
    for entry in &contents.entries {
        let path = entry.source.path();
        if let Some(sum) = missing.remove(path)
            && let Some(why) = difference(entry, &sum)
        {
            unread.push(Unread { is_cut: entry.length < sum.bytes, ..Unread::new(path, why) });
        }
    }
    let is_listed = |path: &str, all: &[Unread]| all.iter().any(|unread| unread.path == *path);
    for path in missing.into_keys().filter(|path| !is_listed(path, &contents.unread)) {
        unread.push(Unread::new(
            path,
            "listed in the manifest but missing: the bundle was cut off or altered",
        ));
    }
    contents.digest = Digest::of_entries(contents.entries.iter().map(|entry| {
        let path = entry.source.path();
        let sum = sums.get(path).filter(|sum| sum.bytes == entry.length && sum.sha256.len() == 64);
        (
            path,
            entry.length,
            sum.map_or(Checksum::Crc32(entry.crc32), |sum| Checksum::Sha256(&sum.sha256)),
        )
    }));
    contents.unread.extend(unread);
    contents.unread.stable_sort();
    Ok(())
}
