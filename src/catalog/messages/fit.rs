//! The match of a text against a wording, with the positions of its placeholders.

use std::borrow::Cow;

use super::{Hit, Measures, Message, Role, Says, Wording, template::Template};

/// The maximum number of named placeholders in a wording.
const MOST_HOLES: usize = 8;

/// A wording that a text matches, and the positions of its named placeholders. It does not allocate, because most texts are first tried against a wording or two that fail.
#[derive(Clone, Copy, Debug)]
pub struct Fit<'t> {
    template: &'static Template,
    text: &'t str,
    holes: [(u32, u32); MOST_HOLES],
}

/// The part of a text that a placeholder matched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InHole {
    /// The name of the placeholder, if it has one.
    pub name: Option<&'static str>,
    /// The start offset in the matched text.
    pub from: usize,
    /// The end offset in the matched text.
    pub to: usize,
    /// The length in bytes of the literal text between this placeholder and the next.
    pub behind: usize,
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

    /// Returns this match for reuse on texts that differ only in digits. Returns `None` if the wording itself contains digits.
    pub fn for_other_digits(&self) -> Option<Fit<'static>> {
        (!self.wording().text.bytes().any(|byte| byte.is_ascii_digit())).then(|| self.in_text(""))
    }

    /// Applies this match to a text that differs only in digits.
    pub fn in_text<'o>(&self, text: &'o str) -> Fit<'o> {
        Fit { template: self.template, text, holes: self.holes }
    }

    pub(super) fn of(template: &'static Template, text: &'t str) -> Option<Self> {
        let mut holes = [(0, 0); MOST_HOLES];
        template.fits(text.as_bytes(), &mut holes).then_some(Fit { template, text, holes })
    }

    /// Returns the length of the wording's literal text.
    pub(super) fn weight(&self) -> usize {
        self.template.weight
    }

    pub(super) fn wording(&self) -> &'static Wording {
        self.template.wording
    }

    /// Returns the spans of all placeholders, named or not.
    pub fn holes(&self) -> Vec<InHole> {
        let mut holes = Vec::new();
        let mut keep = |name: &'static str, from, to| holes.push((name, from, to));
        self.template.fits_with(self.text.as_bytes(), &mut keep);
        let words = self.template.words_behind_holes();
        let holes = holes.into_iter().zip(words);
        holes.map(|((name, from, to), behind)| InHole { name: (!name.is_empty()).then_some(name), from, to, behind }).collect()
    }

    /// Returns the role of the named placeholder at index `place`.
    pub fn role(&self, place: usize) -> Role {
        self.template.measured.role(place)
    }

    pub(super) fn is_of(&self, template: &Template) -> bool {
        std::ptr::eq(self.template, template)
    }

    /// Returns the offset of the matched text, which is a suffix of `around`.
    pub fn begin_in(&self, around: &str) -> usize {
        around.len() - self.text.len()
    }

    /// Returns the names and values of the named placeholders.
    pub(super) fn told(&self) -> impl Iterator<Item = (&'static str, &'t str)> {
        self.template.names.iter().zip(self.holes).filter_map(|(name, hole)| Some((*name, self.in_hole(hole)?)))
    }

    fn in_hole(&self, (from, to): (u32, u32)) -> Option<&'t str> {
        self.text.get(usize::try_from(from).ok()?..usize::try_from(to).ok()?)
    }

    /// Converts the match to a `Hit`, which stores the captures by name.
    pub fn into_hit(self) -> Hit<'t> {
        let mut captures = Vec::with_capacity(self.template.names.len());
        captures.extend(self.told().map(|(name, text)| (name, Cow::Borrowed(text))));
        Hit::of(self.template.message, self.template.wording, captures)
    }
}

impl Says for Fit<'_> {
    fn message(&self) -> &'static Message {
        self.template.message
    }

    fn captures(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.told()
    }

    #[inline]
    fn capture(&self, name: &str) -> Option<&str> {
        self.in_hole(*self.holes.get(self.template.names.iter().position(|known| *known == name)?)?)
    }

    fn measures(&self) -> Measures<'_> {
        self.template.measured.of(|name| self.in_hole(*self.holes.get(name)?))
    }

    fn peer(&self) -> Option<&str> {
        self.in_hole(*self.holes.get(self.template.peer?)?)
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
    fn there_is_room_for_the_holes_of_every_wording() {
        for template in CATALOGUE.text.all().chain(CATALOGUE.zap.all()) {
            assert!(template.names.len() <= MOST_HOLES, "{}", template.wording.text);
        }
    }
}
