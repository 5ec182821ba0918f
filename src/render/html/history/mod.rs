//! Renders the recorded history: charts over time, a close view of the worst episode, and the same
//! as text.

mod axes;
mod plot;
mod strips;
pub(super) mod symbols;

use jiff::Timestamp;

use self::{axes::ValueAxis, plot::Frame};
use super::{Html, Report, quotes};
use crate::{
    diagnosis::{ChartView, Charts, History, MsRange, Quantity, TimeSpan},
    render::{
        history::{episode_times, pattern_sentence, period, source_lines},
        units,
    },
    words::{Values, fill},
};

/// Maximum number of characters shown of a name.
const MAX_NAME_CHARS: usize = 40;

/// The hatching of gaps, which every chart refers to.
const HATCHING: &str = "<svg class=\"defs\" aria-hidden=\"true\"><pattern id=\"hatching\" \
    width=\"5\" height=\"5\" patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">\
    <line x1=\"1\" x2=\"1\" y1=\"0\" y2=\"5\"/></pattern></svg>\n";

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    if report.diagnosis.history.is_none() && report.diagnosis.charts.is_none() {
        return;
    }
    let words = &report.all.history;
    html.element("<section id=\"history\" class=\"history\">\n<h2>", words.title, "</h2>\n");
    if let Some(charts) = &report.diagnosis.charts {
        html.tag(HATCHING);
        view(html, report, charts, &charts.whole);
        html.element("<p class=\"note\">", words.how_to_read, "</p>\n");
        peaks(html, report, &charts.whole);
        if let Some((at, close)) = &charts.close
            && let Some(pattern) = report.answer.patterns().get(*at)
        {
            let title = fill(words.close, &Values::from([("what", strips::name(report, pattern))]));
            html.element("<h3>", &title, "</h3>\n");
            view(html, report, charts, close);
        }
    }
    if let Some(history) = &report.diagnosis.history {
        patterns(html, report, history);
        sources(html, report, history);
    }
    html.tag("</section>\n");
}

/// Draws the charts of one range of time above each other.
fn view(html: &mut Html, report: &Report<'_>, charts: &Charts, view: &ChartView) {
    let words = &report.all.history;
    let mut notes: Vec<String> = Vec::new();
    notes.extend(time_span(view.range).map(|span| period(span, report.all)));
    // Buckets that are shorter than the time between two samples hide nothing.
    let sources = report.diagnosis.history.iter().flat_map(|history| &history.sources);
    let bucket_us = view.bucket_ms.unsigned_abs().saturating_mul(1000);
    if sources.map(|source| source.step_us).min().is_none_or(|step_us| bucket_us > step_us) {
        notes.push(fill(words.bucket, &Values::from([("length", units::span(bucket_us))])));
    }
    if charts.omitted > 0 {
        notes.push(fill(words.omitted, &Values::from([("n", charts.omitted.to_string())])));
    }
    html.element("<p class=\"note\">", &notes.join(" · "), "</p>\n<ul class=\"legend\">");
    for (at, member) in view.members.iter().enumerate() {
        html.tag("<li>");
        symbols::key(html, at);
        html.short(member.key.raw(), MAX_NAME_CHARS).tag("</li>\n");
    }
    html.tag("</ul>\n<div class=\"panels\">\n");
    let frame = Frame::new(view, report.answer.patterns());
    frame.time_axis(html);
    strips::episodes(html, report, &frame);
    strips::leaders(html, report, &frame);
    for quantity in Quantity::ALL {
        plot::draw(html, report, &frame, quantity, charts.quota_bytes);
    }
    frame.time_axis(html);
    html.tag("</div>\n");
}

fn time_span(range: MsRange) -> Option<TimeSpan> {
    let at = |ms| Timestamp::from_millisecond(ms).ok();
    Some(TimeSpan { from: at(range.from)?, to: at(range.to)? })
}

/// Writes the highest value of each line as a table.
fn peaks(html: &mut Html, report: &Report<'_>, view: &ChartView) {
    let words = &report.all.history;
    html.element("<details><summary>", words.peaks, "</summary>\n");
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"").text(words.peaks);
    html.tag("\"><table class=\"who\">\n<thead><tr><td></td>");
    for member in &view.members {
        html.tag("<th scope=\"col\">").short(member.key.raw(), MAX_NAME_CHARS).tag("</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for quantity in Quantity::ALL {
        let peaks = || view.members.iter().map(|member| plot::peak(member, quantity));
        if peaks().all(|peak| peak.is_none()) {
            continue;
        }
        html.element("<tr><th scope=\"row\">", plot::title(report, quantity), "</th>");
        for peak in peaks() {
            let text = peak.and_then(|peak| ValueAxis::peak_text(quantity, peak.value));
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
