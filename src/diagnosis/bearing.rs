//! Orders events by their bearing on the finding that leads a report.

use std::cmp::Reverse;

use jiff::SignedDuration;

use super::{CitedLine, Code, Diagnosis, Finding, Importance, StoryKind, StoryRow};
use crate::sort::StableSort;

/// An event this long before a fault's first sign can have begun it. The kubelet waits up to five
/// minutes between two starts (`MaxContainerBackOff`).
const LEAD_TIME: SignedDuration = SignedDuration::from_mins(5);

impl Diagnosis {
    /// Returns the finding that the verdict names, or the past fault of a healthy cluster.
    pub(crate) fn leading_finding(&self) -> Option<&Finding> {
        let code = match self.verdict.primary? {
            Code::HEALTHY | Code::TRANSIENT => *self.verdict.because.first()?,
            code => code,
        };
        self.findings.iter().find(|finding| finding.code == code)
    }
}

impl Finding {
    /// Whether a line is among the evidence.
    pub(crate) fn quotes(&self, cited: &CitedLine) -> bool {
        let mut places = self.evidence.iter().map(|it| it.quote.citation());
        places.any(|it| it.line() == cited.line && it.path() == cited.path)
    }

    /// Puts the quoted rows first, then those from the time of the fault, and among these the ones
    /// that struck its members. Causes come before their effects.
    pub(crate) fn sort_by_bearing(&self, rows: &mut [&StoryRow]) {
        let [first, last] = [&self.first_seen, &self.last_seen].map(|it| it.as_ref()?.at);
        let last_blow = rows.iter().filter(|row| self.is_struck_by(row)).map(|row| row.from).max();
        let onset = first.or(last_blow).or(last);
        rows.stable_sort_by_cached_key(|row| {
            let is_quoted = row.lines.iter().any(|line| self.quotes(line));
            let is_timely = onset.is_none_or(|at| at.duration_since(row.until) <= LEAD_TIME);
            let is_own = self.is_struck_by(row);
            // The stop of an absent member explains why its peers lost it.
            let is_own_stop = is_own && row.kind == StoryKind::Stop && self.code.is_absence();
            let weight = if is_own_stop { Importance::Trouble } else { row.importance };
            // Of mere changes, the latest is the most suspect.
            let kind = (weight >= Importance::Trouble).then_some(row.kind);
            (Reverse((is_quoted, is_timely, is_own, weight)), kind, Reverse(row.until))
        });
    }

    /// Whether a row tells of trouble on one of the finding's members, or of a change made to it.
    fn is_struck_by(&self, row: &StoryRow) -> bool {
        use StoryKind as K;
        let is_change = matches!(
            row.kind,
            K::Stop | K::Restart | K::MemberAdded | K::MemberRemoved | K::Defragmentation
        );
        let is_own = self.members.is_empty()
            || row.members.is_empty()
            || row.members.iter().any(|member| self.members.contains(member));
        is_own && (is_change || row.importance >= Importance::Trouble)
    }
}
