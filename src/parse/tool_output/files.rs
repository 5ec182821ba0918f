//! Parses open-file limits from `/proc/PID/limits`, `ulimit` and `LimitNOFILE`, and open-file
//! counts from `lsof` and `/proc/PID/fd`.

use super::{Out, ToolOutput};
use crate::{
    bundle::{Line, Quote},
    text::{split_at_mark, starts_with_any},
};

/// How many files a process may open, or has open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpenFiles {
    /// The effective (soft) limit.
    pub limit: Option<u64>,
    /// The number of open files.
    pub open: Option<u64>,
    /// Whether the limit comes from `ulimit`, and so applies to a shell rather than to etcd.
    pub is_shell_limit: bool,
}

/// A line-by-line parser for open-file limits and counts.
#[derive(Debug, Default)]
pub(super) struct Reader {
    /// The number of etcd's rows in `lsof` output, and the first of them.
    lsof_rows: Option<(u64, Quote)>,
    in_lsof_output: bool,
    in_limits: bool,
    in_ulimit: bool,
}

/// The prefixes of the other lines in `/proc/PID/limits`.
const LIMITS_LINE_PREFIXES: &[&str] = &["Max ", "Limit   "];

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, command: &str, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        let mut record = |files| out.push(ToolOutput::Files(files), line.quote());
        let limit = |word: &str| {
            word.parse::<u64>()
                .ok()
                .map(|limit| OpenFiles { limit: Some(limit), ..OpenFiles::default() })
        };
        let as_shell_limit = |files: OpenFiles| OpenFiles { is_shell_limit: true, ..files };
        if let Some(rest) = text.strip_prefix("Max open files") {
            rest.split_whitespace().next().and_then(limit).into_iter().for_each(&mut record);
            return true;
        }
        // `open files                          (-n) 20000`; dash prints `nofiles`.
        if let Some(rest) =
            text.strip_prefix("open files ").or_else(|| text.strip_prefix("nofiles "))
        {
            self.in_ulimit = true;
            rest.split_whitespace()
                .next_back()
                .and_then(limit)
                .map(as_shell_limit)
                .into_iter()
                .for_each(&mut record);
            return true;
        }
        if let Some(rest) = text.strip_prefix("LimitNOFILE=") {
            limit(rest).into_iter().for_each(&mut record);
            return true;
        }
        if let Ok(number) = text.parse::<u64>() {
            return interpret_number(command, number).map(record).is_some();
        }
        self.in_limits = starts_with_any(text, LIMITS_LINE_PREFIXES)
            && (self.in_limits || text.contains("Soft Limit") || has_unit(text));
        if self.in_limits || is_ulimit(text) {
            return true;
        }
        self.lsof(text, line)
    }

    pub(super) fn close(&mut self, out: &mut Out<'_>) {
        if let Some((open, quote)) = self.lsof_rows.take() {
            out.push(
                ToolOutput::Files(OpenFiles { open: Some(open), ..OpenFiles::default() }),
                quote,
            );
        }
    }

    /// Parses `etcd 812 root 7u IPv4 …` below `COMMAND PID USER FD TYPE …`. Only numeric FDs count;
    /// `cwd`, `txt` and `mem` are not descriptors.
    fn lsof(&mut self, text: &str, line: Line<'_>) -> bool {
        if !self.in_lsof_output && !text.starts_with("COMMAND") {
            return false;
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        if words.first() == Some(&"COMMAND") && words.contains(&"FD") && words.contains(&"TYPE") {
            self.in_lsof_output = true;
            return true;
        }
        self.in_lsof_output &= words.len() >= 5
            && words.get(1).is_some_and(|pid| pid.bytes().all(|b| b.is_ascii_digit()));
        let is_open = words.get(3).is_some_and(|fd| fd.starts_with(|c: char| c.is_ascii_digit()));
        if self.in_lsof_output && is_open && words.first() == Some(&"etcd") {
            self.lsof_rows.get_or_insert_with(|| (0, line.quote())).0 += 1;
        }
        self.in_lsof_output
    }
}

/// Interprets a bare number according to the command that printed it.
fn interpret_number(command: &str, number: u64) -> Option<OpenFiles> {
    let counts = command.contains("wc -l") && (command.contains("/fd") || command.contains("lsof"));
    if counts {
        Some(OpenFiles { open: Some(number), ..OpenFiles::default() })
    } else {
        command.contains("ulimit -n").then_some(OpenFiles {
            limit: Some(number),
            is_shell_limit: true,
            open: None,
        })
    }
}

/// Whether a line is a row of `ulimit -a`: `stack size                  (kbytes, -s) 8192`.
fn is_ulimit(text: &str) -> bool {
    if !text.ends_with(|c: char| c.is_ascii_digit()) && !text.ends_with("unlimited") {
        return false;
    }
    let Some((_, rest)) = text.split_once('(') else { return false };
    let Some((inside, value)) = split_at_mark(rest, ") ") else { return false };
    let is_flag =
        inside.rsplit(' ').next().is_some_and(|flag| flag.len() == 2 && flag.starts_with('-'));
    is_flag && (value == "unlimited" || value.bytes().all(|b| b.is_ascii_digit()))
}

fn has_unit(text: &str) -> bool {
    ["seconds", "bytes", "processes", "files", "locks", "signals", "us"]
        .iter()
        .any(|unit| text.ends_with(unit))
        && (text.contains("unlimited") || text.contains(|c: char| c.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{read, unknown};

    #[test]
    fn the_soft_limit_is_read_from_every_source() {
        let expected = |is_shell_limit| {
            [ToolOutput::Files(OpenFiles { limit: Some(1024), open: None, is_shell_limit })]
        };
        let limits = "Limit                     Soft Limit           Hard Limit           Units     \n\
            Max cpu time              unlimited            unlimited            seconds   \n\
            Max open files            1024                 4096                 files     \n\
            Max nice priority         0                    0                    \n";
        let ulimit = "core file size              (blocks, -c) 0\nopen files                          (-n) 1024\ncpu time                   (seconds, -t) unlimited\n";
        let all = [
            ("", limits, false),
            ("", ulimit, true),
            ("", "LimitNOFILE=1024", false),
            ("ulimit -n", "1024", true),
        ];
        for (command, text, is_shell_limit) in all {
            assert_eq!(read(command, text), expected(is_shell_limit), "{text}");
        }
        assert!(unknown(limits).is_empty() && unknown(ulimit).is_empty());
        assert!(read("echo", "1024").is_empty());
    }

    #[test]
    fn open_files_are_counted_from_lsof_or_wc() {
        let text = "COMMAND PID USER   FD      TYPE DEVICE SIZE/OFF    NODE NAME\netcd    812 root  cwd       DIR    8,1     4096       2 /\n\
            etcd    812 root    7u     IPv4  18273      0t0     TCP db-1:2379 (LISTEN)\netcd    812 root    8u     IPv4  18274      0t0     TCP db-1:2380 (LISTEN)\n";
        assert_eq!(
            read("lsof -p 812", text),
            [ToolOutput::Files(OpenFiles { open: Some(2), ..OpenFiles::default() })]
        );
        assert_eq!(
            read("ls /proc/812/fd | wc -l", "1020\n"),
            [ToolOutput::Files(OpenFiles { open: Some(1020), ..OpenFiles::default() })]
        );
    }
}
