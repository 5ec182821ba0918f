//! Finds the message for a line. The candidates are the wordings that match at the start of the
//! text or after its first word; each is then compared in full.

use std::borrow::Cow;

use super::{Fit, Hit, Message, MessageMatch, Wording, catalogue::CATALOGUE, template::Template};

/// The maximum number of prefixes like `panic: ` or `etcdserver: ` that are skipped to find a
/// message.
pub(super) const MAX_PREFIXES: usize = 3;

/// Looks a zap field up by its name.
pub type Lookup<'f, 'a> = &'f dyn Fn(&str) -> Option<Cow<'a, str>>;

/// Finds the message in a text. It must start the text or follow prefixes like `etcdserver: `; for
/// messages quoted in prose, see `quoted`. Of several matches, the one with the most literal text
/// wins.
pub fn find_text(text: &str) -> Option<Hit<'_>> {
    find_fit(text).map(Fit::into_hit).or_else(|| find_fallback(text))
}

/// The first step of [`find_text`]: matches a complete wording. This finds nearly all messages.
pub fn find_fit(text: &str) -> Option<Fit<'_>> {
    CATALOGUE.text.best(text.trim())
}

/// The fallback of [`find_text`] when [`find_fit`] finds nothing: matches zap messages in a Go
/// panic, and truncated lines.
pub fn find_fallback(text: &str) -> Option<Hit<'_>> {
    let text = text.trim();
    // The Go runtime prints the message of a zap panic a second time.
    if let Some(wordings) =
        text.strip_prefix("panic: ").and_then(|panic_text| CATALOGUE.exact.get(panic_text))
    {
        let (message, wording) = wordings.iter().find(|(_, wording)| wording.needs.is_empty())?;
        return Some(Hit { message, wording, captures: Vec::new() });
    }
    find_cut(text)
}

/// Marks that a terminal, pager or chat adds to a truncated line.
const CUT_MARKS: &[&str] = &["…", "...", ">"];

/// Finds the message of a line that was cut off at the terminal width. The line must contain the
/// wording's longest literal, show that it is truncated, and match no other message equally well.
fn find_cut(text: &str) -> Option<Hit<'_>> {
    // gRPC messages end with `>`, which is also a pager's truncation mark. In gRPC messages each
    // `>` has a matching `<`.
    let (visible, is_marked) = match CUT_MARKS.iter().find_map(|mark| text.strip_suffix(mark)) {
        Some(_) if text.ends_with('>') && count(text, b'<') == count(text, b'>') => (text, false),
        Some(before_mark) => (before_mark, true),
        None => (text, false),
    };
    let is_open = is_marked || is_left_open(visible);
    // Fast path: most texts are complete and do not look truncated.
    if !is_open && !CATALOGUE.text.may_end_within(visible) {
        return None;
    }
    let mut best: Option<(usize, &Template, &str)> = None;
    let mut is_alone = true;
    for start in starts(visible) {
        for template in CATALOGUE.text.partial_matches(start) {
            let Some(met) = template.match_truncated(start, is_open, &mut |_, _| {}) else {
                continue;
            };
            let is_other = |(most, other, _): &(usize, &Template, &str)| {
                *most == met && other.message.id != template.message.id
            };
            if best.as_ref().is_some_and(is_other) {
                is_alone = false;
            } else if best.as_ref().is_none_or(|(most, _, _)| *most < met) {
                (best, is_alone) = (Some((met, template, start)), true);
            }
        }
    }
    let (_, template, start) = best.filter(|_| is_alone)?;
    let mut captures = Vec::new();
    template.match_truncated(start, is_open, &mut |name, text| {
        captures.push((name, Cow::Borrowed(text)))
    });
    Some(Hit { message: template.message, wording: template.wording, captures })
}

/// Whether a quotation mark or parenthesis is left unclosed.
fn is_left_open(text: &str) -> bool {
    if memchr::memchr2(b'"', b'(', text.as_bytes()).is_none() {
        return false;
    }
    count(text, b'"') % 2 == 1 || count(text, b'(') > count(text, b')')
}

