//! Prints the member table.

use std::io::{self, Write};

use anstyle::Style;

use super::{BAD, FAINT, HEAD, Page};
use crate::{
    render::{
        table::{self, Cell},
        who::{Row, Who},
    },
    text::escape,
};

impl Page<'_> {
    pub(super) fn members(&self, out: &mut dyn Write) -> io::Result<()> {
        let who = Who::of(self.diagnosis, &self.words.text, self.is_verbose).within(self.width.saturating_sub(2));
        if who.rows.is_empty() {
            return Ok(());
        }
        writeln!(out, "\n{HEAD}{}{HEAD:#}\n", escape(&who.title))?;
        let state = who.state();
        let style = |at: usize, row: &Row| if row.is_ill && state == Some(at) { BAD } else { Style::new() };
        let row = |row: &Row| (0..).zip(&row.cells).map(|(at, cell)| Cell::styled(cell, style(at, row))).collect();
        let head = who.head.iter().map(|name| Cell::styled(name, FAINT)).collect();
        let rows: Vec<Vec<Cell>> = std::iter::once(head).chain(who.rows.iter().map(row)).collect();
        table::write(out, "  ", self.width, &rows)?;
        if !who.notes.is_empty() {
            writeln!(out)?;
        }
        who.notes.iter().try_for_each(|note| self.item(out, "", note))
    }
}
