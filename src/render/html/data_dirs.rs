//! Renders the table of the members' files.

use super::{Html, Report};
use crate::render::data_dirs::DataDirTable;

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let Some(table) = DataDirTable::of(report.diagnosis, report.all) else { return };
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"")
        .text(report.all.recovery.title)
        .tag("\"><table class=\"who\">\n<thead><tr>");
    for name in &table.head {
        html.element("<th scope=\"col\">", name, "</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for (cells, is_damaged) in &table.rows {
        html.tag("<tr>");
        for (cell, at) in cells.iter().zip(1..) {
            let (open, close) = match at {
                1 => ("<th scope=\"row\">", "</th>"),
                at if *is_damaged && at == cells.len() => ("<td class=\"health bad\">", "</td>"),
                _ => ("<td>", "</td>"),
            };
            html.element(open, cell, close);
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody></table></div>\n");
    for note in &table.notes {
        html.element("<p class=\"note\">", note, "</p>\n");
    }
}
