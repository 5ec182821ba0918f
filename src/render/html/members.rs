//! Renders the member table, the cluster summary, the open questions and the coverage.

use super::{Html, Report, findings, lookup_text, readable, verdict};
use crate::{
    diagnosis::{Gap, Impact},
    render::{cluster, instant::in_sentence, member_table::MemberTable},
    text::Untrusted,
    words::{Values, fill},
};

/// Maximum number of characters shown of a path.
const MAX_PATH_CHARS: usize = 200;

/// Maximum number of unread entries listed.
const MAX_UNREAD: usize = 200;

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let table = MemberTable::of(report.diagnosis, report.text, true);
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"")
        .text(report.text.members)
        .tag("\"><table class=\"who\">\n<thead><tr>");
    for name in &table.head {
        html.element("<th scope=\"col\">", name, "</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    let state = table.state_column();
    for row in &table.rows {
        if row.causes.is_empty() {
            html.tag("<tr>");
        } else {
            html.tag("<tr class=\"blamed ").tag(verdict::tone(report)).tag("\">");
        }
        for (cell, at) in row.cells.iter().zip(0..) {
            let (open, close) = match at {
                0 => ("<th scope=\"row\">", "</th>"),
                at if row.is_unhealthy && state == Some(at) => {
                    ("<td class=\"health bad\">", "</td>")
                }
                _ => ("<td>", "</td>"),
            };
            html.element(open, if cell.is_empty() { report.words.unknown } else { cell }, "");
            for code in row.causes.iter().filter(|_| at == 0) {
                html.element(" <code class=\"mark severity\">", code.as_str(), "</code>");
            }
            html.tag(close);
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody></table></div>\n");
    for note in &table.notes {
        html.element("<p class=\"note\">", note, "</p>\n");
    }
    let Some(row) = &report.diagnosis.cluster else { return };
    let is_recovery = matches!(report.diagnosis.verdict.impact, Impact::Outage | Impact::DataRisk);
    let sentences = cluster::sentences(
        row,
        &report.diagnosis.claims,
        is_recovery,
        cluster::ListLimits::DEFAULT,
        &report.all.cluster,
    );
    if !sentences.is_empty() {
        html.element("<h3>", report.all.cluster.title, "</h3>\n<ul class=\"sentences\">\n");
        sentences.iter().for_each(|sentence| {
            html.tag("<li>").prose(sentence).tag("</li>\n");
        });
        html.tag("</ul>\n");
    }
}

/// Writes the open questions with the commands that settle them.
pub(super) fn open_questions(html: &mut Html, report: &Report<'_>) {
    html.tag("<ul class=\"gaps\">\n");
    for Gap { code, why, ask, how, .. } in &report.diagnosis.undecided {
        html.element("<li><p><code>", code.as_str(), "</code> ")
            .prose(&in_sentence(why))
            .tag("</p>\n<p class=\"ask\">")
            .text(how.as_deref().unwrap_or(report.text.ask))
            .tag("</p>");
        findings::command(html, ask);
        html.tag("</li>\n");
    }
    html.tag("</ul>\n");
}

/// Writes the coverage: the evidence that was read, its gaps and the unread entries.
pub(super) fn coverage(html: &mut Html, report: &Report<'_>) {
    let coverage = &report.diagnosis.coverage;
    let mut values = Values::from([
        ("artifacts", coverage.artifacts.to_string()),
        ("layout", lookup_text(report.text.layouts, report.diagnosis.input.layout).to_owned()),
        ("seen", coverage.members_seen.to_string()),
    ]);
    values.extend(coverage.members_expected.map(|n| ("expected", n.to_string())));
    if let Some((from, to)) = coverage.window_of_logs() {
        let time = |time: &Untrusted| readable(&time.escaped().to_string());
        values.insert(
            "window",
            fill(report.text.window, &Values::from([("from", time(from)), ("to", time(to))])),
        );
    }
    html.element("<p>", &fill(report.answer.coverage_line(), &values), "</p>\n");
    if !coverage.gaps.is_empty() {
        html.tag("<ul>\n");
        coverage.gaps.iter().for_each(|gap| {
            html.tag("<li>").prose(gap).tag("</li>\n");
        });
        html.tag("</ul>\n");
    }
    if !coverage.unread.is_empty() {
        html.element("<details><summary>", report.words.unread, report.all.marks.aside[0])
            .count(coverage.unread.len() as u64)
            .text(report.all.marks.aside[1])
            .tag("</summary>\n<ul>\n");
        for unread in coverage.unread.iter().take(MAX_UNREAD) {
            html.tag("<li>");
            if !unread.path.is_empty() {
                html.tag("<span class=\"path\">")
                    .short(unread.path.raw(), MAX_PATH_CHARS)
                    .tag("</span>")
                    .text(report.all.marks.colon);
            }
            html.prose(&unread.why).tag("</li>\n");
        }
        if let Some(more) = coverage.unread.len().checked_sub(MAX_UNREAD).filter(|more| *more > 0) {
            html.element(
                "<li>",
                &fill(report.text.more, &Values::from([("n", more.to_string())])),
                "</li>\n",
            );
        }
        html.tag("</ul></details>\n");
    }
}
