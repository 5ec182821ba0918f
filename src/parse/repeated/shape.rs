//! Shapes: patterns of constant text and placeholders for lines that differ only in date and
//! values.
//!
//! A shape is learned from a line that was matched by its header and its wording or keys. Later
//! lines of that kind are matched against the shape in a single pass.

use std::{cell::Cell, ops::Range, rc::Rc};

use super::{
    super::{
        duration::leading_duration,
        logbook::{Amounts, NamedValues, RepeatedLine},
    },
    docker,
    literal::{CHUNK, Literal},
    other_digits::DigitPattern,
    quotes::{quote_or_escape, text_before},
    record::value_end,
    samples::KindIndex,
    shape_hash::{BUCKETS, HashKey},
    sighting_cache::SightingSlot,
};
use crate::{
    catalog::messages::{Fit, SameWording},
    line::digits::{leading_digits, leading_number},
};

/// Maximum number of attempts to learn a shape per bucket.
const MAX_ATTEMPTS_PER_BUCKET: usize = 16;

/// Maximum number of varying parts in a shape.
const MAX_SPANS: usize = 64;

/// Maximum size of all shapes of a text, excluding spare capacity. Beyond it, new kinds of lines
/// take the slower path.
const MAX_SHAPE_BYTES: usize = 12 << 20;

/// Maximum number of lines that the shapes of a text cache, and maximum bytes of each.
const MAX_CACHED_LINES_AND_BYTES: (usize, usize) = (2048, 512);

/// The kind of value between the constant parts of a shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Placeholder {
    /// Digits.
    Digits,
    /// Hex digits after `0x`.
    Hex,
    /// The duration to record.
    Took,
    /// The number of keys in a response.
    Keys,
    /// The size of a response in bytes.
    Bytes,
    /// The content of a JSON string.
    Quoted,
    /// Any other JSON value.
    Value,
    /// The content of a JSON string inside Docker's string.
    QuotedInDocker,
    /// Any other JSON value inside Docker's string.
    ValueInDocker,
    /// Any text without brackets, up to the next constant part. Holds the number of bytes of that
    /// part to search for.
    Text(usize),
    /// Like `Text`, without spaces.
    Word(usize),
    /// Like `Text`, inside Docker's string.
    TextInDocker,
    /// Like `Word`, inside Docker's string.
    WordInDocker,
}

/// A part of a line that may differ.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub from: usize,
    pub to: usize,
    pub placeholder: Placeholder,
    /// The named value that this part holds, if any.
    pub named: Option<Naming>,
}

/// A named value that differs from line to line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Naming {
    /// The remote address.
    Remote,
    /// The error, which contains the source port.
    Error,
}

impl Span {
    pub(super) fn new(from: usize, to: usize, hole: Placeholder) -> Self {
        Self { from, to, placeholder: hole, named: None }
    }
}

/// The meaning of the lines of a shape.
#[derive(Debug)]
pub(super) struct ShapeMeaning {
    /// The properties of each line.
    pub line: RepeatedLine,
    pub message: ShapeMessage,
    /// The named values shared by all such lines; `None` if the sighting records none.
    pub names: Option<Vec<(&'static str, Box<str>)>>,
    /// Whether the heuristics scan every such line, as they do fully parsed lines.
    pub is_always_scanned: bool,
}

impl ShapeMeaning {
    /// Creates a meaning whose named values are not known yet.
    pub(super) fn new(again: RepeatedLine, says: ShapeMessage) -> Self {
        Self { line: again, message: says, names: None, is_always_scanned: false }
    }
}

/// The message in the lines of a shape.
#[derive(Clone, Copy, Debug)]
pub(super) enum ShapeMessage {
    /// No known message.
    Nothing,
    /// No known message, but each line may report an event around etcd.
    PossibleEvent,
    /// A message that only updates this sighting.
    Counts(SightingSlot),
    /// A wording that is matched again in each line. Holds its distance in bytes from the date and
    /// from the end of the line.
    Words(SameWording, usize, usize),
}

/// A shape. The fields needed for every line come first, because hundreds of shapes do not fit in
/// the CPU's nearest cache.
#[derive(Debug)]
#[repr(C)]
pub(super) struct Shape {
    /// The text from the record's date to the first placeholder.
    first: Literal,
    /// The text before the record's date.
    begin: Literal,
    /// A cached line, for the common case that only digits differ.
    other_digits: DigitPattern,
    /// The sample slot that keeps the last line for the heuristics.
    pub kind: Option<KindIndex>,
    /// The position of its last line in the sequence of recent shapes.
    pub last_index: Option<usize>,
    pub meaning: ShapeMeaning,
    /// The placeholders, each with the constant text after it.
    steps: Box<[Step]>,
    /// The ranges of the address and the error in the cached line; `None` until a line is cached.
    named: Option<Box<[Option<ByteRange>; 2]>>,
    /// The positions of the wording's placeholders in the cached line, once known.
    pub fit: Option<Box<Fit<'static>>>,
}

/// A byte range.
type ByteRange = (usize, usize);

/// Identifies a shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ShapeId {
    /// The ID of its header.
    pub header: usize,
    /// Its index among that header's shapes.
    pub shape: usize,
}

