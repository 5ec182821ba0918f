//! Checks that a report on several clusters changes none of them, and does not merge them.

use serde_json::Value;

use super::{Report, items};

/// Returns all commands in a report: those of steps, questions, possible causes and requirements.
fn commands(value: &Value) -> Vec<&Value> {
    let of_field = |(name, inner)| match String::as_str(name) {
        "command" | "ask" => vec![inner],
        "confirm" | "steps" => items(inner).iter().collect(),
        _ => commands(inner),
    };
    let fields = value.as_object().into_iter().flatten().flat_map(of_field);
    fields.chain(items(value).iter().flat_map(commands)).collect()
}

impl Report<'_> {
    pub(super) fn check_separate_clusters(&mut self) {
        let json = self.json;
        let separate = &json["separate_clusters"];
        if separate.is_null() {
            return;
        }
        for command in commands(json) {
            let text = command.as_str().unwrap_or_default();
            self.expect(
                text.starts_with("etcd-triage collect"),
                "it may hit either cluster",
                command,
            );
        }
        for step in items(&json["findings"]).iter().flat_map(|finding| items(&finding["do"])) {
            let collects = items(&separate["clusters"]).iter().any(|it| it["collect"] == *step);
            self.expect(collects, "it may hit either cluster", &step["step"]);
        }
        let (status, primary) = (&json["verdict"]["status"], &json["verdict"]["primary"]);
        let is_cleared = primary.as_str().is_some_and(|code| code.starts_with("healthy"));
        self.expect(!is_cleared, "several clusters have one all-clear", status);
        let counts = [&json["cluster"], &json["coverage"]["members_expected"], &json["members"][0]];
        for count in counts {
            self.expect(count.is_null(), "the members of several clusters are merged", count);
        }
        let says = separate["says"].as_str().unwrap_or_default();
        self.expect(self.page.contains(says), "the page does not name the clusters", status);
    }
}
