//! Detects and decodes text encodings: UTF-8, UTF-16 (by byte order mark or byte pattern), and per
//! line GBK or a Windows code page. A file may mix encodings, because PowerShell's `>>` appends
//! UTF-16 to any file.

use std::borrow::Cow;
use std::io::{self, Read};

use encoding_rs::{Decoder, Encoding, GB18030, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// Bytes of UTF-16 that are decoded at once.
const BLOCK_BYTES: usize = 32 * 1024;

/// Minimum number of code units needed to detect UTF-16 without a byte order mark.
const MIN_UTF16_UNITS: usize = 16;

/// Detects UTF-16 and its byte order from the first bytes of a text. PowerShell's `>` writes such
/// files.
///
/// Without a byte order mark, half of the characters must be ASCII. This excludes a run of NULs
/// left in a log by a power cut. A single-byte first line with UTF-16 lines appended is excluded
/// too.
pub(in crate::bundle) fn detect_utf16(head: &[u8]) -> Option<&'static Encoding> {
    match head {
        [0xff, 0xfe, 0, 0, ..] => None,
        [0xff, 0xfe, ..] => Some(UTF_16LE),
        [0xfe, 0xff, ..] => Some(UTF_16BE),
        // Every ASCII character in UTF-16 contains a NUL byte.
        _ if memchr::memchr(0, head).is_none() || is_narrow(head) == Some(true) => None,
        _ if looks_like_utf16(head, u16::from_le_bytes) => Some(UTF_16LE),
        _ if looks_like_utf16(head, u16::from_be_bytes) => Some(UTF_16BE),
        _ => None,
    }
}

fn looks_like_utf16(head: &[u8], unit: fn([u8; 2]) -> u16) -> bool {
    let units = || head.as_chunks::<2>().0.iter().map(|pair| unit(*pair));
    let ascii = units().filter(|unit| matches!(unit, 9 | 10 | 13 | 27 | 32..=126)).count();
    units().count() >= MIN_UTF16_UNITS
        && ascii * 2 >= units().count()
        && units().all(|unit| unit < 0xfffe)
}

/// The number of leading printable ASCII bytes that rule out UTF-16, in which they would all be
/// rare characters.
const MIN_ASCII_PREFIX_BYTES: usize = 8;

/// Whether the first line uses single-byte code units rather than UTF-16. Returns `None` if the
/// text is too short to decide.
fn is_narrow(text: &[u8]) -> Option<bool> {
    let printed = text
        .iter()
        .take(MIN_ASCII_PREFIX_BYTES)
        .take_while(|byte| matches!(byte, b'\t' | b' '..=b'~'))
        .count();
    match text.get(printed..)? {
        _ if printed == MIN_ASCII_PREFIX_BYTES => Some(true),
        // These two bytes do not form a UTF-16 character.
        [b'\r', b'\n', ..] => Some(true),
        [] | [b'\r'] => None,
        _ => is_utf8(text),
    }
}

/// The number of bytes checked to recognize UTF-8. UTF-16 text is hardly ever valid UTF-8 for this
/// long.
const UTF8_PROBE_BYTES: usize = 24;

/// Whether a line with non-ASCII text is UTF-8. Returns `None` if the text is too short to decide.
fn is_utf8(text: &[u8]) -> Option<bool> {
    let begin = text.get(..UTF8_PROBE_BYTES).unwrap_or(text);
    let valid = begin.utf8_chunks().next()?.valid();
    // The last character may be cut.
    let is_whole = valid.len() + 3 >= begin.len();
    let is_word = |c: char| !c.is_control() || matches!(c, '\t' | '\r' | '\n');
    match valid.chars().all(is_word) && is_whole {
        true if begin.len() < UTF8_PROBE_BYTES => None,
        is_narrow => Some(is_narrow),
    }
}

/// Converts a UTF-16 stream to UTF-8 in bounded memory. From the first appended line in another
/// encoding, the rest is passed through unchanged.
pub(in crate::bundle) struct Utf16Reader<'r> {
    from: &'r mut dyn Read,
    decoder: Decoder,
    /// The newline character in this byte order.
    line_end: [u8; 2],
    raw: Vec<u8>,
    /// The number of bytes at the start of `raw` that are not decoded yet.
    kept: usize,
    begins_line: bool,
    is_narrow: bool,
    text: Vec<u8>,
    at: usize,
    filled: usize,
    ended: bool,
}

