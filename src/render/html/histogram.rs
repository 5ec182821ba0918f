//! Draws the histograms of one metric: a chart per member, showing the windows since start and
//! between two samples.
//!
//! Both axes are logarithmic: the x-axis because etcd's buckets double, and the y-axis because one
//! operation in a thousand matters.

use super::{
    Html, Report, findings,
    measured::Kind,
    shapes::{self, Anchor},
};
use crate::{
    diagnosis::{Measurement, Quantile, Tail},
    render::units::{axis_label, bucket, grouped, seconds, share, tail_cell},
    sort::StableSort,
    words::{Values, fill},
};

/// Heights in pixels: the top margin, the plot, and the whole chart with its labels.
const TOP_MARGIN_PX: f64 = 30.0;
const PLOT_HEIGHT_PX: f64 = 120.0;
const HEIGHT: f64 = 186.0;

/// The left edge of the plot, in percent of the width. The grid labels are to its left.
const LEFT: f64 = 14.0;

/// The number of powers of ten on the y-axis, so that the bottom is one operation in 100 000.
const DECADES: f64 = 5.0;

/// The diagnosis's name for the window since etcd started.
const SINCE_START: &str = "since start";

fn legend(html: &mut Html, report: &Report<'_>, all: &[&Measurement]) {
    let words = &report.all.charts;
    let is_drawn = |is_past: bool| all.iter().any(|m| (m.window == SINCE_START) == is_past);
    html.tag("<ul class=\"legend\">\n");
    if is_drawn(true) {
        html.element("<li><span class=\"swatch past\"></span> ", words.past, "</li>\n");
    }
    if is_drawn(false) {
        html.element("<li><span class=\"swatch recent\"></span> ", words.recent, "</li>\n");
    }
    html.tag("</ul>\n");
}

pub(super) fn group(html: &mut Html, report: &Report<'_>, kind: &Kind, all: &[&Measurement]) {
    html.element("<h3>", kind.title, "</h3>\n<p class=\"note\">").prose(kind.note).tag("</p>\n");
    legend(html, report, all);
    html.tag("<div class=\"plots\">\n");
    let bounds = bounds(all);
    for windows in figures(all) {
        let member = windows.first().and_then(|m| m.member.as_ref());
        let name = member.map_or_else(
            || report.all.charts.some_member.to_owned(),
            |key| key.escaped().to_string(),
        );
        html.tag("<figure class=\"plot\">\n<figcaption>").element("<strong>", &name, "</strong>");
        findings::codes_at(html, report, "disk.", member);
        windows.iter().for_each(|m| caption(html, report, kind, m));
        html.tag("</figcaption>\n");
        draw(html, report, kind, &name, &windows, &bounds);
        numbers(html, report, &name, &windows, &bounds);
        html.tag("</figure>\n");
    }
    html.tag("</div>\n");
}

/// Groups measurements into charts, one for the windows of each member. Unidentified members each
/// get their own.
fn figures<'a>(all: &[&'a Measurement]) -> Vec<Vec<&'a Measurement>> {
    let mut out: Vec<Vec<&Measurement>> = Vec::new();
    for m in all {
        match out.last_mut() {
            Some(last)
                if last
                    .iter()
                    .all(|other| other.member == m.member && other.window != m.window) =>
            {
                last.push(m)
            }
            _ => out.push(vec![m]),
        }
    }
    out
}

/// Returns the bucket bounds of all members, so that their charts share one axis.
fn bounds(all: &[&Measurement]) -> Vec<f64> {
    let mut out: Vec<f64> = all
        .iter()
        .flat_map(|m| &m.buckets)
        .map(|b| b.le)
        .filter(|le| *le > 0.0 && le.is_finite())
        .collect();
    out.stable_sort_by(f64::total_cmp);
    out.dedup();
    out
}

/// The position of a 99th percentile relative to a threshold. A histogram gives only a bucket,
/// which may straddle the threshold.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Comparison {
    Within,
    Beyond,
    Around,
}

fn compare_to_threshold(quantile: Quantile, threshold: f64) -> Comparison {
    match quantile.le {
        Some(le) if le <= threshold => Comparison::Within,
        _ if quantile.gt >= threshold => Comparison::Beyond,
        _ => Comparison::Around,
    }
}

/// Compares a window's p99 with a threshold. Returns `None` if there are too few operations.
fn compare_p99(m: &Measurement, threshold: f64) -> Option<Comparison> {
    Tail::of(m.count, m.p99?).p99().map(|p99| compare_to_threshold(p99, threshold))
}

/// Returns the CSS class: `bad` above the mixin's alert threshold, `warn` above the recommended
/// one.
fn tone(m: &Measurement, kind: &Kind) -> &'static str {
    match (compare_p99(m, kind.recommended), compare_p99(m, kind.alert)) {
        (_, Some(Comparison::Beyond)) => "bad",
        (Some(Comparison::Beyond), _) => "warn",
        _ => "plain",
    }
}

