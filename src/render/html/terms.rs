//! Draws the leader changes as a curve: the raft term over time, with the leader of each term.

use super::{
    Html, Report,
    history::symbols,
    scale::Scale,
    shapes::{self, Anchor},
};
use crate::{
    diagnosis::{Diagnosis, ElectionRow},
    render::{
        instant::{readable, span},
        units,
    },
    text::Untrusted,
    words::{Values, fill},
};

/// Minimum number of elections for a curve. The summary of the cluster lists fewer in a sentence.
const MIN_ELECTIONS: usize = 4;

/// Heights in pixels: of the margin above the plot, of the plot, and of the axis below it.
const TOP_PX: f64 = 8.0;
const PLOT_PX: f64 = 110.0;
const AXIS_PX: f64 = 48.0;

/// Maximum number of characters shown of a name.
const MAX_NAME_CHARS: usize = 40;

/// Returns the elections with their places in time, if there are enough for a curve. There are
/// none if a wrong clock puts a later term before an earlier one.
fn elections(diagnosis: &Diagnosis) -> Option<Vec<(u64, &ElectionRow)>> {
    let all = diagnosis.cluster.as_ref()?.elections.iter();
    let dated = all.filter_map(|row| Some((row.elapsed_us?, row)));
    let dated = dated.map(|(at, row)| Some((u64::try_from(at).ok()?, row)));
    let dated: Vec<(u64, &ElectionRow)> = dated.collect::<Option<_>>()?;
    (dated.len() >= MIN_ELECTIONS && dated.is_sorted_by_key(|(at, _)| *at)).then_some(dated)
}

pub(super) fn has_curve(diagnosis: &Diagnosis) -> bool {
    elections(diagnosis).is_some()
}

pub(super) fn draw(html: &mut Html, report: &Report<'_>) {
    let Some(elections) = elections(report.diagnosis) else { return };
    let Some(scale) = Scale::of(elections.iter().map(|(at, _)| *at).collect()) else { return };
    let (Some((_, first)), Some((_, last))) = (elections.first(), elections.last()) else { return };
    let words = &report.all.timeline;
    let [from, to] = span(&time(first), &time(last));
    let values = Values::from([
        ("first", first.term.to_string()),
        ("last", last.term.to_string()),
        ("from", from.clone()),
        ("to", to.clone()),
    ]);
    let summary = fill(words.terms_rise, &values);
    html.element("<h3>", words.terms, "</h3>\n<p class=\"note\">").text(&summary);
    html.text(report.all.answer.list[2]).text(words.terms_note).tag("</p>\n");
    let leaders = leaders(report.diagnosis, &elections);
    legend(html, &leaders, &elections);
    html.tag("<figure class=\"terms\"><svg role=\"img\" width=\"100%\" height=\"");
    html.number(TOP_PX + PLOT_PX + AXIS_PX).element("\"><title>", &summary, "</title>\n");
    let rise = last.term.saturating_sub(first.term).max(1);
    let y = |term: u64| {
        TOP_PX + PLOT_PX * (1.0 - term.saturating_sub(first.term).min(rise) as f64 / rise as f64)
    };
    for term in [first.term, first.term.saturating_add(rise / 2), last.term] {
        shapes::line(html, "grid", (0.0, y(term)), (100.0, y(term)));
        shapes::label(html, "value", Anchor::End, (0.0, y(term) + 4.0), &term.to_string());
    }
    axis(html, &scale, [&from, &to]);
    let point = |(at, row): &(u64, &ElectionRow)| (x_percent(scale.place(*at)), y(row.term));
    for (earlier, later) in elections.iter().map(point).zip(elections.iter().skip(1).map(point)) {
        shapes::line(html, "term", earlier, (later.0, earlier.1));
        shapes::line(html, "term", (later.0, earlier.1), later);
    }
    for election in &elections {
        let leader = leaders.iter().position(|key| **key == election.1.leader);
        symbols::draw(html, leader.unwrap_or_default(), point(election));
    }
    html.tag("\n</svg></figure>\n");
    table(html, report, &elections);
}

/// Converts a position from 0 to 1 into percent of the width, with room for a symbol at both ends.
fn x_percent(place: f64) -> f64 {
    2.0 + 96.0 * place
}

fn time(election: &ElectionRow) -> String {
    election.time.as_ref().map(|time| time.escaped().to_string()).unwrap_or_default()
}

/// Returns the members in the order of their symbols: those of the charts over time, and then any
/// other that won an election.
fn leaders<'d>(
    diagnosis: &'d Diagnosis,
    elections: &[(u64, &'d ElectionRow)],
) -> Vec<&'d Untrusted> {
    let charted = diagnosis.charts.iter().flat_map(|charts| &charts.whole.members);
    let mut leaders: Vec<&Untrusted> = charted.map(|member| &member.key).collect();
    for (_, row) in elections {
        if !leaders.contains(&&row.leader) {
            leaders.push(&row.leader);
        }
    }
    leaders
}

fn legend(html: &mut Html, leaders: &[&Untrusted], elections: &[(u64, &ElectionRow)]) {
    let has_won = |key: &Untrusted| elections.iter().any(|(_, row)| row.leader == *key);
    html.tag("<ul class=\"legend\">");
    for (at, key) in leaders.iter().enumerate().filter(|(_, key)| has_won(key)) {
        html.tag("<li>");
        symbols::key(html, at);
        html.short(key.raw(), MAX_NAME_CHARS).tag("</li>\n");
    }
    html.tag("</ul>\n");
}

/// Draws the time axis with the times of its ends, and the length of each period that is cut out.
fn axis(html: &mut Html, scale: &Scale, [from, to]: [&str; 2]) {
    let y = TOP_PX + PLOT_PX + 10.0;
    for stretch in &scale.stretches {
        shapes::line(html, "axis", (x_percent(stretch.left), y), (x_percent(stretch.right), y));
    }
    for (left, right, gap_us) in scale.cuts() {
        let (left, right) = (x_percent(left), x_percent(right));
        shapes::line(html, "cut", (left, y), (right, y));
        let middle = ((left + right) / 2.0, y + 31.0);
        shapes::label(html, "cut", Anchor::Middle, middle, &units::span(gap_us));
    }
    // The note above the chart has the dates, for which a phone has no room here.
    for (anchor, place, time) in [(Anchor::Start, 0.0, from), (Anchor::End, 1.0, to)] {
        let clock = time.split(' ').find(|word| word.contains(':')).unwrap_or(time);
        shapes::label(html, "time", anchor, (x_percent(place), y + 16.0), clock);
    }
}

fn table(html: &mut Html, report: &Report<'_>, elections: &[(u64, &ElectionRow)]) {
    let words = &report.all.timeline;
    html.element("<details><summary>", report.all.charts.numbers, "</summary>\n");
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"").text(words.terms);
    html.tag("\"><table class=\"who\">\n<thead><tr>");
    for name in words.terms_columns {
        html.element("<th scope=\"col\">", name, "</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for (_, row) in elections {
        html.element("<tr><td>", &readable(&time(row)), "</td>");
        html.element("<td>", &row.term.to_string(), "</td><td>");
        html.short(row.leader.raw(), MAX_NAME_CHARS).tag("</td></tr>\n");
    }
    html.tag("</tbody></table></div></details>\n");
}
