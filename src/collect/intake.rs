//! Imports a bundle written by the script, here or on another node. Its content is untrusted, so it
//! goes through the same redaction and size limits as locally collected evidence.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
};

use super::{
    FILES, Runner,
    plan::file_name,
    process::Sink,
    record::{Keep, Recorded, Recorder},
    redact_text,
};
use crate::bundle::{
    Input, Limits, Lines, MANIFEST, Manifest, Row, RowState, STDERR, SidecarFile, UnreadKind,
};

/// The maximum number of rows in an imported bundle. The largest plan has about two hundred, and
/// 14 days of recordings add about 370 for each node.
const MAX_ROWS: usize = 6_000;

/// The maximum size of a file, equal to the plan's limit for a log.
const MAX_FILE_BYTES: u64 = 25 << 20;

/// The maximum length of one string in the manifest.
const MAX_STRING_BYTES: usize = 4_096;

/// The number of path components below a node's folder, as in `etcdctl/member-list.json`.
const PATH_DEPTH: usize = 2;

/// The largest number of components for figures, as in `files/member/snap/db.figures`.
const MAX_FIGURES_DEPTH: usize = 4;

/// The number of components for captures, as in `history/captures/TIME.txt`.
const CAPTURE_DEPTH: usize = 3;

/// The folder of a bundle that contains the folders of the nodes.
const NODES: &str = "nodes/";

/// The error for an archive of several bundles. The first alone could pass for a healthy cluster.
const SEVERAL_BUNDLES: &str = "it holds several bundles: unpack it, and run collect --from on each \
    folder. With --redact, give all the same --map";

/// An imported bundle.
#[derive(Debug, Default)]
pub(super) struct ImportedBundle {
    /// The redacted manifest. Its rows describe the files as written to the spool.
    pub manifest: Manifest,
    /// The reason why the bundle is incomplete, if it is.
    pub broken: Option<String>,
}

/// Imports a bundle into the spool. `rename` maps a node's name in the bundle to its folder name.
///
/// # Errors
/// The inner error explains why the input is not a bundle. The outer error is a failure to write
/// the output.
pub(super) fn import_bundle(
    input: &Input,
    max_bytes: u64,
    runner: &Runner<'_>,
    rename: &dyn Fn(&str) -> String,
) -> io::Result<Result<ImportedBundle, String>> {
    // Nested archives are not opened: their files could pass for rows of the bundle.
    let limits = Limits {
        entries: 2 * MAX_ROWS,
        path_bytes: 512,
        total_bytes: max_bytes,
        layers: 0,
        sha256: true,
        ..Limits::default()
    };
    let mut intake = Intake {
        runner,
        rename,
        manifest: None,
        manifest_error: None,
        written: BTreeMap::new(),
        write_error: None,
    };
    let read = input.read(&limits, &mut |lines| intake.entry(lines));
    if let Some(error) = intake.write_error {
        return Err(error);
    }
    let contents = match read {
        Ok(contents) => contents,
        Err(error) => return Ok(Err(error.to_string())),
    };
    let Some(mut manifest) = intake.manifest else {
        return Ok(Err(intake.manifest_error.unwrap_or_else(|| {
            "it has no manifest: it is not a bundle, or its beginning is missing".to_owned()
        })));
    };
    let paths = contents.entries.iter().map(|entry| entry.source.path());
    if paths.filter(|path| is_manifest(path)).collect::<BTreeSet<_>>().len() > 1 {
        return Ok(Err(SEVERAL_BUNDLES.to_owned()));
    }
    let sums: BTreeMap<String, String> = contents
        .entries
        .iter()
        .filter_map(|entry| {
            Some((spool_path_of(entry.source.path(), rename)?, entry.sha256.clone()?))
        })
        .collect();
    let cut = contents.unread.iter().find(|unread| unread.kind == UnreadKind::CutOff);
    let broken = cut.map(|unread| unread.why.clone());
    for row in &mut manifest.rows {
        update_row(row, &mut intake.written, &sums, broken.is_some());
    }
    Ok(Ok(ImportedBundle { manifest, broken }))
}

