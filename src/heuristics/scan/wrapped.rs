//! Finds the patterns that a terminal or mail client wrapped across two lines.

use crate::{catalog::TextId, haystack::Trigrams, heuristics::Knowledge};

/// A shorter line was not wrapped. This many characters are searched on each side of the break.
pub(super) const MIN_WRAPPED_LINE_LEN: usize = 60;

const MIN_PATTERN_LEN: usize = 20;

/// Returns the patterns that span the break between two normalized lines.
pub(super) fn wrapped_matches(before: &str, behind: &str, knowledge: &Knowledge) -> Vec<TextId> {
    let start = before.char_indices().rev().nth(MIN_WRAPPED_LINE_LEN - 1).map_or(0, |(at, _)| at);
    let tail = before.get(start..).unwrap_or_default();
    let end = behind.char_indices().nth(MIN_WRAPPED_LINE_LEN).map_or(behind.len(), |(at, _)| at);
    let head = behind.get(..end).unwrap_or_default();
    let spans_line_break = |at: &TextId| {
        knowledge.text(*at).is_some_and(|text| {
            let is_generic = knowledge.kind(text.sign).is_some_and(|kind| kind.is_generic_error);
            let is_whole = head.contains(text.key()) || tail.contains(text.key());
            text.size >= MIN_PATTERN_LEN && !text.has_limit() && !is_generic && !is_whole
        })
    };
    let (mut found, mut trigrams) = (Vec::new(), Trigrams::default());
    for joint in ["", " "] {
        let seam = [tail, joint, head].concat();
        found.extend(knowledge.find(trigrams.index(&seam)).0.into_iter().filter(spans_line_break));
    }
    found.sort_unstable();
    found.dedup();
    found
}
