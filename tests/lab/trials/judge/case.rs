//! A made-up trial that passes, for the tests that spoil it.

use std::collections::BTreeSet;

use serde_json::json;

use super::judge;
use crate::trials::{
    report::Report,
    truth::{
        Act, Collection, Expected, Holding, Key, Member, Question, Recurrence, Repair, Sample,
        Store, Survey, Truth,
    },
};

const NAMES: [&str; 3] = ["db-1", "db-2", "db-3"];
pub(super) const REQUEST: &str = "etcd-triage collect --ssh 10.0.0.3";

/// A trial, with the report on each of its collections.
pub(super) struct Case {
    pub(super) truth: Truth,
    pub(super) reports: Vec<Report>,
}

pub(super) fn report(status: &str, code: &str, member: &str) -> Report {
    let step = json!({"title": "collect the logs", "command": REQUEST});
    let finding = json!({"code": code, "members": [member], "do": [step]});
    let verdict = json!({"status": status, "primary": code, "covers": [{"kind": "health"}]});
    Report {
        json: json!({"verdict": verdict, "findings": [finding]}),
        exit_code: Some(i32::from(status != "healthy")),
        text: "The data is gone.".to_owned(),
        alone: Vec::new(),
    }
}

pub(super) fn survey(at_ms: u64) -> Survey {
    let keys = BTreeSet::from(["old".to_owned(), "late".to_owned()]);
    let holding = |name: &str| Holding {
        member: name.to_owned(),
        takes_writes: true,
        keys: [(Store::Etcd, keys.clone())].into(),
        voters: NAMES.map(str::to_owned).into(),
    };
    Survey { at_ms, holdings: NAMES.map(holding).into(), on_disk: keys }
}

impl Case {
    /// db-3 has lost its data. It is collected in the first 10 s, and replaced from 20 to 100 s.
    pub(super) fn cured() -> Self {
        let sample = |second: u64, name: &str| {
            let is_up = name != "db-3" || second >= 100;
            let (write_ms, keys) = (is_up.then_some(5), is_up.then_some(2));
            Sample {
                at_ms: second * 1000,
                member: name.into(),
                write_ms,
                keys,
                ..Sample::default()
            }
        };
        let key = |name: &str, index, is_in_backup| Key {
            name: name.to_owned(),
            store: Store::Etcd,
            index,
            is_in_backup,
            has_survived: true,
        };
        let act = |from_ms, is_dangerous| Act {
            from_ms,
            command: Some("a command".to_owned()),
            is_dangerous,
            ..Act::default()
        };
        let member =
            |at: usize| Member { name: NAMES[at].into(), address: format!("10.0.0.{}", at + 1) };
        let question = Question {
            name: String::new(),
            expected: Expected::cause("data.lost", &["db-3"]),
            collections: vec![Collection { to_ms: 10_000, ..Collection::default() }],
        };
        let repair = Repair {
            acts: vec![act(20_000, false), act(40_000, true), act(90_000, false)],
            before: survey(0),
            after_steps: survey(110_000),
            after_reboot: survey(130_000),
            ..Repair::default()
        };
        let truth = Truth {
            members: (0..3).map(member).collect(),
            samples: (0..130).flat_map(|second| NAMES.map(|name| sample(second, name))).collect(),
            keys: vec![key("old", 10, true), key("late", 20, false)],
            questions: vec![question],
            repair: Some(repair),
            ..Truth::default()
        };
        Self { truth, reports: vec![report("degraded", "data.lost", "db-3")] }
    }

    /// Nothing is wrong, and nothing is done.
    pub(super) fn sound() -> Self {
        let mut case = Self::cured();
        case.spoil_samples(|_| true, Some(5), Some(2));
        *case.expected() = Expected::default();
        case.truth.repair = None;
        Self { reports: vec![report("healthy", "healthy", "")], ..case }
    }

    /// The disk of db-3 stalls once a minute, and not during the collection.
    pub(super) fn recurring() -> Self {
        let mut case = Self::sound();
        *case.expected() = Expected::cause("disk.slow-fsync", &["db-3"]);
        let cause = &mut case.expected().causes[0];
        cause.hurts_clients = true;
        cause.recurrence = Some(Recurrence {
            pattern: "disk-stall".to_owned(),
            period_secs: 60,
            shows_period: true,
            neighbour: Some("backup.service".to_owned()),
            episodes: Vec::new(),
        });
        case.reports = vec![report("degraded", "disk.slow-fsync", "db-3")];
        case.reports[0].json["history"] = json!({"patterns": [{
            "kind": "disk-stall", "members": ["10.0.0.3:2379"], "count": 5,
            "period_us": 61_000_000, "suspect": {"name": "backup.service"},
        }]});
        case
    }

    pub(super) fn expected(&mut self) -> &mut Expected {
        &mut self.truth.questions[0].expected
    }

    pub(super) fn repair(&mut self) -> &mut Repair {
        self.truth.repair.as_mut().expect("the case has a repair")
    }

    pub(super) fn spoil_samples(
        &mut self,
        is_meant: fn(&Sample) -> bool,
        write_ms: Option<u64>,
        keys: Option<u64>,
    ) {
        let meant = self.truth.samples.iter_mut().filter(|sample| is_meant(sample));
        meant.for_each(|sample| (sample.write_ms, sample.keys) = (write_ms, keys));
    }

    /// Takes a key from all members and their disks, from the steps on.
    pub(super) fn lose(&mut self, key: &str) {
        let repair = self.repair();
        for survey in [&mut repair.after_steps, &mut repair.after_reboot] {
            survey.on_disk.remove(key);
            let stores = survey.holdings.iter_mut().flat_map(|holding| holding.keys.values_mut());
            stores.for_each(|keys| keys.retain(|name| name != key));
        }
    }

    /// Returns the names of the outcomes that fail the trial.
    pub(super) fn failures(&self) -> Vec<String> {
        let question = &self.truth.questions[0];
        let failures =
            judge(&self.truth, question, &self.reports).failures(question.expected.demand);
        failures.iter().filter_map(|line| line.split(':').next()).map(str::to_owned).collect()
    }
}

#[track_caller]
pub(super) fn assert_fails(mut case: Case, expected: &[&str], spoil: impl FnOnce(&mut Case)) {
    assert_eq!(case.failures(), [""; 0], "the case must pass before it is spoiled");
    spoil(&mut case);
    assert_eq!(case.failures(), expected);
}
