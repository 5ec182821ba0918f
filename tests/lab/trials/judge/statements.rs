//! Holds the claims of a report against what the probe saw. Saying nothing passes, so `naming` also
//! requires the cause and its members.

use jiff::Timestamp;
use serde_json::Value;

use super::naming::is_key_of;
use crate::{
    trials::{
        report::{Report, items},
        truth::{Collection, Sample, Truth},
    },
    violations::violations,
};

/// The tolerance of a time. The probe looks once a second, and a write fails only at its timeout.
const TOLERANCE_MS: u64 = 5_000;

/// Describes the first statement that the report itself or the truth contradicts.
pub(super) fn false_statement(
    truth: &Truth,
    collection: &Collection,
    report: &Report,
) -> Option<String> {
    let claims = &report.json["claims"];
    let seen = Seen { truth, collection };
    let describe = |claim: &Value| {
        let mut claim = claim.clone();
        claim.as_object_mut().map(|fields| fields.remove("lines"));
        format!("the probe contradicts {claim}")
    };
    let state = items(&claims["states"]).iter().find(|claim| seen.refutes_state(claim));
    let effect = || items(&claims["effects"]).iter().find(|claim| seen.refutes_effect(claim));
    let margin = || Some(&claims["margin"]).filter(|claim| seen.refutes_margin(claim));
    let start = || Some(&claims["start"]).filter(|claim| seen.refutes_start(claim));
    let against_truth = state.or_else(effect).or_else(margin).or_else(start).map(describe);
    against_truth.or_else(|| violations(&report.json, &report.text).into_iter().next())
}

/// The probe's view of the time of one collection.
struct Seen<'t> {
    truth: &'t Truth,
    collection: &'t Collection,
}

impl Seen<'_> {
    fn samples_of(&self, name: &str) -> Vec<&Sample> {
        let from_ms = self.collection.from_ms.saturating_sub(TOLERANCE_MS);
        let period = from_ms..=self.collection.to_ms + TOLERANCE_MS;
        let is_own = |sample: &&Sample| sample.member == name && period.contains(&sample.at_ms);
        self.truth.samples.iter().filter(is_own).collect()
    }

    /// Whether the member of a claim was watched, and no look at it fits the claim.
    fn never(&self, claim: &Value, fits: impl Fn(&Sample) -> bool) -> bool {
        let Some(key) = claim["about"]["member"].as_str() else { return false };
        let member = self.truth.members.iter().find(|it| is_key_of(self.truth, &it.name, key));
        let samples = member.map(|member| self.samples_of(&member.name)).unwrap_or_default();
        !samples.is_empty() && !samples.into_iter().any(fits)
    }

    fn refutes_state(&self, claim: &Value) -> bool {
        match claim["state"].as_str().unwrap_or_default() {
            "serves" => self.never(claim, answers),
            "stopped" => self.never(claim, |sample| sample.process.is_none()),
            "running" | "rejected" | "paused" => {
                self.never(claim, |sample| sample.process.is_some())
            }
            "no-leader" => self.never(claim, |sample| sample.leader.is_none() && !answers(sample)),
            _ => false,
        }
    }

    /// A failed check can be the fault of the asker, so only a passed one can be refuted.
    fn refutes_effect(&self, claim: &Value) -> bool {
        claim["passed"] == true && self.never(claim, answers)
    }

    fn refutes_margin(&self, claim: &Value) -> bool {
        let (Some(voters), Some(spare)) = (claim["voters"].as_u64(), claim["spare"].as_u64())
        else {
            return false;
        };
        let runs =
            |name: &str| self.samples_of(name).iter().any(|it| it.process.is_some() || answers(it));
        let running = self.truth.members.iter().filter(|member| runs(&member.name)).count();
        (running as u64) < spare + voters / 2 + 1
    }

    /// A start lies between the lab's action and its first effect on the probe. A fault that was
    /// only noticed may have begun earlier.
    fn refutes_start(&self, claim: &Value) -> bool {
        let time = claim["time"].as_str().and_then(|time| time.parse::<Timestamp>().ok());
        let Some(start_ms) = time.and_then(|time| u64::try_from(time.as_millisecond()).ok()) else {
            return false;
        };
        let Some(effect_ms) = self.first_effect_ms() else { return false };
        let actions = self.truth.events.iter().map(|event| event.at_ms);
        let action_ms = actions.filter(|at_ms| *at_ms <= effect_ms).max().unwrap_or_default();
        start_ms + TOLERANCE_MS < action_ms
            || claim["is_first_sign"] == true && start_ms > effect_ms + TOLERANCE_MS
    }

    /// Returns the time from which some member took no write up to the collection.
    fn first_effect_ms(&self) -> Option<u64> {
        let since = |name: &str| {
            let is_own = |it: &&Sample| it.member == name && it.at_ms <= self.collection.to_ms;
            let own = self.truth.samples.iter().filter(is_own);
            own.rev().take_while(|sample| sample.write_ms.is_none()).last().map(|it| it.at_ms)
        };
        self.truth.members.iter().filter_map(|member| since(&member.name)).min()
    }
}

/// Whether a member answered a write, which a full one refuses.
fn answers(sample: &Sample) -> bool {
    sample.write_ms.is_some() || sample.is_full
}
