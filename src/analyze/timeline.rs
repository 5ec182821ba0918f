//! Builds the report's timeline from the facts: the events, their findings, and their positions on
//! one time axis.

use jiff::{SignedDuration, civil::DateTime, tz::Offset};

use super::event_topics::topic;
use crate::{
    bundle::Quote,
    catalog::messages::Class,
    diagnosis::{Event, Finding},
    facts::{Facts, LogEvent},
    parse::log::When,
    text::escape,
    words::Words,
};

/// Returns the events, each with the finding that cites it.
pub(super) fn timeline(facts: &Facts, findings: &[Finding], words: &Words) -> Vec<Event> {
    let code_of = |quote: &Quote| {
        findings
            .iter()
            .find(|f| f.evidence.iter().any(|e| e.quote.citation() == quote.citation()))
            .map(|f| f.code)
    };
    let happenings = facts.timeline_events();
    let key = When::sort_key_among(&mut happenings.iter().filter_map(|h| h.mark.when));
    let axis = Axis::from_places(
        &happenings.iter().filter_map(|h| corrected_time(h, key)).collect::<Vec<_>>(),
    );
    let event = |h: LogEvent| {
        let cited = h.mark.quote.citation();
        Event {
            time: h.mark.when.and_then(|when| when.instant()).map(|at| at.to_string()),
            time_as_read: h.mark.as_read.clone(),
            member: h.member.map(|at| facts.key(at)),
            what: {
                let means = words.message(h.message.id.as_str()).unwrap_or(h.message.means);
                if h.count > 1 {
                    format!("{means}{}", words.marks.aside(&format!("{}×", h.count)))
                } else {
                    means.to_owned()
                }
            },
            code: code_of(&h.mark.quote),
            clock_offset_us: h.clock_offset_us,
            kind: match h.message.class {
                Class::Start => "start",
                Class::Stop => "stop",
                Class::PeerDown => "peer-down",
                Class::Symptom => "fault",
                _ => "fault",
            },
            topic: topic(h.message),
            peer: h.peer.map(|at| facts.key(at)),
            elapsed_us: axis.as_ref().and_then(|axis| axis.elapsed_us(corrected_time(&h, key)?)),
            lasted_us: h.lasted.and_then(|lasted| u64::try_from(lasted.as_micros()).ok()),
            path: escape(cited.path()).to_string(),
            line: cited.line(),
        }
    };
    happenings.into_iter().map(event).collect()
}

/// A time axis for the dates of the most common completeness, which are comparable with each other.
struct Axis {
    date_kind: u8,
    first: DateTime,
}

impl Axis {
    fn from_places(places: &[(u8, DateTime)]) -> Option<Self> {
        let how_many = |knows: u8| places.iter().filter(|(of, _)| *of == knows).count();
        // In a tie, prefer the more complete dates, which have the lower key.
        let knows = places
            .iter()
            .map(|(knows, _)| *knows)
            .max_by_key(|knows| (how_many(*knows), u8::MAX - knows))?;
        let first = places.iter().filter(|(of, _)| *of == knows).map(|(_, at)| *at).min()?;
        Some(Self { date_kind: knows, first })
    }

    fn elapsed_us(&self, (knows, at): (u8, DateTime)) -> Option<u64> {
        u64::try_from(at.duration_since(self.first).as_micros())
            .ok()
            .filter(|_| knows == self.date_kind)
    }
}

/// Returns the sort key of an event, corrected for a known clock offset of its member.
fn corrected_time(
    happening: &LogEvent,
    key: impl Fn(When) -> (u8, DateTime),
) -> Option<(u8, DateTime)> {
    let (knows, at) = key(happening.mark.when?);
    if let Some(instant) = happening.instant() {
        return Some((knows, Offset::UTC.to_datetime(instant)));
    }
    let offset = SignedDuration::from_micros(happening.clock_offset_us.unwrap_or_default());
    Some((knows, at.checked_sub(offset).unwrap_or(at)))
}
