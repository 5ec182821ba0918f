//! Renders the findings: each cause with its evidence, steps and checks, and its consequences
//! folded below.

use super::{Html, Report, lookup_text, quotes, severity_name, state_name, time_of_moment};
use crate::{
    diagnosis::{Code, Finding, Risk, Severity, State, Step, tree},
    render::{commands, instant::in_sentence},
    text::Untrusted,
    words::{Values, fill},
};

/// The section in which a top-level finding is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Group {
    /// An active fault.
    Cause,
    /// A recovered fault.
    Past,
    /// A finding of severity `Info`.
    Note,
}

fn group(finding: &Finding) -> Group {
    match (finding.severity, finding.state) {
        (Severity::Info, _) => Group::Note,
        (_, State::Recovered) => Group::Past,
        (_, State::Active) => Group::Cause,
    }
}

/// Returns the findings of a group, each with all of its consequences.
pub(super) fn of_group(all: &[Finding], wanted: Group) -> Vec<(&Finding, Vec<&Finding>)> {
    let tops =
        tree(all).into_iter().filter_map(|top| Some((all.get(top.finding)?, top.below(all))));
    tops.filter(|(finding, _)| group(finding) == wanted).collect()
}

pub(super) fn causes(html: &mut Html, report: &Report<'_>) {
    of_group(&report.diagnosis.findings, Group::Cause)
        .iter()
        .for_each(|(finding, below)| detailed(html, report, finding, below));
}

pub(super) fn past(html: &mut Html, report: &Report<'_>) {
    of_group(&report.diagnosis.findings, Group::Past)
        .iter()
        .for_each(|(finding, below)| detailed(html, report, finding, below));
}

pub(super) fn notes(html: &mut Html, report: &Report<'_>) {
    of_group(&report.diagnosis.findings, Group::Note)
        .iter()
        .for_each(|(finding, _)| brief(html, report, finding));
}

fn detailed(html: &mut Html, report: &Report<'_>, finding: &Finding, follow: &[&Finding]) {
    html.tag("<article class=\"finding ").tag(tone(finding)).tag("\">\n");
    heading(html, report, finding);
    // Do not repeat the headline.
    if finding.says != report.diagnosis.verdict.headline {
        html.tag("<p class=\"says\">").prose(&in_sentence(&finding.says)).tag("</p>\n");
    }
    meta(html, report, finding);
    html.element("<h4>", report.words.evidence, "</h4>\n");
    quotes::of_finding(html, report, finding);
    // The steps of the finding that the verdict names are already in the answer.
    if !finding.steps.is_empty() && !report.answer.is_named(finding) {
        html.element("<h4>", report.text.do_, "</h4>\n<ol class=\"steps\">\n");
        finding.steps.iter().for_each(|step| self::step(html, report, step));
        html.tag("</ol>\n");
    }
    if !finding.confirm.is_empty() {
        html.element("<h4>", report.text.settle, "</h4>\n<ul class=\"confirm\">\n");
        finding.confirm.iter().for_each(|line| confirm(html, line));
        html.tag("</ul>\n");
    }
    html.element("<h4>", report.text.means, "</h4>\n<p class=\"means\">")
        .prose(&finding.means)
        .tag("</p>\n");
    consequences(html, report, follow);
    html.tag("</article>\n");
}

/// Writes a finding's consequences, folded.
fn consequences(html: &mut Html, report: &Report<'_>, findings: &[&Finding]) {
    let [one, many] = report.words.accounts_for;
    let title = match findings.len() {
        0 => return,
        1 => one.to_owned(),
        n => fill(many, &Values::from([("n", n.to_string())])),
    };
    html.tag("<details class=\"below\"><summary>").text(&title);
    let mut codes: Vec<Code> = findings.iter().map(|f| f.code).collect();
    codes.dedup();
    codes.iter().for_each(|code| {
        html.tag(" <code>").text(code.as_str()).tag("</code>");
    });
    html.tag("</summary>\n");
    findings.iter().for_each(|finding| brief(html, report, finding));
    html.tag("</details>\n");
}

fn brief(html: &mut Html, report: &Report<'_>, finding: &Finding) {
    html.tag("<article class=\"finding brief ").tag(tone(finding)).tag("\">\n");
    heading(html, report, finding);
    html.tag("<p class=\"says\">").prose(&in_sentence(&finding.says)).tag("</p>\n");
    meta(html, report, finding);
    quotes::of_finding(html, report, finding);
    html.tag("</article>\n");
}

fn tone(finding: &Finding) -> &'static str {
    match (finding.state, finding.severity) {
        (State::Recovered, _) => "good",
        (State::Active, Severity::Critical) => "bad",
        (State::Active, Severity::Warning) => "warn",
        (State::Active, Severity::Info) => "unsure",
    }
}