impl<'r> Utf16Reader<'r> {
    pub(in crate::bundle) fn new(from: &'r mut dyn Read, encoding: &'static Encoding) -> Self {
        // One unit of two bytes becomes at most three.
        let text = vec![0; BLOCK_BYTES * 2];
        let decoder = encoding.new_decoder_with_bom_removal();
        let line_end = if encoding == UTF_16LE { [b'\n', 0] } else { [0, b'\n'] };
        let raw = vec![0; BLOCK_BYTES];
        Self {
            from,
            decoder,
            line_end,
            raw,
            kept: 0,
            begins_line: false,
            is_narrow: false,
            text,
            at: 0,
            filled: 0,
            ended: false,
        }
    }

    fn fill(&mut self) -> io::Result<()> {
        while self.at == self.filled && !self.ended {
            let n = self.from.read(self.raw.get_mut(self.kept..).unwrap_or_default())?;
            self.ended = n == 0;
            let read = self.kept + n;
            let end = if self.is_narrow { 0 } else { self.utf16_prefix_len(read) };
            let (raw, rest) = self.raw.get(..read).unwrap_or_default().split_at(end);
            let (_, _, mut written, _) =
                self.decoder.decode_to_utf8(raw, &mut self.text, self.ended && !self.is_narrow);
            if let Some(room) =
                self.text.get_mut(written..written + rest.len()).filter(|_| self.is_narrow)
            {
                room.copy_from_slice(rest);
                written += rest.len();
            }
            self.kept = if self.is_narrow { 0 } else { rest.len() };
            self.raw.copy_within(end..read, 0);
            (self.at, self.filled) = (0, written);
        }
        Ok(())
    }

    /// Returns how many of the `read` bytes are UTF-16. Bytes that may start a line in another
    /// encoding are left for the next call.
    fn utf16_prefix_len(&mut self, read: usize) -> usize {
        let raw = self.raw.get(..read).unwrap_or_default();
        let units = raw.as_chunks::<2>().0;
        for (at, unit) in (0..).step_by(2).zip(units) {
            if std::mem::replace(&mut self.begins_line, *unit == self.line_end) {
                let is_narrow = raw.get(at..).and_then(is_narrow);
                self.is_narrow = is_narrow == Some(true);
                if self.is_narrow || (is_narrow.is_none() && !self.ended) {
                    self.begins_line = true;
                    return at;
                }
            }
        }
        if self.ended { read } else { units.len() * 2 }
    }
}

impl Read for Utf16Reader<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        self.fill()?;
        let mut rest = self.text.get(self.at..self.filled).unwrap_or_default();
        let n = rest.read(into)?;
        self.at += n;
        Ok(n)
    }
}

/// Decodes the lines of one text. Some may be in GBK or a code page, as saved by Windows consoles
/// and editors.
#[derive(Debug, Default)]
pub(in crate::bundle) struct LineDecoder {
    is_gbk: bool,
}

impl LineDecoder {
    /// Decodes a line. Bytes that are not UTF-8, Chinese text in GBK or common Windows punctuation
    /// become U+FFFD.
    pub(in crate::bundle) fn decode<'a>(&mut self, bytes: &'a [u8]) -> Cow<'a, str> {
        if let Some(text) = decode_appended_utf16(bytes) {
            return Cow::Owned(text);
        }
        if let Ok(text) = str::from_utf8(bytes) {
            return Cow::Borrowed(text);
        }
        match decode_gbk(bytes, self.is_gbk) {
            Some(words) => {
                self.is_gbk = true;
                words
            }
            None => {
                decode_code_page(bytes).map_or_else(|| String::from_utf8_lossy(bytes), Cow::Owned)
            }
        }
    }
}

/// Decodes a UTF-16 line appended to a file in another encoding. Lines are split in the middle of
/// the two-byte newline, so the next line begins with its second byte.
fn decode_appended_utf16(bytes: &[u8]) -> Option<String> {
    let line = match bytes {
        [0, rest @ ..] | [0xff, 0xfe, rest @ ..] => rest,
        [_, 0, ..] => bytes,
        _ => return None,
    };
    // PowerShell ends every line with CRLF; a run of NULs left by a power cut does not.
    let line = if line.is_empty() { line } else { line.strip_suffix(b"\r\0")? };
    let (units, odd) = line.as_chunks::<2>();
    let text =
        String::from_utf16(&units.iter().map(|unit| u16::from_le_bytes(*unit)).collect::<Vec<_>>())
            .ok()?;
    odd.is_empty().then_some(text)
}

