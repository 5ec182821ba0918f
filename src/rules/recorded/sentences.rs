//! Words a pattern: what happened and how often, and what else was active then.

use jiff::SignedDuration;

use super::timestamp;
use crate::{
    diagnosis::{Evidence, SuspectRow},
    recording::format::Origin,
    rules::{episode_sentence::span, finding_builder::list},
    state::{
        history::Course,
        recorded::{
            Pattern,
            cause::Cause,
            episodes::Bounds,
            median,
            period::Period,
            suspect::{Activity, HostLoad, Resource, Search, Suspect},
        },
    },
    text::{self, Untrusted},
    words::{Values, Words, fill},
};

/// Returns the text for a key of a table of words.
pub(super) fn text(table: &[(&str, &'static str)], key: &str) -> &'static str {
    table.iter().find(|(name, _)| *name == key).map_or("", |(_, text)| text)
}

/// Formats milliseconds as a duration with about two digits.
pub(super) fn duration(ms: i64, words: &Words) -> String {
    span(SignedDuration::from_millis(ms), words)
}

/// Formats a time in whole seconds.
pub(super) fn date(at_ms: i64) -> String {
    timestamp(at_ms).strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

/// Formats KiB in decimal units.
pub(super) fn size(kib: i64) -> String {
    text::bytes(u64::try_from(kib).unwrap_or_default().saturating_mul(1024))
}

/// Returns the sentence on the episodes of a pattern.
pub(super) fn what_happened(
    pattern: &Pattern,
    keys: &[Untrusted],
    words: &Words,
) -> Option<String> {
    let (texts, first, last) = (&words.recorded, pattern.episodes.first()?, pattern.last()?);
    let mut values = Values::from([
        ("count", pattern.episodes.len().to_string()),
        ("first", date(first.span.from_ms)),
        ("last", date(last.from_ms)),
    ]);
    values.extend((!keys.is_empty()).then(|| ("members", words.value(&list(keys)))));
    let stalls = || pattern.episodes.iter().filter_map(|episode| episode.stall_ms);
    let goes_on = pattern.period.is_some() && pattern.course == Course::Recurring;
    let what = text(if goes_on { texts.present } else { texts.past }, pattern.cause.as_str());
    let (template, stall_ms) = match &pattern.period {
        Some(period) => {
            values.extend(rhythm(period, words));
            values.insert("last", date(period.last_ms));
            let others = pattern.episodes.len() - period.hits;
            values.extend((others > 0).then(|| ("others", others.to_string())));
            (texts.regular, median(stalls()))
        }
        None if pattern.episodes.len() == 1 => (words.episodes.once, stalls().max()),
        None => (words.episodes.irregular, stalls().max()),
    };
    values.extend(match pattern.bounds() {
        Some(bounds) => range(bounds, words).map(|range| ("range", range)),
        None => stall_ms.filter(|ms| *ms >= 100).map(|ms| ("longest", duration(ms, words))),
    });
    values.insert("what", fill(what, &values));
    let mut sentences = vec![fill(template, &values)];
    let by_rhythm = pattern.episodes.iter().filter(|episode| episode.is_by_rhythm).count();
    if by_rhythm > 0 {
        sentences.push(fill(texts.by_rhythm, &Values::from([("n", by_rhythm.to_string())])));
    }
    if pattern.cause == Cause::LargeLists {
        let amount = size(median(pattern.episodes.iter().map(|episode| episode.sent_kib))?);
        values.insert("amount", amount);
        sentences.push(fill(texts.sent, &values));
    }
    Some(sentences.join(words.answer.list[2]))
}

/// Words the bounds of a duration. Less than a tenth of a second would be printed as zero.
fn range(bounds: Bounds, words: &Words) -> Option<String> {
    let least = (bounds.least_ms >= 100).then(|| duration(bounds.least_ms, words));
    let most = bounds.most_ms.map(|ms| duration(ms, words));
    let key = match (&least, &most) {
        _ if least == most => return least,
        (None, _) => "at-most",
        (_, None) => "at-least",
        _ => "between",
    };
    let values = [("least", least.unwrap_or_default()), ("most", most.unwrap_or_default())];
    Some(fill(text(words.recorded.ranges, key), &Values::from(values)))
}

/// Returns the words for a period, and for how many of the expected episodes came.
fn rhythm(period: &Period, words: &Words) -> [(&'static str, String); 2] {
    const HOUR_MS: i64 = 3_600_000;
    // Over all its episodes, the pattern must stay within about a minute of its place on the clock.
    let is_every = |unit_ms: i64, drift_ms: i64| {
        let periods = i64::try_from(period.expected).unwrap_or(i64::MAX);
        (period.ms - unit_ms).abs().saturating_mul(periods) <= drift_ms
    };
    let kind = if is_every(HOUR_MS, 90_000) {
        "hourly"
    } else if is_every(24 * HOUR_MS, 600_000) {
        "daily"
    } else {
        "other"
    };
    // The first bad sample may begin just before the minute in which a job starts.
    let time = timestamp(period.last_ms.saturating_add(15_000));
    let values = Values::from([
        ("period", duration(period.ms, words)),
        ("minute", time.strftime("%M").to_string()),
        ("time", time.strftime("%H:%M").to_string()),
        ("hits", period.hits.to_string()),
        ("expected", period.expected.to_string()),
    ]);
    let word = |table| fill(text(table, kind), &values);
    [("every", word(words.recorded.every)), ("share", word(words.recorded.shares))]
}

/// The suspect and the load of the host during episodes.
#[derive(Debug, Default)]
pub(in crate::rules) struct Company<'f> {
    suspect: Option<Suspect<'f>>,
    load: Option<HostLoad<'f>>,
}

impl<'f> Company<'f> {
    /// Looks for a program or job. The load of the host is told if no program was measured.
    pub(in crate::rules) fn find(search: &Search<'_, 'f>, resource: Option<Resource>) -> Self {
        let suspect = search.suspect(resource);
        let is_unmeasured = suspect.as_ref().is_none_or(|one| one.activity == Activity::Ran);
        let load = resource.filter(|_| is_unmeasured).and_then(|one| search.host_load(one));
        Self { suspect, load }
    }

    /// Whether nothing was found.
    pub(in crate::rules) fn is_empty(&self) -> bool {
        self.suspect.is_none() && self.load.is_none()
    }

    /// Returns the suspect, unless others fit equally well.
    fn only_suspect(&self) -> Option<&Suspect<'f>> {
        self.suspect.as_ref().filter(|suspect| suspect.rivals.is_empty())
    }

    /// Returns the suspect for JSON.
    pub(super) fn row(&self) -> Option<SuspectRow> {
        self.only_suspect().map(|suspect| SuspectRow {
            name: suspect.name.clone(),
            episodes: suspect.hits as u64,
            may_be_coincidence: suspect.may_be_coincidence(),
        })
    }

    /// Returns the suspect, unless it is etcd itself or may be a coincidence.
    pub(super) fn other_program(&self) -> Option<&Untrusted> {
        let suspect = self.only_suspect().filter(|one| one.activity != Activity::Compacted)?;
        (!suspect.may_be_coincidence()).then_some(&suspect.name)
    }

    /// Returns the sentences on what was active in a number of episodes.
    pub(in crate::rules) fn sentence(&self, episodes: usize, words: &Words) -> Option<String> {
        let texts = &words.recorded;
        let suspect = self.suspect.as_ref().map(|suspect| {
            let how_often = match suspect.hits {
                _ if suspect.may_be_coincidence() => "same-time",
                hits if hits == episodes => "each-time",
                _ => "most-times",
            };
            let values = Values::from([
                ("did", activity(suspect, words)),
                ("hits", suspect.hits.to_string()),
                ("count", episodes.to_string()),
            ]);
            fill(text(texts.suspects, how_often), &values)
        });
        let load = self.load.as_ref().map(|load| {
            let mut values = Values::from([
                ("during", load.during.to_string()),
                ("otherwise", load.otherwise.to_string()),
            ]);
            values
                .extend(load.series.device.as_ref().map(|of| ("device", of.escaped().to_string())));
            values.extend((load.series.origin == Origin::Sar).then(|| ("sar", "sar".to_owned())));
            let key = if load.resource == Resource::Disk { "disk" } else { "cpu" };
            fill(text(texts.loads, key), &values)
        });
        let sentences: Vec<String> = suspect.into_iter().chain(load).collect();
        (!sentences.is_empty()).then(|| sentences.join(words.answer.list[2]))
    }

    /// Returns the line of the suspect.
    pub(in crate::rules) fn evidence(&self, words: &Words) -> Option<Evidence> {
        let suspect = self.suspect.as_ref()?;
        let line = Evidence::of(suspect.quote.clone());
        if suspect.activity == Activity::Ran {
            return Some(line);
        }
        let values = Values::from([("name", suspect.name.escaped().to_string())]);
        Some(Evidence {
            kind: Some("series"),
            ..line.note(fill(words.recorded.was_active, &values))
        })
    }
}

fn activity(suspect: &Suspect<'_>, words: &Words) -> String {
    let (key, amount) = match suspect.activity {
        Activity::Wrote { kib, is_to_disk_of_etcd: true } => ("wrote-there", size(kib)),
        Activity::Wrote { kib, .. } => ("wrote", size(kib)),
        Activity::Read(kib) => ("read", size(kib)),
        Activity::Computed(ms) => ("computed", duration(ms, words)),
        Activity::Ran if suspect.rivals.is_empty() => ("ran", String::new()),
        Activity::Ran => ("ran-together", String::new()),
        Activity::Compacted => ("compacted", String::new()),
    };
    let name = if suspect.rivals.is_empty() {
        suspect.name.escaped().to_string()
    } else {
        let names: Vec<Untrusted> =
            std::iter::once(&suspect.name).chain(&suspect.rivals).cloned().collect();
        words.value(&list(&names))
    };
    let values = Values::from([("name", name), ("amount", amount)]);
    fill(text(words.recorded.activities, key), &values)
}
