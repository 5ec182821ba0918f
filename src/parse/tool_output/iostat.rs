//! Parses `iostat` by column name: CPU usage and, with `-x`, device utilization.

use super::{CpuShares, Out, ToolOutput, number};
use crate::{bundle::Line, text::starts_with_any};

/// A line-by-line parser for the output of `iostat`.
#[derive(Debug, Default)]
pub(super) struct Reader {
    /// The column names of the following rows.
    columns: Vec<String>,
    is_cpu: bool,
    /// The number of CPU reports so far.
    reports: u32,
}

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        if self.columns.is_empty() && !starts_with_any(text, &["avg-cpu:", "Device"]) {
            return false;
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        let first = words.first().copied().unwrap_or_default();
        let is_cpu = first == "avg-cpu:";
        let is_device = first.trim_end_matches(':') == "Device"
            && words.iter().any(|w| w.contains("/s") || *w == "tps");
        if is_cpu || is_device {
            self.columns = words.iter().skip(1).map(|word| (*word).to_owned()).collect();
            self.is_cpu = is_cpu;
            self.reports += u32::from(is_cpu);
            return true;
        }
        if self.columns.is_empty() {
            return false;
        }
        let values =
            if self.is_cpu { words.as_slice() } else { words.get(1..).unwrap_or_default() };
        let numbers: Option<Vec<f64>> = values.iter().map(|word| number(word)).collect();
        let Some(numbers) = numbers.filter(|numbers| numbers.len() == self.columns.len()) else {
            self.columns.clear();
            return false;
        };
        let value = |name: &str| {
            numbers.get(self.columns.iter().position(|column| column == name)?).copied()
        };
        if self.is_cpu {
            let percent = |name| value(name).unwrap_or_default();
            let since_boot = self.reports < 2;
            let (user, system, iowait) = (percent("%user"), percent("%system"), percent("%iowait"));
            let shares = CpuShares {
                user,
                system,
                iowait,
                steal: percent("%steal"),
                idle: percent("%idle"),
                since_boot,
            };
            out.push(ToolOutput::Cpu(shares), line.quote());
            self.columns.clear();
            return true;
        }
        // Without -x there are counters only.
        if value("%util").is_some() {
            out.push(ToolOutput::Device, line.quote());
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{one, read, unknown};

    const NEW: &str = "\
Linux 6.1.0-18-amd64 (db-1) \t11/26/26 \t_x86_64_\t(2 CPU)

avg-cpu:  %user   %nice %system %iowait  %steal   %idle
          41.89    0.00    6.81    0.79    0.30   50.21

Device            r/s     rkB/s   rrqm/s  %rrqm r_await rareq-sz     w/s     wkB/s   wrqm/s  %wrqm w_await wareq-sz     d/s     dkB/s   drqm/s  %drqm d_await dareq-sz     f/s f_await  aqu-sz  %util
vda             93.58   5048.98    15.68  14.35    1.02    53.95   16.00  11215.73    75.42  82.50   10.56   701.17    9.32    415.79     0.15   1.60    0.65    44.63    1.51    0.77    0.27   2.47

avg-cpu:  %user   %nice %system %iowait  %steal   %idle
           1.00    0.00    2.00   60.00    0.00   37.00

Device            r/s     rkB/s   rrqm/s  %rrqm r_await rareq-sz     w/s     wkB/s   wrqm/s  %wrqm w_await wareq-sz     d/s     dkB/s   drqm/s  %drqm d_await dareq-sz     f/s f_await  aqu-sz  %util
vda              0.00      0.00     0.00   0.00    0.00     0.00   20.00    215.73     0.00   0.00  310.56    10.17    0.00      0.00     0.00   0.00    0.00     0.00   10.00  480.00    6.27  99.80
";

    #[test]
    fn the_first_report_is_since_boot_and_the_second_is_current() {
        let outputs = read("iostat -x 1 2", NEW);
        assert_eq!(outputs.iter().filter(|screen| **screen == ToolOutput::Device).count(), 2);
        assert!(outputs.contains(&ToolOutput::Cpu(CpuShares {
            user: 1.0,
            system: 2.0,
            iowait: 60.0,
            idle: 37.0,
            ..CpuShares::default()
        })));
        assert!(unknown(NEW).is_empty());
    }

    #[test]
    fn the_columns_of_centos_7_are_known() {
        let text = "Device:         rrqm/s   wrqm/s     r/s     w/s    rkB/s    wkB/s avgrq-sz avgqu-sz   await r_await w_await  svctm  %util\n\
            sda               0,00     2,00    0,00   40,00     0,00   220,00    11,00     8,10  205,20    0,00  205,20  24,00  96,00\n";
        assert_eq!(one("", text), ToolOutput::Device);
    }

    #[test]
    fn plain_counters_and_truncated_rows_are_ignored() {
        assert!(read("", "Device             tps    kB_read/s    kB_wrtn/s    kB_dscd/s    kB_read    kB_wrtn    kB_dscd\nvda             118.89      5048.89     11215.53       415.78    2824401    6274080     232592\n").is_empty());
        assert!(
            read("", &NEW.replace("  99.80", "").replace("   2.47", ""))
                .iter()
                .all(|s| !matches!(s, ToolOutput::Device))
        );
    }
}
