//! Extracts the visible text from HTML: logs saved from a browser, copied with formatting, or sent
//! by a mail program.

use std::io::{self, Read};

/// Bytes of a page that are read at once.
const BLOCK_BYTES: usize = 32 * 1024;

/// Maximum number of bytes kept of a tag or entity name.
const MAX_NAME_LEN: usize = 16;

/// Maximum number of consecutive spaces that are kept.
const MAX_BLANKS: usize = 1024;

/// The first tags of an HTML document and of a copied fragment. A fragment's first tag must have a
/// class, style or charset, because Markdown may also begin with a tag, and its line breaks matter.
const DOCUMENT_STARTS: &[&[u8]] = &[b"<!doctype html", b"<html", b"<!--startfragment"];
const FRAGMENT_STARTS: &[&[u8]] = &[b"<table", b"<div", b"<span", b"<p ", b"<pre", b"<meta"];

/// A marker in the title of etcd-triage's own HTML reports, which are not evidence.
const OWN_REPORT_MARKER: &[u8] = b" \xc2\xb7 etcd-triage ";

/// Tags that begin or end a line.
const BLOCK_TAGS: &[&[u8]] = &[
    b"address",
    b"article",
    b"aside",
    b"blockquote",
    b"body",
    b"caption",
    b"center",
    b"dd",
    b"details",
    b"div",
    b"dl",
    b"dt",
    b"fieldset",
    b"figure",
    b"footer",
    b"form",
    b"h1",
    b"h2",
    b"h3",
    b"h4",
    b"h5",
    b"h6",
    b"head",
    b"header",
    b"hr",
    b"html",
    b"li",
    b"main",
    b"nav",
    b"ol",
    b"option",
    b"p",
    b"pre",
    b"section",
    b"summary",
    b"table",
    b"tbody",
    b"thead",
    b"tr",
    b"ul",
];

/// Elements with invisible content.
const HIDDEN_TAGS: &[&[u8]] = &[b"script", b"style", b"title", b"template"];

/// The named entities that occur in logs and in text about logs.
const ENTITIES: &[(&[u8], &str)] = &[
    (b"quot", "\""),
    (b"amp", "&"),
    (b"lt", "<"),
    (b"gt", ">"),
    (b"nbsp", " "),
    (b"apos", "'"),
    (b"lsquo", "‘"),
    (b"rsquo", "’"),
    (b"ldquo", "“"),
    (b"rdquo", "”"),
    (b"ndash", "–"),
    (b"mdash", "—"),
    (b"hellip", "…"),
    (b"middot", "·"),
    (b"micro", "µ"),
    (b"zwnj", ""),
    (b"shy", ""),
];

/// Whether the first bytes indicate an HTML document or fragment.
pub(in crate::bundle) fn is_html(head: &[u8]) -> bool {
    let begin = head.strip_prefix(b"\xef\xbb\xbf").unwrap_or(head).trim_ascii_start();
    if !begin.starts_with(b"<") {
        return false;
    }
    let begins = |tags: &[&[u8]]| {
        tags.iter()
            .any(|tag| begin.get(..tag.len()).is_some_and(|found| found.eq_ignore_ascii_case(tag)))
    };
    let tag = begin.split(|byte| *byte == b'>').next().unwrap_or_default();
    let has = |sign: &str| memchr::memmem::find(tag, sign.as_bytes()).is_some();
    let is_copy =
        || begins(FRAGMENT_STARTS) && (has(" class=") || has(" style=") || has(" charset="));
    (begins(DOCUMENT_STARTS) || is_copy())
        && memchr::memmem::find(begin, OWN_REPORT_MARKER).is_none()
}

/// The state of the HTML tokenizer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Text,
    /// After `<`.
    Open,
    Name,
    /// After a tag's name. The flag is set if the last character was `=`.
    Attributes(bool),
    Quoted(u8),
    /// In a comment, with the number of dashes just seen.
    Comment(u8),
    Entity,
}

/// Converts HTML to text, byte by byte.
#[derive(Debug)]
struct Tokenizer {
    state: State,
    /// The tag or entity name read so far.
    name: Vec<u8>,
    /// The number of open `pre` elements, in which line breaks are kept.
    pre_depth: usize,
    /// The hidden element that is currently open.
    hidden: Option<&'static [u8]>,
    /// Whether the current line has any text.
    line_has_text: bool,
    /// The number of pending spaces. `is_folded` is set if they include a line break, which
    /// collapses them into one.
    blanks: usize,
    is_folded: bool,
}

