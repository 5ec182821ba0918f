//! Reads the error of a line with which a process may have ended.

use super::Mark;
use crate::{
    parse::log::{Body, Level, LogLine, container_runtime::cri},
    text::Untrusted,
};

impl Mark {
    /// Parses the quote again. A line inside other JSON, as in Docker's files, gives nothing.
    fn parsed(&self) -> Option<LogLine<'_>> {
        let text = self.quote.excerpt().raw();
        let line = LogLine::read(cri(text).map_or(text, |(_, _, inner, _)| inner))?;
        (!line.words().contains("{\"")).then_some(line)
    }

    /// Whether the line is unknown, has no level, and has the form of Go's errors: `package: text`.
    pub fn is_bare_error(&self) -> bool {
        self.parsed().is_some_and(|line| {
            let has_package = line.words().split(' ').next().is_some_and(|it| it.ends_with(':'));
            line.level.is_none() && has_package && line.message().is_none()
        })
    }

    /// Whether the line itself shows that the process ended with it.
    pub fn is_fatal(&self) -> bool {
        self.parsed().is_some_and(|line| {
            line.level > Some(Level::DPanic) || line.words().starts_with("panic: ")
        })
    }

    /// Returns the message and its error, without headers and other fields.
    pub fn error_text(&self) -> Option<Untrusted> {
        // etcd puts these before any error of a start, whatever it is about.
        const GENERAL: [&str; 3] = ["discovery failed", "listener failed", "failed to start etcd"];
        let line = self.parsed()?;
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
