//! Decodes and encodes messages that journald writes as a byte array because they are not plain
//! text.

use std::{fmt::Write as _, ops::Range};

use super::shape::{byte, part, skip};

/// Parses an array like `[104,105]`, starting after its bracket. Returns the bytes and their span,
/// or `None` unless the array is complete and holds only bytes.
pub(super) fn bytes(line: &[u8], from: usize) -> Option<(Vec<u8>, Range<usize>)> {
    let end = skip(line, from, |b| b.is_ascii_digit() || matches!(b, b',' | b' '));
    let span = from..Some(end).filter(|end| byte(line, *end) == Some(b']'))?;
    let numbers = part(line, span.clone()).split(|b| *b == b',');
    let bytes = numbers
        .map(|number| std::str::from_utf8(number.trim_ascii()).ok()?.parse().ok())
        .collect::<Option<Vec<u8>>>()?;
    Some((bytes, span))
}

/// Formats bytes as journald does, without the brackets.
pub(super) fn array(bytes: &[u8]) -> String {
    let mut out = String::with_capacity(4 * bytes.len());
    for (place, byte) in bytes.iter().enumerate() {
        // Writing into a string cannot fail.
        let _ = write!(out, "{}{byte}", if place == 0 { "" } else { "," });
    }
    out
}
