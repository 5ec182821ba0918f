//! Collects one row: runs a command or reads files.

mod outcome;

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    io,
    path::Path,
    time::{Duration, Instant},
};

use sha2::{Digest, Sha256};

use outcome::record_outcome;
pub(super) use outcome::{DENIED, JOURNAL_NOTICES, NO_JOURNAL, NOT_APPLICABLE};

use super::{
    Job,
    files::{BackgroundReader, Part, contents},
    plan::{Step, StepAction, When, connection::HTTP_1_1},
    process::{Program, Sink, run},
    record::{Keep, Recorded, Recorder},
    spool::Spool,
    stop::Stop,
    timestamp,
};
use crate::{
    bundle::{Row, RowState, STDERR, SidecarFile},
    catalog::messages::Landmarks,
    redact::Redactor,
    text::without_errno,
};

pub(super) const MAX_STDERR_BYTES: u64 = 64 * 1024;

/// The maximum length of an error message in the manifest. The full text is in the row's standard
/// error file.
pub(super) const MAX_REASON_CHARS: usize = 200;

/// The exit code of curl for an unknown flag.
const CURL_USAGE: i32 = 2;

/// Returns the manifest row for a step that has not run yet.
pub(super) fn planned(step: &Step, node: &str) -> Row {
    let node = step.node.as_deref().unwrap_or(node);
    let mut row = Row {
        path: format!("nodes/{node}/{}", step.path),
        kind: step.kind.to_owned(),
        ..Row::default()
    };
    match &step.action {
        StepAction::Run { argv, env, .. } => (row.argv, row.env) = (argv.clone(), env.clone()),
        StepAction::Read(files) | StepAction::Logs(files) => row.reads.clone_from(files),
        StepAction::Excerpt { from, .. } => row.reads.clone_from(from),
        StepAction::Figures(source) => {
            (row.reads, row.is_backup_dir) = (source.paths(), source.is_backup_dir());
        }
        StepAction::Ring(folder) => row.reads = vec![folder.to_string_lossy().into_owned()],
        StepAction::Prometheus(prometheus) => row.argv = prometheus.argv(),
        StepAction::Nothing { .. } => {}
    }
    row
}

/// Makes the paths of rows unique. Two URLs can map to the same file name, for example if one of
/// them includes a password.
pub(super) fn make_paths_unique(rows: &mut [Row]) {
    let mut taken = BTreeSet::new();
    for row in rows {
        let name = row.path.rfind('/').map_or(0, |slash| slash + 1);
        let ending = row
            .path
            .get(name..)
            .and_then(|name| name.rfind('.'))
            .map_or(row.path.len(), |dot| name + dot);
        let (stem, ending) = row.path.split_at(ending);
        let others = (2..).map(|n| format!("{stem}-{n}{ending}"));
        let free =
            std::iter::once(row.path.clone()).chain(others).find(|path| !taken.contains(path));
        row.path = free.unwrap_or_default();
        taken.insert(row.path.clone());
    }
}

type Variables = BTreeMap<String, String>;

/// Gathers rows.
#[derive(Clone, Copy)]
pub(super) struct Runner<'a> {
    pub job: &'a Job,
    pub spool: &'a Spool,
    pub stop: &'a Stop,
    pub redactor: &'a RefCell<Redactor>,
    pub landmarks: Option<&'a Landmarks>,
}

