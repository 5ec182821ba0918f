//! Extracts the log records from logs that were exported as a table or saved from a spreadsheet.

use std::{
    borrow::Cow,
    io::{self, Read},
};

use memchr::{memchr, memchr2, memrchr};

/// The number of bytes used to detect the columns, and the maximum length of a row.
const BLOCK_BYTES: usize = 64 * 1024;

const DELIMITERS: [u8; 3] = [b'\t', b';', b','];

/// Maximum length of a column name or a timestamp, in bytes.
const MAX_NAME_LEN: usize = 40;

/// Common names of the column that contains the log records.
const RECORD_COLUMN_NAMES: &[&str] = &[
    "message",
    "@message",
    "msg",
    "log",
    "line",
    "_raw",
    "text",
    "textpayload",
    "body",
    "content",
    "meldung",
    "nachricht",
    "消息",
    "日志",
    "日志内容",
    "内容",
];

/// The column layout of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct TableLayout {
    delimiter: u8,
    columns: usize,
    /// The index of the column that contains the log records.
    record_column: usize,
}

/// Whether a text may be a table, because it begins with a header row.
pub(in crate::bundle) fn may_be_sheet(head: &[u8]) -> bool {
    let head = head.get(title_len(head)..).unwrap_or_default();
    DELIMITERS.iter().any(|delimiter| column_names(head, *delimiter).is_some())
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
        let is_part =
            |c: char| c.is_alphanumeric() || matches!(c, '_' | '@' | '.' | '-' | ' ' | '(' | ')');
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
    field.len() <= MAX_NAME_LEN
        && field.iter().filter(|byte| byte.is_ascii_digit()).count() >= 4
        && field.iter().any(|byte| matches!(byte, b':' | b'-' | b'/' | b'.'))
}

impl TableLayout {
    /// Detects the layout from the first rows. The record column is found by its name or, if there
    /// is a time column, by containing sentences.
    fn detect(text: &[u8]) -> Option<Self> {
        DELIMITERS.iter().find_map(|delimiter| Self::detect_with_delimiter(text, *delimiter))
    }

    fn detect_with_delimiter(text: &[u8], delimiter: u8) -> Option<Self> {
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
        let named = names
            .iter()
            .position(|name| RECORD_COLUMN_NAMES.contains(&name.to_lowercase().as_str()));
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

    /// Writes the log record of a row, or the unchanged row if it does not fit the layout.
    fn write(self, row: &[u8], out: &mut Vec<u8>) {
        let whole = row.trim_ascii_end();
        let fields = fields(whole, self.delimiter);
        let Some(record) = fields.get(self.record_column).filter(|_| self.fits(fields.len()))
        else {
            return out.extend_from_slice(row);
        };
        // Reassemble a journal line from its columns: `Jul 23 11:26:15`, `db-1`, `etcd[181]`, …
        let before = fields.get(..self.record_column).unwrap_or_default();
        if let Some((unit, before)) = before.split_last().filter(|(unit, _)| is_unit(unit)) {
            before.iter().for_each(|field| out.extend(unquote(field).iter().chain(b" ")));
            out.extend(unit.iter().chain(b": "));
        }
        if fields.len() > self.columns {
            let length: usize =
                fields.iter().skip(self.record_column).map(|field| field.len() + 1).sum();
            out.extend_from_slice(whole.get(whole.len() + 1 - length..).unwrap_or_default());
        } else {
            out.extend_from_slice(&unquote(record));
        }
        out.extend(row.ends_with(b"\n").then_some(b'\n'));
    }
}

/// Whether a field is a process name with a PID, such as `etcd[18129]`.
fn is_unit(field: &[u8]) -> bool {
    let id = field.strip_suffix(b"]").and_then(|field| field.rsplit(|byte| *byte == b'[').next());
    id.is_some_and(|id| {
        !id.is_empty() && id.len() + 2 < field.len() && id.iter().all(u8::is_ascii_digit)
    })
}

/// A reader that extracts the log records from a table in bounded memory. Line numbers are
/// preserved.
pub(in crate::bundle) struct SheetReader<R> {
    from: R,
    layout: Option<TableLayout>,
    is_begun: bool,
    /// Whether lines end with a bare carriage return, as in Excel for Mac.
    has_returns: bool,
    /// Whether the next bytes continue a line that was too long.
    is_cut: bool,
    /// The bytes that were read but not yet converted.
    raw: Vec<u8>,
    text: Vec<u8>,
    at: usize,
    at_eof: bool,
}

impl<R: Read> SheetReader<R> {
    pub(in crate::bundle) fn new(from: R) -> Self {
        Self {
            from,
            layout: None,
            is_begun: false,
            has_returns: false,
            is_cut: false,
            raw: Vec::new(),
            text: Vec::new(),
            at: 0,
            at_eof: false,
        }
    }

