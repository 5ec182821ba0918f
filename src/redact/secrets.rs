//! Redacts passwords, tokens and values that follow their name in settings, options and request
//! fields.

use std::ops::Range;

use super::{
    base64, commands,
    cut::{Cut, Kind, mark_end},
    others,
    shape::{self, ValueSpan, byte, part, rest, skip},
    tokens,
};

/// Values that are not secret, even after a secret's name.
const HARMLESS_VALUES: [&str; 16] = [
    "true", "false", "null", "nil", "<nil>", "none", "no", "yes", "~", "|", "|-", "|+", ">", ">-",
    ">+", "(null)",
];
/// The names of fields that hold a stored value in protobuf text, JSON and etcd 2 requests.
const VALUE_FIELDS: [&str; 6] = ["value", "Val", "PrevValue", "prevValue", "prev_value", "Value"];
/// The maximum length examined when checking for a token.
const MAX_TOKEN_LEN: usize = 512;

/// Redacts a setting whose name suggests a password.
pub(super) fn password(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let written = part(line, name.clone());
    let Some(place) = shape::value_of(line, &name) else {
        return password_in_prose(cut, &name)
            .or_else(|| aws_secret_key(cut, &name))
            .or_else(|| others::paired_value(cut, &name));
    };
    // `PWD` and `OLDPWD` are a shell's directories; so is `pwd: /x`.
    let is_directory = |place: &ValueSpan| first_byte(line, place) == Some(b'/');
    if matches!(written, b"PWD" | b"OLDPWD")
        || (written.eq_ignore_ascii_case(b"pwd") && is_directory(&place))
    {
        return None;
    }
    // Keep the path in `password-file` and the name in `secretName`.
    let squeezed = normalize_name(written);
    if (squeezed.ends_with("file") || squeezed.ends_with("path")) && is_directory(&place)
        || squeezed.ends_with("secretname")
    {
        return None;
    }
    if is_source_or_type(line, &name) || written.eq_ignore_ascii_case(b"secrets") {
        return None;
    }
    // Only an option that ends with the secret's name takes the next word; `--password-stdin x`
    // does not.
    let takes_next =
        ["password", "passwd", "passphrase", "pwd", "secret", "secretkey", "passwordcommand"]
            .iter()
            .any(|end| squeezed.ends_with(end));
    if !takes_next && !has_separator(line, name.end) {
        return None;
    }
    redact_value(cut, commands::extend_over_spaces(line, place), Kind::Password)
}

/// Redacts `secret X` or `secret access key X` if X is an AWS secret key: 40 base64 characters.
fn aws_secret_key(cut: &mut Cut<'_, '_>, name: &Range<usize>) -> Option<usize> {
    const LENGTH: usize = 40;
    let line = cut.line;
    let mut at = name.end;
    for _ in 0..4 {
        let from = skip(line, at, |b| {
            shape::is_blank(b) || matches!(b, b'"' | b'\'' | b'\\' | b'(' | b':' | b'=')
        });
        at = skip(part(line, 0..line.len().min(from + LENGTH + 1)), from, |b| {
            b.is_ascii_alphanumeric() || matches!(b, b'+' | b'/')
        });
        let word = part(line, from..at);
        let has = |test: fn(&u8) -> bool| word.iter().any(test);
        if word.len() == LENGTH
            && has(u8::is_ascii_digit)
            && has(u8::is_ascii_uppercase)
            && has(u8::is_ascii_lowercase)
        {
            return Some(cut.remove(from..at, Kind::Token));
        }
    }
    None
}

/// Redacts `the password is X` if X looks random.
fn password_in_prose(cut: &mut Cut<'_, '_>, name: &Range<usize>) -> Option<usize> {
    const IS: &[u8] = b" is ";
    if !rest(cut.line, name.end).starts_with(IS) {
        return None;
    }
    let from = name.end + IS.len();
    let end = shape::word_end(cut.line, from, true);
    looks_random(part(cut.line, from..end)).then(|| cut.remove(from..end, Kind::Password))
}

