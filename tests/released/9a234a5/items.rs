//! Every stable item of the library at commit 9a234a5. The compiler checks the list: an item that
//! is removed or changes its type fails the build. `_` stands for a type of a module that is not
//! stable.

use std::{collections::BTreeMap, fmt::Debug, fmt::Display, hash::Hash, io, io::Write};

use anstyle::Style;
use etcd_triage::{analyze, bundle, compare, diagnosis, render, words};
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

// analyze
const _: fn() = || {
    traits!(analyze::ArchiveRow: Clone, Debug);
    fields!(analyze::ArchiveRow { path: _, layout: _, writer: Option<_>, entries: usize });
    traits!(analyze::EntryRow: Clone, Debug);
    fields!(analyze::EntryRow {
        length: u64, crc32: u32, sha256: Option<String>, lines: u64, understood: u64, missed: Vec<_>,
        kinds: Vec<&'static str>, whose: Vec<_>, window: Option<(_, _)>,
    });
    let _: fn(&analyze::EntryRow) -> &str = analyze::EntryRow::path;
    traits!(analyze::Evidence: Debug);
    fields!(analyze::Evidence {
        facts: _, digest: _, layout: _, form: Option<&'static _>, writer: Option<_>, inputs: usize, is_one_cluster: bool,
        archives: Vec<analyze::ArchiveRow>, entries: Vec<analyze::EntryRow>, unread: Vec<_>,
    });
    traits!(analyze::Share: Debug);
    fields!(analyze::Share { ids: Vec<String>, evidence: analyze::Evidence });
    let _: fn(&[bundle::Input], &bundle::Limits, &_) -> Result<diagnosis::Diagnosis, _> =
        analyze::analyze;
    let _: fn(&analyze::Evidence, &_) -> diagnosis::Diagnosis = analyze::judge;
    let _: fn(&[bundle::Input], &bundle::Limits) -> Result<Vec<analyze::Share>, _> = analyze::look;
    let _: fn(&[bundle::Input], &bundle::Limits) -> Result<analyze::Evidence, _> = analyze::read;
};

// bundle
const _: fn() = || {
    traits!(bundle::Input: Clone, Debug);
    let _ = |it: bundle::Input| {
        use bundle::Input::*;
        match it {
            Stdin | Path(_) | Memory(_) => (),
        }
    };
    let _: fn(&bundle::Input) -> Option<u64> = bundle::Input::bytes;
    let _: fn(&bundle::Input) -> String = bundle::Input::name;
    let _ =
        |input: &bundle::Input, limits: &bundle::Limits| input.read(limits, &mut |_| ()).is_ok();
    let _ = |input: &bundle::Input, limits: &bundle::Limits| {
        input.read_at_once(limits, &|_| ()).is_ok()
    };
    traits!(bundle::Limits: Clone, Debug, Default);
    fields!(bundle::Limits {
        entries: usize,
        path_bytes: usize,
        paths_bytes: usize,
        header_bytes: u64,
        line_bytes: usize,
        entry_bytes: u64,
        total_bytes: u64,
        ratio: u64,
        free_bytes: u64,
        layers: usize,
        held_bytes: u64,
        sha256: bool,
        threads: usize,
        meter: _,
    });
};

// compare
const _: fn() = || {
    traits!(compare::Difference: Clone, Debug, PartialEq, Eq);
    fields!(compare::Difference { at: String, expected: Option<String>, got: Option<String> });
    let _: fn(&Value, &Value) -> Vec<compare::Difference> = compare::differences;
    let _: fn(&diagnosis::Diagnosis) -> Value = compare::expectation;
};

