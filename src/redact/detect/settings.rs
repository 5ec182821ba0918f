//! Detects secrets that follow their name in settings and headers, and credentials in URLs.

use super::der::decoded;

/// Suffixes which show that a setting is not the secret itself: `password-file`, `secretName`,
/// `token-ttl`.
const HARMLESS_SUFFIXES: &[&str] = &[
    "file",
    "path",
    "dir",
    "name",
    "url",
    "type",
    "ttl",
    "expir",
    "count",
    "length",
    "version",
    "index",
    "lease",
    "store",
    "policy",
    "removed",
    "-stdin",
    "namespace",
    "mount",
    "s",
    "_total",
    "id",
    "algorithm",
    "cert",
    "provider",
    "helper",
    "hash",
];
/// Words that are used in place of a real secret.
const PLACEHOLDERS: &[&str] = &[
    "redacted", "removed", "hidden", "masked", "changeme", "example", "password", "passwd",
    "secret", "none",
];

/// Parses a setting from the end of a trigger. Returns the rest of its name, its value, and the
/// separator, or `"` if the value is quoted.
fn value(line: &[u8], end: usize) -> Option<(&[u8], &[u8], u8)> {
    let rest = line.get(end..)?;
    let is_of_name = |b: &&u8| b.is_ascii_alphanumeric() || matches!(b, b'_' | b'-' | b'.');
    let (suffix, rest) =
        rest.split_at_checked(rest.iter().take(24).take_while(is_of_name).count())?;
    let quotes = |rest: &[u8]| {
        rest.iter().take(16).take_while(|b| matches!(b, b'"' | b'\'' | b'\\')).count()
    };
    let blanks =
        |rest: &[u8]| rest.iter().take(16).take_while(|b| matches!(b, b' ' | b'\t')).count();
    let rest = rest.get(quotes(rest)..)?;
    let rest = rest.get(blanks(rest)..)?;
    let sign = *rest.first()?;
    if !matches!(sign, b'=' | b':') {
        return None;
    }
    let rest = rest.get(1..)?.strip_prefix(b">").unwrap_or(rest.get(1..)?);
    let rest = rest.get(blanks(rest)..)?;
    let quoted = quotes(rest);
    let rest = rest.get(quoted..)?;
    let ends = |b: &u8| {
        b.is_ascii_whitespace()
            || matches!(b, 0 | b'"' | b'\'' | b'\\' | b',' | b';' | b')' | b'}' | b'&')
    };
    let value = rest.get(..rest.iter().take(512).take_while(|b| !ends(b)).count())?;
    Some((suffix, value, if quoted > 0 { b'"' } else { sign }))
}

/// Like `value`, for the argument of an option that ends at `end`: `--auth-password VALUE`.
fn argument(line: &[u8], end: usize) -> Option<(&[u8], &[u8], u8)> {
    let before = line.get(..end)?;
    let word = before
        .iter()
        .rev()
        .take_while(|b| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'_'))
        .count();
    let is_option = before.get(end - word..)?.starts_with(b"--");
    let rest = line.get(end..)?.strip_prefix(b" ")?;
    let value =
        rest.split(|b| b.is_ascii_whitespace() || matches!(b, b'"' | b'\'' | b'\\')).next()?;
    is_option.then_some((&[], value, b'='))
}

/// Matches `--user NAME:PASSWORD`, `--user=NAME:PASSWORD` and `ETCDCTL_USER=NAME:PASSWORD`.
pub(super) fn is_login(line: &[u8], _: usize, end: usize) -> bool {
    let Some(rest) = line
        .get(end..)
        .and_then(|rest| rest.strip_prefix(b"=").or_else(|| rest.strip_prefix(b" ")))
    else {
        return false;
    };
    let rest = rest.strip_prefix(b"\"").unwrap_or(rest);
    let word = rest
        .split(|b| b.is_ascii_whitespace() || matches!(b, b'"' | b'\'' | b'\\'))
        .next()
        .unwrap_or_default();
    let Some(colon) = memchr::memchr(b':', word) else { return false };
    let (name, password) =
        (word.get(..colon).unwrap_or_default(), word.get(colon + 1..).unwrap_or_default());
    // `UID:GID` is not a login.
    let is_ids = password.iter().all(u8::is_ascii_digit);
    !name.is_empty() && password.len() >= 4 && !is_ids && is_real_value(password)
}

