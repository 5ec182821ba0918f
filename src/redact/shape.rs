//! Scanning helpers that locate a value in a line: names, separators, and quotes at any depth of
//! escaping.

use std::ops::Range;

/// The maximum length of a name. The limit keeps the scan linear on a line that contains only
/// names.
const MAX_NAME_LEN: usize = 96;
/// The number of backslashes before a quote at six levels of nesting. Real programs do not nest
/// deeper.
const MAX_BACKSLASHES: usize = 63;

/// The maximum length of single-quoted text. The limit keeps the scan linear on a line that
/// contains only quotes.
const MAX_SINGLE_QUOTED_LEN: usize = 512;

/// A quote character and the number of backslashes before it: 0 in plain text, 1 inside a JSON
/// string, 3 inside a string nested in that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Quote {
    character: u8,
    pub(super) slashes: usize,
}

impl Quote {
    /// Returns the quote character.
    pub(super) fn character(self) -> u8 {
        self.character
    }

    /// Whether a value in this quote can belong to a name quoted with `name`. A less deeply escaped
    /// quote ends the string that contains the name.
    pub(super) fn is_within(self, name: Quote) -> bool {
        self.character != name.character || self.slashes >= name.slashes
    }
}

/// The location and syntax of the value that follows a name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ValueSpan {
    /// A quoted string. `next` is the offset after its closing quote.
    Text { span: Range<usize>, next: usize },
    /// An unquoted JSON number or literal. `name` is the quote around its field name.
    Literal { span: Range<usize>, name: Quote },
    /// An array of strings. `from` is the offset after its opening bracket.
    List { from: usize, name: Quote },
    /// An unquoted word. `spaced` is whether a blank precedes it.
    Word { span: Range<usize>, spaced: bool },
    /// The rest of the line.
    Rest { span: Range<usize> },
}

/// Returns the byte at `at`.
pub(super) fn byte(line: &[u8], at: usize) -> Option<u8> {
    line.get(at).copied()
}

/// Returns a span of a line, or an empty slice if it is out of bounds.
pub(super) fn part(line: &[u8], span: Range<usize>) -> &[u8] {
    line.get(span).unwrap_or_default()
}

/// Returns the line starting at `from`, or an empty slice if that is out of bounds.
pub(super) fn rest(line: &[u8], from: usize) -> &[u8] {
    line.get(from..).unwrap_or_default()
}

/// Returns the offset of the first byte at or after `from` that fails `test`.
pub(super) fn skip(line: &[u8], from: usize, test: impl Fn(u8) -> bool) -> usize {
    from + rest(line, from).iter().take_while(|b| test(**b)).count()
}

/// Whether a byte is a space or a tab.
pub(super) fn is_blank(byte: u8) -> bool {
    byte == b' ' || byte == b'\t'
}

/// Whether a byte can be in the name of a setting.
pub(super) fn is_name_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.')
}

/// Returns the whole name in which a trigger starts. Punctuation at the end of the trigger is not
/// included.
pub(super) fn name_around(line: &[u8], found: &Range<usize>) -> Range<usize> {
    let before = part(line, found.start.saturating_sub(MAX_NAME_LEN)..found.start);
    let left = before.iter().rev().take_while(|b| is_name_byte(**b)).count();
    let right =
        rest(line, found.start).iter().take(MAX_NAME_LEN).take_while(|b| is_name_byte(**b)).count();
    let mut start = found.start - left;
    if start > 0
        && byte(line, start - 1) == Some(b'\\')
        && start + ESCAPE_LEN <= found.start
        && escaped(rest(line, start)).is_some()
    {
        start += ESCAPE_LEN;
    }
    start..found.start + right
}

/// The length of `u003c`.
const ESCAPE_LEN: usize = 5;

/// Decodes the escapes that Go's JSON encoder, and so Docker's log driver, uses for `<`, `>` and
/// `&`: `\u003ckey:` is `<key:`.
fn escaped(text: &[u8]) -> Option<u8> {
    [(b"u003c", b'<'), (b"u003e", b'>'), (b"u0026", b'&')]
        .into_iter()
        .find_map(|(escape, sign)| text.starts_with(escape).then_some(sign))
}

