//! Parses zap records that have the same message and keys as an earlier one, so that only the
//! values are new.

use std::borrow::Cow;

use super::{
    date::Dates,
    meaning::{Meaning, Record},
    other_digits::DigitPattern,
    quotes::quote_or_escape,
};
use crate::{
    catalog::messages::compare::{is_equal, strip_prefix},
    line::digits::leading_digits,
};

/// The number of cached record kinds. Kinds with the same hash replace each other.
const CACHE_SLOTS: usize = 1024;

/// Maximum number of keys in a cached record.
const MAX_KEYS: usize = 64;

/// A cache of record kinds.
#[derive(Debug, Default)]
pub(super) struct Records {
    places: Vec<Option<Box<Kind>>>,
    /// The slot last used for each hash of the caller. Most callers log only one message.
    guesses: Vec<usize>,
    /// The positions of the values in the current line.
    values: Vec<Value>,
}

/// The byte range of a value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Value {
    pub from: usize,
    pub to: usize,
    /// Whether the value contains no escapes.
    pub is_plain: bool,
}

/// A kind of record. Its records differ only in date and values.
#[derive(Debug)]
pub(super) struct Kind {
    level_word: Box<[u8]>,
    /// The text from the date to the end of the message: logger, caller, message. A trace's number
    /// is omitted.
    head: Box<[u8]>,
    /// The offset of the omitted trace number in `head`.
    pub number: Option<usize>,
    /// `,"key":` of each field.
    pub keys: Vec<Box<[u8]>>,
    /// The fields of an earlier record, to match those that differ only in digits, as between two
    /// starts. `alike` has the positions of their values.
    other_digits: DigitPattern,
    alike: Vec<Value>,
    /// `None` if such records must be parsed in full.
    meaning: Option<Meaning>,
}

impl Records {
    /// Parses the text after `{"level":"`. Returns the offset and length of the date, and the
    /// record; `None` if it must be parsed in full.
    pub(super) fn record<'r>(
        &'r mut self,
        opened: &str,
        dates: &mut Dates,
    ) -> Option<((usize, usize), Record<'r>)> {
        let opened = opened.as_bytes();
        let level = memchr::memchr(b'"', opened.get(..MAX_LEVEL_LEN).unwrap_or(opened))?;
        let from_date = opened.get(level..)?.strip_prefix(b"\",\"ts\":\"")?;
        let date_from = opened.len() - from_date.len();
        let date = dates.match_len(from_date)?;
        let after_date = from_date.get(date..)?.strip_prefix(b"\",")?;
        let head_from = opened.len() - after_date.len();
        let level_word = opened.get(..level)?;
        if self.places.is_empty() {
            self.places.resize_with(CACHE_SLOTS, || None);
            self.guesses.resize(GUESSES, 0);
        }
        let guess = self.guesses.get_mut(guess_of(after_date)?)?;
        let guessed = self.places.get_mut(*guess)?.as_mut();
        let is_guessed = guessed
            .is_some_and(|kind| kind.matches(level_word, opened, head_from, &mut self.values));
        if !is_guessed {
            let head = Head::parse(after_date)?;
            *guess = head.slot(level_word);
            let slot = self.places.get_mut(*guess)?;
            if !slot
                .as_mut()
                .is_some_and(|kind| kind.matches(level_word, opened, head_from, &mut self.values))
            {
                let fields_from = head_from + head.length;
                *slot = Kind::from_record(level_word, &head, opened, fields_from).map(Box::new);
                if !slot.as_mut()?.values(opened, fields_from, &mut self.values) {
                    return None;
                }
            }
        }
        let kind = self.places.get(*guess)?.as_ref()?;
        let meaning = kind.meaning.as_ref()?;
        let record = Record {
            kind,
            meaning,
            values: &self.values,
            level: meaning.level,
            is_bad: meaning.is_bad,
        };
        Some(((date_from, date), record))
    }
}

/// The size of the guess table: several times the number of callers in a log.
const GUESSES: usize = 256;

