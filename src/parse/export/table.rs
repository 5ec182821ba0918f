//! Extracts the log records from logs that were exported as a table or saved from a spreadsheet.

use std::borrow::Cow;

use memchr::{memchr, memchr2};
use serde_json::Value;

use super::{
    Entry, LINE_KEYS, Unpacked,
    escapes::Unescaped,
    fields::{Field, rebuild},
    found::{Basis, Found, lines_in},
    labels::Labels,
};
use crate::{
    bundle::{Line, OwnedLine},
    line::date,
};

/// Maximum length of a row that spans several lines, in bytes.
const MAX_ROW_BYTES: usize = 64 * 1024;

const DELIMITERS: [u8; 3] = [b'\t', b';', b','];

/// Maximum length of a column name, in bytes.
const MAX_NAME_LEN: usize = 80;

/// The column layout of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct TableLayout {
    delimiter: u8,
    columns: usize,
    /// The index of the column that contains the log records.
    record_column: usize,
}

/// Returns the length of the line above the header row, or 0: Excel's `sep=,`, or a title followed
/// only by delimiters.
fn title_len(head: &[u8]) -> usize {
    let Some(end) = memchr2(b'\n', b'\r', head) else { return 0 };
    let line = head.get(..end).unwrap_or_default();
    let line = line.strip_prefix(b"\xef\xbb\xbf").unwrap_or(line);
    let is_separator = |line: &[u8]| {
        line.len() == 5 && line.get(..4).is_some_and(|word| word.eq_ignore_ascii_case(b"sep="))
    };
    let from_delimiter = DELIMITERS
        .iter()
        .filter_map(|delimiter| memchr(*delimiter, line))
        .min()
        .and_then(|at| line.get(at..));
    let is_title = from_delimiter
        .is_some_and(|rest| rest.len() > 1 && rest.iter().all(|byte| Some(byte) == rest.first()));
    if !is_separator(line.trim_ascii()) && !is_title {
        return 0;
    }
    end + if head.get(end..).is_some_and(|rest| rest.starts_with(b"\r\n")) { 2 } else { 1 }
}

/// Returns the column names if the first line is a header row. Trailing columns may be unnamed.
fn column_names(head: &[u8], delimiter: u8) -> Option<Vec<String>> {
    let head = head.strip_prefix(b"\xef\xbb\xbf").unwrap_or(head);
    let line = head.get(..memchr2(b'\n', b'\r', head)?)?.trim_ascii_end();
    memchr(delimiter, line)?;
    let is_name = |name: &String| {
        // Labels make names such as `__tag__:_pod_name_`. With blanks, that would be a sentence.
        let signs = if name.contains(' ') { "_@.- ()" } else { "_@.-():/" };
        let is_part = |c: char| c.is_alphanumeric() || signs.contains(c);
        (1..=MAX_NAME_LEN).contains(&name.len())
            && name.starts_with(|c: char| c.is_alphabetic() || matches!(c, '_' | '@'))
            && name.chars().all(is_part)
    };
    let fields = fields(line, delimiter);
    let named = fields.iter().rposition(|field| !field.is_empty())? + 1;
    let names =
        fields.iter().take(named).map(|field| String::from_utf8(unquote(field).into_owned()).ok());
    let mut names: Vec<String> = names.map(|name| name.filter(is_name)).collect::<Option<_>>()?;
    names.resize(fields.len(), String::new());
    (named > 1 || fields.len() == 1).then_some(names)
}

/// The first columns of the command list in etcd-triage's own bundles, which is read unchanged.
const COMMAND_LIST_COLUMNS: [&str; 2] = ["file", "command"];

/// Tracks the quotes around fields. A delimiter or newline inside quotes is part of the field.
#[derive(Clone, Copy, Debug)]
struct QuoteState {
    is_quoted: bool,
    /// Whether a quote here opens a quoted field. Also true after a closing quote, because a
    /// doubled quote is a literal one.
    may_quote: bool,
}

