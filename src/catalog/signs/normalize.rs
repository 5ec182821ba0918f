//! Normalizes lines so that a text matches regardless of JSON or HTML escapes, terminal colors,
//! full-width punctuation and case.

/// Returns the line in lower case, without escapes and colors, and with single spaces.
pub fn normalize_line(line: &str) -> String {
    let mut out = String::with_capacity(line.len());
    let bytes = line.as_bytes();
    let mut at = 0;
    loop {
        let words = bytes.get(at..).map_or(0, unchanged_len);
        out.push_str(line.get(at..at + words).unwrap_or_default());
        at += words;
        let Some(&byte) = bytes.get(at) else { break };
        let rest = line.get(at..).unwrap_or_default();
        at += match byte {
            b'\\' => escape(rest, &mut out),
            b'&' => entity(rest, &mut out),
            0x1b => colour(rest).unwrap_or_else(|| put(' ', 1, &mut out)),
            0..=b' ' | 0x7f => put(' ', 1, &mut out),
            _ => wide(rest, &mut out),
        };
    }
    if out.ends_with(' ') {
        out.pop();
    }
    out.make_ascii_lowercase();
    out
}

/// Returns the number of leading bytes that need no change except for case. This covers most of a
/// typical line.
fn unchanged_len(text: &[u8]) -> usize {
    let (words, rest) = text.as_chunks::<8>();
    // A leading space is dropped, like one after another space.
    let (mut length, mut before) = (0, b' ');
    for word @ [.., last] in words {
        let changed = changed_bytes(u64::from_le_bytes(*word), before);
        if changed != 0 {
            return length + changed.trailing_zeros() as usize / 8;
        }
        (length, before) = (length + 8, *last);
    }
    // The zeros that pad the last word count as changed.
    let word = rest.iter().rfold(0, |word: u64, byte| word << 8 | u64::from(*byte));
    length + changed_bytes(word, before).trailing_zeros() as usize / 8
}

/// Marks, by its high bit, each of eight bytes that is not printable ASCII, may begin an escape, or
/// is a second space.
#[inline]
fn changed_bytes(word: u64, before: u8) -> u64 {
    const ONES: u64 = 0x0101_0101_0101_0101;
    let ascii = word & (ONES * 0x7f);
    let reaches = |bound: u8| ascii + ONES * u64::from(0x80 - bound);
    let is_not = |byte: u8| (ascii ^ (ONES * u64::from(byte))) + ONES * 0x7f;
    let visible = reaches(b'!');
    let follows_visible = visible << 8 | u64::from(before != b' ') << 7;
    let printable = reaches(b' ') & !reaches(0x7f) & !word;
    !(printable & is_not(b'\\') & is_not(b'&') & (visible | follows_visible)) & (ONES * 0x80)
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
