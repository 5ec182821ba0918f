//! Recognizes lines of Prometheus metrics.

/// `etcd_name{le="1"} 2`, `go_goroutines 50`.
pub(crate) fn is_metric(text: &str) -> bool {
    let end = text.bytes().position(|b| !b.is_ascii_alphanumeric() && b != b'_' && b != b':').unwrap_or(text.len());
    let (name, rest) = text.split_at(end);
    let is_value = || rest.trim().bytes().next().is_some_and(|b| b.is_ascii_digit() || b"+-N".contains(&b));
    name.contains('_')
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && (rest.starts_with('{') || (rest.starts_with(' ') && is_value()))
}
