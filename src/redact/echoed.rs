//! Redacts input that etcd echoes without understanding it: unknown variables, misplaced arguments
//! and HTTP/2 traffic.

use std::ops::Range;

use super::{
    commands, config,
    cut::{Cut, Kind, mark_end},
    secrets::normalize_name,
    shape::{self, ValueSpan, byte, part, rest, skip},
};

/// The number of bytes searched around a trigger for the rest of its message.
const CONTEXT_BYTES: usize = 512;
/// Values of etcd's settings. They are harmless when typed in the wrong place.
const SETTING_VALUES: &str = "jwt simple true false yes no on off enable enabled disable disabled new existing periodic revision \
     exit zap capnslog basic extensive not-yet write-only debug info warn error stderr stdout default readonly etcd 0 1";
/// Settings of systemd units, which a stray backslash turns into arguments.
const UNIT_SETTINGS: &str = "Type User Group Restart RestartSec LimitNOFILE LimitNPROC LimitCORE Nice IOSchedulingClass \
     IOSchedulingPriority TimeoutStartSec TimeoutStopSec KillMode WantedBy After Wants Requires";
/// Request headers whose values come from etcd or gRPC and are safe to keep.
const SAFE_HEADERS: [&str; 14] = [
    ":method",
    ":scheme",
    ":status",
    ":path",
    ":authority",
    "content-type",
    "content-length",
    "user-agent",
    "te",
    "grpc-status",
    "grpc-message",
    "grpc-timeout",
    "grpc-accept-encoding",
    "client-api-version",
];

/// Redacts the value in `unrecognized environment variable NAME=VALUE` and in zap's
/// `"environment-variable":"NAME=VALUE"`.
pub(super) fn variable(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let (at, end) = if byte(line, found.end - 1) == Some(b' ') {
        (found.end, message_end(line, found.end))
    } else {
        match shape::value_of(line, found)? {
            ValueSpan::Text { span, .. }
            | ValueSpan::Word { span, .. }
            | ValueSpan::Rest { span } => (span.start, span.end),
            ValueSpan::Literal { .. } | ValueSpan::List { .. } => return None,
        }
    };
    let equals = at + memchr::memchr(b'=', part(line, at..end))?;
    // More text may follow a marker, because scripts from older releases stopped at the first
    // space.
    let from = mark_end(line, equals + 1).filter(|from| *from < end).unwrap_or(equals + 1);
    Some(cut.remove(from..end, kind_of(part(line, at..equals))))
}

/// Classifies a value by the name of its variable.
fn kind_of(name: &[u8]) -> Kind {
    let squeezed = normalize_name(name);
    if ["password", "passwd", "passphrase", "secret", "pwd"]
        .iter()
        .any(|word| squeezed.contains(word))
    {
        Kind::Password
    } else if squeezed.ends_with("token") || squeezed.ends_with("apikey") {
        Kind::Token
    } else {
        Kind::Value
    }
}

/// Redacts `http2: Framer 0xc0001: wrote DATA … data="…"`, in which `GODEBUG=http2debug=2` logs
/// whole requests.
pub(super) fn frame(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let before = part(line, found.start.saturating_sub(CONTEXT_BYTES)..found.start);
    let Some(frame) = memchr::memmem::rfind(before, b"http2: ") else {
        return commands::audit_input(cut, found);
    };
    let frame = rest(before, frame);
    memchr::memmem::find(frame, b" DATA ")?;
    Some(cut.remove(found.end..message_end(line, found.end), Kind::Value))
}

/// Redacts the value in `http2: decoded hpack field header field "token" = "…"`.
pub(super) fn header(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let (quote, from) = shape::quote_at(line, found.end)?;
    let (end, next) = shape::quoted(line, quote, from);
    let name = part(line, from..end);
    let sign = rest(line, next).starts_with(b" = ").then_some(next + 3)?;
    let (quote, from) = shape::quote_at(line, sign)?;
    let is_safe = SAFE_HEADERS.iter().any(|own| own.as_bytes() == name);
    (!is_safe).then(|| cut.remove(from..shape::quoted(line, quote, from).0, Kind::Value))
}

/// Redacts WORD in `invalid boolean value "WORD" for -flag` and, for numeric flags, in
/// `invalid value "WORD" for flag -flag: parse error`.
pub(super) fn wrong_value(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let (quote, from) = shape::quote_at(line, found.end)?;
    let (end, next) = shape::quoted(line, quote, from);
    let context_after = part(line, next..line.len().min(next + CONTEXT_BYTES));
    let followed_by = |text: &str| memchr::memmem::find(context_after, text.as_bytes()).is_some();
    let is_boolean = part(line, found.clone()).to_ascii_lowercase().ends_with(b"boolean value ");
    let is_number = context_after.starts_with(b" for flag -")
        && (followed_by(": parse error") || followed_by(": strconv."));
    let word = part(line, from..end);
    // `5GB`, `10 s`, `$QUOTA`.
    let is_quantity =
        word.len() <= 12 && matches!(word.first(), Some(b'0'..=b'9' | b'-' | b'+' | b'.' | b'$'));
    (is_boolean || is_number && !is_quantity).then(|| remove_unknown(cut, from..end)).flatten()
}

/// Redacts WORD in `'WORD' is not a valid flag`.
pub(super) fn invalid_flag(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let from = found.start.saturating_sub(CONTEXT_BYTES);
    let before = part(line, from..found.start);
    let opens = |at: &usize| {
        at.checked_sub(1).and_then(|at| byte(before, at)).is_none_or(|b| matches!(b, b' ' | b'"'))
    };
    let quote = memchr::memchr_iter(b'\'', before).find(opens)?;
    remove_unknown(cut, from + quote + 1..found.start)
}