    /// Reads more rows and converts the complete ones.
    fn fill(&mut self) -> io::Result<()> {
        let more = BLOCK_BYTES.saturating_sub(self.raw.len()).max(1);
        let old = self.raw.len();
        self.at_eof = self.from.by_ref().take(more as u64).read_to_end(&mut self.raw)? == 0;
        self.has_returns |= !self.is_begun && memchr(b'\n', &self.raw).is_none();
        if self.has_returns {
            self.raw
                .iter_mut()
                .skip(old)
                .filter(|byte| **byte == b'\r')
                .for_each(|byte| *byte = b'\n');
        }
        self.at = 0;
        self.text.clear();
        let mut written = 0;
        if !std::mem::replace(&mut self.is_begun, true) {
            let title = title_len(&self.raw);
            let table = self.raw.get(title..).unwrap_or_default();
            self.layout = TableLayout::detect(table);
            // The header row and the title each become an empty line.
            if let Some(end) = self.layout.and_then(|_| memchr(b'\n', table)) {
                written = title + end;
                self.text.extend((title > 0).then_some(b'\n'));
            }
        }
        let Some(form) = self.layout else {
            std::mem::swap(&mut self.raw, &mut self.text);
            return Ok(());
        };
        while let Some(rest) = self.raw.get(written..).filter(|rest| !rest.is_empty()) {
            let end = if self.is_cut {
                memchr(b'\n', rest).map(|end| end + 1)
            } else {
                end_of_row(rest, form.delimiter)
            };
            if end.is_none() && rest.len() < BLOCK_BYTES && !self.at_eof {
                break;
            }
            // After an unclosed quote, each line counts as a row. The rest of an overlong line is
            // copied unchanged.
            let lines =
                || memrchr(b'\n', rest).filter(|_| !self.at_eof).map_or(rest.len(), |end| end + 1);
            let rows = rest.get(..end.unwrap_or_else(lines)).unwrap_or_default();
            if self.is_cut {
                self.text.extend_from_slice(rows);
            } else if end.is_some() {
                form.write(rows, &mut self.text);
            } else {
                rows.split_inclusive(|byte| *byte == b'\n')
                    .for_each(|row| form.write(row, &mut self.text));
            }
            self.is_cut = !rows.ends_with(b"\n");
            written += rows.len();
        }
        self.raw.drain(..written);
        Ok(())
    }
}

impl<R: Read> Read for SheetReader<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.at == self.text.len() && !self.at_eof {
            self.fill()?;
        }
        let mut rest = self.text.get(self.at..).unwrap_or_default();
        let n = rest.read(into)?;
        self.at += n;
        Ok(n)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn records(table: &str) -> String {
        let mut text = String::new();
        assert!(may_be_sheet(table.as_bytes()), "{table}");
        SheetReader::new(table.as_bytes()).read_to_string(&mut text).unwrap();
        text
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
            assert!(!may_be_sheet(text.as_bytes()), "{text}");
        }
    }

    #[test]
    fn an_unclosed_quote_loses_no_rows() {
        let begin = "time,msg,host\n10:26:00.123,a b c,d\n";
        let rows = "10:26:00.123,e f g,d\n".repeat(3 * BLOCK_BYTES / 20);
        let read = records(&format!("{begin}10:26:00.123,\"a b c,d\n{rows}"));
        assert_eq!(read.lines().filter(|line| *line == "e f g").count(), rows.lines().count());
        let long = "x".repeat(3 * BLOCK_BYTES);
        assert_eq!(
            records(&format!("{begin}10:26:00.123,\"a {long}\",d\n{begin}")).lines().last(),
            Some("a b c")
        );
    }
}
