//! Renders the history: charts of series and logs over time, their episodes, and the same as text.

mod axes;
mod bars;
pub(super) mod episodes;
mod frame;
mod plot;
mod roles;
mod strips;
pub(super) mod symbols;

use self::{axes::ValueAxis, bars::Panel, frame::Frame};
use super::{Html, Report, quotes};
use crate::{
    diagnosis::{ChartView, Charts, History, MemberChart, Quantity, axis::ClockNoteKind},
    render::{
        axis,
        history::{episode_times, pattern_sentence, source_lines},
        units, wrap,
    },
    words::{Values, fill},
};

/// Maximum number of characters shown of a name.
const MAX_NAME_CHARS: usize = 40;

/// The hatching of gaps, which every chart refers to.
pub(super) const HATCHING: &str = "<svg class=\"defs\" aria-hidden=\"true\"><pattern id=\"hatching\" \
    width=\"5\" height=\"5\" patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
    <line x1=\"1\" x2=\"1\" y1=\"0\" y2=\"5\"/></pattern></svg>\n";

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    if report.diagnosis.history.is_none() && report.diagnosis.charts.is_none() {
        return;
    }
    let words = &report.all.history;
    html.element("<section id=\"history\" class=\"history\">\n<h2>", words.title, "</h2>\n");
    if let Some(charts) = &report.diagnosis.charts {
        view(html, report, &Frame::new(report, &charts.whole));
        how_to_read(html, report, &charts.whole);
        peaks(html, report, &charts.whole);
        episodes::list(html, report);
        if let Some((what, close)) = worst(report, charts) {
            html.element("<h3>", &fill(words.close, &Values::from([("what", what)])), "</h3>\n");
            view(html, report, &Frame::new(report, close));
        }
        if let Some(wider) = &charts.wider {
            html.element("<h3>", report.all.timeline.wider, "</h3>\n");
            view(html, report, &Frame::new(report, wider));
        }
    }
    if let Some(history) = &report.diagnosis.history {
        patterns(html, report, history);
        sources(html, report, history);
    }
    html.tag("</section>\n");
}

/// Returns the name and the view of the worst episode. A recorded one comes first.
fn worst<'r>(report: &Report<'r>, charts: &'r Charts) -> Option<(String, &'r ChartView)> {
    if let Some((at, close)) = &charts.close {
        return Some((strips::name(report, report.answer.patterns().get(*at)?), close));
    }
    let episode = report.close_ups.episodes.get(report.close_ups.worst?)?;
    Some((episodes::time(report, episode), &episode.view))
}

fn member_name(report: &Report<'_>, member: &MemberChart) -> String {
    if member.key.is_empty() {
        return report.all.timeline.nobody.to_owned();
    }
    wrap::cut_name(&member.key.escaped().to_string(), MAX_NAME_CHARS)
}

fn has_series(view: &ChartView) -> bool {
    view.members.iter().any(|member| !member.lines.is_empty())
}

fn how_to_read(html: &mut Html, report: &Report<'_>, view: &ChartView) {
    let words = &report.all.timeline;
    let has_lines = view.members.iter().any(|member| !member.log.complaints.is_empty());
    let is_corrected =
        report.axis().notes.iter().any(|it| matches!(it.kind, ClockNoteKind::Corrected(_)));
    for (applies, note) in [
        (has_series(view), report.all.history.how_to_read),
        (has_lines, words.how_to_read),
        (has_series(view) && is_corrected, words.uncorrected),
    ] {
        if applies {
            html.element("<p class=\"note\">", note, "</p>\n");
        }
    }
}

