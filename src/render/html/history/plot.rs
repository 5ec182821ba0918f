//! Draws one quantity over time, with a line for each member.

use super::{axes::ValueAxis, frame::Frame, member_name, symbols};
use crate::{
    diagnosis::{ChartPoint, MemberChart, Quantity},
    render::html::{
        Html, Report,
        matrix::SLOW_ROUND_TRIP_SECS,
        measured::{RECOMMENDED_COMMIT_SECS, RECOMMENDED_FSYNC_SECS},
        shapes,
    },
    words::{Values, fill},
};

/// Heights in pixels: of the charts of the disk's latency, and of the others.
const TALL: f64 = 68.0;
const SHORT: f64 = 42.0;

/// The number of shapes along a line, besides the one at its peak.
const SYMBOLS_PER_LINE: usize = 3;

/// The quota is drawn if the database has reached this share of it. A smaller one would be flat.
const MIN_QUOTA_SHARE: f64 = 0.25;

pub(super) fn title(report: &Report<'_>, quantity: Quantity) -> &'static str {
    report.all.history.quantities.get(quantity as usize).copied().unwrap_or_default()
}

pub(super) fn peak(member: &MemberChart, quantity: Quantity) -> Option<&ChartPoint> {
    member.lines.get(&quantity)?.iter().max_by(|a, b| a.value.total_cmp(&b.value))
}

/// Returns the limit of a quantity, and its description.
fn limit(report: &Report<'_>, quantity: Quantity, quota: Option<u64>) -> Option<(f64, String)> {
    let words = &report.all.history;
    let (value, template) = match quantity {
        Quantity::Fsync => (RECOMMENDED_FSYNC_SECS, words.recommended),
        Quantity::Commit => (RECOMMENDED_COMMIT_SECS, words.recommended),
        Quantity::RoundTrip => (SLOW_ROUND_TRIP_SECS, words.alert),
        Quantity::DbSize => (quota? as f64, words.quota),
        Quantity::Cpu | Quantity::DiskBusy | Quantity::DiskWrites => return None,
    };
    Some((value, fill(template, &Values::from([("limit", ValueAxis::text(quantity, value))]))))
}

/// Draws the chart of a quantity, unless no member has a value of it.
pub(super) fn draw(
    html: &mut Html,
    report: &Report<'_>,
    frame: &Frame<'_>,
    quantity: Quantity,
    quota: Option<u64>,
) {
    let (view, words) = (frame.view, &report.all.history);
    let peaks = view.members.iter().filter_map(|it| Some((it, peak(it, quantity)?.value)));
    let Some((worst, highest)) = peaks.rev().max_by(|a, b| a.1.total_cmp(&b.1)) else { return };
    let limit = limit(report, quantity, quota);
    let drawn_limit = (limit.as_ref().map(|(value, _)| *value))
        .filter(|value| quantity != Quantity::DbSize || highest >= value * MIN_QUOTA_SHARE);
    let peak_text = ValueAxis::peak_text(quantity, highest).map_or_else(String::new, |value| {
        let member = member_name(report, worst);
        fill(words.peak, &Values::from([("value", value), ("member", member)]))
    });
    html.element("<figure><figcaption><b>", title(report, quantity), "</b>");
    html.element(" <span>", &peak_text, "</span>");
    if let Some((_, text)) = &limit {
        html.tag(if drawn_limit.is_some() { " <span class=\"dashed\">" } else { " <span>" });
        html.text(text).tag("</span>");
    }
    html.tag("</figcaption>");

    let is_tall = matches!(quantity, Quantity::Fsync | Quantity::Commit);
    let (height, ticks) = if is_tall { (TALL, 5) } else { (SHORT, 3) };
    let height = frame.height(height);
    let axis = ValueAxis::of(quantity, highest.max(drawn_limit.unwrap_or_default()));
    let y = |value: f64| height * (1.0 - axis.place(value));
    frame.open(html, &[title(report, quantity), &peak_text].join(words.marks.colon), height);
    axis.draw(html, height, ticks, |value| ValueAxis::text(quantity, value));
    for gap in if quantity.is_of_host() { &view.gaps } else { &view.etcd_gaps } {
        frame.labelled_gap(html, report, *gap, height);
    }
    if let Some(limit) = drawn_limit {
        shapes::line(html, "limit", (0.0, y(limit)), (100.0, y(limit)));
    }
    lines(html, frame, quantity, height, &y);
    html.tag("</svg></figure>\n");
}

/// Draws the members' lines, and their shapes on top.
fn lines(
    html: &mut Html,
    frame: &Frame<'_>,
    quantity: Quantity,
    height: f64,
    y: &dyn Fn(f64) -> f64,
) {
    let members = &frame.view.members;
    let lines = || {
        let all = members.iter().enumerate();
        all.filter_map(|(at, member)| Some((at, member, member.lines.get(&quantity)?)))
    };
    // A path takes no percentages, so its own coordinates are stretched to the chart's width.
    html.tag("<svg viewBox=\"0 0 100 ").number(height).tag("\" preserveAspectRatio=\"none\">");
    for (at, _, points) in lines() {
        html.tag("<path class=\"curve ").tag(symbols::class(at)).tag("\" d=\"");
        for point in points {
            html.tag(if point.is_joined { "L" } else { "M" }).number(frame.x(point.range.from));
            html.tag(" ").number(y(point.value)).tag("H").number(frame.x(point.range.to));
        }
        html.tag("\"/>");
    }
    html.tag("</svg>");
    for (at, member, points) in lines() {
        // The members take turns along the axis, so that equal lines show all their shapes.
        let turns = SYMBOLS_PER_LINE * members.len();
        let index = |n: usize| (2 * (n * members.len() + at) + 1) * points.len() / (2 * turns);
        let along = (0..SYMBOLS_PER_LINE).filter_map(|n| points.get(index(n)));
        for point in along.chain(peak(member, quantity)) {
            symbols::draw(html, at, (frame.middle(point.range), y(point.value)));
        }
    }
}
