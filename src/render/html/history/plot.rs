//! Draws one quantity over time, with a line for each member.

use super::{
    MAX_NAME_CHARS,
    axes::{ValueAxis, time_ticks},
    symbols,
};
use crate::{
    diagnosis::{ChartPoint, ChartView, MemberChart, MsRange, PatternRow, Quantity},
    render::{
        html::{
            Html, Report,
            matrix::SLOW_ROUND_TRIP_SECS,
            measured::{RECOMMENDED_COMMIT_SECS, RECOMMENDED_FSYNC_SECS},
            shapes::{self, Anchor},
        },
        wrap,
    },
    words::{Values, fill},
};

/// Heights in pixels: of the charts of the disk's latency, and of the others.
const TALL: f64 = 68.0;
const SHORT: f64 = 42.0;

/// The narrowest band, in percent of the width, so that a moment is visible.
const MIN_BAND_WIDTH: f64 = 0.4;

/// A gap is labelled if it is at least this wide, in percent, which fits the label on a phone.
const MIN_LABELLED_GAP: f64 = 26.0;

/// More episodes than this would shade the whole chart, so only their own strip shows them.
const MAX_SHADED_EPISODES: usize = 60;

/// The number of shapes along a line, besides the one at its peak.
const SYMBOLS_PER_LINE: usize = 3;

/// The quota is drawn if the database has reached this share of it. A smaller one would be flat.
const MIN_QUOTA_SHARE: f64 = 0.25;

/// The parts that all charts of a view share: the time axis and the shaded episodes.
pub(super) struct Frame<'v> {
    pub(super) view: &'v ChartView,
    ticks: Vec<(i64, String)>,
    shaded: Vec<MsRange>,
}

impl<'v> Frame<'v> {
    pub(super) fn new(view: &'v ChartView, patterns: &[PatternRow]) -> Self {
        let mut frame = Self { view, ticks: time_ticks(view.range), shaded: Vec::new() };
        for pattern in patterns {
            let episodes = frame.episodes(pattern);
            if frame.shaded.len() + episodes.len() <= MAX_SHADED_EPISODES {
                frame.shaded.extend(episodes);
            }
        }
        frame
    }

    /// Returns the episodes of a pattern that are in view.
    pub(super) fn episodes(&self, pattern: &PatternRow) -> Vec<MsRange> {
        let all = pattern.episodes.iter().map(|episode| MsRange::from(*episode));
        all.filter_map(|episode| episode.within(self.view.range)).collect()
    }

    /// Returns the position of a time, in percent of the width.
    fn x(&self, at_ms: i64) -> f64 {
        let range = self.view.range;
        (100.0 * at_ms.saturating_sub(range.from) as f64 / range.length() as f64).clamp(0.0, 100.0)
    }

    /// Returns the left edge and the width of a range, in percent.
    pub(super) fn extent(&self, range: MsRange) -> (f64, f64) {
        let (left, right) = (self.x(range.from), self.x(range.to));
        let width = (right - left).max(MIN_BAND_WIDTH);
        (((left + right - width) / 2.0).clamp(0.0, 100.0 - width), width)
    }

    /// Opens the picture of a chart, and draws the round times and the episodes behind it.
    pub(super) fn open(&self, html: &mut Html, description: &str, height: f64) {
        html.tag("<svg class=\"chart\" role=\"img\" aria-label=\"").text(description);
        html.tag("\" width=\"100%\" height=\"").number(height).tag("\">");
        for (at, _) in &self.ticks {
            shapes::line(html, "grid", (self.x(*at), 0.0), (self.x(*at), height));
        }
        for episode in &self.shaded {
            let (left, width) = self.extent(*episode);
            shapes::bar(html, ["episode", "shade"], (left, 0.0), width, height);
        }
    }

    /// Hatches a time that was not recorded.
    pub(super) fn gap(&self, html: &mut Html, gap: MsRange, top: f64, height: f64) {
        let (left, width) = self.extent(gap);
        shapes::bar(html, ["gap", "ground"], (left, top), width, height);
        html.tag("<rect fill=\"url(#hatching)\" x=\"").number(left).tag("%\" y=\"").number(top);
        html.tag("\" width=\"").number(width).tag("%\" height=\"").number(height).tag("\"/>");
    }

    pub(super) fn time_axis(&self, html: &mut Html) {
        html.tag("<svg class=\"times\" aria-hidden=\"true\" width=\"100%\" height=\"16\">");
        for (n, (at, label)) in self.ticks.iter().enumerate() {
            let class = if n % 2 == 0 || self.ticks.len() <= 4 { "time" } else { "time minor" };
            // A label at the very end would reach beyond the page.
            if self.x(*at) < 97.0 {
                shapes::label(html, class, Anchor::Middle, (self.x(*at), 12.0), label);
            }
        }
        html.tag("</svg>\n");
    }
}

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
        let member = wrap::cut(&worst.key.escaped().to_string(), MAX_NAME_CHARS);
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
    let axis = ValueAxis::of(quantity, highest.max(drawn_limit.unwrap_or_default()));
    let y = |value: f64| height * (1.0 - axis.place(value));
    frame.open(html, &[title(report, quantity), &peak_text].join(words.marks.colon), height);
    for tick in axis.ticks(ticks) {
        shapes::line(html, "grid", (0.0, y(tick)), (100.0, y(tick)));
        let label = ValueAxis::text(quantity, tick);
        shapes::label(html, "value", Anchor::End, (0.0, y(tick) + 3.5), &label);
    }
    for gap in if quantity.is_of_host() { &view.gaps } else { &view.etcd_gaps } {
        frame.gap(html, *gap, 0.0, height);
        let (left, width) = frame.extent(*gap);
        if width >= MIN_LABELLED_GAP {
            let middle = (left + width / 2.0, height / 2.0 + 4.0);
            shapes::label(html, "halo", Anchor::Middle, middle, words.not_recorded);
        }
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
            let x = (frame.x(point.range.from) + frame.x(point.range.to)) / 2.0;
            symbols::draw(html, at, (x, y(point.value)));
        }
    }
}
