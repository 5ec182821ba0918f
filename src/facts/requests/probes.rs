//! What a collection reached from its host, and what it did not: the client and peer ports of the
//! other members.

use std::time::Duration;

use jiff::SignedDuration;

use crate::{
    bundle::{Quote, STDERR},
    facts::{Facts, MemberIndex},
    parse::log::When,
};

/// The port of a member that a request went to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Port {
    /// A client URL.
    Client,
    /// A peer URL.
    Peer,
    /// A port for metrics or HTTP alone, which need not be open to other hosts.
    Other,
}

/// How far a request got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// etcd answered.
    Answered,
    /// The host refused the connection: no process listens, or a firewall rejects.
    Refused,
    /// No packet came back: the host is down or cut off, or a firewall drops.
    Unreached,
    /// The kernel accepted the connection, and no process answered in time.
    Hung,
    /// Another error, such as a rejected certificate.
    Failed,
}

/// A refusal takes one round trip, while the kernel gives up on a host after seconds. curl words
/// both alike from 7.86 on.
const MAX_REFUSAL_MS: u64 = 900;

impl Reach {
    /// Classifies an error of curl 7.29 to 8.
    pub(in crate::facts) fn of_error(error: &str) -> Self {
        let has = |texts: &[&str]| texts.iter().any(|text| error.contains(text));
        let took_ms = || error.split_once(" after ")?.1.split(' ').next()?.parse::<u64>().ok();
        if has(&["Connection refused"]) {
            Self::Refused
        } else if has(&["SSL connection timeout", "Operation timed out"]) {
            Self::Hung
        } else if has(&["timed out", "Timeout was reached", "No route", "is unreachable"]) {
            Self::Unreached
        } else if has(&["Couldn't connect", "Could not connect"]) {
            let is_prompt = took_ms().is_none_or(|ms| ms <= MAX_REFUSAL_MS);
            if is_prompt { Self::Refused } else { Self::Unreached }
        } else {
            Self::Failed
        }
    }
}

/// One request of a collection to a member.
#[derive(Clone, Debug)]
pub struct Probe {
    /// The member that was asked.
    pub member: MemberIndex,
    /// The member on whose host the collection ran.
    pub asked_by: Option<MemberIndex>,
    /// The port that was asked.
    pub port: Port,
    /// How far the request got.
    pub reach: Reach,
    /// When the request began.
    pub when: Option<When>,
    /// The time from the start of the program that asked to its end.
    pub took: Option<Duration>,
    /// The least amount by which the member's clock is ahead of the asking host's, if it told its
    /// time. Zero if that time lies within the request.
    pub clock_ahead: Option<SignedDuration>,
    /// The answer or the error.
    pub quote: Quote,
}

impl Probe {
    /// Whether the answer fills several packets, as those of `/metrics` and `/debug/vars` do.
    pub fn has_long_answer(&self) -> bool {
        let name = self.quote.citation().path().rsplit('/').next().unwrap_or_default();
        name.starts_with("vars-") || name.trim_end_matches(STDERR).ends_with(".prom")
    }
}

impl Facts {
    /// Yields the requests to a member, oldest first.
    pub fn probes_of(&self, at: MemberIndex) -> impl Iterator<Item = &Probe> {
        self.probes.iter().filter(move |probe| probe.member == at && probe.port != Port::Other)
    }

    /// Returns the first request to a port, if all requests to that port got equally far.
    pub fn reach_of(&self, at: MemberIndex, port: Port) -> Option<&Probe> {
        let mut probes = self.probes_of(at).filter(|probe| probe.port == port);
        let first = probes.next()?;
        probes.all(|probe| probe.reach == first.reach).then_some(first)
    }

    /// Whether a member answered a request with a TLS alert, which shows that it runs.
    pub fn rejects_asker(&self, at: MemberIndex) -> bool {
        let mut failed = self.probes_of(at).filter(|probe| probe.reach == Reach::Failed);
        failed.any(|probe| probe.quote.excerpt().raw().contains(" alert "))
    }

    /// Returns the first request to a member that shows no sign of life, if all ended in `reach`.
    pub fn only_reached(&self, at: MemberIndex, reach: Reach) -> Option<&Probe> {
        let is_alive = self.member(at)?.runs.is_some()
            || self.answers_of(at).any(|answer| answer.is_answer())
            || self.takes_part(at);
        let is_alike = self.probes_of(at).all(|probe| probe.reach == reach);
        self.probes_of(at).next().filter(|_| is_alike && !is_alive)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn curl_errors_tell_how_far_a_request_got() {
        let failed = "Failed to connect to 10.0.0.3 port 2379";
        for (error, reach) in [
            (format!("{failed}: Connection refused"), Reach::Refused),
            (format!("{failed} after 0 ms: Couldn't connect to server"), Reach::Refused),
            (format!("{failed} after 1710 ms: Could not connect to server"), Reach::Unreached),
            (format!("{failed} after 2001 ms: Timeout was reached"), Reach::Unreached),
            (format!("{failed}: No route to host"), Reach::Unreached),
            ("Connection timed out after 2001 milliseconds".into(), Reach::Unreached),
            ("SSL connection timeout".into(), Reach::Hung),
            ("Operation timed out after 5001 milliseconds with 0 bytes".into(), Reach::Hung),
            ("SSL certificate problem: certificate has expired".into(), Reach::Failed),
        ] {
            assert_eq!(Reach::of_error(&error), reach, "{error}");
        }
    }
}
