//! Draws a row for each member with its role and state over time. The marks differ in height or
//! shape, and not only in colour.

use unicode_width::UnicodeWidthStr;

use super::{frame::Frame, member_name, symbols};
use crate::{
    diagnosis::{Condition, LogState, MemberChart, MsRange},
    render::html::{
        Html, Report,
        shapes::{self, Anchor},
    },
};

/// Heights in pixels: of a member's row, and of a name above it.
const ROW: f64 = 20.0;
const NAME: f64 = 14.0;

/// The widest name that fits to the left of a chart.
const MAX_MARGIN_COLUMNS: usize = 7;

#[derive(Clone, Copy)]
enum Mark {
    Condition(Condition),
    State(LogState),
}

impl Mark {
    /// Returns all marks with their classes and names. A later one is drawn over an earlier one.
    fn all(report: &Report<'_>) -> [(Self, &'static str, &'static str); 10] {
        let (series, logs) = (&report.all.history, &report.all.timeline);
        [
            (Self::Condition(Condition::Leader), "leader", series.is_leader),
            (Self::Condition(Condition::Follower), "follower", series.is_follower),
            (Self::State(LogState::RoleUnknown), "no-role", logs.role_unknown),
            (Self::Condition(Condition::NotRecorded), "not-recorded", series.not_recorded),
            (Self::Condition(Condition::NoAnswer), "no-answer", series.no_answer),
            (Self::State(LogState::Stopped), "stopped", logs.stopped),
            (Self::Condition(Condition::NoLeader), "no-leader", series.no_leader),
            (Self::State(LogState::Unreachable), "unreachable", logs.unreachable),
            (Self::State(LogState::Started), "started", logs.started),
            (Self::State(LogState::Crashed), "crashed", logs.crashed),
        ]
    }

    fn ranges(self, member: &MemberChart) -> &[MsRange] {
        let ranges = match self {
            Self::Condition(condition) => member.conditions.get(&condition),
            Self::State(state) => member.log.states.get(&state),
        };
        ranges.map(Vec::as_slice).unwrap_or_default()
    }

    fn draw(self, html: &mut Html, frame: &Frame<'_>, member: usize, range: MsRange, y: f64) {
        let (left, width) = frame.extent(range);
        let (class, above, height) = match self {
            Self::Condition(Condition::Follower) => ("member", 0.75, 1.5),
            Self::Condition(Condition::Leader) => ("member", 3.5, 7.0),
            Self::Condition(Condition::NoAnswer) => ("no-answer", 5.0, 10.0),
            Self::Condition(Condition::NoLeader) => ("no-leader", 6.0, 12.0),
            Self::Condition(Condition::NotRecorded) => {
                return frame.gap(html, range, y - 6.0, 12.0);
            }
            Self::State(LogState::Stopped) => ("stopped", 5.0, 10.0),
            Self::State(LogState::Unreachable) => ("unreachable", -6.5, 2.5),
            Self::State(LogState::RoleUnknown) => {
                return shapes::line(html, "no-role", (left, y), (left + width, y));
            }
            Self::State(LogState::Started) => {
                return event(html, "M0 -5L7 0L0 5Z", (frame.x(range.from), y));
            }
            Self::State(LogState::Crashed) => {
                let cross = "M-6 -4l2 -2l4 4l4 -4l2 2l-4 4l4 4l-2 2l-4 -4l-4 4l-2 -2l4 -4Z";
                return event(html, cross, (frame.x(range.from), y));
            }
        };
        shapes::bar(html, [class, symbols::class(member)], (left, y - above), width, height);
    }
}

fn event(html: &mut Html, shape: &'static str, (x, y): shapes::Point) {
    html.tag("<svg class=\"symbol event\" x=\"").number(x).tag("%\" y=\"").number(y);
    html.tag("\"><path d=\"").tag(shape).tag("\"/></svg>");
}

pub(super) fn draw(html: &mut Html, report: &Report<'_>, frame: &Frame<'_>) {
    let words = &report.all.history;
    let rows: Vec<(usize, &MemberChart)> = (frame.view.members.iter().enumerate())
        .filter(|(_, it)| !it.conditions.is_empty() || !it.log.states.is_empty())
        .collect();
    let is_known = |member: &MemberChart| {
        !member.conditions.is_empty()
            || member.log.states.keys().any(|it| *it != LogState::RoleUnknown)
    };
    // Several rows show at least which time each log covers.
    if rows.len() < 2 && !rows.iter().any(|(_, member)| is_known(member)) {
        return;
    }
    let mut described = Vec::new();
    html.element("<figure><figcaption><b>", words.leader, "</b>");
    for (mark, class, text) in Mark::all(report) {
        let members = rows.iter().filter(|(_, member)| !mark.ranges(member).is_empty());
        let names: Vec<String> = members.map(|(_, member)| member_name(report, member)).collect();
        if !names.is_empty() {
            html.tag(" <span class=\"is ").tag(class).element("\">", text, "</span>");
            described.push([text, &names.join(words.marks.item)].join(words.marks.colon));
        }
    }
    html.tag("</figcaption>");
    let do_names_fit =
        rows.iter().all(|(_, it)| member_name(report, it).width() <= MAX_MARGIN_COLUMNS);
    let height = if do_names_fit { ROW } else { ROW + NAME };
    frame.open(html, &described.join(words.marks.clause), height * rows.len() as f64);
    for (row, (at, member)) in (1..).zip(rows) {
        let y = height * f64::from(row) - ROW / 2.0;
        for (mark, ..) in Mark::all(report) {
            mark.ranges(member).iter().for_each(|range| mark.draw(html, frame, at, *range, y));
        }
        let name = member_name(report, member);
        if do_names_fit {
            shapes::label(html, "value", Anchor::End, (0.0, y + 3.5), &name);
        } else {
            shapes::label(html, "row-name", Anchor::Start, (0.0, y - 9.0), &name);
        }
    }
    html.tag("</svg></figure>\n");
}
