//! Predicts the shape of the next line from the order in which shapes appeared before.
//!
//! An election, a start and a crash print the same lines in the same order each time. One successor
//! per shape is not enough to predict them, because the same frame appears in several goroutines
//! and the same message for several peers. So the prediction replays the recent sequence for as
//! long as it matches. A wrong prediction only costs time.

/// The number of recent lines that are remembered. A start and a crash with all its goroutines
/// usually take a few hundred.
const CAPACITY: usize = 4096;

/// The shapes of the most recent lines.
#[derive(Debug)]
pub(super) struct Sequence<T> {
    /// A ring buffer.
    recent: Vec<T>,
    /// The index at which the next shape is stored.
    end: usize,
    /// The index of the predicted shape.
    cursor: usize,
    predicted: Option<T>,
}

impl<T> Default for Sequence<T> {
    fn default() -> Self {
        Self { recent: Vec::new(), end: 0, cursor: 0, predicted: None }
    }
}

impl<T: Copy + PartialEq> Sequence<T> {
    /// Returns the shape that the next line probably has.
    #[inline(always)]
    pub(super) fn predicted(&self) -> Option<T> {
        self.predicted
    }

    /// Appends a shape. The caller keeps one `last_index` per shape, from which the replay restarts
    /// after a wrong prediction.
    #[inline(always)]
    pub(super) fn push(&mut self, shape: T, last_index: &mut Option<usize>) {
        let earlier = if self.predicted == Some(shape) { Some(self.cursor) } else { *last_index };
        match self.recent.get_mut(self.end) {
            Some(oldest) => *oldest = shape,
            None => self.recent.push(shape),
        }
        *last_index = Some(self.end);
        self.end = (self.end + 1) % CAPACITY;
        self.predicted = None;
        if let Some(earlier) = earlier {
            self.cursor = (earlier + 1) % CAPACITY;
            self.predicted = self.recent.get(self.cursor).copied();
        }
    }
}

#[test]
fn a_repeated_sequence_is_predicted_although_its_shapes_have_several_successors() {
    let period = [0, 1, 2, 1, 3, 3, 1, 4];
    let mut sequence = Sequence::default();
    let mut last_indexes = [None; 5];
    for (count, shape) in period.into_iter().cycle().take(3 * CAPACITY).enumerate() {
        assert!(count <= period.len() || sequence.predicted() == Some(shape), "line {count}");
        sequence.push(shape, &mut last_indexes[shape]);
    }
    assert_eq!(sequence.recent.len(), CAPACITY);
}