#[derive(Debug)]
struct Step {
    placeholder: Placeholder,
    named: Option<Naming>,
    /// The constant text after the placeholder.
    words: Literal,
    /// The prefix of that text to search for, if the placeholder is free text.
    sought: Box<[u8]>,
}

/// The result of matching a line against a shape.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Found {
    /// The offset at which the match ends.
    pub end: usize,
    /// Whether all positions are the same as in the shape's cached line.
    pub is_alike: bool,
    pub amounts: Amounts,
    /// The range of the remote address.
    pub remote: Option<ByteRange>,
    /// The range of the error.
    pub error: Option<ByteRange>,
}

impl Shape {
    /// Builds the shape of a record that extends to the end of its line. `date` is the range of its
    /// date, `spans` are the varying parts after it in order, and `is_wrapped` means that such
    /// records are inside Docker's string.
    pub(super) fn new(
        record: &str,
        date: (usize, usize),
        spans: &[Span],
        shape_meaning: ShapeMeaning,
        is_wrapped: bool,
    ) -> Option<Self> {
        if spans.len() > MAX_SPANS {
            return None;
        }
        let words = |from: usize, to: usize| {
            let words = record.as_bytes().get(from..to)?;
            Some(if is_wrapped {
                Literal::new(&docker::escaped(words)?)
            } else {
                Literal::new(words)
            })
        };
        let ends = spans.iter().skip(1).map(|span| span.from).chain([record.len()]);
        let steps =
            spans.iter().zip(ends).map(|(Span { to, placeholder: hole, named, .. }, end)| {
                let length = if let Placeholder::Text(length) | Placeholder::Word(length) = hole {
                    *length
                } else {
                    0
                };
                let sought = record.as_bytes().get(*to..to + length)?;
                let sought =
                    if is_wrapped { docker::escaped(sought)?.into() } else { sought.into() };
                let hole = match hole {
                    hole if !is_wrapped => *hole,
                    Placeholder::Quoted => Placeholder::QuotedInDocker,
                    Placeholder::Value => Placeholder::ValueInDocker,
                    Placeholder::Text(_) => Placeholder::TextInDocker,
                    Placeholder::Word(_) => Placeholder::WordInDocker,
                    hole => *hole,
                };
                Some(Step { placeholder: hole, named: *named, words: words(*to, end)?, sought })
            });
        Some(Self {
            begin: words(0, date.0)?,
            first: words(date.1, spans.first().map_or(record.len(), |span| span.from))?,
            steps: steps.collect::<Option<_>>()?,
            other_digits: DigitPattern::default(),
            named: None,
            fit: None,
            meaning: shape_meaning,
            kind: None,
            last_index: None,
        })
    }

