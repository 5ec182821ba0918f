//! Replaces the names in the files, paths and manifest of a collection.

use std::{collections::BTreeMap, io, ops::ControlFlow};

use super::{MEMBER_FILES, files, replace_texts, split_member_file, stderr_path};
use crate::{
    bundle::{Manifest, Row, SidecarFile},
    collect::{Job, plan::file_name, spool::Spool},
    redact::{Content, Masks},
    sort::StableSort,
};

/// The folder for the files about the past, below that of their node.
const HISTORY: &str = "/history/";

/// Learns all names before any is replaced, because a name recognised late may also occur in
/// earlier files.
pub(super) fn masks(job: &Job, spool: &Spool, manifest: &Manifest) -> io::Result<Option<Masks>> {
    let Some(mut masks) = job.sharing.masks.clone() else { return Ok(None) };
    masks.learn_host(&job.host);
    masks.learn_host(&manifest.host);
    manifest.rows.iter().for_each(|row| masks.learn(row.path.as_bytes()));
    for row in manifest.rows.iter().filter(|row| row.kind == "journal") {
        row.argv
            .iter()
            .skip_while(|word| *word != "-u")
            .skip(1)
            .take(1)
            .for_each(|unit| masks.keep_unit(unit));
    }
    replace_texts(&mut manifest.clone(), |text| {
        masks.learn(text.as_bytes());
        None
    });
    masks.learn(job.target.name.as_bytes());
    masks.learn(manifest.host.as_bytes());
    let ssh = manifest.rows.iter().filter(|row| row.kind == "ssh").flat_map(|row| &row.argv);
    ssh.filter_map(|word| word.rsplit_once('@')).for_each(|(user, _)| masks.learn_login(user));
    // Logs come last, because a long one may fill the map.
    let mut paths: Vec<String> = manifest.rows.iter().flat_map(files).collect();
    paths.stable_sort_by_key(|path| path.ends_with(".log"));
    for path in paths {
        let content = Content::of(&path);
        spool.lines(&path, |line| {
            masks.learn_in(content, line);
            ControlFlow::Continue(())
        })?;
    }
    masks.assign_pseudonyms();
    Ok(Some(masks))
}

pub(super) fn mask_text(masks: &Masks, text: &str) -> String {
    String::from_utf8_lossy(&masks.mask(text.as_bytes(), &mut BTreeMap::new())).into_owned()
}

/// Masks an ssh argument like `USER@HOST`.
fn destination(masks: &Masks, word: &str) -> String {
    let host = |name: &str| masks.known_host(name).unwrap_or_else(|| name.to_owned());
    match word.rsplit_once('@') {
        Some((user, name)) => format!("{}@{}", masks.login(user), host(name)),
        None => host(word),
    }
}

/// Masks a row's path. A file that is named after a URL gets the name of the masked URL, because
/// an IPv6 address is not recognised with underscores for its colons.
fn masked_path(masks: &Masks, row: &Row) -> String {
    // The names of etcd's own files and of those about the past tell their purpose, whatever a host
    // is called.
    if let Some((node, name)) = split_member_file(row) {
        return format!("{}{MEMBER_FILES}{}", mask_text(masks, node), masks.file_name(name));
    }
    if let Some((node, name)) = row.path.rsplit_once(HISTORY).filter(|_| row.kind == "history") {
        return format!("{}{HISTORY}{}", mask_text(masks, node), masks.file_name(name));
    }
    let by_url = |word: &String| {
        let (_, rest) = word.split_once("://[")?;
        let address = format!("[{}", rest.split('/').next()?);
        let (before, after) = row.path.split_once(&file_name(&address))?;
        let name = file_name(&mask_text(masks, &address));
        Some(format!("{}{name}{after}", mask_text(masks, before)))
    };
    row.argv.iter().find_map(by_url).unwrap_or_else(|| mask_text(masks, &row.path))
}

/// Replaces names in each file and in the manifest.
pub(super) fn mask(masks: &Masks, spool: &Spool, manifest: &mut Manifest) -> io::Result<()> {
    manifest.host = masks.host(&manifest.host);
    let paths: Vec<String> = manifest.rows.iter().map(|row| masked_path(masks, row)).collect();
    for row in manifest.rows.iter_mut().filter(|row| row.kind == "ssh") {
        row.argv.iter_mut().for_each(|word| *word = destination(masks, word));
    }
    replace_texts(manifest, |text| Some(mask_text(masks, text)));
    for (row, to) in manifest.rows.iter_mut().zip(paths) {
        let from = std::mem::replace(&mut row.path, to);
        let counts = &mut row.redactions;
        if row.bytes.is_some() {
            let content = Content::of(&from);
            let (bytes, sha256) =
                spool.rewrite(&from, &row.path, |line| masks.mask_in(content, line, counts))?;
            (row.bytes, row.sha256) = (Some(bytes), Some(sha256));
        }
        if row.stderr.is_some() {
            let (bytes, sha256) =
                spool.rewrite(&stderr_path(&from), &stderr_path(&row.path), |line| {
                    masks.mask(line, counts)
                })?;
            row.stderr = Some(SidecarFile { bytes, sha256 });
        }
    }
    Ok(())
}
