//! Checks that a report is no surer than its evidence.

use serde_json::Value;

use super::{Report, items};

impl Report<'_> {
    /// A finding with several possible causes is not certain, and a member is cut off only if it is
    /// seen to run.
    pub(super) fn check_certainty(&mut self) {
        for finding in self.active_findings() {
            let (code, says) = (&finding["code"], finding["says"].as_str().unwrap_or_default());
            let is_open = !items(&finding["possibilities"]).is_empty();
            let is_certain = finding["confidence"] == "high";
            self.expect(!(is_open && is_certain), "one of several causes is certain", code);
            let is_read_only = says.ends_with("the file system is read-only.");
            self.expect(is_open || !is_read_only, "a read-only file system has one cause", code);
            if says.contains(" cut off from the other members: ") {
                let members = items(&finding["members"]);
                let run = members.iter().all(|key| self.is_seen_to_run(key, finding));
                self.expect(run, "a member that only times out is cut off", &finding["members"]);
            }
        }
        self.check_open_verdict();
        self.check_all_clear();
        self.check_missing_log();
    }

    /// A cause that was seen in the log does not lack one.
    fn check_missing_log(&mut self) {
        let verdict = &self.json["verdict"];
        let is_denied = self.page.contains(" the log. The evidence has no etcd log.");
        self.expect(!is_denied, "the quoted log is called missing", &verdict["primary"]);
    }

    fn is_seen_to_run(&self, key: &Value, finding: &Value) -> bool {
        let answers = |row: &&Value| {
            row["health"] == "healthy"
                || !row["term"].is_null()
                || matches!(row["state"].as_str(), Some("running" | "no-leader"))
        };
        items(&finding["links"]).iter().any(|link| link["from"] == *key)
            || self.rows(key).iter().any(answers)
    }

    /// A problem needs a line that shows it, and one harmless line does not clear etcd.
    fn check_open_verdict(&mut self) {
        let verdict = &self.json["verdict"];
        let has_line = ["signs", "clients", "episodes"].iter().any(|it| !verdict[*it].is_null());
        let states_problem = self.page.contains(": There is a problem");
        self.expect(has_line || !states_problem, "no line shows the problem", &verdict["status"]);
        let clears = verdict["status"] == "unknown" && self.page.contains("etcd is fine");
        self.expect(!clears, "an open verdict clears etcd", &verdict["status"]);
    }

    /// An all-clear covers the health checks of the members that the table calls healthy.
    fn check_all_clear(&mut self) {
        let verdict = &self.json["verdict"];
        let health = items(&verdict["covers"]).iter().find(|it| it["kind"] == "health");
        let is_told = verdict["status"] != "healthy" || health.is_some();
        self.expect(is_told, "the all-clear covers no health check", &verdict["covers"]);
        for key in health.into_iter().flat_map(|it| items(&it["members"])) {
            let is_healthy = self.rows(key).iter().any(|row| row["health"] == "healthy");
            self.expect(is_healthy, "the all-clear covers a member that is not healthy", key);
        }
    }
}