fn count(text: &str, sign: u8) -> usize {
    memchr::memchr_iter(sign, text.as_bytes()).count()
}

/// Finds the message of a zap record by its `msg`, and by its fields if several messages share that
/// `msg`.
pub fn find_zap<'a>(msg: &Cow<'a, str>, field: Lookup<'_, 'a>) -> Option<Hit<'a>> {
    if let Some(wordings) = CATALOGUE.exact.get(msg.trim_end()) {
        return exact(wordings, field);
    }
    let owned = |(name, text): (&'static str, Cow<'_, str>)| (name, Cow::Owned(text.into_owned()));
    let Hit { message, wording, captures: from_msg } = match msg {
        Cow::Borrowed(msg) => CATALOGUE.zap.best_at(msg)?.into_hit(),
        Cow::Owned(msg) => {
            let Hit { message, wording, captures } = CATALOGUE.zap.best_at(msg)?.into_hit();
            Hit { message, wording, captures: captures.into_iter().map(owned).collect() }
        }
    };
    let fields = wording.fields.iter().filter_map(|(capture, name)| Some((*capture, field(name)?)));
    Some(Hit { message, wording, captures: fields.chain(from_msg).collect() })
}

/// Among the wordings with the same `msg`, picks the first whose field conditions hold.
fn exact<'a>(
    wordings: &[(&'static Message, &'static Wording)],
    field: Lookup<'_, 'a>,
) -> Option<Hit<'a>> {
    let meets = |wording: &Wording| {
        wording
            .needs
            .iter()
            .all(|(name, text)| field(name).is_some_and(|value| value.contains(text)))
    };
    let (message, wording) = wordings.iter().find(|(_, wording)| meets(wording))?;
    if wording.needs.is_empty()
        && EXITS.contains(&wording.text)
        && let Some(hit) = field("error").and_then(|error| find_fatal(&error))
    {
        return Some(hit);
    }
    let captures = wording
        .fields
        .iter()
        .filter_map(|(capture, name)| Some((*capture, field(name)?)))
        .collect();
    Some(Hit { message, wording, captures })
}