/// Returns the opening tag of a p99 cell, coloured by the thresholds that it exceeds.
pub(super) fn cell(p99: Quantile, kind: &Kind) -> &'static str {
    match (compare_to_threshold(p99, kind.recommended), compare_to_threshold(p99, kind.alert)) {
        (_, Comparison::Beyond) => "<td class=\"p99-cell bad\">",
        (Comparison::Beyond, _) => "<td class=\"p99-cell warn\">",
        (Comparison::Within, _) => "<td class=\"p99-cell good\">",
        _ => "<td class=\"p99-cell\">",
    }
}

/// Writes a window's caption: the p99 compared with the threshold, the median and the count.
fn caption(html: &mut Html, report: &Report<'_>, kind: &Kind, m: &Measurement) {
    let words = &report.all.charts;
    let [within, beyond, around, too_few] = words.against;
    // Mention the alert threshold rather than the recommended one if both are exceeded.
    let (sentence, threshold) = match (compare_p99(m, kind.alert), compare_p99(m, kind.recommended))
    {
        (Some(Comparison::Beyond), _) => (beyond, kind.alert),
        (_, Some(Comparison::Beyond)) => (beyond, kind.recommended),
        (_, Some(Comparison::Within)) => (within, kind.recommended),
        (_, Some(Comparison::Around)) => (around, kind.recommended),
        (_, None) => (too_few, kind.recommended),
    };
    html.tag("<span class=\"told ").tag(tone(m, kind)).tag("\">");
    if let Some(p99) = m.p99 {
        let figure = match Tail::of(m.count, p99) {
            Tail::P99(p99) => fill(words.p99, &Values::from([("p99", bucket(p99))])),
            slowest @ Tail::Slowest(_) => tail_cell(slowest, report.text),
        };
        html.element("<b>", &figure, "</b> <span class=\"against\">");
        html.element(
            "",
            &fill(sentence, &Values::from([("wish", seconds(threshold))])),
            "</span><br>",
        );
    }
    let mut values = Values::from([
        ("window", if m.window == SINCE_START { words.past } else { words.recent }.to_owned()),
        ("count", grouped(m.count)),
    ]);
    values.extend(m.p50.map(|q| ("p50", bucket(q))));
    html.text(&fill(words.told, &values)).tag("</span>");
}

/// Returns the x position of a duration, in percent of the width. The axis extends one doubling
/// below the first bound and one beyond the last.
fn x_percent(duration: f64, bounds: &[f64]) -> f64 {
    let (Some(first), Some(last)) = (bounds.first(), bounds.last()) else { return LEFT };
    let steps = (last / first).log2() + 2.0;
    let step = ((duration / first).log2() + 1.0).clamp(0.0, steps);
    LEFT + (100.0 - LEFT) * step / steps
}

/// Returns the height of a share on the logarithmic y-axis, from 0 to 1.
fn bar_height(share: f64) -> f64 {
    if share <= 0.0 { 0.0 } else { ((share.log10() + DECADES) / DECADES).clamp(0.02, 1.0) }
}

fn draw(
    html: &mut Html,
    report: &Report<'_>,
    kind: &Kind,
    name: &str,
    windows: &[&Measurement],
    bounds: &[f64],
) {
    html.tag("<svg role=\"img\" width=\"100%\" height=\"").number(HEIGHT).tag("\"><title>");
    let values = Values::from([("name", kind.title.to_owned()), ("member", name.to_owned())]);
    html.text(&fill(report.all.charts.label, &values))
        .tag("</title>\n<desc>")
        .text(kind.note)
        .tag("</desc>\n");
    grid(html);
    let words = &report.all.charts;
    shapes::label(html, "axis-name", Anchor::Start, (0.0, 9.0), words.up);
    let name_across = fill(words.across, &Values::from([("name", kind.title.to_owned())]));
    shapes::label(html, "axis-name", Anchor::End, (100.0, HEIGHT - 4.0), &name_across);
    windows.iter().for_each(|m| bars(html, kind, m, bounds));
    ticks(html, bounds);
    for (class, threshold) in [("wish", kind.recommended), ("alert", kind.alert)] {
        let x = x_percent(threshold, bounds);
        shapes::line(html, class, (x, 26.0), (x, TOP_MARGIN_PX + PLOT_HEIGHT_PX));
        shapes::label(html, class, Anchor::Middle, (x, 23.0), &seconds(threshold));
    }
    html.tag("</svg>\n");
}

fn grid(html: &mut Html) {
    for (share, name) in
        [(1.0, "100 %"), (0.1, "10 %"), (0.01, "1 %"), (0.001, "0.1 %"), (0.0001, "0.01 %")]
    {
        let y = TOP_MARGIN_PX + PLOT_HEIGHT_PX * (1.0 - bar_height(share));
        shapes::line(html, "grid", (LEFT, y), (100.0, y));
        shapes::label(html, "scale", Anchor::End, (LEFT - 1.5, y + 4.0), name);
    }
    html.tag("\n");
}

