//! Renders the answer (problem, impact, certainty and next steps) and the reasons for a healthy
//! verdict.

use super::{Html, Report, findings, quotes, story};
use crate::{
    diagnosis::Weight,
    render::{answer::Tone, coming_up::command_of, fsync},
};

/// Maximum number of characters shown of a member's name. A hostile bundle can supply a megabyte.
const MAX_NAME_CHARS: usize = 80;

/// Writes the answer at the top of the page.
pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let answer = &report.answer;
    html.tag("<section id=\"verdict\" aria-labelledby=\"headline\" class=\"verdict ")
        .tag(tone(report))
        .tag("\">\n");
    for says in crate::render::changes::answers(report.diagnosis) {
        html.tag("<p class=\"said\"><strong>").prose(&says).tag("</strong></p>\n");
    }
    html.tag("<h1 id=\"headline\"><span class=\"state-word\">")
        .text(answer.state())
        .tag("</span> ");
    html.prose(&answer.headline()).tag("</h1>\n");
    answer.sentences().iter().for_each(|says| labelled_sentence(html, says));
    answer.client_rows().for_each(|row| quotes::write(html, report, &row.evidence));
    for remark in &report.diagnosis.verdict.remarks {
        quotes::write(html, report, &remark.evidence);
    }
    fsync_share(html, report);
    story::happened(html, report);
    possibilities(html, report);
    if !answer.all_steps().is_empty() {
        steps(html, report);
    } else if let Some(gap) = answer.deciding_question() {
        html.element("<h2>", report.text.do_, "</h2>\n<p>")
            .text(gap.how.as_deref().unwrap_or(report.text.ask))
            .tag("</p>");
        findings::command(html, &gap.ask);
    }
    coming_up(html, report);
    changes(html, report);
    html.tag("</section>\n");
}

/// Writes the first steps, and the way to the others.
fn steps(html: &mut Html, report: &Report<'_>) {
    let answer = &report.answer;
    html.element("<h2>", report.text.do_, "</h2>\n");
    if let Some(says) = answer.danger_ahead() {
        html.element("<p>", &says, "</p>\n");
    }
    let steps = answer.first_steps();
    if !steps.is_empty() {
        html.tag("<ol class=\"steps\">\n");
        steps.iter().for_each(|step| findings::step(html, report, step));
        html.tag("</ol>\n");
    }
    let Some(later) = answer.later_steps(steps.len()) else { return };
    html.tag("<p>").text(&later.says).text(answer.language.marks.colon.trim_end()).tag("</p>");
    findings::command(html, &later.command);
    for (says, command) in later.warnings {
        html.tag("<p>").prose(&says).tag("</p>\n");
        command.into_iter().for_each(|command| findings::command(html, command));
    }
}

/// Writes the causes that fit the symptom, each with the command that decides.
fn possibilities(html: &mut Html, report: &Report<'_>) {
    let causes = report.answer.possibilities();
    if causes.is_empty() {
        return;
    }
    html.element("<h2>", report.answer.words.possibilities, "</h2>\n<ul class=\"steps\">\n");
    for cause in causes {
        html.tag("<li>").prose(&cause.says);
        if let Some(command) = &cause.command {
            findings::command(html, command);
        }
        html.tag("</li>\n");
    }
    html.tag("</ul>\n");
}

/// Writes the risks that have not struck yet, each with its step.
fn coming_up(html: &mut Html, report: &Report<'_>) {
    let rows = report.answer.coming_up();
    if rows.is_empty() {
        return;
    }
    html.element("<h2>", report.answer.coming_up_title(), "</h2>\n<ul class=\"steps\">\n");
    for row in rows {
        html.tag("<li>").prose(&report.answer.risk_with_step(row));
        if let Some(command) = command_of(row) {
            findings::command(html, command);
        }
        html.tag("</li>\n");
    }
    html.tag("</ul>\n");
}

fn changes(html: &mut Html, report: &Report<'_>) {
    use crate::render::changes::{sentences, title};
    let Some(changes) = &report.diagnosis.changes else { return };
    let words = report.answer.language;
    html.element("<h2>", &title(changes, words), "</h2>\n<ul class=\"steps\">\n");
    for says in sentences(changes, words) {
        html.tag("<li>").prose(&says).tag("</li>\n");
    }
    html.tag("</ul>\n");
}

/// For a healthy verdict, writes the share of fast fsyncs on the slowest disk.
fn fsync_share(html: &mut Html, report: &Report<'_>) {
    let Some(measured) = fsync::slowest(report.diagnosis).filter(|_| report.answer.is_healthy())
    else {
        return;
    };
    let Some(share) = fsync::share(measured, report.text) else { return };
    html.tag("<p class=\"said\">");
    if let Some(member) = &measured.member {
        html.tag("<strong>")
            .short(member.raw(), MAX_NAME_CHARS)
            .tag("</strong>")
            .text(report.all.marks.colon);
    }
    html.text(&share).tag("</p>\n");
}

/// Writes a sentence with the part before its colon in bold.
fn labelled_sentence(html: &mut Html, sentence: &str) {
    // The colons in a time of day have no space after them.
    let at = [": ", "："].into_iter().filter_map(|colon| sentence.find(colon)).min();
    let (mark, rest) = sentence.split_at(at.unwrap_or(0));
    html.element("<p class=\"said\"><strong>", mark, "</strong>").prose(rest).tag("</p>\n");
}

/// Returns the CSS class for the answer. Colour is used only for severity.
pub(super) fn tone(report: &Report<'_>) -> &'static str {
    match report.answer.tone() {
        Tone::Bad => "bad",
        Tone::Warn => "warn",
        Tone::Good => "good",
        Tone::Unsure => "unsure",
    }
}

/// Writes one line per reason for health, with its evidence folded.
pub(super) fn grounds(html: &mut Html, report: &Report<'_>) {
    html.tag("<div class=\"grounds\">\n");
    for ground in &report.diagnosis.verdict.grounds {
        html.tag("<details><summary>").prose(&ground.says);
        if ground.weight == Weight::Support {
            html.element(" <span class=\"mark\">", report.text.support, "</span>");
        }
        html.tag("</summary>\n");
        quotes::write(html, report, &ground.evidence);
        html.tag("</details>\n");
    }
    html.tag("</div>\n");
}
