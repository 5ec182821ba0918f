//! Finds steady growth in measurements over time.

use crate::bundle::Quote;

/// The number of parts of a period that must each show its growth. A single jump fails this.
const PARTS: usize = 4;

/// The growth of a part, relative to that of the whole period, that still counts as steady.
const STEADY: std::ops::RangeInclusive<f64> = 0.7..=1.4;

/// One measurement.
#[derive(Clone, Copy, Debug)]
pub(super) struct Point<'f> {
    /// The time, in seconds since 1970.
    pub(super) at: f64,
    pub(super) value: f64,
    pub(super) quote: &'f Quote,
}

/// The change between two measurements.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trend<'f> {
    pub(super) first: Point<'f>,
    pub(super) last: Point<'f>,
}

impl Trend<'_> {
    pub(super) fn seconds(&self) -> f64 {
        self.last.at - self.first.at
    }

    pub(super) fn growth(&self) -> f64 {
        self.last.value - self.first.value
    }

    pub(super) fn per_second(&self) -> f64 {
        self.growth() / self.seconds()
    }
}

/// Returns the longest period of steady growth that lasts until the last point, if it covers at
/// least `min_seconds`.
pub(super) fn steady<'f>(mut points: &[Point<'f>], min_seconds: f64) -> Option<Trend<'f>> {
    loop {
        let whole = Trend { first: *points.first()?, last: *points.last()? };
        let steps = points.len() - 1;
        if steps < PARTS - 1 || whole.seconds() < min_seconds {
            return None;
        }
        let parts = PARTS.min(steps);
        let is_steady = |part: usize| {
            let ends = points.get(part * steps / parts).zip(points.get((part + 1) * steps / parts));
            ends.is_some_and(|(&first, &last)| {
                STEADY.contains(&(Trend { first, last }.per_second() / whole.per_second()))
            })
        };
        if whole.growth() > 0.0 && (0..parts).all(is_steady) {
            return Some(whole);
        }
        points = points.get(points.len().div_ceil(5)..)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn rate(value: impl Fn(f64) -> f64) -> Option<f64> {
        let source = Source::new("recording.txt");
        let quote = source.line(1, "sample").quote();
        let point = |at: f64| Point { at, value: value(at), quote: &quote };
        let points: Vec<Point<'_>> = (0..1000).map(f64::from).map(point).collect();
        steady(&points, 60.0).map(|trend| trend.per_second())
    }

    #[test]
    fn growth_is_measured_from_where_it_began() {
        assert_eq!(rate(|at| 5.0 * at), Some(5.0));
        let late = rate(|at| 5.0 * (at - 700.0).max(0.0)).unwrap();
        assert!((4.5..=5.0).contains(&late), "{late}");
    }

    #[test]
    fn a_jump_and_growth_that_ended_are_no_trend() {
        assert_eq!(rate(|at| if at < 980.0 { 0.0 } else { 1e9 }), None);
        assert_eq!(rate(|at| at.min(800.0)), None);
        assert_eq!(rate(|_| 7.0), None);
    }
}