impl QuoteState {
    const FIELD_START: Self = Self { is_quoted: false, may_quote: true };

    /// Consumes a byte and returns whether it is outside quotes, where it can end a field or a row.
    fn read(&mut self, byte: u8, delimiter: u8) -> bool {
        if byte == b'"' && (self.is_quoted || self.may_quote) {
            self.is_quoted = !self.is_quoted;
            self.may_quote = !self.is_quoted;
            return false;
        }
        self.may_quote = !self.is_quoted && byte == delimiter;
        !self.is_quoted
    }
}

/// Splits a row into fields, keeping their quotes.
fn fields(row: &[u8], delimiter: u8) -> Vec<&[u8]> {
    let mut marks = QuoteState::FIELD_START;
    row.split(|byte| marks.read(*byte, delimiter) && *byte == delimiter).collect()
}

/// Removes the quotes around a field and unescapes doubled quotes.
fn unquote(field: &[u8]) -> Cow<'_, [u8]> {
    let Some(inner) = field.strip_prefix(b"\"").and_then(|field| field.strip_suffix(b"\"")) else {
        return field.into();
    };
    let mut is_second = false;
    let mut is_kept = |byte: &u8| {
        is_second = *byte == b'"' && !is_second;
        *byte != b'"' || !is_second
    };
    inner.iter().copied().filter(|byte| is_kept(byte)).collect::<Vec<u8>>().into()
}

/// Returns the length of the first row including its newline, or `None` if the row is incomplete.
fn end_of_row(text: &[u8], delimiter: u8) -> Option<usize> {
    let mut marks = QuoteState::FIELD_START;
    text.iter().position(|byte| marks.read(*byte, delimiter) && *byte == b'\n').map(|at| at + 1)
}

/// Whether a field looks like a timestamp: short, with at least four digits and a separator.
fn is_time(field: &[u8]) -> bool {
    const MAX_TIME_LEN: usize = 40;
    field.len() <= MAX_TIME_LEN
        && field.iter().filter(|byte| byte.is_ascii_digit()).count() >= 4
        && field.iter().any(|byte| matches!(byte, b':' | b'-' | b'/' | b'.'))
}

impl TableLayout {
    /// Detects the layout from the first rows. The record column is found by its name or, if there
    /// is a time column, by containing sentences.
    fn detect(text: &[u8], delimiter: u8) -> Option<Self> {
        let names = column_names(text, delimiter).filter(|names| {
            !names.iter().take(COMMAND_LIST_COLUMNS.len()).eq(&COMMAND_LIST_COLUMNS)
        })?;
        let mut rest = text.get(memchr(b'\n', text)? + 1..)?;
        let mut rows = Vec::new();
        while let Some((row, behind)) =
            end_of_row(rest, delimiter).and_then(|end| rest.split_at_checked(end))
        {
            rows.push(fields(row.trim_ascii_end(), delimiter));
            rest = behind;
        }
        if rows.is_empty() {
            rows.push(fields(rest, delimiter));
        }
        rows.retain(|row| row.iter().any(|field| !field.is_empty()));
        let columns = names.len();
        let is_sentence = |field: &[u8]| {
            field.split(|byte| *byte == b' ').filter(|word| !word.is_empty()).count() > 2
        };
        let sentences = |at: usize| {
            rows.iter().filter(|row| row.get(at).is_some_and(|field| is_sentence(field))).count()
        };
        let is_named = |at: &usize| {
            let name = names.get(*at).and_then(|name| name.rsplit('.').next());
            name.is_some_and(|name| LINE_KEYS.contains(&name.to_lowercase().as_str()))
        };
        let named = (0..columns).rev().filter(is_named).max_by_key(|at| sentences(*at));
        // An export of a Grafana panel has a value in each row and no log records.
        let has_values = names.iter().any(|name| name == "Value");
        let by_content = || {
            let has_time = (0..columns)
                .any(|at| rows.iter().all(|row| row.get(at).is_some_and(|field| is_time(field))));
            (0..columns).max_by_key(|at| sentences(*at)).filter(|_| has_time && !has_values)
        };
        let records = named.or_else(by_content)?;
        let form = Self { delimiter, columns, record_column: records };
        let fitting = rows.iter().filter(|row| form.fits(row.len())).count();
        (sentences(records) * 3 >= rows.len()
            && fitting + 1 + rows.len() / 10 >= rows.len()
            && fitting > 0)
            .then_some(form)
    }