/// Returns the last non-blank character before `at`, decoding Go's JSON escapes.
pub(super) fn char_before(line: &[u8], at: usize) -> Option<u8> {
    let before = part(line, 0..at).trim_ascii_end();
    let escape = before.len().checked_sub(ESCAPE_LEN + 1).map(|from| rest(before, from));
    let sign = escape.and_then(|escape| escape.strip_prefix(b"\\")).and_then(escaped);
    sign.or_else(|| before.last().copied())
}

/// Returns the quote that opens at `at` and the start of its content.
pub(super) fn quote_at(line: &[u8], at: usize) -> Option<(Quote, usize)> {
    let end = skip(line, at, |b| b == b'\\');
    let sign = byte(line, end).filter(|b| matches!(b, b'"' | b'\''))?;
    let slashes = end - at;
    let quote = Quote { character: sign, slashes };
    let opens = match sign {
        // Single quotes are never escaped, and their content does not extend beyond a JSON string.
        b'\'' => slashes == 0 && !leaves_json(line, end + 1),
        // Escaping gives 1, 3, 7 … backslashes. Other counts come from content that ends with
        // backslashes or from a wrapper's own escaping.
        _ => {
            slashes <= MAX_BACKSLASHES
                && ((slashes + 1).is_power_of_two() || !closes(line, quote, end + 1))
        }
    };
    opens.then_some((quote, end + 1))
}

/// Whether a quote closes a string, which is assumed if only JSON punctuation and digits separate
/// it from the next quote.
fn closes(line: &[u8], quote: Quote, from: usize) -> bool {
    let (end, _) = quoted(line, quote, from);
    let between = part(line, from..end);
    let is_of_json =
        |b: &u8| matches!(b, b',' | b':' | b'{' | b'}' | b'[' | b']' | b' ') || b.is_ascii_digit();
    matches!(between.first(), Some(b',' | b':' | b'}' | b']')) && between.iter().all(is_of_json)
}

/// Whether a JSON string ends before the next single quote, or that quote is too far away to be the
/// closing one.
fn leaves_json(line: &[u8], from: usize) -> bool {
    let near = part(line, from..line.len().min(from + MAX_SINGLE_QUOTED_LEN));
    let (end, _) = single_quoted(near, 0);
    let is_cut_off = end == near.len();
    let ends_json = |pair: &[u8]| matches!(pair, [b'"', b',' | b'}' | b']' | b':']);
    part(near, 0..end).windows(2).any(ends_json)
        || (is_cut_off && (near.len() == MAX_SINGLE_QUOTED_LEN || near.ends_with(b"\"")))
}

/// Returns the quote that opens a value after an unquoted name. Rejects a closing quote, as in
/// `"msg":"bad token:","took":"1s"`.
pub(super) fn opening(line: &[u8], at: usize) -> Option<(Quote, usize)> {
    quote_at(line, at).filter(|(quote, from)| !closes(line, *quote, *from))
}

/// Returns the quote directly before `at`.
pub(super) fn quote_before(line: &[u8], at: usize) -> Option<Quote> {
    let quote = at.checked_sub(1)?;
    let sign =
        byte(line, quote).filter(|b| *b == b'"' || (*b == b'\'' && !leaves_json(line, at)))?;
    let before = part(line, quote.saturating_sub(MAX_BACKSLASHES)..quote);
    let slashes =
        if sign == b'"' { before.iter().rev().take_while(|b| **b == b'\\').count() } else { 0 };
    Some(Quote { character: sign, slashes })
}

/// Returns the end of the quoted content and the offset after the closing quote. An unclosed string
/// ends with the enclosing string or the line.
pub(super) fn quoted(line: &[u8], quote: Quote, from: usize) -> (usize, usize) {
    if quote.character == b'\'' {
        return single_quoted(line, from);
    }
    let own = quote.slashes;
    let mut at = from;
    while let Some(found) = memchr::memchr2(b'"', b'\\', rest(line, at)) {
        let run = at + found;
        let sign = skip(line, run, |b| b == b'\\');
        if byte(line, sign) != Some(b'"') {
            at = sign;
            continue;
        }
        // Each nesting level doubles the backslashes of the content, so the remainder shows which
        // level this quote belongs to.
        let left_over = (sign - run) % (2 * (own + 1));
        if left_over == own {
            return (sign - own, sign + 1);
        }
        if left_over != 2 * own + 1 {
            let end = sign - left_over % (own + 1);
            return (end.max(from), end.max(from));
        }
        at = sign + 1;
    }
    (line.len(), line.len())
}

