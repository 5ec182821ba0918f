//! Parses metric tables. Grafana exports one column per series:
//! `"Time","etcd_server_has_leader{instance=""10.0.0.1:2379""}"`. Grafana's explorer and InfluxDB
//! export one row per value, with the metric name in a column.

use jiff::Timestamp;

use super::{
    Exposition, Unread,
    exposition::{self, Labels, Parsed},
};
use crate::bundle::Line;

/// The maximum number of columns, enough for the buckets of several histograms of seven members.
pub(in crate::parse) const MAX_COLUMNS: usize = 10_000;

/// A table whose header has been read.
#[derive(Clone, Debug)]
pub(super) struct Columns {
    delimiter: char,
    /// The series of each column whose header is a metric name.
    series: Vec<Option<(String, Labels)>>,
    /// The column layout, if the table has one row per value.
    long: Option<LongLayout>,
    /// The header's line number and the reason, if the table's values are unusable.
    unread: Option<(u64, Unread)>,
    /// The index of the value column, if each row has one value and names its series in another
    /// column.
    value: Option<usize>,
    /// Whether the header mentions etcd or a term specific to it.
    header_mentions_etcd: bool,
    rows: i64,
}

/// Words in a panel's legend that indicate etcd.
const ETCD_KEYWORDS: [&str; 7] =
    ["etcd", ":2379", "fsync", "leader", "raft", "proposal", "db size"];

/// The column names of Zabbix's "Latest data" table.
const ZABBIX_COLUMNS: [&str; 2] = ["Last check", "Last value"];

/// The column indexes of a table with one row per value. All other columns are labels.
#[derive(Clone, Debug)]
struct LongLayout {
    heads: Vec<String>,
    name: usize,
    value: usize,
    /// InfluxDB's `_field` column, which names a part of the measurement.
    field: Option<usize>,
    time: Option<usize>,
}

impl LongLayout {
    fn read(heads: Vec<String>) -> Option<Self> {
        let at = |names: &[&str]| heads.iter().position(|head| names.contains(&head.as_str()));
        let (name, value) =
            (at(&["__name__", "_measurement"])?, at(&["Value", "value", "_value"])?);
        let (field, time) = (at(&["_field"]), at(&["Time", "time", "_time"]));
        Some(Self { name, value, field, time, heads })
    }

    /// Returns the labels of a row: all nonempty cells outside the structural columns.
    fn labels<'r>(&'r self, cells: &'r [String]) -> impl Iterator<Item = (&'r str, &'r str)> {
        let own = [Some(self.name), Some(self.value), self.field, self.time];
        let all = self
            .heads
            .iter()
            .zip(cells)
            .enumerate()
            .filter(move |(at, _)| !own.contains(&Some(*at)));
        let labels = all.map(|(_, (head, cell))| (head.as_str(), cell.as_str()));
        labels.filter(|(head, cell)| {
            !cell.is_empty() && !head.is_empty() && !INFLUX_METADATA_COLUMNS.contains(head)
        })
    }
}

/// The columns with InfluxDB's query metadata.
const INFLUX_METADATA_COLUMNS: &[&str] = &["result", "table", "_start", "_stop"];

impl Exposition {
    /// Parses a table header, or a row of the current table. Any other line ends the table.
    pub(in crate::parse) fn row(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        let Some(mut columns) = self.columns.take() else {
            self.columns = Columns::read(text);
            let is_header = self.columns.is_some();
            if is_header {
                self.record_metric_lines(line.number()..=line.number());
            }
            self.columns = self.columns.take().or_else(|| Columns::unreadable(line));
            return is_header;
        };
        let cells = cells(text, columns.delimiter);
        if cells.len() != columns.series.len() {
            return false;
        }
        if let Some((head, why)) = &columns.unread {
            // A log can have such a header too.
            let has_value = |at: usize| {
                cells.get(at).is_some_and(|cell| exposition::parse_number(cell).is_some())
            };
            if columns.rows == 0
                && *why == Unread::Nameless
                && !columns.value.map_or_else(|| are_values(&cells), has_value)
            {
                return false;
            }
            self.record_metric_lines(*head..=*head);
            if columns.header_mentions_etcd || mentions_etcd(text) {
                self.unread.get_or_insert_with(|| (*why, line.quote()));
            }
        }
        self.record_metric_lines(line.number()..=line.number());
        columns.rows += 1;
        // A date without a time zone is not a timestamp; fall back to the row number, since rows
        // are in time order.
        let at = cells.first().and_then(|time| time.parse().ok()).unwrap_or(columns.rows);
        if let Some(long) = &columns.long {
            self.long_row(long, &cells, line);
        }
        for (series, cell) in columns.series.iter().zip(&cells) {
            let Some((name, labels)) = series else { continue };
            match exposition::parse_number(cell) {
                Some(value) => self.keep(name, labels.clone(), value, Some(at), || line.quote()),
                None if !cell.is_empty() => {
                    self.unread =
                        self.unread.take().or_else(|| Some((Unread::Formatted, line.quote())))
                }
                None => {}
            }
        }
        self.columns = Some(columns);
        true
    }