impl Runner<'_> {
    /// Collects one row. Fails only if the output cannot be written.
    pub(super) fn gather(&self, step: &Step, row: &mut Row) -> io::Result<()> {
        if let Some(why) = &step.denied {
            set_state(row, RowState::Denied, why.clone());
            return Ok(());
        }
        let begun = clock();
        match &step.action {
            StepAction::Nothing { why, missed } => {
                let state = if *missed { RowState::NotFound } else { RowState::Skipped };
                set_state(row, state, why.clone().into_owned());
            }
            // The schedule gathers these itself, since they give a row for each file.
            StepAction::Figures(_) | StepAction::Ring(_) | StepAction::Prometheus(_) => {}
            StepAction::Read(files) | StepAction::Logs(files) => {
                row.started = Some(timestamp());
                self.read(step, files, row)?;
            }
            StepAction::Excerpt { lines, .. } => {
                row.started = Some(timestamp());
                let path = self.spool.prepare_path(&row.path)?;
                let mut out = Recorder::new(path, step.keep, self.redactor, None);
                lines.iter().try_for_each(|line| out.take(format!("{line}\n").as_bytes()))?;
                row.state = Some(RowState::Collected);
                record_output(out.finish()?, row);
            }
            StepAction::Run { file: None, argv, .. } => {
                let name = argv.first().map_or("the program", String::as_str);
                set_state(
                    row,
                    absent(step),
                    format!("there is no {name} in PATH or the usual folders"),
                );
            }
            StepAction::Run { file: Some(file), argv, env, login } => {
                row.started = Some(timestamp());
                let env = self.environment(step, env, *login);
                let mut args = argv.get(1..).unwrap_or_default().to_vec();
                let planned = row.clone();
                self.run(step, file, &args, &env, row)?;
                // curl before 7.33, as on CentOS 7, refuses the flag and speaks only HTTP/1.1.
                if row.exit_code == Some(CURL_USAGE) && args.iter().any(|word| word == HTTP_1_1) {
                    self.spool.remove(&row.path).ok();
                    *row = planned;
                    args.retain(|word| word != HTTP_1_1);
                    row.argv.retain(|word| word != HTTP_1_1);
                    self.run(step, file, &args, &env, row)?;
                }
            }
        }
        row.ms = row
            .started
            .as_ref()
            .map(|_| u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX));
        let counts = self.redactor.borrow_mut().take_counts();
        row.redactions = counts.into_iter().map(|(kind, count)| (kind.to_owned(), count)).collect();
        Ok(())
    }

    /// Returns the complete environment of a step's program.
    fn environment(&self, step: &Step, step_env: &Variables, has_login: bool) -> Variables {
        let mut all = self.job.env.clone();
        all.extend(step_env.clone());
        if step.node.is_some() || step.kind == "kubernetes" {
            all.extend(self.job.env_of_kubectl.clone());
        }
        if let Some(login) = self.job.login.as_ref().filter(|_| has_login) {
            // Both API versions accept `user:password`, but in different variables.
            let both = format!("{}:{}", login.user, login.password);
            let name = if step.when == When::Api2 { "ETCDCTL_USERNAME" } else { "ETCDCTL_USER" };
            all.insert(name.to_owned(), both);
        }
        all
    }

    fn run(
        &self,
        step: &Step,
        file: &Path,
        args: &[String],
        env: &Variables,
        row: &mut Row,
    ) -> io::Result<()> {
        let place = self.spool.prepare_path(&row.path)?;
        let stderr_path = self.spool.prepare_path(&format!("{}{STDERR}", row.path))?;
        let mut out =
            Recorder::new(place, step.keep, self.redactor, self.landmarks).filtered_for(step);
        let mut err = Recorder::new(stderr_path, Keep::Head(MAX_STDERR_BYTES), self.redactor, None);
        let program = Program {
            file,
            args,
            env,
            merge_stderr: step.has_option("joined"),
            input: None,
            stop_message: None,
        };
        let ended = run(&program, self.stop.deadline(step.timeout), self.stop, &mut out, &mut err)?;
        let cut_on_purpose = out.is_full();
        let (out, err) = (out.finish()?, err.finish()?);
        record_outcome(step, &ended, cut_on_purpose, &out, &err, row);
        if err.bytes > 0 {
            row.stderr = Some(SidecarFile { bytes: err.bytes, sha256: err.sha256 });
        }
        record_output(out, row);
        Ok(())
    }

    /// Reads the files of a step in order.
    fn read(&self, step: &Step, files: &[String], row: &mut Row) -> io::Result<()> {
        let mut out =
            Recorder::new(self.spool.prepare_path(&row.path)?, step.keep, self.redactor, None)
                .filtered_for(step);
        let reading = match step.action {
            // With a line filter, it is unknown how far back the last matching lines are, so
            // everything is read.
            StepAction::Logs(_) => BackgroundReader::logs(
                files.to_vec(),
                (step.line_filter().is_empty() && !step.has_option("runs"))
                    .then(|| step.keep.cap()),
            ),
            _ => BackgroundReader::small_files(files.to_vec(), step.keep.cap()),
        };
        let deadline = self.stop.deadline(step.timeout);
        let (mut failed, mut ends_early, mut is_cut) = (Vec::new(), None, false);
        loop {
            let left = deadline.saturating_duration_since(clock());
            match reading.next_within(left.min(Duration::from_millis(50))) {
                Ok(None) => break,
                Ok(Some(Part::Bytes(bytes))) => out.take(&bytes)?,
                Ok(Some(Part::OlderLeftOut)) => is_cut = true,
                Ok(Some(Part::Failed(file, error))) => failed.push((file, error)),
                Err(_) => {}
            }
            if self.stop.is_requested() || clock() >= deadline {
                ends_early = Some(format!("could not be read within {} s", step.timeout.as_secs()));
                break;
            }
        }
        let mut out = out.finish()?;
        if is_cut && out.truncated.is_none() {
            out.truncated = Some(format!("the last {} bytes were kept", out.bytes));
        }
        let has = |kind| failed.iter().any(|(_, error)| error.kind() == kind);
        row.state = Some(match out.bytes {
            _ if ends_early.is_some() => RowState::TimedOut,
            _ if has(io::ErrorKind::PermissionDenied) => RowState::Denied,
            0 if has(io::ErrorKind::NotFound) => absent(step),
            0 if !failed.is_empty() => RowState::Failed,
            0 => RowState::Empty,
            _ => RowState::Collected,
        });
        let whys = failed.iter().map(|(file, error)| format!("{file}{}", without_errno(error)));
        row.why = ends_early.or_else(|| whys.reduce(|all, why| format!("{all}; {why}")));
        record_output(out, row);
        Ok(())
    }
}

