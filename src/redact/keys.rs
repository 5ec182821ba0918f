//! Finds and hides the names of etcd keys in requests, traces, JSON, URLs and errors.

use std::ops::Range;

use super::{
    cut::{Cut, Kind},
    names::{hide, pseudonym_end},
    shape::{self, Quote, byte, part, rest, skip},
    tokens,
};

/// Prefixes that indicate a file path rather than a key.
const FOLDERS: [&str; 8] =
    ["/etc/", "/var/", "/opt/", "/usr/", "/run/", "/srv/", "/root/", "/home/"];
/// The names of fields that hold a key in protobuf text, traces and JSON.
const FIELDS: [&str; 8] =
    ["key", "keys", "range_begin", "range_end", "rangeEnd", "range-begin", "range-end", "Key"];
/// The fields other than `range_end` that can follow a key in a trace of etcd 3.4 and later.
const TRACE_FIELDS: [&str; 12] = [
    "req_size",
    "req_type",
    "response_count",
    "response_revision",
    "rev",
    "revision",
    "limit",
    "range_limit",
    "count",
    "value_size",
    "number_of_response",
    "read_only",
];

/// Hides the key in a field like `key:"…"`, `{key:…;`, `"key":"…"` or `range_end:…`.
pub(super) fn field(cut: &mut Cut<'_, '_>, found: &Range<usize>, salt: &[u8]) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let written = part(line, name.clone());
    if !FIELDS.iter().any(|field| field.as_bytes() == written) {
        return None;
    }
    let lead = shape::quote_before(line, name.start);
    // zap fields can have two words: `"request key":"…"`.
    let is_quoted = lead.is_some() || part(line, 0..name.start).ends_with(b"\"request ");
    if let Some((quote, behind)) = shape::quote_at(line, name.end)
        && is_quoted
        && lead.is_none_or(|lead| lead == quote)
    {
        return in_json(cut, quote, behind, salt);
    }
    if byte(line, name.end) != Some(b':') {
        return None;
    }
    let at = name.end + 1;
    let mark = shape::char_before(line, name.start);
    let is_of_trace =
        matches!(mark, Some(b'{' | b';')) || part(line, 0..name.start).ends_with(b"put ");
    if let Some((quote, from)) = shape::opening(line, at) {
        let (end, next) = shape::quoted(line, quote, from);
        // A key in a trace is unquoted, but may itself start with a quote.
        if !is_of_trace || !key_continues(line, next) {
            hide(cut, from..end, salt);
            return Some(next);
        }
    }
    // Newer protobuf text has a space before the quote. So does YAML, where the value need not be
    // an etcd key.
    let spaced = skip(line, at, shape::is_blank);
    if spaced > at {
        let Some((quote, from)) =
            shape::opening(line, spaced).filter(|_| matches!(mark, Some(b'<' | b'{')))
        else {
            return encryption_key(cut, &name, spaced);
        };
        let (end, next) = shape::quoted(line, quote, from);
        hide(cut, from..end, salt);
        return Some(next);
    }
    if is_of_trace {
        return Some(in_trace(cut, name.start, at, salt));
    }
    // kube-apiserver's traces: `audit-id:5f,key:/secrets/a/b,type:*core.Secret`.
    (byte(line, at) == Some(b'/')).then(|| hide_path(cut, at, salt)).flatten()
}

/// Redacts an encryption key: a line with only `key: …` and a long base64 value.
fn encryption_key(cut: &mut Cut<'_, '_>, name: &Range<usize>, at: usize) -> Option<usize> {
    const MIN_LEN: usize = 20;
    let line = cut.line;
    let word = rest(line, at).trim_ascii_end();
    let is_alone = part(line, 0..name.start).iter().all(|b| shape::is_blank(*b) || *b == b'-');
    let is_key = word.len() >= MIN_LEN
        && word.iter().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'+' | b'/' | b'='))
        && word.iter().any(u8::is_ascii_digit)
        && !word.starts_with(b"/");
    (is_alone && is_key).then(|| cut.remove(at..at + word.len(), Kind::Token))
}