/// Draws a bar for each non-empty bucket of a window. Bars above the recommended threshold are
/// coloured if they hold more than 1 %.
fn bars(html: &mut Html, kind: &Kind, m: &Measurement, bounds: &[f64]) {
    let Some(last) = bounds.last().copied() else { return };
    let (mut below, mut from) = (0_u64, 0.0_f64);
    // Draw the recent window inside the one since start, half as wide.
    let (class, inset) = if m.window == SINCE_START { ("past", 0.06) } else { ("recent", 0.3) };
    let tone = tone(m, kind);
    let kept = m.buckets.iter().filter(|b| b.le > 0.0 && b.le.is_finite()).map(|b| (b.le, b.n));
    // Operations beyond the last bound get their own bar.
    for (le, n) in kept.chain([(last * 2.0, m.count)]) {
        let share = n.saturating_sub(below) as f64 / m.count.max(1) as f64;
        let left = if from > 0.0 { x_percent(from, bounds) } else { LEFT };
        let width = x_percent(le, bounds) - left;
        if share > 0.0 && width > 0.0 {
            let tone = if from >= kind.recommended { tone } else { "plain" };
            let height = PLOT_HEIGHT_PX * bar_height(share);
            let corner = (left + inset * width, TOP_MARGIN_PX + PLOT_HEIGHT_PX - height);
            shapes::bar(html, [class, tone], corner, width * (1.0 - 2.0 * inset), height);
        }
        (below, from) = (below.max(n), le);
    }
    html.tag("\n");
}

/// Labels the x-axis with as many bounds as fit.
fn ticks(html: &mut Html, bounds: &[f64]) {
    let y = TOP_MARGIN_PX + PLOT_HEIGHT_PX;
    shapes::line(html, "axis", (LEFT, y), (100.0, y));
    let mut last = f64::NEG_INFINITY;
    for le in bounds {
        let x = x_percent(*le, bounds);
        if x - last >= 17.0 && x <= 95.0 {
            shapes::label(html, "scale", Anchor::Middle, (x, y + 16.0), &axis_label(*le));
            shapes::line(html, "axis", (x, y), (x, y + 4.0));
            last = x;
        }
    }
    html.tag("\n");
}

/// Writes the cumulative bucket counts as a table.
fn numbers(
    html: &mut Html,
    report: &Report<'_>,
    name: &str,
    windows: &[&Measurement],
    bounds: &[f64],
) {
    let words = &report.all.charts;
    html.element(
        "<details class=\"table\"><summary>",
        words.numbers,
        "</summary><div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"",
    );
    html.text(words.numbers).tag(": ").text(name).tag("\"><table><caption>");
    html.text(name).tag("</caption>\n<thead><tr>").element(
        "<th scope=\"col\">",
        words.took,
        "</th>",
    );
    for m in windows {
        let window = if m.window == SINCE_START { words.past } else { words.recent };
        html.element("<th scope=\"col\" colspan=\"2\">", window, "</th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for le in bounds {
        html.element("<tr><th scope=\"row\">", &seconds(*le), "</th>");
        for m in windows {
            match m.buckets.iter().find(|b| b.le == *le) {
                Some(b) => cells(html, b.n, m.count),
                None => {
                    html.element("<td>", report.words.unknown, "</td><td></td>");
                }
            }
        }
        html.tag("</tr>\n");
    }
    html.element("<tr><th scope=\"row\">", words.slower, "</th>");
    for m in windows {
        cells(html, m.count - m.buckets.last().map_or(0, |b| b.n.min(m.count)), m.count);
    }
    html.tag("</tr>\n</tbody></table></div></details>\n");
}

fn cells(html: &mut Html, n: u64, total: u64) {
    html.tag("<td>").count(n).element("</td><td>", &share(n, total), "</td>");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentile_is_within_beyond_or_around_a_threshold_inside_a_bucket() {
        let quantile = |gt, le| Quantile { gt, le };
        assert!(compare_to_threshold(quantile(0.004, Some(0.008)), 0.010) == Comparison::Within);
        assert!(compare_to_threshold(quantile(0.008, Some(0.016)), 0.010) == Comparison::Around);
        assert!(compare_to_threshold(quantile(0.016, Some(0.032)), 0.010) == Comparison::Beyond);
        assert!(compare_to_threshold(quantile(8.192, None), 0.010) == Comparison::Beyond);
    }

    #[test]
    fn both_axes_are_logarithmic() {
        let bounds = [0.001, 0.002, 0.004, 0.008];
        let places: Vec<f64> = bounds.iter().map(|le| x_percent(*le, &bounds)).collect();
        assert!(
            places.windows(2).all(|w| (w[1] - w[0] - (100.0 - LEFT) / 5.0).abs() < 1e-9),
            "{places:?}"
        );
        assert_eq!((x_percent(0.0005, &bounds), x_percent(1e9, &bounds)), (LEFT, 100.0));
        assert!(
            (bar_height(0.1) - bar_height(0.01) - 0.2).abs() < 1e-9
                && bar_height(1.0) == 1.0
                && bar_height(0.0) == 0.0
                && bar_height(1e-9) > 0.0
        );
    }
}
