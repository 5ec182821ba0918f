//! Holds sentences about failed connections against the lines that they quote.

use super::{Report, items};

impl Report<'_> {
    /// A failed connection to one port does not make the whole host unreachable.
    pub(super) fn check_dialed_ports(&mut self) {
        for finding in self.active_findings() {
            let says = finding["says"].as_str().unwrap_or_default();
            let Some(host) = says.strip_suffix(" cannot be reached over the network.") else {
                continue;
            };
            let lines = finding["evidence"].to_string();
            let has_port = lines
                .split_once(&format!("dial tcp {host}:"))
                .is_some_and(|(_, rest)| rest.starts_with(|c: char| c.is_ascii_digit()));
            self.expect(!has_port, "only one port of the host was tried", &finding["says"]);
        }
    }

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
