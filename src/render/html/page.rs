//! Assembles the page: the head with its Content Security Policy, the landmarks, and the sections
//! in order.

use super::{
    Report, escape::Html, excerpts, findings, findings::Group, history, key_chart, measured,
    members, story, style, verdict, why,
};
use crate::{
    diagnosis::Code,
    render::{backticks::Backticks, evidence_title::evidence_title},
    words::{Values, fill},
};

/// The width available to the last line, which is meant for pasting into a chat.
const LAST_LINE_COLUMNS: usize = 160;

/// Renders the page. Equal diagnoses give identical bytes.
pub(super) fn render(report: &Report<'_>) -> String {
    let mut html = Html::new(Backticks::of(report.diagnosis));
    head(&mut html, report);
    // The charts and the timeline stand beside the other sections, so the page is wider.
    let is_wide = report.diagnosis.charts.is_some();
    html.tag("<body>\n").tag(if is_wide { "<div class=\"charted\">\n" } else { "" });
    html.tag("<a class=\"skip\" href=\"#verdict\">").text(report.words.skip).tag("</a>\n");
    html.tag(if is_wide { history::HATCHING } else { "" });
    header(&mut html, report);
    html.tag("<main>\n");
    verdict::section(&mut html, report);
    why::section(&mut html, report);
    let sections = sections(report);
    contents(&mut html, report, &sections);
    let (first, rest) = sections.split_at(usize::from(report.key_chart.is_some()));
    first.iter().for_each(|section| section.render(&mut html, report));
    let (beside, rest): (Vec<&Section>, Vec<&Section>) =
        rest.iter().partition(|section| is_wide && section.link == "#timeline");
    html.tag(if is_wide { "<div class=\"side\">\n" } else { "" });
    history::section(&mut html, report);
    beside.iter().for_each(|section| section.render(&mut html, report));
    html.tag(if is_wide { "</div>\n" } else { "" });
    rest.iter().for_each(|section| section.render(&mut html, report));
    history::episodes::sheets(&mut html, report);
    html.tag("</main>\n");
    footer(&mut html, report);
    html.tag(if is_wide { "</div>\n" } else { "" }).tag("</body>\n</html>\n");
    html.into_string()
}

