//! The title of the evidence section: its hosts and its time range.

use unicode_width::UnicodeWidthStr;

use super::{
    instant::span,
    lines::{MAX_HOSTS, MAX_MEMBER_COLUMNS},
    wrap,
};
use crate::{
    diagnosis::Diagnosis,
    words::{TextWords, Values, fill},
};

/// Maximum width of the list of hosts.
const MAX_HOSTS_COLUMNS: usize = 21;

/// Returns the title of the evidence section, with its hosts and time range.
pub(super) fn evidence_title(diagnosis: &Diagnosis, words: &TextWords) -> String {
    let (input, coverage) = (&diagnosis.input, &diagnosis.coverage);
    let hosts: Vec<String> = input
        .hosts
        .iter()
        .take(MAX_HOSTS)
        .map(|host| wrap::cut_name(&host.escaped().to_string(), MAX_MEMBER_COLUMNS))
        .collect();
    let names = hosts.join(words.marks.item);
    let hosts = match input.hosts.len() {
        0 => None,
        1 => Some(names),
        2..=MAX_HOSTS if names.width() <= MAX_HOSTS_COLUMNS => Some(names),
        n => Some(fill(words.hosts, &Values::from([("n", n.to_string())]))),
    };
    let window = coverage.from.as_ref().zip(coverage.to.as_ref()).map(|(from, to)| {
        let (from, to) = (from.escaped().to_string(), to.escaped().to_string());
        let [from, to] = span(&from, later(&to, input.collected_at.as_deref()));
        let sentence = if from == to { words.moment } else { words.window };
        fill(sentence, &Values::from([("from", from), ("to", to)]))
    });
    let parts: Vec<String> = hosts.into_iter().chain(window).collect();
    if parts.is_empty() {
        words.evidence.to_owned()
    } else {
        [words.evidence, &parts.join(" · ")].join(words.marks.colon)
    }
}

/// Returns the end of the evidence: the collection time if it is later than the last log line.
fn later<'t>(logged: &'t str, collected: Option<&'t str>) -> &'t str {
    let at = |time: &str| time.parse::<jiff::Timestamp>().ok();
    let is_later = |collected: &&str| {
        at(collected).zip(at(logged)).is_some_and(|(collected, logged)| collected > logged)
    };
    collected.filter(is_later).unwrap_or(logged)
}

#[test]
fn the_evidence_ends_when_the_hosts_were_read() {
    let logged = "2026-12-21T02:46:57Z";
    assert_eq!(later(logged, Some("2026-12-21T02:47:52.1Z")), "2026-12-21T02:47:52.1Z");
    assert_eq!(
        [later(logged, Some("2026-12-21T02:40:00Z")), later("Aug 28 09:36:01", Some(logged))],
        [logged, "Aug 28 09:36:01"]
    );
}
