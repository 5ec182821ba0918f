//! Builds the report's timeline from the facts: the events, their findings, and their positions on
//! one time axis.

use super::event_topics::topic;
use crate::{
    bundle::Quote,
    catalog::messages::Class,
    diagnosis::{Event, Finding},
    facts::{Facts, LogEvent, clocks::Clocks},
    text::escape,
    words::Words,
};

/// Returns the events, each with the finding that cites it.
pub(super) fn timeline(
    facts: &Facts,
    clocks: &Clocks,
    findings: &[Finding],
    words: &Words,
) -> Vec<Event> {
    let code_of = |quote: &Quote| {
        findings
            .iter()
            .find(|f| f.evidence.iter().any(|e| e.quote.citation() == quote.citation()))
            .map(|f| f.code)
    };
    let happenings = facts.timeline_events(clocks);
    let first = happenings.first().and_then(|h| h.at);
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
            elapsed_us: h
                .at
                .zip(first)
                .and_then(|(at, first)| u64::try_from(at.duration_since(first).as_micros()).ok()),
            lasted_us: h.lasted.and_then(|lasted| u64::try_from(lasted.as_micros()).ok()),
            path: escape(cited.path()).to_string(),
            line: cited.line(),
        }
    };
    happenings.into_iter().map(event).collect()
}