/// Redacts a setting whose name ends with `token` or `apikey`.
pub(super) fn token(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    let squeezed = normalize_name(part(line, name.clone()));
    let is_token = ["token", "apikey"].iter().any(|end| squeezed.ends_with(end));
    if !is_token || is_source_or_type(line, &name) {
        return None;
    }
    let Some(place) = shape::value_of(line, &name) else { return token_in_prose(cut, name.end) };
    // The cluster token is only a name, unless discovery has set it to the discovery URL.
    if squeezed.ends_with("initialclustertoken") {
        let (ValueSpan::Text { span, .. }
        | ValueSpan::Word { span, .. }
        | ValueSpan::Rest { span }) = place
        else {
            return None;
        };
        return tokens::discovery_url(cut, &span);
    }
    let (value, is_prose) = match &place {
        ValueSpan::Text { span, .. }
        | ValueSpan::Rest { span }
        | ValueSpan::Literal { span, .. } => (part(line, span.clone()), false),
        // `-H X-Vault-Token: x`
        ValueSpan::Word { span, spaced } => (
            part(line, span.clone()),
            *spaced && !matches!(byte(line, name.start), Some(b'-' | b'X')),
        ),
        ValueSpan::List { .. } => (&b""[..], false),
    };
    // etcd's `--auth-token` holds only the token type and the paths of its keys.
    if squeezed.ends_with("authtoken")
        && (value.starts_with(b"simple") && value.len() == 6 || value.starts_with(b"jwt"))
    {
        return None;
    }
    // The token at the end of a discovery URL has its own handler.
    if value.starts_with(b"http://") || value.starts_with(b"https://") {
        return None;
    }
    // `unexpected token: x` is not a secret. But after `invalid auth token`, etcd prints whatever
    // the client sent, including any scheme.
    if let ValueSpan::Word { span, .. } = &place
        && part(line, 0..name.start).ends_with(b"invalid auth ")
    {
        let is_scheme =
            [&b"bearer"[..], b"basic"].iter().any(|scheme| value.eq_ignore_ascii_case(scheme));
        // Scripts from older releases did not redact the text after the scheme.
        let before = mark_end(line, span.start).or(is_scheme.then_some(span.end));
        let login = before
            .map(|end| skip(line, end, shape::is_blank))
            .filter(|from| is_scheme || is_login(line, *from));
        let from = login.unwrap_or(span.start);
        return Some(cut.remove(from..shape::word_end(line, from, true), Kind::Token));
    }
    if is_prose && !looks_random(value) {
        return None;
    }
    redact_value(cut, place, Kind::Token)
}

/// Whether a base64-encoded `user:password` starts at `from`.
fn is_login(line: &[u8], from: usize) -> bool {
    let word = part(line, from..shape::word_end(line, from, true));
    base64::decode_printable(word).is_some_and(|login| login.contains(&b':'))
}

/// Redacts a token in a message: `token "abcdef.0123456789abcdef"`, `deleting token X for user Y`.
fn token_in_prose(cut: &mut Cut<'_, '_>, from: usize) -> Option<usize> {
    let line = cut.line;
    // etcd 3.3 at level debug: `authorized root, token is X`.
    let from = from + if rest(line, from).starts_with(b" is ") { 3 } else { 0 };
    let at = skip(line, from, |b| matches!(b, b' ' | b'\t' | b'"' | b'\'' | b'(' | b'[' | b'\\'));
    let length = rest(line, at)
        .iter()
        .take(MAX_TOKEN_LEN)
        .take_while(|b| b.is_ascii_alphanumeric() || **b == b'.')
        .count();
    let word = part(line, at..at + length);
    let word = word.strip_suffix(b".").unwrap_or(word);
    let dot = memchr::memchr(b'.', word)?;
    let (left, right) = (part(word, 0..dot), rest(word, dot + 1));
    let is_of_kube = left.len() == 6 && right.len() == 16;
    let is_simple = left.len() == 16
        && left.iter().all(u8::is_ascii_alphabetic)
        && right.iter().all(u8::is_ascii_digit);
    (at > from && (is_of_kube || is_simple)).then(|| cut.remove(at..at + word.len(), Kind::Token))
}

