//! Builds the `history` of a diagnosis: what was measured, its gaps, and the patterns.

use jiff::Timestamp;

use super::{
    Described, code_of,
    sentences::{date, duration, text},
};
use crate::{
    diagnosis::{History, PatternRow, SeriesGap, SeriesRow, TimeSpan},
    facts::{Facts, Series},
    recording::format::{Note, Origin},
    rules::finding_builder::list,
    sort::StableSort,
    state::claims::passes_checks,
    state::limits::CURRENT_FAULT_WINDOW,
    state::recorded::{
        Recorded,
        gaps::gaps,
        track::{Span, is_of_etcd},
    },
    text::Untrusted,
    words::{Values, Words, fill},
};

/// Maximum number of episodes of a pattern, and of gaps of a series, that are listed.
const MAX_LISTED: usize = 500;

/// Converts milliseconds since 1970.
pub fn timestamp(at_ms: i64) -> Timestamp {
    Timestamp::from_millisecond(at_ms).unwrap_or(Timestamp::UNIX_EPOCH)
}

fn time_span(span: Span) -> TimeSpan {
    TimeSpan { from: timestamp(span.from_ms), to: timestamp(span.to_ms) }
}

fn micros(ms: i64) -> u64 {
    u64::try_from(ms).unwrap_or_default().saturating_mul(1000)
}

