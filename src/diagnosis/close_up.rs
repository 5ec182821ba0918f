//! The details that open from an HTML report: its episodes, and the context of its quotes.

use super::{
    ChartView, Importance, MsRange, Story, StoryRow,
    excerpts::{Context, WindowLines},
};

/// The details of one report.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CloseUps {
    /// The episodes, oldest first.
    pub episodes: Vec<CloseUp>,
    /// The index of the worst episode, if it is too short to be seen in the whole time.
    pub worst: Option<usize>,
    /// The number of further episodes.
    pub omitted_episodes: usize,
    /// The lines around the cited lines of logs.
    pub contexts: Vec<Context>,
    /// The number of further cited lines of logs.
    pub omitted_contexts: usize,
    /// Whether all lines are missing, because an input could not be read a second time.
    pub lacks_lines: bool,
}

/// Events that follow each other closely, with some time before and after them.
#[derive(Clone, Debug, PartialEq)]
pub struct CloseUp {
    /// The time from the first event to the last.
    pub range: MsRange,
    /// Whether the range has only the beginning of a lasting event.
    pub goes_on: bool,
    /// The highest importance of the events.
    pub importance: Importance,
    /// The few rows that stand for the episode in a list.
    pub summary: Vec<StoryRow>,
    /// The charts.
    pub view: ChartView,
    /// The events in the time of the charts.
    pub story: Story,
    /// The merged lines of that time.
    pub lines: WindowLines,
}
