//! Holds sentences about refused certificates against the rest of the report.

use super::{Report, items};

impl Report<'_> {
    pub(super) fn check_certificates(&mut self) {
        let json = self.json;
        let denies_answers = self.page.contains("has no answers from the members");
        for row in items(&json["members"]).iter().filter(|row| row["health"] == "healthy") {
            self.expect(!denies_answers, "a member did answer the collection", &row["key"]);
        }
        for finding in self.active_findings().filter(|it| it["code"] == "tls.bad-cert") {
            let says = finding["says"].as_str().unwrap_or_default();
            let has_other_reason = finding["evidence"].to_string().contains("x509: ");
            let holds = !says.contains("presents no certificate") || !has_other_reason;
            self.expect(holds, "the lines give another reason", &finding["says"]);
        }
    }
}
