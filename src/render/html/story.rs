//! Renders the story: the few events below the answer, the timeline, and the events of an episode.

use super::{Html, KeyChart, Report, excerpts, findings, terms};
pub(super) use crate::render::story::happened::COMMAND;
use crate::{
    diagnosis::{CloseUp, Importance, Story, StoryRow},
    render::{
        axis,
        story::{self, happened},
    },
};

/// Writes the events that the answer does not tell.
pub(super) fn happened(html: &mut Html, report: &Report<'_>) {
    let sentences = happened::sentences(report.diagnosis, report.all);
    if sentences.is_empty() {
        return;
    }
    html.element("<h2>", &happened::title(report.diagnosis, report.all), "</h2>\n");
    html.tag("<ul class=\"sentences happened\">\n");
    for sentence in sentences {
        html.element("<li>", &sentence, "</li>\n");
    }
    html.element(
        "</ul>\n<p class=\"note hint\"><a href=\"#timeline\">",
        report.all.timeline.whole_story,
        "</a></p>\n",
    );
}

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let story = &report.diagnosis.story;
    rows(html, report, story, true);
    html.element("<p class=\"ask\">", report.all.story_page.next_timeline, "</p>");
    findings::command(html, COMMAND);
    if report.key_chart != Some(KeyChart::Terms) {
        terms::draw(html, report);
    }
}

/// Writes the events of an episode. Its merged lines follow, so the rows need no context.
pub(super) fn of_episode(html: &mut Html, report: &Report<'_>, episode: &CloseUp) {
    rows(html, report, &episode.story, false);
}

fn rows(html: &mut Html, report: &Report<'_>, story: &Story, can_open: bool) {
    let day = |row: &StoryRow| axis::day(&story.axis, row.from);
    for of_day in story.rows.chunk_by(|a, b| day(a) == day(b)) {
        let title: Vec<String> =
            of_day.first().map(day).into_iter().chain(axis::zone(&story.axis)).collect();
        html.element("<p class=\"day\">", &title.join(" "), "</p>\n<ol class=\"story\">\n");
        of_day.iter().for_each(|it| row(html, report, it, can_open));
        html.tag("</ol>\n");
    }
    for note in story::notes(story, report.all) {
        html.element("<p class=\"note\">", &note, "</p>\n");
    }
}

fn row(html: &mut Html, report: &Report<'_>, row: &StoryRow, can_open: bool) {
    html.tag(match row.importance {
        Importance::Failure => "<li class=\"bad\">",
        Importance::Trouble => "<li class=\"warn\">",
        Importance::Change => "<li>",
        Importance::Minor | Importance::Routine => "<li class=\"minor\">",
    });
    let cited = row.lines.first().filter(|_| can_open);
    let context = cited.and_then(|it| excerpts::context_of(report, &it.path, it.line));
    html.tag(if context.is_some() {
        "<details><summary class=\"row\">"
    } else {
        "<p class=\"row\">"
    });
    html.element("<span class=\"time\">", &axis::clock(report.axis(), row.from), "</span> <span>");
    members(html, report, row);
    html.text(&story::sentence(report.axis(), row, report.all));
    html.tag("</span> <span class=\"place\">");
    if let Some(cited) = row.lines.first() {
        let short = report.diagnosis.input.short_paths.0.get(&cited.path);
        let short = short.filter(|it| it.stands_for.is_none()).map(|it| it.text.as_str());
        excerpts::short_place(html, &cited.path, short, cited.line);
    }
    if let Some(context) = context {
        html.tag("</span></summary><p class=\"place\"><span class=\"path\">");
        html.path(context.path.raw()).tag("</span></p>");
        excerpts::context(html, context, "");
        html.tag("</details></li>\n");
    } else {
        html.tag("</span></p></li>\n");
    }
}

pub(super) fn members(html: &mut Html, report: &Report<'_>, row: &StoryRow) {
    if !row.members.is_empty() {
        html.element("<strong>", &story::members(row, report.all), "</strong> ");
    }
}
