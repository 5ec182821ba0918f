//! Parses the two logrus formats that k3s, RKE2 and others use: `key=value` fields, and the short
//! terminal format with seconds since the start.

use super::{Body, Form, Level, LogLine};
use crate::line::date;

/// Parses `time="2026-11-22T15:46:32Z" level=error msg="…" error="…"`. Prefers `error` to `msg`,
/// because it is more specific.
pub(super) fn fields(text: &str) -> Option<LogLine<'_>> {
    let (time, level, rest) = time_and_level(text)?;
    let stamp = date::iso(time).map(|(stamp, _)| stamp);
    let mut message = None;
    let mut rest = rest.trim_start();
    while let Some((name, after)) = rest.split_once('=').filter(|(name, _)| is_name(name)) {
        let Some((text, after)) = value(after) else {
            // The line was cut in its last value.
            message = (name == "msg" || name == "error")
                .then(|| after.trim_start_matches('"'))
                .or(message);
            break;
        };
        if name == "error" || name == "msg" && message.is_none() {
            message = Some(text);
        }
        rest = after.trim_start();
    }
    Some(LogLine {
        stamp,
        level: Some(level),
        form: Form::Logfmt,
        ..LogLine::from_body(Body::Text(message?.trim_end()))
    })
}

/// Whether a line begins with a time, a level and a message, so that [`fields`] would accept it.
pub(in crate::parse) fn has_logrus_header(text: &str) -> bool {
    time_and_level(text).is_some_and(|(.., rest)| rest.starts_with(" msg="))
}

/// Splits off the first two fields.
fn time_and_level(text: &str) -> Option<(&str, Level, &str)> {
    let rest = text.strip_prefix("time=")?;
    let (time, rest) = value(rest)?;
    let (level, rest) = value(rest.trim_start().strip_prefix("level=")?)?;
    let level = Level::from_word(level)?;
    Some((time, level, rest))
}

/// Parses `WARN[0052] text` and its dated variant `WARN[2026-11-22T15:46:32Z] text`.
pub(super) fn short(text: &str) -> Option<LogLine<'_>> {
    let (level, clock, message) = parts(text)?;
    let is_number = clock.len() >= 4 && clock.bytes().all(|b| b.is_ascii_digit());
    let stamp = date::iso(clock).filter(|(_, rest)| rest.is_empty()).map(|(stamp, _)| stamp);
    let line = LogLine {
        stamp,
        level: Some(level),
        form: Form::Logfmt,
        ..LogLine::from_body(Body::Text(message))
    };
    (is_number || stamp.is_some()).then_some(line)
}

/// Returns the message of a short-format line (`INFO[0004] text   key=value`), without level, clock
/// and fields.
pub(in crate::parse) fn logrus_short_message(text: &str) -> Option<&str> {
    parts(text).map(|(_, _, message)| message)
}

/// Splits a short-format line into level, clock and message.
fn parts(text: &str) -> Option<(Level, &str, &str)> {
    const LEVELS: [(&str, Level); 6] = [
        ("INFO[", Level::Info),
        ("WARN[", Level::Warn),
        ("ERRO[", Level::Error),
        ("FATA[", Level::Fatal),
        ("PANI[", Level::Panic),
        ("DEBU[", Level::Debug),
    ];
    text.as_bytes().get("INFO".len()).filter(|byte| **byte == b'[')?;
    let (level, rest) = LEVELS
        .iter()
        .find_map(|(word, level)| text.strip_prefix(word).map(|rest| (*level, rest)))?;
    let (clock, message) = rest.split_once("] ")?;
    Some((level, clock, without_fields(message.trim())))
}

/// Strips the trailing fields from `exit status 1      component=etcd`. logrus pads the message, so
/// at least two spaces precede them.
fn without_fields(text: &str) -> &str {
    let Some((message, fields)) = text.rsplit_once("  ") else { return text };
    let is_field = |word: &str| {
        word.split_once('=').is_some_and(|(name, value)| is_name(name) && !value.is_empty())
    };
    if fields.split(' ').all(is_field) { message.trim_end() } else { text }
}

/// Splits off a quoted or unquoted value and returns it with the rest. Escapes are not resolved.
fn value(text: &str) -> Option<(&str, &str)> {
    let Some(quoted) = text.strip_prefix('"') else {
        let end = text.find(' ').unwrap_or(text.len());
        return text.split_at_checked(end);
    };
    let is_end =
        |(at, _): &(usize, &str)| !quoted.get(..*at).is_some_and(|before| before.ends_with('\\'));
    let (end, _) = quoted.match_indices('"').find(is_end)?;
    Some((quoted.get(..end)?, quoted.get(end + 1..)?))
}

fn is_name(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-.".contains(&b))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_and_the_short_form_are_read() {
        for (text, level, expected) in [
            (
                r#"time="2026-11-22T15:46:32+08:00" level=warning msg="Errors present: \"x\" y " n=1"#,
                Level::Warn,
                r#"Errors present: \"x\" y"#,
            ),
            (
                r#"time="2026-11-22T15:46:32Z" level=fatal msg="starting: failed" error="wal: file not found""#,
                Level::Fatal,
                "wal: file not found",
            ),
            (r#"time="2026-11-22T15:46:32Z" level=info msg=Started"#, Level::Info, "Started"),
            (
                r#"time="2026-11-22T15:46:32Z" level=info msg="cut off in the mi"#,
                Level::Info,
                "cut off in the mi",
            ),
        ] {
            let line = fields(text).unwrap();
            assert_eq!(
                (line.level, line.body, line.stamp.is_some()),
                (Some(level), Body::Text(expected), true),
                "{text}"
            );
        }
        let line = short("FATA[0004] Failed to start: x ").unwrap();
        assert_eq!((line.level, line.body), (Some(Level::Fatal), Body::Text("Failed to start: x")));
        let line = short("FATA[2026-11-22T15:46:32.788439007Z] starting: wal: file not found   component=etcd kind=a").unwrap();
        assert_eq!(
            (line.level, line.body, line.stamp.is_some()),
            (Some(Level::Fatal), Body::Text("starting: wal: file not found"), true)
        );
        for text in ["WARN[x] y", "INFO[0004]", "INFO: [core] x", "time=5 seconds"] {
            assert!(short(text).is_none() && fields(text).is_none(), "{text}");
        }
    }
}
