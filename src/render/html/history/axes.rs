//! The scales of the charts over time, and their round values.

use jiff::Timestamp;

use crate::{
    diagnosis::{MsRange, Quantity},
    render::units,
};

/// Maximum number of ticks on the time axis. A narrow screen labels every second one.
const MAX_TIME_TICKS: i64 = 8;

const MINUTE: i64 = 60;
const HOUR: i64 = 3600;
const DAY: i64 = 86_400;

/// Steps between round times, in seconds.
const TIME_STEPS: [i64; 18] = [
    1,
    2,
    5,
    10,
    15,
    30,
    MINUTE,
    2 * MINUTE,
    5 * MINUTE,
    10 * MINUTE,
    15 * MINUTE,
    30 * MINUTE,
    HOUR,
    2 * HOUR,
    3 * HOUR,
    6 * HOUR,
    12 * HOUR,
    DAY,
];

/// Returns the round times in a range, with their labels. Midnight is labelled with its date.
pub(super) fn time_ticks(range: MsRange) -> Vec<(i64, String)> {
    let min_step = range.length() / 1000 / MAX_TIME_TICKS + 1;
    let step = TIME_STEPS.into_iter().find(|step| *step >= min_step);
    let step = step.unwrap_or((min_step / DAY + 1) * DAY);
    let first = range.from.div_euclid(1000).div_euclid(step) + 1;
    let tick = |n: i64| {
        let second = (first + n).checked_mul(step)?;
        let format = match step {
            ..MINUTE => "%H:%M:%S",
            _ if second % DAY == 0 => "%m-%d",
            _ => "%H:%M",
        };
        let at = Timestamp::from_second(second).ok()?;
        Some((at.as_millisecond(), at.strftime(format).to_string()))
    };
    (0..MAX_TIME_TICKS).filter_map(tick).filter(|(at, _)| *at <= range.to).collect()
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
        let exponent = |value: f64| (-3..12).find(|it| 10_f64.powi(*it) >= value).unwrap_or(12);
        match quantity {
            Quantity::Fsync | Quantity::Commit => Self::Logarithmic(-3, exponent(highest).max(-1)),
            Quantity::RoundTrip => Self::Logarithmic(-4, exponent(highest).max(0)),
            Quantity::Cpu | Quantity::DiskBusy => Self::Linear(100.0),
            Quantity::DbSize | Quantity::DiskWrites => {
                let power = 10_f64.powi(exponent(highest).max(4));
                let mut round = [0.2, 0.3, 0.4, 0.6, 0.8].into_iter().map(|it| it * power);
                Self::Linear(round.find(|it| *it >= highest).unwrap_or(power))
            }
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
    pub(super) fn ticks(self, most: usize) -> Vec<f64> {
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
