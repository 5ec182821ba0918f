//! Excludes this program's own reports from the evidence: `analyze DIR -o DIR/report.txt` leaves
//! one where the next run reads it.

use super::Text;
use crate::{
    bundle::{Checksum, Contents, Digest, Unread},
    sort::StableSort,
    words::LANGUAGES,
};

/// The schema field of a JSON report, with and without a space.
const JSON: [&str; 2] =
    ["\"schema\": \"etcd-triage/diagnosis/", "\"schema\":\"etcd-triage/diagnosis/"];

/// The number of leading bytes that [`is_report`] needs.
pub const BEGINNING: usize = 1024;

/// Whether a text is a report of this program. HTML and JSON reports contain its name; the others
/// are recognized by their first lines.
pub fn is_report(beginning: &str) -> bool {
    let is_page =
        || beginning.starts_with("<!DOCTYPE html>") && beginning.contains(" · etcd-triage ");
    JSON.iter().any(|schema| beginning.contains(schema))
        || is_page()
        || begins_like_text_report(beginning)
}

/// Whether a text starts with `DEGRADED: …` or another state, soon followed by the impact or the
/// certainty. In Markdown these are a heading and a list item. A timeline starts with its title.
fn begins_like_text_report(beginning: &str) -> bool {
    let bare = beginning.lines().map(|line| line.trim_start_matches(['#', '-', '*', ' ']));
    let mut lines = bare.filter(|line| !line.is_empty());
    let Some(first) = lines.next() else { return false };
    let label = |words: &'static str| {
        words.split('{').next().unwrap_or(words).trim_end_matches([' ', ':', '：'])
    };
    LANGUAGES.iter().any(|(_, words)| {
        let is_state = |(_, state): &(&str, &str)| {
            first.strip_prefix(state).is_some_and(|rest| rest.starts_with([':', '：']))
        };
        let is_followed_by =
            |then: &'static str| lines.clone().take(6).any(|line| line.starts_with(label(then)));
        if first.strip_prefix(words.story_page.title).is_some_and(|rest| rest.starts_with(" · ")) {
            return true;
        }
        // With `--before`, the two questions about a repair come first.
        if first.starts_with(label(words.repair.fault)) {
            return is_followed_by(words.repair.data);
        }
        let mut next = [words.answer.impact].into_iter().chain(words.answer.sure);
        words.answer.states.iter().any(is_state) && next.any(is_followed_by)
    })
}

/// Removes the reports from the contents, unless there is nothing else.
pub(super) fn leave_out(contents: &mut Contents<Text>) {
    let reports = contents.entries.iter().filter(|entry| entry.content.is_report).count();
    if reports == 0 || reports == contents.entries.len() {
        return;
    }
    let (left, kept) = std::mem::take(&mut contents.entries)
        .into_iter()
        .partition(|entry| entry.content.is_report);
    contents.entries = kept;
    let unread = |path: &str| Unread::new(path, "it is an etcd-triage report, not evidence");
    let left: Vec<crate::bundle::Entry<Text>> = left;
    contents.unread.extend(left.iter().map(|entry| unread(entry.source.path())));
    contents.unread.stable_sort();
    contents.digest = Digest::of_entries(
        contents
            .entries
            .iter()
            .map(|entry| (entry.source.path(), entry.length, Checksum::Crc32(entry.crc32))),
    );
}

#[test]
fn a_report_is_known_by_its_beginning_and_a_ticket_that_speaks_of_one_is_none() {
    for report in [
        "DEGRADED: The disk of db-1 is full.\n\nImpact: Writes succeed.\n",
        "## DEGRADED: The disk of db-1 is full.\n\n- **Impact:** Writes succeed.\n",
        "Is the fault gone? Yes.\nIs this still the old data? Yes.\n\nHEALTHY: All is well.\n",
        "{\n  \"schema\": \"etcd-triage/diagnosis/1\",\n",
        "<!DOCTYPE html>\n<title>DEGRADED · disk.full · etcd-triage 5ef19cac5c5d</title>",
    ] {
        assert!(is_report(report), "{report}");
    }
    assert!(!is_report(
        "Hello, it says\nDEGRADED: The disk of db-1 is full.\n\nImpact: Writes succeed.\n"
    ));
    assert!(!is_report("PROBLEM: etcd is slow\nsince yesterday"));
}
