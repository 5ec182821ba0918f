//! Redacts private keys: PEM blocks on one or many lines, and base64-encoded PEM blocks.

use std::ops::Range;

use super::{
    cut::{Cut, Kind},
    shape::{self, ValueSpan, byte, part, rest, skip},
};

/// The maximum length of the label between `-----BEGIN ` and the closing dashes.
const MAX_LABEL_LEN: usize = 48;
/// A longer block is assumed to be unclosed: a key of 16384 bits has 200 lines.
const MAX_BLOCK_LINES: u32 = 256;
/// A run of this many base64 characters cannot be an ordinary word.
const LONG_RUN: usize = 40;
/// The base64 that follows `-----BEGIN ` in certificates and public keys: `CERT`, `TRUSTED`,
/// `PUBLIC`, `X509`.
const PUBLIC_LABELS: [&str; 4] = ["BDRVJU", "BUUlVTVEVE", "BQVUJMSU", "BYNTA5"];

/// A private key block whose `END` line has not been seen yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct OpenBlock {
    lines_left: u32,
}

/// Redacts the start of a private key block. Returns the offset to resume at, and the open block if
/// it continues after this line.
pub(super) fn begin(
    cut: &mut Cut<'_, '_>,
    found: &Range<usize>,
) -> Option<(usize, Option<OpenBlock>)> {
    let line = cut.line;
    let from = found.end;
    let label = skip(part(line, 0..line.len().min(from + MAX_LABEL_LEN)), from, |b| {
        b.is_ascii_alphanumeric() || b == b' '
    });
    if memchr::memmem::find(part(line, from..label), b"PRIVATE KEY").is_none()
        || !rest(line, label).starts_with(b"-----")
    {
        return None;
    }
    let body = label + 5;
    let here = part(
        line,
        body..body + memchr::memchr2(b'"', b'\'', rest(line, body)).unwrap_or(line.len()),
    );
    let ended = memchr::memmem::find(here, b"-----END ");
    let end = match ended {
        Some(end) => after_label(line, body + end),
        None if body + here.len() < line.len() => before_quote(line, body, body + here.len()),
        None => body + here.trim_ascii_end().len(),
    };
    cut.remove(found.start..end, Kind::PrivateKey);
    Some((end, ended.is_none().then_some(OpenBlock { lines_left: MAX_BLOCK_LINES })))
}

/// Removes the key data from a line inside an open block, leaving no marker. Returns the offset to
/// resume at, and the block if it is still open.
pub(super) fn within(cut: &mut Cut<'_, '_>, open: OpenBlock) -> (usize, Option<OpenBlock>) {
    let line = cut.line;
    if let Some(dashes) = memchr::memmem::find(line, b"-----END ") {
        let before = part(line, 0..dashes);
        let body = before.iter().rev().take_while(|b| is_base64_byte(**b) || **b == b'\\').count();
        let end = after_label(line, dashes);
        cut.swap(dashes - body..end, b"");
        return (end, None);
    }
    let still = open
        .lines_left
        .checked_sub(1)
        .filter(|left| *left > 0)
        .map(|lines_left| OpenBlock { lines_left });
    let Some(span) = body(line) else { return (0, still) };
    cut.swap(span.clone(), b"");
    (span.end, still)
}

/// Returns the span of a line that holds key data.
fn body(line: &[u8]) -> Option<Range<usize>> {
    let mut at = 0;
    let mut longest = 0..0;
    while at < line.len() {
        let end = skip(line, at, is_base64_byte);
        if end - at > longest.len() {
            longest = at..end;
        }
        at = end + 1;
    }
    if longest.len() >= LONG_RUN {
        return Some(longest);
    }
    // The short last line of a key: on its own, after a log header, or in a JSON field of Docker or
    // journald.
    let is_whole = |span: &Range<usize>| {
        !span.is_empty() && part(line, span.clone()).iter().all(|b| is_base64_byte(*b))
    };
    for field in ["\"log\":\"", "\"MESSAGE\":\""] {
        if let Some(found) = memchr::memmem::find(line, field.as_bytes()) {
            let from = found + field.len();
            let span = from..skip(line, from, is_base64_byte);
            return (!span.is_empty() && matches!(byte(line, span.end), Some(b'"' | b'\\')))
                .then_some(span);
        }
    }
    let trimmed = line.len() - line.trim_ascii_start().len()..line.trim_ascii_end().len();
    let text = rest(line, trimmed.start);
    if text.starts_with(b"Proc-Type:") || text.starts_with(b"DEK-Info:") || is_whole(&trimmed) {
        return Some(trimmed);
    }
    let word = part(line, 0..trimmed.end).iter().rev().take_while(|b| is_base64_byte(**b)).count();
    let last = trimmed.end - word..trimmed.end;
    let written = part(line, last.clone());
    let is_mixed =
        written.iter().any(u8::is_ascii_uppercase) && written.iter().any(u8::is_ascii_digit);
    (written.ends_with(b"=") || is_mixed).then_some(last)
}

/// Redacts a base64-encoded PEM block unless it is a certificate or a public key.
pub(super) fn encoded(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let before = found.start.checked_sub(1).and_then(|at| byte(line, at));
    if !part(line, found.clone()).starts_with(b"LS0tLS1CRUdJTi")
        || before.is_some_and(is_base64_digit)
    {
        return None;
    }
    let end = skip(line, found.start, is_base64_byte);
    let is_public =
        PUBLIC_LABELS.iter().any(|label| rest(line, found.end).starts_with(label.as_bytes()));
    Some(if is_public { end } else { cut.remove(found.start..end, Kind::PrivateKey) })
}

/// Redacts `client-key-data: …` in a kubeconfig.
pub(super) fn key_data(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let name = shape::name_around(cut.line, found);
    let place = shape::value_of(cut.line, &name)?;
    match place {
        ValueSpan::List { .. } => None,
        place => super::secrets::redact_value(cut, place, Kind::PrivateKey),
    }
}

/// Returns the offset after the `-----END` marker that starts at `dashes`.
fn after_label(line: &[u8], dashes: usize) -> usize {
    let from = dashes + 5;
    let label = skip(part(line, 0..line.len().min(from + MAX_LABEL_LEN)), from, |b| {
        b != b'-' && b != b'"' && b != b'\''
    });
    let end = skip(line, label, |b| b == b'-');
    // If the label is truncated, its trailing backslashes belong to the following quote.
    if end == label { before_quote(line, from, end) } else { end }
}

/// Returns the offset of the backslashes that escape the quote at `quote`.
fn before_quote(line: &[u8], from: usize, quote: usize) -> usize {
    quote - part(line, from..quote).iter().rev().take_while(|b| **b == b'\\').count()
}

fn is_base64_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'=')
}

/// Whether a byte is base64 other than `=`, which also separates a name from its value.
fn is_base64_digit(byte: u8) -> bool {
    is_base64_byte(byte) && byte != b'='
}
