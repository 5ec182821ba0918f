//! Parses etcd's memory and CPU usage from its row in `top` or `ps aux`.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::{Out, ToolOutput, number};
use crate::bundle::Line;

/// The resource usage of an etcd process.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Usage {
    /// Resident memory in bytes, including the mapped pages of the database.
    pub memory: f64,
    /// Resident memory as a percentage of the host's memory.
    pub share: Option<f64>,
    /// CPU usage as a percentage of one CPU.
    pub cpu: Option<f64>,
}

/// Inspects the rows below a header without consuming them.
#[derive(Debug, Default)]
pub(super) struct Reader {
    columns: Option<Columns>,
}

/// The indexes of the relevant columns.
#[derive(Clone, Copy, Debug)]
struct Columns {
    memory: usize,
    share: Option<usize>,
    cpu: Option<usize>,
    command: usize,
}

/// Finds `PID`, which every header contains.
static PID: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("PID"));

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) {
        let text = line.text();
        if PID.find(text.as_bytes()).is_some() {
            self.columns = columns(text);
        } else if let Some(usage) = self.columns.and_then(|columns| columns.read(text)) {
            out.push(ToolOutput::Usage(usage), line.quote());
        }
    }
}

/// Locates the columns in a header. Rejects headers with `STARTED`, whose multi-word date would
/// shift the later columns.
fn columns(header: &str) -> Option<Columns> {
    let names: Vec<&str> = header.split_whitespace().collect();
    let at = |wanted: &[&str]| names.iter().position(|name| wanted.contains(name));
    let (memory, command) = (at(&["RES", "RSS"])?, at(&["COMMAND", "CMD"])?);
    (command + 1 == names.len() && at(&["STARTED"]).is_none()).then_some(Columns {
        memory,
        share: at(&["%MEM"]),
        cpu: at(&["%CPU"]),
        command,
    })
}

impl Columns {
    fn read(self, row: &str) -> Option<Usage> {
        let words: Vec<&str> = row.split_whitespace().collect();
        words.get(self.command).filter(|program| program.rsplit('/').next() == Some("etcd"))?;
        let percent = |at: Option<usize>| number(words.get(at?)?);
        Some(Usage {
            memory: size(words.get(self.memory)?)?,
            share: percent(self.share),
            cpu: percent(self.cpu),
        })
    }
}

/// Parses a size into bytes: `157948` in KiB, or `512.3m`, `2.5g` and `0.1t` from `top`.
fn size(word: &str) -> Option<f64> {
    let (digits, power) = match word.as_bytes().last()? {
        b'm' => (word.strip_suffix('m')?, 2),
        b'g' => (word.strip_suffix('g')?, 3),
        b't' => (word.strip_suffix('t')?, 4),
        _ => (word, 1),
    };
    number(digits).filter(|size| *size >= 0.0).map(|size| size * 1024_f64.powi(power))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::read;

    #[test]
    fn usage_is_read_from_top_and_ps() {
        const GIB: f64 = 1_073_741_824.0;
        for (text, usage) in [
            (
                "  PID USER      PR  NI  VIRT  RES  SHR S  %CPU %MEM     TIME+ COMMAND\n 9427 root      20   0 82.6g  79g 2.5g S  1042 63.4 796:50.61 etcd\n",
                Usage { memory: 79.0 * GIB, share: Some(63.4), cpu: Some(1042.0) },
            ),
            (
                "USER         PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND\nroot           1  0.0  0.1  22532 11956 ?        Ss   10:00   0:01 /sbin/init\netcd        8123  2.1  4.0 11736000 1048576 ?    Ssl  10:00   3:21 /usr/bin/etcd --name=db-1\n",
                Usage { memory: GIB, share: Some(4.0), cpu: Some(2.1) },
            ),
        ] {
            assert_eq!(read("", text), [ToolOutput::Usage(usage)], "{text}");
        }
        let shifted = "USER PID PPID STAT STARTED RSS %CPU COMMAND\nroot 19059 1 Ssl Sun Nov 22 15:46:31 2026 370728 8.5 /usr/bin/etcd --name=db02\n";
        assert!(
            read("", shifted).is_empty()
                && read("", " 9427 root 20 0 82g 79g 2g S 10 63 7:50 etcd\n").is_empty()
        );
    }
}