fn heading(html: &mut Html, report: &Report<'_>, finding: &Finding) {
    // The first finding with each code gets the code as its anchor, so that a ticket can link to
    // it.
    let is_first = report
        .diagnosis
        .findings
        .iter()
        .find(|f| f.code == finding.code)
        .is_some_and(|f| std::ptr::eq(f, finding));
    html.tag(if is_first { "<h3 id=\"" } else { "<h3" });
    if is_first {
        html.text(finding.code.as_str()).tag("\"");
    }
    html.tag("><code>").text(finding.code.as_str()).tag("</code> <span class=\"mark severity\">");
    html.text(lookup_text(report.text.severities, severity_name(finding.severity)))
        .tag("</span> <span class=\"mark state\">");
    html.text(lookup_text(report.text.states, state_name(finding.state))).tag("</span></h3>\n");
}

/// Writes a finding's members, time range and count, with any links, clients and cause.
fn meta(html: &mut Html, report: &Report<'_>, finding: &Finding) {
    let mut parts: Vec<String> = Vec::new();
    let shown = |key: &Untrusted| key.escaped().to_string();
    if !finding.members.is_empty() {
        parts.push(finding.members.iter().map(shown).collect::<Vec<_>>().join(", "));
    }
    let (first, last) = (
        finding.first_seen.as_ref().map(time_of_moment),
        finding.last_seen.as_ref().map(time_of_moment),
    );
    if let Some(from) = first.clone().or(last.clone()) {
        let to = last.filter(|to| *to != from);
        let sentence = if to.is_some() { report.words.seen } else { report.words.seen_once };
        parts.push(fill(sentence, &Values::from([("from", from), ("to", to.unwrap_or_default())])));
    }
    if let Some(n) = finding.count.filter(|n| *n > 1) {
        parts.push(fill(report.words.times, &Values::from([("n", n.to_string())])));
    }
    if !finding.links.is_empty() {
        let links: Vec<String> = finding
            .links
            .iter()
            .map(|link| format!("{} → {}", shown(&link.from), shown(&link.to)))
            .collect();
        parts.push(fill(report.words.links, &Values::from([("links", links.join(", "))])));
    }
    if !finding.clients.is_empty() {
        parts.push(finding.clients.iter().map(shown).collect::<Vec<_>>().join(", "));
    }
    if let Some(by) = finding.explained_by {
        parts.push(fill(report.text.explained_by, &Values::from([("code", by.to_string())])));
    }
    if !parts.is_empty() {
        html.element("<p class=\"meta\">", &parts.join(" · "), "</p>\n");
    }
}

/// Writes `command: expected result`, with the command in its own selectable block.
fn confirm(html: &mut Html, line: &str) {
    html.tag("<li>");
    match commands::split(line) {
        Some((command, see)) => {
            self::command(html, command);
            html.prose(see);
        }
        None => {
            html.prose(line);
        }
    }
    html.tag("</li>\n");
}

pub(super) fn step(html: &mut Html, report: &Report<'_>, step: &Step) {
    html.tag(match step.risk {
        Risk::None => "<li>",
        Risk::Careful => "<li class=\"careful\">",
        Risk::Dangerous => "<li class=\"dangerous\">",
    });
    risk(html, report, step.risk);
    html.tag("<span>").prose(&step.step).tag("</span>");
    if let Some(command) = &step.command {
        self::command(html, command);
    }
    html.tag("</li>\n");
}

/// Writes the codes of a member's active faults in one family, to follow its name.
pub(super) fn codes_at(
    html: &mut Html,
    report: &Report<'_>,
    family: &str,
    member: Option<&Untrusted>,
) {
    let is_at = |f: &&Finding| {
        f.state == State::Active
            && f.severity > Severity::Info
            && member.is_some_and(|key| f.members.contains(key))
    };
    for finding in report
        .diagnosis
        .findings
        .iter()
        .filter(is_at)
        .filter(|f| f.code.as_str().starts_with(family))
    {
        html.tag(" <code class=\"mark ")
            .tag(tone(finding))
            .tag(" severity\">")
            .text(finding.code.as_str())
            .tag("</code>");
    }
}

/// Writes the label for a risk, unless it is `Risk::None`.
pub(super) fn risk(html: &mut Html, report: &Report<'_>, risk: Risk) {
    let name = match risk {
        Risk::None => return,
        Risk::Careful => "careful",
        Risk::Dangerous => "dangerous",
    };
    html.tag("<strong class=\"risk ")
        .tag(name)
        .tag("\">")
        .text(lookup_text(report.text.risks, name))
        .tag("</strong> ");
}

/// Writes a command that one click selects. The prompt comes from the stylesheet, so that it is not
/// copied.
pub(super) fn command(html: &mut Html, command: &str) {
    for line in commands::lines(command) {
        html.element("<pre class=\"command\"><code>", line, "</code></pre>");
    }
}
