//! Extracts the visible text from HTML: logs saved from a browser, copied with formatting, or sent by a mail program.

use std::io::{self, Read};

/// Bytes of a page that are read at once.
const BLOCK: usize = 32 * 1024;

/// Maximum number of bytes kept of a tag or entity name.
const LONGEST_NAME: usize = 16;

/// Maximum number of consecutive spaces that are kept.
const MOST_BLANKS: usize = 1024;

/// The first tags of an HTML document and of a copied fragment. A fragment's first tag must have a class, style or charset, because Markdown may also begin with a tag, and its line breaks matter.
const PAGES: &[&[u8]] = &[b"<!doctype html", b"<html", b"<!--startfragment"];
const COPIES: &[&[u8]] = &[b"<table", b"<div", b"<span", b"<p ", b"<pre", b"<meta"];

/// A marker in the title of etcd-triage's own HTML reports, which are not evidence.
const OWN: &[u8] = b" \xc2\xb7 etcd-triage ";

/// Tags that begin or end a line.
const BLOCKS: &[&[u8]] = &[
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
const UNSEEN: &[&[u8]] = &[b"script", b"style", b"title", b"template"];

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
pub(in crate::bundle) fn is_page(head: &[u8]) -> bool {
    let begin = head.strip_prefix(b"\xef\xbb\xbf").unwrap_or(head).trim_ascii_start();
    let begins =
        |tags: &[&[u8]]| tags.iter().any(|tag| begin.get(..tag.len()).is_some_and(|found| found.eq_ignore_ascii_case(tag)));
    let tag = begin.split(|byte| *byte == b'>').next().unwrap_or_default();
    let has = |sign: &str| memchr::memmem::find(tag, sign.as_bytes()).is_some();
    let is_copy = || begins(COPIES) && (has(" class=") || has(" style=") || has(" charset="));
    (begins(PAGES) || is_copy()) && memchr::memmem::find(begin, OWN).is_none()
}

/// The state of the HTML tokenizer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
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
struct Reader {
    place: Place,
    /// The tag or entity name read so far.
    name: Vec<u8>,
    /// The number of open `pre` elements, in which line breaks are kept.
    plain: usize,
    /// The hidden element that is currently open.
    unseen: Option<&'static [u8]>,
    /// Whether the current line has any text.
    is_begun: bool,
    /// The number of pending spaces. `is_folded` is set if they include a line break, which collapses them into one.
    blanks: usize,
    is_folded: bool,
}

impl Reader {
    fn read(&mut self, byte: u8, out: &mut Vec<u8>) {
        match self.place {
            Place::Text => self.text(byte, out),
            Place::Open => self.open(byte, out),
            Place::Name => self.name(byte, out),
            Place::Attributes(is_value) => {
                self.place = match byte {
                    b'"' | b'\'' if is_value => Place::Quoted(byte),
                    b'>' => return self.tag(out),
                    _ => Place::Attributes(byte == b'='),
                }
            }
            Place::Quoted(mark) if byte == mark => self.place = Place::Attributes(false),
            Place::Quoted(_) => {}
            Place::Comment(dashes) => {
                self.place = match (byte, dashes) {
                    (b'-', _) => Place::Comment(2.min(dashes + 1)),
                    (b'>', 2) => Place::Text,
                    _ => Place::Comment(0),
                }
            }
            Place::Entity => self.entity(byte, out),
        }
    }

    fn text(&mut self, byte: u8, out: &mut Vec<u8>) {
        match byte {
            b'<' => self.place = Place::Open,
            _ if self.unseen.is_some() => {}
            b'&' => {
                self.name.clear();
                self.place = Place::Entity;
            }
            b'\n' if self.plain > 0 => self.end_line(out),
            b'\n' | b'\r' => self.is_folded = true,
            b' ' | b'\t' if self.plain == 0 => self.blanks = MOST_BLANKS.min(self.blanks + 1),
            _ => self.write(&[byte], out),
        }
    }

    fn open(&mut self, byte: u8, out: &mut Vec<u8>) {
        let is_tag = byte == b'/' || (self.unseen.is_none() && (byte.is_ascii_alphabetic() || matches!(byte, b'!' | b'?')));
        if is_tag {
            self.name.clear();
            self.name.push(byte.to_ascii_lowercase());
            self.place = Place::Name;
            return;
        }
        self.place = Place::Text;
        if self.unseen.is_none() {
            self.write(b"<", out);
        }
        self.text(byte, out);
    }

    fn name(&mut self, byte: u8, out: &mut Vec<u8>) {
        match byte {
            b'>' => self.tag(out),
            b'/' | b' ' | b'\t' | b'\r' | b'\n' => self.place = Place::Attributes(false),
            _ if self.name.len() < LONGEST_NAME => self.name.push(byte.to_ascii_lowercase()),
            _ => {}
        }
        if self.name == b"!--" {
            self.place = Place::Comment(0);
        }
    }

    /// Handles the end of a tag.
    fn tag(&mut self, out: &mut Vec<u8>) {
        self.place = Place::Text;
        let name = std::mem::take(&mut self.name);
        let (is_end, element) = name.strip_prefix(b"/").map_or((false, &*name), |element| (true, element));
        if let Some(unseen) = self.unseen {
            self.unseen = (!is_end || element != unseen).then_some(unseen);
            return;
        }
        match element {
            b"br" => self.end_line(out),
            b"td" | b"th" if !is_end && self.is_begun => self.write(b"\t", out),
            _ if BLOCKS.contains(&element) && self.is_begun => self.end_line(out),
            _ if is_end => {}
            _ => self.unseen = UNSEEN.iter().find(|unseen| **unseen == element).copied(),
        }
        if element == b"pre" {
            self.plain = if is_end { self.plain.saturating_sub(1) } else { self.plain + 1 };
        }
    }

    fn entity(&mut self, byte: u8, out: &mut Vec<u8>) {
        if (byte.is_ascii_alphanumeric() || byte == b'#') && self.name.len() < LONGEST_NAME {
            return self.name.push(byte);
        }
        self.place = Place::Text;
        let name = std::mem::take(&mut self.name);
        let mut bytes = [0; 4];
        let sign = ENTITIES.iter().find(|(entity, _)| **entity == *name).map(|(_, sign)| *sign);
        let sign = sign.or_else(|| numbered(&name).map(|sign| &*sign.encode_utf8(&mut bytes)));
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
        match self.place {
            Place::Open => self.write(b"<", out),
            Place::Entity => {
                let name = std::mem::take(&mut self.name);
                self.write(&[b"&", &*name].concat(), out);
            }
            _ => {}
        }
        self.place = Place::Text;
    }

    fn write(&mut self, bytes: &[u8], out: &mut Vec<u8>) {
        let blanks = if self.is_folded { usize::from(self.is_begun) } else { self.blanks };
        out.extend(std::iter::repeat_n(b' ', blanks));
        out.extend_from_slice(bytes);
        (self.is_begun, self.blanks, self.is_folded) = (true, 0, false);
    }

    fn end_line(&mut self, out: &mut Vec<u8>) {
        out.push(b'\n');
        (self.is_begun, self.blanks, self.is_folded) = (false, 0, false);
    }
}

/// Decodes a numeric entity such as `#39` or `#x27`.
fn numbered(name: &[u8]) -> Option<char> {
    let digits = str::from_utf8(name.strip_prefix(b"#")?).ok()?;
    let number = match digits.strip_prefix(['x', 'X']) {
        Some(digits) => u32::from_str_radix(digits, 16).ok()?,
        None => digits.parse().ok()?,
    };
    char::from_u32(number).map(|sign| if sign == '\u{a0}' { ' ' } else { sign })
}

/// A reader that converts HTML to text in bounded memory, with the line breaks that a browser would show.
pub(in crate::bundle) struct Page<R> {
    from: R,
    reader: Reader,
    raw: Vec<u8>,
    text: Vec<u8>,
    at: usize,
    is_over: bool,
}

impl<R: Read> Page<R> {
    pub(in crate::bundle) fn new(from: R) -> Self {
        let reader =
            Reader { place: Place::Text, name: Vec::new(), plain: 0, unseen: None, is_begun: false, blanks: 0, is_folded: false };
        Self { from, reader, raw: vec![0; BLOCK], text: Vec::new(), at: 0, is_over: false }
    }
}

impl<R: Read> Read for Page<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.at == self.text.len() && !self.is_over {
            let n = self.from.read(&mut self.raw)?;
            self.is_over = n == 0;
            (self.at, self.text) = (0, std::mem::take(&mut self.text));
            self.text.clear();
            for byte in self.raw.iter().take(n) {
                self.reader.read(*byte, &mut self.text);
            }
            if self.is_over {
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

    fn shown(page: &str) -> String {
        let mut text = String::new();
        Page::new(page.as_bytes()).read_to_string(&mut text).unwrap();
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
            ("<script>if (a<b && c) '</b>'</script>a &amp; b &#x27;c&#39; &unknown; d&e <", "a & b 'c' &unknown; d&e <"),
            ("<!-- a > b --->a<!--[if x]><p>b<![endif]-->", "a"),
        ] {
            assert_eq!(shown(page), text, "{page}");
        }
    }

    #[test]
    fn pages_are_known_by_their_first_tag_and_markdown_and_our_reports_are_none() {
        for page in ["\u{feff}<!DOCTYPE html>", " <HTML lang=de>", "<table class=\"highlight\">", "<!--StartFragment--><p>"] {
            assert!(is_page(page.as_bytes()), "{page}");
        }
        for text in [
            "<details>\n<summary>a</summary>",
            "<p>a\nb",
            "<nil>",
            "<30>Aug 28",
            "<!DOCTYPE html>\n<title>a · etcd-triage b</title>",
        ] {
            assert!(!is_page(text.as_bytes()), "{text}");
        }
    }
}
