//! Reads the error of a line with which a process may have ended.

use super::Mark;
use crate::{
    parse::log::{Body, Level, LogLine},
    text::Untrusted,
};

impl Mark {
    /// Whether the line itself shows that the process ended with it.
    pub fn is_fatal(&self) -> bool {
        LogLine::read(self.quote.excerpt().raw()).is_some_and(|line| {
            line.level > Some(Level::DPanic) || line.words().starts_with("panic: ")
        })
    }

    /// Returns the message and its error, without headers and other fields.
    pub fn error_text(&self) -> Option<Untrusted> {
        // etcd puts these before any error of a start, whatever it is about.
        const GENERAL: [&str; 3] = ["discovery failed", "listener failed", "failed to start etcd"];
        let line = LogLine::read(self.quote.excerpt().raw())?;
        let error = match &line.body {
            Body::Zap(zap) => zap.field("error"),
            Body::Text(_) => None,
        };
        let text = match error {
            Some(error) if GENERAL.contains(&line.words()) => error.into_owned(),
            Some(error) => format!("{}: {error}", line.words()),
            None => line.words().to_owned(),
        };
        Some(Untrusted::from(text.trim().trim_end_matches('.')))
    }
}
