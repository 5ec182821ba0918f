//! Recognizes lines that begin with a date, even a truncated or masked one that `date` cannot parse.

const MONTHS: &[&str] = &["Jan ", "Feb ", "Mar ", "Apr ", "May ", "Jun ", "Jul ", "Aug ", "Sep ", "Oct ", "Nov ", "Dec "];

/// Whether a text begins with words. Most do not even begin with the same sign.
pub(crate) fn begins(text: &str, words: &str) -> bool {
    text.as_bytes().first() == words.as_bytes().first() && text.starts_with(words)
}

/// Whether a log's date begins the line: ISO, etcd's, syslog's, klog's, a raw syslog's `<30>`, dmesg's.
pub(crate) fn is_dated(text: &str) -> bool {
    let is_like = |pattern: &str| {
        let mut signs = text.bytes();
        pattern.bytes().all(|p| signs.next().is_some_and(|b| if p == b'0' { b.is_ascii_digit() } else { b == p || p == b'?' }))
    };
    if !text.starts_with(|c: char| c.is_ascii_digit() || c.is_ascii_uppercase() || c == '[' || c == '<') {
        return false;
    }
    is_like("0000-00-00?00:00")
        || is_like("0000/00/00 00:00")
        || is_like("?0000 00:00:00") && text.starts_with(['I', 'W', 'E', 'F'])
        || is_like("[0000-00-00")
        || is_syslog(text)
        || (text.starts_with('<')
            && text.get(1..).and_then(|rest| rest.split_once('>')).is_some_and(|(n, rest)| n.len() <= 3 && is_syslog(rest)))
        || (text.starts_with("[ ") && text.get(..20).is_some_and(|start| start.contains("] ") && start.contains('.')))
}

/// `Aug 28 09:36:01 `.
fn is_syslog(text: &str) -> bool {
    let Some(rest) = MONTHS.iter().find(|month| begins(text, month)).and_then(|month| text.strip_prefix(month)) else {
        return false;
    };
    let mut words = rest.split_whitespace();
    let is_day = words.next().is_some_and(|day| day.len() <= 2 && day.bytes().all(|b| b.is_ascii_digit()));
    is_day && words.next().is_some_and(|time| time.len() >= 8 && time.as_bytes().get(2) == Some(&b':'))
}

/// A syslog's date behind some prose: `the log: Aug 28 09:36:01 …`.
pub(crate) fn has_date(text: &str) -> bool {
    let starts = text.char_indices().take(60).map(|(at, _)| at);
    starts.filter_map(|at| text.get(at..)).any(|rest| rest.starts_with(|c: char| c.is_ascii_uppercase()) && is_syslog(rest))
}
