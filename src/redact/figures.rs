//! Redacts the figures of etcd's own files, string by string. In a whole line, a prefix could be
//! shortened like a key, or be taken for the name of a secret that follows it.

use std::{borrow::Cow, path::Path};

use super::{Redactor, detect_secret, json_strings};

/// The fields whose strings the readers make themselves: fixed words, ids, digests and versions.
const FIXED_FIELDS: &str = "figure kind sha256 unread action alarm packed id member cluster voters \
    learners removed blocks cluster_version storage_version";

/// The meaning of a string that came from one of etcd's files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Field {
    /// The first part of keys.
    Prefix,
    /// A manager of Kubernetes objects.
    Writer,
    /// The name of a member.
    Name,
    /// Any other text, such as a URL.
    Text,
}

impl Field {
    /// Returns the meaning of a field's string, or `None` if it must stay as it is.
    fn of(name: &str, text: &str) -> Option<Self> {
        let is_word = text.bytes().all(|b| b.is_ascii_alphanumeric() || b".-".contains(&b));
        match name {
            _ if is_word && FIXED_FIELDS.split(' ').any(|fixed| fixed == name) => None,
            _ if name.ends_with("prefix") => Some(Self::Prefix),
            _ if name.ends_with("writer") => Some(Self::Writer),
            "name" => Some(Self::Name),
            _ => Some(Self::Text),
        }
    }

    /// Returns the parts of a string that are redacted and checked one by one.
    fn parts(self, text: &str) -> Vec<&str> {
        if self == Self::Prefix { text.split('/').collect() } else { vec![text] }
    }
}

/// Whether a file of a bundle holds figures.
pub(crate) fn is_figures_file(path: impl AsRef<Path>) -> bool {
    path.as_ref().extension().is_some_and(|extension| extension == "figures")
}

/// Calls `with` on each string that came from one of etcd's files, and replaces it with the result.
/// All other bytes are kept. Returns `None` if the line is no figure.
pub(super) fn replace_strings(
    line: &[u8],
    mut with: impl FnMut(Field, &str) -> String,
) -> Option<Cow<'_, [u8]>> {
    let json = std::str::from_utf8(line).ok().filter(|it| it.starts_with("{\"figure\":\""))?;
    let out = json_strings::replace(json, |name, text| Some(with(Field::of(name, text)?, text)))?;
    Some(if out.as_bytes() == line { Cow::Borrowed(line) } else { Cow::Owned(out.into_bytes()) })
}

impl Redactor {
    /// Redacts a line of figures. A string that still seems to hold a secret is removed whole,
    /// because a member whose figures were withheld would seem to have lost the file.
    pub fn figure<'a>(&mut self, line: &'a [u8]) -> Cow<'a, [u8]> {
        let redacted = replace_strings(line, |field, text| {
            let parts: Vec<String> = field.parts(text).iter().map(|it| self.string(it)).collect();
            parts.join("/")
        });
        redacted.unwrap_or_else(|| self.line(line))
    }

    /// Redacts a string on its own, and removes it whole if it still seems to hold a secret.
    pub(super) fn string(&mut self, text: &str) -> String {
        let clean = String::from_utf8_lossy(&self.line(text.as_bytes())).into_owned();
        self.start_file();
        if detect_secret(clean.as_bytes()).is_none() {
            return clean;
        }
        *self.counts.entry("token").or_default() += 1;
        "[token removed]".to_owned()
    }
}

/// Returns the name of the first detector that finds a secret in a line of figures.
pub fn detect_secret_in_figure(line: &[u8]) -> Option<&'static str> {
    let mut found = None;
    let checked = replace_strings(line, |field, text| {
        let in_text = || field.parts(text).iter().find_map(|part| detect_secret(part.as_bytes()));
        found = found.or_else(in_text);
        text.to_owned()
    });
    if checked.is_some() { found } else { detect_secret(line) }
}