/// Whether a value is non-empty and is not a marker, path, URL, variable or placeholder.
pub(super) fn is_real_value(value: &[u8]) -> bool {
    let lower = value.to_ascii_lowercase();
    let is_placeholder =
        PLACEHOLDERS.iter().any(|word| memchr::memmem::find(&lower, word.as_bytes()).is_some());
    let marks = value.first().is_none_or(|b| {
        matches!(
            b,
            b'[' | b'<' | b'$' | b'{' | b'/' | b'*' | b'%' | b'(' | b'|' | b'-' | b'.' | b'~'
        )
    });
    let is_repeated_char = value.iter().all(|b| Some(b) == value.first());
    !marks && !is_placeholder && !is_repeated_char && !lower.starts_with(b"http")
}

/// Returns the entropy in bits per character: 2 to 3 for an ordinary word, 3.5 or more for 20
/// random characters.
fn entropy(text: &[u8]) -> f64 {
    let mut counts = std::collections::BTreeMap::<u8, u32>::new();
    text.iter().for_each(|b| *counts.entry(*b).or_default() += 1);
    let all = text.len() as f64;
    counts.values().map(|count| f64::from(*count) / all).map(|share| -share * share.log2()).sum()
}

/// Whether `text` contains both letters and digits.
pub(super) fn is_mixed(text: &[u8]) -> bool {
    text.iter().any(u8::is_ascii_digit) && text.iter().any(u8::is_ascii_alphabetic)
}

fn is_harmless_suffix(suffix: &[u8]) -> bool {
    let suffix = String::from_utf8_lossy(suffix).to_ascii_lowercase();
    HARMLESS_SUFFIXES
        .iter()
        .any(|other| if other.len() <= 2 { suffix == *other } else { suffix.contains(other) })
}

/// Matches a password, even a short and simple one as people choose them.
pub(super) fn is_password(line: &[u8], end: usize) -> bool {
    let Some((suffix, value, sign)) = value(line, end).or_else(|| argument(line, end)) else {
        return false;
    };
    // A lower-case word after a colon is prose: `password: authentication failed`.
    let is_word = value.iter().all(u8::is_ascii_lowercase);
    !is_harmless_suffix(suffix)
        && is_real_value(value)
        && value.len() >= 4
        && !(is_word && sign == b':')
}

/// Matches a long, random-looking value after a name that suggests a secret.
pub(super) fn is_secret(line: &[u8], at: usize, end: usize) -> bool {
    let Some((suffix, value, _)) = value(line, end) else { return false };
    // `initial-cluster-token` is a cluster's name.
    let before = line.get(at.saturating_sub(9)..at).unwrap_or_default().to_ascii_lowercase();
    let is_cluster = before.ends_with(b"cluster-")
        || before.ends_with(b"cluster_")
        || before.ends_with(b"cluster");
    let is_plain_setting = value.starts_with(b"jwt") || value.starts_with(b"simple");
    !is_harmless_suffix(suffix)
        && !is_cluster
        && !is_plain_setting
        && is_real_value(value)
        && value.len() >= 16
        && is_mixed(value)
        && entropy(value) >= 3.2
}

/// Matches a setting with a value of at least `min_len` bytes.
pub(super) fn is_setting(line: &[u8], end: usize, min_len: usize) -> bool {
    value(line, end).is_some_and(|(_, value, _)| is_real_value(value) && value.len() >= min_len)
}

/// Matches a random-looking word of at least `min_len` bytes.
pub(super) fn is_random(line: &[u8], from: usize, min_len: usize) -> bool {
    let length = super::tokens::token_len(line, from);
    let word = line.get(from..from + length).unwrap_or_default();
    word.len() >= min_len && is_mixed(word) && entropy(word) >= 3.2
}

/// Matches `Authorization: SCHEME VALUE` with any quoting.
pub(super) fn is_authorization(line: &[u8], _: usize, end: usize) -> bool {
    let Some(behind) = line.get(end..line.len().min(end + 600)) else { return false };
    let is_mark = |b: &u8| matches!(b, b'"' | b'\'' | b'\\' | b':' | b'=' | b' ' | b'[');
    let marks = behind.iter().take_while(|b| is_mark(b)).count();
    let has_sign = behind.get(..marks).unwrap_or_default().iter().any(|b| matches!(b, b':' | b'='));
    let rest = behind.get(marks..).unwrap_or_default();
    let mut words =
        rest.split(|b| b.is_ascii_whitespace() || matches!(b, b'"' | b'\'' | b'\\' | b']'));
    let scheme = words.next().unwrap_or_default().to_ascii_lowercase();
    let known = [&b"bearer"[..], b"basic", b"token", b"digest", b"negotiate", b"apikey"]
        .contains(&&*scheme);
    let value = words.next().unwrap_or_default();
    has_sign && known && value.len() >= 6 && is_real_value(value)
}

