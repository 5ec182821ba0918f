//! The wordings of the catalogue, and which of them a text has.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{LazyLock, OnceLock},
};

use aho_corasick::packed;

use super::{
    Form, Message, Wording, all,
    beginnings::Beginnings,
    find::starts,
    fit::Fit,
    template::{Part, SHOWS_CUT, Template},
};

/// Wordings of one form, with what finds those that a text may have.
pub(super) struct Templates {
    templates: Vec<Template>,
    beginnings: Beginnings,
    /// What some bytes of the words can be, by [`place_of`] a bit each; built when it is first needed.
    ends: OnceLock<Box<[u64; ENDS / 64]>>,
    /// Of the telling words of those that the beginning of a text does not tell apart: few, and most texts have none. None only where this way of
    /// searching cannot be had: then all are tried.
    others: Option<packed::Searcher>,
    /// The most words that one of them has.
    heaviest_other: usize,
}

impl Templates {
    fn new(is_one: fn(&Wording) -> bool) -> Self {
        let own = wordings().filter(|(_, wording)| is_one(wording));
        let templates: Vec<_> = own.map(|(message, wording)| Template::new(message, wording)).collect();
        let mut beginnings = Beginnings::default();
        // The heaviest first: if it fits, the others need not be tried.
        let mut order: Vec<(usize, &Template)> = templates.iter().enumerate().collect();
        order.sort_by_key(|(_, template)| std::cmp::Reverse(template.weight));
        for (place, template) in order {
            match template.parts.as_slice() {
                [Part::Literal(literal), ..] => beginnings.begins(literal.text, place),
                [Part::Hole(_), Part::Literal(literal), ..] => beginnings.begins_with_word(literal.text, place),
                _ => beginnings.begins_anyhow(place),
            }
        }
        let others = || beginnings.all_others().filter_map(|at| templates.get(at));
        let heaviest_other = others().map(|template| template.weight).max().unwrap_or_default();
        let others = packed::Searcher::new(others().map(Template::telling));
        Self { templates, beginnings, ends: OnceLock::new(), others, heaviest_other }
    }

    /// The wording that the whole text fits, the one with the most literal text, and what stands in its named holes.
    pub(super) fn best_at<'t>(&'static self, text: &'t str) -> Option<Fit<'t>> {
        let mut best: Option<(Fit<'t>, usize)> = None;
        self.beginnings.likely(text, |at| self.better(text, at, &mut best));
        let may_be_other = best.as_ref().is_none_or(|(fit, _)| fit.weight() <= self.heaviest_other);
        if may_be_other && self.others.as_ref().is_none_or(|others| others.find(text).is_some()) {
            for at in self.beginnings.others(text) {
                self.better(text, at, &mut best);
            }
        }
        best.map(|(fit, _)| fit)
    }

    #[cfg(test)]
    pub(super) fn all(&self) -> impl Iterator<Item = &Template> {
        self.templates.iter()
    }

    /// The wordings that a text may have by its first bytes if digits in these were others, the ones with most words first: the first one that fits is
    /// the best of them.
    pub(super) fn likely_but_for_digits(&'static self, text: &str) -> Vec<&'static Template> {
        let mut places = BTreeSet::new();
        self.beginnings.likely_but_for_digits(text, |at| {
            places.insert(at);
        });
        let mut likely: Vec<_> = places.into_iter().filter_map(|at| self.templates.get(at)).collect();
        likely.sort_by_key(|template| std::cmp::Reverse(template.weight));
        likely
    }

    /// Whether the best of the likely wordings is the best of all.
    pub(super) fn is_best(&self, fit: &Fit<'_>, text: &str) -> bool {
        self.is_beyond_others(fit) || self.others.as_ref().is_some_and(|others| others.find(text).is_none())
    }

    /// Whether a text lacks words of all of those that have as many words as its own wording, and which its beginning does not tell apart.
    pub(super) fn lacks_others(&self, fit: &Fit<'_>, text: &str) -> bool {
        let mut others = self.beginnings.all_others().filter_map(|at| self.templates.get(at));
        others.all(|other| other.weight < fit.weight() || other.lacks(text))
    }

    /// Whether a wording has more words than any of those that the beginning of a text does not tell apart.
    pub(super) fn is_beyond_others(&self, fit: &Fit<'_>) -> bool {
        fit.weight() > self.heaviest_other
    }

    /// Takes a wording that fits, if it is better than the best.
    fn better<'t>(&'static self, text: &'t str, at: usize, best: &mut Option<(Fit<'t>, usize)>) {
        let Some(template) = self.templates.get(at) else { return };
        // Of two with as many words the first of the catalogue counts.
        let is_less = |(fit, place): &(Fit<'_>, usize)| {
            (fit.weight(), std::cmp::Reverse(*place)) > (template.weight, std::cmp::Reverse(at))
        };
        if best.as_ref().is_some_and(is_less) {
            return;
        }
        if let Some(fit) = Fit::of(template, text) {
            *best = Some((fit, at));
        }
    }

