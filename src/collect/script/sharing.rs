//! Writes `--drop` and `--redact` into a printed script.

use super::quoted;
use crate::{bundle::DROPPED, collect::unredacted::NAME_MARK};

/// The privacy flags of a printed script. It drops files itself, and leaves pseudonyms to the
/// program.
#[derive(Clone, Debug, Default)]
pub struct ScriptSharing {
    /// The patterns of `--drop`.
    pub drop: Vec<String>,
    /// The values of `--redact`.
    pub redact: Vec<String>,
    /// The flags of the command that redacts the bundle, quoted for a shell.
    pub redact_flags: String,
    /// The sentence before that command, in the operator's language.
    pub redact_advice: &'static str,
}

impl ScriptSharing {
    /// Returns the template values.
    pub(super) fn values(&self) -> [(&'static str, String); 6] {
        let kinds: Vec<String> = self.redact.iter().map(|kind| format!("\"{kind}\"")).collect();
        let patterns: Vec<String> = self.drop.iter().map(|it| case_pattern(it)).collect();
        [
            ("DROPPED", DROPPED.to_owned()),
            ("NAME_MARK", NAME_MARK.to_owned()),
            ("TO_REDACT", quoted(&kinds.join(", "))),
            ("REDACT_ADVICE", quoted(self.redact_advice)),
            ("REDACT_FLAGS", quoted(&self.redact_flags)),
            ("DROP", if patterns.is_empty() { quoted("") } else { patterns.join(" | ") }),
        ]
    }
}

/// Quotes all of a pattern except `*` and `?`, because the program knows no other wildcard.
fn case_pattern(pattern: &str) -> String {
    quoted(pattern).replace('*', "'*'").replace('?', "'?'")
}
