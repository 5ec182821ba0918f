//! Gets the history of the members from a Prometheus, and stores it as recordings. Of the site's
//! labels, only the members' instances and their disks reach the bundle.

mod address;
mod client;
mod ranges;
mod series;
mod services;
mod targets;

use std::{collections::BTreeMap, io, path::PathBuf};

pub use address::{Address, Credentials, Service};
use client::{Client, Failure};
use ranges::{Part, Ranges};

use super::{
    Options, Plan, Site, Step, StepAction,
    member_list::ListedMember,
    plan::table::{self, PlanValues},
    process::Sink,
    record::{Keep, Recorder},
    redact_text,
    row::{Runner, clock, record_output, set_state},
    timestamp,
};
use crate::{
    bundle::{Row, RowState},
    recording::{
        Sample,
        format::{Header, Note, Record, Writer},
    },
    sort::StableSort,
};

/// The points that are held in memory before they are written, at 16 bytes each.
const MAX_PART_POINTS: u64 = 750_000;

/// The size of a point in a recording, including the signals that are not measured.
const BYTES_PER_POINT: u64 = 4;

/// The reason recorded when the site's rules have dropped the histogram of fsyncs.
const NO_FSYNCS: &str = "Prometheus has no etcd_disk_wal_fsync_duration_seconds, so its samples cannot show a slow disk";

/// A Prometheus, and what to ask of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prometheus {
    /// Where it is.
    pub address: Address,
    /// The credentials for a URL.
    pub credentials: Credentials,
    /// The authority that signed its certificate.
    pub cacert: Option<String>,
    /// Label matchers that select the cluster, without braces.
    pub selector: Option<String>,
    /// The start of the window, in seconds since 1970.
    pub from_secs: i64,
    /// The end of the window.
    pub to_secs: i64,
    /// The name of the program that sends the requests.
    tool: &'static str,
    /// Its path, if it is installed.
    program: Option<PathBuf>,
}

impl Prometheus {
    /// Creates a request for a window, in seconds since 1970.
    pub fn new(site: &Site, address: Address, [from_secs, to_secs]: [i64; 2]) -> Self {
        let tools: &[_] =
            if matches!(address, Address::Url(_)) { &["curl"] } else { &["kubectl", "oc"] };
        let installed = tools.iter().find(|tool| site.program(tool).is_some());
        let tool = installed.or(tools.first()).copied().unwrap_or_default();
        let (credentials, program) = (Credentials::default(), site.program(tool));
        Self {
            address,
            credentials,
            cacert: None,
            selector: None,
            from_secs,
            to_secs,
            tool,
            program,
        }
    }

    /// Returns the command of a request, without its query.
    pub fn argv(&self) -> Vec<String> {
        self.command(&self.address, "query")
    }

    /// Whether a row of a manifest is about a Prometheus.
    pub fn has_row(row: &Row) -> bool {
        row.path.contains("/history/prometheus-")
    }
}

impl PlanValues for Prometheus {
    fn values(&self, name: &str, _: &str) -> Vec<String> {
        (name == "prometheus").then(|| self.tool.to_owned()).into_iter().collect()
    }

    fn set_action(&self, step: &mut Step, _: &str, _: &str, _: Vec<String>) {
        step.action = StepAction::Prometheus(Box::new(self.clone()));
    }
}

impl Plan {
    /// Returns an empty plan, for a host that reaches a Prometheus and has no etcd.
    pub fn prometheus_only() -> Self {
        let found = "this host: no etcd is found here, so only Prometheus is asked";
        Self { found: vec![found.to_owned()], ..Self::default() }
    }

    /// Adds the step for a Prometheus. One that must be found through an API server that is down
    /// is left out.
    pub fn add_prometheus(&mut self, prometheus: &Prometheus, options: &Options) {
        let has_api_server = self.steps.iter().any(|step| step.path.contains("/apiserver-metrics"));
        if has_api_server || prometheus.address != Address::AnyService {
            self.steps.extend(table::steps(options, prometheus));
        }
    }
}

