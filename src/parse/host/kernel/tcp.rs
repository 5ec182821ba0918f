//! Parses the TCP segment counters in `/proc/net/snmp` and `netstat -s`.

use crate::bundle::{Line, Quote};

/// The TCP segments of all connections of a host since boot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segments {
    /// Segments sent, excluding retransmissions (`OutSegs`).
    pub sent: u64,
    /// Segments retransmitted because they were not acknowledged (`RetransSegs`).
    pub retransmitted: u64,
    /// The line.
    pub quote: Quote,
}

/// A line-by-line parser for the TCP counters in one text.
#[derive(Clone, Debug, Default)]
pub(super) struct Reader {
    /// The column names, from the line above the values.
    columns: Vec<String>,
    sent: Option<u64>,
}

impl Reader {
    /// Parses the next line. Returns whether it was recognised, and the counters once both are
    /// known.
    pub(super) fn line(&mut self, line: Line<'_>) -> (bool, Option<Segments>) {
        let text = line.text().trim();
        if let Some(rest) = text.strip_prefix("Tcp: ") {
            let words: Vec<&str> = rest.split_whitespace().collect();
            if words.contains(&"RetransSegs") {
                self.columns = words.into_iter().map(str::to_owned).collect();
                return (true, None);
            }
            let value = |name| {
                words.get(self.columns.iter().position(|column| column == name)?)?.parse().ok()
            };
            let segments = value("OutSegs").zip(value("RetransSegs"));
            return (
                !self.columns.is_empty(),
                segments.map(|(sent, again)| Segments {
                    sent,
                    retransmitted: again,
                    quote: line.quote(),
                }),
            );
        }
        let number = |words: &str| {
            text.strip_suffix(words).and_then(|number| number.trim().parse::<u64>().ok())
        };
        if let Some(sent) = number("segments sent out").or_else(|| number("segments send out")) {
            self.sent = Some(sent);
            return (true, None);
        }
        // Older net-tools spell it `retransmited`.
        match number("segments retransmitted").or_else(|| number("segments retransmited")) {
            Some(again) => (
                true,
                self.sent.take().map(|sent| Segments {
                    sent,
                    retransmitted: again,
                    quote: line.quote(),
                }),
            ),
            None => (false, None),
        }
    }
}

impl Segments {
    /// Returns the segments sent and retransmitted since an earlier reading of the same host, or
    /// `None` if a counter decreased.
    pub fn since(&self, earlier: &Self) -> Option<(u64, u64)> {
        Some((
            self.sent.checked_sub(earlier.sent)?,
            self.retransmitted.checked_sub(earlier.retransmitted)?,
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn read(text: &str) -> Vec<(u64, u64)> {
        let (source, mut reader) = (Source::new("host.txt"), Reader::default());
        let lines = (1..).zip(text.lines());
        lines
            .filter_map(|(number, line)| reader.line(source.line(number, line)).1)
            .map(|s| (s.sent, s.retransmitted))
            .collect()
    }

    #[test]
    fn segments_are_read_by_the_names_of_their_columns() {
        let text = "Ip: Forwarding DefaultTTL\nIp: 1 64\n\
                    Tcp: RtoAlgorithm RtoMin RtoMax MaxConn ActiveOpens PassiveOpens AttemptFails EstabResets CurrEstab InSegs OutSegs RetransSegs InErrs OutRsts InCsumErrors\n\
                    Tcp: 1 200 120000 -1 41 30 4 5 11 90210 88120 377 0 60 0\n";
        assert_eq!(read(text), [(88120, 377)]);
        assert_eq!(
            read("Tcp: 1 200 120000 -1 41 30 4 5 11 90210 88120 377 0 60 0\n"),
            [],
            "without names the numbers say nothing"
        );
    }

    #[test]
    fn netstat_is_read_in_its_old_and_new_spelling() {
        assert_eq!(
            read("Tcp:\n    88120 segments sent out\n    377 segments retransmitted\n"),
            [(88120, 377)]
        );
        assert_eq!(
            read("Tcp:\n    88120 segments send out\n    377 segments retransmited\n"),
            [(88120, 377)]
        );
    }
}
