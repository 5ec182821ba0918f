//! Draws the timeline chart. Its x coordinates are shares of the width, so that text keeps its size
//! on a phone and on paper.

use unicode_width::UnicodeWidthStr;

use super::{
    Html, Report,
    captions::{self, Caption, Slot},
    lookup_text,
    shapes::{self, Anchor},
    timeline::{Picture, time_of},
    verdict,
};
use crate::{
    diagnosis::{Diagnosis, Event, Severity, State},
    render::units,
    text::Untrusted,
    words::{Values, fill},
};

/// Heights in pixels: of a lane without its captions, of a row of captions, and of the axis.
const LANE: f64 = 44.0;
const ROW: f64 = 14.0;
const AXIS: f64 = 44.0;

/// The chart is drawn twice, because a phone has room for fewer captions. These are the class by
/// which the stylesheet shows one of them, and its smallest width in pixels.
const LAYOUTS: [(&str, f64); 2] = [("broad", 640.0), ("narrow", 300.0)];

/// Returns the top margin in pixels, which is larger if the incident's label needs space.
fn top(picture: &Picture<'_>) -> f64 {
    if picture.window.is_some() { 20.0 } else { 2.0 }
}

/// Marks closer than this many pixels are merged.
const MARK_PIXELS: f64 = 13.0;

/// The width of a column of a lane's name in pixels, enough for wide system fonts.
const NAME_COLUMN_PIXELS: f64 = 8.0;

/// Minimum distance between axis labels, as a share of the width.
const MIN_LABEL_DISTANCE: f64 = 0.29;

/// Converts a position from 0 to 1 into percent of the width, leaving half a mark of margin on both
/// sides.
fn x_percent(place: f64) -> f64 {
    1.5 + 97.0 * place
}

/// A member's marks and their captions.
struct Lane<'e> {
    name: String,
    /// The condition of a member that does not serve at the end. A killed etcd logs no event.
    condition: Option<String>,
    slots: Vec<Slot<'e>>,
    captions: Vec<Caption>,
}

impl Lane<'_> {
    fn height(&self) -> f64 {
        LANE + ROW * self.captions.iter().map(|it| it.row + 1).max().unwrap_or(0) as f64
    }
}

pub(super) fn draw(html: &mut Html, report: &Report<'_>, picture: &Picture<'_>) {
    let names: Vec<String> = picture.lanes.iter().map(|lane| name_of(report, *lane)).collect();
    let title = fill(report.all.timeline.label, &Values::from([("members", names.join(", "))]));
    html.element("<figure class=\"picture\"><p hidden=\"\" id=\"timeline-name\">", &title, "</p>");
    html.element("<p hidden=\"\" id=\"timeline-text\">", &described(report), "</p>\n");
    for (class, pixels) in LAYOUTS {
        let lane = |member: &Option<&Untrusted>| {
            let slots = slots(report.diagnosis, picture, *member, pixels);
            let captions = captions::arrange(report, &slots, pixels);
            Lane {
                name: name_of(report, *member),
                condition: condition(report, *member),
                slots,
                captions,
            }
        };
        let lanes: Vec<Lane<'_>> = picture.lanes.iter().map(lane).collect();
        let height: f64 = lanes.iter().map(Lane::height).sum();
        html.tag("<svg class=\"").tag(class);
        html.tag("\" role=\"img\" aria-labelledby=\"timeline-name timeline-text\" width=\"100%\"");
        html.tag(" height=\"").number(top(picture) + height + AXIS).tag("\">\n");
        band(html, report, picture, height);
        axis(html, report.diagnosis, picture, top(picture) + height + 8.0);
        let mut y = top(picture);
        for lane in &lanes {
            shapes::label(html, "name", Anchor::Start, (0.0, y + 14.0), &lane.name);
            let fits = |text: &&String| {
                (lane.name.width() + text.width()) as f64 * NAME_COLUMN_PIXELS <= pixels
            };
            if let Some(condition) = lane.condition.as_ref().filter(fits) {
                shapes::label(html, "caption bad", Anchor::End, (100.0, y + 14.0), condition);
            }
            shapes::line(html, "lane", (0.0, y + 28.0), (100.0, y + 28.0));
            draw_captions(html, &lane.captions, y + 28.0);
            marks(html, report, picture, &lane.slots, y + 28.0);
            y += lane.height();
        }
        html.tag("</svg>");
    }
    html.tag("</figure>\n");
}

