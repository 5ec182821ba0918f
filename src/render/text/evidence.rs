//! Prints the evidence table of the first page.

use std::io::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::{FAINT, HEAD, Page};
use crate::{
    render::{
        evidence_title::evidence_title,
        fsync,
        lines::{Line, MAX_EVIDENCE_LINES},
        table::{self, Cell},
        wrap,
    },
    sort::StableSort,
};

/// Minimum width of an evidence line's text, however narrow the terminal is.
const MIN_FACT_COLUMNS: usize = 16;

impl Page<'_> {
    /// Writes the evidence section, with at most `max_lines` output lines per entry.
    pub(super) fn evidence(
        &self,
        out: &mut dyn Write,
        lines: &[Line],
        max_lines: usize,
    ) -> io::Result<()> {
        let words = &self.words.text;
        let source = evidence_title(self.diagnosis, words);
        if source == words.evidence && lines.is_empty() {
            return Ok(());
        }
        writeln!(out)?;
        self.highlighted(out, words.evidence, HEAD, &source)?;
        self.facts(out, lines, max_lines)?;
        self.tolerated_fsyncs(out)
    }

    /// Writes why a healthy report accepts fsyncs that are slower than recommended.
    pub(super) fn tolerated_fsyncs(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(why) = fsync::why_tolerated(self.diagnosis, &self.answer, &self.words.text) else {
            return Ok(());
        };
        writeln!(out)?;
        self.item(out, "", &why)
    }

    /// Writes the table of evidence lines, without its title.
    pub(super) fn facts(
        &self,
        out: &mut dyn Write,
        lines: &[Line],
        max_lines: usize,
    ) -> io::Result<()> {
        if lines.is_empty() {
            return Ok(());
        }
        writeln!(out)?;
        let width = |of: fn(&Line) -> &String| {
            lines.iter().map(|line| of(line).width() + 2).max().unwrap_or(0)
        };
        let room = self
            .width
            .saturating_sub(2 + width(|line| &line.member) + width(|line| &line.place))
            .max(MIN_FACT_COLUMNS);
        // Prefer messages over raw data, and lines that fit over truncated ones.
        let rank = |line: &Line| {
            (
                line.fact.starts_with('{') || line.fact.contains(" | "),
                line.fact.width() > room * max_lines,
            )
        };
        let mut order: Vec<usize> = (0..lines.len()).collect();
        order.stable_sort_by_key(|at| lines.get(*at).map(rank));
        order.truncate(MAX_EVIDENCE_LINES);
        order.sort_unstable();
        let rows_of = |line: &Line| {
            let tail = if line.tail.width() + MIN_FACT_COLUMNS > room { "" } else { &line.tail };
            let mut facts = wrap::quoted(&format!("{}{tail}", line.fact), room);
            if facts.len() > max_lines {
                facts = wrap::quoted(&line.fact, room);
                let rest = facts.split_off(max_lines.saturating_sub(1).min(facts.len())).join(" ");
                facts.push(last_row(&rest, tail, room));
            }
            let row = |(at, fact): (usize, String)| match at {
                0 => vec![
                    Cell::from(line.member.as_str()),
                    Cell::from(fact.as_str()),
                    Cell::styled(&line.place, FAINT),
                ],
                _ => vec![Cell::default(), Cell::from(fact.as_str()), Cell::default()],
            };
            facts.into_iter().enumerate().map(row).collect::<Vec<_>>()
        };
        let rows: Vec<Vec<Cell>> =
            order.iter().filter_map(|at| lines.get(*at)).flat_map(rows_of).collect();
        table::write(out, "  ", self.width, &table::without_empty_columns(&rows))
    }
}

/// Truncates the rest of a line to one row. The count of repetitions gives way to the reason of an
/// error, which decides the diagnosis.
fn last_row(rest: &str, tail: &str, room: usize) -> String {
    let with_tail = wrap::cut_keeping_reason(rest, room.saturating_sub(tail.width()));
    let alone = wrap::cut_keeping_reason(rest, room);
    let loses_reason = wrap::reason(rest)
        .is_some_and(|reason| alone.contains(reason) && !with_tail.contains(reason));
    if loses_reason { alone } else { format!("{with_tail}{tail}") }
}

#[test]
fn the_reason_of_an_error_is_kept_before_the_count() {
    let line =
        "rejected connection on peer endpoint: x509: certificate signed by unknown authority";
    let tail = " (900 times, also on db-2)";
    assert_eq!(
        last_row(line, tail, 62),
        "rejected connection… certificate signed by unknown authority"
    );
    assert!(last_row(line, tail, 90).ends_with(&format!("unknown authority{tail}")));
}
