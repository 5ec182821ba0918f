//! Recognizes the lines of other programs that no parser needs. They are too varied for shapes, but
//! one search shows that they hold no known message and report no event.

use std::sync::LazyLock;

use super::{
    RepeatedLines,
    bare::{ARGS_KEY, MSG_KEY, begins_as_words, may_belong_to_json},
};
use crate::{
    automaton::Sieve,
    catalog::{may_write_etcd_lines, messages::required_words},
    line::date_prefix::starts_with_klog_date,
    parse::{
        alerts::{PERCENTILE, RESOLVED},
        log::{
            Body, LogLine, container_runtime::cri, embedded::extract_etcd_line, has_logrus_header,
            parse_klog_or_logrus, program_and_message,
        },
        logbook::events::{WORDS_OF_CLIENTS, host_event},
        patroni,
    },
};

/// The number of lines that take about as long to parse as the search takes to build.
const MIN_LINES: u64 = 32;

/// One of so many lines is parsed all the same, so that a flood of one message gets a shape, which is
/// faster still. A prime meets every line of a shorter cycle.
const LEARNING_STEP: u64 = 61;

/// The words that the parsers of log lines look for.
struct Wanted {
    sieve: Sieve,
    /// For each word, another one without which it means nothing.
    companions: Vec<&'static str>,
}

/// Yields each word that the parsers of log lines look for, and its companion.
pub(in crate::parse) fn wanted_words() -> impl Iterator<Item = (&'static str, &'static str)> {
    let alone = patroni::required_words()
        .chain(WORDS_OF_CLIENTS)
        .chain([MSG_KEY, ARGS_KEY, RESOLVED, PERCENTILE]);
    required_words().chain(alone.map(|word| (word, "")))
}

static WANTED: LazyLock<Wanted> = LazyLock::new(|| {
    let (words, companions): (Vec<&str>, Vec<&str>) = wanted_words().unzip();
    Wanted { sieve: Sieve::new(words), companions }
});

impl RepeatedLines {
    /// Whether the line with this number, which follows a log line, needs only to be counted.
    /// `with_text` is whether no table or block of fields is open.
    pub(in crate::parse) fn is_irrelevant_line(
        &mut self,
        number: u64,
        text: &str,
        with_text: bool,
    ) -> bool {
        self.foreign_message(number, text, with_text).is_some_and(|it| !has_wanted_word(it))
    }

    /// Returns the message of such a line, if only a wanted word could make the line relevant.
    pub(in crate::parse) fn foreign_message<'t>(
        &mut self,
        number: u64,
        text: &'t str,
        with_text: bool,
    ) -> Option<&'t str> {
        if number <= MIN_LINES || may_belong_to_json(text) {
            return None;
        }
        if let Some((program, message)) = program_and_message(text, &mut self.last_header) {
            let is_to_learn = number.is_multiple_of(LEARNING_STEP) && may_have_shape(message);
            return (with_text && !is_to_learn && is_foreign(Some(program), message))
                .then_some(message);
        }
        let (message, is_record) =
            cri(text).map_or((text, with_text), |(_, _, message, is_whole)| (message, is_whole));
        (is_record && is_foreign(None, message)).then_some(message)
    }
}

/// Whether a message has no header of klog or logrus, whose lines get no shapes.
fn may_have_shape(message: &str) -> bool {
    !starts_with_klog_date(message.as_bytes()) && !has_logrus_header(message)
}

/// Whether a message of `program` leaves no trace in the logbook, unless it has a wanted word.
pub(in crate::parse) fn is_foreign(program: Option<&str>, message: &str) -> bool {
    let is_foreign = match program.filter(|name| !may_write_etcd_lines(name)) {
        Some(program) => own_words(message).is_some_and(|it| host_event(program, it).is_none()),
        None => has_logrus_header(message) || parse_klog_or_logrus(message.trim_end()).is_some(),
    };
    is_foreign && extract_etcd_line(message).is_none()
}

/// Returns the text of a message, unless a further header names another writer.
fn own_words(message: &str) -> Option<&str> {
    let is_plain = starts_with_klog_date(message.as_bytes())
        || begins_as_words(message.as_bytes(), false) && !message.starts_with("message repeated ");
    if is_plain {
        return Some(message);
    }
    match LogLine::read(message)? {
        LogLine { process: None, body: Body::Text(words), .. } => Some(words),
        _ => None,
    }
}

pub(in crate::parse) fn has_wanted_word(message: &str) -> bool {
    let Wanted { sieve, companions } = &*WANTED;
    let mut is_found = false;
    sieve.for_each_word(message, &mut |at| {
        is_found = is_found || companions.get(at).is_some_and(|word| message.contains(*word));
    });
    is_found
}
