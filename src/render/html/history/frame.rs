//! Places times in the charts of one view, and draws the background that they share.

use super::axes::time_ticks;
use crate::{
    diagnosis::{ChartView, Importance, MsRange, PatternRow},
    render::html::{
        Html, Report,
        shapes::{self, Anchor},
    },
};

/// The narrowest band, in percent of the width, so that a moment is visible.
const MIN_BAND_WIDTH: f64 = 0.4;

/// A gap is labelled if it is at least this wide, in percent, which fits the label on a phone.
const MIN_LABELLED_GAP: f64 = 26.0;

/// The room on both sides in percent, so that an event at the very edge is not taken for the axis.
const INSET: f64 = 2.0;

/// More episodes than this would shade the whole chart, so only their own strip shows them.
const MAX_SHADED_EPISODES: usize = 60;

/// The charts of an opened episode are so much taller.
const ENLARGEMENT: f64 = 1.5;

/// The parts that all charts of a view share: the time axis and the shaded episodes.
pub(super) struct Frame<'v> {
    pub(super) view: &'v ChartView,
    pub(super) is_enlarged: bool,
    ticks: Vec<(i64, String)>,
    shaded: Vec<MsRange>,
}

impl<'v> Frame<'v> {
    pub(super) fn new(report: &Report<'_>, view: &'v ChartView) -> Self {
        let ticks = time_ticks(report.axis(), view.range);
        let mut frame = Self { view, is_enlarged: false, ticks, shaded: Vec::new() };
        for pattern in report.answer.patterns() {
            let episodes = frame.episodes(pattern);
            if frame.shaded.len() + episodes.len() <= MAX_SHADED_EPISODES {
                frame.shaded.extend(episodes);
            }
        }
        if frame.shaded.is_empty() {
            let troubles =
                report.close_ups.episodes.iter().filter(|it| it.importance >= Importance::Trouble);
            let ranges = troubles.filter_map(|it| it.range.within(view.range));
            // Shade leads the eye to short episodes. Beside a long one it would mislead.
            let whole = view.range.length();
            if ranges.clone().all(|it| it.length() <= whole / 10) {
                frame.shaded.extend(ranges.map(|it| it.widened(whole / 70)));
            }
        }
        frame
    }

    pub(super) fn enlarged(report: &Report<'_>, view: &'v ChartView) -> Self {
        Self { is_enlarged: true, ..Self::new(report, view) }
    }

    /// Returns the height of a chart that is usually `pixels` tall.
    pub(super) fn height(&self, pixels: f64) -> f64 {
        if self.is_enlarged { pixels * ENLARGEMENT } else { pixels }
    }

    /// Returns the position of the middle of a range, in percent of the width.
    pub(super) fn middle(&self, range: MsRange) -> f64 {
        (self.x(range.from) + self.x(range.to)) / 2.0
    }

    /// Returns the episodes of a pattern that are in view.
    pub(super) fn episodes(&self, pattern: &PatternRow) -> Vec<MsRange> {
        let all = pattern.episodes.iter().map(|episode| MsRange::from(*episode));
        all.filter_map(|episode| episode.within(self.view.range)).collect()
    }

    /// Returns the position of a time, in percent of the width.
    pub(super) fn x(&self, at_ms: i64) -> f64 {
        let range = self.view.range;
        let share = at_ms.saturating_sub(range.from) as f64 / range.length() as f64;
        (INSET + (100.0 - 2.0 * INSET) * share).clamp(0.0, 100.0)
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

    /// Hatches such a time over the whole height of a chart, and labels it if there is room.
    pub(super) fn labelled_gap(
        &self,
        html: &mut Html,
        report: &Report<'_>,
        gap: MsRange,
        height: f64,
    ) {
        self.gap(html, gap, 0.0, height);
        let (left, width) = self.extent(gap);
        if width >= MIN_LABELLED_GAP {
            let middle = (left + width / 2.0, height / 2.0 + 4.0);
            shapes::label(html, "halo", Anchor::Middle, middle, report.all.history.not_recorded);
        }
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
