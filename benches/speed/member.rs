//! Generates the log of one of three busy members. Every hour their leader restarts, and all three
//! logs show it at the same time.

use std::io::{self, Write};

use super::{Dice, LogEvent, OWN, PEERS, Style, log_event, random_event, record};

/// The name and the id of a member.
type Member = (&'static str, &'static str);

pub(super) const MEMBERS: [Member; 3] =
    [("etcd-a", OWN), ("etcd-b", PEERS[0]), ("etcd-c", PEERS[1])];

const HOUR_US: u64 = 3_600_000_000;

/// The longest pause between two lines. It spreads 1 GB of three logs over about a day.
const MAX_PAUSE_US: u64 = 200_000;

/// Writes a log of at least `bytes` bytes.
pub(super) fn write(
    out: &mut dyn Write,
    style: Style,
    bytes: u64,
    seed: u64,
    own: Member,
) -> io::Result<()> {
    let (mut dice, mut written, mut revision) = (Dice::new(seed), 0, 1_000_000);
    let (mut clock, mut hour) = (0, 0);
    while written < bytes {
        clock += dice.below(MAX_PAUSE_US);
        let mut events = Vec::new();
        if clock >= hour * HOUR_US {
            for (second, event) in restart(hour, own) {
                clock = hour * HOUR_US + second * 1_000_000;
                events.push((clock, event));
            }
            hour += 1;
        } else {
            events.push((clock, written_by(own, random_event(&mut dice, &mut revision))));
        }
        for (at, event) in events {
            let mut line = String::new();
            record(&mut line, style, own.0, at, &event);
            writeln!(out, "{line}")?;
            written += line.len() as u64 + 1;
        }
    }
    Ok(())
}

/// Swaps the ids of the first member and `own` in an event of the first member.
fn written_by((_, id): Member, event: LogEvent) -> LogEvent {
    let swapped = |text: &str| {
        let parts: Vec<String> = text.split(OWN).map(|part| part.replace(id, OWN)).collect();
        parts.join(id)
    };
    LogEvent { text: swapped(&event.text), fields: swapped(&event.fields), ..event }
}

fn leader_in(hour: u64) -> &'static str {
    match hour % 3 {
        0 => OWN,
        1 => PEERS[0],
        _ => PEERS[1],
    }
}

/// Returns a member's lines about the restart at the beginning of an hour, each with its second.
fn restart(hour: u64, (name, id): Member) -> Vec<(u64, LogEvent)> {
    let (stopped, leader, term) = (leader_in(hour + 2), leader_in(hour), hour + 2);
    let event = |text: String, msg: &str, fields: String| {
        log_event('I', "etcdserver/server.go:855", "etcdserver", text, msg, fields)
    };
    let text = format!("raft.node: {id} elected leader {leader} at term {term}");
    let elected =
        log_event('I', "etcdserver/zap_raft.go:77", "raft", text.clone(), &text, String::new());
    if id != stopped {
        let peer = format!(r#","peer-id":"{stopped}""#);
        let lost = event(
            format!("peer {stopped} became inactive (message send to peer failed)"),
            "peer became inactive (message send to peer failed)",
            format!(r#"{peer},"error":"EOF""#),
        );
        let back = event(format!("peer {stopped} became active"), "peer became active", peer);
        return vec![(1, lost), (2, elected), (9, back)];
    }
    let stop = event(
        "received terminated signal, shutting down...".into(),
        "received signal; shutting down",
        r#","signal":"terminated""#.into(),
    );
    let start = event(
        "etcd Version: 3.4.37".into(),
        "starting an etcd server",
        format!(r#","etcd-version":"3.4.37","name":"{name}""#),
    );
    let ready = "ready to serve client requests";
    vec![(0, stop), (8, start), (9, elected), (10, event(ready.into(), ready, String::new()))]
}