    /// Records the single value of a row.
    fn long_row(&mut self, long: &LongLayout, cells: &[String], line: Line<'_>) {
        let cell = |at: usize| cells.get(at).map(String::as_str).unwrap_or_default();
        let time = long.time.map(cell).unwrap_or_default();
        let time = time
            .parse::<Timestamp>()
            .ok()
            .map(Timestamp::as_millisecond)
            .or_else(|| time.parse().ok());
        let name = cell(long.name);
        let (field, value) =
            (long.field.map_or("value", cell), exposition::parse_number(cell(long.value)));
        match value {
            Some(value) => drop(
                self.field(name, long.labels(cells), (field, value), time, || Some(line.quote())),
            ),
            None if name.starts_with("etcd_") => {
                self.unread = self.unread.take().or_else(|| Some((Unread::Formatted, line.quote())))
            }
            None => {}
        }
    }
}

impl Columns {
    fn read(text: &str) -> Option<Self> {
        Self::wide(text).or_else(|| Self::long(text))
    }

    fn long(text: &str) -> Option<Self> {
        let delimiter = if text.contains("__name__") || text.contains("_measurement") {
            text.chars().find(|c| matches!(c, ',' | ';' | '\t'))?
        } else {
            return None;
        };
        let heads = cells(text, delimiter);
        Some(Self {
            series: vec![None; heads.len()],
            long: Some(LongLayout::read(heads)?),
            ..Self::new(delimiter)
        })
    }

    fn new(delimiter: char) -> Self {
        Self {
            delimiter,
            series: Vec::new(),
            long: None,
            unread: None,
            value: None,
            header_mentions_etcd: false,
            rows: 0,
        }
    }

    /// Recognises a table that lacks etcd's metric names: a Grafana panel with legend names, or
    /// Zabbix data.
    fn unreadable(line: Line<'_>) -> Option<Self> {
        let text = line.text().trim();
        // Grafana's export with series as rows, in the current format and in that of version 6 and
        // earlier.
        let is_short = text.len() <= "\"Series\",\"Time\",\"Value\"".len();
        if is_short
            && text.contains("Value")
            && let Some(delimiter) = text.chars().find(|c| matches!(c, ',' | ';' | '\t'))
        {
            let heads = cells(text, delimiter);
            if [["Time", "Metric", "Value"], ["Series", "Time", "Value"]]
                .iter()
                .any(|known| heads == known)
            {
                let (series, unread) =
                    (vec![None; heads.len()], Some((line.number(), Unread::Nameless)));
                return Some(Self { series, unread, value: Some(2), ..Self::new(delimiter) });
            }
        }
        let (delimiter, why) = match delimiter_behind_time(text) {
            Some(delimiter) => (delimiter, Unread::Nameless),
            None if ZABBIX_COLUMNS.iter().all(|head| text.contains(head)) => {
                ('\t', Unread::Formatted)
            }
            None => return None,
        };
        let series = vec![None; cells(text, delimiter).len()];
        let unread = Some((line.number(), why));
        (series.len() > 1).then(|| Self {
            series,
            unread,
            header_mentions_etcd: mentions_etcd(text),
            ..Self::new(delimiter)
        })
    }

    fn wide(text: &str) -> Option<Self> {
        let delimiter = delimiter_behind_time(text)?;
        let series: Vec<_> =
            cells(text, delimiter).iter().take(MAX_COLUMNS).map(|cell| series(cell)).collect();
        series.iter().any(Option::is_some).then_some(Self { series, ..Self::new(delimiter) })
    }
}

fn delimiter_behind_time(text: &str) -> Option<char> {
    let after_time = text.strip_prefix("\"Time\"").or_else(|| text.strip_prefix("Time"))?;
    after_time.chars().next().filter(|c| matches!(c, ',' | ';' | '\t'))
}

fn mentions_etcd(text: &str) -> bool {
    let text = text.to_lowercase();
    ETCD_KEYWORDS.iter().any(|word| text.contains(word))
}

/// Whether all cells after the time are numbers, with or without units.
fn are_values(cells: &[String]) -> bool {
    let is_unit = |unit: &str| unit.len() <= 8 && !unit.contains(|c: char| c.is_ascii_digit());
    let is_value = |cell: &String| {
        let end =
            cell.find(|c: char| !c.is_ascii_digit() && !"+-.e".contains(c)).unwrap_or(cell.len());
        cell.split_at_checked(end)
            .is_some_and(|(value, unit)| value.parse::<f64>().is_ok() && is_unit(unit.trim()))
    };
    let mut values = cells.iter().skip(1).filter(|cell| !cell.is_empty()).peekable();
    values.peek().is_some() && values.all(is_value)
}

/// Parses a column header as a series.
pub(in crate::parse) fn series(head: &str) -> Option<(String, Labels)> {
    match exposition::read(&format!("{head} 0"), false) {
        Parsed::Sample { name, labels, repaired: false, .. } => Some((name.to_owned(), labels)),
        _ => None,
    }
}

/// Splits a row into cells and removes their quotation marks.
pub(in crate::parse) fn cells(text: &str, delimiter: char) -> Vec<String> {
    let (mut cells, mut cell, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '"' if is_quoted && chars.peek() == Some(&'"') => cell.extend(chars.next()),
            '"' => is_quoted = !is_quoted,
            c if c == delimiter && !is_quoted => cells.push(std::mem::take(&mut cell)),
            c => cell.push(c),
        }
    }
    cells.push(cell);
    cells
}
