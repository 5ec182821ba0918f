//! Prepares a collection for sharing: removes the files that the operator drops, masks names, and
//! withholds files that still contain a secret.

mod preview;
mod pseudonyms;

use std::{
    io,
    ops::ControlFlow,
    path::{Path, PathBuf},
};

pub use preview::{Choice, PreviewFile};
use pseudonyms::{mask, mask_text, masks};

use super::{
    Event, FILES, Job, Target,
    spool::{self, Spool, write_atomically},
};
use crate::{
    bundle::{DROPPED, Manifest, Row, RowState, STDERR},
    redact::{Content, Masks, detect_secret},
};

/// The folder for the figures of a member's files, below that of its node.
const MEMBER_FILES: &str = "/files/member/";

/// The options for dropping files and masking names.
#[derive(Clone, Debug, Default)]
pub struct Sharing {
    /// The pseudonyms for names and addresses known in advance, or `None` to mask nothing.
    pub masks: Option<Masks>,
    /// The values of `--redact` that `masks` applies.
    pub redact: Vec<String>,
    /// The path of the pseudonym map. By default it is written next to the archive.
    pub map: Option<PathBuf>,
    /// Patterns of paths to leave out; `*` matches anything.
    pub drop: Vec<String>,
    /// Whether to show a preview before the archive is written.
    pub preview: bool,
}

/// The final names of the archive, and the pseudonyms used in it.
pub(super) struct Shared {
    pub target: Target,
    /// The top folder in the archive.
    pub top: String,
    pub map: Option<PathBuf>,
    pub masks: Option<Masks>,
}