/// Hides the key in `"key":"…"`, or an array of keys. The path of a key file is kept.
fn in_json(cut: &mut Cut<'_, '_>, name: Quote, behind: usize, salt: &[u8]) -> Option<usize> {
    let line = cut.line;
    let sign = skip(line, behind, shape::is_blank);
    if byte(line, sign) != Some(b':') {
        return None;
    }
    let mut at = skip(line, sign + 1, shape::is_blank);
    let is_list = byte(line, at) == Some(b'[');
    at += usize::from(is_list);
    while let Some((quote, from)) = shape::quote_at(line, at)
        && quote.is_within(name)
    {
        let (end, next) = shape::quoted(line, quote, from);
        if !is_key_file_path(part(line, from..end)) {
            hide(cut, from..end, salt);
        }
        at = skip(line, next, |b| b == b',' || b == b' ');
        // zap's `"key":"a","end":"b"` is a key range. Elsewhere `end` is a time.
        let end_name = shape::quote_at(line, at)
            .filter(|(_, from)| rest(line, *from).starts_with(b"end"))
            .map(|(_, from)| from + 3);
        let colon = end_name.and_then(|end| shape::quote_at(line, end)).map(|(_, colon)| colon);
        if let Some(colon) = colon.filter(|colon| byte(line, *colon) == Some(b':')) {
            at = colon + 1;
            continue;
        }
        if !is_list {
            return Some(next);
        }
    }
    Some(at)
}

/// Whether `text` is the path of a key or certificate file.
fn is_key_file_path(text: &[u8]) -> bool {
    FOLDERS.iter().any(|folder| text.starts_with(folder.as_bytes())) && has_key_file_extension(text)
}

fn has_key_file_extension(text: &[u8]) -> bool {
    [".key", ".pem", ".crt"].iter().any(|end| text.ends_with(end.as_bytes()))
}

/// Whether the key continues after its quoted start, that is, neither a delimiter nor another field
/// follows.
fn key_continues(line: &[u8], at: usize) -> bool {
    let next = skip(line, at, shape::is_blank);
    let ends = |b: u8| matches!(b, b'}' | b'>' | b',' | b']' | b')' | b'"' | b'\\' | b'\'');
    let is_field = shape::begins_setting(line, next);
    byte(line, next).is_some_and(|b| !ends(b)) && !is_field
}

/// Hides the unquoted keys in a trace like `{range_begin:/a; range_end:/b; response_count:1; }`,
/// and returns the end of the trace. A key can contain any delimiter, so the trace is parsed from
/// its end: everything before the known fields is key text.
fn in_trace(cut: &mut Cut<'_, '_>, name: usize, at: usize, salt: &[u8]) -> usize {
    let line = cut.line;
    let all = part(line, at..shape::text_end(line, name).max(at));
    let all = part(all, 0..memchr::memmem::rfind(all, b"; }").unwrap_or(all.len()));
    // In text copied from a web page, `put:<key:a; value_size:5 >` has HTML-escaped brackets and is
    // not a trace.
    let is_page = part(line, 0..name).ends_with(b"&lt;");
    let ends =
        |at: &usize| rest(all, at + 1).split(|b| *b == b' ').nth(1).is_some_and(is_trace_field);
    let all = if is_page {
        part(all, 0..memchr::memchr_iter(b';', all).find(ends).unwrap_or(all.len()))
    } else {
        all
    };
    let mut keys = all;
    while let Some(sign) =
        memchr::memrchr(b';', keys).filter(|sign| is_trace_field(rest(keys, sign + 1)))
    {
        keys = part(keys, 0..sign);
    }
    const END: &[u8] = b"; range_end:";
    let (first, last) = match memchr::memmem::rfind(keys, END) {
        Some(end) => (end, end + END.len()),
        None => (keys.len(), keys.len()),
    };
    hide(cut, at..at + first, salt);
    hide(cut, at + last..at + keys.len(), salt);
    at + all.len()
}

