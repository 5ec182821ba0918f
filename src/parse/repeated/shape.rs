//! Shapes: patterns of constant text and placeholders for lines that differ only in date and values.
//!
//! A shape is learned from a line that was matched by its header and its wording or keys. Later lines of that kind are matched against the shape in a single pass.

use std::{cell::Cell, ops::Range, rc::Rc};

use super::{
    super::{
        duration::leading_duration,
        logbook::{Again, Amounts, Named},
    },
    docker,
    other_digits::OtherDigits,
    places::Seat,
    quotes::{quote_or_escape, text_before},
    record::value_end,
    samples::KindAt,
    telling::{PLACES, Telling},
    words::{CHUNK, Words},
};
use crate::{
    catalog::messages::{Fit, SameWording},
    line::digits::{leading_digits, leading_number},
};

/// Maximum number of attempts to learn a shape per bucket.
const MOST_TRIED: usize = 16;

/// Maximum number of varying parts in a shape.
const MOST_SPANS: usize = 64;

/// Maximum size of all shapes of a text, excluding spare capacity. Beyond it, new kinds of lines take the slower path.
const MOST_BYTES: usize = 12 << 20;

/// Maximum number of lines that the shapes of a text cache, and maximum bytes of each.
const MOST_ALIKE: (usize, usize) = (2048, 512);

/// The kind of value between the constant parts of a shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hole {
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
    QuotedTwice,
    /// Any other JSON value inside Docker's string.
    ValueTwice,
    /// Any text without brackets, up to the next constant part. Holds the number of bytes of that part to search for.
    Text(usize),
    /// Like `Text`, without spaces.
    Word(usize),
    /// Like `Text`, inside Docker's string.
    TextTwice,
    /// Like `Word`, inside Docker's string.
    WordTwice,
}

/// A part of a line that may differ.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub from: usize,
    pub to: usize,
    pub hole: Hole,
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
    pub(super) fn new(from: usize, to: usize, hole: Hole) -> Self {
        Self { from, to, hole, named: None }
    }
}

/// The meaning of the lines of a shape.
#[derive(Debug)]
pub(super) struct Tells {
    /// The properties of each line.
    pub again: Again,
    pub says: ShapeSays,
    /// The named values shared by all such lines; `None` if the sighting records none.
    pub names: Option<Vec<(&'static str, Box<str>)>>,
    /// Whether the heuristics scan every such line, as they do fully parsed lines.
    pub is_aloud: bool,
}

impl Tells {
    /// Creates a meaning whose named values are not known yet.
    pub(super) fn new(again: Again, says: ShapeSays) -> Self {
        Self { again, says, names: None, is_aloud: false }
    }
}

/// The message in the lines of a shape.
#[derive(Clone, Copy, Debug)]
pub(super) enum ShapeSays {
    /// No known message.
    Nothing,
    /// A message that only updates this sighting.
    Counts(Seat),
    /// A wording that is matched again in each line. Holds its distance in bytes from the date and from the end of the line.
    Words(SameWording, usize, usize),
}

/// A shape. The fields needed for every line come first, because hundreds of shapes do not fit in the CPU's nearest cache.
#[derive(Debug)]
#[repr(C)]
pub(super) struct Shape {
    /// The text from the record's date to the first placeholder.
    first: Words,
    /// The text before the record's date.
    begin: Words,
    /// A cached line, for the common case that only digits differ.
    other_digits: OtherDigits,
    /// The sample slot that keeps the last line for the heuristics.
    pub kind: Option<KindAt>,
    /// The position of its last line in the sequence of recent shapes.
    pub last_index: Option<usize>,
    pub tells: Tells,
    /// The placeholders, each with the constant text after it.
    steps: Box<[Step]>,
    /// The ranges of the address and the error in the cached line; `None` until a line is cached.
    named: Option<Box<[Option<Place>; 2]>>,
    /// The positions of the wording's placeholders in the cached line, once known.
    pub fit: Option<Box<Fit<'static>>>,
}

/// A byte range.
type Place = (usize, usize);

/// Identifies a shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ShapeAt {
    /// The ID of its header.
    pub header: usize,
    /// Its index among that header's shapes.
    pub shape: usize,
}

#[derive(Debug)]
struct Step {
    hole: Hole,
    named: Option<Naming>,
    /// The constant text after the placeholder.
    words: Words,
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
    pub remote: Option<Place>,
    /// The range of the error.
    pub error: Option<Place>,
}

