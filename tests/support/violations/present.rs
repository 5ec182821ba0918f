//! Finds faults that a report calls present although it shows their members serving.

use serde_json::Value;

use super::{Report, items};

/// Words that are false of a member that serves.
const OF_ABSENCE: [&str; 3] = [" does not start", " cannot start", " is not running"];

impl Report<'_> {
    pub(super) fn check_present(&mut self) {
        let states = self.claims("states").iter().filter(|claim| claim["state"] == "serves");
        let keys = states.map(|claim| &claim["about"]["member"]);
        let serving: Vec<&Value> = keys.filter(|key| self.rows(key).len() == 1).collect();
        for finding in self.active_findings() {
            let says = finding["says"].as_str().unwrap_or_default();
            for key in items(&finding["members"]).iter().filter(|key| serving.contains(key)) {
                let name = key.as_str().unwrap_or_default();
                let is_said = |words: &&str| says.starts_with(&format!("etcd on {name}{words}"));
                let is_absent = OF_ABSENCE.iter().any(is_said);
                self.expect(!is_absent, "a member that serves is said not to run", key);
            }
        }
    }
}