impl Tokenizer {
    fn read(&mut self, byte: u8, out: &mut Vec<u8>) {
        match self.state {
            State::Text => self.text(byte, out),
            State::Open => self.open(byte, out),
            State::Name => self.name(byte, out),
            State::Attributes(is_value) => {
                self.state = match byte {
                    b'"' | b'\'' if is_value => State::Quoted(byte),
                    b'>' => return self.tag(out),
                    _ => State::Attributes(byte == b'='),
                }
            }
            State::Quoted(mark) if byte == mark => self.state = State::Attributes(false),
            State::Quoted(_) => {}
            State::Comment(dashes) => {
                self.state = match (byte, dashes) {
                    (b'-', _) => State::Comment(2.min(dashes + 1)),
                    (b'>', 2) => State::Text,
                    _ => State::Comment(0),
                }
            }
            State::Entity => self.entity(byte, out),
        }
    }

    fn text(&mut self, byte: u8, out: &mut Vec<u8>) {
        match byte {
            b'<' => self.state = State::Open,
            _ if self.hidden.is_some() => {}
            b'&' => {
                self.name.clear();
                self.state = State::Entity;
            }
            b'\n' if self.pre_depth > 0 => self.end_line(out),
            b'\n' | b'\r' => self.is_folded = true,
            b' ' | b'\t' if self.pre_depth == 0 => self.blanks = MAX_BLANKS.min(self.blanks + 1),
            _ => self.write(&[byte], out),
        }
    }

    fn open(&mut self, byte: u8, out: &mut Vec<u8>) {
        let is_tag = byte == b'/'
            || (self.hidden.is_none()
                && (byte.is_ascii_alphabetic() || matches!(byte, b'!' | b'?')));
        if is_tag {
            self.name.clear();
            self.name.push(byte.to_ascii_lowercase());
            self.state = State::Name;
            return;
        }
        self.state = State::Text;
        if self.hidden.is_none() {
            self.write(b"<", out);
        }
        self.text(byte, out);
    }

    fn name(&mut self, byte: u8, out: &mut Vec<u8>) {
        match byte {
            b'>' => self.tag(out),
            b'/' | b' ' | b'\t' | b'\r' | b'\n' => self.state = State::Attributes(false),
            _ if self.name.len() < MAX_NAME_LEN => self.name.push(byte.to_ascii_lowercase()),
            _ => {}
        }
        if self.name == b"!--" {
            self.state = State::Comment(0);
        }
    }

    /// Handles the end of a tag.
    fn tag(&mut self, out: &mut Vec<u8>) {
        self.state = State::Text;
        let name = std::mem::take(&mut self.name);
        let (is_end, element) =
            name.strip_prefix(b"/").map_or((false, &*name), |element| (true, element));
        if let Some(unseen) = self.hidden {
            self.hidden = (!is_end || element != unseen).then_some(unseen);
            return;
        }
        match element {
            b"br" => self.end_line(out),
            b"td" | b"th" if !is_end && self.line_has_text => self.write(b"\t", out),
            _ if BLOCK_TAGS.contains(&element) && self.line_has_text => self.end_line(out),
            _ if is_end => {}
            _ => self.hidden = HIDDEN_TAGS.iter().find(|unseen| **unseen == element).copied(),
        }
        if element == b"pre" {
            self.pre_depth =
                if is_end { self.pre_depth.saturating_sub(1) } else { self.pre_depth + 1 };
        }
    }

    fn entity(&mut self, byte: u8, out: &mut Vec<u8>) {
        if (byte.is_ascii_alphanumeric() || byte == b'#') && self.name.len() < MAX_NAME_LEN {
            return self.name.push(byte);
        }
        self.state = State::Text;
        let name = std::mem::take(&mut self.name);
        let mut bytes = [0; 4];
        let sign = ENTITIES.iter().find(|(entity, _)| **entity == *name).map(|(_, sign)| *sign);
        let sign =
            sign.or_else(|| numeric_entity(&name).map(|sign| &*sign.encode_utf8(&mut bytes)));
        match sign.filter(|_| byte == b';') {
            Some(sign) => self.write(sign.as_bytes(), out),
            None => {
                self.write(b"&", out);
                self.write(&name, out);
                self.text(byte, out);
            }
        }
    }

    /// Flushes any incomplete tag or entity at the end of the input.
    fn finish(&mut self, out: &mut Vec<u8>) {
        match self.state {
            State::Open => self.write(b"<", out),
            State::Entity => {
                let name = std::mem::take(&mut self.name);
                self.write(&[b"&", &*name].concat(), out);
            }
            _ => {}
        }
        self.state = State::Text;
    }

