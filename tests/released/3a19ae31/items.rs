//! The stable items that commit 3a19ae31 added to those of 9a234a5. The compiler checks the list.
//! `_` stands for a type of a module that is not stable.

use std::{fmt::Debug, io, io::Write, sync::Arc};

use etcd_triage::{analyze, bundle, diagnosis, render};
use serde::Serialize;

// analyze
const _: fn() = || {
    let _: usize = analyze::BEGINNING;
    let _: &str = analyze::EXPLAIN;
    traits!(analyze::Earlier: Debug);
    fields!(analyze::Evidence { earlier: Vec<analyze::Earlier>, heard: _, knowledge: Arc<_> });
    let _: fn(&str) -> bool = analyze::is_report;
    let _: fn(&_, &analyze::Evidence, &_) -> String = analyze::manual;
    let _: fn(&[bundle::Input], &bundle::Limits, &Arc<_>) -> Result<analyze::Evidence, _> =
        analyze::read_with;
    let _: fn(&analyze::Evidence, &diagnosis::Diagnosis, &_) -> diagnosis::Why = analyze::why;
};

// diagnosis: functions
const _: fn() = || {
    let _: for<'f> fn(&diagnosis::Branch, &'f [diagnosis::Finding]) -> Vec<&'f diagnosis::Finding> =
        diagnosis::Branch::below;
    let _: fn(&diagnosis::ClusterRow) -> Option<i64> = diagnosis::ClusterRow::spare;
    let _: diagnosis::Code = diagnosis::Code::BAD_CERT;
    let _: diagnosis::Code = diagnosis::Code::MEMBER_DOWN;
    let _: diagnosis::Code = diagnosis::Code::PARTITION;
    let _: diagnosis::Code = diagnosis::Code::QUORUM_LOST;
    let _: fn(diagnosis::Code) -> bool = diagnosis::Code::is_absence;
    let _: fn(diagnosis::Code) -> bool = diagnosis::Code::is_healthy;
    let _: fn(diagnosis::Code) -> bool = diagnosis::Code::is_refusal;
    let _: fn(_) -> diagnosis::Evidence = diagnosis::Evidence::alike;
    let _: fn(&diagnosis::Finding) -> bool = diagnosis::Finding::is_cause;
    let _: fn(
        &diagnosis::Finding,
        &diagnosis::Finding,
        &dyn diagnosis::Kinship,
    ) -> diagnosis::Measure = diagnosis::measure;
    let _: fn(&[diagnosis::Finding]) -> Vec<diagnosis::Branch> = diagnosis::tree;
};

// diagnosis: traits
const _: fn() = || {
    traits!(diagnosis::Against: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Branch: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::DefectRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Lead: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Looked: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Measure: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Other: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::PlatformRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Readiness: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::Requirement: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Upgrade: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Why: Clone, Debug, Default, PartialEq, Eq, Serialize);
};

// diagnosis: fields
const _: fn() = || {
    fields!(diagnosis::Branch { finding: usize, code: diagnosis::Code, members: Vec<_>, follows: Vec<diagnosis::Branch> });
    fields!(diagnosis::ClusterRow { voting: Option<u64>, platform: Option<diagnosis::PlatformRow> });
    fields!(diagnosis::DefectRow { id: String, says: String, fixed: Vec<String>, source: String });
    fields!(diagnosis::Diagnosis { upgrade: Option<diagnosis::Upgrade>, why: Option<diagnosis::Why> });
    fields!(diagnosis::Evidence { kind: Option<&'static str>, is_alike: bool });
    fields!(diagnosis::Finding { defects: Vec<diagnosis::DefectRow> });
    fields!(diagnosis::Gap { of: Vec<_>, shown: Option<_> });
    fields!(diagnosis::Ground { is_excuse: bool });
    fields!(diagnosis::InputFacts { hosts: Vec<_> });
    fields!(diagnosis::Lead {
        code: diagnosis::Code, signs: usize, of: usize, percent: Option<u8>, evidence: Vec<diagnosis::Evidence>,
    });
    fields!(diagnosis::Looked { kind: &'static str, codes: Vec<diagnosis::Code> });
    fields!(diagnosis::MemberRow { state: Option<&'static str> });
    fields!(diagnosis::Other { code: diagnosis::Code, against: diagnosis::Against });
    fields!(diagnosis::PlatformRow { name: &'static str, path: String, line: u64 });
    fields!(diagnosis::Requirement {
        name: &'static str, state: diagnosis::Readiness, says: String, command: Option<String>,
        evidence: Vec<diagnosis::Evidence>,
    });
    fields!(diagnosis::Unreadable { is_lost: bool });
    fields!(diagnosis::Upgrade {
        to: String, answer: diagnosis::Readiness, downgrade: bool, headline: String,
        requirements: Vec<diagnosis::Requirement>, steps: Vec<String>,
    });
    fields!(diagnosis::Verdict {
        is_slowed: bool, is_calm: bool, compare: Option<&'static str>, signs: Vec<diagnosis::Evidence>,
    });
    fields!(diagnosis::Wellbeing {
        is_answered: bool,
        is_slowed: bool,
        is_contradicted: bool,
        is_shaken: bool,
        is_told: bool
    });
    fields!(diagnosis::Why {
        tree: Vec<diagnosis::Branch>, others: Vec<diagnosis::Other>, leads: Vec<diagnosis::Lead>,
        looked_at: Vec<diagnosis::Looked>,
    });
};

// diagnosis: variants
const _: fn() = || {
    let _ = |it: diagnosis::Against| {
        use diagnosis::Against::*;
        match it {
            Behind { by: _, .. }
            | Follows { from: _, .. }
            | Over { last: _, .. }
            | NotShown { looked_at: _, .. }
            | Missing { missing: _, ask: _, .. } => (),
        }
    };
    let _ = |it: diagnosis::Measure| {
        use diagnosis::Measure::*;
        match it {
            Impact | Reason | Severity | Confidence | Consequences | Time | Name => (),
        }
    };
    let _ = |it: diagnosis::Readiness| {
        use diagnosis::Readiness::*;
        match it {
            Ready | CannotTell | NotYet => (),
        }
    };
};

// render
const _: fn() = || {
    let _: fn(&str, usize, &mut dyn Write) -> io::Result<()> = render::text::write_manual;
    let _: fn(&diagnosis::Diagnosis, &_, usize, &mut dyn Write) -> io::Result<()> =
        render::text::write_why;
    let _: fn(&diagnosis::Upgrade, &_, &mut dyn Write) -> io::Result<()> =
        render::upgrade::markdown;
    let _: fn(&diagnosis::Upgrade, &_, usize, &mut dyn Write) -> io::Result<()> =
        render::upgrade::text;
    let _: fn(&str, usize) -> String = render::wrap::cut;
    let _: fn(&str, usize) -> Vec<String> = render::wrap::lines;
};

/// A user's implementation of the trait. It stops compiling if a method goes, or if a new one has
/// no default.
struct Unrelated;

impl diagnosis::Kinship for Unrelated {
    fn explains(&self, _: diagnosis::Code) -> &'static [diagnosis::Code] {
        &[]
    }

    fn says_why(&self, _: diagnosis::Code) -> bool {
        false
    }

    fn concerns_all(&self, _: diagnosis::Code) -> bool {
        false
    }
}

const _: &dyn diagnosis::Kinship = &Unrelated;
