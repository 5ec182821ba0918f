//! Interprets a zap record: its message, the values to record, and the parts that may vary.

use std::borrow::Cow;

use super::{
    super::{
        log::Level,
        logbook::{ProvidedFacts, SIGHTING_CAPTURES, suggests_failure},
    },
    record::{Kind, Value, bare, name_of},
    shape::{Placeholder, Span},
    varying_parts::VaryingParts,
};
use crate::{
    catalog::messages::{
        Hit, MeasureIndexes, Measures, Message, MessageMatch, MsgCapture, Role, Wording, Wordings,
        peer_among, wordings_of_zap,
    },
    line::digits::leading_digits,
};

/// Keys that other parsers recognize, or that need special handling.
const KEYS_OF_OTHERS: &[&str] = &[
    "__REALTIME_TIMESTAMP",
    "_raw",
    "_source",
    "etcdserver",
    "health",
    "jsonPayload",
    "leaderInfo",
    "level",
    "line",
    "log",
    "message",
    "msg",
    "state",
    "textPayload",
    "ts",
];

/// Fields that rarely have more than one value in a log. They are compared as constant text.
const CONSTANT_FIELDS: &[&str] =
    &["expected-duration", "heartbeat-interval", "prefix", "server-name", "stream-reader-type"];

/// The logger names of etcdctl's client, and its message where it has no logger name.
const CLIENTS: &[&str] = &[
    "\"logger\":\"etcd-client\"",
    "\"logger\":\"client\"",
    "\"msg\":\"retrying of unary invoker failed\"",
];

/// The properties shared by all records of a kind.
#[derive(Debug)]
pub(super) struct Meaning {
    pub(super) level: Option<Level>,
    pub(super) is_bad: bool,
    /// The field with the member's own id.
    own_id: Option<usize>,
    /// The field with an error.
    error: Option<usize>,
    /// The field with etcd's arguments.
    args: Option<usize>,
    wordings: Wordings,
    /// The message and its captures, if `msg` alone determines it.
    fixed: Option<FixedMessage>,
}

#[derive(Debug)]
struct FixedMessage {
    message: &'static Message,
    wording: &'static Wording,
    captures: Vec<(&'static str, usize)>,
    /// The captures from `msg` itself, which are the same in all such records.
    msg_captures: Vec<MsgCapture>,
    /// The field that names a peer.
    peer: Option<usize>,
    /// The captures that are measurements.
    measured: MeasureIndexes,
}

/// The current record.
pub(super) struct Record<'r> {
    pub(super) kind: &'r Kind,
    pub(super) meaning: &'r Meaning,
    pub(super) values: &'r [Value],
    pub(super) level: Option<Level>,
    pub(super) is_bad: bool,
}

/// The result of looking up a record in the catalogue.
pub(super) enum Known<'r, 'a> {
    /// No known message.
    Nothing,
    /// A known message whose values have no escapes.
    Plain(PlainMatch<'r, 'a>),
    /// A known message that needed unescaping or a lookup by field.
    Hit(Hit<'a>),
}

/// The message of a record, and its values.
pub(super) struct PlainMatch<'r, 'a> {
    only: &'r FixedMessage,
    values: &'r [Value],
    opened: &'a str,
}

impl PlainMatch<'_, '_> {
    pub(super) fn wording(&self) -> &'static Wording {
        self.only.wording
    }
}

