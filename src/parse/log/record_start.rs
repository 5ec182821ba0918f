//! Finds where a logger's record begins in a line, whatever a log store or viewer put before it.

use memchr::memchr2_iter;

use super::{Form, LogLine, container_runtime::cri, find_syslog, wrapper::peel};

/// Maximum length of a prefix, in bytes. logcli prints all labels of a stream before each line.
const MAX_PREFIX_BYTES: usize = 4096;

/// The words that raft's and gRPC's loggers write before the date.
const BEFORE_DATE: [&str; 5] = ["raft", "INFO: ", "WARNING: ", "ERROR: ", "FATAL: "];

/// Whether a line has a logger's or a journal's header. A date alone is none: any viewer prints one.
pub fn has_header(read: &LogLine<'_>) -> bool {
    match read.form {
        _ if read.process.is_some() => true,
        Form::Zap | Form::ZapConsole | Form::Capnslog | Form::Grpc | Form::Klog | Form::Logfmt => {
            true
        }
        Form::GoLog if read.package == Some("raft") => true,
        // etcd 2.0 and 2.1 write only a date and a package.
        Form::GoLog | Form::Dated => read.package.is_some() && read.message().is_some(),
        Form::Bare => false,
    }
}

/// Whether the parsers understand a line as it is, with all its wrappers.
pub(in crate::parse) fn is_record(text: &str) -> bool {
    let inner = cri(text).map_or(text, |(_, _, inner, _)| inner);
    LogLine::read(inner).is_some_and(|read| has_header(&read))
}

/// Returns the offset of the first record in a line. JSON with escaped quotes counts as one, since
/// it can only be judged after unescaping.
pub(in crate::parse) fn record_start(text: &str) -> Option<usize> {
    let head = text.as_bytes().get(..MAX_PREFIX_BYTES).unwrap_or(text.as_bytes());
    let own = memchr2_iter(b'{', b':', head).find_map(|at| match head.get(at..)? {
        [b'{', b'\\', ..] | [b'{', b'"', b'"', ..] => Some(at),
        [b'{', ..] => starts_record(text, at).then_some(at),
        [b':', _, _, b':', ..] => dated_record(text, at),
        _ => None,
    });
    // A journal's header names the host and the process, so it stays with the record.
    let is_journal = |at: &usize| {
        text.get(*at..).is_some_and(|rest| peel(rest).0.process.is_some())
            && own.is_none_or(|own| *at < own)
    };
    find_syslog(text).filter(is_journal).or(own)
}

/// Returns the start of the record whose time of day has its first colon at `colon`.
fn dated_record(text: &str, colon: usize) -> Option<usize> {
    let klog = colon.checked_sub("E0828 09".len());
    let date = colon.checked_sub("2026-08-28T09".len());
    let with_word = date.and_then(|date| {
        let before = text.get(..date)?;
        BEFORE_DATE.iter().find_map(|word| before.strip_suffix(word)).map(str::len)
    });
    [with_word, date, klog].into_iter().flatten().find(|at| starts_record(text, *at))
}

fn starts_record(text: &str, at: usize) -> bool {
    text.get(at..).is_some_and(|rest| {
        // zap's console format has tabs, which a JSON string escapes.
        let unescaped = rest.contains("\\t").then(|| rest.replace("\\t", "\t"));
        let rest = unescaped.as_deref().filter(|_| !rest.starts_with('{')).unwrap_or(rest);
        peel(rest).1.len() == rest.len()
            && LogLine::read(rest).is_some_and(|read| has_header(&read))
    })
}
