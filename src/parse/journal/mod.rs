//! Parses journald entries from `journalctl -o json`, which has one object per line. Multi-line
//! formats are in `blocks`.

mod blocks;

pub use blocks::{Blocks, LineOutcome};

use std::{borrow::Cow, sync::LazyLock};

use jiff::{Timestamp, fmt::temporal::DateTimePrinter};
use memchr::memmem::Finder;

use super::log::{Form, Level, LogLine, Stamp, Value, When, visit_object, visit_strings};

/// One entry of a journal.
#[derive(Debug, Default)]
pub struct Entry<'a> {
    message: Cow<'a, str>,
    time: Cow<'a, str>,
    at: Option<Timestamp>,
    host: Option<Cow<'a, str>>,
    process: Option<Cow<'a, str>>,
    pid: Option<Cow<'a, str>>,
    priority: Option<Cow<'a, str>>,
    /// The unit, container or executable, if it is named after etcd. The process may be a shell.
    etcd_origin: Option<Cow<'a, str>>,
}

/// An entry that may still lack its required fields.
#[derive(Default)]
struct Draft<'a> {
    entry: Entry<'a>,
    message: Option<Cow<'a, str>>,
    time: Option<Cow<'a, str>>,
}

impl<'a> Draft<'a> {
    #[inline]
    fn set(&mut self, key: &str, value: Value<'a>) {
        match key {
            "MESSAGE" => self.message = message_of(value),
            "__REALTIME_TIMESTAMP" => self.time = value.string(),
            _ => self.entry.set(key, value),
        }
    }
}

impl<'a> Entry<'a> {
    /// Parses a line of `journalctl -o json`.
    pub fn read(text: &'a str) -> Option<Self> {
        static TIME_KEY: LazyLock<Finder<'static>> =
            LazyLock::new(|| Finder::new("\"__REALTIME_TIMESTAMP\""));
        // `-o json-seq` and `-o json-sse` add a short prefix to each object.
        let text = text.strip_prefix("data: ").unwrap_or(text).trim_start_matches('\u{1e}');
        // Before systemd 240, blanks stand inside the braces and around the colons.
        if !text.starts_with('{') || TIME_KEY.find(text.as_bytes()).is_none() {
            return None;
        }
        Self::from_json(text)
    }

    fn from_json(text: &'a str) -> Option<Self> {
        let mut draft = Draft::default();
        if visit_strings(text, |key, value| draft.set(key, value)).is_none() {
            draft = Draft::default();
            let rest = visit_object(text, |key, value| draft.set(key, value));
            (rest.trim() == "}").then_some(())?;
        }
        let (message, time) = (draft.message?, draft.time?);
        let at = time.parse().ok().and_then(|micros| Timestamp::from_microsecond(micros).ok());
        Some(Self { message, time, at, ..draft.entry })
    }

    /// Keeps an optional field, whatever the order of the fields.
    #[inline]
    fn set(&mut self, key: &str, value: Value<'a>) {
        match key {
            "_HOSTNAME" => self.host = value.string(),
            "SYSLOG_IDENTIFIER" => self.process = value.string().or(self.process.take()),
            "_COMM" if self.process.is_none() => self.process = value.string(),
            "_PID" => self.pid = value.string(),
            "PRIORITY" => self.priority = value.string(),
            "_SYSTEMD_UNIT" | "UNIT" | "CONTAINER_NAME" | "_EXE"
                if value.bare().contains("etcd") =>
            {
                self.etcd_origin = self.etcd_origin.take().max(value.string());
            }
            _ => {}
        }
    }

