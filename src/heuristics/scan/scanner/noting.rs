//! Records the occurrences of signs: their number, their times and the hosts that they concern.

use super::{MAX_REPETITIVE_BYTES, SignScanner};
use crate::{
    bundle::{Line, Quote},
    catalog::{SignId, Strength, TextId},
    haystack::Haystack,
    heuristics::scan::{
        observed::{MAX_ADDRESSES, Sign, TimeAndLine},
        subject::etcd_hosts,
    },
    line::time::LineTime,
};

/// Number of lines of one sign after which no more addresses are collected.
const MAX_ADDRESS_LINES: u64 = 64;
/// Number of lines after a timestamp that inherit its time.
const MAX_LINES_AFTER_TIMESTAMP: u64 = 200;

/// Quotes a line. An entry of a journal in JSON begins with its cursor, which tells a reader nothing.
fn quote_message(line: Line<'_>) -> Quote {
    let message =
        Haystack::from(line.text()).find("\"MESSAGE\"").and_then(|at| line.text().get(at..));
    message.map_or(line, |message| line.with_text(message)).quote()
}

impl SignScanner<'_> {
    /// Returns the latest time of any sign before `line` in a long log, for use when the line with
    /// its timestamp was skipped.
    fn not_before(&self, line: Line<'_>) -> Option<LineTime> {
        let is_passed = self.bytes > MAX_REPETITIVE_BYTES && line.number() > self.scanned_up_to;
        let places = is_passed
            .then(|| self.observed.signs.values().flat_map(|sign| [sign.first, sign.last]))?;
        places
            .filter(|(time, number)| *time != LineTime::NOW && *number < line.number())
            .map(|(time, _)| time)
            .max()
    }

    pub(super) fn note(
        &mut self,
        line: Line<'_>,
        (kind, degree, text): (SignId, Strength, Option<TextId>),
        is_others: bool,
    ) {
        let near = self
            .time
            .filter(|(_, number)| line.number().wrapping_sub(*number) < MAX_LINES_AFTER_TIMESTAMP)
            .map(|(time, _)| time);
        let earliest = near.is_none().then(|| self.not_before(line)).flatten();
        let time = near.or(earliest).unwrap_or(LineTime::NOW);
        let place = (time, line.number());
        let is_apart = is_others && self.programs.is_of_other_program(line);
        let is_tracked = !(is_apart && self.is_long());
        let observed = if is_apart { &mut self.others } else { &mut self.observed };
        let known = observed.signs.get(&kind);
        let more = self.repeat_count.saturating_sub(known.map_or(0, |known| known.count));
        let more = more.max(self.passed_count);
        let mut pause = 0;
        if is_tracked && self.knowledge.kind(kind).is_some_and(|kind| kind.repeats > 0) {
            self.programs.record_source(kind, Some(line).filter(|_| earliest.is_none()));
            let unscanned = known.map_or(0, |known| time.seconds_since(known.last.0));
            // The mean alone would hide the pauses between bursts.
            pause = (unscanned / more).max(self.repeat_pause_secs.min(unscanned));
        }
        if let Some(known) = observed
            .signs
            .get_mut(&kind)
            .filter(|known| text.is_none_or(|text| known.texts.contains(&text)))
        {
            // A line counts once even if it matches two patterns of the same sign.
            known.count += if known.last.1 == line.number() { 0 } else { more };
            known.strength = known.strength.min(degree);
            known.is_from_other_program &= is_others;
            known.pause = known.pause.max(pause);
            (known.first, known.last) = (known.first.min(place), known.last.max(place));
            if known.hosts.len() < MAX_ADDRESSES && known.count < MAX_ADDRESS_LINES {
                known.hosts.extend(etcd_hosts(line.text()));
            }
            return;
        }
        let about = etcd_hosts(line.text()).into_iter().collect();
        let texts = text.into_iter().collect();
        let is_first = observed.signs.get(&kind).is_none_or(|known| known.last.1 != line.number());
        let (count, quotes) =
            (u64::from(is_first), if is_first { vec![quote_message(line)] } else { Vec::new() });
        let (first, last) = (place, place);
        let sign = Sign {
            strength: degree,
            count,
            hosts: about,
            quotes,
            is_from_prose: false,
            is_from_other_program: is_others,
            texts,
            first,
            last,
            pause,
            silence: 0,
        };
        observed.note(kind, sign);
    }

    /// Gives errors quoted in prose ("the log is full of connection refused") the time of the
    /// matching log lines, which may be in the past.
    pub(super) fn date_quotations(&mut self) {
        for sign in self
            .observed
            .signs
            .values_mut()
            .filter(|sign| sign.last.0 == LineTime::NOW && !sign.texts.is_empty())
        {
            let printed = sign
                .texts
                .iter()
                .map(|text| self.printed.get(text).copied())
                .collect::<Option<Vec<TimeAndLine>>>();
            sign.last = printed.and_then(|places| places.into_iter().max()).unwrap_or(sign.last);
        }
    }
}
