//! Renders lines of the evidence: those around a citation, and the merged lines of an episode.

use super::{Html, Report, history::symbols};
use crate::{
    diagnosis::{
        CloseUp,
        excerpts::{Context, LineLevel, MergedLine},
    },
    render::{axis, units, wrap},
    words::{Values, fill},
};

/// Maximum width of a member's name, and of a file's, beside each line.
const MAX_NAME_COLUMNS: usize = 24;

/// Maximum number of characters of a path in a tooltip.
const MAX_PATH_CHARS: usize = 200;

/// Returns the lines around a cited line, if the page has them.
pub(super) fn context_of<'r>(report: &Report<'r>, path: &str, line: u64) -> Option<&'r Context> {
    report.close_ups.contexts.iter().find(|it| it.line == line && it.path.raw() == path)
}

/// Writes numbered lines, with the cited ones marked. `quoted` replaces a cited line that was cut
/// shorter than its quote.
pub(super) fn context(html: &mut Html, context: &Context, quoted: &str) {
    html.tag("<div class=\"context\">");
    for line in &context.lines {
        let is_cited = (context.line..=context.end_line).contains(&line.number);
        let is_cut =
            is_cited && context.line == context.end_line && quoted.len() > line.text.raw().len();
        html.tag(if is_cited { "<pre class=\"cited\"" } else { "<pre" });
        html.element(" data-line=\"", &line.number.to_string(), "\">");
        html.text(&with_spaces(if is_cut { quoted } else { line.text.raw() })).tag("</pre>");
    }
    html.tag("</div>");
}

/// Replaces tabs, which indent stack traces and would be shown as escapes.
fn with_spaces(text: &str) -> String {
    text.replace('\t', "    ")
}

/// Writes the lines of an episode, and says how many are left out.
pub(super) fn merged(html: &mut Html, report: &Report<'_>, episode: &CloseUp) {
    let (words, lines) = (&report.all.timeline, &episode.lines);
    let shown = lines.lines.len() as u64;
    let note = match (shown, lines.left_out) {
        _ if report.close_ups.lacks_lines => words.lacks_lines,
        _ if lines.is_incomplete => words.incomplete_lines,
        (0, 0) => words.no_lines,
        (_, 0) => words.every_line,
        _ => words.some_lines,
    };
    let all = units::grouped(shown.saturating_add(lines.left_out));
    let note = fill(note, &Values::from([("n", shown.to_string()), ("all", all)]));
    html.element("<h3>", words.merged, "</h3>\n").element("<p class=\"note\">", &note, "</p>\n");
    let day = |line: &MergedLine| axis::day(report.axis(), line.time);
    for of_day in lines.lines.chunk_by(|a, b| day(a) == day(b)) {
        let day = of_day.first().map(day).unwrap_or_default();
        html.element("<table class=\"merged\"><caption>", &day, "</caption>\n<tbody>\n");
        of_day.iter().for_each(|line| merged_line(html, report, episode, line));
        html.tag("</tbody></table>\n");
    }
}

fn merged_line(html: &mut Html, report: &Report<'_>, episode: &CloseUp, line: &MergedLine) {
    let mut cited = episode.story.rows.iter().filter_map(|row| row.lines.first());
    let is_cited = cited.any(|it| it.line == line.line && it.path == line.path.raw());
    html.tag(if is_cited { "<tr class=\"cited\"><td>" } else { "<tr><td>" });
    if line.is_dated {
        let ms = report.axis().civil(line.time).millisecond();
        html.text(&format!("{}.{ms:03}", axis::clock(report.axis(), line.time)));
    }
    let member = episode.view.members.iter().position(|it| it.key == line.member);
    let name = wrap::cut_name(&line.member.escaped().to_string(), MAX_NAME_COLUMNS);
    html.tag("</td><td class=\"").tag(member.map_or("client", symbols::class));
    html.element("\">", &name, "</td>").tag(match line.level {
        Some(LineLevel::Error | LineLevel::Fatal) => "<td class=\"bad\">",
        Some(LineLevel::Warn) => "<td class=\"warn\">",
        _ => "<td>",
    });
    html.text(line.level.map(LineLevel::as_str).unwrap_or_default());
    html.element("</td><td>", &with_spaces(line.text.raw()), "</td><td>");
    short_place(html, line.path.raw(), None, line.line);
    html.tag("</td></tr>\n");
}

/// Writes a short path or else the file's name, and a line number, with the whole path as a tooltip.
pub(super) fn short_place(html: &mut Html, path: &str, short: Option<&str>, line: u64) {
    html.tag("<span class=\"path\" title=\"").short(path, MAX_PATH_CHARS).tag("\">");
    html.short(short.or(path.rsplit('/').next()).unwrap_or(path), MAX_NAME_COLUMNS);
    html.element(":", &line.to_string(), "</span>");
}

/// Says which contexts the page lacks.
pub(super) fn omissions(html: &mut Html, report: &Report<'_>) {
    let (words, close_ups) = (&report.all.timeline, report.close_ups);
    if close_ups.lacks_lines {
        html.element("<p>", words.lacks_lines, "</p>\n");
    } else if close_ups.omitted_contexts > 0 {
        let values = Values::from([("n", close_ups.omitted_contexts.to_string())]);
        html.tag("<p>").prose(&fill(words.omitted_contexts, &values)).tag("</p>\n");
    }
}
