//! Prints merged log lines, and the lines around a citation.

use std::{
    fmt::Write as _,
    io::{self, Write},
    ops::Range,
};

use anstyle::{AnsiColor, Style};
use unicode_width::UnicodeWidthStr;

use super::{axis, markdown};
use crate::{
    diagnosis::{
        axis::TimeAxis,
        excerpts::{Context, LineLevel},
        log_record::{Dating, IdNames, LineCounts, LogRecord},
    },
    text::{InputNames, Untrusted},
    words::{Values, Words, fill},
};

/// The amount of text that is written at once: the capacity of a pipe on Linux.
const CHUNK_BYTES: usize = 64 << 10;

/// The width up to which names are padded. One long name should not move all lines to the right.
const MAX_LABEL_COLUMNS: usize = 32;

/// The number of a line's fields whose names are kept apart. etcd's longest line has about 50.
const MAX_COMPARED_FIELDS: usize = 128;

/// No line can close this fence, because each has a time, a level or a number.
const FENCE: &str = "```";

/// The forms in which lines are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineFormat {
    /// Plain text.
    Text,
    /// One JSON object a line.
    Json,
    /// The text in a block of code.
    Markdown,
}

/// Formats log lines one by one, without allocating for each.
#[derive(Debug)]
pub struct LineWriter<'a> {
    format: LineFormat,
    axis: &'a TimeAxis,
    names: &'a IdNames,
    is_coloured: bool,
    label_columns: usize,
    chunk: String,
    /// The places in `chunk` of the names of the current line's fields.
    field_names: Vec<Range<usize>>,
    peers: Vec<&'a str>,
}

impl<'a> LineWriter<'a> {
    /// Prepares the columns for these labels.
    pub fn new<'l>(
        format: LineFormat,
        axis: &'a TimeAxis,
        names: &'a IdNames,
        labels: impl Iterator<Item = &'l str>,
        is_coloured: bool,
        words: &Words,
    ) -> Self {
        let widths =
            labels.map(|it| names.short(it).width()).filter(|width| *width <= MAX_LABEL_COLUMNS);
        let chunk = match format {
            LineFormat::Markdown => format!("{}\n\n{FENCE}text\n", axis::heading(axis, words)),
            LineFormat::Text | LineFormat::Json => String::new(),
        };
        Self {
            format,
            axis,
            names,
            is_coloured: is_coloured && format == LineFormat::Text,
            label_columns: widths.max().unwrap_or_default(),
            chunk,
            field_names: Vec::new(),
            peers: Vec::new(),
        }
    }

    /// Adds a line. Only whole lines reach `out`.
    ///
    /// # Errors
    /// When `out` fails.
    pub fn write(&mut self, record: &LogRecord<'_>, out: &mut dyn Write) -> io::Result<()> {
        match self.format {
            LineFormat::Json => self.push_json(record),
            LineFormat::Text | LineFormat::Markdown => self.push_text(record),
        }
        if self.chunk.len() >= CHUNK_BYTES {
            out.write_all(self.chunk.as_bytes())?;
            self.chunk.clear();
        }
        Ok(())
    }

    /// Writes the last lines.
    ///
    /// # Errors
    /// When `out` fails.
    pub fn finish(mut self, out: &mut dyn Write) -> io::Result<()> {
        if self.format == LineFormat::Markdown {
            self.chunk.extend([FENCE, "\n"]);
        }
        out.write_all(self.chunk.as_bytes())
    }

    fn push_text(&mut self, record: &LogRecord<'_>) {
        let out = &mut self.chunk;
        let label = self.names.short(record.label);
        out.push_str(label);
        push_spaces(out, self.label_columns.saturating_sub(label.width()) + 2);
        let start = out.len();
        axis::push_precise(out, self.axis, record.time.unwrap_or_default());
        // The part of the time that the line does not state stays blank.
        let unstated = match record.dating {
            Dating::Exact => 0,
            Dating::Second => ".000000".len(),
            Dating::Undated => out.len() - start,
        };
        out.truncate(out.len() - unstated);
        push_spaces(out, unstated + 1);
        let level = record.level.map_or("-", LineLevel::as_str);
        match record.level.filter(|_| self.is_coloured).and_then(style) {
            Some(style) => _ = write!(out, "{style}{level}{style:#}"),
            None => out.push_str(level),
        }
        push_spaces(out, "error ".len() - level.len());
        record.body.push_readable(self.names, out);
        out.push('\n');
    }

    fn push_json(&mut self, record: &LogRecord<'_>) {
        let (out, body) = (&mut self.chunk, &record.body);
        match record.time {
            Some(time) => {
                out.push_str("{\"time\":\"");
                axis::push_machine(out, self.axis, time);
                out.push('"');
            }
            None => out.push_str("{\"time\":null"),
        }
        let is_dated = record.dating != Dating::Undated;
        out.push_str(if is_dated { ",\"dated\":true" } else { ",\"dated\":false" });
        // DuckDB takes a column's type from the first lines, so an unknown text is empty, not null.
        for (key, value) in [
            (",\"member\":", if record.is_named { record.label } else { "" }),
            (",\"program\":", body.program),
            (",\"level\":", record.level.map_or("", LineLevel::as_str)),
            (",\"caller\":", body.caller),
            (",\"message\":", body.message),
        ] {
            out.push_str(key);
            push_string(out, value);
        }
        self.push_fields(record);
        self.push_peers(record);
        self.chunk.push_str(",\"path\":");
        push_string(&mut self.chunk, record.path);
        // Writing to a string cannot fail.
        let _ = writeln!(self.chunk, ",\"line\":{}}}", record.line);
    }

    fn push_fields(&mut self, record: &LogRecord<'_>) {
        let out = &mut self.chunk;
        out.push_str(",\"fields\":{");
        self.field_names.clear();
        for (name, value) in record.body.fields() {
            out.push_str(if self.field_names.is_empty() { "" } else { "," });
            let start = out.len();
            push_string(out, name);
            let place = start..out.len() - 1;
            // etcd logs some names twice. jq would drop one value, and DuckDB the whole file.
            let name_at = |place: &Range<usize>| out.as_bytes().get(place.clone());
            let earlier =
                self.field_names.iter().filter(|it| name_at(it) == name_at(&place)).count();
            if earlier > 0 {
                out.pop();
                let _ = write!(out, "#{}\"", earlier + 1);
            }
            if self.field_names.len() < MAX_COMPARED_FIELDS {
                self.field_names.push(place);
            }
            out.push(':');
            push_string(out, value);
        }
        out.push('}');
    }

    /// Lists the other members whose ids the line has. Its text keeps the bare ids, for comparisons.
    fn push_peers(&mut self, record: &LogRecord<'_>) {
        let (names, peers) = (self.names, &mut self.peers);
        peers.clear();
        names.find(record.body.content, |_, name| {
            if name != record.label && !peers.contains(&name) {
                peers.push(name);
            }
        });
        self.chunk.push_str(",\"peers\":[");
        for (at, peer) in peers.iter().enumerate() {
            self.chunk.push_str(if at > 0 { "," } else { "" });
            push_string(&mut self.chunk, peer);
        }
        self.chunk.push(']');
    }
}