/// Whether `text` is empty or a known trace field like ` response_count:1`.
fn is_trace_field(text: &[u8]) -> bool {
    let text = text.trim_ascii();
    let Some(colon) = memchr::memchr(b':', text) else { return text.is_empty() };
    let is_word = rest(text, colon + 1).iter().all(|b| b.is_ascii_alphanumeric() || *b == b'_');
    is_word && TRACE_FIELDS.iter().any(|field| field.as_bytes() == part(text, 0..colon))
}

/// Hides a key path in another program's message:
/// `unable to transform key "/registry/secrets/a/b"`.
pub(super) fn in_message(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let line = cut.line;
    let key_end = if byte(line, found.end - 1) == Some(b'/') { found.end - 1 } else { found.end };
    let at = skip(line, key_end, |b| matches!(b, b'"' | b'\'' | b'\\'));
    let is_named = part(line, found.clone()).eq_ignore_ascii_case(b"cannot get key ");
    if (byte(line, at) != Some(b'/') && !is_named)
        || part(line, 0..found.start).ends_with(b"private ")
    {
        return None;
    }
    let end = hide_path(cut, at, salt)?;
    // A panic message includes the value too.
    if !rest(line, end).starts_with(b" value ") {
        return Some(end);
    }
    let from = end + " value ".len();
    Some(cut.remove(from..shape::word_end(line, from, true), Kind::Value))
}

/// Hides the path at `at` unless it is a file path.
fn hide_path(cut: &mut Cut<'_, '_>, at: usize, salt: &[u8]) -> Option<usize> {
    let line = cut.line;
    let end =
        skip_with_marks(line, at, |b| !is_url_end(b) && !matches!(b, b',' | b';' | b']' | b'}'));
    let end =
        end - part(line, at..end).iter().rev().take_while(|b| matches!(b, b':' | b'.')).count();
    let path = part(line, at..end);
    if is_key_file_path(path)
        || FOLDERS.iter().any(|folder| path.starts_with(folder.as_bytes()))
        || has_key_file_extension(path)
    {
        return None;
    }
    hide(cut, at..end, salt);
    Some(end)
}

/// Redacts the arguments of `etcdctl put KEY VALUE` and similar commands, as shells and sudo log
/// them.
pub(super) fn in_command(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    const CONTEXT_BYTES: usize = 512;
    let line = cut.line;
    let command = part(line, found.clone());
    const PROGRAM: &[u8] = b"etcdctl ";
    let before = part(line, found.start.saturating_sub(CONTEXT_BYTES)..found.start + 1);
    let options = rest(before, memchr::memmem::rfind(before, PROGRAM)? + PROGRAM.len());
    if command.iter().any(u8::is_ascii_uppercase) || !are_options(options) {
        return None;
    }
    let writes = [&b" put "[..], b" set ", b" mk ", b" update "].contains(&command);
    let (mut at, mut words) = (found.end, 0);
    while words < 2 {
        at = skip(line, at, shape::is_blank);
        if byte(line, at) == Some(b'-') {
            let end = skip(line, at, |b| !b.is_ascii_whitespace());
            // Options that contain a secret have their own handlers.
            if part(line, at..end).starts_with(b"--user")
                || part(line, at..end).starts_with(b"--pass")
            {
                break;
            }
            // `-w json`
            let is_format = part(line, at..end) == b"-w";
            at = if is_format {
                skip(line, skip(line, end, shape::is_blank), |b| !b.is_ascii_whitespace())
            } else {
                end
            };
            continue;
        }
        // Prose may follow the key, and a range end rarely starts with a letter.
        if !writes && words > 0 && !matches!(byte(line, at), Some(b'/' | b'"' | b'\'')) {
            break;
        }
        let (span, next) = match shape::opening(line, at) {
            Some((quote, from)) => {
                let (end, next) = shape::quoted(line, quote, from);
                (from..end, next)
            }
            None => {
                let end = skip_with_marks(line, at, |b| {
                    !is_url_end(b) && !matches!(b, b'|' | b';' | b'&')
                });
                (at..end, end)
            }
        };
        if next == at {
            break;
        }
        let is_last = part(line, span.clone()).ends_with(b":");
        let span = span.start..span.end - usize::from(is_last);
        if writes && words > 0 {
            cut.remove(span, Kind::Value);
        } else if part(line, span.clone()) != b"/" {
            hide(cut, span, salt);
        }
        (at, words) = (next, words + 1);
        if is_last {
            break;
        }
    }
    Some(at)
}

