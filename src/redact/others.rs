//! Redacts secrets in the lines of shells and other programs, and passwords typed in the wrong
//! place.

use std::ops::Range;

use super::{
    cut::{Cut, Kind},
    secrets::{self, looks_random, normalize_name},
    shape::{self, ValueSpan, byte, part, rest, skip},
};

/// The maximum distance between an option and its program's name.
const CONTEXT_BYTES: usize = 512;
/// Name suffixes that indicate a secret key.
const SECRET_KEY_SUFFIXES: [&str; 4] = ["accesskey", "encryptionkey", "enckey", "customerkey"];
/// etcd's built-in user name, which is never a mistyped password.
const ROOT: &[u8] = b"root";

/// Whether a name ends with an abbreviation for a password, or names a secret key.
pub(super) fn is_secret_name(name: &[u8]) -> bool {
    let squeezed = normalize_name(name);
    let is_word = ["pass", "phrase", "pw"].iter().any(|word| {
        let Some(at) = name.len().checked_sub(word.len()) else { return false };
        let (before, written) = (at.checked_sub(1).and_then(|at| byte(name, at)), rest(name, at));
        // The suffix must be a separate word, unlike in `bypass` or `compass`.
        let is_apart = before.is_none_or(|b| !b.is_ascii_alphanumeric())
            || written.first().is_some_and(u8::is_ascii_uppercase);
        written.eq_ignore_ascii_case(word.as_bytes()) && is_apart && squeezed != "bypass"
    });
    // Variables such as `BACKUP_KEY`. File paths are excluded later, by their value.
    let is_variable = name.ends_with(b"_KEY")
        && !name.starts_with(b"ETCD")
        && !name.iter().any(u8::is_ascii_lowercase);
    is_word || is_variable || SECRET_KEY_SUFFIXES.iter().any(|key| squeezed.ends_with(key))
}

/// Redacts a setting with such a name, or one for credentials or a license.
pub(super) fn named_setting(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let written = part(line, name.clone());
    let is_secret = is_secret_name(written);
    let squeezed = normalize_name(written);
    let is_license = matches!(&*squeezed, "license" | "licensekey");
    let is_setting = is_license || matches!(&*squeezed, "credential" | "credentials");
    if !is_secret && !is_setting {
        return None;
    }
    let Some(place) = shape::value_of(line, &name) else { return paired_value(cut, &name) };
    let (value, is_prose) = match &place {
        ValueSpan::Text { span, .. }
        | ValueSpan::Rest { span }
        | ValueSpan::Literal { span, .. } => (part(line, span.clone()), false),
        ValueSpan::Word { span, spaced } => (part(line, span.clone()), *spaced),
        ValueSpan::List { .. } => (&b""[..], false),
    };
    let is_number = value.iter().all(u8::is_ascii_digit);
    // Keep a test result (`PASS:`) and the name of a license.
    if part(line, name.start..name.end + 1) == b"PASS:"
        || (is_license && !value.iter().all(u8::is_ascii_alphanumeric))
    {
        return None;
    }
    if matches!(value.first(), Some(b'/' | b'.'))
        || (is_prose && is_number)
        || (is_setting && (is_prose || !looks_random(value)))
    {
        return None;
    }
    secrets::redact_value(cut, place, Kind::Password)
}

/// Redacts the value paired with a variable's name: `{name: DB_PASSWORD, value: x}`,
/// `{Name:DB_PASSWORD,Value:x,ValueFrom:nil,}`.
pub(super) fn paired_value(cut: &mut Cut<'_, '_>, name: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let before = part(line, 0..name.start).trim_ascii_end();
    let is_named = rest(before, before.len().saturating_sub(5)).eq_ignore_ascii_case(b"name:");
    let comma = Some(name.end).filter(|at| is_named && byte(line, *at) == Some(b','))?;
    let at = skip(line, comma + 1, shape::is_blank);
    if !part(line, at..at + 6).eq_ignore_ascii_case(b"value:") {
        return None;
    }
    let from = skip(line, at + 6, shape::is_blank);
    if let Some((quote, from)) = shape::opening(line, from) {
        let (end, next) = shape::quoted(line, quote, from);
        cut.remove(from..end, Kind::Password);
        return Some(next);
    }
    let here = part(line, from..shape::string_end(line, from));
    let end = memchr::memmem::find(here, b",ValueFrom:")
        .or_else(|| memchr::memchr2(b',', b'}', here))
        .unwrap_or(here.len());
    Some(cut.remove(from..from + end, Kind::Password))
}

