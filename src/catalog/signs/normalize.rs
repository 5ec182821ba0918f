//! Normalizes lines so that a text matches regardless of JSON or HTML escapes, terminal colors,
//! full-width punctuation and case.

/// Returns the line in lower case, without escapes and colors, and with single spaces.
pub fn normalize_line(line: &str) -> String {
    let mut out = String::with_capacity(line.len());
    normalize_into(line, &mut out);
    out
}

/// Like [`normalize_line`], but reuses a buffer. Returns whether the result holds the normal form of
/// every part of the line: `C:\new` loses the word `new`, and `new ` loses its blank.
pub fn normalize_into(line: &str, out: &mut String) -> bool {
    out.clear();
    let bytes = line.as_bytes();
    let (mut at, mut has_all_parts) = (0, true);
    loop {
        let words = bytes.get(at..).map_or(0, unchanged_len);
        out.push_str(line.get(at..at + words).unwrap_or_default());
        at += words;
        let Some(&byte) = bytes.get(at) else { break };
        let rest = line.get(at..).unwrap_or_default();
        at += match byte {
            b' ' => put(' ', rest.len() - rest.trim_ascii_start().len(), out),
            b'\\' => escape(rest, out),
            b'&' => entity(rest, out),
            0x1b => colour(rest).unwrap_or_else(|| put(' ', 1, out)),
            0..=0x1f | 0x7f => put(' ', 1, out),
            _ => wide(rest, out),
        };
        has_all_parts &= !matches!(bytes.get(at - 1), Some(b'a'..=b'z' | b'A'..=b'Z' | b';'));
    }
    if out.as_bytes().last() == Some(&b' ') {
        out.pop();
        has_all_parts = false;
    }
    out.make_ascii_lowercase();
    has_all_parts
}

/// The size of a vector register on every processor.
const BLOCK: usize = 16;

/// Returns the number of leading bytes that need no change except for case. This covers most of a
/// typical line.
fn unchanged_len(text: &[u8]) -> usize {
    // A leading space is dropped, like one after another space.
    if text.first().is_none_or(|first| is_changed(b' ', *first)) {
        return 0;
    }
    let is_unchanged = |window: &[u8; BLOCK + 1]| {
        let ([before @ .., _], [_, block @ ..]) = (window, window);
        !has_change(before, block)
    };
    let mut rest = text;
    while rest.first_chunk().is_some_and(is_unchanged) {
        rest = rest.get(BLOCK..).unwrap_or_default();
    }
    if rest.len() <= BLOCK && text.last_chunk().is_some_and(is_unchanged) {
        return text.len();
    }
    while let [before, byte, ..] = rest
        && !is_changed(*before, *byte)
    {
        rest = rest.get(1..).unwrap_or_default();
    }
    text.len() - rest.len() + 1
}

/// Tests a block at once. If it were inlined, the overlap of its arguments would prevent that.
#[inline(never)]
fn has_change(before: &[u8; BLOCK], block: &[u8; BLOCK]) -> bool {
    let mut is_found = false;
    for at in 0..BLOCK {
        if let (Some(before), Some(byte)) = (before.get(at), block.get(at)) {
            is_found |= is_changed(*before, *byte);
        }
    }
    is_found
}

/// Whether a byte is not printable ASCII, may begin an escape, or is a second space.
#[inline]
fn is_changed(before: u8, byte: u8) -> bool {
    let is_unprintable = byte.wrapping_sub(b' ') > b'~' - b' ';
    is_unprintable | (byte == b'\\') | (byte == b'&') | ((byte == b' ') & (before == b' '))
}

/// Appends `c`, collapsing spaces and dropping a leading one. Returns `length`, the number of input
/// bytes consumed.
fn put(c: char, length: usize, out: &mut String) -> usize {
    if c != ' ' || !matches!(out.as_bytes(), [] | [.., b' ']) {
        out.push(c);
    }
    length
}

/// Decodes `\"`, `\\\"`, `\n` and `\t`, including those of JSON nested in JSON.
fn escape(rest: &str, out: &mut String) -> usize {
    let marks = rest.bytes().take_while(|byte| *byte == b'\\').count();
    match rest.as_bytes().get(marks) {
        Some(quote @ (b'"' | b'\'')) => put(char::from(*quote), marks + 1, out),
        Some(b'n' | b't') => put(' ', marks + 1, out),
        _ => {
            out.push_str(rest.get(..marks).unwrap_or_default());
            marks
        }
    }
}

/// Decodes an HTML entity, as web pages and chats write them.
fn entity(rest: &str, out: &mut String) -> usize {
    const KNOWN: [(&str, char); 8] = [
        ("&quot;", '"'),
        ("&#34;", '"'),
        ("&#39;", '\''),
        ("&apos;", '\''),
        ("&lt;", '<'),
        ("&gt;", '>'),
        ("&amp;", '&'),
        ("&nbsp;", ' '),
    ];
    let known = KNOWN.iter().find(|(name, _)| rest.starts_with(name));
    let (name, sign) = known.copied().unwrap_or(("&", '&'));
    put(sign, name.len(), out)
}

/// Returns the length of a terminal color sequence.
fn colour(rest: &str) -> Option<usize> {
    let inside = rest.strip_prefix("\u{1b}[")?;
    let end = inside.find(|c: char| !c.is_ascii_digit() && c != ';')?;
    inside.as_bytes().get(end).filter(|last| last.is_ascii_alphabetic()).map(|_| end + 3)
}

/// Appends a non-ASCII character, mapping full-width punctuation to ASCII.
fn wide(rest: &str, out: &mut String) -> usize {
    let Some(c) = rest.chars().next() else { return 1 };
    let sign = match c {
        '：' => ':',
        '，' => ',',
        '（' => '(',
        '）' => ')',
        '［' => '[',
        '］' => ']',
        '“' | '”' => '"',
        '‘' | '’' => '\'',
        '；' => ';',
        '！' => '!',
        '？' => '?',
        '│' | '┃' => '|',
        c if c.is_whitespace() => ' ',
        c => {
            out.extend(c.to_lowercase());
            return c.len_utf8();
        }
    };
    put(sign, c.len_utf8(), out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_encodings_of_a_text_normalize_to_the_same_string() {
        for line in [
            "wal: \"File  not\tfound\"",
            r#"WAL: \\\"file not\nfound\""#,
            "\u{1b}[31;1mwal\u{1b}[0m: &quot;file not found&quot; ",
            "wal： “file not　found”",
        ] {
            assert_eq!(normalize_line(line), "wal: \"file not found\"", "{line}");
        }
        assert_eq!(normalize_line("C:\\dir & more \\"), "c:\\dir & more \\");
    }
}
