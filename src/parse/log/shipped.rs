//! Parses the records of log shippers (fluent-bit, Elastic, Loki, Splunk, cloud consoles), which
//! export a log line as one field of a JSON object.

use std::{borrow::Cow, sync::LazyLock};

use memchr::memmem::Finder;
use serde::{Deserialize, de::IgnoredAny};
use serde_json::{Value, value::RawValue};

/// A line, and the time that the shipper gave it.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::parse) struct Shipped<'a> {
    /// The log line. If level and package were separate fields, they are prepended in capnslog
    /// format.
    pub line: Cow<'a, str>,
    /// The time as written; empty if there is none.
    pub date: &'a str,
}

/// Keys that can hold the line. Used to recognize a record before parsing it.
const FIELDS: &[&str] =
    &["\"log\":", "\"message\":", "\"textPayload\":", "\"line\":", "\"_raw\":", "\"jsonPayload\":"];

/// One finder for each of [`FIELDS`].
static FINDERS: LazyLock<Vec<Finder<'_>>> =
    LazyLock::new(|| FIELDS.iter().map(Finder::new).collect());

#[derive(Deserialize, Default)]
#[serde(default)]
struct Record<'a> {
    #[serde(borrow)]
    log: Option<Cow<'a, str>>,
    #[serde(borrow)]
    message: Option<Cow<'a, str>>,
    #[serde(borrow, rename = "textPayload")]
    text_payload: Option<Cow<'a, str>>,
    #[serde(borrow)]
    line: Option<Cow<'a, str>>,
    #[serde(borrow, rename = "_raw")]
    raw: Option<Cow<'a, str>>,
    #[serde(borrow)]
    severity: Option<Cow<'a, str>>,
    #[serde(borrow)]
    source: Option<Cow<'a, str>>,
    #[serde(borrow)]
    time: Option<&'a RawValue>,
    #[serde(borrow)]
    timestamp: Option<&'a RawValue>,
    #[serde(borrow, rename = "@timestamp")]
    at_timestamp: Option<&'a RawValue>,
    /// Present if the program wrote the record itself, or if a shipper parsed the line into fields.
    level: Option<IgnoredAny>,
    msg: Option<IgnoredAny>,
    /// zap's source file and line.
    #[serde(borrow)]
    caller: Option<Cow<'a, str>>,
}

/// Pairs of a key used by other encoders, such as Google's and Elastic's, and zap's key for it.
const RENAMED: &[(&str, &str)] = &[
    ("severity", "level"),
    ("log.level", "level"),
    ("timestamp", "ts"),
    ("@timestamp", "ts"),
    ("time", "ts"),
    ("message", "msg"),
];

/// Restores zap's key names in a record whose keys were renamed.
fn restore_zap_keys(object: &str) -> Option<String> {
    let mut fields: serde_json::Map<String, Value> = serde_json::from_str(object).ok()?;
    let mut text = String::from("{");
    let mut push_field = |name: &str, value: &Value| {
        let comma = if text.len() > 1 { "," } else { "" };
        text.push_str(&format!("{comma}{}:{value}", Value::from(name)));
    };
    // zap's leading keys must come first.
    for own in ["level", "ts", "caller", "msg"] {
        let other = RENAMED
            .iter()
            .filter(|(_, name)| *name == own)
            .find_map(|(other, _)| fields.remove(*other));
        let Some(mut value) = fields.remove(own).or(other) else { continue };
        if let Some(level) = value.as_str().filter(|_| own == "level").map(str::to_ascii_lowercase)
        {
            value = Value::from(if level == "warning" { "warn" } else { &level });
        }
        push_field(own, &value);
    }
    fields.iter().for_each(|(name, value)| push_field(name, value));
    text.push('}');
    Some(text)
}

/// A search hit or result that wraps a record.
#[derive(Deserialize)]
struct Hit<'a> {
    #[serde(borrow, alias = "result", rename = "_source")]
    source: Record<'a>,
}

/// A record whose payload is the program's own JSON object.
#[derive(Deserialize)]
struct Payload<'a> {
    #[serde(borrow, rename = "jsonPayload")]
    payload: &'a RawValue,
}

/// Parses a shipper's record, or returns `None` if the text is not one. Consoles may print a date
/// before it.
pub(in crate::parse) fn parse_record<'a>(text: &'a str) -> Option<Shipped<'a>> {
    let at = text.find('{').filter(|at| *at <= MAX_DATE_LEN)?;
    let (before, object) = text.split_at(at);
    let has_line_field = FINDERS.iter().any(|field| field.find(object.as_bytes()).is_some());
    // journald's JSON has a separate parser.
    if !has_line_field || object.contains("\"__REALTIME_TIMESTAMP\"") {
        return None;
    }
    let before = before.trim();
    if !before.is_empty() && !before.starts_with(|c: char| c.is_ascii_digit()) {
        return None;
    }
    if let Ok(Payload { payload }) = serde_json::from_str::<Payload<'a>>(object) {
        return payload
            .get()
            .starts_with('{')
            .then_some(Shipped { line: Cow::Borrowed(payload.get()), date: before });
    }
    let record = serde_json::from_str::<Record<'a>>(object).ok().filter(Record::has_line);
    let record =
        record.or_else(|| serde_json::from_str::<Hit<'a>>(object).ok().map(|hit| hit.source))?;
    if record.is_zap_renamed() {
        return Some(Shipped { line: Cow::Owned(restore_zap_keys(object)?), date: before });
    }
    record.shipped(before)
}

/// Maximum length of a date before a record, including the zone.
const MAX_DATE_LEN: usize = 40;