    fn write(&mut self, bytes: &[u8], out: &mut Vec<u8>) {
        let blanks = if self.is_folded { usize::from(self.line_has_text) } else { self.blanks };
        out.extend(std::iter::repeat_n(b' ', blanks));
        out.extend_from_slice(bytes);
        (self.line_has_text, self.blanks, self.is_folded) = (true, 0, false);
    }

    fn end_line(&mut self, out: &mut Vec<u8>) {
        out.push(b'\n');
        (self.line_has_text, self.blanks, self.is_folded) = (false, 0, false);
    }
}

/// Decodes a numeric entity such as `#39` or `#x27`.
fn numeric_entity(name: &[u8]) -> Option<char> {
    let digits = str::from_utf8(name.strip_prefix(b"#")?).ok()?;
    let number = match digits.strip_prefix(['x', 'X']) {
        Some(digits) => u32::from_str_radix(digits, 16).ok()?,
        None => digits.parse().ok()?,
    };
    char::from_u32(number).map(|sign| if sign == '\u{a0}' { ' ' } else { sign })
}

/// A reader that converts HTML to text in bounded memory, with the line breaks that a browser would
/// show.
pub(in crate::bundle) struct HtmlReader<R> {
    from: R,
    reader: Tokenizer,
    raw: Vec<u8>,
    text: Vec<u8>,
    at: usize,
    at_eof: bool,
}

impl<R: Read> HtmlReader<R> {
    pub(in crate::bundle) fn new(from: R) -> Self {
        let reader = Tokenizer {
            state: State::Text,
            name: Vec::new(),
            pre_depth: 0,
            hidden: None,
            line_has_text: false,
            blanks: 0,
            is_folded: false,
        };
        Self { from, reader, raw: vec![0; BLOCK_BYTES], text: Vec::new(), at: 0, at_eof: false }
    }
}

impl<R: Read> Read for HtmlReader<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.at == self.text.len() && !self.at_eof {
            let n = self.from.read(&mut self.raw)?;
            self.at_eof = n == 0;
            (self.at, self.text) = (0, std::mem::take(&mut self.text));
            self.text.clear();
            for byte in self.raw.iter().take(n) {
                self.reader.read(*byte, &mut self.text);
            }
            if self.at_eof {
                self.reader.finish(&mut self.text);
            }
        }
        let mut rest = self.text.get(self.at..).unwrap_or_default();
        let n = rest.read(into)?;
        self.at += n;
        Ok(n)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn visible_text(page: &str) -> String {
        let mut text = String::new();
        HtmlReader::new(page.as_bytes()).read_to_string(&mut text).unwrap();
        text
    }

    #[test]
    fn a_page_is_the_text_that_it_shows() {
        for (page, text) in [
            (
                "<html>\n<body>\n<div><span style=\"color: red\">a | b</span><br><span>c&nbsp; &nbsp;d</span><br></div>",
                "a | b\nc   d\n",
            ),
            (
                "<p class=MsoNormal><span lang=EN-US style='x:\"y>z\"'>Aug 28\n09:36 a<o:p></o:p></span></p>\n\n<p>b</p>",
                "Aug 28 09:36 a\nb\n",
            ),
            (
                "<head><title>Forum</title><style><!-- p {a:b} --></style></head><pre><code>a &lt;nil&gt;\n  b\n</code></pre>",
                "a <nil>\n  b\n",
            ),
            (
                "<table><tr>\n<td id=\"L1\"></td>\n<td><b>{</b><b>&quot;</b>a</td></tr>\n<tr><td>1</td><td>2</td></tr>",
                "{\"a\n1\t2\n",
            ),
            (
                "<script>if (a<b && c) '</b>'</script>a &amp; b &#x27;c&#39; &unknown; d&e <",
                "a & b 'c' &unknown; d&e <",
            ),
            ("<!-- a > b --->a<!--[if x]><p>b<![endif]-->", "a"),
        ] {
            assert_eq!(visible_text(page), text, "{page}");
        }
    }

    #[test]
    fn pages_are_known_by_their_first_tag_and_markdown_and_our_reports_are_none() {
        for page in [
            "\u{feff}<!DOCTYPE html>",
            " <HTML lang=de>",
            "<table class=\"highlight\">",
            "<!--StartFragment--><p>",
        ] {
            assert!(is_html(page.as_bytes()), "{page}");
        }
        for text in [
            "<details>\n<summary>a</summary>",
            "<p>a\nb",
            "<nil>",
            "<30>Aug 28",
            "<!DOCTYPE html>\n<title>a · etcd-triage b</title>",
        ] {
            assert!(!is_html(text.as_bytes()), "{text}");
        }
    }
}
