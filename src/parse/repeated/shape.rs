//! What lines have in common that say the same at another moment, with other values: the words of a whole line, and what may stand between them.
//!
//! A line that was read by its header and its wording, or by its keys, leaves its shape. The next one of the kind is held against that from end to
//! end, in one go, and asks for nothing else.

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

/// How many records are looked at for the shapes of one place.
const MOST_TRIED: usize = 16;

/// Most values of a line whose shape is remembered.
const MOST_SPANS: usize = 64;

/// Most bytes of all shapes of a text, without what their lists keep in reserve. Lines beyond it are read the slow way.
const MOST_BYTES: usize = 12 << 20;

/// Most lines of a text that shapes remember, and most bytes of each.
const MOST_ALIKE: (usize, usize) = (2048, 512);

/// What may stand between the words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hole {
    /// Digits.
    Digits,
    /// Digits behind `0x`.
    Hex,
    /// The duration that counts.
    Took,
    /// The keys of an answer.
    Keys,
    /// The bytes of an answer.
    Bytes,
    /// What is left of a string of JSON.
    Quoted,
    /// Another value of JSON.
    Value,
    /// What is left of a string that stands in docker's.
    QuotedTwice,
    /// Another value there.
    ValueTwice,
    /// Any text without brackets, up to the first place where the next words stand: so many bytes of them.
    Text(usize),
    /// The same without blanks.
    Word(usize),
    /// Both in docker's string.
    TextTwice,
    /// See `TextTwice`.
    WordTwice,
}

/// A part of a line that may differ.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span {
    pub from: usize,
    pub to: usize,
    pub hole: Hole,
    /// What the line names with it.
    pub named: Option<Naming>,
}

/// What a line names, where others name another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Naming {
    /// An address.
    Remote,
    /// Why something failed: it has the port from which somebody tried to connect.
    Error,
}

impl Span {
    pub(super) fn new(from: usize, to: usize, hole: Hole) -> Self {
        Self { from, to, hole, named: None }
    }
}

/// What a line of a shape says.
#[derive(Debug)]
pub(super) struct Tells {
    /// How it counts.
    pub again: Again,
    pub says: ShapeSays,
    /// What such lines name, which is the same in all of them; none where nothing is named that counts.
    pub names: Option<Vec<(&'static str, Box<str>)>>,
    /// Whether the judge hears each of them, as lines that are read in full.
    pub is_aloud: bool,
}

impl Tells {
    /// What lines say of which it is not known yet whether they name anything.
    pub(super) fn new(again: Again, says: ShapeSays) -> Self {
        Self { again, says, names: None, is_aloud: false }
    }
}

/// What lines of a shape say.
#[derive(Clone, Copy, Debug)]
pub(super) enum ShapeSays {
    /// Nothing that the catalogue knows.
    Nothing,
    /// What is counted there, and nothing else.
    Counts(Seat),
    /// Each something of its own, in the same words: these begin so many bytes behind the date, and so many stand between them and the line's end.
    Words(SameWording, usize, usize),
}

/// A shape. What each line needs stands first and together: hundreds of shapes do not stay in the processor's nearest memory.
#[derive(Debug)]
#[repr(C)]
pub(super) struct Shape {
    /// Behind the record's own date, up to the first hole.
    first: Words,
    /// Up to that date.
    begin: Words,
    /// Lines in which only digits differ from an earlier one, as in most.
    other_digits: OtherDigits,
    /// Where its last line is kept for the judge.
    pub kind: Option<KindAt>,
    /// The position of its last line in the sequence of recent shapes.
    pub last_index: Option<usize>,
    pub tells: Tells,
    /// Holes, each with the words behind it.
    steps: Box<[Step]>,
    /// Where the address and the error stand in lines that differ in digits alone; none until one is remembered.
    named: Option<Box<[Option<Place>; 2]>>,
    /// Where the holes of the wording are in them, once that is known.
    pub fit: Option<Box<Fit<'static>>>,
}

/// From where to where something stands.
type Place = (usize, usize);

/// Where a shape stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ShapeAt {
    /// The number of its header.
    pub header: usize,
    /// Its place among the shapes of that.
    pub shape: usize,
}

#[derive(Debug)]
struct Step {
    hole: Hole,
    named: Option<Naming>,
    /// What stands behind the hole.
    words: Words,
    /// The beginning of that which is looked for, where the hole may be any text.
    sought: Box<[u8]>,
}

/// What was found in a line.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Found {
    /// How far it goes.
    pub end: usize,
    /// Whether all stands where it does in the line that its shape remembers.
    pub is_alike: bool,
    pub amounts: Amounts,
    /// Where the address stands that it names.
    pub remote: Option<Place>,
    /// Where the error stands.
    pub error: Option<Place>,
}

