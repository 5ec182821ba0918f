//! Holds the latest of many lines, without allocating for each.

use std::sync::Arc;

use super::{Line, Source};

/// The room that a buffer keeps behind a shorter line. Most log lines are shorter than this.
const SPARE_BYTES: usize = 1024;

/// A copy of a line that is often replaced.
#[derive(Debug, Default)]
pub(crate) struct LineBuffer {
    source: Option<Source>,
    /// The position, the start and the end.
    numbers: [u64; 3],
    /// The text to parse, followed by the text in the file if that differs.
    texts: String,
    raw_from: Option<usize>,
}

impl LineBuffer {
    /// The size of the held line.
    pub(crate) fn bytes(&self) -> usize {
        self.texts.len()
    }

    /// Replaces the held line.
    pub(crate) fn set(&mut self, line: Line<'_>) {
        if self.source.as_ref().is_none_or(|own| !Arc::ptr_eq(&own.path, &line.source.path)) {
            self.source = Some(line.source.clone());
        }
        self.numbers = [line.position, line.start, line.end];
        self.raw_from = line.raw.map(|_| line.text.len());
        self.texts.clear();
        self.texts.push_str(line.text);
        if let Some(raw) = line.raw {
            self.texts.push_str(raw);
        }
        self.texts.shrink_to(self.texts.len() + SPARE_BYTES);
    }

    /// Borrows the held line, if there is one.
    pub(crate) fn line(&self) -> Option<Line<'_>> {
        let [position, start, end] = self.numbers;
        let (text, raw) = self.texts.split_at_checked(self.raw_from.unwrap_or(self.texts.len()))?;
        let raw = self.raw_from.map(|_| raw);
        Some(Line { source: self.source.as_ref()?, position, start, end, text, raw })
    }
}