    /// Whether a row may have this many fields. Without quoting, the last field may contain
    /// delimiters.
    fn fits(self, fields: usize) -> bool {
        fields == self.columns || (fields > self.columns && self.record_column + 1 == self.columns)
    }
}

/// Whether a field is a process name with a PID, such as `etcd[18129]`.
fn is_unit(field: &[u8]) -> bool {
    let id = field.strip_suffix(b"]").and_then(|field| field.rsplit(|byte| *byte == b'[').next());
    id.is_some_and(|id| {
        !id.is_empty() && id.len() + 2 < field.len() && id.iter().all(u8::is_ascii_digit)
    })
}

/// Reads the rows of a table.
#[derive(Debug)]
pub(super) struct Table {
    layout: TableLayout,
    names: Vec<String>,
    /// The number of title and header lines that are still to come.
    header_lines: usize,
    /// The lines of a row with an open quote, and their size.
    row: (Vec<OwnedLine>, usize),
    marks: QuoteState,
}

impl Table {
    /// Detects a table of log lines from the beginning of a text.
    pub(super) fn detect(text: &str) -> Option<Self> {
        let with_newlines;
        let mut text = text.as_bytes();
        // Excel for Mac ends lines with a bare carriage return.
        if memchr(b'\n', text).is_none() && memchr(b'\r', text).is_some() {
            with_newlines = text
                .iter()
                .map(|byte| if *byte == b'\r' { b'\n' } else { *byte })
                .collect::<Vec<_>>();
            text = &with_newlines;
        }
        let title = title_len(text);
        let table = text.get(title..)?;
        let layout = DELIMITERS.iter().find_map(|sign| TableLayout::detect(table, *sign))?;
        let mut names = column_names(table, layout.delimiter)?;
        // A shipper may have put zap's fields below one key: `json.level`, `json.msg`.
        let record = names.get(layout.record_column)?.clone();
        if let Some(parent) = record.rfind('.').and_then(|dot| record.get(..=dot)) {
            for name in &mut names {
                *name = name.strip_prefix(parent).unwrap_or(name).to_owned();
            }
        }
        // Exports and spreadsheets capitalize headers. Keys like `errorVerbose` are zap's own.
        for name in names.iter_mut().filter(|name| name.starts_with(char::is_uppercase)) {
            name.make_ascii_lowercase();
        }
        let (header_lines, marks) = (1 + usize::from(title > 0), QuoteState::FIELD_START);
        Some(Self { layout, names, header_lines, row: (Vec::new(), 0), marks })
    }

    /// Reads a line, and returns the log lines of the row that it completes.
    pub(super) fn line(&mut self, line: Line<'_>) -> Vec<Unpacked> {
        if self.header_lines > 0 {
            self.header_lines -= 1;
            return Vec::new();
        }
        for byte in line.text().bytes() {
            self.marks.read(byte, self.layout.delimiter);
        }
        self.row.0.push(line.to_owned_line());
        self.row.1 += line.text().len() + 1;
        if self.marks.is_quoted {
            return if self.row.1 > MAX_ROW_BYTES { self.finish() } else { Vec::new() };
        }
        self.marks = QuoteState::FIELD_START;
        let (lines, _) = std::mem::take(&mut self.row);
        self.read_row(&lines)
    }

    /// Gives up on an unclosed quote: each line since then counts as a row.
    pub(super) fn finish(&mut self) -> Vec<Unpacked> {
        self.marks = QuoteState::FIELD_START;
        let (lines, _) = std::mem::take(&mut self.row);
        lines.chunks(1).flat_map(|line| self.read_row(line)).collect()
    }

