//! The time axis of the curve of leader changes, with long quiet periods cut out.

use crate::sort::StableSort;

/// Maximum number of cuts in the axis. More would leave no space for the events between them.
const MAX_CUTS: usize = 3;

/// A gap is cut out if it exceeds this share of the remaining time. The rest then gets four times
/// as much space.
const MIN_GAP_SHARE: f64 = 0.75;

/// The width of a cut and the minimum width of a stretch, as shares of the axis.
const CUT_WIDTH: f64 = 0.08;
const MIN_STRETCH_WIDTH: f64 = 0.14;

/// A stretch of time that is drawn without a cut.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Stretch {
    /// First and last time in it, in microseconds.
    pub(super) from: u64,
    pub(super) to: u64,
    /// The positions of the left and right edge, from 0 to 1.
    pub(super) left: f64,
    pub(super) right: f64,
}

/// Maps times to positions on the axis.
#[derive(Debug)]
pub(super) struct Scale {
    pub(super) stretches: Vec<Stretch>,
}

impl Scale {
    /// Builds the axis for these times. Returns `None` if there are none.
    pub(super) fn of(mut times: Vec<u64>) -> Option<Self> {
        times.sort_unstable();
        times.dedup();
        let (first, last) = (*times.first()?, *times.last()?);
        let mut cuts = cuts(&times, last - first);
        cuts.sort_unstable();
        let ends: Vec<(u64, u64)> = std::iter::once(first)
            .chain(cuts.iter().map(|(_, after)| *after))
            .zip(cuts.iter().map(|(before, _)| *before).chain([last]))
            .collect();
        let room = 1.0 - CUT_WIDTH * cuts.len() as f64;
        let spare = room - MIN_STRETCH_WIDTH * ends.len() as f64;
        let total: u64 = ends.iter().map(|(from, to)| to - from).sum();
        let mut left = 0.0;
        let stretch = |(from, to): (u64, u64)| {
            let share =
                if total > 0 { (to - from) as f64 / total as f64 } else { 1.0 / ends.len() as f64 };
            let (begins, right) = (left, left + MIN_STRETCH_WIDTH + spare * share);
            left = right + CUT_WIDTH;
            Stretch { from, to, left: begins, right }
        };
        Some(Self { stretches: ends.iter().copied().map(stretch).collect() })
    }

    /// Returns the position of a time, from 0 to 1. A time inside a cut maps to the start of the
    /// next stretch.
    pub(super) fn place(&self, time: u64) -> f64 {
        let after = |s: &&Stretch| time <= s.to;
        let Some(stretch) = self.stretches.iter().find(after).or(self.stretches.last()) else {
            return 0.5;
        };
        let time = time.clamp(stretch.from, stretch.to);
        let share = match stretch.to - stretch.from {
            0 => 0.5,
            all => (time - stretch.from) as f64 / all as f64,
        };
        stretch.left + (stretch.right - stretch.left) * share
    }

    /// Returns the left and right position of each cut, from 0 to 1, and the time that it omits.
    pub(super) fn cuts(&self) -> Vec<(f64, f64, u64)> {
        let pairs = self.stretches.iter().zip(self.stretches.iter().skip(1));
        pairs.map(|(a, b)| (a.right, b.left, b.from - a.to)).collect()
    }
}

/// Returns the gaps that are long enough to cut out, longest first.
fn cuts(times: &[u64], span: u64) -> Vec<(u64, u64)> {
    let mut gaps: Vec<(u64, u64)> =
        times.iter().copied().zip(times.iter().copied().skip(1)).collect();
    gaps.stable_sort_by_key(|(before, after)| std::cmp::Reverse(after - before));
    let mut left = span as f64;
    let mut out = Vec::new();
    for (before, after) in gaps.into_iter().take(MAX_CUTS) {
        let gap = (after - before) as f64;
        // Two distant times are just two marks on a line and need no cut.
        if gap <= left * MIN_GAP_SHARE || times.len() < 3 {
            break;
        }
        left -= gap;
        out.push((before, after));
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_gap_is_cut_and_the_other_times_keep_their_order_and_space() {
        let day = 86_400_000_000;
        let scale = Scale::of(vec![0, 1_000_000, 2_000_000, day, day + 1_000_000]).unwrap();
        assert_eq!(scale.stretches.len(), 2);
        let places: Vec<f64> =
            [0, 1_000_000, 2_000_000, day, day + 1_000_000].map(|time| scale.place(time)).to_vec();
        assert!(
            places.is_sorted() && places[0] == 0.0 && (places[4] - 1.0).abs() < 1e-9,
            "{places:?}"
        );
        assert!(places[2] - places[0] > 0.4, "{places:?}");
        let [(left, right, gap)] = scale.cuts()[..] else { panic!("one cut") };
        assert!(left < right && gap == day - 2_000_000);
    }

    #[test]
    fn evenly_spaced_times_are_not_cut_and_a_single_time_is_centred() {
        let scale = Scale::of((0..20).map(|n| n * 1_000_000).collect()).unwrap();
        assert_eq!((scale.stretches.len(), scale.place(0), scale.place(19_000_000)), (1, 0.0, 1.0));
        assert_eq!(Scale::of(vec![7]).unwrap().place(7), 0.5);
        assert!(Scale::of(vec![]).is_none());
        assert!(Scale::of(vec![0, u64::MAX]).unwrap().place(u64::MAX) <= 1.0);
    }
}
