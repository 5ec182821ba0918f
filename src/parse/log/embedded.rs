//! Extracts etcd's lines from the log of the program that runs it. k0s wraps each of them in a
//! logrus line.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::{Form, LogLine, logrus_short_message};

/// Returns etcd's original line, preceded by any journal header. Returns `None` for the outer
/// program's own messages.
pub(in crate::parse) fn extract_etcd_line(text: &str) -> Option<String> {
    let (before, message) =
        in_fields(text).or_else(|| Some(("", logrus_short_message(text)?.to_owned())))?;
    let is_etcds =
        LogLine::read(&message).is_some_and(|line| matches!(line.form, Form::Capnslog | Form::Zap));
    is_etcds.then(|| format!("{before}{message}"))
}

/// Splits `time="…" level=info msg="{\"level\":…}" component=etcd` into the text before it and the
/// unescaped message.
fn in_fields(text: &str) -> Option<(&str, String)> {
    static MSG_KEY: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(" msg=\""));
    let at = MSG_KEY.find(text.as_bytes())?;
    let message = text.get(at + MSG_KEY.needle().len()..)?;
    // etcd's lines begin with a brace or a date, and other programs' messages seldom do.
    if !message.starts_with(|c: char| c == '{' || c.is_ascii_digit()) {
        return None;
    }
    let before = text.get(..text.get(..at)?.find("time=")?)?;
    Some((before, unescaped(message)))
}

/// Unescapes a quoted text up to its closing quote or the end of a truncated line.
fn unescaped(quoted: &str) -> String {
    let mut out = String::with_capacity(quoted.len());
    let mut chars = quoted.chars();
    while let Some(sign) = chars.next().filter(|sign| *sign != '"') {
        match sign {
            '\\' => out.extend(
                chars.next().map(|sign| if matches!(sign, 'n' | 't' | 'r') { ' ' } else { sign }),
            ),
            _ => out.push(sign),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn etcds_line_is_taken_out_of_the_line_around_it() {
        for (text, line) in [
            (
                r#"Nov 22 15:46:32 ctl-1 k0s[812]: time="2026-11-22 15:46:32" level=info msg="{\"level\":\"warn\",\"msg\":\"no \\\"space\\\"\",\"ts\":\"2026-11-22T15:46:32Z\"}" component=etcd stream=stderr"#,
                r#"Nov 22 15:46:32 ctl-1 k0s[812]: {"level":"warn","msg":"no \"space\"","ts":"2026-11-22T15:46:32Z"}"#,
            ),
            (
                // A pager cut it.
                r#"time="2026-11-22 15:46:32" level=info msg="{\"level\":\"info\",\"ts\":\"2026-11-22T15:46:32Z\",\"msg\":\"became cand>"#,
                r#"{"level":"info","ts":"2026-11-22T15:46:32Z","msg":"became cand>"#,
            ),
            (
                "INFO[2026-11-22 15:46:32] 2026-11-22 15:46:32.114121 C | etcdmain: wal: file not found  component=etcd",
                "2026-11-22 15:46:32.114121 C | etcdmain: wal: file not found",
            ),
        ] {
            assert_eq!(extract_etcd_line(text).as_deref(), Some(line));
        }
    }

    #[test]
    fn the_outer_programs_own_messages_are_left_alone() {
        for text in [
            r#"time="2026-11-22 15:46:32" level=info msg="Starting to supervise" component=etcd"#,
            r#"time="2026-11-22 15:46:32" level=info msg="3 members" component=etcd"#,
            r#"time="2026-11-22 15:46:32" level=info msg="{}""#,
            "WARN[2026-11-22 15:46:32] exit status 1                                 component=etcd",
            r#"{"level":"warn","msg":"x"}"#,
        ] {
            assert_eq!(extract_etcd_line(text), None, "{text}");
        }
    }
}
