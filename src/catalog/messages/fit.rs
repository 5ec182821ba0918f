//! The match of a text against a wording, with the positions of its placeholders.

use std::borrow::Cow;

use super::{Hit, Measures, Message, MessageMatch, Role, Wording, template::Template};

/// The maximum number of named placeholders in a wording.
const MAX_PLACEHOLDERS: usize = 8;

/// A wording that a text matches, and the positions of its named placeholders. It does not
/// allocate, because most texts are first tried against a wording or two that fail.
#[derive(Clone, Copy, Debug)]
pub struct Fit<'t> {
    template: &'static Template,
    text: &'t str,
    placeholders: [(u32, u32); MAX_PLACEHOLDERS],
}

/// The part of a text that a placeholder matched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlaceholderSpan {
    /// The name of the placeholder, if it has one.
    pub name: Option<&'static str>,
    /// The start offset in the matched text.
    pub from: usize,
    /// The end offset in the matched text.
    pub to: usize,
    /// The length in bytes of the literal text between this placeholder and the next.
    pub next_literal_len: usize,
}

/// A handle to a wording, for matching other texts that are known to have the same wording.
#[derive(Clone, Copy, Debug)]
pub struct SameWording(&'static Template);

impl SameWording {
    /// Matches `text` against the wording.
    pub fn fit(self, text: &str) -> Option<Fit<'_>> {
        Fit::of(self.0, text)
    }
}

impl<'t> Fit<'t> {
    /// Returns a handle for matching other texts against the same wording.
    pub fn same_wording(&self) -> SameWording {
        SameWording(self.template)
    }

    /// Returns this match for reuse on texts that differ only in digits. Returns `None` if the
    /// wording itself contains digits.
    pub fn for_other_digits(&self) -> Option<Fit<'static>> {
        (!self.wording().text.bytes().any(|byte| byte.is_ascii_digit())).then(|| self.in_text(""))
    }

    /// Applies this match to a text that differs only in digits.
    pub fn in_text<'o>(&self, text: &'o str) -> Fit<'o> {
        Fit { template: self.template, text, placeholders: self.placeholders }
    }

    pub(super) fn of(template: &'static Template, text: &'t str) -> Option<Self> {
        let mut holes = [(0, 0); MAX_PLACEHOLDERS];
        template.fits(text.as_bytes(), &mut holes).then_some(Fit {
            template,
            text,
            placeholders: holes,
        })
    }

    /// Returns the length of the wording's literal text.
    pub(super) fn weight(&self) -> usize {
        self.template.weight
    }

    pub(super) fn wording(&self) -> &'static Wording {
        self.template.wording
    }

    /// Returns the spans of all placeholders, named or not.
    pub fn placeholder_spans(&self) -> Vec<PlaceholderSpan> {
        let mut holes = Vec::new();
        let mut keep = |name: &'static str, from, to| holes.push((name, from, to));
        self.template.fits_with(self.text.as_bytes(), &mut keep);
        let words = self.template.next_literal_lens();
        let holes = holes.into_iter().zip(words);
        holes
            .map(|((name, from, to), behind)| PlaceholderSpan {
                name: (!name.is_empty()).then_some(name),
                from,
                to,
                next_literal_len: behind,
            })
            .collect()
    }

    /// Returns the role of the named placeholder at index `place`.
    pub fn role(&self, place: usize) -> Role {
        self.template.measured.role(place)
    }

    pub(super) fn has_template(&self, template: &Template) -> bool {
        std::ptr::eq(self.template, template)
    }

    /// Returns the offset of the matched text, which is a suffix of `around`.
    pub fn offset_in(&self, around: &str) -> usize {
        around.len() - self.text.len()
    }

    /// Returns the names and values of the named placeholders.
    pub(super) fn named_captures(&self) -> impl Iterator<Item = (&'static str, &'t str)> {
        self.template
            .names
            .iter()
            .zip(self.placeholders)
            .filter_map(|(name, hole)| Some((*name, self.slice(hole)?)))
    }

    fn slice(&self, (from, to): (u32, u32)) -> Option<&'t str> {
        self.text.get(usize::try_from(from).ok()?..usize::try_from(to).ok()?)
    }

    /// Converts the match to a `Hit`, which stores the captures by name.
    pub fn into_hit(self) -> Hit<'t> {
        let mut captures = Vec::with_capacity(self.template.names.len());
        captures.extend(self.named_captures().map(|(name, text)| (name, Cow::Borrowed(text))));
        Hit::new(self.template.message, self.template.wording, captures)
    }
}

impl MessageMatch for Fit<'_> {
    fn message(&self) -> &'static Message {
        self.template.message
    }

    fn captures(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.named_captures()
    }

    #[inline]
    fn capture(&self, name: &str) -> Option<&str> {
        self.slice(
            *self.placeholders.get(self.template.names.iter().position(|known| *known == name)?)?,
        )
    }

    fn measures(&self) -> Measures<'_> {
        self.template.measured.extract(|name| self.slice(*self.placeholders.get(name)?))
    }

    fn peer(&self) -> Option<&str> {
        self.slice(*self.placeholders.get(self.template.peer?)?)
    }

    fn hit(&self) -> Cow<'_, Hit<'_>> {
        Cow::Owned(self.into_hit())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::messages::catalogue::CATALOGUE;

    #[test]
    fn no_wording_exceeds_the_placeholder_limit() {
        for template in CATALOGUE.text.all().chain(CATALOGUE.zap.all()) {
            assert!(template.names.len() <= MAX_PLACEHOLDERS, "{}", template.wording.text);
        }
    }
}
