//! Collects evidence on a host: runs a plan within deadlines and size limits and writes one
//! archive, however broken the cluster is.
//!
//! This module makes no diagnosis. The archive is analysed like any other input.

mod allowlist;
mod budget;
mod client_errors;
mod conditions;
mod cost;
mod figures;
mod files;
mod intake;
mod job_runs;
mod kubectl;
mod learners;
mod member_list;
mod newest_first;
mod other_members;
mod pace;
mod plan;
mod process;
mod prometheus;
mod record;
pub mod ring;
mod row;
mod schedule;
mod script;
mod share;
mod site;
mod skip_unanswered;
mod spool;
mod ssh;
mod stop;
mod unredacted;
pub mod watch;
mod window;

use std::{
    cell::RefCell,
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
    time::Duration,
};

pub use budget::ByteBudget;
pub use figures::{FILES, FileSource, MemberFolders, SCRIPT_REASON};
pub use kubectl::{Pod, Pods, is_kubernetes_name, local_time_to_unix_seconds};
pub use plan::{Options, Plan, Step, StepAction, When};
pub use prometheus::{Address, Credentials, Prometheus, Service};
pub use record::Keep;
pub use script::{ScriptSharing, printed_script, script, with_login};
pub use share::{Choice, PreviewFile, Sharing};
pub use site::{Container, Engine, Found, Process, Site, is_alive};
pub(crate) use skip_unanswered::{LOGIN_WHY, NO_USER_WHY};
pub use spool::Target;
pub use ssh::{Nodes, Secret, WITHOUT_SUDO, is_host, name_of_host};
pub use stop::{Stop, StopNotice};
pub use window::{MAX_HISTORY_SECS, Window};

use crate::{
    bundle::{EndedBy, FORMAT, Input, Limits, Manifest, Row, RowState, Writer},
    catalog::messages::Landmarks,
    redact::{Masks, Redactor},
    text::{escape_path, hex, without_errno},
};
use row::Runner;
use share::Shared;
use spool::Spool;

/// The `nice` value of the collector and of every program that it starts.
const NICENESS: i32 = 10;

/// A user name and a password for etcdctl. They are passed only in its environment.
#[derive(Clone)]
pub struct Login {
    /// The user name.
    pub user: String,
    /// The password.
    pub password: String,
}

impl std::fmt::Debug for Login {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Login").field("user", &self.user).finish_non_exhaustive()
    }
}

/// The settings of a collection, apart from its plan.
#[derive(Clone, Debug)]
pub struct Job {
    /// The name of this host.
    pub host: String,
    /// Where the archive goes.
    pub target: Target,
    /// The user who ran `sudo`, and who should be able to read the archive.
    pub sudo_user: Option<u32>,
    /// The login for etcdctl, if etcd has authentication enabled.
    pub login: Option<Login>,
    /// How much may be written.
    pub room: ByteBudget,
    /// The path of `ionice`, if installed. It lowers the I/O priority of this process and its
    /// children.
    pub ionice: Option<PathBuf>,
    /// Time between the two samples.
    pub interval: Duration,
    /// The other nodes to collect from over ssh.
    pub nodes: Nodes,
    /// The environment that every program gets. It holds no secret.
    pub env: BTreeMap<String, String>,
    /// Additional environment for kubectl, which may need a proxy to reach the API server.
    pub env_of_kubectl: BTreeMap<String, String>,
    /// The files to drop and the names to mask before the archive is written.
    pub sharing: Sharing,
}

