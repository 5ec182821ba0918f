//! Draws the strips above the charts over time: the episodes of each pattern, and which member was
//! the leader.

use unicode_width::UnicodeWidthStr;

use super::{MAX_NAME_CHARS, plot::Frame, symbols};
use crate::{
    diagnosis::{Condition, MemberChart, PatternRow},
    render::{
        html::{
            Html, Report,
            shapes::{self, Anchor},
        },
        units, wrap,
    },
    words::{Values, fill},
};

/// Heights in pixels: of a pattern's strip, and of a member's row.
const STRIP: f64 = 9.0;
const ROW: f64 = 14.0;

/// Maximum number of patterns with a strip, and of members in the name of a pattern.
const MAX_STRIPS: usize = 8;
const MAX_NAMED_MEMBERS: usize = 3;

/// The widest name that fits to the left of a chart.
const MAX_MARGIN_COLUMNS: usize = 7;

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

/// Draws a row for each member with its conditions over time.
pub(super) fn leaders(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>) {
    let words = &report.all.history;
    let all = frame.view.members.iter().enumerate();
    let rows: Vec<(usize, &MemberChart)> =
        all.filter(|(_, it)| !it.conditions.is_empty()).collect();
    if rows.is_empty() {
        return;
    }
    let name = |member: &MemberChart| wrap::cut(&member.key.escaped().to_string(), MAX_NAME_CHARS);
    let mut described = Vec::new();
    html.element("<figure><figcaption><b>", words.leader, "</b>");
    for (condition, key, text) in [
        (Condition::Leader, " <span class=\"is leader\">", words.is_leader),
        (Condition::Follower, " <span class=\"is follower\">", words.is_follower),
        (Condition::NoLeader, " <span class=\"is no-leader\">", words.no_leader),
        (Condition::NoAnswer, " <span class=\"is no-answer\">", words.no_answer),
        (Condition::NotRecorded, " <span class=\"is not-recorded\">", words.not_recorded),
    ] {
        let members = rows.iter().filter(|(_, member)| member.conditions.contains_key(&condition));
        let names: Vec<String> = members.map(|(_, member)| name(member)).collect();
        if !names.is_empty() {
            html.element(key, text, "</span>");
            described.push([text, &names.join(words.marks.item)].join(words.marks.colon));
        }
    }
    html.tag("</figcaption>");
    frame.open(html, &described.join(words.marks.clause), ROW * rows.len() as f64);
    let do_names_fit = rows.iter().all(|(_, member)| name(member).width() <= MAX_MARGIN_COLUMNS);
    for (row, (at, member)) in (0..).zip(&rows) {
        let middle = ROW * (f64::from(row) + 0.5);
        conditions(html, frame, *at, member, middle);
        symbols::draw(html, *at, (0.0, middle));
        if do_names_fit {
            shapes::label(html, "value", Anchor::End, (0.0, middle + 3.5), &name(member));
        }
    }
    html.tag("</svg></figure>\n");
}

/// Draws one member's conditions. They differ in height or filling, and not only in colour.
fn conditions(html: &mut Html, frame: &Frame<'_>, at: usize, member: &MemberChart, middle: f64) {
    for (condition, ranges) in &member.conditions {
        let (class, height) = match condition {
            Condition::Follower => ("member", 1.5),
            Condition::Leader => ("member", 7.0),
            Condition::NotRecorded => ("", ROW - 2.0),
            Condition::NoAnswer => ("no-answer", ROW - 4.0),
            Condition::NoLeader => ("no-leader", ROW - 1.0),
        };
        let top = middle - height / 2.0;
        for range in ranges {
            if *condition == Condition::NotRecorded {
                frame.gap(html, *range, top, height);
            } else {
                let (left, width) = frame.extent(*range);
                shapes::bar(html, [class, symbols::class(at)], (left, top), width, height);
            }
        }
    }
}
