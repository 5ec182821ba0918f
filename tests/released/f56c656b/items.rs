//! The stable items that commit f56c656b added to those of the earlier releases. The compiler checks
//! the list. `_` stands for a type of a module that is not stable.

use std::{collections::BTreeMap, error::Error, fmt::Debug, io, io::Write};

use etcd_triage::{analyze, bundle, diagnosis, render, words};
use jiff::{Timestamp, civil::DateTime, tz::Offset};
use serde::Serialize;

// analyze: fields
const _: fn() = || {
    fields!(analyze::CitedPlace { path: String, line: u64, end_line: u64 });
    fields!(analyze::Evidence { positions: Vec<usize> });
    fields!(analyze::ExcerptLimits {
        context_lines: u64,
        window_lines: usize,
        line_chars: usize,
        is_redacted: bool,
    });
    fields!(analyze::MergedLines { names: diagnosis::log_record::IdNames });
    fields!(analyze::SecondReading {
        inputs: &[bundle::Input],
        limits: &bundle::Limits,
        evidence: &analyze::Evidence,
    });
    fields!(analyze::StoryOptions {
        window: diagnosis::axis::Window, members: Vec<_>, max_rows: Option<usize>,
    });
};

// analyze: functions
const _: fn() = || {
    let _: fn(&str) -> Option<analyze::CitedPlace> = analyze::CitedPlace::read;
    let _: usize = analyze::SCREEN_ROWS;
    let _: fn(
        analyze::SecondReading,
        &analyze::Evidence,
        &diagnosis::Diagnosis,
        &_,
    ) -> diagnosis::CloseUps = analyze::close_ups;
    let _: fn(
        analyze::SecondReading,
        &_,
        &[analyze::CitedPlace],
        &[diagnosis::axis::Window],
        analyze::ExcerptLimits,
    ) -> Result<diagnosis::excerpts::Excerpts, _> = analyze::excerpts;
    let _: fn(analyze::SecondReading, &analyze::CitedPlace, &[_]) -> Vec<analyze::CitedPlace> =
        analyze::find_cited;
    let _: fn(
        analyze::SecondReading,
        &_,
        diagnosis::axis::Window,
        &[_],
    ) -> Result<analyze::MergedLines, analyze::LinesError> = analyze::lines;
    let _: fn(&analyze::Evidence, &diagnosis::Story) -> diagnosis::ShortPaths =
        analyze::short_paths;
    let _: fn(
        &analyze::Evidence,
        &diagnosis::Diagnosis,
        &analyze::StoryOptions,
        &_,
    ) -> diagnosis::Story = analyze::story;
    let _ = |lines: &analyze::MergedLines| {
        let _: Vec<&str> = lines.labels().collect();
        let _: io::Result<diagnosis::log_record::LineCounts> =
            lines.for_each(|_: &diagnosis::log_record::LogRecord| Ok(()));
    };
};

