//! A wording that a text fits, and what stands in its holes.

use std::borrow::Cow;

use super::{Hit, Measures, Message, Role, Says, Wording, template::Template};

/// Most named holes of one wording.
const MOST_HOLES: usize = 8;

/// A wording that a text fits, and where in the text its named holes are. Most texts are held against a wording or two that they do not fit, so nothing
/// is put on the heap for it.
#[derive(Clone, Copy, Debug)]
pub struct Fit<'t> {
    template: &'static Template,
    text: &'t str,
    holes: [(u32, u32); MOST_HOLES],
}

/// What stands in a hole of a wording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InHole {
    /// The name of the hole, if it has one.
    pub name: Option<&'static str>,
    /// Where it begins in the text that fits.
    pub from: usize,
    /// Where it ends there.
    pub to: usize,
    /// How many bytes of the wording's words stand behind it, up to the next hole.
    pub behind: usize,
}

/// The wording of a text, for others that are known to have the same.
#[derive(Clone, Copy, Debug)]
pub struct SameWording(&'static Template);

impl SameWording {
    /// What stands in such a text.
    pub fn fit(self, text: &str) -> Option<Fit<'_>> {
        Fit::of(self.0, text)
    }
}

impl<'t> Fit<'t> {
    /// The wording, for other texts.
    pub fn same_wording(&self) -> SameWording {
        SameWording(self.template)
    }

    /// The same for texts that differ from this one in digits alone. None where other digits could be words of the wording.
    pub fn for_other_digits(&self) -> Option<Fit<'static>> {
        (!self.wording().text.bytes().any(|byte| byte.is_ascii_digit())).then(|| self.in_text(""))
    }

    /// The same in such a text.
    pub fn in_text<'o>(&self, text: &'o str) -> Fit<'o> {
        Fit { template: self.template, text, holes: self.holes }
    }

    pub(super) fn of(template: &'static Template, text: &'t str) -> Option<Self> {
        let mut holes = [(0, 0); MOST_HOLES];
        template.fits(text.as_bytes(), &mut holes).then_some(Fit { template, text, holes })
    }

    /// How much text of its own the wording has.
    pub(super) fn weight(&self) -> usize {
        self.template.weight
    }

    pub(super) fn wording(&self) -> &'static Wording {
        self.template.wording
    }

    /// All holes of the wording in the text.
    pub fn holes(&self) -> Vec<InHole> {
        let mut holes = Vec::new();
        let mut keep = |name: &'static str, from, to| holes.push((name, from, to));
        self.template.fits_with(self.text.as_bytes(), &mut keep);
        let words = self.template.words_behind_holes();
        let holes = holes.into_iter().zip(words);
        holes.map(|((name, from, to), behind)| InHole { name: (!name.is_empty()).then_some(name), from, to, behind }).collect()
    }

    /// What becomes of what stands in the named hole at a place.
    pub fn role(&self, place: usize) -> Role {
        self.template.measured.role(place)
    }

    pub(super) fn is_of(&self, template: &Template) -> bool {
        std::ptr::eq(self.template, template)
    }

    /// Where the text begins that fits, in the one around it.
    pub fn begin_in(&self, around: &str) -> usize {
        around.len() - self.text.len()
    }

    /// What stands in the named holes.
    pub(super) fn told(&self) -> impl Iterator<Item = (&'static str, &'t str)> {
        self.template.names.iter().zip(self.holes).filter_map(|(name, hole)| Some((*name, self.in_hole(hole)?)))
    }

    fn in_hole(&self, (from, to): (u32, u32)) -> Option<&'t str> {
        self.text.get(usize::try_from(from).ok()?..usize::try_from(to).ok()?)
    }

    /// The same, to be asked by name.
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