/// Draws the captions below the lane at `y`, each with a pointer to its mark.
fn draw_captions(html: &mut Html, captions: &[Caption], y: f64) {
    let baseline = |caption: &Caption| y + 21.0 + ROW * caption.row as f64;
    for caption in captions {
        shapes::line(html, "pointer", (caption.x, y), (caption.x, baseline(caption) + 1.0));
    }
    for caption in captions.iter().rev() {
        let class = match caption.weight {
            4.. => "caption bad",
            3 => "caption warn",
            _ => "caption",
        };
        let anchor = if caption.is_leftward { Anchor::End } else { Anchor::Start };
        shapes::label(html, class, anchor, (caption.x, baseline(caption)), &caption.text);
    }
}

fn name_of(report: &Report<'_>, lane: Option<&Untrusted>) -> String {
    lane.map_or_else(|| report.all.timeline.nobody.to_owned(), |key| key.escaped().to_string())
}

fn condition(report: &Report<'_>, lane: Option<&Untrusted>) -> Option<String> {
    let state = report.diagnosis.members.iter().find(|row| Some(&row.key) == lane)?.state?;
    let state = lookup_text(report.text.conditions, state).to_owned();
    Some(fill(report.all.timeline.at_end, &Values::from([("state", state)])))
}

/// Returns a one-sentence description of the chart.
fn described(report: &Report<'_>) -> String {
    let words = &report.all.timeline;
    let placed = || report.diagnosis.timeline.iter().filter(|event| event.elapsed_us.is_some());
    let time = |event: Option<&Event>| {
        event.map_or_else(String::new, |event| time_of(event, report.words.unknown))
    };
    let values = Values::from([
        ("n", placed().count().to_string()),
        ("from", time(placed().min_by_key(|event| event.elapsed_us))),
        ("to", time(placed().max_by_key(|event| event.elapsed_us))),
    ]);
    fill(words.describes, &values)
}

/// Draws the band that highlights the incident.
fn band(html: &mut Html, report: &Report<'_>, picture: &Picture<'_>, lanes_height: f64) {
    let Some(window) = picture.window else { return };
    let (left, right) =
        (x_percent(picture.scale.place(window.from)), x_percent(picture.scale.place(window.to)));
    // Widen the band so that a single moment is visible too.
    let left = (left - 1.0).max(0.0);
    let width = (right + 1.0 - left).min(100.0 - left);
    let height = lanes_height + 6.0;
    shapes::bar(html, ["window", verdict::tone(report)], (left, top(picture) - 4.0), width, height);
    // Align the label to the side that has space.
    let (anchor, x) = if left > 60.0 { (Anchor::End, left + width) } else { (Anchor::Start, left) };
    shapes::label(html, "window", anchor, (x, 11.0), report.all.timeline.window);
}

/// Draws the axis with its cuts and time labels.
fn axis(html: &mut Html, diagnosis: &Diagnosis, picture: &Picture<'_>, y: f64) {
    for stretch in &picture.scale.stretches {
        shapes::line(html, "axis", (x_percent(stretch.left), y), (x_percent(stretch.right), y));
    }
    for (left, right, gap) in picture.scale.cuts() {
        let (left, right) = (x_percent(left), x_percent(right));
        shapes::line(html, "cut", (left, y), (right, y));
        shapes::label(
            html,
            "cut",
            Anchor::Middle,
            ((left + right) / 2.0, y + 32.0),
            &units::span(gap),
        );
    }
    let labels = labels(diagnosis, picture);
    for Label { place, words, .. } in &labels {
        shapes::line(html, "tick", (x_percent(*place), y - 3.0), (x_percent(*place), y + 3.0));
        let anchor = match place {
            ..0.06 => Anchor::Start,
            ..0.94 => Anchor::Middle,
            _ => Anchor::End,
        };
        shapes::label(html, "time", anchor, (x_percent(*place), y + 17.0), words);
    }
    html.tag("\n");
}

/// A time label below the axis.
struct Label {
    place: f64,
    words: String,
}

/// Returns the labels that fit, preferring the starts of stretches, then the ends, then round
/// times. Adds precision if two labels would be identical.
fn labels(diagnosis: &Diagnosis, picture: &Picture<'_>) -> Vec<Label> {
    let labels = labels_with(diagnosis, picture, false);
    let are_alike =
        |pair: &[Label]| pair.iter().zip(pair.iter().skip(1)).any(|(a, b)| a.words == b.words);
    if are_alike(&labels) { labels_with(diagnosis, picture, true) } else { labels }
}

