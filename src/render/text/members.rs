//! Prints the member table.

use std::io::{self, Write};

use anstyle::Style;

use super::{BAD, FAINT, HEAD, Page};
use crate::{
    render::{
        member_table::{MemberTable, Row},
        table::{self, Cell},
    },
    text::escape,
};

impl Page<'_> {
    pub(super) fn members(&self, out: &mut dyn Write) -> io::Result<()> {
        let members = MemberTable::of(self.diagnosis, &self.words.text, self.is_verbose)
            .fit_to(self.width.saturating_sub(2));
        if members.rows.is_empty() {
            return Ok(());
        }
        writeln!(out, "\n{HEAD}{}{HEAD:#}\n", escape(&members.title))?;
        let state = members.state_column();
        let style = |at: usize, row: &Row| {
            if row.is_unhealthy && state == Some(at) { BAD } else { Style::new() }
        };
        let row = |row: &Row| {
            (0..).zip(&row.cells).map(|(at, cell)| Cell::styled(cell, style(at, row))).collect()
        };
        let head = members.head.iter().map(|name| Cell::styled(name, FAINT)).collect();
        let rows: Vec<Vec<Cell>> =
            std::iter::once(head).chain(members.rows.iter().map(row)).collect();
        table::write(out, "  ", self.width, &rows)?;
        if !members.notes.is_empty() {
            writeln!(out)?;
        }
        members.notes.iter().try_for_each(|note| self.item(out, "", note))
    }
}
