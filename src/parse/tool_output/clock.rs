//! Parses clock information from `chronyc tracking`, `timedatectl`, `ntpq -p` and `date`.

use jiff::tz::Offset;

use super::{Out, ToolOutput, number};
use crate::{
    bundle::{Line, Quote},
    parse::log::{When, parse_printed_date},
    text::starts_with_any,
};

/// The synchronisation state of a clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Clock {
    /// How far the clock is ahead of its time source, in microseconds; negative if it is behind.
    pub ahead_us: Option<i64>,
    /// Whether the clock is synchronised with a time source.
    pub synchronised: Option<bool>,
    /// The present offset of the host's time zone from UTC.
    pub zone: Option<Offset>,
}

/// A line-by-line parser for the output of clock tools.
#[derive(Debug, Default)]
pub(super) struct Reader {
    clock: Clock,
    quote: Option<Quote>,
    in_chrony: bool,
    in_ntpq: bool,
    in_timedatectl: bool,
}

/// The keys of `chronyc tracking`, which aligns all colons in one column.
const CHRONY: &[&str] = &[
    "Reference ID ",
    "Stratum ",
    "Ref time (UTC)",
    "System time ",
    "Last offset ",
    "RMS offset ",
    "Frequency ",
    "Residual freq ",
    "Skew ",
    "Root delay ",
    "Root dispersion ",
    "Update interval ",
    "Leap status ",
];

