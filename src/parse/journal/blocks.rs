//! Parses multi-line journal entries: `journalctl -o export`, `-o verbose` and `-o json-pretty`.

use std::{borrow::Cow, collections::BTreeMap};

use jiff::Timestamp;

use super::Entry;
use crate::{
    bundle::{Line, OwnedLine},
    parse::log::full_date,
};

/// The maximum number of bytes buffered for one entry. journald cuts a message at 48 KiB, and a
/// message written as a JSON byte array takes 5 times that.
const MAX_ENTRY_BYTES: usize = 1024 * 1024;

/// The journal fields that are used.
const FIELDS: [&str; 7] = [
    "__REALTIME_TIMESTAMP",
    "MESSAGE",
    "_HOSTNAME",
    "SYSLOG_IDENTIFIER",
    "_COMM",
    "_PID",
    "PRIORITY",
];

/// The result of passing one line to [`Blocks`].
#[derive(Debug, Default)]
pub struct LineOutcome {
    /// The entry that ended with or before this line, and the line that contains its message.
    pub entry: Option<(Entry<'static>, OwnedLine)>,
    /// A buffered line that turned out not to start an entry. It precedes the current line.
    pub released: Option<OwnedLine>,
    /// Whether the line is a part of an entry.
    pub is_part: bool,
}

/// Assembles multi-line entries.
#[derive(Debug, Default)]
pub struct Blocks {
    open: Option<Open>,
}

#[derive(Debug)]
enum Open {
    /// A `{` alone on its line. The next line shows whether it starts a journal entry.
    Brace(OwnedLine),
    Export(Fields),
    Verbose(Fields),
    Pretty {
        text: String,
        message: Option<OwnedLine>,
    },
}

#[derive(Debug, Default)]
struct Fields {
    values: BTreeMap<&'static str, String>,
    message: Option<OwnedLine>,
    bytes: usize,
    /// For `-o export`: the current binary field, whose value follows as length and bytes, and
    /// whether the length has been skipped.
    binary: Option<(Option<&'static str>, bool)>,
    /// For `-o verbose`: the header's date and the timestamp in its cursor.
    header: Option<(String, Option<Timestamp>)>,
}

impl Blocks {
    /// Whether no entry is in progress.
    pub fn is_idle(&self) -> bool {
        self.open.is_none()
    }

    /// Parses the next line.
    pub fn line(&mut self, line: Line<'_>) -> LineOutcome {
        let text = line.text();
        match self.open.take() {
            None => self.begin(line),
            Some(Open::Brace(_)) if is_pretty_field(text) => {
                self.open = Some(Open::Pretty { text: "{".into(), message: None });
                self.line(line)
            }
            Some(Open::Brace(kept)) => LineOutcome { released: Some(kept), ..self.begin(line) },
            Some(Open::Pretty { mut text, mut message }) => {
                if text.len() + line.text().len() <= MAX_ENTRY_BYTES {
                    text.push_str(line.text());
                }
                if line.text().starts_with("\t\"MESSAGE\"") {
                    message = Some(line.to_owned_line());
                }
                if line.text().starts_with('}') {
                    return LineOutcome {
                        entry: Entry::from_json(&text).map(Entry::into_owned).zip(message),
                        released: None,
                        is_part: true,
                    };
                }
                self.open = Some(Open::Pretty { text, message });
                LineOutcome { is_part: true, ..LineOutcome::default() }
            }
            Some(Open::Export(mut fields)) => {
                if fields.export(line) {
                    self.open = Some(Open::Export(fields));
                    return LineOutcome { is_part: true, ..LineOutcome::default() };
                }
                let is_part = text.is_empty();
                let entry = fields.entry();
                if is_part {
                    LineOutcome { entry, released: None, is_part }
                } else {
                    LineOutcome { entry, ..self.begin(line) }
                }
            }
            Some(Open::Verbose(mut fields)) => {
                let Some(indented) = text.strip_prefix("    ") else {
                    return LineOutcome { entry: fields.entry(), ..self.begin(line) };
                };
                fields.pair(indented, line);
                self.open = Some(Open::Verbose(fields));
                LineOutcome { is_part: true, ..LineOutcome::default() }
            }
        }
    }