/// Drops, scans and masks the collected files. Fails if the output cannot be written or the
/// operator cancels the preview.
pub(super) fn share(
    job: &Job,
    spool: &Spool,
    manifest: &mut Manifest,
    watch: &mut dyn FnMut(Event<'_>),
) -> io::Result<Shared> {
    for row in &mut manifest.rows {
        let files = [row.path.clone(), stderr_path(&row.path)];
        for path in files
            .iter()
            .filter(|path| job.sharing.drop.iter().any(|pattern| matches_path(pattern, path)))
        {
            withhold(spool, row, path, DROPPED)?;
        }
    }
    // Pseudonyms would break a secret into parts that the scan does not recognise.
    scan(spool, manifest)?;
    let masks = masks(job, spool, manifest)?;
    let mut target = job.target.clone();
    let mut top = target.name.clone();
    if let Some(masks) = &masks {
        mask(masks, spool, manifest)?;
        manifest.redacted.retain(|kind| !job.sharing.redact.contains(kind));
        manifest.redacted.extend_from_slice(&job.sharing.redact);
        // A file name that the operator chose is kept. A name derived from the host name is masked.
        let host = super::plan::file_name(&job.host);
        let made =
            target.name.strip_prefix(spool::PREFIX).and_then(|rest| rest.strip_prefix(&*host));
        top = match made {
            Some(rest) => format!("{}{}{rest}", spool::PREFIX, masks.host(&host)),
            None => mask_text(masks, &top),
        };
        if made.is_some() {
            target = Target::with_unused_name(&target.folder, &top, target.form);
            top.clone_from(&target.name);
        }
    }
    withhold_partial_members(spool, manifest)?;
    if job.sharing.preview {
        preview::preview(spool, manifest, watch)?;
    }
    let map = masks.as_ref().map(|masks| write_map(job, spool, &target, masks)).transpose()?;
    Ok(Shared { target, top, map, masks })
}

/// Returns the files of a row: its output and its standard error.
pub(super) fn files(row: &Row) -> Vec<String> {
    let output = row.bytes.map(|_| row.path.clone());
    output.into_iter().chain(row.stderr.as_ref().map(|_| stderr_path(&row.path))).collect()
}

fn stderr_path(path: &str) -> String {
    format!("{path}{STDERR}")
}

/// Calls `with` on each string of the manifest that may contain site data, and replaces the string
/// if it returns one.
fn replace_texts(manifest: &mut Manifest, mut with: impl FnMut(&str) -> Option<String>) {
    let found = manifest.found.iter_mut();
    let rows = manifest.rows.iter_mut().flat_map(|row| {
        let words = row.argv.iter_mut().chain(row.env.values_mut()).chain(row.reads.iter_mut());
        words.chain(row.why.iter_mut()).chain(row.truncated.iter_mut())
    });
    for text in found.chain(rows) {
        if let Some(other) = with(text) {
            *text = other;
        }
    }
}

/// Scans all files to be shared and withholds those that contain a secret.
fn scan(spool: &Spool, manifest: &mut Manifest) -> io::Result<()> {
    for row in &mut manifest.rows {
        for path in files(row) {
            let (mut number, mut found) = (0_u64, None);
            let content = Content::of(&path);
            spool.lines(&path, |line| {
                number += 1;
                found = content.detect_secret(line);
                if found.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })?;
            if let Some(detector) = found {
                withhold(
                    spool,
                    row,
                    &path,
                    &format!("a secret was recognised in line {number}: {detector}"),
                )?;
            }
        }
    }
    replace_texts(manifest, |text| {
        detect_secret(text.as_bytes()).map(|detector| format!("[withheld: {detector}]"))
    });
    Ok(())
}

/// Splits the path of a row for one of a member's files into the node's folder and the file.
fn split_member_file(row: &Row) -> Option<(&str, &str)> {
    row.path.split_once(MEMBER_FILES).filter(|_| row.kind == FILES)
}

/// Withholds all figures of a member if some are withheld. The analysis would take the others for
/// a data directory that has lost files.
fn withhold_partial_members(spool: &Spool, manifest: &mut Manifest) -> io::Result<()> {
    let node = |row: &Row| split_member_file(row).map(|(node, _)| node.to_owned());
    let withheld = manifest.rows.iter().filter(|row| row.state == Some(RowState::Withheld));
    let nodes: Vec<String> = withheld.filter_map(node).collect();
    for row in &mut manifest.rows {
        if node(row).is_some_and(|node| nodes.contains(&node)) {
            let path = row.path.clone();
            withhold(spool, row, &path, "left out with another file of this member")?;
        }
    }
    Ok(())
}

/// Removes a file from the collection and records the reason in its row. Removing the standard
/// error file keeps the output.
fn withhold(spool: &Spool, row: &mut Row, path: &str, why: &str) -> io::Result<()> {
    let is_output = path == row.path;
    if is_output && row.bytes.take().is_some() {
        spool.remove(path)?;
        (row.sha256, row.truncated) = (None, None);
        (row.state, row.why) = (Some(RowState::Withheld), Some(why.to_owned()));
    } else if !is_output && row.stderr.take().is_some() {
        spool.remove(path)?;
        // The row's reason quotes the start of the standard error, so replace it.
        row.why = Some(format!("{STDERR} withheld: {why}"));
        if row.bytes.is_none() {
            row.state = Some(RowState::Withheld);
        }
    }
    Ok(())
}

/// Writes the pseudonym map to the requested path, or next to the archive.
fn write_map(job: &Job, spool: &Spool, target: &Target, masks: &Masks) -> io::Result<PathBuf> {
    let default_map_path = || target.folder.join(format!("{}.map.json", target.name));
    let path = job.sharing.map.clone().unwrap_or_else(default_map_path);
    // Only the archive's folder is known to be open to the caller of sudo.
    let recipient = spool.recipient.filter(|_| job.sharing.map.is_none());
    write_atomically(&path, &masks.to_text()?, recipient)?;
    Ok(path)
}

/// Whether a pattern matches a bundle path: in full, relative to its node's folder, or by file
/// name.
fn matches_path(pattern: &str, path: &str) -> bool {
    let below = path.splitn(3, '/').nth(2).unwrap_or(path);
    let last = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
    [path, below, &last].iter().any(|path| matches_glob(pattern.as_bytes(), path.as_bytes()))
}

/// Whether `text` matches a pattern in which `*` matches anything and `?` one byte.
fn matches_glob(pattern: &[u8], text: &[u8]) -> bool {
    // `star` is the backtracking point: on a mismatch, the last `*` consumes one more byte.
    let (mut p, mut t, mut star) = (0, 0, None);
    while t < text.len() {
        match pattern.get(p) {
            Some(b'*') => (star, p) = (Some((p + 1, t)), p + 1),
            Some(sign) if *sign == b'?' || Some(sign) == text.get(t) => (p, t) = (p + 1, t + 1),
            _ => match star {
                Some((after, taken)) => (star, p, t) = (Some((after, taken + 1)), after, taken + 1),
                None => return false,
            },
        }
    }
    pattern.get(p..).unwrap_or_default().iter().all(|sign| *sign == b'*')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_a_full_path_a_relative_path_or_a_file_name() {
        let path = "nodes/db-1/journal/etcd.log";
        for pattern in
            ["journal/etcd.log", "etcd.log", "journal/*", "*.log", path, "nodes/*", "e?cd.l*g"]
        {
            assert!(matches_path(pattern, path), "{pattern}");
        }
        for pattern in ["etcd", "journal", "", "*.logs", "host/*", "etcd.log.stderr"] {
            assert!(!matches_path(pattern, path), "{pattern}");
        }
    }
}