impl Shape {
    /// Builds the shape of a record that extends to the end of its line. `date` is the range of its date, `spans` are the varying parts after it in order, and `is_wrapped` means that such records are inside Docker's string.
    pub(super) fn of(record: &str, date: (usize, usize), spans: &[Span], tells: Tells, is_wrapped: bool) -> Option<Self> {
        if spans.len() > MOST_SPANS {
            return None;
        }
        let words = |from: usize, to: usize| {
            let words = record.as_bytes().get(from..to)?;
            Some(if is_wrapped { Words::new(&docker::escaped(words)?) } else { Words::new(words) })
        };
        let ends = spans.iter().skip(1).map(|span| span.from).chain([record.len()]);
        let steps = spans.iter().zip(ends).map(|(Span { to, hole, named, .. }, end)| {
            let length = if let Hole::Text(length) | Hole::Word(length) = hole { *length } else { 0 };
            let sought = record.as_bytes().get(*to..to + length)?;
            let sought = if is_wrapped { docker::escaped(sought)?.into() } else { sought.into() };
            let hole = match hole {
                hole if !is_wrapped => *hole,
                Hole::Quoted => Hole::QuotedTwice,
                Hole::Value => Hole::ValueTwice,
                Hole::Text(_) => Hole::TextTwice,
                Hole::Word(_) => Hole::WordTwice,
                hole => *hole,
            };
            Some(Step { hole, named: *named, words: words(*to, end)?, sought })
        });
        Some(Self {
            begin: words(0, date.0)?,
            first: words(date.1, spans.first().map_or(record.len(), |span| span.from))?,
            steps: steps.collect::<Option<_>>()?,
            other_digits: OtherDigits::default(),
            named: None,
            fit: None,
            tells,
            kind: None,
            last_index: None,
        })
    }

    /// Returns the shape's named values, with the address and error of the current line.
    pub(super) fn named<'n>(&'n self, remote: Option<&'n str>, error: Option<&'n str>) -> Option<Named<'n>> {
        let names = self.tells.names.as_ref()?.iter().map(|(name, text)| (*name, &**text));
        Some(Named::of(names.chain(remote.map(|remote| ("remote", remote))).chain(error.map(|error| ("error", error)))))
    }

    /// Whether the text from the date to the end of the line has this shape. If so, fills `found`.
    fn is_of(&mut self, text: &[u8], found: &mut Found, remembered: &mut usize) -> bool {
        // Literals cannot be matched at the very end of the buffer.
        if let Some(length) = self.other_digits.begins(text).filter(|length| text.len() >= length + CHUNK) {
            let [remote, error] = self.named.as_deref().filter(|_| self.tells.names.is_some()).copied().unwrap_or_default();
            *found = Found { end: length - 1, is_alike: true, amounts: Amounts::default(), remote, error };
            return true;
        }
        // In Docker's string the newline is escaped.
        let is_met = self.meet(text, found, |_, _| {}).is_some() && matches!(text.get(found.end), Some(b'\n' | b'\\'));
        // Lines with amounts are not cached, because these must be parsed each time.
        if is_met && self.other_digits.miss() && found.end < MOST_ALIKE.1 && found.amounts == Amounts::default() {
            self.remember(text, found, remembered);
        }
        is_met
    }

    /// Caches a line of this shape, replacing the previous one or counting towards the limit.
    #[cold]
    fn remember(&mut self, text: &[u8], found: &mut Found, remembered: &mut usize) {
        if self.named.is_none() && *remembered >= MOST_ALIKE.0 {
            return;
        }
        *remembered += usize::from(self.named.is_none());
        let mut parts = Vec::new();
        self.meet(text, found, |step, part| {
            // Other digits could match the searched text or form a different escape.
            let has_escape = text.get(part.clone()).is_some_and(|part| part.windows(2).any(|pair| pair == b"\\u"));
            parts.extend((!has_escape && !step.sought.iter().any(u8::is_ascii_digit)).then_some(part));
        });
        self.other_digits.remember(text.get(..=found.end).unwrap_or_default(), parts.into_iter());
        found.is_alike = true;
        (self.named, self.fit) = (Some(Box::new([found.remote, found.error])), None);
    }

    /// Matches the start of a text against the shape, and calls `each` with the range of every placeholder.
    #[inline]
    fn meet(&self, text: &[u8], found: &mut Found, mut each: impl FnMut(&Step, Range<usize>)) -> Option<()> {
        let mut rest = self.first.behind(text)?;
        *found = Found::default();
        for step in &self.steps {
            let length = match step.hole {
                Hole::Digits => Some(leading_digits(rest)).filter(|length| *length > 0)?,
                Hole::Hex => rest.iter().take_while(|byte| byte.is_ascii_hexdigit()).count(),
                Hole::Quoted => string_end(rest, step.named.is_some())?,
                Hole::Value => value_end(rest)?.0,
                Hole::QuotedTwice => docker::string_end(rest, step.named.is_some())?,
                Hole::ValueTwice => docker::value_end(rest)?,
                Hole::Text(_) => text_before(rest, &step.sought, b' ')?,
                Hole::Word(_) => text_before(rest, &step.sought, b' ' + 1)?,
                Hole::TextTwice => docker::text_before(rest, &step.sought, b' ')?,
                Hole::WordTwice => docker::text_before(rest, &step.sought, b' ' + 1)?,
                Hole::Took => {
                    let (took, length) = leading_duration(rest)?;
                    found.amounts.took = Some(took);
                    length
                }
                Hole::Keys | Hole::Bytes => {
                    let (number, length) = leading_number(rest).filter(|(_, length)| *length > 0)?;
                    let amounts = &mut found.amounts;
                    *(if step.hole == Hole::Keys { &mut amounts.keys } else { &mut amounts.bytes }) = Some(number);
                    length
                }
            };
            let from = text.len() - rest.len();
            each(step, from..from + length);
            if let Some(naming) = step.named {
                let place = if naming == Naming::Remote { &mut found.remote } else { &mut found.error };
                *place = Some((from, from + length));
            }
            rest = step.words.behind(rest.get(length..)?)?;
        }
        found.end = text.len() - rest.len();
        Some(())
    }
}

