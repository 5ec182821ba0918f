//! Puts the episodes of a fault into words: what happened, how often and when.

use jiff::SignedDuration;

use super::{page::planned, recorded::Company};
use crate::{
    diagnosis::Step,
    facts::Facts,
    parse::log::When,
    state::{
        episodes::{Episode, Kind},
        history::History,
        limits::QUIET_TIME,
        recorded::{
            suspect::{Resource, Search},
            track::Span,
        },
    },
    words::{ITEM_SEPARATOR, Values, Words, fill},
};

/// Returns the sentence that tells a history.
pub(super) fn sentence(facts: &Facts, history: &History<'_>, words: &Words) -> Option<String> {
    let (texts, first, last) =
        (&words.episodes, history.episodes.first()?, history.episodes.last()?);
    let keys: Vec<_> =
        history.members.iter().map(|at| facts.key(*at).escaped().to_string()).collect();
    let count = history.episodes.len().to_string();
    let count = match history.kind {
        Kind::Election | Kind::LeaderMove => fill(texts.at_least, &Values::from([("n", count)])),
        _ => count,
    };
    let mut values = Values::from([
        ("count", count),
        ("first", date(&first.from, words)),
        ("last", date(&last.from, words)),
        ("end", date(&last.until, words)),
    ]);
    values.extend(
        (!keys.is_empty())
            .then(|| ("members", words.value(&keys.join(&ITEM_SEPARATOR.to_string())))),
    );
    values.extend(history.period().map(|period| ("period", span(period, words))));
    values.extend(history.is_older_than_logs(facts).then(|| ("cut", String::new())));
    let is_always_lost =
        |at: &usize| history.episodes.iter().all(|it| it.lost_member(facts) == Some(*at));
    let peer = first.lost_member(facts).filter(is_always_lost);
    values.extend(peer.map(|at| ("peer", facts.key(at).escaped().to_string())));
    // A stall that only the peers noticed may have been the longest.
    let are_timed =
        history.kind != Kind::Stall || history.episodes.iter().all(|it| it.stall().is_some());
    let longest = history.episodes.iter().filter_map(Episode::stall).max().filter(|_| are_timed);
    let longest = longest.and_then(|took| SignedDuration::try_from(took).ok());
    values.extend(longest.map(|took| ("longest", span(took, words))));
    let what = texts.kinds.iter().find(|(kind, _)| *kind == history.kind.as_str())?.1;
    values.insert("what", fill(what, &values));
    let template = match history.episodes.len() {
        1 if history.kind == Kind::RequestStall && is_one_operation(first) => texts.one_request,
        1 if first.length() <= longest.unwrap_or_default().saturating_mul(2) => texts.once,
        1 => texts.lasting,
        _ if values.contains_key("period") => texts.regular,
        _ if history.kind == Kind::RequestStall && first.is_near(last, QUIET_TIME) => texts.lasting,
        _ => texts.irregular,
    };
    let has_timeouts = |episode: &Episode<'_>| episode.has_failures;
    let timeouts = (history.kind == Kind::RequestStall
        && history.episodes.iter().any(has_timeouts))
    .then_some(texts.timed_out.to_owned());
    let daily = time_of_day(history).map(|time| fill(texts.daily, &time));
    let company = company(facts, history).sentence(history.episodes.len(), words);
    let parts: Vec<String> =
        [fill(template, &values)].into_iter().chain(timeouts).chain(company.or(daily)).collect();
    Some(parts.join(words.answer.list[2]))
}

/// Whether an episode is no longer than its slowest operation, so that it may have had no other.
/// etcd writes a second line about the same request within about a millisecond.
fn is_one_operation(episode: &Episode<'_>) -> bool {
    let beyond = episode.longest.map(|took| episode.length().unsigned_abs().saturating_sub(took));
    !episode.has_failures && beyond.is_some_and(|beyond| beyond.as_millis() <= 1)
}

/// Returns the step for episodes that come at the same time of day, unless the job is known.
pub(super) fn daily_step(facts: &Facts, history: &History<'_>, words: &Words) -> Option<Step> {
    let time = time_of_day(history)?;
    let company = company(facts, history).sentence(history.episodes.len(), words);
    company.is_none().then(|| {
        planned(&fill(words.episodes.daily_step, &time))
            .step
            .titled(fill(words.titles.daily, &time))
    })
}

/// Returns the `{time}` at which episodes came on several days.
fn time_of_day(history: &History<'_>) -> Option<Values> {
    let from = history.daily()?.from;
    let time = from.instant().map_or_else(
        || from.time().strftime("%H:%M").to_string(),
        |at| at.strftime("%H:%M UTC").to_string(),
    );
    Some(Values::from([("time", time)]))
}

/// Returns what the runs of jobs and the measurements of the host show for the episodes of a log.
pub(super) fn company<'f>(facts: &'f Facts, history: &History<'_>) -> Company<'f> {
    let millis = |when: &When| Some(when.instant()?.as_millisecond());
    let found = || {
        let spans = history.episodes.iter().map(|episode| {
            let span = Span { from_ms: millis(&episode.from)?, to_ms: millis(&episode.until)? };
            Some(span.widened(0, 1000))
        });
        let episodes: Vec<Span> = spans.collect::<Option<_>>()?;
        let observed = Span {
            from_ms: millis(&history.episodes.first()?.log.log.first.as_ref()?.when?)?,
            to_ms: millis(&history.episodes.last()?.log.until?)?,
        };
        let search = Search { facts, members: &history.members, episodes: &episodes, observed };
        Some(Company::find(&search, (history.kind == Kind::DiskStall).then_some(Resource::Disk)))
    };
    let has_sources =
        facts.jobs.iter().any(|host| !host.jobs.is_empty()) || !facts.series.is_empty();
    has_sources.then(found).flatten().unwrap_or_default()
}

/// Formats a date in whole seconds, with as much of year and zone as the log shows.
fn date(when: &When, words: &Words) -> String {
    match (when.instant(), when.civil()) {
        (Some(at), _) => at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
        (None, Some(civil)) => civil.strftime("%Y-%m-%d %H:%M:%S").to_string(),
        (None, None) => {
            words.translate(&when.without_year().strftime("%b %-d %H:%M:%S").to_string())
        }
    }
}

/// Formats a duration with about two digits: `4.7 s`, `40 s`, `2 min`, `24 h`.
pub fn span(span: SignedDuration, words: &Words) -> String {
    let [seconds, minutes, hours] = words.episodes.units;
    let (unit, number) = match span.as_secs_f64() {
        secs if secs < 9.95 => (seconds, format!("{secs:.1}")),
        secs if secs < 115.0 => (seconds, format!("{secs:.0}")),
        secs if secs < 6900.0 => (minutes, format!("{:.0}", secs / 60.0)),
        secs => (hours, format!("{:.0}", secs / 3600.0)),
    };
    fill(unit, &Values::from([("n", number.trim_end_matches(".0").to_owned())]))
}