    /// Returns the shape's named values, with the address and error of the current line.
    pub(super) fn named<'n>(
        &'n self,
        remote: Option<&'n str>,
        error: Option<&'n str>,
    ) -> Option<NamedValues<'n>> {
        let names = self.meaning.names.as_ref()?.iter().map(|(name, text)| (*name, &**text));
        Some(NamedValues::from_captures(
            names
                .chain(remote.map(|remote| ("remote", remote)))
                .chain(error.map(|error| ("error", error))),
        ))
    }

    /// Whether the text from the date to the end of the line has this shape. If so, fills `found`.
    fn matches(&mut self, text: &[u8], found: &mut Found, remembered: &mut usize) -> bool {
        // Literals cannot be matched at the very end of the buffer.
        if let Some(length) =
            self.other_digits.match_len(text).filter(|length| text.len() >= length + CHUNK)
        {
            let [remote, error] = self
                .named
                .as_deref()
                .filter(|_| self.meaning.names.is_some())
                .copied()
                .unwrap_or_default();
            *found = Found {
                end: length - 1,
                is_alike: true,
                amounts: Amounts::default(),
                remote,
                error,
            };
            return true;
        }
        // In Docker's string the newline is escaped.
        let is_met = self.match_steps(text, found, |_, _| {}).is_some()
            && matches!(text.get(found.end), Some(b'\n' | b'\\'));
        // Lines with amounts are not cached, because these must be parsed each time.
        if is_met
            && self.other_digits.miss()
            && found.end < MAX_CACHED_LINES_AND_BYTES.1
            && found.amounts == Amounts::default()
        {
            self.remember(text, found, remembered);
        }
        is_met
    }

    /// Caches a line of this shape, replacing the previous one or counting towards the limit.
    #[cold]
    fn remember(&mut self, text: &[u8], found: &mut Found, remembered: &mut usize) {
        if self.named.is_none() && *remembered >= MAX_CACHED_LINES_AND_BYTES.0 {
            return;
        }
        *remembered += usize::from(self.named.is_none());
        let mut parts = Vec::new();
        self.match_steps(text, found, |step, part| {
            // Other digits could match the searched text or form a different escape.
            let has_escape = text
                .get(part.clone())
                .is_some_and(|part| part.windows(2).any(|pair| pair == b"\\u"));
            parts.extend(
                (!has_escape && !step.sought.iter().any(u8::is_ascii_digit)).then_some(part),
            );
        });
        self.other_digits.remember(text.get(..=found.end).unwrap_or_default(), parts.into_iter());
        found.is_alike = true;
        (self.named, self.fit) = (Some(Box::new([found.remote, found.error])), None);
    }

    /// Matches the start of a text against the shape, and calls `each` with the range of every
    /// placeholder.
    #[inline]
    fn match_steps(
        &self,
        text: &[u8],
        found: &mut Found,
        mut each: impl FnMut(&Step, Range<usize>),
    ) -> Option<()> {
        let mut rest = self.first.strip_from(text)?;
        *found = Found::default();
        for step in &self.steps {
            let length = match step.placeholder {
                Placeholder::Digits => Some(leading_digits(rest)).filter(|length| *length > 0)?,
                Placeholder::Hex => rest.iter().take_while(|byte| byte.is_ascii_hexdigit()).count(),
                Placeholder::Quoted => string_end(rest, step.named.is_some())?,
                Placeholder::Value => value_end(rest)?.0,
                Placeholder::QuotedInDocker => docker::string_end(rest, step.named.is_some())?,
                Placeholder::ValueInDocker => docker::value_end(rest)?,
                Placeholder::Text(_) => text_before(rest, &step.sought, b' ')?,
                Placeholder::Word(_) => text_before(rest, &step.sought, b' ' + 1)?,
                Placeholder::TextInDocker => docker::text_before(rest, &step.sought, b' ')?,
                Placeholder::WordInDocker => docker::text_before(rest, &step.sought, b' ' + 1)?,
                Placeholder::Took => {
                    let (took, length) = leading_duration(rest)?;
                    found.amounts.took = Some(took);
                    length
                }
                Placeholder::Keys | Placeholder::Bytes => {
                    let (number, length) =
                        leading_number(rest).filter(|(_, length)| *length > 0)?;
                    let amounts = &mut found.amounts;
                    *(if step.placeholder == Placeholder::Keys {
                        &mut amounts.keys
                    } else {
                        &mut amounts.bytes
                    }) = Some(number);
                    length
                }
            };
            let from = text.len() - rest.len();
            each(step, from..from + length);
            if let Some(naming) = step.named {
                let place =
                    if naming == Naming::Remote { &mut found.remote } else { &mut found.error };
                *place = Some((from, from + length));
            }
            rest = step.words.strip_from(rest.get(length..)?)?;
        }
        found.end = text.len() - rest.len();
        Some(())
    }
}

