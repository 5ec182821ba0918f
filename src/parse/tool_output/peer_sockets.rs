//! Parses the kernel's figures for the connections of etcd's peer port, as `ss -tni` prints them.

use super::{Quoted, ToolOutput, number};
use crate::{bundle::Line, text::Untrusted};

/// Seven members have about sixty connections each. The rest is room for abandoned ones.
const MAX_SOCKETS: usize = 500;

/// One connection between two members. `ss` omits every counter that is zero.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PeerSocket {
    /// This host's address and port.
    pub local: Untrusted,
    /// The other host's address and port.
    pub remote: Untrusted,
    /// The bytes that wait to be sent or acknowledged.
    pub queued_bytes: u64,
    /// The bytes that the other host has acknowledged.
    pub acked_bytes: u64,
    /// The smoothed time until an acknowledgement.
    pub round_trip_ms: Option<f64>,
    /// The segments sent.
    pub sent: u64,
    /// The segments received.
    pub received: u64,
    /// The segments sent again.
    pub retransmitted: u64,
    /// The retransmitted segments that had arrived the first time.
    pub duplicates: u64,
    /// The segments that arrived behind a gap.
    pub out_of_order: u64,
    /// The timeouts in a row of a segment that is still unacknowledged.
    pub timeouts: u64,
}

/// A line-by-line parser. Each connection has a line with its ends, and one with its figures.
#[derive(Debug, Default)]
pub struct PeerSockets {
    open: Option<PeerSocket>,
    /// The connections so far, each quoted by its figures.
    pub records: Vec<Quoted<ToolOutput>>,
}

impl PeerSockets {
    /// Parses the next line.
    pub fn line(&mut self, line: Line<'_>) {
        let text = line.text();
        if !text.contains("rto:") {
            self.open = ends(text);
        } else if let Some(open) = self.open.take().filter(|_| self.records.len() < MAX_SOCKETS) {
            let value = ToolOutput::PeerSocket(Box::new(with_figures(open, text)));
            self.records.push(Quoted { value, quote: line.quote() });
        }
    }
}

/// Parses `ESTAB 0 0 10.0.0.1:2380 10.0.0.2:41000`.
fn ends(text: &str) -> Option<PeerSocket> {
    let mut words = text.split_whitespace().skip(2);
    Some(PeerSocket {
        queued_bytes: words.next()?.parse().ok()?,
        local: unmapped(words.next()?),
        remote: unmapped(words.next()?),
        ..PeerSocket::default()
    })
}

/// A listener on all addresses shows an IPv4 address as `[::ffff:10.0.0.1]`.
fn unmapped(address: &str) -> Untrusted {
    let mapped = address.trim_start_matches('[').strip_prefix("::ffff:");
    mapped.map_or_else(|| address.into(), |rest| rest.replace(']', "").into())
}

fn with_figures(socket: PeerSocket, text: &str) -> PeerSocket {
    let field = |name: &str| text.split_whitespace().find_map(|word| word.strip_prefix(name));
    // The kernel counts segments in 32 bits, so sums of them cannot overflow.
    let count = |name: &str| field(name)?.rsplit('/').next()?.parse::<u32>().ok().map(u64::from);
    // The kernel also backs off from a process that has stopped reading, but resends nothing.
    let is_resending = field("retrans:").is_some_and(|value| !value.starts_with("0/"));
    PeerSocket {
        acked_bytes: field("bytes_acked:").and_then(|value| value.parse().ok()).unwrap_or(0),
        round_trip_ms: field("rtt:").and_then(|value| number(value.split('/').next()?)),
        // Linux counts the segments with data separately from 4.6 on.
        sent: count("data_segs_out:").or_else(|| count("segs_out:")).unwrap_or(0),
        received: count("data_segs_in:").or_else(|| count("segs_in:")).unwrap_or(0),
        retransmitted: count("retrans:").unwrap_or(0),
        duplicates: count("dsack_dups:").unwrap_or(0),
        out_of_order: count("rcv_ooopack:").unwrap_or(0),
        timeouts: count("backoff:").filter(|_| is_resending).unwrap_or(0),
        ..socket
    }
}