struct Intake<'a, 'r> {
    runner: &'a Runner<'r>,
    rename: &'a dyn Fn(&str) -> String,
    manifest: Option<Manifest>,
    manifest_error: Option<String>,
    written: BTreeMap<String, (Recorded, BTreeMap<String, u64>)>,
    write_error: Option<io::Error>,
}

impl Intake<'_, '_> {
    fn entry(&mut self, lines: &mut Lines<'_>) {
        if self.write_error.is_some() {
            return;
        }
        let path = lines.source().path().to_owned();
        if is_manifest(&path) {
            if self.manifest.is_none() {
                self.read_manifest(lines);
            }
            return;
        }
        // The manifest comes first. Files that it does not list are ignored.
        let (Some(place), Some(manifest)) = (spool_path_of(&path, self.rename), &self.manifest)
        else {
            return;
        };
        let body = place.strip_suffix(STDERR).unwrap_or(&place);
        if self.written.contains_key(&place) || !manifest.rows.iter().any(|row| row.path == body) {
            return;
        }
        match self.record(&place, lines) {
            Ok(recorded) => drop(self.written.insert(place, recorded)),
            Err(error) => self.write_error = Some(error),
        }
    }

    fn record(
        &self,
        place: &str,
        lines: &mut Lines<'_>,
    ) -> io::Result<(Recorded, BTreeMap<String, u64>)> {
        let file = self.runner.spool.prepare_path(place)?;
        let mut out = Recorder::new(file, Keep::Head(MAX_FILE_BYTES), self.runner.redactor, None);
        while let Some(line) = lines.next_line() {
            out.take(line.text().as_bytes())?;
            out.take(b"\n")?;
            if out.is_full() {
                break;
            }
        }
        let recorded = out.finish()?;
        let counts = self.runner.redactor.borrow_mut().take_counts();
        Ok((recorded, counts.into_iter().map(|(kind, count)| (kind.to_owned(), count)).collect()))
    }

    fn read_manifest(&mut self, lines: &mut Lines<'_>) {
        let mut text = String::new();
        while let Some(line) = lines.next_line() {
            text.push_str(line.text());
            text.push('\n');
            if text.len() > MAX_ROWS * MAX_STRING_BYTES {
                break;
            }
        }
        match Manifest::read(&text) {
            Ok(Some(manifest)) => self.manifest = Some(self.cleaned(manifest)),
            Ok(None) => {
                self.manifest_error =
                    Some("its manifest does not describe an etcd-triage bundle".to_owned())
            }
            Err(error) => self.manifest_error = Some(format!("its manifest {error}")),
        }
    }

    /// Redacts the manifest and limits its size. Drops rows with an invalid or duplicate path.
    fn cleaned(&self, mut manifest: Manifest) -> Manifest {
        let word = |text: &str| {
            let end = (0..=MAX_STRING_BYTES.min(text.len()))
                .rev()
                .find(|at| text.is_char_boundary(*at))
                .unwrap_or_default();
            redact_text(self.runner.redactor, text.get(..end).unwrap_or_default())
        };
        let words = |all: &[String]| all.iter().map(|text| word(text)).collect::<Vec<_>>();
        let (mut rows, mut places) = (Vec::new(), BTreeSet::new());
        for row in manifest.rows.into_iter().take(MAX_ROWS) {
            let path = spool_path_of(&row.path, self.rename);
            let Some(path) = path.or_else(|| path_of_ssh_row(&row, self.rename)) else { continue };
            if !places.insert(path.clone()) {
                continue;
            }
            rows.push(Row {
                path,
                kind: file_name(&row.kind),
                argv: words(&row.argv),
                env: row.env.iter().map(|(name, value)| (word(name), word(value))).collect(),
                reads: words(&row.reads),
                why: row.why.as_deref().map(word),
                started: row.started.as_deref().map(word),
                truncated: row.truncated.as_deref().map(word),
                redactions: BTreeMap::new(),
                ..row
            });
        }
        manifest.rows = rows;
        manifest.found =
            words(manifest.found.get(..MAX_ROWS.min(manifest.found.len())).unwrap_or_default());
        (manifest.host, manifest.started) = (word(&manifest.host), word(&manifest.started));
        (manifest.tool.name, manifest.tool.version) =
            (word(&manifest.tool.name), word(&manifest.tool.version));
        manifest
    }
}

