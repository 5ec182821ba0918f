//! Renders evidence in the words of the text report's first page, with the whole lines folded.

use super::{Html, Report, excerpts, time_of_moment};
use crate::{
    diagnosis::{Evidence, Finding, State},
    render::{lines, wrap},
    words::{Values, fill},
};

/// The number of quotes visible without unfolding, for an active and for a recovered finding.
const VISIBLE_QUOTES: usize = 4;
const VISIBLE_PAST_QUOTES: usize = 2;

/// Maximum width of a message: two lines on a laptop.
const MAX_MESSAGE_COLUMNS: usize = 200;

/// Maximum number of characters shown of a member's name.
const MAX_NAME_CHARS: usize = 80;

/// The lines of one member that have the same message, such as the buckets of a histogram.
struct Quote<'e> {
    /// The member's name, or empty if it is unknown.
    member: String,
    message: String,
    first: &'e Evidence,
    others: Vec<&'e Evidence>,
}

/// Writes the evidence of a finding.
pub(super) fn of_finding(html: &mut Html, report: &Report<'_>, finding: &Finding) {
    let visible =
        if finding.state == State::Recovered { VISIBLE_PAST_QUOTES } else { VISIBLE_QUOTES };
    folded(html, report, &grouped(report, Some(finding), &finding.evidence), visible);
}

/// Writes evidence that belongs to no finding.
pub(super) fn write(html: &mut Html, report: &Report<'_>, evidence: &[Evidence]) {
    folded(html, report, &grouped(report, None, evidence), VISIBLE_QUOTES);
}

fn grouped<'e>(
    report: &Report<'_>,
    finding: Option<&Finding>,
    evidence: &'e [Evidence],
) -> Vec<Quote<'e>> {
    let mut quotes: Vec<Quote<'e>> = Vec::new();
    for shown in evidence {
        let line = lines::line(report.diagnosis, report.text, finding, shown);
        let member = shown.member.as_ref().map_or(line.member, |key| key.escaped().to_string());
        let message = line.message;
        // The first and the last line of a fault stay apart, because their times are evidence.
        let is_same = |other: &&mut Quote<'e>| {
            (&other.member, &other.message) == (&member, &message)
                && (&other.first.when, &other.first.note) == (&shown.when, &shown.note)
        };
        match quotes.iter_mut().find(is_same) {
            Some(same) => same.others.push(shown),
            None => quotes.push(Quote { member, message, first: shown, others: Vec::new() }),
        }
    }
    quotes
}

fn folded(html: &mut Html, report: &Report<'_>, quotes: &[Quote<'_>], visible: usize) {
    // A single extra quote takes no more space than its fold would.
    let (visible, more) =
        quotes.split_at(if quotes.len() <= visible + 1 { quotes.len() } else { visible });
    list(html, report, visible);
    if !more.is_empty() {
        let title =
            fill(report.words.more_evidence, &Values::from([("n", more.len().to_string())]));
        html.element("<details class=\"more\"><summary>", &title, "</summary>\n");
        list(html, report, more);
        html.tag("</details>\n");
    }
}

fn list(html: &mut Html, report: &Report<'_>, quotes: &[Quote<'_>]) {
    if quotes.is_empty() {
        return;
    }
    html.tag("<ul class=\"quotes\">\n");
    for quote in quotes {
        html.tag("<li>");
        message(html, report, quote);
        source(html, report, quote);
        html.tag("</li>\n");
    }
    html.tag("</ul>\n");
}

fn message(html: &mut Html, report: &Report<'_>, quote: &Quote<'_>) {
    html.tag("<p class=\"reading\">");
    if !quote.member.is_empty() {
        html.tag("<strong>").short(&quote.member, MAX_NAME_CHARS).tag("</strong> ");
    }
    let message = wrap::cut_keeping_reason(&quote.message, MAX_MESSAGE_COLUMNS);
    html.element("<span class=\"message\">", &message, "</span>");
    let is_news = |note: &&String| quote.first.in_words().is_none() && **note != quote.message;
    if let Some(note) = quote.first.note.as_ref().filter(is_news) {
        html.tag("<em>").prose(&report.all.marks.aside(note)).tag("</em>");
    }
    html.tag("</p>");
}

/// Writes where a quote is from. That unfolds to its context, or else to the whole lines if they
/// add anything.
fn source(html: &mut Html, report: &Report<'_>, quote: &Quote<'_>) {
    let excerpt = quote.first.quote.excerpt().raw();
    let is_whole = excerpt.trim() == quote.message && excerpt.len() <= MAX_MESSAGE_COLUMNS;
    let cited = quote.first.quote.citation();
    let context = excerpts::context_of(report, cited.path(), cited.line());
    // A row of a series holds differences, which mean nothing without the rows before it.
    let says_all = quote.others.is_empty() && (is_whole || quote.first.in_words().is_some());
    if says_all && context.is_none() {
        html.tag("<p class=\"place\">");
        place(html, quote.first);
        html.tag("</p>");
        return;
    }
    let [one, many] = report.words.whole_lines;
    let title = if quote.others.is_empty() { one } else { many };
    let title = if context.is_some() { report.all.timeline.context } else { title };
    html.tag("<details class=\"whole\"><summary class=\"place\">");
    place(html, quote.first);
    html.element(" · <span class=\"unfold\">", title, "</span></summary>");
    if let Some(context) = context {
        excerpts::context(html, context, excerpt);
    } else {
        html.element("<pre class=\"quote\">", excerpt, "</pre>");
    }
    for shown in &quote.others {
        html.tag("<p class=\"place\">");
        place(html, shown);
        html.element("</p><pre class=\"quote\">", shown.quote.excerpt().raw(), "</pre>");
    }
    html.tag("</details>");
}

/// Writes the time, path and line number.
fn place(html: &mut Html, shown: &Evidence) {
    if let Some(when) = &shown.when {
        html.element("<span class=\"time\">", &time_of_moment(when), "</span> · ");
    }
    let place = shown.quote.citation();
    html.tag("<span class=\"path\">").path(place.path());
    html.element("</span>:<span class=\"line\">", &place.line().to_string(), "</span>");
}
