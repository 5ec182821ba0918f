//! Tests the charts over time, and the history in each report format.

use etcd_triage::{
    analyze,
    bundle::Quote,
    diagnosis::{
        Condition, Diagnosis, Evidence, History, MemberChart, MsRange, PatternRow, Quantity,
        SeriesGap, SeriesRow, TimeSpan,
    },
    facts::Series,
    parse::series::Step,
    recording::{Interval, Sample, Signal, format::Origin},
    render,
    words::{EN, Words, ZH},
};
use jiff::Timestamp;

use super::{assert_self_contained, html, html_text, markdown, markup::parsed};
use crate::analysis::{diagnose_file, read_files};

/// 2026-11-02 00:00:00 UTC.
const START_MS: i64 = 1_793_577_600_000;
const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 1440 * MINUTE_MS;
const STEP_MS: i64 = 5 * MINUTE_MS;

const STALL: MsRange = MsRange { from: START_MS + 9 * DAY_MS, to: START_MS + 9 * DAY_MS + STEP_MS };
const GAP: MsRange = MsRange { from: START_MS + 2 * DAY_MS, to: START_MS + 6 * DAY_MS };
const SHORT_GAP: MsRange = MsRange { from: STALL.from + DAY_MS, to: STALL.to + DAY_MS };

const SAYS: &str = "The disk of db-2 stalled for 5 s.";

/// Returns a line that stands for a row of numbers. A `Quote` can only be created by reading input.
fn row() -> Quote {
    let line =
        "2026-11-22 16:05:01.1 W | wal: sync duration of 3.2s, expected less than 1s 30000 65000";
    diagnose_file("rows.txt", line).findings.remove(0).evidence.remove(0).quote
}

/// Returns two weeks of a host with 30 000 fsyncs of 2 ms in each step, and two gaps. One fsync of
/// db-2 takes 5 s, which hardly moves the mean.
fn series(host: &str) -> Series {
    let quote = row();
    let step = |from_ms: i64| {
        let mut end = Sample::new(from_ms + STEP_MS);
        let stalls = i64::from(host == "db-2" && from_ms == STALL.from);
        end.set(Signal::Fsyncs, 30_000);
        end.set(Signal::FsyncMs, 60_000 + 5000 * stalls);
        end.set(Signal::FsyncsOver32Ms, 3 + stalls);
        end.set(Signal::FsyncsOver4096Ms, stalls);
        end.set(Signal::IsLeader, i64::from((host == "db-2") == (from_ms <= STALL.from)));
        Step { interval: Interval::new(from_ms, end), quote: quote.clone(), users: Vec::new() }
    };
    let is_recorded = |at: &i64| [GAP, SHORT_GAP].iter().all(|it| !(it.from..it.to).contains(at));
    let times = (0..14 * DAY_MS / STEP_MS).map(|n| START_MS + n * STEP_MS);
    Series {
        member: None,
        host: host.into(),
        origin: Origin::Prometheus,
        step_ms: STEP_MS,
        device: None,
        sees_all_processes: false,
        steps: times.filter(is_recorded).map(step).collect(),
        notes: Vec::new(),
    }
}

fn diagnose(series: Vec<Series>) -> Diagnosis {
    let mut evidence = read_files(&[("empty.txt", "")]);
    evidence.facts.series = series;
    analyze::judge(&evidence, &EN)
}

fn span(range: MsRange) -> TimeSpan {
    let at = |ms| Timestamp::from_millisecond(ms).expect("a time in 2026");
    TimeSpan { from: at(range.from), to: at(range.to) }
}

/// Returns a diagnosis with charts, and with a history whose sentences the tests know.
pub(crate) fn recorded() -> Diagnosis {
    let mut diagnosis = diagnose(vec![series("db-1"), series("db-2")]);
    let shown = Evidence::of(row()).member(Some("db-2".into())).note("an fsync took over 4 s");
    diagnosis.verdict.headline = "No cause is known.".to_owned();
    diagnosis.history = Some(History {
        says: "Two members were measured for 14 days.".to_owned(),
        sources: vec![SeriesRow {
            member: "db-2".into(),
            origin: "watch",
            span: span(MsRange { from: START_MS, to: START_MS + 14 * DAY_MS }),
            step_us: 300_000_000,
            gaps: vec![SeriesGap { span: span(SHORT_GAP), why: "rebooted" }],
        }],
        patterns: vec![PatternRow {
            kind: "disk-stall",
            label: "disk stall".to_owned(),
            code: None,
            state: "over",
            members: vec!["db-2".into()],
            says: SAYS.to_owned(),
            moved_first: Some("First sign: more writes.".to_owned()),
            count: 1,
            period_us: None,
            suspect: None,
            episodes: vec![span(STALL)],
            evidence: vec![Evidence { kind: Some("series"), ..shown }],
        }],
    });
    diagnosis
}

