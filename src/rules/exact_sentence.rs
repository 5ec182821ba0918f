//! Matches a single line to a specific sentence of a page, and extracts the values for that
//! sentence.

use jiff::Timestamp;

use super::{Rule, row::ShownBy};
use crate::{catalog::ETCD_PORTS, facts::is_local, text::escape, words::Values};

/// A page sentence that matches a line.
pub(super) struct Exact {
    /// The sentence of the page.
    pub(super) variant: &'static str,
    /// The index of the matching line.
    pub(super) at: usize,
    /// The values extracted from the line.
    pub(super) values: Values,
}

/// Returns the first of a rule's sentences that matches one of the lines.
pub(super) fn exact(rule: &Rule, lines: &[&str]) -> Option<Exact> {
    rule.sentences.iter().find_map(|sentence| {
        let ShownBy::Text(words) = sentence.shown_by else { return None };
        let (at, mut values) =
            lines.iter().enumerate().find_map(|(at, line)| Some((at, values(words, line)?)))?;
        values.extend(sentence.values.iter().map(|(name, value)| (*name, (*value).to_owned())));
        Some(Exact { variant: sentence.variant, at, values })
    })
}

/// Returns the placeholder values if the line matches the pattern `words`.
fn values(words: &'static str, line: &str) -> Option<Values> {
    let begin = words.split('{').next()?;
    line.match_indices(begin)
        .find_map(|(at, _)| values_behind(words.get(begin.len()..)?, line.get(at + begin.len()..)?))
}

/// Matches the rest of a pattern against the rest of a line, such as `{port}: refused` against
/// `2379: refused`.
fn values_behind(mut words: &'static str, mut line: &str) -> Option<Values> {
    let mut values = Values::new();
    while let Some((name, rest)) = words.strip_prefix('{').and_then(|words| words.split_once('}')) {
        let fixed = rest.split('{').next()?;
        let is_end = |c: char| c.is_whitespace() || "\"'\\(){}<>…".contains(c);
        let word = line.get(..line.find(is_end).unwrap_or(line.len()))?;
        let end = if fixed.is_empty() { word.len() } else { line.find(fixed)? };
        let value = word.get(..end)?.trim_end_matches([',', '.', ':']);
        let time = value.parse::<Timestamp>().ok();
        // A value at the end of the text may be truncated. A truncated time fails to parse, and a
        // number is accepted as is.
        let is_number = value.bytes().all(|byte| byte.is_ascii_digit());
        let is_cut = end == line.len() && time.is_none() && !is_number;
        let is_unspecific =
            name == "members" && is_local(value) || name == "port" && !ETCD_PORTS.contains(&value);
        if value.is_empty() || is_cut || is_unspecific {
            return None;
        }
        // Convert times to UTC so that they can be compared.
        values
            .insert(name, time.map_or_else(|| escape(value).to_string(), |time| time.to_string()));
        (words, line) = (rest.get(fixed.len()..)?, line.get(end + fixed.len()..)?);
    }
    Some(values)
}

#[test]
fn a_line_chooses_the_sentence_and_gives_its_values() {
    let sentence_for = |code: &str, line: &str| {
        let sentence = exact(super::find(code)?, &[line])?;
        Some((sentence.variant, sentence.values.into_values().collect::<Vec<_>>().join(" ")))
    };
    let refused = "Get http://10.0.0.5:7001/version: dial tcp 10.0.0.5:7001: connection refused)";
    assert_eq!(sentence_for("member.down", refused), Some(("refused", "10.0.0.5 7001".to_owned())));
    assert_eq!(
        sentence_for("member.down", "dial tcp 127.0.0.1:2379: connect: connection refused"),
        None
    );
    let early = "x509: … not yet valid: current time 2026-09-01T11:53:06+10:00 is before 2026-09-01T09:51:35Z\"";
    assert_eq!(
        sentence_for("tls.not-yet-valid", early),
        Some(("early", "2026-09-01T01:53:06Z 2026-09-01T09:51:35Z".to_owned()))
    );
    assert_eq!(
        sentence_for(
            "tls.not-yet-valid",
            "current time 2026-09-01T11:53:06+10:00 is before 2026-09-0"
        ),
        None
    );
    let lease = "lease 61b2479c8e05fd3a granted with TTL(120s), remaining(-1967s)";
    assert_eq!(
        sentence_for("client.lease", lease),
        Some(("kept", "61b2479c8e05fd3a 1967 120".to_owned()))
    );
    assert_eq!(
        sentence_for(
            "client.lease",
            "lease 61b2479c8e05fd3a granted with TTL(120s), remaining(19s)"
        ),
        None
    );
    let open = "open error: open /var/lib/etcd/member: permission denied";
    assert_eq!(
        sentence_for("config.permission", open),
        Some(("likely", "/var/lib/etcd/member".to_owned()))
    );
    assert_eq!(sentence_for("config.permission", "somebody was denied"), None);
    let upgraded = "We upgraded from etcd2, and the snapshot does not exist";
    assert_eq!(sentence_for("snap.missing", upgraded), Some(("etcd-2", String::new())));
    assert_eq!(
        sentence_for("snap.missing", "We copied it from etcd2, and the snapshot does not exist"),
        None
    );
}
