//! Holds the count claims against the things that they count and the sentences that state them, and
//! the quoted lines against the time of the evidence.

use serde_json::Value;

use super::{Report, is_in_order, items};

impl Report<'_> {
    /// A count equals its items, lies inside the evidence, and is stated by a finding on its member.
    pub(super) fn check_counts(&mut self) {
        let (coverage, findings) = (&self.json["coverage"], items(&self.json["findings"]));
        for claim in self.claims("counts") {
            let terms = items(&claim["terms"]);
            self.expect(terms.is_empty() || claim["n"] == terms.len(), "other terms", claim);
            let is_inside = is_in_order(&coverage["from"], &claim["first"])
                && is_in_order(&claim["first"], &claim["last"])
                && is_in_order(&claim["last"], &coverage["to"]);
            self.expect(is_inside, "a count lies outside the evidence", claim);
            let is_stated = findings.iter().any(|it| concerns(it, claim) && states(it, claim));
            self.expect(is_stated, "no finding states this count", claim);
        }
        self.check_quoted_times();
    }

    /// Quoted log lines lie in the stated time of the evidence, unless a clock is wrong.
    fn check_quoted_times(&mut self) {
        let (coverage, findings) = (&self.json["coverage"], items(&self.json["findings"]));
        if findings.iter().any(|finding| finding["code"] == "clock.skew") {
            return;
        }
        let lines = findings.iter().flat_map(|finding| items(&finding["evidence"]));
        for time in lines.filter(|line| line["kind"] == "log").map(|line| &line["time"]) {
            let is_inside =
                is_in_order(&coverage["from"], time) && is_in_order(time, &coverage["to"]);
            self.expect(is_inside, "a quoted line lies outside the evidence", time);
        }
    }
}

fn concerns(finding: &Value, claim: &Value) -> bool {
    let member = &claim["about"]["member"];
    let writers = items(&finding["evidence"]).iter().map(|line| &line["member"]);
    member.is_null() || items(&finding["members"]).iter().chain(writers).any(|key| key == member)
}

fn states(finding: &Value, claim: &Value) -> bool {
    let says = finding["says"].as_str().unwrap_or_default();
    says.split(' ').any(|word| word.parse::<u64>().is_ok_and(|n| claim["n"] == n))
}