fn member_chart(series: Vec<Series>) -> MemberChart {
    diagnose(series).charts.expect("there are series").whole.members.remove(0)
}

/// Returns the short or the full text report on one line.
fn text(diagnosis: &Diagnosis, words: &Words, is_full: bool) -> String {
    let mut out = Vec::new();
    let write = if is_full { render::text::write_all } else { render::text::write };
    write(diagnosis, words, 200, &mut out).expect("memory takes all output");
    String::from_utf8(out)
        .expect("reports are UTF-8")
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn one_slow_fsync_in_two_weeks_is_the_only_spike_among_few_points() {
    let points = &member_chart(vec![series("db-2")]).lines[&Quantity::Fsync];
    assert!(points.len() <= 240, "{} points", points.len());
    let spikes: Vec<_> = points.iter().filter(|point| point.value > 0.003).collect();
    assert_eq!(spikes.len(), 1, "{spikes:?}");
    assert_eq!((spikes[0].value, spikes[0].range.within(STALL)), (4.096, Some(STALL)));
}

#[test]
fn every_gap_is_marked_and_breaks_the_line() {
    let chart = member_chart(vec![series("db-2")]);
    assert_eq!(chart.conditions[&Condition::NotRecorded], [GAP, SHORT_GAP]);
    let points = &chart.lines[&Quantity::Fsync];
    assert_eq!(points.iter().filter(|point| !point.is_joined).count(), 3);
    assert!(points.iter().all(|it| it.range.to <= GAP.from || it.range.from >= GAP.to));
    assert_eq!(chart.conditions[&Condition::Leader].last().map(|it| it.to), Some(STALL.to));
}

#[test]
fn a_coarser_source_fills_only_the_gaps_of_a_finer_one() {
    let mut watched = Series { origin: Origin::Watch, ..series("db-1") };
    watched.steps.retain(|step| step.interval.from_ms >= GAP.to);
    let chart = member_chart(vec![Series { host: "db-1".into(), ..series("db-2") }, watched]);
    let points = &chart.lines[&Quantity::Fsync];
    assert!(points.iter().any(|point| point.range.from == START_MS));
    assert!(points.iter().all(|point| point.value < 0.003));
}

#[test]
fn the_page_names_peaks_episodes_limits_and_gaps() {
    let diagnosis = recorded();
    assert_self_contained(&parsed(&html(&diagnosis)).unwrap());
    let page = html_text(&diagnosis);
    for words in [
        "WAL fsync peak ≥ 4 s on db-2 recommended p99: 10 ms",
        "disk stall (db-2) 1 episode",
        "Role leader follower not recorded",
        "\nnot recorded\n",
    ] {
        assert!(page.contains(words), "{words:?} is not on the page:\n{page}");
    }
}

#[test]
fn every_format_tells_the_history_and_shows_notes_in_place_of_numbers() {
    let diagnosis = recorded();
    let (short, full) = (text(&diagnosis, &EN, false), text(&diagnosis, &EN, true));
    let detailed = [full, markdown(&diagnosis).replace("**", ""), html_text(&diagnosis)];
    for report in detailed.iter().chain([&short]) {
        for words in [
            "Earlier: The disk of db-2 stalled for 5 s. First sign: more writes.",
            "History: Two members were measured for 14 days.",
            "an fsync took over 4 s",
            "rows.txt:1",
        ] {
            assert!(report.contains(words), "{words:?} is missing:\n{report}");
        }
        assert!(!report.contains("30000 65000"), "{report}");
    }
    for words in ["2026-11-11 00:00:00 to 00:05:00 UTC (5 min)", "the host was rebooted"] {
        assert!(detailed.iter().all(|report| report.contains(words)), "{words:?} is missing");
        assert!(!short.contains(words));
    }
    assert!(text(&diagnosis, &ZH, true).contains("没有记录"));
}

#[test]
fn a_pattern_in_the_headline_adds_only_its_first_sign() {
    let mut diagnosis = recorded();
    diagnosis.verdict.headline = SAYS.to_owned();
    let short = text(&diagnosis, &EN, false);
    assert_eq!([SAYS, "First sign"].map(|words| short.matches(words).count()), [1, 1], "{short}");
}