impl<'a> Record<'a> {
    fn has_line(&self) -> bool {
        [&self.log, &self.message, &self.text_payload, &self.line, &self.raw]
            .iter()
            .any(|field| field.is_some())
    }

    fn is_zap_renamed(&self) -> bool {
        self.msg.is_none()
            && self.message.is_some()
            && self.caller.as_ref().is_some_and(|caller| caller.contains(".go:"))
    }

    fn shipped(self, before: &'a str) -> Option<Shipped<'a>> {
        if self.level.is_some() || self.msg.is_some() {
            return None;
        }
        let date = [self.time, self.at_timestamp, self.timestamp]
            .into_iter()
            .flatten()
            .map(|time| time.get().trim_matches('"'))
            .next();
        let line = self.log.or(self.message).or(self.text_payload).or(self.line).or(self.raw)?;
        let parts = self.severity.zip(self.source);
        let line = match parts.and_then(|(severity, package)| capnslog_header(&severity, &package))
        {
            Some(header) => Cow::Owned(header + line.trim_end()),
            None => line,
        };
        Some(Shipped {
            line,
            date: if before.is_empty() { date.unwrap_or_default() } else { before },
        })
    }
}

/// Restores capnslog's `W | package: ` from the fields into which a shipper split it.
pub(in crate::parse) fn capnslog_header(severity: &str, package: &str) -> Option<String> {
    Some(format!("{} | {package}: ", letter(severity)?))
}

/// Returns capnslog's letter for a severity name.
fn letter(severity: &str) -> Option<char> {
    match severity.to_ascii_uppercase().as_str() {
        "INFO" | "DEFAULT" => Some('I'),
        "NOTICE" => Some('N'),
        "WARN" | "WARNING" => Some('W'),
        "ERROR" | "ERR" => Some('E'),
        "CRITICAL" | "FATAL" | "EMERGENCY" | "ALERT" => Some('C'),
        "DEBUG" => Some('D'),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line_and_date(text: &str) -> Option<(String, &str)> {
        parse_record(text).map(|shipped| (shipped.line.into_owned(), shipped.date))
    }

    #[test]
    fn the_line_is_found_in_each_shippers_field() {
        let line = "2023-02-06 05:58:46.1 C | etcdmain: x";
        for (record, date) in [
            (
                format!(
                    r#"{{"@timestamp":"2023-02-06T05:58:46.000Z","message":"{line}","kubernetes":{{"pod":{{"name":"etcd-a"}}}}}}"#
                ),
                "2023-02-06T05:58:46.000Z",
            ),
            (
                format!(
                    r#"{{"textPayload":"{line}","timestamp":"2023-02-06T05:58:46Z","resource":{{"type":"k8s_container"}}}}"#
                ),
                "2023-02-06T05:58:46Z",
            ),
            (format!(r#"{{"log":"{line}","kubernetes":{{"container_name":"etcd"}}}}"#), ""),
            (
                format!(
                    r#"{{"_index":"x","_source":{{"message":"{line}","@timestamp":"2023-02-06T05:58:46.000Z"}}}}"#
                ),
                "2023-02-06T05:58:46.000Z",
            ),
            (format!(r#"{{"preview":false,"result":{{"_raw":"{line}"}}}}"#), ""),
            (
                format!(
                    r#"{{"labels":{{"app":"etcd"}},"line":"{line}","timestamp":"1700000000000000000"}}"#
                ),
                "1700000000000000000",
            ),
        ] {
            assert_eq!(line_and_date(&record), Some((line.to_owned(), date)), "{record}");
        }
    }

    #[test]
    fn level_and_package_fields_are_prepended_to_the_line() {
        let text = "2023-02-06 05:58:46\t{\"log\":\"rejected connection from \\\"127.0.0.1:50234\\\"\",\"severity\":\"INFO\",\"source\":\"embed\"}";
        assert_eq!(
            line_and_date(text),
            Some((
                "I | embed: rejected connection from \"127.0.0.1:50234\"".to_owned(),
                "2023-02-06 05:58:46"
            ))
        );
    }

    #[test]
    fn an_object_that_the_program_wrote_is_given_as_it_is() {
        let text = r#"{"insertId":"x","jsonPayload":{"level":"warn","msg":"slow fdatasync","took":"2s"},"timestamp":"2023-02-06T05:58:46Z"}"#;
        assert_eq!(
            line_and_date(text).map(|(line, _)| line).as_deref(),
            Some(r#"{"level":"warn","msg":"slow fdatasync","took":"2s"}"#)
        );
    }

    #[test]
    fn renamed_zap_keys_are_restored() {
        let text = r#"{"caller":"rafthttp/probing_status.go:68","error":"EOF","message":"prober detected unhealthy status","remote-peer-id":"3d","severity":"WARNING","timestamp":"2023-05-30T10:11:12.123Z"}"#;
        let own = r#"{"level":"warn","ts":"2023-05-30T10:11:12.123Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","error":"EOF","remote-peer-id":"3d"}"#;
        assert_eq!(line_and_date(text).map(|(line, _)| line).as_deref(), Some(own));
    }

    #[test]
    fn a_programs_own_record_is_no_shippers() {
        for text in [
            r#"{"level":"info","ts":"2026-11-22T10:00:02.000Z","msg":"x","message":"y"}"#,
            r#"{"level":"info","message":"of another program"}"#,
            r#"{"MESSAGE":"x","__REALTIME_TIMESTAMP":"1","message":"y"}"#,
            r#"say {"message":"x"}"#,
            r#"{"message":"cut o"#,
            "{}",
        ] {
            assert_eq!(parse_record(text), None, "{text}");
        }
    }
}
