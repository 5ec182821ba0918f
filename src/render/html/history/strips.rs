//! Draws the strips above the charts over time, with the episodes of each recorded pattern.

use super::{MAX_NAME_CHARS, frame::Frame};
use crate::{
    diagnosis::PatternRow,
    render::{
        html::{Html, Report, shapes},
        units, wrap,
    },
    words::{Values, fill},
};

/// The height of a strip in pixels.
const STRIP: f64 = 9.0;

/// Maximum number of patterns with a strip, and of members in the name of a pattern.
const MAX_STRIPS: usize = 8;
const MAX_NAMED_MEMBERS: usize = 3;

/// Names a pattern by its kind and members.
pub(super) fn name(report: &Report<'_>, pattern: &PatternRow) -> String {
    let mut values = Values::from([("label", wrap::cut(&pattern.label, 2 * MAX_NAME_CHARS))]);
    let keys: Vec<String> = (pattern.members.iter())
        .map(|key| wrap::cut(&key.escaped().to_string(), MAX_NAME_CHARS))
        .collect();
    let members = match keys.len() {
        0 => None,
        1..=MAX_NAMED_MEMBERS => Some(keys.join(report.all.marks.item)),
        n => Some(fill(report.text.hosts, &Values::from([("n", n.to_string())]))),
    };
    values.extend(members.map(|members| ("members", members)));
    fill(report.all.history.pattern, &values)
}

/// Draws a named strip for each pattern that has episodes in view.
pub(super) fn episodes(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>) {
    let words = &report.all.history;
    let all = report.answer.patterns().iter().map(|pattern| (pattern, frame.episodes(pattern)));
    for (pattern, episodes) in all.filter(|(_, it)| !it.is_empty()).take(MAX_STRIPS) {
        let values = Values::from([
            ("n", episodes.len().to_string()),
            ("count", units::grouped(pattern.count)),
        ]);
        let is_all = episodes.len() as u64 >= pattern.count;
        let count = fill(if is_all { words.all_marked } else { words.some_marked }, &values);
        let name = name(report, pattern);
        html.element("<figure><figcaption><b class=\"episode\">", &name, "</b>");
        html.element(" <span>", &count, "</span></figcaption>");
        frame.open(html, &[name, count].join(words.marks.colon), STRIP);
        shapes::line(html, "grid", (0.0, STRIP / 2.0), (100.0, STRIP / 2.0));
        for episode in episodes {
            let (left, width) = frame.extent(episode);
            shapes::bar(html, ["episode", "solid"], (left, 0.0), width, STRIP);
        }
        html.tag("</svg></figure>\n");
    }
}
