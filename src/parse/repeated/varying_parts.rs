//! Determines which parts of a line may differ in other lines with the same meaning: the fields of
//! a zap record, or the placeholders of a wording.

use super::{
    super::logbook::SIGHTING_CAPTURES,
    shape::{Naming, Placeholder, Span},
};
use crate::{
    catalog::messages::{Fit, NAMING, PlaceholderSpan, Role, Scope},
    line::digits::leading_digits,
    text::is_number,
};

/// The labels of a response's key count and size.
const KEYS: &str = "range_response_count:";
const BYTES: &str = "size:";

/// A record and its varying parts found so far.
pub(super) struct VaryingParts<'t> {
    text: &'t str,
    pub spans: Vec<Span>,
    /// The constant named values that the sighting records.
    pub names: Vec<(&'static str, Box<str>)>,
}

impl<'t> VaryingParts<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        Self { text, spans: Vec::new(), names: Vec::new() }
    }

    /// Marks the numbers in a range as varying.
    pub(super) fn numbers(&mut self, from: usize, to: usize) -> Option<()> {
        let part = self.text.as_bytes().get(from..to)?;
        let mut at = 0;
        while let Some(rest) = part.get(at..).filter(|rest| !rest.is_empty()) {
            let digits = leading_digits(rest);
            if digits > 0 {
                self.spans.push(Span::new(from + at, from + at + digits, Placeholder::Digits));
            }
            at += digits.max(1);
        }
        Some(())
    }

    /// Marks decimal and hexadecimal (`0xc0001a2070`) numbers as varying, in a text at offset
    /// `from` of the record.
    pub(super) fn numbers_and_hex(&mut self, from: usize, text: &str) -> Option<()> {
        const HEX: &str = "0x";
        let mut at = 0;
        while let Some(before) = text.get(at..)?.find(HEX) {
            self.numbers(from + at, from + at + before)?;
            let first = at + before + HEX.len();
            at = first + text.get(first..)?.bytes().take_while(u8::is_ascii_hexdigit).count();
            self.spans.push(Span::new(from + first, from + at, Placeholder::Hex));
        }
        self.numbers(from + at, from + text.len())
    }

    /// Marks a capture that the sighting records. Returns `None` if the fast path cannot interpret
    /// it.
    pub(super) fn counted(
        &mut self,
        role: Role,
        name: &'static str,
        (from, to): (usize, usize),
        free: Option<Placeholder>,
    ) -> Option<()> {
        let text = self.text.get(from..to)?;
        match role {
            Role::Took => self.spans.push(Span::new(from, to, Placeholder::Took)),
            Role::Count if is_number(text) => {
                self.spans.push(Span::new(from, to, Placeholder::Keys))
            }
            Role::Size if is_number(text) => {
                self.spans.push(Span::new(from, to, Placeholder::Bytes))
            }
            Role::Result => self.size(text, from)?,
            // The remote address differs in each line.
            Role::Name if name == "remote" => {
                self.spans.push(Span { named: Some(Naming::Remote), ..Span::new(from, to, free?) });
            }
            // So may the error, if its end can be found.
            Role::Name if name == "error" && free.is_some() => {
                self.spans.push(Span { named: Some(Naming::Error), ..Span::new(from, to, free?) });
            }
            Role::Name if NAMING.contains(&name) => self.names.push((name, text.into())),
            Role::Name => {}
            _ => return None,
        }
        Some(())
    }

    /// Marks the numbers in `range_response_count:500 size:1048576`, or only the size after other
    /// text.
    fn size(&mut self, result: &str, from: usize) -> Option<()> {
        let (before, bytes) = result.rsplit_once(BYTES)?;
        if !is_number(bytes) || before.contains(BYTES) {
            return None;
        }
        match before.strip_prefix(KEYS).and_then(|keys| keys.strip_suffix(' ')) {
            Some(keys) if is_number(keys) => {
                self.spans.push(Span::new(
                    from + KEYS.len(),
                    from + KEYS.len() + keys.len(),
                    Placeholder::Keys,
                ));
            }
            _ if before.contains(KEYS) => return None,
            _ => {}
        }
        let to = from + result.len();
        self.spans.push(Span::new(to - bytes.len(), to, Placeholder::Bytes));
        Some(())
    }
}

/// Marks the placeholders of a wording that is matched again in each line. IDs stay fixed, because
/// there are few. The text is at offset `from` of the record.
pub(super) fn mark_placeholders(
    varying: &mut VaryingParts<'_>,
    from: usize,
    text: &str,
    fit: &Fit<'_>,
    scope: Scope,
) -> Option<()> {
    if text.contains('{') {
        return None;
    }
    let begin = fit.offset_in(text);
    for hole in fit.placeholder_spans() {
        let (first, behind) = (begin + hole.from, begin + hole.to);
        match free_text_pattern(scope, &hole, begin, text) {
            _ if text.get(first..behind).is_some_and(is_id) => {}
            Some(free) => varying.spans.push(Span::new(from + first, from + behind, free)),
            None => varying.numbers(from + first, from + behind)?,
        }
    }
    Some(())
}

/// Returns the pattern for a placeholder that may hold any text, in a wording at offset `begin`.
/// Returns `None` if this text does not fit the pattern; then only numbers may vary, which still
/// avoids a full parse.
fn free_text_pattern(
    scope: Scope,
    hole: &PlaceholderSpan,
    begin: usize,
    text: &str,
) -> Option<Placeholder> {
    let (fixed_len, below, free) = match scope {
        Scope::Texts(told) => (told, b' ', Placeholder::Text(hole.next_literal_len)),
        // Some errors have a wording of their own: `(error "EOF", …)`.
        Scope::Words(told) if hole.name != Some("error") => {
            (told, b' ' + 1, Placeholder::Word(hole.next_literal_len))
        }
        _ => return None,
    };
    // A placeholder at the very start must be one word, which other lines may violate.
    let is_free = hole.from > 0 && hole.next_literal_len > 0 && begin + hole.from >= fixed_len;
    let placeholder_bytes = text.as_bytes().get(begin + hole.from..begin + hole.to)?;
    (is_free && placeholder_bytes.iter().all(|sign| *sign >= below && !matches!(sign, b'{' | b'[')))
        .then_some(free)
}

/// Marks the numbers and addresses of a stack frame, which differ in each crash. The frame is at
/// offset `from` of the record.
pub(super) fn mark_stack_frame(
    varying: &mut VaryingParts<'_>,
    from: usize,
    frame: &str,
) -> Option<()> {
    Scope::of(frame, None)?;
    varying.numbers_and_hex(from, frame)
}

fn is_id(text: &str) -> bool {
    const MIN_ID_LEN: usize = 12;
    text.len() >= MIN_ID_LEN && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Marks the varying parts of a message, with or without a known wording. `from` is its offset in
/// the record.
pub(super) fn mark_message(
    varying: &mut VaryingParts<'_>,
    from: usize,
    words: &str,
    fit: Option<&Fit<'_>>,
) -> Option<()> {
    // A text with a brace may be JSON, depending on its position in the line.
    if words.contains('{') {
        return None;
    }
    let scope = Scope::of(words, fit)?;
    let Some(fit) = fit else { return varying.numbers(from, from + words.len()) };
    let (begin, mut named) = (fit.offset_in(words), 0);
    let holes = fit.placeholder_spans();
    let counts = |name: &&str| {
        SIGHTING_CAPTURES.contains(name)
            && (*name != "last" || holes.iter().any(|hole| hole.name == Some("tocommit")))
    };
    for hole in &holes {
        let free = free_text_pattern(scope, hole, begin, words);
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
