//! Parses Grafana's CSV as series: one column for each series, or one row for each value.

use std::collections::BTreeMap;

use jiff::tz::Offset;

use super::{
    AnswerSeries, History, HistoryKind, Piece, Points, Store, VALID_TIMES_MS, answers::gives_signal,
};
use crate::{
    bundle::{Line, Lines, Quote, Source},
    line::date,
    parse::{
        log::When,
        metrics::{
            Unread,
            columns::{MAX_COLUMNS, cells, series},
            exposition::parse_number,
        },
    },
    recording::metrics::Columns,
};

/// The text in which a table must name its first metric.
const PROBE_BYTES: usize = 8192;

/// The number of values after which all series are moved to the store.
const MAX_HELD_VALUES: usize = 1 << 20;

/// Maximum length of the name and labels of a series, as in an answer of Prometheus.
const MAX_NAME_BYTES: usize = 2048;

/// Grafana's cells for a missing value.
const MISSING: [&str; 5] = ["", "null", "undefined", "NaN", "-"];

/// Grafana's units of size, by powers of 1000 and 1024.
const SIZES: [(f64, [&str; 5]); 2] =
    [(1000.0, ["B", "kB", "MB", "GB", "TB"]), (1024.0, ["B", "KiB", "MiB", "GiB", "TiB"])];

/// Grafana formats three digits, so a value from this one up loses its fraction.
const MIN_ROUNDED: f64 = 100.0;

type Labels = BTreeMap<String, String>;

/// The header of a table.
struct Header {
    delimiter: char,
    heads: Vec<String>,
    time: usize,
    /// The column of values, if each row names its series.
    value: Option<usize>,
}

impl Header {
    fn read(text: &str) -> Option<Self> {
        let first = text.trim_start_matches('"');
        let rest = first.strip_prefix("Time").or_else(|| first.strip_prefix("Series"))?;
        let delimiter =
            rest.trim_start_matches('"').chars().next().filter(|c| ",;\t".contains(*c))?;
        let heads = cells(text, delimiter);
        let time = heads.iter().position(|head| head == "Time")?;
        let value = heads.iter().position(|head| head == "Value" || head.starts_with("Value #"));
        Some(Self { delimiter, heads, time, value })
    }

    /// Returns the time and the cells of a row. The header may have been cut as too long.
    fn row(&self, text: &str) -> Option<(When, Vec<String>)> {
        let cells = cells(text, self.delimiter);
        let when = date::of_store(cells.get(self.time)?)?;
        (cells.len() >= self.heads.len()).then_some((when, cells))
    }

    /// Returns the labels of a row that has one value.
    fn labels(&self, cells: &[String]) -> Labels {
        let mut labels = Labels::new();
        for (head, cell) in self.heads.iter().zip(cells).filter(|(_, cell)| !cell.is_empty()) {
            if head == "Series" || head == "Metric" {
                labels.append(&mut labels_of(cell));
            } else if head != "Time" && !head.starts_with("Value") {
                labels.insert(head.clone(), cell.clone());
            }
        }
        labels
    }
}

/// Reads `name{label="value"}`. A legend gives no labels.
fn labels_of(text: &str) -> Labels {
    let Some((name, labels)) = series(text) else { return Labels::new() };
    let labels = labels.iter().map(|(label, value)| (label.to_string(), value.raw().to_owned()));
    labels.chain([("__name__".to_owned(), name)]).collect()
}

fn is_of_instance(labels: &Labels) -> bool {
    labels.contains_key("__name__") && Columns::owner_of(labels).is_some()
}

/// Whether a line is empty, or names the delimiter for Excel.
fn is_filler(text: &str) -> bool {
    text.is_empty() || text.starts_with("sep=")
}

/// Reads a value, unless rounding has made it useless. A rounded size is still a size, but a rounded
/// counter rises in jumps that look like stalls.
fn value_of(cell: &str, metric: &str, is_formatted: bool) -> Option<f64> {
    let Some((number, unit)) = cell.split_once(' ') else {
        let lacks_fraction =
            is_formatted && metric.ends_with("_seconds_sum") && !cell.contains('.');
        return parse_number(cell).filter(|value| !lacks_fraction || *value < MIN_ROUNDED);
    };
    let factor = SIZES.iter().find_map(|(base, units)| {
        units.iter().zip(0..).find(|(known, _)| **known == unit).map(|(_, power)| base.powi(power))
    });
    Some((parse_number(number)? * factor.filter(|_| metric.ends_with("_bytes"))?).round())
}

struct Column {
    series: AnswerSeries,
    gives_signal: bool,
    is_rounded: bool,
    points: Vec<(i64, f64)>,
}

/// Reads the tables in one file.
pub struct Table<'s> {
    store: &'s Store,
    source: Source,
    history: History,
    header: Option<Header>,
    columns: Vec<Column>,
    by_labels: BTreeMap<Labels, usize>,
    /// The series under each cell of the header.
    of_heads: Vec<Option<usize>>,
    held_values: usize,
    last_row: u64,
    /// Whether the times are formatted, in the browser's zone.
    is_local_time: bool,
    unread: Option<(Unread, Quote)>,
}