    /// Flushes the entry or line that is pending at the end of the text.
    pub fn finish(&mut self) -> LineOutcome {
        match self.open.take() {
            Some(Open::Export(fields) | Open::Verbose(fields)) => {
                LineOutcome { entry: fields.entry(), ..LineOutcome::default() }
            }
            Some(Open::Brace(kept)) => {
                LineOutcome { released: Some(kept), ..LineOutcome::default() }
            }
            _ => LineOutcome::default(),
        }
    }

    fn begin(&mut self, line: Line<'_>) -> LineOutcome {
        let text = line.text();
        self.open = if text == "{" {
            Some(Open::Brace(line.to_owned_line()))
        } else if text.starts_with("__CURSOR=") || text.starts_with("__REALTIME_TIMESTAMP=") {
            let mut fields = Fields::default();
            fields.export(line);
            Some(Open::Export(fields))
        } else {
            header(text)
                .map(|header| Open::Verbose(Fields { header: Some(header), ..Fields::default() }))
        };
        LineOutcome { is_part: self.open.is_some(), ..LineOutcome::default() }
    }
}

/// Matches `"_COMM" : "etcd",` after a tab. Only journald indents and spaces JSON this way.
fn is_pretty_field(text: &str) -> bool {
    text.strip_prefix("\t\"")
        .and_then(|rest| rest.split_once("\" : "))
        .is_some_and(|(key, _)| is_key(key))
}

fn is_key(word: &str) -> bool {
    !word.is_empty()
        && word.len() <= 64
        && word.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit() || b == b'_')
}

fn known(key: &str) -> Option<&'static str> {
    FIELDS.into_iter().find(|field| *field == key)
}

/// Parses `Sun 2026-11-22 22:18:20.000022 UTC [s=…;t=660e4dacde316;x=…]`. The cursor contains the
/// timestamp in hex, independent of the time zone.
fn header(text: &str) -> Option<(String, Option<Timestamp>)> {
    let (stamp, rest) = full_date(text)?;
    let cursor = rest.strip_prefix(" [s=")?.strip_suffix(']')?;
    let micros =
        cursor.split(';').find_map(|part| i64::from_str_radix(part.strip_prefix("t=")?, 16).ok());
    Some((
        stamp.as_read().to_owned(),
        micros.and_then(|micros| Timestamp::from_microsecond(micros).ok()),
    ))
}

impl Fields {
    /// Parses a line of `-o export`. Returns false if it is not one.
    fn export(&mut self, line: Line<'_>) -> bool {
        let text = line.text();
        if let Some((field, false)) = self.binary {
            // The length takes eight bytes and ends in NULs; one of its first bytes may be a
            // newline.
            if let Some((_, value)) = text.rsplit_once("\0\0\0\0") {
                self.binary = Some((field, true));
                self.set(field, value.trim_start_matches('\0'), line);
            }
            return true;
        }
        if self.pair(text, line) {
            self.binary = None;
            return true;
        }
        if is_key(text) {
            self.binary = Some((known(text), false));
            return true;
        }
        // A binary value can contain newlines.
        let Some((field, true)) = self.binary.filter(|_| !text.is_empty()) else { return false };
        if let Some(value) = field.and_then(|field| self.values.get_mut(field))
            && self.bytes + text.len() <= MAX_ENTRY_BYTES
        {
            self.bytes += text.len();
            value.push('\n');
            value.push_str(text);
        }
        true
    }

    /// Parses `KEY=value`. Returns false for any other text.
    fn pair(&mut self, text: &str, line: Line<'_>) -> bool {
        let Some((key, value)) = text.split_once('=').filter(|(key, _)| is_key(key)) else {
            return false;
        };
        self.set(known(key), value, line);
        true
    }

    fn set(&mut self, field: Option<&'static str>, value: &str, line: Line<'_>) {
        let Some(field) = field.filter(|_| self.bytes + value.len() <= MAX_ENTRY_BYTES) else {
            return;
        };
        self.bytes += value.len();
        self.values.insert(field, value.to_owned());
        if field == "MESSAGE" {
            self.message = Some(line.to_owned_line());
        }
    }

