//! `inspect --figures`: prints all that is kept of etcd's own files.

use std::io::{self, Write};

use crate::{
    bundle::{Contents, Input, Limits, Lines, OpenError, Unread},
    parse::figures::are_figures,
    text::{Untrusted, escape},
};

/// Maximum number of bytes that are printed of one file's figures. The readers write at most half
/// of it, but a text can pose as figures.
const MAX_PRINTED_BYTES: usize = 2 << 20;

/// The lines of one file's figures; none for any other entry.
type FigureLines = Vec<Untrusted>;

/// The figures in one input.
pub(super) struct InputFigures {
    name: String,
    /// The path and the figures of each file.
    files: Vec<(String, FigureLines)>,
    /// The notes on entries and archives that were not read to their end.
    cuts: Vec<Unread>,
}

impl InputFigures {
    /// Reads an input.
    ///
    /// # Errors
    /// When the input cannot be opened at all.
    pub(super) fn read(input: &Input, limits: &Limits) -> Result<Self, OpenError> {
        let mut contents = input.read_at_once(limits, &figure_lines)?;
        let nested = std::mem::take(&mut contents.nested);
        let mut all = Self { name: input.name(), files: Vec::new(), cuts: Vec::new() };
        all.add(contents);
        for mut archive in nested {
            archive.contents.prefix_with_archive(&archive.path);
            all.add(archive.contents);
        }
        Ok(all)
    }

    fn add(&mut self, contents: Contents<FigureLines>) {
        let files = contents.entries.into_iter().filter(|entry| !entry.content.is_empty());
        self.files.extend(files.map(|entry| (entry.source.path().to_owned(), entry.content)));
        self.cuts.extend(contents.unread.into_iter().filter(|note| note.is_cut));
    }

    /// Prints each line behind its path and number, as a report cites it.
    fn print(&self, out: &mut dyn Write) -> io::Result<()> {
        for (path, lines) in &self.files {
            for (line, number) in lines.iter().zip(1_u64..) {
                writeln!(out, "{}:{number}: {}", escape(path), line.escaped())?;
            }
        }
        if self.files.is_empty() {
            writeln!(out, "no database, WAL file or .snap file was found")?;
        }
        for note in &self.cuts {
            let separator = if note.path.is_empty() { "" } else { ": " };
            writeln!(out, "not read: {}{separator}{}", note.path.escaped(), note.why)?;
        }
        Ok(())
    }
}

fn figure_lines(lines: &mut Lines<'_>) -> FigureLines {
    let (mut kept, mut bytes) = (Vec::new(), 0);
    if are_figures(lines) {
        while let Some(line) = lines.next_line().filter(|_| bytes < MAX_PRINTED_BYTES) {
            bytes += line.text().len() + size_of::<Untrusted>();
            kept.push(line.text().into());
        }
    }
    kept
}

/// Prints the figures of each input, below its name if there are several.
pub(super) fn print_all(inputs: &[InputFigures], out: &mut dyn Write) -> io::Result<()> {
    for (at, input) in inputs.iter().enumerate() {
        if inputs.len() > 1 {
            writeln!(out, "{}{}", if at > 0 { "\n" } else { "" }, input.name)?;
        }
        input.print(out)?;
    }
    Ok(())
}