/// The keys of `timedatectl` (systemd 219 and later) and `timedatectl timesync-status`.
const TIMEDATECTL: &[&str] = &[
    "Local time:",
    "Universal time:",
    "RTC time:",
    "Time zone:",
    "System clock synchronized:",
    "NTP synchronized:",
    "NTP service:",
    "NTP enabled:",
    "Network time on:",
    "systemd-timesyncd.service active:",
    "RTC in local TZ:",
    "DST active:",
    "Offset:",
    "Server:",
    "Poll interval:",
    "Packet count:",
    "Leap:",
    "Version:",
    "Stratum:",
    "Reference:",
    "Precision:",
    "Root distance:",
    "Delay:",
    "Jitter:",
    "Frequency:",
];

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, command: &str, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        let known = self.chrony(text, line)
            || self.timedatectl(text, line, command, out)
            || self.ntpq(text, line);
        if known {
            return true;
        }
        self.close(out);
        (self.in_chrony, self.in_ntpq, self.in_timedatectl) = (false, false, false);
        is_chrony_sources_line(text) || date(text, line, command, out)
    }

    pub(super) fn close(&mut self, out: &mut Out<'_>) {
        let clock = std::mem::take(&mut self.clock);
        if let Some(quote) = self.quote.take() {
            out.push(ToolOutput::Clock(clock), quote);
        }
    }

    /// Records an offset or synchronisation state. The offset's line is quoted if there is one,
    /// otherwise the state's line.
    fn note(&mut self, line: Line<'_>, ahead_us: Option<i64>, synchronised: Option<bool>) {
        self.clock.synchronised = synchronised.or(self.clock.synchronised);
        if ahead_us.is_some() {
            (self.clock.ahead_us, self.quote) = (ahead_us, Some(line.quote()));
        } else {
            self.quote.get_or_insert_with(|| line.quote());
        }
    }

    fn chrony(&mut self, text: &str, line: Line<'_>) -> bool {
        let has_key = starts_with_any(text, CHRONY);
        let Some((_, value)) = has_key.then(|| text.split_once(" : ")).flatten() else {
            return false;
        };
        if text.starts_with("Reference ID ") {
            self.in_chrony = true;
        } else if let Some((seconds, behind)) =
            value.trim().split_once(" seconds ").filter(|_| text.starts_with("System time "))
        {
            let sign = if behind.starts_with("fast") { 1.0 } else { -1.0 };
            self.in_chrony = true;
            self.note(line, number(seconds).map(|seconds| micros(seconds * sign)), None);
        } else if text.starts_with("Leap status ") {
            self.note(line, None, Some(value.trim() != "Not synchronised"));
        }
        self.in_chrony
    }

    fn timedatectl(
        &mut self,
        text: &str,
        line: Line<'_>,
        command: &str,
        out: &mut Out<'_>,
    ) -> bool {
        let has_key = starts_with_any(text, TIMEDATECTL);
        let Some((key, value)) = has_key.then(|| text.split_once(": ")).flatten() else {
            return false;
        };
        let value = value.trim();
        match key {
            "Local time" | "Universal time" => {
                self.in_timedatectl = true;
                // `Sun 2026-11-22 22:46:30 UTC`.
                let when = (key == "Universal time")
                    .then(|| {
                        value
                            .split_once(' ')
                            .and_then(|(_, date)| parse_printed_date(&date.replace(" UTC", "Z")))
                    })
                    .flatten();
                if let Some(when) = when {
                    out.push(ToolOutput::Date(when), line.quote());
                }
            }
            // `Asia/Shanghai (CST, +0800)`.
            "Time zone" => {
                let offset = value.strip_suffix(')').and_then(|value| value.rsplit(' ').next());
                let when = offset.and_then(|it| When::read(&format!("2000-01-01T00:00:00{it}")));
                self.clock.zone = when.and_then(|when| when.offset());
            }
            "System clock synchronized" | "NTP synchronized" => {
                self.in_timedatectl = true;
                self.note(line, None, Some(value == "yes"));
            }
            "Offset" if command.contains("timesync-status") || self.in_timedatectl => {
                if let Some(offset) = span_us(value) {
                    // The offset shown is the correction to add to the clock.
                    self.note(line, Some(-offset), None);
                }
                return true;
            }
            _ => {}
        }
        self.in_timedatectl || command.contains("timedatectl")
    }

    /// Parses `*ntp1.example.org 10.0.0.9 2 u 33 64 377 0.5 -12.3 0.1`. The offset is the
    /// correction to add, in milliseconds.
    fn ntpq(&mut self, text: &str, line: Line<'_>) -> bool {
        if !self.in_ntpq && !text.starts_with("remote") {
            return false;
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        if words.starts_with(&["remote", "refid", "st", "t", "when"]) {
            self.in_ntpq = true;
            return true;
        }
        if !self.in_ntpq {
            return false;
        }
        if text.len() > 20 && text.bytes().all(|b| b == b'=') {
            return true;
        }
        let is_row = words.len() == 10
            && words.get(7..).is_some_and(|rest| {
                rest.iter().all(|w| number(w.trim_start_matches('+')).is_some())
            });
        if is_row && text.starts_with(['*', 'o']) {
            let offset = words.get(8).and_then(|word| number(word.trim_start_matches('+')));
            self.note(line, offset.map(|ms| -micros(ms / 1e3)), Some(true));
        }
        is_row
    }
}

fn micros(seconds: f64) -> i64 {
    (seconds * 1e6).round() as i64
}

/// Parses a systemd time span into microseconds: `-1min 2.3s`, `+12.5ms`, `-740us`.
fn span_us(text: &str) -> Option<i64> {
    let is_negative = text.starts_with('-');
    let mut total = 0.0;
    for word in text.trim_start_matches(['-', '+']).split_whitespace() {
        let digits = word.trim_end_matches(|c: char| c.is_alphabetic());
        let factor = match word.get(digits.len()..)? {
            "d" => 86_400.0,
            "h" => 3_600.0,
            "min" => 60.0,
            "s" => 1.0,
            "ms" => 1e-3,
            "us" | "µs" | "μs" => 1e-6,
            _ => return None,
        };
        total += number(digits)? * factor;
    }
    Some(micros(if is_negative { -total } else { total }))
}

/// `chronyc sources`: `^* ntp1 2 6 377 30 -12us[ -15us] +/- 20ms`.
fn is_chrony_sources_line(text: &str) -> bool {
    let is_row = text.starts_with(['^', '=', '#']) && text.contains("] +/- ");
    is_row
        || text.starts_with("MS Name/IP address ")
        || (text.len() > 60 && text.bytes().all(|b| b == b'='))
}

