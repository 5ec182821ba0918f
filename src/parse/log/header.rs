//! Parses the header that the logger wrote, after the wrappers are stripped.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::{Body, Form, HostSource, Level, LogLine, logrus, wrapper, zap::Zap};
use crate::{catalog::messages::word_before_colon, line::date, text::split_at_mark};

/// Parses a line with all its wrappers.
pub(super) fn read(text: &str) -> Option<LogLine<'_>> {
    let (outer, rest) = wrapper::peel(text.trim_start_matches('\u{feff}').trim_end());
    if rest.trim().is_empty() && outer.process.is_none() {
        return None;
    }
    Some(wrapped(parse_unwrapped(rest), outer))
}

/// Parses a line of zap, or of capnslog, which has no header of its own in the journal.
pub(super) fn read_usual(text: &str) -> Option<LogLine<'_>> {
    let mut outer = wrapper::Outer::default();
    let rest = wrapper::syslog(&mut outer, text).unwrap_or(text);
    let inner = match rest.as_bytes().first()? {
        b'{' if rest.starts_with("{\"level\":") => {
            Zap::json(rest).filter(|zap| zap.ts.is_some() && zap.caller.is_some())?.into()
        }
        b'0'..=b'9' => dated(rest).filter(|line| line.form == Form::Capnslog)?,
        b'a'..=b'z' if outer.process == Some("etcd") && !rest.starts_with("message repeated") => {
            parse_unwrapped(rest)
        }
        _ => return None,
    };
    Some(wrapped(inner, outer))
}

fn wrapped<'a>(inner: LogLine<'a>, outer: wrapper::Outer<'a>) -> LogLine<'a> {
    let (stamp, other) = wrapper::better_of(inner.stamp, outer.stamp);
    let repeats = inner.repeats.saturating_mul(outer.repeats.unwrap_or(1));
    let (host, host_source) = outer.name().unzip();
    LogLine {
        stamp,
        other,
        host,
        host_source: host_source.unwrap_or(HostSource::Stated),
        process: outer.process,
        pid: outer.pid.or(inner.pid),
        repeats,
        ..inner
    }
}

/// Parses a line as the process wrote it, without wrappers.
fn parse_unwrapped(text: &str) -> LogLine<'_> {
    let line = match text.as_bytes().first() {
        Some(b'{') => Zap::json(text).map(|zap| match zap.time_of_logrus() {
            Some(time) => LogLine { stamp: Some(time), form: Form::Logfmt, ..zap.into() },
            None => zap.into(),
        }),
        Some(b'0'..=b'9') => dated(text),
        Some(b'I' | b'W' | b'E' | b'F' | b'P') => klog(text)
            .or_else(|| go_level(text))
            .or_else(|| undated(text))
            .or_else(|| logrus::short(text)),
        Some(b'r') => raft(text),
        Some(b't') => logrus::fields(text),
        Some(b'[') => first_generation(text),
        Some(b'C' | b'N' | b'D') => undated(text).or_else(|| logrus::short(text)),
        _ => None,
    };
    let line = line.or_else(|| {
        Zap::without_beginning(text).map(|zap| LogLine { form: Form::Bare, ..zap.into() })
    });
    line.unwrap_or_else(|| LogLine::from_body(Body::Text(text)))
}

/// Parses an unwrapped line of a program other than etcd, in klog or logrus `key=value` format.
pub(in crate::parse) fn parse_klog_or_logrus(text: &str) -> Option<LogLine<'_>> {
    match text.as_bytes().first() {
        Some(b'I' | b'W' | b'E' | b'F') => klog(text),
        _ => logrus::fields(text),
    }
}

/// Parses the etcd formats that begin with a date.
fn dated(text: &str) -> Option<LogLine<'_>> {
    let (stamp, rest) = date::iso(text)?;
    if rest.starts_with('\t') || rest.starts_with("#011") {
        let zap = Zap::console(text)?;
        return Some(LogLine { form: Form::ZapConsole, ..zap.into() });
    }
    let rest = rest.strip_prefix(' ')?;
    // With --debug, capnslog writes the source location before the level.
    let (place, after) =
        rest.strip_prefix('[').and_then(|rest| split_at_mark(rest, "] ")).unwrap_or(("", rest));
    let place_fits = place.is_empty() || place.contains(".go:");
    if let Some((level, message)) = after.split_at_checked(1).filter(|_| place_fits)
        && let (Some(level), Some(message)) =
            (Level::from_capnslog(level), message.strip_prefix(" | "))
    {
        let (package, message) = package(message);
        let (message, repeats) = merged(message);
        let line = LogLine::from_body(Body::Text(message));
        return Some(LogLine {
            stamp: Some(stamp),
            level: Some(level),
            package,
            repeats,
            form: Form::Capnslog,
            ..line
        });
    }
    // etcd 2.1 writes a T and a zone, 2.0 writes slashes. Dated lines of other programs are parsed
    // the same way.
    let form = if stamp.as_read().contains('/') { Form::GoLog } else { Form::Dated };
    let line = LogLine { stamp: Some(stamp), form, ..LogLine::from_body(Body::Text(rest)) };
    if let Some((level, message)) = go_level_word(rest) {
        return Some(LogLine {
            level: Some(level),
            body: Body::Text(without_grpc_tags(message)),
            ..line
        });
    }
    let (package, message) = package(rest);
    Some(LogLine { package, body: Body::Text(message), ..line })
}

