//! Formats durations, sizes and percentages for people.

pub use crate::text::bytes;
use crate::{
    diagnosis::{Quantile, Tail},
    words::{TextWords, Values, fill},
};

/// Formats seconds as `100 µs`, `8 ms` or `1.024 s`. The bounds of etcd's buckets are printed
/// exactly.
pub(super) fn seconds(seconds: f64) -> String {
    let (factor, unit) = unit(seconds);
    format!("{} {unit}", rounded(seconds * factor))
}

/// Formats a measured time in microseconds as an upper bound that people would say: `15 ms`, `2.2 s`.
pub(super) fn rounded_up(us: u64) -> String {
    match us.div_ceil(1000) {
        ms @ ..1000 => format!("{ms} ms"),
        _ => seconds(us.div_ceil(100_000) as f64 / 10.0),
    }
}

/// Formats a bucket bound as a short axis label: `8 ms`, `0.5 s`, `4 s`.
pub(super) fn axis_label(bound: f64) -> String {
    match bound {
        ..0.4 => seconds(bound),
        ..1.0 => format!("{bound:.1} s"),
        _ => format!("{bound:.0} s"),
    }
}

/// Formats the bucket of a quantile: `≤ 1 ms`, `8–16 ms`, `0.512–1.024 s`, `> 8.192 s`.
pub(super) fn bucket(quantile: Quantile) -> String {
    match quantile.le {
        None => format!("> {}", seconds(quantile.gt)),
        Some(le) if quantile.gt <= 0.0 => format!("≤ {}", seconds(le)),
        Some(le) => format!("{}–{}", rounded(quantile.gt * unit(le).0), seconds(le)),
    }
}

/// Formats the slow end of a histogram for a column of p99 values.
pub(super) fn tail_cell(tail: Tail, words: &TextWords) -> String {
    match tail {
        Tail::P99(p99) => bucket(p99),
        Tail::Slowest(slowest) => fill(words.slowest, &Values::from([("bucket", bucket(slowest))])),
    }
}

fn unit(seconds: f64) -> (f64, &'static str) {
    match seconds {
        ..0.001 => (1e6, "µs"),
        ..1.0 => (1e3, "ms"),
        _ => (1.0, "s"),
    }
}

/// Rounds to four decimals, which keeps a bound like 0.0128 s and removes floating-point noise.
fn rounded(value: f64) -> f64 {
    (value * 1e4).round() / 1e4
}

/// Formats a time span in microseconds as `45 s`, `12 min`, `3 h` or `6 d`.
pub(super) fn span(us: u64) -> String {
    match us {
        0..1_000_000 => format!("{} ms", us / 1000),
        1_000_000..120_000_000 => format!("{} s", us / 1_000_000),
        120_000_000..7_200_000_000 => format!("{} min", us / 60_000_000),
        7_200_000_000..172_800_000_000 => format!("{} h", us / 3_600_000_000),
        _ => format!("{} d", grouped(us / 86_400_000_000)),
    }
}

/// Formats seconds to the nearest unit. [`span`] gives 5 h for a few seconds short of six.
pub(super) fn rounded_span(seconds: u64) -> String {
    let half_unit = match seconds {
        ..120 => 0,
        120..7200 => 30,
        7200..172_800 => 1800,
        _ => 43_200,
    };
    span(seconds.saturating_add(half_unit).saturating_mul(1_000_000))
}

/// Formats `n` out of `of` as `99.95 %` or `< 0.01 %`. Never rounds up to 100 %.
pub(super) fn share(n: u64, of: u64) -> String {
    if n == 0 || of == 0 {
        return "0 %".to_owned();
    }
    let percent = n as f64 / of as f64 * 100.0;
    match percent {
        ..0.01 => "< 0.01 %".to_owned(),
        ..99.995 if percent >= 99.0 => format!("{:.2} %", (percent * 100.0).floor() / 100.0),
        99.995.. if n < of => "> 99.99 %".to_owned(),
        100.0.. => "100 %".to_owned(),
        _ => format!("{percent:.2} %"),
    }
}

/// Formats a count like `292 001`, in groups of three digits separated by a narrow no-break space.
pub(super) fn grouped(count: u64) -> String {
    let digits = count.to_string();
    let mut out = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) && digits.len() > 4 {
            out.push('\u{202f}');
        }
        out.push(digit);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_sizes_and_shares_use_a_suitable_unit() {
        assert_eq!([0.0001, 0.008, 1.024].map(seconds), ["100 µs", "8 ms", "1.024 s"]);
        assert_eq!([0.008, 0.512, 4.096].map(axis_label), ["8 ms", "0.5 s", "4 s"]);
        let quantile = |gt, le| bucket(Quantile { gt, le });
        assert_eq!(
            [
                quantile(0.0, Some(0.001)),
                quantile(0.008, Some(0.016)),
                quantile(0.512, Some(1.024)),
                quantile(8.192, None)
            ],
            ["≤ 1 ms", "8–16 ms", "0.512–1.024 s", "> 8.192 s"]
        );
        assert_eq!(
            [bytes(900), bytes(20_480), bytes(2_147_483_648)],
            ["900 B", "20.5 kB", "2.1 GB"]
        );
        assert_eq!(
            [span(45_000_000), span(600_000_000), span(518_400_000_000)],
            ["45 s", "10 min", "6 d"]
        );
        let shares = [
            share(292_001, 292_136),
            share(1, 292_136),
            share(292_135, 292_136),
            share(5, 5),
            share(1, 3),
        ];
        assert_eq!(shares, ["99.95 %", "< 0.01 %", "> 99.99 %", "100 %", "33.33 %"]);
    }
}
