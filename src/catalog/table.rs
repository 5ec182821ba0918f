//! Parses table files, which are rows with named columns. Errors include the file and line.

use std::fmt;

/// An error in a table, with its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableError {
    /// The file.
    pub file: String,
    /// The line number, starting at 1.
    pub line: usize,
    /// The error message.
    pub what: String,
}

impl fmt::Display for TableError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.what)
    }
}

impl std::error::Error for TableError {}

/// A location in a table file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place<'t> {
    pub(crate) file: &'t str,
    pub(crate) line: usize,
}

impl Place<'_> {
    pub(crate) fn mistake(self, what: impl Into<String>) -> TableError {
        TableError { file: self.file.to_owned(), line: self.line, what: what.into() }
    }
}

/// A row of a tab-separated table. The table's first line names the columns.
pub(crate) struct Row<'t> {
    pub(crate) place: Place<'t>,
    columns: &'t [&'t str],
    cells: Vec<&'t str>,
}

impl<'t> Row<'t> {
    /// Returns a cell, or an empty string if the table has no such column.
    pub(crate) fn get(&self, column: &str) -> &'t str {
        let at = self.columns.iter().position(|name| *name == column);
        at.and_then(|at| self.cells.get(at)).copied().unwrap_or_default()
    }
}

/// The names of the columns.
pub(crate) fn columns(text: &str) -> Vec<&str> {
    let head = text.lines().find(|line| is_row(line)).unwrap_or_default();
    head.split('\t').map(str::trim).collect()
}

/// Whether a line is neither blank nor a comment.
pub(crate) fn is_row(line: &str) -> bool {
    !line.trim().is_empty() && !line.starts_with('#')
}

/// Returns the rows below the header, skipping blank lines and `#` comments.
pub(crate) fn rows<'t>(
    file: &'t str,
    text: &'t str,
    columns: &'t [&'t str],
) -> impl Iterator<Item = Result<Row<'t>, TableError>> {
    let lines = (1..).zip(text.lines()).filter(|(_, line)| is_row(line)).skip(1);
    lines.map(move |(line, text)| {
        let (place, cells) = (Place { file, line }, text.split('\t').collect::<Vec<_>>());
        if cells.len() > columns.len() {
            return Err(place.mistake(format!(
                "{} cells, and there are {} columns",
                cells.len(),
                columns.len()
            )));
        }
        Ok(Row { place, columns, cells })
    })
}
