//! Renders the episodes: their numbers above the charts, their list, and the sheet that each opens.
//!
//! A sheet shows while the address ends with its id. That needs no script, the browser's Back button
//! closes it, and a ticket can link to it.

use super::frame::Frame;
use crate::{
    diagnosis::{CloseUp, Importance, axis::Window},
    render::{
        axis,
        html::{
            Html, Report, excerpts, findings,
            shapes::{self, Anchor},
            story,
        },
        units,
    },
    words::{Values, fill},
};

/// The distance between two numbers in percent of the width, which keeps them apart on a phone.
const NUMBER_WIDTH: f64 = 7.0;

fn tone(episode: &CloseUp) -> &'static str {
    match episode.importance {
        Importance::Failure => "bad",
        Importance::Trouble => "warn",
        _ => "plain",
    }
}

/// Returns the time of an episode.
pub(super) fn time(report: &Report<'_>, episode: &CloseUp) -> String {
    let window = Window::from(episode.range);
    if episode.goes_on {
        let time = axis::time(report.axis(), window.since);
        return fill(report.all.timeline.goes_on, &Values::from([("time", time)]));
    }
    axis::span(report.axis(), window, report.all)
}

/// Draws the episodes in view, each with a number that opens it. The list has the same links for
/// keyboards and screen readers.
pub(super) fn numbers(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>) {
    let in_view: Vec<_> = (1..)
        .zip(&report.close_ups.episodes)
        .filter_map(|(n, it)| Some((n, it, it.range.within(frame.view.range)?)))
        .collect();
    if in_view.is_empty() {
        return;
    }
    html.tag("<svg class=\"numbers\" aria-hidden=\"true\" width=\"100%\" height=\"30\">");
    let mut x = -NUMBER_WIDTH;
    for (later, (n, episode, range)) in (0..in_view.len()).rev().zip(in_view) {
        x = frame.middle(range).max(x + NUMBER_WIDTH).min(99.0 - NUMBER_WIDTH * later as f64);
        html.tag("<a tabindex=\"-1\" class=\"").tag(tone(episode)).tag("\" href=\"#episode-");
        html.count(n).element("\"><title>", &time(report, episode), "</title>");
        let (left, width) = frame.extent(range);
        shapes::bar(html, ["episode", "solid"], (left, 26.0), width, 4.0);
        shapes::line(html, "pointer", (x, 17.0), (frame.middle(range), 26.0));
        html.tag("<circle r=\"9\" cy=\"10\" cx=\"").number(x).tag("%\"/>");
        shapes::label(html, "number", Anchor::Middle, (x, 13.5), &n.to_string());
        html.tag("</a>");
    }
    html.tag("</svg>\n");
}

/// Lists the episodes, each with its main events.
pub(super) fn list(html: &mut Html, report: &Report<'_>) {
    let (words, close_ups) = (&report.all.timeline, report.close_ups);
    if close_ups.episodes.is_empty() {
        return;
    }
    html.element("<h3>", words.episodes, "</h3>\n");
    html.element("<p class=\"note hint\">", words.how_to_open, "</p>\n<ol class=\"episodes\">\n");
    for (n, episode) in (1..).zip(&close_ups.episodes) {
        html.tag("<li class=\"").tag(tone(episode)).tag("\"><a id=\"to-episode-").count(n);
        html.tag("\" href=\"#episode-").count(n).tag("\"><b>").count(n).tag("</b> ");
        html.element("<span class=\"when\">", &time(report, episode), "</span>");
        for row in &episode.summary {
            html.tag(" <span>");
            story::members(html, report, row);
            html.text(&row.says).tag("</span>");
        }
        html.tag("</a></li>\n");
    }
    html.tag("</ol>\n");
    if close_ups.omitted_episodes > 0 {
        let values = Values::from([("n", units::grouped(close_ups.omitted_episodes as u64))]);
        html.element("<p class=\"note\">", &fill(words.omitted_episodes, &values), "</p>\n");
    }
}

/// Writes the sheet of each episode.
pub(in crate::render::html) fn sheets(html: &mut Html, report: &Report<'_>) {
    let words = &report.all.timeline;
    for (n, episode) in (1..).zip(&report.close_ups.episodes) {
        let values = Values::from([("n", u64::to_string(&n)), ("time", time(report, episode))]);
        let title = fill(words.episode, &values);
        html.tag("<article class=\"sheet\" tabindex=\"-1\" id=\"episode-").count(n);
        html.element("\" aria-label=\"", &title, "\">\n");
        html.element("<div class=\"bar\"><h2>", &title, "</h2>\n");
        links(html, report, n);
        html.tag("</div>\n");
        super::view(html, report, &Frame::enlarged(report, &episode.view));
        html.element("<h3>", words.events, "</h3>\n");
        story::of_episode(html, report, episode);
        excerpts::merged(html, report, episode);
        let Window { since, until } = episode.view.range.into();
        let [since, until] = [since, until].map(|at| axis::argument(report.axis(), at));
        let may_lack_lines = episode.lines.is_incomplete || report.close_ups.lacks_lines;
        if !episode.lines.lines.is_empty() || may_lack_lines {
            html.element("<p class=\"ask\">", words.all_lines, "</p>");
            let command = format!("{} --lines --since {since} --until {until}", story::COMMAND);
            findings::command(html, &command);
        }
        html.tag("</article>\n");
    }
}

fn links(html: &mut Html, report: &Report<'_>, n: u64) {
    let words = &report.all.timeline;
    html.tag("<p><a href=\"#to-episode-").count(n).element("\">", words.back, "</a>");
    for (other, text) in [(n - 1, words.previous), (n + 1, words.next)] {
        if (1..=report.close_ups.episodes.len() as u64).contains(&other) {
            html.tag(" <a href=\"#episode-").count(other).element("\">", text, "</a>");
        }
    }
    html.tag("</p>");
}
