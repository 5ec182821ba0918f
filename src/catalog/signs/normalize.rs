//! Normalizes lines so that a text matches regardless of JSON or HTML escapes, terminal colors,
//! full-width punctuation and case.

use std::iter::zip;

/// Returns the line in lower case, without escapes and colors, and with single spaces.
pub fn normalize_line(line: &str) -> String {
    let mut out = String::with_capacity(line.len());
    let bytes = line.as_bytes();
    let mut at = 0;
    while let Some(&byte) = bytes.get(at) {
        let words = bytes.get(at..).map_or(0, unchanged_len);
        if words > 0 {
            out.push_str(line.get(at..at + words).unwrap_or_default());
            at += words;
            continue;
        }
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
    const CHUNK: usize = 32;
    // Without branches, the compiler tests a whole chunk at once.
    let stays = |(before, byte): (&u8, &u8)| {
        let is_second_space = (*before == b' ') & (*byte == b' ');
        (b' '..=b'~').contains(byte) & (*byte != b'\\') & (*byte != b'&') & !is_second_space
    };
    let Some((_, rest)) = text.split_first().filter(|(first, _)| stays((&b' ', *first))) else {
        return 0;
    };
    let chunks = zip(text.as_chunks::<CHUNK>().0, rest.as_chunks::<CHUNK>().0);
    let whole = chunks
        .take_while(|(before, own)| zip(*before, *own).fold(true, |all, pair| all & stays(pair)));
    let done = whole.count() * CHUNK;
    let pairs = zip(text.get(done..).unwrap_or_default(), rest.get(done..).unwrap_or_default());
    1 + done + pairs.take_while(|pair| stays(*pair)).count()
}

/// Appends `c`, collapsing spaces and dropping a leading one. Returns `length`, the number of input
/// bytes consumed.
fn put(c: char, length: usize, out: &mut String) -> usize {
    if c != ' ' || !out.is_empty() && !out.ends_with(' ') {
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
