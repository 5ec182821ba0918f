//! Renders the timeline as a chart with a lane for each member, and as a table of the same events.

use jiff::Timestamp;

use super::{Html, KeyChart, Report, lanes, lookup_text, scale::Scale, terms, to_the_millisecond};
use crate::{
    diagnosis::{Diagnosis, Event, Finding, State},
    text::Untrusted,
    words::{Values, fill},
};

/// The index of the table column with the diagnosis codes.
const CODES: usize = 3;

/// The start and end of the incident, in microseconds from the start of the axis.
#[derive(Clone, Copy)]
pub(super) struct Window {
    pub(super) from: u64,
    pub(super) to: u64,
}

/// The data needed to draw the timeline chart.
pub(super) struct Picture<'a> {
    pub(super) scale: Scale,
    /// The member of each lane, in the order of the member table. The lane for unknown members is
    /// last.
    pub(super) lanes: Vec<Option<&'a Untrusted>>,
    pub(super) window: Option<Window>,
    /// The start of the axis in microseconds since 1970, if the events have absolute times.
    pub(super) base_us: Option<i64>,
}

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let (words, events) = (&report.all.timeline, &report.diagnosis.timeline);
    if let Some(picture) = picture(report.diagnosis) {
        notes(html, report, &picture);
        lanes::draw(html, report, &picture);
        lanes::legend(html, report);
    }
    let title = fill(words.table, &Values::from([("n", events.len().to_string())]));
    html.element(
        "<details class=\"table\"><summary>",
        &title,
        "</summary>\n<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"",
    );
    html.text(words.title).tag("\"><table>\n<thead><tr>");
    // Omit the code column if it would be empty.
    let has_codes = events.iter().any(|event| event.code.is_some());
    for (name, column) in words.columns.iter().zip(0..) {
        if has_codes || column != CODES {
            html.element("<th scope=\"col\">", name, "</th>");
        }
    }
    html.tag("</tr></thead>\n<tbody>\n");
    events.iter().for_each(|event| row(html, report, event, has_codes));
    html.tag("</tbody></table></div></details>\n");
    if report.key_chart != Some(KeyChart::Terms) {
        terms::draw(html, report);
    }
}

fn picture(diagnosis: &Diagnosis) -> Option<Picture<'_>> {
    let events = &diagnosis.timeline;
    let placed = || events.iter().filter_map(|event| Some((event.elapsed_us?, event)));
    let base_us = placed().find_map(|(elapsed, event)| base(event, elapsed));
    let window = window(diagnosis, base_us);
    let mut times: Vec<u64> = placed().map(|(elapsed, _)| elapsed).collect();
    let last = times.iter().max().copied()?;
    times.extend(
        placed().map(|(elapsed, event)| elapsed.saturating_add(event.lasted_us.unwrap_or(0))),
    );
    // Extend the axis for an incident that ends after the last event, but not for one that begins
    // before the first.
    times.extend(window.map(|w| w.to).filter(|to| *to > last));
    let has_events =
        |key: &Untrusted| placed().any(|(_, event)| event.member.as_ref() == Some(key));
    let rows = diagnosis.members.iter().map(|row| &row.key).filter(|key| has_events(key));
    let mut lanes: Vec<Option<&Untrusted>> = Vec::new();
    let others = placed().filter_map(|(_, event)| event.member.as_ref());
    for key in rows.chain(others) {
        if !lanes.contains(&Some(key)) {
            lanes.push(Some(key));
        }
    }
    lanes.extend(placed().any(|(_, event)| event.member.is_none()).then_some(None));
    Some(Picture { scale: Scale::of(times)?, lanes, window, base_us })
}

/// Derives the start of the axis from an event that has an absolute time and no clock offset.
fn base(event: &Event, elapsed: u64) -> Option<i64> {
    let at: Timestamp =
        event.time.as_ref().filter(|_| event.clock_offset_us.is_none())?.parse().ok()?;
    at.as_microsecond().checked_sub(i64::try_from(elapsed).ok()?)
}

/// Returns the incident's window, from the first to the last sign of the verdict's findings. An
/// active fault extends to the end of the axis.
fn window(diagnosis: &Diagnosis, base_us: Option<i64>) -> Option<Window> {
    let because = &diagnosis.verdict.because;
    let supports_verdict = |f: &&Finding| because.contains(&f.code);
    let moment = |m: Option<&crate::diagnosis::Moment>| {
        let us = m?.at?.as_microsecond().checked_sub(base_us?)?;
        u64::try_from(us).ok()
    };
    let of_findings = diagnosis.findings.iter().filter(supports_verdict);
    let signs = of_findings
        .flat_map(|f| [moment(f.first_seen.as_ref()), moment(f.last_seen.as_ref())])
        .flatten();
    let of_events = diagnosis
        .timeline
        .iter()
        .filter(|event| event.code.is_some_and(|code| because.contains(&code)));
    let spans = of_events
        .filter_map(|event| {
            Some([event.elapsed_us?, event.elapsed_us? + event.lasted_us.unwrap_or(0)])
        })
        .flatten();
    let mut all: Vec<u64> = signs.chain(spans).collect();
    if all.is_empty() {
        all = lasting_errors(diagnosis);
    }
    let (from, last) = (all.iter().min().copied()?, all.iter().max().copied()?);
    let goes_on =
        diagnosis.findings.iter().any(|f| supports_verdict(&f) && f.state == State::Active);
    let end = diagnosis.timeline.iter().filter_map(|event| event.elapsed_us).max().unwrap_or(last);
    Some(Window { from, to: if goes_on { last.max(end) } else { last } })
}

