//! Renders the measurements: disk histograms, round trips and database sizes.

use super::{Html, KeyChart, Report, histogram, matrix, sizes};
use crate::{
    diagnosis::Measurement,
    render::{
        member_table::member_tail,
        units::{seconds, tail_cell},
    },
    sort::StableSort,
    text::Untrusted,
    words::{Values, fill},
};

/// Maximum number of characters shown of a name.
const MAX_NAME_CHARS: usize = 80;

/// Whether there is anything to show beside the key chart.
pub(super) fn has_any(report: &Report<'_>) -> bool {
    let mut all = report.diagnosis.measurements.iter();
    all.any(|it| it.member.is_some() || report.key_chart != Some(KeyChart::Histograms(it.name)))
        || has_round_trips(report)
        || has_sizes(report)
}

fn has_round_trips(report: &Report<'_>) -> bool {
    !report.diagnosis.round_trips.is_empty() && report.key_chart != Some(KeyChart::RoundTrips)
}

fn has_sizes(report: &Report<'_>) -> bool {
    sizes::has_any(report.diagnosis) && report.key_chart != Some(KeyChart::Sizes)
}

/// A histogram metric with its thresholds.
pub(super) struct Kind {
    /// The metric as the diagnosis names it.
    pub(super) metric: &'static str,
    pub(super) title: &'static str,
    /// A sentence that states the thresholds and their source.
    pub(super) note: &'static str,
    /// The recommended upper limit of the 99th percentile, in seconds.
    pub(super) recommended: f64,
    /// The 99th percentile above which the mixin alerts, in seconds.
    pub(super) alert: f64,
}

/// The limits that etcd's FAQ recommends for the 99th percentile of `wal_fsync_duration_seconds`
/// and `backend_commit_duration_seconds` (`faq.md` of 3.3 to 3.5, on warnings about late heartbeats
/// and slow applies).
pub(super) const RECOMMENDED_FSYNC_SECS: f64 = 0.010;
pub(super) const RECOMMENDED_COMMIT_SECS: f64 = 0.025;

/// The mixin's `etcdHighFsyncDurations` and `etcdHighCommitDurations` (3.4 to 3.7) warn above these
/// 99th percentiles, in seconds.
const FSYNC_ALERT_SECS: f64 = 0.5;
const COMMIT_ALERT_SECS: f64 = 0.25;

fn kinds(report: &Report<'_>) -> [Kind; 2] {
    let words = &report.all.charts;
    [
        Kind {
            metric: "wal_fsync",
            title: words.fsync,
            note: words.fsync_wish,
            recommended: RECOMMENDED_FSYNC_SECS,
            alert: FSYNC_ALERT_SECS,
        },
        Kind {
            metric: "backend_commit",
            title: words.commit,
            note: words.commit_wish,
            recommended: RECOMMENDED_COMMIT_SECS,
            alert: COMMIT_ALERT_SECS,
        },
    ]
}

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    let kinds = kinds(report);
    p99_table(html, report, &kinds);
    for kind in &kinds {
        if report.key_chart != Some(KeyChart::Histograms(kind.metric)) {
            histograms(html, report, kind);
        }
    }
    if has_round_trips(report) {
        matrix::draw(html, report);
    }
    if has_sizes(report) {
        sizes::draw(html, report);
    }
}

/// Draws the histograms of the metric that the diagnosis calls `metric`.
pub(super) fn histograms_of(html: &mut Html, report: &Report<'_>, metric: &str) {
    if let Some(kind) = kinds(report).iter().find(|kind| kind.metric == metric) {
        histograms(html, report, kind);
    }
}

/// Draws a chart for each member. Those of the cause come first, since a phone shows only one.
fn histograms(html: &mut Html, report: &Report<'_>, kind: &Kind) {
    let all = report.diagnosis.measurements.iter();
    let mut of_kind: Vec<&Measurement> = all.filter(|it| it.name == kind.metric).collect();
    if let Some(cause) = report.answer.finding().filter(|_| report.answer.has_cause()) {
        of_kind.stable_sort_by_key(|it| {
            it.member.as_ref().is_none_or(|key| !cause.members.contains(key))
        });
    }
    if !of_kind.is_empty() {
        histogram::group(html, report, kind, &of_kind);
    }
}

/// Writes the table above the charts, which compares each member's most recent p99 with the
/// recommended limit.
fn p99_table(html: &mut Html, report: &Report<'_>, kinds: &[Kind]) {
    let (words, all) = (&report.all.charts, &report.diagnosis.measurements);
    let mut members: Vec<&Untrusted> = Vec::new();
    for key in all.iter().filter_map(|m| m.member.as_ref()) {
        if !members.contains(&key) {
            members.push(key);
        }
    }
    if members.is_empty() {
        return;
    }
    html.tag("<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"").text(words.now);
    html.tag("\"><table class=\"now\"><caption>").text(words.now).tag("</caption>\n<thead><tr>");
    let [member, columns @ ..] = words.now_columns;
    html.element("<th scope=\"col\">", member, "</th>");
    for (column, kind) in columns.iter().zip(kinds) {
        let limit = fill(words.limit, &Values::from([("wish", seconds(kind.recommended))]));
        html.element("<th scope=\"col\">", column, "<br><span class=\"limit\">")
            .text(&limit)
            .tag("</span></th>");
    }
    html.tag("</tr></thead>\n<tbody>\n");
    for key in members {
        html.tag("<tr><th scope=\"row\">").short(key.raw(), MAX_NAME_CHARS).tag("</th>");
        for kind in kinds {
            match member_tail(report.diagnosis, key, kind.metric) {
                Some(tail) => html
                    .tag(histogram::cell(tail.bucket(), kind))
                    .text(&tail_cell(tail, report.text)),
                None => html.tag("<td>").text(report.words.unknown),
            };
            html.tag("</td>");
        }
        html.tag("</tr>\n");
    }
    html.tag("</tbody></table></div>\n");
}
