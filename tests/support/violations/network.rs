//! Holds sentences about failed connections against the lines that they quote.

use super::{Report, items};

impl Report<'_> {
    /// A sentence about several members does not give one of them the errors of the others.
    pub(super) fn check_lookups(&mut self) {
        for finding in items(&self.json["findings"]) {
            let says = finding["says"].as_str().unwrap_or_default();
            let Some((_, name)) = says.split_once(" cannot resolve ") else { continue };
            let (name, members) = (name.trim_end_matches('.'), items(&finding["members"]));
            let is_own = members.len() > 1 && members.iter().any(|member| *member == name);
            let is_quoted = items(&finding["evidence"]).iter().any(|line| {
                line["member"] == name && line.to_string().contains(&format!("lookup {name}"))
            });
            let violation = "no line shows that a member cannot resolve itself";
            self.expect(!is_own || is_quoted, violation, &finding["says"]);
        }
    }
}