/// Decodes the line as GBK if the result looks like Chinese. Most characters must be among the 3755
/// common ones of GB 2312, and there must be at least two of those or the month character of a
/// date. Latin and Cyrillic text in Windows code pages rarely has such byte pairs.
fn decode_gbk(bytes: &[u8], is_gbk: bool) -> Option<Cow<'_, str>> {
    // A line that is mostly valid UTF-8 has a damaged byte and is not GBK.
    let wide = |text: &str| {
        text.chars().filter(|c| !c.is_ascii()).map(char::len_utf8).filter(|n| *n > 2).sum::<usize>()
    };
    let utf8: usize = bytes.utf8_chunks().map(|chunk| wide(chunk.valid())).sum();
    if utf8 * 2 >= bytes.iter().filter(|b| !b.is_ascii()).count() {
        return None;
    }
    let words = GB18030.decode_without_bom_handling_and_without_replacement(bytes)?;
    let (mut common, mut other) = (0_usize, 0_usize);
    let mut rest = bytes.iter();
    while let Some(lead) = rest.next().filter(|_| !is_gbk) {
        match (lead, lead.is_ascii()) {
            (_, true) => {}
            (0xb0..=0xd7, _) => {
                let is_common = rest.next().is_some_and(|trail| *trail >= 0xa1);
                (common, other) =
                    (common + usize::from(is_common), other + usize::from(!is_common));
            }
            // Rows of punctuation and full-width letters.
            (0xa1..=0xa3, _) => drop(rest.next()),
            _ => {
                rest.next();
                other += 1;
            }
        }
    }
    (is_gbk || (common > other && (common >= 2 || words.contains('月')))).then_some(words)
}

