//! Removes secrets from the lines that a page copies. A page is passed on, and only the logs that
//! `collect` wrote have been redacted before.

use std::collections::BTreeMap;

use crate::{diagnosis::excerpts::Excerpts, redact::Redactor, text::Untrusted};

/// Redacts each line that holds a secret or a stored value.
pub(super) fn remove(excerpts: &mut Excerpts) {
    for context in &mut excerpts.contexts {
        let mut redactor = Redactor::new(&[]);
        context.lines.iter_mut().for_each(|line| redact(&mut line.text, &mut redactor));
    }
    for window in &mut excerpts.windows {
        // A private key goes on in the next line of its own file.
        let mut redactors = BTreeMap::new();
        for line in &mut window.lines {
            let redactor = redactors.entry(line.path.clone()).or_insert_with(|| Redactor::new(&[]));
            redact(&mut line.text, redactor);
        }
    }
}

/// A key's name alone is kept, as in quotes, because it tells which client sent a slow request.
fn redact(text: &mut Untrusted, redactor: &mut Redactor) {
    let redacted = String::from_utf8_lossy(&redactor.line(text.raw().as_bytes())).into_owned();
    let has_only_key_names = redactor.take_counts().into_keys().eq(["key name"]);
    if !has_only_key_names {
        *text = redacted.into();
    }
}
