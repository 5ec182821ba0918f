//! Matches the path patterns used in the layout tables, such as
//! `namespaces/{space}/pods/{pod}/etcd/…`.
//!
//! A pattern matches from the start of a path or after a `/`. `{name}` captures a part of one path
//! component, `*` matches one without capturing it, and a final `…` matches everything below.

/// A successful match, with the captured placeholders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct PathMatch<'p> {
    /// The offset in the path at which the match begins.
    pub(super) at: usize,
    /// `{node}`: a host.
    pub(super) node: Option<&'p str>,
    /// `{space}`: a namespace of Kubernetes.
    pub(super) space: Option<&'p str>,
    /// `{pod}`: a pod.
    pub(super) pod: Option<&'p str>,
}

/// Returns the first match of a pattern in a path.
pub(super) fn match_path<'p>(pattern: &str, path: &'p str) -> Option<PathMatch<'p>> {
    // The literal ends rule out most paths. The ellipsis is the only character beyond ASCII.
    let is_literal = |byte: &u8| byte.is_ascii() && !matches!(byte, b'{' | b'}' | b'*');
    let mut backwards = path.bytes().rev();
    if !pattern.bytes().rev().take_while(is_literal).all(|byte| backwards.next() == Some(byte)) {
        return None;
    }
    let begin = pattern.get(..pattern.bytes().take_while(is_literal).count())?;
    if !path.contains(begin) {
        return None;
    }
    let starts = path.match_indices('/').map(|(at, _)| at + 1);
    std::iter::once(0).chain(starts).find_map(|at| {
        let mut fit = PathMatch { at, ..PathMatch::default() };
        let mut parts = path.get(at..).filter(|rest| rest.starts_with(begin))?.split('/');
        for wanted in pattern.split('/') {
            let part = parts.next()?;
            if wanted == "…" {
                return Some(fit);
            }
            if !component_matches(wanted, part, &mut fit) {
                return None;
            }
        }
        parts.next().is_none().then_some(fit)
    })
}

/// Matches one path component.
fn component_matches<'p>(wanted: &str, part: &'p str, fit: &mut PathMatch<'p>) -> bool {
    let placeholder = wanted.find(['{', '*']);
    let (fixed, wanted) = wanted.split_at(placeholder.unwrap_or(wanted.len()));
    let Some(part) = part.strip_prefix(fixed) else { return false };
    let Some((name, behind)) = split_placeholder(wanted) else { return part.is_empty() };
    // Take the shortest capture that lets the rest match: in `{space}_{pod}_*`, neither a namespace
    // nor a pod contains `_`.
    let ends = part.char_indices().skip(1).map(|(at, _)| at).chain([part.len()]);
    for end in ends {
        let (taken, rest) = part.split_at(end);
        if !taken.is_empty() && component_matches(behind, rest, fit) {
            match name {
                "node" => fit.node = Some(taken),
                "space" => fit.space = Some(taken),
                "pod" => fit.pod = Some(taken),
                _ => {}
            }
            return true;
        }
    }
    false
}

/// Splits a leading placeholder off a pattern, returning its name and the rest.
fn split_placeholder(wanted: &str) -> Option<(&str, &str)> {
    match wanted.strip_prefix('*') {
        Some(behind) => Some(("", behind)),
        None => wanted.strip_prefix('{')?.split_once('}'),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_match_within_a_component_and_the_ellipsis_matches_the_rest() {
        let pod = |shape, path| match_path(shape, path).map(|fit| (fit.space, fit.pod));
        let log_path = "top/namespaces/db/pods/etcd-1/etcd/etcd/logs/current.log";
        assert_eq!(
            pod("namespaces/{space}/pods/{pod}/etcd/…", log_path),
            Some((Some("db"), Some("etcd-1")))
        );
        assert_eq!(
            pod("pods/{space}_{pod}_*/etcd/…", "var/log/pods/db_etcd-1_0f-6b/etcd/0.log"),
            Some((Some("db"), Some("etcd-1")))
        );
        assert_eq!(pod("{space}/{pod}/logs.txt", "a/b/c/logs.txt"), Some((Some("b"), Some("c"))));
        for (shape, path) in [
            ("{space}/{pod}/logs.txt", "c/logs.txt"),
            ("{space}/{pod}/logs.txt", "b/c/logs.txt/x"),
            ("sos_commands/…", "my-sos_commands/x"),
            ("sos_commands/…", "sos_commands"),
            ("a-{node}.log", "a-.log"),
        ] {
            assert_eq!(match_path(shape, path), None, "{shape} {path}");
        }
        assert_eq!(match_path("sos_commands/…", "2/x/sos_commands/y").map(|fit| fit.at), Some(4));
        assert_eq!(
            match_path("a-{node}-previous", "a-b-c-previous").and_then(|fit| fit.node),
            Some("b-c")
        );
    }
}
