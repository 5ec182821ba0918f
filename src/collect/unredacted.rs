//! The mark of a bundle whose operator asked the script for `--redact`, which only the program can
//! apply.

use super::{Job, Target, plan::file_name, share::Shared, spool::PREFIX};
use crate::bundle::Manifest;

/// The end of the name of a marked bundle.
pub(super) const NAME_MARK: &str = "_UNREDACTED";

/// Takes the kinds that a job has redacted off the mark. If any remain, the copy is named as marked
/// too, unless the operator chose its name.
pub(super) fn update_mark(job: &Job, manifest: &mut Manifest, shared: &mut Shared) {
    let pending = manifest.pending_redactions().into_iter().map(str::to_owned);
    manifest.to_redact = pending.filter(|kind| !job.sharing.redact.contains(kind)).collect();
    let is_default_name = job.target.name.starts_with(&format!("{PREFIX}{}", file_name(&job.host)));
    if is_default_name && !manifest.to_redact.is_empty() {
        let name = format!("{}{NAME_MARK}", shared.target.name);
        shared.target = Target::with_unused_name(&job.target.folder, &name, job.target.form);
        shared.top.clone_from(&shared.target.name);
    }
}
