//! Untrusted text from a bundle, which can be compared and escaped but not printed raw.
//!
//! A log line can contain terminal escape sequences, C1 controls and bidirectional overrides,
//! injected by anyone who can make etcd log a string. [`Untrusted`] does not implement `Display`,
//! so such text reaches an output only through [`Untrusted::escaped`].

mod input_names;

pub use input_names::InputNames;

use std::{fmt, io, path::Path};

/// Text from a bundle. Compare it, parse it, escape it; it cannot be printed raw.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Untrusted(Box<str>);

impl Untrusted {
    /// Wraps text from a bundle.
    pub fn new(text: impl Into<Box<str>>) -> Self {
        Self(text.into())
    }

    /// Replaces the text. One of the same length needs no allocation.
    pub(crate) fn set(&mut self, text: &str) {
        if self.0.len() == text.len() {
            let mut room = std::mem::take(&mut self.0).into_string();
            text.clone_into(&mut room);
            self.0 = room.into_boxed_str();
        } else {
            self.0 = text.into();
        }
    }

    /// Returns the unescaped text, for comparing and parsing. Never write it to an output.
    pub fn raw(&self) -> &str {
        &self.0
    }

    /// Returns the text with escapes for all characters that could control a terminal, break a
    /// table or mislead a reader.
    pub fn escaped(&self) -> Escaped<'_> {
        Escaped(&self.0)
    }

    /// Whether the text is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl From<&str> for Untrusted {
    fn from(text: &str) -> Self {
        Self(text.into())
    }
}

impl From<String> for Untrusted {
    fn from(text: String) -> Self {
        Self(text.into())
    }
}

impl PartialEq<str> for Untrusted {
    fn eq(&self, other: &str) -> bool {
        &*self.0 == other
    }
}

impl PartialEq<&str> for Untrusted {
    fn eq(&self, other: &&str) -> bool {
        &*self.0 == *other
    }
}

impl fmt::Debug for Untrusted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.escaped())
    }
}

impl serde::Serialize for Untrusted {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.escaped())
    }
}

/// Escapes text that is not wrapped in [`Untrusted`], such as a slice of a line or a path.
pub fn escape(words: &str) -> Escaped<'_> {
    Escaped(words)
}

/// Returns a path escaped for use in messages.
pub fn escape_path(path: &Path) -> String {
    escape(&path.to_string_lossy()).to_string()
}

/// Returns the operating system's error message without Rust's `(os error 2)` suffix.
pub fn without_errno(error: &io::Error) -> String {
    let words = error.to_string();
    escape(words.split(" (os error").next().unwrap_or(&words)).to_string()
}

/// Formats a size as `20.5 kB` or `2.1 GB`, in powers of 1000 like the sentences of the rules.
pub fn bytes(bytes: u64) -> String {
    const UNITS: &[(u64, &str)] = &[(1_000_000_000, "GB"), (1_000_000, "MB"), (1_000, "kB")];
    match UNITS.iter().find(|(size, _)| bytes >= *size) {
        Some((size, unit)) => format!("{:.1} {unit}", bytes as f64 / *size as f64),
        None => format!("{bytes} B"),
    }
}

/// Formats bytes as lower-case hex.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns the text between two others.
pub fn between<'t>(text: &'t str, start: &str, end: &str) -> Option<&'t str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}

/// Splits a path around its last folder whose name ends with `name`, without the slash behind it.
pub fn split_at_folder<'p>(path: &'p str, name: &str) -> Option<(&'p str, &'p str)> {
    let mut slashes = path.bytes().enumerate().rev().filter(|(_, byte)| *byte == b'/');
    slashes.find_map(|(at, _)| Some((path.get(..at)?.strip_suffix(name)?, path.get(at + 1..)?)))
}

/// Whether a text starts with one of `prefixes`. The first byte rules out most of them without a
/// call of `memcmp`.
#[inline]
pub fn starts_with_any(text: &str, prefixes: &[&str]) -> bool {
    let first = text.as_bytes().first();
    prefixes.iter().any(|prefix| {
        prefix.is_empty() || prefix.as_bytes().first() == first && text.starts_with(prefix)
    })
}

/// Like `str::split_once`, which takes longer to prepare its search than to search a line. This is
/// quicker if `mark` begins with a rare character, such as a bracket.
#[inline]
pub fn split_at_mark<'t>(text: &'t str, mark: &str) -> Option<(&'t str, &'t str)> {
    let Some(first) = mark.bytes().next() else { return Some(("", text)) };
    memchr::memchr_iter(first, text.as_bytes()).find_map(|at| {
        let (before, rest) = text.split_at_checked(at)?;
        Some((before, rest.strip_prefix(mark)?))
    })
}

/// Like `str::trim_start_matches`, but prepares no search for a text without the prefix.
#[inline]
pub fn strip_all<'t>(text: &'t str, prefix: &str) -> &'t str {
    if starts_with_any(text, &[prefix]) { text.trim_start_matches(prefix) } else { text }
}

