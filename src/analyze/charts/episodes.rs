//! Groups the story's events into episodes, and chooses those that a page can open.

use std::{cmp::Reverse, time::Duration};

use crate::{
    diagnosis::{Importance, MsRange},
    sort::StableSort,
    state::story::Happening,
};

/// Maximum number of episodes that open: a week of nightly stalls, and some more.
const MAX_EPISODES: usize = 10;

/// Events are one episode if a chart of the whole time hardly shows the pause between them. The
/// limits are one election, and the time that `--around` shows.
const PAUSES_PER_CHART: i64 = 80;
const MIN_PAUSE_MS: i64 = 2000;
const MAX_PAUSE_MS: i64 = 600_000;

/// A lasting event would join all others, so only this much of its beginning counts.
const ONSET_MS: i64 = 60_000;

/// The least time that is shown on both sides of an episode.
const MIN_MARGIN_MS: i64 = 3000;

/// Events that follow each other closely.
pub(super) struct Episode {
    pub(super) range: MsRange,
    pub(super) goes_on: bool,
    pub(super) importance: Importance,
    longest: Option<Duration>,
}

impl Episode {
    pub(super) fn rank(&self) -> impl Ord + use<> {
        (self.importance, self.goes_on, self.longest, self.range.length(), self.range.from)
    }

    /// Returns the time to show. `step_ms` is the time between two samples, or 0 without series.
    pub(super) fn with_margins(&self, step_ms: i64) -> MsRange {
        let margin = (self.range.length() / 6).max(MIN_MARGIN_MS).max(step_ms.saturating_mul(3));
        let MsRange { from, to } = self.range.widened(margin);
        // Whole seconds, so that the printed command shows the same lines.
        MsRange {
            from: from.div_euclid(1000).saturating_mul(1000),
            to: (to.div_euclid(1000).saturating_mul(1000)).saturating_add(999),
        }
    }
}

/// Returns the worst episodes in order of time, and the number of the others.
pub(super) fn choose(happenings: &[Happening], whole: MsRange) -> (Vec<Episode>, usize) {
    let has_trouble = happenings.iter().any(|it| it.importance >= Importance::Trouble);
    let least = if has_trouble { Importance::Change } else { Importance::Minor };
    let episode = |it: &Happening| {
        let mut range = MsRange::between(it.from, it.until).within(whole)?;
        let goes_on = range.length() > MAX_PAUSE_MS.max(whole.length() / 4);
        if goes_on {
            range.to = range.from + ONSET_MS;
        }
        Some(Episode { range, goes_on, importance: it.importance, longest: it.longest })
    };
    let mut all: Vec<Episode> =
        happenings.iter().filter(|it| it.importance >= least).filter_map(episode).collect();
    let max_pause = (whole.length() / PAUSES_PER_CHART).clamp(MIN_PAUSE_MS, MAX_PAUSE_MS);
    all.dedup_by(|next, kept| {
        let is_close = next.range.from - kept.range.to <= max_pause;
        if is_close {
            kept.range = kept.range.enclosing(next.range);
            kept.goes_on |= next.goes_on;
            kept.importance = kept.importance.max(next.importance);
            kept.longest = kept.longest.max(next.longest);
        }
        is_close
    });
    // The first trouble may show the cause, and the last one the present state.
    let mut troubles = all.iter().filter(|it| it.importance >= Importance::Trouble);
    let ends = [troubles.next(), troubles.next_back()].map(|it| it.map(|it| it.range));
    all.stable_sort_by_key(|it| Reverse((ends.contains(&Some(it.range)), it.rank())));
    let omitted = all.len().saturating_sub(MAX_EPISODES);
    all.truncate(MAX_EPISODES);
    all.stable_sort_by_key(|it| it.range);
    (all, omitted)
}