fn labels_with(diagnosis: &Diagnosis, picture: &Picture<'_>, is_fine: bool) -> Vec<Label> {
    let stretches = &picture.scale.stretches;
    let mut wanted: Vec<u64> = stretches.iter().map(|s| s.from).collect();
    wanted.extend(stretches.last().map(|s| s.to));
    wanted.extend(stretches.iter().map(|s| s.to));
    wanted.extend(stretches.iter().flat_map(|s| round_times(picture, s.from, s.to)));
    let mut out: Vec<Label> = Vec::new();
    for at in wanted {
        let place = picture.scale.place(at);
        if out.iter().all(|label| (label.place - place).abs() > MIN_LABEL_DISTANCE) {
            out.extend(
                label_text(diagnosis, picture, at, is_fine).map(|words| Label { place, words }),
            );
        }
    }
    out.sort_by(|a, b| a.place.total_cmp(&b.place));
    out
}

/// Formats an axis label: the time of day, with the date if the axis spans a day or more. Without
/// absolute times, uses the time as written in the log.
fn label_text(
    diagnosis: &Diagnosis,
    picture: &Picture<'_>,
    at: u64,
    is_fine: bool,
) -> Option<String> {
    if let Some(base) = picture.base_us {
        let instant =
            jiff::Timestamp::from_microsecond(base.checked_add(i64::try_from(at).ok()?)?).ok()?;
        let is_on_one_day =
            picture.scale.stretches.iter().map(|s| s.to).max().unwrap_or(0) < 86_400_000_000;
        let format = match (is_on_one_day, is_fine) {
            (true, false) => "%H:%M:%S",
            (true, true) => "%H:%M:%S%.3f",
            (false, false) => "%m-%d %H:%M",
            (false, true) => "%m-%d %H:%M:%S",
        };
        return Some(instant.strftime(format).to_string());
    }
    let event = diagnosis.timeline.iter().find(|event| event.elapsed_us == Some(at))?;
    event.time_as_read.as_ref().map(|time| time.escaped().to_string())
}

/// Steps between round times, in seconds.
const STEPS: [u64; 16] =
    [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600, 43_200, 86_400];

fn round_times(picture: &Picture<'_>, from: u64, to: u64) -> Vec<u64> {
    let Some(base) = picture.base_us else { return Vec::new() };
    let Some(step) = STEPS.iter().map(|step| step * 1_000_000).find(|step| (to - from) / step <= 6)
    else {
        return Vec::new();
    };
    let Ok(begins) = u64::try_from(base.saturating_add(i64::try_from(from).unwrap_or(i64::MAX)))
    else {
        return Vec::new();
    };
    let first = from + (step - begins % step) % step;
    (0..8).map(|n| first + n * step).filter(|at| *at <= to).collect()
}

/// Ranks an event: 0 ordinary, 1 an error without a fault finding, 2 recovered, 3 warning, 4
/// critical.
fn weight(diagnosis: &Diagnosis, event: &Event) -> u8 {
    let finding_for = |code| diagnosis.findings.iter().find(|f| f.code == code);
    match event.code.and_then(finding_for).map(|f| (f.state, f.severity)) {
        Some((State::Recovered, _)) => 2,
        Some((State::Active, Severity::Critical)) => 4,
        Some((State::Active, Severity::Warning)) => 3,
        Some((State::Active, Severity::Info)) | None => {
            u8::from(matches!(event.kind, "fault" | "peer-down"))
        }
    }
}