/// Whether a word is nothing but digits.
pub fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|b| b.is_ascii_digit())
}

/// Displays text with hostile characters escaped: `\t`, `\n`, `\r`, or in the form `\u{1b}`.
#[derive(Clone, Copy)]
pub struct Escaped<'a>(&'a str);

impl fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        use fmt::Write as _;
        if is_harmless(self.0) {
            return f.write_str(self.0);
        }
        for c in self.0.chars() {
            match c {
                '\t' => f.write_str("\\t")?,
                '\n' => f.write_str("\\n")?,
                '\r' => f.write_str("\\r")?,
                c if is_hostile(c) => write!(f, "\\u{{{:x}}}", u32::from(c))?,
                c => f.write_char(c)?,
            }
        }
        Ok(())
    }
}

impl fmt::Debug for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Whether a name or address was masked before it was sent: `x.x.x.x`, `10.x.45.251`, `<redacted>`,
/// `***`.
pub fn is_masked(word: &str) -> bool {
    // Each mask has a star or one of these letters, which the usual address lacks.
    if !word.bytes().any(|b| matches!(b, b'*' | b'x' | b'X' | b'd' | b'D')) {
        return false;
    }
    let is_hidden =
        |part: &str| !part.is_empty() && part.bytes().all(|b| matches!(b, b'x' | b'X' | b'*'));
    let host =
        word.rsplit("//").next().unwrap_or(word).split(['/', ':']).next().unwrap_or_default();
    let parts: Vec<&str> = host.split('.').collect();
    let is_address =
        parts.len() == 4 && parts.iter().all(|part| is_hidden(part) || is_number(part));
    let lower = word.to_ascii_lowercase();
    is_address && parts.iter().any(|part| is_hidden(part))
        || word.contains("***")
        || ["redacted", "masked", "<hidden", "xxxx"].iter().any(|mark| lower.contains(mark))
}

/// Whether a text contains no hostile character. Has a fast path for ASCII.
pub fn is_harmless(text: &str) -> bool {
    // Without an early exit, the compiler checks many bytes at once.
    let is_printable = text.bytes().fold(true, |all, b| all & matches!(b, b' '..=b'~'));
    is_printable || !text.chars().any(is_hostile)
}

/// Whether a character can control a terminal or hide text from a reader: C0 and C1 controls, DEL,
/// line and paragraph separators, bidirectional controls (Unicode Annex 9), zero-width characters,
/// the byte order mark and tag characters.
pub fn is_hostile(c: char) -> bool {
    c.is_control()
        || matches!(
            c,
            '\u{00ad}'
                | '\u{061c}'
                | '\u{180e}'
                | '\u{200b}'..='\u{200f}'
                | '\u{2028}'..='\u{202e}'
                | '\u{2060}'..='\u{206f}'
                | '\u{feff}'
                | '\u{fff9}'..='\u{fffb}'
                | '\u{e0000}'..='\u{e007f}'
        )
}

/// Hashes a short text quickly, for a cache that also compares the texts.
pub(crate) fn hash_bytes(text: &[u8]) -> u64 {
    const GOLDEN: u64 = 0x9e37_79b9_7f4a_7c15;
    let (words, rest) = text.as_chunks();
    let sum = words.iter().fold(0, |sum: u64, word| {
        (sum ^ u64::from_le_bytes(*word)).wrapping_mul(GOLDEN).rotate_left(29)
    });
    rest.iter().fold(sum, |sum, byte| (sum ^ u64::from(*byte)).wrapping_mul(GOLDEN).rotate_left(29))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_words_of_any_language_stay_as_they_are() {
        let words = Untrusted::from("etcd 无法打开文件 — µs \"quoted\" \\x1b");
        assert_eq!(words.escaped().to_string(), words.raw());
    }

    #[test]
    fn control_and_invisible_characters_are_escaped() {
        for (raw, shown) in [
            ("\u{1b}[31mred", "\\u{1b}[31mred"),
            ("\u{9b}2J", "\\u{9b}2J"),
            ("a\u{202e}b", "a\\u{202e}b"),
            ("a\tb\r\n", "a\\tb\\r\\n"),
            ("del\u{7f}", "del\\u{7f}"),
            ("zero\u{200b}width", "zero\\u{200b}width"),
        ] {
            assert_eq!(Untrusted::from(raw).escaped().to_string(), shown);
            assert_eq!(serde_json::to_value(Untrusted::from(raw)).unwrap(), shown);
        }
    }

    #[test]
    fn masked_values_are_distinguished_from_real_names() {
        for masked in [
            "x.x.x.x",
            "https://10.x.45.251:2379",
            "<redacted>",
            "10.xxx.45.222:2379",
            "https://***:2379",
            "XXXX",
        ] {
            assert!(is_masked(masked), "{masked}");
        }
        for name in
            ["10.0.0.1:2379", "xen-1.example.org", "x.example.org", "db-x", "/var/lib/x.x", ""]
        {
            assert!(!is_masked(name), "{name}");
        }
    }
}
