//! What may differ in a line that says the same as one that was read: of a record its fields tell that, of a text its wording.

use super::{
    super::logbook::COUNTED,
    shape::{Hole, Naming, Span},
};
use crate::{
    catalog::messages::{Fit, InHole, NAMING, Role, Scope},
    line::digits::leading_digits,
    text::is_number,
};

/// What an answer's size is told by.
const KEYS: &str = "range_response_count:";
const BYTES: &str = "size:";

/// A record of a line, and what was found of it so far.
pub(super) struct VaryingParts<'t> {
    text: &'t str,
    pub spans: Vec<Span>,
    /// What it names, that counts.
    pub names: Vec<(&'static str, Box<str>)>,
}

impl<'t> VaryingParts<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        Self { text, spans: Vec::new(), names: Vec::new() }
    }

    /// The numbers of a part of it may be others.
    pub(super) fn numbers(&mut self, from: usize, to: usize) -> Option<()> {
        let part = self.text.as_bytes().get(from..to)?;
        let mut at = 0;
        while let Some(rest) = part.get(at..).filter(|rest| !rest.is_empty()) {
            let digits = leading_digits(rest);
            if digits > 0 {
                self.spans.push(Span::new(from + at, from + at + digits, Hole::Digits));
            }
            at += digits.max(1);
        }
        Some(())
    }

    /// The same, and numbers like `0xc0001a2070`, of a text that begins at a place of it.
    pub(super) fn figures(&mut self, from: usize, text: &str) -> Option<()> {
        const HEX: &str = "0x";
        let mut at = 0;
        while let Some(before) = text.get(at..)?.find(HEX) {
            self.numbers(from + at, from + at + before)?;
            let first = at + before + HEX.len();
            at = first + text.get(first..)?.bytes().take_while(u8::is_ascii_hexdigit).count();
            self.spans.push(Span::new(from + first, from + at, Hole::Hex));
        }
        self.numbers(from + at, from + text.len())
    }

    /// Something that counts, by its role and its name. None where it takes more than a look to know what it says.
    pub(super) fn counted(
        &mut self,
        role: Role,
        name: &'static str,
        (from, to): (usize, usize),
        free: Option<Hole>,
    ) -> Option<()> {
        let text = self.text.get(from..to)?;
        match role {
            Role::Took => self.spans.push(Span::new(from, to, Hole::Took)),
            Role::Count if is_number(text) => self.spans.push(Span::new(from, to, Hole::Keys)),
            Role::Size if is_number(text) => self.spans.push(Span::new(from, to, Hole::Bytes)),
            Role::Result => self.size(text, from)?,
            // Of addresses each line has another one.
            Role::Name if name == "remote" => {
                self.spans.push(Span { named: Some(Naming::Remote), ..Span::new(from, to, free?) });
            }
            // The same of errors, where they may be told apart from what follows.
            Role::Name if name == "error" && free.is_some() => {
                self.spans.push(Span { named: Some(Naming::Error), ..Span::new(from, to, free?) });
            }
            Role::Name if NAMING.contains(&name) => self.names.push((name, text.into())),
            Role::Name => {}
            _ => return None,
        }
        Some(())
    }

    /// `range_response_count:500 size:1048576`, or the bytes alone behind other words.
    fn size(&mut self, result: &str, from: usize) -> Option<()> {
        let (before, bytes) = result.rsplit_once(BYTES)?;
        if !is_number(bytes) || before.contains(BYTES) {
            return None;
        }
        match before.strip_prefix(KEYS).and_then(|keys| keys.strip_suffix(' ')) {
            Some(keys) if is_number(keys) => {
                self.spans.push(Span::new(from + KEYS.len(), from + KEYS.len() + keys.len(), Hole::Keys));
            }
            _ if before.contains(KEYS) => return None,
            _ => {}
        }
        let to = from + result.len();
        self.spans.push(Span::new(to - bytes.len(), to, Hole::Bytes));
        Some(())
    }
}

/// What may differ in a text whose wording is read in each line: what stands in its holes, but for ids, of which there are few. It begins at a place of the
/// record.
pub(super) fn of_holes(varying: &mut VaryingParts<'_>, from: usize, text: &str, fit: &Fit<'_>, scope: Scope) -> Option<()> {
    if text.contains('{') {
        return None;
    }
    let begin = fit.begin_in(text);
    for hole in fit.holes() {
        let (first, behind) = (begin + hole.from, begin + hole.to);
        match free_hole(scope, &hole, begin, text) {
            _ if text.get(first..behind).is_some_and(is_id) => {}
            Some(free) => varying.spans.push(Span::new(from + first, from + behind, free)),
            None => varying.numbers(from + first, from + behind)?,
        }
    }
    Some(())
}

/// What may stand in a hole of a wording that a text has behind so many bytes, if others may have other words there. What such a hole does not take in
/// this text is no reason to read the next one like it in full: then only numbers may differ.
fn free_hole(scope: Scope, hole: &InHole, begin: usize, text: &str) -> Option<Hole> {
    let (told, below, free) = match scope {
        Scope::Texts(told) => (told, b' ', Hole::Text(hole.behind)),
        // Some errors have a wording of their own: `(error "EOF", …)`.
        Scope::Words(told) if hole.name != Some("error") => (told, b' ' + 1, Hole::Word(hole.behind)),
        _ => return None,
    };
    // A hole at the very start is one word, which others may not have.
    let is_free = hole.from > 0 && hole.behind > 0 && begin + hole.from >= told;
    let there = text.as_bytes().get(begin + hole.from..begin + hole.to)?;
    (is_free && there.iter().all(|sign| *sign >= below && !matches!(sign, b'{' | b'['))).then_some(free)
}

/// What may differ in a text without a wording, of which an address may be a part, as in a frame of a stack: each crash has other ones. It begins at a
/// place of the record.
pub(super) fn of_frame(varying: &mut VaryingParts<'_>, from: usize, frame: &str) -> Option<()> {
    Scope::of(frame, None)?;
    varying.figures(from, frame)
}

fn is_id(text: &str) -> bool {
    const SHORTEST: usize = 12;
    text.len() >= SHORTEST && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// What may differ in a text that has a wording, or in one that has none. `from` is where it begins in the record.
pub(super) fn of_words(varying: &mut VaryingParts<'_>, from: usize, words: &str, fit: Option<&Fit<'_>>) -> Option<()> {
    // What has a brace may be JSON, by its place in the line.
    if words.contains('{') {
        return None;
    }
    let scope = Scope::of(words, fit)?;
    let Some(fit) = fit else { return varying.numbers(from, from + words.len()) };
    let (begin, mut named) = (fit.begin_in(words), 0);
    let holes = fit.holes();
    let counts =
        |name: &&str| COUNTED.contains(name) && (*name != "last" || holes.iter().any(|hole| hole.name == Some("tocommit")));
    for hole in &holes {
        let free = free_hole(scope, hole, begin, words);
        let place = (from + begin + hole.from, from + begin + hole.to);
        match (hole.name.filter(counts), free) {
            (Some(name), _) => varying.counted(fit.role(named), name, place, free)?,
            (None, Some(hole)) => varying.spans.push(Span::new(place.0, place.1, hole)),
            (None, None) => varying.numbers(place.0, place.1)?,
        }
        named += usize::from(hole.name.is_some());
    }
    Some(())
}