/// Like `quoted`, for single quotes. Handles YAML's doubled quote and the shell's `'it'\''s'`.
fn single_quoted(line: &[u8], from: usize) -> (usize, usize) {
    let mut at = from;
    while let Some(found) = memchr::memchr(b'\'', rest(line, at)) {
        if rest(line, at + found).starts_with(b"'\\''") {
            at += found + 4;
            continue;
        }
        if byte(line, at + found + 1) != Some(b'\'') || at + found == from {
            return (at + found, at + found + 1);
        }
        at += found + 2;
    }
    (line.len(), line.len())
}

/// Whether a quote at `at` ends a word. A quote followed by a letter or digit is part of the word.
pub(super) fn ends_quoted(line: &[u8], at: usize) -> bool {
    matches!(byte(line, at), Some(b'"' | b'\'' | b'`'))
        && !byte(line, at + 1).is_some_and(|b| b.is_ascii_alphanumeric())
}

/// Returns the end of an unquoted word: a blank, a quote or, with `in_list`, the separator before
/// the next name.
pub(super) fn word_end(line: &[u8], from: usize, in_list: bool) -> usize {
    let mut at = from;
    while let Some(here) = byte(line, at) {
        if here.is_ascii_whitespace() || here == 0 || ends_quoted(line, at) {
            break;
        }
        if in_list && matches!(here, b'&' | b';' | b',') && begins_setting(line, at + 1) {
            return at;
        }
        at += 1;
    }
    // Backslashes before a quote belong to the quote, and trailing brackets and commas to the
    // surrounding text.
    let is_quote = matches!(byte(line, at), Some(b'"' | b'\''));
    let word = part(line, from..at);
    let of_quote = word.iter().rev().take_while(|b| is_quote && **b == b'\\').count();
    let word = part(line, from..at - of_quote);
    let of_sentence = word
        .iter()
        .rev()
        .take_while(|b| in_list && matches!(b, b',' | b';' | b')' | b']' | b'}' | b'>'))
        .count();
    at - of_quote - of_sentence
}

/// Whether `name=` or `name:` starts at `at`.
pub(super) fn begins_setting(line: &[u8], at: usize) -> bool {
    let length = rest(line, at).iter().take(MAX_NAME_LEN).take_while(|b| is_name_byte(**b)).count();
    length > 0 && matches!(byte(line, at + length), Some(b'=' | b':'))
}

/// Returns the end of the JSON string that contains `from`, or the end of the line.
pub(super) fn string_end(line: &[u8], from: usize) -> usize {
    let mut at = from;
    while let Some(found) = memchr::memchr(b'"', rest(line, at)) {
        at += found;
        if matches!(byte(line, at + 1), None | Some(b',' | b':' | b'}' | b']')) {
            return at - part(line, from..at).iter().rev().take_while(|b| **b == b'\\').count();
        }
        at += 1;
    }
    line.len()
}

/// Returns the end of the string that contains `at`, or the end of the line. Escaped quotes do not
/// end the string.
pub(super) fn text_end(line: &[u8], at: usize) -> usize {
    let Some(sign) = memchr::memrchr(b'"', part(line, 0..at)) else { return line.len() };
    // Text after a closing quote is presumably outside any string.
    if matches!(byte(line, sign + 1), None | Some(b',' | b':' | b'}' | b']' | b' ')) {
        return if line.starts_with(b"{") { string_end(line, at) } else { line.len() };
    }
    let slashes = part(line, 0..sign).iter().rev().take_while(|b| **b == b'\\').count();
    quoted(line, Quote { character: b'"', slashes }, at).0
}

/// Whether only list markers, comment markers or keywords like `export` precede a name. The value
/// is then the rest of the line.
fn starts_line(line: &[u8], name: usize) -> bool {
    let mut words = part(line, 0..name.min(MAX_NAME_LEN))
        .split(|b| b.is_ascii_whitespace())
        .filter(|word| !word.is_empty());
    name <= MAX_NAME_LEN
        && words.all(|word| {
            matches!(
                word,
                b"-" | b"#" | b"//" | b";" | b"export" | b"set" | b"setenv" | b"ENV" | b"env"
            )
        })
}

