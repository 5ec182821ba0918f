//! Detects pipes and redirections that may hide part of a command's output.

/// Programs that filter their input. `sort`, `cat`, `tee`, `column` and `jq .` hide nothing.
const FILTERS: &[&str] = &[
    "grep",
    "egrep",
    "fgrep",
    "zgrep",
    "rg",
    "awk",
    "gawk",
    "sed",
    "head",
    "tail",
    "cut",
    "wc",
    "findstr",
    "Select-String",
];

/// Whether part of the command's output or errors may be hidden.
pub(in crate::facts) fn may_hide_output(command: &str) -> bool {
    let first_of =
        |part: &str| part.split_whitespace().find(|word| *word != "sudo").map(str::to_owned);
    let is_filtered = command
        .split('|')
        .skip(1)
        .filter_map(first_of)
        .any(|program| program.rsplit('/').next().is_some_and(|name| FILTERS.contains(&name)));
    // `2>&1` hides nothing. A `>` inside a word is part of a query, not a redirection.
    let is_elsewhere = command.split_whitespace().any(|word| {
        let target = word.trim_start_matches(['1', '2', '&']);
        target.starts_with('>') && target != ">&1" && target != ">&2"
    });
    is_filtered || is_elsewhere
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filters_and_redirections_hide_and_formatters_do_not() {
        for command in [
            "etcdctl alarm list | grep 10.0.0.1",
            "etcdctl member list | sudo head -2",
            "etcdctl cluster-health 2>&1 | /bin/grep unhealthy",
            "etcdctl alarm list 2>/dev/null",
            "etcdctl alarm list > alarms.txt",
        ] {
            assert!(may_hide_output(command), "{command}");
        }
        for command in [
            "etcdctl alarm list",
            "etcdctl member list -w json | jq .",
            "etcdctl alarm list 2>&1 | tee -a x | sort",
        ] {
            assert!(!may_hide_output(command), "{command}");
        }
    }
}
