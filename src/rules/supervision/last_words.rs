//! Finds the error with which the latest run of etcd ended, whether the catalogue knows it or not.

use jiff::SignedDuration;

use super::Service;
use crate::{
    catalog::{MessageId, msg},
    facts::{
        MemberLog,
        instance::{ContainerState, Exit},
    },
    parse::logbook::Mark,
    state::witness::STARTS,
    text::{Untrusted, escape},
};

/// The lines of one end, such as an error and its panic, are at most one tick of syslog apart.
const SAME_END: SignedDuration = SignedDuration::from_secs(1);

/// A run that logs for longer has got past the error of the run before. etcd allows a start this
/// long to publish the member (`ReqTimeout` in `config.go` of 3.x).
const BRIEF_RUN: SignedDuration = SignedDuration::from_secs(7);

/// A sentence quotes at most two lines of a report.
const MAX_QUOTED_CHARS: usize = 160;

/// The error with which a run ended.
pub(in crate::rules) struct LastWords<'f> {
    pub(in crate::rules) log: &'f MemberLog,
    pub(in crate::rules) line: &'f Mark,
    /// Its message, if the catalogue knows it.
    pub(in crate::rules) message: Option<MessageId>,
    pub(in crate::rules) text: Untrusted,
}

impl LastWords<'_> {
    /// Returns the text for a sentence. Go puts the cause last, so a long text loses its beginning.
    pub(super) fn quoted(&self) -> String {
        let text = self.text.raw().replace(['`', '"'], "'");
        let cut = text.char_indices().nth_back(MAX_QUOTED_CHARS).and_then(|(at, _)| text.get(at..));
        cut.map_or_else(|| escape(&text).to_string(), |end| format!("…{}", escape(end)))
    }
}

fn is_later_by(line: &Mark, earlier: &Mark, gap: SignedDuration) -> bool {
    line.since(earlier).is_some_and(|since| since > gap)
}

impl<'f> Service<'f> {
    /// Returns the last words of a member that has not served since.
    pub(in crate::rules) fn last_words(&self) -> Option<LastWords<'f>> {
        let all = self.logs().into_iter().filter_map(|log| self.last_words_in(log));
        let last = all.reduce(|a, b| if a.line.is_before(b.line) { b } else { a })?;
        let holds = !self.is_healthy() && self.is_current(last.line) && !self.has_outlived(&last);
        holds.then_some(last)
    }

    fn last_words_in(&self, log: &'f MemberLog) -> Option<LastWords<'f>> {
        let fatal = log.log.sightings().filter(|it| it.message.fatal && log.is_of_etcd());
        let known = fatal.reduce(|a, b| if a.last.is_before(&b.last) { b } else { a });
        // In a journal, etcd's text log has no levels.
        let ends_log = |line: &Mark| {
            log.log.last.as_ref().is_some_and(|last| !is_later_by(last, line, SAME_END))
        };
        let is_of_failed_run = |line: &&Mark| {
            let last_turn = self.sighting(&[STARTS, &[msg::STOP_SIGNAL]].concat());
            last_turn.is_some_and(|it| it.message.id != msg::STOP_SIGNAL)
                && self.is_down()
                && line.is_bare_error()
        };
        let last = log.log.last.iter().filter(is_of_failed_run);
        let others = last.chain(&log.log.unknown_end).filter(|_| log.is_of_etcd());
        let ends =
            others.filter(|line| line.is_fatal() || self.has_exited_with_error() && ends_log(line));
        let unknown = Mark::latest(ends)
            .filter(|line| known.is_none_or(|known| is_later_by(line, &known.last, SAME_END)));
        let (line, message) = match unknown {
            Some(line) => (line, None),
            None => known.map(|it| (&it.last, Some(it.message.id)))?,
        };
        Some(LastWords { log, line, message, text: line.error_text()? })
    }

    /// Whether the last run ended with the status of etcd's own errors, or of Go's panic.
    pub(super) fn has_exited_with_error(&self) -> bool {
        let ended = self.instance.containers.iter().find(|it| !it.is(ContainerState::Running));
        let code = ended.and_then(|it| it.exit_code.as_ref());
        code.is_some_and(|code| matches!(code.value, 1 | 2))
            || matches!(self.exit(), Some((Exit::Status(1 | 2), _)))
    }

    /// Whether a later run has got further, or has ended in another way.
    fn has_outlived(&self, end: &LastWords<'_>) -> bool {
        let later = |ids: &[MessageId]| {
            self.sighting(ids).map(|it| &it.last).filter(|line| end.line.is_before(line))
        };
        let goes_on = |start: &Mark| {
            end.log.log.last.as_ref().is_some_and(|last| is_later_by(last, start, BRIEF_RUN))
        };
        let has_other_exit = self.exit().is_some() && !self.has_exited_with_error();
        has_other_exit || later(&[msg::STOP_SIGNAL]).is_some() || later(STARTS).is_some_and(goes_on)
    }
}