// analyze: traits
const _: fn() = || {
    traits!(analyze::CitedPlace: Clone, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(analyze::ExcerptLimits: Clone, Copy, Debug);
    traits!(analyze::LinesError: Debug, Error);
    traits!(analyze::MergedLines: Debug);
    traits!(analyze::SecondReading: Clone, Copy, Debug);
    traits!(analyze::StoryOptions: Clone, Debug, Default);
};

// analyze: variants
const _: fn() = || {
    let _ = |it: analyze::LinesError| {
        use analyze::LinesError::*;
        match it {
            Open(_) | NoRoom(_) => (),
        }
    };
};

// bundle: fields
const _: fn() = || {
    fields!(bundle::Limits { stdin: _, sort_bytes: usize, sort_spool: _ });
};

// diagnosis: fields
const _: fn() = || {
    fields!(diagnosis::Around {
        time: String, as_of: String, label: String, is_covered: bool, says: String,
        steps: Vec<diagnosis::Step>,
    });
    fields!(diagnosis::BackupAnswer {
        result: &'static str, path: Option<_>, host: Option<_>, age_seconds: Option<i64>,
        says: String,
    });
    fields!(diagnosis::Changes { fault: diagnosis::FaultAnswer, data: diagnosis::DataAnswer });
    fields!(diagnosis::ChartView {
        before_logs: Option<diagnosis::MsRange>, bar_ms: i64, client_errors: diagnosis::LineCounts,
    });
    fields!(diagnosis::Charts { wider: Option<diagnosis::ChartView> });
    fields!(diagnosis::Checklist {
        intact_backup_age_seconds: Option<i64>, unredacted: Option<String>,
    });
    fields!(diagnosis::CitedLine { path: String, line: u64 });
    fields!(diagnosis::Claims {
        states: Vec<diagnosis::Claim<diagnosis::StateAtEnd>>,
        effects: Vec<diagnosis::Claim<diagnosis::Effect>>,
        margin: Option<diagnosis::Claim<diagnosis::Margin>>,
        start: Option<diagnosis::Claim<diagnosis::Start>>,
        counts: Vec<diagnosis::Claim<diagnosis::Count>>,
        measurements: Vec<diagnosis::Claim<diagnosis::Timing>>,
    });
    fields!(diagnosis::CloseUp {
        range: diagnosis::MsRange, goes_on: bool, importance: diagnosis::Importance,
        summary: Vec<diagnosis::StoryRow>, view: diagnosis::ChartView, story: diagnosis::Story,
        lines: diagnosis::excerpts::WindowLines,
    });
    fields!(diagnosis::CloseUps {
        episodes: Vec<diagnosis::CloseUp>, worst: Option<usize>, omitted_episodes: usize,
        contexts: Vec<diagnosis::excerpts::Context>, omitted_contexts: usize, lacks_lines: bool,
    });
    fields!(diagnosis::Count {
        of: diagnosis::Counted, n: u64, first: Option<Timestamp>, last: Option<Timestamp>,
        terms: Vec<u64>,
    });
    fields!(diagnosis::Coverage { has_log: bool, has_metrics: bool });
    fields!(diagnosis::Covered {
        kind: &'static str, members: Vec<_>, from: Option<_>, to: Option<_>,
    });
    fields!(diagnosis::DataAnswer {
        answer: diagnosis::Reply, reason: &'static str, says: String, old_revision: Option<i64>,
        revision: Option<i64>, backup_revision: Option<i64>,
    });
    fields!(diagnosis::Diagnosis {
        around: Option<diagnosis::Around>, instances: Vec<diagnosis::InstanceRow>,
        claims: diagnosis::Claims, happened: diagnosis::Happened, story: diagnosis::Story,
    });
    fields!(diagnosis::EditedLine {
        host: Option<_>, file: _, line: Option<u32>, setting: Option<String>,
    });
    fields!(diagnosis::Effect { passed: bool, took_us: Option<u64> });
    fields!(diagnosis::FaultAnswer {
        answer: diagnosis::Reply, reason: &'static str, says: String, codes: Vec<diagnosis::Code>,
    });
    fields!(diagnosis::Files { backup_answers: Vec<diagnosis::BackupAnswer> });
    fields!(diagnosis::Finding {
        possibilities: Vec<diagnosis::Possibility>,
        stated_count: Option<diagnosis::Claim<diagnosis::Count>>,
    });
    fields!(diagnosis::Happened {
        axis: diagnosis::axis::TimeAxis, rows: Vec<diagnosis::StoryRow>,
        has_unexplained_start: bool,
    });
    fields!(diagnosis::InputFacts { names: _, short_paths: diagnosis::ShortPaths });
    fields!(diagnosis::InstanceRow {
        member: _, supervisor: &'static str, defined_by: Vec<_>, state: Option<_>,
        reason: Option<_>, exit_code: Option<i64>, autostart: Option<_>, restarts: Option<u64>,
        memory_limit_bytes: Option<u64>, memory_peak_bytes: Option<u64>, oom_kills: Option<u64>,
        cpu_limit_millis: Option<u64>, data_dir: Option<_>, data_risk: Option<&'static str>,
        needs_reload: bool, is_complete: bool, settings: Vec<diagnosis::SettingRow>,
    });
    fields!(diagnosis::LineCounts {
        bars: BTreeMap<i64, f64>, longest: Vec<diagnosis::ChartPoint>, is_estimate: bool,
    });
    fields!(diagnosis::LogChart {
        states: BTreeMap<diagnosis::LogState, Vec<diagnosis::MsRange>>,
        complaints: BTreeMap<diagnosis::Complaint, diagnosis::LineCounts>,
    });
    fields!(diagnosis::LogGap { member: _, place: diagnosis::GapPlace, span: diagnosis::TimeSpan });
    fields!(diagnosis::Margin { voters: u64, spare: u64, counts_on: Vec<_>, slow: Vec<_> });
    fields!(diagnosis::MemberChart { log: diagnosis::LogChart });
    fields!(diagnosis::Possibility {
        code: diagnosis::Code, says: String, command: Option<String>,
    });
    fields!(diagnosis::SettingRow {
        flag: _, value: Option<_>, file: Option<_>, line: Option<u32>, note: Option<&'static str>,
    });
    fields!(diagnosis::ShortPath { text: String, stands_for: Option<String> });
    fields!(diagnosis::Start { time: Timestamp, is_first_sign: bool });
    fields!(diagnosis::StateAtEnd { state: diagnosis::PartState });
    fields!(diagnosis::Step { title: String, edits: Vec<diagnosis::EditedLine>, is_backup: bool });
    fields!(diagnosis::Story {
        axis: diagnosis::axis::TimeAxis, span: Option<diagnosis::TimeSpan>,
        rows: Vec<diagnosis::StoryRow>, gaps: Vec<diagnosis::LogGap>, left_out: usize,
        left_out_importance: Option<diagnosis::Importance>, is_coarse: bool,
        has_dropped_events: bool,
    });
    fields!(diagnosis::StoryRow {
        kind: diagnosis::StoryKind, members: Vec<_>, peers: Vec<_>, from: Timestamp,
        until: Timestamp, has_breaks: bool, count: u64, longest_us: Option<u64>,
        period_us: Option<u64>, says: String, lines: Vec<diagnosis::CitedLine>,
        importance: diagnosis::Importance,
    });
    fields!(diagnosis::Timing {
        quantity: &'static str, window: &'static str, samples: u64, tail: diagnosis::Tail,
    });
    fields!(diagnosis::Verdict {
        basis: diagnosis::Basis, covers: Vec<diagnosis::Covered>,
        headline_kind: diagnosis::HeadlineKind,
    });
    fields!(diagnosis::axis::ClockNote { kind: diagnosis::axis::ClockNoteKind, sources: Vec<_> });
    fields!(diagnosis::axis::TimeAxis {
        zone: Option<Offset>, has_year: bool, notes: Vec<diagnosis::axis::ClockNote>,
    });
    fields!(diagnosis::axis::Window { since: Timestamp, until: Timestamp });
    fields!(diagnosis::excerpts::Context {
        path: _, line: u64, end_line: u64, lines: Vec<diagnosis::excerpts::NumberedLine>,
    });
    fields!(diagnosis::excerpts::Excerpts {
        contexts: Vec<diagnosis::excerpts::Context>, windows: Vec<diagnosis::excerpts::WindowLines>,
    });
    fields!(diagnosis::excerpts::MergedLine {
        time: Timestamp, is_dated: bool, member: _, level: Option<diagnosis::excerpts::LineLevel>,
        text: _, path: _, line: u64,
    });
    fields!(diagnosis::excerpts::NumberedLine { number: u64, text: _ });
    fields!(diagnosis::excerpts::WindowLines {
        lines: Vec<diagnosis::excerpts::MergedLine>, left_out: u64, is_incomplete: bool,
    });
    fields!(diagnosis::log_record::LineCounts {
        printed: u64, copies: u64, undated: u64, other_lines: u64, unrelated_logs: Vec<_>,
        searched_logs: Vec<_>, unread_files: usize,
    });
    fields!(diagnosis::log_record::LogRecord {
        time: Option<Timestamp>, dating: diagnosis::log_record::Dating, label: &str, is_named: bool,
        level: Option<diagnosis::excerpts::LineLevel>, body: diagnosis::log_record::RecordBody,
        path: &str, line: u64,
    });
    fields!(diagnosis::log_record::RecordBody { program: &str, caller: &str, message: &str });
    fields!(diagnosis::Claim<diagnosis::Timing> {
        about: diagnosis::Subject, value: diagnosis::Timing,
    });
    let _ = |it: diagnosis::ShortPaths| -> BTreeMap<String, diagnosis::ShortPath> { it.0 };
};

// diagnosis: functions
const _: fn() = || {
    let _: fn(&diagnosis::Claims, &diagnosis::Subject) -> Option<diagnosis::PartState> =
        diagnosis::Claims::state_of;
    let _: for<'c> fn(
        &'c diagnosis::Claims,
        Option<&_>,
        &str,
        &str,
    ) -> Option<&'c diagnosis::Timing> = diagnosis::Claims::timing;
    let _: fn(&diagnosis::Finding) -> Option<diagnosis::Hazard> = diagnosis::Finding::hazard;
    let _: fn(&diagnosis::Happened) -> bool = diagnosis::Happened::is_empty;
    let _: diagnosis::Hazard = diagnosis::Hazard::FORCE_NEW_CLUSTER;
    let _: diagnosis::Hazard = diagnosis::Hazard::NO_FSYNC;
    let _: diagnosis::Hazard = diagnosis::Hazard::VOLATILE_DATA;
    let _: diagnosis::Hazard = diagnosis::Hazard::NOT_ENABLED;
    let _: diagnosis::Hazard = diagnosis::Hazard::MOUNT;
    let _: diagnosis::Hazard = diagnosis::Hazard::LEARNER;
    let _: diagnosis::Hazard = diagnosis::Hazard::LISTENER;
    let _: diagnosis::Hazard = diagnosis::Hazard::QUOTA;
    let _: diagnosis::Hazard = diagnosis::Hazard::TIMERS;
    let _: diagnosis::Hazard = diagnosis::Hazard::COMPACTION;
    let _: diagnosis::Hazard = diagnosis::Hazard::OPEN_PORT;
    let _: diagnosis::Hazard = diagnosis::Hazard::POD;
    let _: fn(diagnosis::Hazard) -> &'static str = diagnosis::Hazard::name;
    let _: fn(diagnosis::HeadlineKind) -> bool = diagnosis::HeadlineKind::is_about_unread_input;
    let _: fn(&diagnosis::LineCounts) -> u64 = diagnosis::LineCounts::total;
    let _: fn(diagnosis::PartState) -> &'static str = diagnosis::PartState::as_str;
    let _: fn(&diagnosis::ShortPaths, &diagnosis::CitedLine) -> String =
        diagnosis::ShortPaths::cite;
    let _: &[diagnosis::StoryKind] = diagnosis::StoryKind::ALL;
    let _: fn(diagnosis::StoryKind) -> &'static str = diagnosis::StoryKind::as_str;
    let _: u64 = diagnosis::Tail::MIN_SAMPLES_FOR_P99;
    let _: fn(u64, diagnosis::Quantile) -> diagnosis::Tail = diagnosis::Tail::of;
    let _: fn(diagnosis::Tail) -> diagnosis::Quantile = diagnosis::Tail::bucket;
    let _: fn(diagnosis::Tail) -> Option<diagnosis::Quantile> = diagnosis::Tail::p99;
    let _: fn(&diagnosis::axis::TimeAxis, Timestamp) -> DateTime = diagnosis::axis::TimeAxis::civil;
    let _: fn(&diagnosis::axis::TimeAxis) -> bool = diagnosis::axis::TimeAxis::is_absolute;
    let _: diagnosis::axis::Window = diagnosis::axis::Window::ALL;
    let _: fn(&diagnosis::axis::Window, Timestamp) -> bool = diagnosis::axis::Window::contains;
    let _: fn(&diagnosis::axis::Window, Timestamp, Timestamp) -> bool =
        diagnosis::axis::Window::overlaps;
    let _: [diagnosis::excerpts::LineLevel; 5] = diagnosis::excerpts::LineLevel::ALL;
    let _: fn(diagnosis::excerpts::LineLevel) -> &'static str =
        diagnosis::excerpts::LineLevel::as_str;
    let _: for<'a> fn(&diagnosis::log_record::IdNames, &'a str) -> &'a str =
        diagnosis::log_record::IdNames::short;
    let _: fn(&diagnosis::log_record::IdNames, &str, &mut String) =
        diagnosis::log_record::IdNames::push_named;
    let _: fn(
        &diagnosis::log_record::RecordBody<'static>,
        &diagnosis::log_record::IdNames,
        &mut String,
    ) = diagnosis::log_record::RecordBody::push_readable;
    let _: fn(&diagnosis::Claim<diagnosis::Timing>) -> Option<&_> = diagnosis::Claim::member;
    let _: fn(&diagnosis::Claim<diagnosis::Timing>) -> &[diagnosis::CitedLine] =
        diagnosis::Claim::lines;
    let _: fn(String, Option<String>) -> diagnosis::Step = diagnosis::Step::new;
    let _: fn(&'static str, Option<String>) -> diagnosis::Step = diagnosis::Step::new;
    let _: fn(diagnosis::Step, &'static str) -> diagnosis::Step = diagnosis::Step::titled;
    let _: fn(Vec<Timestamp>) -> Option<diagnosis::axis::Window> =
        diagnosis::axis::Window::enclosing;
    let _ = |names: &diagnosis::log_record::IdNames| names.find("", |_: usize, _: &str| ());
    let _ = |body: diagnosis::log_record::RecordBody| {
        let _: Vec<(&str, &str)> = body.fields().collect();
    };
    let _: fn(
        &(dyn diagnosis::Kinship + 'static),
        &diagnosis::Finding,
        &diagnosis::Finding,
    ) -> bool = diagnosis::Kinship::rules_out;
};

// diagnosis: traits
const _: fn() = || {
    traits!(diagnosis::Around: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::BackupAnswer: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Basis: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::CitedLine: Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
    traits!(diagnosis::Claims: Clone, Debug, Default, PartialEq, Serialize);
    traits!(diagnosis::CloseUp: Clone, Debug, PartialEq);
    traits!(diagnosis::CloseUps: Clone, Debug, Default, PartialEq);
    traits!(diagnosis::Complaint: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::Count: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Counted: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Covered: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::DataAnswer: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::EditedLine: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Effect: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::FaultAnswer: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::GapPlace: Clone, Copy, Debug, PartialEq, Eq);
    traits!(diagnosis::Happened: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Hazard: Clone, Copy, Debug, PartialEq, Eq);
    traits!(diagnosis::HeadlineKind: Clone, Copy, Debug, PartialEq, Eq);
    traits!(diagnosis::Importance: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::InstanceRow: Clone, Debug, PartialEq, Serialize);
    traits!(diagnosis::Lack: Clone, Copy, Debug, PartialEq, Eq);
    traits!(diagnosis::LineCounts: Clone, Debug, Default, PartialEq);
    traits!(diagnosis::LogChart: Clone, Debug, Default, PartialEq);
    traits!(diagnosis::LogGap: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::LogState: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::Margin: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::PartState: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Possibility: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Reply: Clone, Copy, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::SettingRow: Clone, Debug, PartialEq, Serialize);
    traits!(diagnosis::ShortPath: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::ShortPaths: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::Start: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::StateAtEnd: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Story: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::StoryKind: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::StoryRow: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::Subject: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Tail: Clone, Copy, Debug, PartialEq, Serialize);
    traits!(diagnosis::Timing: Clone, Debug, PartialEq, Serialize);
    traits!(diagnosis::axis::ClockNote: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::axis::ClockNoteKind: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::axis::TimeAxis: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::axis::Window: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::axis::ZoneBasis: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::excerpts::Context: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::excerpts::Excerpts: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::excerpts::LineLevel: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::excerpts::MergedLine: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::excerpts::NumberedLine: Clone, Debug, PartialEq, Eq);
    traits!(diagnosis::excerpts::WindowLines: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::log_record::Dating: Clone, Copy, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::log_record::IdNames: Clone, Debug, Default);
    traits!(diagnosis::log_record::LineCounts: Clone, Debug, Default, PartialEq, Eq);
    traits!(diagnosis::log_record::LogRecord: Clone, Copy, Debug);
    traits!(diagnosis::log_record::RecordBody: Clone, Copy, Debug);
    traits!(diagnosis::Claim<diagnosis::Count>: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::MsRange: From<diagnosis::TimeSpan>);
    traits!(diagnosis::axis::Window: From<diagnosis::MsRange>);
};

// diagnosis: variants
const _: fn() = || {
    let _ = |it: diagnosis::Basis| {
        use diagnosis::Basis::*;
        match it {
            Headline
            | UnreadInput
            | UnreadFiles
            | Question
            | TooLittle
            | SimilarReports
            | Lines { kinds: _, lacks: _, .. }
            | CompleteHealth
            | SlowedHealth
            | PartialHealth => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::Complaint| {
        use diagnosis::Complaint::*;
        match it {
            SlowRequest | SlowFsync | Error => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::Counted| {
        use diagnosis::Counted::*;
        match it {
            LeaderElections | LeaderChanges | Transfers | SlowFsyncs | Snapshots
            | DroppedResponses | Logins | LargeLists | Refusals => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::GapPlace| {
        use diagnosis::GapPlace::*;
        match it {
            Before | Within | After => (),
        }
    };
    let _ = |it: diagnosis::HeadlineKind| {
        use diagnosis::HeadlineKind::*;
        match it {
            Cluster | NoEvidence | NotRead | PartlyRead => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::Importance| {
        use diagnosis::Importance::*;
        match it {
            Routine | Minor | Change | Trouble | Failure => (),
        }
    };
    let _ = |it: diagnosis::Lack| {
        use diagnosis::Lack::*;
        match it {
            Log | Answers => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::LogState| {
        use diagnosis::LogState::*;
        match it {
            RoleUnknown | Stopped | Unreachable | Started | Crashed => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::PartState| {
        use diagnosis::PartState::*;
        match it {
            Serves | Removed | Paused | Stopped | NoLeader | Rejected | Running | Refusing
            | Down | UpAgain => (),
            _ => (),
        }
    };
    let _ = |it: diagnosis::Reply| {
        use diagnosis::Reply::*;
        match it {
            Yes | No | Unknown => (),
        }
    };
    let _ = |it: diagnosis::StoryKind| {
        use diagnosis::StoryKind::*;
        match it {
            Reboot | Job | OutOfMemory | Stop | Crash | Start | Restart | FailedStart
            | MemberAdded | MemberRemoved | Defragmentation | DiskStall | LateHeartbeat
            | RequestStall | SlowRequests | PeerLoss | PeerBack | NoLeader | Election
            | LeaderMove | LeaderFound | Snapshot | Alarm | AlarmCleared | Fault
            | FailedRequests | ClientErrors | ClientChange | Measured | Setting | Warning
            | Backup | Compaction => (),
        }
    };
    let _ = |it: diagnosis::Subject| {
        use diagnosis::Subject::*;
        match it {
            Member(_) | Link { from: _, to: _, .. } | Cluster => (),
        }
    };
    let _ = |it: diagnosis::Tail| {
        use diagnosis::Tail::*;
        match it {
            P99(_) | Slowest(_) => (),
        }
    };
    let _ = |it: diagnosis::axis::ClockNoteKind| {
        use diagnosis::axis::ClockNoteKind::*;
        match it {
            TypedAs(_)
            | Corrected(_)
            | Differ(_)
            | SameZoneAssumed
            | Shifted(_)
            | ZoneAssumed(_, _)
            | WrittenIn(_)
            | YearAssumed(_)
            | NoLeapDayAssumed => (),
        }
    };
    let _ = |it: diagnosis::axis::ZoneBasis| {
        use diagnosis::axis::ZoneBasis::*;
        match it {
            Elections | Host | OtherEvidence => (),
        }
    };
    let _ = |it: diagnosis::excerpts::LineLevel| {
        use diagnosis::excerpts::LineLevel::*;
        match it {
            Debug | Info | Warn | Error | Fatal => (),
        }
    };
    let _ = |it: diagnosis::log_record::Dating| {
        use diagnosis::log_record::Dating::*;
        match it {
            Undated | Second | Exact => (),
        }
    };
};

// render: fields
const _: fn() = || {
    fields!(render::story::Footer { remarks: Vec<String>, next: Vec<render::story::NextCommand> });
    fields!(render::story::NextCommand { purpose: &'static str, command: String });
};

// render: functions
const _: fn() = || {
    let _: fn(&diagnosis::axis::TimeAxis, Timestamp) -> String = render::axis::argument;
    let _: fn(&diagnosis::axis::TimeAxis, Timestamp) -> String = render::axis::clock;
    let _: fn(&diagnosis::axis::TimeAxis, Timestamp) -> String = render::axis::day;
    let _: fn(&diagnosis::axis::TimeAxis, &_) -> String = render::axis::heading;
    let _: fn(&diagnosis::axis::TimeAxis, Timestamp) -> String = render::axis::machine;
    let _: fn(&diagnosis::axis::TimeAxis, &_) -> Vec<String> = render::axis::notes;
    let _: fn(Offset) -> String = render::axis::offset;
    let _: fn(&mut String, &diagnosis::axis::TimeAxis, Timestamp) = render::axis::push_machine;
    let _: fn(&mut String, &diagnosis::axis::TimeAxis, Timestamp) = render::axis::push_precise;
    let _: fn(&diagnosis::axis::TimeAxis, diagnosis::axis::Window, &_) -> String =
        render::axis::span;
    let _: fn(&diagnosis::axis::TimeAxis, Timestamp) -> String = render::axis::time;
    let _: fn(&diagnosis::axis::TimeAxis) -> Option<String> = render::axis::zone;
    let _: fn(&diagnosis::Diagnosis, &diagnosis::CloseUps, &_, &mut dyn Write) -> io::Result<()> =
        render::html::write_with;
    let _: fn(
        &mut render::log_lines::LineWriter<'static>,
        &diagnosis::log_record::LogRecord,
        &mut dyn Write,
    ) -> io::Result<()> = render::log_lines::LineWriter::write;
    let _: fn(render::log_lines::LineWriter<'static>, &mut dyn Write) -> io::Result<()> =
        render::log_lines::LineWriter::finish;
    let _: fn(&diagnosis::log_record::LineCounts, &diagnosis::axis::TimeAxis, &_) -> Vec<String> =
        render::log_lines::notes;
    let _: fn(
        &[diagnosis::excerpts::Context],
        &_,
        render::log_lines::LineFormat,
        &mut dyn Write,
    ) -> io::Result<()> = render::log_lines::write_contexts;
    let _: fn(&diagnosis::Diagnosis, Option<&str>, &_, usize, &mut dyn Write) -> io::Result<()> =
        render::story::happened::write;
    let _: fn(&diagnosis::Story, &mut dyn Write) -> io::Result<()> = render::story::json::write;
    let _: fn(&diagnosis::Story, &render::story::Footer, &_, &mut dyn Write) -> io::Result<()> =
        render::story::markdown::write;
    let _: fn(
        &diagnosis::Story,
        &diagnosis::ShortPaths,
        &render::story::Footer,
        &_,
        usize,
        &mut dyn Write,
    ) -> io::Result<()> = render::story::text::write;
    let _ = |format: render::log_lines::LineFormat,
             axis: &diagnosis::axis::TimeAxis,
             names: &diagnosis::log_record::IdNames| {
        let _ = render::log_lines::LineWriter::new(
            format,
            axis,
            names,
            ["db-1"].into_iter(),
            false,
            &words::EN,
        );
    };
};

// render: traits
const _: fn() = || {
    traits!(render::log_lines::LineFormat: Clone, Copy, Debug, PartialEq, Eq);
    traits!(render::log_lines::LineWriter: Debug);
    traits!(render::story::Footer: Clone, Debug, Default);
    traits!(render::story::NextCommand: Clone, Debug);
};

// render: variants
const _: fn() = || {
    let _ = |it: render::log_lines::LineFormat| {
        use render::log_lines::LineFormat::*;
        match it {
            Text | Json | Markdown => (),
        }
    };
};
