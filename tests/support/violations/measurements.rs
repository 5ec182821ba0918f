//! Holds the measurement claims against their histograms and the sentences that state them.

use serde_json::Value;

use super::{Report, items};

/// Whether a number of samples is too small for a 99th percentile.
fn are_few(samples: &Value) -> bool {
    samples.as_u64().is_some_and(|samples| samples < 100)
}

impl Report<'_> {
    /// A measurement has the figures of its member's histogram, and few samples give no p99.
    pub(super) fn check_measurements(&mut self) {
        let json = self.json;
        for claim in self.claims("measurements") {
            let is_shown = items(&json["measurements"]).iter().any(|row| shows(row, claim));
            self.expect(is_shown, "no histogram has these figures", claim);
            let places = if claim["window"] == "since start" { 1..=1 } else { 1..=2 };
            let is_cited = places.contains(&items(&claim["lines"]).len());
            self.expect(is_cited, "a measurement cites other samples", claim);
        }
        for finding in items(&json["findings"]) {
            let has_p99 = finding["says"].as_str().is_some_and(|says| says.contains("p99"));
            let has_few =
                ["fsyncs", "commits"].into_iter().any(|of| are_few(&finding["numbers"][of]));
            self.expect(!(has_p99 && has_few), "a p99 rests on few samples", &finding["says"]);
        }
        self.check_quoted_percentiles();
        for key in items(&json["claims"]["margin"]["slow"]) {
            let is_found = self
                .active_findings()
                .any(|it| it["impact"] == "degraded" && items(&it["members"]).contains(key));
            self.expect(is_found, "no finding shows that this member is slow", key);
        }
    }

    /// Finds lines such as `p99 4–8 ms (31 since start)`.
    fn check_quoted_percentiles(&mut self) {
        let page = self.page;
        for behind in page.split(" p99 ").skip(1) {
            let words: Vec<&str> = behind.split(' ').take(5).collect();
            let has_few = words.windows(2).any(|pair| {
                let [count, "since" | "between"] = *pair else { return false };
                let count = count.strip_prefix('(').and_then(|count| count.parse::<u64>().ok());
                are_few(&Value::from(count))
            });
            self.expect(!has_few, "a p99 rests on few samples", &words.join(" ").into());
        }
    }
}

fn shows(row: &Value, claim: &Value) -> bool {
    let figure = if are_few(&claim["samples"]) { "slowest" } else { "p99" };
    let fields =
        [("name", "quantity"), ("window", "window"), ("count", "samples"), ("p99", figure)];
    row["member"] == claim["about"]["member"]
        && fields.into_iter().all(|(of_row, of_claim)| row[of_row] == claim[of_claim])
}