fn warned(warning: &str) -> String {
    format!("Prometheus warned that its answer may be incomplete: {warning}")
}

/// Asks a Prometheus within the step's limits. Returns a row for each recording, and one more if
/// something is missing. Fails only if the output cannot be written.
pub(super) fn gather(
    runner: &Runner<'_>,
    (step, prometheus): (&Step, &Prometheus),
    planned: &Row,
    listed: &[ListedMember],
) -> io::Result<Vec<Row>> {
    // A quarter of the remaining time is left for the files of a stopped member.
    let deadline = runner.stop.wind_down_deadline(step.timeout);
    let deadline = deadline.min(runner.stop.deadline(step.timeout));
    let address = prometheus.address.clone();
    let mut client = Client { prometheus, runner, address, deadline, uses_proxy: None };
    let (begun, started) = (clock(), timestamp());
    let found = connect(&mut client, listed);
    let argv = prometheus.command(&client.address, "query");
    let argv = argv.iter().map(|word| redact_text(runner.redactor, word)).collect();
    let mut files = Files {
        runner,
        planned: Row { argv, started: Some(started), ..planned.clone() },
        rows: Vec::new(),
        bytes_left: step.keep.cap(),
        oldest_ms: BTreeMap::new(),
    };
    let missing = match found {
        Ok(Some(targets)) => files.write_all(Ranges::new(client, targets))?,
        Ok(None) => Some((RowState::NotFound, targets::NO_SERIES.to_owned())),
        Err(failure) => Some((state_of(&failure), failure.reason().to_owned())),
    };
    if let Some((state, why)) = missing {
        // Nobody asked for a Prometheus by name, so the collection is complete without it.
        let state =
            if prometheus.address == Address::AnyService { RowState::Skipped } else { state };
        let mut row = files.next_row();
        set_state(&mut row, state, why);
        files.rows.push(row);
    }
    for why in files.rows.iter_mut().filter_map(|row| row.why.as_mut()) {
        *why = redact_text(runner.redactor, why);
    }
    if let Some(first) = files.rows.first_mut() {
        first.ms = u64::try_from(begun.elapsed().as_millis()).ok();
    }
    Ok(files.rows)
}

fn state_of(failure: &Failure) -> RowState {
    match failure {
        Failure::TooSlow(_) | Failure::OutOfTime => RowState::TimedOut,
        Failure::TooLarge(_) | Failure::Other(_) => RowState::Failed,
        Failure::Stopped => RowState::Skipped,
    }
}

/// Points the client to a Prometheus that has series of etcd, and returns their targets.
fn connect(
    client: &mut Client<'_>,
    listed: &[ListedMember],
) -> Result<Option<targets::Targets>, Failure> {
    if client.address != Address::AnyService {
        return targets::find(client, listed);
    }
    let not_asked = |why: &str| {
        Failure::Other(format!(
            "no Prometheus could be queried through kubectl: choose one with --prometheus ({why})"
        ))
    };
    let mut outcome = Err(not_asked("none was found"));
    for address in services::find(client).map_err(|failure| not_asked(failure.reason()))? {
        client.address = address;
        match targets::find(client, listed) {
            Ok(Some(targets)) => return Ok(Some(targets)),
            Ok(None) => outcome = Ok(None),
            Err(failure) => outcome = outcome.map_err(|_| not_asked(failure.reason())),
        }
    }
    outcome
}

/// The recordings that have been written.
struct Files<'a> {
    runner: &'a Runner<'a>,
    planned: Row,
    rows: Vec<Row>,
    bytes_left: u64,
    /// The time of the oldest sample of each member.
    oldest_ms: BTreeMap<String, i64>,
}

