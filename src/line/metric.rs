//! Recognizes lines of Prometheus metrics.

/// Splits a line after its leading metric name, which starts with a lowercase letter and has an
/// underscore.
///
/// Without the underscore, `exitcode: 137` and `term 5` would be metrics. Prometheus' own `up` is
/// the one exception.
fn split_name(line: &str) -> Option<(&str, &str)> {
    let len = line
        .bytes()
        .take_while(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b':'))
        .count();
    let (name, rest) = line.split_at_checked(len)?;
    let is_name =
        name.starts_with(|c: char| c.is_ascii_lowercase()) && (name.contains('_') || name == "up");
    (is_name && rest.starts_with(['{', ' '])).then_some((name, rest))
}

/// Whether `word` is the value of a sample: `3`, `1.2e+3`, `NaN`, `+Inf`.
fn is_value(word: &str) -> bool {
    word.parse::<f64>().is_ok()
}

/// Whether a line starts like a sample, which may be truncated or wrapped: `etcd_name{le="1`,
/// `go_goroutines 50`.
pub(crate) fn starts_like_metric(line: &str) -> bool {
    let starts_with_value = |rest: &str| {
        rest.trim_start().starts_with(|c: char| c.is_ascii_digit() || "+-N".contains(c))
    };
    // In wrapped prose, a line may well start with "up 3 times".
    split_name(line).is_some_and(|(name, rest)| {
        rest.starts_with('{') || name != "up" && starts_with_value(rest)
    })
}

/// Whether a line starts with a metric name and ends with a value. Labels or the columns of a table
/// may come between them.
pub(crate) fn is_metric_with_value(line: &str) -> bool {
    split_name(line).is_some_and(|(name, rest)| {
        !name.ends_with(':') && rest.rsplit(' ').next().is_some_and(is_value)
    })
}

/// Whether a line ends with a complete sample of etcd. curl's progress meter may come before it.
pub(crate) fn ends_with_etcd_metric(line: &str) -> bool {
    line.find("etcd_").and_then(|start| line.get(start..)).is_some_and(is_metric)
}

/// Whether a normalized line is a complete sample, or a `# HELP` or `# TYPE` comment.
pub(crate) fn is_metric(line: &str) -> bool {
    /// A comment must lie within this many bytes, which leaves room for a prefix such as a file
    /// name.
    const COMMENT_SEARCH_LEN: usize = 39;
    let start = line.get(..COMMENT_SEARCH_LEN).unwrap_or(line);
    if start.contains("# help ") || start.contains("# type ") {
        return true;
    }
    let Some((_, rest)) = split_name(line) else { return false };
    let value = rest.strip_prefix(' ').or_else(|| rest.rsplit_once("} ").map(|(_, value)| value));
    value.is_some_and(is_value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_complete_sample_passes_every_check() {
        for line in [
            "etcd_server_has_leader 0",
            "a_b{le=\"0.008\"} 4.1e+06",
            "etcd_v2_watchers 3",
            "up{job=\"etcd\"} 1",
        ] {
            assert!(
                starts_like_metric(line) && is_metric_with_value(line) && is_metric(line),
                "{line}"
            );
        }
    }

    #[test]
    fn a_word_and_a_number_are_not_a_metric() {
        for line in
            ["exitcode: 137", "term 5", "Max open files 1024", "etcd is 3 years old", "sync took 3"]
        {
            assert!(
                !starts_like_metric(line) && !is_metric_with_value(line) && !is_metric(line),
                "{line}"
            );
        }
    }

    #[test]
    fn a_sample_is_found_behind_a_piece_of_the_progress_meter() {
        assert!(ends_with_etcd_metric("100  52k  0etcd_x_seconds_bucket{le=\"0.064\"} 17"));
        assert!(!ends_with_etcd_metric("etcd_1  | became follower at term 5"));
        assert!(!ends_with_etcd_metric("http://etcd_1:2379 is healthy"));
    }

    #[test]
    fn truncated_samples_and_table_rows_are_not_complete_samples() {
        let truncated = "etcd_x_bucket{le=\"0.0";
        assert!(starts_like_metric(truncated) && !is_metric(truncated));
        let row = "etcd_server_has_leader 10.0.0.1:2379 0";
        assert!(is_metric_with_value(row) && !is_metric(row));
    }
}
