//! Holds a report against itself. It reads the JSON and the first page, as any reader could, so it
//! serves for fixtures, for the cases of the pages and for the lab's trials alike.

#[path = "violations/certainty.rs"]
mod certainty;
#[path = "violations/certificates.rs"]
mod certificates;
#[path = "violations/clusters.rs"]
mod clusters;
#[path = "violations/counts.rs"]
mod counts;
#[path = "violations/edits.rs"]
mod edits;
#[path = "violations/events.rs"]
mod events;
#[path = "violations/measurements.rs"]
mod measurements;
#[path = "violations/network.rs"]
mod network;
#[path = "violations/present.rs"]
mod present;
#[path = "violations/steps.rs"]
mod steps;

use jiff::Timestamp;
use serde_json::Value;

/// Returns the statements of a report that contradict each other. `page` is the first page in
/// English, with single spaces between its words.
pub(crate) fn violations(json: &Value, page: &str) -> Vec<String> {
    let mut report = Report { json, page, found: Vec::new() };
    report.check_states();
    report.check_data_dirs();
    report.check_effects();
    report.check_margin();
    report.check_start();
    report.check_counts();
    report.check_measurements();
    report.check_counts_and_times();
    report.check_verdict();
    report.check_legible_times();
    report.check_present();
    report.check_lookups();
    report.check_dialed_ports();
    report.check_certificates();
    report.check_steps();
    report.check_numbers_of_steps();
    report.check_separate_clusters();
    report.check_edits();
    report.check_rhythms();
    report.check_last_line();
    report.check_certainty();
    report.check_upgrade_target();
    report.found
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn time(value: &Value) -> Option<Timestamp> {
    value.as_str()?.parse().ok()
}

/// Whether two times are in order, or one is unknown.
fn is_in_order(earlier: &Value, later: &Value) -> bool {
    time(earlier).zip(time(later)).is_none_or(|(earlier, later)| earlier <= later)
}

struct Report<'r> {
    json: &'r Value,
    page: &'r str,
    found: Vec<String>,
}

impl<'r> Report<'r> {
    fn expect(&mut self, holds: bool, violation: &str, value: &Value) {
        self.found.extend((!holds).then(|| format!("{violation}: {value}")));
    }

    fn check_legible_times(&mut self) {
        let is_epoch = |rest: &str| rest.bytes().take_while(u8::is_ascii_digit).count() >= 10;
        for says in items(&self.json["findings"]).iter().map(|finding| &finding["says"]) {
            let text = says.as_str().unwrap_or_default();
            let mut times =
                [" at ", " since ", " until "].into_iter().flat_map(|it| text.split(it).skip(1));
            self.expect(!times.any(is_epoch), "a time is a count of seconds", says);
        }
    }

    fn check_data_dirs(&mut self) {
        let json = self.json;
        for dir in items(&json["files"]["members"]).iter().filter(|dir| dir["role"] == "removed") {
            self.expect(dir["id"].is_string(), "a removed member never had an id", dir);
        }
    }

