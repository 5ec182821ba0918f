//! Parses the output of `etcdutl check v2store`: whether v2 API data remains, which etcd 3.6
//! rejects.

use super::{Out, ToolOutput};
use crate::bundle::Line;

/// Parses the result line (3.5 to 3.7).
pub(super) fn line(line: Line<'_>, out: &mut Out<'_>) -> bool {
    if !line.text().contains(" custom ") {
        return false;
    }
    let text = line.text().trim().trim_start_matches("Error: ");
    let has_data = match text.split_once(" in ") {
        Some(("No custom content found", place)) if place.contains("v2store") => false,
        Some((
            "detected custom content" | "detected custom v2 content",
            "v2store" | "WAL records" | "both v2store and WAL records",
        )) => true,
        _ => return false,
    };
    out.push(ToolOutput::V2Data(has_data), line.quote());
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::one;

    #[test]
    fn both_answers_are_read() {
        assert_eq!(
            one("", "No custom content found in both v2store and WAL records.\n"),
            ToolOutput::V2Data(false)
        );
        assert_eq!(
            one("", "Error: detected custom content in v2store\n"),
            ToolOutput::V2Data(true)
        );
        assert_eq!(
            one("", "Error: detected custom v2 content in both v2store and WAL records\n"),
            ToolOutput::V2Data(true)
        );
    }
}