/// Hashes the end of a record's caller (`"caller":"etcdserver/util.go:170"`) to an index into the
/// guess table.
fn guess_of(behind: &[u8]) -> Option<usize> {
    const CALLER: usize = 16;
    let place = behind.get(CALLER..)?.first_chunk::<16>()?;
    let number = u128::from_le_bytes(*place);
    let (low, high) = (number & u128::from(u64::MAX), number >> 64);
    // Collisions are harmless.
    let mixed = (low ^ high.rotate_left(17)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 24;
    Some(usize::try_from(mixed % GUESSES as u128).unwrap_or_default())
}

/// Fits `critical` and its closing quote.
const MAX_LEVEL_LEN: usize = 10;

/// The logger, caller and message of a record. For etcd's traces, the two parts are the text before
/// and after the trace number.
struct Head<'a> {
    parts: [&'a [u8]; 2],
    length: usize,
}

/// The start of a trace message; a number follows (since 3.4).
const TRACE: &[u8] = b"trace[";

impl<'a> Head<'a> {
    /// Parses the text after the date. Returns `None` if it has other keys or an escape.
    fn parse(text: &'a [u8]) -> Option<Self> {
        let mut at = 0;
        loop {
            let rest = text.get(at..)?;
            let key = [&b"\"msg\":\""[..], b"\"caller\":\"", b"\"logger\":\""]
                .into_iter()
                .find(|key| rest.starts_with(key))?;
            let value = rest.get(key.len()..)?;
            let end = quote_or_escape(value).filter(|end| value.get(*end) == Some(&b'"'))?;
            if key.starts_with(b"\"msg") {
                let length = at + key.len() + end + 1;
                let trace = value.strip_prefix(TRACE).map_or(0, leading_digits);
                let number = at + key.len() + TRACE.len();
                let cut = if trace > 0 { (number, number + trace) } else { (length, length) };
                return Some(Self {
                    parts: [text.get(..cut.0)?, text.get(cut.1..length)?],
                    length,
                });
            }
            at += key.len() + end + 1;
            text.get(at..)?.strip_prefix(b",")?;
            at += 1;
        }
    }

    /// Returns the cache slot for records with this head.
    fn slot(&self, level: &[u8]) -> usize {
        // An FNV-style hash, eight bytes at a time: the table is small, and a collision costs only
        // time.
        let mut hash = 0xcbf2_9ce4_8422_2325_u64 ^ level.first().copied().map_or(0, u64::from);
        for part in self.parts {
            let (whole, rest) = part.as_chunks::<8>();
            for chunk in whole {
                hash = (hash ^ u64::from_le_bytes(*chunk))
                    .wrapping_mul(0x9e37_79b9_7f4a_7c15)
                    .rotate_left(23);
            }
            for byte in rest {
                hash = (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
            }
        }
        usize::try_from((hash ^ (hash >> 32)) % CACHE_SLOTS as u64).unwrap_or_default()
    }
}

impl Kind {
    fn from_record(level_word: &[u8], head: &Head<'_>, opened: &[u8], from: usize) -> Option<Self> {
        let mut keys: Vec<Box<[u8]>> = Vec::new();
        let mut at = from;
        loop {
            let rest = opened.get(at..)?;
            if rest == b"}" {
                break;
            }
            let name = rest.strip_prefix(b",\"")?;
            let end = memchr::memchr2(b'"', b'\\', name)
                .filter(|end| name.get(*end..*end + 2) == Some(b"\":"))?;
            let key = rest.get(..end + 4)?;
            at += key.len() + value_end(rest.get(key.len()..)?)?.0;
            keys.push(key.into());
            if keys.len() > MAX_KEYS {
                return None;
            }
        }
        let is_trace = head.parts.iter().map(|part| part.len()).sum::<usize>() < head.length;
        let number = head.parts.first().map(|part| part.len()).filter(|_| is_trace);
        let head = head.parts.concat();
        let meaning = Meaning::of(level_word, &head, &keys);
        Some(Self {
            level_word: level_word.into(),
            head: head.into(),
            number,
            keys,
            other_digits: DigitPattern::default(),
            alike: Vec::new(),
            meaning,
        })
    }

    /// Whether a record is of this kind. If so, fills `values` with the positions of its values.
    fn matches(
        &mut self,
        level_word: &[u8],
        opened: &[u8],
        head_from: usize,
        values: &mut Vec<Value>,
    ) -> bool {
        let length = opened.get(head_from..).and_then(|text| self.head_in(text));
        is_equal(&self.level_word, level_word)
            && length.is_some_and(|length| self.values(opened, head_from + length, values))
    }

    /// Returns the length of this kind's head, if the text begins with it.
    fn head_in(&self, text: &[u8]) -> Option<usize> {
        let Some(number) = self.number else {
            return strip_prefix(text, &self.head).map(|_| self.head.len());
        };
        let (first, second) = self.head.split_at_checked(number)?;
        let rest = strip_prefix(text, first)?;
        let digits = leading_digits(rest);
        let is_match = digits > 0 && strip_prefix(rest.get(digits..)?, second).is_some();
        is_match.then_some(self.head.len() + digits)
    }

    /// Fills `values` with the positions of the values. Returns false if the keys differ.
    fn values(&mut self, opened: &[u8], from: usize, values: &mut Vec<Value>) -> bool {
        /// Fits the settings that etcd logs at each start.
        const MAX_FIELDS_LEN: usize = 4096;
        values.clear();
        let Some(fields) = opened.get(from..) else { return false };
        if self.other_digits.match_len(fields) == Some(fields.len()) {
            values.extend(self.alike.iter().map(|value| Value {
                from: from + value.from,
                to: from + value.to,
                ..*value
            }));
            return true;
        }
        let mut rest = fields;
        for key in &self.keys {
            let Some(value) = strip_prefix(rest, key) else { return false };
            let Some((length, is_plain)) = value_end(value) else { return false };
            let at = opened.len() - value.len();
            values.push(Value { from: at, to: at + length, is_plain });
            rest = value.get(length..).unwrap_or_default();
        }
        if rest == b"}" && self.other_digits.miss() && fields.len() < MAX_FIELDS_LEN {
            let within = values.iter().map(|value| Value {
                from: value.from - from,
                to: value.to - from,
                ..*value
            });
            self.alike = within.collect();
            self.other_digits.remember(fields, self.alike.iter().map(|value| value.from..value.to));
        }
        rest == b"}"
    }
}

pub(super) fn name_of(key: &[u8]) -> &[u8] {
    key.strip_prefix(b",\"").and_then(|key| key.strip_suffix(b"\":")).unwrap_or(key)
}

impl Value {
    pub(super) fn raw<'a>(&self, opened: &'a str) -> Option<&'a str> {
        opened.get(self.from..self.to)
    }

    /// Returns a string unquoted and unescaped, and any other value verbatim.
    pub(super) fn text<'a>(&self, opened: &'a str) -> Option<Cow<'a, str>> {
        let value = self.raw(opened)?;
        if !self.is_plain
            && let Ok(text) = serde_json::from_str::<String>(value)
        {
            return Some(Cow::Owned(text));
        }
        Some(Cow::Borrowed(bare(value)))
    }
}

