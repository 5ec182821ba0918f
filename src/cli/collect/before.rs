//! `collect --before`: checks a repair against the bundle from before it.

use std::path::Path;

use super::Arguments;
use crate::{
    analyze::{self, Evidence, Mismatch},
    bundle::{Input, Limits},
    cli::{Exit, limits, overwrite, processors::processors},
    collect::now,
    diagnosis::{DataAnswer, Diagnosis, Reply, Severity},
    text::escape_path,
};

/// The bundle from before the repair.
#[derive(Debug)]
pub(in crate::cli) struct Before {
    /// Its path, escaped for a message.
    pub name: String,
    pub evidence: Evidence,
    /// Whether the repair was a restore, which gives up the writes after its backup.
    pub is_restored: bool,
}

/// Reads the earlier bundle, so that a mistyped name costs no collection.
pub(super) fn read(arguments: &Arguments) -> Result<Option<Before>, String> {
    let Some(path) = &arguments.before else { return Ok(None) };
    let name = escape_path(path);
    let replaces_it = |output: &Path| overwrite::is_input(output, &[path]);
    if arguments.output.as_deref().is_some_and(replaces_it) {
        return Err(format!(
            "-o would overwrite the earlier bundle {name}: choose another file name"
        ));
    }
    let limits = Limits { threads: processors(), ..limits::with_spool() };
    let evidence = analyze::read(&[Input::Path(path.clone())], &limits)
        .map_err(|error| format!("--before: {error}"))?;
    let Some(end) = evidence.facts.latest_instant() else {
        return Err(Mismatch::Undated(name).to_string());
    };
    if end > now() && arguments.elsewhere.from.is_none() {
        return Err(format!("--before {name}: it ends at {end:.0}, which is in the future here"));
    }
    Ok(Some(Before { name, evidence, is_restored: arguments.restored }))
}

/// Returns the exit code of a diagnosis with both answers.
pub(in crate::cli) fn exit(diagnosis: &Diagnosis, is_restored: bool) -> Exit {
    let is_expected = |data: &DataAnswer| match data.answer {
        _ if !is_restored => data.answer,
        _ if data.is_restore() => Reply::Yes,
        Reply::Unknown => Reply::Unknown,
        Reply::Yes | Reply::No => Reply::No,
    };
    let changes = diagnosis.changes.as_ref();
    match changes.map(|changes| [changes.fault.answer, is_expected(&changes.data)]) {
        _ if diagnosis.has_active(Severity::Warning) => Exit::Found,
        Some([Reply::Yes, Reply::Yes]) => Exit::Ok,
        Some(answers) if answers.contains(&Reply::No) => Exit::Found,
        _ => Exit::Unsure,
    }
}
