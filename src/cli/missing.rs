//! Describes the items that a collection missed: in a sentence for a terminal, or else as a list.

use std::collections::BTreeSet;

use super::collect::row_name;
use crate::{
    bundle::{Row, RowState},
    words::{Values, Words, fill},
};

/// More reasons for missing evidence than these make a sentence too long to read.
const REASONS_IN_A_SENTENCE: usize = 2;

/// The exit codes of curl for a failed connection and for a timeout, from its manual.
const CURL_UNANSWERED: [i32; 2] = [7, 28];

/// Returns one sentence on the missing items, out of `total`. Unanswered requests count as one
/// reason and come last: an outage causes dozens, and the verdict already explains them.
pub(super) fn sentence(missing: &[&Row], total: usize, words: &Words) -> String {
    let (unanswered, rest): (Vec<&Row>, Vec<&Row>) =
        missing.iter().copied().partition(|row| is_unanswered(row));
    let mut reasons = by_reason(&rest, true, words);
    if !unanswered.is_empty() {
        reasons.push(words.collect.unanswered_requests.to_owned());
    }
    let (named, others) = reasons.split_at(reasons.len().min(REASONS_IN_A_SENTENCE));
    let mut values = Values::from([
        ("n", missing.len().to_string()),
        ("of", total.to_string()),
        ("reasons", named.join(words.marks.clause)),
    ]);
    values.extend((!others.is_empty()).then(|| ("others", others.len().to_string())));
    fill(words.collect.missing_briefly, &values)
}

/// Returns a line for each reason, with the error as the tool printed it.
pub(super) fn lines(missing: &[&Row], words: &Words) -> Vec<String> {
    by_reason(missing, false, words)
}

/// Whether a request to etcd timed out or could not connect.
fn is_unanswered(row: &Row) -> bool {
    let is_timed_out = row.state == Some(RowState::TimedOut);
    match row.kind.as_str() {
        "etcdctl" => {
            is_timed_out || row.why.as_deref().is_some_and(|why| why.contains("deadline exceeded"))
        }
        "http" | "metrics" => {
            is_timed_out || row.exit_code.is_some_and(|code| CURL_UNANSWERED.contains(&code))
        }
        _ => false,
    }
}

/// Lists the missing files with one line per reason, so that seven rows that lack etcdctl are
/// reported once.
fn by_reason(missing: &[&Row], is_brief: bool, words: &Words) -> Vec<String> {
    // Include the node's name if files of several nodes are missing.
    let node = |row: &&Row| row.path.split('/').nth(1).map(str::to_owned);
    let are_several = missing.iter().map(node).collect::<BTreeSet<_>>().len() > 1;
    let name = |row: &Row| {
        let whole = row.path.strip_prefix("nodes/").unwrap_or(&row.path);
        if are_several { whole.to_owned() } else { row_name(row).to_owned() }
    };
    let reason = |row: &Row| (row.state, row.why.clone());
    let mut reasons: Vec<(&Row, usize)> = Vec::new();
    for row in missing {
        match reasons.iter_mut().find(|(first, _)| reason(first) == reason(row)) {
            Some((_, more)) => *more += 1,
            None => reasons.push((row, 0)),
        }
    }
    let line = |(row, more): (&Row, usize)| {
        let more = if more > 0 {
            fill(words.collect.and_more, &Values::from([("n", more.to_string())]))
        } else {
            String::new()
        };
        if is_brief {
            let why = row.why.as_deref().unwrap_or(row.state.map_or("", RowState::as_str));
            let [open, close] = words.marks.aside;
            return format!("{}{more}{open}{}{close}", name(row), words.translate(why));
        }
        let why = row
            .why
            .as_deref()
            .map(|why| format!("{}{}", words.marks.colon, words.translate(why)))
            .unwrap_or_default();
        format!(
            "{}{more}{}{}{why}",
            name(row),
            words.marks.colon,
            words.translate(row.state.map_or("", RowState::as_str))
        )
    };
    reasons.into_iter().map(line).collect()
}