/// Returns the start and end times of errors that last until the end, for faults that only metrics
/// or answers show. Prefers errors on the members that the findings name.
fn lasting_errors(diagnosis: &Diagnosis) -> Vec<u64> {
    let because = &diagnosis.verdict.because;
    let supports_verdict = |f: &&Finding| f.state == State::Active && because.contains(&f.code);
    let named: Vec<&Untrusted> =
        diagnosis.findings.iter().filter(supports_verdict).flat_map(|f| &f.members).collect();
    let span = |event: &Event| {
        Some((
            event.elapsed_us?,
            event.elapsed_us?.saturating_add(event.lasted_us.filter(|us| *us > 0)?),
        ))
    };
    let errors =
        diagnosis.timeline.iter().filter(|event| matches!(event.kind, "fault" | "peer-down"));
    let spans: Vec<(&Event, (u64, u64))> =
        errors.filter_map(|event| Some((event, span(event)?))).collect();
    let end = spans.iter().map(|(_, (_, to))| *to).max().unwrap_or(0);
    let goes_on = |(_, (_, to)): &&(&Event, (u64, u64))| *to >= end - end / 10;
    let is_named = |event: &Event| event.member.as_ref().is_some_and(|key| named.contains(&key));
    let times = |is_any: bool| -> Vec<u64> {
        let selected = spans.iter().filter(goes_on).filter(|(event, _)| is_any || is_named(event));
        selected.flat_map(|(_, (from, to))| [*from, *to]).collect()
    };
    match times(false) {
        _ if named.is_empty() => Vec::new(),
        none if none.is_empty() => times(true),
        own => own,
    }
}

/// Writes the notes above the chart: the time base and anything that the chart omits.
fn notes(html: &mut Html, report: &Report<'_>, picture: &Picture<'_>) {
    let (words, events) = (&report.all.timeline, &report.diagnosis.timeline);
    let mut sentences = vec![match dates(picture) {
        Some(date) => fill(words.utc, &Values::from([("date", date)])),
        None => words.as_read.to_owned(),
    }];
    if picture.scale.stretches.len() > 1 {
        sentences.push(words.broken.to_owned());
    }
    let unplaced = events.iter().filter(|event| event.elapsed_us.is_none()).count();
    if unplaced > 0 {
        sentences.push(fill(words.unplaced, &Values::from([("n", unplaced.to_string())])));
    }
    let mut off: Vec<String> = Vec::new();
    for event in events.iter().filter(|event| event.clock_offset_us.is_some()) {
        let key = event
            .member
            .as_ref()
            .map_or_else(|| words.nobody.to_owned(), |key| key.escaped().to_string());
        if !off.contains(&key) {
            off.push(key);
        }
    }
    if !off.is_empty() {
        sentences.push(fill(words.clocks, &Values::from([("members", off.join(", "))])));
    }
    html.element("<p class=\"note\">", &sentences.join(report.all.answer.list[2]), "</p>\n");
}

/// Returns the date of the axis, or its first and last date.
fn dates(picture: &Picture<'_>) -> Option<String> {
    let day = |at: u64| {
        let at = picture.base_us?.checked_add(i64::try_from(at).ok()?)?;
        Some(Timestamp::from_microsecond(at).ok()?.strftime("%Y-%m-%d").to_string())
    };
    let first = day(picture.scale.stretches.first()?.from)?;
    let last = day(picture.scale.stretches.last()?.to)?;
    Some(if first == last { first } else { format!("{first} – {last}") })
}

fn row(html: &mut Html, report: &Report<'_>, event: &Event, has_codes: bool) {
    html.element("<tr><td class=\"time\">", &time_of(event, report.words.unknown), "</td><td>");
    match &event.member {
        Some(key) => html.short(key.raw(), 80),
        None => html.text(report.words.unknown),
    };
    html.tag("</td><td>").tag(match event.kind {
        "start" => "<span class=\"kind start\">",
        "stop" => "<span class=\"kind stop\">",
        "peer-down" => "<span class=\"kind peer\">",
        _ => "<span class=\"kind fault\">",
    });
    html.text(lookup_text(report.all.timeline.kinds, event.kind))
        .tag("</span> ")
        .prose(&event.what);
    if has_codes {
        html.tag("</td><td>");
    }
    if let Some(code) = event.code {
        html.element("<code>", code.as_str(), "</code>");
    }
    html.tag("</td><td class=\"place\"><span class=\"path\">").path(&event.path).tag("</span>:");
    html.text(&event.line.to_string()).tag("</td></tr>\n");
}

/// Formats an event's date and time to the millisecond, or else as written in the evidence.
pub(super) fn time_of(event: &Event, unknown: &str) -> String {
    let as_read = || event.time_as_read.as_ref().map(|time| time.escaped().to_string());
    event
        .time
        .as_deref()
        .map(to_the_millisecond)
        .or_else(as_read)
        .unwrap_or_else(|| unknown.to_owned())
}