impl Shape {
    /// Of a record that ends with its line, where its own date stands in it, and what may differ behind that, in its order. `is_wrapped` says that such
    /// records stand in docker's string.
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

    /// What lines of this shape name, with the address and the error of the one at hand.
    pub(super) fn named<'n>(&'n self, remote: Option<&'n str>, error: Option<&'n str>) -> Option<Named<'n>> {
        let names = self.tells.names.as_ref()?.iter().map(|(name, text)| (*name, &**text));
        Some(Named::of(names.chain(remote.map(|remote| ("remote", remote))).chain(error.map(|error| ("error", error)))))
    }

    /// Whether a text has this shape from behind its date to the end of its line; then `found` tells what stands in it.
    fn is_of(&mut self, text: &[u8], found: &mut Found, remembered: &mut usize) -> bool {
        // Words are not met right at the end of what is held.
        if let Some(length) = self.other_digits.begins(text).filter(|length| text.len() >= length + CHUNK) {
            let [remote, error] = self.named.as_deref().filter(|_| self.tells.names.is_some()).copied().unwrap_or_default();
            *found = Found { end: length - 1, is_alike: true, amounts: Amounts::default(), remote, error };
            return true;
        }
        // In docker's string the line's end is escaped.
        let is_met = self.meet(text, found, |_, _| {}).is_some() && matches!(text.get(found.end), Some(b'\n' | b'\\'));
        // Amounts are read in each line.
        if is_met && self.other_digits.miss() && found.end < MOST_ALIKE.1 && found.amounts == Amounts::default() {
            self.remember(text, found, remembered);
        }
        is_met
    }

    /// Remembers a line that has this shape, in the place of the last one or as one more of so many.
    #[cold]
    fn remember(&mut self, text: &[u8], found: &mut Found, remembered: &mut usize) {
        if self.named.is_none() && *remembered >= MOST_ALIKE.0 {
            return;
        }
        *remembered += usize::from(self.named.is_none());
        let mut parts = Vec::new();
        self.meet(text, found, |step, part| {
            // Other digits could be what is looked for, or another sign that is escaped.
            let has_escape = text.get(part.clone()).is_some_and(|part| part.windows(2).any(|pair| pair == b"\\u"));
            parts.extend((!has_escape && !step.sought.iter().any(u8::is_ascii_digit)).then_some(part));
        });
        self.other_digits.remember(text.get(..=found.end).unwrap_or_default(), parts.into_iter());
        found.is_alike = true;
        (self.named, self.fit) = (Some(Box::new([found.remote, found.error])), None);
    }

    /// Whether a text begins with its words and what may stand between them; `each` is told where that stands.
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

/// Where a string ends that was opened before. One that counts has nothing escaped.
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
    /// The bytes of these, and of those of all headers.
    bytes: usize,
    all_bytes: Rc<Cell<usize>>,
}

impl Drop for Shapes {
    fn drop(&mut self) {
        self.all_bytes.set(self.all_bytes.get() - self.bytes);
    }
}

/// Shapes whose records begin alike.
#[derive(Debug, Default)]
struct Alike {
    /// Their places, of which so many are taken.
    shapes: ([u16; MOST_TRIED], u8),
    /// How many records were looked at for theirs: some have none that others share.
    tried: u8,
}

impl Shapes {
    /// None yet.
    pub(super) fn new(telling: Telling, all_bytes: &Rc<Cell<usize>>) -> Self {
        Self { all: Vec::new(), places: Vec::new(), telling, bytes: 0, all_bytes: Rc::clone(all_bytes) }
    }

    /// How many there are.
    pub(super) fn count(&self) -> usize {
        self.all.len()
    }

    /// One of them.
    pub(super) fn at(&mut self, at: usize) -> Option<&mut Shape> {
        self.all.get_mut(at)
    }

    /// The place of the shape that a record has whose date stands there; the expected one is tried first. `found` tells what stands in it, from behind
    /// the date on. `remembered` counts the lines that shapes remember.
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
        // A record whose date stands at the same place begins as far before it.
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

    /// The place for the shape of one more record, if there is room. `text` is what stands behind its date.
    pub(super) fn room(&mut self, text: &[u8]) -> Option<Room> {
        self.places.resize_with(PLACES, Alike::default);
        let at = self.telling.place(text).filter(|_| self.all_bytes.get() < MOST_BYTES)?;
        let place = self.places.get_mut(at).filter(|place| usize::from(place.tried) < MOST_TRIED)?;
        place.tried += 1;
        Some(Room(at))
    }

    /// Remembers the shape of a record of so many bytes.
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

/// A place for a shape.
#[derive(Clone, Copy, Debug)]
pub(super) struct Room(usize);
