//! Redacts recordings. Rows of numbers stay as they are, and the other lines are redacted string by
//! string: in a whole line, a program named `passwd` would be taken for the name of a secret.

use std::{borrow::Cow, path::Path};

use super::{Redactor, detect_secret, json_strings};

/// The words before the JSON of a line.
const JSON_PREFIXES: [&str; 3] = ["use ", "note ", "etcd-triage recording "];

/// Whether a file of a bundle is a recording.
pub(crate) fn is_recording_file(path: impl AsRef<Path>) -> bool {
    path.as_ref().extension().is_some_and(|extension| extension == "recording")
}

/// Whether a line is a row, which has only numbers.
pub(super) fn is_row(line: &[u8]) -> bool {
    matches!(line, [b'=' | b'+', b' ', ..])
        && line
            .iter()
            .all(|byte| matches!(byte, b'0'..=b'9' | b' ' | b'-' | b'?' | b';' | b'+' | b'='))
}

/// Calls `with` on the name and the text of each string of a line, and replaces the text with the
/// result. Returns `None` if the line is neither a row nor a whole line with JSON.
pub(super) fn replace_strings(
    line: &[u8],
    mut with: impl FnMut(&str, &str) -> String,
) -> Option<Cow<'_, [u8]>> {
    if is_row(line) {
        return Some(Cow::Borrowed(line));
    }
    let text = std::str::from_utf8(line).ok()?;
    let prefix = JSON_PREFIXES.into_iter().find(|prefix| text.starts_with(prefix))?;
    let json = text.strip_prefix(prefix).filter(|json| json.starts_with('{'))?;
    let new = json_strings::replace(json, |name, text| Some(with(name, text)))?;
    Some(if new == json { Cow::Borrowed(line) } else { Cow::Owned([prefix, &new].concat().into()) })
}

impl Redactor {
    /// Redacts a line of a recording.
    pub fn recording<'a>(&mut self, line: &'a [u8]) -> Cow<'a, [u8]> {
        replace_strings(line, |_, text| self.string(text)).unwrap_or_else(|| {
            let clean = self.line(line);
            self.start_file();
            clean
        })
    }
}

/// Returns the name of the first detector that finds a secret in a line of a recording.
pub fn detect_secret_in_recording(line: &[u8]) -> Option<&'static str> {
    let mut found = None;
    let checked = replace_strings(line, |_, text| {
        found = found.or_else(|| detect_secret(text.as_bytes()));
        text.to_owned()
    });
    if checked.is_some() { found } else { detect_secret(line) }
}
