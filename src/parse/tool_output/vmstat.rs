//! Parses CPU usage from `vmstat` by column name.

use super::{CpuShares, Out, ToolOutput};
use crate::bundle::Line;

/// A line-by-line parser for the output of `vmstat`.
#[derive(Debug, Default)]
pub(super) struct Reader {
    columns: Vec<String>,
    rows: u32,
}

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        if text.starts_with("procs ---")
            || text.starts_with("procs -")
            || text.starts_with("--procs-- ---")
        {
            return true;
        }
        if self.columns.is_empty() && !text.starts_with('r') {
            return false;
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        if words.starts_with(&["r", "b", "swpd"]) {
            // Headers are repeated among the rows.
            self.rows = if self.columns.is_empty() { 0 } else { self.rows };
            self.columns = words.into_iter().map(str::to_owned).collect();
            return true;
        }
        if self.columns.is_empty() || words.len() < self.columns.len() {
            self.columns.clear();
            return false;
        }
        let numbers: Option<Vec<u64>> =
            words.iter().take(self.columns.len()).map(|word| word.parse().ok()).collect();
        let Some(numbers) = numbers else {
            self.columns.clear();
            return false;
        };
        let column_value = |name: &str| {
            let at = self.columns.iter().position(|column| column == name)?;
            numbers.get(at).map(|number| *number as f64)
        };
        if let (Some(user), Some(system), Some(idle), Some(iowait)) =
            (column_value("us"), column_value("sy"), column_value("id"), column_value("wa"))
        {
            let (steal, since_boot) = (column_value("st").unwrap_or_default(), self.rows == 0);
            out.push(
                ToolOutput::Cpu(CpuShares { user, system, iowait, steal, idle, since_boot }),
                line.quote(),
            );
        }
        self.rows += 1;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{read, unknown};

    #[test]
    fn the_first_row_is_since_boot_and_large_memory_values_are_accepted() {
        let text = "procs -----------memory---------- ---swap-- -----io---- -system-- ------cpu-----\n\
            \x20r  b   swpd   free   buff  cache   si   so    bi    bo   in   cs us sy id wa st\n\
            \x203  0      0 18828096  33540 5467352    0    0  2535  5631  351  435 42  7 50  1  0\n\
            \x203  9      0 18828096  33540 5467352    0    0   336     0  589  242  2  8 10 60 20\n";
        let share = |user: u32, system: u32, idle: u32, iowait: u32, steal: u32, since_boot| {
            ToolOutput::Cpu(CpuShares {
                user: user.into(),
                system: system.into(),
                iowait: iowait.into(),
                steal: steal.into(),
                idle: idle.into(),
                since_boot,
            })
        };
        assert_eq!(
            read("vmstat 1 2", text),
            [share(42, 7, 50, 1, 0, true), share(2, 8, 10, 60, 20, false)]
        );
        assert!(unknown(text).is_empty());
        assert!(read("", &text.replace(" 60 20", "")).len() == 1, "a torn row says nothing");
    }
}