    /// The wording that the text fits, itself or behind prefixes like `etcdserver: `.
    pub(super) fn best<'t>(&'static self, text: &'t str) -> Option<Fit<'t>> {
        let mut best: Option<Fit<'t>> = None;
        for start in starts(text) {
            let found = self.best_at(start);
            if let Some(fit) = found.filter(|found| best.as_ref().is_none_or(|best| best.weight() < found.weight())) {
                best = Some(fit);
            }
        }
        best
    }

    /// Whether a text may end within the words of a wording, far enough in them to show it: a look at its last bytes.
    pub(super) fn may_end_within(&self, text: &str) -> bool {
        let ends = self.ends.get_or_init(|| {
            let mut ends = Box::new([0_u64; ENDS / 64]);
            for words in self.templates.iter().flat_map(Template::literals) {
                for end in words.as_bytes().windows(SHOWS_CUT) {
                    if let Some(place) = end.try_into().ok().map(place_of)
                        && let Some(bits) = ends.get_mut(place / 64)
                    {
                        *bits |= 1 << (place % 64);
                    }
                }
            }
            ends
        });
        let place = text.as_bytes().last_chunk().map(|end| place_of(*end));
        place.is_some_and(|place| ends.get(place / 64).is_some_and(|bits| bits >> (place % 64) & 1 == 1))
    }

    /// Wordings that a text may begin like, and whose telling words stand in it.
    pub(super) fn told_in<'s>(&'s self, text: &'s str) -> impl Iterator<Item = &'s Template> {
        let mut places: BTreeSet<usize> = self.beginnings.others(text).collect();
        self.beginnings.likely(text, |at| _ = places.insert(at));
        places.into_iter().filter_map(|at| self.templates.get(at)).filter(|template| text.contains(template.telling()))
    }
}

/// Several times as many as there are groups of that many bytes in all wordings.
const ENDS: usize = 1 << 16;

/// A number for some bytes, below [`ENDS`]: the high bits of a product depend on all of them.
fn place_of(bytes: [u8; SHOWS_CUT]) -> usize {
    usize::try_from(u32::from_le_bytes(bytes).wrapping_mul(0x9e37_79b9) >> 16).unwrap_or_default()
}

/// All wordings, ready to be held against texts. Most logs have those of one form.
pub(super) struct Catalogue {
    pub text: LazyLock<Templates>,
    pub zap: LazyLock<Templates>,
    /// zap messages without holes, the ones with most needs first.
    pub exact: BTreeMap<&'static str, Vec<(&'static Message, &'static Wording)>>,
}

fn wordings() -> impl Iterator<Item = (&'static Message, &'static Wording)> {
    all().flat_map(|message| message.wordings.iter().map(move |wording| (message, wording)))
}

pub(super) static CATALOGUE: LazyLock<Catalogue> = LazyLock::new(|| {
    let mut exact: BTreeMap<&'static str, Vec<(&'static Message, &'static Wording)>> = BTreeMap::new();
    for (message, wording) in wordings().filter(|(_, wording)| wording.form == Form::Zap && !wording.text.contains('{')) {
        exact.entry(wording.text).or_default().push((message, wording));
    }
    let weight = |wording: &Wording| wording.needs.iter().map(|(_, text)| text.len()).sum::<usize>();
    for wordings in exact.values_mut() {
        wordings.sort_by_key(|(_, wording)| std::cmp::Reverse(weight(wording)));
    }
    Catalogue {
        text: LazyLock::new(|| Templates::new(|wording| wording.form == Form::Text)),
        zap: LazyLock::new(|| Templates::new(|wording| wording.form == Form::Zap && wording.text.contains('{'))),
        exact,
    }
});
