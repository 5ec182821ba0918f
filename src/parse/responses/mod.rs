//! Reads whole responses that only `collect` requests: a member's `/debug/vars`, and the answers of
//! its peer URL. Their lines resemble flags, lists and chat quotes, so no other parser sees them.

mod peer;
mod v2;
mod vars;

use jiff::Timestamp;

pub use peer::read_peer;
pub use v2::read_v2;
pub use vars::read_vars;

use super::{
    config::cmdline::EtcdFlags,
    extract::{Extract, Passage},
    tool_output::Certificate,
};

/// One part of such a response.
#[derive(Clone, Debug, PartialEq)]
pub enum Response {
    /// The member's command line.
    Flags(Box<EtcdFlags>),
    /// The member's view of raft.
    Raft(RaftStatus),
    /// Whether the member serves the v2 API.
    ServesV2(bool),
    /// The member's clock.
    Clock(Timestamp),
    /// The certificate that the member shows to its peers.
    Certificate(Box<Certificate>),
}

/// A member's view of raft.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RaftStatus {
    /// The member's own id.
    pub id: u64,
    /// The index of the last committed entry.
    pub commit: u64,
    /// On a leader, each member's id with the last index that it has confirmed.
    pub matched: Vec<(u64, u64)>,
}

/// The number of lines that are parsed. A response has a few dozen.
const MAX_LINES: u64 = 1_000;

/// Returns the extract of a response with `lines` lines, which all belong to it if any was parsed.
fn extract_of(passage: Passage, lines: u64) -> Extract {
    if passage.responses.is_empty() && passage.http.is_empty() && passage.answers.is_empty() {
        return Extract { lines, ..Extract::default() };
    }
    Extract { passages: vec![passage], lines, understood: lines, ..Extract::default() }
}
