//! Lists the files for the operator before they are packed, and drops those that are chosen.

use std::{collections::BTreeMap, io};

use super::{stderr_path, withhold, withhold_partial_members};
use crate::{
    bundle::{DROPPED, MANIFEST, Manifest, Row, RowState},
    collect::{Event, spool::Spool},
};

/// A file in the preview, either shared or withheld.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PreviewFile {
    /// The path in the archive.
    pub path: String,
    /// The size, or `None` if the file is withheld.
    pub bytes: Option<u64>,
    /// The number of redactions and pseudonyms, by kind.
    pub redactions: BTreeMap<String, u64>,
    /// The reason why the file is withheld.
    pub why: Option<String>,
}

/// The operator's response to the preview.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Choice {
    /// Write the archive as shown.
    #[default]
    Seal,
    /// Drop the files with these zero-based indexes and show the preview again.
    Drop(Vec<usize>),
    /// Write no archive.
    Cancel,
}

/// Shows the preview repeatedly until the operator has nothing more to drop.
pub(super) fn preview(
    spool: &Spool,
    manifest: &mut Manifest,
    watch: &mut dyn FnMut(Event<'_>),
) -> io::Result<()> {
    loop {
        let shown = preview_files(manifest)?;
        let mut choice = Choice::default();
        watch(Event::Preview(&shown, &mut choice));
        let numbers = match choice {
            Choice::Seal => return Ok(()),
            Choice::Cancel => {
                return Err(io::Error::new(io::ErrorKind::Interrupted, "nothing was shared"));
            }
            Choice::Drop(numbers) => numbers,
        };
        for path in numbers.iter().filter_map(|number| shown.get(*number)).map(|file| &file.path) {
            let is_row_of_file =
                |row: &&mut Row| row.path == *path || stderr_path(&row.path) == *path;
            if let Some(row) = manifest.rows.iter_mut().find(is_row_of_file) {
                withhold(spool, row, path, DROPPED)?;
            }
        }
        withhold_partial_members(spool, manifest)?;
    }
}

fn preview_files(manifest: &Manifest) -> io::Result<Vec<PreviewFile>> {
    let text = manifest.to_text()?;
    let mut all = vec![PreviewFile {
        path: MANIFEST.to_owned(),
        bytes: Some(text.len() as u64),
        redactions: BTreeMap::new(),
        why: None,
    }];
    for row in &manifest.rows {
        let is_withheld = row.state == Some(RowState::Withheld);
        if row.bytes.is_some() || is_withheld {
            let why = row.why.clone().filter(|_| is_withheld);
            all.push(PreviewFile {
                path: row.path.clone(),
                bytes: row.bytes,
                redactions: row.redactions.clone(),
                why,
            });
        }
        if let Some(stderr) = &row.stderr {
            let path = stderr_path(&row.path);
            all.push(PreviewFile {
                path,
                bytes: Some(stderr.bytes),
                redactions: BTreeMap::new(),
                why: None,
            });
        }
    }
    Ok(all)
}
