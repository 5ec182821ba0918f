//! Renders the explanation of the verdict, folded below the answer.

use super::{Html, Report, findings};
use crate::render::why::{Item, parts};

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let Some(why) = &report.diagnosis.why else { return };
    html.tag("<section id=\"why\" class=\"why\">\n<details><summary>")
        .text(report.all.why.title)
        .tag("</summary>\n");
    for part in parts(report.diagnosis, why, &report.answer, report.all) {
        html.element("<h2>", part.title, "</h2>\n");
        list(html, report, &part.items);
    }
    html.tag("</details>\n</section>\n");
}

fn list(html: &mut Html, report: &Report<'_>, items: &[Item]) {
    html.tag("<ul>\n");
    for item in items {
        html.element("<li><strong>", &item.title(report.all.marks), "</strong>").prose(&item.text);
        if !item.place.is_empty() {
            html.element(" <span class=\"path\">", &item.place, "</span>");
        }
        item.command.iter().for_each(|command| findings::command(html, command));
        if !item.below.is_empty() {
            list(html, report, &item.below);
        }
        html.tag("</li>\n");
    }
    html.tag("</ul>\n");
}
