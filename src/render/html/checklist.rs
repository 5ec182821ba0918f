//! Renders the checklist of an inspection as a page that prints on A4 without colour.

use std::io::{self, Write};

use super::{escape::Html, style};
use crate::{
    diagnosis::{CheckResult, Checklist, Diagnosis},
    render::{backticks::Backticks, checklist::Sheet},
    words::Words,
};

const STYLE: &str = include_str!("checklist.css");

/// Writes the page.
///
/// # Errors
/// When the output cannot be written.
pub fn write(
    diagnosis: &Diagnosis,
    checklist: &Checklist,
    words: &Words,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (sheet, own) = (Sheet::of(diagnosis, checklist, words), &words.checklist);
    let mut html = Html::new(Backticks::of(diagnosis));
    html.tag("<!DOCTYPE html>\n<html lang=\"").text(words.html.lang);
    html.tag("\">\n<head>\n<meta charset=\"utf-8\">\n");
    html.tag("<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; ");
    html.tag("style-src 'sha256-").text(&style::digest_of(STYLE));
    html.tag("'; img-src data:; base-uri 'none'; form-action 'none'\">\n");
    html.tag("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
    html.element("<title>", own.title, "</title>\n");
    html.tag("<link rel=\"icon\" href=\"data:,\">\n<style>").tag(STYLE);
    html.tag("</style>\n</head>\n<body>\n<main>\n");
    html.element("<h1>", own.title, "</h1>\n<dl>\n");
    for (label, text) in &sheet.summary {
        html.element("<dt>", label, "</dt>");
        html.tag("<dd>").prose(text).tag("</dd>\n");
    }
    html.tag("</dl>\n");
    for (title, sentences) in &sheet.lists {
        html.element("<h2>", title, "</h2>\n<ul>\n");
        for says in sentences {
            html.tag("<li>").prose(says).tag("</li>\n");
        }
        html.tag("</ul>\n");
    }
    table(&mut html, own.measured_title, own.columns, &sheet.measured);
    table(&mut html, own.others_title, own.other_columns, &sheet.others);
    html.element("</main>\n<footer>", &sheet.footer, "</footer>\n</body>\n</html>\n");
    out.write_all(html.into_string().as_bytes())
}

fn table<const N: usize>(
    html: &mut Html,
    title: &str,
    columns: [&str; N],
    rows: &[(CheckResult, [String; N])],
) {
    html.element("<h2>", title, "</h2>\n<table>\n<thead><tr>");
    for column in columns {
        html.element("<th scope=\"col\">", column, "</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for (result, cells) in rows {
        html.tag(match result {
            CheckResult::Passed => "<tr class=\"passed\">",
            CheckResult::Failed => "<tr class=\"failed\">",
            CheckResult::NotChecked => "<tr class=\"open\">",
        });
        for cell in cells {
            html.element("<td>", cell, "</td>");
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody>\n</table>\n");
}
