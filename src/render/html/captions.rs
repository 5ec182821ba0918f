//! Words the marks of the timeline ("leader lost", "db03 stopped"), and arranges the words in rows
//! below their lane so that they do not overlap.

use std::cmp::Reverse;

use unicode_width::UnicodeWidthStr;

use super::{Report, lookup_text};
use crate::{
    diagnosis::Event,
    text::Untrusted,
    words::{EN, Values, fill},
};

/// The width of a column of text in pixels, enough for wide system fonts.
const COLUMN_PIXELS: f64 = 6.5;

/// The space after a caption, in pixels.
const SPACE_PIXELS: f64 = 10.0;

/// Maximum number of captions of one mark, and of rows below a lane.
const MAX_PER_MARK: usize = 2;
const MAX_ROWS: usize = 4;

/// Maximum width of the names in a caption. Longer ones give way to "etcd" or "peers".
const MAX_NAMES_COLUMNS: usize = 20;

/// Equal captions within this time are one event: etcd logs several lines for a single start.
const SAME_EVENT_US: u64 = 1_000_000;

/// The events that share one mark, oldest first, and its position in percent of the width.
pub(super) struct Slot<'e> {
    pub(super) x: f64,
    pub(super) events: Vec<(&'e Event, u8)>,
}

/// The words for some events of a mark.
#[derive(Clone)]
pub(super) struct Caption {
    pub(super) text: String,
    /// The position of the mark, in percent of the width.
    pub(super) x: f64,
    /// The weight of the worst event.
    pub(super) weight: u8,
    pub(super) row: usize,
    /// Whether the text ends at the mark, because there is no room to its right.
    pub(super) is_leftward: bool,
    /// The time of the first event, in microseconds from the start of the axis.
    at_us: u64,
    importance: Importance,
    /// A second start or stop is news, and not a repetition of the first.
    is_start_or_stop: bool,
    /// The position among the lane's captions in the order of time.
    order: usize,
}

/// Events of a finding come first, then topics in the order of their table.
type Importance = (u8, Reverse<usize>);

pub(super) fn importance(event: &Event, weight: u8) -> Importance {
    let rank = EN.timeline.labels.iter().position(|(topic, _)| *topic == event.topic);
    (if weight > 1 { weight } else { 0 }, Reverse(rank.unwrap_or(usize::MAX)))
}

/// Returns the captions of a lane that fit a chart of `pixels` width. If not all do, repetitions
/// are left out first, and then the least important ones.
pub(super) fn arrange(report: &Report<'_>, slots: &[Slot<'_>], pixels: f64) -> Vec<Caption> {
    let mut all: Vec<Caption> = slots.iter().flat_map(|slot| of_slot(report, slot)).collect();
    all.dedup_by(|next, last| {
        let is_soon = next.at_us.abs_diff(last.at_us) < SAME_EVENT_US;
        is_soon && next.text == last.text
    });
    all.iter_mut().enumerate().for_each(|(order, caption)| caption.order = order);
    let is_repeated = |it: &Caption| all.iter().take(it.order).any(|other| other.text == it.text);
    let mut wanted: Vec<&Caption> = all.iter().collect();
    wanted
        .sort_by_cached_key(|it| (!it.is_start_or_stop && is_repeated(it), Reverse(it.importance)));
    let mut placed = Vec::new();
    for caption in wanted {
        let more = placed.iter().chain([caption]).cloned().collect();
        placed = in_rows(more, pixels).unwrap_or(placed);
    }
    placed
}

/// Returns the captions for the most important topics of a mark, in the order of time.
fn of_slot(report: &Report<'_>, slot: &Slot<'_>) -> Vec<Caption> {
    let mut captions = Vec::new();
    let mut topics: Vec<&str> = Vec::new();
    for (order, (first, _)) in slot.events.iter().enumerate() {
        if topics.contains(&first.topic) {
            continue;
        }
        topics.push(first.topic);
        let events = || slot.events.iter().filter(|(event, _)| event.topic == first.topic);
        let weight = events().map(|(_, weight)| *weight).max().unwrap_or_default();
        let mut peers: Vec<Option<&Untrusted>> = events().map(|(it, _)| it.peer.as_ref()).collect();
        peers.sort_unstable();
        peers.dedup();
        let mut values = Values::new();
        values.extend(names(report, first.member.iter()).map(|name| ("member", name)));
        values.extend(names(report, peers.into_iter().flatten()).map(|names| ("peers", names)));
        captions.push(Caption {
            text: fill(lookup_text(report.all.timeline.labels, first.topic), &values),
            x: slot.x,
            weight,
            row: 0,
            is_leftward: false,
            at_us: first.elapsed_us.unwrap_or_default(),
            importance: importance(first, weight),
            is_start_or_stop: matches!(first.kind, "start" | "stop"),
            order,
        });
    }
    captions.sort_by_key(|caption| Reverse(caption.importance));
    captions.truncate(MAX_PER_MARK);
    captions.sort_by_key(|caption| caption.order);
    captions
}

/// Lists members without their domains, if the list is short enough for a caption.
fn names<'k>(report: &Report<'_>, keys: impl Iterator<Item = &'k Untrusted>) -> Option<String> {
    let short = |key: &Untrusted| {
        let name = key.escaped().to_string();
        match name.split_once('.') {
            Some((host, _)) if host.contains(char::is_alphabetic) => host.to_owned(),
            _ => name,
        }
    };
    let list = keys.map(short).collect::<Vec<_>>().join(report.all.marks.item);
    (1..=MAX_NAMES_COLUMNS).contains(&list.width()).then_some(list)
}

/// Gives each caption a row, or returns `None` if they need too many. Going from right to left
/// puts a caption below those that it would run into, so that few pointers cross a text.
fn in_rows(mut captions: Vec<Caption>, pixels: f64) -> Option<Vec<Caption>> {
    captions.sort_by(|a, b| b.x.total_cmp(&a.x).then(a.order.cmp(&b.order)));
    let mut taken: Vec<(usize, f64, f64)> = Vec::new();
    for caption in &mut captions {
        let width = 100.0 * (caption.text.width() as f64 * COLUMN_PIXELS + SPACE_PIXELS) / pixels;
        caption.is_leftward = caption.x + width > 102.0 && caption.x > 50.0;
        let left = if caption.is_leftward { caption.x - width } else { caption.x };
        let right = left + width;
        let in_the_way = taken.iter().filter(|(_, from, to)| left < *to && *from < right);
        caption.row = in_the_way.map(|(row, ..)| row + 1).max().unwrap_or(0);
        if caption.row >= MAX_ROWS {
            return None;
        }
        taken.push((caption.row, left, right));
    }
    Some(captions)
}
