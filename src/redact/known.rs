//! Redacts secrets of well-known services by their prefix: tokens, password hashes, cloud keys,
//! cookies and registry logins.

use std::ops::Range;

use super::{
    base64,
    cut::{Cut, Kind},
    secrets,
    shape::{self, ValueSpan, byte, part, rest, skip},
};

/// The minimum length of a token after its prefix.
const MIN_TOKEN_LEN: usize = 16;
/// The minimum length of a password hash. An MD5 hash has 22 characters.
const MIN_HASH_LEN: usize = 20;

/// Redacts a token that starts with the case-sensitive `prefix`.
pub(super) fn token(cut: &mut Cut<'_, '_>, found: &Range<usize>, prefix: &[u8]) -> Option<usize> {
    let line = cut.line;
    let end = skip(line, found.end, |b| {
        b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_' | b'.' | b'+' | b'=' | b'~')
    });
    let word = part(line, found.end..end);
    // A trailing full stop is not part of the token.
    let end = end - word.iter().rev().take_while(|b| **b == b'.').count();
    let is_token = part(line, found.clone()) == prefix
        && !is_inside_word(line, found.start)
        && end - found.end.min(end) >= MIN_TOKEN_LEN;
    let is_mixed = word.iter().any(|b| b.is_ascii_digit() || b.is_ascii_uppercase());
    (is_token && is_mixed).then(|| cut.remove(found.start..end, Kind::Token))
}

/// Redacts the path of a webhook URL, because anyone who knows it can post.
pub(super) fn webhook(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let end =
        skip(line, found.end, |b| b.is_ascii_alphanumeric() || matches!(b, b'/' | b'-' | b'_'));
    (end - found.end >= MIN_TOKEN_LEN).then(|| cut.remove(found.end..end, Kind::Token))
}

/// Redacts a k3s or RKE2 token: `K10`, a hash, `::`, the user and the secret.
pub(super) fn k3s(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let hash = skip(line, found.end, |b| b.is_ascii_hexdigit());
    let is_token = hash - found.end >= 32
        && rest(line, hash).starts_with(b"::")
        && !is_inside_word(line, found.start);
    is_token.then(|| cut.remove(found.start..shape::word_end(line, hash, true), Kind::Token))
}

/// Redacts a password hash in the format of crypt(3), bcrypt, Apache or LDAP.
pub(super) fn hash(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let is_of_hash = |b: u8| {
        b.is_ascii_alphanumeric() || matches!(b, b'.' | b'/' | b'$' | b'=' | b',' | b'+' | b'}')
    };
    let end = skip(line, found.end, is_of_hash);
    let last =
        part(line, found.end..end).rsplit(|b| matches!(b, b'$' | b'}')).next().unwrap_or_default();
    (last.len() >= MIN_HASH_LEN).then(|| cut.remove(found.start..end, Kind::Password))
}

/// Redacts `AccountKey=…`, `SharedAccessKey=…` and `"private_key_id":"…"`.
pub(super) fn key(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let name = shape::name_around(cut.line, found);
    if name.end != found.end {
        return None;
    }
    secrets::redact_value(cut, shape::value_of(cut.line, &name)?, Kind::Token)
}

/// Redacts the signature of a pre-signed URL: `&sig=…`.
pub(super) fn signature(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let end = skip(line, found.end, |b| {
        b.is_ascii_alphanumeric() || matches!(b, b'%' | b'+' | b'/' | b'=' | b'-' | b'_')
    });
    (end - found.end >= MIN_TOKEN_LEN).then(|| cut.remove(found.end..end, Kind::Token))
}

/// Redacts the whole value of `Cookie: NAME=VALUE; …` and `"Set-Cookie":["…"]`.
pub(super) fn cookie(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let written = part(line, name.clone()).to_ascii_lowercase();
    if written != b"cookie" && written != b"set-cookie" {
        return None;
    }
    match shape::value_of(line, &name)? {
        ValueSpan::Word { span, .. } | ValueSpan::Rest { span } => {
            let end = shape::string_end(line, span.start);
            let all = part(line, span.start..end).trim_ascii_end();
            memchr::memchr(b'=', part(line, span.start..end))?;
            Some(cut.remove(span.start..span.start + all.len(), Kind::Token))
        }
        place @ (ValueSpan::Text { .. } | ValueSpan::List { .. }) => {
            secrets::redact_value(cut, place, Kind::Token)
        }
        ValueSpan::Literal { .. } => None,
    }
}

/// Redacts `"auth":"BASE64"`, in which Docker stores a registry login.
pub(super) fn registry_login(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    if part(line, name.clone()) != b"auth" {
        return None;
    }
    let place = shape::value_of(line, &name)?;
    let ValueSpan::Text { span, .. } = &place else { return None };
    let login = base64::decode_printable(part(line, span.clone()))?;
    memchr::memchr(b':', &login)?;
    secrets::redact_value(cut, place, Kind::Password)
}

/// Whether a letter or digit precedes `at`.
fn is_inside_word(line: &[u8], at: usize) -> bool {
    at.checked_sub(1)
        .and_then(|before| byte(line, before))
        .is_some_and(|b| b.is_ascii_alphanumeric())
}