/// Matches the header `Cookie: NAME=VALUE`.
pub(super) fn is_cookie(line: &[u8], _: usize, end: usize) -> bool {
    let Some(behind) = line.get(end..line.len().min(end + 256)) else { return false };
    let marks = behind
        .iter()
        .take_while(|b| matches!(b, b'"' | b'\'' | b'\\' | b':' | b' ' | b'['))
        .count();
    let has_sign = behind.get(..marks).unwrap_or_default().contains(&b':');
    let pair = behind.get(marks..).unwrap_or_default();
    let pair = pair
        .split(|b| b.is_ascii_whitespace() || matches!(b, b';' | b'"' | b'\\'))
        .next()
        .unwrap_or_default();
    let value = memchr::memchr(b'=', pair).and_then(|at| pair.get(at + 1..)).unwrap_or_default();
    has_sign && value.len() >= 8 && is_real_value(value)
}

/// Matches `"auth":"BASE64"` that encodes a user and a password, as Docker stores them.
pub(super) fn is_registry_login(line: &[u8], _: usize, end: usize) -> bool {
    let Some((suffix, value, _)) = value(line, end) else { return false };
    let plain = decoded(value);
    suffix.is_empty()
        && value.len() >= 8
        && plain.iter().all(|b| b.is_ascii_graphic())
        && memchr::memchr(b':', &plain).is_some_and(|at| at > 0 && at + 1 < plain.len())
}

/// Matches the URL parameter `sig=`.
pub(super) fn is_signature(line: &[u8], at: usize, end: usize) -> bool {
    let before = at.checked_sub(1).and_then(|at| line.get(at)).copied();
    let is_of_value =
        |b: &&u8| b.is_ascii_alphanumeric() || matches!(b, b'%' | b'+' | b'/' | b'=' | b'-' | b'_');
    let length = line.get(end..).unwrap_or_default().iter().take_while(is_of_value).count();
    matches!(before, Some(b'?' | b'&' | b';')) && length >= 30
}

/// Matches `://USER:PASSWORD@`.
pub(super) fn has_user_info(line: &[u8], _: usize, end: usize) -> bool {
    let ends = |b: &u8| {
        b.is_ascii_whitespace()
            || matches!(b, b'/' | b'"' | b'\'' | b'\\' | b'?' | b'#' | b'<' | b'>' | b'`')
    };
    let rest = line.get(end..).unwrap_or_default();
    let authority =
        rest.get(..rest.iter().take(512).take_while(|b| !ends(b)).count()).unwrap_or_default();
    let user =
        memchr::memrchr(b'@', authority).and_then(|at| authority.get(..at)).unwrap_or_default();
    let password = memchr::memchr(b':', user).and_then(|at| user.get(at + 1..)).unwrap_or_default();
    password.len() > 1 && is_real_value(password) || has_slash_in_password(rest, authority.len())
}

/// Matches `USER:PASS/WORD@`, unless the text before the slash is a port.
fn has_slash_in_password(rest: &[u8], slash: usize) -> bool {
    let ends = |b: &u8| {
        b.is_ascii_whitespace()
            || matches!(b, b'"' | b'\'' | b'\\' | b'?' | b'#' | b'<' | b'>' | b'`' | b',' | b'[')
    };
    let word =
        rest.get(..rest.iter().take(512).take_while(|b| !ends(b)).count()).unwrap_or_default();
    let Some(colon) =
        memchr::memchr(b':', word).filter(|colon| *colon < slash && slash < word.len())
    else {
        return false;
    };
    let before = word.get(colon + 1..slash).unwrap_or_default();
    let from_slash = word.get(slash..).unwrap_or_default();
    let is_login = !before.contains(&b'@')
        && from_slash.contains(&b'@')
        && memchr::memmem::find(from_slash, b"://").is_none();
    is_login && !before.iter().all(u8::is_ascii_digit) && is_real_value(before)
}