fn marks(html: &mut Html, report: &Report<'_>, picture: &Picture<'_>, slots: &[Slot<'_>], y: f64) {
    for (event, weight) in slots.iter().flat_map(|slot| &slot.events) {
        let Some((at, lasted)) = event.elapsed_us.zip(event.lasted_us) else { continue };
        let (left, right) =
            (picture.scale.place(at), picture.scale.place(at.saturating_add(lasted)));
        let classes = [class(*weight), "lasted"];
        shapes::bar(html, classes, (x_percent(left), y - 2.0), (right - left) * 97.0, 4.0);
    }
    slots.iter().for_each(|slot| mark(html, report, slot, y));
    html.tag("\n");
}

/// Groups a member's events into the marks of a chart that is `pixels` wide.
fn slots<'d>(
    diagnosis: &'d Diagnosis,
    picture: &Picture<'_>,
    member: Option<&Untrusted>,
    pixels: f64,
) -> Vec<Slot<'d>> {
    let own = diagnosis.timeline.iter().filter(|event| event.member.as_ref() == member);
    let mut in_order: Vec<(&Event, f64)> = own
        .filter_map(|event| Some((event, x_percent(picture.scale.place(event.elapsed_us?)))))
        .collect();
    in_order.sort_by(|a, b| a.1.total_cmp(&b.1));
    let mut slots: Vec<Slot<'d>> = Vec::new();
    for (event, x) in in_order {
        let weighed = (event, weight(diagnosis, event));
        match slots.last_mut() {
            Some(slot) if x - slot.x < 100.0 * MARK_PIXELS / pixels => slot.events.push(weighed),
            _ => slots.push(Slot { x, events: vec![weighed] }),
        }
    }
    slots
}

fn class(weight: u8) -> &'static str {
    match weight {
        4.. => "bad",
        3 => "warn",
        2 => "good",
        1 => "unsure",
        0 => "plain",
    }
}

/// Draws a mark with the shape and colour of its most important event. The tooltip has all events.
fn mark(html: &mut Html, report: &Report<'_>, slot: &Slot<'_>, y: f64) {
    let main =
        slot.events.iter().max_by_key(|(event, weight)| captions::importance(event, *weight));
    let (Some((main, weight)), Some((first, _))) = (main, slot.events.first()) else { return };
    let mut descriptions: Vec<&str> = slot.events.iter().map(|(it, _)| it.what.as_str()).collect();
    descriptions.dedup();
    let mut what = descriptions.join(" ");
    if slot.events.len() > 1 {
        let values = Values::from([("n", slot.events.len().to_string()), ("what", what)]);
        what = fill(report.all.timeline.several, &values);
    }
    html.tag("<svg class=\"mark ").tag(class(*weight)).tag("\" x=\"").number(slot.x);
    html.tag("%\" y=\"").number(y).tag("\" overflow=\"visible\"><title>");
    html.text(&format!("{} · {what}", time_of(first, report.words.unknown)));
    html.tag("</title>").tag(shape(main.kind)).tag("</svg>");
}

/// Returns the shape for a kind of event, so that kinds do not differ by colour alone.
fn shape(kind: &str) -> &'static str {
    match kind {
        "start" => "<path d=\"M-5 -6L7 0L-5 6Z\"/>",
        "stop" => "<path d=\"M-5 -5H5V5H-5Z\"/>",
        "peer-down" => "<path d=\"M0 -7L7 0L0 7L-7 0Z\"/>",
        _ => "<circle r=\"6\"/>",
    }
}

/// Writes the legend of shapes and colours.
pub(super) fn legend(html: &mut Html, report: &Report<'_>) {
    let is_there = |kind: &str| report.diagnosis.timeline.iter().any(|event| event.kind == kind);
    html.tag("<ul class=\"legend\">\n");
    for kind in ["start", "stop", "fault", "peer-down"].into_iter().filter(|kind| is_there(kind)) {
        html.tag("<li><svg class=\"mark plain\" width=\"16\" height=\"16\" viewBox=\"-8 -8 16 16\" aria-hidden=\"true\">")
            .tag(shape(kind));
        html.tag("</svg> ").text(lookup_text(report.all.timeline.kinds, kind)).tag("</li>\n");
    }
    let weights =
        |w: u8| report.diagnosis.timeline.iter().any(|event| weight(report.diagnosis, event) == w);
    let colours = [(4, "critical", ""), (3, "warning", ""), (2, "", "recovered")];
    for (w, severity, state) in colours.into_iter().filter(|(w, ..)| weights(*w)) {
        html.tag("<li><svg class=\"mark ")
            .tag(class(w))
            .tag("\" width=\"16\" height=\"16\" viewBox=\"-8 -8 16 16\" aria-hidden=\"true\"><circle r=\"6\"/></svg> ");
        let name = if severity.is_empty() {
            lookup_text(report.text.states, state)
        } else {
            lookup_text(report.text.severities, severity)
        };
        html.text(name).tag("</li>\n");
    }
    html.tag("</ul>\n");
}
