//! Redacts and cuts the lines of an excerpt, in this order: half a secret is not recognized.

use super::ExcerptLimits;
use crate::redact::Redactor;

/// Trims the lines of one file, since a private key goes on in the next line of its own file.
#[derive(Default)]
pub(super) struct Trimmer {
    redactor: Option<Redactor>,
    line_chars: usize,
}

impl Trimmer {
    pub(super) fn new(limits: ExcerptLimits) -> Self {
        let redactor = limits.is_redacted.then(|| Redactor::new(&[]));
        Self { redactor, line_chars: limits.line_chars }
    }

    /// Forgets the earlier lines, because the next one does not follow them.
    pub(super) fn restart(&mut self) {
        self.redactor.iter_mut().for_each(Redactor::start_file);
    }

    pub(super) fn line(&mut self, text: &str) -> String {
        let clean = self.redactor.as_mut().and_then(|redactor| redacted(text, redactor));
        let text = clean.as_deref().unwrap_or(text);
        match text.char_indices().nth(self.line_chars).and_then(|(at, _)| text.get(..at)) {
            Some(beginning) => format!("{beginning}…"),
            None => text.to_owned(),
        }
    }
}

/// A key's name alone is kept, as in quotes, because it tells which client sent a slow request.
fn redacted(text: &str, redactor: &mut Redactor) -> Option<String> {
    let clean = redactor.line(text.as_bytes());
    let has_only_key_names = redactor.take_counts().into_keys().eq(["key name"]);
    (!has_only_key_names).then(|| String::from_utf8_lossy(&clean).into_owned())
}