/// A value without its quotes.
pub(super) fn bare(value: &str) -> &str {
    value.strip_prefix('"').and_then(|inner| inner.strip_suffix('"')).unwrap_or(value)
}

/// Returns the length of the leading value and whether it has no escapes. Returns `None` for
/// objects, which are parsed in full, and for truncated values.
#[inline]
pub(super) fn value_end(text: &[u8]) -> Option<(usize, bool)> {
    match text.first()? {
        b'"' => string_end(text),
        b'[' => {
            let mut at = 1;
            loop {
                match text.get(at)? {
                    b'"' => at += string_end(text.get(at..)?)?.0,
                    b']' => return Some((at + 1, true)),
                    b'[' | b'{' => return None,
                    _ => at += 1,
                }
            }
        }
        // A number or a word like `true`. etcd never writes spaces here.
        b'-' | b'0'..=b'9' | b'a'..=b'z' => {
            Some((text.iter().position(|b| matches!(b, b',' | b'}'))?, true))
        }
        _ => None,
    }
}

/// Returns the offset after the closing quote of the leading string, and whether it has no escapes.
#[inline]
fn string_end(text: &[u8]) -> Option<(usize, bool)> {
    let (mut at, mut is_plain) = (1, true);
    loop {
        at += quote_or_escape(text.get(at..)?)?;
        if text.get(at) == Some(&b'"') {
            return Some((at + 1, is_plain));
        }
        (at, is_plain) = (at + 2, false);
    }
}
