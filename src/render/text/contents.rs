//! Prints what fills the databases.

use std::io::{self, Write};

use super::{FAINT, Page};
use crate::render::{
    contents::{Contents, Table},
    table::{self, Cell},
};

/// Maximum number of prefixes on the first page and in the full report, and of keys in the latter.
const MAX_FIRST_PREFIXES: usize = 3;
const MAX_PREFIXES: usize = 20;
const MAX_KEYS: usize = 5;

/// The share of the database that a further prefix needs for a row on the first page.
const MIN_FIRST_SHARE: f64 = 0.01;

impl Page<'_> {
    /// Writes the sentence and the largest prefixes of one database, for the first page.
    pub(super) fn main_database(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(contents) = self.answer.main_database() else { return Ok(()) };
        self.title(out, self.words.contents.title)?;
        match self.answer.contents_note() {
            Some(note) => {
                writeln!(out)?;
                self.item(out, "", &note.says)?;
            }
            None if contents.row.space.is_none() => {
                writeln!(out)?;
                self.item(out, "  ", &contents.caption())?;
            }
            None => {}
        }
        let rows = contents.prefixes_from(MIN_FIRST_SHARE).clamp(1, MAX_FIRST_PREFIXES);
        self.contents_table(out, &contents.prefixes(rows))
    }

    /// Writes the tables of all databases, and the cure for the first. Its sentence is a note.
    pub(super) fn databases(&self, out: &mut dyn Write) -> io::Result<()> {
        for (at, contents) in self.answer.databases().iter().enumerate() {
            if at == 0 {
                self.title(out, self.words.contents.title)?;
            }
            self.database(out, contents)?;
            let steps = self.answer.contents_steps();
            if at == 0 && !steps.is_empty() {
                self.subtitle(out, self.words.contents.steps)?;
                steps.iter().zip(1..).try_for_each(|(step, n)| self.step(out, n, step))?;
            }
        }
        Ok(())
    }

    fn database(&self, out: &mut dyn Write, contents: &Contents<'_>) -> io::Result<()> {
        writeln!(out)?;
        self.item(out, "  ", &contents.caption())?;
        let mut lines = contents.parts_line().into_iter().chain(contents.remarks());
        lines.try_for_each(|line| self.item(out, "  ", &line))?;
        self.contents_table(out, &contents.prefixes(MAX_PREFIXES))?;
        let keys = contents.rewritten_keys(MAX_KEYS);
        if !keys.rows.is_empty() {
            self.subtitle(out, self.words.contents.keys)?;
        }
        self.contents_table(out, &keys)
    }

    fn contents_table(&self, out: &mut dyn Write, of: &Table) -> io::Result<()> {
        if of.rows.is_empty() {
            return Ok(());
        }
        let head = of.head.iter().map(|name| Cell::styled(name, FAINT)).collect();
        let cells = |row: &Vec<String>| row.iter().map(|cell| Cell::from(cell.as_str())).collect();
        let rows: Vec<Vec<Cell>> = std::iter::once(head).chain(of.rows.iter().map(cells)).collect();
        writeln!(out)?;
        table::write(out, "  ", self.width, &rows)
    }
}