/// Redacts WORD in `unknown token type: WORD` and `"msg":"unknown token type","type":"WORD"`.
pub(super) fn token_type(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    if rest(line, found.end).starts_with(b": ") {
        let from = found.end + 2;
        return remove_unknown(cut, from..message_end(line, from));
    }
    let at = skip(line, found.end, |b| matches!(b, b'"' | b'\\' | b',' | b' '));
    let name = at..skip(line, at, shape::is_name_byte);
    let ValueSpan::Text { span, .. } =
        shape::value_of(line, &name).filter(|_| part(line, name) == b"type")?
    else {
        return None;
    };
    remove_unknown(cut, span)
}

/// Redacts the arguments that belong to no flag, such as WORD in
/// `"args":["etcd","--name","a","WORD"]`.
pub(super) fn arguments(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let ValueSpan::List { from: mut at, name } =
        shape::value_of(line, &name).filter(|_| part(line, name) == b"args")?
    else {
        return None;
    };
    let (mut is_program, mut takes_next) = (true, false);
    while let Some((quote, from)) =
        shape::quote_at(line, at).filter(|(quote, _)| quote.is_within(name))
    {
        let (end, next) = shape::quoted(line, quote, from);
        let word = part(line, from..end);
        if is_program && !word.ends_with(b"etcd") {
            return None;
        }
        let is_flag = word.starts_with(b"-");
        if !is_program && !is_flag && !takes_next {
            remove_unknown(cut, from..end);
        }
        (is_program, takes_next) = (false, is_flag && !word.contains(&b'='));
        at = skip(line, next, |b| b == b',' || shape::is_blank(b));
    }
    // The flags have their own handlers, so scan the list again.
    None
}

/// Redacts text that systemd could not parse: `/etc/systemd/system/etcd.service:10: Invalid
/// environment assignment, ignoring: WORD`.
pub(super) fn ignored(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    if let Some(end) = mark_end(line, found.end) {
        return Some(end);
    }
    let before = part(line, found.start.saturating_sub(CONTEXT_BYTES)..found.start);
    let is_number = |at: usize| {
        let digits = part(before, 0..at).iter().rev().take_while(|b| b.is_ascii_digit()).count();
        let colon = at
            .checked_sub(digits + 1)
            .filter(|colon| digits > 0 && byte(before, *colon) == Some(b':'));
        colon
            .and_then(|colon| byte(before, colon.checked_sub(1)?))
            .is_some_and(|b| b.is_ascii_alphabetic())
    };
    let is_of_file = memchr::memmem::find_iter(before, b": ").any(is_number)
        || before.ends_with(b"environment assignment");
    is_of_file.then(|| cut.remove(found.end..message_end(line, found.end), Kind::Value))
}

/// Redacts WORD in `etcd.service:11: Unknown key name 'WORD' in section 'Service',
/// ignoring.`; older systemd prints `lvalue`. If a line was broken inside a secret, WORD is the
/// rest of that secret.
pub(super) fn unknown_key(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let length = memchr::memchr(b'\'', rest(cut.line, found.end)).filter(|length| *length > 0)?;
    let span = found.end..found.end + length;
    Some(mark_end(cut.line, span.start).unwrap_or_else(|| cut.remove(span, Kind::Value)))
}

/// Redacts a span unless it is known to be harmless.
fn remove_unknown(cut: &mut Cut<'_, '_>, span: Range<usize>) -> Option<usize> {
    let is_known =
        is_harmless(part(cut.line, span.clone())) || mark_end(cut.line, span.start).is_some();
    (!is_known).then(|| cut.remove(span, Kind::Value))
}

/// Whether a word is empty, an etcd flag with or without a value, a known setting value, a unit
/// setting or an address.
fn is_harmless(word: &[u8]) -> bool {
    let Ok(word) = std::str::from_utf8(word) else { return false };
    // Editors turn `--` into a long dash.
    let word = word.trim_start_matches(['-', '\u{2013}', '\u{2014}', '\\', ' ']);
    let (name, value) =
        word.split_once('=').map_or((word, None), |(name, value)| (name, Some(value)));
    word.is_empty()
        || config::is_setting(name.as_bytes())
        || SETTING_VALUES.split_whitespace().any(|own| word.eq_ignore_ascii_case(own))
        || (value.is_some() && UNIT_SETTINGS.split_whitespace().any(|own| name == own))
        || word.split(',').all(is_address)
}

/// Whether a word is a URL without a path: `http://10.0.0.1:2379`, `db-1=http://10.0.0.1:2380`.
fn is_address(word: &str) -> bool {
    let url = word.split_once('=').map_or(word, |(_, url)| url);
    let host = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
    let is_of_host =
        |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b':' | b'[' | b']');
    word.is_empty() || host.is_some_and(|host| host.trim_end_matches('/').bytes().all(is_of_host))
}

/// Returns the end of the message that contains `at`, excluding the escaped newline that Docker's
/// log driver adds.
pub(super) fn message_end(line: &[u8], at: usize) -> usize {
    let text = part(line, at..shape::text_end(line, at)).trim_ascii_end();
    let newline = text.strip_suffix(b"n").filter(|text| text.ends_with(b"\\"));
    let slashes = newline.map_or(0, |text| text.iter().rev().take_while(|b| **b == b'\\').count());
    at + newline.map_or(text.len(), |text| text.len() - slashes)
}
