//! Prints the timeline and the measurements, which only the full report shows.

use std::io::{self, Write};

use super::{FAINT, Page, scale};
use crate::{
    diagnosis::{Measurement, Tail, Within},
    render::{
        story::{self, Footer, NextCommand},
        table::{self, Cell},
        units::{bucket, seconds, tail_cell},
    },
};

/// Minimum terminal width for the column with a histogram's shares.
const MIN_COLUMNS_FOR_SHARES: usize = 120;

impl Page<'_> {
    pub(super) fn timeline(&self, out: &mut dyn Write) -> io::Result<()> {
        let (story, paths) = (&self.diagnosis.story, &self.diagnosis.input.short_paths);
        if story.rows.is_empty() {
            return Ok(());
        }
        let next = NextCommand {
            purpose: self.words.story_page.next_timeline,
            command: story::happened::COMMAND.to_owned(),
        };
        writeln!(out)?;
        story::text::write(
            story,
            paths,
            &Footer { next: vec![next], ..Footer::default() },
            self.words,
            self.width,
            out,
        )
    }

    pub(super) fn measurements(&self, out: &mut dyn Write) -> io::Result<()> {
        let words = &self.words.text;
        if self.diagnosis.measurements.is_empty() {
            return Ok(());
        }
        self.title(out, words.measurements)?;
        let row = |measured: &Measurement| {
            // Each share is one word, so that a narrow column breaks between them.
            let share =
                |w: &Within| format!("≤{}:{}/{}", seconds(w.le).replace(' ', ""), w.n, w.of);
            let within: Vec<String> = measured.within.iter().map(share).collect();
            [
                measured
                    .member
                    .as_ref()
                    .map_or_else(|| "-".to_owned(), |key| key.escaped().to_string()),
                scale::lookup_text(words.metrics, measured.name).to_owned(),
                scale::lookup_text(words.windows, measured.window).to_owned(),
                measured.count.to_string(),
                measured.p50.map_or_else(|| "-".to_owned(), bucket),
                measured.p99.map_or_else(
                    || "-".to_owned(),
                    |p99| tail_cell(Tail::of(measured.count, p99), words),
                ),
                within.join(" "),
            ]
            .iter()
            .map(|cell| Cell::from(cell.as_str()))
            .collect()
        };
        self.table(out, &words.measurement_columns, self.diagnosis.measurements.iter().map(row))
    }

    fn table(
        &self,
        out: &mut dyn Write,
        head: &[&str],
        rows: impl Iterator<Item = Vec<Cell>>,
    ) -> io::Result<()> {
        let head = head.iter().map(|name| Cell::styled(name, FAINT)).collect();
        let mut rows: Vec<Vec<Cell>> = std::iter::once(head).chain(rows).collect();
        if self.width < MIN_COLUMNS_FOR_SHARES {
            // Drop the last column, which is the widest and least informative.
            rows.iter_mut().for_each(|row| drop(row.pop()));
        }
        table::write(out, "  ", self.width, &rows)
    }
}
