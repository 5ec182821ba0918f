//! Reads a bundle's manifest as evidence: which commands ran where and when, their outcome, and the
//! line that records each.

use super::{commands, log::When};
use crate::{
    bundle::{Lines, Manifest, ManifestError, Quote, Row, RowState, STDERR},
    text::Untrusted,
};

/// The maximum size of a manifest, in bytes. A row takes about 500 bytes.
const MAX_MANIFEST_BYTES: usize = 16 << 20;

/// A parsed manifest.
#[derive(Clone, Debug)]
pub struct ParsedManifest {
    /// The contents of the manifest.
    pub manifest: Manifest,
    /// The manifest's rows as rows of a command table: one for each output file and one for each
    /// stderr file.
    pub commands: Vec<commands::Row>,
}

/// Parses a file that is named like a manifest. Returns `None` if it is not an etcd-triage
/// manifest.
///
/// # Errors
/// Fails if the manifest is damaged or has a newer major format version.
pub fn read(lines: &mut Lines<'_>) -> Result<Option<ParsedManifest>, ManifestError> {
    let (mut text, mut quotes, mut head) = (String::new(), Vec::new(), None);
    while let Some(line) = lines.next_line() {
        head.get_or_insert_with(|| line.quote());
        if line.text().contains("\"path\":") {
            quotes.push(line.quote());
        }
        if text.len() + line.text().len() > MAX_MANIFEST_BYTES {
            return Err(ManifestError::Damaged {
                why: format!("it is longer than {MAX_MANIFEST_BYTES} bytes"),
            });
        }
        text.push_str(line.text());
        text.push('\n');
    }
    let (Some(manifest), Some(head)) = (Manifest::read(&text)?, head) else { return Ok(None) };
    // Each row has exactly one path, and reformatting the file keeps their order.
    let quote_of = |at: usize| quotes.get(at).unwrap_or(&head).clone();
    let mut commands = Vec::new();
    for (at, row) in manifest.rows.iter().enumerate() {
        commands.push(command(row, &row.path, quote_of(at)));
        if row.stderr.is_some() {
            commands.push(command(row, &format!("{}{STDERR}", row.path), quote_of(at)));
        }
    }
    Ok(Some(ParsedManifest { manifest, commands }))
}

fn command(row: &Row, file: &str, quote: Quote) -> commands::Row {
    let started = row.started.as_deref().and_then(|text| Some((When::read(text)?, text.into())));
    // A command that timed out or was killed has no exit code. Its output is incomplete too, so
    // treat it as failed.
    let failed = matches!(row.state, Some(RowState::TimedOut | RowState::Failed)).then_some(-1);
    let exit_code = row.exit_code.map(i64::from).or(failed);
    commands::Row {
        file: file.into(),
        command: Untrusted::from(row.command_line()),
        exit_code,
        started,
        took: row.ms.map(std::time::Duration::from_millis),
        quote,
    }
}
