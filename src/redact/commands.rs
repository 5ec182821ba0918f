//! Redacts command lines as other programs log them: joined by spaces, hex-encoded, or one field
//! per argument. Also redacts logins in file names.

use std::ops::Range;

use super::{
    cut::{Cut, Kind, mark_end},
    shape::{self, ValueSpan, byte, part, rest, skip},
};

/// The maximum distance between an argument and its command.
const CONTEXT_BYTES: usize = 512;
/// etcdctl's subcommands. Each one marks the end of the preceding argument.
pub(crate) const COMMANDS: &str = "alarm auth backup check cluster-health compaction completion defrag del downgrade elect endpoint exec-watch get \
     hash help import lease lock ls make-mirror member mk mkdir move-leader put rm rmdir role set setdir snapshot txn update updatedir \
     user version watch";
/// The extensions of files found next to a database.
const EXTENSIONS: [&str; 10] =
    [".db", ".snap", ".snapshot", ".wal", ".tmp", ".bak", ".old", ".gz", ".tar", ".zip"];

/// Extends a password over the following words in a line like
/// `COMMAND=/usr/bin/etcdctl --password two words endpoint health`. sudo, ps and systemd join
/// arguments with spaces, so a password of two words looks like two arguments.
pub(super) fn extend_over_spaces(line: &[u8], place: ValueSpan) -> ValueSpan {
    let ValueSpan::Word { span, spaced } = place else { return place };
    let before = part(line, span.start.saturating_sub(CONTEXT_BYTES)..span.start);
    let is_joined = ["COMMAND=", "ENV=", "etcdctl "]
        .iter()
        .any(|sign| memchr::memmem::find(before, sign.as_bytes()).is_some());
    if !is_joined {
        return ValueSpan::Word { span, spaced };
    }
    // Scripts from older releases redacted only the first word.
    let mark = mark_end(line, span.start);
    let mut end = mark.unwrap_or(span.end);
    let from = mark.map_or(span.start, |mark| skip(line, mark, shape::is_blank));
    while end < span.start + CONTEXT_BYTES && byte(line, end) == Some(b' ') {
        let next = skip(line, end, shape::is_blank);
        let word = next..shape::word_end(line, next, false);
        if word.is_empty() || starts_new_argument(part(line, word.clone())) {
            break;
        }
        end = word.end;
    }
    let is_more = mark.is_none_or(|mark| end > mark);
    ValueSpan::Word { span: if is_more { from..end } else { span }, spaced }
}

/// Whether a word starts a new argument: an option, a command, a variable or a shell operator.
fn starts_new_argument(word: &[u8]) -> bool {
    let is_operator = |b: &u8| matches!(b, b';' | b'|' | b'&' | b'<' | b'>' | b'(' | b')');
    let name = skip(word, 0, |b| b.is_ascii_alphanumeric() || b == b'_');
    let bare = word.strip_suffix(b")").unwrap_or(word);
    matches!(word.first(), Some(b'-'))
        || word.first().is_some_and(is_operator)
        || word.contains(&b'>')
        || (name > 0 && byte(word, name) == Some(b'='))
        || bare.ends_with(b"etcdctl")
        || COMMANDS.split_ascii_whitespace().any(|command| command.as_bytes() == bare)
}

/// Redacts the command in a kernel audit record: `proctitle=6574…`, `cmd=6574…`,
/// `a1="--password" a2="x"`.
pub(super) fn audit_record(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    match part(line, found.clone()) {
        sign if sign.eq_ignore_ascii_case(b"proctitle=") => {
            Some(cut.remove(found.end..record_end(line, found.end), Kind::Value))
        }
        b" cmd=" => audit_input(cut, found),
        _ => {
            let from = found.end
                + first_argument(part(line, found.end..line.len().min(found.end + CONTEXT_BYTES)))?;
            Some(cut.remove(from..record_end(line, from), Kind::Value))
        }
    }
}