/// Draws the charts of one range of time above each other.
fn view(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>) {
    let Some(charts) = &report.diagnosis.charts else { return };
    let (view, words) = (frame.view, &report.all.history);
    let mut notes = vec![axis::span(report.axis(), view.range.into(), report.all)];
    // Buckets that are shorter than the time between two samples hide nothing.
    let sources = report.diagnosis.history.iter().flat_map(|history| &history.sources);
    let bucket_us = view.bucket_ms.unsigned_abs().saturating_mul(1000);
    let step_us = sources.map(|source| source.step_us).min();
    if has_series(view) && step_us.is_none_or(|step_us| bucket_us > step_us) {
        notes.push(fill(words.bucket, &Values::from([("length", units::span(bucket_us))])));
    }
    if charts.omitted > 0 {
        notes.push(fill(words.omitted, &Values::from([("n", charts.omitted.to_string())])));
    }
    html.element("<p class=\"note\">", &notes.join(" · "), "</p>\n<ul class=\"legend\">");
    for (at, member) in view.members.iter().enumerate() {
        html.tag("<li>");
        symbols::key(html, at);
        html.text(&member_name(report, member)).tag("</li>\n");
    }
    html.tag("</ul>\n<div class=\"panels\">\n");
    if !frame.is_enlarged {
        episodes::numbers(html, report, frame);
    }
    frame.time_axis(html);
    strips::episodes(html, report, frame);
    roles::draw(html, report, frame);
    for quantity in Quantity::ALL {
        plot::draw(html, report, frame, quantity, charts.quota_bytes);
    }
    bars::draw(html, report, frame);
    frame.time_axis(html);
    html.tag("</div>\n");
}

/// Writes each member's highest values and numbers of lines as a table.
fn peaks(html: &mut Html, report: &Report<'_>, view: &ChartView) {
    let words = &report.all.history;
    let mut rows: Vec<(&str, Vec<Option<String>>)> = Vec::new();
    for quantity in Quantity::ALL {
        let peak = |member| ValueAxis::peak_text(quantity, plot::peak(member, quantity)?.value);
        rows.push((plot::title(report, quantity), view.members.iter().map(peak).collect()));
    }
    for (panel, title) in Panel::all(report) {
        rows.push((title, view.members.iter().map(|it| panel.figure(report, it)).collect()));
    }
    rows.retain(|(_, cells)| cells.iter().any(Option::is_some));
    if rows.is_empty() {
        return;
    }
    html.element("<details><summary>", words.peaks, "</summary>\n");
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"").text(words.peaks);
    html.tag("\"><table class=\"who\">\n<thead><tr><td></td>");
    for member in &view.members {
        html.tag("<th scope=\"col\">").text(&member_name(report, member)).tag("</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for (title, cells) in rows {
        html.element("<tr><th scope=\"row\">", title, "</th>");
        for text in cells {
            html.element("<td>", text.as_deref().unwrap_or(report.words.unknown), "</td>");
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody></table></div></details>\n");
}

/// Writes each pattern with its times and evidence.
fn patterns(html: &mut Html, report: &Report<'_>, history: &History) {
    for pattern in &history.patterns {
        html.element("<h3>", &strips::name(report, pattern), "</h3>\n<p>");
        html.prose(&pattern_sentence(pattern, report.all)).tag("</p>\n");
        quotes::write(html, report, &pattern.evidence);
        let (title, times) = episode_times(pattern, report.all);
        if !times.is_empty() {
            html.element("<details><summary>", &title, "</summary>\n");
            list(html, &times);
            html.tag("</details>\n");
        }
    }
}

fn sources(html: &mut Html, report: &Report<'_>, history: &History) {
    if history.sources.is_empty() {
        return;
    }
    html.element("<h3>", report.all.history.sources, "</h3>\n<ul class=\"sentences\">\n");
    for source in &history.sources {
        let (line, gaps) = source_lines(source, report.all);
        html.tag("<li>").text(&line);
        list(html, &gaps);
        html.tag("</li>\n");
    }
    html.tag("</ul>\n");
}

fn list(html: &mut Html, items: &[String]) {
    if items.is_empty() {
        return;
    }
    html.tag("<ul class=\"sentences\">\n");
    for item in items {
        html.element("<li>", item, "</li>\n");
    }
    html.tag("</ul>\n");
}
