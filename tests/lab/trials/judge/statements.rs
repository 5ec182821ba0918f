//! Holds the claims of a report against what the probe saw. Saying nothing passes, so `naming` also
//! requires the cause and its members.

use serde_json::Value;

use super::{
    blame, counts, happened,
    naming::is_key_of,
    seen::{Seen, TOLERANCE_MS, answers},
};
use crate::{
    trials::{
        report::{Report, items},
        truth::Sample,
    },
    violations::violations,
};

/// Describes the first statement that the report itself or the truth contradicts.
pub(super) fn false_statement(seen: &Seen<'_>, report: &Report) -> Option<String> {
    let claims = &report.json["claims"];
    let describe = |claim: &Value| {
        let mut claim = claim.clone();
        claim.as_object_mut().map(|fields| fields.remove("lines"));
        format!("the probe contradicts {claim}")
    };
    let mut states = items(&claims["states"]).iter();
    let state = states.find(|claim| seen.refutes_state(claim, report) || seen.refutes_link(claim));
    let effect = || items(&claims["effects"]).iter().find(|claim| seen.refutes_effect(claim));
    let margin = || Some(&claims["margin"]).filter(|claim| seen.refutes_margin(claim));
    let start = || Some(&claims["start"]).filter(|claim| seen.refutes_start(claim));
    let count = || items(&claims["counts"]).iter().find(|claim| counts::is_refuted(seen, claim));
    let claim = state.or_else(effect).or_else(margin).or_else(start).or_else(count);
    claim
        .map(describe)
        .or_else(|| seen.wrong_impact(report))
        .or_else(|| seen.wrong_leader(report))
        .or_else(|| blame::wrong_finding(seen, report))
        .or_else(|| seen.wrongly_down(report))
        .or_else(|| happened::wrong_event(seen, report))
        .or_else(|| violations(&report.json, &report.text).into_iter().next())
        .or_else(|| {
            let bundle = seen.collection.differs_on_site.first()?;
            Some(format!("the diagnosis of {bundle} is not the one that the site saw"))
        })
}