/// Whether the name is in etcd's message about an environment variable, whose value may contain
/// spaces.
fn is_environment_message(line: &[u8], name: usize) -> bool {
    part(line, 0..name).ends_with(b"environment variable ")
}

/// Locates the value of a name: after `:` or `=`, or in the argument that follows an option.
pub(super) fn value_of(line: &[u8], name: &Range<usize>) -> Option<ValueSpan> {
    let lead = quote_before(line, name.start);
    let is_option = byte(line, name.start) == Some(b'-');
    let trail =
        quote_at(line, name.end).filter(|(quote, _)| lead.is_none_or(|lead| lead == *quote));
    if let Some((quote, behind)) = trail {
        return after_quoted_name(line, quote, behind, is_option);
    }
    let sign = skip(line, name.end, is_blank);
    let after_sign = match byte(line, sign) {
        Some(b'=') if byte(line, sign + 1) == Some(b'>') => sign + 2,
        Some(b':') if byte(line, sign + 1) == Some(b'=') => sign + 2,
        Some(b':' | b'=') => sign + 1,
        Some(_) if is_option && sign > name.end => return argument(line, sign, lead),
        Some(0) if is_option => return argument(line, sign + 1, None),
        _ => return None,
    };
    let at = skip(line, after_sign, is_blank);
    let spaced = at > after_sign;
    if let Some((quote, from)) = opening(line, at)
        && lead != Some(quote)
    {
        return Some(text(line, quote, from));
    }
    match byte(line, at) {
        None | Some(0) => None,
        // A protobuf text message or a map.
        Some(b'<' | b'{') if !spaced && byte(line, after_sign - 1) == Some(b':') => None,
        Some(_) => Some(match lead {
            // `"NAME=all of it"`
            Some(quote) => text(line, quote, at),
            None if is_option => ValueSpan::Word { span: at..word_end(line, at, false), spaced },
            None if is_environment_message(line, name.start) => {
                ValueSpan::Rest { span: at..line_end(line, at).min(string_end(line, at)) }
            }
            None if starts_line(line, name.start) => {
                ValueSpan::Rest { span: at..line_end(line, at) }
            }
            None => ValueSpan::Word { span: at..word_end(line, at, true), spaced },
        }),
    }
}

fn after_quoted_name(
    line: &[u8],
    name: Quote,
    behind: usize,
    is_option: bool,
) -> Option<ValueSpan> {
    let sign = skip(line, behind, is_blank);
    let mark = byte(line, sign)?;
    let at = skip(line, sign + 1, is_blank);
    match mark {
        b',' if is_option => quote_at(line, at).map(|(quote, from)| text(line, quote, from)),
        b':' | b'=' => {
            if let Some((quote, from)) = quote_at(line, at) {
                return quote.is_within(name).then(|| text(line, quote, from));
            }
            match byte(line, at)? {
                b'[' => Some(ValueSpan::List { from: at + 1, name }),
                b'{' | b',' | b'}' | b']' => None,
                _ => {
                    let end = skip(line, at, |b| {
                        !b.is_ascii_whitespace() && !matches!(b, b',' | b'}' | b']' | b'"' | b'\\')
                    });
                    Some(ValueSpan::Literal { span: at..end, name })
                }
            }
        }
        _ => None,
    }
}

/// Locates the argument that follows an option after a blank.
fn argument(line: &[u8], at: usize, lead: Option<Quote>) -> Option<ValueSpan> {
    if let Some((quote, from)) = opening(line, at) {
        return Some(text(line, quote, from));
    }
    match lead {
        Some(quote) => Some(text(line, quote, at)),
        None if rest(line, at).starts_with(b"--") => None,
        None => Some(ValueSpan::Word { span: at..word_end(line, at, false), spaced: true }),
    }
}

fn text(line: &[u8], quote: Quote, from: usize) -> ValueSpan {
    let (end, next) = quoted(line, quote, from);
    ValueSpan::Text { span: from..end, next }
}

/// Returns the end of the line without trailing blanks, or the next NUL, which separates
/// environment variables.
fn line_end(line: &[u8], from: usize) -> usize {
    let all = rest(line, from);
    let all = part(all, 0..memchr::memchr(0, all).unwrap_or(all.len()));
    from + all.trim_ascii_end().len()
}
