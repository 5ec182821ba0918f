//! Fast paths for lines whose context or form shows that only one parser can accept them.

use std::ops::Range;

use super::{
    LeadingRows, LineContext, MAX_MISSED_LINES, Reader, Row, flags::keep_flags_again, row,
};
use crate::{
    bundle::{Block, Line},
    parse::repeated::Sample,
};

/// The amount consumed from a block.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Taken {
    /// The number of bytes, including newlines.
    pub bytes: usize,
    /// The number of lines.
    pub lines: u64,
}

/// The result of a fast path for one line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Quick {
    /// The line was understood.
    Known,
    /// The line was not understood.
    Unknown,
    /// The line is blank.
    Blank,
}

fn line_at<'b>(block: &Block<'b>, (number, place): &(u64, Range<usize>)) -> Option<Line<'b>> {
    Some(block.source.line(*number, block.text.get(place.clone())?))
}

impl Reader {
    /// Consumes the leading lines of a block that need no full parse.
    pub fn run(&mut self, block: &Block<'_>) -> Taken {
        self.to_scan.clear();
        match self.context {
            _ if self.is_full || !self.is_idle() => Taken::default(),
            _ if self.repeated.has_found_irrelevant(block.number + 1) => Taken::default(),
            LineContext { log: true, .. } => self.run_of_log(block),
            LineContext { metrics: true, .. } => self.run_of(block, Self::sample),
            // After its header, the `ps` parser must count all lines.
            LineContext { row: Some(last), .. } if self.passage.ps.header.is_none() => {
                self.run_of(block, |reader, line| {
                    reader.row(row(line.text()).filter(|next| next.is_like(last))?, line)
                })
            }
            _ => Taken::default(),
        }
    }

    /// Counts the line behind a run, if the run ended because no parser needs that line.
    pub fn passes_over(&mut self, line: Line<'_>) -> bool {
        let is_irrelevant = self.repeated.has_found_irrelevant(line.number());
        if is_irrelevant {
            self.count_irrelevant();
        }
        is_irrelevant
    }

    /// Whether a line is another program's record that no parser needs.
    pub(super) fn is_irrelevant(&mut self, line: Line<'_>) -> bool {
        self.has_fast_paths()
            && self.context.log
            && self.is_idle()
            && self.alerts.is_idle()
            && !line.text().contains('\r')
            && self.repeated.is_irrelevant_line(line.number(), line.text(), self.context.text)
    }

    /// Counts a record that no parser needs.
    pub fn count_irrelevant(&mut self) {
        self.tally(1, 1);
        self.extract.logbook.count_towards_check(1);
    }

    /// Whether the fast paths are enabled.
    pub fn has_fast_paths(&self) -> bool {
        !self.is_full
    }

    /// Whether the last line was a metric or its description.
    pub fn is_within_metrics(&self) -> bool {
        self.context.metrics && !self.context.log
    }

    /// Copies out the needed lines of a block. Call this before the next block.
    pub fn finish_block(&mut self, block: &Block<'_>) {
        self.repeated.finish_block(block, &mut self.extract.logbook);
    }

    /// Consumes the first part of a text if it has only metrics or only rows of kernel files, as
    /// most files of a bundle do. On `None`, discard this reader and start again with a new one.
    pub fn begin(&mut self, block: &Block<'_>) -> Option<Taken> {
        let is_metrics = block.text.starts_with("# ");
        let mut opening = LeadingRows::default();
        let taken = if is_metrics {
            self.run_of(block, Self::sample)
        } else {
            self.run_of(block, |reader, line| {
                let row = row(line.text()).filter(|row| opening.admits(*row, line.text()))?;
                reader.row(row, line)
            })
        };
        self.context = LineContext { metrics: is_metrics, ..LineContext::default() };
        (taken.bytes == block.text.len() && !self.is_full).then_some(taken)
    }

    /// Returns the numbers and byte ranges of the last run's lines that the heuristics scan even in
    /// a long text: the first of each kind, repeats of etcd's arguments, and lines whose shape was
    /// learned from a fully parsed unknown line.
    pub fn lines_to_scan(&self) -> &[(u64, Range<usize>)] {
        &self.to_scan
    }

    /// Returns the last line of each kind that was repeated in a run.
    pub fn lasts(&self) -> Vec<Sample<'_>> {
        self.repeated.lasts()
    }

    fn run_of_log(&mut self, block: &Block<'_>) -> Taken {
        let from = (self.span, self.args.as_deref());
        let (bytes, lines) =
            self.repeated.run(block, &mut self.extract.logbook, from, self.context.text);
        if lines == 0 {
            return Taken::default();
        }
        self.tally(lines, lines);
        self.to_scan = self.repeated.take_lines_to_scan();
        if let Some(last) = self.repeated.start().and_then(|place| line_at(block, &place)) {
            keep_flags_again(&mut self.passage.flags, last.quote());
        }
        Taken { bytes, lines }
    }

    /// Consumes lines while `take` accepts them. After a metrics line or a row, no other parser has
    /// anything open.
    fn run_of(
        &mut self,
        block: &Block<'_>,
        mut take: impl FnMut(&mut Self, Line<'_>) -> Option<Quick>,
    ) -> Taken {
        let (mut taken, mut known, mut blank) = (Taken::default(), 0, 0);
        for text in block.whole_lines() {
            let Some(quick) = take(self, block.source.line(block.number + taken.lines + 1, text))
            else {
                break;
            };
            known += u64::from(quick == Quick::Known);
            blank += u64::from(quick == Quick::Blank);
            taken = Taken { bytes: taken.bytes + text.len() + 1, lines: taken.lines + 1 };
        }
        self.tally(taken.lines - blank, known);
        taken
    }

    fn tally(&mut self, lines: u64, known: u64) {
        self.extract.lines += lines;
        self.extract.understood += known;
        self.passage.output_lines += lines;
    }

    fn sample(&mut self, line: Line<'_>) -> Option<Quick> {
        self.passage.metrics.plain_line(line).map(|()| Quick::Known)
    }

    fn row(&mut self, row: Row, line: Line<'_>) -> Option<Quick> {
        let is_known = match row {
            Row::Kernel => self.passage.kernel.line(line),
            Row::Limit => self.screens.limit(line),
            Row::Listing => self.passage.listing.line(line),
            Row::Blank => return Some(Quick::Blank),
            Row::Unused | Row::Mount | Row::Disk(_) => {
                self.extract.prose.pass(line);
                if self.extract.missed.len() < MAX_MISSED_LINES {
                    self.extract.missed.push(line.quote());
                }
                return Some(Quick::Unknown);
            }
        };
        is_known.then_some(Quick::Known)
    }
}