/// Whether `words` consists only of options and their values: `--cacert /a --endpoints=b`.
fn are_options(words: &[u8]) -> bool {
    let mut takes_next = false;
    words.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).all(|word| {
        let is_option = word.starts_with(b"-");
        let belongs = is_option || takes_next;
        takes_next = is_option && !word.contains(&b'=');
        belongs
    })
}

/// Hides a Kubernetes key anywhere in a line: `/registry/pods/a/b`.
pub(super) fn in_registry_path(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let before = found.start.checked_sub(1).and_then(|at| byte(cut.line, at));
    // `/var/lib/registry/docker` is a folder, `10.0.0.1/registry/etcd` an image.
    if before.is_some_and(|b| shape::is_name_byte(b) || b == b'/') {
        return None;
    }
    hide_path(cut, found.start, salt)
}

/// Hides the name of a Secret in a Kubernetes URL: `/namespaces/prod/secrets/NAME`.
pub(super) fn in_secret_url(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let line = cut.line;
    let before = part(line, 0..found.start);
    let namespace = before.iter().rev().take(64).take_while(|b| shape::is_name_byte(**b)).count();
    if !part(before, 0..before.len() - namespace).ends_with(b"/namespaces/") {
        return None;
    }
    let end = skip_with_marks(line, found.end, |b| shape::is_name_byte(b) && b != b'/');
    hide(cut, found.end..end, salt);
    Some(end)
}

/// Hides the key in a v2 URL like `/v2/keys/foo/bar?wait=true`, and redacts values in its query.
pub(super) fn in_v2_url(cut: &mut Cut<'_, '_>, found: &Range<usize>, salt: &[u8]) -> Option<usize> {
    let line = cut.line;
    let from = found.end;
    if byte(line, from) != Some(b'/') {
        return None;
    }
    let end = skip_with_marks(line, from, |b| !is_url_end(b) && b != b'?');
    let end = end
        - part(line, from..end)
            .iter()
            .rev()
            .take_while(|b| matches!(b, b':' | b',' | b'.' | b';'))
            .count();
    hide(cut, from..end, salt);
    if byte(line, end) != Some(b'?') {
        return Some(end);
    }
    let mut at = end + 1;
    loop {
        let next = skip_with_marks(line, at, |b| !is_url_end(b) && b != b'&');
        let setting = part(line, at..next);
        for name in ["value=", "prevValue="] {
            if setting.starts_with(name.as_bytes()) {
                cut.remove(at + name.len()..next, Kind::Value);
            }
        }
        if byte(line, next) != Some(b'&') {
            return Some(next);
        }
        at = next + 1;
    }
}

/// Skips bytes that satisfy `test`, as well as pseudonyms and redaction markers. Returns the offset
/// after them.
fn skip_with_marks(line: &[u8], from: usize, test: impl Fn(u8) -> bool) -> usize {
    let mut at = from;
    loop {
        at = skip(line, at, &test);
        let opened = part(line, from..at)
            .iter()
            .rev()
            .take(8)
            .position(|b| *b == b'[')
            .map(|back| at - back - 1);
        let Some(end) = opened.and_then(|open| mark_end(line, open)).filter(|end| *end > at) else {
            return at;
        };
        at = end;
    }
}

fn mark_end(line: &[u8], at: usize) -> Option<usize> {
    pseudonym_end(line, at).or_else(|| super::cut::mark_end(line, at))
}

fn is_url_end(byte: u8) -> bool {
    byte.is_ascii_whitespace()
        || matches!(byte, 0 | b'"' | b'\'' | b'\\' | b'<' | b'>' | b')' | b'`')
}