/// Decodes the symbols that all Windows code pages share: quotation marks, dashes, `µ` and the
/// non-breaking space. Letters differ between code pages and become U+FFFD. Returns `None` if the
/// line contains multi-byte UTF-8, which indicates a damaged byte instead.
fn decode_code_page(bytes: &[u8]) -> Option<String> {
    let is_common = |byte: u8| {
        matches!(byte, 0x82 | 0x84..=0x87 | 0x89 | 0x8b | 0x91..=0x97 | 0x99 | 0x9b)
            || matches!(byte, 0xa6 | 0xa7 | 0xa9 | 0xab..=0xae | 0xb0 | 0xb1 | 0xb5..=0xb7 | 0xbb)
    };
    let is_code_page = bytes.utf8_chunks().all(|chunk| chunk.valid().is_ascii());
    let decode_byte = |byte: &u8| match *byte {
        byte if byte.is_ascii() => char::from(byte),
        // Word processors and web pages turn repeated spaces, or all spaces, into non-breaking
        // ones.
        0xa0 => ' ',
        byte if is_common(byte) => {
            WINDOWS_1252.decode_without_bom_handling(&[byte]).0.chars().next().unwrap_or_default()
        }
        _ => char::REPLACEMENT_CHARACTER,
    };
    is_code_page.then(|| bytes.iter().map(decode_byte).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn as_utf8(bytes: &[u8]) -> Option<String> {
        let mut out = String::new();
        Utf16Reader::new(&mut &*bytes, detect_utf16(bytes)?).read_to_string(&mut out).unwrap();
        Some(out)
    }

    #[test]
    fn utf_16_is_known_by_its_mark_and_without_it_by_its_shape() {
        let text = "2026-11-22 15:46:32 I | 报错: etcd \u{1f525}\r\n".repeat(5000);
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            let bytes: Vec<u8> = text.encode_utf16().flat_map(order).collect();
            assert_eq!(as_utf8(&bytes).as_deref(), Some(text.as_str()));
            let marked = [&order(0xfeff)[..], &bytes].concat();
            assert_eq!(as_utf8(&marked).as_deref(), Some(text.as_str()));
        }
    }

    #[test]
    fn lines_that_powershell_added_to_a_file_are_read() {
        let added: Vec<u8> =
            "second\r\n磁盘已满\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        let file = [b"first\r\n", &*added].concat();
        let lines: Vec<String> = file
            .split(|byte| *byte == b'\n')
            .map(|line| LineDecoder::default().decode(line).into_owned())
            .collect();
        assert_eq!(lines, ["first\r", "second", "磁盘已满", ""]);
    }

    #[test]
    fn lines_that_were_added_in_one_byte_a_character_are_read() {
        let wide: Vec<u8> =
            "first 上中\r\n\r\nab\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        for added in ["a line of a log\r\nmore\r\n", "df\r\n", "磁盘\n"] {
            let text = as_utf8(&[b"\xff\xfe", &*wide, added.as_bytes()].concat()).unwrap();
            assert!(text.starts_with("first 上中\r\n\r\nab\r\n"), "{text}");
            assert_eq!(text.ends_with(added), added.is_ascii(), "{text}");
        }
        let chinese = "etcd 一直起不来, 请看日志\r\n";
        assert!(
            as_utf8(&[b"\xff\xfe", &*wide, chinese.as_bytes()].concat())
                .unwrap()
                .ends_with(chinese)
        );
        let long = "a line\r\n".repeat(BLOCK_BYTES);
        let wide: Vec<u8> = long.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(as_utf8(&[&*wide, long.as_bytes()].concat()).unwrap(), long.repeat(2));
        assert!(
            super::detect_utf16(&[b"today\r\n", &*wide].concat()).is_none(),
            "UTF-16 of the other order, by its shape"
        );
    }

    #[test]
    fn other_texts_are_not_taken_for_utf_16() {
        for bytes in [
            &b"2026-11-22 15:46:32.123456 I | etcdserver: a line of text"[..],
            &[0; 400],
            b"",
            b"a\0b\0",
            b"\xff\xfe\0\0a\0\0\0",
        ] {
            assert_eq!(as_utf8(bytes), None, "{bytes:?}");
        }
        assert_eq!(as_utf8("报错信息：集群节点故障，请尽快检查网络和磁盘的状态".as_bytes()), None);
    }

    #[test]
    fn gbk_is_read_where_it_gives_chinese_words() {
        for text in [
            "报错信息: Aug 28 09:36:01 host etcd: t",
            "11月 22 15:46:32 node-1 etcd[9]: t",
            "磁盘已满，请检查",
        ] {
            let (bytes, ..) = encoding_rs::GBK.encode(text);
            assert_eq!(LineDecoder::default().decode(&bytes), text);
        }
        let mut words = LineDecoder::default();
        words.decode(b"\xb4\xc5\xc5\xcc\xd2\xd1\xc2\xfa");
        assert_eq!(
            words.decode(b"x \x81\x40"),
            "x 丂",
            "a text that is known as GBK may have rare characters"
        );
    }

    #[test]
    fn windows_code_page_punctuation_is_decoded() {
        let (bytes, ..) =
            WINDOWS_1252.encode("2018-12-08\u{a0}06:57:11.7\u{a0}W | a: “key” took 125.5µs – the pipeline’s buffer is full…");
        assert_eq!(
            LineDecoder::default().decode(&bytes),
            "2018-12-08 06:57:11.7 W | a: “key” took 125.5µs – the pipeline’s buffer is full…"
        );
        assert_eq!(LineDecoder::default().decode(b"Z\xfcrich:\xa0ok"), "Z\u{fffd}rich: ok");
        assert_eq!(
            LineDecoder::default().decode(b"\xc3\xa4 a\xa0b"),
            "ä a\u{fffd}b",
            "a text in UTF-8 that was damaged"
        );
    }

    #[test]
    fn damaged_utf_8_and_other_languages_do_not_become_chinese() {
        let mut damaged = "报错信息：集群节点故障".as_bytes().to_vec();
        damaged[3] = b'x';
        for bytes in [
            &damaged[..],
            b"caf\xe9 d\xe9j\xe0 vu",
            b"a\xffb",
            b"\xee\xf8\xe8\xe1\xea\xe0",
            "报错".as_bytes().get(..5).unwrap(),
        ] {
            assert_eq!(
                LineDecoder::default().decode(bytes),
                String::from_utf8_lossy(bytes),
                "{bytes:?}"
            );
        }
    }
}