fn style(level: LineLevel) -> Option<Style> {
    match level {
        LineLevel::Debug | LineLevel::Info => None,
        LineLevel::Warn => Some(Style::new().bold()),
        LineLevel::Error | LineLevel::Fatal => Some(AnsiColor::Red.on_default().bold()),
    }
}

fn push_spaces(out: &mut String, count: usize) {
    out.extend(std::iter::repeat_n(' ', count));
}

/// Appends a JSON string. The text is escaped for terminals, so it has no control characters.
fn push_string(out: &mut String, text: &str) {
    out.push('"');
    let mut from = 0;
    for at in memchr::memchr2_iter(b'"', b'\\', text.as_bytes()) {
        out.extend([text.get(from..at).unwrap_or_default(), "\\"]);
        from = at;
    }
    out.push_str(text.get(from..).unwrap_or_default());
    out.push('"');
}

/// Returns the sentences that follow the lines: their number, their clocks, and the omissions.
pub fn notes(counts: &LineCounts, axis: &TimeAxis, words: &Words) -> Vec<String> {
    let says = &words.log_lines;
    let counted = |sentence, n: u64, example: Option<&Untrusted>| {
        let mut values = Values::from([("n", n.to_string())]);
        values.extend(example.map(|path| ("path", path.escaped().to_string())));
        (n > 0).then(|| fill(sentence, &values))
    };
    let listed =
        |sentence, paths: &[Untrusted]| counted(sentence, paths.len() as u64, paths.first());
    let mut notes = vec![counted(says.printed, counts.printed, None).unwrap_or(says.none.into())];
    if counts.printed > 0 {
        notes.push(axis::heading(axis, words));
        notes.extend(axis::notes(axis, words));
    }
    notes.extend(counted(says.copies, counts.copies, None));
    notes.extend(counted(says.undated, counts.undated, None));
    notes.extend(counted(says.other_lines, counts.other_lines, None));
    notes.extend(listed(says.unrelated_logs, &counts.unrelated_logs));
    notes.extend(listed(says.searched_logs, &counts.searched_logs));
    notes.extend(counted(says.unread_files, counts.unread_files as u64, None));
    notes
}

/// A line around a citation, in JSON.
#[derive(serde::Serialize)]
struct ContextRow<'a> {
    path: &'a Untrusted,
    line: u64,
    cited: bool,
    text: &'a Untrusted,
}

/// Writes the lines around citations.
///
/// # Errors
/// When `out` fails.
pub fn write_contexts(
    contexts: &[Context],
    inputs: &InputNames,
    format: LineFormat,
    out: &mut dyn Write,
) -> io::Result<()> {
    for (at, context) in contexts.iter().enumerate() {
        let (gap, path) = (if at > 0 { "\n" } else { "" }, inputs.path(context.path.raw()));
        let title = format!("{}:{}", path.escaped(), context.line);
        match format {
            LineFormat::Json => write_rows(context, out)?,
            LineFormat::Text => {
                writeln!(out, "{gap}{title}")?;
                write_numbered(context, Style::new().bold(), out)?;
            }
            LineFormat::Markdown => {
                writeln!(out, "{gap}{}\n\n{FENCE}text", markdown::plain(&title))?;
                write_numbered(context, Style::new(), out)?;
                writeln!(out, "{FENCE}")?;
            }
        }
    }
    Ok(())
}

fn write_rows(context: &Context, out: &mut dyn Write) -> io::Result<()> {
    context.lines.iter().try_for_each(|line| {
        let cited = (context.line..=context.end_line).contains(&line.number);
        let row = ContextRow { path: &context.path, line: line.number, cited, text: &line.text };
        serde_json::to_writer(&mut *out, &row)?;
        writeln!(out)
    })
}

fn write_numbered(context: &Context, cited: Style, out: &mut dyn Write) -> io::Result<()> {
    let width = context.lines.last().map_or(0, |line| line.number.to_string().len());
    context.lines.iter().try_for_each(|line| {
        let is_cited = (context.line..=context.end_line).contains(&line.number);
        let (mark, style) = if is_cited { ('>', cited) } else { (' ', Style::new()) };
        let text = Untrusted::from(line.text.raw().replace('\t', "    "));
        writeln!(out, "{style}{mark} {:>width$}  {}{style:#}", line.number, text.escaped())
    })
}
