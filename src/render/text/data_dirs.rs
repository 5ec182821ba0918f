//! Prints the table of the members' files.

use std::io::{self, Write};

use anstyle::Style;

use super::{BAD, FAINT, Page};
use crate::render::{
    data_dirs::DataDirTable,
    table::{self, Cell},
};

impl Page<'_> {
    pub(super) fn data_dirs(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(dirs) = DataDirTable::of(self.diagnosis, self.words) else { return Ok(()) };
        self.title(out, self.words.recovery.title)?;
        writeln!(out)?;
        let row = |(cells, is_damaged): &(Vec<String>, bool)| {
            let style = |at| if *is_damaged && at == cells.len() { BAD } else { Style::new() };
            (1..).zip(cells).map(|(at, cell)| Cell::styled(cell, style(at))).collect()
        };
        let head = dirs.head.iter().map(|name| Cell::styled(name, FAINT)).collect();
        let rows: Vec<Vec<Cell>> = std::iter::once(head).chain(dirs.rows.iter().map(row)).collect();
        table::write(out, "  ", self.width, &rows)?;
        if !dirs.notes.is_empty() {
            writeln!(out)?;
        }
        dirs.notes.iter().try_for_each(|note| self.item(out, "", note))
    }
}