/// Returns the offset of the closing quote of an open string. With `is_plain`, for values that are
/// recorded, any escape fails.
#[inline]
fn string_end(text: &[u8], is_plain: bool) -> Option<usize> {
    let mut at = 0;
    loop {
        at += quote_or_escape(text.get(at..)?)?;
        if text.get(at) == Some(&b'"') {
            return Some(at);
        }
        if is_plain {
            return None;
        }
        at += 2;
    }
}

/// The shapes of lines with one header.
#[derive(Debug)]
pub(super) struct Shapes {
    all: Vec<Shape>,
    buckets: Vec<Bucket>,
    hash_key: HashKey,
    /// The size of these shapes; `all_bytes` is the total for all headers.
    bytes: usize,
    all_bytes: Rc<Cell<usize>>,
}

impl Drop for Shapes {
    fn drop(&mut self) {
        self.all_bytes.set(self.all_bytes.get() - self.bytes);
    }
}

/// The shapes whose records have the same hash.
#[derive(Debug, Default)]
struct Bucket {
    /// The indices of the shapes, and how many are in use.
    shapes: ([u16; MAX_ATTEMPTS_PER_BUCKET], u8),
    /// The number of attempts to learn a shape. Some records yield none that others share.
    tried: u8,
}

impl Shapes {
    /// Creates an empty set.
    pub(super) fn new(key: HashKey, all_bytes: &Rc<Cell<usize>>) -> Self {
        Self {
            all: Vec::new(),
            buckets: Vec::new(),
            hash_key: key,
            bytes: 0,
            all_bytes: Rc::clone(all_bytes),
        }
    }

    /// Returns the number of shapes.
    pub(super) fn count(&self) -> usize {
        self.all.len()
    }

    /// Returns a shape by its index.
    pub(super) fn at(&mut self, at: usize) -> Option<&mut Shape> {
        self.all.get_mut(at)
    }

    /// Returns the index of the record's shape, trying `expected` first. Fills `found` with offsets
    /// from the end of `date`. `remembered` counts the lines that shapes cache.
    #[inline(always)]
    pub(super) fn find(
        &mut self,
        record: &[u8],
        date: (usize, usize),
        expected: Option<usize>,
        found: &mut Found,
        remembered: &mut usize,
    ) -> Option<usize> {
        let text = record.get(date.1..)?;
        // If the date is at the same offset, the text before it has the same length.
        let mut is_match = |at: usize| {
            let shape = self.all.get_mut(at).filter(|shape| {
                shape.first.may_begin(text) && shape.begin.strip_from(record).is_some()
            });
            shape.is_some_and(|shape| shape.matches(text, found, remembered))
        };
        if expected.is_some_and(&mut is_match) {
            return expected;
        }
        let (alike, count) = &self.buckets.get(self.hash_key.bucket(text)?)?.shapes;
        alike
            .iter()
            .take((*count).into())
            .map(|at| usize::from(*at))
            .find(|at| Some(*at) != expected && is_match(*at))
    }

    /// Reserves a bucket for one more shape, if the limits allow. `text` is the record after its
    /// date.
    pub(super) fn reserve_bucket(&mut self, text: &[u8]) -> Option<ReservedBucket> {
        self.buckets.resize_with(BUCKETS, Bucket::default);
        let at = self.hash_key.bucket(text).filter(|_| self.all_bytes.get() < MAX_SHAPE_BYTES)?;
        let place = self
            .buckets
            .get_mut(at)
            .filter(|place| usize::from(place.tried) < MAX_ATTEMPTS_PER_BUCKET)?;
        place.tried += 1;
        Some(ReservedBucket(at))
    }

    /// Stores the shape of a record of `length` bytes.
    pub(super) fn learn(
        &mut self,
        ReservedBucket(at): ReservedBucket,
        shape: Shape,
        length: usize,
    ) {
        if let Some(Bucket { shapes: (alike, count), .. }) = self.buckets.get_mut(at)
            && let (Some(place), Ok(at)) =
                (alike.get_mut(usize::from(*count)), self.all.len().try_into())
        {
            (*place, *count) = (at, *count + 1);
            let bytes = size_of::<Shape>() + size_of_val(&*shape.steps) + length;
            self.bytes += bytes;
            self.all_bytes.set(self.all_bytes.get() + bytes);
            self.all.push(shape);
        }
    }
}

/// The index of a bucket reserved for a new shape.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReservedBucket(usize);