impl MessageMatch for PlainMatch<'_, '_> {
    fn message(&self) -> &'static Message {
        self.only.message
    }

    fn captures(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let fields = self.only.captures.iter().filter_map(|(capture, at)| {
            Some((*capture, bare(self.values.get(*at)?.raw(self.opened)?)))
        });
        fields.chain(self.only.msg_captures.iter().map(|(name, text)| (*name, text.as_str())))
    }

    #[inline]
    fn capture(&self, name: &str) -> Option<&str> {
        match self.only.captures.iter().find(|(capture, _)| *capture == name) {
            Some((_, at)) => self.values.get(*at)?.raw(self.opened).map(bare),
            None => self
                .only
                .msg_captures
                .iter()
                .find(|(capture, _)| *capture == name)
                .map(|(_, text)| text.as_str()),
        }
    }

    fn measures(&self) -> Measures<'_> {
        self.only.measured.extract(|capture| {
            let (_, value) = self.only.captures.get(capture)?;
            self.values.get(*value)?.raw(self.opened).map(bare)
        })
    }

    fn peer(&self) -> Option<&str> {
        self.values.get(self.only.peer?)?.raw(self.opened).map(bare)
    }

    fn hit(&self) -> Cow<'_, Hit<'_>> {
        let captures =
            self.captures().map(|(capture, text)| (capture, Cow::Borrowed(text))).collect();
        Cow::Owned(Hit::new(self.only.message, self.only.wording, captures))
    }
}

impl Meaning {
    pub(super) fn of(level_word: &[u8], head: &[u8], keys: &[Box<[u8]>]) -> Option<Self> {
        let words = |bytes| std::str::from_utf8(bytes).ok();
        let level = Level::from_word(words(level_word)?);
        let head = words(head)?;
        let msg = head.rsplit_once("\"msg\":\"")?.1.strip_suffix('"')?;
        let is_of = |name: &str| keys.iter().position(|key| name_of(key) == name.as_bytes());
        let is_others = KEYS_OF_OTHERS.iter().any(|name| is_of(name).is_some());
        let is_client = CLIENTS.iter().any(|client| head.contains(client));
        // A record without a level is not zap's.
        if is_others || is_client || level.is_none() || msg.is_empty() {
            return None;
        }
        let wordings = wordings_of_zap(msg);
        let only = wordings.only().filter(|(.., from_msg)| {
            from_msg.iter().all(|(name, _)| !SIGHTING_CAPTURES.contains(name))
        });
        let only = only.map(|(message, wording, from_msg)| {
            // Extract only the captures that are used.
            let counts = |capture: &str| {
                ProvidedFacts::of(message) != ProvidedFacts::NOTHING
                    || SIGHTING_CAPTURES.contains(&capture)
            };
            let fields = wording.fields.iter().filter(|(capture, _)| counts(capture));
            let captures: Vec<_> =
                fields.filter_map(|(capture, field)| Some((*capture, is_of(field)?))).collect();
            let names: Vec<&str> = captures.iter().map(|(capture, _)| *capture).collect();
            let peer = peer_among(&names).and_then(|at| captures.get(at)).map(|(_, field)| *field);
            let measured = MeasureIndexes::from_names(&names);
            FixedMessage {
                message,
                wording,
                captures,
                msg_captures: from_msg.to_vec(),
                peer,
                measured,
            }
        });
        let (own_id, error, args) = (is_of("local-member-id"), is_of("error"), is_of("args"));
        Some(Self {
            level,
            is_bad: suggests_failure(msg),
            own_id,
            error,
            args,
            wordings,
            fixed: only,
        })
    }
}

