//! The result of matching a line: a catalog message and its captured values.

use std::borrow::Cow;

use super::{Message, Wording};

/// A matched message with its captured values.
#[derive(Clone, Debug)]
pub struct Hit<'a> {
    /// The message.
    pub message: &'static Message,
    /// The wording that matched.
    pub wording: &'static Wording,
    pub(super) captures: Vec<(&'static str, Cow<'a, str>)>,
}

impl<'a> Hit<'a> {
    /// Creates a hit from captures, which use the catalog's names.
    pub fn new(
        message: &'static Message,
        wording: &'static Wording,
        captures: Vec<(&'static str, Cow<'a, str>)>,
    ) -> Self {
        Hit { message, wording, captures }
    }

    /// Returns a capture by its catalog name, which is the same for text and zap wordings.
    #[inline]
    pub fn get(&self, name: &str) -> Option<&str> {
        self.captures.iter().find(|(capture, _)| *capture == name).map(|(_, text)| &**text)
    }
}

/// The captures that identify a peer, in order of preference.
const PEERS: [&str; 2] = ["peer", "process"];

/// Returns the index of the capture in `names` that identifies a peer.
pub fn peer_among(names: &[&str]) -> Option<usize> {
    PEERS.iter().find_map(|peer| names.iter().position(|name| name == peer))
}

/// The most common captures of a line, as printed: duration, amounts and term.
#[derive(Clone, Copy, Debug, Default)]
pub struct Measures<'a> {
    /// A duration.
    pub took: Option<&'a str>,
    /// Raft's term.
    pub term: Option<&'a str>,
    /// The key count and size of a response together: `range_response_count:500 size:1048576`.
    pub result: Option<&'a str>,
    /// The number of keys in a response.
    pub count: Option<&'a str>,
    /// The size of a response in bytes.
    pub size: Option<&'a str>,
    /// Whether the line also has one of the [`NAMING`] captures.
    pub has_names: bool,
}

/// The captures that are durations, most informative first.
const DURATIONS: [&str; 3] = ["took", "late", "difference"];

/// The captures that identify an object, a client or a cause.
pub const NAMING: &[&str] =
    &["want", "got", "tocommit", "last", "type", "remote", "user", "error", "disk", "comm"];

/// The indexes of a wording's measure captures, computed once to avoid lookups by name for each
/// line.
#[derive(Clone, Copy, Debug, Default)]
pub struct MeasureIndexes {
    took: Option<usize>,
    term: Option<usize>,
    result: Option<usize>,
    count: Option<usize>,
    size: Option<usize>,
    has_names: bool,
}

impl MeasureIndexes {
    /// Finds the measures among a wording's capture names. Of several durations, the first in
    /// `DURATIONS` is used.
    pub fn from_names(names: &[&str]) -> Self {
        let place = |wanted: &str| names.iter().position(|name| *name == wanted);
        Self {
            took: DURATIONS.into_iter().find_map(place),
            term: place("term"),
            result: place("result"),
            count: place("count"),
            size: place("size"),
            has_names: names.iter().any(|name| NAMING.contains(name)),
        }
    }

    /// Collects the measures, using `in_place` to get the capture at an index.
    #[inline]
    pub fn extract<'a>(&self, in_place: impl Fn(usize) -> Option<&'a str>) -> Measures<'a> {
        Measures {
            took: self.took.and_then(&in_place),
            term: self.term.and_then(&in_place),
            result: self.result.and_then(&in_place),
            count: self.count.and_then(&in_place),
            size: self.size.and_then(&in_place),
            has_names: self.has_names,
        }
    }
}

/// How a capture is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The line's main duration.
    Took,
    /// The raft term.
    Term,
    /// The key count and size of a response.
    Result,
    /// The number of keys.
    Count,
    /// The size in bytes.
    Size,
    /// One of [`NAMING`], a peer, or any other capture.
    Name,
}

impl MeasureIndexes {
    /// Returns the role of the capture at index `place`.
    pub fn role(&self, place: usize) -> Role {
        let roles = [
            (self.took, Role::Took),
            (self.term, Role::Term),
            (self.result, Role::Result),
            (self.count, Role::Count),
            (self.size, Role::Size),
        ];
        roles.iter().find(|(at, _)| *at == Some(place)).map_or(Role::Name, |(_, role)| *role)
    }
}

/// A line that matched a message, with access to its captures.
pub trait MessageMatch {
    /// The message.
    fn message(&self) -> &'static Message;

    /// Returns all captures with their catalog names.
    fn captures(&self) -> impl Iterator<Item = (&'static str, &str)>;

    /// Returns a capture by name.
    #[inline]
    fn capture(&self, name: &str) -> Option<&str> {
        self.captures().find(|(capture, _)| *capture == name).map(|(_, text)| text)
    }

    /// Returns the captures that are measures.
    fn measures(&self) -> Measures<'_>;

    /// Returns the peer or process that the line is about.
    fn peer(&self) -> Option<&str>;

    /// Returns the match as a `Hit`.
    fn hit(&self) -> Cow<'_, Hit<'_>>;
}

impl MessageMatch for Hit<'_> {
    fn message(&self) -> &'static Message {
        self.message
    }

    fn captures(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.captures.iter().map(|(name, text)| (*name, &**text))
    }

    fn measures(&self) -> Measures<'_> {
        Measures {
            took: DURATIONS.into_iter().find_map(|name| self.get(name)),
            term: self.get("term"),
            result: self.get("result"),
            count: self.get("count"),
            size: self.get("size"),
            has_names: self.captures.iter().any(|(name, _)| NAMING.contains(name)),
        }
    }

    fn peer(&self) -> Option<&str> {
        PEERS.iter().find_map(|name| self.get(name))
    }

    fn hit(&self) -> Cow<'_, Hit<'_>> {
        Cow::Borrowed(self)
    }
}