impl<'s> Table<'s> {
    /// Starts a file, if it begins with a table of the metrics of named instances.
    pub fn at_start_of(lines: &mut Lines<'_>, store: &'s Store) -> Option<Self> {
        let source = lines.source().clone();
        let text = lines.peek_text(PROBE_BYTES);
        let mut rows = text.trim_start_matches('\u{feff}').lines().filter(|row| !is_filler(row));
        let header = Header::read(rows.next()?)?;
        // The probe may end within its last line.
        let first_row = rows.next().filter(|_| rows.next().is_some()).map(|row| header.row(row));
        let has_series = match (first_row, header.value) {
            (Some(None), _) | (None, Some(_)) => false,
            (Some(Some((_, cells))), Some(_)) => is_of_instance(&header.labels(&cells)),
            (_, None) => header.heads.iter().any(|head| is_of_instance(&labels_of(head))),
        };
        has_series.then(|| Self {
            store,
            source,
            history: History::new(HistoryKind::Answers),
            header: None,
            columns: Vec::new(),
            by_labels: BTreeMap::new(),
            of_heads: Vec::new(),
            held_values: 0,
            last_row: 0,
            is_local_time: false,
            unread: None,
        })
    }

    /// Reads a line. Returns whether it belongs to a table.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim_start_matches('\u{feff}');
        if let Some(header) = Header::read(text) {
            let heads = header.heads.iter().filter(|_| header.value.is_none());
            self.of_heads = heads.map(|head| self.column_of_head(head, line)).collect();
            self.header = Some(header);
            return true;
        }
        is_filler(text) || self.row(line).is_some()
    }

    /// Returns the file, the ends of its series, and the first values that could not be used.
    pub fn finish(mut self) -> (History, Vec<AnswerSeries>, Option<(Unread, Quote)>) {
        self.store_points();
        let without_rows = self.columns.first().filter(|_| self.last_row == 0);
        let unread = without_rows.map(|first| (Unread::Unknown, first.series.quote.clone()));
        let exact = self.columns.into_iter().filter(|column| !column.is_rounded);
        (self.history, exact.map(|column| column.series).collect(), self.unread.or(unread))
    }

    fn column_of_head(&mut self, head: &str, line: Line<'_>) -> Option<usize> {
        let labels = (head != "Time").then(|| labels_of(head))?;
        let quote = self.source.line(line.number(), &head.replace('"', "\"\"")).quote();
        self.column(labels, || quote)
    }

    fn column(&mut self, labels: Labels, quote: impl FnOnce() -> Quote) -> Option<usize> {
        if let Some(known) = self.by_labels.get(&labels) {
            return Some(*known);
        }
        let bytes =
            labels.iter().map(|(name, value)| name.len() + value.len() + size_of::<[String; 2]>());
        if self.columns.len() >= MAX_COLUMNS || bytes.sum::<usize>() > MAX_NAME_BYTES {
            self.history.mark_incomplete();
            return None;
        }
        self.by_labels.insert(labels.clone(), self.columns.len());
        self.columns.push(Column {
            gives_signal: gives_signal(&labels),
            series: AnswerSeries { labels, ends: None, quote: quote() },
            is_rounded: false,
            points: Vec::new(),
        });
        Some(self.columns.len() - 1)
    }

    fn row(&mut self, line: Line<'_>) -> Option<()> {
        let header = self.header.as_ref()?;
        let (when, cells) = header.row(line.text())?;
        let at_ms = Some(when.instant_in(Offset::UTC)?.as_millisecond());
        let at_ms = at_ms.filter(|at_ms| VALID_TIMES_MS.contains(at_ms))?;
        let values: Vec<(Option<usize>, &String)> = match header.value {
            Some(first) => {
                // Each query of a panel has its own column of values.
                let mut all = header.heads.iter().zip(&cells).skip(first);
                let value = all.find(|(head, cell)| head.starts_with("Value") && !cell.is_empty());
                let (value, labels) = (value.map(|(_, cell)| cell), header.labels(&cells));
                let column = self.column(labels, || line.quote());
                value.map(|cell| (column, cell)).into_iter().collect()
            }
            None => self.of_heads.iter().copied().zip(&cells).collect(),
        };
        self.last_row = line.number();
        self.is_local_time |= when.offset().is_none();
        if !self.is_local_time {
            self.history.note_time(at_ms);
        }
        for (column, cell) in values {
            if let Some(column) = column.filter(|_| !MISSING.contains(&cell.trim())) {
                self.add_value(column, at_ms, cell.trim(), line);
            }
        }
        if self.held_values >= MAX_HELD_VALUES {
            self.store_points();
        }
        Some(())
    }

    fn add_value(&mut self, column: usize, at_ms: i64, cell: &str, line: Line<'_>) {
        let Some(column) = self.columns.get_mut(column) else { return };
        let Some(metric) = column.series.labels.get("__name__") else { return };
        let Some(value) = value_of(cell, metric, self.is_local_time) else {
            column.is_rounded = true;
            self.unread.get_or_insert_with(|| (Unread::Formatted, line.quote()));
            return;
        };
        // A local time only orders the scrapes: in seconds, it is too small to pass for a timestamp.
        let end = (if self.is_local_time { at_ms / 1000 } else { at_ms }, value);
        column.series.ends = Some(super::answers::with_point(column.series.ends, end));
        if column.gives_signal {
            column.points.push((at_ms, value));
            self.held_values += 1;
        }
    }

    fn store_points(&mut self) {
        let last = self.source.line(self.last_row, "").cite();
        for column in self.columns.iter_mut().filter(|column| !column.points.is_empty()) {
            let mut points = std::mem::take(&mut column.points);
            points.shrink_to_fit();
            let AnswerSeries { labels, quote, .. } = &column.series;
            let (labels, quote) = (labels.clone(), quote.clone().through(&last));
            let points = Points { labels, points, quote, is_local_time: self.is_local_time };
            self.store.add(&self.history, Piece::Points(points));
        }
        self.held_values = 0;
    }
}
