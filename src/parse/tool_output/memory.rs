//! Parses the share of available memory from the output of `free`.

use super::{Out, ToolOutput, number};
use crate::bundle::Line;

/// A line-by-line parser for the output of `free`.
#[derive(Debug, Default)]
pub(super) struct Reader {
    is_open: bool,
    /// The index of the `available` column, which includes the cache. procps has had it since
    /// 3.3.10.
    available: Option<usize>,
}

impl Reader {
    pub(super) fn line(&mut self, line: Line<'_>, out: &mut Out<'_>) -> bool {
        let text = line.text().trim();
        if !self.is_open && !text.starts_with("total") {
            return false;
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        if words.starts_with(&["total", "used", "free"]) && words.len() >= 6 {
            self.is_open = true;
            self.available = words.iter().position(|word| *word == "available");
            return true;
        }
        if !self.is_open {
            return false;
        }
        let Some((name, values)) = words.split_first().filter(|(name, _)| name.ends_with(':'))
        else {
            // `-/+ buffers/cache: …` of procps before 3.3.10.
            self.is_open = text.starts_with("-/+ buffers/cache:");
            return self.is_open;
        };
        let sizes: Vec<f64> = values.iter().filter_map(|word| size(word)).collect();
        self.is_open = sizes.len() == values.len();
        if self.is_open && *name == "Mem:" && values.len() > 2 {
            let left = sizes
                .first()
                .zip(self.available.and_then(|at| sizes.get(at)))
                .filter(|(total, _)| **total > 0.0);
            out.push(
                ToolOutput::Memory(left.map(|(total, available)| available * 100.0 / total)),
                line.quote(),
            );
        }
        self.is_open
    }
}

/// `24105`, `23Gi`, `8.7Mi`, `0B`, `1.5G`.
fn size(word: &str) -> Option<f64> {
    const UNITS: [[&str; 2]; 5] = [["", "B"], ["K", "Ki"], ["M", "Mi"], ["G", "Gi"], ["T", "Ti"]];
    let digits = word.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let unit = word.get(digits.len()..).unwrap_or_default();
    let power = UNITS.iter().position(|names| names.contains(&unit))?;
    number(digits)
        .filter(|value| *value >= 0.0)
        .map(|value| value * 1024_f64.powi(i32::try_from(power).unwrap_or(0)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{read, unknown};

    #[test]
    fn three_formats_of_free_are_read() {
        for (left, text) in [
            (
                Some(97),
                "               total        used        free      shared  buff/cache   available\nMem:           24105         733       18311           8        5374       23371\nSwap:              0           0           0\n",
            ),
            (
                Some(96),
                "               total        used        free      shared  buff/cache   available\nMem:            23Gi       733Mi        17Gi       8.7Mi       5.2Gi        22Gi\nSwap:             0B          0B          0B\n",
            ),
            (
                None,
                "             total       used       free     shared    buffers     cached\nMem:          7870       7700        170          0         30        200\n-/+ buffers/cache:       7470        400\nSwap:            0          0          0\n",
            ),
        ] {
            let outputs = read("free", text);
            let [ToolOutput::Memory(available)] = outputs.as_slice() else { panic!("{outputs:?}") };
            assert_eq!(available.map(|percent| percent.round() as u64), left, "{text}");
            assert!(unknown(text).is_empty());
        }
    }
}