    /// Returns the log lines of a row, or its own lines if it does not fit the layout.
    fn read_row(&self, lines: &[OwnedLine]) -> Vec<Unpacked> {
        let row = lines.iter().map(OwnedLine::text).collect::<Vec<_>>().join("\n");
        let Some(found) = self.lines_of(row.trim_end_matches([' ', '\r'])) else {
            return lines.iter().cloned().map(Unpacked::Other).collect();
        };
        let mut rest = lines;
        let entry = |found: Found| {
            let at = rest.iter().position(|line| line.text().contains(&found.quote));
            rest = rest.get(at.unwrap_or_default()..)?;
            let first = rest.first()?;
            let line = first.narrowed(at.map_or(first.text(), |_| &found.quote), found.text);
            let (labels, continues) = (Some(found.labels), found.continues);
            Some(Unpacked::Entry(Entry { line, labels, continues }))
        };
        found.into_iter().filter_map(entry).collect()
    }

    fn lines_of(&self, row: &str) -> Option<Vec<Found>> {
        let TableLayout { delimiter, columns, record_column } = self.layout;
        let raw = fields(row.as_bytes(), delimiter);
        if !self.layout.fits(raw.len()) {
            return None;
        }
        let last: usize = raw.iter().take(columns - 1).map(|cell| cell.len() + 1).sum();
        let raw = raw.iter().take(columns - 1).filter_map(|cell| str::from_utf8(cell).ok());
        let cells: Vec<Unescaped<'_>> = raw.chain(row.get(last..)).map(cell).collect();
        let values: Vec<Value> = cells.iter().map(|cell| cell.text.as_str().into()).collect();
        // Kibana prints a dash for a missing field.
        let named = || self.names.iter().map(String::as_str).zip(&values);
        let fields: Vec<Field<'_>> = named()
            .filter(|(name, value)| *name != "time" && !matches!(value.as_str(), Some("" | "-")))
            .collect();
        let mut labels = Labels::default();
        for (at, (name, value)) in named().enumerate() {
            if at != record_column && !labels.value(name, value) && labels.time.is_none() {
                labels.time = value.as_str().and_then(date::of_store);
            }
        }
        let mut found = lines_in(cells.get(record_column)?, 0);
        let unit = record_column.checked_sub(1).and_then(|at| cells.get(at));
        if let Some(unit) = unit.filter(|unit| is_unit(unit.text.as_bytes())) {
            // Reassemble a journal line from its columns: `Jul 23 11:26:15`, `db-1`, `etcd[181]`, …
            let before = cells.iter().take(record_column - 1).map(|cell| format!("{} ", cell.text));
            let header = before.collect::<String>() + &unit.text;
            found.iter_mut().for_each(|line| line.text = format!("{header}: {}", line.text));
        } else if found.iter().all(|line| line.basis == Basis::Place)
            && let Some(text) = rebuild(&fields, labels.time).map(|rebuilt| rebuilt.text)
        {
            found = vec![Found::new(text, row.lines().next()?, Basis::Fields)];
        }
        found.iter_mut().for_each(|line| line.labels.inherit(&labels));
        Some(found)
    }
}