/// Returns the offset of the closing quote of an open string. With `is_plain`, for values that are recorded, any escape fails.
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
    places: Vec<Alike>,
    telling: Telling,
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
struct Alike {
    /// The indices of the shapes, and how many are in use.
    shapes: ([u16; MOST_TRIED], u8),
    /// The number of attempts to learn a shape. Some records yield none that others share.
    tried: u8,
}

impl Shapes {
    /// Creates an empty set.
    pub(super) fn new(telling: Telling, all_bytes: &Rc<Cell<usize>>) -> Self {
        Self { all: Vec::new(), places: Vec::new(), telling, bytes: 0, all_bytes: Rc::clone(all_bytes) }
    }

    /// Returns the number of shapes.
    pub(super) fn count(&self) -> usize {
        self.all.len()
    }

    /// Returns a shape by its index.
    pub(super) fn at(&mut self, at: usize) -> Option<&mut Shape> {
        self.all.get_mut(at)
    }

    /// Returns the index of the record's shape, trying `expected` first. Fills `found` with offsets from the end of `date`. `remembered` counts the lines that shapes cache.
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
        let mut is_it = |at: usize| {
            let shape = self.all.get_mut(at).filter(|shape| shape.first.may_begin(text) && shape.begin.behind(record).is_some());
            shape.is_some_and(|shape| shape.is_of(text, found, remembered))
        };
        if expected.is_some_and(&mut is_it) {
            return expected;
        }
        let (alike, count) = &self.places.get(self.telling.place(text)?)?.shapes;
        alike.iter().take((*count).into()).map(|at| usize::from(*at)).find(|at| Some(*at) != expected && is_it(*at))
    }

    /// Reserves a bucket for one more shape, if the limits allow. `text` is the record after its date.
    pub(super) fn room(&mut self, text: &[u8]) -> Option<Room> {
        self.places.resize_with(PLACES, Alike::default);
        let at = self.telling.place(text).filter(|_| self.all_bytes.get() < MOST_BYTES)?;
        let place = self.places.get_mut(at).filter(|place| usize::from(place.tried) < MOST_TRIED)?;
        place.tried += 1;
        Some(Room(at))
    }

    /// Stores the shape of a record of `length` bytes.
    pub(super) fn learn(&mut self, Room(at): Room, shape: Shape, length: usize) {
        if let Some(Alike { shapes: (alike, count), .. }) = self.places.get_mut(at)
            && let (Some(place), Ok(at)) = (alike.get_mut(usize::from(*count)), self.all.len().try_into())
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
pub(super) struct Room(usize);