impl Files<'_> {
    fn next_row(&self) -> Row {
        let ending = format!("-{}.recording", self.rows.len() + 1);
        Row { path: self.planned.path.replace("-1.recording", &ending), ..self.planned.clone() }
    }

    /// Writes the window part by part. Returns the state and reason of what is missing.
    fn write_all(&mut self, mut ranges: Ranges<'_>) -> io::Result<Option<(RowState, String)>> {
        let mut is_cut = false;
        while ranges.has_more() && !is_cut {
            let max_points = (self.bytes_left / BYTES_PER_POINT).clamp(1, MAX_PART_POINTS);
            is_cut = self.write_part(ranges.next_part(max_points as usize))?;
        }
        let time = |ms: i64| {
            let at = jiff::Timestamp::from_millisecond(ms).unwrap_or_default();
            at.strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
        };
        let since = self.oldest_ms.values().min().map(|ms| time(*ms));
        let (state, why) = match (&ranges.failure, &ranges.failure_of_hosts) {
            _ if is_cut => (RowState::Skipped, super::NO_ROOM_REASON),
            (Some(failure), _) => (state_of(failure), failure.reason()),
            _ if since.is_none() => (RowState::NotFound, targets::NO_SERIES),
            _ if !ranges.has_fsyncs => return Ok(Some((RowState::Skipped, NO_FSYNCS.to_owned()))),
            (None, Some(failure)) => {
                let why = format!("node_exporter series are missing: {}", failure.reason());
                return Ok(Some((RowState::Skipped, why)));
            }
            (None, None) => return Ok(None),
        };
        let earlier = since.map(|since| format!("the series before {since} are missing: {why}"));
        Ok(Some((state, earlier.unwrap_or_else(|| why.to_owned()))))
    }

    /// Writes a recording for each member. Returns whether older samples had no room.
    fn write_part(&mut self, part: Part) -> io::Result<bool> {
        let recordings = part.columns.into_recordings();
        if let Some((_, warning)) = part.warnings.first().filter(|_| recordings.is_empty()) {
            let mut row = self.next_row();
            set_state(&mut row, RowState::Skipped, warned(warning));
            self.rows.push(row);
        }
        let (share, mut is_cut) = (self.bytes_left / recordings.len().max(1) as u64, false);
        for (header, mut samples) in recordings {
            // The newer part begins with the sample with which this one ends.
            let end_ms = self.oldest_ms.get(&header.host).copied().unwrap_or(i64::MAX);
            samples.retain(|sample| sample.at_ms <= end_ms);
            let mut text = text_of(&header, &samples, &part.warnings);
            while text.len() as u64 > share && !samples.is_empty() {
                samples.drain(..samples.len().div_ceil(4));
                (text, is_cut) = (text_of(&header, &samples, &part.warnings), true);
            }
            let Some(first) = samples.first().filter(|first| first.at_ms < end_ms) else {
                continue;
            };
            self.oldest_ms.insert(header.host, first.at_ms);
            let mut row = Row { state: Some(RowState::Collected), ..self.next_row() };
            row.why = part.warnings.first().map(|(_, warning)| warned(warning));
            let path = self.runner.spool.prepare_path(&row.path)?;
            let mut out =
                Recorder::new(path, Keep::Head(self.bytes_left), self.runner.redactor, None);
            out.take(text.as_bytes())?;
            record_output(out.finish()?, &mut row);
            let counts = self.runner.redactor.borrow_mut().take_counts();
            row.redactions = counts.into_iter().map(|(kind, n)| (kind.to_owned(), n)).collect();
            self.bytes_left = self.bytes_left.saturating_sub(row.bytes.unwrap_or_default());
            self.rows.push(row);
        }
        Ok(is_cut)
    }
}

fn text_of(header: &Header, samples: &[Sample], warnings: &[(i64, String)]) -> String {
    let (mut writer, mut text) = (Writer::default(), String::new());
    writer.write(&Record::Header(header.clone()), &mut text);
    let mut starts: Vec<i64> = warnings.iter().map(|(secs, _)| secs * 1000).collect();
    starts.stable_sort_by(|a, b| b.cmp(a));
    starts.dedup();
    for sample in samples {
        while let Some(at_ms) = starts.pop_if(|at_ms| *at_ms <= sample.at_ms) {
            let note = Note { at_ms, what: Note::PARTIAL.to_owned(), detail: None };
            writer.write(&Record::Note(note), &mut text);
        }
        writer.write(&Record::Sample(Box::new(sample.clone())), &mut text);
    }
    text
}