/// Redacts an HTTP `Authorization` header, as sent or as Go prints it. The scheme is kept.
pub(super) fn authorization(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    if name.end != found.end {
        return None;
    }
    let named = shape::quote_at(line, name.end);
    let sign = skip(line, named.map_or(name.end, |(_, behind)| behind), shape::is_blank);
    if !matches!(byte(line, sign), Some(b':' | b'=')) {
        return None;
    }
    let mut at = skip(line, sign + 1, shape::is_blank);
    if byte(line, at) == Some(b'[') && mark_end(line, at).is_none() {
        at += 1;
    }
    let quote = if named.is_some() { shape::quote_at(line, at) } else { shape::opening(line, at) };
    let (at, quoted) =
        quote.map_or((at, None), |(quote, from)| (from, Some(shape::quoted(line, quote, from).0)));
    let scheme = skip(line, at, |b| b.is_ascii_alphanumeric());
    let known = ["bearer", "basic", "token", "digest", "negotiate"];
    let is_scheme =
        known.iter().any(|known| part(line, at..scheme).eq_ignore_ascii_case(known.as_bytes()));
    let from = if is_scheme { skip(line, scheme, shape::is_blank) } else { at };
    let end = quoted.unwrap_or_else(|| shape::word_end(line, from, true));
    (end > from && !matches!(byte(line, from), Some(b'{')))
        .then(|| cut.remove(from..end, Kind::Token))
}

/// Redacts `Bearer X` anywhere in a line if X looks random.
pub(super) fn bearer(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let end = shape::word_end(cut.line, found.end, true);
    looks_random(part(cut.line, found.end..end)).then(|| cut.remove(found.end..end, Kind::Token))
}

/// Redacts a stored value. In an environment list (`"name":"X","value":"…"`), redacts it only if
/// the name suggests a secret.
pub(super) fn value(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let name = shape::name_around(line, found);
    if part(line, name.clone()) == b"variable-value" {
        return variable_value(cut, &name);
    }
    if !VALUE_FIELDS.iter().any(|value| value.as_bytes() == part(line, name.clone())) {
        return None;
    }
    if byte(line, name.end) == Some(b'=') {
        // A form, as curl sends it to etcd 2.
        let before = part(line, 0..name.start);
        let is_form = [" -d ", "--data ", "-d '", "-d \"", "&"]
            .iter()
            .any(|form| before.ends_with(form.as_bytes()));
        return is_form
            .then(|| shape::value_of(line, &name))
            .flatten()
            .and_then(|place| redact_value(cut, place, Kind::Value));
    }
    let is_quoted = shape::quote_at(line, name.end).is_some();
    // An unquoted YAML `value: x` need not be a stored value.
    if !is_quoted && shape::quote_at(line, name.end + 1).is_none() {
        return None;
    }
    match shape::value_of(line, &name)? {
        place @ ValueSpan::Text { .. } => match environment_name(part(line, 0..name.start)) {
            Some(variable) if is_secret_name(variable) => redact_value(cut, place, Kind::Password),
            Some(_) => None,
            None => redact_value(cut, place, Kind::Value),
        },
        _ => None,
    }
}

/// Redacts a secret in etcd's log of a recognised variable:
/// `"variable-name":"ETCD_DISCOVERY_TOKEN","variable-value":"…"`.
fn variable_value(cut: &mut Cut<'_, '_>, name: &Range<usize>) -> Option<usize> {
    let variable = environment_name(part(cut.line, 0..name.start))?;
    let ValueSpan::Text { span, next } = shape::value_of(cut.line, name)? else { return None };
    if is_secret_name(variable) {
        return redact_value(cut, ValueSpan::Text { span, next }, Kind::Password);
    }
    let is_discovery = variable == b"ETCD_DISCOVERY" || variable == b"ETCD_INITIAL_CLUSTER_TOKEN";
    is_discovery.then(|| tokens::discovery_url(cut, &span)).flatten()
}

/// Returns X if `before` ends with `"name":"X",` and the opening quote of `"value"`.
fn environment_name(before: &[u8]) -> Option<&[u8]> {
    let before = rest(before, before.len().saturating_sub(256));
    let open = |text| strip_quote(text);
    let text = open(before)?.trim_ascii_end().strip_suffix(b",")?;
    let text = open(text)?;
    let name = text.iter().rev().take_while(|b| shape::is_name_byte(**b)).count();
    let (before, name) = text.split_at_checked(text.len() - name)?;
    let before = open(before)?.trim_ascii_end().strip_suffix(b":")?;
    open(before)?.ends_with(b"name").then_some(name)
}

/// Strips a trailing quote and the backslashes that escape it.
fn strip_quote(text: &[u8]) -> Option<&[u8]> {
    let text = text.strip_suffix(b"\"")?;
    let slashes = text.iter().rev().take_while(|b| **b == b'\\').count();
    text.get(..text.len() - slashes)
}

