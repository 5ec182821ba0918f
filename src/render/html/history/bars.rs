//! Draws the complaints in logs: their number as bars, and their longest durations as stems.

use std::collections::BTreeMap;

use super::{axes::ValueAxis, frame::Frame, member_name, symbols};
use crate::{
    diagnosis::{ChartPoint, Complaint, LineCounts, MemberChart, MsRange},
    render::{
        html::{Html, Report, shapes},
        units,
    },
    words::{Values, fill},
};

/// The height of a chart, and of the lowest bar, in pixels. One line must show beside thousands.
const HEIGHT: f64 = 60.0;
const MIN_BAR_HEIGHT: f64 = 1.5;

/// The share of its time that a bar fills, so that neighbours stay apart.
const BAR_SHARE: f64 = 0.86;

/// A chart of complaints.
#[derive(Clone, Copy)]
pub(super) enum Panel {
    Count(Complaint),
    Longest(Complaint),
}

impl Panel {
    /// Returns all panels with their titles.
    pub(super) fn all(report: &Report<'_>) -> [(Self, &'static str); 4] {
        let words = &report.all.timeline;
        [
            (Self::Count(Complaint::SlowRequest), words.slow_requests),
            (Self::Longest(Complaint::SlowRequest), words.slowest_request),
            (Self::Longest(Complaint::SlowFsync), words.slowest_fsync),
            (Self::Count(Complaint::Error), words.errors),
        ]
    }

    fn of(self, member: &MemberChart) -> Option<&LineCounts> {
        let (Self::Count(complaint) | Self::Longest(complaint)) = self;
        member.log.complaints.get(&complaint)
    }

    /// Returns a member's number of lines or longest duration.
    pub(super) fn figure(self, report: &Report<'_>, member: &MemberChart) -> Option<String> {
        let counts = self.of(member)?;
        match self {
            Self::Count(_) => Some(total(report, [counts].into_iter())),
            Self::Longest(_) => peak(counts).map(|it| ValueAxis::logged_duration(it.value)),
        }
    }
}

/// Draws the charts for which there are lines.
pub(super) fn draw(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>) {
    for (panel, title) in Panel::all(report) {
        let members = frame.view.members.iter().enumerate();
        let all = members.filter_map(|(at, member)| Some((at, panel.of(member)?)));
        match panel {
            Panel::Count(_) => {
                let layers: Vec<_> = all.map(|(at, it)| (symbols::class(at), it)).collect();
                bars(html, report, frame, title, &layers, frame.view.before_logs);
            }
            Panel::Longest(_) => stems(html, report, frame, title, &all.collect::<Vec<_>>()),
        }
    }
    let clients = [("client", &frame.view.client_errors)];
    bars(html, report, frame, report.all.timeline.client_errors, &clients, None);
}

fn total<'c>(report: &Report<'_>, mut all: impl Iterator<Item = &'c LineCounts> + Clone) -> String {
    let words = &report.all.timeline;
    let n = all.clone().map(LineCounts::total).fold(0, u64::saturating_add);
    let template = if all.any(|it| it.is_estimate) { words.about_lines } else { words.lines };
    fill(template, &Values::from([("n", units::grouped(n))]))
}

fn peak(counts: &LineCounts) -> Option<&ChartPoint> {
    counts.longest.iter().max_by(|a, b| a.value.total_cmp(&b.value))
}

/// Stacks the layers, each of which has the class of its colour.
fn bars(
    html: &mut Html,
    report: &Report<'_>,
    frame: &Frame<'_>,
    title: &str,
    layers: &[(&'static str, &LineCounts)],
    gap: Option<MsRange>,
) {
    let mut sums: BTreeMap<i64, f64> = BTreeMap::new();
    for (from, count) in layers.iter().flat_map(|(_, counts)| &counts.bars) {
        *sums.entry(*from).or_default() += count;
    }
    let Some(highest) = sums.values().copied().max_by(f64::total_cmp) else { return };
    let (axis, height, bar_ms) =
        (ValueAxis::of_count(highest), frame.height(HEIGHT), frame.view.bar_ms);
    let values = Values::from([
        ("lines", total(report, layers.iter().map(|(_, counts)| *counts))),
        ("length", units::span(bar_ms.unsigned_abs().saturating_mul(1000))),
    ]);
    open(html, report, frame, [title, &fill(report.all.timeline.bars, &values)]);
    axis.draw(html, height, 3, |count| units::grouped(count as u64));
    gap.into_iter().for_each(|gap| frame.labelled_gap(html, report, gap, height));
    let mut tops: BTreeMap<i64, f64> = BTreeMap::new();
    for (class, counts) in layers {
        for (from, count) in &counts.bars {
            let sum = sums.get(from).copied().unwrap_or(*count).max(f64::MIN_POSITIVE);
            let own = (height * axis.place(sum)).max(MIN_BAR_HEIGHT) * count / sum;
            let top = tops.entry(*from).or_insert(height);
            *top -= own;
            let (left, width) =
                frame.extent(MsRange { from: *from, to: from.saturating_add(bar_ms) });
            shapes::bar(html, ["member", class], (left, *top), width * BAR_SHARE, own);
        }
    }
    html.tag("</svg></figure>\n");
}

/// Draws a stem for each duration. No line joins them, because etcd logs only the slow operations.
fn stems(
    html: &mut Html,
    report: &Report<'_>,
    frame: &Frame<'_>,
    title: &str,
    members: &[(usize, &LineCounts)],
) {
    let peaks = || members.iter().filter_map(|(at, counts)| Some((*at, peak(counts)?)));
    let Some((worst, highest)) = peaks().rev().max_by(|a, b| a.1.value.total_cmp(&b.1.value))
    else {
        return;
    };
    let mut values = Values::from([("value", ValueAxis::logged_duration(highest.value))]);
    values.extend(
        frame
            .view
            .members
            .get(worst)
            .filter(|it| !it.key.is_empty())
            .map(|it| ("member", member_name(report, it))),
    );
    open(html, report, frame, [title, &fill(report.all.history.peak, &values)]);
    let (axis, height) = (ValueAxis::of_logged_duration(highest.value), frame.height(HEIGHT));
    axis.draw(html, height, 4, ValueAxis::logged_duration);
    frame
        .view
        .before_logs
        .into_iter()
        .for_each(|gap| frame.labelled_gap(html, report, gap, height));
    let top = |point: &ChartPoint| {
        let own = (height * axis.place(point.value)).max(MIN_BAR_HEIGHT);
        (frame.middle(point.range), height - own)
    };
    html.tag("<svg viewBox=\"0 0 100 ").number(height).tag("\" preserveAspectRatio=\"none\">");
    for (at, counts) in members {
        for (class, is_stem) in [("curve stems ", true), ("curve dots ", false)] {
            html.tag("<path class=\"").tag(class).tag(symbols::class(*at)).tag("\" d=\"");
            for (x, y) in counts.longest.iter().map(top) {
                html.tag("M").number(x).tag(" ").number(y);
                html.tag("V").number(if is_stem { height } else { y + 0.1 });
            }
            html.tag("\"/>");
        }
    }
    html.tag("</svg>");
    peaks().for_each(|(at, point)| symbols::draw(html, at, top(point)));
    html.tag("</svg></figure>\n");
}

fn open(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>, [title, figures]: [&str; 2]) {
    html.element("<figure><figcaption><b>", title, "</b>");
    html.element(" <span>", figures, "</span></figcaption>");
    frame.open(html, &[title, figures].join(report.all.marks.colon), frame.height(HEIGHT));
}
