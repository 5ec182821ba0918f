//! Parses `host/client-errors.txt`: `2026-01-02T03:04:05+0000 db-1 app.service: timed out`.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    bundle::Line,
    catalog::{application_errors::entry, messages::Reason},
    parse::{log::LogLine, logbook::Mark},
    text::Untrusted,
};

/// The end of the file's path in a bundle.
pub const FILE: &str = "/host/client-errors.txt";

/// Maximum number of pairs of unit and error that are kept.
const MAX_ERRORS: usize = 256;

/// Maximum number of times that are kept of each.
const MAX_TIMES: usize = 5;

/// One error of one service.
#[derive(Clone, Debug)]
pub struct ApplicationError {
    /// The service's unit.
    pub unit: Untrusted,
    /// The error, in the words of the catalogue.
    pub text: &'static str,
    /// The reason, if the error shows one.
    pub reason: Option<Reason>,
    /// The port that all its lines name, if that is not etcd's usual one.
    pub port: Option<u16>,
    /// The last seconds since 1970 in which it was logged.
    pub seconds: BTreeSet<i64>,
    /// The last line.
    pub last: Mark,
}

/// The errors of one host's services.
#[derive(Clone, Debug, Default)]
pub struct ApplicationErrors(BTreeMap<(Untrusted, &'static str), ApplicationError>);

impl ApplicationErrors {
    /// Reads a line. Returns `None` if it was not kept.
    pub fn line(&mut self, line: Line<'_>) -> Option<()> {
        let (header, words) = line.text().split_once(": ")?;
        let (words, port) = words.split_once(", port ").unwrap_or((words, ""));
        let (text, reason) = entry(words)?;
        let unit = Untrusted::from(header.rsplit(' ').next()?);
        let last = Mark::new(line, LogLine::read(line.text())?.stamp.as_ref());
        let second = last.when?.instant()?.as_second();
        let key = (unit.clone(), text);
        if self.0.len() >= MAX_ERRORS && !self.0.contains_key(&key) {
            return None;
        }
        let is_constant = |port: &u16| self.0.get(&key).is_none_or(|it| it.port == Some(*port));
        let port = port.parse::<u16>().ok().filter(is_constant);
        let mut seconds = self.0.remove(&key).map(|known| known.seconds).unwrap_or_default();
        seconds.insert(second);
        if seconds.len() > MAX_TIMES {
            seconds.pop_first();
        }
        self.0.insert(key, ApplicationError { unit, text, reason, port, seconds, last });
        Some(())
    }

    /// Yields the errors by unit.
    pub fn all(&self) -> impl Iterator<Item = &ApplicationError> {
        self.0.values()
    }
}
