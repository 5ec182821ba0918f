//! Tests of line ends, limits and blocks.

use super::*;

fn read(bytes: &[u8], longest: usize) -> (Vec<String>, u64) {
    let mut bytes = bytes;
    let mut lines = Lines::new(Source::new("x"), &mut bytes, longest);
    let mut out = Vec::new();
    while let Some(line) = lines.next_line() {
        out.push(format!("{}:{}", line.number(), line.text()));
    }
    (out, lines.truncated_lines())
}

#[test]
fn line_ends_of_all_kinds_and_a_byte_order_mark_are_taken_off() {
    assert_eq!(read(b"\xef\xbb\xbfa\r\n\nb\nlast", 100).0, ["1:a", "2:", "3:b", "4:last"]);
    assert!(read(b"", 100).0.is_empty());
}

#[test]
fn returns_alone_end_lines_where_there_is_no_other_line_end() {
    assert_eq!(read(b"a\rb\r\rc\r", 100).0, ["1:a", "2:b", "3:", "4:c"]);
    assert_eq!(read(b"a\r", 100).0, ["1:a"]);
    assert_eq!(read(b"a\rb\nc", 100).0, ["1:a\rb", "2:c"], "a program wrote over its own line");
    let text = "a line\r".repeat(3 * MAX_BUFFER_BYTES / 7);
    assert_eq!(read(text.as_bytes(), 100).0.len(), 3 * MAX_BUFFER_BYTES / 7);
}

#[test]
fn a_line_that_is_too_long_is_read_up_to_the_limit_and_the_next_one_whole() {
    let mut text = vec![b'x'; 300_000];
    text.extend_from_slice(b"\nnext\n");
    let (lines, cut) = read(&text, 1000);
    assert_eq!((lines.len(), lines[1].as_str(), cut), (2, "2:next", 1));
    assert!(lines[0].len() < 1010);
}

#[test]
fn peeking_consumes_nothing_and_is_independent_of_read_sizes() {
    struct Drip<'a>(&'a [u8]);
    impl Read for Drip<'_> {
        fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
            self.0.read(&mut to[..1])
        }
    }
    let mut drip = Drip(b"one\ntwo\n");
    let mut lines = Lines::new(Source::new("x"), &mut drip, 100);
    assert_eq!(lines.peek(), b"one\ntwo\n");
    assert_eq!(lines.next_line().unwrap().text(), "one");
    assert_eq!(lines.peek(), b"two\n");
    assert_eq!(lines.number(), 1);
}

#[test]
fn peek_text_drops_a_short_partial_last_line() {
    let long = ["one\n", &"x".repeat(3000)].concat();
    for (text, bytes, words) in [
        ("one\ntwo\n", 6, "one\n"),
        ("one\ntwo\n", 8, "one\ntwo\n"),
        ("one\ntwo", 9, "one\ntwo"),
        ("one", 2, "on"),
        (&long, 2000, &long[..2000]),
    ] {
        let mut from = text.as_bytes();
        assert_eq!(Lines::new(Source::new("x"), &mut from, 100).peek_text(bytes), words, "{bytes}");
    }
}

#[test]
fn blocks_contain_no_crlf() {
    let texts = [
        "first\r\na\r\nb\r\nc\r\n",
        "first\na\r\n\r\n\r\r\nb\rc\r\nd\ne\r\n",
        "first\r\na\r\nb\rc\r\r\r\nd\n\r\n\r",
        "first\r\na\u{ff}\r\nb\r\n",
    ];
    for text in texts {
        let bytes: Vec<u8> = text.chars().map(|c| u8::try_from(c).unwrap()).collect();
        let mut from = bytes.as_slice();
        let mut lines = Lines::new(Source::new("x"), &mut from, 100);
        let (mut seen, mut at_once) = (Vec::new(), 0);
        while let Some(line) =
            lines.next_line().map(|line| format!("{}:{}", line.number(), line.text()))
        {
            seen.push(line);
            while let Some(block) = lines.block() {
                let taken: Vec<&str> = block.whole_lines().collect();
                seen.extend(
                    (block.number + 1..)
                        .zip(&taken)
                        .map(|(number, line)| format!("{number}:{line}")),
                );
                at_once += taken.len();
                let (length, count) = (taken.iter().map(|line| line.len() + 1).sum(), taken.len());
                if count == 0 {
                    break;
                }
                lines.advance(length, u64::try_from(count).unwrap());
            }
        }
        assert_eq!(seen, read(&bytes, 100).0, "{text:?}");
        assert!(at_once > 0, "{text:?}");
    }
    assert_eq!(
        read(b"abcd\r\nabcde\r\nabc\r", 4),
        (vec!["1:abcd".into(), "2:abcd".into(), "3:abc".into()], 1)
    );
}

#[test]
fn bytes_that_are_not_utf8_do_not_stop_the_reading() {
    assert_eq!(read(b"a\xffb\nc", 100).0, ["1:a\u{fffd}b", "2:c"]);
}

#[test]
fn a_line_that_spans_two_buffers_is_in_the_next_block() {
    let line = "a line of a long text\n";
    let text = line.repeat(3 * MAX_BUFFER_BYTES / line.len());
    let mut from = text.as_bytes();
    let mut lines = Lines::new(Source::new("x"), &mut from, 100);
    assert!(lines.next_line().is_some());
    while let Some(block) = lines.block() {
        let taken: Vec<&str> = block.whole_lines().collect();
        assert!(taken.iter().all(|taken| *taken == line.trim_end()));
        let count = taken.len();
        lines.advance(count * line.len(), u64::try_from(count).unwrap());
    }
    assert_eq!(lines.number(), u64::try_from(text.lines().count()).unwrap());
    assert!(lines.next_line().is_none());
}
