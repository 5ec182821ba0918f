//! Copies the lines around citations out of a file.

use std::{collections::BTreeMap, fmt::Write, ops::RangeInclusive};

use jiff::Timestamp;

use super::{CitedPlace, ExcerptLimits, trimmer::Trimmer};
use crate::{
    analyze::EntryRow,
    bundle::{Line, Lines},
    diagnosis::excerpts::{Context, NumberedLine},
    parse::{kinds::EntryKind, series::HistoryKind},
    recording::{
        Signal,
        format::{Reader, Record},
    },
};

/// Maximum size of the lines that are copied from one file, with their bookkeeping.
const MAX_BYTES: usize = 4 << 20;

/// The ways in which a file names its columns.
#[derive(Default)]
enum Table {
    #[default]
    None,
    Recording(Box<Reader>),
    Sar,
    /// In its first line.
    Csv,
}

/// Collects the wanted lines of one file. The default wants none.
#[derive(Default)]
pub(super) struct Capture {
    cited: Vec<RangeInclusive<u64>>,
    context_lines: u64,
    trimmer: Trimmer,
    table: Table,
    /// The last line with the names of columns.
    header: Option<NumberedLine>,
    /// The header that applies to each cited line.
    headers: BTreeMap<u64, NumberedLine>,
    lines: BTreeMap<u64, String>,
    bytes: usize,
}

impl Capture {
    pub(super) fn new(row: &EntryRow, cited: &[CitedPlace], limits: ExcerptLimits) -> Self {
        let has = |kind| row.contents.contains(&EntryKind::History(kind));
        let table = if has(HistoryKind::Recording) || has(HistoryKind::PrometheusRecording) {
            Table::Recording(Box::default())
        } else if has(HistoryKind::Sar) {
            Table::Sar
        } else if row.path().ends_with(".csv") {
            Table::Csv
        } else {
            Table::None
        };
        let cited = cited.iter().filter(|place| place.path == row.path());
        Self {
            cited: cited.map(|place| place.line..=place.end_line).collect(),
            context_lines: limits.context_lines,
            trimmer: Trimmer::new(limits),
            table,
            ..Self::default()
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    pub(super) fn is_cited(&self, line: Line<'_>) -> bool {
        self.cited.iter().any(|cited| *cited.start() == line.number_in_file())
    }

    /// Reads on to the last wanted line.
    pub(super) fn read(&mut self, lines: &mut Lines<'_>) {
        let last = self.cited.iter().map(|cited| *self.around(cited).end()).max();
        while Some(lines.number()) < last
            && let Some(line) = lines.next_line()
        {
            self.line(line);
        }
    }

    #[inline]
    pub(super) fn line(&mut self, line: Line<'_>) {
        if !self.cited.is_empty() {
            self.consider(line);
        }
    }

    fn consider(&mut self, line: Line<'_>) {
        let (number, text) = (line.number_in_file(), line.text());
        let (is_header, record) = match &mut self.table {
            Table::None => (false, None),
            Table::Recording(reader) => (text.starts_with("signals "), reader.read(text)),
            Table::Sar => (text.contains('%') || text.contains("/s "), None),
            Table::Csv => (number == 1, None),
        };
        if is_header {
            self.header = Some(NumberedLine { number, text: text.into() });
        }
        let is_cited = self.is_cited(line);
        let is_wanted = self.cited.iter().any(|cited| self.around(cited).contains(&number));
        // An export may have many records on one line, of which the first is kept.
        if !is_wanted || self.bytes > MAX_BYTES && !is_cited || self.lines.contains_key(&number) {
            return;
        }
        if !self.lines.contains_key(&number.saturating_sub(1)) {
            self.trimmer.restart();
        }
        let header = self.header.as_ref().filter(|_| is_cited);
        let named =
            header.zip(record).and_then(|(names, row)| name_values(names.text.raw(), &row, text));
        if let Some(header) = header {
            let text = self.trimmer.line(header.text.raw()).into();
            self.headers.insert(number, NumberedLine { number: header.number, text });
        }
        let text = self.trimmer.line(named.as_deref().unwrap_or(text));
        self.bytes += text.len() + size_of::<NumberedLine>();
        self.lines.insert(number, text);
    }

    fn around(&self, cited: &RangeInclusive<u64>) -> RangeInclusive<u64> {
        let end = cited.end().max(cited.start());
        cited.start().saturating_sub(self.context_lines)..=end.saturating_add(self.context_lines)
    }

    /// Returns the lines around one of the citations.
    pub(super) fn context(&self, place: &CitedPlace) -> Context {
        let around = self.around(&(place.line..=place.end_line));
        let header = self.headers.get(&place.line).filter(|it| !around.contains(&it.number));
        let exists = self.lines.range(place.line..).next().is_some();
        let lines = self.lines.range(around).filter(|_| exists);
        let lines =
            lines.map(|(at, text)| NumberedLine { number: *at, text: text.as_str().into() });
        Context {
            path: place.path.as_str().into(),
            line: place.line,
            end_line: place.end_line,
            lines: header.cloned().into_iter().chain(lines).collect(),
        }
    }
}

/// Writes a recording's row as `TIME fsyncs=5362(+52) …`. The file has only the differences.
fn name_values(header: &str, record: &Record, row: &str) -> Option<String> {
    let Record::Sample(sample) = record else { return None };
    let mut text = Timestamp::from_millisecond(sample.at_ms).ok()?.to_string();
    for (name, field) in header.split(' ').skip(1).zip(row.split(' ').skip(2)) {
        let Some(value) = Signal::named(name).and_then(|signal| sample.get(signal)) else {
            continue;
        };
        write!(text, " {name}={value}").ok()?;
        if let Some(change) =
            field.parse::<i64>().ok().filter(|it| *it != 0 && row.starts_with('+'))
        {
            write!(text, "({change:+})").ok()?;
        }
    }
    Some(text)
}
