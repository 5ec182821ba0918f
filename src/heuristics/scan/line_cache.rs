//! Caches the signs of similar lines, so that each kind of line in a long log is analyzed once.

use std::{collections::BTreeMap, rc::Rc};

use super::line_signs::LineSigns;
use crate::text::hash_bytes;

/// Maximum number of cached lines.
const MAX_CACHED_LINES: usize = 4096;

/// The result of looking up a line in the cache.
pub(crate) enum CacheLookup {
    /// The line is not cached.
    Miss,
    /// The line differs from a cached one only in digits that do not affect its signs.
    SameExceptDigits(Rc<LineSigns>),
    /// The line differs from a cached one only in its timestamp or process id.
    SameExceptTime(Rc<LineSigns>),
}

/// A line without its digits, and the signs of all such lines (`None` if the digits matter).
type DigitlessEntry = (Box<[u8]>, Option<Rc<LineSigns>>);

/// The signs of earlier lines, keyed by a hash of the stripped line.
#[derive(Debug, Default)]
pub(crate) struct LineCache {
    without_digits: BTreeMap<u64, DigitlessEntry>,
    /// The lines whose digits matter, with only their timestamps stripped.
    without_times: BTreeMap<u64, (Box<[u8]>, Rc<LineSigns>)>,
    /// The line of the last lookup without its digits, and the hash of that.
    shape: Vec<u8>,
    hash: u64,
    /// A buffer for a line without its timestamps.
    timeless: Vec<u8>,
}

impl LineCache {
    /// Looks up a line. Also returns a hash that is equal for lines that differ only in digits.
    pub(crate) fn find(&mut self, line: &str) -> (u64, CacheLookup) {
        strip_digits(line, &mut self.shape);
        self.hash = hash_bytes(&self.shape);
        let known =
            match self.without_digits.get(&self.hash).filter(|(shape, _)| **shape == *self.shape) {
                None => CacheLookup::Miss,
                Some((_, Some(line_signs))) => CacheLookup::SameExceptDigits(Rc::clone(line_signs)),
                Some((_, None)) => {
                    strip_times(line, &mut self.timeless);
                    let known = self
                        .without_times
                        .get(&hash_bytes(&self.timeless))
                        .filter(|(shape, _)| **shape == *self.timeless);
                    known.map_or(CacheLookup::Miss, |(_, line_signs)| {
                        CacheLookup::SameExceptTime(Rc::clone(line_signs))
                    })
                }
            };
        (self.hash, known)
    }

    /// Caches the signs of the line that was looked up last. `varies` is whether other digits could
    /// produce other signs.
    pub(crate) fn keep(
        &mut self,
        line: &str,
        line_signs: LineSigns,
        varies: bool,
    ) -> Rc<LineSigns> {
        let line_signs = Rc::new(line_signs);
        if self.without_digits.len() >= MAX_CACHED_LINES {
            self.without_digits.clear();
        }
        let of_alike = (!varies).then(|| Rc::clone(&line_signs));
        self.without_digits.insert(self.hash, (self.shape.as_slice().into(), of_alike));
        if varies {
            strip_times(line, &mut self.timeless);
            if self.without_times.len() >= MAX_CACHED_LINES {
                self.without_times.clear();
            }
            self.without_times.insert(
                hash_bytes(&self.timeless),
                (self.timeless.as_slice().into(), Rc::clone(&line_signs)),
            );
        }
        line_signs
    }
}

/// Writes the line to `shape` without its digits. A digit directly after a letter is kept as part
/// of a name: `k3s`, `v2`, `x509`.
fn strip_digits(line: &str, shape: &mut Vec<u8>) {
    shape.resize(line.len() + size_of::<u64>(), 0);
    let (words, rest) = line.as_bytes().as_chunks::<8>();
    let last = rest.iter().rfold(0, |word: u64, byte| word << 8 | u64::from(*byte));
    let (mut length, mut before) = (0_usize, 0_u64);
    for word in words.iter().map(|word| u64::from_le_bytes(*word)).chain([last]) {
        let digits = bytes_between(word, b'0', b'9');
        let (kept, count) = if digits == 0 {
            (word, 8)
        } else {
            let lowercase_before = (word << 8 | before >> 56) | (ONES * 0x20);
            without_bytes(word, digits & !bytes_between(lowercase_before, b'a', b'z'))
        };
        if let Some(room) = shape.get_mut(length..).and_then(<[u8]>::first_chunk_mut::<8>) {
            *room = kept.to_le_bytes();
        }
        (length, before) = (length + count, word);
    }
    // The last word was padded.
    shape.truncate(length + rest.len() - size_of::<u64>());
}

const ONES: u64 = 0x0101_0101_0101_0101;

/// Marks, by its high bit, each byte of a word that lies in an inclusive range of ASCII.
#[inline]
fn bytes_between(word: u64, first: u8, last: u8) -> u64 {
    let reaches = |bound: u8| (word & (ONES * 0x7f)) + ONES * u64::from(0x80 - bound);
    reaches(first) & !reaches(last + 1) & !word & (ONES * 0x80)
}