// diagnosis: functions
const _: fn() = || {
    let _: diagnosis::Code = diagnosis::Code::HEALTHY;
    let _: diagnosis::Code = diagnosis::Code::TRANSIENT;
    let _: fn(diagnosis::Code) -> &'static str = diagnosis::Code::as_str;
    let _: fn(&'static str) -> diagnosis::Code = diagnosis::Code::new;
    let _: fn(&diagnosis::Diagnosis, diagnosis::Severity) -> bool =
        diagnosis::Diagnosis::has_active;
    let _: fn(diagnosis::Evidence, Option<diagnosis::Moment>) -> diagnosis::Evidence =
        diagnosis::Evidence::at;
    let _: fn(diagnosis::Evidence, Option<_>) -> diagnosis::Evidence = diagnosis::Evidence::member;
    let _: fn(diagnosis::Evidence, String) -> diagnosis::Evidence = diagnosis::Evidence::note;
    let _: fn(_) -> diagnosis::Evidence = diagnosis::Evidence::of;
    let _: &str = diagnosis::SCHEMA;
    let _: fn(&Value) -> String = diagnosis::id;
    let _: fn(&diagnosis::Verdict, &[diagnosis::Finding], &[diagnosis::Gap]) -> Value =
        diagnosis::meaning;
    let _: fn(
        Vec<diagnosis::Finding>,
        &diagnosis::Wellbeing,
        &dyn diagnosis::Kinship,
    ) -> diagnosis::Ranked = diagnosis::rank;
};

// diagnosis: traits
const _: fn() = || {
    traits!(diagnosis::Bucket: Clone, Copy, Debug, PartialEq, Serialize);
    traits!(diagnosis::ClockRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::ClusterRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Code: Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Display, Debug);
    traits!(diagnosis::Confidence: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::Coverage: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Diagnosis: Clone, Debug, PartialEq, Serialize);
    traits!(diagnosis::ElectionRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Event: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Evidence: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Finding: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Gap: Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::Ground: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Impact: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::InputFacts: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Link: Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::LinkRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Measurement: Clone, Debug, PartialEq, Serialize);
    traits!(diagnosis::MemberRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Moment: Clone, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::Outcome: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::Quantile: Clone, Copy, Debug, PartialEq, Serialize);
    traits!(diagnosis::Ranked: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::ReachRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Risk: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::RoundTrip: Clone, Debug, PartialEq, Serialize);
    traits!(diagnosis::RuleCounts: Clone, Copy, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Severity: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::State: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::Step: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Tool: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Unreadable: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Verdict: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Weight: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::Wellbeing: Clone, Debug, PartialEq, Eq, Default);
    traits!(diagnosis::Within: Clone, Copy, Debug, PartialEq, Serialize);
};

// diagnosis: fields
const _: fn() = || {
    fields!(diagnosis::Bucket { le: f64, n: u64 });
    fields!(diagnosis::ClockRow { by: _, behind: _, most_us: u64, path: String, line: u64 });
    fields!(diagnosis::ClusterRow {
        voters: u64, quorum: u64, healthy: Option<u64>, margin: Option<i64>, elections: Vec<diagnosis::ElectionRow>,
        links: Vec<diagnosis::LinkRow>, clocks: Vec<diagnosis::ClockRow>, reach: Vec<diagnosis::ReachRow>,
        reach_unknown: Vec<_>, furthest: Option<_>,
    });
    fields!(diagnosis::Coverage {
        members_expected: Option<u64>, members_seen: u64, from: Option<_>, to: Option<_>, artifacts: u64, gaps: Vec<String>,
        unread: Vec<diagnosis::Unreadable>, rules: diagnosis::RuleCounts,
    });
    fields!(diagnosis::Diagnosis {
        schema: &'static str, id: String, tool: diagnosis::Tool, input: diagnosis::InputFacts, verdict: diagnosis::Verdict,
        findings: Vec<diagnosis::Finding>, undecided: Vec<diagnosis::Gap>, members: Vec<diagnosis::MemberRow>,
        cluster: Option<diagnosis::ClusterRow>, measurements: Vec<diagnosis::Measurement>,
        round_trips: Vec<diagnosis::RoundTrip>, timeline: Vec<diagnosis::Event>, coverage: diagnosis::Coverage,
    });
    fields!(diagnosis::ElectionRow { term: u64, leader: _, time: Option<_>, path: String, line: u64 });
    fields!(diagnosis::Event {
        time: Option<String>, time_as_read: Option<_>, member: Option<_>, what: String, code: Option<diagnosis::Code>,
        clock_offset_us: Option<i64>, kind: &'static str, elapsed_us: Option<u64>, lasted_us: Option<u64>, path: String,
        line: u64,
    });
    fields!(diagnosis::Evidence { quote: _, when: Option<diagnosis::Moment>, member: Option<_>, note: Option<String> });
    fields!(diagnosis::Finding {
        code: diagnosis::Code, severity: diagnosis::Severity, state: diagnosis::State, confidence: diagnosis::Confidence,
        impact: diagnosis::Impact, members: Vec<_>, seen_by: Vec<_>, links: Vec<diagnosis::Link>, clients: Vec<_>,
        says: String, means: String, confirm: Vec<String>, steps: Vec<diagnosis::Step>, explains: Vec<diagnosis::Code>,
        explained_by: Option<diagnosis::Code>, first_seen: Option<diagnosis::Moment>, last_seen: Option<diagnosis::Moment>,
        count: Option<u64>, numbers: BTreeMap<&'static str, i64>, evidence: Vec<diagnosis::Evidence>,
    });
    fields!(diagnosis::Gap { code: diagnosis::Code, why: String, missing: Vec<&'static str>, ask: String });
    fields!(diagnosis::Ground { says: String, weight: diagnosis::Weight, evidence: Vec<diagnosis::Evidence> });
    fields!(diagnosis::InputFacts { layout: &'static str, digest: String, collected_at: Option<String> });
    fields!(diagnosis::Link { from: _, to: _ });
    fields!(diagnosis::LinkRow {
        from: _, to: _, reasons: Vec<&'static str>, count: u64, first: Option<_>, last: Option<_>, up_again: bool,
        both_ways: bool, path: String, line: u64,
    });
    fields!(diagnosis::Measurement {
        member: Option<_>, name: &'static str, window: &'static str, count: u64, p50: Option<diagnosis::Quantile>,
        p99: Option<diagnosis::Quantile>, within: Vec<diagnosis::Within>, buckets: Vec<diagnosis::Bucket>, place: Option<_>,
    });
    fields!(diagnosis::MemberRow {
        key: _, name: Option<_>, id: Option<String>, host: Option<_>, addresses: Vec<_>, endpoints: Vec<_>, maybe: Vec<_>,
        version: Option<_>, role: Option<&'static str>, health: Option<&'static str>, db_bytes: Option<u64>,
        db_in_use_bytes: Option<u64>, db_quota_bytes: Option<u64>, term: Option<u64>, index: Option<u64>,
    });
    fields!(diagnosis::Moment { at: Option<Timestamp>, as_read: _ });
    fields!(diagnosis::Quantile { gt: f64, le: Option<f64> });
    fields!(diagnosis::Ranked {
        findings: Vec<diagnosis::Finding>, primary: Option<diagnosis::Code>, also: Vec<diagnosis::Code>,
        impact: diagnosis::Impact, confidence: diagnosis::Confidence, because: Vec<diagnosis::Code>,
    });
    fields!(diagnosis::ReachRow {
        member: _, index: u64, last_term: Option<u64>, revision: Option<i64>, told_by: &'static str, is_end: bool,
        path: String, line: u64,
    });
    fields!(diagnosis::RoundTrip {
        from: Option<_>, to: _, window: &'static str, count: u64, p50: Option<diagnosis::Quantile>,
        p99: Option<diagnosis::Quantile>,
    });
    fields!(diagnosis::RuleCounts { pass: u32, fail: u32, unknown: u32, not_applicable: u32 });
    fields!(diagnosis::Step { step: String, command: Option<String>, risk: diagnosis::Risk });
    fields!(diagnosis::Tool { name: &'static str, version: &'static str });
    fields!(diagnosis::Unreadable { path: _, why: String });
    fields!(diagnosis::Verdict {
        primary: Option<diagnosis::Code>, also: Vec<diagnosis::Code>, impact: diagnosis::Impact,
        confidence: diagnosis::Confidence, headline: String, because: Vec<diagnosis::Code>, grounds: Vec<diagnosis::Ground>,
    });
    fields!(diagnosis::Wellbeing {
        healthy: Option<diagnosis::Confidence>, all_known: bool, is_short: bool, is_troubled: bool,
        grounds: Vec<diagnosis::Ground>, gap: Option<diagnosis::Gap>,
    });
    fields!(diagnosis::Within { le: f64, n: u64, of: u64 });
};

// diagnosis: variants
const _: fn() = || {
    let _ = |it: diagnosis::Confidence| {
        use diagnosis::Confidence::*;
        match it {
            Low | Medium | High => (),
        }
    };
    let _ = |it: diagnosis::Impact| {
        use diagnosis::Impact::*;
        match it {
            None | Unknown | Degraded | Outage | DataRisk => (),
        }
    };
    let _ = |it: diagnosis::Outcome| {
        use diagnosis::Outcome::*;
        match it {
            Pass | Fail(_) | Unknown(_) | NotApplicable => (),
        }
    };
    let _ = |it: diagnosis::Risk| {
        use diagnosis::Risk::*;
        match it {
            None | Careful | Dangerous => (),
        }
    };
    let _ = |it: diagnosis::Severity| {
        use diagnosis::Severity::*;
        match it {
            Info | Warning | Critical => (),
        }
    };
    let _ = |it: diagnosis::State| {
        use diagnosis::State::*;
        match it {
            Recovered | Active => (),
        }
    };
    let _ = |it: diagnosis::Weight| {
        use diagnosis::Weight::*;
        match it {
            Support | Proof => (),
        }
    };
};

// render
const _: fn() = || {
    let _: fn(&diagnosis::Diagnosis, &_, &mut dyn Write) -> io::Result<()> = render::html::write;
    let _: fn(&diagnosis::Diagnosis, &mut dyn Write) -> io::Result<()> = render::json::write;
    let _: fn(&Value, &mut dyn Write) -> io::Result<()> = render::json::write_line;
    let _: fn(&Value, &mut dyn Write) -> io::Result<()> = render::json::write_value;
    let _: fn(&diagnosis::Diagnosis, &_, &mut dyn Write) -> io::Result<()> =
        render::markdown::write;
    traits!(render::table::Cell: Clone, Debug, Default, From<&'static str>);
    let _: fn(&str, Style) -> render::table::Cell = render::table::Cell::styled;
    let _: fn(&[Vec<render::table::Cell>]) -> usize = render::table::natural_width;
    let _: fn(&mut dyn Write, &str, usize, &[Vec<render::table::Cell>]) -> io::Result<()> =
        render::table::write;
    let _: fn(&diagnosis::Diagnosis, &_, usize, &mut dyn Write) -> io::Result<()> =
        render::text::write;
    let _: fn(&diagnosis::Diagnosis, &_, usize, &mut dyn Write) -> io::Result<()> =
        render::text::write_all;
    let _: fn(&diagnosis::Diagnosis, &_, usize, &mut dyn Write) -> io::Result<()> =
        render::text::write_verdict;
    let _: fn(u64) -> String = render::units::bytes;
    let _: fn(&mut dyn Write, usize, &str, &str) -> io::Result<()> = render::wrap::item;
};

// words
const _: fn() = || {
    let _ = &words::EN;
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

    fn is_planned(&self, _: diagnosis::Code) -> bool {
        false
    }
}

const _: &dyn diagnosis::Kinship = &Unrelated;
