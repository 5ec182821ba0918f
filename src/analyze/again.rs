//! Reads the inputs a second time. The first reading learns an entry's cited path only at its end;
//! this one knows it from the first line on.

use std::collections::BTreeMap;

use super::{EntryRow, Evidence};
use crate::bundle::{Contents, Input, Limits, Lines, OpenError};

/// Inputs that have been read once.
#[derive(Clone, Copy, Debug)]
pub struct SecondReading<'a> {
    /// The inputs, in the order of the first reading.
    pub inputs: &'a [Input],
    /// The limits of the first reading. Standard input needs their [`Limits::stdin`].
    pub limits: &'a Limits,
    /// The result of the first reading.
    pub evidence: &'a Evidence,
}

impl<'a> SecondReading<'a> {
    /// Calls `each` with the lines of every text, and with its row unless the first reading left it
    /// out. Returns the contents of each input.
    pub(super) fn read<T: Send>(
        &self,
        each: impl Fn(&mut Lines<'_>, Option<&'a EntryRow>) -> T + Sync,
    ) -> Result<Vec<Contents<T>>, OpenError> {
        let rows = self.evidence.entries.iter();
        let rows: BTreeMap<(usize, String), &'a EntryRow> =
            rows.map(|row| ((self.position_in(row.path()).0, row.route()), row)).collect();
        let read = |(at, input): (usize, &Input)| {
            if let (Input::Stdin, Some(failure)) = (input, self.limits.stdin.failure()) {
                let why = format!(
                    "it must be read twice, but {failure}: save it as a file, or set TMPDIR to a \
                     folder with room"
                );
                return Err(OpenError::Path { path: input.name(), why });
            }
            input.read_at_once(self.limits, &|lines| {
                let row = rows.get(&(at, lines.source().route())).copied();
                each(lines, row)
            })
        };
        self.inputs.iter().enumerate().map(read).collect()
    }

    /// Splits a cited path into its input and the path below that.
    pub(super) fn split<'p>(&self, path: &'p str) -> (Option<&'a Input>, &'p str) {
        let (position, below) = self.position_in(path);
        (self.inputs.get(position), below)
    }

    /// With several inputs, a path begins with the number of its input.
    fn position_in<'p>(&self, path: &'p str) -> (usize, &'p str) {
        let numbered = path.split_once('/').and_then(|(number, below)| {
            let at = number.parse::<usize>().ok()?.checked_sub(1)?;
            Some((*self.evidence.positions.get(at)?, below))
        });
        numbered.unwrap_or((0, path))
    }
}
