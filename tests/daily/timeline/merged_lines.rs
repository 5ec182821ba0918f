//! `--lines` prints every line of a window once and in order, however the logs are stored.

use std::{fs, path::Path};

use etcd_triage::{
    analyze::{self, LinesError, SecondReading},
    bundle::{Input, Limits, NoRoom, Spool},
    diagnosis::axis::Window,
    facts::clocks::Clocks,
};
use jiff::Timestamp;
use proptest::{collection::vec, option, prelude::*, sample::Index, test_runner::RngSeed};
use serde_json::json;

use crate::archives::{self, Files};

/// 2026-11-22 02:14:00 UTC, in milliseconds.
const START: i64 = 1_795_313_640_000;

/// Its equal frames must not be taken for copies.
const TRACE: [&str; 5] =
    ["goroutine 7 [running]:", "main.walk(0x1)", "main.walk(0x1)", "main.run(0x2)", "main.main()"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Form {
    Zap,
    Capnslog,
    /// With whole seconds, so that most lines have the time of another.
    Journal,
    JournalJson,
    Cri,
    Docker,
}

/// A line as its member wrote it.
#[derive(Clone, Debug)]
struct Written {
    ms: i64,
    message: String,
    is_trace: bool,
}

/// The log of a member, and the way in which it is stored.
#[derive(Clone, Debug)]
struct Log {
    form: Form,
    /// For each event the time since the last one, its repeats, and the length of its trace.
    events: Vec<(i64, usize, usize)>,
    cuts: Vec<Index>,
    /// The ends of a stretch that another file has too.
    copy: Option<(Index, Index)>,
    is_reversed: bool,
    has_dates_in_names: bool,
}

fn log() -> impl Strategy<Value = Log> {
    use Form::*;
    let form = prop::sample::select(vec![Zap, Zap, Capnslog, Journal, JournalJson, Cri, Docker]);
    let trace = prop_oneof![3 => Just(0), 1 => 1..=TRACE.len()];
    let events = vec((prop::sample::select(vec![0, 1, 250, 1000, 2300]), 1..3_usize, trace), 3..14);
    (
        form,
        events,
        vec(any::<Index>(), 0..4),
        option::of(any::<(Index, Index)>()),
        any::<[bool; 2]>(),
    )
        .prop_map(|(form, events, cuts, copy, [is_reversed, has_dates_in_names])| Log {
            form,
            events,
            cuts,
            copy,
            is_reversed,
            has_dates_in_names,
        })
}

fn time(ms: i64) -> Timestamp {
    Timestamp::from_millisecond(START + ms).expect("the time is valid")
}

impl Log {
    fn lines(&self) -> Vec<Written> {
        let (mut lines, mut now) = (Vec::new(), 7);
        for (n, (step, repeats, trace)) in self.events.iter().enumerate() {
            now += step;
            let ms = if self.form == Form::Journal { now - now % 1000 } else { now };
            let event = Written { ms, message: format!("mvcc: event {n}"), is_trace: false };
            lines.extend(vec![event; *repeats]);
            let frame = |frame: &&str| Written { ms, message: (*frame).to_owned(), is_trace: true };
            lines.extend(TRACE.iter().take(*trace).map(frame));
        }
        lines
    }

    fn format(&self, line: &Written, host: &str) -> String {
        let (at, message) = (time(line.ms), &line.message);
        let own = match self.form {
            _ if line.is_trace => message.clone(),
            Form::Capnslog => format!("{} I | {message}", at.strftime("%F %T%.6f")),
            _ => format!(
                r#"{{"level":"info","ts":"{at:.3}","caller":"mvcc/a.go:1","msg":"{message}"}}"#
            ),
        };
        match self.form {
            Form::Zap | Form::Capnslog => own,
            Form::Journal => format!("{}+0000 {host} etcd[7]: {message}", at.strftime("%FT%T")),
            Form::JournalJson => json!({"__REALTIME_TIMESTAMP": at.as_microsecond().to_string(),
                "_HOSTNAME": host, "SYSLOG_IDENTIFIER": "etcd", "MESSAGE": own})
            .to_string(),
            Form::Cri => format!("{at:.9} stderr F {own}"),
            Form::Docker => {
                format!(r#"{{"log":{},"stream":"stderr","time":"{at:.9}"}}"#, json!(own + "\n"))
            }
        }
    }

    fn text(&self, lines: &[Written], host: &str) -> Vec<u8> {
        let mut texts: Vec<String> = lines.iter().map(|it| self.format(it, host) + "\n").collect();
        // Nothing shows the direction of a file whose lines all have one time.
        let times = || lines.iter().filter(|line| !line.is_trace).map(|line| line.ms);
        if self.is_reversed && times().min() < times().max() {
            texts.reverse();
        }
        texts.concat().into_bytes()
    }

    fn files(&self, host: &str) -> Files {
        let lines = self.lines();
        let part =
            |from: usize, to: usize| self.text(lines.get(from..to).unwrap_or_default(), host);
        let mut ends: Vec<usize> = self.cuts.iter().map(|cut| cut.index(lines.len())).collect();
        ends.extend([0, lines.len()]);
        ends.sort_unstable();
        let mut files = Files::new();
        for (age, (from, to)) in ends.iter().zip(ends.iter().skip(1)).rev().enumerate() {
            let text = part(*from, *to);
            let (name, bytes) = match age {
                0 => ("etcd.log".to_owned(), text),
                _ if self.has_dates_in_names => (format!("etcd.log-202611{}", 22 - age), text),
                1 => ("etcd.log.1".to_owned(), text),
                _ => (format!("etcd.log.{age}.gz"), archives::gzip(&text)),
            };
            files.push((format!("nodes/{host}/{name}"), bytes));
        }
        if let Some((a, b)) = self.copy {
            let (a, b) = (a.index(lines.len()), b.index(lines.len()));
            // The copy begins at a time, as that of `--since` does.
            let since = lines.get(a.min(b)).map(|line| line.ms);
            let from = lines.partition_point(|line| Some(line.ms) < since);
            files.push((format!("nodes/{host}/copy.log"), part(from, a.max(b) + 1)));
        }
        files
    }
}

fn packed(files: Files, packing: u8, folder: &Path) -> Input {
    let nested = |name: &str, bytes| Input::Memory(vec![(name.to_owned(), bytes)]);
    match packing {
        0 => Input::Path(archives::folder(&folder.join("logs"), &files)),
        1 => nested("logs.zip", archives::zip(&files, zip::CompressionMethod::Stored)),
        2 => {
            let path = folder.join("logs.tar.gz");
            #[expect(clippy::disallowed_methods, reason = "the test writes its input")]
            fs::write(&path, archives::gzip(&archives::tar(&files))).expect("it is written");
            Input::Path(path)
        }
        _ => Input::Memory(files.into_iter().rev().collect()),
    }
}

fn merged(input: Input, limits: &Limits, window: Window) -> Result<Vec<String>, LinesError> {
    let inputs = &[input];
    let evidence = &analyze::read(inputs, limits)?;
    let reading = SecondReading { inputs, limits, evidence };
    let mut printed = Vec::new();
    analyze::lines(reading, &Clocks::of(&evidence.facts), window, &[])?
        .for_each(|record| {
            let ms = record.time.unwrap_or_default().as_millisecond() - START;
            printed.push(format!("{ms} {} {}", record.label, record.body.message));
            Ok(())
        })
        .expect("the lines are read back");
    Ok(printed)
}

fn seeded() -> ProptestConfig {
    let config = ProptestConfig::default();
    let is_chosen = config.rng_seed != RngSeed::Random;
    if is_chosen {
        config
    } else {
        ProptestConfig { cases: 100, rng_seed: RngSeed::Fixed(1), ..config }
    }
}

proptest! {
    #![proptest_config(seeded())]

    #[test]
    fn every_line_of_the_window_is_printed_once_and_in_order(
        logs in vec(log(), 1..4),
        window in option::of((0..6000_i64, 0..6000_i64)),
        packing in 0..4_u8,
        sort_bytes in prop::sample::select(vec![1 << 20, 2000, 0]),
        threads in 1..3_usize,
    ) {
        let window = window.map_or(Window::ALL, |(since, length)| Window {
            since: time(since),
            until: time(since + length),
        });
        let (mut files, mut wanted) = (Files::new(), Vec::new());
        for (log, host) in logs.iter().zip(["db-1", "db-2", "db-3"]) {
            files.extend(log.files(host));
            let lines = log.lines().into_iter().filter(|line| window.contains(time(line.ms)));
            wanted.extend(lines.map(|it| (it.ms, format!("{} {host} {}", it.ms, it.message))));
        }
        wanted.sort_by_key(|(ms, _)| *ms);
        let wanted: Vec<String> = wanted.into_iter().map(|(_, line)| line).collect();
        let folder = tempfile::tempdir().unwrap();
        let sort_spool = Spool::open([folder.path().to_owned()]);
        let limits = Limits { sort_bytes, sort_spool, threads, ..Limits::default() };
        let shown: Vec<_> =
            files.iter().map(|(path, it)| format!("{path}\n{}", String::from_utf8_lossy(it))).collect();
        let printed = merged(packed(files, packing, folder.path()), &limits, window).unwrap();
        prop_assert_eq!(printed, wanted, "\n{}", shown.join("\n"));
    }
}

#[test]
fn only_many_wanted_lines_need_a_spool() {
    for is_reversed in [false, true] {
        let log = Log {
            form: Form::Zap,
            events: vec![(1000, 1, 0); 200],
            cuts: Vec::new(),
            copy: None,
            is_reversed,
            has_dates_in_names: false,
        };
        let limits = Limits { sort_bytes: 4000, ..Limits::default() };
        let read = |window| merged(Input::Memory(log.files("db-1")), &limits, window);
        assert!(matches!(read(Window::ALL), Err(LinesError::NoRoom(NoRoom::Missing))));
        assert_eq!(read(Window { since: time(50_000), until: time(55_000) }).unwrap().len(), 5);
    }
}
