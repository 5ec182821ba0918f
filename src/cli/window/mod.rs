//! The flags that choose a time. They are resolved against the evidence, never against the clock or
//! zone of this machine.

mod search;
mod typed;
mod zone;

use jiff::{
    Timestamp,
    civil::Date,
    tz::{Offset, TimeZone},
};

use crate::{
    diagnosis::axis::{ClockNote, ClockNoteKind, TimeAxis, Window},
    facts::clocks::Clocks,
    render::axis,
    text::escape,
    words::{LANGUAGES, Values, Words, fill},
};
use search::{Meaning, Question, Search};
use typed::TypedTime;
use zone::TypedZone;

/// Maximum number of choices for an ambiguous time: the days of a week.
const MAX_CHOICES: usize = 7;

// A doc comment here would replace the help of the command that has these flags.
#[derive(Clone, Debug, Default, clap::Args)]
pub(super) struct WindowFlags {
    /// Show five minutes before and after this time, such as 02:14 or "2026-11-26 10:14 +8"
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, conflicts_with_all = ["since", "until"], help_heading = "Time")]
    around: Option<String>,
    /// Begin at this time
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, help_heading = "Time")]
    since: Option<String>,
    /// End with this time
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, help_heading = "Time")]
    until: Option<String>,
    /// Show and read times in this zone, such as +8 or Asia/Shanghai [default: as in the report]
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true, help_heading = "Time")]
    zone: Option<String>,
}

/// The meaning of the flags for some evidence.
#[derive(Clone, Debug)]
pub(super) struct Chosen {
    /// The axis, in the zone to show.
    pub(super) axis: TimeAxis,
    /// The window, if one was asked for. An open end is that of the evidence.
    pub(super) window: Option<Window>,
    /// The time of `--around`, unless that names a whole day or a range.
    pub(super) moment: Option<Timestamp>,
    /// The minute, second, day or range that was typed, without the time around it.
    pub(super) typed: Option<Window>,
}

impl WindowFlags {
    /// Creates the flags of a command that has only `--around`.
    pub(super) fn around(time: &str) -> Self {
        Self { around: Some(time.to_owned()), ..Self::default() }
    }

