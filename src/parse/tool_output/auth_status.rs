//! Parses the output of `etcdctl auth status` (3.5 and later).

use super::{Out, ToolOutput};
use crate::bundle::Line;

/// Parses the line that reports whether authentication is enabled.
pub(super) fn line(line: Line<'_>, out: &mut Out<'_>) -> bool {
    let Some(Ok(is_enabled)) =
        line.text().trim().strip_prefix("Authentication Status: ").map(str::parse)
    else {
        return false;
    };
    out.push(ToolOutput::AuthStatus(is_enabled), line.quote());
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{one, read};

    #[test]
    fn both_answers_are_read_and_a_truncated_one_is_not() {
        assert_eq!(
            one("", "Authentication Status: true\nAuthRevision: 4\n"),
            ToolOutput::AuthStatus(true)
        );
        assert_eq!(
            one("", "Authentication Status: false\nAuthRevision: 1\n"),
            ToolOutput::AuthStatus(false)
        );
        assert_eq!(read("", "Authentication Status: tr"), []);
    }
}