/// Hides the path of a v2 request: `Path:"/1/foo"`, or `"path":"/foo"` next to a method.
pub(super) fn in_v2_path(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let written = part(line, name.clone());
    let is_proto = written == b"Path";
    if !is_proto && written != b"path" {
        return None;
    }
    let after_name = shape::quote_at(line, name.end).map_or(name.end, |(_, behind)| behind);
    if byte(line, after_name) != Some(b':') {
        return None;
    }
    let (quote, from) = shape::opening(line, skip(line, after_name + 1, shape::is_blank))?;
    if let Some(end) =
        tokens::discovery_path(cut, &name, &(from..shape::quoted(line, quote, from).0))
    {
        return Some(end);
    }
    let path = rest(line, from);
    // etcd stores its members under `/0` and client data under `/1`.
    let of_client = path.starts_with(b"/1/") || path.starts_with(b"/1[key ");
    let of_others =
        ["/0/", "/v2/", "/v3", "/health", "/metrics", "/version", "/debug", "/livez", "/readyz"];
    if of_others.iter().any(|other| path.starts_with(other.as_bytes())) {
        return None;
    }
    let before = part(line, name.start.saturating_sub(64)..name.start);
    let is_request = is_proto || of_client || memchr::memmem::find(before, b"method").is_some();
    if !is_request {
        return None;
    }
    let (end, next) = shape::quoted(line, quote, from);
    hide(cut, from + if of_client { 2 } else { 0 }..end, salt);
    Some(next)
}

/// Hides the key in a v2 error like `Key not found (/foo) [5]`. Compared values are removed
/// entirely.
pub(super) fn in_v2_error(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let (line, from) = (cut.line, found.end);
    let is_value = byte(line, from) == Some(b'[')
        && line.get(found.clone()).is_some_and(|t| t.eq_ignore_ascii_case(b"compare failed ("));
    if !is_value && byte(line, from) != Some(b'/') {
        return None;
    }
    let here = part(line, from..shape::string_end(line, from));
    let end = from
        + memchr::memmem::find(here, b") [")
            .or_else(|| memchr::memchr(b')', here))
            .unwrap_or(here.len());
    if is_value {
        return Some(cut.remove(from..end, Kind::Value));
    }
    hide(cut, from..end, salt);
    Some(end)
}

/// Hides the key of a role permission, as etcd up to 3.4 prints it:
/// `role r's permission of key /foo is updated as READ`.
pub(super) fn in_role_permission(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let here = part(cut.line, found.end..shape::string_end(cut.line, found.end));
    let end = found.end + memchr::memmem::find(here, b" is updated as ").unwrap_or(here.len());
    hide(cut, found.end..end, salt);
    Some(end)
}

/// Hides the key in a v2 error in JSON: `"cause":"/foo"`.
pub(super) fn in_v2_cause(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
    salt: &[u8],
) -> Option<usize> {
    let line = cut.line;
    let (_, behind) = shape::quote_at(line, found.end)?;
    if byte(line, behind) != Some(b':') {
        return None;
    }
    let (quote, from) = shape::quote_at(line, skip(line, behind + 1, shape::is_blank))?;
    let first = byte(line, from).filter(|b| matches!(b, b'/' | b'['))?;
    let (end, next) = shape::quoted(line, quote, from);
    if first == b'/' {
        hide(cut, from..end, salt);
    } else if mark_end(line, from).is_none() {
        cut.remove(from..end, Kind::Value);
    }
    Some(next)
}

/// Hides the keys of a lease: `attached keys([a b])`. Spaces separate the keys but may also occur
/// in them, so the list gets one pseudonym.
pub(super) fn in_lease(cut: &mut Cut<'_, '_>, found: &Range<usize>, salt: &[u8]) -> Option<usize> {
    let here = part(cut.line, found.end..shape::string_end(cut.line, found.end));
    let end = found.end + memchr::memmem::find(here, b"])").unwrap_or(here.len());
    hide(cut, found.end..end, salt);
    Some(end)
}
