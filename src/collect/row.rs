//! Collects one row: runs a command or reads files, and records the outcome and its reason.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    io,
    ops::ControlFlow,
    path::Path,
    process::ExitStatus,
    time::{Duration, Instant},
};

use sha2::{Digest, Sha256};

use super::{
    Job,
    files::{BackgroundReader, Part, contents},
    learners::{LEARNER, are_learners, restrict_to_endpoints, voters},
    other_members::{
        HEALTHY, HEALTHY_MEMBER_REASON, Membership, NO_OTHER_MEMBERS_REASON, OtherMembers,
    },
    plan::{Step, StepAction, When, table::AT_REVISION},
    process::{Ended, Program, Sink, exit_code_and_signal, failure, run},
    record::{Keep, Recorded, Recorder},
    spool::Spool,
    stop::Stop,
    timestamp,
};
use crate::{
    bundle::{Manifest, Row, RowState, STDERR, SidecarFile},
    catalog::messages::Landmarks,
    redact::Redactor,
    text::without_errno,
};

pub(super) const MAX_STDERR_BYTES: u64 = 64 * 1024;

/// Error messages about missing permissions. Some programs print them and still exit with 0.
pub(super) const DENIED: &[&str] = &[
    "permission denied",
    "not seeing messages from other users",
    "insufficient permissions",
    "operation not permitted",
    "access denied",
    "authentication is required",
    "unable to set private key file",
];

/// The messages of journalctl when there is no journal at all.
pub(super) const NO_JOURNAL: &[&str] =
    &["no journal files were found", "no journal files were opened"];

/// Error messages which show that a command does not apply here, mostly because systemd is not
/// running.
pub(super) const NOT_APPLICABLE: &[&str] = &[
    "not been booted with systemd",
    "failed to connect to bus",
    "failed to create bus connection",
    "executable file not found",
];

/// The maximum length of an error message in the manifest. The full text is in the row's standard
/// error file.
pub(super) const MAX_REASON_CHARS: usize = 200;

/// The entire output of journalctl when no entry matches.
const NO_ENTRIES: &str = "-- No entries --";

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

/// Facts from earlier rows that later rows depend on.
#[derive(Debug, Default)]
pub(super) struct Conditions {
    /// The major and minor version of the server and of etcdctl, if known.
    versions: [Option<(u32, u32)>; 2],
    /// The bytes in use in the largest database, if the members reported it.
    largest_db: Option<u64>,
    /// The lowest revision of any member, if the members reported it.
    lowest_revision: Option<u64>,
    /// Whether some journal had lines of etcd.
    has_journal: bool,
    /// Whether etcd has users.
    has_users: bool,
    /// Whether a voter that was asked is healthy.
    has_healthy: bool,
    /// Whether all queried members are learners.
    is_learner: bool,
    /// The client URLs of the voters, if the cluster also has learners.
    voters: Option<String>,
    /// The client URLs of the other members, once they have been searched for.
    members: Option<Vec<String>>,
}

/// The largest in-use size of a database that is hashed. Hashing reads the whole database, and some
/// versions block the next commit meanwhile: for at most a second at this size.
pub(super) const MAX_HASHED_DB_BYTES: u64 = 256 << 20;

impl Conditions {
    /// Returns the step with the voters and the revision that are now known filled in, and updates
    /// its row to match.
    pub(super) fn resolve_step(&self, step: &Step, row: &mut Row) -> Step {
        let mut step = step.clone();
        if let Some(voters) = self.voters.as_ref().filter(|_| step.has_option("voters"))
            && let StepAction::Run { argv, .. } = &mut step.action
        {
            restrict_to_endpoints(voters, argv);
            restrict_to_endpoints(voters, &mut row.argv);
        }
        if let StepAction::Run { argv, .. } = &mut step.action
            && let Some(at) = argv.iter().position(|word| word == AT_REVISION)
        {
            argv.remove(at);
            if let Some(revision) = self.lowest_revision {
                let word = format!("--rev={revision}");
                row.argv.insert(at.min(row.argv.len()), word.clone());
                argv.insert(at, word);
            }
        }
        step
    }

    /// Returns the steps that replace a placeholder step for other members. Empty if a member is
    /// healthy or no other member is known.
    pub(super) fn member_steps(
        &mut self,
        step: &Step,
        others: &OtherMembers,
        manifest: &Manifest,
        spool: &Spool,
    ) -> Vec<Step> {
        if step.when != When::NoHealthyMember || self.has_healthy {
            return Vec::new();
        }
        let members = self.members.get_or_insert_with(|| {
            let mut logged = Membership::default();
            for row in
                manifest.rows.iter().filter(|row| is_log_kind(&row.kind) && row.bytes.is_some())
            {
                // An unreadable log just contributes no members.
                let _ = spool.lines(&row.path, |line| {
                    logged.observe_line(line);
                    ControlFlow::Continue(())
                });
            }
            others.client_urls(&logged)
        });
        if step.is_for_members() { step.for_members(members) } else { Vec::new() }
    }