/// Redacts `cmd=6574…` and terminal input, `data=6574…`, in an audit record.
pub(super) fn audit_input(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let before = part(line, found.start.saturating_sub(CONTEXT_BYTES)..found.start);
    let is_audit = ["audit", "USER_CMD", "TTY"]
        .iter()
        .any(|sign| memchr::memmem::find(before, sign.as_bytes()).is_some());
    let end = skip(line, found.end, |b| b.is_ascii_hexdigit());
    let span = match shape::quote_at(line, found.end) {
        Some((quote, from)) => from..shape::quoted(line, quote, from).0,
        None => found.end..end,
    };
    (is_audit && !span.is_empty()).then(|| cut.remove(span, Kind::Value))
}

/// Returns the offset after the `=` of the first ` a1=`, ` a1_len=` or ` a1[0]=`. `a0` is the
/// program.
fn first_argument(near: &[u8]) -> Option<usize> {
    memchr::memmem::find_iter(near, b" a").find_map(|at| {
        let digits = skip(near, at + 2, |b| b.is_ascii_digit());
        let sign = skip(near, digits, |b| {
            b.is_ascii_digit() || matches!(b, b'_' | b'l' | b'e' | b'n' | b'[' | b']')
        });
        let is_one =
            matches!(byte(near, at + 2), Some(b'1'..=b'9')) && byte(near, sign) == Some(b'=');
        is_one.then_some(sign + 1)
    })
}

/// Returns the end of a record: the end of the line, or of the enclosing JSON string.
fn record_end(line: &[u8], from: usize) -> usize {
    if let Some(end) = mark_end(line, from) {
        return end;
    }
    let is_json = memchr::memmem::find(part(line, 0..from), b"{\"").is_some();
    let end = if is_json { shape::string_end(line, from) } else { line.len() };
    let text = part(line, from..end).trim_ascii_end();
    from + text.strip_suffix(b"\\n").unwrap_or(text).len()
}

/// Redacts a login in a file name listed by `ls -l`: `-rw------- 1 root root 0 2026-12-23 23:03:00
/// +0000 snapshot-root:PASSWORD.db`.
pub(super) fn file_listing(cut: &mut Cut<'_, '_>) -> Option<usize> {
    let line = cut.line;
    let is_mode = matches!(line.first()?, b'-' | b'd' | b'l' | b'p' | b's' | b'c' | b'b')
        && line
            .get(1..10)?
            .iter()
            .all(|b| matches!(b, b'-' | b'r' | b'w' | b'x' | b's' | b'S' | b't' | b'T'));
    let time =
        memchr::memchr(b':', part(line, 0..CONTEXT_BYTES.min(line.len()))).filter(|_| is_mode)?;
    let at = skip(line, skip(line, time, |b| !shape::is_blank(b)), shape::is_blank);
    let is_zone = matches!(byte(line, at), Some(b'+' | b'-'))
        && part(line, at + 1..at + 5).iter().all(u8::is_ascii_digit);
    let name = if is_zone { skip(line, at + 5, shape::is_blank) } else { at };
    let end = memchr::memmem::find(rest(line, name), b" -> ")
        .map_or(line.trim_ascii_end().len(), |arrow| name + arrow);
    let from = name + memchr::memchr(b':', part(line, name..end)).filter(|colon| *colon > 0)? + 1;
    let written = part(line, from..end);
    let ending = EXTENSIONS
        .iter()
        .find(|ending| written.ends_with(ending.as_bytes()))
        .map_or(0, |ending| ending.len());
    let word = from..end - ending;
    // Keep the timestamp in the name of a backup.
    let is_time = part(line, word.clone())
        .iter()
        .all(|b| b.is_ascii_digit() || matches!(b, b':' | b'-' | b'+' | b'.' | b'T' | b'Z'));
    (!is_time).then(|| cut.remove(word, Kind::Password))
}