impl Seen<'_> {
    fn refutes_state(&self, claim: &Value, report: &Report) -> bool {
        let key = &claim["about"]["member"];
        let Some(name) = self.member(key) else { return false };
        // A replaced member leaves its name to its successor.
        let is_predecessor = |row: &Value| {
            row["key"] == *key && row["id"].as_str().is_some_and(|id| self.id_of(name) != Some(id))
        };
        match claim["state"].as_str().unwrap_or_default() {
            "serves" => self.serves_nobody(name),
            "stopped" => self.always(name, |it| it.process.is_some()),
            "running" => self.always(name, |it| it.process.is_none()),
            "rejected" | "paused" => {
                self.always(name, |it| it.process.is_none()) || self.is_sound(name)
            }
            "no-leader" => self.always(name, |it| it.leader.is_some() || answers(it)),
            "refusing" => self.is_sound(name),
            "removed" => {
                self.is_sound(name) && !items(&report.json["members"]).iter().any(is_predecessor)
            }
            _ => false,
        }
    }

    fn refutes_link(&self, claim: &Value) -> bool {
        let link = &claim["about"]["link"];
        let ends = [self.member(&link["from"]), self.member(&link["to"])];
        claim["state"] == "down" && ends.iter().all(|end| end.is_some_and(|it| self.is_sound(it)))
    }

    /// A failed check can be the fault of the asker, so it is refuted only if no victim asked.
    fn refutes_effect(&self, claim: &Value) -> bool {
        let Some(name) = self.member(&claim["about"]["member"]) else { return false };
        if claim["passed"] == true {
            // etcdctl's check is a read, which needs only a leader and may pass while writes hang.
            let has_leader = self.always(name, |it| it.leader.is_some());
            return self.serves_nobody(name) && !has_leader;
        }
        let is_asker = |host: &&str| {
            let mut paths = items(&claim["lines"]).iter().filter_map(|line| line["path"].as_str());
            paths.any(|path| path.split('/').any(|folder| is_key_of(self.truth, host, folder)))
                || self.collection.bundles.iter().any(|bundle| bundle.starts_with(*host))
        };
        self.is_sound(name) && self.names().filter(is_asker).all(|host| !self.is_victim(host))
    }

    /// The votes behind a margin are at least the sound members, and at most the running ones.
    fn refutes_margin(&self, claim: &Value) -> bool {
        let (Some(voters), Some(spare)) = (claim["voters"].as_u64(), claim["spare"].as_u64())
        else {
            return false;
        };
        let runs = |name: &&str| {
            self.samples_of(name).iter().any(|it| it.process.is_some() || answers(it))
        };
        let running = self.names().filter(runs).count() as u64;
        let sound = self.names().filter(|name| self.is_sound(name)).count() as u64;
        let has_phantom = self.truth.plot.is_some() && voters > self.most_voters() as u64;
        has_phantom || !(sound..=running).contains(&(spare + voters / 2 + 1))
    }

    /// A fault can add a member that has no host.
    fn most_voters(&self) -> usize {
        let holdings = self.truth.repair.iter().flat_map(|repair| &repair.before.holdings);
        holdings.map(|holding| holding.voters.len()).fold(self.truth.members.len(), usize::max)
    }

    /// A start lies between the lab's action and its first effect on the probe. A fault that was
    /// only noticed may have begun earlier.
    fn refutes_start(&self, claim: &Value) -> bool {
        let Some(start_ms) = self.time_ms(&claim["time"]) else { return false };
        let effects = self.names().filter_map(|name| self.failing_since_ms(name));
        // Of two faults, a report may date either.
        let effect_ms = if self.causes.len() > 1 { effects.max() } else { effects.min() };
        let actions = self.truth.events.iter().map(|event| event.at_ms);
        let last_action_ms = actions.filter(|at_ms| Some(*at_ms) <= effect_ms).max();
        let action_ms = self.truth.plot.as_ref().map(|plot| plot.injected_ms).or(last_action_ms);
        let is_late = effect_ms.is_some_and(|effect_ms| start_ms > effect_ms + TOLERANCE_MS);
        Some(start_ms + TOLERANCE_MS) < action_ms || claim["is_first_sign"] == true && is_late
    }

    /// Returns the time from which a member took no write up to the collection.
    fn failing_since_ms(&self, name: &str) -> Option<u64> {
        let own = self.between(name, 0, self.collection.to_ms).into_iter();
        own.rev().take_while(|sample| sample.write_ms.is_none()).last().map(|it| it.at_ms)
    }

    /// An outage is one of the members that were asked, unless the page says it of all writes.
    fn wrong_impact(&self, report: &Report) -> Option<String> {
        self.truth.plot.as_ref()?;
        // The probe keeps its connection and its certificate, so it may get through alone.
        let hurts = |name: &str| self.causes.iter().any(|it| it.hurts_clients && it.hits(name));
        let may_be_alone = self.names().all(hurts) && !self.has_slowing_fault();
        let takes_writes =
            |name: &str| self.always(name, |it| it.write_ms.is_some()) && !may_be_alone;
        let fails = |name: &str| self.always(name, |it| it.write_ms.is_none() && !it.needs_login);
        let impact = report.json["verdict"]["impact"].as_str()?;
        let is_wrong = match impact {
            "outage" if report.text.contains("All writes fail.") => self.names().any(takes_writes),
            "outage" => self.names().all(takes_writes),
            "degraded" | "none" => self.names().all(fails),
            _ => false,
        };
        is_wrong.then(|| format!("the probe's writes contradict the impact {impact}"))
    }

    /// Finds a member that told its status all the time, and is counted as down. No value of the
    /// JSON tells "down" from "out of reach", so the sentence decides.
    fn wrongly_down(&self, report: &Report) -> Option<String> {
        self.truth.plot.as_ref()?;
        let counts_as_down = |finding: &&Value| {
            let says = finding["says"].as_str().unwrap_or_default();
            finding["state"] == "active" && says.contains(" members are down (")
        };
        let findings = items(&report.json["findings"]).iter().filter(counts_as_down);
        let keys = findings.flat_map(|finding| items(&finding["members"]));
        let mut names = keys.filter_map(|key| self.member(key));
        let name = names.find(|name| self.always(name, |it| it.id.is_some()))?;
        Some(format!("{name} answers, and is called down"))
    }

    /// Finds a leader in the member table who followed another member all the time.
    fn wrong_leader(&self, report: &Report) -> Option<String> {
        let follows = |it: &Sample| it.leader.is_some() && it.id.is_some() && it.leader != it.id;
        let leaders = items(&report.json["members"]).iter().filter(|row| row["role"] == "leader");
        let mut leaders = leaders.filter_map(|row| self.member(&row["key"]));
        let follower = leaders.find(|name| self.always(name, follows))?;
        Some(format!("the follower {follower} is called the leader"))
    }
}
