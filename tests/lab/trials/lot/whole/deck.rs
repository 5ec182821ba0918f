//! Draws without putting back, so that a round has each choice in its planned share.

use crate::base::dice::Dice;

pub(super) fn shuffled<T>(mut items: Vec<T>, dice: &mut Dice) -> Vec<T> {
    for last in (1..items.len()).rev() {
        items.swap(last, dice.index(last + 1));
    }
    items
}

/// Shuffled choices. One that does not fit stays on top for the next draw.
pub(super) struct Deck<T> {
    left: Vec<T>,
    drawn: Vec<T>,
}

impl<T: Copy> Deck<T> {
    /// Takes each choice with the number of its cards.
    pub(super) fn new(shares: impl IntoIterator<Item = (T, usize)>, dice: &mut Dice) -> Self {
        let cards = shares.into_iter().flat_map(|(card, count)| vec![card; count]);
        Self { left: shuffled(cards.collect(), dice), drawn: Vec::new() }
    }

    /// Counts the cards that were never drawn.
    pub(super) fn left(&self) -> usize {
        self.left.len()
    }

    /// Draws the first card that fits. If none is left, the one drawn longest ago comes again.
    pub(super) fn draw(&mut self, fits: impl Fn(T) -> bool) -> Option<T> {
        let take = |cards: &mut Vec<T>| {
            let place = cards.iter().position(|card| fits(*card))?;
            Some(cards.remove(place))
        };
        let card = take(&mut self.left).or_else(|| take(&mut self.drawn))?;
        self.drawn.push(card);
        Some(card)
    }
}