/// A progress event, passed to the caller's callback.
#[derive(Debug)]
pub enum Event<'a> {
    /// Folders of earlier collections that were not finished.
    Leftovers(&'a [PathBuf]),
    /// The collector waits this long for the next sample.
    Waiting(Duration),
    /// A row is about to be collected: its number and the total number of rows.
    Begins(usize, usize, &'a Row),
    /// A row has finished, successfully or not.
    Ended(usize, usize, &'a Row),
    /// A remote node has made progress, finished or failed.
    Node(&'a str, &'a Progress),
    /// The files that would be shared. The callback sets the choice.
    Preview(&'a [PreviewFile], &'a mut Choice),
    /// The archive is being written.
    Sealing,
}

/// The progress of a remote node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The node is collecting rows.
    Row {
        /// The number of rows collected so far.
        rows: usize,
        /// The path of the latest row, relative to the node's folder.
        path: String,
    },
    /// The node's bundle has arrived.
    Done {
        /// The size of the bundle.
        bytes: u64,
        /// The time taken, in milliseconds.
        ms: u64,
    },
    /// The bundle is missing or incomplete, for this reason.
    Failed(String),
}

/// The result of a collection.
#[derive(Debug)]
pub struct Collected {
    /// The archive.
    pub path: PathBuf,
    /// The manifest of the archive.
    pub manifest: Manifest,
    /// The map of pseudonyms, which stays on the site.
    pub map: Option<PathBuf>,
    /// The user who ran sudo, if any.
    pub sudo_user: Option<u32>,
    masks: Option<Masks>,
}

impl Collected {
    fn new(path: PathBuf, manifest: Manifest, shared: Shared, job: &Job) -> Self {
        Self { path, manifest, map: shared.map, sudo_user: job.sudo_user, masks: shared.masks }
    }

    /// Restores the real names in a text from the manifest, so that the operator can run it.
    pub fn unmask(&self, text: &str) -> String {
        let real = self.masks.as_ref().map(|masks| masks.unmask(text.as_bytes()).into_owned());
        real.map_or_else(|| text.to_owned(), |real| String::from_utf8_lossy(&real).into_owned())
    }

    /// Whether the archive contains anything besides its manifest.
    pub fn has_evidence(&self) -> bool {
        self.manifest.rows.iter().any(|row| row.bytes.is_some())
    }

    /// Marks the archive as final, so that it is kept even if a second signal ends the program
    /// before the analysis.
    pub fn keep(&self, stop: &Stop) {
        stop.keep_archive(self.path.clone());
    }

    /// Whether every planned row is there or does not apply, and nothing ended the collection
    /// early. An error of journalctl does not count, because scripts rely on exit code 0 for it.
    pub fn is_complete(&self) -> bool {
        let is_gap = |row: &Row| row.is_missing() && !row.is_journal_error() || was_cut_short(row);
        self.manifest.ended_by.is_none() && !self.manifest.rows.iter().any(is_gap)
    }
}

/// A failure to write the archive.
#[derive(Debug, thiserror::Error)]
#[error("cannot write {}: {}", escape_path(path), without_errno(why))]
pub struct CollectError {
    /// The path that could not be written.
    pub path: PathBuf,
    /// The underlying I/O error.
    pub why: io::Error,
}

/// Returns a bundle name made of the host name and the current time.
pub fn bundle_name(host: &str) -> String {
    let host: String = plan::file_name(host).chars().take(40).collect();
    format!("{}{host}_{}", spool::PREFIX, now().strftime("%Y%m%dT%H%M%SZ"))
}

/// Returns the current time by the host's clock.
#[expect(
    clippy::disallowed_methods,
    reason = "this is the door: a collection is dated by the clock of its host"
)]
pub fn now() -> jiff::Timestamp {
    jiff::Timestamp::now()
}

fn timestamp() -> String {
    now().strftime("%Y-%m-%dT%H:%M:%S%.3fZ").to_string()
}

