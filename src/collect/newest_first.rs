//! Buffers output that runs from the newest entry to the oldest, so that it can be written in
//! chronological order.
//!
//! The lines are buffered unredacted: redacting a line can depend on the preceding line, which
//! arrives later.

const BLOCK_BYTES: usize = 1 << 20;

/// A buffer of lines, newest first.
#[derive(Debug, Default)]
pub(super) struct NewestFirst {
    blocks: Vec<Vec<u8>>,
    /// The journalctl header line, which stays at the top.
    heading: Vec<Vec<u8>>,
    bytes: u64,
}

impl NewestFirst {
    /// Returns the number of buffered bytes, including newlines.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Adds a line, given without its newline.
    pub(super) fn push(&mut self, line: &[u8]) {
        self.bytes += line.len() as u64 + 1;
        if self.blocks.is_empty()
            && (line.starts_with(b"-- Logs begin") || line.starts_with(b"-- Journal begins"))
        {
            self.heading.push(line.to_vec());
            return;
        }
        let needs = line.len() + 1;
        if self.blocks.last().is_none_or(|block| block.len() + needs > block.capacity()) {
            self.blocks.push(Vec::with_capacity(BLOCK_BYTES.max(needs)));
        }
        if let Some(block) = self.blocks.last_mut() {
            block.extend_from_slice(line);
            block.push(b'\n');
        }
    }

    /// Drops the oldest lines up to the end of a PEM block if its `BEGIN` line was cut off.
    pub(super) fn drop_partial_pem(&mut self) {
        const MAX_PEM_LINES: usize = 200;
        let has = |line: &[u8], mark: &[u8]| memchr::memmem::find(line, mark).is_some();
        let lines = self
            .blocks
            .iter()
            .rev()
            .flat_map(|block| block.rsplit(|byte| *byte == b'\n'))
            .filter(|line| !line.is_empty());
        let first = lines
            .take(MAX_PEM_LINES)
            .take_while(|line| !has(line, b"-----BEGIN "))
            .position(|line| has(line, b"-----END "));
        let Some(last) = first else { return };
        for _ in 0..=last {
            let Some(block) = self.blocks.last_mut() else { return };
            let end = block.len().saturating_sub(1);
            let start = block
                .get(..end)
                .and_then(|block| memchr::memrchr(b'\n', block))
                .map_or(0, |at| at + 1);
            self.bytes -= (block.len() - start) as u64;
            block.truncate(start);
            if block.is_empty() {
                self.blocks.pop();
            }
        }
    }

    /// Calls `take` with each line, oldest entry first. The indented continuation lines of an entry
    /// keep their order.
    pub(super) fn for_each_oldest_first<E>(
        mut self,
        mut take: impl FnMut(&[u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        self.heading.iter().try_for_each(|line| take(line))?;
        // Continuation lines, in reverse order, of an entry whose first line has not been reached
        // yet.
        let mut rest: Vec<Vec<u8>> = Vec::new();
        // Each block is freed as soon as it has been processed.
        while let Some(block) = self.blocks.pop() {
            let block = block.strip_suffix(b"\n").unwrap_or(&block);
            for line in block.rsplit(|byte| *byte == b'\n') {
                if line.starts_with(b" ") || line.starts_with(b"\t") {
                    rest.push(line.to_vec());
                    continue;
                }
                take(line)?;
                rest.drain(..).rev().try_for_each(|line| take(&line))?;
            }
        }
        rest.into_iter().rev().try_for_each(|line| take(&line))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reversed(lines: impl Iterator<Item = String>) -> Vec<String> {
        let (mut held, mut out) = (NewestFirst::default(), Vec::new());
        lines.for_each(|line| held.push(line.as_bytes()));
        let done: Result<(), ()> = held.for_each_oldest_first(|line| {
            out.push(String::from_utf8_lossy(line).into_owned());
            Ok(())
        });
        done.unwrap();
        out
    }

    #[test]
    fn entries_are_reversed_but_continuation_lines_are_not() {
        let lines = [
            "-- Logs begin at x, end at y. --",
            "3 panic:",
            "    goroutine 1",
            "    main",
            "2",
            "",
            "1",
        ];
        assert_eq!(
            reversed(lines.iter().map(|line| (*line).to_owned())),
            [
                "-- Logs begin at x, end at y. --",
                "1",
                "",
                "2",
                "3 panic:",
                "    goroutine 1",
                "    main"
            ]
        );
        // The first line of the oldest entry was not kept.
        assert_eq!(reversed(["2".to_owned(), "1".to_owned()].into_iter()), ["1", "2"]);
        assert_eq!(reversed(std::iter::empty()), Vec::<String>::new());
    }

    #[test]
    fn the_rest_of_a_key_whose_beginning_was_not_kept_is_left_out() {
        let kept = |lines: &[&str]| {
            let mut held = NewestFirst::default();
            lines.iter().for_each(|line| held.push(line.as_bytes()));
            held.drop_partial_pem();
            let (bytes, mut out) = (held.bytes(), Vec::new());
            let _: Result<(), ()> = held.for_each_oldest_first(|line| {
                out.push(String::from_utf8_lossy(line).into_owned());
                Ok(())
            });
            assert_eq!(bytes, out.iter().map(|line| line.len() as u64 + 1).sum::<u64>());
            out
        };
        assert_eq!(kept(&["newest", "-----END PRIVATE KEY-----", "MIIE", "MIIF"]), ["newest"]);
        let whole = ["newest", "-----END PRIVATE KEY-----", "MIIE", "-----BEGIN PRIVATE KEY-----"];
        assert_eq!(kept(&whole).len(), 4, "of a whole one the redactor takes care");
        assert_eq!(kept(&["2", "1"]), ["1", "2"]);
    }

    #[test]
    fn entries_are_reversed_across_block_boundaries() {
        let lines: Vec<String> =
            (0..50_000).map(|n| format!("{n} {}", "x".repeat(n % 90))).collect();
        let mut wanted = lines.clone();
        wanted.reverse();
        assert_eq!(reversed(lines.into_iter()), wanted);
    }
}