    fn claims(&self, kind: &str) -> &'r [Value] {
        items(&self.json["claims"][kind])
    }

    /// Returns the rows of the member table with a key. A recreated member has two.
    fn rows(&self, key: &Value) -> Vec<&'r Value> {
        items(&self.json["members"]).iter().filter(|row| row["key"] == *key).collect()
    }

    fn active_findings(&self) -> impl Iterator<Item = &'r Value> + use<'r> {
        items(&self.json["findings"]).iter().filter(|finding| finding["state"] == "active")
    }

    /// A member has the same state in its claim and in the table, and a link in its claim and row.
    fn check_states(&mut self) {
        for claim in self.claims("states") {
            let (state, link) = (&claim["state"], &claim["about"]["link"]);
            if link.is_object() {
                let mut rows = items(&self.json["cluster"]["links"]).iter();
                let agrees = |row: &Value| {
                    let is_same = row["from"] == link["from"] && row["to"] == link["to"];
                    is_same && (state == "up-again" || state == "down" && row["up_again"] == false)
                };
                self.expect(rows.any(agrees), "no link has this state", claim);
                continue;
            }
            let rows = self.rows(&claim["about"]["member"]);
            let agrees = |row: &&Value| match state.as_str() {
                Some("serves") => row["state"].is_null() && !row["health"].is_null(),
                _ => row["state"] == *state,
            };
            // The table leaves out a removed member of which nothing else is known.
            let is_left_out =
                state == "removed" && rows.iter().all(|row| row["health"] != "healthy");
            self.expect(
                rows.iter().any(agrees) || is_left_out,
                "the table has another state",
                claim,
            );
        }
    }

    /// The members that passed a health check are those that the table calls healthy.
    fn check_effects(&mut self) {
        for claim in self.claims("effects") {
            let passed = claim["passed"] == true;
            let agrees =
                |row: &&Value| !row["health"].is_null() && (row["health"] == "healthy") == passed;
            let rows = self.rows(&claim["about"]["member"]);
            self.expect(rows.iter().any(agrees), "the table has another health", claim);
            self.expect(passed || claim["took_us"].is_null(), "a failed check has a time", claim);
        }
    }

    /// The margin is the number of voters in the table that count, less the quorum.
    fn check_margin(&mut self) {
        let (claim, cluster) = (&self.json["claims"]["margin"], &self.json["cluster"]);
        let (Some(voters), Some(spare)) = (claim["voters"].as_u64(), claim["spare"].as_u64())
        else {
            return;
        };
        let counts_on = items(&claim["counts_on"]);
        let counted = cluster["healthy"].as_u64().unwrap_or_default() + counts_on.len() as u64;
        self.expect(cluster["voters"] == voters, "the table has other voters", claim);
        self.expect(counted == spare + voters / 2 + 1, "the votes give another margin", claim);
        for key in counts_on {
            let can_vote = |row: &&Value| {
                let state = row["state"].as_str().unwrap_or("running");
                row["health"] != "healthy" && state == "running"
            };
            self.expect(self.rows(key).iter().any(can_vote), "this member has no vote", key);
        }
    }

    /// The impact begins inside the evidence, and not after the first line of its cause.
    fn check_start(&mut self) {
        let (claim, verdict) = (&self.json["claims"]["start"], &self.json["verdict"]);
        if claim.is_null() {
            return;
        }
        let (start, coverage) = (&claim["time"], &self.json["coverage"]);
        let is_inside =
            is_in_order(&coverage["from"], start) && is_in_order(start, &coverage["to"]);
        self.expect(is_inside, "the start lies outside the evidence", claim);
        let has_impact =
            |it: &&Value| it["code"] == verdict["primary"] && it["impact"] == verdict["impact"];
        let mut causes = self.active_findings().filter(has_impact);
        let is_first = causes.all(|finding| is_in_order(start, &finding["first_seen"]));
        self.expect(is_first, "the cause was seen before the start", claim);
    }

    /// A count equals the items that it counts, and nothing ends before it begins.
    fn check_counts_and_times(&mut self) {
        let (cluster, coverage) = (&self.json["cluster"], &self.json["coverage"]);
        if let Some(healthy) = cluster["healthy"].as_u64() {
            let rows = items(&self.json["members"]).iter();
            let in_table = rows.filter(|row| row["health"] == "healthy").count() as u64;
            self.expect(
                healthy <= in_table,
                "the table has fewer healthy members",
                &healthy.into(),
            );
        }
        let is_ordered = is_in_order(&coverage["from"], &coverage["to"]);
        self.expect(is_ordered, "the evidence ends before it begins", &coverage["from"]);
        for finding in items(&self.json["findings"]) {
            let is_ordered = is_in_order(&finding["first_seen"], &finding["last_seen"]);
            self.expect(is_ordered, "a finding ends before it begins", &finding["code"]);
        }
        for row in items(&self.json["verdict"]["episodes"]) {
            let is_ordered = is_in_order(&row["first"], &row["last"]);
            self.expect(is_ordered, "episodes end before they begin", &row["kind"]);
        }
    }

    /// All steps that upgrade the members name the same release.
    fn check_upgrade_target(&mut self) {
        let steps = self.active_findings().flat_map(|finding| items(&finding["do"]));
        let texts = steps.filter_map(|step| step["step"].as_str()).chain([self.page]);
        let mut targets: Vec<&str> = Vec::new();
        for text in texts {
            for before in ["pgrade to ", "with etcd "] {
                let named = text.split(before).skip(1).filter_map(|it| it.split_once(" or later"));
                targets.extend(named.map(|(target, _)| target).filter(|it| !it.contains(' ')));
            }
        }
        targets.dedup();
        self.expect(targets.len() <= 1, "the upgrade has several targets", &targets.into());
    }

    /// The verdict agrees with the states, and an unproved cause states no effect on clients.
    fn check_verdict(&mut self) {
        let verdict = &self.json["verdict"];
        let has_state = |key: &Value, state: &str| {
            let mut own = self.claims("states").iter().filter(|it| it["about"]["member"] == *key);
            own.any(|claim| claim["state"] == state)
        };
        let down = self.active_findings().filter(|finding| finding["code"] == "member.down");
        let serving: Vec<&Value> = down
            .flat_map(|finding| items(&finding["members"]))
            .filter(|key| has_state(key, "serves") && self.rows(key).len() == 1)
            .collect();
        for key in serving {
            let is_interrupted =
                items(&verdict["episodes"]).iter().any(|it| it["state"] == "recurring");
            self.expect(is_interrupted, "a member that serves is called down", key);
        }
        let has_no_quorum = self.active_findings().any(|it| it["code"] == "quorum.lost");
        let margin = &self.json["claims"]["margin"];
        let has_quorum = margin.is_object() && items(&margin["counts_on"]).is_empty();
        self.expect(!(has_no_quorum && has_quorum), "a quorum that serves is called lost", margin);
        if verdict["status"] == "healthy" {
            for claim in self.claims("states").iter().filter(|claim| claim["state"] == "down") {
                self.expect(false, "a healthy cluster has a link that is down", &claim["about"]);
            }
        }
        let impact = self.page.split_once(" Impact").map_or("", |(_, rest)| rest);
        let impact = impact.split(" Not proved:").next().unwrap_or(impact);
        let states_effect =
            ["All writes fail.", "has been lost"].iter().any(|it| impact.contains(it));
        let is_unproved = verdict["confidence"] == "low" && verdict["primary"].is_string();
        self.expect(
            !(is_unproved && states_effect),
            "an unproved cause has an effect",
            &verdict["primary"],
        );
    }
}
