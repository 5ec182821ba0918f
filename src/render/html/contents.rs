//! Draws what fills each database: one bar for the whole file, a bar for each large prefix on the
//! same scale, and the tables.

use super::{Html, Report, findings, shapes};
use crate::{
    diagnosis::{PrefixRow, SpaceRow},
    render::{
        contents::{Contents, Table},
        units::grouped,
    },
};

/// Maximum number of prefixes with a bar, and of rows in the two tables.
const MAX_BARS: usize = 5;
const MAX_PREFIXES: usize = 8;
const MAX_KEYS: usize = 5;

/// A prefix below this percentage gets no bar, which would be too thin to see.
const MIN_BAR_PERCENT: f64 = 1.0;

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let words = &report.all.contents;
    if let Some(note) = report.answer.contents_note() {
        html.element("<p class=\"says\">", &note.says, "</p>\n");
    }
    for (at, contents) in report.answer.databases().iter().enumerate() {
        html.element("<figure class=\"fill\"><figcaption>", &contents.caption(), "</figcaption>\n");
        whole_file(html, contents);
        prefix_bars(html, contents);
        html.tag("</figure>\n");
        for remark in contents.remarks() {
            html.element("<p class=\"note\">", &remark, "</p>\n");
        }
        table(html, words.prefixes, &contents.prefixes(MAX_PREFIXES));
        table(html, words.keys, &contents.rewritten_keys(MAX_KEYS));
        let steps = report.answer.contents_steps();
        if at == 0 && !steps.is_empty() {
            html.element("<h3>", words.steps, "</h3>\n<ol class=\"steps\">\n");
            steps.iter().for_each(|step| findings::step(html, report, step));
            html.tag("</ol>\n");
        }
    }
}

/// Draws the kinds of content side by side. The legend has their sizes.
fn whole_file(html: &mut Html, contents: &Contents<'_>) {
    let (parts, Some(label)) = (contents.parts(), contents.parts_line()) else { return };
    let all: f64 = parts.iter().map(|part| part.bytes as f64).sum();
    html.element("<svg role=\"img\" width=\"100%\" height=\"30\"><title>", &label, "</title>");
    let mut left = 0.0;
    for part in &parts {
        let width = part.bytes as f64 / all * 100.0;
        shapes::bar(html, ["part", part.class], (left, 0.0), width, 30.0);
        left += width;
    }
    html.tag("</svg>\n<ul class=\"legend\">\n");
    for part in &parts {
        html.tag("<li><span class=\"swatch part ").tag(part.class);
        html.element("\"></span> ", &part.label, "</li>\n");
    }
    html.tag("</ul>\n");
}

/// Returns the percentages of the file that a prefix takes up with live keys and with old
/// revisions. They include its part of the unused room, so that they match the bar of the file.
fn percent_of_file(contents: &Contents<'_>, space: SpaceRow, prefix: &PrefixRow) -> [f64; 2] {
    let percent = |part: u64, bytes_of: fn(&PrefixRow) -> Option<u64>| {
        let size = |of: &PrefixRow| bytes_of(of).unwrap_or_default() as f64;
        let all: f64 = contents.row.prefixes.iter().map(size).sum();
        size(prefix) / all.max(1.0) * contents.share(part) * 100.0
    };
    [percent(space.live_bytes, |of| of.live_bytes), percent(space.old_bytes, |of| of.old_bytes)]
}

/// Draws the largest prefixes by their bytes, or resources by their number of objects.
fn prefix_bars(html: &mut Html, contents: &Contents<'_>) {
    let row = contents.row;
    // Counts say nothing about old revisions, so their bars would point at the wrong resource.
    if row.space.is_none() && !row.prefixes.is_sorted_by(|a, b| a.live_keys >= b.live_keys) {
        return;
    }
    let objects: f64 = row.prefixes.iter().map(|of| of.live_keys as f64).sum();
    for prefix in row.prefixes.iter().take(MAX_BARS) {
        let [live, old] = match row.space {
            Some(space) => percent_of_file(contents, space, prefix),
            None => [prefix.live_keys as f64 / objects.max(1.0) * 100.0, 0.0],
        };
        let live = live.min(100.0);
        let old = old.min(100.0 - live);
        if live + old < MIN_BAR_PERCENT {
            continue;
        }
        let amount = match row.space {
            Some(_) => format!("{:.0} %", (live + old).floor()),
            None => grouped(prefix.live_keys),
        };
        html.tag("<p class=\"prefix\"><strong>").path(&contents.name_of(prefix));
        html.element("</strong> <span>", &amount, "</span></p>\n");
        html.tag("<svg aria-hidden=\"true\" width=\"100%\" height=\"10\">");
        shapes::bar(html, ["room", ""], (0.0, 0.0), 100.0, 10.0);
        shapes::bar(html, ["part", "live"], (0.0, 0.0), live, 10.0);
        shapes::bar(html, ["part", "old"], (live, 0.0), old, 10.0);
        html.tag("</svg>\n");
    }
}

fn table(html: &mut Html, title: &str, of: &Table) {
    if of.rows.is_empty() {
        return;
    }
    html.element("<h3>", title, "</h3>\n");
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"").text(title);
    html.tag("\"><table class=\"fills\">\n<thead><tr>");
    for name in &of.head {
        html.element("<th scope=\"col\">", name, "</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for row in &of.rows {
        html.tag("<tr>");
        for (at, cell) in row.iter().enumerate() {
            let (open, close) =
                if at == 0 { ("<th scope=\"row\">", "</th>") } else { ("<td>", "</td>") };
            html.tag(open).path(cell).tag(close);
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody></table></div>\n");
}
