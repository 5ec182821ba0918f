//! The answer: what is wrong, what clients notice, how sure it is, what to do now; and why a cluster is healthy.

use super::{Html, Report, findings};
use crate::{
    diagnosis::Weight,
    render::{answer::Tone, fsync},
};

/// Most characters of a member's name: a hostile bundle has one of a megabyte.
const MOST_NAME: usize = 80;

/// The first thing that is seen.
pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let answer = &report.answer;
    html.tag("<section id=\"verdict\" aria-labelledby=\"headline\" class=\"verdict ").tag(tone(report)).tag("\">\n");
    html.tag("<h1 id=\"headline\"><span class=\"state-word\">").text(answer.state()).tag("</span> ");
    html.prose(&answer.headline()).tag("</h1>\n");
    answer.sentences().iter().for_each(|says| said(html, says));
    fsync_share(html, report);
    let steps = answer.steps();
    if !steps.is_empty() {
        html.element("<h2>", report.text.do_, "</h2>\n<ol class=\"steps\">\n");
        steps.iter().for_each(|step| findings::step(html, report, step));
        html.tag("</ol>\n");
    } else if let Some(gap) = report.diagnosis.undecided.first().filter(|_| report.diagnosis.verdict.primary.is_none()) {
        html.element("<h2>", report.text.do_, "</h2>\n<p>").text(report.text.ask).tag("</p>");
        findings::command(html, &gap.ask);
    }
    html.tag("</section>\n");
}

/// A healthy answer shows how fast the slowest disk is.
fn fsync_share(html: &mut Html, report: &Report<'_>) {
    let Some(measured) = fsync::slowest(report.diagnosis).filter(|_| report.answer.is_healthy()) else { return };
    let Some(share) = fsync::share(measured, report.text) else { return };
    html.tag("<p class=\"said\">");
    if let Some(member) = &measured.member {
        html.tag("<strong>").short(member.raw(), MOST_NAME).tag("</strong>").text(report.all.marks.colon);
    }
    html.text(&share).tag("</p>\n");
}

/// A sentence whose first word, before the colon, stands out.
fn said(html: &mut Html, says: &str) {
    let at = says.find([':', '：']);
    let (mark, rest) = says.split_at(at.unwrap_or(0));
    html.element("<p class=\"said\"><strong>", mark, "</strong>").prose(rest).tag("</p>\n");
}

/// The colour says how bad it is, and nothing else.
pub(super) fn tone(report: &Report<'_>) -> &'static str {
    match report.answer.tone() {
        Tone::Bad => "bad",
        Tone::Warn => "warn",
        Tone::Good => "good",
        Tone::Unsure => "unsure",
    }
}

/// What speaks for health, a line each; its proof is folded.
pub(super) fn grounds(html: &mut Html, report: &Report<'_>) {
    html.tag("<div class=\"grounds\">\n");
    for ground in &report.diagnosis.verdict.grounds {
        html.tag("<details><summary>").prose(&ground.says);
        if ground.weight == Weight::Support {
            html.element(" <span class=\"mark\">", report.text.support, "</span>");
        }
        html.tag("</summary>\n");
        findings::quotes(html, report, &ground.evidence);
        html.tag("</details>\n");
    }
    html.tag("</div>\n");
}