/// Parses a line that contains only a date. A bare ISO date is accepted only as the output of
/// `date`.
fn date(text: &str, line: Line<'_>, command: &str, out: &mut Out<'_>) -> bool {
    let is_date_command = command.split_whitespace().any(|word| word == "date");
    if !is_date_command && !text.starts_with(|c: char| c.is_ascii_uppercase()) {
        return false;
    }
    let Some(when) = parse_printed_date(text) else { return false };
    out.push(ToolOutput::Date(when), line.quote());
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{read, unknown};

    fn clock(ahead_us: Option<i64>, synchronised: Option<bool>) -> ToolOutput {
        ToolOutput::Clock(Clock { ahead_us, synchronised, zone: None })
    }

    #[test]
    fn chrony_gives_the_offset_and_synchronisation_state() {
        let text = "Reference ID    : 0A000009 (ntp1)\nStratum         : 3\nRef time (UTC)  : Sun Nov 22 16:22:08 2026\n\
            System time     : 420.123456789 seconds slow of NTP time\nLast offset     : -0.000012345 seconds\nRMS offset      : 0.000030000 seconds\n\
            Frequency       : 3.452 ppm slow\nResidual freq   : -0.001 ppm\nSkew            : 0.012 ppm\nRoot delay      : 0.010000000 seconds\n\
            Root dispersion : 0.001000000 seconds\nUpdate interval : 64.0 seconds\nLeap status     : Normal\n";
        assert_eq!(read("", text), [clock(Some(-420_123_457), Some(true))]);
        assert!(unknown(text).is_empty());
        let lost = "Reference ID    : 00000000 ()\nSystem time     : 0.000000000 seconds fast of NTP time\nLeap status     : Not synchronised\n";
        assert_eq!(read("", lost), [clock(Some(0), Some(false))]);
    }

    #[test]
    fn timedatectl_and_ntpq_are_read() {
        let text = "               Local time: Sun 2026-11-22 16:00:00 CST\n           Universal time: Sun 2026-11-22 08:00:00 UTC\n\
            \x20                RTC time: Sun 2026-11-22 08:00:00\n                Time zone: Asia/Shanghai (CST, +0800)\n\
            System clock synchronized: no\n              NTP service: inactive\n          RTC in local TZ: no\n";
        let outputs = read("", text);
        assert!(
            matches!(outputs.first(), Some(ToolOutput::Date(when)) if when.instant().unwrap().to_string() == "2026-11-22T08:00:00Z")
        );
        let zone = Some(jiff::tz::offset(8));
        let expected = Clock { ahead_us: None, synchronised: Some(false), zone };
        assert_eq!(outputs.get(1), Some(&ToolOutput::Clock(expected)));
        assert!(unknown(text).is_empty());
        assert_eq!(
            read("timedatectl timesync-status", "       Offset: -1min 2.300s"),
            [clock(Some(62_300_000), None)]
        );
        let ntpq = "     remote           refid      st t when poll reach   delay   offset  jitter\n\
            ==============================================================================\n\
            *10.0.0.9        10.0.0.1         2 u   33   64  377    0.512  -1512.300   0.104\n\
            +10.0.0.8        10.0.0.1         2 u   33   64  377    0.512   -0.300   0.104\n";
        assert_eq!(read("", ntpq), [clock(Some(1_512_300), Some(true))]);
        assert!(unknown(ntpq).is_empty());
    }

    #[test]
    fn a_bare_date_is_the_hosts_time() {
        assert!(matches!(
            read("", "Thu Nov 26 01:12:53 UTC 2026").as_slice(),
            [ToolOutput::Date(_)]
        ));
        assert!(matches!(
            read("date -u +%FT%T.%N", "2026-11-26T01:12:53.123456789").as_slice(),
            [ToolOutput::Date(_)]
        ));
        assert!(read("cat x", "2026-11-26T01:12:53.123456789").is_empty());
    }
}
