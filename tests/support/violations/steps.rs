//! Holds the last line against the steps, and the steps against their findings.

use serde_json::Value;

use super::{Report, items};

/// The beginnings of a last line's advice that is no step: a command, and fixed phrases.
const WITHOUT_STEP: [&str; 5] = [
    "run ",
    "nothing urgent",
    "analyze an unpacked, readable copy",
    "read all steps",
    "collect each cluster",
];

/// The number of words by which a step is recognised on a page.
const FIRST_WORDS: usize = 8;

/// Returns the beginning of a step as the page prints it behind its number.
fn beginning(step: &Value) -> String {
    let mark = if step["risk"] == "careful" { "CAREFUL: " } else { "" };
    let words = step["step"].as_str().unwrap_or_default().split_whitespace();
    format!("{mark}{}", words.take(FIRST_WORDS).collect::<Vec<_>>().join(" "))
}

/// Whether a present fault other than its absence may be about a member.
fn has_cause(json: &Value, member: &Value) -> bool {
    let faults = items(&json["findings"]).iter().filter(|it| it["severity"] != "info");
    faults.filter(|it| it["state"] == "active" && it["code"] != "member.down").any(|it| {
        let members = items(&it["members"]);
        members.is_empty() || members.contains(member) || it["impact"] == "outage"
    })
}

/// Whether a name has the form of journald's IDs of boots, machines and invocations.
fn is_journal_id(name: &Value) -> bool {
    name.as_str().is_some_and(|it| it.len() == 32 && it.bytes().all(|b| b.is_ascii_hexdigit()))
}

impl Report<'_> {
    /// Each step has a title, and no sentence about a present fault was left without steps.
    pub(super) fn check_steps(&mut self) {
        let json = self.json;
        for finding in items(&json["findings"]) {
            let steps = items(&finding["do"]);
            let hosts = steps.iter().flat_map(|step| items(&step["hosts"]));
            for name in hosts.chain(items(&finding["members"])) {
                self.expect(!is_journal_id(name), "an ID is taken for a host", name);
            }
            let is_fault = finding["state"] == "active" && finding["severity"] != "info";
            self.expect(!is_fault || !steps.is_empty(), "a fault has no step", &finding["says"]);
            if is_fault && finding["code"] == "member.down" && finding["explained_by"].is_string() {
                let has_causes = items(&finding["members"]).iter().all(|it| has_cause(json, it));
                self.expect(
                    has_causes,
                    "another member's fault hides an absence",
                    &finding["says"],
                );
            }
            let says = finding["says"].as_str().unwrap_or_default();
            let first = |words: &str| {
                steps
                    .iter()
                    .position(|it| it["command"].as_str().is_some_and(|it| it.contains(words)))
            };
            if let Some(start) = first("systemctl start").filter(|_| says.contains(" is masked")) {
                let is_unmasked = first("systemctl unmask").is_some_and(|at| at <= start);
                self.expect(is_unmasked, "a masked unit is started", &finding["says"]);
            }
            for step in steps {
                self.expect(step["title"].is_string(), "a step has no title", &step["step"]);
                let text = step["step"].as_str().unwrap_or_default();
                let is_own_client = text.contains("connections (etcd on ");
                self.expect(!is_own_client, "etcd is called its own client", &step["step"]);
            }
        }
    }

    /// No step of the cause has the number of an earlier one, which the page would then lack.
    pub(super) fn check_numbers_of_steps(&mut self) {
        let json = self.json;
        let mut findings = items(&json["findings"]).iter();
        let Some(cause) = findings.find(|it| it["code"] == json["verdict"]["primary"]) else {
            return;
        };
        let beginnings: Vec<String> = items(&cause["do"]).iter().map(beginning).collect();
        for (n, own) in (1..).zip(&beginnings) {
            let has_number = |words: &String| self.page.contains(&format!(" {n}. {words}"));
            let is_replaced = !has_number(own) && beginnings.iter().skip(n).any(has_number);
            self.expect(!is_replaced, "a later step has this number", &n.into());
        }
    }

    /// The last line has the whole title of a step that cannot destroy data.
    pub(super) fn check_last_line(&mut self) {
        let (json, page) = (self.json, self.page);
        let Some((_, next)) = page.rsplit_once(" · next: ") else { return };
        let next = next.rsplit_once(" id ").map_or(next, |(next, _)| next).trim_end_matches(" ·");
        let rows = items(&json["coming_up"]).iter();
        let of_findings = items(&json["findings"]).iter().flat_map(|it| items(&it["do"]));
        let steps = of_findings.chain(rows.map(|row| &row["step"]));
        let mut titles =
            steps.filter(|it| it["risk"] != "dangerous").filter_map(|it| it["title"].as_str());
        // The JSON has episodes without their step.
        let is_of_episodes = next.starts_with("look for a daily job")
            && !items(&json["verdict"]["episodes"]).is_empty();
        let names_step = titles.any(|title| next.ends_with(title))
            || is_of_episodes
            || WITHOUT_STEP.iter().any(|words| next.starts_with(words));
        self.expect(names_step, "the last line names no step", &next.into());
    }
}
