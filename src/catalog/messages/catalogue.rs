//! Holds the catalog's wordings and finds the one that a text matches.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        LazyLock, OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
};

use aho_corasick::packed;

use super::{
    Form, Message, Wording, all,
    beginnings::{Beginnings, has_in_key},
    find::starts,
    fit::Fit,
    template::{MIN_CUT_BYTES, Template, pieces},
};
use crate::{haystack::Haystack, sort::StableSort};

/// The wordings of one form, with indexes for finding the candidates for a text.
pub(super) struct Templates {
    templates: Vec<LazyTemplate>,
    beginnings: Beginnings,
    /// A bit set of all short byte sequences in the literals, indexed by [`hash_end`].
    ends: OnceLock<Box<[u64; ENDS / 64]>>,
    /// The number of texts that were let through while `ends` was not built.
    unfiltered: AtomicUsize,
    /// Searches for the longest literals of the few unkeyed wordings, which most texts do not
    /// contain. If this searcher is unavailable, all of them are tried.
    others: Option<packed::Searcher>,
    /// The greatest weight among the unkeyed wordings.
    heaviest_other: usize,
}

/// A wording that is prepared when a text first starts like it. A short log needs only a few.
struct LazyTemplate {
    message: &'static Message,
    wording: &'static Wording,
    prepared: OnceLock<Box<Template>>,
}

impl LazyTemplate {
    #[inline]
    fn get(&self) -> &Template {
        self.prepared.get_or_init(|| Box::new(Template::new(self.message, self.wording)))
    }
}