/// Runs a plan and writes the collected evidence to an archive.
///
/// # Errors
/// Fails if the archive cannot be written. No file is left under its name in that case.
pub fn collect(
    plan: &Plan,
    job: &Job,
    stop: &Stop,
    watch: &mut dyn FnMut(Event<'_>),
) -> Result<Collected, CollectError> {
    let target = &job.target;
    let unwritable = |path: &Path, why| CollectError { path: path.to_owned(), why };
    // If this is refused, the collection runs at normal priority.
    let _ = rustix::process::setpriority_process(None, NICENESS);
    process::lower_io_priority(job.ionice.as_deref(), &job.env);
    let left = spool::leftovers(&target.folder);
    if !left.is_empty() {
        watch(Event::Leftovers(&left));
    }
    stop.remove_on_abort([target.spool()]);
    let spool = Spool::new(target, job.sudo_user).map_err(|why| unwritable(&target.path(), why))?;
    let node = plan::file_name(&job.host);
    let mut manifest = Manifest {
        format: FORMAT.to_owned(),
        tool: writer(),
        collection: hex(&row::random_bytes(8)),
        host: job.host.clone(),
        started: timestamp(),
        found: plan.found.clone(),
        rows: plan.steps.iter().map(|step| row::planned(step, &node)).collect(),
        ..Manifest::default()
    };
    row::make_paths_unique(&mut manifest.rows);
    let at = u64::try_from(now().as_second()).unwrap_or_default();
    let redactor = RefCell::new(Redactor::new(&row::random_bytes(32)).withholding(&plan.withheld));
    manifest.found = manifest.found.iter().map(|line| redact_text(&redactor, line)).collect();
    for row in &mut manifest.rows {
        let known = row.argv.iter().filter(|word| *word != plan::table::AT_REVISION);
        row.argv = known.map(|word| redact_text(&redactor, word)).collect();
    }
    // The landmarks are built from constants, so this does not fail; without them only the history
    // would be missing.
    let landmarks = Landmarks::new().ok();
    let runner =
        Runner { job, spool: &spool, stop, redactor: &redactor, landmarks: landmarks.as_ref() };
    let gathered =
        ssh::gather(&job.nodes, &runner, &mut manifest, &node, watch, |manifest, watch| {
            schedule::run(plan, &runner, manifest, watch)
        });
    let written = gathered.and_then(|waited| {
        // A signal may have interrupted the last row or the transfer from a remote node.
        manifest.ended_by =
            manifest.ended_by.or_else(|| stop.is_requested().then_some(EndedBy::Signal));
        let shared = share::share(job, &spool, &mut manifest, watch)?;
        watch(Event::Sealing);
        manifest.finished = Some(timestamp());
        manifest.cost = Some(cost::measure(&manifest, stop, waited));
        let path = seal(&spool, &manifest, &shared, job, stop, at)?;
        Ok((path, shared))
    });
    match written {
        Ok((path, shared)) => Ok(Collected::new(path, manifest, shared, job)),
        Err(why) => Err(unwritable(&target.path(), why)),
    }
}

/// A failure to repack a bundle.
#[derive(Debug, thiserror::Error)]
pub enum RepackError {
    /// The input is not a readable bundle, for this reason.
    #[error("{0}")]
    InvalidBundle(String),
    /// The new bundle could not be written.
    #[error(transparent)]
    WriteFailed(#[from] CollectError),
}

/// Imports a bundle, usually one written by the script, redacts it and writes a new archive.
///
/// # Errors
/// Fails if the input is not a bundle or the new archive cannot be written.
pub fn repack(
    input: &Input,
    job: &Job,
    stop: &Stop,
    watch: &mut dyn FnMut(Event<'_>),
) -> Result<Collected, RepackError> {
    let target = &job.target;
    let unwritable = |why| CollectError { path: target.path(), why };
    stop.remove_on_abort([target.spool()]);
    let spool = Spool::new(target, job.sudo_user).map_err(unwritable)?;
    let at = u64::try_from(now().as_second()).unwrap_or_default();
    let redactor = RefCell::new(Redactor::new(&row::random_bytes(32)));
    let runner = Runner { job, spool: &spool, stop, redactor: &redactor, landmarks: None };
    let max_bytes = Limits::default().total_bytes;
    let taken = intake::import_bundle(input, max_bytes, &runner, &|node| plan::file_name(node))
        .map_err(unwritable)?;
    let taken = taken.map_err(RepackError::InvalidBundle)?;
    let mut manifest = taken.manifest;
    let by = format!(
        "gathered by {} {}, packed again by this",
        manifest.tool.name, manifest.tool.version
    );
    manifest.found.push(by);
    manifest
        .found
        .extend(taken.broken.map(|why| format!("the bundle to repack is incomplete: {why}")));
    manifest.format = FORMAT.to_owned();
    manifest.tool = writer();
    let mut shared = share::share(job, &spool, &mut manifest, watch).map_err(unwritable)?;
    unredacted::update_mark(job, &mut manifest, &mut shared);
    watch(Event::Sealing);
    let path = seal(&spool, &manifest, &shared, job, stop, at).map_err(unwritable)?;
    Ok(Collected::new(path, manifest, shared, job))
}

/// Writes the archive. If the program has to exit immediately meanwhile, the partial output is
/// removed.
fn seal(
    spool: &Spool,
    manifest: &Manifest,
    shared: &Shared,
    job: &Job,
    stop: &Stop,
    at: u64,
) -> io::Result<PathBuf> {
    let target = &shared.target;
    stop.remove_on_abort([target.partial(), target.path()]);
    // A map file that the operator named may predate this run and be needed by other bundles.
    stop.remove_on_abort(shared.map.clone().filter(|_| job.sharing.map.is_none()));
    spool.seal(manifest, target, &shared.top, at)
}

fn writer() -> Writer {
    Writer {
        name: env!("CARGO_PKG_NAME").to_owned(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
    }
}

fn redact_text(redactor: &RefCell<Redactor>, text: &str) -> String {
    let mut redactor = redactor.borrow_mut();
    let clean = String::from_utf8_lossy(&redactor.line(text.as_bytes())).into_owned();
    redactor.take_counts();
    clean
}

/// The reason recorded, by both the program and the script, for a row skipped because of the
/// deadline.
const DEADLINE_REASON: &str = "the deadline passed before this could run";

/// The reason recorded for a row skipped because of a signal.
const SIGNAL_REASON: &str = "the collection was stopped before this could run";

/// The reason recorded for a row skipped because of the size limit of the collection.
const NO_ROOM_REASON: &str = "the collection reached its size limit";

/// The reasons recorded for rows that applied but were skipped because the collection ended early.
const CUT_SHORT_REASONS: &[&str] = &[
    SIGNAL_REASON,
    "the collection was stopped while this ran",
    DEADLINE_REASON,
    // As the scripts of earlier versions write them, whose bundles `--from` repacks.
    "the collection was told to stop before",
    "the collection was told to stop while it ran",
    "the deadline of the collection came before",
];

/// Whether the end of the collection came before a row was obtained.
pub fn was_cut_short(row: &Row) -> bool {
    row.state == Some(RowState::Skipped)
        && row.why.as_deref().is_some_and(|why| CUT_SHORT_REASONS.contains(&why))
}