fn head(html: &mut Html, report: &Report<'_>) {
    let code = report.diagnosis.verdict.primary.map_or(report.all.answer.undecided, Code::as_str);
    let values = Values::from([
        ("state", report.answer.state().to_owned()),
        ("code", code.to_owned()),
        ("id", report.diagnosis.id.clone()),
    ]);
    html.tag("<!DOCTYPE html>\n<html lang=\"").text(report.words.lang);
    html.tag("\">\n<head>\n<meta charset=\"utf-8\">\n");
    // Allow only this page's own style: no scripts, and no images, fonts or other requests from
    // anywhere.
    html.tag("<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'sha256-");
    html.text(&style::digest());
    html.tag("'; img-src data:; base-uri 'none'; form-action 'none'\">\n");
    html.tag("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
    html.tag("<meta name=\"color-scheme\" content=\"light dark\">\n<meta name=\"referrer\" content=\"no-referrer\">\n");
    html.element("<title>", &fill(report.words.title, &values), "</title>\n");
    // Without an icon of its own a browser would ask the server for one.
    html.tag("<link rel=\"icon\" href=\"data:,\">\n<style>")
        .tag(style::STYLE)
        .tag("</style>\n</head>\n");
}

/// Writes the header, with the hosts and time range of the evidence.
fn header(html: &mut Html, report: &Report<'_>) {
    html.tag("<header class=\"top\"><span class=\"brand\">").text(report.diagnosis.tool.name);
    html.element(
        "</span> <span class=\"source\">",
        &evidence_title(report.diagnosis, report.text),
        "</span></header>\n",
    );
}

fn footer(html: &mut Html, report: &Report<'_>) {
    let tool = report.diagnosis.tool;
    let values = Values::from([
        ("name", tool.name.to_owned()),
        ("version", tool.version.to_owned()),
        ("id", report.diagnosis.id.clone()),
        ("digest", report.diagnosis.input.digest.clone()),
    ]);
    html.tag("<footer>\n<p class=\"last\">")
        .text(&report.answer.last_line(LAST_LINE_COLUMNS))
        .tag("</p>\n");
    excerpts::omissions(html, report);
    html.tag("<p>").text(&fill(report.words.footer, &values)).tag("</p>\n</footer>\n");
}

struct Section {
    /// The opening tag with the id that the table of contents links to. It ends inside the `class`
    /// attribute.
    body: &'static str,
    link: &'static str,
    title: &'static str,
    write: fn(&mut Html, &Report<'_>),
}

impl Section {
    fn render(&self, html: &mut Html, report: &Report<'_>) {
        html.tag(self.body).element("\">\n<h2>", self.title, "</h2>\n");
        (self.write)(html, report);
        html.tag("</section>\n");
    }
}

/// Returns the non-empty sections in order. The one with the key chart is the first.
fn sections(report: &Report<'_>) -> Vec<Section> {
    let (diagnosis, text) = (report.diagnosis, report.text);
    let mut out = Vec::new();
    let mut add = |is_there: bool, body, link, title, write| {
        out.extend(is_there.then_some(Section { body, link, title, write }));
    };
    add(
        report.key_chart.is_some(),
        "<section id=\"key-chart\" class=\"key-chart",
        "#key-chart",
        report.words.key_chart,
        key_chart::section,
    );
    let has = |group| !findings::of_group(&diagnosis.findings, group).is_empty();
    add(
        has(Group::Cause),
        "<section id=\"causes\" class=\"causes",
        "#causes",
        text.cause,
        findings::causes,
    );
    add(
        has(Group::Past),
        "<section id=\"past\" class=\"causes",
        "#past",
        text.what_it_was,
        findings::past,
    );
    add(
        !report.answer.databases().is_empty(),
        "<section id=\"database\" class=\"database",
        "#database",
        report.all.contents.title,
        super::contents::section,
    );
    let events = !diagnosis.story.rows.is_empty();
    add(
        events,
        "<section id=\"timeline\" class=\"timeline",
        "#timeline",
        report.all.story_page.title,
        story::section,
    );
    let members = !diagnosis.members.is_empty();
    add(
        members,
        "<section id=\"members\" class=\"members",
        "#members",
        text.members,
        members::section,
    );
    add(
        diagnosis.files.as_ref().is_some_and(|files| !files.members.is_empty()),
        "<section id=\"data-directories\" class=\"members",
        "#data-directories",
        report.all.recovery.title,
        super::data_dirs::section,
    );
    add(
        !diagnosis.instances.is_empty(),
        "<section id=\"instances\" class=\"instances",
        "#instances",
        report.all.instances.title,
        super::instances::section,
    );
    let measured = measured::has_any(report);
    add(
        measured,
        "<section id=\"measured\" class=\"measured",
        "#measured",
        report.all.charts.title,
        measured::section,
    );
    let grounds = !diagnosis.verdict.grounds.is_empty();
    add(
        grounds,
        "<section id=\"health\" class=\"health",
        "#health",
        report.answer.grounds_title(),
        verdict::grounds,
    );
    let open = !diagnosis.undecided.is_empty();
    add(open, "<section id=\"open\" class=\"open", "#open", text.open, members::open_questions);
    add(
        has(Group::Note),
        "<section id=\"notes\" class=\"causes",
        "#notes",
        text.notes,
        findings::notes,
    );
    add(
        true,
        "<section id=\"coverage\" class=\"coverage",
        "#coverage",
        text.coverage,
        members::coverage,
    );
    out
}

fn contents(html: &mut Html, report: &Report<'_>, sections: &[Section]) {
    html.tag("<nav class=\"contents\" aria-label=\"").text(report.words.contents).tag("\"><ul>\n");
    for section in sections {
        html.tag("<li><a href=\"")
            .tag(section.link)
            .tag("\">")
            .text(section.title)
            .tag("</a></li>\n");
    }
    html.tag("</ul></nav>\n");
}
