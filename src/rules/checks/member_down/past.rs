//! Members that were away until shortly before the collection.

use crate::{rules::checks::prelude::*, state::present::Absence};

/// A restart is shorter, even if it takes a pod's whole grace period (30 s) and the kubelet's next
/// look at its manifests (20 s).
const LONG_ABSENCE_SECS: i64 = 60;

/// Reports a recent absence. It is only a note if other members could serve in that time, unless it
/// was long and nothing shows an orderly stop.
pub(super) fn by_absence(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let Absence { span, left, back } = Absence::of(facts, at)?;
    let variant = if left.0.member == Some(at) { "stopped-back" } else { "lost-back" };
    let mut draft = FindingBuilder::new(variant, line_of(facts, left.0, left.1));
    draft
        .show([line_of(facts, back.0, back.1).note("a later sign of health")])
        .for_members([at])
        .recovered_if(true)
        .duration("away", span.end.duration_since(span.start))
        .time_range(moment(left.1), moment(back.1));
    let is_long = span.end.duration_since(span.start).as_secs() >= LONG_ABSENCE_SECS;
    let is_unexplained = is_long && left.0.member != Some(at);
    if facts.voters() != Some(1) && !is_unexplained {
        draft.at_most(Severity::Info);
    }
    Some(draft)
}
