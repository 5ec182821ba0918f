//! Shows round-trip times as a matrix, with the measuring member in the rows and its peers in the
//! columns.

use super::{Html, Report};
use crate::render::units::{bucket, tail_cell};
use crate::{
    diagnosis::{RoundTrip, Tail},
    text::Untrusted,
    words::{Values, fill},
};

/// The mixin's `etcdMemberCommunicationSlow` (3.4 to 3.7) fires above this 99th percentile, in
/// seconds.
pub(super) const SLOW_ROUND_TRIP_SECS: f64 = 0.15;

/// Maximum number of members in the matrix, and of characters in a heading.
const MAX_MEMBERS: usize = 16;
const MAX_NAME_CHARS: usize = 40;

pub(super) fn draw(html: &mut Html, report: &Report<'_>) {
    let words = &report.all.charts;
    let trips = &report.diagnosis.round_trips;
    let rows = in_order(report, &|trip| trip.from.as_ref());
    let columns = in_order(report, &|trip| Some(&trip.to));
    html.element("<h3>", words.trips, "</h3>\n<p class=\"note\">")
        .prose(words.trips_note)
        .tag("</p>\n");
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"")
        .text(words.trips_label);
    html.tag("\"><table class=\"matrix\">\n<thead><tr>").element(
        "<th scope=\"col\" class=\"corner\">",
        words.from_to,
        "</th>",
    );
    for to in &columns {
        html.tag("<th scope=\"col\">");
        name(html, report, *to);
        html.tag("</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for from in &rows {
        html.tag("<tr><th scope=\"row\">");
        name(html, report, *from);
        html.tag("</th>");
        for to in &columns {
            let between: Vec<&RoundTrip> =
                trips.iter().filter(|t| t.from.as_ref() == *from && Some(&t.to) == *to).collect();
            match between.as_slice() {
                [] if from == to => {
                    html.tag("<td class=\"self\">·</td>");
                }
                [] => {
                    html.element("<td class=\"none\">", report.words.unknown, "</td>");
                }
                of => cell(html, report, of),
            }
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody></table></div>\n");
}

/// Returns the distinct sources or targets of the round trips, in the order of the member table.
fn in_order<'a>(
    report: &Report<'a>,
    member_of: &dyn Fn(&'a RoundTrip) -> Option<&'a Untrusted>,
) -> Vec<Option<&'a Untrusted>> {
    let trips = &report.diagnosis.round_trips;
    let known = report
        .diagnosis
        .members
        .iter()
        .map(|row| Some(&row.key))
        .filter(|key| trips.iter().any(|trip| member_of(trip) == *key));
    let mut out: Vec<Option<&Untrusted>> = Vec::new();
    for key in known.chain(trips.iter().map(member_of)) {
        if !out.contains(&key) && out.len() < MAX_MEMBERS {
            out.push(key);
        }
    }
    out
}

fn name(html: &mut Html, report: &Report<'_>, key: Option<&Untrusted>) {
    match key {
        Some(key) => html.short(key.raw(), MAX_NAME_CHARS),
        None => html.text(report.all.charts.some_member),
    };
}

/// Writes the cell for one direction. It has several values if several unidentified members
/// measured the same peer.
fn cell(html: &mut Html, report: &Report<'_>, trips: &[&RoundTrip]) {
    let is_slow = |trip: &&RoundTrip| trip.p99.is_some_and(|p99| p99.gt >= SLOW_ROUND_TRIP_SECS);
    let may_be_slow = |trip: &&RoundTrip| {
        trip.p99.is_some_and(|p99| p99.le.is_none_or(|le| le > SLOW_ROUND_TRIP_SECS))
    };
    html.tag(match trips {
        trips if trips.iter().any(is_slow) => "<td class=\"slow\">",
        trips if trips.iter().any(may_be_slow) => "<td class=\"around\">",
        _ => "<td>",
    });
    for trip in trips {
        if let Some(p99) = trip.p99 {
            html.element(
                "<span class=\"p99\">",
                &tail_cell(Tail::of(trip.count, p99), report.text),
                "</span>",
            );
        }
        if let Some(p50) = trip.p50 {
            html.element(" <span class=\"p50\">p50 ", &bucket(p50), "</span>");
        }
        let probes = fill(report.all.charts.probes, &Values::from([("n", trip.count.to_string())]));
        html.element(" <span class=\"probes\">", &probes, "</span>");
    }
    html.tag("</td>");
}