/// Whether an entry is a manifest at the top of the input, or in a folder there.
fn is_manifest(path: &str) -> bool {
    path.split_once('/').map_or(path, |(_, below)| below) == MANIFEST
}

/// Returns the spool path of an entry: its node's folder followed by the sanitized path components.
fn spool_path_of(path: &str, rename: &dyn Fn(&str) -> String) -> Option<String> {
    let at = path
        .find(NODES)
        .filter(|at| *at == 0 || path.get(..*at).is_some_and(|top| top.ends_with('/')))?;
    let mut parts = path.get(at + NODES.len()..)?.split('/');
    let node = rename(parts.next()?);
    let rest: Vec<String> = parts.map(file_name).collect();
    let max_depth = match rest.first().map(String::as_str) {
        Some(FILES) => MAX_FIGURES_DEPTH,
        Some("history") => CAPTURE_DEPTH,
        _ => PATH_DEPTH,
    };
    let is_plain =
        (PATH_DEPTH..=max_depth).contains(&rest.len()) && path.len() < 400 && !node.is_empty();
    is_plain.then(|| format!("{NODES}{node}/{}", rest.join("/")))
}

/// Returns the path of a row that records an attempt to reach a host. It has no file.
fn path_of_ssh_row(row: &Row, rename: &dyn Fn(&str) -> String) -> Option<String> {
    let node = row.path.strip_prefix(NODES)?.strip_suffix("/ssh")?;
    (row.kind == "ssh").then(|| format!("{NODES}{}/ssh", rename(node)))
}

/// Updates the size, checksum and state of a row to match the files that were written.
fn update_row(
    row: &mut Row,
    written: &mut BTreeMap<String, (Recorded, BTreeMap<String, u64>)>,
    sums: &BTreeMap<String, String>,
    is_cut: bool,
) {
    let stderr_path = format!("{}{STDERR}", row.path);
    row.stderr =
        written.remove(&stderr_path).filter(|(out, _)| out.bytes > 0).map(|(out, counts)| {
            row.redactions.extend(counts);
            SidecarFile { bytes: out.bytes, sha256: out.sha256 }
        });
    let was_there = row.bytes.take().is_some_and(|bytes| bytes > 0);
    let listed_sha256 = row.sha256.take();
    match written.remove(&row.path).filter(|(out, _)| out.bytes > 0) {
        Some((out, counts)) => {
            let checksum_differs =
                listed_sha256.is_some_and(|was| sums.get(&row.path).is_some_and(|sum| *sum != was));
            row.redactions.extend(counts);
            row.bytes = Some(out.bytes);
            row.sha256 = Some(out.sha256);
            let not_whole = checksum_differs.then(|| {
                "it differs from the original: it arrived damaged or incomplete".to_owned()
            });
            let cut = not_whole.or(out.truncated);
            if cut.is_some() && row.state == Some(RowState::Collected) {
                row.state = Some(RowState::Truncated);
            }
            row.truncated = cut.or(row.truncated.take());
        }
        None if was_there => {
            let why = if is_cut {
                "the bundle is cut off before this file"
            } else {
                "it is not in the bundle"
            };
            (row.state, row.why, row.truncated) =
                (Some(RowState::Failed), Some(why.to_owned()), None);
        }
        None => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_path_is_sanitized_or_rejected() {
        let place = |path: &str| spool_path_of(path, &|node| file_name(node));
        assert_eq!(
            place("top/nodes/db-1/etcdctl/a.json").as_deref(),
            Some("nodes/db-1/etcdctl/a.json")
        );
        assert_eq!(place("nodes/db 1/host/a\u{1b}[1m").as_deref(), Some("nodes/db_1/host/a__1m"));
        for path in [
            "manifest.json",
            "nodes/db-1/a",
            "nodes/db-1/a/b/c",
            "other/db-1/a/b",
            "xnodes/db-1/a/b",
        ] {
            assert_eq!(place(path), None, "{path}");
        }
    }
}
