//! Parses the failed checks in the output of `etcdctl check perf`.

use super::{Out, ToolOutput};
use crate::{
    bundle::Line,
    text::{Untrusted, starts_with_any},
};

/// A failed check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PerfCheck {
    /// The message after `FAIL: `.
    pub failed: Untrusted,
}

/// The prefixes of result lines, without `PASS: ` and `FAIL: ` (3.2 to 3.7).
const RESULT_PREFIXES: &[&str] = &[
    "Throughput is ",
    "Throughput too low: ",
    "Slowest request took ",
    "Stddev is ",
    "Stddev too high: ",
    "too many errors",
    "ERROR(",
];

/// Parses a line. Returns true if it is output of `etcdctl check perf`.
pub(super) fn line(line: Line<'_>, command: &str, out: &mut Out<'_>) -> bool {
    let text = line.text().trim();
    // A progress bar precedes the first line in the same stream.
    let text = text.rsplit_once('\r').map_or(text, |(_, last)| last);
    let text = ["PASS: ", "FAIL: "].iter().find_map(|mark| starting_at(text, mark)).unwrap_or(text);
    let (mark, words) = match text.split_at_checked(6) {
        Some((mark @ ("PASS: " | "FAIL: "), words)) => (Some(mark), words),
        _ => (None, text),
    };
    let is_measure = starts_with_any(words, RESULT_PREFIXES);
    let is_pass = || match mark {
        Some(mark) => mark == "PASS: ",
        // `Slowest request took too long` has no `FAIL: ` prefix.
        None => !text.contains(" too long: ") && !text.contains(" too high: "),
    };
    if is_measure && !is_pass() {
        out.push(ToolOutput::Perf(PerfCheck { failed: words.into() }), line.quote());
    }
    is_measure || (command.contains("check perf") && matches!(text, "PASS" | "FAIL"))
}

/// Returns the text from the first occurrence of `mark` on.
fn starting_at<'t>(text: &'t str, mark: &str) -> Option<&'t str> {
    if text.contains(mark) { text.get(text.find(mark)?..) } else { None }
}

#[cfg(test)]
mod tests {
    use crate::parse::tool_output::tests::read;

    #[test]
    fn only_failed_checks_are_recorded() {
        let pass = "60 / 60 Booooo! 100.00% 1m0s\nPASS: Throughput is 151 writes/s\nPASS: Slowest request took 0.087s\nPASS: Stddev is 0.01s\nPASS\n";
        assert!(read("etcdctl check perf", pass).is_empty());
        let fail = " 59 / 60 Booooo !  98.33%\rFAIL: Throughput too low: 95 writes/s\nSlowest request took too long: 1.4s\nStddev too high: 0.2s\nFAIL\n";
        assert_eq!(read("etcdctl check perf", fail).len(), 3);
        assert!(read("", "FAIL: the test of somebody\nPASS\n").is_empty());
    }
}
