//! The scales of the charts over time, and their round values.

use jiff::Timestamp;

use crate::{
    diagnosis::{MsRange, Quantity, axis::TimeAxis},
    render::{
        html::{
            Html,
            shapes::{self, Anchor},
        },
        units,
    },
};

/// Maximum number of ticks on the time axis. A narrow screen labels every second one.
const MAX_TIME_TICKS: i64 = 8;

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 86_400_000;

/// Returns the round times in a range, with their labels. Midnight is labelled with its date.
pub(super) fn time_ticks(axis: &TimeAxis, range: MsRange) -> Vec<(i64, String)> {
    let step = MsRange::round_length(range.length() / MAX_TIME_TICKS + 1);
    let zone_ms = axis.zone.map_or(0, |zone| i64::from(zone.seconds()) * 1000);
    let first = range.from.saturating_add(zone_ms).div_euclid(step) + 1;
    let tick = |n: i64| {
        let local = (first + n).checked_mul(step)?;
        let format = match step {
            ..MINUTE_MS => "%H:%M:%S",
            _ if axis.has_year && step > 45 * DAY_MS => "%Y-%m",
            _ if local % DAY_MS == 0 => "%m-%d",
            _ => "%H:%M",
        };
        let label = Timestamp::from_millisecond(local).ok()?.strftime(format).to_string();
        Some((local - zone_ms, label))
    };
    (0..MAX_TIME_TICKS).filter_map(tick).filter(|(at, _)| *at <= range.to).collect()
}

/// Returns the exponent of the first power of ten that reaches a value.
fn exponent(value: f64) -> i32 {
    (-3..12).find(|it| 10_f64.powi(*it) >= value).unwrap_or(12)
}

/// The vertical scale of a chart.
#[derive(Clone, Copy)]
pub(super) enum ValueAxis {
    /// Seconds between two powers of ten, given by their exponents. A stall takes a thousand times
    /// as long as a normal operation, and both must be readable.
    Logarithmic(i32, i32),
    /// From zero to a round value.
    Linear(f64),
}

impl ValueAxis {
    /// Returns a scale that reaches up to `highest`.
    pub(super) fn of(quantity: Quantity, highest: f64) -> Self {
        match quantity {
            Quantity::Fsync | Quantity::Commit => Self::Logarithmic(-3, exponent(highest).max(-1)),
            Quantity::RoundTrip => Self::Logarithmic(-4, exponent(highest).max(0)),
            Quantity::Cpu | Quantity::DiskBusy => Self::Linear(100.0),
            Quantity::DbSize | Quantity::DiskWrites => Self::of_count(highest.max(2000.0)),
        }
    }

    /// Returns a linear scale whose middle is a whole number.
    pub(super) fn of_count(highest: f64) -> Self {
        let tenth = 10_f64.powi(exponent(highest).max(1) - 1);
        let mut round = [2.0, 3.0, 4.0, 6.0, 8.0].into_iter().map(|it| it * tenth);
        Self::Linear(round.find(|it| *it >= highest && it % 2.0 == 0.0).unwrap_or(10.0 * tenth))
    }

    /// Returns a scale from 100 ms, the duration from which etcd logs a request.
    pub(super) fn of_logged_duration(highest: f64) -> Self {
        Self::Logarithmic(-1, exponent(highest).max(0))
    }

    /// Formats seconds that a log states, rounded as in the sentences.
    pub(super) fn logged_duration(seconds: f64) -> String {
        match seconds {
            ..0.9995 => format!("{:.0} ms", seconds * 1000.0),
            _ if seconds < 9.95 => format!("{seconds:.1} s").replace(".0 ", " "),
            _ => format!("{seconds:.0} s"),
        }
    }

    /// Draws at most `most` round values as labelled lines.
    pub(super) fn draw(
        self,
        html: &mut Html,
        height: f64,
        most: usize,
        label: impl Fn(f64) -> String,
    ) {
        for tick in self.ticks(most) {
            let y = height * (1.0 - self.place(tick));
            shapes::line(html, "grid", (0.0, y), (100.0, y));
            shapes::label(html, "value", Anchor::End, (0.0, y + 3.5), &label(tick));
        }
    }

    /// Returns the position of a value, from 0 at the bottom to 1 at the top.
    pub(super) fn place(self, value: f64) -> f64 {
        let place = match self {
            Self::Logarithmic(low, high) => {
                (value.max(f64::MIN_POSITIVE).log10() - f64::from(low)) / f64::from(high - low)
            }
            Self::Linear(top) => value / top,
        };
        place.clamp(0.0, 1.0)
    }

    /// Returns the values that get a line and a label, at most `most` of them.
    fn ticks(self, most: usize) -> Vec<f64> {
        match self {
            Self::Logarithmic(low, high) => {
                let step = (low..=high).count().div_ceil(most);
                (low..=high).step_by(step).map(|exponent| 10_f64.powi(exponent)).collect()
            }
            Self::Linear(top) => vec![0.0, top / 2.0, top],
        }
    }

    /// Formats a value with its unit and about two significant digits.
    pub(super) fn text(quantity: Quantity, value: f64) -> String {
        let short = |value: f64| {
            let factor = if value < 10.0 { 10.0 } else { 1.0 };
            // Truncated, because a duration is a lower bound. The addend absorbs rounding errors.
            (value * factor + 1e-6).floor() / factor
        };
        let size = || units::bytes(value.round() as u64).replace(".0 ", " ");
        match quantity {
            _ if value <= 0.0 => "0".to_owned(),
            Quantity::Cpu | Quantity::DiskBusy => format!("{value:.0} %"),
            Quantity::DbSize => size(),
            Quantity::DiskWrites => format!("{}/s", size()),
            _ if value < 0.9999 => format!("{} ms", short(value * 1000.0)),
            _ => format!("{} s", short(value)),
        }
    }

    /// Formats the highest value of a line. Histograms give only a lower bound, and none if all
    /// operations were fast and their total duration is unknown.
    pub(super) fn peak_text(quantity: Quantity, value: f64) -> Option<String> {
        let text = Self::text(quantity, value);
        match quantity {
            Quantity::Fsync | Quantity::Commit => (value > 0.0).then(|| format!("≥ {text}")),
            _ => Some(text),
        }
    }
}