/// The catalog's wordings for one `msg`, looked up once and reused for all records with that `msg`.
#[derive(Clone, Debug)]
pub enum Wordings {
    /// Wordings without placeholders. Empty if the `msg` is unknown.
    Exact(&'static [(&'static Message, &'static Wording)]),
    /// A wording with placeholders, and the values captured from this `msg`.
    Captured(&'static Message, &'static Wording, Vec<MsgCapture>),
}

/// The name of a placeholder and its value in a `msg`.
pub type MsgCapture = (&'static str, String);

/// Returns the wordings that match a zap `msg`.
pub fn wordings_of_zap(msg: &str) -> Wordings {
    if let Some(wordings) = CATALOGUE.exact.get(msg.trim_end()) {
        return Wordings::Exact(wordings);
    }
    let Some(fit) = CATALOGUE.zap.best_at(msg) else { return Wordings::Exact(&[]) };
    let captured = fit.named_captures().map(|(name, text)| (name, text.to_owned())).collect();
    Wordings::Captured(fit.message(), fit.wording(), captured)
}

impl Wordings {
    /// Returns the fields that decide whether a record matches `wording`, or no wording. Returns
    /// `None` if fields alone do not decide it.
    pub fn needed(&self, wording: Option<&Wording>) -> Option<Vec<&'static str>> {
        let Wordings::Exact(wordings) = self else {
            return self
                .only()
                .filter(|(_, only, _)| wording.is_some_and(|wording| std::ptr::eq(*only, wording)))
                .map(|_| Vec::new());
        };
        let is_one = wording
            .is_none_or(|wording| wordings.iter().any(|(_, one)| std::ptr::eq(*one, wording)));
        let is_exit = wordings.iter().any(|(_, wording)| EXITS.contains(&wording.text));
        let needs = wordings.iter().flat_map(|(_, wording)| wording.needs).map(|(field, _)| *field);
        (is_one && !is_exit).then(|| needs.collect())
    }

    /// Returns the wording that applies regardless of the fields, if there is one, with the
    /// captures from the `msg`.
    pub fn only(&self) -> Option<(&'static Message, &'static Wording, &[MsgCapture])> {
        match self {
            Wordings::Exact([(message, wording), ..])
                if wording.needs.is_empty() && !EXITS.contains(&wording.text) =>
            {
                Some((message, wording, &[]))
            }
            Wordings::Exact(_) => None,
            Wordings::Captured(message, wording, captured) => Some((message, wording, captured)),
        }
    }

    /// Returns the message of a record with these fields, like [`find_zap`].
    pub fn hit<'a>(&self, field: Lookup<'_, 'a>) -> Option<Hit<'a>> {
        match self {
            Wordings::Exact(wordings) => exact(wordings, field),
            Wordings::Captured(message, wording, captured) => {
                let fields = wording
                    .fields
                    .iter()
                    .filter_map(|(capture, name)| Some((*capture, field(name)?)));
                let captured =
                    captured.iter().map(|(name, text)| (*name, Cow::Owned(text.clone())));
                Some(Hit { message, wording, captures: fields.chain(captured).collect() })
            }
        }
    }
}

/// zap's `msg` values for a failed start of any cause. The `error` field holds the text that
/// capnslog printed as its last line.
const EXITS: &[&str] = &["discovery failed", "bootstrap failed", "failed to start etcd"];

/// Matches the error of a failed start against the fatal messages.
fn find_fatal<'a>(error: &str) -> Option<Hit<'a>> {
    let hit = find_text(error).filter(|hit| hit.message.fatal)?;
    let mut captures: Vec<(&'static str, Cow<'a, str>)> = hit
        .captures
        .into_iter()
        .map(|(name, text)| (name, Cow::Owned(text.into_owned())))
        .collect();
    if !captures.iter().any(|(name, _)| *name == "error") {
        captures.push(("error", Cow::Owned(error.to_owned())));
    }
    Some(Hit { message: hit.message, wording: hit.wording, captures })
}

/// Finds the message for capnslog's last line of a failed start, which holds only the error. An
/// unknown error counts as a generic failed start.
pub fn find_exit(error: &str) -> Option<Hit<'_>> {
    let field = |name: &str| (name == "error").then_some(Cow::Borrowed(error));
    find_text(error).or_else(|| find_zap(&Cow::Borrowed("discovery failed"), &field))
}

/// Returns the text, and then the text after each prefix like `etcdserver: `.
pub(super) fn starts(text: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(text), |text| after_prefix(text)).take(1 + MAX_PREFIXES)
}

/// Splits `etcdserver: text` into the word that may name a package and the text after the colon.
pub fn word_before_colon(text: &str) -> Option<(&str, &str)> {
    let (word, rest) = text.split_at_checked(word_end(text)?)?;
    Some((word, rest.strip_prefix(": ")?))
}

/// Returns the end of the first word, or `None` if nothing follows it.
pub(super) fn word_end(text: &str) -> Option<usize> {
    text.bytes().position(|byte| !WORD.get(usize::from(byte)).is_some_and(|is_one| *is_one))
}

/// The bytes that can occur in a package name.
static WORD: [bool; 256] = {
    let mut word = [false; 256];
    let mut byte = 0_u8;
    while byte < u8::MAX {
        let is_one = byte.is_ascii_alphanumeric() || matches!(byte, b'/' | b'_' | b'-' | b'.');
        #[expect(clippy::indexing_slicing, reason = "there is a place for each byte")]
        {
            word[byte as usize] = is_one;
        }
        byte += 1;
    }
    word
};

pub(super) fn after_prefix(text: &str) -> Option<&str> {
    let (prefix, rest) = word_before_colon(text)?;
    let is_prefix = prefix == "Error" || prefix.starts_with(|c: char| c.is_ascii_lowercase());
    is_prefix.then_some(rest)
}