    /// Returns the name and the value of each flag, for a command that repeats them.
    pub(super) fn as_typed(&self) -> [(&'static str, Option<&String>); 4] {
        [
            ("around", &self.around),
            ("since", &self.since),
            ("until", &self.until),
            ("zone", &self.zone),
        ]
        .map(|(name, value)| (name, value.as_ref()))
    }

    /// Whether a window is asked for.
    pub(super) fn is_set(&self) -> bool {
        self.around.is_some() || self.since.is_some() || self.until.is_some()
    }

    /// Checks the syntax, so that a mistake is reported before any input is read.
    pub(super) fn check(&self, words: &Words) -> Result<(), String> {
        self.question(words).and(self.time_zone(words)).map(drop)
    }

    /// Finds the typed times in the evidence. An error is a message for the user.
    pub(super) fn resolve(&self, clocks: &Clocks, words: &Words) -> Result<Chosen, String> {
        let (question, zone) = (self.question(words)?, self.time_zone(words)?);
        let mut chosen =
            Chosen { axis: clocks.axis().clone(), window: None, moment: None, typed: None };
        let Some(span) = clocks.span() else {
            return if self.is_set() { Err(words.axis.no_times.to_owned()) } else { Ok(chosen) };
        };
        if chosen.axis.zone.is_none() && (zone.is_some() || question.iter().any(needs_zone)) {
            return Err(self.message(words.axis.zone_unknown, &chosen.axis, span, words));
        }
        let zone = zone.unwrap_or(TimeZone::fixed(chosen.axis.zone.unwrap_or(Offset::UTC)));
        let offset_at = |at: Timestamp| clocks.axis().zone.map(|_| zone.to_offset(at));
        chosen.axis.zone = offset_at(span.until);
        let Some(question) = question else { return Ok(chosen) };

        let search = Search { question: &question, axis: &chosen.axis };
        let zones = std::slice::from_ref(&zone);
        let (meanings, is_assumed) = self.meanings(&search, clocks, span, zones);
        let Meaning { at, window } = match meanings.as_slice() {
            [only] => *only,
            [] if matches!(question, Question::Between(..))
                && search.near(span, zones).is_empty() =>
            {
                return Err(self.message(words.axis.swapped, &chosen.axis, span, words));
            }
            [] => return Err(self.message(words.axis.outside, &chosen.axis, span, words)),
            several => return Err(self.choices(&search, several, span, words)),
        };
        if is_assumed {
            let note = ClockNote { kind: ClockNoteKind::TypedAs(at), sources: Vec::new() };
            chosen.axis.notes.insert(0, note);
        }
        chosen.axis.zone = offset_at(at.clamp(span.since, span.until));
        chosen.moment =
            matches!(&question, Question::Around(time) if time.clock.is_some()).then_some(at);
        chosen.typed = Some(match &question {
            Question::Around(TypedTime { clock: Some((_, unit)), .. }) => {
                let end = at.checked_add(*unit - jiff::SignedDuration::from_nanos(1));
                Window { since: at, until: end.unwrap_or(at) }
            }
            _ => window,
        });
        chosen.window = Some(match question {
            Question::Since(_) => Window { until: span.until.max(at), ..window },
            Question::Until(_) => Window { since: span.since.min(at), ..window },
            _ => window,
        });
        Ok(chosen)
    }

    /// Returns the likeliest meanings, and whether the evidence had to decide their zone or clock.
    fn meanings(
        &self,
        search: &Search<'_>,
        clocks: &Clocks,
        span: Window,
        shown: &[TimeZone],
    ) -> (Vec<Meaning>, bool) {
        let until = clocks.collected().map_or(span.until, |at| at.max(span.until));
        let spans = [clocks.span_of_etcd().unwrap_or(span), span, Window { until, ..span }];
        let found = search.within(&spans, shown);
        if !found.is_empty() {
            let mut zones = search.question.times().into_iter().flat_map(|time| &time.zone);
            return (found, zones.any(|zone| zone.meanings.len() > 1));
        }
        if let Some(meaning) = search.enclosing(span, shown) {
            return (vec![meaning], false);
        }
        let written = if self.zone.is_none() { search.zones_of_logs() } else { Vec::new() };
        let found = search.within(&spans, &written);
        (if found.is_empty() { search.by_wrong_clock(span, shown) } else { found }, true)
    }

    fn question(&self, words: &Words) -> Result<Option<Question>, String> {
        let read = |text: &str| {
            TypedTime::read(text).ok_or_else(|| with_typed(words.axis.not_a_time, text))
        };
        Ok(Some(match (self.around.as_deref(), self.since.as_deref(), self.until.as_deref()) {
            (Some(around), ..) => match ends_of_range(around) {
                Some((since, until)) => Question::Between(read(since)?, read(until)?),
                None => Question::Around(read(around)?),
            },
            (None, Some(since), Some(until)) => Question::Between(read(since)?, read(until)?),
            (None, Some(since), None) => Question::Since(read(since)?),
            (None, None, Some(until)) => Question::Until(read(until)?),
            (None, None, None) => return Ok(None),
        }))
    }

    fn time_zone(&self, words: &Words) -> Result<Option<TimeZone>, String> {
        let Some(text) = &self.zone else { return Ok(None) };
        let zone = TypedZone::read(text.trim());
        match zone.ok_or_else(|| with_typed(words.axis.not_a_zone, text))?.meanings.as_slice() {
            [only] => Ok(Some(only.clone())),
            several => {
                let offsets = several.iter().map(|zone| zone.to_offset(Timestamp::UNIX_EPOCH));
                let choices = offsets.map(|offset| format!("--zone {}", axis::offset(offset)));
                Err(with_choices(with_typed(words.axis.several_zones, text), choices))
            }
        }
    }

    /// Fills a message with the typed flags and the span of the evidence.
    fn message(&self, sentence: &str, on: &TimeAxis, span: Window, words: &Words) -> String {
        let flags = [("around", &self.around), ("since", &self.since), ("until", &self.until)];
        let typed: Vec<String> = flags
            .into_iter()
            .filter_map(|(name, text)| Some(format!("--{name} {}", escape(text.as_deref()?))))
            .collect();
        let values = [("typed", typed.join(" ")), ("span", axis::span(on, span, words))];
        fill(sentence, &values.into())
    }

    fn choices(&self, search: &Search<'_>, all: &[Meaning], span: Window, words: &Words) -> String {
        let word = |at: Timestamp| axis::argument(search.axis, at);
        let flags = |it: &Meaning| {
            let [since, until] = [it.window.since, it.window.until].map(word);
            match search.question {
                Question::Around(time) if time.clock.is_some() => {
                    format!("--around {}", word(it.at))
                }
                Question::Since(_) => format!("--since {since}"),
                Question::Until(_) => format!("--until {until}"),
                _ if self.around.is_some() => format!("--around '{since} to {until}'"),
                _ => format!("--since {since} --until {until}"),
            }
        };
        let left_out = all.len().saturating_sub(MAX_CHOICES);
        let sentence = if left_out > 0 { words.axis.many_times } else { words.axis.several_times };
        let message = self.message(sentence, search.axis, span, words);
        with_choices(message, all.iter().skip(left_out).map(flags))
    }
}

/// Rewrites a typed time in ISO 8601 for `collect`, which has no evidence yet to complete it from.
pub(super) fn complete_time(text: &str) -> Option<String> {
    let time = TypedTime::read(text)?;
    let (month, day) = time.day?;
    let civil = Date::new(time.year?, month, day).ok()?.to_datetime(time.clock?.0);
    match time.zone.as_ref().map(|zone| zone.meanings.as_slice()) {
        None => Some(civil.to_string()),
        Some([zone]) => Some(zone.to_timestamp(civil).ok()?.to_string()),
        Some(_) => None,
    }
}

/// Splits a range as a report prints it, in any language.
fn ends_of_range(text: &str) -> Option<(&str, &str)> {
    let printed = LANGUAGES.iter().map(|(_, words)| words.axis.to);
    printed.chain(["至", "到", "–", "~"]).find_map(|separator| text.split_once(separator))
}

fn needs_zone(question: &Question) -> bool {
    question.times().into_iter().flat_map(|time| &time.zone).any(|zone| !zone.is_abbreviation)
}

fn with_typed(sentence: &str, text: &str) -> String {
    fill(sentence, &Values::from([("typed", escape(text).to_string())]))
}

fn with_choices(message: String, choices: impl Iterator<Item = String>) -> String {
    choices.fold(message, |message, choice| format!("{message}\n  {choice}"))
}
