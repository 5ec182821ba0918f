//! Prints the recorded history in the full report: each pattern with its times and evidence, and
//! the sources with their gaps.

use std::io::{self, Write};

use super::Page;
use crate::render::history::{episode_times, pattern_sentence, source_lines};

impl Page<'_> {
    pub(super) fn history(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(history) = &self.diagnosis.history else { return Ok(()) };
        self.title(out, self.words.history.title)?;
        for pattern in &history.patterns {
            writeln!(out)?;
            self.item(out, "  ", &pattern_sentence(pattern, self.words))?;
            let (title, times) = episode_times(pattern, self.words);
            if !times.is_empty() {
                self.item(out, "    ", &title)?;
            }
            times.iter().try_for_each(|time| self.item(out, "      ", time))?;
            self.quotes(out, "    ", &pattern.evidence, usize::MAX)?;
        }
        if !history.sources.is_empty() {
            self.subtitle(out, self.words.history.sources)?;
        }
        for source in &history.sources {
            let (line, gaps) = source_lines(source, self.words);
            self.item(out, "    ", &line)?;
            gaps.iter().try_for_each(|gap| self.item(out, "      ", gap))?;
        }
        Ok(())
    }
}
