//! Finds the period of episodes, also if some are missing and others do not belong.

/// Three episodes are evenly spaced too often by chance.
const MIN_HITS: usize = 4;

/// The share of the expected episodes that must have come, in per cent.
const MIN_HIT_PERCENT: usize = 70;

/// Episodes are joined over 10 s, so much shorter periods than 40 s cannot be told from chance.
const MIN_PERIOD_MS: i64 = 36_000;

/// A period is at least this many samples long, or the tolerance of one sample would fit anything.
const MIN_SAMPLES: i64 = 10;

/// The number of newest episodes whose distances are tried as the period.
const CANDIDATE_EPISODES: usize = 32;

/// The number of newest episodes that are tried as the end of the series.
const ANCHORS: usize = 6;

/// A series ends where this many episodes in a row are missing.
const MAX_MISSING: i64 = 1000;

/// The regular distance between episodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Period {
    /// The distance.
    pub ms: i64,
    /// The number of episodes that came at the expected time.
    pub hits: usize,
    /// The number of expected times between the first and the last of them that were measured.
    pub expected: usize,
    /// The beginning of the last episode that came at the expected time.
    pub last_ms: i64,
}

impl Period {
    /// Returns the period that fits most `starts`, which are sorted. `is_measured` says whether an
    /// episode at a time would have been seen. `step_ms` is the time between the source's samples.
    pub fn find(
        starts: &[i64],
        step_ms: i64,
        resolution_ms: i64,
        is_measured: &dyn Fn(i64) -> bool,
    ) -> Option<Self> {
        let newest = starts.get(starts.len().saturating_sub(CANDIDATE_EPISODES)..)?;
        let least = MIN_PERIOD_MS.max(step_ms.saturating_mul(MIN_SAMPLES * 9) / 10);
        let distances = (1..=3).flat_map(|skip| {
            newest.iter().zip(newest.iter().skip(skip)).map(|(one, later)| later - one)
        });
        let mut candidates: Vec<i64> = distances.filter(|distance| *distance >= least).collect();
        candidates.sort_unstable();
        candidates.dedup_by_key(|distance| *distance / 1000);
        let series = (0..ANCHORS).filter_map(|skip| starts.get(..starts.len().checked_sub(skip)?));
        series
            .flat_map(|series| candidates.iter().map(move |distance| (series, *distance)))
            .filter_map(|(series, distance)| {
                Self::fit(series, distance, resolution_ms, is_measured)
            })
            .filter(|period| {
                period.hits >= MIN_HITS
                    && period.hits * 100 >= period.expected * MIN_HIT_PERCENT
                    && period.hits * 2 > starts.len()
            })
            .max_by_key(|period| (period.hits, std::cmp::Reverse(period.expected), period.last_ms))
    }

    /// Follows a distance backwards from the last start. Each hit sets the next expected time, since
    /// a job that sleeps between its runs drifts.
    fn fit(
        starts: &[i64],
        distance: i64,
        resolution_ms: i64,
        is_measured: &dyn Fn(i64) -> bool,
    ) -> Option<Self> {
        let tolerance = (distance / 100).clamp(4000, 300_000).max(resolution_ms + 1000);
        let (last_ms, earlier) = starts.split_last()?;
        let (mut hit_ms, mut periods, mut hits, mut expected) = (*last_ms, 0, 1, 1);
        for start in earlier.iter().rev() {
            let apart = hit_ms - start;
            let count = (apart + distance / 2) / distance;
            if count > MAX_MISSING {
                break;
            }
            if count > 0 && (apart - count * distance).abs() <= tolerance {
                expected += 1 + (1..count).filter(|n| is_measured(hit_ms - n * distance)).count();
                (hit_ms, periods, hits) = (*start, periods + count, hits + 1);
            }
        }
        Some(Self {
            ms: (last_ms - hit_ms).checked_div(periods)?,
            hits,
            expected,
            last_ms: *last_ms,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(secs: &[i64]) -> Option<(i64, usize, usize)> {
        let starts: Vec<i64> = secs.iter().map(|secs| secs * 1000).collect();
        let period =
            Period::find(&starts, 2000, 2000, &|at_ms| !(1_000_000..1_300_000).contains(&at_ms));
        period.map(|period| ((period.ms + 500) / 1000, period.hits, period.expected))
    }

    #[test]
    fn a_period_needs_four_episodes() {
        assert_eq!(find(&[0, 90, 180]), None);
        assert_eq!(find(&[0, 90, 182, 270]), Some((90, 4, 4)));
    }

    #[test]
    fn missing_and_foreign_episodes_do_not_hide_the_period() {
        assert_eq!(find(&[0, 120, 175, 240, 480, 600, 651]), Some((120, 5, 6)));
    }

    #[test]
    fn an_episode_in_a_gap_is_not_missing() {
        assert_eq!(find(&[840, 960, 1320, 1440]), Some((120, 4, 4)));
    }

    #[test]
    fn random_episodes_rarely_have_a_period() {
        let mut state: u64 = 1;
        let mut random_secs = || {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            2000 + i64::try_from((state >> 33) % 3600).unwrap()
        };
        let has_period = |_: &usize| {
            let mut starts: Vec<i64> = (0..8).map(|_| random_secs()).collect();
            starts.sort_unstable();
            find(&starts).is_some()
        };
        let false_periods = (0..500).filter(has_period).count();
        assert!(false_periods <= 5, "{false_periods} of 500");
    }
}