/// Removes the marked bytes from a word, a run at a time. Also returns the number of bytes left.
#[inline]
fn without_bytes(mut word: u64, marks: u64) -> (u64, usize) {
    let (mut marked, mut bits) = ((marks >> 7) * 0xff, u64::BITS);
    while marked != 0 {
        let below = (marked - 1) & !marked;
        let run = (marked >> marked.trailing_zeros()).trailing_ones();
        word = (word & below) | (word.unbounded_shr(run) & !below);
        marked = marked.unbounded_shr(run) & !below;
        bits -= run;
    }
    (word, bits as usize / 8)
}

/// Writes the line to `shape` without its timestamps (`2026-08-28T09:36:01.5Z`, `Aug 28 09:36:01`,
/// `E0828 09:36:01`, `2026/08/28 09:36:01`) and process id (`etcd[812]:`).
fn strip_times(line: &str, shape: &mut Vec<u8>) {
    let is_of_time = |byte: &u8| {
        byte.is_ascii_digit()
            || matches!(byte, b':' | b'.' | b'-' | b'/' | b'+' | b'T' | b'Z' | b',')
    };
    let line = line.as_bytes();
    shape.clear();
    // The bytes before `done` have been handled. Both timestamps and process ids come with a colon.
    let mut done = 0;
    for colon in memchr::memchr_iter(b':', line) {
        let (Some(before), Some(behind)) = (line.get(done..colon), line.get(colon..)) else {
            continue;
        };
        if let Some(open) = before
            .strip_suffix(b"]")
            .and_then(|before| without_end(before, u8::is_ascii_digit).strip_suffix(b"["))
        {
            shape.extend(open.iter().chain(b"[]"));
            done = colon;
        } else if colon
            .checked_sub(2)
            .and_then(|from| line.get(from..from + 8))
            .is_some_and(is_time)
        {
            let figures = before.get(without_end(before, is_of_time).len()..).unwrap_or_default();
            let first = figures.iter().position(u8::is_ascii_digit).unwrap_or(figures.len());
            let before = before.get(..before.len() - figures.len() + first).unwrap_or_default();
            // Also strip a date that is separated from the time by a space.
            let is_of_day = |byte: &u8| byte.is_ascii_digit() || matches!(byte, b'-' | b'/');
            let undated =
                before.strip_suffix(b" ").map(|dated| (dated, without_end(dated, is_of_day)));
            let undated = undated
                .filter(|(dated, undated)| matches!(dated.len() - undated.len(), 1..=4 | 10));
            shape.extend_from_slice(undated.map_or(before, |(_, undated)| undated));
            done = colon + behind.iter().take_while(|byte| is_of_time(byte)).count();
        }
    }
    shape.extend_from_slice(line.get(done..).unwrap_or_default());
}

/// Trims the trailing bytes that match a predicate.
fn without_end(text: &[u8], is_of_end: impl Fn(&u8) -> bool) -> &[u8] {
    text.get(..text.iter().rposition(|byte| !is_of_end(byte)).map_or(0, |at| at + 1))
        .unwrap_or_default()
}

/// Whether `text` is a time of day: `09:36:01`.
fn is_time(text: &[u8]) -> bool {
    matches!(
        text,
        [b'0'..=b'9', b'0'..=b'9', b':', b'0'..=b'9', b'0'..=b'9', b':', b'0'..=b'9', b'0'..=b'9']
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shape(line: &str, of: fn(&str, &mut Vec<u8>)) -> String {
        let mut shape = Vec::new();
        of(line, &mut shape);
        String::from_utf8(shape).unwrap()
    }

    #[test]
    fn figures_are_left_out_and_names_stay() {
        let line = "Aug 28 09:36:01 k3s-1 etcd[812]: took 1.5s at 8e9e, x509";
        assert_eq!(shape(line, strip_digits), "Aug  :: k3s- etcd[]: took .s at e9e, x5");
    }

    #[test]
    fn digits_are_left_out_at_every_position_in_a_word() {
        for digits in 0..1 << 11 {
            let pick = |(at, c): (usize, char)| if (digits >> at) & 1 == 1 { '9' } else { c };
            let line: String = "a/:Z@{`z[Aµ".chars().enumerate().map(pick).collect();
            let pairs = line.chars().zip(" ".chars().chain(line.chars()));
            let kept = pairs.filter(|(c, before)| *c != '9' || before.is_ascii_alphabetic());
            assert_eq!(shape(&line, strip_digits), kept.map(|(c, _)| c).collect::<String>());
        }
    }

    #[test]
    fn times_are_left_out_in_all_their_forms_and_other_figures_stay() {
        for (line, left) in [
            ("Aug 28 09:36:01 db-1 etcd[812]: port 2379", "Aug  db-1 etcd[]: port 2379"),
            (
                "{\"ts\":\"2026-08-28T09:36:01.5Z\",\"took\":\"1.5s\"}",
                "{\"ts\":\"\",\"took\":\"1.5s\"}",
            ),
            ("E0828 09:36:01.2   22 x.go:7] 10.0.0.1:2379", "E   22 x.go:7] 10.0.0.1:2379"),
            ("2026/08/28 09:36:01 etcd: [5]", " etcd: [5]"),
        ] {
            assert_eq!(shape(line, strip_times), left, "{line}");
        }
    }
}