    /// Returns the reason why a step does not apply, if any.
    pub(super) fn reason_to_skip(&self, when: When) -> Option<String> {
        let older = |than| self.versions.iter().flatten().any(|version| *version < than);
        let known = self.versions.iter().flatten().count() > 0;
        let name = || match self.versions {
            [Some((major, minor)), _] => format!("etcd {major}.{minor}"),
            [None, Some((major, minor))] => format!("etcdctl {major}.{minor}"),
            [None, None] => "of unknown version".to_owned(),
        };
        match when {
            When::Always | When::AfterInterval => None,
            When::Api3 | When::Voter if older((3, 0)) => {
                Some(format!("{} does not know API version 3", name()))
            }
            When::Api3 => None,
            When::Voter | When::SmallDatabase | When::AnyDatabase if self.is_learner => {
                Some(LEARNER.to_owned())
            }
            When::Voter => None,
            When::SmallDatabase | When::AnyDatabase | When::Users if older((3, 3)) => {
                Some(format!("{} cannot hash keys", name()))
            }
            When::AnyDatabase => None,
            When::Users => (!self.has_users).then(|| "etcd has no users".to_owned()),
            When::NoHealthyMember if self.has_healthy => Some(HEALTHY_MEMBER_REASON.to_owned()),
            When::NoHealthyMember => self
                .members
                .as_ref()
                .is_some_and(Vec::is_empty)
                .then(|| NO_OTHER_MEMBERS_REASON.to_owned()),
            When::NoJournal => self.has_journal.then(|| "the journal has etcd's lines".to_owned()),
            When::SmallDatabase => match self.largest_db {
                Some(bytes) if bytes <= MAX_HASHED_DB_BYTES => None,
                Some(bytes) => Some(format!(
                    "a database with {} MiB in use is too large to be read as a whole",
                    bytes >> 20
                )),
                None => Some("the members did not tell how large their databases are".to_owned()),
            },
            When::Api2 => (!known || !older((3, 4))).then(|| {
                format!("API version 2 is asked of etcd before 3.4, and this is {}", name())
            }),
        }
    }
}

type Variables = BTreeMap<String, String>;

/// Gathers rows.
pub(super) struct Runner<'a> {
    pub job: &'a Job,
    pub spool: &'a Spool,
    pub stop: &'a Stop,
    pub redactor: &'a RefCell<Redactor>,
    pub landmarks: Option<&'a Landmarks>,
}