/// Redacts a variable as Go prints it in a list, `{DB_PASSWORD x nil}`, even if its name does not
/// suggest a secret.
pub(super) fn variable(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let from = found.start.saturating_sub(CONTEXT_BYTES);
    let name = from + memchr::memrchr(b'{', part(line, from..found.start))? + 1;
    let blank = skip(line, name, |b| b.is_ascii_uppercase() || b.is_ascii_digit() || b == b'_');
    let written = part(line, name..blank);
    let is_of_etcd = written.starts_with(b"ETCD_") && !secrets::is_secret_name(written);
    let is_one_text = shape::string_end(line, name) > found.start;
    (is_one_text
        && blank > name
        && blank < found.start
        && byte(line, blank) == Some(b' ')
        && !is_of_etcd)
        .then(|| cut.remove(blank + 1..found.start, Kind::Password))
}

/// Redacts `-p PASSWORD`, and MySQL's `-pPASSWORD`.
pub(super) fn short_password_flag(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let before = part(line, found.start.saturating_sub(CONTEXT_BYTES)..found.start);
    let has = |program: &str| memchr::memmem::find(before, program.as_bytes()).is_some();
    let at = skip(line, found.end, |b| matches!(b, b' ' | b',' | 0));
    let is_known = has("mysql") || has("mariadb") || has("sshpass");
    let is_attached = at == found.end;
    if is_attached && !(is_known && byte(line, at).is_some_and(|b| b.is_ascii_alphanumeric())) {
        return None;
    }
    let span = match shape::opening(line, at) {
        Some((quote, from)) => from..shape::quoted(line, quote, from).0,
        None => at..shape::word_end(line, at, true),
    };
    let word = part(line, span.clone());
    // For other programs, the argument is usually a port, a folder or a property.
    let is_random = word.len() >= 8
        && word.iter().all(u8::is_ascii_alphanumeric)
        && word.iter().any(u8::is_ascii_digit)
        && word.iter().any(u8::is_ascii_alphabetic);
    let is_folder = before.ends_with(b"mkdir") || before.ends_with(b"cp");
    let is_option = word.starts_with(b"-") || word.is_empty();
    (!is_option && (is_known || (is_random && !is_folder)))
        .then(|| cut.remove(span, Kind::Password))
}

/// Redacts the password in `openssl enc -k PASSWORD`.
pub(super) fn passphrase(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let before = part(cut.line, found.start.saturating_sub(CONTEXT_BYTES)..found.start);
    memchr::memmem::find(before, b"openssl ")?;
    let span = match shape::opening(cut.line, found.end) {
        Some((quote, from)) => from..shape::quoted(cut.line, quote, from).0,
        None => found.end..shape::word_end(cut.line, found.end, true),
    };
    Some(cut.remove(span, Kind::Password))
}

/// Redacts the argument in `echo PASSWORD | cryptsetup open …` if it looks random.
pub(super) fn piped(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let (span, next) = match shape::opening(line, found.end) {
        Some((quote, from)) => {
            let (end, next) = shape::quoted(line, quote, from);
            (from..end, next)
        }
        None => {
            let end = shape::word_end(line, found.end, true);
            (found.end..end, end)
        }
    };
    let is_piped = rest(line, next).trim_ascii_start().starts_with(b"|");
    (is_piped && looks_random(part(line, span.clone()))).then(|| cut.remove(span, Kind::Password))
}

/// Redacts a password after the Chinese or Russian word for "password".
pub(super) fn non_english_password(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let at = skip(line, found.end, shape::is_blank);
    let wide = "\u{ff1a}".as_bytes();
    let from = match byte(line, at)? {
        b':' | b'=' => at + 1,
        _ if rest(line, at).starts_with(wide) => at + wide.len(),
        _ => return None,
    };
    let from = skip(line, from, shape::is_blank);
    let span = match shape::opening(line, from) {
        Some((quote, from)) => from..shape::quoted(line, quote, from).0,
        None => from..shape::word_end(line, from, true),
    };
    // Non-ASCII text is the rest of a sentence, not a password.
    part(line, span.clone()).is_ascii().then(|| cut.remove(span, Kind::Password))
}

/// Redacts the name of a user that etcd refused, because people type the password there by mistake.
/// The rest of the line is kept.
pub(super) fn refused_user(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let span = if byte(line, found.end - 1) == Some(b' ') {
        let here = part(line, found.end..shape::string_end(line, found.end));
        let ends = [&b" was issued"[..], b" for permission checking"];
        let end = ends
            .iter()
            .find_map(|end| memchr::memmem::find(here, end))
            .unwrap_or(here.trim_ascii_end().len());
        found.end..found.end + end
    } else {
        // `"msg":"invalid password","user-name":"app"`
        let at = skip(line, found.end, |b| matches!(b, b'"' | b'\\' | b',' | b' '));
        let name = at..skip(line, at, shape::is_name_byte);
        if !matches!(part(line, name.clone()), b"user" | b"user-name") {
            return None;
        }
        let ValueSpan::Text { span, .. } = shape::value_of(line, &name)? else { return None };
        span
    };
    (part(line, span.clone()) != ROOT).then(|| cut.remove(span, Kind::User))
}
