//! Chooses the files that list the connections between members.

use super::Text;
use crate::{
    bundle::Lines,
    layout::is_collected,
    parse::{
        extract::{Extract, Passage},
        tool_output::PeerSockets,
    },
};

/// Reads such a file with this parser alone, so that peers never pass for clients. Returns `None`
/// for any other file.
pub(super) fn read_alone(lines: &mut Lines<'_>) -> Option<Text> {
    let path = lines.source().path();
    if !is_collected(path) || !path.contains("/host/peer-connections-") {
        return None;
    }
    let mut sockets = PeerSockets::default();
    while let Some(line) = lines.next_line() {
        sockets.line(line);
    }
    let extract = Extract {
        lines: lines.number(),
        understood: lines.number(),
        passages: vec![Passage { screens: sockets.records, ..Passage::default() }],
        ..Extract::default()
    };
    Some(Text { extract: Box::new(extract), ..Text::default() })
}