impl Runner<'_> {
    /// Collects one row. Fails only if the output cannot be written.
    pub(super) fn gather(
        &self,
        step: &Step,
        conditions: &mut Conditions,
        row: &mut Row,
    ) -> io::Result<()> {
        if let Some(why) = conditions.reason_to_skip(step.when) {
            set_state(row, RowState::Skipped, why);
            return Ok(());
        }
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
            StepAction::Read(files) | StepAction::Logs(files) => {
                row.started = Some(timestamp());
                self.read(step, files, row)?;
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
                self.run(
                    step,
                    file,
                    argv.get(1..).unwrap_or_default(),
                    self.environment(step, env, *login),
                    row,
                )?;
            }
        }
        row.ms = row
            .started
            .as_ref()
            .map(|_| u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX));
        let counts = self.redactor.borrow_mut().take_counts();
        row.redactions = counts.into_iter().map(|(kind, count)| (kind.to_owned(), count)).collect();
        if step.when != When::NoHealthyMember && is_health_check(&step.path) {
            let output = self.spool.read(&row.path).unwrap_or_default();
            conditions.has_healthy |= HEALTHY.iter().any(|words| output.contains(words));
        }
        match step.path.as_str() {
            "etcdctl/endpoint-status.json" => {
                conditions.is_learner =
                    self.spool.read(&row.path).is_some_and(|text| are_learners(&text));
                conditions.has_healthy &= !conditions.is_learner;
            }
            "etcdctl/member-list.json" => {
                conditions.voters = self.spool.read(&row.path).and_then(|text| voters(&text))
            }
            "http/version.json" => {
                conditions.versions[0] =
                    self.spool.read(&row.path).and_then(|text| server_version(&text))
            }
            "etcdctl/endpoint-status-cluster.json" | "etcdctl/endpoint-status-pods.json" => {
                let text = self.spool.read(&row.path).unwrap_or_default();
                (conditions.largest_db, conditions.lowest_revision) =
                    (largest_db(&text), lowest_revision(&text));
            }
            "etcdctl/version.txt" => {
                conditions.versions[1] =
                    self.spool.read(&row.path).and_then(|text| client_version(&text))
            }
            _ if step.kind == "metrics" => {
                conditions.has_users |=
                    self.spool.read(&row.path).is_some_and(|text| has_users(&text));
            }
            "journal/kernel.log" => {}
            _ if step.kind == "journal" && step.line_filter().is_empty() => {
                conditions.has_journal |=
                    matches!(row.state, Some(RowState::Collected | RowState::Truncated));
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the complete environment of a step's program.
    fn environment(&self, step: &Step, step_env: &Variables, has_login: bool) -> Variables {
        let mut all = self.job.env.clone();
        all.extend(step_env.clone());
        if step.node.is_some() {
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
        env: Variables,
        row: &mut Row,
    ) -> io::Result<()> {
        let place = self.spool.prepare_path(&row.path)?;
        let stderr_path = self.spool.prepare_path(&format!("{}{STDERR}", row.path))?;
        let mut out =
            Recorder::new(place, step.keep, self.redactor, self.landmarks).only(step.line_filter());
        let mut err = Recorder::new(stderr_path, Keep::Head(MAX_STDERR_BYTES), self.redactor, None);
        let program = Program {
            file,
            args,
            env: &env,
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
                .only(step.line_filter());
        let reading = match step.action {
            // With a line filter, it is unknown how far back the last matching lines are, so
            // everything is read.
            StepAction::Logs(_) => BackgroundReader::logs(
                files.to_vec(),
                step.line_filter().is_empty().then(|| step.keep.cap()),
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

/// Whether a row checks the health of members.
fn is_health_check(path: &str) -> bool {
    ["http/health", "etcdctl/endpoint-health", "etcdctl/cluster-health"]
        .iter()
        .any(|start| path.starts_with(start))
}

/// Returns the size of the largest database in the output of `endpoint status -w json`. Uses the
/// size in use, since hashing reads only that; etcd up to 3.3 reports only the file size.
fn largest_db(status: &str) -> Option<u64> {
    let in_use =
        |of_one: &str| of_one.split_once("\"dbSizeInUse\":").and_then(|(_, after)| digits(after));
    status
        .split("\"dbSize\":")
        .skip(1)
        .filter_map(|of_one| in_use(of_one).or_else(|| digits(of_one)))
        .max()
}

/// Returns the lowest revision in the output of `endpoint status -w json`. A member without data
/// has 1; etcdctl omits a 0.
fn lowest_revision(status: &str) -> Option<u64> {
    status.split("\"revision\":").skip(1).filter_map(digits).filter(|revision| *revision > 0).min()
}

/// Parses the number at the start of `text`.
fn digits(text: &str) -> Option<u64> {
    text.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

pub(super) fn set_state(row: &mut Row, state: RowState, why: String) {
    row.state = Some(state);
    row.why = Some(why);
}

fn absent(step: &Step) -> RowState {
    if step.has_option("optional") { RowState::Skipped } else { RowState::NotFound }
}

fn record_output(out: Recorded, row: &mut Row) {
    if out.bytes > 0 {
        row.bytes = Some(out.bytes);
        row.sha256 = Some(out.sha256);
        if out.truncated.is_some() && row.state == Some(RowState::Collected) {
            row.state = Some(RowState::Truncated);
        }
        row.truncated = out.truncated;
    }
}

/// Sets the state of a row from the program's exit status and output.
fn record_outcome(
    step: &Step,
    ended: &Ended,
    cut_on_purpose: bool,
    out: &Recorded,
    err: &Recorded,
    row: &mut Row,
) {
    let stderr_head = err.head.to_ascii_lowercase();
    let hints = |words: &[&str]| words.iter().any(|words| stderr_head.contains(words));
    // etcdctl prints its error last, after the JSON warnings of its client library.
    let error_lines = || err.head.lines().map(str::trim).filter(|line| !line.is_empty());
    let first_words = || {
        let plain = error_lines()
            .find(|line| !line.starts_with('{'))
            .or_else(|| error_lines().next())
            .unwrap_or_default();
        plain.chars().take(MAX_REASON_CHARS).collect::<String>()
    };
    let status = match ended {
        Ended::NotStarted(error) => {
            let state = if error.kind() == io::ErrorKind::PermissionDenied {
                RowState::Denied
            } else {
                RowState::Failed
            };
            return set_state(
                row,
                state,
                format!("could not be started: {}", without_errno(error)),
            );
        }
        Ended::TimedOut => {
            return set_state(
                row,
                RowState::TimedOut,
                format!("did not end within {} s", step.timeout.as_secs()),
            );
        }
        Ended::Stopped => {
            return set_state(
                row,
                RowState::Skipped,
                "the collection was told to stop while it ran".to_owned(),
            );
        }
        Ended::Exited(status) => *status,
    };
    (row.exit_code, row.signal) =
        if cut_on_purpose { (None, None) } else { exit_code_and_signal(status) };
    let is_answer = cut_on_purpose || is_accepted_exit(step, status);
    let is_empty = out.bytes == 0 || out.head.trim() == NO_ENTRIES;
    // The etcdctl client library logs a refusal even when etcdctl treats it as a valid response,
    // since it proves that the member is reachable.
    let has_etcdctl_response = step.kind == "etcdctl" && is_answer && !is_empty;
    if hints(DENIED) && !has_etcdctl_response {
        set_state(row, RowState::Denied, first_words());
    } else if hints(NO_JOURNAL) && is_empty {
        set_state(row, absent(step), first_words());
    } else if step.has_option("optional") && hints(NOT_APPLICABLE) {
        set_state(row, RowState::Skipped, first_words());
    } else if !is_answer {
        set_state(row, RowState::Failed, failure(status, &first_words()));
    } else {
        row.state =
            Some(if is_empty && err.bytes == 0 { RowState::Empty } else { RowState::Collected });
    }
}

fn is_accepted_exit(step: &Step, status: ExitStatus) -> bool {
    status.code().is_some_and(|code| {
        code == 0 || step.option_values("exit").iter().any(|known| known.parse() == Ok(code))
    })
}

/// Whether the metrics show that etcd has users. The auth revision starts at 1 and rises with every
/// change to them.
fn has_users(metrics: &str) -> bool {
    let revision =
        metrics.lines().find_map(|line| line.strip_prefix("etcd_debugging_auth_revision "));
    revision
        .and_then(|number| number.trim().parse::<f64>().ok())
        .is_some_and(|revision| revision > 1.0)
}

/// Parses `{"etcdserver":"3.5.16","etcdcluster":"3.5.0"}`, or `etcd 2.0.13` from etcd 2.0.
fn server_version(text: &str) -> Option<(u32, u32)> {
    let version_text = text
        .split_once("\"etcdserver\"")
        .map(|(_, rest)| rest)
        .or_else(|| text.strip_prefix("etcd "))?;
    major_minor(version_text)
}

/// Parses `etcdctl version: 3.5.16` or `etcdctl version 2.3.8`.
fn client_version(text: &str) -> Option<(u32, u32)> {
    text.lines().find_map(|line| major_minor(line.trim().strip_prefix("etcdctl version")?))
}

/// Returns the first `major.minor` in `text`.
fn major_minor(text: &str) -> Option<(u32, u32)> {
    let text = text.get(text.find(|c: char| c.is_ascii_digit())?..)?;
    let mut parts = text.split(|c: char| !c.is_ascii_digit());
    Some((parts.next()?.parse().ok()?, parts.next()?.parse().ok()?))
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

#[expect(clippy::disallowed_methods, reason = "how long a row took is part of the manifest")]
fn clock() -> Instant {
    Instant::now()
}

#[test]
fn the_largest_database_decides_and_an_answer_without_sizes_is_none() {
    let status = r#"[{"Status":{"dbSize":20480,"leader":1}},{"Status":{"dbSize":118071296,"dbSizeInUse":99}}]"#;
    assert_eq!(largest_db(status), Some(20480), "hashing reads what is in use");
    assert_eq!(largest_db(&status.replace(":99}", ":20481}")), Some(20481));
    assert_eq!(largest_db("[]"), None);
}

#[test]
fn users_are_detected_by_the_auth_revision() {
    let metrics = |revision| {
        format!(
            "# TYPE etcd_debugging_auth_revision gauge\netcd_debugging_auth_revision {revision}\n"
        )
    };
    assert!(has_users(&metrics("4")) && has_users(&metrics("1.000004e+06")));
    assert!(!has_users(&metrics("1")) && !has_users(&metrics("0")) && !has_users(""));
}

#[test]
fn the_lowest_revision_is_the_one_that_all_have() {
    let status = r#"[{"Status":{"header":{"member_id":1,"revision":514,"raft_term":2},"dbSize":9}},{"Status":{"header":{"revision":512}}}]"#;
    assert_eq!(lowest_revision(status), Some(512));
    assert_eq!((lowest_revision("[]"), lowest_revision(r#"{"revision":0}"#)), (None, None));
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
