//! Builds the sentences about the recorded history that all report formats share.

use super::{
    answer::{Answer, MAX_PHRASE_COLUMNS},
    instant::{self, in_sentence},
    names::lookup_text,
    units, wrap,
};
use crate::{
    diagnosis::{PatternRow, SeriesRow, TimeSpan},
    words::{Values, Words, fill},
};

/// Maximum number of patterns under the headline.
const MAX_PATTERN_ROWS: usize = 3;

/// Maximum width of a sentence. Real ones are shorter, but they contain names from the evidence.
const MAX_SENTENCE_COLUMNS: usize = 800;

/// Maximum number of listed episodes of a pattern, and of listed gaps of a source.
const MAX_TIMES: usize = 8;

impl<'a> Answer<'a> {
    pub(super) fn patterns(&self) -> &'a [PatternRow] {
        self.diagnosis.history.as_ref().map(|it| it.patterns.as_slice()).unwrap_or_default()
    }

    /// Returns a sentence for each pattern that is not among the `shown` sentences. For one that
    /// is, only the order of its signals is added.
    pub(super) fn pattern_sentences(&self, shown: &[String]) -> Vec<String> {
        let words = self.language;
        let is_shown = |sentence: &str| {
            let sentence = in_sentence(sentence);
            shown.iter().any(|it| it.contains(sentence.trim_end_matches(['.', '。'])))
        };
        let (told, new): (Vec<&PatternRow>, Vec<&PatternRow>) =
            self.patterns().iter().partition(|pattern| is_shown(&pattern.says));
        let order = (told.first().and_then(|pattern| pattern.moved_first.as_deref()))
            .filter(|order| !is_shown(order))
            .map(|order| wrap::cut(&in_sentence(order), MAX_SENTENCE_COLUMNS));
        let rows = new.iter().take(MAX_PATTERN_ROWS).map(|it| pattern_sentence(it, words));
        order.into_iter().chain(rows).collect()
    }

    /// Returns the sentence on what was recorded and what is missing.
    pub(super) fn history_sentence(&self) -> Option<String> {
        let history = self.diagnosis.history.as_ref().filter(|it| !it.says.is_empty())?;
        Some(labelled(self.language.history.recorded, &history.says))
    }
}

fn labelled(template: &str, says: &str) -> String {
    fill(template, &Values::from([("says", wrap::cut(&in_sentence(says), MAX_SENTENCE_COLUMNS))]))
}

/// Describes a pattern with its state, and with the signal that moved first.
pub(super) fn pattern_sentence(pattern: &PatternRow, words: &Words) -> String {
    let parts: Vec<&str> = [Some(&pattern.says), pattern.moved_first.as_ref()]
        .into_iter()
        .flatten()
        .map(String::as_str)
        .collect();
    labelled(lookup_text(words.episodes.states, pattern.state), &parts.join(words.answer.list[2]))
}

/// Returns a title for a pattern's episodes, and the times of the newest ones.
pub(super) fn episode_times(pattern: &PatternRow, words: &Words) -> (String, Vec<String>) {
    let times: Vec<String> =
        newest(&pattern.episodes).iter().map(|it| period(*it, words)).collect();
    let is_all = times.len() as u64 >= pattern.count;
    let values =
        Values::from([("n", times.len().to_string()), ("count", units::grouped(pattern.count))]);
    (fill(if is_all { words.history.episodes } else { words.history.newest }, &values), times)
}

/// Describes a source, and its newest gaps.
pub(super) fn source_lines(source: &SeriesRow, words: &Words) -> (String, Vec<String>) {
    let own = &words.history;
    let values = Values::from([
        ("member", wrap::cut(&source.member.escaped().to_string(), MAX_PHRASE_COLUMNS)),
        ("origin", lookup_text(own.origins, source.origin).to_owned()),
        ("step", units::span(source.step_us)),
        ("period", period(source.span, words)),
    ]);
    let earlier = source.gaps.len().checked_sub(MAX_TIMES).filter(|n| *n > 0);
    let earlier = earlier.map(|n| fill(own.earlier_gaps, &Values::from([("n", n.to_string())])));
    let gaps = newest(&source.gaps).iter().map(|gap| {
        let why = lookup_text(words.recorded.gap_reasons, gap.why).to_owned();
        fill(own.gap, &Values::from([("period", period(gap.span, words)), ("why", why)]))
    });
    (fill(own.source, &values), earlier.into_iter().chain(gaps).collect())
}

fn newest<T>(all: &[T]) -> &[T] {
    all.get(all.len().saturating_sub(MAX_TIMES)..).unwrap_or_default()
}

/// Formats a period like `2026-11-22 16:17:02 to 16:17:42 UTC (40 s)`.
pub(super) fn period(span: TimeSpan, words: &Words) -> String {
    let [from, to] = instant::span(&span.from.to_string(), &span.to.to_string());
    if from == to {
        return from;
    }
    // Whole seconds, so that the length agrees with the printed times.
    let seconds = span.to.as_second().abs_diff(span.from.as_second());
    let length = units::rounded_span(seconds);
    fill(words.history.period, &Values::from([("from", from), ("to", to), ("length", length)]))
}