impl Templates {
    fn new(include: fn(&Wording) -> bool) -> Self {
        let mut templates = Vec::new();
        for message in all() {
            for wording in message.wordings.iter().filter(|wording| include(wording)) {
                templates.push(LazyTemplate { message, wording, prepared: OnceLock::new() });
            }
        }
        let mut beginnings = Beginnings::default();
        // The longest is added last and tried first: if it fits, few others need to be tried.
        let mut order: Vec<(usize, &'static str)> =
            templates.iter().map(|it| it.wording.text).enumerate().collect();
        order.stable_sort_by_key(|(_, text)| text.len());
        for (place, text) in order {
            // Only the key matters, so the end of a long literal is not searched for.
            if text
                .as_bytes()
                .first_chunk()
                .is_some_and(|key| !has_in_key(key, |byte| byte == b'{'))
            {
                beginnings.add_literal(text, place);
                continue;
            }
            let mut literals = pieces(text).map(|(literal, _)| literal).enumerate();
            match literals.find(|(_, literal)| !literal.is_empty()) {
                Some((0, literal)) => beginnings.add_literal(literal, place),
                Some((1, literal)) => beginnings.add_after_word(literal, place),
                _ => beginnings.add_unkeyed(place),
            }
        }
        let others =
            || beginnings.all_others().filter_map(|at| templates.get(at)).map(LazyTemplate::get);
        let heaviest_other = others().map(|template| template.weight).max().unwrap_or_default();
        let others = packed::Searcher::new(others().map(Template::key_literal));
        Self {
            templates,
            beginnings,
            ends: OnceLock::new(),
            unfiltered: AtomicUsize::new(0),
            others,
            heaviest_other,
        }
    }

    fn get(&self, at: usize) -> Option<&Template> {
        self.templates.get(at).map(LazyTemplate::get)
    }

    /// Returns the match of the whole text with the most literal text.
    pub(super) fn best_at<'t>(&'static self, text: &'t str) -> Option<Fit<'t>> {
        let mut best: Option<(Fit<'t>, usize)> = None;
        self.beginnings.likely(text, |at| self.update_best(text, at, &mut best));
        let may_be_other = best.as_ref().is_none_or(|(fit, _)| fit.weight() <= self.heaviest_other);
        if may_be_other && self.others.as_ref().is_none_or(|others| others.find(text).is_some()) {
            for at in self.beginnings.others(text) {
                self.update_best(text, at, &mut best);
            }
        }
        best.map(|(fit, _)| fit)
    }

    #[cfg(test)]
    pub(super) fn all(&self) -> impl Iterator<Item = &Template> {
        self.templates.iter().map(LazyTemplate::get)
    }

    /// Returns the wordings that the first bytes of `text` could match if all digits were equal.
    /// The heaviest comes first, so the first match is the best.
    pub(super) fn likely_ignoring_digits(&'static self, text: &str) -> Vec<&'static Template> {
        let mut places = BTreeSet::new();
        self.beginnings.likely_ignoring_digits(text, |at| {
            places.insert(at);
        });
        let mut likely: Vec<_> = places.into_iter().filter_map(|at| self.get(at)).collect();
        likely.stable_sort_by_key(|template| std::cmp::Reverse(template.weight));
        likely
    }

    /// Whether `fit`, the best match among the keyed wordings, is also the best overall.
    pub(super) fn is_best(&self, fit: &Fit<'_>, text: &str) -> bool {
        self.outweighs_others(fit)
            || self.others.as_ref().is_some_and(|others| others.find(text).is_none())
    }

    /// Whether `text` lacks a word of every unkeyed wording that weighs at least as much as `fit`.
    pub(super) fn lacks_others(&self, fit: &Fit<'_>, text: &str) -> bool {
        let mut others = self.beginnings.all_others().filter_map(|at| self.get(at));
        others.all(|other| other.weight < fit.weight() || other.lacks(text))
    }

    /// Whether `fit` has more literal text than every unkeyed wording.
    pub(super) fn outweighs_others(&self, fit: &Fit<'_>) -> bool {
        fit.weight() > self.heaviest_other
    }

    /// Replaces `best` with the wording at index `at` if that wording matches and is better.
    fn update_best<'t>(
        &'static self,
        text: &'t str,
        at: usize,
        best: &mut Option<(Fit<'t>, usize)>,
    ) {
        let Some(template) = self.get(at) else { return };
        // On equal weight, the wording that comes first in the catalog wins.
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

    /// Returns the best match for the text, either from its start or after prefixes like
    /// `etcdserver: `.
    pub(super) fn best<'t>(&'static self, text: &'t str) -> Option<Fit<'t>> {
        let mut best: Option<Fit<'t>> = None;
        for start in starts(text) {
            let found = self.best_at(start);
            if let Some(fit) = found
                .filter(|found| best.as_ref().is_none_or(|best| best.weight() < found.weight()))
            {
                best = Some(fit);
            }
        }
        best
    }

    /// Whether `text` may be cut off inside a literal of some wording, judging by its last bytes.
    /// A wrong yes only costs time.
    pub(super) fn may_end_within(&self, text: &str) -> bool {
        /// Building the set takes about as many instructions as matching this many texts.
        const MAX_UNFILTERED: usize = 100;
        if self.ends.get().is_none()
            && self.unfiltered.fetch_add(1, Ordering::Relaxed) < MAX_UNFILTERED
        {
            return true;
        }
        let ends = self.ends.get_or_init(|| {
            let mut ends = Box::new([0_u64; ENDS / 64]);
            for (words, _) in self.templates.iter().flat_map(|it| pieces(it.wording.text)) {
                for end in words.as_bytes().windows(MIN_CUT_BYTES) {
                    if let Some(place) = end.try_into().ok().map(hash_end)
                        && let Some(bits) = ends.get_mut(place / 64)
                    {
                        *bits |= 1 << (place % 64);
                    }
                }
            }
            ends
        });
        let place = text.as_bytes().last_chunk().map(|end| hash_end(*end));
        place.is_some_and(|place| {
            ends.get(place / 64).is_some_and(|bits| bits >> (place % 64) & 1 == 1)
        })
    }

    /// Returns the wordings that could match the start of `text` and whose longest literal it
    /// contains.
    pub(super) fn partial_matches<'s>(
        &'s self,
        text: &'s str,
    ) -> impl Iterator<Item = &'s Template> {
        let mut places = BTreeSet::new();
        if self.others.as_ref().is_none_or(|others| others.find(text).is_some()) {
            places.extend(self.beginnings.others(text));
        }
        self.beginnings.likely(text, |at| _ = places.insert(at));
        places
            .into_iter()
            .filter_map(|at| self.get(at))
            .filter(move |template| Haystack::from(text).contains(template.key_literal()))
    }
}

/// The size of `Templates::ends` in bits: several times the number of distinct byte sequences in
/// all wordings.
const ENDS: usize = 1 << 16;

/// Hashes bytes to a number below [`ENDS`]. The high bits of the product depend on all bytes.
fn hash_end(bytes: [u8; MIN_CUT_BYTES]) -> usize {
    usize::try_from(u32::from_le_bytes(bytes).wrapping_mul(0x9e37_79b9) >> 16).unwrap_or_default()
}

/// All wordings, prepared for matching. Each form is built lazily because most logs use only one.
pub(super) struct Catalogue {
    pub text: LazyLock<Templates>,
    pub zap: LazyLock<Templates>,
    /// The zap messages without placeholders, by `msg`, most specific field conditions first.
    pub exact: LazyLock<ByMsg>,
}

type ByMsg = BTreeMap<&'static str, Vec<(&'static Message, &'static Wording)>>;

fn wordings() -> impl Iterator<Item = (&'static Message, &'static Wording)> {
    all().flat_map(|message| message.wordings.iter().map(move |wording| (message, wording)))
}

pub(super) static CATALOGUE: Catalogue = Catalogue {
    text: LazyLock::new(|| Templates::new(|wording| wording.form == Form::Text)),
    zap: LazyLock::new(|| {
        Templates::new(|wording| wording.form == Form::Zap && wording.text.contains('{'))
    }),
    exact: LazyLock::new(exact_wordings),
};

fn exact_wordings() -> ByMsg {
    let mut exact = ByMsg::new();
    for (message, wording) in
        wordings().filter(|(_, wording)| wording.form == Form::Zap && !wording.text.contains('{'))
    {
        exact.entry(wording.text).or_default().push((message, wording));
    }
    let weight =
        |wording: &Wording| wording.needs.iter().map(|(_, text)| text.len()).sum::<usize>();
    for wordings in exact.values_mut() {
        wordings.stable_sort_by_key(|(_, wording)| std::cmp::Reverse(weight(wording)));
    }
    exact
}
