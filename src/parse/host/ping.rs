//! Parses round-trip times from the output of `ping` and `mtr`.

use crate::{
    bundle::{Line, Quote},
    text::{Untrusted, split_at_mark},
};

/// The maximum number of targets kept from one text.
const MAX_TARGETS: usize = 64;

/// The replies from one host.
#[derive(Clone, Debug, PartialEq)]
pub struct Ping {
    /// The address that was pinged.
    pub target: Untrusted,
    /// The number of replies.
    pub answers: u64,
    /// The shortest round-trip time, in milliseconds.
    pub fastest_ms: f64,
    /// The line of the fastest answer.
    pub quote: Quote,
}

/// A line-by-line parser for the output of `ping` and `mtr`.
#[derive(Clone, Debug, Default)]
pub struct Pings {
    /// The results for each target, in order.
    pub targets: Vec<Ping>,
    /// Whether the last target is a hop in an `mtr` report. The next hop replaces it, because only
    /// the last hop is the destination.
    is_hop: bool,
}

impl Pings {
    /// Parses the next line. Returns true if it is `ping` or `mtr` output.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if let Some(rest) = text.strip_prefix("PING ") {
            // `PING host (10.0.0.1) 56(84) bytes of data.`; busybox:
            // `PING host (10.0.0.1): 56 data bytes`.
            return rest.split_once('(').is_some_and(|(_, rest)| rest.contains(')'));
        }
        self.take_hop(text, line) || self.take_answer(text, line) || is_summary(text)
    }

    /// Parses a row of `mtr -r`: `  3.|-- 10.0.0.1   0.0%    50   29.8  30.1  29.0  38.1   1.2`.
    /// The columns are loss, packets, last, average, best, worst and deviation. With `-b` the
    /// address follows the name in parentheses. Hop 1 starts a new report.
    fn take_hop(&mut self, text: &str, line: Line<'_>) -> bool {
        let Some((number, row)) = split_at_mark(text, "|-- ")
            .and_then(|(before, row)| Some((before.strip_suffix('.')?, row)))
            .filter(|(number, _)| number.parse::<u8>().is_ok())
        else {
            return false;
        };
        if self.is_hop && number != "1" {
            self.targets.pop();
        }
        self.is_hop = false;
        let words: Vec<&str> = row.split_whitespace().collect();
        let Some((names, [loss, sent, _, _, best, worst, _])) = words.split_last_chunk::<7>()
        else {
            return true;
        };
        let number = |word: &str| {
            word.trim_end_matches('%').parse::<f64>().ok().filter(|n| n.is_finite() && *n >= 0.0)
        };
        let (Some(name), Some(loss), Some(sent)) = (names.last(), number(loss), number(sent))
        else {
            return true;
        };
        let answers = (sent * (1.0 - loss.min(100.0) / 100.0)).round() as u64;
        let (Some(fastest_ms), Some(_)) = (number(best), number(worst)) else { return true };
        if answers > 0 && self.targets.len() < MAX_TARGETS {
            let (target, quote) = (name.trim_matches(['(', ')']).into(), line.quote());
            self.targets.push(Ping { target, answers, fastest_ms, quote });
            self.is_hop = true;
        }
        true
    }

    /// `64 bytes from 10.0.0.1: icmp_seq=1 ttl=64 time=0.591 ms`.
    fn take_answer(&mut self, text: &str, line: Line<'_>) -> bool {
        if !text.contains(" bytes from ") {
            return false;
        }
        let Some((_, rest)) = text.split_once(" bytes from ") else { return false };
        let Some((from, rest)) = rest.split_once(": ").filter(|(_, rest)| rest.contains("seq="))
        else {
            return false;
        };
        let ms = rest
            .split_once("time=")
            .and_then(|(_, time)| time.split_once(' '))
            .and_then(|(ms, _)| ms.parse::<f64>().ok());
        let Some(ms) = ms.filter(|ms| ms.is_finite() && *ms >= 0.0) else { return true };
        // With name resolution the text is `from host (10.0.0.1)`.
        let from = from.split_once('(').map_or(from, |(_, inner)| inner.trim_end_matches(')'));
        if let Some(ping) = self.targets.iter_mut().find(|ping| ping.target == *from) {
            ping.answers += 1;
            if ms < ping.fastest_ms {
                (ping.fastest_ms, ping.quote) = (ms, line.quote());
            }
        } else if self.targets.len() < MAX_TARGETS {
            let (target, quote) = (from.into(), line.quote());
            self.targets.push(Ping { target, answers: 1, fastest_ms: ms, quote });
        }
        true
    }
}

/// `3 packets transmitted, 3 received, 0% packet loss, time 631ms`, and the lines around it.
fn is_summary(text: &str) -> bool {
    text.contains(" packets transmitted, ")
        || text.starts_with("--- ") && text.ends_with(" ping statistics ---")
        || text.starts_with("rtt min/avg/max")
        || text.starts_with("round-trip min/avg/max")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn read(text: &str) -> Pings {
        let source = Source::new("ping.txt");
        let mut pings = Pings::default();
        for (number, line) in (1..).zip(text.lines()) {
            pings.line(source.line(number, line));
        }
        pings
    }

    #[test]
    fn answers_are_gathered_by_target_with_the_fastest() {
        let pings = read(
            "PING db-2 (10.0.0.2) 56(84) bytes of data.\n64 bytes from 10.0.0.2: icmp_seq=1 ttl=64 time=223 ms\n\
             64 bytes from db-2 (10.0.0.2): icmp_seq=3 ttl=64 time=207 ms\n\n--- db-2 ping statistics ---\n\
             3 packets transmitted, 2 received, 33% packet loss, time 600ms\nrtt min/avg/max/mdev = 207.4/215.8/223.3/15.1 ms\n\
             PING 10.0.0.3 (10.0.0.3): 56 data bytes\n64 bytes from 10.0.0.3: seq=0 ttl=64 time=0.591 ms\n",
        );
        let seen: Vec<_> =
            pings.targets.iter().map(|p| (p.target.raw(), p.answers, p.fastest_ms)).collect();
        assert_eq!(seen, [("10.0.0.2", 2, 207.0), ("10.0.0.3", 1, 0.591)]);
    }

    #[test]
    fn the_last_hop_of_an_mtr_report_is_the_target() {
        let pings = read(
            "HOST: fra                  Loss%   Snt   Last   Avg  Best  Wrst StDev\n\
               1.|-- 10.0.0.1              0.0%    50    0.3   0.4   0.2   1.1   0.1\n\
               2.|-- ???                  100.0    50    0.0   0.0   0.0   0.0   0.0\n\
               3.|-- sin.example.com (10.200.3.4)  2.0%    50  229.8 260.1 229.0 698.1  80.2\n\
             HOST: fra                  Loss%   Snt   Last   Avg  Best  Wrst StDev\n\
               1.|-- 10.0.0.2              0.0%    50    0.3   0.4   0.2   1.1   0.1\n",
        );
        let seen: Vec<_> =
            pings.targets.iter().map(|p| (p.target.raw(), p.answers, p.fastest_ms)).collect();
        assert_eq!(seen, [("10.200.3.4", 49, 229.0), ("10.0.0.2", 50, 0.2)]);
    }

    #[test]
    fn prose_and_truncated_lines_are_ignored() {
        assert!(read("he got 64 bytes from me: thanks\nPING\n64 bytes from 10.0.0.2: icmp_seq=1 time= ms\n").targets.is_empty());
    }
}