    fn entry(mut self) -> Option<(Entry<'static>, OwnedLine)> {
        let (date, instant) = self.header.take().unzip();
        let mut value = |field| self.values.remove(field);
        let micros = value("__REALTIME_TIMESTAMP");
        let of_micros = || {
            micros
                .as_ref()?
                .parse()
                .ok()
                .and_then(|micros| Timestamp::from_microsecond(micros).ok())
        };
        let entry = Entry {
            message: value("MESSAGE")?.into(),
            at: instant.flatten().or_else(of_micros),
            host: value("_HOSTNAME").map(Cow::Owned),
            process: value("SYSLOG_IDENTIFIER").or_else(|| value("_COMM")).map(Cow::Owned),
            pid: value("_PID").map(Cow::Owned),
            priority: value("PRIORITY").map(Cow::Owned),
            time: date.or(micros.clone())?.into(),
            etcd_origin: None,
        };
        Some((entry, self.message?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    /// The message, process, timestamp and line number of an entry.
    type Found = (String, String, String, u64);

    /// Returns the entries, and the lines that belong to no entry.
    fn entries(text: &str) -> (Vec<Found>, Vec<String>) {
        let (source, mut blocks) = (Source::new("x"), Blocks::default());
        let (mut out, mut others) = (Vec::new(), Vec::new());
        let mut note = |taken: LineOutcome, text: &str| {
            if let Some((entry, kept)) = taken.entry {
                let at = entry.at.map(|at| at.to_string()).unwrap_or_default();
                out.push((
                    entry.message().to_owned(),
                    entry.process().unwrap_or_default().to_owned(),
                    at,
                    kept.line().number(),
                ));
            }
            others.extend(taken.released.map(|kept| kept.line().text().to_owned()));
            if !taken.is_part && !text.is_empty() {
                others.push(text.to_owned());
            }
        };
        for (text, number) in text.split('\n').zip(1..) {
            let taken = blocks.line(source.line(number, text));
            note(taken, text);
        }
        note(blocks.finish(), "");
        (out, others)
    }

    fn etcd(message: &str, line: u64) -> Found {
        (message.into(), "etcd".into(), "2026-11-22T22:18:20.000022Z".into(), line)
    }

    #[test]
    fn export_gives_entries_of_text_and_of_bytes() {
        let entry = "__CURSOR=s=1\n__REALTIME_TIMESTAMP=1795385900000022\n_HOSTNAME=h\nMESSAGE=election = 1000ms\nSYSLOG_IDENTIFIER=etcd\n\n";
        let bytes = "__CURSOR=s=2\n__REALTIME_TIMESTAMP=1795385900000022\nMESSAGE\nE\0\0\0\0\0\0\0one\ntwo\n_COMM=etcd\n";
        let ten = "__CURSOR=s=2\n__REALTIME_TIMESTAMP=1795385900000022\nMESSAGE\n\n\0\0\0\0\0\0\0ten bytes!\n_COMM=etcd\n\n";
        let (found, others) = entries(&format!("{entry}{ten}{bytes}"));
        assert_eq!(
            found,
            [etcd("election = 1000ms", 4), etcd("ten bytes!", 11), etcd("one\ntwo", 17)]
        );
        assert_eq!(others, [""; 0]);
    }

    #[test]
    fn verbose_has_its_instant_in_the_cursor_whatever_the_zone() {
        let text = "Mon 2026-11-23 06:18:20.000022 CST [s=76e;i=16;t=660e4dacde316;x=73]\n    _COMM=etcd\n    MESSAGE=m = 1\n    _PID=5\nother";
        let (found, others) = entries(&format!("{text}\n{text}"));
        assert_eq!(found, [etcd("m = 1", 3), etcd("m = 1", 8)]);
        assert_eq!(others, ["other", "other"]);
    }

    #[test]
    fn pretty_json_of_a_journal_is_read_and_other_json_is_given_back() {
        let entry = "{\n\t\"__REALTIME_TIMESTAMP\" : \"1795385900000022\",\n\t\"MESSAGE\" : [\n\t\t109,\n\t\t10\n\t],\n\t\"_COMM\" : \"etcd\"\n}\n";
        let (found, others) = entries(&format!("{entry}{{\n  \"health\": true\n}}\n{entry}"));
        assert_eq!(found, [etcd("m", 3), etcd("m", 14)]);
        assert_eq!(others, ["{", "  \"health\": true", "}"]);
    }
}