/// Whether `name` suggests that its value is a secret.
pub(super) fn is_secret_name(name: &[u8]) -> bool {
    let squeezed = normalize_name(name);
    let parts = ["password", "passwd", "passphrase", "secret", "pwd"];
    parts.iter().any(|part| squeezed.contains(part)) && !matches!(&*squeezed, "pwd" | "oldpwd")
        || (squeezed.ends_with("token")
            && !squeezed.ends_with("clustertoken")
            && squeezed != "etcdauthtoken")
        || squeezed.ends_with("apikey")
        || others::is_secret_name(name)
}

/// Redacts the value at `place` unless it is harmless. Returns the offset to resume at.
pub(super) fn redact_value(cut: &mut Cut<'_, '_>, place: ValueSpan, kind: Kind) -> Option<usize> {
    let line = cut.line;
    let is_plain = |span: &Range<usize>| {
        let value = part(line, span.clone());
        HARMLESS_VALUES.iter().any(|plain| value.eq_ignore_ascii_case(plain.as_bytes()))
    };
    match place {
        ValueSpan::Text { span, next } => {
            if !is_plain(&span) {
                cut.remove(span, kind);
            }
            Some(next)
        }
        ValueSpan::Word { span, .. } | ValueSpan::Rest { span } => {
            if is_plain(&span) {
                return Some(span.end);
            }
            Some(cut.remove(span, kind))
        }
        ValueSpan::Literal { span, name } => {
            if is_plain(&span) || span.is_empty() {
                return Some(span.end.max(span.start + 1));
            }
            let slashes = "\\".repeat(name.slashes);
            let sign = char::from(name.character());
            cut.replace(
                span.clone(),
                format!("{slashes}{sign}{}{slashes}{sign}", kind.mark()).as_bytes(),
                kind,
            );
            Some(span.end)
        }
        ValueSpan::List { from, name } => {
            let mut at = from;
            while let Some((quote, from)) =
                shape::quote_at(line, skip(line, at, |b| b == b',' || shape::is_blank(b)))
                && quote.is_within(name)
            {
                let (end, next) = shape::quoted(line, quote, from);
                cut.remove(from..end, kind);
                at = next;
            }
            Some(at)
        }
    }
}

/// Returns a name in lower case without punctuation.
pub(super) fn normalize_name(name: &[u8]) -> String {
    name.iter()
        .filter(|b| b.is_ascii_alphanumeric())
        .map(|b| char::from(b.to_ascii_lowercase()))
        .collect()
}

/// The first byte of a value.
fn first_byte(line: &[u8], place: &ValueSpan) -> Option<u8> {
    match place {
        ValueSpan::Text { span, .. }
        | ValueSpan::Word { span, .. }
        | ValueSpan::Rest { span }
        | ValueSpan::Literal { span, .. } => byte(line, span.start),
        ValueSpan::List { .. } => None,
    }
}

/// Whether a `:` or `=` follows a name, possibly after a quote.
fn has_separator(line: &[u8], end: usize) -> bool {
    let at = skip(line, end, |b| shape::is_blank(b) || matches!(b, b'"' | b'\'' | b'\\'));
    matches!(byte(line, at), Some(b':' | b'='))
}

/// Whether a name is part of a source location (`secret.go:45]`), a type (`*v1.Secret: text`) or a
/// path (`…/secrets": text`).
fn is_source_or_type(line: &[u8], name: &Range<usize>) -> bool {
    let written = part(line, name.clone());
    let is_source = [".go", ".rs", ".py", ".c", ".cc", ".h"]
        .iter()
        .any(|end| written.ends_with(end.as_bytes()));
    let before = name.start.checked_sub(1).and_then(|at| byte(line, at));
    let after_name = skip(line, name.end, |b| matches!(b, b'"' | b'\\'));
    // In `map[/app/password:x]` a value follows the colon, not prose.
    let prose_follows = byte(line, after_name) == Some(b':')
        && !byte(line, after_name + 1).is_some_and(|b| b.is_ascii_alphanumeric());
    is_source || (matches!(before, Some(b'*' | b'/')) && prose_follows)
}

/// Whether a word is too long, or mixes in digits, to be prose.
pub(super) fn looks_random(word: &[u8]) -> bool {
    let of_token = |b: &u8| {
        b.is_ascii_alphanumeric()
            || matches!(b, b'-' | b'_' | b'.' | b'+' | b'/' | b'=' | b'~' | b':')
    };
    let has_digit = word.iter().any(u8::is_ascii_digit);
    word.iter().all(of_token) && (word.len() >= 24 || (word.len() >= 8 && has_digit))
}
