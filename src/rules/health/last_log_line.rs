//! Reports the last line before etcd exited when no rule recognizes it. The reader can usually act
//! on it.

use super::unexplained::{Trouble, trouble_at};
use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, MemberLog},
    parse::logbook::Mark,
    rules::thresholds::UNIT_FAILURE_DELAY,
    text::escape,
    words::Words,
};

/// The maximum number of characters quoted from a line. The reason for an exit is at the start of
/// the line.
const MAX_LINE_CHARS: usize = 200;

/// Returns the last line of a log that ends with an unexplained exit. It usually gives the reason.
pub(super) fn unexplained_exit(facts: &Facts, words: &Words) -> Option<Trouble> {
    const FATAL_LEVEL_MARKERS: &[&str] = &["\"level\":\"fatal\"", "\"level\":\"panic\"", " C | "];
    let precedes_exit = |log: &MemberLog, last: &Mark| {
        let failed = facts
            .sightings(msg::SYSTEMD_FAILED)
            .filter(|(unit, _)| unit.writer.host == log.writer.host);
        let mut ends = failed.filter_map(|(_, failed)| failed.last.since(last));
        ends.any(|since| !since.is_negative() && since <= UNIT_FAILURE_DELAY)
            || FATAL_LEVEL_MARKERS.iter().any(|level| last.quote.excerpt().raw().contains(level))
    };
    // If the member serves again, the exit is over. It is usually in the log of the previous run.
    let is_unresolved = |log: &MemberLog, last: &Mark| {
        log.is_of_plain_etcd()
            && precedes_exit(log, last)
            && facts.recovery_after(log, last).is_none()
    };
    let open_last_line =
        |log: &'_ MemberLog| log.log.last.as_ref().filter(|last| is_unresolved(log, last)).cloned();
    let (log, last) = facts.logs.iter().find_map(|log| Some((log, open_last_line(log)?)))?;
    Some(trouble_at(
        facts,
        words.trouble.ended,
        &last.quote,
        log.member,
        [("line", truncated(last.quote.excerpt().raw()))],
    ))
}

fn truncated(line: &str) -> String {
    escape(&line.chars().take(MAX_LINE_CHARS).collect::<String>()).to_string()
}

/// Returns the text of an unrecognized line; for a zap record, only its message.
pub(super) fn message_text(quote: &Quote) -> String {
    let line = quote.excerpt().raw();
    let message = line.split_once("\"msg\":\"").and_then(|(_, rest)| Some(rest.split_once('"')?.0));
    truncated(message.unwrap_or(line))
}