fn cell(raw: &str) -> Unescaped<'_> {
    let inner = raw.strip_prefix('"').and_then(|raw| raw.strip_suffix('"'));
    // Some tools put quotes around a cell without doubling those in it.
    match inner {
        Some(inner) if inner.replace("\"\"", "").contains('"') => Unescaped::verbatim(inner),
        Some(inner) => Unescaped::from_csv(inner),
        None => Unescaped::verbatim(raw),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the text with each log line in place of the line that it was read from.
    fn records(text: &str) -> String {
        let Some(mut table) = Table::detect(text) else { return text.to_owned() };
        let source = crate::bundle::Source::new("export.csv");
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let mut read = Vec::new();
        for (line, number) in text.lines().zip(1..) {
            read.extend(table.line(source.line(number, line)));
        }
        let mut lines = vec![String::new(); text.split('\n').count()];
        for unpacked in read.into_iter().chain(table.finish()) {
            let (Unpacked::Other(line) | Unpacked::Entry(Entry { line, .. })) = unpacked;
            lines[usize::try_from(line.line().number()).unwrap() - 1] = line.text().to_owned();
        }
        lines.join("\n")
    }

    #[test]
    fn a_table_is_read_as_the_records_in_it_on_their_lines() {
        for (table, text) in [
            (
                "@timestamp,@message,@logStream\r\n2026-12-23 10:26:00.123,\"a \"\"b\"\", c d\ne\",x\r\n2026-12-23 10:26:00.123,f,x\r\n",
                "\na \"b\", c d\ne\nf\n",
            ),
            (
                "\u{feff}Zeit;Host;Ereignis\n23.12.2026 10:26;m1;W | a: b\n23.12.2026 10:26;m1;I | c",
                "\nW | a: b\nI | c",
            ),
            (
                "Time\tHost\tUnit\tMessage\nJul 23 11:26:15\tdb-1\tetcd[18]\ta b c\n",
                "\nJul 23 11:26:15 db-1 etcd[18]: a b c\n",
            ),
            (
                "time,msg\n10:26:00.123,{\"a\":\"b c d\",\"e\":\"f\"}\n",
                "\n{\"a\":\"b c d\",\"e\":\"f\"}\n",
            ),
            ("sep=,\r\ntime,msg\r\n10:26:00.123,a b c\r\n", "\n\na b c\n"),
            ("errors of etcd,,\ntime,pod,msg\n10:26:00.123,a,b c d\n", "\n\nb c d\n"),
            ("time,pod,msg,\n10:26:00.123,a,b c d,\n", "\nb c d\n"),
            ("time,msg\r10:26:00.123,a b c\r10:26:00.124,\"d, e f\"\r", "\na b c\nd, e f\n"),
            (
                "time,msg,host\n10:26:00.123,a b c,d\nof another, kind of line\n",
                "\na b c\nof another, kind of line\n",
            ),
        ] {
            assert_eq!(records(table), text, "{table}");
        }
    }

    #[test]
    fn the_letter_case_of_the_header_does_not_matter() {
        let read = |header: &str| records(&format!("{header}\nwarn,wal/wal.go:7,a b c,EOF\n"));
        for header in ["Level,Caller,Msg,Error", "LEVEL,CALLER,MSG,ERROR"] {
            assert_eq!(read(header), read("level,caller,msg,error"));
        }
    }

    #[test]
    fn other_texts_stay_as_they_are() {
        for text in [
            "Hi,team\nsince today, etcd is slow\n",
            "name,value\netcd_a,1\netcd_b,2\n",
            "time,value\n10:26:00.123,17\n",
            "Time,Metric,Value\n1780999700000,a b c,0.796\n",
        ] {
            assert_eq!(records(text), text);
        }
        for text in [
            "8e9e05c52164694d, started, db-1, http://10.0.0.1:2380\n",
            "\"Time\",\"etcd_a{b=\"\"c\"\"}\"\n",
            "a b c\nd,e\n",
            "",
        ] {
            assert!(Table::detect(text).is_none(), "{text}");
        }
    }

    #[test]
    fn an_unclosed_quote_loses_no_rows() {
        let begin = "time,msg,host\n10:26:00.123,a b c,d\n";
        let rows = "10:26:00.123,e f g,d\n".repeat(3 * MAX_ROW_BYTES / 20);
        let read = records(&format!("{begin}10:26:00.123,\"a b c,d\n{rows}"));
        assert_eq!(read.lines().filter(|line| *line == "e f g").count(), rows.lines().count());
        let long = "x".repeat(3 * MAX_ROW_BYTES);
        assert_eq!(
            records(&format!("{begin}10:26:00.123,\"a {long}\",d\n{begin}")).lines().last(),
            Some("a b c")
        );
    }
}