/// Strips `[merged 45 repeated lines in 1.89s]`, which etcd's merging logger appends, and returns
/// the count.
fn merged(text: &str) -> (&str, u64) {
    let parts = text.strip_suffix(']').and_then(|text| text.rsplit_once(" [merged "));
    let count = parts.and_then(|(message, note)| {
        Some((message, note.split_once(" repeated lines in ")?.0.parse().ok()?))
    });
    count.unwrap_or((text, 1))
}

/// Parses the format of etcd 0.4: `[etcd] Mar 11 15:33:54.487 INFO      | db-1: text`.
fn first_generation(text: &str) -> Option<LogLine<'_>> {
    let (stamp, rest) = date::syslog(text.strip_prefix("[etcd] ")?)?;
    let (level, message) = rest.strip_prefix(' ')?.split_once(" | ")?;
    let level = match level.trim_end() {
        "CRITICAL" => Level::Critical,
        "NOTICE" => Level::Notice,
        word => Level::from_word(word)?,
    };
    Some(LogLine {
        stamp: Some(stamp),
        level: Some(level),
        form: Form::Dated,
        ..LogLine::from_body(Body::Text(message))
    })
}

/// Parses capnslog without its date: `W | rafthttp: text`.
fn undated(text: &str) -> Option<LogLine<'_>> {
    let (level, rest) = text.split_at_checked(1)?;
    let message = rest.strip_prefix(" | ")?;
    let level = Level::from_capnslog(level)?;
    let (package, message) = package(message);
    package?;
    let (message, repeats) = merged(message);
    Some(LogLine {
        level: Some(level),
        package,
        repeats,
        form: Form::Capnslog,
        ..LogLine::from_body(Body::Text(message))
    })
}

/// Parses gRPC's format: `WARNING: 2021/03/01 10:15:02 [core] text`.
fn go_level(text: &str) -> Option<LogLine<'_>> {
    let (level, rest) = go_level_word(text)?;
    let (stamp, rest) = date::iso(rest)?;
    let message = without_grpc_tags(rest.strip_prefix(' ')?);
    Some(LogLine {
        stamp: Some(stamp),
        level: Some(level),
        form: Form::Grpc,
        ..LogLine::from_body(Body::Text(message))
    })
}

/// Parses raft's default format, which etcd 3.4 uses with capnslog:
/// `raft2021/03/01 10:15:02 INFO: text`.
fn raft(text: &str) -> Option<LogLine<'_>> {
    let line = dated(
        text.strip_prefix("raft").filter(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))?,
    )?;
    Some(LogLine { package: Some("raft"), ..line })
}

/// Prefixes that mark an etcd client error inside another program's message.
static CLIENT_ERROR_PREFIXES: LazyLock<[Finder<'_>; 4]> = LazyLock::new(|| {
    ["etcdserver: ", "etcdclient: ", "trying to send message ", "grpc: message too large "]
        .map(Finder::new)
});

/// Parses Kubernetes' format: `E0617 07:19:43.826693   27196 watcher.go:188] text`. If the text
/// contains an etcd client error, that error becomes the body.
fn klog(text: &str) -> Option<LogLine<'_>> {
    static END_OF_PLACE: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("] "));
    let (level, rest) = text.split_at_checked(1)?;
    let level = match level {
        "I" => Level::Info,
        "W" => Level::Warn,
        "E" => Level::Error,
        _ => Level::Fatal,
    };
    let (stamp, rest) = date::klog(rest)?;
    let end = END_OF_PLACE.find(rest.as_bytes())?;
    let (place, message) = (rest.get(..end)?, rest.get(end + 2..)?);
    let (pid, file) = place.trim_start().split_once(' ')?;
    let pid = pid.parse().ok()?;
    if !file.contains(':') || file.contains(' ') {
        return None;
    }
    // gRPC's own lines under Kubernetes' header.
    let message = if message.starts_with("[core] ") { without_grpc_tags(message) } else { message };
    let error = CLIENT_ERROR_PREFIXES
        .iter()
        .filter_map(|words| words.find_iter(message.as_bytes()).last())
        .max();
    let message = error.and_then(|at| message.get(at..)).unwrap_or(message);
    Some(LogLine {
        stamp: Some(stamp),
        pid: Some(pid),
        level: Some(level),
        form: Form::Klog,
        ..LogLine::from_body(Body::Text(message))
    })
}

fn go_level_word(text: &str) -> Option<(Level, &str)> {
    const WORDS: [(&str, Level); 5] = [
        ("INFO: ", Level::Info),
        ("WARNING: ", Level::Warn),
        ("ERROR: ", Level::Error),
        ("FATAL: ", Level::Fatal),
        ("DEBUG: ", Level::Debug),
    ];
    WORDS.iter().find_map(|(word, level)| text.strip_prefix(word).map(|rest| (*level, rest)))
}

/// Drops `[core] [Channel #1 SubChannel #2] `. The API server of Kubernetes 1.34 prints no blank
/// after the last tag.
fn without_grpc_tags(mut text: &str) -> &str {
    while let Some((tag, rest)) = text.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        let Some(rest) =
            rest.strip_prefix(' ').or_else(|| tag.starts_with("Channel #").then_some(rest))
        else {
            break;
        };
        text = rest;
    }
    text
}

/// Splits `rafthttp: text` into capnslog's package and the message. The package may contain a slash
/// or be missing.
pub(in crate::parse) fn package(text: &str) -> (Option<&str>, &str) {
    match word_before_colon(text) {
        // Go's `panic: ` is not a package.
        Some((package, rest))
            if package.starts_with(|c: char| c.is_ascii_lowercase()) && package != "panic" =>
        {
            (Some(package), rest)
        }
        _ => (None, text),
    }
}