impl<'r> Record<'r> {
    /// The member's own id.
    pub(super) fn own_id<'a>(&self, opened: &'a str) -> Option<Cow<'a, str>> {
        self.values.get(self.meaning.own_id?)?.text(opened)
    }

    /// Returns etcd's arguments, if the record has them.
    pub(super) fn args<'a>(&self, opened: &'a str) -> Option<&'a str> {
        self.values.get(self.meaning.args?)?.raw(opened)
    }

    /// Looks up the record in the catalogue. Returns `None` if that needs the full parse.
    pub(super) fn look_up<'a>(&self, opened: &'a str) -> Option<Known<'r, 'a>> {
        if let Some(only) = &self.meaning.fixed {
            let values = || {
                only.captures
                    .iter()
                    .filter_map(|(capture, at)| Some((*capture, self.values.get(*at)?)))
            };
            if values().all(|(_, value)| value.is_plain) {
                return Some(Known::Plain(PlainMatch { only, values: self.values, opened }));
            }
            let msg_captures =
                only.msg_captures.iter().map(|(name, text)| (*name, Cow::Owned(text.clone())));
            let captures = values()
                .filter_map(|(capture, value)| Some((capture, value.text(opened)?)))
                .chain(msg_captures)
                .collect();
            return Some(Known::Hit(Hit::new(only.message, only.wording, captures)));
        }
        let field = |name: &str| {
            let at = self.kind.keys.iter().position(|key| name_of(key) == name.as_bytes())?;
            self.values.get(at)?.text(opened)
        };
        match self.meaning.wordings.hit(&field) {
            Some(hit) => Some(Known::Hit(hit)),
            // Its error may contain a known etcd message.
            None => self.meaning.error.is_none().then_some(Known::Nothing),
        }
    }
}

impl Record<'_> {
    /// Returns the byte range of the message, if the record has no fields.
    pub(super) fn only_words(&self, text: &str) -> Option<(usize, usize)> {
        const MSG: &str = "\"msg\":\"";
        let to = text.len().checked_sub("\"}".len()).filter(|_| self.kind.keys.is_empty())?;
        text.get(..to)?.rfind(MSG).map(|at| (at + MSG.len(), to))
    }

    /// Marks the parts that may differ in other records with this wording. The record starts
    /// `before` bytes ahead of `opened`, and its date ends at `date_to`.
    pub(super) fn mark_varying(
        &self,
        varying: &mut VaryingParts<'_>,
        opened: &str,
        (before, date_to): (usize, usize),
        wording: Option<&'static Wording>,
    ) -> Option<()> {
        if let Some(number) = self.kind.number {
            // Skip the date's closing quote and the comma.
            let from = date_to + 2 + number;
            varying
                .numbers(from, from + leading_digits(opened.as_bytes().get(from - before..)?))?;
        }
        let needed = self.meaning.wordings.needed(wording)?;
        // The values to record may be inside the message itself.
        if wording.is_some() && needed.is_empty() && self.meaning.fixed.is_none() {
            return None;
        }
        let fields = wording.map(|wording| wording.fields).unwrap_or_default();
        let names: Vec<&str> = fields.iter().map(|(capture, _)| *capture).collect();
        let measured = MeasureIndexes::from_names(&names);
        for (at, (key, value)) in self.kind.keys.iter().zip(self.values).enumerate() {
            let key = std::str::from_utf8(name_of(key)).ok()?;
            let text = value.raw(opened)?;
            let (from, to) = (before + value.from, before + value.to);
            let (hole, from, to) = if text.starts_with('"') {
                (Placeholder::Quoted, from + 1, to - 1)
            } else {
                (Placeholder::Value, from, to)
            };
            let mut captures = fields.iter().enumerate().filter(|(_, (capture, field))| {
                *field == key && SIGHTING_CAPTURES.contains(capture)
            });
            match captures.next() {
                Some(_) if captures.next().is_some() => return None,
                // An error with escapes must match exactly:
                // `Get \"http://10.0.0.1:2380/version\": dial tcp …`.
                Some((place, (capture, _))) if !value.is_plain => {
                    if measured.role(place) != Role::Name || *capture != "error" {
                        return None;
                    }
                    varying.names.push((*capture, value.text(opened)?.into()));
                }
                Some((place, (capture, _))) => {
                    // A field that determines the message must not vary.
                    let free = Some(hole)
                        .filter(|hole| *hole == Placeholder::Quoted && !needed.contains(&key));
                    varying.counted(measured.role(place), capture, (from, to), free)?;
                }
                None if self.meaning.own_id == Some(at)
                    || needed.contains(&key)
                    || CONSTANT_FIELDS.contains(&key) => {}
                None => varying.spans.push(Span::new(from, to, hole)),
            }
        }
        Some(())
    }
}
