//! Decides which lines are wanted.

use std::{collections::BTreeMap, ops::RangeInclusive};

use super::{SECOND, body, owners::Owner, runs::Head};
use crate::{
    diagnosis::{axis::Window, excerpts::LineLevel, log_record::RecordBody},
    text::Untrusted,
};

/// The number of lines of each message that are still taken from a file whose share is used up.
const FIRST_OF_KIND: usize = 3;

/// The wanted times and members.
#[derive(Clone, Debug)]
pub(super) struct Selection {
    windows: Vec<RangeInclusive<i64>>,
    members: Vec<Untrusted>,
    /// Whether all times are wanted, and with them the lines that have none.
    pub(super) is_all_time: bool,
    /// The number of lines that are shown of a window, if it is limited.
    pub(super) window_lines: Option<usize>,
}

impl Selection {
    pub(super) fn new(windows: &[Window], members: &[Untrusted]) -> Self {
        let micros = |it: &Window| it.since.as_microsecond()..=it.until.as_microsecond();
        Self {
            windows: windows.iter().map(micros).collect(),
            members: members.to_vec(),
            is_all_time: windows.contains(&Window::ALL),
            window_lines: None,
        }
    }

    pub(super) fn has_owner(&self, owner: &Owner) -> bool {
        self.members.is_empty()
            || matches!(owner, Owner::Named(name) if self.members.contains(name))
    }

    pub(super) fn has_time(&self, time: i64) -> bool {
        self.is_all_time || self.windows.iter().any(|window| window.contains(&time))
    }

    /// Whether a line that states this time may be wanted. It can move to the end of its second.
    pub(super) fn is_near(&self, written: i64) -> bool {
        self.windows.iter().any(|it| (*it.start() - SECOND..=*it.end()).contains(&written))
    }
}

/// Limits the lines that one file adds to each window, so that an excerpt needs no disk.
#[derive(Debug, Default)]
pub(super) struct Shares {
    /// The number of lines taken, by window and stream.
    taken: BTreeMap<(usize, u8), usize>,
    /// The number of lines taken, by window, stream and kind of message.
    kinds: BTreeMap<(usize, u8, u64), usize>,
    /// The number of lines refused, by window.
    pub(super) refused: BTreeMap<usize, u64>,
}

impl Shares {
    /// Counts a line of about this time, and returns whether it is taken.
    pub(super) fn take(
        &mut self,
        selection: &Selection,
        time: i64,
        head: &Head,
        body: &str,
    ) -> bool {
        let Some(share) = selection.window_lines else { return true };
        let kind = body::kind(RecordBody::stored(body).message);
        // The first lines of new messages get a second share, and those of warnings a third.
        let most = share.saturating_mul(if head.level >= Some(LineLevel::Warn) { 3 } else { 2 });
        let windows = selection.windows.iter().enumerate().filter(|(_, it)| it.contains(&time));
        let mut windows: Vec<usize> = windows.map(|(at, _)| at).collect();
        if windows.is_empty() {
            // Lines that may still move into a window have a share together.
            windows.push(usize::MAX);
        }
        let mut is_taken = false;
        for &window in &windows {
            let taken = self.taken.entry((window, head.stream)).or_default();
            if *taken < most {
                let alike = self.kinds.entry((window, head.stream, kind)).or_default();
                if *taken < share || *alike < FIRST_OF_KIND {
                    (*taken, *alike, is_taken) = (*taken + 1, *alike + 1, true);
                }
            }
        }
        for window in windows.into_iter().filter(|_| !is_taken) {
            *self.refused.entry(window).or_default() += 1;
        }
        is_taken
    }
}