    fn into_owned(self) -> Entry<'static> {
        let owned = |text: Cow<'a, str>| Cow::<'static, str>::Owned(text.into_owned());
        Entry {
            message: owned(self.message),
            time: owned(self.time),
            at: self.at,
            host: self.host.map(owned),
            process: self.process.map(owned),
            pid: self.pid.map(owned),
            priority: self.priority.map(owned),
            etcd_origin: self.etcd_origin.map(owned),
        }
    }

    /// The name of the program that logged.
    pub fn process(&self) -> Option<&str> {
        self.process.as_deref()
    }

    /// Formats the entry like `journalctl --utc -o short-iso-precise`. If only its origin ties it to
    /// etcd, that follows in brackets.
    pub fn to_text(&self) -> String {
        const USUAL_HEADER_BYTES: usize = 96;
        const PRINTER: DateTimePrinter = DateTimePrinter::new().precision(Some(6));
        let mut text = String::with_capacity(USUAL_HEADER_BYTES + self.message.len());
        // Writing to a string cannot fail.
        if let Some(at) = self.at {
            let _ = PRINTER.print_timestamp(&at, &mut text);
            text.push(' ');
        }
        if let Some(process) = self.process() {
            text.extend([self.host.as_deref().unwrap_or("-"), " ", process]);
            if let Some(pid) = self.pid.as_deref() {
                text.extend(["[", pid, "]"]);
            }
            text.push_str(": ");
        }
        text.push_str(self.message());
        if let Some(origin) = self.etcd_origin.as_deref().filter(|_| self.process() != Some("etcd"))
        {
            text.extend([" (", origin, ")"]);
        }
        text
    }

    /// The text that the program logged.
    pub fn message(&self) -> &str {
        self.message.trim_end_matches('\n')
    }

    /// Parses the message as a log line and fills in missing fields from the journal's metadata.
    pub fn line(&self) -> Option<LogLine<'_>> {
        let mut line = LogLine::read(self.message())?;
        line.host = line.host.or(self.host.as_deref());
        line.process = line.process.or(self.process.as_deref());
        line.pid = line.pid.or_else(|| self.pid.as_ref()?.parse().ok());
        if let Some(at) =
            self.at.filter(|_| line.stamp.as_ref().is_none_or(|own| own.instant().is_none()))
        {
            line.stamp = Some(Stamp::new(&self.time, When::from_instant(at)));
        }
        // Only etcd up to 3.4 passes its own level to journald; lines from stderr get the priority
        // of the stream.
        if line.form == Form::Bare && line.level.is_none() {
            line.level = self.priority.as_ref().and_then(|it| level_of(it.parse().ok()?));
        }
        Some(line)
    }
}

/// Decodes a message. One that is not UTF-8 is an array of bytes; one that is too large is null.
fn message_of(value: Value<'_>) -> Option<Cow<'_, str>> {
    value.string().or_else(|| {
        let bytes: Vec<u8> = serde_json::from_str(&value.text()).ok()?;
        Some(String::from_utf8_lossy(&bytes).into_owned().into())
    })
}

/// Maps a syslog priority, as capnslog passes it to journald, to a level.
fn level_of(priority: u8) -> Option<Level> {
    Some(match priority {
        0..=2 => Level::Critical,
        3 => Level::Error,
        4 => Level::Warn,
        5 => Level::Notice,
        6 => Level::Info,
        7 => Level::Debug,
        _ => return None,
    })
}

/// Returns the line from its `MESSAGE` key on, so that a quote shows the message.
pub fn message_in(text: &str) -> &str {
    static KEY: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("\"MESSAGE\""));
    KEY.find(text.as_bytes()).and_then(|at| text.get(at..)).unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_gives_host_process_level_and_an_instant() {
        let text = r#"{"PRIORITY":"2","_HOSTNAME":"db-1","SYSLOG_IDENTIFIER":"etcd","__REALTIME_TIMESTAMP":"1795362412403309","MESSAGE":"open wal error: wal: file not found\n","_PID":"24490"}"#;
        let entry = Entry::read(text).unwrap();
        let line = entry.line().unwrap();
        assert_eq!(
            (line.host, line.process, line.pid, line.level),
            (Some("db-1"), Some("etcd"), Some(24490), Some(Level::Critical))
        );
        assert_eq!(
            line.stamp.unwrap().instant().unwrap().to_string(),
            "2026-11-22T15:46:52.403309Z"
        );
        assert_eq!(line.message().unwrap().message.id.as_str(), "wal-file-not-found");
        assert!(message_in(text).starts_with("\"MESSAGE\":\"open wal error"));
    }

    #[test]
    fn a_message_of_bytes_is_read_and_one_without_message_is_none() {
        let bytes = r#"{"__REALTIME_TIMESTAMP":"1795362412403309","MESSAGE":[103,111,32,195,169]}"#;
        assert_eq!(Entry::read(bytes).unwrap().message, "go é");
        for text in [
            r#"{"__REALTIME_TIMESTAMP":"1","MESSAGE":null}"#,
            r#"{"level":"warn"}"#,
            "",
            r#"{"__REALTIME_TIMESTAMP":"#,
        ] {
            assert!(Entry::read(text).is_none_or(|entry| entry.message.is_empty()), "{text}");
        }
    }
}