/// Returns the history, or `None` if nothing was measured over time.
pub fn history(
    recorded: &Recorded<'_>,
    all: &[Described<'_>],
    facts: &Facts,
    words: &Words,
) -> Option<History> {
    let sources: Vec<SeriesRow> =
        facts.series.iter().filter_map(|series| series_row(series, facts)).collect();
    let patterns = all.iter().map(|described| pattern_row(recorded, described, words)).collect();
    (!sources.is_empty()).then(|| History {
        says: summary(recorded, facts, words),
        sources,
        patterns,
    })
}

fn name_of(series: &Series, facts: &Facts) -> Untrusted {
    series.member.map_or_else(|| series.host.clone(), |at| facts.key(at))
}

fn extent(series: &Series) -> Option<Span> {
    let (first, last) = (series.steps.first()?, series.steps.last()?);
    Some(Span { from_ms: Span::of(first).from_ms, to_ms: Span::of(last).to_ms })
}

fn series_row(series: &Series, facts: &Facts) -> Option<SeriesRow> {
    let all = gaps(series);
    let newest = all.iter().skip(all.len().saturating_sub(MAX_LISTED));
    Some(SeriesRow {
        member: name_of(series, facts),
        origin: series.origin.as_str(),
        span: time_span(extent(series)?),
        step_us: micros(series.step_ms),
        gaps: newest.map(|gap| SeriesGap { span: time_span(gap.span), why: gap.why }).collect(),
    })
}

fn pattern_row(recorded: &Recorded<'_>, described: &Described<'_>, words: &Words) -> PatternRow {
    let (pattern, texts) = (described.pattern, &words.recorded);
    let moved_first = recorded.order(pattern).map(|order| {
        let values = Values::from([
            ("first", text(texts.signs, order.first).to_owned()),
            ("next", text(texts.signs, order.next).to_owned()),
            ("lead", duration(order.lead_ms, words)),
        ]);
        fill(texts.moved_first, &values)
    });
    let newest = pattern.episodes.iter().skip(pattern.episodes.len().saturating_sub(MAX_LISTED));
    PatternRow {
        kind: pattern.cause.as_str(),
        label: text(texts.labels, pattern.cause.as_str()).to_owned(),
        code: code_of(pattern.cause),
        state: pattern.course.as_str(),
        members: described.keys.clone(),
        says: described.says.clone(),
        moved_first,
        count: pattern.episodes.len() as u64,
        period_us: pattern.period.map(|period| micros(period.ms)),
        suspect: described.company.row(),
        episodes: newest.map(|episode| time_span(episode.span)).collect(),
        evidence: described.evidence.clone(),
    }
}

/// Says what was measured and what was not. sar does not measure etcd, so it is left out.
fn summary(recorded: &Recorded<'_>, facts: &Facts, words: &Words) -> String {
    let texts = &words.recorded;
    let named = |sentence: &str, mut names: Vec<Untrusted>| {
        names.stable_sort();
        names.dedup();
        let values = Values::from([("members", words.value(&list(&names)))]);
        (!names.is_empty()).then(|| fill(sentence, &values))
    };
    let names_where = |is_meant: &dyn Fn(&Series) -> bool| {
        facts.series.iter().filter(|one| is_meant(one)).map(|one| name_of(one, facts)).collect()
    };
    let mut sentences = Vec::new();
    if let Some(measured) = measured_sentence(recorded, facts, words) {
        let is_measured = |at: &usize| recorded.tracks.iter().any(|one| one.member == Some(*at));
        let are_all_known = recorded.tracks.iter().all(|track| track.member.is_some());
        let others = facts.expected().filter(|at| are_all_known && !is_measured(at));
        sentences.push(measured);
        sentences.extend(named(texts.not_measured, others.map(|at| facts.key(at)).collect()));
        if i128::from(recorded.unmeasured_ms) > CURRENT_FAULT_WINDOW.as_millis() {
            let values = Values::from([("length", duration(recorded.unmeasured_ms, words))]);
            sentences.push(fill(texts.outdated, &values));
        }
        sentences.extend(gap_sentence(facts, words));
    }
    let is_unanswered = |series: &Series| series.origin != Origin::Sar && !is_of_etcd(series);
    sentences.extend(named(texts.no_metrics, names_where(&is_unanswered)));
    let is_partial =
        |series: &Series| series.notes.iter().any(|(note, _)| note.what == Note::PARTIAL);
    sentences.extend(named(texts.partial, names_where(&is_partial)));
    let misses_programs = |series: &Series| {
        series.origin == Origin::Watch
            && !series.sees_all_processes
            && !recorded.patterns.is_empty()
    };
    sentences.extend(named(texts.without_root, names_where(&misses_programs)));
    sentences.join(words.answer.list[2])
}

fn measured_sentence(recorded: &Recorded<'_>, facts: &Facts, words: &Words) -> Option<String> {
    let tracks = || recorded.tracks.iter();
    let from_ms =
        tracks().filter_map(|track| track.steps.first()).map(|one| one.span.from_ms).min()?;
    let to_ms = tracks().filter_map(|track| track.steps.last()).map(|one| one.span.to_ms).max()?;
    let names: Vec<Untrusted> = tracks().map(|track| track.name.clone()).collect();
    let mut values = Values::from([
        ("members", words.value(&list(&names))),
        ("length", duration(to_ms - from_ms, words)),
        ("end", date(to_ms)),
    ]);
    // A hung member can still serve its metrics, in which nothing moves.
    let mut members = tracks().filter_map(|track| track.member);
    let has_failed_check =
        members.any(|at| facts.answers_of(at).next().is_some() && !passes_checks(facts, at));
    let is_quiet = recorded.patterns.is_empty() && !has_failed_check;
    values.extend(is_quiet.then(|| ("quiet", String::new())));
    Some(fill(words.recorded.measured, &values))
}

/// Tells the longest gap, and how many there are.
fn gap_sentence(facts: &Facts, words: &Words) -> Option<String> {
    let of_etcd = facts.series.iter().filter(|series| is_of_etcd(series));
    let all: Vec<_> =
        of_etcd.flat_map(|series| gaps(series).into_iter().map(move |gap| (series, gap))).collect();
    let (series, longest) = all.iter().max_by_key(|(_, gap)| gap.span.length_ms())?;
    let mut values = Values::from([
        ("members", name_of(series, facts).escaped().to_string()),
        ("length", duration(longest.span.length_ms(), words)),
        ("from", date(longest.span.from_ms)),
        ("why", text(words.recorded.gap_reasons, longest.why).to_owned()),
    ]);
    values.extend((all.len() > 1).then(|| ("count", all.len().to_string())));
    Some(fill(words.recorded.gap, &values))
}