/// Whether rows of this kind come from the journal or from the log files that replace it.
pub(super) fn is_log_kind(kind: &str) -> bool {
    matches!(kind, "journal" | "log")
}

pub(super) fn set_state(row: &mut Row, state: RowState, why: String) {
    row.state = Some(state);
    row.why = Some(why);
}

fn absent(step: &Step) -> RowState {
    if step.has_option("optional") { RowState::Skipped } else { RowState::NotFound }
}

pub(super) fn record_output(out: Recorded, row: &mut Row) {
    if out.bytes > 0 {
        row.bytes = Some(out.bytes);
        row.sha256 = Some(out.sha256);
        if out.truncated.is_some() && row.state == Some(RowState::Collected) {
            row.state = Some(RowState::Truncated);
        }
        row.truncated = out.truncated;
    }
}

/// Returns random bytes from `/dev/urandom`, since old kernels lack `getrandom`. Falls back to a
/// hash of the time and process ID.
pub(super) fn random_bytes(count: usize) -> Vec<u8> {
    let (mut bytes, _) = contents(&["/dev/urandom".to_owned()], count as u64);
    if bytes.len() < count {
        bytes = Sha256::digest(format!("{} {} {:?}", timestamp(), std::process::id(), clock()))
            .to_vec();
    }
    bytes.truncate(count);
    bytes
}

#[expect(clippy::disallowed_methods, reason = "rows are timed, and samples are an interval apart")]
pub(super) fn clock() -> Instant {
    Instant::now()
}

#[test]
fn two_rows_of_one_name_have_a_file_each() {
    let row = |path: &str| Row { path: path.to_owned(), ..Row::default() };
    let mut rows = [
        "nodes/a.b/http/health.json",
        "nodes/a.b/http/health.json",
        "nodes/a.b/host/df",
        "nodes/a.b/host/df",
    ]
    .map(row);
    make_paths_unique(&mut rows);
    make_paths_unique(&mut rows);
    let paths = rows.map(|row| row.path);
    assert_eq!(
        paths,
        [
            "nodes/a.b/http/health.json",
            "nodes/a.b/http/health-2.json",
            "nodes/a.b/host/df",
            "nodes/a.b/host/df-2"
        ]
    );
}
