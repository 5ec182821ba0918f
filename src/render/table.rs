//! Borderless tables, laid out by `comfy-table`. Columns fit their content and wrap if the table is
//! too wide.

use std::io::{self, Write};

use anstyle::{AnsiColor, Color as Colour, Effects, Style};
use comfy_table::{Attribute, Cell as Laid, Color, ContentArrangement, Table, presets::NOTHING};
use unicode_width::UnicodeWidthStr;

use super::wrap;
use crate::text::escape;

/// The number of spaces between columns.
const GAP: u16 = 2;

/// Maximum display width of a cell's text, before wrapping. Without it, a name of a megabyte would
/// ruin the table.
const MAX_CELL_WIDTH: usize = 240;

/// The text of a table cell and its style.
#[derive(Clone, Debug, Default)]
pub struct Cell {
    text: String,
    style: Style,
}

impl Cell {
    /// Creates a styled cell. Characters that could control a terminal are escaped.
    pub fn styled(text: &str, style: Style) -> Self {
        Self { text: wrap::cut(&escape(text).to_string(), MAX_CELL_WIDTH), style }
    }

    /// Whether the cell has no text.
    pub(super) fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    fn to_comfy_cell(&self) -> Laid {
        let effects = self.style.get_effects();
        let mut cell = Laid::new(&self.text);
        if effects.contains(Effects::BOLD) {
            cell = cell.add_attribute(Attribute::Bold);
        }
        if effects.contains(Effects::DIMMED) {
            cell = cell.add_attribute(Attribute::Dim);
        }
        match self.style.get_fg_color() {
            Some(Colour::Ansi(AnsiColor::Red)) => cell.fg(Color::DarkRed),
            Some(Colour::Ansi(AnsiColor::Green)) => cell.fg(Color::DarkGreen),
            _ => cell,
        }
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        Self::styled(text, Style::new())
    }
}

/// Writes rows as a table that fits in `width` columns.
///
/// # Errors
/// When the output cannot be written.
pub fn write(
    out: &mut dyn Write,
    indent: &str,
    width: usize,
    rows: &[Vec<Cell>],
) -> io::Result<()> {
    if rows.is_empty() {
        return Ok(());
    }
    let mut table = Table::new();
    table
        .load_style(NOTHING)
        .set_content_arrangement(ContentArrangement::Dynamic)
        .enforce_styling()
        .style_text_only();
    // The gap after the last column is trimmed, so it does not count towards the width.
    let room = width.saturating_sub(indent.len()) + usize::from(GAP);
    table.set_width(u16::try_from(room).unwrap_or(u16::MAX));
    table.add_rows(rows.iter().map(|row| row.iter().map(Cell::to_comfy_cell).collect::<Vec<_>>()));
    table.column_iter_mut().for_each(|column| {
        column.set_padding((0, GAP));
    });
    table.lines().try_for_each(|line| writeln!(out, "{}", format!("{indent}{line}").trim_end()))
}

/// Returns the width of the table if nothing is wrapped.
pub fn natural_width(rows: &[Vec<Cell>]) -> usize {
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let widest = |column: usize| {
        rows.iter()
            .filter_map(|row| row.get(column))
            .map(|cell| cell.text.width())
            .max()
            .unwrap_or(0)
    };
    (0..columns).map(widest).sum::<usize>() + usize::from(GAP) * columns.saturating_sub(1)
}

/// Returns the rows without the columns in which every cell is empty.
pub(super) fn without_empty_columns(rows: &[Vec<Cell>]) -> Vec<Vec<Cell>> {
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let has_content =
        |at: &usize| rows.iter().any(|row| row.get(*at).is_some_and(|cell| !cell.is_empty()));
    let kept: Vec<usize> = (0..columns).filter(has_content).collect();
    rows.iter().map(|row| kept.iter().filter_map(|at| row.get(*at).cloned()).collect()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(width: usize, rows: &[&[&str]]) -> Vec<String> {
        let rows: Vec<Vec<Cell>> =
            rows.iter().map(|row| row.iter().map(|text| Cell::from(*text)).collect()).collect();
        let mut out = Vec::new();
        write(&mut out, "  ", width, &rows).unwrap();
        String::from_utf8(out).unwrap().lines().map(str::to_owned).collect()
    }

    #[test]
    fn columns_are_aligned_and_wide_characters_count_twice() {
        assert_eq!(
            shown(80, &[&["member", "health"], &["数据库一号", "healthy"], &["db-1", ""]]),
            ["  member      health", "  数据库一号  healthy", "  db-1"]
        );
    }

    #[test]
    fn a_table_that_is_too_wide_is_wrapped_and_long_words_are_broken() {
        let lines = shown(30, &[&["db-1", "may be 10.0.0.1, 10.0.0.2, 10.0.0.3"]]);
        assert!(lines.len() == 2 && lines.iter().all(|line| line.width() <= 30), "{lines:?}");
        let lines = shown(40, &[&[&"x".repeat(100_000), "healthy"]]);
        assert!(lines.iter().all(|line| line.width() <= 40) && lines.len() < 12, "{lines:?}");
        assert!(lines[0].ends_with("  healthy"), "{lines:?}");
    }

    #[test]
    fn the_natural_width_is_that_of_the_widest_cells_and_the_gaps_between_them() {
        let rows =
            [vec![Cell::from("member"), Cell::from("healthy")], vec![Cell::from("数据库一号")]];
        assert_eq!(natural_width(&rows), 10 + 2 + 7);
        assert_eq!(natural_width(&[]), 0);
    }

    #[test]
    fn a_cell_breaks_neither_its_row_nor_the_terminal() {
        assert_eq!(shown(80, &[&["a\nb", "c\u{1b}[2J"]]), ["  a\\nb  c\\u{1b}[2J"]);
    }
}
